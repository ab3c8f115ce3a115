public import Tern

extension RecordCollection where Value: SearchableRecord {
  /// Returns a search for the records that contain the words of `text`, ranked by their BM25 scores. The text is never
  /// parsed as query syntax. ``SearchableRecord/search(_:in:matching:completesLastWord:typos:)`` describes the
  /// parameters.
  public func search(
    _ text: String, in fields: [PartialKeyPath<Value>] = [], matching: WordMatching = .allWords,
    completesLastWord: Bool = false,
    typos: Int = 0
  ) -> SearchSelection<Value> {
    SearchSelection(
      collection: self,
      query: Value.search(text, in: fields, matching: matching, completesLastWord: completesLastWord, typos: typos))
  }

  /// Returns a search for the records that have a vector in `field`, ranked by their distance from `vector`, nearest
  /// first. See ``SearchableRecord/nearest(_:to:efRuntime:)``.
  public func nearest(_ field: KeyPath<Value, some SearchableVector>, to vector: [Float], efRuntime: Int? = nil)
    -> SearchSelection<Value>
  {
    SearchSelection(collection: self, query: Value.nearest(field, to: vector, efRuntime: efRuntime))
  }
}

/// A search of a collection. Nothing is read until `best` asks for the result.
///
/// The search reads a snapshot, so it does not block other calls. If you pass a `ReadConsistency` to `best`, cancelling
/// the task ends the search. Like a `RecordSelection`, a search never returns a partial result.
public struct SearchSelection<Value: SearchableRecord>: Sendable {
  fileprivate let collection: RecordCollection<Value>
  /// This search as a query that you can run with the `db` of a closure, or on a snapshot.
  public let query: SearchQuery<Value>

  /// Narrows the search to the records that also meet `condition`. See ``SearchQuery/where(_:)``.
  public func `where`(_ condition: RecordCondition<Value>) -> SearchSelection {
    SearchSelection(collection: collection, query: query.where(condition))
  }

  /// Returns a search that leaves out the records that this instance cannot read, instead of throwing an error.
  public func skippingUnreadable() -> SearchSelection {
    SearchSelection(collection: collection, query: query.skippingUnreadable())
  }

  /// Returns a search that ranks this search's records by the distance of their `field` from `vector`, nearest first.
  /// See ``SearchQuery/nearest(_:to:efRuntime:)``.
  public func nearest(_ field: KeyPath<Value, some SearchableVector>, to vector: [Float], efRuntime: Int? = nil)
    -> SearchSelection
  {
    SearchSelection(collection: collection, query: query.nearest(field, to: vector, efRuntime: efRuntime))
  }

  /// Runs the search on this instance's data, and returns up to `count` records, best first. Records that rank equally
  /// have the same order on every instance.
  ///
  /// - Parameter offset: the number of best records to skip.
  /// - Throws: the errors of `RecordSelection.page`, such as `invalidQuery`, or `notConvertible` for an unreadable
  ///   record.
  @_disfavoredOverload
  public func best(_ count: Int, skipping offset: Int = 0) throws -> SearchHits<Value> {
    try best(count, skipping: offset, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func best(_ count: Int, skipping offset: Int = 0, fileID: StaticString = #fileID, line: UInt = #line) throws
    -> SearchHits<Value>
  {
    try collection.query(.search, fileID, line) { try $0.best(count, of: query, skipping: offset) }
  }

  /// Runs the search on data that are as fresh as `consistency` requires, and returns up to `count` records, best
  /// first.
  ///
  /// - Throws: the errors of ``best(_:skipping:)``; `stale` if this instance's data do not become fresh enough in time.
  @_disfavoredOverload
  public func best(_ count: Int, skipping offset: Int = 0, _ consistency: ReadConsistency) async throws -> SearchHits<
    Value
  > {
    try await best(count, skipping: offset, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func best(
    _ count: Int, skipping offset: Int = 0, _ consistency: ReadConsistency, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> SearchHits<Value> {
    let meter: CallMeter? = collection.meter(.search, fileID, line)
    defer { withExtendedLifetime(collection) { meter?.end() } }
    return try await collection.host.query(consistency) { db in
      try meter.run(in: db) { try $0.best(count, of: query, skipping: offset) }
    }
  }
}
