internal import TernEngine
internal import TernIndex

/// Notes the keys that a closure reads or writes. It must outlive the closure.
package final class KeyWatch {
  package private(set) var keys: [Bytes] = []
  private var known: Set<Bytes> = []
  /// Keys that it depends on without using them.
  var dependencies: [Bytes] = []
  /// It has used keys that it did not name, as SCAN does.
  var hasUnnamedKeys: Bool = false
  /// nil unless the ranges of its queries matter.
  var ranges: RangeReads?

  package init() {}

  func note(_ key: UnsafeRawBufferPointer) {
    let key = Bytes(Array(key))
    if known.insert(key).inserted { keys.append(key) }
  }

  /// SORT finds further keys by patterns.
  fileprivate func note(_ spec: CommandSpec, keyCount: Int) {
    guard ranges != nil, !spec.flags.isDisjoint(with: [.readonly, .write]) else { return }
    if keyCount == 0 || "\(spec.name)".hasPrefix("SORT") { hasUnnamedKeys = true }
  }

  /// Two keys that are in different slots of a Redis Cluster; nil if all are in one.
  package var conflict: (Bytes, Bytes)? {
    guard let first = keys.first else { return nil }
    let slot = HashSlot.of(first.array)
    return keys.first { HashSlot.of($0.array) != slot }.map { (first, $0) }
  }
}

extension KeyspaceRequest {
  /// Runs within a transaction of the embedding program, and notes the keys, also those that a script uses without naming them.
  func run(_ engine: Engine, database: Int, mayWrite: Bool, watch: KeyWatch?) throws(TernError) -> Reply {
    guard let watch else { return try run(engine, database: database, mayWrite: mayWrite) }
    let (names, spec): ([[UInt8]], CommandSpec?) = keys(in: engine.table)
    for key in names { key.withUnsafeBytes { watch.note($0) } }
    if let spec { watch.note(spec, keyCount: names.count) }
    engine.scripting.onCommand = { call in
      let keys: [KeyReference] = KeyReference.find(call.command.pointee.spec, call.arguments, call.count)
      for key in keys { watch.note(call[key.index].buffer) }
      watch.note(call.command.pointee.spec, keyCount: keys.count)
    }
    defer { engine.scripting.onCommand = nil }
    return try run(engine, database: database, mayWrite: mayWrite)
  }
}
