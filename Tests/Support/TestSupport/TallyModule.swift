import Foundation
package import TernEngine

/// The smallest optional module: a type whose value is a number, definitions that are names, and a read on a snapshot.
package enum TallyModule {
  /// `TALLY.ADD key amount`, `TALLY.GET key`, `TALLY.DEFINE name`, `TALLY.LIST`, and `TALLY.READ how`: see `read`.
  package static func commands() -> [CommandSpec] {
    func spec(
      _ name: StaticString, _ arity: Int, _ flags: CommandFlags, hasKey: Bool = false,
      _ handler: @escaping CommandSpec.Handler
    )
      -> CommandSpec
    {
      CommandSpec(
        name, arity: arity, flags: flags, keys: hasKey ? [.one(flags == .write ? .readWrite : .readOnly)] : [],
        group: .module(Module("tally", version: 1, types: [Tally.self], definitions: Definition.self)), since: "",
        summary: "",
        complexity: "", handler: handler)
    }
    return [
      spec("TALLY.ADD", 3, .write, hasKey: true) { call throws(CommandError) in
        let amount: Int64 = try call.integer(2)
        try call.changeValue(of: Tally.self) { old, heap in
          guard let old else { return Tally.make(amount, heap) }
          let root: ValueBlock = heap.editable(old)
          Tally.number(root).pointee += amount
          return root
        }
        call.reply.ok()
      },
      spec("TALLY.GET", 2, .readonly, hasKey: true) { call throws(CommandError) in
        call.reply.integer(try call.value(of: Tally.self).map { Tally.number($0).pointee } ?? 0)
      },
      spec("TALLY.DEFINE", 2, .write) { call in
        if !Definition.names(call.engine.derived.followers).contains(call.bytes(1)) {
          call.engine.derived.add(Definition(call.bytes(1)))
        }
        if call.engine.effects.isRecording { call.engine.effects.verbatim(call, database: 0) }
        call.engine.dirty += 1
        call.reply.ok()
      },
      spec("TALLY.LIST", 1, .readonly) { call in
        call.reply.bulk(Array(Definition.names(call.engine.derived.followers).joined(separator: [32])))
      },
      spec("TALLY.READ", 2, .readonly) { call throws(CommandError) in
        guard call.readOnSnapshot(read(call.text(1))) else { throw CommandError("ERR no snapshot") }
      },
    ]
  }

  private static func read(_ how: String) -> SnapshotRead.Work {
    { snapshot, reply, isCancelled throws(CommandError) in
      switch how {
      case "fail": throw CommandError("OOPS as asked")
      case "endless": while !isCancelled() { usleep(1000) }
      case "large": for _ in 0..<100 { reply.bulk([UInt8](repeating: 65, count: 100_000)) }
      default: if snapshot.keyCount < Int(how) ?? 0 { return .notYet }
      }
      reply.integer(snapshot.keyCount)
      return .done
    }
  }
}

private enum Tally: DataType {
  static var name: StaticString { "TallyType" }
  static var version: Int { 1 }
  static var summaryCommand: String { "TALLY.GET" }

  static func number(_ root: ValueBlock) -> UnsafeMutablePointer<Int64> {
    (root + ValueHeap.rootHeaderBytes).assumingMemoryBound(to: Int64.self)
  }

  static func make(_ value: Int64, _ heap: ValueHeap) -> ValueBlock {
    let root: ValueBlock = heap.allocateRoot(of: Self.self, 8)
    number(root).pointee = value
    return root
  }

  static func free(_ root: ValueBlock, in heap: ValueHeap, from cursor: inout UInt64?, steps: Int) -> Int {
    heap.discard(root)
    cursor = nil
    return 1
  }

  static func copy(_ root: ValueBlock, in heap: ValueHeap) -> ValueBlock { heap.copy(root) }
  static func byteCount(_ root: ValueBlock) -> Int { ValueHeap.byteCount(root) }
  static func items(_ root: ValueBlock) -> any IteratorProtocol<ValueItem> {
    [.signed(number(root).pointee)].makeIterator()
  }
  static func loader(in heap: ValueHeap) -> any ValueLoader { TallyLoader(heap: heap) }

  static func commands(_ root: ValueBlock, _ body: (StaticString, [[UInt8]]) -> Void) {
    body("TALLY.ADD", [Array("\(number(root).pointee)".utf8)])
  }
}

private struct TallyLoader: ValueLoader {
  let heap: ValueHeap
  var loaded: Int64?

  mutating func append(_ item: ValueItem) -> Bool {
    if case .signed(let value) = item { loaded = value }
    return loaded != nil
  }

  func finish() -> ValueBlock? { loaded.map { Tally.make($0, heap) } }
  func discard() {}
}

private final class Definition: KeyFollower, DefinitionFormat {
  let name: [UInt8]
  init(_ name: [UInt8]) { self.name = name }

  var prefixes: [[UInt8]] { [] }
  var isStored: Bool { true }
  var valueType: any HeapValue.Type { Tally.self }
  func follow(_ key: UnsafeRawBufferPointer, at place: DerivedAccess) {}
  func keysWereReplaced() {}
  func build(at place: DerivedAccess) -> Bool { false }

  static var id: UInt64 { ModuleID.of("TallyDefs", version: 1) }
  static func names(_ followers: [any KeyFollower]) -> [[UInt8]] { followers.compactMap { ($0 as? Definition)?.name } }
  static func items(of followers: [any KeyFollower]) -> [ValueItem] {
    names(followers).flatMap { [.string(count: $0.count), .piece($0)] }
  }
  static func commands(of followers: [any KeyFollower]) -> [[[UInt8]]] {
    names(followers).map { [Array("TALLY.DEFINE".utf8), $0] }
  }

  static func followers(of items: [ValueItem]) -> [any KeyFollower] {
    items.compactMap { if case .piece(let name) = $0 { Definition(name) } else { nil } }
  }
}
