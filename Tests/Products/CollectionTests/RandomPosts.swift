import Foundation
import Synchronization
import Tern
import TernWire

/// Counts how often the current task decodes its record.
struct DecodeCounter: Codable, Hashable {
  private final class Count: Sendable { let value = Atomic(0) }
  private static let current = TaskLocal<Count?>(wrappedValue: nil)

  init() {}
  init(from decoder: any Decoder) { Self.current.get()?.value.add(1, ordering: .relaxed) }

  static func count<Value>(in body: () throws -> Value) rethrows -> (value: Value, decodes: Int) {
    let count = Count()
    return (try current.withValue(count, operation: body), count.value.load(ordering: .relaxed))
  }
}

enum Blog {
  enum Kind: String, Codable, Indexable, CaseIterable { case note, essay, link }

  struct Post: Record, Hashable {
    var id: Int
    var author = 0, day = 0, tags: [String] = [], editor: Int?, kind = Kind.note, score = 0, title = ""
    /// In no index.
    var words = 0
    var counter = DecodeCounter()

    /// `score` only follows a field of unknown length.
    static let indexes = [
      index(\.day), index(\.author, \.day), index(\.tags, \.day), index(\.editor, \.title), index(\.kind, \.score),
    ]
  }

  struct Follow: Record, Hashable {
    var id: String
    var reader: Int, author: Int, favorite: Int?, topics: [String] = []
    var counter = DecodeCounter()

    static let indexes = [index(\.reader, \.author), index(\.favorite), index(\.topics)]
  }
}

/// Skewed posts, and random queries of them together with their meaning in plain Swift.
final class RandomPosts {
  typealias Post = Blog.Post
  typealias Follow = Blog.Follow

  struct World {
    var posts: [Post] = []
    var follows: [Follow] = []
  }

  struct Query {
    var condition: RecordCondition<Post>
    var text: String
    var test: (World) -> (Post) -> Bool
    var sorted: (RecordQuery<Post>) -> RecordQuery<Post> = { $0 }
    var precedes: (Post, Post) -> Bool = { $0.id < $1.id }

    var query: RecordQuery<Post> { sorted(Post.where(condition)) }
    func result(in world: World) -> [Post] { world.posts.filter(test(world)).sorted(by: precedes) }

    /// The decodes that it may need beyond its result: one for each kind, to learn its length. nil if a field is in no
    /// index.
    var extraDecodes: Int? {
      // Narrowing a subquery takes another pass.
      let passes = text.contains("subquery") ? 2 : 1
      return text.contains("words") ? nil : text.contains("score") || text.contains("kind") ? 3 * passes : 0
    }
  }

  private var random: SplitMix64
  private let size: Int
  /// Makes some texts longer than an index entry.
  private let padding: String

  init(seed: UInt64, size: Int, hasLongTexts: Bool = false) {
    random = SplitMix64(seed: seed)
    self.size = size
    padding = hasLongTexts ? String(repeating: "x", count: 1019) : ""
  }

  func below(_ limit: Int) -> Int { Int.random(in: 0..<limit, using: &random) }
  private func skewed(_ limit: Int) -> Int { below(1 + below(1 + below(limit))) }
  private func id() -> Int { below(40) == 0 ? (below(9) - 4) << 40 : below(size) }
  private func text() -> String {
    (below(2) == 0 ? padding : "")
      + ["", "a", "ab", "a\u{0}b", "\u{E9}", "abcdefg", "abcdefh"][below(2) == 0 ? skewed(7) : below(7)]
  }

  func post() -> Post {
    let author = skewed(30)
    // Some authors only have old posts, which is the worst case for a walk by day.
    return Post(
      id: id(), author: author, day: author % 3 == 1 ? -below(20) : below(300),
      tags: (0..<below(4)).map { _ in text() },
      editor: below(3) == 0 ? nil : skewed(9), kind: Blog.Kind.allCases[skewed(3)], score: below(600) - 300,
      title: text(), words: below(9))
  }

  func follow() -> Follow {
    Follow(
      id: "f\(below(size / 4))", reader: skewed(6), author: below(12),
      favorite: below(4) == 0 ? nil : below(3) == 0 ? below(9) : id(),
      topics: (0..<below(2)).map { _ in text() })
  }

  private func plain(_ condition: RecordCondition<Post>, _ text: String, _ holds: @escaping (Post) -> Bool) -> Query {
    Query(condition: condition, text: text) { _ in holds }
  }

  private func comparison() -> Query {
    let (sample, tag) = (post(), text())
    let (authors, ids) = ((0..<below(12)).map { _ in below(20) }, Set((0..<below(size / 2)).map { _ in id() }))
    switch below(13) {
    case 0: return plain(\.author == sample.author, "author \(sample.author)") { $0.author == sample.author }
    case 1, 2: return plain(.oneOf(\.author, authors), "author in \(authors)") { authors.contains($0.author) }
    case 3, 4: return plain(.contains(\.tags, tag), "tag \(tag.suffix(9))") { $0.tags.contains(tag) }
    case 5: return plain(\.day < sample.day, "day < \(sample.day)") { $0.day < sample.day }
    case 6: return plain(\.editor == sample.editor, "editor \(sample.editor ?? -1)") { $0.editor == sample.editor }
    case 7: return plain(\.kind == sample.kind, "is \(sample.kind)") { $0.kind == sample.kind }
    case 8: return plain(\.score >= sample.score, "score >= \(sample.score)") { $0.score >= sample.score }
    case 9: return plain(\.title > tag, "title > \(tag.suffix(9))") { $0.title > tag }
    case 10: return plain(.oneOf(\.id, ids), "\(ids.count) ids") { ids.contains($0.id) }
    case 11: return plain(\.words > sample.words, "words > \(sample.words)") { $0.words > sample.words }
    default: return plain(.all, "all") { _ in true }
    }
  }

  private func subquery() -> Query {
    let (reader, form) = (skewed(7), below(7))
    let own = Follow.where(\.reader == reader)
    func made<Field: Hashable>(
      _ condition: RecordCondition<Post>, _ inner: @escaping ([Follow], World) -> [Field],
      _ outer: @escaping (Post) -> [Field]
    ) -> Query {
      Query(condition: condition, text: "subquery \(form) of \(reader)") { world in
        let values = Set(inner(world.follows.filter { $0.reader == reader }, world))
        return { !values.isDisjoint(with: outer($0)) }
      }
    }
    switch form {
    case 0: return made(.oneOf(\.author, own.select(\.author)), { own, _ in own.map(\.author) }, { [$0.author] })
    case 1: return made(.oneOf(\.id, own.select(\.favorite)), { own, _ in own.compactMap(\.favorite) }, { [$0.id] })
    case 2:
      return made(.oneOf(\.editor, own.select(\.author)), { own, _ in own.map { Int?($0.author) } }, { [$0.editor] })
    case 3: return made(.oneOf(\.editor, own.select(\.favorite)), { own, _ in own.map(\.favorite) }, { [$0.editor] })
    case 4: return made(.containsAny(\.tags, own.select(\.topics)), { own, _ in own.flatMap(\.topics) }, \.tags)
    case 5:
      let edited = Post.where(\.editor == reader).select(\.id)
      return made(.oneOf(\.day, edited), { $1.posts.filter { $0.editor == reader }.map(\.id) }, { [$0.day] })
    default:
      let second = Follow.where(.oneOf(\.reader, own.select(\.author))).select(\.author)
      return made(
        .oneOf(\.author, second),
        { own, all in all.follows.filter { own.map(\.author).contains($0.reader) }.map(\.author) },
        { [$0.author] })
    }
  }

  private func condition(depth: Int) -> Query {
    guard depth > 0 else { return below(4) == 0 ? subquery() : comparison() }
    let (a, b, form) = (condition(depth: depth - 1), condition(depth: below(depth)), below(6))
    let joined = form == 0 ? a.condition || b.condition : a.condition && (form == 1 ? !b.condition : b.condition)
    return Query(condition: joined, text: "(\(a.text) \(form == 0 ? "or" : form == 1 ? "and not" : "and") \(b.text))") {
      world in
      let (first, second) = (a.test(world), b.test(world))
      return { form == 0 ? first($0) || second($0) : first($0) && second($0) == (form != 1) }
    }
  }

  func query() -> Query {
    var query = condition(depth: below(3))
    // Each step is put before the previous ones, so the first decides the direction of the ids.
    for step in 0...below(4) / 3 {
      let ascends = below(3) == 0
      if step == 0 { query.precedes = { $0.id != $1.id && ($0.id < $1.id) == ascends } }
      func add<Field: Indexable, Key: Comparable>(
        _ name: String, _ path: KeyPath<Post, Field>, _ key: @escaping (Post) -> Key
      ) {
        let (sorted, precedes) = (query.sorted, query.precedes)
        query.text += " by \(name) \(ascends)"
        query.sorted = { sorted($0.order(by: path, ascends ? .ascending : .descending)) }
        query.precedes = { key($0) == key($1) ? precedes($0, $1) : (key($0) < key($1)) == ascends }
      }
      switch below(13) {
      case 0: add("id", \.id, \.id)
      case 1: add("editor", \.editor) { $0.editor ?? -1 }
      case 2: add("kind", \.kind, \.kind.rawValue)
      case 3: add("score", \.score, \.score)
      case 4, 5: add("title", \.title, \.title)
      case 6: add("words", \.words, \.words)
      default: add("day", \.day, \.day)
      }
    }
    return query
  }
}
