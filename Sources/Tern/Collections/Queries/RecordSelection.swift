internal import TernIndex

/// A query of a ``RecordCollection``. Nothing is read until one of its methods asks for a result.
///
/// A query reads a snapshot, so it delays nobody else. It never gets a partial answer. While the node builds the
/// indexes, a query with a ``ReadConsistency`` waits, and one without may throw ``TernError/Code/loading``.
public struct RecordSelection<Value: Record>: Sendable {
  let collection: RecordCollection<Value>
  /// The same for a closure or a snapshot.
  public let query: RecordQuery<Value>

  /// The records that also meet this condition.
  public func `where`(_ condition: RecordCondition<Value>) -> RecordSelection {
    RecordSelection(collection: collection, query: query.where(condition))
  }

  /// See ``RecordQuery/order(by:_:)``.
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

  /// See ``RecordQuery/skippingUnreadable()``.
  public func skippingUnreadable() -> RecordSelection {
    RecordSelection(collection: collection, query: query.skippingUnreadable())
  }

  /// Up to `size` records of this instance's data. O(log n + size) if an index has the condition's fields, followed by
  /// the order's.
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

  /// Up to `size` records, as fresh as asked for.
  ///
  /// - Throws: as ``page(_:after:)``; ``TernError/Code/stale``.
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
      let place: CallSiteHandle? = collection.callSite(.query, fileID, line)
      let began: Int = CallSiteHandle.now
      let page: RecordPage<Value>? = try snapshot.search(collection.schema) { view in
        guard let page: RecordPage<Value> = try search.pageInPlace(size, after: cursor, in: view) else { return nil }
        search.charge(place, in: view)
        return page
      }
      if let page {
        place?.add(1, to: .calls)
        place?.noteRun(nanoseconds: CallSiteHandle.now &- began)
        return page
      }
    }
    return try await collection.withStore(meter: collection.meter(.query, fileID, line)) {
      try await $0.page(of: search, size, after: cursor, consistency)
    }
  }

  /// All matching records of this instance's data.
  ///
  /// - Throws: as ``page(_:after:)``.
  @_disfavoredOverload
  public func all() throws -> [Value] { try all(fileID: #fileID) }

  @_documentation(visibility: internal)
  public func all(fileID: StaticString = #fileID, line: UInt = #line) throws -> [Value] {
    try page(.max, fileID: fileID, line: line).records
  }

  /// All matching records, as fresh as asked for.
  ///
  /// - Throws: as ``page(_:after:_:)``.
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
  /// - Throws: as ``page(_:after:)``.
  @_disfavoredOverload
  public func first() throws -> Value? { try first(fileID: #fileID) }

  @_documentation(visibility: internal)
  public func first(fileID: StaticString = #fileID, line: UInt = #line) throws -> Value? {
    try page(1, fileID: fileID, line: line).first
  }

  /// The first matching record, as fresh as asked for.
  ///
  /// - Throws: as ``page(_:after:_:)``.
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
  /// - Throws: as ``page(_:after:)``.
  @_disfavoredOverload
  public func count() throws -> Int { try count(fileID: #fileID) }

  @_documentation(visibility: internal)
  public func count(fileID: StaticString = #fileID, line: UInt = #line) throws -> Int {
    collection.noteLocalRead(fileID, line)
    let search: RecordSearch<Value> = try RecordSearch(query, collection.schema)
    return try collection.run(search, as: .count, fileID, line) { try SearchRun($0, in: $1).count() }
  }

  /// The number of matching records, as fresh as asked for.
  ///
  /// - Throws: as ``page(_:after:_:)``.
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
  /// - Throws: as ``page(_:after:)`` and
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
  /// - Throws: as ``delete(fileID:line:)`` and ``RecordCollection/update(_:_:)``.
  @discardableResult
  public nonisolated(nonsending) func update(
    fileID: StaticString = #fileID, line: UInt = #line, _ change: (inout Value) throws -> Void
  )
    async throws -> Int
  {
    try await collection.withStore { try await $0.update(query, at: CallSite(fileID, line), change) }
  }

  /// ``delete(fileID:line:)`` as a function value.
  @discardableResult @_disfavoredOverload
  public nonisolated(nonsending) func delete() async throws -> Int { try await delete(fileID: #fileID) }

  /// ``update(fileID:line:_:)`` as a function value.
  @discardableResult @_disfavoredOverload
  public nonisolated(nonsending) func update(_ change: (inout Value) throws -> Void) async throws -> Int {
    try await update(fileID: #fileID, change)
  }

  /// How the query would find its records now.
  ///
  /// - Parameter limit: the size of the page; nil: all records.
  /// - Throws: as ``page(_:after:)``.
  public func explain(limit: Int? = nil) throws -> RecordQueryPlan {
    let search: RecordSearch<Value> = try RecordSearch(query, collection.schema)
    collection.obstacles?.note("explain()", of: Value.collectionName, advice: "remove the call")
    return try collection.diagnose { try search.explain(limit: limit ?? .max, in: $0) }
  }

  /// How a sum, a count by group or `distinct` would find the values of a field now.
  ///
  /// - Throws: as ``page(_:after:)``.
  public func explain(selecting field: KeyPath<Value, some IndexField>) throws -> RecordQueryPlan {
    let search: RecordSearch<Value> = try RecordSearch(query.unordered, collection.schema)
    collection.obstacles?.note("explain()", of: Value.collectionName, advice: "remove the call")
    return try collection.diagnose { try search.explain(limit: .max, selecting: RecordField(field), in: $0) }
  }

  /// The result, and again whenever it has changed: see ``LiveQuery``.
  ///
  /// - Parameter limit: only the first so many records; nil: all.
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
