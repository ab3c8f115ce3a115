import Tern
import Testing

/// See `NodeProgram`.
@Suite struct LeaderProgram {
  private struct Counter<Store: KeyspaceTransacting>: Sendable {
    let store: Store
    func count() async throws -> Int {
      try store.write { db in try db.increment("c") }
      let (first, second) = try await store.leader().transaction(.incr("c"), .get("c"))
      #expect(try second.get() == "2")
      return try first.get()
    }
  }

  private func stored(_ db: some KeyspaceWriting) throws -> Int? {
    try db.set("a", 1, expiresIn: .seconds(9))
    try db.increment("a")
    _ = try (
      db.append("b", "x"), db.hset("h", field: "f", value: 1), db.zadd("z", score: 1, member: "m"), db.exists("a")
    )
    _ = try (db.expire("b", in: .seconds(1)), db.delete("b"), db.contains("s", member: "m"), db.lifetime(of: "a"))
    return try db.get("a")
  }

  @Test func `the leader runs commands and transactions`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let leader: Leader = node.leader
    #expect(leader.database == 0 && leader.limit > .zero && leader.durability == nil)
    try await leader.set("a", 1, expiresIn: .seconds(60))
    #expect(try await leader.increment("a", by: 2) == 3)
    #expect(try await leader.get("a", as: Int.self) == 3)
    #expect(try await leader.hset("h", field: "f", value: "v"))
    #expect(try await leader.hget("h", field: "f") == "v")
    #expect(try await leader.zadd("z", score: 1, member: "m"))
    #expect(try await leader.expire("z", in: .seconds(5)))
    #expect(try await leader.delete("z"))
    #expect(try await leader.exists("z") == false)
    let key: Key<[Int]> = "own"
    try await leader.set(key, [1, 2])
    #expect(try await leader.get(key) == [1, 2])
    #expect(try await leader.get(key, expiresIn: .seconds(5)) == [1, 2])

    #expect(try await leader.run(.incr("a")) == 4)
    let (value, token) = try await leader.runWithToken(.incrby("a", increment: 2))
    #expect(value == 6 && !token.description.isEmpty)
    let (name, size) = try await leader.transaction(
      .set("name", to: "Ada"), .strlen("name").map { @Sendable (size) throws(TernError) in size * 2 })
    try name.get()
    #expect(try size.get() == 6)
    let all = try await leader.transaction(["x", "y"].map { .incr($0) })
    #expect(try all.map { try $0.get() } == [1, 1])
    #expect(try await leader.run(.command("GET", "name")).string == "Ada")
    #expect(try await leader.run(try .set(key, to: [3], expiresIn: .seconds(5), coder: leader.coder)) == ())
    #expect(try await node.leader(database: 1, within: .seconds(2), durability: .async).incr("a") == 1)
    #expect(try await Counter(store: node).count() == 2)
    #expect(try stored(node) == 2)
  }

  @Test func `errors have codes`() throws {
    let codes: [TernError.Code] = [
      .wrongType, .notAnInteger, .notConvertible, .readOnly, .loading, .refused, .outcomeUnknown, .unavailable, .stale,
      .noSuchDatabase,
      .configuration, .addressUnavailable, .storage, .notStartable, .notRunning, .reentrant, .inUse, .conflict, .tooOld,
      .notEncodable,
      .other,
    ]
    #expect(Set(codes.map(\.rawValue)).count == codes.count)
    let error = TernError(.other, "words", serverCode: "ERR")
    #expect(error.code == .other && error.message == "words" && error.serverCode == "ERR" && !error.isOutcomeUnknown)
    #expect("\(error)" == "words")
  }

  @Test func `bytes and replies`() throws {
    let bytes: Bytes = "12"
    #expect(
      bytes.as(Int.self) == 12 && bytes.count == 2 && bytes[0] == 49 && bytes.array == [49, 50] && String(bytes) == "12"
    )
    #expect(Bytes([49, 50]) == bytes && Bytes(12) == bytes && bytes.description == "12")
    let reply = Reply.array([
      .integer(1), .bytes("b"), .null, .double(1.5), .boolean(true),
      .map([.init(key: .bytes("k"), value: .integer(2))]),
    ])
    #expect(
      reply[0].integer == 1 && reply[1].string == "b" && reply[1].bytes == "b" && reply[2].isNull
        && reply[3].double == 1.5)
    #expect(reply[5]["k"].integer == 2 && reply.elements?.count == 6)
  }

  /// What typed commands return, taken apart.
  static func results(_ node: Node) throws {
    let range = try node.zrange("z", start: 0, stop: -1, withscores: true)
    let _: ([Bytes], [KeyspaceContent.Scored]?) = (range.members, range.scored)
    let change = try node.zadd("z", data: [.init(score: 1, member: "m")])
    let _: (Int?, Double?) = (change.count, change.score)
    if let rank = try node.zrank("z", member: "m", withscore: true) { let _: (Int, Double?) = (rank.rank, rank.score) }
    if let popped = try node.lmpop(keys: ["l"], where: .left) { let _: (Bytes, [Bytes]) = (popped.key, popped.value) }
    let page = try node.hscan("h", cursor: 0)
    let _: (Int, Bool, [Bytes], [KeyspaceContent.Field]?) = (
      page.cursor, page.isLast, page.items.names, page.items.fields
    )
    let sorted = try node.sort("l")
    let _: ([Bytes?]?, Int?) = (sorted.found, sorted.stored)
    for match in try node.geosearch("g", from: .member("m"), by: .circle(.init(radius: 1, unit: .km)), withcoord: true)
    {
      let _: (Bytes, Double?, Int?, Double?) = (match.member, match.distance, match.hash, match.coordinates?.latitude)
    }
    for stream in try node.xread(streams: .init(keys: ["x"], ids: ["0"])) {
      for entry in stream.entries { let _: (Bytes, Bytes?) = (entry.id, entry["field"]) }
    }
    let claimed = try node.xautoclaim("x", group: "g", consumer: "c", minIdleTime: "0", start: "0")
    let _: (Bytes, [KeyspaceContent.Entry]?, [Bytes], Bool) = (
      claimed.next, claimed.claimed.entries, claimed.deleted, claimed.isLast
    )
    let pending = try node.xpending("x", group: "g")
    let _: (Int?, [StreamPending.Entry]?) = (pending.summary?.count, pending.entries)
    switch try node.xinfoStream("x").content {
    case .summary(let groupCount, _, _): let _: Int = groupCount
    case .full(_, let groups): let _: [Bytes] = groups.map(\.name)
    }
    switch try node.lcs(key1: "a", key2: "b") {
    case .text(let text): let _: Bytes = text
    case .length(let length): let _: Int = length
    case .matches(let matches, let length): let _: ([ClosedRange<Int>], Int) = (matches.map(\.first), length)
    }
  }
}
