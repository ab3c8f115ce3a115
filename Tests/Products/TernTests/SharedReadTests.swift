import Tern
import TernDrivers
import TernEngine
import TestSupport
import Testing

/// Single reads that do not take the lock give the same results as those that do.
@Suite(.timeLimit(.minutes(3))) struct SharedReadTests {
  private let node: Node
  private let db: StandaloneKeyspace
  private let client: TestClient

  init() throws {
    node = try Node(configuration: .init(port: 0))
    try node.start()
    db = try node.standalone()
    client = try TestClient(port: try #require(node.port))
  }

  /// Reads until further reads need no lock. Returns false if that does not happen.
  private func open() -> Bool {
    for _ in 0..<20_000 {
      switch [UInt8]().withUnsafeBytes({ node.host.beginRead($0, nil) }) {
      case .shared(let read)?:
        read.end()
        return true
      case .locked?: node.host.endRead()
      case nil: break
      }
    }
    return false
  }

  /// Runs `body` while the keyspace is open, unless a tick of the node comes between.
  private func shared<Value>(_ body: () throws -> Value) throws -> Value {
    try #require(open())
    return try body()
  }

  @Test(arguments: [3, 1000]) func `all kinds of reads find their values`(size: Int) throws {
    defer { node.stop() }
    try db.set("text", "value")
    try db.set("number", 7, expiresIn: .seconds(1000))
    for i in 0..<size {
      try db.hset("hash", field: "f\(i)", value: i)
      try db.sadd("set", members: ["m\(i)"])
      try db.zadd("scores", score: Double(i) / 2, member: "m\(i)")
    }
    #expect(try shared { try db.get("text", as: String.self) } == "value")
    #expect(try shared { try db.get("number", as: Int.self) } == 7)
    #expect(try shared { try db.withBytes(at: "number") { Array($0) } } == Array("7".utf8))
    #expect(try shared { try db.get("absent", as: Int.self) } == nil)
    #expect(
      try shared { try [db.hget("hash", field: "f2", as: Int.self), db.hget("hash", field: "g", as: Int.self)] }
        == [2, nil])
    #expect(
      try shared { try [db.zscore("scores", member: "m1"), db.zscore("scores", member: "n")] } == [0.5, nil])
    #expect(
      try shared { try [db.contains("set", member: "m1"), db.contains("set", member: "n")] } == [true, false])
    #expect(try shared { try [db.exists("hash"), db.exists("absent")] } == [true, false])
    #expect(try shared { code { _ = try db.get("hash", as: Int.self) } } == .wrongType)
    #expect(try shared { code { _ = try db.zscore("set", member: "m1") } } == .wrongType)
    #expect(try shared { code { _ = try db.get("text", as: Int.self) } } == .notConvertible)
  }

  @Test func `expired keys and fields are not returned`() async throws {
    defer { node.stop() }
    try db.set("key", 1, expiresIn: .milliseconds(20))
    try db.hset("hash", field: "kept", value: 1)
    try db.hset("hash", field: "lost", value: 1)
    #expect(try client.command("HPEXPIRE", "hash", "20", "FIELDS", "1", "lost") == .array([.integer(1)]))
    try await Task.sleep(for: .milliseconds(40))
    #expect(try shared { try db.get("key", as: Int.self) } == nil)
    #expect(try shared { try db.hget("hash", field: "lost", as: Int.self) } == nil)
    #expect(try shared { try db.hget("hash", field: "kept", as: Int.self) } == 1)
  }

  @Test func `a read counts as access, and asking for a key does not`() throws {
    defer { node.stop() }
    try db.set("key", "value")
    let payload: [UInt8] = try #require(client.command("DUMP", "key").bytes)
    let words: [[UInt8]] = [
      Array("RESTORE".utf8), Array("old".utf8), Array("0".utf8), payload, Array("IDLETIME".utf8), Array("70000".utf8),
    ]
    try client.send(RESPCommand.encode(words))
    #expect(try client.receive().text == "OK")
    #expect(try shared { try db.exists("old") })
    #expect(try #require(client.command("OBJECT", "IDLETIME", "old").integerValue) >= 70_000)
    #expect(try shared { try db.get("old", as: String.self) } == "value")
    #expect(try #require(client.command("OBJECT", "IDLETIME", "old").integerValue) < 200)
    #expect(try client.command("TYPE", "old").text == "string")
  }

  @Test func `a miss is announced`() throws {
    defer { node.stop() }
    try db.set("", 1)
    #expect(try client.command("CONFIG", "SET", "notify-keyspace-events", "Em").text == "OK")
    _ = try client.command("SUBSCRIBE", "__keyevent@0__:keymiss")
    #expect(try shared { try db.get("absent", as: Int.self) } == nil)
    #expect(try client.receive().elements?.last?.text == "absent")
  }

  @Test func `with an LFU policy every read takes the lock`() throws {
    defer { node.stop() }
    #expect(try client.command("CONFIG", "SET", "maxmemory-policy", "allkeys-lfu").text == "OK")
    #expect(!open())
  }

  @Test func `a call within a read is refused, and so is a read after the end`() throws {
    try db.set("key", 1)
    let calls: [() throws -> Void] = [
      { _ = try db.get("key", as: Int.self) }, { try db.set("key", 2) }, { try db.read { _ in } },
      { _ = try node.topology },
    ]
    for call in calls { #expect(try shared { try db.withBytes(at: "key") { _ in code(call) } } == .reentrant) }
    _ = try shared { try db.withBytes(at: "key") { _ in node.stop() } }
    node.stop()
    #expect(code { _ = try db.get("key", as: Int.self) } == .notRunning)
  }
}
