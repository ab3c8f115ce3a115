/// Tests candidates against the filters that their plan has not used, as far as the indexes can tell.
final class FilterCheck {
  enum Verdict { case fails, undecided, holds }

  private enum Kind {
    case field(Int, ValueRanges, isWanted: Bool)
    case all([FilterCheck])
    case any([FilterCheck])
    case opaque
  }

  private let kind: Kind
  /// How many candidates are certain to come.
  private let expected: Int
  @exclusivity(unchecked) private var lookups: Int = 0
  /// The number of lookups at which `collectIDs` is next worth a call.
  @exclusivity(unchecked) private var nextReview: Int = 0
  /// All documents with a value in the ranges.
  @exclusivity(unchecked) private var ids: IDSet?

  private init(_ kind: Kind, expecting expected: Int) {
    self.kind = kind
    self.expected = expected
  }

  static func all(_ filters: [Filter], expecting expected: Int) -> FilterCheck {
    // Later filters only see the candidates that have passed the first.
    let checks: [FilterCheck] = filters.enumerated().map { one($1, expecting: $0 == 0 ? expected : 0) }
    return checks.count == 1 ? checks[0] : FilterCheck(.all(checks), expecting: expected)
  }

  private static func one(_ filter: Filter, expecting expected: Int) -> FilterCheck {
    let kind: Kind =
      switch filter {
      case .field(let field, let ranges): .field(field, ranges, isWanted: true)
      case .lacks(let field, let ranges): .field(field, ranges, isWanted: false)
      case .either(let branches): .any(branches.map { all($0, expecting: 0) })
      case .opaque: .opaque
      }
    return FilterCheck(kind, expecting: expected)
  }

  func verdict(on candidate: Candidate) -> Verdict {
    switch kind {
    case .field(let field, let ranges, let isWanted):
      hasValue(of: field, in: ranges, candidate) == isWanted ? .holds : .fails
    case .all(let checks): Self.verdict(of: checks, on: candidate, decisive: .fails, otherwise: .holds)
    case .any(let checks): Self.verdict(of: checks, on: candidate, decisive: .holds, otherwise: .fails)
    case .opaque: .undecided
    }
  }

  private static func verdict(of checks: [FilterCheck], on candidate: Candidate, decisive: Verdict, otherwise: Verdict)
    -> Verdict
  {
    var result: Verdict = otherwise
    for check in checks {
      let verdict: Verdict = check.verdict(on: candidate)
      if verdict == decisive { return decisive }
      if verdict == .undecided { result = .undecided }
    }
    return result
  }

  @inline(__always)
  private func hasValue(of field: Int, in ranges: ValueRanges, _ candidate: Candidate) -> Bool {
    if let ids { return ids.contains(candidate.id) }
    if !candidate.isAtHand(field, inTree: candidate.tree) {
      lookups += 1
      if lookups >= nextReview { collectIDs(of: field, in: ranges.ranges, candidate) }
    }
    return candidate.hasValue(of: field, needsEnd: false, where: ranges.contains)
  }

  /// Reads all ids of the ranges from the field's own index, once that costs no more than the lookups that are past or
  /// certain.
  private func collectIDs(of field: Int, in ranges: [ByteRange], _ candidate: Candidate) {
    let (view, paid): (IndexView, Int) = (candidate.view, max(lookups, expected))
    // Counting a range takes two lookups.
    nextReview = 2 * ranges.count
    guard paid >= nextReview else { return }
    nextReview = .max
    guard let home: FieldPositions.Home = view.set.fieldPositions[field].home, home.position == 0, home.isComplete,
      !ranges.contains(where: \.isLong)
    else { return }
    let tree: Int = IndexRoot.firstIndex + home.index
    let parts: [Range<Int>] = ranges.map(view.tree(tree).ranks)
    nextReview = parts.reduce(0) { $0 + $1.count } / QueryMeter.lookup
    if paid >= nextReview { ids = IDSet(tree: tree, parts, in: view, candidate.meter) }
  }
}
