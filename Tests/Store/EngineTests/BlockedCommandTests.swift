import Testing

@testable import TernEngine

/// The effects and results of commands that waited.
@Suite struct BlockedCommandTests {
  private let server = ServerTestEngine()

  private func words(_ text: String) -> [[UInt8]] { text.split(separator: " ").map { Array($0.utf8) } }

  private func waiting(_ line: String) -> ServerTestClient {
    let client = server.connect()
    #expect(client.sendAll(words(line)).isEmpty && client.session.gates.contains(.blocked))
    return client
  }

  private func count(_ name: String) -> [Int64] {
    let record = server.engine.table.find(name)?.pointee
    return [Int64(record?.calls ?? 0), Int64(record?.failed ?? 0)]
  }

  private func slow() -> [String] {
    server.engine.commandLogs.slow.items.map {
      $0.arguments.map { String(decoding: $0, as: UTF8.self) }.joined(separator: " ")
    }
  }

  @Test func `a command that waits is counted, and is in the slowlog, once it has ended`() {
    server.engine.settings.slowlogMicroseconds = 0
    server.engine.gates.insert(.timed)
    let other = server.connect()
    let client = waiting("BLPOP l 0")
    #expect(count("blpop") == [0, 0] && slow().isEmpty)
    other.send("RPUSH", "l", "x")
    #expect(count("blpop") == [1, 0])
    #expect(slow() == ["BLPOP l 0", "RPUSH l x"])
    _ = client.received()
    _ = client.sendAll(words("BLPOP l 0"))
    other.send("CLIENT", "UNBLOCK", "\(client.session.id)", "ERROR")
    #expect(count("blpop") == [2, 1])
    #expect(slow().prefix(2).contains("BLPOP l 0"))
  }

  @Test func `a fast command that waits is counted once, too`() {
    _ = waiting("BZPOPMIN z 0")
    #expect(count("bzpopmin") == [0, 0])
    server.connect().send("ZADD", "z", "1", "m")
    #expect(count("bzpopmin") == [1, 0])
  }

  @Test(arguments: [
    ("BLPOP a b 0", ["RPUSH b 1", "RPUSH a 2"], "[a, 2]"),
    ("BLMPOP 0 2 a b LEFT", ["RPUSH b 1", "RPUSH a 2"], "[a, [2]]"),
    ("BLPOP a b 0", ["SET a v", "RPUSH b 1"], "WRONGTYPE Operation against a key holding the wrong kind of value"),
    ("BZPOPMIN a b 0", ["ZADD b 1 x", "ZADD a 2 y"], "[a, y, 2]"),
    (
      "XREAD BLOCK 0 STREAMS a b 0 0", ["XADD b 1-1 f v", "XADD a 1-1 f v"],
      "[[a, [[1-1, [f, v]]]], [b, [[1-1, [f, v]]]]]"
    ),
    (
      "XREAD BLOCK 0 STREAMS a b $ $", ["XADD b 1-1 f v", "XADD a 1-1 f v"],
      "[[a, [[1-1, [f, v]]]], [b, [[1-1, [f, v]]]]]"
    ),
  ])
  func `a transaction that serves several keys of a client serves the first that it named`(
    line: String, writes: [String], expected: String
  ) {
    let client = waiting(line)
    let other = server.connect()
    for line in ["MULTI"] + writes + ["EXEC"] { _ = other.sendAll(words(line)) }
    #expect(client.received().map(\.plain) == [expected])
  }

  @Test func `keys that expire before the end of a long transaction are not returned`() {
    server.engine.settings.sleepStandsStill = true
    server.engine.settings.debugCommand = .yes
    server.engine.settings.debugSleep = { engine, _, microseconds in engine.standStill(nanoseconds: microseconds * 1000)
    }
    let client = waiting("BLPOP l 0")
    let other = server.connect()
    for line in ["MULTI", "RPUSH l a", "PEXPIRE l 100", "DEBUG SLEEP 0.2"] { _ = other.sendAll(words(line)) }
    #expect(other.sendAll(words("EXEC")).map(\.plain) == ["[1, 1, OK]"])
    #expect(client.received().isEmpty && client.session.gates.contains(.blocked))
    server.advance(200)
    other.send("RPUSH", "l", "b")
    #expect(client.received().map(\.plain) == ["[l, b]"])
  }

  @Test func `a transaction can sleep for ten seconds in all`() {
    server.engine.settings.sleepStandsStill = true
    server.engine.settings.debugCommand = .yes
    server.engine.settings.debugSleep = { engine, _, microseconds in engine.standStill(nanoseconds: microseconds * 1000)
    }
    let client = server.connect()
    for line in ["MULTI", "DEBUG SLEEP 6", "DEBUG SLEEP 6", "DEBUG SLEEP 4"] { _ = client.sendAll(words(line)) }
    #expect(
      client.sendAll(words("EXEC")).map(\.plain) == [
        "[OK, ERR DEBUG SLEEP may take 10 seconds in all within MULTI, OK]"
      ])
  }

  @Test func `clients that a pause holds back count as blocked`() {
    let other = server.connect()
    other.send("CLIENT", "PAUSE", "1000", "WRITE")
    _ = waiting("SET k v")
    #expect(server.engine.clientMemory.presentSums(now: server.now).blocked == 1)
  }
}
