import Foundation
import Tern
import TernServices
import TernWire
import TestSupport
import Testing

private struct Redouble: CustomCommand {
  static let name = "TEST.DOUBLE"
  var key: String
  func run(_ db: borrowing Writer) throws -> Int { try db.increment(key, by: db.get(key, as: Int.self) ?? 0) }
}

/// The calls of `TernKeyspace` on a single node.
@Suite(.timeLimit(.minutes(3))) struct KeyspaceTests {
  private let node: Node
  private let store: TernKeyspace

  init() throws {
    node = try Node(configuration: .init(port: 0))
    store = node.keyspace
  }

  @Test func `every kind of call waits for the start`() async throws {
    defer { node.stop() }
    let (store, tickets) = (store, store.records(Ticket.self))
    store.register(Redouble.self)
    let calls: [@Sendable () async throws -> Void] = [
      { try await store.increment("a") },
      { _ = try await store.get("b") },
      { _ = try await store.with(consistency: .local).get("b") },
      { try await store.pipeline(.incr("c"), .get("c")) },
      { try await store.run(Redouble(key: "d")) },
      { try await store.transaction { db in try db.set("e", 1) } },
      { _ = try await store.read { db in db.count } },
      { _ = try await store.observe { db in db.count }.first { _ in true } },
      { _ = try await store.subscribe(to: "f", as: String.self) },
      { _ = try await store.changes() },
      { _ = try await store.snapshot() },
      { try await store.blpop(keys: ["g"], timeout: 0.01) },
      { try await tickets.insert(Ticket(id: 1)) },
      { _ = try await tickets.get(2) },
      { _ = try await tickets.count() },
      { _ = try await tickets.problems() },
      { _ = try await tickets.observe().first { _ in true } },
      { try await Services(store).withLock("h") { _ in } },
    ]
    let begun = AsyncStream<Void>.makeStream()
    try await withThrowingTaskGroup(of: Void.self) { group in
      for call in calls {
        group.addTask {
          begun.continuation.yield()
          try await call()
        }
      }
      for await _ in begun.stream.prefix(calls.count) {}
      try node.start()
      try await group.waitForAll()
    }
    #expect(try await store.mget(keys: ["a", "c", "e"]) == ["1", "1", "1"])
  }

  @Test func `the expected type decides how a value is read`() async throws {
    try node.start()
    defer { node.stop() }
    try await store.set("text", "Hello")
    let plain = try await store.get("text")
    let bytes: Bytes? = try await store.get("text")
    let text: String? = try await store.get("text")
    #expect(plain == "Hello")
    #expect(bytes == "Hello")
    #expect(text == "Hello")
    #expect(await failure { _ = try await store.get("text", as: Int.self) }.hasPrefix("notConvertible"))

    let key: Key<String> = "encoded"
    try await store.set(key, "Hello")
    let decoded: String? = try await store.get(key)
    #expect(decoded == "Hello")
    #expect(try await store.get("encoded") == Bytes(#""Hello""#))

    #expect(try await store.hset("hash", field: "n", value: 7))
    let number: Int? = try await store.hget("hash", field: "n")
    let field: Bytes? = try await store.hget("hash", field: "n")
    #expect(number == 7)
    #expect(field == "7")
  }

  @Test func `an optional value is stored as its content, or removes the key`() async throws {
    try node.start()
    defer { node.stop() }
    let names = ["known": "Ada"]
    try await store.set("name", names["known"])
    #expect(try await store.get("name") == Bytes("Ada"))
    try await store.set("name", names["unknown"])
    #expect(try await !store.exists("name"))
  }

  @Test func `a type's name reads what its value has stored`() async throws {
    try node.start()
    defer { node.stop() }
    try await store.set("ticket", Ticket(id: 7))
    #expect(try await store.get("ticket", as: Ticket.self) == Ticket(id: 7))
    let key: Key<Data> = "encoded"
    try await store.set(key, Data([1, 2]))
    #expect(try await store.get(key, as: Data.self) == Data([1, 2]))
    try await store.set("text", "Hello")
    #expect(try await store.get("text", as: String.self) == "Hello")
  }

  @Test func `the short forms mean what they mean on a node`() async throws {
    try node.start()
    defer { node.stop() }
    #expect(try await store.zadd("board", score: 1, member: "ada"))
    #expect(try await !store.zadd("board", score: 2, member: "ada"))
    try await store.sadd("set", members: ["a"])
    #expect(try await store.contains("set", member: "a"))
    #expect(try await !store.contains("set", member: "b"))
    #expect(try await store.lifetime(of: "set") == .unlimited)
    #expect(try await store.expire("set", in: .seconds(600)))
    #expect(try await store.lifetime(of: "set") != .unlimited)
    #expect(try await store.delete("set"))
    #expect(try await store.lifetime(of: "set") == nil)
    #expect(try await !store.exists("set"))
    #expect(try await store.command("ZCARD", "board").integer == 1)
  }

  @Test func `ordinary types are keys, values and channels`() async throws {
    try node.start()
    defer { node.stop() }
    let (id, data) = (UUID(), Data([0, 255, 7]))
    try await store.set(id, data)
    #expect(try await store.get(id.uuidString, as: Data.self) == data)
    try await store.set("owner".dropLast(2), id)
    #expect(try await store.get("own", as: UUID.self) == id)
    #expect(await failure { _ = try await store.get(id, as: UUID.self) }.hasPrefix("notConvertible"))

    try await store.rpush("list:1", elements: [2, 1])
    let number = 1
    try await store.sort("list:\(number)", destination: "sorted:\(number)")
    #expect(try await store.lrange("sorted:1", start: 0, stop: -1) == ["1", "2"])

    let name = "room:\(number)"
    var messages = try await store.subscribe(to: name, as: [Int].self).makeAsyncIterator()
    try await store.publish([1], to: name)
    try await store.transaction { db in try db.publish([2], to: name) }
    #expect(await messages.next() == .message([1], channel: "room:1"))
    #expect(await messages.next() == .message([2], channel: "room:1"))
  }

  @Test func `a copy with another database uses it, or refuses the call`() async throws {
    try node.start()
    defer { node.stop() }
    let other = store.with(database: 3)
    try await other.increment("n")
    try await other.pipeline(.incr("n"), .incr("n"))
    try await other.transaction { db in try db.increment("n") }
    #expect(try await other.read { db in try db.get("n", as: Int.self) } == 4)
    #expect(try await other.with(consistency: .local).get("n") == 4)
    #expect(try await other.observe { db in db.count }.first { _ in true } == 1)
    #expect(try await !store.exists("n"))
    #expect(await failure { _ = try await other.records(Ticket.self).get(1) }.hasPrefix("noSuchDatabase"))
    #expect(await failure { _ = try await other.snapshot() }.hasPrefix("noSuchDatabase"))
    #expect(await failure { try await Services(other).withLock("a") { _ in } }.hasPrefix("noSuchDatabase"))
  }

  @Test func `a copy for older data still writes on the leader`() async throws {
    try node.start()
    defer { node.stop() }
    let older = store.with(consistency: .local)
    #expect(try await older.bfAdd("seen", item: "a"))
    #expect(try await older.pipeline(.bfExists("seen", item: "a"), .bfAdd("seen", item: "b")) == (true, true))
  }

  @Test func `a copy's durability reaches its writes`() async throws {
    try node.start()
    defer { node.stop() }
    let strict = store.with(durability: .quorum)
    #expect(await failure { try await strict.increment("n") }.hasPrefix("refused"))
    #expect(await failure { try await strict.records(Ticket.self).insert(Ticket(id: 1)) }.hasPrefix("refused"))
  }

  @Test func `a pipeline's failed command leaves the others applied, and its error says so`() async throws {
    try node.start()
    defer { node.stop() }
    try await store.rpush("list", elements: ["a"])
    let error = await #expect(throws: TernError.self) { try await store.pipeline(.incr("list"), .incr("n")) }
    #expect(error?.code == .wrongType)
    #expect(error?.isOutcomeUnknown == true)
    let alone = await #expect(throws: TernError.self) { try await store.pipeline(.get("n"), .incr("list")) }
    #expect(alone?.isOutcomeUnknown == false)

    let (failed, sum) = try await store.pipelineResults(.incr("list"), .incr("n"))
    #expect(throws: TernError.self) { try failed.get() }
    #expect(try sum.get() == 2)
    #expect(try await store.pipelineResults([.incr("n"), .incr("list")]).map { try? $0.get() } == [3, nil])
    #expect(try await store.pipeline([KeyspaceCommand<Int>]()) == [])

    await #expect(throws: TernError.self) { try await store.pipeline(.incr("n"), .command("GET")) }
    #expect(try await store.get("n") == 3)
  }

  @Test func `each call is counted at its line`() async throws {
    store.register(Redouble.self)
    try node.start()
    defer { node.stop() }
    let first = #line + 1
    try await store.increment("n")
    _ = try await store.smembers("set")
    _ = try await store.with(consistency: .local).get("n")
    try await store.pipeline(.incr("n"), .incr("m"))
    try await store.run(Redouble(key: "n"))
    try await store.update(Key<Int>("n")) { $0 = 1 }
    try await store.blpop(keys: ["list"], timeout: 0.01)
    _ = try await store.subscribe(to: "room", as: String.self)
    _ = try await store.changes()
    _ = try await store.read { db in db.count }
    _ = try await store.records(Ticket.self).get(1)
    _ = try await store.records(Ticket.self).where(\.owner == "ada").first()
    let last = #line - 1

    let client = try TestClient(port: try #require(node.port))
    let rows = try #require(try client.command("RECORDS", "CALLS", "LIMIT", "100")["places"]?.elements)
    let places = rows.compactMap { $0["place"]?.text }
    #expect(places.sorted() == (first...last).map { "\(#fileID):\($0)" }.sorted())
  }

  @Test func `a change tells a command from an expiry and an eviction`() async throws {
    try node.start()
    defer { node.stop() }
    var changes = try await store.changes().makeAsyncIterator()
    func nextChange() async throws -> String {
      let change = try #require(try await changes.next())
      return "\(change.command) \(change.cause)"
    }
    try await store.set("a", 1)
    try await store.delete("a")
    #expect(try await [nextChange(), nextChange()] == ["SET command", "DEL command"])
    try await store.set("a", 1, expiresIn: .milliseconds(20))
    #expect(try await [nextChange(), nextChange()] == ["SET command", "DEL expiry"])

    try await store.hset("h", data: [.init(field: "a", value: 1), .init(field: "b", value: 1)])
    try await store.hpexpire("h", milliseconds: 20, fields: ["a"])
    #expect(try await [nextChange(), nextChange(), nextChange()].last == "HDEL expiry")

    let client = try TestClient(port: try #require(node.port))
    try client.expectOK("CONFIG", "SET", "maxmemory-policy", "allkeys-random", "maxmemory", "1")
    _ = try client.command("SET", "b", "1")
    #expect(try await nextChange() == "DEL eviction")
  }
}
