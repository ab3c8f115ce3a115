import TernEngine
import TernFormats
import Testing

@testable import TernNode

/// A replica whose primary sends what it cannot apply.
struct DivergenceTests {
  private static let theirs: String = String(repeating: "c", count: 40)
  private let host: FailoverTests.Host = FailoverTests.Host()

  private var info: String { host.core.info(InfoSections(["replication"])) }

  /// Answers the next link with a full sync. Returns the link and its PSYNC.
  private func sync() throws -> (link: Int, request: String) {
    let link: Int = try #require(host.sentToPrimary().link)
    let request: String = host.shakeHands(link)
    var writer: RDBWriter = RDBWriter()
    writer.header(.init(createdAt: 1, usedMemoryBytes: 0))
    writer.end()
    let file: [UInt8] = writer.takeChunk()
    host.receive(link: link, "+FULLRESYNC \(Self.theirs) 700\r\n$\(file.count)\r\n")
    file.withUnsafeBytes { host.core.primaryReceived(link: link, $0, now: host.now) }
    return (link, request)
  }

  private func stream(_ link: Int, _ commands: [[String]]) {
    for words in commands {
      host.receive(link: link, String(decoding: RESPCommand.encode(words.map { Array($0.utf8) }), as: UTF8.self))
    }
  }

  @Test(arguments: [
    ("ARSET", [["ARSET", "a", "0", "x"]]),
    ("ARSET", [["MULTI"], ["SET", "k", "v"], ["ARSET", "a", "0", "x"], ["EXEC"]]),
    ("bitop", [["BITOP", "FUTURE", "a", "b"]]),
  ])
  func `it names the command, cannot be promoted, and is repaired by a full sync`(name: String, commands: [[String]])
    throws
  {
    _ = host.send(host.connect(), "REPLICAOF", "10.0.0.1", "6379")
    let link: Int = try sync().link
    #expect(info.contains("master_link_status:up") && info.contains("slave_priority:100"))
    stream(link, commands)
    #expect(info.contains("tern_diverged:the command '\(name)'"))
    #expect(info.contains("master_link_status:down") && info.contains("slave_priority:0"))
    #expect(
      host.core.takeEffects().contains {
        if case .log(_, let text) = $0 { text.contains("diverged: the command '\(name)'") } else { false }
      })

    host.core.primaryDisconnected(link: link, reason: nil, now: host.now)
    for _ in 0..<20 { host.tick() }
    // The primary offers to continue, and the replica starts again.
    let second: Int = try #require(host.sentToPrimary().link)
    _ = host.shakeHands(second)
    host.receive(link: second, "+CONTINUE \(Self.theirs)\r\n")
    #expect(info.contains("tern_diverged"))
    for _ in 0..<20 { host.tick() }
    #expect(try !sync().request.contains(Self.theirs))
    #expect(
      !info.contains("tern_diverged") && info.contains("master_link_status:up") && info.contains("slave_priority:100"))
  }

  @Test func `the stream of Redis 8 8 is applied`() throws {
    _ = host.send(host.connect(), "REPLICAOF", "10.0.0.1", "6379")
    let id: String = "\(host.now)-0"
    stream(
      try sync().link,
      [
        ["XADD", "s", "IDMP", "p", "m", id, "f", "v"], ["XGROUP", "CREATE", "s", "g", "0"], ["MULTI"],
        ["XNACK", "s", "g", "FAIL", "IDS", "1", id, "FORCE"], ["SET", "a", "x"], ["EXEC"], ["BITOP", "ONE", "b", "a"],
        ["HSETEX", "h", "FIELDS", "1", "f", "v", "PXAT", "9999999999999"], ["ZADD", "z", "5", "m"],
        ["ZUNIONSTORE", "u", "1", "z", "AGGREGATE", "COUNT"],
      ])
    #expect(info.contains("master_link_status:up"))
    #expect(host.send(host.connect(), "EXISTS", "s", "a", "b", "h", "u") == ":5\r\n")
  }
}
