internal import TernIndex

/// The ids of a query's records, in ascending order.
///
/// An id cannot change. In any other order, an update could move a record ahead of the mark, where it would be found
/// again. Each window is read from the latest data, since one snapshot for the whole change would keep the old version
/// of every record.
struct MatchSource<Value: Record>: BatchSource {
  private struct Window: Sendable {
    var items: ArraySlice<BatchItem<Value.ID>> = []
    /// The id that the next window follows; nil if there is none.
    var end: [UInt8]?
  }

  /// Up to this many index entries in another order are read at once, and sorted. For more, the whole collection is
  /// read by id.
  private static var sortedEntriesMax: Int { 10_000 }

  private let collection: TernRecords<Value>
  private let search: RecordSearch<Value>
  private var window: Window = Window(end: [])
  private var previous: BatchMark?

  init(_ selection: TernSelection<Value>) throws(TernError) {
    collection = selection.collection
    search = try RecordSearch(selection.query.unordered, collection.schema)
  }

  nonisolated(nonsending) mutating func items(after mark: inout BatchMark) async throws -> (
    ArraySlice<BatchItem<Value.ID>>, areLast: Bool
  ) {
    if mark.lastID == nil { (mark.lastID, mark.total) = try await read { Self.bounds(of: $0, in: $1) } }
    let (position, lastID): ([UInt8], [UInt8]) = (mark.position, mark.lastID ?? [])
    // Another instance has begun the migration, or a failover without a quorum has undone batches.
    if let previous, previous.lastID != lastID || position.precedes(previous.position) { window = Window(end: []) }
    previous = mark
    window.items = window.items.drop { !position.precedes($0.position) }
    if window.items.isEmpty, let end: [UInt8] = window.end {
      let start: [UInt8] = end.precedes(position) ? position : end
      window = try await read { try Self.window(of: $0, after: start, through: lastID, in: $1) }
    }
    return (window.items, window.end == nil)
  }

  private nonisolated(nonsending) func read<Result: Sendable>(_ body: TernRecords<Value>.Run<Result>) async throws
    -> Result
  {
    try await collection.keyspace.onInstance(otherwise: .noBatches) { _ in
      try await collection.run(search, .leader, body)
    }
  }

  private static func allIDs(in view: IndexView, isDescending: Bool) -> [Plan.Source] {
    Planner(view.set.layout).plan(
      [], order: [SortField(SortField.id, isDescending: isDescending)], limit: .max, in: view
    ).sources
  }

  private static func bounds(of search: RecordSearch<Value>, in view: IndexView) -> (lastID: [UInt8]?, total: Int?) {
    var lastID: [UInt8] = []
    for source in allIDs(in: view, isDescending: true) {
      view.walk(source, batch: 1) { hit in
        lastID = Array(hit.id)
        return false
      }
    }
    return (lastID, SearchRun(search, in: view).query.countByRanks())
  }

  private static func window(
    of search: RecordSearch<Value>, after start: [UInt8], through lastID: [UInt8], in view: IndexView
  ) throws(TernError) -> Window {
    let plan: Plan = search.planByID(in: view)
    let isInOrder: Bool = plan.isOrdered && plan.sources.count == 1 && !plan.mayRepeat
    var window = Window()
    if !isInOrder, plan.entryCount(in: view) <= sortedEntriesMax {
      try SearchRun(search, in: view).forEachRecord { found, record in
        let id: [UInt8] = Array(found)
        if start.precedes(id), !lastID.precedes(id) { window.items.append(BatchItem(element: record.id, position: id)) }
      }
      window.items.sort { $0.position.precedes($1.position) }
    } else if let source: Plan.Source = (isInOrder ? plan.sources : allIDs(in: view, isDescending: false)).first {
      var left: Int = RecordSearch<Value>.lockedBudget
      search.walk(start.isEmpty ? source : source.part(.after, start), batch: .max, in: view) { hit in
        let id: [UInt8] = Array(hit.id)
        guard start.precedes(id) else { return true }
        guard !lastID.precedes(id) else { return false }
        if let record: Value = search.match(hit.value) {
          window.items.append(BatchItem(element: record.id, position: id))
        }
        left -= 1 + hit.value.count >> 10
        if left <= 0 { window.end = id }
        return left > 0
      }
    }
    try search.checkResult(in: view)
    return window
  }
}
