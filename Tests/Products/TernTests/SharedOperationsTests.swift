import Tern
import TernTesting
import Testing

private struct Visit: Codable, Equatable, Sendable {
  var user: String
}

private let visitKey = Namespace("visits").key("ada", holding: Visit.self)

/// The most common operations, written for a protocol; returns all results.
private func use(_ db: borrowing some KeyspaceWriting & ~Copyable) throws -> [String] {
  var seen: [String] = []
  func note(_ value: some Any) { seen.append("\(value)") }
  try db.set(visitKey, Visit(user: "ada"), expiresIn: .seconds(50))
  let visit = try db.get(visitKey)
  note(visit?.user ?? "nobody")
  let lifetime = try db.lifetime(of: visitKey)
  if case .limited(let left)? = lifetime { note(left > .seconds(40) && left <= .seconds(50)) } else { note("no limit") }
  // The key's type determines that its value is encoded, even if it is a text.
  try db.set(Key<String>("text"), "a")
  let text = try db.get("text", as: String.self)
  let decoded: String? = try db.get(Key<String>("text"))
  note([text, decoded])
  try db.set("n", 5)
  note(try db.increment("n", by: 2))
  note(try db.increment("n"))
  let number: Int? = try db.get("n")
  note(number ?? 0)
  note(try db.append("n", "0"))
  note(try db.hset("h", field: "a", value: 1))
  note(try db.hset("h", field: "a", value: 2))
  note(try db.hget("h", field: "a", as: Int.self) ?? 0)
  note(try db.zadd("z", score: 1.5, member: "m"))
  note(try db.zadd("z", score: 2.5, member: "m"))
  note(try db.zscore("z", member: "m") ?? 0)
  note(try db.sadd("s", members: ["a", "b"]))
  note(try db.contains("s", member: "a"))
  note(try db.contains("s", member: "c"))
  note(try db.exists("s"))
  note(try db.delete("s"))
  note(try db.delete("s"))
  note(try db.exists("s"))
  note(try db.lifetime(of: "s") == nil)
  note(try db.lifetime(of: "h") == .unlimited)
  note(try db.expire("h", in: .seconds(10)))
  note(try db.expire("h", in: .zero))
  note(try db.exists("h"))
  for attempt in 0..<4 {
    do throws(TernError) {
      switch attempt {
      case 0: note(try db.get("text", as: Int.self) ?? 0)
      case 1: note(try db.get(Key<Visit>("text"))?.user ?? "")
      case 2: note(try db.increment("text"))
      default: note(try db.append("z", "b"))
      }
    } catch {
      note(error.code.rawValue)
    }
  }
  return seen
}

@Suite struct SharedOperationsTests {
  @Test
  func `code that is written for a protocol behaves the same in a transaction, on a node, and on a simulated cluster`()
    throws
  {
    let node = try started()
    defer { node.stop() }
    let alone = try use(try node.standalone())
    #expect(
      alone == [
        "ada", "true", "[Optional(\"\\\"a\\\"\"), Optional(\"a\")]", "7", "8", "8", "2", "true", "false", "2", "true",
        "false", "2.5", "2",
        "true", "false", "true", "true", "false", "false", "true", "true", "true", "true", "false", "notConvertible",
        "notConvertible",
        "notAnInteger", "wrongType",
      ])
    try node.standalone().write { db in try db.flushall() }
    let inTransaction = try node.standalone().write { db in try use(db) }
    #expect(inTransaction == alone)
    let cluster = SimulatedCluster(seed: 34, clients: 0, durability: .quorum)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    #expect(try use(cluster.redisClient) == alone)
    try cluster.redisClient.flushall()
    let there = try cluster.writeUncommitted { db in try use(db) }
    #expect(there == alone)
  }

  @Test func `operations with a faster overload behave the same as those of the protocol`() async throws {
    let node = try started()
    defer { node.stop() }
    try node.standalone().write { db in
      _ = try use(db)
      try db.set(visitKey, Visit(user: "bob"), expiresIn: .seconds(50))
      let visit = try db.get(visitKey)
      #expect(visit?.user == "bob")
      let text: String? = try db.get(Key<String>("text"))
      #expect(text == "a")
      let updated = try db.update(visitKey) { $0?.user = "eve" }
      let lifetime = db.lifetime(of: visitKey)
      #expect(updated?.user == "eve" && lifetime == .limited(.seconds(50)))
      try db.update(visitKey) { $0 = nil }
      let isThere = db.exists(visitKey)
      #expect(!isThere)
    }
    try node.standalone().set(visitKey, Visit(user: "ada"))
    let snapshot = try await node.keyspace.snapshot()
    let (seen, text) = (try snapshot.get(visitKey), try snapshot.get(Key<String>("text")) as String?)
    #expect(seen?.user == "ada" && text == "a")
  }

  /// A program that does not know where its data are.
  private struct Counter {
    let store: TernKeyspace

    func count() async throws -> [Int] {
      let hasty = store.with(durability: .async)
      let inClosure = try await store.transaction { db in try db.increment("n") }
      let unwaited = try await hasty.transaction { db in try db.increment("n") }
      let declared = try await store.run(.incr("n"))
      let fresh = try await store.read { db in try db.get("n", as: Int.self) ?? 0 }
      let (_, token) = try await withToken { try await hasty.transaction { db in try db.increment("n") } }
      let own = try await store.with(consistency: .after(token)).read { db in try db.get("n", as: Int.self) ?? 0 }
      try await store.with(database: 3).set("n", 100)
      let third = try await store.with(database: 3).read { db in try db.get("n", as: Int.self) ?? 0 }
      return [inClosure, unwaited, declared, fresh, own, third]
    }
  }

  @Test func `a program runs on whatever closures run on`() async throws {
    let node = try started()
    defer { node.stop() }
    let here = try await Counter(store: node.keyspace).count()
    #expect(here == [1, 2, 3, 3, 4, 100])
    let cluster = SimulatedCluster(seed: 35, clients: 0)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let there = try await Counter(store: cluster.keyspace).count()
    #expect(there == here)
  }
}
