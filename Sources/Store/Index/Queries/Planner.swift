/// Lists the ways in which indexes can serve a query.
///
/// An index serves the filters on its first fields, as long as they name single values, and then one with ranges. The
/// id is the last field of every index, and the only one of the documents' tree. `IndexQuery` counts the plans, and
/// chooses among them as it runs.
package struct Planner {
  /// The values of several fields multiply. Beyond this, the later field is checked for each entry.
  private static let combinationsMax: Int = 256

  private let layout: DocumentLayout

  package init(_ layout: DocumentLayout) { self.layout = layout }

  /// The fields of an index that serve some filters.
  private struct Match {
    let tree: Int
    /// With the id.
    let fields: [Int]
    /// The values of the first fields, which are all points.
    var points: [[ByteRange]] = []
    /// The ranges of the field after them.
    var ranges: [ByteRange]?
    /// The positions of the filters that gave these.
    var used: [Int] = []

    var usedFilters: Int { used.count }
  }

  private func isArray(_ field: Int) -> Bool { field >= 0 && layout.fields[field].isArray }

  /// One for each tree that has all documents that meet the filters.
  ///
  /// - Parameter preferred: the filter to use if its field has several
  private func matches(_ filters: [Filter], preferring preferred: Int? = nil) -> [Match] {
    (0...layout.indexes.count).compactMap { number -> Match? in
      let isIndex: Bool = number < layout.indexes.count
      var match: Match =
        isIndex
        ? Match(tree: IndexRoot.firstIndex + number, fields: layout.indexes[number].fields + [SortField.id])
        : Match(tree: IndexRoot.documents, fields: [SortField.id])
      var combinations: Int = 1
      for field in match.fields {
        var choice: (number: Int, ranges: [ByteRange])?
        for case (let i, .field(field, let values)) in filters.enumerated() where choice == nil || i == preferred {
          choice = (i, values.ranges)
        }
        guard let (number, found) = choice,
          min(combinations, found.count) <= 1 || combinations * found.count <= Self.combinationsMax
        else {
          break
        }
        match.used.append(number)
        combinations *= found.count
        guard field != SortField.id, found.allSatisfy(\.isPoint) else {
          match.ranges = found
          break
        }
        match.points.append(found)
      }
      // A document with an empty array has no entry.
      return match.fields.dropFirst(match.usedFilters).contains(where: isArray) ? nil : match
    }
  }

  /// The order of the index that serves most filters, for a query that asks for none. It does not depend on the data,
  /// so that all pages of the query have the same.
  package func naturalOrder(_ filters: [Filter]) -> [SortField] {
    var best: (used: Int, fields: ArraySlice<Int>) = (0, [SortField.id])
    for match in matches(filters) where match.usedFilters > best.used {
      best = (match.usedFilters, match.fields[match.points.count...])
    }
    return (best.fields.contains(where: isArray) ? [SortField.id] : best.fields).map {
      SortField($0, isDescending: false)
    }
  }

  /// An index has the order if it ends with its fields, and all before these are points.
  private func hasOrder(_ match: Match, _ order: [SortField]) -> Bool {
    let fixedCount: Int = match.fields.count - order.count
    guard let isDescending: Bool = order.last?.isDescending, (0...match.points.count).contains(fixedCount) else {
      return false
    }
    return zip(match.fields[fixedCount...], order).allSatisfy { $1 == SortField($0, isDescending: isDescending) }
  }

  private func plan(_ match: Match, _ filters: [Filter], _ order: [SortField]) -> Plan {
    let fixedCount: Int = match.fields.count - order.count
    let isDescending: Bool = order.last?.isDescending ?? false
    let isOrdered: Bool = hasOrder(match, order)
    var prefixes: [(values: [UInt8], fixed: [UInt8])] = [([], [])]
    for (i, points) in match.points.enumerated() {
      prefixes = prefixes.flatMap { prefix in
        points.map { point in
          let values: [UInt8] = prefix.values.followed(by: point.lower)
          return (values, i < fixedCount ? values : prefix.fixed)
        }
      }
    }
    var plan = Plan(
      rest: filters.indices.filter { !match.used.contains($0) }.map { filters[$0] }, usedFilters: match.usedFilters)
    let ranges: [ByteRange] = match.ranges ?? [.all]
    plan.sources.reserveCapacity(prefixes.count * ranges.count)
    for prefix in prefixes {
      for range in ranges {
        plan.sources.append(
          Plan.Source(
            tree: match.tree, range: range.after(prefix.values), fixed: isOrdered ? prefix.fixed : nil,
            isDescending: isOrdered && isDescending))
      }
    }
    plan.mayRepeat = match.fields.indices.contains {
      isArray(match.fields[$0]) && ($0 >= match.points.count || match.points[$0].count > 1)
    }
    for i in plan.sources.indices where plan.sources[i].range.isLong {
      plan.sources[i].range = plan.sources[i].range.widened
      plan.rest = filters
      plan.mayRepeat = true
    }
    return plan
  }

  /// The range that has exactly the documents of a query, in its order; nil if there is none. Most queries have one:
  /// they name single values for the first fields of an index, perhaps a range for the next, and sort by the rest. That
  /// needs no candidates and no counts.
  package func onlySource(_ filters: [Filter], order: [SortField]) -> Plan.Source? {
    for number in layout.indexes.indices {
      if let source: Plan.Source = source(IndexRoot.firstIndex + number, layout.indexes[number].fields, filters, order)
      {
        return source
      }
    }
    return source(IndexRoot.documents, [], filters, order)
  }

  /// - Parameter fields: without the id
  private func source(_ tree: Int, _ fields: [Int], _ filters: [Filter], _ order: [SortField]) -> Plan.Source? {
    let fixedCount: Int = fields.count + 1 - order.count
    guard let isDescending: Bool = order.last?.isDescending, fixedCount >= 0,
      (0...1).contains(filters.count - fixedCount)
    else {
      return nil
    }
    for i in order.indices {
      let field: Int = fixedCount + i < fields.count ? fields[fixedCount + i] : SortField.id
      guard order[i] == SortField(field, isDescending: isDescending), !isArray(field) else { return nil }
    }
    func onlyRange(of field: Int) -> ByteRange? {
      for case .field(field, let values) in filters { return values.ranges.count == 1 ? values.ranges[0] : nil }
      return nil
    }
    var fixed: [UInt8] = []
    var range: ByteRange = .all
    for i in 0..<filters.count {
      let field: Int = i < fixedCount ? fields[i] : order[0].field
      guard !fields[..<i].contains(field), let next: ByteRange = onlyRange(of: field), next.isPoint || i == fixedCount
      else { return nil }
      range = next.after(fixed)
      if i < fixedCount { fixed = range.lower }
    }
    return range.isLong ? nil : Plan.Source(tree: tree, range: range, fixed: fixed, isDescending: isDescending)
  }

  /// All plans that are worth counting, and whether none of them narrows the search.
  ///
  /// - Parameter limits: for each, the branches of an `either` are planned once
  func candidates(_ filters: [Filter], order: [SortField], limits: [Int], in view: IndexView?) -> (
    plans: [Plan], scans: Bool
  ) {
    if let source: Plan.Source = onlySource(filters, order: order) {
      return ([Plan(sources: [source], usedFilters: filters.count)], false)
    }
    var all: [Match] = matches(filters)
    // Any of several conditions on an array may be the rarest.
    for case (let i, .field(let field, _)) in filters.enumerated()
    where isArray(field) && !all.contains(where: { $0.used.contains(i) }) {
      all += matches(filters, preferring: i).filter { $0.used.contains(i) }
    }
    // A plan without misses that has the order cannot be beaten, so the others need not be built.
    for match in all where match.usedFilters == filters.count && hasOrder(match, order) {
      if case let plan = plan(match, filters, order), plan.isExact, !plan.mayRepeat { return ([plan], false) }
    }
    var plans: [Plan] = []
    for match in all {
      // Without a filter or the order, an index is no better than the documents' tree.
      guard match.usedFilters > 0 || match.tree == IndexRoot.documents || match.fields.count == order.count else {
        continue
      }
      let plan: Plan = plan(match, filters, order)
      if plan.isExact, plan.isOrdered || order.isEmpty, !plan.mayRepeat, plan.sources.count <= 1 {
        return ([plan], false)
      }
      if plan.usedFilters > 0 || plan.isOrdered || match.tree == IndexRoot.documents { plans.append(plan) }
    }
    for limit in limits { plans += unions(filters, order: order, limit: limit, in: view) }
    return (plans, plans.allSatisfy { $0.usedFilters == 0 })
  }

  /// A plan with exactly one entry for each match and value of the field, whose sources begin their sort keys with that
  /// value.
  func plan(_ filters: [Filter], groupedBy field: Int) -> Plan? {
    let isFiltered: Bool = filters.contains { if case .field(field, _) = $0 { true } else { false } }
    // The ranges of a condition on an array lack the other elements of its matches.
    guard field >= 0, !isFiltered || !isArray(field) else { return nil }
    let all: [Filter] = isFiltered ? filters : filters + [.field(field, ValueRanges([.all]))]
    for match in matches(all)
    where match.usedFilters == all.count && match.fields.firstIndex(of: field) == all.count - 1 {
      guard !(0..<all.count - 1).contains(where: { isArray(match.fields[$0]) && match.points[$0].count > 1 }) else {
        continue
      }
      let plan: Plan = plan(match, all, match.fields[(all.count - 1)...].map { SortField($0, isDescending: false) })
      if plan.isExact { return plan }
    }
    return nil
  }

  /// One plan by an estimate, for callers that cannot try several.
  ///
  /// - Parameters:
  ///   - order: ends with the id; empty if any will do
  ///   - limit: the number of documents that are wanted
  ///   - view: nil if the indexes are on other servers
  package func plan(_ filters: [Filter], order: [SortField], limit: Int, in view: IndexView?) -> Plan {
    let (candidates, scans): ([Plan], Bool) = candidates(filters, order: order, limits: [limit], in: view)
    let counts: [Int] = candidates.map { view.map($0.entryCount) ?? $0.estimatedEntryCount }
    let fewest: Double = Double(max(1, counts.min() ?? 1))
    func cost(_ i: Int) -> (Double, Int) {
      let (plan, count): (Plan, Double) = (candidates[i], Double(counts[i]))
      // An ordered source stops early. Its share of matches is assumed to be as high as the other sources allow.
      let ordered: Double = Double(limit) * Double(plan.sources.count) * count / fewest
      return (plan.isOrdered ? min(count, ordered) : count, -plan.usedFilters)
    }
    var best: Plan = candidates.indices.min { cost($0) < cost($1) }.map { candidates[$0] } ?? Plan()
    best.scans = scans
    return best
  }

  /// For each `either` whose branches all have an index: the union of their plans.
  private func unions(_ filters: [Filter], order: [SortField], limit: Int, in view: IndexView?) -> [Plan] {
    filters.indices.compactMap { i -> Plan? in
      guard case .either(let branches) = filters[i] else { return nil }
      // The other alternatives are not multiplied out.
      let others: [Filter] = filters.indices.filter { $0 != i }.map {
        if case .either = filters[$0] { .opaque } else { filters[$0] }
      }
      var union: Plan = Plan(mayRepeat: true, usedFilters: 1)
      for branch in branches {
        let part: Plan = plan(branch + others, order: order, limit: limit, in: view)
        guard !part.scans else { return nil }
        union.sources += part.sources
        if !part.isExact { union.rest = filters }
      }
      return union
    }
  }
}
