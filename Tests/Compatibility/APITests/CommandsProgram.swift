import Tern
import Testing

/// See `NodeProgram`.
@Suite struct CommandsProgram {
  private func stored(_ db: some KeyspaceWriting) throws -> Int? {
    try db.set("a", 1, expiresIn: .seconds(9))
    try db.increment("a")
    _ = try (
      db.append("b", "x"), db.hset("h", field: "f", value: 1), db.zadd("z", score: 1, member: "m"), db.exists("a")
    )
    _ = try (db.expire("b", in: .seconds(1)), db.delete("b"), db.contains("s", member: "m"), db.lifetime(of: "a"))
    return try db.get("a")
  }

  @Test func `the store runs commands and pipelines`() async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let store: TernKeyspace = node.keyspace
    #expect(store.database == 0)
    try await store.set("a", 1, expiresIn: .seconds(60))
    #expect(try await store.increment("a", by: 2) == 3)
    #expect(try await store.get("a", as: Int.self) == 3)
    #expect(try await store.hset("h", field: "f", value: "v"))
    #expect(try await store.hget("h", field: "f") == "v")
    #expect(try await store.zadd("z", score: 1, member: "m"))
    #expect(try await store.expire("z", in: .seconds(5)))
    #expect(try await store.delete("z"))
    #expect(try await store.exists("z") == false)
    let key: Key<[Int]> = "own"
    try await store.set(key, [1, 2])
    #expect(try await store.get(key) == [1, 2])
    #expect(try await store.get(key, expiresIn: .seconds(5)) == [1, 2])

    #expect(try await store.run(.incr("a")) == 4)
    let (value, token) = try await ConsistencyToken.ofWrites { try await store.run(.incrby("a", increment: 2)) }
    #expect(value == 6 && token?.description.isEmpty == false)
    let (name, size) = try await store.pipelineResults(
      .set("name", "Ada"), .strlen("name").map { @Sendable (size) throws(TernError) in size * 2 })
    try name.get()
    #expect(try size.get() == 6)
    let all = try await store.pipelineResults(["x", "y"].map { .incr($0) })
    #expect(try all.map { try $0.get() } == [1, 1])
    #expect(try await store.run(.command("GET", "name")).string == "Ada")
    #expect(try await store.run(.set(key, [3], expiresIn: .seconds(5))) == ())
    let other = store.with(database: 1).with(timeLimit: .seconds(2)).with(durability: .async)
    #expect(try await other.incr("a") == 1)
    #expect(try stored(node.standalone()) == 2)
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
  static func results(_ db: StandaloneKeyspace) throws {
    let range = try db.zrange("z", start: 0, stop: -1, withscores: true)
    let _: ([Bytes], [KeyspaceContent.Scored]?) = (range.members, range.scored)
    let change = try db.zadd("z", data: [.init(score: 1, member: "m")])
    let _: (Int?, Double?) = (change.count, change.score)
    if let rank = try db.zrank("z", member: "m", withscore: true) { let _: (Int, Double?) = (rank.rank, rank.score) }
    if let popped = try db.lmpop(keys: ["l"], where: .left) { let _: (Bytes, [Bytes]) = (popped.key, popped.value) }
    let page = try db.hscan("h", cursor: 0)
    let _: (Int, Bool, [Bytes], [KeyspaceContent.Field]?) = (
      page.cursor, page.isLast, page.items.names, page.items.fields
    )
    let sorted = try db.sort("l")
    let _: ([Bytes?]?, Int?) = (sorted.found, sorted.stored)
    for match in try db.geosearch("g", from: .member("m"), by: .circle(.init(radius: 1, unit: .km)), withcoord: true) {
      let _: (Bytes, Double?, Int?, Double?) = (match.member, match.distance, match.hash, match.coordinates?.latitude)
    }
    for stream in try db.xread(streams: .init(keys: ["x"], ids: ["0"])) {
      for entry in stream.entries { let _: (Bytes, Bytes?) = (entry.id, entry["field"]) }
    }
    let claimed = try db.xautoclaim("x", group: "g", consumer: "c", minIdleTime: "0", start: "0")
    let _: (Bytes, [KeyspaceContent.Entry]?, [Bytes], Bool) = (
      claimed.next, claimed.claimed.entries, claimed.deleted, claimed.isLast
    )
    let pending = try db.xpending("x", group: "g")
    let _: (Int?, [StreamPending.Entry]?) = (pending.summary?.count, pending.entries)
    switch try db.xinfoStream("x").content {
    case .summary(let groupCount, _, _): let _: Int = groupCount
    case .full(_, let groups): let _: [Bytes] = groups.map(\.name)
    }
    switch try db.lcs(key1: "a", key2: "b") {
    case .text(let text): let _: Bytes = text
    case .length(let length): let _: Int = length
    case .matches(let matches, let length): let _: ([ClosedRange<Int>], Int) = (matches.map(\.first), length)
    }
  }
}
