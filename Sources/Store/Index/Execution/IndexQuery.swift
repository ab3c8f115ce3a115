/// Answers one query from the indexes of one moment. The caller only decodes the documents that it returns, and those
/// about which the indexes cannot decide.
///
/// The trees count the entries of every plan, so there are no statistics. The *narrowest* plan finds the candidates,
/// and a `FilterCheck` intersects them with the other filters. A page also tries the plans that have its order: see
/// `PageRace`.
///
/// Every plan has all matches. So the ranges of any one plan are a complete footprint, whatever else the query has
/// read.
package final class IndexQuery {
  /// The most ranges that a query notes for a transaction or an observer. A transaction sends its ranges to the leader.
  /// Beyond this number, neighbouring ranges are joined, so more writes make the query run again.
  private static let notedRangesMax: Int = 4096
  private static let orderedPlansMax: Int = 3

  package let view: IndexView
  let filters: [Filter]
  let order: [SortField]
  let after: [UInt8]?
  package let meter: QueryMeter
  package let narrowest: CountedPlan
  /// The plans in the query's order that are worth a try, with the fewest entries first.
  package let ordered: [CountedPlan]
  /// No index narrows the search.
  package let scans: Bool
  package private(set) lazy var candidate: Candidate = Candidate(in: view, meter)
  /// The footprint has all matches, as after a count.
  @exclusivity(unchecked) private var hasNotedAll: Bool = false

  /// - Parameters:
  ///   - order: ends with the id
  ///   - after: the sort key that a page follows. Such a query cannot count.
  ///   - budget: how many documents it may decode, or other work of that length
  package init(_ filters: [Filter], order: [SortField], after: [UInt8]? = nil, budget: Int = .max, in view: IndexView) {
    self.view = view
    self.filters = filters
    self.order = order
    self.after = after
    meter = QueryMeter(budget: budget, view.notes)
    let found: (plans: [Plan], scans: Bool) = Planner(view.set.layout).candidates(
      filters, order: order, limits: [.max, 0], in: view)
    scans = found.scans
    var plans: [CountedPlan] = found.plans.map { plan in
      CountedPlan(after.map { plan.part(.after, $0) } ?? plan, in: view)
    }
    guard plans.count != 1 else {
      narrowest = plans[0]
      ordered = narrowest.isOrdered ? plans : []
      return
    }
    func rank(_ counted: CountedPlan) -> (Int, Int, Int, Int) {
      (counted.count, counted.isCountable ? 0 : 1, counted.isOrdered ? 0 : 1, counted.plan.rest.count)
    }
    plans.sort { rank($0) < rank($1) }
    narrowest = plans.first ?? CountedPlan(Plan(), in: view)
    plans.removeAll { !$0.isOrdered }
    // No plan can beat one without misses, and a plan without filters beats none.
    let others: [CountedPlan] =
      plans.first?.plan.isExact == true ? [] : plans.dropFirst().filter { $0.plan.usedFilters > 0 }
    ordered = Array(plans.prefix(1) + others.prefix(Self.orderedPlansMax - 1))
  }

  /// The number of matches, if the ranks of the trees give it. O(log n) for each range, and for each expired document.
  package func countByRanks() -> Int? {
    guard narrowest.isCountable else { return nil }
    noteFootprint(through: nil)
    return narrowest.count - narrowest.expiredRanks(in: view, meter).count
  }

  /// - Parameter holds: decides where the indexes cannot
  package func count(_ holds: (Candidate) -> Bool) -> Int {
    if let count: Int = countByRanks() { return count }
    var count: Int = 0
    forEachCandidate { candidate, isMatch in
      if isMatch || holds(candidate) { count += 1 }
      return true
    }
    return count
  }

  /// Whether any document matches. If so, only that one is in the footprint.
  package func hasMatch(_ holds: (Candidate) -> Bool) -> Bool {
    if narrowest.count <= 1, let count: Int = countByRanks() { return count > 0 }
    var isFound: Bool = false
    forEachCandidate(mayStop: true) { candidate, isMatch in
      isFound = isMatch || holds(candidate)
      return !isFound
    }
    return isFound
  }

  /// Visits each document that may match once, in no order. `body` returns false if that document alone decides the
  /// caller's result.
  package func forEachCandidate(mayStop: Bool = false, _ body: (Candidate, _ isMatch: Bool) -> Bool) {
    let seen: IDSet? = narrowest.plan.mayRepeat ? IDSet(expecting: mayStop ? 0 : narrowest.count, in: view) : nil
    let isComplete: Bool = scan(expecting: mayStop ? 0 : narrowest.count, seen) { candidate, isMatch in
      guard !body(candidate, isMatch) else { return true }
      view.reads?.note(
        view.set, tree: candidate.tree, ByteRange(lower: Array(candidate.key), upper: candidate.key + [0]))
      return false
    }
    if isComplete { noteFootprint(through: nil) }
  }

  /// Walks the narrowest plan. Returns false if `body` has ended that.
  func scan(
    expecting expected: Int, isDescending: Bool = false, _ seen: IDSet?, _ body: (Candidate, _ isMatch: Bool) -> Bool
  ) -> Bool {
    guard narrowest.count > 0 else { return true }
    let (candidate, check): (Candidate, FilterCheck) = (candidate, .all(narrowest.plan.rest, expecting: expected))
    let room = KeyRoom()
    var tree: Int = IndexRoot.documents
    var cursor = TreeCursor(view.tree(tree), 0..<0, isDescending: isDescending)
    for step in narrowest.ranks.indices {
      let i: Int = isDescending ? narrowest.ranks.count - 1 - step : step
      if exchange(&tree, with: narrowest.plan.sources[i].tree) != tree {
        cursor = TreeCursor(view.tree(tree), 0..<0, isDescending: isDescending)
      }
      cursor.ranks = narrowest.ranks[i]
      while let key: RawBytes = cursor.key(in: room.start), meter.spend(QueryMeter.entry) {
        cursor.advance()
        candidate.move(to: key, inTree: tree)
        let verdict: FilterCheck.Verdict = check.verdict(on: candidate)
        guard verdict != .fails, seen?.insert(candidate.id) != false, candidate.isLive else { continue }
        guard body(candidate, verdict == .holds) else { return false }
      }
    }
    return true
  }

  // MARK: pages

  /// The first `limit` matches in the query's order, after `offset` others. That takes O(log n) if one range has
  /// exactly the matches.
  ///
  /// - Parameter keepsDecoded: whether the result may hold on to what `decode` returns
  package func first(_ limit: Int, skipping offset: Int = 0, keepsDecoded: Bool = true, _ decode: PageRace.Decoder)
    -> [SortedMatch]
  {
    guard limit > 0 else { return [] }
    let shifted: CountedPlan? = offset > 0 ? plan(skipping: offset) : nil
    let skipped: Int = shifted == nil ? offset : 0
    let race = PageRace(self, limit: skipped + min(limit, .max - skipped), keepsDecoded: keepsDecoded && skipped == 0)
    let matches: [SortedMatch] = race.run(shifted.map { [$0] } ?? ordered, skipping: skipped, decode)
    noteFootprint(through: matches.count == limit ? matches.last?.sortKey : nil)
    return matches
  }

  /// The narrowest plan without its first matches; nil if the ranks cannot tell where they end.
  private func plan(skipping offset: Int) -> CountedPlan? {
    guard narrowest.isCountable, narrowest.isOrdered, narrowest.sources.count == 1, let source = narrowest.sources.first
    else { return nil }
    var rest: CountedPlan = narrowest
    let all: Range<Int> = rest.ranks[0]
    let expired: [Int] = rest.expiredRanks(in: view, meter).map {
      source.isDescending ? all.upperBound - 1 - $0 : $0 - all.lowerBound
    }
    var skipped: Int = min(offset, all.count)
    for position in expired.sorted() where position < skipped { skipped += 1 }
    rest.ranks[0] = source.isDescending ? all.dropLast(skipped) : all.dropFirst(skipped)
    // Cut entries with the same beginning are in no order.
    return SourceMerge(rest, in: view).head?.isCut == true ? nil : rest
  }

  /// The plan that will probably finish a page first, if matches are spread evenly. It only serves explanations.
  package func likeliestPlan(limit: Int) -> CountedPlan {
    guard let first: CountedPlan = ordered.first, !narrowest.isOrdered else { return narrowest }
    let fewest: Double = Double(narrowest.count)
    return Double(limit) * Double(first.count) < fewest * fewest ? first : narrowest
  }

  // MARK: footprints

  /// - Parameter last: the last sort key of a full page. Later documents do not matter.
  package func noteFootprint(through last: [UInt8]?) {
    guard view.reads != nil, !hasNotedAll else { return }
    hasNotedAll = last == nil
    guard let last else { return note(narrowest.sources) }
    // An index without a filter has every new document near its end. So a selective filter is touched less often, even
    // with more entries.
    if !narrowest.isOrdered, let first: CountedPlan = ordered.first,
      first.plan.usedFilters > 0 || narrowest.count > first.count / 8
    {
      let part: Plan = first.plan.part(.through, last)
      if part.entryCount(in: view) < narrowest.count { return note(part.sources) }
    }
    note(narrowest.plan.part(.through, last).sources)
  }

  func note(_ sources: [Plan.Source]) {
    guard let reads: RangeReads = view.reads else { return }
    let joinedMax: Int = 1 + sources.count / Self.notedRangesMax
    var rest: ArraySlice<Plan.Source> = sources[...]
    while var joined: Plan.Source = rest.popFirst() {
      for _ in 1..<joinedMax {
        if rest.first?.tree == joined.tree, let next: ByteRange = rest.popFirst()?.range {
          joined.range = joined.range.hull(next)
        }
      }
      reads.note(view.set, joined)
    }
  }
}
