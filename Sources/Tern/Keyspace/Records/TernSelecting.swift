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
    return TernSelection(base: selection.base.order(by: field, direction), consistency: selection.consistency)
  }

  /// The records that this instance can read: see ``RecordQuery/skippingUnreadable()``.
  public func skippingUnreadable() -> TernSelection<Value> {
    TernSelection(base: selection.base.skippingUnreadable(), consistency: selection.consistency)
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
    let selection: TernSelection<Value> = selection
    return try await selection.base.page(size, after: cursor, selection.consistency, fileID: fileID, line: line)
  }

  /// Returns up to `size` matching records, each with its related records. All are read at one moment, except on a
  /// Redis Cluster, where the related records are read after the page.
  public func page<Related>(
    _ size: Int, after cursor: RecordCursor? = nil, including relation: RecordRelation<Value, Related>,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> RelatedPage<Value, Related> {
    try await selection.base.page(
      size, after: cursor, including: relation, selection.consistency, fileID: fileID, line: line)
  }

  /// Skips `offset` matching records, and returns up to `size` records with the number of all matches. O(log n + size)
  /// if one range of an index has the result in the query's order.
  public func page(
    _ size: Int, offset: Int, fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> OffsetPage<Value> {
    try await selection.base.page(size, offset: offset, selection.consistency, fileID: fileID, line: line)
  }

  /// Skips `offset` matching records, and returns up to `size` records, each with its related records. All are read at
  /// one moment, except on a Redis Cluster, where the related records are read after the page.
  public func page<Related>(
    _ size: Int, offset: Int, including relation: RecordRelation<Value, Related>, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> OffsetPage<(record: Value, related: Related)> {
    try await selection.base.page(
      size, offset: offset, including: relation, selection.consistency, fileID: fileID, line: line)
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
    selection.base.stream(selection.consistency, fileID: fileID, line: line)
  }

  /// Returns a sequence that delivers the query's result, and delivers it again whenever it has changed. The first
  /// result is as fresh as that of a query.
  ///
  /// - Parameter limit: the number of records to observe from the start of the result, or nil for all records.
  public func observe(limit: Int? = nil, fileID: StaticString = #fileID, line: UInt = #line) -> LiveQuery<Value> {
    var query: LiveQuery<Value> = selection.base.observe(limit: limit, fileID: fileID, line: line)
    query.firstConsistency = selection.consistency
    return query
  }

  /// Writes the matching records of one moment as lines of JSON, and returns their number: see <doc:ImportAndExport>.
  ///
  /// The export reads a snapshot in small pages. Until it ends, the node keeps the old version of everything that is
  /// overwritten, so do not let a slow client set its pace.
  ///
  /// - Parameter write: is called repeatedly, each time with one or more whole lines in UTF-8.
  @discardableResult
  public nonisolated(nonsending) func exportJSONLines(
    to write: nonisolated(nonsending) ([UInt8]) async throws -> Void
  ) async throws -> Int {
    try await selection.base.exportJSONLines(selection.consistency, to: write)
  }

  // MARK: changes in batches

  /// Changes the matching records in short transactions, and returns their number: see
  /// <doc:LargeChanges>. A record that matches from the start until the call reaches it is changed
  /// exactly once.
  ///
  /// The call visits the records by id, whatever the query's order, and checks the condition again for each record. So
  /// no record is changed twice, even if you change a field that the query uses. A record that is inserted or begins to
  /// match meanwhile may be left out.
  ///
  /// A batch ends after 256 records or 4 ms, and has at least one record. The call pauses between batches only while
  /// others are writing.
  ///
  /// - Parameters:
  ///   - migration: a name under which the progress is stored with each batch, so that a later call continues from the
  ///     stored progress.
  ///   - change: may be called several times for a record, so it must have no side effects.
  /// - Throws: errors of `change` and `progress`; the errors of a query and of a transaction. Earlier batches stay
  ///   committed.
  @discardableResult
  public nonisolated(nonsending) func updateInBatches(
    migration: String? = nil, progress: RecordProgress.Handler = { _ in }, fileID: StaticString = #fileID,
    line: UInt = #line, _ change: (inout Value) throws -> Void
  ) async throws -> Int {
    try await selection.base.updateInBatches(
      migration: migration, progress: progress, fileID: fileID, line: line, change)
  }

  /// Removes the matching records in short transactions, by the rules of
  /// ``updateInBatches(migration:progress:fileID:line:_:)``.
  ///
  /// A record that is inserted or begins to match meanwhile may be left out. A record's cascading deletions belong to
  /// its batch, however many they are. So if thousands of records refer to one record, delete them first.
  @discardableResult
  public nonisolated(nonsending) func deleteInBatches(
    migration: String? = nil, progress: RecordProgress.Handler = { _ in }, fileID: StaticString = #fileID,
    line: UInt = #line
  ) async throws -> Int {
    try await selection.base.deleteInBatches(migration: migration, progress: progress, fileID: fileID, line: line)
  }
}
