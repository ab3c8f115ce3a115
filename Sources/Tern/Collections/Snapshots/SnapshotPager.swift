internal import TernIndex

/// Reads the whole result of a query from a snapshot, page by page.
struct SnapshotPager<Value: Record>: Sendable {
  private enum Position {
    /// The plan has the query's order, so each page continues after a sort key.
    case index(Plan, after: [UInt8]?)
    /// The remaining matches, without their JSON. Sorting for each page would take quadratic time.
    case sorted(ArraySlice<RecordRow>)
  }

  private static var pageRecordsMax: Int { 256 }
  private static var pageBytes: Int { 1 << 18 }
  /// Each page reads a page from every source.
  private static var mergedSourcesMax: Int { 8 }

  private let search: RecordSearch<Value>
  private let snapshot: RecordSnapshot
  private var position: Position
  /// Follows the size of the records.
  private var pageRecords: Int = 16

  init(_ search: RecordSearch<Value>, _ snapshot: RecordSnapshot) throws {
    self.search = search
    self.snapshot = snapshot
    position = try Node.result(try snapshot.search(search.schema) { Self.start(of: search, in: $0) })
    try Task.checkCancellation()
  }

  private static func start(of search: RecordSearch<Value>, in view: IndexView) -> Position {
    let plan: Plan = search.plan(limit: pageRecordsMax, in: view)
    if plan.isOrdered, plan.sources.count <= (plan.isExact ? mergedSourcesMax : 1) { return .index(plan, after: nil) }
    var rows: [RecordRow] = []
    view.notes?.shouldStop = { Task.isCancelled }
    for source in search.plan(limit: .max, isOrdered: false, in: view).sources {
      search.walk(source, batch: .max, in: view) { hit in
        if let row: RecordRow = search.row(id: hit.id, json: hit.value) {
          rows.append(RecordRow(sortKey: row.sortKey, id: row.id, json: []))
        }
        return true
      }
    }
    rows.sort(keeping: .max)
    return .sorted(rows[...])
  }

  /// Empty after the last record.
  mutating func nextPage() throws -> [Value] {
    let rows: [RecordRow] = try Node.result(try snapshot.search(search.schema, nextRows))
    switch position {
    case .index(let plan, let after): position = .index(plan, after: rows.last?.sortKey ?? after)
    case .sorted(let rest): position = .sorted(rest.dropFirst(rows.count))
    }
    let bytes: Int = rows.reduce(1) { $0 + $1.json.count }
    pageRecords = min(max(1, rows.count * Self.pageBytes / bytes), Self.pageRecordsMax)
    return try rows.map(search.record)
  }

  private func nextRows(in view: IndexView) throws -> [RecordRow]? {
    var budget: Int = .max
    let rows: [RecordRow]? =
      switch position {
      case .index(let plan, let after): search.rows(plan, limit: pageRecords, after: after, budget: &budget, in: view)
      case .sorted(let rest):
        rest.prefix(pageRecords).map { RecordRow(sortKey: $0.sortKey, id: $0.id, json: $0.id.withUnsafeBytes(view.value) ?? []) }
      }
    try search.checkResult(in: view)
    return rows
  }
}
