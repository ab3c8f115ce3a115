import Foundation
import TestSupport
import Testing
import VirtualClock

@testable import Tern
@testable import TernIndex

@Suite(.timeLimit(.minutes(5))) struct SiteQueryTests {
  private typealias Post = Blog.Post
  private typealias Follow = Blog.Follow

  private let followed: RecordCondition<Post> = .oneOf(\.author, Follow.where(\.reader == 1).select(\.author))

  /// Post i is of day i and author i % 10. Reader 1 follows authors 2 and 3.
  private static func fill(_ db: borrowing Writer, posts count: Int) throws {
    for i in 1...count {
      try db.insert(
        Post(
          id: i, author: i % 10, day: i, tags: ["t\(i % 3)"], editor: i <= 40 ? 1 : i > count / 2 ? 2 : nil, score: i))
    }
    for author in 2...3 { try db.insert(Follow(id: "\(author)", reader: 1, author: author, favorite: 3)) }
  }

  private func blog(posts count: Int) async throws -> (Node, TernRecords<Post>) {
    let node = try runningNode()
    _ = (try await node.keyspace.records(Post.self).count(), try await node.keyspace.records(Follow.self).count())
    try node.standalone().write { try Self.fill($0, posts: count) }
    return (node, node.keyspace.records(Post.self))
  }

  @Test func `the work of a page or of groups follows the best plan, wherever the matches are`() async throws {
    let (node, posts) = try await blog(posts: 6000)
    defer { node.stop() }
    // In units of 64 entries, so that a walk of the whole index takes over 90.
    func work(_ condition: RecordCondition<Post>, finding count: Int, _ body: @Sendable (SearchRun<Post>) throws -> Int)
      async throws -> Int
    {
      let query = Post.where(condition).order(by: \.day, .descending)
      return try await posts.run(try RecordSearch(query, .shared), .local) { search, view in
        let run = SearchRun(search, in: view)
        let found = try body(run)
        #expect(found == count)
        return .max - run.query.meter.budget
      }
    }
    for condition in [
      \.editor == 1, \.editor == 2, .oneOf(\.id, 1...200), .oneOf(\.author, 0...8), followed && .contains(\.tags, "t1"),
    ] {
      #expect(try await work(condition, finding: 5) { $0.matches(limit: 5).count } < 20, "\(condition.node.shape)")
    }
    #expect(try await work(.all, finding: 3) { $0.matches(limit: 5, offset: 5997).count } < 2)
    #expect(try await work(.all, finding: 3) { try $0.encodedValues(of: RecordField(\Post.tags)).count } < 2)
    // Each entry of the walk by day would take 1000 tests.
    func pair(_ score: Int) -> RecordCondition<Post> { .oneOf(\.kind, [.note]) && .oneOf(\.score, [score]) }
    let pairs: RecordCondition<Post> = (1...500).map(pair).reduce(pair(0), ||)
    #expect(try await work(pairs, finding: 5) { $0.matches(limit: 5).count } < 150)
    // One lookup for each of the 1200 candidates would take 225.
    #expect(try await work(followed && .contains(\.tags, "t1"), finding: 400) { try $0.count() } < 60)
  }

  @Test func `a page includes counts and existence, and refuses only negative numbers`() async throws {
    let (node, posts) = try await blog(posts: 30)
    defer { node.stop() }
    let feed = posts.where(followed).order(by: \.day)
    let related: RecordRelation<Post, (Post?, Int, Bool)> = .all(
      .one(Post.self, by: \.author), .count { Follow.where(\.favorite == $0.id) },
      .exists { Follow.where(\.author == $0.id) })
    let (page, decodes) = try DecodeCounter.count {
      try node.standalone().read { try $0.page(feed.query, size: 2, offset: 1, including: related) }
    }
    #expect(decodes == 4)
    for page in [page, try await feed.page(2, offset: 1, including: related)] {
      #expect(
        page.total == 6 && page.map { "\($0.id) \($1.0?.id ?? 0) \($1.1) \($1.2)" } == ["3 3 2 true", "12 2 0 false"])
    }
    #expect(try await feed.page(.max, offset: .max).isEmpty)
    #expect(try await feed.page(.max, offset: 4).count == 2)
    #expect(try await feed.page(0, offset: 0).total == 6)
    #expect(
      await failure { _ = try await feed.page(5, offset: -1) }
        == "invalidQuery: a page of 'post' cannot have 5 records at the offset -1")
  }

  @Test func `plans show intersections, alternatives and subqueries`() async throws {
    let (node, posts) = try await blog(posts: 300)
    defer { node.stop() }
    #expect(
      try await posts.where(followed && .contains(\.tags, "t1")).order(by: \.day).explain(limit: 20).description == """
        searches (author, day), 60 entries in 2 ranges, then intersects with tags
        or searches (tags, day), 100 entries, then intersects with author
        subquery: searches (reader, author), 2 entries
        """)
    #expect(try await posts.where(.all).explain(selecting: \.tags).description == "searches (tags, day), 300 entries")
    #expect(
      try await posts.where(\.author == 1).explain(selecting: \.words).description
        == "searches (author, day), 30 entries, then decodes")
  }

  @Test func `a footprint has the selected records, even if the page has come from a wider index`() async throws {
    let (node, _) = try await blog(posts: 300)
    defer { node.stop() }
    for condition in [
      followed, .oneOf(\.id, stride(from: 3, to: 300, by: 10)),
      .oneOf(\.id, stride(from: 293, through: 90_000, by: 10)),
    ] {
      let (_, ranges) = try node.footprint { try $0.page(Post.where(condition).order(by: \.day, .descending), size: 1) }
      #expect(node.hasEntry(for: "post:293", in: ranges) && ranges.count <= 4096)
      #expect(!node.hasEntry(for: ranges.count < 100 ? "post:300" : "post:290", in: ranges))
    }
  }

  @Test func `a large subquery is only asked about the few records that are left`() async throws {
    let (node, _) = try await blog(posts: 300)
    defer { node.stop() }
    let edited = Post.where(\.editor == 2).select(\.id)
    let (count, ranges) = try node.footprint {
      try $0.count(of: Post.where(.within(\.day, 149...153) && !.oneOf(\.id, edited)))
    }
    #expect(count == 2 && node.hasEntry(for: "post:153", in: ranges) && !node.hasEntry(for: "post:200", in: ranges))
  }

  @Test func `a cursor stays valid while the values of a subquery change`() async throws {
    let (node, posts) = try await blog(posts: 30)
    defer { node.stop() }
    let feed = posts.where(followed).order(by: \.author)
    let first = try await feed.page(2)
    try await node.keyspace.records(Follow.self).delete("2")
    #expect(first.map(\.id) == [2, 12])
    #expect(try await feed.page(2, after: first.next).map(\.id) == [3, 13])
  }

  @Test func `subqueries work in observers, streams, transactions and batches on a follower`() async throws {
    let trio = try await VirtualTrio()
    for node in trio.all { _ = (node.keyspace.records(Post.self), node.keyspace.records(Follow.self)) }
    let leader = try #require(trio[try await trio.leader()])
    let node = try #require(trio.all.first { $0 !== leader })
    try await node.keyspace.transaction { try Self.fill($0, posts: 20) }
    let feed = node.keyspace.records(Post.self).where(followed).order(by: \.day, .descending)
    let localFeed = TernSelection(collection: feed.collection.with(consistency: .local), query: feed.query)
    var updates = localFeed.observe(limit: 2).makeAsyncIterator()
    var pages = node.keyspace.with(consistency: .local).observe { try $0.page(feed.query, size: 1, offset: 1) }
      .makeAsyncIterator()
    #expect(try await updates.next()?.map(\.id) == [13, 12])
    #expect(try await pages.next()?.total == 4)

    let seen = try await node.keyspace.transaction { db in
      try db.insert(Follow(id: "9", reader: 1, author: 9, favorite: nil))
      return try db.distinct(\.author, of: feed.query)
    }
    #expect(seen == [2, 3, 9])
    #expect(try await updates.next()?.inserted.map(\.id) == [19])
    #expect(try await pages.next()?.map(\.id) == [13])
    #expect(try await feed.stream().reduce([]) { $0 + [$1.id] } == [19, 13, 12, 9, 3, 2])
    #expect(try await feed.updateInBatches { $0.words += 1 } == 6)
    #expect(try await node.keyspace.records(Post.self).where(!followed).delete() == 14)
    #expect(try await leader.keyspace.records(Post.self).sum(\.words) == 6)
    await trio.stopAll()
  }

  @Test func `ids beyond ASCII use their index, until one is stored in another spelling`() async throws {
    struct Topic: Tern.Record { var id: String }
    let (node, posts) = try await blog(posts: 1)
    defer { node.stop() }
    let used = node.keyspace.records(Topic.self).where(.oneOf(\.id, Post.where(.all).select(\.tags)))
    try node.standalone().write { db in
      try db.upsert(Post(id: 1, tags: ["caf\u{E9}", "\u{8336}"]))
      for id in ["\u{8336}", "tea"] { try db.insert(Topic(id: id)) }
    }
    #expect(try await used.count() == 1)
    #expect(try await !used.explain().scans)
    try node.standalone().set("topic:cafe\u{301}", "{\"id\":\"cafe\u{301}\"}")
    #expect(try await used.count() == 2)
    #expect(try await posts.where(.containsAny(\.tags, Topic.where(\.id < "d").select(\.id))).count() == 1)
  }

  @Test func `values come back from their index entries`() {
    func check<Value: Indexable & IndexDecodable & Equatable>(_ values: Value...) {
      for value in values {
        let bytes = value.indexEncoding
        #expect(bytes.withUnsafeBytes(Value.decoder(as: Value.self)) == .some(value))
        #expect((bytes + [0, 7]).withUnsafeBytes(Value.valueFormat.length) == bytes.count)
        #expect(bytes.dropLast().withUnsafeBytes(Value.valueFormat.length) == nil)
      }
    }
    check(Int.min, -256, -1, 0, 255, .max)
    check(UInt64.max)
    check(Int8??.none, .some(nil), -128)
    check(true, false)
    check(-Double.infinity, -0.1, 0, 1e300)
    check(Float(0.1))
    check("", "a\u{0}\u{1}", "e\u{301}")
    check(Bytes([0xFF, 0xFE, 0] as [UInt8]))
    check(UUID())
    check("Stra\u{DF}e".folded)
    check(Date(timeIntervalSince1970: 1_800_000_000.123), Date(timeIntervalSince1970: -5))
    for text in ["0", "-0.005", "1200", "-19.99", "3.1415926535897932384626433832795", "1e100"] {
      check(Foundation.Decimal(string: text))
    }
  }
}
