import Testing

@testable import TernDocuments
@testable import TernEngine

/// An engine with the JSON commands, spoken to in bytes as a connection does.
final class DocumentEngine {
  let engine: Engine = Engine(
    commands: EngineCommands.all + JSONCommands.all, random: SplitMix64(seed: 1), now: 1, monotonicNanoseconds: { 0 })
  private let session: Session

  init() { session = engine.openSession(address: "127.0.0.1:1", localAddress: "127.0.0.1:2") }

  /// The reply as text, with brackets around arrays.
  @discardableResult
  func send(_ words: [String]) -> String {
    _ = RESPCommand.encode(words.map { Array($0.utf8) }).withUnsafeBytes { engine.execute(session, $0, now: 1) }
    var parser: RESPReplyParser = RESPReplyParser()
    parser.append(Array(session.reply.bytes))
    session.reply.removeAll()
    func plain(_ value: RESPValue) -> String {
      switch value {
      case .integer(let number): "\(number)"
      case .double(let number): "\(number)"
      case .null: "nil"
      case .array(let elements): "[" + elements.map(plain).joined(separator: ", ") + "]"
      default: value.text ?? "?"
      }
    }
    let reply: RESPValue? = try? parser.next()
    #expect(parser.bufferedByteCount == 0)
    return reply.map(plain) ?? "no reply"
  }

  @discardableResult
  func ask(_ line: String) -> String { send(line.split(separator: " ").map(String.init)) }

  func expect(_ script: KeyValuePairs<String, String>, sourceLocation: SourceLocation = #_sourceLocation) {
    for (line, reply) in script { #expect(ask(line) == reply, "\(line.prefix(100))", sourceLocation: sourceLocation) }
  }

  /// After everything was freed that can be.
  var settledBytes: Int {
    while engine.reclaim(steps: 7) {}
    return engine.usedBytes
  }

  /// The saved items of the only key in a snapshot.
  static func items(in snapshot: Snapshot) -> [ValueItem] {
    var items: [ValueItem] = []
    snapshot.databases[0].forEach { entry in
      guard var iterator: any IteratorProtocol<ValueItem> = entry.value(of: JSONDocument.self).map(JSONDocument.items)
      else { return }
      while let item: ValueItem = iterator.next() { items.append(item) }
    }
    return items
  }
}

func repeated(_ text: String, _ count: Int) -> String { String(repeating: text, count: count) }

extension SplitMix64 {
  mutating func upTo(_ bound: Int) -> Int { Int(next() % UInt64(bound)) }
}
