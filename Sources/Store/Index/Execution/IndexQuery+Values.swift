/// The values of one indexed field in a query's matches, for groups, sums and subqueries.
extension IndexQuery {
  /// Gets a value, a number of matches that have it, and one document with it. A value may come again, for other
  /// matches.
  package typealias ValueVisitor = (_ value: RawBytes, _ count: Int, Candidate) -> Void

  /// After so many entries with one value, the ranks tell how many follow.
  private static var stepsBeforeJump: Int { 4 }

  /// The plan whose entries are sorted by the field, if there is one. It takes O(log n) for each different value.
  package func plan(groupedBy field: Int) -> CountedPlan? {
    Planner(view.set.layout).plan(filters, groupedBy: field).map { CountedPlan($0, in: view) }
  }

  /// Equal elements of one array count once. The indexes must decide all filters.
  package func forEachValue(of field: Int, _ grouped: CountedPlan?, _ body: ValueVisitor) {
    if let grouped { return forEachRun(of: field, in: grouped, body) }
    let isArray: Bool = field >= 0 && view.set.layout.fields[field].isArray
    var elements = ByteTable(view)
    // For each element, the number of the last match that had it.
    var lastMatches: [Int] = []
    var number: Int = 0
    forEachCandidate { candidate, _ in
      number += 1
      candidate.hasValue(of: field) { value in
        if isArray {
          let element: Int = elements.add(value).number
          if element == lastMatches.count { lastMatches.append(0) }
          guard exchange(&lastMatches[element], with: number) != number else { return false }
        }
        body(value, 1, candidate)
        return !isArray
      }
      return true
    }
  }

  private func forEachRun(of field: Int, in plan: CountedPlan, _ body: ValueVisitor) {
    note(plan.sources)
    var expired: [Int] = plan.expiredRanks(in: view, meter).reversed()
    let (candidate, cut): (Candidate, IDSet) = (candidate, IDSet(expecting: 0, in: view))
    let room = KeyRoom()
    let nextRoom = KeyRoom()
    for (source, ranks) in zip(plan.sources, plan.ranks) {
      let (tree, start): (ByteTree, Int) = (view.tree(source.tree), source.sortKeyStart ?? 0)
      var cursor = TreeCursor(tree, ranks)
      var finder = RankFinder(tree)
      while let key: RawBytes = cursor.key(in: room.start), meter.spend(QueryMeter.lookup) {
        candidate.move(to: key, inTree: source.tree)
        let value: RawBytes? = candidate.value(
          of: field, in: candidate.entryValues, ofIndex: source.tree - IndexRoot.firstIndex)
        let first: Int = cursor.ranks.lowerBound
        cursor.advance()
        if let value { Self.skip(key.first(start + value.count), &cursor, &finder, nextRoom.start) }
        var count: Int = cursor.ranks.lowerBound - first
        while expired.last ?? .max < cursor.ranks.lowerBound {
          expired.removeLast()
          count -= 1
        }
        guard count > 0 else { continue }
        if let value {
          body(value, count, candidate)
        } else if cut.insert(candidate.id) {
          forEachCutValue(of: field, at: start, body)
        }
      }
    }
  }

  /// Moves past the entries that begin with these values.
  private static func skip(
    _ values: RawBytes, _ cursor: inout TreeCursor, _ finder: inout RankFinder, _ room: UnsafeMutableRawPointer
  ) {
    for _ in 0..<stepsBeforeJump {
      guard cursor.key(in: room)?.sharedCount(with: values) == values.count else { return }
      cursor.advance()
    }
    var end = ByteWriter(room)
    end.append(values)
    end.append(ByteRange.last)
    cursor.advance(by: finder.rank(of: end.bytes) - cursor.ranks.lowerBound)
  }

  /// Decodes the present candidate for those values that its entries do not have in full.
  private func forEachCutValue(of field: Int, at start: Int, _ body: ValueVisitor) {
    let isArray: Bool = view.set.layout.fields[field].isArray
    var known = ByteTable(view)
    _ = candidate.hasDecodedValue(of: field) { value in
      if !isArray || start + value.count > DocumentLayout.entryBytesMax, known.add(value).isNew {
        body(value, 1, candidate)
      }
      return false
    }
  }
}
