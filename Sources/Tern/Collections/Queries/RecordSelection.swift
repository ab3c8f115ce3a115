internal import TernIndex

/// A query of a ``RecordCollection``. Nothing is read until one of its methods asks for a result.
///
/// A query reads a snapshot, so it delays no other call. It never gets a partial answer. While the node builds the
/// indexes, a query with a ``ReadConsistency`` waits, and one without may throw ``TernError/Code/loading``.
public struct RecordSelection<Value: Record>: Sendable {
  let collection: RecordCollection<Value>
  /// This selection as a ``RecordQuery``, which the `db` of a closure or of a snapshot can run.
  public let query: RecordQuery<Value>

  /// Returns a narrower selection, with the records that also meet `condition`.
  public func `where`(_ condition: RecordCondition<Value>) -> RecordSelection {
    RecordSelection(collection: collection, query: query.where(condition))
  }

  /// Returns this selection sorted by a field, after the fields of earlier calls. See ``RecordQuery/order(by:_:)``.
  @inlinable
  public func order(by field: KeyPath<Value, some Indexable>, _ direction: RecordOrder = .ascending) -> RecordSelection
  {
    // The caller knows the type, and so makes the copy without looking it up.
    var sorted: RecordQuery<Value> = query
    sorted.addOrder(by: field, direction)
    return replacingQuery(with: sorted)
  }

  @usableFromInline
  func replacingQuery(with other: consuming RecordQuery<Value>) -> RecordSelection {
    RecordSelection(collection: collection, query: other)
  }

  /// Returns a selection that leaves out the records that this instance cannot read, instead of throwing an error. See
  /// ``RecordQuery/skippingUnreadable()``.
  public func skippingUnreadable() -> RecordSelection {
    RecordSelection(collection: collection, query: query.skippingUnreadable())
  }

  /// Returns up to `size` matching records in this instance's data. O(log n + size) if an index has the condition's
  /// fields, followed by the sorted fields.
  ///
  /// - Parameter cursor: the ``RecordPage/next`` of the previous page.
  /// - Throws: ``TernError/Code/notConvertible`` or ``TernError/Code/newerVersion`` if this instance cannot read a
  ///   record of the collection; ``TernError/Code/loading``; ``TernError/Code/invalidQuery``;
  ///   ``TernError/Code/noIndex`` on a Redis Cluster; the errors of `Node.read`.
  @_disfavoredOverload
  public func page(_ size: Int, after cursor: RecordCursor? = nil) throws -> RecordPage<Value> {
    try page(size, after: cursor, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func page(_ size: Int, after cursor: RecordCursor? = nil, fileID: StaticString = #fileID, line: UInt = #line)
    throws -> RecordPage<
      Value
    >
  {
    collection.noteLocalRead(fileID, line)
    let search: RecordSearch<Value> = try RecordSearch(query, collection.schema)
    return try collection.run(search, as: .query, fileID, line) { try $0.page(size, after: cursor, in: $1) }
  }

  /// Returns up to `size` matching records, starting after `cursor`. The result is as fresh as `consistency` requires.
  ///
  /// - Throws: the errors of ``page(_:after:)``; ``TernError/Code/stale``.
  @_disfavoredOverload
  public func page(_ size: Int, after cursor: RecordCursor? = nil, _ consistency: ReadConsistency) async throws
    -> RecordPage<Value>
  {
    try await page(size, after: cursor, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func page(
    _ size: Int, after cursor: RecordCursor? = nil, _ consistency: ReadConsistency, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> RecordPage<Value> {
    let search: RecordSearch<Value> = try RecordSearch(query, collection.schema)
    if size <= RecordSearch<Value>.lockedBudget, let snapshot: RecordSnapshot = collection.settled(consistency) {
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
      try await $0.page(of: search, size, after: cursor, consistency)
    }
  }

  /// All matching records of this instance's data.
  ///
  /// - Throws: the errors of ``page(_:after:)``.
  @_disfavoredOverload
  public func all() throws -> [Value] { try all(fileID: #fileID) }

  @_documentation(visibility: internal)
  public func all(fileID: StaticString = #fileID, line: UInt = #line) throws -> [Value] {
    try page(.max, fileID: fileID, line: line).records
  }

  /// Returns all matching records. The result is as fresh as `consistency` requires.
  ///
  /// - Throws: the errors of ``page(_:after:_:)``.
  @_disfavoredOverload
  public func all(_ consistency: ReadConsistency) async throws -> [Value] {
    try await all(consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func all(_ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> [Value]
  {
    try await page(.max, consistency, fileID: fileID, line: line).records
  }

  /// The first matching record of this instance's data; nil if there is none.
  ///
  /// - Throws: the errors of ``page(_:after:)``.
  @_disfavoredOverload
  public func first() throws -> Value? { try first(fileID: #fileID) }

  @_documentation(visibility: internal)
  public func first(fileID: StaticString = #fileID, line: UInt = #line) throws -> Value? {
    try page(1, fileID: fileID, line: line).first
  }

  /// Returns the first matching record, or nil if there is none. The result is as fresh as `consistency` requires.
  ///
  /// - Throws: the errors of ``page(_:after:_:)``.
  @_disfavoredOverload
  public func first(_ consistency: ReadConsistency) async throws -> Value? {
    try await first(consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func first(_ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> Value?
  {
    try await page(1, consistency, fileID: fileID, line: line).first
  }

  /// The number of matching records in this instance's data. O(log n) if one index serves the whole condition.
  ///
  /// - Throws: the errors of ``page(_:after:)``.
  @_disfavoredOverload
  public func count() throws -> Int { try count(fileID: #fileID) }

  @_documentation(visibility: internal)
  public func count(fileID: StaticString = #fileID, line: UInt = #line) throws -> Int {
    collection.noteLocalRead(fileID, line)
    let search: RecordSearch<Value> = try RecordSearch(query, collection.schema)
    return try collection.run(search, as: .count, fileID, line) { try SearchRun($0, in: $1).count() }
  }

  /// Returns the number of matching records. The result is as fresh as `consistency` requires.
  ///
  /// - Throws: the errors of ``page(_:after:_:)``.
  @_disfavoredOverload
  public func count(_ consistency: ReadConsistency) async throws -> Int {
    try await count(consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func count(_ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line) async throws
    -> Int
  {
    let search: RecordSearch<Value> = try RecordSearch(query, collection.schema)
    return try await collection.withStore(meter: collection.meter(.count, fileID, line)) {
      try await $0.count(search, consistency)
    }
  }

  /// Removes the matching records in one transaction, and returns their number. It holds this node's lock while it
  /// reads them. On a Redis Cluster, each record has its own transaction. For many records, use
  /// ``RecordSelecting/deleteInBatches(migration:progress:fileID:line:)``.
  ///
  /// - Throws: the errors of ``page(_:after:)`` and
  ///   ``KeyspaceTransacting/transaction(database:within:durability:fileID:line:_:)``; ``TernError/Code/reference``.
  @discardableResult
  public nonisolated(nonsending) func delete(fileID: StaticString = #fileID, line: UInt = #line) async throws -> Int {
    try await collection.withStore { try await $0.delete(query, at: CallSite(fileID, line)) }
  }

  /// Changes the matching records in one transaction, and returns their number. It holds this node's lock meanwhile. On
  /// a Redis Cluster, each record has its own transaction. For many records, use
  /// ``RecordSelecting/updateInBatches(migration:progress:fileID:line:_:)``.
  ///
  /// - Parameter change: may be called several times for a record, so it must have no side effects.
  /// - Throws: the errors of ``delete(fileID:line:)`` and ``RecordCollection/update(_:_:)``.
  @discardableResult
  public nonisolated(nonsending) func update(
    fileID: StaticString = #fileID, line: UInt = #line, _ change: (inout Value) throws -> Void
  )
    async throws -> Int
  {
    try await collection.withStore { try await $0.update(query, at: CallSite(fileID, line), change) }
  }

  /// Removes the matching records in one transaction, and returns their number. This overload of
  /// ``delete(fileID:line:)`` can be used as a function value.
  @discardableResult @_disfavoredOverload
  public nonisolated(nonsending) func delete() async throws -> Int { try await delete(fileID: #fileID) }

  /// Changes the matching records in one transaction, and returns their number. This overload of
  /// ``update(fileID:line:_:)`` can be used as a function value.
  @discardableResult @_disfavoredOverload
  public nonisolated(nonsending) func update(_ change: (inout Value) throws -> Void) async throws -> Int {
    try await update(fileID: #fileID, change)
  }

  /// Returns the plan by which the query would find its records now.
  ///
  /// - Parameter limit: the size of the page to plan for, or nil for all records.
  /// - Throws: the errors of ``page(_:after:)``.
  public func explain(limit: Int? = nil) throws -> RecordQueryPlan {
    let search: RecordSearch<Value> = try RecordSearch(query, collection.schema)
    collection.obstacles?.note("explain()", of: Value.collectionName, advice: "remove the call")
    return try collection.diagnose { try search.explain(limit: limit ?? .max, in: $0) }
  }

  /// Returns the plan by which a sum, a count by group or `distinct` would find the values of `field` now.
  ///
  /// - Throws: the errors of ``page(_:after:)``.
  public func explain(selecting field: KeyPath<Value, some IndexField>) throws -> RecordQueryPlan {
    let search: RecordSearch<Value> = try RecordSearch(query.unordered, collection.schema)
    collection.obstacles?.note("explain()", of: Value.collectionName, advice: "remove the call")
    return try collection.diagnose { try search.explain(limit: .max, selecting: RecordField(field), in: $0) }
  }

  /// Returns a sequence that delivers the query's result, and delivers it again whenever it has changed. See
  /// ``LiveQuery``.
  ///
  /// - Parameter limit: the number of records to observe from the start of the result, or nil for all records.
  @_disfavoredOverload
  public func observe(limit: Int? = nil) -> LiveQuery<Value> { observe(limit: limit, fileID: #fileID) }

  @_documentation(visibility: internal)
  public func observe<Called>(
    limit: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line, called: Called.Type = Void.self
  )
    -> LiveQuery<Value>
  {
    LiveQuery(selection: self, limit: limit ?? .max, site: CallSite(fileID, line))
  }
}
