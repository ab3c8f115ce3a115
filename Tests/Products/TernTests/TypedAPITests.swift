import Tern
import TernEngine
import Testing

@Suite struct TypedAPITests {
  private struct Session: Codable, Equatable {
    var user: String
    var hits: Int
  }

  @Test func `commands have the names and labels of valkey-swift, in closures and as one-liners`() throws {
    try withStandalone { data in
      try data.set("s", value: "1", condition: .nx, expiration: .seconds(100))
      #expect(try data.set("s", value: "2", condition: .nx) == nil)
      #expect(try data.incrby("s", increment: 4) == 5)
      #expect(try data.mget(keys: ["s", "absent"]) == ["5", nil])
      try data.mset(data: [.init(key: "a", value: 1), .init(key: "b", value: "two")])
      #expect(try data.hset("h", data: [.init(field: "x", value: 1), .init(field: "y", value: 2.5)]) == 2)
      #expect(try data.hgetall("h") == ["x": "1", "y": "2.5"])
      #expect(try data.hget("h", field: "y", as: Double.self) == 2.5)
      #expect(try data.zadd("z", data: [.init(score: 2, member: "b"), .init(score: 1, member: "a")]).count == 2)
      #expect(try data.zrange("z", start: 0, stop: -1).members == ["a", "b"])
      #expect(try data.zscore("z", member: "b") == 2)
      #expect(try data.sadd("e", members: ["p", "q"]) == 2)
      #expect(try data.sismember("e", member: "p") == 1)
      #expect(try data.lpush("l", elements: ["1", "2"]) == 2)
      #expect(try data.popLast("l", as: Int.self) == 1)
      #expect(try data.xadd("x", idSelector: .id("5-1"), data: [.init(field: "f", value: "v")]) == "5-1")
      #expect(try data.content(of: "x") == .stream([.init(id: "5-1", fields: [.init(name: "f", value: "v")])]))
      #expect(try data.del(keys: ["a", "b", "c"]) == 2)
      #expect(try data.type("z") == "zset")
      #expect(try data.objectEncoding("e") == "listpack")
      try data.write { db in
        let (count, taken, left) = try (db.incr("n"), db.getdel("n"), db.exists(keys: ["n", "s"]))
        #expect(count == 1 && taken == "1" && left == 1)
      }
      try data.read { db in
        let (length, reply) = try (db.llen("l"), db.command("GET", "s"))
        #expect(length == 1 && reply.string == "5")
        #expect(code { _ = try db.command("SET", "s", "x") } == .readOnly)
      }
      for words in [["SELECT", "1"], ["MULTI"], ["SUBSCRIBE", "c"], ["SHUTDOWN"], ["NOSUCH"], ["CLIENT", "ID"]] {
        #expect(code { _ = try data.command(words[0], words.count > 1 ? words[1] : "") } == .other, "\(words)")
      }
      #expect(code { _ = try data.del(keys: [String]()) } == .other)
      #expect(code { _ = try data.lpush("l", elements: [String]()) } == .other)
      #expect(code { _ = try data.llen("s") } == .wrongType)
      #expect(code { _ = try data.zadd("z", score: .nan, member: "m") } == .other)
    }
  }

  @Test func `keys and values are any bytes`() throws {
    try withStandalone { data in
      for bytes in [[], [0], [13, 10], [255, 254, 0], Array(repeating: 7, count: 100_000)] as [[UInt8]] {
        try data.set(bytes, bytes)
        #expect(try data.get(bytes) == bytes)
        #expect(try data.strlen(bytes) == bytes.count)
        try data.hset("h", field: bytes, value: bytes)
        #expect(try data.hget("h", field: bytes) == bytes)
        try data.write { db in
          let count = try db.append(bytes, value: "x")
          #expect(count == bytes.count + 1)
          db.delete(bytes)
        }
      }
    }
  }

  @Test func `a value's bytes are shown where they lie`() async throws {
    let node = try started()
    defer { node.stop() }
    let data = try node.standalone()
    try data.set("text", "some bytes")
    try data.set("number", -17)
    try data.hset("hash", field: "f", value: "v")
    #expect(try data.withBytes(at: "text") { Array($0) } == Array("some bytes".utf8))
    #expect(try data.withBytes(at: "number") { String(decoding: $0, as: UTF8.self) } == "-17")
    #expect(try data.withBytes(at: "nothing") { $0.count } == nil)
    #expect(throws: TernError.self) { try data.withBytes(at: "hash") { $0.count } }
    try data.write { db in
      try db.append("text", "!")
      let last = try db.withBytes(at: "text") { $0.last }
      #expect(last == UInt8(ascii: "!"))
    }
    let snapshot = try await node.keyspace.snapshot()
    #expect(try snapshot.read { try $0.withBytes(at: "text") { $0.count } } == 11)
    // The node is locked here, and throws an error instead of waiting for itself.
    let inner = try data.withBytes(at: "text") { _ in Result { try data.get("number", as: Int.self) } }
    #expect { try inner?.get() } throws: { ($0 as? TernError)?.code == .reentrant }
  }

  @Test func `typed keys hold Codable values, and namespaces keep them apart`() throws {
    try withStandalone { data in
      let sessions = Namespace("shop", "session")
      let key = sessions.key("42", holding: Session.self)
      #expect(key.description == "shop:session:42")
      #expect(try data.get(key) == nil)
      try data.set(key, Session(user: "ada", hits: 1), expiresIn: .seconds(60))
      #expect(try data.get("shop:session:42", as: String.self) == #"{"hits":1,"user":"ada"}"#)
      try data.update(key) { $0?.hits += 1 }
      #expect(try data.get(key) == Session(user: "ada", hits: 2))
      // A change neither removes nor extends the lifetime.
      func lifetime() throws -> Duration? {
        if case .limited(let left)? = try data.lifetime(of: key) { left } else { nil }
      }
      #expect(try #require(try lifetime()) <= .seconds(60))
      #expect(try data.get(key, expiresIn: .seconds(600))?.hits == 2)
      #expect(try #require(try lifetime()) > .seconds(300))
      try data.write { db in
        let other: Key<Session> = "shop:session:\(43)"
        try db.set(other, Session(user: "bob", hits: 0))
        #expect(try db.get(other)?.user == "bob")
      }
      let names = try Set(data.keys(pattern: sessions.pattern))
      #expect(names == ["shop:session:42", "shop:session:43"])
      try data.set("shop:session:44", "no JSON")
      #expect(code { _ = try data.get(sessions.key("44", holding: Session.self)) } == .notConvertible)
      try data.update(key) { $0 = nil }
      #expect(try !data.exists(key))
    }
  }

  @Test func `blocking commands wait asynchronously, end in time, and can be cancelled`() async throws {
    let node = try started(.init(port: 0))
    let db = try node.standalone()
    let waiting = Task { try await node.keyspace.blpop(keys: ["jobs"], timeout: 20) }
    while try db.command("INFO", "clients").string?.contains("blocked_clients:1") == false { await Task.yield() }
    try db.rpush("jobs", elements: ["a"])
    let taken = try await waiting.value
    #expect(taken?.key == "jobs" && taken?.value == "a")
    #expect(try await node.keyspace.bzpopmin(keys: ["none"], timeout: 0.05) == nil)
    try db.rpush("jobs", elements: ["b"])
    #expect(try await node.keyspace.blpop(keys: ["jobs"], timeout: 0)?.value == "b")
    let cancelled = Task { try await node.keyspace.blpop(keys: ["jobs"], timeout: 0) }
    while try db.command("INFO", "clients").string?.contains("blocked_clients:1") == false { await Task.yield() }
    cancelled.cancel()
    await #expect(throws: CancellationError.self) { try await cancelled.value }
    while try db.command("INFO", "clients").string?.contains("blocked_clients:0") == false { await Task.yield() }
    try db.rpush("jobs", elements: ["kept"])
    #expect(try db.llen("jobs") == 1)
    let stopped = Task { try await node.keyspace.blpop(keys: ["others"], timeout: 0) }
    while try db.command("INFO", "clients").string?.contains("blocked_clients:1") == false { await Task.yield() }
    node.stop()
    await #expect { try await stopped.value } throws: { ($0 as? TernError)?.code == .notRunning }
  }
}
