import Testing

@testable import TernEngine

/// Push messages follow the reply to the client's own command, whichever client caused them.
@Suite struct PushOrderTests {
  private let server = ServerTestEngine()

  private func subscriber(_ channel: String) -> ServerTestClient {
    let client = server.connect()
    client.send("HELLO", "3")
    client.send("SUBSCRIBE", channel)
    return client
  }

  private func words(_ text: String) -> [[UInt8]] { text.split(separator: " ").map { Array($0.utf8) } }

  private func message(_ channel: String, _ text: String) -> RESPValue {
    .push([bulk("message"), bulk(channel), bulk(text)])
  }

  @Test func `a message to one's own channel follows the reply to PUBLISH`() {
    let client = subscriber("news")
    #expect(client.sendAll(words("PUBLISH news x")) == [.integer(1), message("news", "x")])
  }

  @Test func `within MULTI it follows the reply to EXEC, whole`() {
    let client = subscriber("news")
    for line in ["MULTI", "PUBLISH news first", "PING", "PUBLISH news second"] { _ = client.sendAll(words(line)) }
    let pong = RESPValue.simpleString(Array("PONG".utf8))
    #expect(
      client.sendAll(words("EXEC")) == [
        .array([.integer(1), pong, .integer(1)]), message("news", "first"), message("news", "second"),
      ])
  }

  @Test func `a keyspace event of one's own change follows the reply, also of commands that go the short way`() {
    server.engine.settings.notifications = KeyspaceNotifications.all
    let client = subscriber("__keyevent@0__:incrby")
    #expect(client.sendAll(words("INCR n")) == [.integer(1), message("__keyevent@0__:incrby", "n")])
    client.send("MULTI")
    _ = client.sendAll(words("INCR n"))
    #expect(client.sendAll(words("EXEC")) == [.array([.integer(2)]), message("__keyevent@0__:incrby", "n")])
  }

  @Test func `confirmations are replies, and stay where they are`() {
    let client = subscriber("a")
    for line in ["MULTI", "SUBSCRIBE b", "PUBLISH b x"] { _ = client.sendAll(words(line)) }
    let confirmation = RESPValue.push([bulk("subscribe"), bulk("b"), .integer(2)])
    #expect(client.sendAll(words("EXEC")) == [.array([confirmation, .integer(1)]), message("b", "x")])
  }

  @Test func `invalidations caused by another connection also come after the reply`() {
    let receiver = server.connect()
    receiver.send("HELLO", "3")
    let reader = server.connect()
    reader.send("CLIENT", "TRACKING", "on", "REDIRECT", "\(receiver.session.id)")
    server.set("k", "1")
    reader.send("GET", "k")
    #expect(receiver.sendAll(words("SET k 2")) == [okReply, .push([bulk("invalidate"), .array([bulk("k")])])])
  }

  @Test func `a command that has waited is answered before it invalidates`() {
    let client = server.connect()
    let other = server.connect()
    client.send("HELLO", "3")
    client.send("CLIENT", "TRACKING", "on")
    other.send("RPUSH", "target", "a")
    client.send("LRANGE", "target", "0", "-1")
    #expect(client.sendAll(words("BLMOVE source target LEFT LEFT 0")).isEmpty)
    other.send("RPUSH", "source", "b")
    #expect(client.received() == [bulk("b"), .push([bulk("invalidate"), .array([bulk("target")])])])
  }

  @Test func `with NOLOOP a command that has waited says nothing of its own change`() {
    let client = server.connect()
    let other = server.connect()
    client.send("HELLO", "3")
    client.send("CLIENT", "TRACKING", "on", "NOLOOP")
    other.send("RPUSH", "target", "a")
    client.send("LRANGE", "target", "0", "-1")
    _ = client.sendAll(words("BLMOVE source target LEFT LEFT 0"))
    other.send("RPUSH", "source", "b")
    #expect(client.received() == [bulk("b")])
  }

  @Test func `MONITOR shows a client its own transaction after the reply`() {
    let client = server.connect()
    client.send("MONITOR")
    for line in ["MULTI", "PING"] { _ = client.sendAll(words(line)) }
    let answer = client.sendAll(words("EXEC"))
    #expect(answer.first == .array([.simpleString(Array("PONG".utf8))]))
    #expect(
      answer.dropFirst().compactMap(\.text).map { $0.hasSuffix("\"PING\"") || $0.hasSuffix("\"EXEC\"") } == [
        true, true,
      ])
  }
}

extension KeyspaceNotifications {
  fileprivate static var all: Self {
    var all = Self()
    all.keyevent = true
    for kind in [KeyEventKind.generic, .string, .list] { all.insert(kind) }
    return all
  }
}
