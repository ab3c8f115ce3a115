internal import Synchronization
internal import TernIndex

/// The work of a `RecordSearch` that no call site has been charged for yet.
struct QueryTally: ~Copyable, Sendable {
  let decoded: Atomic<Int> = Atomic(0)
  let returned: Atomic<Int> = Atomic(0)
  /// The entries of a plan that scans, or that sorts many matches for one page; -1 for other plans.
  let wastedEntries: Atomic<Int> = Atomic(-1)
  let scans: Atomic<Bool> = Atomic(false)
  let limit: Atomic<Int> = Atomic(.max)
  /// The field of an aggregate, if it is in no index.
  let unindexedColumn: Mutex<RecordField?> = Mutex(nil)

  func add(decoded count: Int) { decoded.wrappingAdd(count, ordering: .relaxed) }
  func add(returned count: Int) { returned.wrappingAdd(count, ordering: .relaxed) }
}

/// How a query has found its records, without its values.
struct QueryFinding: Hashable, Sendable {
  /// `ticket on owner and cost: searches (owner), 120 entries, then filters`
  let plan: String
  /// `index(\.owner, \.cost)`; empty if no further index would help.
  let index: String
  /// The record type that would get the index.
  let type: String

  var advice: String? { index.isEmpty ? nil : "Add \(index) to \(type).indexes." }
}

extension RecordSearch {
  /// A query that an index can repair is shown rather than a somewhat larger one that is fine.
  private static var wasteWeight: Int { 16 }

  /// Moves the tally to a call site. The query is explained if it is the first one there, or costs twice as much as the
  /// last one explained.
  func charge(_ callSite: CallSiteHandle?, in view: IndexView) {
    guard let callSite else { return }
    let decoded: Int = tally.decoded.exchange(0, ordering: .relaxed)
    let returned: Int = tally.returned.exchange(0, ordering: .relaxed)
    let entries: Int = tally.wastedEntries.load(ordering: .relaxed)
    callSite.add(decoded, to: .decoded)
    callSite.add(returned, to: .returned)
    if entries >= 0, tally.scans.exchange(false, ordering: .relaxed) { callSite.add(1, to: .scans) }
    // A page decodes one more record, to see whether another page follows.
    let isWasteful: Bool = entries >= 0 || decoded > 2 * returned + 1
    let cost: Int = isWasteful ? (max(decoded, entries) + 1) * Self.wasteWeight : decoded
    guard cost >= callSite.row._withUnsafeGuaranteedRef({ $0.nextFindingCost.load(ordering: .relaxed) }) else { return }
    let row: CallSiteRow = callSite.row.takeUnretainedValue()
    let new: QueryFinding = finding(suggestsIndex: isWasteful, in: view)
    row.finding.withLock { finding in
      guard cost >= row.nextFindingCost.load(ordering: .relaxed) else { return }
      finding = new
      row.nextFindingCost.store(2 * cost + 1, ordering: .relaxed)
    }
  }

  @inline(never)
  private func finding(suggestsIndex: Bool, in view: IndexView) -> QueryFinding {
    // The explanation is not a part of the read's footprint.
    var view: IndexView = view
    view.reads = nil
    let run = SearchRun(self, in: view)
    let column: RecordField? = tally.unindexedColumn.withLock { $0 }
    var plan: RecordQueryPlan =
      column.map(run.explain(selecting:)) ?? run.explain(limit: tally.limit.load(ordering: .relaxed))
    plan.alternatives = []
    let indexes: [String] =
      suggestsIndex ? schema.missingIndexes(for: condition, order: steps.map(\.field), column: column) : []
    return QueryFinding(
      plan: "\(schema.layout.name)\(outline.prefix(300)): \(plan)", index: indexes.joined(separator: ", "),
      type: "\(Value.self)")
  }
}
