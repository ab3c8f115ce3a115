public import Tern

extension TernRecords where Value: SearchableRecord {
  /// The records with the words of a text, by their BM25 scores. Nothing in the text is syntax. See
  /// ``SearchableRecord/search(_:in:matching:completesLastWord:typos:)``.
  public func search(
    _ text: String, in fields: [PartialKeyPath<Value>] = [], matching: WordMatching = .allWords,
    completesLastWord: Bool = false, typos: Int = 0
  ) -> TernSearchSelection<Value> {
    let base: SearchSelection<Value> = collection.search(
      text, in: fields, matching: matching, completesLastWord: completesLastWord, typos: typos)
    return TernSearchSelection(base: base, consistency: consistency)
  }

  /// The records that have a vector in this field, nearest first. See ``SearchableRecord/nearest(_:to:efRuntime:)``.
  public func nearest(
    _ field: KeyPath<Value, some SearchableVector>, to vector: [Float], efRuntime: Int? = nil
  ) -> TernSearchSelection<Value> {
    TernSearchSelection(base: collection.nearest(field, to: vector, efRuntime: efRuntime), consistency: consistency)
  }
}

/// A search of `TernRecords`. Nothing is read until ``best(_:skipping:fileID:line:)`` asks for the result.
///
/// It reads a snapshot, so it delays nobody else, and ends when its task is cancelled. It never gets a partial answer.
public struct TernSearchSelection<Value: SearchableRecord>: Sendable {
  fileprivate let base: SearchSelection<Value>
  fileprivate let consistency: ReadConsistency

  /// The same search for the `db` of a closure, or for a snapshot.
  public var query: SearchQuery<Value> { base.query }

  /// See ``SearchQuery/where(_:)``.
  public func `where`(_ condition: RecordCondition<Value>) -> TernSearchSelection {
    TernSearchSelection(base: base.where(condition), consistency: consistency)
  }

  /// See ``SearchQuery/skippingUnreadable()``.
  public func skippingUnreadable() -> TernSearchSelection {
    TernSearchSelection(base: base.skippingUnreadable(), consistency: consistency)
  }

  /// See ``SearchQuery/nearest(_:to:efRuntime:)``.
  public func nearest(
    _ field: KeyPath<Value, some SearchableVector>, to vector: [Float], efRuntime: Int? = nil
  ) -> TernSearchSelection {
    TernSearchSelection(base: base.nearest(field, to: vector, efRuntime: efRuntime), consistency: consistency)
  }

  /// Up to `count` records, the best first. Equally good ones have the same order on every instance.
  ///
  /// - Parameter offset: the number of better ones to leave out.
  /// - Throws: as a query of records.
  public func best(
    _ count: Int, skipping offset: Int = 0, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> SearchHits<Value> {
    try await base.best(count, skipping: offset, consistency, fileID: fileID, line: line)
  }
}
