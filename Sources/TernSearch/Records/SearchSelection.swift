public import Tern

extension RecordCollection where Value: SearchableRecord {
  /// The records with the words of a text, by their BM25 scores. Nothing in the text is syntax. See
  /// ``SearchableRecord/search(_:in:matching:completesLastWord:typos:)``.
  public func search(
    _ text: String, in fields: [PartialKeyPath<Value>] = [], matching: WordMatching = .allWords,
    completesLastWord: Bool = false,
    typos: Int = 0
  ) -> SearchSelection<Value> {
    SearchSelection(
      collection: self,
      query: Value.search(text, in: fields, matching: matching, completesLastWord: completesLastWord, typos: typos))
  }

  /// The records that have a vector in this field, nearest first. See ``SearchableRecord/nearest(_:to:efRuntime:)``.
  public func nearest(_ field: KeyPath<Value, some SearchableVector>, to vector: [Float], efRuntime: Int? = nil)
    -> SearchSelection<Value>
  {
    SearchSelection(collection: self, query: Value.nearest(field, to: vector, efRuntime: efRuntime))
  }
}

/// A search of a collection. Nothing is read until `best` asks for the result.
///
/// It reads a snapshot, so it delays nobody else. With a `ReadConsistency`, it ends when its task is cancelled. Like a
/// `RecordSelection`, it never gets a partial answer.
public struct SearchSelection<Value: SearchableRecord>: Sendable {
  fileprivate let collection: RecordCollection<Value>
  /// The same for a closure or a snapshot.
  public let query: SearchQuery<Value>

  /// See ``SearchQuery/where(_:)``.
  public func `where`(_ condition: RecordCondition<Value>) -> SearchSelection {
    SearchSelection(collection: collection, query: query.where(condition))
  }

  /// See ``SearchQuery/skippingUnreadable()``.
  public func skippingUnreadable() -> SearchSelection {
    SearchSelection(collection: collection, query: query.skippingUnreadable())
  }

  /// See ``SearchQuery/nearest(_:to:efRuntime:)``.
  public func nearest(_ field: KeyPath<Value, some SearchableVector>, to vector: [Float], efRuntime: Int? = nil)
    -> SearchSelection
  {
    SearchSelection(collection: collection, query: query.nearest(field, to: vector, efRuntime: efRuntime))
  }

  /// Up to `count` records of this instance's data, the best first. Equally good ones have the same order on every
  /// instance.
  ///
  /// - Parameter offset: the number of better ones to leave out.
  /// - Throws: as `RecordSelection.page`.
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

  /// Up to `count` records, as fresh as asked for.
  ///
  /// - Throws: as ``best(_:skipping:)``; `stale`.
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
