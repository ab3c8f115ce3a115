import Foundation
import Tern

/// The lists of Samples/Conduit, for Scripts/lists.py. It loads that script's tables from the current folder. Then it
/// answers each line of its input, `LIST OFFSET`, with the list's rows as psql prints them, and `end MICROSECONDS` of
/// processor time.
enum SiteLists {
  struct User: Record {
    var id: Int, name: String, bio: String
  }

  struct Article: Record {
    static let indexes = [
      index(\.created), index(\.author, \.created), index(\.tags, \.created), index(\.tags, \.author, \.created),
    ]
    var id: Int, author: Int, created: Date, tags: [String], title: String, description: String, body: String
  }

  struct Follow: Record {
    static let indexes = [
      reference(\.follower, to: User.self), reference(\.author, to: User.self), index(\.follower, \.author),
    ]
    var follower: Int, author: Int
    var id: PairID<Int, Int> { PairID(follower, author) }
  }

  struct Favorite: Record {
    static let indexes = [
      reference(\.user, to: User.self), reference(\.article, to: Article.self), index(\.user, \.article),
    ]
    var user: Int, article: Int
    var id: PairID<Int, Int> { PairID(user, article) }
  }

  private static let viewer: Int = 1, tag: String = "tag1"

  static func serve() throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let store: TernKeyspace = node.keyspace
    _ = (
      store.records(User.self), store.records(Article.self), store.records(Follow.self), store.records(Favorite.self)
    )
    let data: StandaloneKeyspace = try node.standalone()
    try load(into: data)
    while let words: [Substring] = readLine()?.split(separator: " "), words.count == 2, let offset = Int(words[1]) {
      let (rows, time) = try words[0] == "tags" ? tags(on: data) : page(words[0], offset: offset, on: data)
      FileHandle.standardOutput.write(Data((rows + ["end \(time)\n"]).joined(separator: "\n").utf8))
    }
  }

  private static func query(_ name: Substring) -> RecordQuery<Article> {
    switch name {
    case "all": Article.where(.all)
    case "tag": Article.where(.contains(\.tags, tag))
    case "feed": Article.where(.oneOf(\.author, Follow.where(\.follower == viewer).select(\.author)))
    case "feed-tag": query("feed").where(.contains(\.tags, tag))
    case "favorites": Article.where(.oneOf(\.id, Favorite.where(\.user == viewer).select(\.article)))
    default: fail("there is no list '\(name)'")
    }
  }

  private static func tags(on data: StandaloneKeyspace) throws -> ([String], Int) {
    try timed(on: data) { db in try db.distinct(\.tags, of: Article.where(.all)) }
  }

  private static func page(_ name: Substring, offset: Int, on data: StandaloneKeyspace) throws -> ([String], Int) {
    let (page, time) = try timed(on: data) { db in
      let details: RecordRelation<Article, (User?, Int, Bool, Bool)> = .all(
        .one(User.self, by: \.author),
        .count { Favorite.where(\.article == $0.id) },
        .exists { Favorite.where(\.id == PairID(viewer, $0.id)) },
        .exists { Follow.where(\.id == PairID(viewer, $0.author)) })
      return try db.page(query(name).order(by: \.created, .descending), size: 20, offset: offset, including: details)
    }
    let rows: [String] = page.map { article, details in
      let (author, favorites, isFavorite, isFollowed) = details
      return """
        \(page.total)|\(article.id)|\(Int(article.created.timeIntervalSince1970))|\
        {\(article.tags.joined(separator: ","))}|\(article.title)|\(article.description)|\
        \(author?.name ?? "")|\(author?.bio ?? "")|\(favorites)|\(isFavorite)|\(isFollowed)
        """
    }
    return (rows, time)
  }

  private static func timed<Value>(on data: StandaloneKeyspace, _ body: (borrowing Reader) throws -> Value) throws -> (
    Value, Int
  ) {
    let began = Int(clock())
    let value: Value = try data.read { db in try body(db) }
    return (value, Int(clock()) - began)
  }

  /// The files have only numbers. Both sides derive the same texts from them.
  private static func load(into data: StandaloneKeyspace) throws {
    let (line, body) = (String(repeating: "word ", count: 12), String(repeating: "word ", count: 100))
    try load("users", columns: 1, into: data) { User(id: $0[0], name: "user\($0[0])", bio: line) }
    try load("articles", columns: 3, into: data) { row in
      Article(
        id: row[0], author: row[1], created: Date(timeIntervalSince1970: Double(row[2])),
        tags: row[3...].map { "tag\($0)" },
        title: "The article number \(row[0])", description: line, body: body)
    }
    try load("follows", columns: 2, into: data) { Follow(follower: $0[0], author: $0[1]) }
    try load("favorites", columns: 2, into: data) { Favorite(user: $0[0], article: $0[1]) }
  }

  private static func load<Value: Record>(
    _ file: String, columns: Int, into data: StandaloneKeyspace, _ make: ([Int]) -> Value
  )
    throws
  {
    let lines: [ArraySlice<UInt8>] = try [UInt8](Data(contentsOf: URL(filePath: file))).split(
      separator: UInt8(ascii: "\n"))
    for start in stride(from: 0, to: lines.count, by: 100) {
      try data.write { db in
        for line in lines[start...].prefix(100) {
          let row: [Int] = line.split { $0 <= UInt8(ascii: " ") }.compactMap {
            Int(String(decoding: $0, as: UTF8.self))
          }
          guard row.count >= columns else { fail("a row of \(file) is too short") }
          try db.insert(make(row))
        }
      }
    }
  }
}
