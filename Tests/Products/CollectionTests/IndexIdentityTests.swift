import TernSharding
import TestSupport
import Testing

@testable import Tern

private protocol Ordered: Codable, Indexable, CaseIterable, Comparable {}

extension Ordered {
  static func < (a: Self, b: Self) -> Bool { allCases.prefix { $0 != b }.contains(a) }
}

private enum Old {
  enum Level: String, Ordered { case low, high }
  enum Color: String, Codable, Indexable, CaseIterable { case green, red }

  struct Post: Record {
    var id: Int, level: Level = .high, maybe: Level? = .high, levels: [Level] = [], color: Color = .red,
      name: String = "Ada"
    var rank: Int = 1, price: Int = 1, tags: [String: Int] = [:]
    @Default var likes = 1
    @Default var views = 5
    var key: String { name }
    var score: Int { likes }
    static let collectionName = "post"
    static let indexes = [index(\.level), index(\.maybe), index(\.key), index(\.likes), index(\.price)]
  }
}

private enum New {
  enum Level: String, Ordered { case low, medium, high }
  enum Color: String, Codable, Indexable, CaseIterable { case blue, green, red }

  struct Post: Record {
    var id: Int, level: Level, maybe: Level?, levels: [Level], color: Color, name: String, rank: Int?
    @Default var views = 0
    @Default var likes = 0
    var key: String { name }
    var score: Int { likes + views }
    var lowerKey: String { name.lowercased() }
    static let collectionName = "post"
    static let indexes = [index(\.level), index(\.maybe), index(\.lowerKey), index(\.views)]
  }

  struct PostInCents: Record, Versioned {
    var id: Int, name: String, price: Int
    var key: String { name }
    static let collectionName = "post"
    static let version = 2
    static let indexes = [index(\.price)]
    init(migrating old: Old.Post) { (id, name, price) = (old.id, old.name, old.price * 100) }
  }
}

/// Without names, every deploy counts as a change of the computed fields.
@Suite(.enabled(if: Build.namesGetters)) struct IndexIdentityTests {
  private func entries<Value>(_ path: KeyPath<Value, some IndexField>) -> String {
    FieldIdentity.of(RecordField(path)).stored.entries
  }

  @Test(arguments: [RecordOrder.ascending, .descending])
  func `a cursor continues after a deploy if its fields compute the same, and otherwise throws`(direction: RecordOrder)
    async throws
  {
    let node = try runningNode()
    defer { node.stop() }
    let posts = node.keyspace.records(Old.Post.self)
    try node.standalone().write { db in for id in 1...5 { try db.insert(Old.Post(id: id)) } }
    func rest<Value: Record>(_ old: KeyPath<Old.Post, some Indexable>, _ new: KeyPath<Value, some Indexable>)
      async throws -> Int?
    {
      let cursor = try await posts.order(by: old, direction).page(2).next
      do {
        return try await node.keyspace.records(Value.self).order(by: new, direction).page(9, after: cursor).count
      } catch let
        error as TernError
        where error.code == .invalidQuery
      { return nil }
    }
    #expect(try await rest(\.level, \New.Post.level) == nil)
    #expect(try await rest(\.maybe, \New.Post.maybe) == nil)
    #expect(try await rest(\.key, \New.Post.lowerKey) == nil)
    #expect(try await rest(\.likes, \New.Post.views) == nil)
    #expect(try await rest(\.score, \New.Post.score) == nil)
    #expect(try await rest(\.rank, \New.Post.rank) == nil)
    #expect(try await rest(\.price, \New.PostInCents.price) == nil)
    #expect(try await rest(\.key, \New.PostInCents.key) == nil)
    #expect(try await rest(\.key, \New.Post.key) == 3)
    #expect(try await rest(\.likes, \New.Post.likes) == 3)
    #expect(try await rest(\.color, \New.Post.color) == 3)
    #expect(try await rest(\.name.folded, \New.PostInCents.name.folded) == 3)

    // Earlier releases write no seal, and take one for a part of the sort key, as this release does with a damaged one.
    let query = posts.order(by: \.likes, direction)
    let cursor = try #require(try await query.page(2).next)
    for count in [CursorSeal.byteCount, 1] {
      let page = try await query.page(2, after: RecordCursor(bytes: cursor.bytes.dropLast(count)))
      #expect(try await page.map(\.id) == query.page(2, after: cursor).map(\.id) && page.next != nil)
    }
  }

  @Test func `stored entries are told apart by properties and cases, and keep their unambiguous names`() {
    #expect(entries(\Old.Post.maybe) != entries(\New.Post.maybe))
    #expect(entries(\Old.Post.levels) != entries(\New.Post.levels))
    #expect(entries(\Old.Post.likes) == "likes: Int")
    #expect(entries(\Old.Post.key.folded) == "key.folded: FoldedText")
    #expect(entries(\Old.Post.tags["a"]).hasPrefix("tags.<computed "))
    #expect(entries(\Old.Post.level) == #"level: Level["low", "high"]"#)
    #expect(entries(\Old.Post.name.folded) == "name.<computed>: FoldedText")
  }

  @Test func `two unique indexes do not share their claims, even without names`() throws {
    struct Shop: Record {
      var id: Int, names: [String: String]
      static let indexes = [unique(\.names["de"]), unique(\.names["en"])]
    }
    let placement = RecordPlacement(RecordSchema<Shop>.shared, isRedisCluster: true)
    let record = #"{"id":1,"names":{"de":"a","en":"a"}}"#.withKeyspaceBytes {
      placement.place(Array("shop:1".utf8), $0)
    }
    #expect(Set(record.claims.map(\.key)).count == 2)
  }
}
