internal import TernIndex

/// Reads the whole result of a query from a snapshot, page by page.
struct SnapshotPager<Value: Record>: Sendable {
  private enum Position {
    /// A plan has the query's order, so each page continues after a sort key.
    case index(after: [UInt8]?)
    /// The remaining matches. Sorting for each page would take quadratic time.
    case sorted(ArraySlice<SortedMatch>)
  }

  private static var pageRecordsMax: Int { 256 }
  private static var pageBytes: Int { 1 << 18 }
  /// Each page finds its position in every source again.
  private static var mergedSourcesMax: Int { 64 }

  private let search: RecordSearch<Value>
  private let snapshot: RecordSnapshot
  private var position: Position
  /// Follows the size of the records.
  private var pageRecords: Int = 16
  /// Is charged for the pages. A loop may outlive its node, so it keeps the profile.
  var payer: (callSite: CallSiteHandle, profile: CallProfile)?

  init(_ search: RecordSearch<Value>, _ snapshot: RecordSnapshot) throws {
    self.search = search
    self.snapshot = snapshot
    position = try Node.result(try snapshot.search(search.schema) { Self.start(of: search, in: $0) })
    try Task.checkCancellation()
  }

  private static func start(of search: RecordSearch<Value>, in view: IndexView) -> Position {
    let run = SearchRun(search, in: view)
    search.assess(run.query, limit: .max)
    let best: CountedPlan = run.query.likeliestPlan(limit: pageRecordsMax)
    if best.isOrdered, max(best.plan.sources.count, run.query.narrowest.plan.sources.count) <= mergedSourcesMax {
      return .index(after: nil)
    }
    view.notes?.shouldStop = { Task.isCancelled }
    return .sorted(run.matches(limit: .max, keepsDecoded: false)[...])
  }

  /// Empty after the last record.
  mutating func nextPage() throws -> [Value] {
    let began: Int = CallSiteHandle.now
    defer { charge(since: began) }
    return try advance().map(search.record)
  }

  /// The next page as the lines of an export.
  mutating func nextLines() throws -> [[UInt8]] {
    let began: Int = CallSiteHandle.now
    defer { charge(since: began) }
    let rows: [RecordRow] = try advance()
    var converter = RowConverter(search.schema)
    let lines: [[UInt8]]? = try snapshot.search(search.schema) { view in
      rows.map { converter.line(of: $0.json, expiry: search.schema.expiry(of: $0.id, in: view)) }
    }
    return try Node.result(lines)
  }

  private mutating func advance() throws -> [RecordRow] {
    let rows: [RecordRow] = try Node.result(try snapshot.search(search.schema, nextRows))
    switch position {
    case .index(let after): position = .index(after: rows.last?.sortKey ?? after)
    case .sorted(let rest): position = .sorted(rest.dropFirst(rows.count))
    }
    let bytes: Int = rows.reduce(1) { $0 + $1.json.count }
    pageRecords = min(max(1, rows.count * Self.pageBytes / bytes), Self.pageRecordsMax)
    search.tally.add(returned: rows.count)
    return rows
  }

  private func charge(since began: Int) {
    guard let callSite: CallSiteHandle = payer?.callSite else { return }
    _ = try? snapshot.search(search.schema) { search.charge(callSite, in: $0) }
    callSite.noteRun(nanoseconds: CallSiteHandle.now &- began)
  }

  private func nextRows(in view: IndexView) throws -> [RecordRow]? {
    switch position {
    case .index(let after):
      let run = SearchRun(search, after: after, in: view)
      return try search.rows(of: run.matches(limit: pageRecords)[...], run.query.candidate)
    case .sorted(let rest): return try search.rows(of: rest.prefix(pageRecords), Candidate(in: view))
    }
  }
}
