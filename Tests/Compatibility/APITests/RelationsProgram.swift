import Foundation
import Tern
import TernServices
import TernTesting
import Testing

/// Subqueries, ids of two fields, imports and job controls. See `NodeProgram`.
@Suite(.timeLimit(.minutes(5))) struct RelationsProgram {
  struct Article: Record, Equatable {
    var id: Int, author: Int, words: Int
    var editor: Int?
    var tags: [String]
    static let indexes = [index(\.author), index(\.editor), index(\.tags), index(\.words)]
  }

  struct Like: Record {
    var reader: Int, article: Int
    var id: PairID<Int, Int> { PairID(reader, article) }
    static let indexes = [index(\.reader), index(\.article)]
  }

  struct Link: Record {
    var id: Int, site: Int, address: URL
    static let indexes = [unique(\.site, \.address)]
  }

  struct Digest: Job { var reader: Int }

  private let first = Article(id: 1, author: 1, words: 10, editor: 2, tags: ["swift", "redis"])
  private let second = Article(id: 2, author: 2, words: 20, editor: nil, tags: ["swift"])

  private func withNode(_ body: (Node, TernRecords<Article>) async throws -> Void) async throws {
    let node = try Node()
    let articles = node.keyspace.records(Article.self)
    let likes = node.keyspace.records(Like.self)
    try node.start()
    defer { node.stop() }
    try await articles.insert(first)
    try await articles.insert(second)
    try await likes.insert(Like(reader: 7, article: 2))
    try await body(node, articles)
  }

  @Test func `an id has two fields, and a record is inserted only if it is absent`() async throws {
    try await withNode { node, articles in
      let id = PairID(7, 2)
      check(id.first == 7 && id.second == 2 && id.description == "7,2")
      check(try JSONDecoder().decode(PairID<Int, Int>.self, from: JSONEncoder().encode(id)) == id)
      check(try await node.keyspace.records(Like.self).get(id)?.reader == 7)
      check(try await !articles.insertIfAbsent(first, expiresIn: .seconds(3600)))
      check(try await node.keyspace.transaction { db in try db.insertIfAbsent(Like(reader: 7, article: 1)) })
      check(try await node.keyspace.transaction { db in try db.get(Article.self, ids: [2, 3]) } == [second, nil])
      check(try await node.keyspace.transaction { db in try db.reader.get(Article.self, ids: [1]) } == [first])
    }
  }

  @Test func `a duplicate names its fields`() async throws {
    try await withNode { node, _ in
      let links = node.keyspace.records(Link.self)
      let address = try #require(URL(string: "https://example.com"))
      check(try await links.count() == 0)
      try await links.insert(Link(id: 1, site: 1, address: address))
      let twin = Link(id: 2, site: 1, address: address)
      let error = await #expect(throws: TernError.self) { try await links.insert(twin) }
      check(error?.isDuplicate(of: \Link.site, \Link.address) == true)
      check(error?.code != .staleIndex)
    }
  }

  @Test func `a condition takes the values of a subquery`() async throws {
    try await withNode { node, articles in
      let liked: Subquery<Int> = Like.where(\.reader == 7).select(\.article)
      let editors: Subquery<Int?> = articles.where(\.author == 1).select(\.editor)
      let tags: Subquery<String> = Article.where(\.author == 2).select(\.tags)
      check(try await articles.where(.oneOf(\.id, liked)).all() == [second])
      check(try await articles.where(.oneOf(\.editor, liked)).all() == [first])
      check(try await articles.where(.oneOf(\.author, editors)).all() == [second])
      check(try await articles.where(.containsAny(\.tags, tags)).count() == 2)
      check(try await articles.where(.containsAny(\.tags, articles.where(\.author == 1).select(\.tags))).count() == 2)

      let query = Article.where(.oneOf(\.author, liked))
      let plan: RecordQueryPlan = try await node.keyspace.read { db in try db.explain(query, limit: 1) }
      check(plan.subqueries.count == 1)
      let _: (Bool, [String], Int) = (plan.decodes, plan.intersections, plan.ranges)
      let _: [RecordQueryPlan] = plan.alternatives
      let _: RecordQueryPlan = try await node.keyspace.transaction { db in try db.explain(query) }
      let _: RecordQueryPlan = try await articles.where(\.author == 1).explain(selecting: \.words)
    }
  }

  @Test func `records are grouped by the elements of an array`() async throws {
    try await withNode { node, articles in
      let counts = ["swift": 2, "redis": 1]
      let sums = ["swift": 30, "redis": 10]
      check(try await articles.count(by: \.tags) == counts)
      check(try await articles.sum(\.words, by: \.tags) == sums)
      check(try await articles.distinct(\.tags).sorted() == ["redis", "swift"])
      check(try await articles.distinct(\.author).sorted() == [1, 2])
      let all = Article.where(.all)
      try await node.keyspace.read { db in
        check(try db.count(by: \.tags, of: all) == counts)
        check(try db.sum(\.words, by: \.tags, of: all) == sums)
        check(try db.distinct(\.tags, of: all).count == 2)
        check(try db.distinct(\.author, of: all).count == 2)
      }
    }
  }

  @Test func `pages have an offset, a total and related values`() async throws {
    try await withNode { node, articles in
      let byLength = articles.order(by: \.words)
      let page: OffsetPage<Article> = try await byLength.page(1, offset: 1)
      check(page.records == [second] && page.total == 2 && page[page.startIndex] == second && page.endIndex == 1)
      check(try JSONDecoder().decode(OffsetPage<Article>.self, from: JSONEncoder().encode(page)) == page)

      let likes: RecordRelation<Article, Int> = .count { Like.where(\.article == $0.id) }
      let isLiked: RecordRelation<Article, Bool> = .exists { Like.where(\.article == $0.id) }
      check(try await byLength.page(1, offset: 1, including: .all(likes, isLiked, likes))[0].related == (1, true, 1))
      let four = try await byLength.page(1, offset: 0, including: .all(likes, isLiked, likes, isLiked))
      check(four[0].related == (0, false, 0, false))

      let query = Article.where(.all).order(by: \.words)
      try await node.keyspace.read { db in
        check(try db.page(query, size: 1, offset: 1) == page)
        check(try db.page(query, size: 1, offset: 1, including: likes)[0].related == 1)
        check(try db.page(query, size: 2, after: nil, including: likes).map(\.related) == [0, 1])
      }
      try await node.keyspace.transaction { db in
        check(try db.page(query, size: 1, offset: 1) == page)
        check(try db.page(query, size: 1, offset: 1, including: likes)[0].related == 1)
        check(try db.page(query, size: 2, including: likes).map(\.related) == [0, 1])
      }
    }
  }

  @Test func `a closure is observed`() async throws {
    try await withNode { node, articles in
      let words: LiveResult<Int?> = node.keyspace.observe { db in try db.get(Article.self, id: 1)?.words }
      var iterator: LiveResult<Int?>.AsyncIterator = words.removingDuplicates().makeAsyncIterator()
      check(try await iterator.next() == 10)
      try await articles.update(1) { $0.words = 11 }
      check(try await iterator.next(isolation: #isolation) == 11)
    }
  }

  @Test func `records are exported and imported as lines`() async throws {
    try await withNode { _, articles in
      var bytes: [UInt8] = []
      check(try await articles.exportJSONLines { bytes += $0 } == 2)
      try await articles.where(.all).delete()
      let lines = AsyncStream<Substring> { stream in
        for line in String(decoding: bytes, as: UTF8.self).split(separator: "\n") { stream.yield(line) }
        stream.finish()
      }
      check(try await articles.importJSONLines(lines, migration: "back", progress: { _ in }) == 2)
      check(try await articles.all() == [first, second])
    }
  }

  @Test func `queues and recurring tasks are paused, and jobs are aborted`() async throws {
    try await withNode { node, _ in
      let services = Services(node.keyspace)
      let digests = services.jobs(Digest.self)
      try await digests.pause()
      check(try await digests.isPaused())
      check(try await digests.abort(try await digests.enqueue(Digest(reader: 7))))
      try await digests.resume()
      let _: JobWorker<Digest> = digests.worker(concurrency: 1, lease: .seconds(9), grace: .seconds(9)) { _, _ in }
      let _: JobWorker<Digest> = digests.worker(timeLimit: .seconds(60)) { _, _ in }

      let task = services.recurring("digest", .every(.seconds(60)), timeLimit: .seconds(30)) { _, _ in }
      try await task.pause()
      check(try await task.isPaused())
      try await task.resume()
      check(try await !task.abort(1))
      check(try await !services.leading("mailer") { _ in }.resume())
      node.prepareToStop()
    }
  }

  static func configure(_ cluster: inout Node.Configuration.Cluster) -> BackupLocation {
    cluster.votes = false
    return .rclone("remote:backups")
  }

  static func load(_ articles: TernRecords<Article>, from path: String) async throws -> Int {
    try await articles.importJSONLines(fromFile: path, migration: "file", progress: { _ in })
  }

  static func moveClocks(of cluster: SimulatedCluster, _ faults: inout SimulatedCluster.Faults) throws(TernError) {
    faults.clockJumpMax = .seconds(1)
    try cluster.moveClock(of: "node-0", by: .seconds(-1))
  }
}
