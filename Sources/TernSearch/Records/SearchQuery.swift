public import Tern
internal import TernQueryLanguage

/// A search by words or by a vector, for the closures of `read` and `write`, snapshots and custom commands:
/// `db.best(10, of: Article.search("tern"))`. Elsewhere, begin with the collection's `search` or `nearest`.
public struct SearchQuery<Value: SearchableRecord>: @unchecked Sendable {
  /// Without fields, all are searched. Key paths are immutable.
  var text: (search: TextSearch, fields: [AnyKeyPath])?
  var nearest: (field: AnyKeyPath, vector: [Float], efRuntime: Int?)?
  var condition: RecordCondition<Value>?
  var skipsUnreadable: Bool = false

  /// The records that also meet this condition. It applies before the best ones are chosen. Give it an index: without
  /// one, each record that the search considers is decoded.
  public func `where`(_ other: RecordCondition<Value>) -> SearchQuery {
    SearchQuery(
      text: text, nearest: nearest, condition: condition.map { $0 && other } ?? other, skipsUnreadable: skipsUnreadable)
  }

  /// Leaves out the records that this instance cannot read, instead of throwing an error.
  public func skippingUnreadable() -> SearchQuery {
    SearchQuery(text: text, nearest: nearest, condition: condition, skipsUnreadable: true)
  }

  /// The same records, nearest first. See ``SearchableRecord/nearest(_:to:efRuntime:)``.
  public func nearest(_ field: KeyPath<Value, some SearchableVector>, to vector: [Float], efRuntime: Int? = nil)
    -> SearchQuery
  {
    SearchQuery(text: text, nearest: (field, vector, efRuntime), condition: condition, skipsUnreadable: skipsUnreadable)
  }
}

extension SearchableRecord {
  /// The records with the words of a text, by their BM25 scores. Nothing in the text is syntax, so it can come straight
  /// from a user. A text without words finds nothing.
  ///
  /// - Parameters:
  ///   - text: at most 4096 bytes, and 128 different words.
  ///   - fields: some of the text fields; by default all.
  ///   - completesLastWord: the last word also matches those that begin with it, for a search while the user types.
  ///   - typos: a word also matches those that differ in so many characters, from 0 to 3, but in at most one of four.
  ///     This reads all words of the index.
  public static func search(
    _ text: String, in fields: [PartialKeyPath<Self>] = [], matching: WordMatching = .allWords,
    completesLastWord: Bool = false,
    typos: Int = 0
  ) -> SearchQuery<Self> {
    SearchQuery(
      text: (TextSearch(text: text, matching: matching, completesLastWord: completesLastWord, typos: typos), fields))
  }

  /// The records that have a vector in this field, nearest first.
  ///
  /// - Parameter efRuntime: replaces that of ``VectorAlgorithm/hnsw(m:efConstruction:efRuntime:)``.
  public static func nearest(_ field: KeyPath<Self, some SearchableVector>, to vector: [Float], efRuntime: Int? = nil)
    -> SearchQuery<Self>
  {
    SearchQuery().nearest(field, to: vector, efRuntime: efRuntime)
  }
}

/// The best records of a search, the best first.
public struct SearchHits<Value: SearchableRecord>: RandomAccessCollection, Sendable {
  /// A record with its rank.
  public struct Hit: Sendable {
    /// The record.
    public let record: Value
    /// How well its words match. More is better; 0 if the query has no text. Only scores of the same query can be
    /// compared.
    public let score: Double
    /// By the field's ``VectorMetric``; nil if the query has no vector.
    public let distance: Double?
  }

  let hits: [Hit]
  /// The number of all records that match a text, also beyond these; nil if the query has a vector.
  public let total: Int?

  /// The records without their ranks.
  public var records: [Value] { hits.map(\.record) }
  /// 0.
  public var startIndex: Int { 0 }
  /// The number of hits.
  public var endIndex: Int { hits.count }
  /// One hit. Traps if the position is out of range, like an array.
  public subscript(position: Int) -> Hit { hits[position] }
}

extension Reader {
  /// The best records of a search.
  ///
  /// - Throws: `invalidQuery`; `noIndex` if this node has not declared the collection; `loading` while its indexes are
  ///   being built.
  public borrowing func best<Value>(_ count: Int, of query: SearchQuery<Value>, skipping offset: Int = 0) throws
    -> SearchHits<Value>
  {
    let search: RankedSearch<Value> = try RankedSearch(query, count: count, offset: offset, in: self)
    let isInterrupted: () -> Bool = interruption
    let found: RankedSearch<Value>.Found = try search.find(in: self, WorkLimit { _ in isInterrupted() })
    try checkInterruption()
    noteHits(found.rows.count)
    return try search.hits(found)
  }
}

extension Writer {
  /// As in a `Reader`. It sees what the closure has written so far.
  public borrowing func best<Value>(_ count: Int, of query: SearchQuery<Value>, skipping offset: Int = 0) throws
    -> SearchHits<Value>
  {
    try reader.best(count, of: query, skipping: offset)
  }
}
