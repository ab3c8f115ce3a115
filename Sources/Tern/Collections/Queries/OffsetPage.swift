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

extension OffsetPage {
  func joined<Related>(with related: [Related]) -> OffsetPage<(record: Element, related: Related)> {
    .init(records: (0..<records.count).map { (records[$0], related[$0]) }, total: total)
  }
}

extension Reader {
  /// Skips `offset` records that match `query`, and returns up to `size` records with the number of all matches. See
  /// ``TernSelecting/page(_:offset:fileID:line:)``.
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
