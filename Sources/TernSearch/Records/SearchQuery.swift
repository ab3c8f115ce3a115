public import Tern
internal import TernQueryLanguage

/// A search by words or by a vector, for use in the closures of `read` and `write`, on snapshots and in custom
/// commands: `db.best(10, of: Article.search("tern"))`. Elsewhere, call `search` or `nearest` on the collection.
public struct SearchQuery<Value: SearchableRecord>: @unchecked Sendable {
  /// Without fields, all are searched. Key paths are immutable.
  var text: (search: TextSearch, fields: [AnyKeyPath])?
  var nearest: (field: AnyKeyPath, vector: [Float], efRuntime: Int?)?
  var condition: RecordCondition<Value>?
  var skipsUnreadable: Bool = false

  /// Narrows the search to the records that also meet a condition. The condition is applied before the best records are
  /// chosen. Declare an index for the condition: without an index, every record that the search considers must be
  /// decoded.
  public func `where`(_ other: RecordCondition<Value>) -> SearchQuery {
    SearchQuery(
      text: text, nearest: nearest, condition: condition.map { $0 && other } ?? other, skipsUnreadable: skipsUnreadable)
  }

  /// Returns a search that leaves out the records that this instance cannot read, instead of throwing an error.
  public func skippingUnreadable() -> SearchQuery {
    SearchQuery(text: text, nearest: nearest, condition: condition, skipsUnreadable: true)
  }

  /// Returns a search that ranks this search's records by the distance of their `field` from `vector`, nearest first.
  /// See ``SearchableRecord/nearest(_:to:efRuntime:)``.
  public func nearest(_ field: KeyPath<Value, some SearchableVector>, to vector: [Float], efRuntime: Int? = nil)
    -> SearchQuery
  {
    SearchQuery(text: text, nearest: (field, vector, efRuntime), condition: condition, skipsUnreadable: skipsUnreadable)
  }
}

extension SearchableRecord {
  /// Returns a search for the records that contain the words of `text`, ranked by their BM25 scores. The text is never
  /// parsed as query syntax, so it can come straight from a user. A text without words finds nothing.
  ///
  /// - Parameters:
  ///   - text: the words to find; at most 4096 bytes and 128 different words.
  ///   - fields: the text fields to search; by default all of them.
  ///   - completesLastWord: if true, the last word also matches as a prefix, for searching while the user types.
  ///   - typos: the number of characters, from 0 to 3, in which a matching word may differ. At most one typo is allowed
  ///     for every four characters of a word. A search with typos reads all words of the index.
  public static func search(
    _ text: String, in fields: [PartialKeyPath<Self>] = [], matching: WordMatching = .allWords,
    completesLastWord: Bool = false,
    typos: Int = 0
  ) -> SearchQuery<Self> {
    SearchQuery(
      text: (TextSearch(text: text, matching: matching, completesLastWord: completesLastWord, typos: typos), fields))
  }

  /// Returns a search for the records that have a vector in `field`, ranked by their distance from `vector`, nearest
  /// first.
  ///
  /// - Parameter efRuntime: the number of candidates that this query considers. It overrides the value given to
  ///   ``VectorAlgorithm/hnsw(m:efConstruction:efRuntime:)``.
  public static func nearest(_ field: KeyPath<Self, some SearchableVector>, to vector: [Float], efRuntime: Int? = nil)
    -> SearchQuery<Self>
  {
    SearchQuery().nearest(field, to: vector, efRuntime: efRuntime)
  }
}

/// The best records that a search found, with the best match first.
public struct SearchHits<Value: SearchableRecord>: RandomAccessCollection, Sendable {
  /// A record that a search found, with its text score and its vector distance.
  public struct Hit: Sendable {
    /// The record that matched.
    public let record: Value
    /// How well the record's words match the search text, where higher is better; 0 if the query has no text. Scores
    /// are comparable only within one query.
    public let score: Double
    /// The distance between the record's vector and the query's vector, measured by the field's ``VectorMetric``; `nil`
    /// if the query has no vector.
    public let distance: Double?
  }

  let hits: [Hit]
  /// The total number of records that match the search text, including matches that were not returned; `nil` if the
  /// query has a vector.
  public let total: Int?

  /// The records of the hits, in order, without their scores and distances.
  public var records: [Value] { hits.map(\.record) }
  /// The position of the first hit, which is always 0.
  public var startIndex: Int { 0 }
  /// The position after the last hit, which equals the number of hits.
  public var endIndex: Int { hits.count }
  /// The hit at `position`. Like an array, this traps if the position is out of range.
  public subscript(position: Int) -> Hit { hits[position] }
}

extension Reader {
  /// Runs a search, and returns up to `count` records, best first, after skipping the `offset` best records.
  ///
  /// - Throws: `invalidQuery` if the search is invalid; `noIndex` if this node has not declared the collection;
  ///   `loading` while the collection's indexes are being built.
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
  /// Runs a search, and returns up to `count` records, best first, after skipping the `offset` best records. The search
  /// sees what the transaction has written so far.
  ///
  /// - Throws: `invalidQuery` if the search is invalid; `noIndex` if this node has not declared the collection;
  ///   `loading` while the collection's indexes are being built.
  public borrowing func best<Value>(_ count: Int, of query: SearchQuery<Value>, skipping offset: Int = 0) throws
    -> SearchHits<Value>
  {
    try reader.best(count, of: query, skipping: offset)
  }
}
