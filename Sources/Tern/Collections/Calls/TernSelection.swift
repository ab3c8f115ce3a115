internal import TernIndex

/// A query of ``TernRecords``. Nothing is read until a method of ``TernSelecting`` asks for a result.
///
/// A query reads a snapshot, so it delays no other call. It never gets a partial answer: while the node builds the
/// indexes, it waits. A `for await` loop gets all matches of one moment, without holding them in memory.
public struct TernSelection<Value: Record>: TernSelecting, AsyncSequence {
  @usableFromInline let collection: TernRecords<Value>
  /// This selection as a ``RecordQuery``, which the `db` of a closure or of a snapshot can run.
  public let query: RecordQuery<Value>

  /// Inlinable, because the caller knows the record's type, and so copies the parts without loading generic metadata.
  @inlinable
  init(collection: TernRecords<Value>, query: RecordQuery<Value>) {
    self.collection = collection
    self.query = query
  }

  /// This selection itself, as ``TernSelecting`` requires.
  @inlinable
  public var selection: TernSelection { self }

  /// Returns a narrower selection, with the records that also meet `condition`.
  @inlinable
  public func `where`(_ condition: RecordCondition<Value>) -> TernSelection {
    TernSelection(collection: collection, query: query.where(condition))
  }

  /// Begins a loop over the matches: see ``RecordStream``.
  public func makeAsyncIterator() -> RecordStream<Value>.AsyncIterator { stream().makeAsyncIterator() }

  /// Returns a subquery for the values of a field in the matching records, to pass to `oneOf` or `containsAny`. See
  /// ``Subquery``.
  public func select<Field: Indexable>(_ field: KeyPath<Value, Field>) -> Subquery<Field> { query.select(field) }

  /// Returns a subquery for the elements of an array or set field in the matching records, to pass to `oneOf` or
  /// `containsAny`.
  @_disfavoredOverload
  public func select<Elements: IndexField & Sequence>(_ field: KeyPath<Value, Elements>) -> Subquery<Elements.Element>
  where Elements.Element: Indexable {
    query.select(field)
  }

  // MARK: reads

  /// The body of `page(_:after:)`. A small page is read from a settled snapshot, without another asynchronous call.
  @usableFromInline
  func readPage(
    _ size: Int, after cursor: RecordCursor?, _ fileID: StaticString, _ line: UInt
  ) async throws -> RecordPage<Value> {
    let search: RecordSearch<Value> = try RecordSearch(query, collection.schema)
    if size <= RecordSearch<Value>.lockedBudget, let snapshot: RecordSnapshot = collection.settledSnapshot {
      let callSite: CallSiteHandle? = collection.callSite(.query, fileID, line)
      let began: Int = CallSiteHandle.now
      let page: RecordPage<Value>? = try snapshot.search(collection.schema) { view in
        guard let page: RecordPage<Value> = try search.pageInPlace(size, after: cursor, in: view) else { return nil }
        search.charge(callSite, in: view)
        return page
      }
      if let page {
        callSite?.add(1, to: .calls)
        callSite?.noteRun(nanoseconds: CallSiteHandle.now &- began)
        return page
      }
    }
    return try await collection.withStore(meter: collection.meter(.query, fileID, line)) {
      try await $0.page(of: search, size, after: cursor, collection.consistency)
    }
  }

  // MARK: writes

  /// Removes the matching records in one transaction, and returns their number. It holds this node's lock while it
  /// reads them. On a Redis Cluster, each record has its own transaction. For many records, use
  /// ``TernSelecting/deleteInBatches(migration:progress:fileID:line:)``.
  ///
  /// - Throws: the errors of a query and of a transaction; ``TernError/Code/reference``.
  @discardableResult
  public nonisolated(nonsending) func delete(fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int {
    try await collection.withStore { try await $0.delete(query, at: CallSite(fileID, line)) }
  }

  /// Changes the matching records in one transaction, and returns their number. It holds this node's lock while it
  /// reads them. On a Redis Cluster, each record has its own transaction. For many records, use
  /// ``TernSelecting/updateInBatches(migration:progress:fileID:line:_:)``.
  ///
  /// - Parameter change: may be called several times for a record, so it must have no side effects.
  /// - Throws: errors of `change`; the errors of a query and of a transaction.
  @discardableResult
  public nonisolated(nonsending) func update(
    fileID: StaticString = #fileID, line: UInt = #line, _ change: (inout Value) throws -> Void
  ) async throws -> Int {
    try await collection.withStore { try await $0.update(query, at: CallSite(fileID, line), change) }
  }

  // MARK: plans

  /// Returns the plan by which the query would find its records now.
  ///
  /// - Parameter limit: the size of the page to plan for, or nil for all records.
  /// - Throws: the errors of a query; ``TernError/Code/noIndex`` on a Redis Cluster.
  public func explain(limit: Int? = nil) async throws -> RecordQueryPlan {
    let search: RecordSearch<Value> = try RecordSearch(query, collection.schema)
    collection.obstacles?.note("explain()", of: Value.collectionName, advice: "remove the call")
    return try await collection.diagnose { try search.explain(limit: limit ?? .max, in: $0) }
  }

  /// Returns the plan by which a sum, a count by group or `distinct` would find the values of `field` now.
  public nonisolated(nonsending) func explain(
    selecting field: KeyPath<Value, some IndexField>
  ) async throws -> RecordQueryPlan {
    let search: RecordSearch<Value> = try RecordSearch(query.unordered, collection.schema)
    collection.obstacles?.note("explain()", of: Value.collectionName, advice: "remove the call")
    return try await collection.diagnose { db in
      try search.explain(limit: .max, selecting: RecordField(field), in: db)
    }
  }
}
