internal import TernIndex

/// A query of ``TernRecords``. Nothing is read until a method of ``TernSelecting`` asks for a result.
///
/// A query reads a snapshot, so it delays no other call. It never gets a partial answer: while the node builds the
/// indexes, it waits. A `for await` loop gets all matches of one moment, without holding them in memory.
public struct TernSelection<Value: Record>: TernSelecting, AsyncSequence {
  @usableFromInline let base: RecordSelection<Value>
  @usableFromInline let consistency: ReadConsistency

  @inlinable
  init(base: RecordSelection<Value>, consistency: ReadConsistency) {
    self.base = base
    self.consistency = consistency
  }

  /// This selection itself, as ``TernSelecting`` requires.
  @inlinable
  public var selection: TernSelection { self }

  /// This selection as a ``RecordQuery``, which the `db` of a closure or of a snapshot can run.
  public var query: RecordQuery<Value> { base.query }

  /// Returns a narrower selection, with the records that also meet `condition`.
  @inlinable
  public func `where`(_ condition: RecordCondition<Value>) -> TernSelection {
    TernSelection(base: base.where(condition), consistency: consistency)
  }

  /// Begins a loop over the matches: see ``RecordStream``.
  public func makeAsyncIterator() -> RecordStream<Value>.AsyncIterator { stream().makeAsyncIterator() }

  /// Returns a subquery for the values of a field in the matching records, to pass to `oneOf` or `containsAny`. See
  /// ``Subquery``.
  public func select<Field: Indexable>(_ field: KeyPath<Value, Field>) -> Subquery<Field> { base.select(field) }

  /// Returns a subquery for the elements of an array or set field in the matching records, to pass to `oneOf` or
  /// `containsAny`.
  @_disfavoredOverload
  public func select<Elements: IndexField & Sequence>(_ field: KeyPath<Value, Elements>) -> Subquery<Elements.Element>
  where Elements.Element: Indexable {
    base.select(field)
  }

  // MARK: writes

  /// Removes the matching records in one transaction, and returns their number. On a Redis Cluster, each record has its
  /// own transaction. For many records, use ``TernSelecting/deleteInBatches(migration:progress:fileID:line:)``.
  ///
  /// - Throws: the errors of a query and of a transaction; ``TernError/Code/reference``.
  @discardableResult
  public nonisolated(nonsending) func delete(fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int {
    try await base.delete(fileID: fileID, line: line)
  }

  /// Changes the matching records in one transaction, and returns their number. On a Redis Cluster, each record has its
  /// own transaction. For many records, use ``TernSelecting/updateInBatches(migration:progress:fileID:line:_:)``.
  ///
  /// - Parameter change: may be called several times for a record, so it must have no side effects.
  /// - Throws: errors of `change`; the errors of a query and of a transaction.
  @discardableResult
  public nonisolated(nonsending) func update(
    fileID: StaticString = #fileID, line: UInt = #line, _ change: (inout Value) throws -> Void
  ) async throws -> Int {
    try await base.update(fileID: fileID, line: line, change)
  }

  // MARK: plans

  /// Returns the plan by which the query would find its records now.
  ///
  /// - Parameter limit: the size of the page to plan for, or nil for all records.
  /// - Throws: the errors of a query; ``TernError/Code/noIndex`` on a Redis Cluster.
  public func explain(limit: Int? = nil) async throws -> RecordQueryPlan {
    let search: RecordSearch<Value> = try RecordSearch(query, base.collection.schema)
    base.collection.obstacles?.note("explain()", of: Value.collectionName, advice: "remove the call")
    return try await base.collection.diagnose(consistency) { try search.explain(limit: limit ?? .max, in: $0) }
  }

  /// Returns the plan by which a sum, a count by group or `distinct` would find the values of `field` now.
  public nonisolated(nonsending) func explain(
    selecting field: KeyPath<Value, some IndexField>
  ) async throws -> RecordQueryPlan {
    let search: RecordSearch<Value> = try RecordSearch(query.unordered, base.collection.schema)
    base.collection.obstacles?.note("explain()", of: Value.collectionName, advice: "remove the call")
    return try await base.collection.diagnose(consistency) { db in
      try search.explain(limit: .max, selecting: RecordField(field), in: db)
    }
  }
}
