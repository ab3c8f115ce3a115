import Testing

@testable import TernEngine

struct ServerTransactionTests {
  private let server = ServerTestEngine()

  private func run(_ client: ServerTestClient) -> RESPValue {
    client.send("MULTI")
    client.send("PING")
    return client.send("EXEC")
  }
  private let done = RESPValue.array([.simpleString(Array("PONG".utf8))])

  @Test func `a watched key whose time runs out breaks the transaction`() {
    let client = server.connect()
    server.set("w", "1", expiry: server.now + 20)
    client.send("WATCH", "w")
    server.advance(30)
    #expect(run(client) == .null)
  }

  @Test func `a key that had expired before WATCH breaks nothing when it goes`() {
    let client = server.connect()
    let other = server.connect()
    server.set("w", "1", expiry: server.now + 20)
    server.advance(30)
    client.send("WATCH", "w")
    other.send("GET", "w")
    #expect(run(client) == done)
    // Setting the key again is a change.
    server.set("v", "1", expiry: server.now + 20)
    server.advance(30)
    client.send("WATCH", "v")
    other.send("SET", "v", "2")
    #expect(run(client) == .null)
  }

  @Test func `emptying a database breaks only the watches of keys that it held`() {
    let client = server.connect()
    client.send("WATCH", "missing")
    server.set("other", "1")
    server.engine.flush(0)
    #expect(run(client) == done)
    server.set("held", "1")
    client.send("WATCH", "held")
    server.engine.flush(1)
    server.engine.flush(0)
    #expect(run(client) == .null)
  }

  /// A key in database 0, one of the same name in database 1: missing, expired or there. `client` watches the first.
  private func watchThenSwap(_ watched: String, _ other: String) -> RESPValue {
    let client = server.connect()
    client.send("FLUSHALL")
    for (database, state) in [watched, other].enumerated() where state != "missing" {
      server.set("x", "1", expiry: state == "expired" ? server.now + 1 : nil, in: database)
    }
    server.advance(5)
    client.send("WATCH", "x")
    client.send("SWAPDB", "0", "1")
    return run(client)
  }

  @Test func `SWAPDB breaks a watch only if a key that lives comes or goes`() {
    for states in [("expired", "missing"), ("missing", "expired"), ("expired", "expired"), ("missing", "missing")] {
      #expect(watchThenSwap(states.0, states.1) == done, "\(states)")
    }
    for states in [
      ("there", "missing"), ("missing", "there"), ("expired", "there"), ("there", "there"), ("there", "expired"),
    ] {
      #expect(watchThenSwap(states.0, states.1) == .null, "\(states)")
    }
  }

  @Test(arguments: [
    (Engine.Gates.stale, "GET k", "MASTERDOWN"), (.stale, "PING", "MASTERDOWN"), (.loading, "GET k", "LOADING"),
    (.readOnlyReplica, "SET k v", "READONLY"), (.tooFewReplicas, "SET k v", "NOREPLICAS"),
  ])
  func `EXEC is refused if one of its commands would be`(gate: Engine.Gates, line: String, code: String) {
    let client = server.connect()
    for line in ["MULTI", line] {
      _ = client.sendAll([line.split(separator: " ").map { Array($0.utf8) }].flatMap { $0 })
    }
    server.engine.gates.insert(gate)
    #expect(client.text("EXEC").hasPrefix("EXECABORT Transaction discarded because of: \(code)"))
    #expect(!client.session.gates.contains(.inMulti))
    // EXEC is allowed if each of its commands is.
    server.engine.gates.remove(gate)
    client.send("MULTI")
    client.send("CLIENT", "ID")
    server.engine.gates.insert(gate)
    #expect(client.send("EXEC").elements?.count == 1)
  }

  @Test func `a gate that has opened in the meantime refuses no command`() {
    let client = server.connect()
    server.engine.gates.insert(.tooFewReplicas)
    #expect(client.text("SET", "k", "v").hasPrefix("NOREPLICAS"))
    server.delegate.onUpdateGates = { [unowned engine = server.engine] in engine.gates.remove(.tooFewReplicas) }
    #expect(client.send("SET", "k", "v") == okReply)
  }

  @Test func `a closed session leaves no watched keys`() {
    let client = server.connect()
    client.send("WATCH", "a", "b")
    #expect(server.engine.watches.keyCount == 2)
    server.engine.closeSession(client.session)
    #expect(server.engine.watches.keyCount == 0)
    #expect(server.engine.hot.pointee.watchers == 0)
  }

  @Test func `a transaction is one unit of the log, and a message names no database`() {
    server.engine.log.isActive = true
    let client = server.connect()
    client.send("PUBLISH", "c", "first")
    client.send("MULTI")
    client.send("SET", "a", "1")
    client.send("PUBLISH", "c", "m")
    client.send("EXEC")
    var expected =
      RESPCommand.encode("PUBLISH", "c", "first") + RESPCommand.encode("MULTI") + RESPCommand.encode("SELECT", "0")
    expected +=
      RESPCommand.encode("SET", "a", "1") + RESPCommand.encode("PUBLISH", "c", "m") + RESPCommand.encode("EXEC")
    #expect(server.engine.log.bytes(from: 0) == expected)
  }

  @Test func `a message reaches subscribers of both protocols, even with replies turned off`() {
    let clients = (0..<4).map { _ in server.connect() }
    clients[1].send("HELLO", "3")
    for client in clients { _ = client.sendAll([Array("SUBSCRIBE".utf8), Array("c".utf8)]) }
    clients[1].session.reply.isMuted = true
    server.engine.publish(Array("m".utf8), to: Array("c".utf8))
    let parts = [bulk("message"), bulk("c"), bulk("m")]
    for (i, client) in clients.enumerated() { #expect(client.received() == [i == 1 ? .push(parts) : .array(parts)]) }
    for client in clients { server.engine.closeSession(client.session) }
    #expect(server.engine.pubsub.channelCount == 0)
  }
}
