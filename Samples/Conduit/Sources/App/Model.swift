import Foundation
import Tern
import TernServices

struct User: Record {
  static let indexes = [unique(\.username.folded), unique(\.email)]
  /// The id of a visitor without a token. Real ids begin at 1.
  static let guest: Int = 0
  var id: Int, username: String, email: String, password: Password
  var bio: String?, image: String?
}

/// The id is the hash of a token, so a stolen backup has no tokens.
struct Login: Record {
  static let indexes = [reference(\.user, to: User.self, onDelete: .cascade)]
  var id: String, user: Int
}

struct Article: Record {
  static let indexes = [
    unique(\.slug), index(\.created), index(\.author, \.created), index(\.tags, \.created),
    index(\.tags, \.author, \.created),
    reference(\.author, to: User.self, onDelete: .cascade),
  ]
  var id: Int, slug: String, author: Int, title: String, description: String, body: String, tags: [String],
    created: Date, updated: Date

  /// Ends with the id, since titles may repeat.
  static func slug(_ title: String, id: Int) -> String {
    let words: [Substring] = title.folded.description.prefix(60).split { !($0.isASCII && ($0.isLetter || $0.isNumber)) }
    return (words + ["\(id)"]).joined(separator: "-")
  }
}

struct Comment: Record {
  static let indexes = [
    reference(\.article, to: Article.self, onDelete: .cascade), reference(\.author, to: User.self, onDelete: .cascade),
  ]
  var id: Int, article: Int, author: Int, body: String, created: Date
}

struct Follow: Record {
  static let indexes = [
    reference(\.follower, to: User.self, onDelete: .cascade), reference(\.author, to: User.self, onDelete: .cascade),
    index(\.follower, \.author),
  ]
  var follower: Int, author: Int
  var id: PairID<Int, Int> { PairID(follower, author) }
}

struct Favorite: Record {
  static let indexes = [
    reference(\.user, to: User.self, onDelete: .cascade), reference(\.article, to: Article.self, onDelete: .cascade),
    index(\.user, \.article),
  ]
  var user: Int, article: Int
  var id: PairID<Int, Int> { PairID(user, article) }
}

/// Tells an author about a new comment.
struct CommentMail: Job {
  var recipient: Int, slug: String
}
