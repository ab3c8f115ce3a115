import Synchronization
import TernDocuments
import TernQueryEngine
import TernServerCommands
import Testing

@testable import TernEngine

/// An engine with JSON and search, and a virtual clock.
final class SearchEngine {
  /// The monotonic clock, which advances by `step` at each reading.
  final class Clock: Sendable {
    let step: Atomic<Int64> = Atomic(0)
    let time: Atomic<Int64> = Atomic(0)
  }

  let engine: Engine
  let session: Session
  let clock: Clock = Clock()
  var now: Int64 = 1_700_000_000_000

  init(seed: UInt64 = 1) {
    engine = Engine(
      commands: EngineCommands.all + AdministrationCommands.all + JSONCommands.all + SearchCommands.make(),
      random: SplitMix64(seed: seed),
      now: now
    ) { [clock] in clock.time.wrappingAdd(clock.step.load(ordering: .relaxed), ordering: .relaxed).newValue }
    engine.log.isActive = true
    session = engine.openSession(address: "127.0.0.1:1", localAddress: "127.0.0.1:2")
  }

  @discardableResult
  func send(_ words: [[UInt8]]) -> RESPValue {
    _ = RESPCommand.encode(words).withUnsafeBytes { engine.execute(session, $0, now: now) }
    defer { session.reply.removeAll() }
    return Self.values(Array(session.reply.bytes)).first ?? .null
  }

  /// The words are apart by spaces, unless they are within single quotes. `extra` follows them.
  @discardableResult
  func ask(_ line: String, _ extra: [UInt8]...) -> String {
    let parts: [Substring] = line.split(separator: "'", omittingEmptySubsequences: false)
    return send(
      parts.enumerated().flatMap { $0 % 2 == 1 ? [$1] : $1.split(separator: " ") }.map { Array($0.utf8) } + extra
    ).plain
  }

  /// The keys that a query finds in the index `i`, sorted.
  func find(_ query: String, _ options: String = "") -> String {
    let reply: RESPValue = send(
      (["FT.SEARCH", "i", query]
        + "NOCONTENT LIMIT 0 99999 DIALECT 2 \(options)".split(separator: " ").map(String.init))
        .map {
          Array($0.utf8)
        })
    guard let elements: [RESPValue] = reply.elements else { return reply.plain }
    #expect(elements.first == .integer(Int64(elements.count - 1)))
    return elements.dropFirst().map(\.plain).sorted().joined(separator: " ")
  }

  func info(_ name: String, of index: String = "i") -> String {
    let all: [String] = send([Array("FT.INFO".utf8), Array(index.utf8)]).elements?.map(\.plain) ?? []
    return all.firstIndex(of: name).map { all[$0 + 1] } ?? "?"
  }

  var log: [String] {
    Self.values(engine.log.bytes(from: 0) ?? []).map { $0.elements?.map(\.plain).joined(separator: " ") ?? "" }
  }

  /// Runs commands in a transaction that is rolled back.
  func undoing(_ body: () -> Void) {
    engine.beginHostTransaction(isUndoable: true)
    engine.willChange()
    body()
    engine.rollBackHostTransaction()
  }

  /// After all that can be freed is freed.
  var usedBytes: Int {
    while engine.reclaim(steps: 100) {}
    return engine.usedBytes
  }

  static func values(_ bytes: [UInt8]) -> [RESPValue] {
    var (parser, values): (RESPReplyParser, [RESPValue]) = (RESPReplyParser(), [])
    parser.append(bytes)
    while let value: RESPValue = try? parser.next() { values.append(value) }
    return values
  }
}

extension RESPValue {
  var plain: String {
    if case .integer(let value) = self { return "\(value)" }
    return elements.map { "[" + $0.map(\.plain).joined(separator: ", ") + "]" } ?? text ?? "nil"
  }
}

func blob(_ numbers: Float...) -> [UInt8] { numbers.withUnsafeBytes { Array($0) } }
