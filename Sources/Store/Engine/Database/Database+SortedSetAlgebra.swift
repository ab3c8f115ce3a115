/// Unions, intersections and differences of sorted sets. Plain sets can take part, and their members have a score of 1.
extension Database {
  package enum ScoreAggregate: Sendable {
    case sum, min, max

    /// As in Redis, the sum of opposite infinities is 0.
    @inline(__always)
    func join(_ a: Double, _ b: Double) -> Double {
      switch self {
      case .sum:
        let sum = a + b
        return sum.isNaN ? 0 : sum
      case .min: return b < a ? b : a
      case .max: return b > a ? b : a
      }
    }
  }

  /// A source of the operation.
  struct ScoredSource {
    fileprivate enum Members {
      case none
      case plain(SetView)
      case scored(SortedSetView)
    }
    fileprivate let members: Members
    fileprivate let block: Block?
    var weight = 1.0
    /// AGGREGATE COUNT: every member counts with a score of 1.
    var ignoresScores: Bool = false

    /// `entry` has a set or a sorted set.
    init(_ entry: Entry?) {
      block = entry?.valueBlock
      members =
        switch entry {
        case nil: .none
        case .some(let entry): entry.type == .set ? .plain(SetView(entry)) : .scored(SortedSetView(entry))
        }
    }

    var count: Int {
      switch members {
      case .none: 0
      case .plain(let set): set.count
      case .scored(let set): set.count
      }
    }

    func score(_ member: UnsafeRawBufferPointer) -> Double? {
      switch members {
      case .none: nil
      case .plain(let set): set.contains(member) ? 1 : nil
      case .scored(let set): set.score(member)
      }
    }

    func forEach(_ body: (UnsafeRawBufferPointer, Double) -> Void) {
      switch members {
      case .none: return
      case .plain(let set): set.forEach { $0.withBytes { body($0, 1) } }
      case .scored(let set): set.forEach(body)
      }
    }

    /// Like `forEach`, but ends when `body` returns false.
    func forEachWhile(_ body: (UnsafeRawBufferPointer, Double) -> Bool) {
      switch members {
      case .none: return
      case .plain(let set): set.forEachWhile { $0.withBytes { body($0, 1) } }
      case .scored(let set):
        var goesOn = true
        var start = 0
        // Runs in pieces, so that an early end wastes at most one of them.
        while goesOn, start < set.count {
          let end = Swift.min(start + 64, set.count)
          set.forEach(start..<end) { if goesOn { goesOn = body($0, $1) } }
          start = end
        }
      }
    }
  }

  /// The sets at `count` keys. Throws if one of them has another type.
  func scoredSources(_ count: Int, _ key: (Int) -> KeyView) throws(CommandError) -> [ScoredSource] {
    var sources: [ScoredSource] = []
    for i in 0..<count {
      let entry = find(key(i))
      if let entry, entry.type != .sortedSet, entry.type != .set { throw .wrongType }
      sources.append(ScoredSource(entry))
    }
    return sources
  }

  /// Smaller sets first, and otherwise in the given order. This determines the order in which scores are added.
  private func sorted(_ sources: [ScoredSource]) -> [ScoredSource] {
    sources.enumerated().sorted { ($0.element.count, $0.offset) < ($1.element.count, $1.offset) }.map(\.element)
  }

  @inline(__always)
  private func weighted(_ score: Double, _ source: ScoredSource) -> Double {
    let product = source.ignoresScores ? source.weight : score * source.weight
    return product.isNaN ? 0 : product
  }

  /// Members of any of the sets.
  func unionScored(_ sources: [ScoredSource], _ aggregate: ScoreAggregate) -> SortedSetBuilder {
    var builder = sortedSetBuilder
    for source in sorted(sources) {
      source.forEach { member, score in _ = builder.join(member, weighted(score, source)) { aggregate.join($0, $1) } }
    }
    return builder
  }

  /// Members of all of the sets: each with its score, until `body` returns false.
  func intersectScored(
    _ sources: [ScoredSource], _ aggregate: ScoreAggregate, _ body: (UnsafeRawBufferPointer, Double) -> Bool
  ) {
    // An array would be retained for each member.
    sorted(sources).withUnsafeBufferPointer { sources in
      guard let first = sources.first, first.count > 0 else { return }
      first.forEachWhile { member, ownScore in
        var score = weighted(ownScore, first)
        for source in sources.dropFirst() {
          // A set that occurs twice need not be searched.
          guard let other = source.block == first.block ? ownScore : source.score(member) else { return true }
          score = aggregate.join(score, source.ignoresScores ? source.weight : other * source.weight)
        }
        return body(member, score)
      }
    }
  }

  func intersectionScored(_ sources: [ScoredSource], _ aggregate: ScoreAggregate) -> SortedSetBuilder {
    var builder = sortedSetBuilder
    intersectScored(sources, aggregate) { member, score in
      builder.append(member, score)
      return true
    }
    return builder
  }

  /// Members of the first set that are in no other one.
  func differenceScored(_ sources: [ScoredSource]) -> SortedSetBuilder {
    var builder = sortedSetBuilder
    guard let first = sources.first else { return builder }
    // If the first set occurs again, nothing is left.
    if let block = first.block, sources.dropFirst().contains(where: { $0.block == block }) { return builder }
    first.forEach { member, score in
      if !sources.dropFirst().contains(where: { $0.score(member) != nil }) { builder.append(member, score) }
    }
    return builder
  }
}
