import Foundation
import HTTPTypes
import Hummingbird

// The JSON that the specification prescribes.

struct Account: Encodable {
  var username: String, email: String, bio: Nullable, image: Nullable, token: String

  init(_ user: User, token: String) {
    username = user.username
    email = user.email
    bio = Nullable(text: user.bio)
    image = Nullable(text: user.image)
    self.token = token
  }
}

struct Profile: Encodable, Equatable {
  var username: String, bio: Nullable, image: Nullable, following: Bool

  init(_ user: User, following: Bool) {
    username = user.username
    bio = Nullable(text: user.bio)
    image = Nullable(text: user.image)
    self.following = following
  }
}

struct ArticleView: Encodable, Equatable {
  typealias Details = (User?, Bool, Bool, Int)
  var slug: String, title: String, description: String, body: String?, tagList: [String], createdAt: String,
    updatedAt: String
  var favorited: Bool, favoritesCount: Int, author: Profile

  init(_ article: Article, _ details: Details, body: String?) throws {
    let (user, isFollowed, isFavorite, favorites) = details
    slug = article.slug
    title = article.title
    description = article.description
    self.body = body
    tagList = article.tags.sorted()
    createdAt = timestamp.format(article.created)
    updatedAt = timestamp.format(article.updated)
    favorited = isFavorite
    favoritesCount = favorites
    author = Profile(try found("profile", user), following: isFollowed)
  }
}

struct ArticleList: ResponseEncodable, Equatable {
  var articles: [ArticleView], articlesCount: Int
}

struct CommentView: Encodable {
  var id: Int, body: String, createdAt: String, updatedAt: String, author: Profile

  init(_ comment: Comment, author: Profile) {
    id = comment.id
    body = comment.body
    createdAt = timestamp.format(comment.created)
    updatedAt = createdAt
    self.author = author
  }
}

private let timestamp = Date.ISO8601FormatStyle(includingFractionalSeconds: true)

/// Encodes nil as null, whereas an optional property would be left out.
struct Nullable: Encodable, Equatable {
  var text: String?
  func encode(to encoder: any Encoder) throws { try text.encode(to: encoder) }
}

/// An error for the client. Throwing it in a transaction also undoes the writes.
struct Refusal: HTTPResponseError {
  var status: HTTPResponse.Status, subject: String, reason: String

  static func notFound(_ subject: String) -> Refusal {
    Refusal(status: .notFound, subject: subject, reason: "not found")
  }
  static func forbidden(_ subject: String) -> Refusal {
    Refusal(status: .forbidden, subject: subject, reason: "forbidden")
  }
  static func taken(_ field: String) -> Refusal {
    Refusal(status: .conflict, subject: field, reason: "has already been taken")
  }
  static func invalid(_ field: String, _ reason: String = "is invalid") -> Refusal {
    Refusal(status: .unprocessableContent, subject: field, reason: reason)
  }

  func response(from request: Request, context: some RequestContext) throws -> Response {
    try EditedResponse(status: status, response: ["errors": [subject: [reason]]]).response(
      from: request, context: context)
  }
}

func found<Value>(_ subject: String, _ value: Value?) throws -> Value {
  guard let value else { throw Refusal.notFound(subject) }
  return value
}
