/// Finds the first matches of a query without guessing where they are.
///
/// A plan in the query's order can stop at a full page, but may pass any number of misses first. The narrowest plan has
/// a known cost, but must be read to its end and sorted. So the ordered plans run alternately, a step at a time, and
/// the first to finish wins. When they have read as many entries as the narrowest plan has, that one does the rest. The
/// cost is therefore at most that of the best plan, times the number of plans.
package final class PageRace {
  /// Gets an id and a stored value, and returns nil unless that matches.
  package typealias Decoder = (RawBytes, RawBytes) -> (sortKey: [UInt8], decoded: any AnyObject & Sendable)?

  private static let entriesPerStep: Int = 128

  private let query: IndexQuery
  private let limit: Int
  private let keepsDecoded: Bool
  private let hasIndexedOrder: Bool
  @exclusivity(unchecked) private var matches: FirstMatches
  /// The sort key or bound of the present candidate.
  @exclusivity(unchecked) private var sortKey: [UInt8] = []
  /// The candidates that have passed their checks, if any can come twice.
  @exclusivity(unchecked) private var seen: IDSet?

  init(_ query: IndexQuery, limit: Int, keepsDecoded: Bool) {
    self.query = query
    self.limit = limit
    self.keepsDecoded = keepsDecoded
    hasIndexedOrder = !query.order.contains { $0.field == SortField.unindexed }
    matches = FirstMatches(limit: limit)
  }

  func run(_ ordered: [CountedPlan], skipping offset: Int, _ decode: Decoder) -> [SortedMatch] {
    let narrowest: CountedPlan = query.narrowest
    guard narrowest.count > 0 else { return [] }
    let readsAll: Bool = limit >= narrowest.count
    let rivals: ArraySlice<CountedPlan> = ordered.prefix(!readsAll ? .max : narrowest.isOrdered ? 1 : 0)
    if narrowest.plan.mayRepeat || rivals.count > (narrowest.isOrdered ? 1 : 0) {
      seen = IDSet(expecting: min(limit, narrowest.count), in: query.view)
    }
    if !race(rivals, entriesMax: narrowest.isOrdered ? .max : narrowest.count * Self.weight(of: narrowest), decode) {
      // Ids usually ascend with time. Then the page comes first, and all later candidates are dropped at once.
      _ = query.scan(expecting: narrowest.count, isDescending: query.order.first?.isDescending == true, seen) {
        candidate, isMatch in
        take(candidate, isMatch: isMatch, hasSortKey: false, decode)
        return true
      }
    }
    return matches.finish(skipping: offset, hasInvertedIDs: query.order.last?.isDescending == true)
  }

  /// An entry counts more often if it must pass many tests, as with a long chain of alternatives.
  private static func weight(of counted: CountedPlan) -> Int {
    1 + counted.plan.rest.reduce(0) { $0 + $1.fields.count } / 4
  }

  /// Returns whether one of the plans has finished.
  private func race(_ plans: ArraySlice<CountedPlan>, entriesMax: Int, _ decode: Decoder) -> Bool {
    var runs: [(merge: SourceMerge, check: FilterCheck, weight: Int)] = []
    var left: Int = entriesMax
    while left > 0, !plans.isEmpty {
      for (i, plan) in plans.enumerated() {
        if i == runs.count {
          let check: FilterCheck = .all(plan.plan.rest, expecting: min(limit, plan.count))
          runs.append((SourceMerge(plan, in: query.view), check, Self.weight(of: plan)))
        }
        let entries: Int = max(1, min(left, Self.entriesPerStep) / runs[i].weight)
        if runStep(of: runs[i].merge, runs[i].check, entries: entries, decode) { return true }
        left -= entries * runs[i].weight
      }
    }
    return false
  }

  /// Returns whether the result is complete.
  private func runStep(of merge: SourceMerge, _ check: FilterCheck, entries: Int, _ decode: Decoder) -> Bool {
    let candidate: Candidate = query.candidate
    for _ in 0..<entries {
      guard let head: SourceMerge.Head = merge.head, query.meter.spend(QueryMeter.entry) else { return true }
      sortKey.removeAll(keepingCapacity: true)
      appendToSortKey(head.bound, isDescending: merge.isDescending)
      if sortKey.withUnsafeBytes({ matches.isTooLate($0) }) { return true }
      candidate.move(to: head.key, inTree: head.tree)
      let verdict: FilterCheck.Verdict = check.verdict(on: candidate)
      if verdict != .fails, seen?.insert(candidate.id) != false, candidate.isLive {
        take(candidate, isMatch: verdict == .holds, hasSortKey: !head.isCut, decode)
      }
      merge.advance()
    }
    return false
  }

  private func take(_ candidate: Candidate, isMatch: Bool, hasSortKey: Bool, _ decode: Decoder) {
    if hasIndexedOrder {
      if !hasSortKey { readSortKey(of: candidate) }
      guard isWanted else { return }
    }
    var decoded: (any AnyObject & Sendable)?
    if !isMatch || !hasIndexedOrder {
      candidate.withDocument { if let found = decode(candidate.id, $0) { (sortKey, decoded) = found } }
      guard decoded != nil, isWanted else { return }
    }
    guard query.meter.proceeds else { return }
    sortKey.withUnsafeBytes { matches.add($0, idLength: candidate.id.count, decoded: keepsDecoded ? decoded : nil) }
  }

  private var isWanted: Bool {
    query.after?.precedes(sortKey) != false && !sortKey.withUnsafeBytes { matches.isTooLate($0) }
  }

  private func readSortKey(of candidate: Candidate) {
    sortKey.removeAll(keepingCapacity: true)
    for step in query.order {
      candidate.hasValue(of: step.field) { value in
        appendToSortKey(value, isDescending: step.isDescending)
        return true
      }
    }
  }

  private func appendToSortKey(_ bytes: RawBytes, isDescending: Bool) {
    sortKey.append(contentsOf: bytes)
    guard isDescending else { return }
    sortKey.withUnsafeMutableBufferPointer { key in for i in key.count - bytes.count..<key.count { key[i] = ~key[i] } }
  }
}
