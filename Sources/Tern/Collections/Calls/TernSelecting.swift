internal import TernIndex

/// The queries of ``TernRecords`` and of a ``TernSelection``. See <doc:Queries>. Only this package adds conformances.
///
/// A query throws ``TernError/Code/notConvertible`` or ``TernError/Code/newerVersion`` if this instance cannot read a
/// record of the type, ``TernError/Code/invalidQuery`` for a bad size or cursor, and ``TernError/Code/stale`` if the
/// instance is not up to date at the time limit.
public protocol TernSelecting: Sendable {
  /// The type of the records.
  associatedtype Value: Record

  /// The selected records, as a query.
  var selection: TernSelection<Value> { get }

  /// Returns a narrower selection, with the records that also meet `condition`.
  func `where`(_ condition: RecordCondition<Value>) -> TernSelection<Value>
}

extension TernSelecting {
  /// The records, sorted by a field: see ``RecordQuery/order(by:_:)``.
  ///
  /// Records with equal values are sorted by their ids, in the direction of the last call. Without an order, records
  /// come in the order of the index that serves the condition.
  @inlinable
  public func order(
    by field: KeyPath<Value, some Indexable>, _ direction: RecordOrder = .ascending
  ) -> TernSelection<Value> {
    let selection: TernSelection<Value> = selection
    // The caller knows the record's type, and so copies the query without loading generic metadata.
    var sorted: RecordQuery<Value> = selection.query
    sorted.addOrder(by: field, direction)
    return TernSelection(collection: selection.collection, query: sorted)
  }

  /// The records that this instance can read: see ``RecordQuery/skippingUnreadable()``.
  public func skippingUnreadable() -> TernSelection<Value> {
    let selection: TernSelection<Value> = selection
    return TernSelection(collection: selection.collection, query: selection.query.skippingUnreadable())
  }

  // MARK: records

  /// Returns up to `size` matching records. O(log n + size) if an index has the condition's fields, followed by the
  /// sorted fields.
  ///
  /// - Parameter cursor: the ``RecordPage/next`` of the previous page.
  @inlinable @inline(__always)
  public func page(
    _ size: Int, after cursor: RecordCursor? = nil, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> RecordPage<Value> {
    try await selection.readPage(size, after: cursor, fileID, line)
  }

  /// Returns up to `size` matching records, each with its related records. All are read at one moment, except on a
  /// Redis Cluster, where the related records are read after the page.
  public func page<Related>(
    _ size: Int, after cursor: RecordCursor? = nil, including relation: RecordRelation<Value, Related>,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> RelatedPage<Value, Related> {
    let selection: TernSelection<Value> = selection
    let search: RecordSearch<Value> = try RecordSearch(selection.query, selection.collection.schema)
    let wanted = RecordAggregate(query: search, rows: .page(size: size, after: cursor)) {
      try $0.page(size, after: cursor, in: $1)
    } gather: {
      try search.page(size, of: try await $0.find(size, after: cursor))
    }
    let found: (page: RecordPage<Value>, related: [Related]) = try await selection.collection.withStore(
      meter: selection.collection.meter(.query, fileID, line)
    ) {
      try await $0.page(wanted, including: relation, selection.collection.consistency)
    }
    return RelatedPage(page: found.page, related: found.related)
  }

  /// Skips `offset` matching records, and returns up to `size` records with the number of all matches. O(log n + size)
  /// if one range of an index has the result in the query's order. A Redis Cluster counts first, and then sends all
  /// records up to the page's end.
  ///
  /// - Throws: ``TernError/Code/invalidQuery`` if `size` or `offset` is negative; the errors of a query.
  public func page(
    _ size: Int, offset: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> OffsetPage<Value> {
    try await aggregate(fileID, line, as: .query) { try $0.page(size, offset: offset) }
  }

  /// Skips `offset` matching records, and returns up to `size` records, each with its related records. All are read at
  /// one moment, except on a Redis Cluster, where the related records are read after the page.
  public func page<Related>(
    _ size: Int, offset: Int, including relation: RecordRelation<Value, Related>, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> OffsetPage<(record: Value, related: Related)> {
    let selection: TernSelection<Value> = selection
    let wanted: RecordAggregate<Value, OffsetPage<Value>> = try selection.query.page(size, offset: offset)
    let found: (page: OffsetPage<Value>, related: [Related]) = try await selection.collection.withStore(
      meter: selection.collection.meter(.query, fileID, line)
    ) {
      try await $0.page(wanted, including: relation, selection.collection.consistency)
    }
    return found.page.joined(with: found.related)
  }

  /// All matching records.
  public func all(fileID: StaticString = #fileID, line: UInt = #line) async throws -> [Value] {
    try await page(.max, fileID: fileID, line: line).records
  }

  /// The first matching record, or nil if there is none.
  public func first(fileID: StaticString = #fileID, line: UInt = #line) async throws -> Value? {
    try await page(1, fileID: fileID, line: line).first
  }

  /// Returns a sequence of the records that match at one moment, without holding them all in memory.
  public func stream(fileID: StaticString = #fileID, line: UInt = #line) -> RecordStream<Value> {
    RecordStream(selection: selection, site: CallSite(fileID, line))
  }

  /// Returns a sequence that delivers the query's result, and delivers it again whenever it has changed. The first
  /// result is as fresh as that of a query.
  ///
  /// - Parameter limit: the number of records to observe from the start of the result, or nil for all records.
  public func observe(limit: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line) -> LiveQuery<Value> {
    LiveQuery(selection: selection, limit: limit ?? .max, site: CallSite(fileID, line))
  }
}
