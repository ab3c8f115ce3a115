import Foundation
import TernEngine
import TestSupport
import Testing

@testable import Tern

/// The results of typed commands, from the node itself and from replies in both protocols.
@Suite(.timeLimit(.minutes(3))) struct TypedResultTests {
  private typealias Scored = KeyspaceContent.Scored
  private typealias Field = KeyspaceContent.Field
  private typealias Entry = KeyspaceContent.Entry

  /// Runs commands somewhere, on database 0.
  private struct Runner {
    let place: String
    let ask: (KeyspaceRequest) throws -> Reply

    @discardableResult
    func run<Value>(_ command: KeyspaceCommand<Value>) throws -> Value { try command.result(of: ask(command.request)) }

    func check<Value: Equatable>(
      _ command: KeyspaceCommand<Value>, _ wanted: Value, sourceLocation: SourceLocation = #_sourceLocation
    ) throws {
      let value = try run(command)
      #expect(value == wanted, "\(place)", sourceLocation: sourceLocation)
    }
  }

  /// The same in process and over connections, each time on a keyspace that is empty.
  private func withEach(_ body: (Runner) throws -> Void) throws {
    let node = try started(.init(port: 0))
    defer { node.stop() }
    let port = try #require(node.port)
    try body(Runner(place: "in process") { request in try node.standalone().execute(request) })
    for version in ["2", "3"] {
      try node.standalone().flushall()
      let client = try TestClient(port: port)
      _ = try client.command("HELLO", version)
      try body(
        Runner(place: "RESP\(version)") { request in
          try client.send(RESPCommand.encode(request.words))
          let value = try client.receive()
          if case .error(let line) = value { throw TestFailure(String(decoding: line, as: UTF8.self)) }
          return Reply(value)
        })
    }
  }

  // MARK: sorted sets

  @Test func `members of sorted sets come with the scores that were asked for`() throws {
    try withEach { db in
      try db.check(
        .zadd("z", data: [.init(score: 1, member: "a"), .init(score: 2, member: "b"), .init(score: 5, member: "c")]),
        .count(3))
      try db.check(
        .zadd("z", change: true, data: [.init(score: 1, member: "a"), .init(score: 3.5, member: "c")]), .count(1))
      try db.check(.zadd("z", increment: true, data: [.init(score: 1.5, member: "c")]), .score(5))
      try db.check(.zadd("z", condition: .nx, increment: true, data: [.init(score: 1, member: "a")]), .score(nil))
      let all = [Scored(member: "a", score: 1), Scored(member: "b", score: 2), Scored(member: "c", score: 5)]
      try db.check(.zrange("z", start: 0, stop: -1), .members(["a", "b", "c"]))
      try db.check(.zrange("z", start: 0, stop: -1, withscores: true), .scored(all))
      try db.check(.zrevrange("z", start: 0, stop: 0, withscores: true), .scored([all[2]]))
      try db.check(.zrangebyscore("z", min: 2, max: 5, withscores: true), .scored([all[1], all[2]]))
      try db.check(.zunion(keys: ["z", "none"], withscores: true), .scored(all))
      try db.check(.zdiff(keys: ["z", "none"]), .members(["a", "b", "c"]))
      try db.check(.zinter(keys: ["z", "none"], withscores: true), .scored([]))
      #expect(try db.run(.zrange("z", start: 0, stop: -1, withscores: true)).members == ["a", "b", "c"])
      #expect(try db.run(.zrange("z", start: 0, stop: -1)).scored == nil)
      for withscores in [true, false] {
        let none = try db.run(.zrange("none", start: 0, stop: -1, withscores: withscores))
        #expect(none.members.isEmpty && (none.scored == []) == withscores)
      }
      try db.check(.zrank("z", member: "b"), MemberRank(rank: 1))
      try db.check(.zrevrank("z", member: "b", withscore: true), MemberRank(rank: 1, score: 2))
      try db.check(.zrank("z", member: "none"), nil)
      try db.check(.zrank("none", member: "a", withscore: true), nil)
    }
  }

  @Test func `members by chance and in steps`() throws {
    try withEach { db in
      try db.run(.zadd("one", data: [.init(score: 7, member: "m")]))
      let one = Scored(member: "m", score: 7)
      try db.check(.zrandmember("one"), .members(["m"]))
      try db.check(.zrandmember("one", options: .init(count: -2)), .members(["m", "m"]))
      try db.check(.zrandmember("one", options: .init(count: -2, withscores: true)), .scored([one, one]))
      try db.check(.zrandmember("none"), .members([]))
      try db.check(.zrandmember("none", options: .init(count: 2, withscores: true)), .scored([]))
      try db.check(.zscan("one", cursor: 0), ScanPage(cursor: 0, items: [one]))
      try db.check(.zscan("none", cursor: 0), ScanPage(cursor: 0, items: []))
    }
  }

  @Test func `popped members of sorted sets`() throws {
    try withEach { db in
      try db.run(.zadd("z", data: (1...6).map { ZADD.Data(score: Double($0), member: "m\($0)") }))
      func scored(_ number: Int) -> Scored { Scored(member: Bytes("m\(number)"), score: Double(number)) }
      try db.check(.zpopmin("z"), [scored(1)])
      try db.check(.zpopmax("z", count: 2), [scored(6), scored(5)])
      try db.check(.zmpop(keys: ["none", "z"], where: .min), Popped(key: "z", value: [scored(2)]))
      try db.check(
        .zmpop(keys: ["none", "z"], where: .max, count: 9), Popped(key: "z", value: [scored(4), scored(3)]))
      try db.check(.zmpop(keys: ["none", "z"], where: .max, count: 9), nil)
      try db.check(.zpopmin("z"), [])
      try db.check(.zpopmin("z", count: 2), [])
    }
  }

  // MARK: lists, sets, hashes

  @Test func `elements of lists, one or several`() throws {
    try withEach { db in
      try db.run(.rpush("l", elements: ["a", "b", "c", "b", "d"]))
      try db.check(.lpos("l", element: "b"), [1])
      try db.check(.lpos("l", element: "b", numMatches: 0), [1, 3])
      try db.check(.lpos("l", element: "none"), [])
      try db.check(.lpos("l", element: "none", numMatches: 0), [])
      try db.check(.lpop("l"), ["a"])
      try db.check(.rpop("l", count: 2), ["d", "b"])
      try db.check(.lmpop(keys: ["none", "l"], where: .left, count: 9), Popped(key: "l", value: ["b", "c"]))
      try db.check(.lmpop(keys: ["none", "l"], where: .left), nil)
      try db.check(.lpop("l"), [])
      try db.check(.rpop("l", count: 2), [])
      try db.run(.rpush("n", elements: ["3", "1", "2"]))
      try db.check(.sort("n"), .found(["1", "2", "3"]))
      try db.check(.sort("n", getPatterns: ["none-*"]), .found([nil, nil, nil]))
      try db.check(.sort("n", destination: "sorted"), .stored(3))
      try db.check(.sort("none"), .found([]))
      try db.check(.sort("none", destination: "sorted"), .stored(0))
      try db.check(.sortRo("n", order: .desc), ["3", "2", "1"])
    }
  }

  @Test func `members of sets and fields of hashes, one or several`() throws {
    try withEach { db in
      try db.run(.sadd("s", members: ["m"]))
      try db.check(.srandmember("s"), ["m"])
      try db.check(.srandmember("s", count: -2), ["m", "m"])
      try db.check(.sscan("s", cursor: 0), ScanPage(cursor: 0, items: ["m"]))
      try db.check(.spop("s"), ["m"])
      try db.check(.spop("s"), [])
      try db.check(.spop("s", count: 2), [])
      try db.check(.srandmember("s"), [])
      try db.check(.sscan("s", cursor: 0), ScanPage(cursor: 0, items: []))
      try db.run(.hset("h", data: [.init(field: "f", value: "v")]))
      let field = Field(name: "f", value: "v")
      try db.check(.hrandfield("h"), .names(["f"]))
      try db.check(.hrandfield("h", options: .init(count: -2)), .names(["f", "f"]))
      try db.check(.hrandfield("h", options: .init(count: -2, withvalues: true)), .fields([field, field]))
      try db.check(.hrandfield("none"), .names([]))
      try db.check(.hrandfield("none", options: .init(count: 2, withvalues: true)), .fields([]))
      try db.check(.hscan("h", cursor: 0), ScanPage(cursor: 0, items: .fields([field])))
      try db.check(.hscan("h", cursor: 0, novalues: true), ScanPage(cursor: 0, items: .names(["f"])))
      try db.check(.hscan("none", cursor: 0), ScanPage(cursor: 0, items: .fields([])))
      try db.check(.hgetall("h"), ["f": "v"])
      try db.check(.hgetex("h", fields: ["f", "none"]), ["v", nil])
      try db.check(.hgetdel("none", fields: ["f"]), [nil])
      #expect(try db.run(.hscan("h", cursor: 0)).items.names == ["f"] && db.run(.hrandfield("h")).fields == nil)
    }
  }

  @Test func `a scan ends, and has seen every key`() throws {
    try withEach { db in
      try db.run(.mset(data: (0..<100).map { MSET.Data(key: "k\($0)", value: $0) }))
      var seen: Set<Bytes> = []
      var page = try db.run(.scan(cursor: 0, pattern: "k*", count: 7))
      seen.formUnion(page.items)
      while !page.isLast {
        page = try db.run(.scan(cursor: page.cursor, pattern: "k*", count: 7))
        seen.formUnion(page.items)
      }
      #expect(seen.count == 100)
    }
  }

  @Test func `strings that are changed if they are as expected, and numbers within bounds`() throws {
    try withEach { db in
      try db.check(.set("k", value: "b", condition: .comparisonValue("a")), nil)
      try db.check(.set("k", value: "a", condition: .ifneValue("a")), "OK")
      let digest = try #require(try db.run(.digest("k")))
      try db.check(.set("k", value: "b", condition: .ifdeqDigest(digest)), "OK")
      try db.check(.delex("k", condition: .ifdeqDigest(digest)), 0)
      try db.check(.delifeq("k", value: "b"), 1)
      try db.check(.digest("k"), nil)
      try db.check(
        .msetex(
          data: [.init(key: "a", value: 1), .init(key: "b", value: 2)], condition: .nx, expiration: .seconds(60)), 1)
      try db.check(.msetex(data: [.init(key: "a", value: 5)], condition: .nx), 0)
      try db.check(
        .increx("a", increment: .integer(9), upperbound: "5", saturate: true),
        BoundedIncrement(value: "5", applied: "4"))
      try db.check(.increx("a", upperbound: "5"), BoundedIncrement(value: "5", applied: "0"))
      try db.check(
        .increx("f", increment: .float(2.5), expiration: .seconds(60), enx: true),
        BoundedIncrement(value: "2.5", applied: "2.5"))
      try db.check(.ttl("f"), 60)
    }
  }

  // MARK: places and texts

  @Test func `places with the requested parts`() throws {
    try withEach { db in
      try db.run(
        .geoadd(
          "g",
          data: [
            .init(longitude: 13.361389, latitude: 38.115556, member: "Palermo"),
            .init(longitude: 15.087269, latitude: 37.502669, member: "Catania"),
          ]))
      let positions = try db.run(.geopos("g", members: ["Catania", "none"]))
      let catania = try #require(positions.first ?? nil)
      #expect(abs(catania.longitude - 15.087269) < 1e-5 && abs(catania.latitude - 37.502669) < 1e-5)
      #expect(positions.count == 2 && positions[1] == nil)
      try db.check(.geopos("none", members: ["m"]), [nil])
      let (near, circle) = (
        GEOSEARCH.From.fromlonlat(.init(longitude: 15, latitude: 37)),
        GEOSEARCH.By.circle(.init(radius: 200, unit: .km))
      )
      try db.check(
        .geosearch("g", from: near, by: circle, order: .asc),
        [GeoMatch(member: "Catania"), GeoMatch(member: "Palermo")])
      try db.check(
        .geosearch(
          "g", from: near, by: circle, order: .asc, countBlock: .init(count: 1), withcoord: true, withdist: true,
          withhash: true),
        [GeoMatch(member: "Catania", distance: 56.4413, hash: 3_479_447_370_796_909, coordinates: catania)])
      try db.check(
        .geosearch("g", from: near, by: circle, order: .desc, countBlock: .init(count: 1), withhash: true),
        [GeoMatch(member: "Palermo", hash: 3_479_099_956_230_698)])
      try db.check(.geosearch("none", from: near, by: circle, withdist: true), [])
      try db.check(
        .georadius("g", longitude: 15, latitude: 37, radius: 100, unit: .km, withdist: true),
        .found([GeoMatch(member: "Catania", distance: 56.4413)]))
      try db.check(
        .georadius("g", longitude: 15, latitude: 37, radius: 200, unit: .km, store: .storekey("near")), .stored(2))
      try db.check(.georadiusbymemberRo("g", member: "Palermo", radius: 1, unit: .km), [GeoMatch(member: "Palermo")])
    }
  }

  @Test func `what two strings have in common`() throws {
    try withEach { db in
      try db.run(.mset(data: [.init(key: "s", value: "ohmytext"), .init(key: "t", value: "mynewtext")]))
      try db.check(.lcs(key1: "s", key2: "t"), .text("mytext"))
      try db.check(.lcs(key1: "s", key2: "t", len: true), .length(6))
      let matches: [LongestCommonSubsequence.Match] = [
        .init(first: 4...7, second: 5...8), .init(first: 2...3, second: 0...1),
      ]
      try db.check(.lcs(key1: "s", key2: "t", idx: true), .matches(matches, length: 6))
      try db.check(
        .lcs(key1: "s", key2: "t", idx: true, minMatchLen: 3, withmatchlen: true), .matches([matches[0]], length: 6))
      #expect(matches.map(\.length) == [4, 2])
      try db.check(.lcs(key1: "s", key2: "none"), .text(""))
      try db.check(.lcs(key1: "s", key2: "none", idx: true), .matches([], length: 0))
    }
  }

  // MARK: streams

  @Test func `stream entries and their consumers`() throws {
    try withEach { db in
      let entries = [
        Entry(id: "1-1", fields: [Field(name: "f", value: "v")]),
        Entry(id: "2-1", fields: [Field(name: "f", value: "w")]),
      ]
      try db.run(.xadd("x", idSelector: .id("1-1"), data: [.init(field: "f", value: "v")]))
      try db.run(.xadd("x", idSelector: .id("2-1"), data: [.init(field: "f", value: "w")]))
      #expect(entries[0]["f"] == "v" && entries[0]["none"] == nil)
      try db.check(.xrange("x", start: "-", end: "+"), entries)
      try db.check(.xrange("x", start: "-", end: "+", count: 0), [])
      try db.check(.xrevrange("x", end: "+", start: "-", count: 1), [entries[1]])
      try db.check(.xrange("none", start: "-", end: "+"), [])
      try db.check(
        .xread(streams: .init(keys: ["none", "x"], ids: ["0", "1-1"])), [StreamEntries(key: "x", entries: [entries[1]])]
      )
      try db.check(.xread(streams: .init(keys: ["x"], ids: ["2-1"])), [])
      try db.run(.xgroupCreate("x", group: "g", idSelector: .id("0")))
      try db.check(
        .xpending("x", group: "g"), .summary(.init(count: 0, firstID: nil, lastID: nil, countByConsumer: [:])))
      try db.check(.xpending("x", group: "g", filters: .init(start: "-", end: "+", count: 9)), .entries([]))
      let new = XREADGROUP.Streams(keys: ["x"], ids: [">"])
      try db.check(
        .xreadgroup(groupBlock: .init(group: "g", consumer: "c"), streams: new),
        [StreamEntries(key: "x", entries: entries)])
      try db.check(.xreadgroup(groupBlock: .init(group: "g", consumer: "c"), streams: new), [])
      try db.check(
        .xpending("x", group: "g"), .summary(.init(count: 2, firstID: "1-1", lastID: "2-1", countByConsumer: ["c": 2])))
      let pending = try #require(
        try db.run(.xpending("x", group: "g", filters: .init(start: "-", end: "+", count: 1))).entries)
      #expect(pending.map(\.id) == ["1-1"] && pending.map(\.consumer) == ["c"] && pending.map(\.deliveryCount) == [1])
      #expect(pending[0].idle >= .zero)
      try db.check(.xclaim("x", group: "g", consumer: "d", minIdleTime: 0, ids: ["1-1"]), .entries([entries[0]]))
      try db.check(.xclaim("x", group: "g", consumer: "d", minIdleTime: 0, ids: ["1-1"], justid: true), .ids(["1-1"]))
      try db.check(.xclaim("x", group: "g", consumer: "d", minIdleTime: 0, ids: ["9-9"], justid: true), .ids([]))
      try db.check(.xclaim("x", group: "g", consumer: "d", minIdleTime: 0, ids: ["9-9"]), .entries([]))
      try db.check(
        .xautoclaim("x", group: "g", consumer: "e", minIdleTime: 0, start: "0", count: 1),
        AutoClaimed(next: "2-1", claimed: .entries([entries[0]]), deleted: []))
      try db.run(.xdel("x", ids: ["1-1"]))
      try db.check(
        .xreadgroup(groupBlock: .init(group: "g", consumer: "e"), streams: .init(keys: ["x"], ids: ["0"])),
        [StreamEntries(key: "x", entries: [Entry(id: "1-1", fields: [])])])
      let claimed = try db.run(.xautoclaim("x", group: "g", consumer: "d", minIdleTime: 0, start: "0", justid: true))
      #expect(claimed == AutoClaimed(next: "0-0", claimed: .ids(["2-1"]), deleted: ["1-1"]))
      let idle = try db.run(
        .xreadgroup(groupBlock: .init(group: "g", consumer: "e"), count: 1, minIdleTime: 0, streams: new))
      #expect(idle.map(\.entries) == [[entries[1]]] && idle.first?.deliveries.map(\.count) == [1])
      try db.check(.xdelex("x", condition: .acked, ids: ["2-1", "9-9"]), [2, 2])
      try db.check(.xackdel("x", group: "g", ids: ["2-1", "9-9"]), [1, -1])
      #expect(claimed.isLast && claimed.claimed.entries == nil && claimed.claimed.ids == ["2-1"])
    }
  }

  @Test func `information about streams, groups and consumers`() throws {
    try withEach { db in
      let entry = Entry(id: "1-1", fields: [Field(name: "f", value: "v")])
      try db.run(.xadd("x", idSelector: .id("1-1"), data: [.init(field: "f", value: "v")]))
      try db.run(.xgroupCreate("x", group: "g", idSelector: .id("0")))
      try db.run(.xgroupCreateconsumer("x", group: "g", consumer: "idle"))
      try db.run(.xreadgroup(groupBlock: .init(group: "g", consumer: "c"), streams: .init(keys: ["x"], ids: [">"])))
      let info = try db.run(.xinfoStream("x"))
      #expect(
        info.length == 1 && info.entriesAdded == 1 && info.lastGeneratedID == "1-1"
          && info.recordedFirstEntryID == "1-1")
      #expect(info.maxDeletedEntryID == "0-0" && info.radixTreeKeys == 1 && info.radixTreeNodes > 0)
      #expect(info.content == StreamInfo.Content.summary(groupCount: 1, firstEntry: entry, lastEntry: entry))
      guard case .full(let entries, let groups) = try db.run(.xinfoStream("x", fullBlock: .init())).content else {
        Issue.record("it is not in full")
        return
      }
      #expect(entries == [entry] && groups.count == 1)
      let group = try #require(groups.first)
      #expect(
        group.name == "g" && group.lastDeliveredID == "1-1" && group.entriesRead == 1 && group.lag == 0
          && group.pendingCount == 1)
      #expect(
        group.pending.map(\.id) == ["1-1"] && group.pending.map(\.consumer) == ["c"]
          && group.pending.map(\.deliveryCount) == [1])
      let reader = try #require(group.consumers.first { $0.name == "c" })
      let idle = try #require(group.consumers.first { $0.name == "idle" })
      #expect(reader.pending == group.pending && reader.pendingCount == 1 && reader.activeAt != nil)
      #expect(idle.pending.isEmpty && idle.pendingCount == 0 && idle.activeAt == nil)
      try db.check(
        .xinfoGroups("x"),
        [StreamGroupInfo(name: "g", consumerCount: 2, pendingCount: 1, lastDeliveredID: "1-1", entriesRead: 1, lag: 0)])
      let consumers = try db.run(.xinfoConsumers("x", group: "g"))
      #expect(Set(consumers.map(\.name)) == ["c", "idle"])
      #expect(
        consumers.first { $0.name == "c" }?.pendingCount == 1 && consumers.first { $0.name == "c" }?.inactive != nil)
      #expect(
        consumers.first { $0.name == "idle" }?.pendingCount == 0
          && consumers.first { $0.name == "idle" }?.inactive == nil)
      try db.run(.del(keys: ["x"]))
      #expect(throws: (any Error).self) { try db.run(.xinfoStream("x")) }
      try db.run(.xgroupCreate("x", group: "g", idSelector: .newId, mkstream: true))
      let empty = try db.run(.xinfoStream("x"))
      #expect(empty.content == StreamInfo.Content.summary(groupCount: 1, firstEntry: nil, lastEntry: nil))
    }
  }

  // MARK: the rest

  @Test func `bits, channels and the server`() throws {
    try withEach { db in
      let increment = BITFIELD.Operation.write(
        .init(overflowBlock: .fail, writeOperation: .incrbyBlock(.init(encoding: "u2", offset: 0, increment: 3))))
      try db.check(.bitfield("b", operations: [increment, increment]), [3, nil])
      try db.check(.bitfieldRo("none", getBlocks: [.init(encoding: "u8", offset: 0)]), [0])
      try db.check(.pubsubNumsub(channels: ["c", "d"]), ["c": 0, "d": 0])
      try db.check(.pubsubShardnumsub(), [:])
      try db.check(.objectRefcount("none"), nil)
      try db.check(.objectFreq("none"), nil)
      try db.check(.objectIdletime("none"), nil)
      let info = try db.run(.info(sections: ["server"]))
      #expect(String(info).contains("redis_version:"))
      #expect(try !db.run(.lolwut()).isEmpty)
      #expect(try db.run(.time()).timeIntervalSince1970 > 1_700_000_000)
    }
  }

  @Test func `what commands that wait return`() async throws {
    let node = try started()
    defer { node.stop() }
    let db = try node.standalone()
    try db.rpush("l", elements: ["a", "b", "c", "d"])
    try db.zadd(
      "z", data: [.init(score: 1, member: "a"), .init(score: 2, member: "b"), .init(score: 3, member: "c")])
    #expect(try await node.keyspace.blpop(keys: ["none", "l"], timeout: 1) == Popped<Bytes>(key: "l", value: "a"))
    #expect(try await node.keyspace.brpop(keys: ["none", "l"], timeout: 1) == Popped<Bytes>(key: "l", value: "d"))
    #expect(
      try await node.keyspace.blmpop(timeout: 1, keys: ["none", "l"], where: .left, count: 9)
        == Popped<[Bytes]>(key: "l", value: ["b", "c"]))
    #expect(
      try await node.keyspace.bzpopmin(keys: ["none", "z"], timeout: 1)
        == Popped<Scored>(key: "z", value: Scored(member: "a", score: 1)))
    #expect(
      try await node.keyspace.bzpopmax(keys: ["none", "z"], timeout: 1)
        == Popped<Scored>(key: "z", value: Scored(member: "c", score: 3)))
    let last = Popped<[Scored]>(key: "z", value: [Scored(member: "b", score: 2)])
    #expect(try await node.keyspace.bzmpop(timeout: 1, keys: ["none", "z"], where: .min) == last)
    #expect(try await node.keyspace.blpop(keys: ["l"], timeout: 0.01) == nil)
    #expect(try await node.keyspace.blmpop(timeout: 0.01, keys: ["l"], where: .left) == nil)
    #expect(try await node.keyspace.bzpopmax(keys: ["z"], timeout: 0.01) == nil)
    #expect(try await node.keyspace.bzmpop(timeout: 0.01, keys: ["z"], where: .min) == nil)
    try db.xadd("x", idSelector: .id("1-1"), data: [.init(field: "f", value: "v")])
    #expect(
      try await node.keyspace.xread(milliseconds: 10, streams: .init(keys: ["x"], ids: ["0"])).map(\.key) == ["x"])
    #expect(try await node.keyspace.xread(milliseconds: 10, streams: .init(keys: ["x"], ids: ["$"])).isEmpty)
  }

  // MARK: other shapes

  /// Replies of all sorts, up to two levels deep.
  private static func shapes() -> [Reply] {
    let leaves: [Reply] = [
      .null, .integer(0), .integer(.min), .integer(.max), .double(.nan), .boolean(true), .bytes(""), .bytes("7"),
      .bytes("text"),
    ]
    func nested(_ parts: [Reply]) -> [Reply] {
      var all: [Reply] = [.array([]), .map([]), .set([])]
      for part in parts {
        for count in 1...4 { all.append(.array(Array(repeating: part, count: count))) }
        all.append(.map([.init(key: part, value: part)]))
        all.append(.set([part]))
      }
      return all
    }
    let once = nested(leaves)
    let names = ["matches", "len", "length", "groups", "name", "pending", "consumers", "pel-count"]
    let maps = leaves.map { leaf in Reply.map(names.map { Reply.Pair(key: .bytes(Bytes($0)), value: leaf) }) }
    return leaves + once + nested(once) + maps
  }

  @Test func `an answer of another shape is an error that names the command, whatever it is`() {
    let shapes = Self.shapes()
    func check<Value>(_ name: String, _ command: KeyspaceCommand<Value>) {
      var refused = 0
      for shape in shapes {
        do throws(TernError) {
          _ = try command.result(of: shape)
        } catch {
          refused += 1
          #expect(
            error.code == .notConvertible && error.message.hasPrefix("\(name): the reply has "),
            "\(name) \(shape): \(error)")
        }
      }
      #expect(refused > shapes.count / 4 && refused < shapes.count, "\(name)")
    }
    let near = GEOSEARCH.From.member("m")
    let circle = GEOSEARCH.By.circle(.init(radius: 1, unit: .km))
    check("incr", .incr("k"))
    check("hgetall", .hgetall("k"))
    check("lpop", .lpop("k"))
    check("lpos", .lpos("k", element: "e"))
    check("sort", .sort("k"))
    check("lmpop", .lmpop(keys: ["k"], where: .left))
    check("zmpop", .zmpop(keys: ["k"], where: .min))
    check("zpopmin", .zpopmin("k"))
    check("zrange", .zrange("k", start: 0, stop: 1))
    check("zrange", .zrange("k", start: 0, stop: 1, withscores: true))
    check("zrank", .zrank("k", member: "m"))
    check("zadd", .zadd("k", data: [.init(score: 1, member: "m")]))
    check("hrandfield", .hrandfield("k", options: .init(count: 1, withvalues: true)))
    check("geopos", .geopos("k", members: ["m"]))
    check("geosearch", .geosearch("k", from: near, by: circle))
    check("geosearch", .geosearch("k", from: near, by: circle, withcoord: true, withdist: true, withhash: true))
    check("lcs", .lcs(key1: "k", key2: "l"))
    check("xrange", .xrange("k", start: "-", end: "+"))
    check("xread", .xread(streams: .init(keys: ["k"], ids: ["0"])))
    check("xclaim", .xclaim("k", group: "g", consumer: "c", minIdleTime: 0, ids: ["1-1"], justid: true))
    check("xpending", .xpending("k", group: "g", filters: .init(start: "-", end: "+", count: 1)))
    check("xinfoGroups", .xinfoGroups("k"))
    check("xinfoConsumers", .xinfoConsumers("k", group: "g"))
    check("pubsubNumsub", .pubsubNumsub(channels: ["c"]))
  }

  private func refusal<Value>(_ command: KeyspaceCommand<Value>, of reply: Reply) -> String? {
    do throws(TernError) {
      _ = try command.result(of: reply)
      return nil
    } catch {
      return error.message
    }
  }

  @Test func `the error describes the shape of the value, but not its contents`() {
    let odd = Reply.array([.bytes("secret")])
    #expect(
      refusal(.zrange("z", start: 0, stop: 1, withscores: true), of: odd)
        == "zrange: the reply has an array of 1 where a member with its score belongs")
    let noScore = Reply.array([.array([.bytes("m"), .bytes("secret")])])
    #expect(refusal(.zpopmin("z"), of: noScore) == "zpopmin: the reply has a string of 6 bytes where a number belongs")
    #expect(
      refusal(.xinfoStream("x"), of: .map([]))
        == "xinfoStream: the reply has a map of 0 where a map with 'groups' belongs")
    // Backwards, and longer than can be counted.
    for (start, end) in [(2, 1), (-1, 1), (0, Int.max)] {
      let place = Reply.array([.integer(start), .integer(end)])
      let reply = Reply.map([
        .init(key: .bytes("matches"), value: .array([.array([place, place])])),
        .init(key: .bytes("len"), value: .integer(1)),
      ])
      #expect(
        refusal(.lcs(key1: "s", key2: "t", idx: true), of: reply)
          == "lcs: the reply has an array of 2 where a start and an end belongs")
    }
  }
}
