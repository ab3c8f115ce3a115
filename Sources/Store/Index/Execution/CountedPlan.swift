internal import TernEngine

/// A plan, with the range of ranks that each of its sources covers in the index trees at one moment.
package struct CountedPlan {
  package let plan: Plan
  /// For each source.
  var ranks: [Range<Int>]
  /// The number of entries.
  package let count: Int
  package let isOrdered: Bool

  init(_ plan: Plan, in view: IndexView) {
    self.plan = plan
    var tree: Int?
    var finder = RankFinder(ByteTree())
    var isOrdered: Bool = true
    ranks = plan.sources.withUnsafeBufferPointer { sources in
      sources.indices.map { i in
        if exchange(&tree, with: sources[i].tree) != tree { finder = RankFinder(view.tree(sources[i].tree)) }
        isOrdered = isOrdered && sources[i].isOrdered
        return finder.ranks(of: sources[i].range)
      }
    }
    count = ranks.reduce(0) { $0 + $1.count }
    self.isOrdered = isOrdered
  }

  var sources: [Plan.Source] { plan.sources }
  /// Each match has exactly one entry, and there are no others. They are then all in one tree.
  var isCountable: Bool { plan.isExact && !plan.mayRepeat }

  /// For a plan with one tree: the ascending ranks of its entries whose documents have expired, but are not removed
  /// yet.
  func expiredRanks(in view: IndexView, _ meter: QueryMeter) -> [Int] {
    guard view.expiredCount > 0, let tree: Int = sources.first?.tree else { return [] }
    guard view.expiredCount <= count else { return expiredRanks(byWalking: tree, in: view, meter) }
    let ranges = RangeUnion(sources.map { ($0.tree, $0.range) })
    var found: Set<Int> = []
    view.tree(IndexRoot.expiries).walk(view.expiredRange) { expiry in
      let id: RawBytes = expiry.id(inTree: IndexRoot.expiries)
      view.postings(of: id).bytes.withUnsafeBytes { postings in
        RawPostings(bytes: postings).forEachKey { number, key in
          guard ranges.contains(key, inTree: number) else { return }
          found.insert(view.tree(tree).rank(of: key))
          if let notes: QueryNotes = view.notes { view.set.layout.key(of: id).withUnsafeBytes(notes.noteExpired) }
        }
      }
      return meter.spend(QueryMeter.document)
    }
    return found.sorted()
  }

  private func expiredRanks(byWalking tree: Int, in view: IndexView, _ meter: QueryMeter) -> [Int] {
    var found: [Int] = []
    for (source, ranks) in zip(sources, ranks) {
      var rank: Int = ranks.lowerBound
      view.tree(tree).walk(source.range) { key in
        if !view.set.layout.key(of: key.id(inTree: tree)).withUnsafeBytes(view.exists) { found.append(rank) }
        rank += 1
        return meter.spend(QueryMeter.document)
      }
    }
    return found.sorted()
  }
}
