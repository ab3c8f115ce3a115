import TernDrivers
import TernNode
import TestSupport
import Testing
import VirtualClock

@testable import Tern
@testable import TernEngine
@testable import TernIndex

/// Compares pages, groups, sums and subqueries with plain Swift over arrays. `TERN_SEEDS` runs more seeds.
@Suite(.long, .timeLimit(.minutes(10))) struct SiteQueryModelTests {
  private typealias Post = Blog.Post

  @Test(arguments: testSeeds(1...4)) func `queries agree with arrays, and decode only what they return`(seed: UInt64)
    async throws
  {
    let hasLongTexts = seed % 4 == 0
    let size = hasLongTexts ? 60 : 900
    let random = RandomPosts(seed: seed, size: size, hasLongTexts: hasLongTexts)
    let clock = VirtualClock()
    let node = try clock.startNode()
    defer { node.stop() }
    _ = (node.keyspace.records(Post.self), node.keyspace.records(Blog.Follow.self))
    node.host.withCore { $0.engine.settings.activeExpireEnabled = false }
    var (posts, follows) = ([Int: Post](), [String: Blog.Follow]())
    let expiringPercent = [10, 0, 5, 55][Int(seed % 4)]
    try node.standalone().write { db in
      for i in 0..<size {
        let (post, follow, expires) = (random.post(), random.follow(), random.below(100) < expiringPercent)
        try db.upsert(post, expiresIn: expires ? .milliseconds(5) : nil)
        posts[post.id] = expires ? nil : post
        guard i % 4 == 0 else { continue }
        try db.upsert(follow, expiresIn: expires ? .milliseconds(5) : nil)
        follows[follow.id] = expires ? nil : follow
      }
    }
    try await clock.sleep(for: .milliseconds(10))
    let world = RandomPosts.World(posts: Array(posts.values), follows: Array(follows.values))
    try node.standalone().read { db in
      let expired = try RecordSchema<Post>.shared.indexes(in: db).expiredCount
      #expect((expired > 0) == (expiringPercent > 0))
      for _ in 0..<60 { try compare(random.query(), world, random, boundsDecodes: !hasLongTexts, in: db) }
    }
  }

  private func compare(
    _ drawn: RandomPosts.Query, _ world: RandomPosts.World, _ random: RandomPosts, boundsDecodes: Bool,
    in db: borrowing Reader
  ) throws {
    let (query, all) = (drawn.query, drawn.result(in: world))
    func check<Value: Equatable>(
      _ expected: Value, decoding returned: Int = 0, at place: SourceLocation = #_sourceLocation,
      _ read: () throws -> Value
    ) throws {
      let (value, decodes) = try DecodeCounter.count(in: read)
      #expect(value == expected, "\(drawn.text)", sourceLocation: place)
      if boundsDecodes, let extra = drawn.extraDecodes {
        #expect(decodes <= returned + extra, "\(drawn.text)", sourceLocation: place)
      }
    }
    func counts<Key>(_ keys: [Key]) -> [Key: Int] { Dictionary(keys.map { ($0, 1) }, uniquingKeysWith: +) }
    let size = 1 + random.below(12)
    for offset in [0, random.below(all.count + 2), max(0, all.count - 3)] {
      let ids = all.dropFirst(offset).prefix(size).map(\.id)
      try check([all.count] + ids, decoding: ids.count) {
        let page = try db.page(query, size: size, offset: offset)
        return [page.total] + page.map(\.id)
      }
    }
    var cursor: RecordCursor?
    for start in stride(from: 0, to: min(all.count, 3 * size), by: size) {
      try check(all.dropFirst(start).prefix(size).map(\.id), decoding: size) {
        let page = try db.page(query, size: size, after: cursor)
        cursor = page.next
        return page.map(\.id)
      }
    }
    try check(!all.isEmpty) { try db.exists(query) }
    try check(counts(all.flatMap { Set($0.tags) })) { try db.count(by: \.tags, of: query) }
    try check(counts(all.map(\.editor))) { try db.count(by: \.editor, of: query) }
    try check(counts(all.map(\.kind)), decoding: 6) { try db.count(by: \.kind, of: query) }
    try check(Set(all.map(\.title)).sorted()) { try db.distinct(\.title, of: query) }
    try check(all.map(\.day).reduce(0, +)) { try db.sum(\.day, of: query) }
    let days = all.flatMap { post in Set(post.tags).map { ($0, post.day) } }
    try check(Dictionary(days, uniquingKeysWith: +)) { try db.sum(\.day, by: \.tags, of: query) }
    try check(all.compactMap(\.editor).max(), decoding: 1) { try db.maximum(\.editor, of: query) }
    try check(Dictionary(all.map { ($0.author, $0.score) }, uniquingKeysWith: +), decoding: 3) {
      try db.sum(\.score, by: \.author, of: query)
    }
  }

  @Test(arguments: testSeeds(1...2)) func `a result only changes if a write touches its footprint`(seed: UInt64)
    async throws
  {
    let random = RandomPosts(seed: seed, size: 60)
    let node = try runningNode()
    defer { node.stop() }
    _ = (try await node.keyspace.records(Post.self).count(), try await node.keyspace.records(Blog.Follow.self).count())
    try node.standalone().write { db in
      for _ in 0..<80 { _ = (try db.upsert(random.post()), try db.upsert(random.follow())) }
    }
    var untouched = 0
    for round in 0..<100 {
      let drawn = random.query()
      func read(_ db: borrowing Reader) throws -> AnyHashable {
        switch round % 5 {
        case 0: try db.exists(drawn.query)
        case 1: try db.count(by: \.tags, of: drawn.query)
        case 2: try db.page(drawn.query, size: 2, offset: 3).records
        default: try db.page(drawn.query, size: 3).records
        }
      }
      let (before, ranges) = try node.footprint(of: read)
      for _ in 0..<6 {
        let (post, follow) = (random.post(), random.follow())
        let key = random.below(3) == 0 ? "follow:\(follow.id)" : "post:\(post.id)"
        let wasInside = node.hasEntry(for: key, in: ranges)
        try node.standalone().write { db in
          if key.hasPrefix("post") { try db.upsert(post) } else { try db.upsert(follow) }
        }
        if wasInside || node.hasEntry(for: key, in: ranges) { break }
        untouched += 1
        #expect(try node.standalone().read(read) == before, "\(drawn.text)")
      }
    }
    #expect(untouched > 100)
  }
}

extension Node {
  /// The result of a read, with its ranges.
  func footprint<Value>(of body: (borrowing Reader) throws -> Value) throws -> (value: Value, ranges: [RangeReads.Read])
  {
    let ranges = RangeReads()
    let value = try standalone().read { db in
      db.direct.tracker?.ranges = ranges
      defer { db.direct.tracker?.ranges = nil }
      return try body(db)
    }
    return (value, ranges.all)
  }

  func hasEntry(for key: String, in ranges: [RangeReads.Read]) -> Bool {
    host.withCore { core in
      ranges.contains { read in
        let union = RangeUnion([(read.observedTree, read.range)])
        return key.withKeyspaceBytes {
          IndexView(core.engine) { $0 === read.set }?.mayHaveEntry(for: $0, in: union) == true
        }
      }
    }
  }
}
