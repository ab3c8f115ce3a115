public import Tern

extension TernRecords where Value: SearchableRecord {
  /// Returns a search for the records that contain the words of `text`, ranked by their BM25 scores. The text is never
  /// parsed as query syntax. ``SearchableRecord/search(_:in:matching:completesLastWord:typos:)`` describes the
  /// parameters.
  public func search(
    _ text: String, in fields: [PartialKeyPath<Value>] = [], matching: WordMatching = .allWords,
    completesLastWord: Bool = false, typos: Int = 0
  ) -> TernSearchSelection<Value> {
    let query: SearchQuery<Value> = Value.search(
      text, in: fields, matching: matching, completesLastWord: completesLastWord, typos: typos)
    return TernSearchSelection(collection: self, query: query)
  }

  /// Returns a search for the records that have a vector in `field`, ranked by their distance from `vector`, nearest
  /// first. See ``SearchableRecord/nearest(_:to:efRuntime:)``.
  public func nearest(
    _ field: KeyPath<Value, some SearchableVector>, to vector: [Float], efRuntime: Int? = nil
  ) -> TernSearchSelection<Value> {
    TernSearchSelection(collection: self, query: Value.nearest(field, to: vector, efRuntime: efRuntime))
  }
}

/// A search of `TernRecords`. Nothing is read until ``best(_:skipping:fileID:line:)`` asks for the result.
///
/// The search reads a snapshot, so it does not block other calls, and it ends when its task is cancelled. It never
/// returns a partial result.
public struct TernSearchSelection<Value: SearchableRecord>: Sendable {
  fileprivate let collection: TernRecords<Value>
  /// This search as a query that you can run with the `db` of a closure, or on a snapshot.
  public let query: SearchQuery<Value>

  /// Narrows the search to the records that also meet `condition`. The condition is applied before the best records are
  /// chosen. Declare an index for the condition: without an index, every record that the search considers must be
  /// decoded.
  public func `where`(_ condition: RecordCondition<Value>) -> TernSearchSelection {
    TernSearchSelection(collection: collection, query: query.where(condition))
  }

  /// Returns a search that leaves out the records that this instance cannot read, instead of throwing an error.
  public func skippingUnreadable() -> TernSearchSelection {
    TernSearchSelection(collection: collection, query: query.skippingUnreadable())
  }

  /// Returns a search that ranks this search's records by the distance of their `field` from `vector`, nearest first.
  /// See ``SearchQuery/nearest(_:to:efRuntime:)``.
  public func nearest(
    _ field: KeyPath<Value, some SearchableVector>, to vector: [Float], efRuntime: Int? = nil
  ) -> TernSearchSelection {
    TernSearchSelection(collection: collection, query: query.nearest(field, to: vector, efRuntime: efRuntime))
  }

  /// Runs the search, and returns up to `count` records, best first. Records that rank equally have the same order on
  /// every instance.
  ///
  /// - Parameter offset: the number of best records to skip.
  /// - Throws: the errors of any query of records, such as `invalidQuery`, or `notConvertible` for an unreadable
  ///   record.
  public func best(
    _ count: Int, skipping offset: Int = 0, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> SearchHits<Value> {
    let meter: CallMeter? = collection.meter(.search, fileID, line)
    defer { withExtendedLifetime(collection) { meter?.end() } }
    return try await collection.host.query(collection.consistency) { db in
      try meter.run(in: db) { try $0.best(count, of: query, skipping: offset) }
    }
  }
}
