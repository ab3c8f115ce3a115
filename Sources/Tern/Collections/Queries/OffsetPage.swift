internal import TernIndex

/// A page of a query's result that is chosen by its offset, with the size of the whole result.
///
/// Records that are added or removed between two requests shift the later pages. A ``RecordCursor`` avoids that.
public struct OffsetPage<Element: Sendable>: RandomAccessCollection, Sendable {
  /// The records on this page, in the query's order.
  public let records: [Element]
  /// The number of all matching records.
  public let total: Int

  /// The position of the first record, which is always 0.
  public var startIndex: Int { 0 }
  /// The position after the last record, which equals the number of records on this page.
  public var endIndex: Int { records.count }
  /// The record at `position`. Traps if the position is out of range, like an array.
  public subscript(position: Int) -> Element { records[position] }
}

extension OffsetPage: Equatable where Element: Equatable {}
extension OffsetPage: Encodable where Element: Encodable {}
extension OffsetPage: Decodable where Element: Decodable {}

extension RecordQuery {
  func page(_ size: Int, offset: Int) throws(TernError) -> RecordAggregate<Value, OffsetPage<Value>> {
    guard size >= 0, offset >= 0 else {
      throw TernError(
        .invalidQuery, "a page of '\(Value.collectionName)' cannot have \(size) records at the offset \(offset)")
    }
    let search: RecordSearch<Value> = try RecordSearch(self, .shared)
    return RecordAggregate(query: search, rows: .all) { search, view in
      let run = SearchRun(search, in: view)
      let total: Int = try run.count()
      let rows: [RecordRow] = offset < total ? try run.rows(limit: min(size, total - offset), offset: offset) : []
      return OffsetPage(
        records: try search.page(.max, of: FoundRows(rows: rows, unreadableCount: 0), notes: view.notes).records,
        total: total)
    } gather: { cluster in
      let total: Int = try await cluster.count()
      guard offset < total, size > 0 else { return OffsetPage(records: [], total: total) }
      let end: Int = offset + min(size, total - offset)
      let rows: [RecordRow] = try await cluster.find(end, after: nil).rows
      return OffsetPage(records: try rows.prefix(end).dropFirst(offset).map(search.record), total: total)
    }
  }
}

extension RecordSelecting {
  /// Skips `offset` matching records in this instance's data, and returns up to `size` records with the number of all
  /// matches. O(log n + size) if one range of an index has the result in the query's order.
  ///
  /// - Throws: ``TernError/Code/invalidQuery`` if `size` or `offset` is negative; the errors of
  ///   ``RecordSelection/page(_:after:)``.
  public func page(_ size: Int, offset: Int, fileID: StaticString = #fileID, line: UInt = #line) throws -> OffsetPage<
    Value
  > {
    try aggregate(fileID, line, as: .query) { try $0.page(size, offset: offset) }
  }

  /// Skips `offset` matching records, and returns up to `size` records with the number of all matches. The result is as
  /// fresh as `consistency` requires. A Redis Cluster counts first, and then sends all records up to the page's end.
  @_disfavoredOverload
  public func page(_ size: Int, offset: Int, _ consistency: ReadConsistency) async throws -> OffsetPage<Value> {
    try await page(size, offset: offset, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func page(
    _ size: Int, offset: Int, _ consistency: ReadConsistency, fileID: StaticString = #fileID, line: UInt = #line
  )
    async throws -> OffsetPage<Value>
  {
    try await aggregate(consistency, fileID, line, as: .query) { try $0.page(size, offset: offset) }
  }

  /// Skips `offset` matching records in this instance's data, and returns up to `size` records, each with its related
  /// records. All are read at one moment.
  public func page<Related>(
    _ size: Int, offset: Int, including relation: RecordRelation<Value, Related>, fileID: StaticString = #fileID,
    line: UInt = #line
  ) throws -> OffsetPage<(record: Value, related: Related)> {
    let selection: RecordSelection<Value> = self.where(.all)
    selection.collection.noteLocalRead(fileID, line)
    return try selection.collection.query(.query, fileID, line) { db in
      db.exemptCall(of: selection.collection.schema, isSynchronous: true)
      return try db.page(selection.query, size: size, offset: offset, including: relation)
    }
  }

  /// Skips `offset` matching records, and returns up to `size` records, each with its related records. The result is as
  /// fresh as `consistency` requires. On a Redis Cluster, the related records are read after the page.
  @_disfavoredOverload
  public func page<Related>(
    _ size: Int, offset: Int, including relation: RecordRelation<Value, Related>, _ consistency: ReadConsistency
  ) async throws -> OffsetPage<(record: Value, related: Related)> {
    try await page(size, offset: offset, including: relation, consistency, fileID: #fileID)
  }

  @_documentation(visibility: internal)
  public func page<Related>(
    _ size: Int, offset: Int, including relation: RecordRelation<Value, Related>, _ consistency: ReadConsistency,
    fileID: StaticString = #fileID, line: UInt = #line
  ) async throws -> OffsetPage<(record: Value, related: Related)> {
    let selection: RecordSelection<Value> = self.where(.all)
    let wanted: RecordAggregate<Value, OffsetPage<Value>> = try selection.query.page(size, offset: offset)
    let found: (page: OffsetPage<Value>, related: [Related]) = try await selection.collection.withStore(
      meter: selection.collection.meter(.query, fileID, line)
    ) {
      try await $0.page(wanted, including: relation, consistency)
    }
    return found.page.joined(with: found.related)
  }
}

extension OffsetPage {
  fileprivate func joined<Related>(with related: [Related]) -> OffsetPage<(record: Element, related: Related)> {
    .init(records: (0..<records.count).map { (records[$0], related[$0]) }, total: total)
  }
}

extension Reader {
  /// Skips `offset` records that match `query`, and returns up to `size` records with the number of all matches. See
  /// ``RecordSelecting/page(_:offset:fileID:line:)``.
  public borrowing func page<Value>(_ query: RecordQuery<Value>, size: Int, offset: Int) throws -> OffsetPage<Value> {
    try aggregate(try query.page(size, offset: offset))
  }

  /// Skips `offset` records that match `query`, and returns up to `size` records, each with its related records.
  public borrowing func page<Value, Related>(
    _ query: RecordQuery<Value>, size: Int, offset: Int, including relation: RecordRelation<Value, Related>
  ) throws -> OffsetPage<(record: Value, related: Related)> {
    let page: OffsetPage<Value> = try page(query, size: size, offset: offset)
    return page.joined(with: try related(to: page, by: relation))
  }
}

extension Writer {
  /// Skips `offset` records that match `query`, and returns up to `size` records with the number of all matches. See
  /// ``Reader/page(_:size:offset:)``.
  public borrowing func page<Value>(_ query: RecordQuery<Value>, size: Int, offset: Int) throws -> OffsetPage<Value> {
    try reader.page(query, size: size, offset: offset)
  }

  /// Skips `offset` records that match `query`, and returns up to `size` records, each with its related records. See
  /// ``Reader/page(_:size:offset:including:)``.
  public borrowing func page<Value, Related>(
    _ query: RecordQuery<Value>, size: Int, offset: Int, including relation: RecordRelation<Value, Related>
  ) throws -> OffsetPage<(record: Value, related: Related)> {
    try reader.page(query, size: size, offset: offset, including: relation)
  }
}
