import Tern
import TernJSON
import TernTesting
import Testing

@testable import TernSearch

@Suite struct SearchCommandTests {
  private static let schema: [FTCREATE.Field] = [
    .text("title", weight: 2).sortable, .tag("kind", as: "k", separator: ";").sortable.indexmissing, .numeric("n"),
    .vector("v", dim: 2, distanceMetric: .l2, algorithm: .hnsw(m: 4)),
  ]

  private static func fill(_ db: borrowing Writer, _ count: Int) throws {
    for n in 0..<count {
      try db.hset(
        "h:\(n)",
        data: [
          .init(field: "title", value: "bike w\(n)"), .init(field: "kind", value: n % 2), .init(field: "n", value: n),
        ])
      if n < 6 { try db.hset("h:\(n)", field: "v", value: Bytes(vector: [Float(n), 0])) }
    }
  }

  @Test func `options reach the engine, and replies become results`() throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let data: StandaloneKeyspace = try node.standalone()
    try data.ftCreate(indexName: "i", prefix: ["h:"], filter: "@n != 5", stopwords: [], schema: Self.schema)
    try data.write { try Self.fill($0, 6) }
    let page: SearchResults = try data.ftSearch(
      index: "i", query: "bikes", limit: .init(offset: 1, count: 2), return: [.init(field: "n", alias: "number")],
      scorer: .bm25std,
      sortby: .init(field: "n", direction: .desc), timeout: .seconds(60), withscores: true)
    #expect(
      page.total == 5 && page.hits.map(\.key) == ["h:3", "h:2"] && page.hits[0].fields == ["number": .bytes("3")])
    #expect(
      page.hits[0].score ?? 0 > 0 && failure { try page.hits[0].document(as: Int.self) }.hasPrefix("notConvertible"))
    #expect(try data.ftSearch(index: "i", query: "bikes", nocontent: true, verbatim: true).total == 0)
    let near: SearchResults = try data.ftSearch(
      index: "i", query: "@k:{$kind}=>[KNN $k @v $v AS d]", params: ["kind": "0", "k": 2, "v": [3.5, 0] as [Float]],
      sortby: "d")
    #expect(near.hits.map { $0.fields["d"]?.double } == [0.25, 2.25])
    let groups: AggregateRows = try data.ftAggregate(
      index: "i", query: "*", load: ["n"],
      steps: [
        .filter("@n > 0"), .apply("@n * 10", as: "t"),
        .groupby(["k"], reduce: [.count(as: "count"), .sum("@t", as: "sum")]),
        .sortby(["sum"]),
      ])
    #expect(
      groups.rows.map { [$0["k"]?.integer, $0["count"]?.integer, $0["sum"]?.integer] } == [[1, 2, 40], [0, 2, 60]])
    try data.ftAlter(indexName: "i", schema: [.geo("place")])
    try data.ftAliasadd(alias: "a", index: "i")
    try data.hset("h:0", field: "v", value: "short")
    let info: SearchIndexInfo = try data.ftInfo(indexName: "a")
    #expect(
      info.name == "i" && info.on == .hash && info.prefixes == ["h:"] && info.documentCount == 4 && info.progress == nil
    )
    #expect(
      info.attributes.map(\.name) == ["title", "k", "n", "v", "place"] && info.failureCount == 1
        && info.lastFailure != nil)
    #expect(try data.ftTagvals(index: "i", fieldName: "k") == ["0", "1"] && data.ftList() == ["i"])
    try data.ftDropindex(indexName: "i", dd: true)
    #expect(try data.ftList() == [] && !data.exists("h:1"))
  }

  @Test func `replies in RESP2 give the same results`() throws {
    let fields: Reply = .array([.bytes("n"), .bytes("1")])
    let found: SearchResults = try Reply.array([.integer(7), .bytes("k"), .bytes("0.5"), fields]).asSearchResults(
      hasScores: true, hasContent: true)
    #expect(found == SearchResults(total: 7, hits: [.init(key: "k", score: 0.5, fields: ["n": .bytes("1")])]))
    let rows: AggregateRows = try Reply.array([.array([.integer(1), fields]), .integer(9)]).asAggregateRows(
      hasCursor: true)
    #expect(rows == AggregateRows(rows: [["n": .bytes("1")]], cursor: 9))
  }

  @Test func `the leader waits for a build, and continues a cursor that a snapshot has opened`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    try await node.keyspace.transaction { try Self.fill($0, 4000) }
    let store: TernKeyspace = node.keyspace.with(timeLimit: .seconds(300))
    try await store.ftCreate(indexName: "i", schema: Self.schema)
    #expect(try await store.ftSearch(index: "i", query: "bike", timeout: .seconds(300)).total == 4000)
    var page: AggregateRows = try await store.ftAggregate(
      index: "i", query: "w*|bike", load: ["*"], timeout: .seconds(300), withcursor: .init(count: 1500))
    var counts: [Int] = [page.rows.count]
    while let cursor: Int = page.cursor {
      page = try await store.ftCursorRead(index: "i", cursorId: cursor)
      counts.append(page.rows.count)
    }
    #expect(counts == [1500, 1500, 1000])
    // The attempts under the lock count, too.
    #expect(try await store.ftInfo(indexName: "i").reply["number_of_uses"].integer ?? 0 > 2)
  }

  @Test func `a replica and a client of another server send the commands there`() async throws {
    let primary: Node = try runningNode([.json, .search], .init(port: 0, text: "repl-diskless-sync-delay 0"))
    defer { primary.stop() }
    let port: Int = try #require(primary.port)
    let replica: Node = try runningNode([.json, .search], .init(replicaOf: .init(host: "127.0.0.1", port: port)))
    defer { replica.stop() }
    let client: RedisClusterKeyspace = try await RedisClusterKeyspace(["127.0.0.1:\(port)"], modules: [.json, .search])
    try await replica.keyspace.ftCreate(indexName: "i", on: .json, schema: [.numeric("$[0]", as: "n")])
    for (n, store) in [replica.keyspace, client.keyspace].enumerated() {
      try await store.jsonSet("k\(n)", value: [n])
      #expect(try await store.jsonNumincrby("k\(n)", path: "$[0]", number: 10) == [Double(n + 10)])
      let found: SearchResults = try await store.ftSearch(
        index: "i", query: "@n:[$n +inf]", params: ["n": n + 10], timeout: .seconds(300))
      #expect(try found.hits.map { try $0.document(as: [Int].self) } == [[n + 10]])
    }
  }

  @Test func `indexes and records are searchable after a failover`() async throws {
    let cluster: SimulatedCluster = SimulatedCluster(
      seed: 1, clients: 0, durability: .quorum, modules: [.json, .search])
    #expect(cluster.run(for: .seconds(60), untilSettled: true))
    let notes: TernRecords<Note> = cluster.keyspace.records(Note.self)
    try await cluster.keyspace.ftCreate(indexName: "i", on: .json, schema: [.text("$.title", as: "title")])
    for id in 1...2 {
      let note: Note = Note(id: id, title: "tern", place: [Float(id), 0])
      try await notes.insert(note)
      try await cluster.keyspace.jsonSet("doc:\(id)", value: note)
      if id == 1 { #expect(cluster.crashPrimary() && cluster.run(for: .seconds(60), untilSettled: true)) }
    }
    #expect(
      try await cluster.keyspace.ftSearch(index: "i", query: "tern").hits.map { try $0.document(as: Note.self).id }
        .sorted() == [1, 2])
    cluster.restartAll()
    cluster.advance(by: .seconds(5))
    for instance in cluster.instances {
      let own: TernRecords<Note> = instance.keyspace.records(Note.self)
      #expect(try await own.search("terns").nearest(\.place, to: [3, 0]).best(5).map(\.record.id) == [2, 1])
    }
  }
}
