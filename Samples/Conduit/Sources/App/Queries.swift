import Foundation
import Tern

// Each page is a function of a Reader, so the same code serves reads, transactions and the live feed. `me` is the id of
// the viewer.

/// Selects the articles of a list.
struct Listing {
  var tag: String?, author: String?, favoritedBy: String?, followedBy: Int?
  var limit: Int = 20, offset: Int = 0

  var query: RecordQuery<Article> {
    var articles: RecordQuery<Article> = Article.where(.all).order(by: \.created, .descending)
    if let tag { articles = articles.where(.contains(\.tags, tag)) }
    if let author { articles = articles.where(.oneOf(\.author, User.named(author).select(\.id))) }
    if let followedBy {
      articles = articles.where(.oneOf(\.author, Follow.where(\.follower == followedBy).select(\.author)))
    }
    if let favoritedBy {
      let favorites: RecordQuery<Favorite> = Favorite.where(.oneOf(\.user, User.named(favoritedBy).select(\.id)))
      articles = articles.where(.oneOf(\.id, favorites.select(\.article)))
    }
    return articles
  }
}

extension User {
  static func named(_ name: String) -> RecordQuery<User> { User.where(\.username.folded == name.folded) }
}

extension Reader {
  func list(_ listing: Listing, for me: Int) throws -> ArticleList {
    let rows = try page(listing.query, size: listing.limit, offset: listing.offset, including: Self.details(for: me))
    return ArticleList(
      articles: try rows.map { try ArticleView($0.record, $0.related, body: nil) }, articlesCount: rows.total)
  }

  func article(_ slug: String, for me: Int) throws -> ArticleView {
    let rows = try page(Article.where(\.slug == slug), size: 1, including: Self.details(for: me))
    guard let (article, details) = rows.first else { throw Refusal.notFound("article") }
    return try ArticleView(article, details, body: article.body)
  }

  private static func details(for me: Int) -> RecordRelation<Article, ArticleView.Details> {
    .all(
      .one(User.self, by: \.author),
      .exists { Follow.where(\.id == PairID(me, $0.author)) },
      .exists { Favorite.where(\.id == PairID(me, $0.id)) },
      .count { Favorite.where(\.article == $0.id) })
  }

  /// The API has no pages of comments, so it gets the newest 500.
  func comments(on slug: String, for me: Int) throws -> [CommentView] {
    let newest: RecordQuery<Comment> = try Comment.where(\.article == article(slug).id).order(by: \.id, .descending)
    return try page(newest, size: 500).map { CommentView($0, author: try profile(user($0.author), for: me)) }
  }

  func tags() throws -> [String] { try distinct(\.tags, of: Article.where(.all)) }

  func profile(_ user: User, for me: Int) throws -> Profile {
    Profile(user, following: try exists(Follow.where(\.id == PairID(me, user.id))))
  }

  func user(_ id: Int) throws -> User { try found("profile", get(User.self, id: id)) }
  func user(named name: String) throws -> User { try found("profile", first(User.named(name))) }
  func article(_ slug: String) throws -> Article { try found("article", first(Article.where(\.slug == slug))) }
}
