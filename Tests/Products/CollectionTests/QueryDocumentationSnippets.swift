import Foundation
import Tern
import Testing

/// The Swift code of the page about queries.
@Suite struct QueryDocumentationSnippets {
  struct User: Record { var id: Int, name: String }

  struct Article: Record {
    var id: Int, author: Int, title: String, words: Int, tags: [String], created: Date
    static let indexes = [index(\.created), index(\.author, \.created), index(\.tags, \.created)]
  }

  struct Like: Record {
    var user: Int, article: Int
    var id: PairID<Int, Int> { PairID(user, article) }
    static let indexes = [index(\.user, \.article), index(\.article)]
  }

  @Test func `the table and the example work`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace
    let (articles, likes, me) = (store.records(Article.self), store.records(Like.self), 7)
    try await store.records(User.self).insert(User(id: me, name: "Ada"))
    try await likes.insert(Like(user: me, article: 2))
    for (id, author, title, tag) in [(1, 7, "How", "c"), (2, 8, "Why", "swift"), (3, 7, "When", "swift")] {
      try await articles.insert(
        Article(id: id, author: author, title: title, words: 300 * id, tags: [tag], created: .now + Double(id)))
    }
    let liked = Like.where(\.user == me).select(\.article)
    let query = Article.where(.oneOf(\.id, liked) && .contains(\.tags, "swift")).order(by: \.created, .descending)
    let page = try await store.read { db in
      try db.page(
        query, size: 20, offset: 0,
        including: .both(.one(User.self, by: \.author), .count { Like.where(\.article == $0.id) }))
    }
    for (article, (author, count)) in page { print(article.title, author?.name ?? "", count) }
    print(page.total, "articles in all")
    #expect(page.map(\.record.title) == ["Why"] && page.map(\.related.1) == [1])

    #expect(try await articles.where(\.author == 7 && \.words > 500).all().map(\.id) == [3])
    #expect(try await articles.where(.oneOf(\.author, [7, 8])).all().count == 3)
    #expect(try await articles.where(.contains(\.tags, "swift")).all().count == 2)
    #expect(try await articles.where(.hasPrefix(\.title, "How")).all().count == 1)
    #expect(try await articles.order(by: \.created, .descending).page(20).first?.id == 3)
    #expect(try await articles.page(20, offset: 40).total == 3)
    #expect(try await articles.count() == 3)
    #expect(try await articles.sum(\.words) == 1800)
    #expect(try await articles.distinct(\.tags) == ["c", "swift"])
    #expect(try await articles.count(by: \.author) == [7: 2, 8: 1])
    #expect(try await articles.sum(\.words, by: \.author) == [7: 1200, 8: 600])
    #expect(try await articles.count(by: \.author).filter { $0.value > 1 } == [7: 2])
    #expect(try await articles.where(.oneOf(\.id, Like.where(\.user == me).select(\.article))).all().map(\.id) == [2])
    #expect(try await articles.where(!.oneOf(\.id, Like.where(.all).select(\.article))).all().map(\.id) == [1, 3])
    #expect(try await articles.page(20, including: .one(User.self, by: \.author)).first?.related?.name == "Ada")
    #expect(
      try await articles.page(20, including: .count { Like.where(\.article == $0.id) }).map(\.related) == [0, 1, 0])
    #expect(
      try await articles.page(20, including: .exists { Like.where(\.id == PairID(me, $0.id)) }).map(\.related) == [
        false, true, false,
      ])
    #expect(try await likes.insertIfAbsent(Like(user: me, article: 2)) == false)
    #expect(try await articles.where(\.author == 7).update { $0.words = 0 } == 2)
    #expect(try await articles.where(\.author == 7).delete() == 2)
  }
}
