package import TernEngine
internal import TernIndex
package import TernQueryLanguage
internal import TernVectors

/// What a query needs besides its tree.
package struct QueryOptions: Sendable {
  /// Thrown while a field that the query needs is being indexed.
  package static let notReady: CommandError = CommandError("TRYAGAIN The index is still being built")
  static let expansionsMax: Int = 1_000_000

  package var scorer: Scorer.Kind = .tfidf
  /// BM25STD.NORM: scores are divided by the highest.
  var normalizesScores: Bool = false
  package var stems: Bool = true
  var slop: Int?
  var isInOrder: Bool = false
  /// INFIELDS
  var fields: [[UInt8]]?
  /// INKEYS
  package var keys: [[UInt8]]?
  /// The shortest prefix, suffix or infix that matches anything.
  package var prefixMin: Int = 2
  /// An index that is being built answers with the documents that it has so far.
  var acceptsPartial: Bool = false
  /// That of the query's words; nil: that of each document.
  var language: Language?
  /// Only these results are needed, and the number of all.
  var page: FirstPage?
  /// False for WITHOUTCOUNT: the number of results that a sorted page reports ends with the page.
  var countsAll: Bool = true

  package init() {}

  /// Throws unless the index has all of its documents.
  func requireComplete(_ root: SearchRoot) throws(CommandError) {
    try requireReady(0, in: root)
    guard !acceptsPartial, let key: [UInt8] = root.header.pointee.oversized.example else { return }
    throw CommandError(
      "ERR The index lacks '\(printable(key, count: 256))', which is beyond its limits: shorten or delete that document"
    )
  }

  func requireReady(_ field: Int, in root: SearchRoot) throws(CommandError) {
    guard field < root.header.pointee.readyFields || acceptsPartial else { throw Self.notReady }
  }
}

/// The documents that a query finds and that have not expired. A *row* is a position in `slots`.
package final class Hits {
  package let reader: IndexReader
  @exclusivity(unchecked) package private(set) var slots: [UInt32] = []
  /// The number of matches, if `slots` has only the candidates for `QueryOptions.page`.
  private var matchCount: Int?
  /// For KNN, of each row. They are nearest first then.
  @exclusivity(unchecked) package private(set) var nearest: [Double]?
  /// The names of the distances: that of KNN, then those of ranges.
  let distanceNames: [[UInt8]]
  let matcher: Matcher
  let phrases: [[TermPattern]]
  private let ranges: [VectorProbe]
  private let options: QueryOptions
  private let limit: WorkLimit

  /// - Parameter isIncluded: a further condition for a document
  package init(
    _ query: Query, in reader: IndexReader, _ options: QueryOptions, _ limit: WorkLimit,
    isIncluded: ((UInt32) -> Bool)? = nil
  ) throws(CommandError) {
    (self.reader, self.options, self.limit) = (reader, options, limit)
    var builder: MatcherBuilder = MatcherBuilder(reader, options, limit)
    try options.requireComplete(reader.root)
    let scope: [Int] = reader.index.textFields
    matcher = try builder.matcher(query.root, scope: options.fields.map { builder.narrow(scope, to: $0) } ?? scope)
    ranges = builder.distances.map(\.probe)
    phrases = builder.phrases
    guard let clause: VectorClause = query.nearest else {
      distanceNames = builder.distances.map(\.name)
      if let page: FirstPage = options.page, isIncluded == nil, distanceNames.isEmpty {
        find(page)
      } else {
        slots = matching(isIncluded)
      }
      try limit.spend(nanoseconds: 0)
      return
    }
    distanceNames =
      [clause.distanceName ?? Array("__".utf8) + clause.field + Array("_score".utf8)] + builder.distances.map(\.name)
    var found: [Neighbor] = []
    if let probe: VectorProbe = try builder.probe(clause) {
      let isUnfiltered: Bool = matcher.matchesAll && options.keys == nil && isIncluded == nil
      if isUnfiltered { found = probe.search(among: nil, reader.root, limit) }
      if !isUnfiltered || found.contains(where: { reader.isExpired($0.slot) }) {
        found = probe.search(among: matching(isIncluded), reader.root, limit)
      }
    }
    slots = found.map(\.slot)
    if zip(found, found.dropFirst()).contains(where: { $0.distance == $1.distance }) {
      var count: Int = found.count
      if case .count(let wanted) = clause.limit { count = wanted }
      found = try first(count) { ValueKey.of(found[$0].distance) }.map { found[$0] }
      slots = found.map(\.slot)
    }
    nearest = found.map(\.distance)
    try limit.spend(nanoseconds: 0)
  }

  var total: Int { matchCount ?? slots.count }

  private func find(_ page: FirstPage) {
    func isMatch(_ slot: UInt32) -> Bool { matcher.matches(slot) && !reader.isExpired(slot) }
    if !options.countsAll, options.keys == nil, page.count > 0, page.order != nil {
      slots = page.candidates(of: matcher.cost, matcher, in: reader, isMatch: isMatch) ?? matching(nil)
      matchCount = min(slots.count, page.count)
      return
    }
    if options.keys == nil, page.needsFew, let all: Int = matcher.knownCount, reader.expiredCount <= all {
      var expired: [UInt32] = reader.expiredSlots
      if !expired.isEmpty { matcher.retain(&expired) }
      let count: Int = all - expired.count
      matchCount = count
      slots = page.candidates(of: count, matcher, in: reader, isMatch: isMatch) ?? matching(nil)
      return
    }
    slots = matching(nil)
    guard page.needsFew, slots.count / 8 - 8 > page.count else { return }
    var bits: SlotBits = SlotBits(reader.root)
    for slot in slots { bits.insert(slot) }
    matchCount = slots.count
    slots = page.candidates(of: slots.count, matcher, in: reader, isMatch: bits.contains) ?? slots
  }

  private func matching(_ isIncluded: ((UInt32) -> Bool)?) -> [UInt32] {
    let root: SearchRoot = reader.root
    var slots: [UInt32]
    if let keys: [[UInt8]] = options.keys {
      slots = Set(keys.compactMap { $0.withUnsafeBytes { root.slot(of: $0, hash: reader.keys.hash.short($0)) } })
        .sorted()
      matcher.retain(&slots)
    } else {
      slots = matcher.collect()
    }
    if reader.expiredCount > 0 { slots.keep(limit, nanosecondsEach: 3) { !reader.isExpired($0) } }
    if let isIncluded { slots.keep(limit, nanosecondsEach: 2000, where: isIncluded) }
    return slots
  }

  /// - Parameter number: the position in `distanceNames`
  func distance(_ number: Int, inRow row: Int) -> Double? {
    if number == 0, let nearest { return nearest[row] }
    return ranges[number - (nearest == nil ? 0 : 1)].distance(to: slots[row], reader.root)
  }

  /// Of each row.
  package func scores() throws(CommandError) -> [Double] {
    guard nearest == nil || type(of: matcher) != Matcher.self else { return slots.map { _ in 0 } }
    let scores: [Double] = Scorer(options.scorer, reader).scores(of: slots, matcher, limit)
    try limit.spend(nanoseconds: 0)
    guard options.normalizesScores, let highest: Double = scores.max(), highest > 0, highest.isFinite else {
      return scores
    }
    return scores.map { $0 / highest }
  }

  /// All rows, in `KeyOrder`.
  func rowsByKey() throws(CommandError) -> [Int] {
    try limit.spend(nanoseconds: slots.count * 150)
    return KeyOrder.sortedIndices(of: slots.map(reader.root.key))
  }

  /// The first `count` rows by ascending sort keys; among equal ones, in `KeyOrder`.
  ///
  /// - Parameters:
  ///   - reversesTies: reverses `KeyOrder`
  ///   - compare: decides between rows with equal sort keys, as negative, zero or positive
  package func first(
    _ count: Int, reversesTies: Bool = false, compare: ((Int, Int) -> Int)? = nil, key: (Int) -> UInt64
  )
    throws(CommandError) -> [Int]
  {
    let count: Int = min(count, slots.count)
    guard count > 0 else { return [] }
    try limit.spend(nanoseconds: slots.count * (compare == nil ? 5 : 30) + count * 100)
    let (root, slots): (SearchRoot, [UInt32]) = (reader.root, slots)
    func precedes(_ a: Rank, _ b: Rank) -> Bool {
      guard a.key == b.key else { return a.key < b.key }
      let order: Int = compare?(Int(a.row), Int(b.row)) ?? 0
      guard order == 0 else { return order < 0 }
      guard a.keyHead == b.keyHead else { return (a.keyHead < b.keyHead) != reversesTies }
      return (KeyOrder.compare(root.key(slots[Int(a.row)]), root.key(slots[Int(b.row)])) < 0) != reversesTies
    }
    var ranks: [Rank] = []
    ranks.reserveCapacity(min(slots.count, 2 * count))
    // Once there are enough, only rows before this one matter.
    var bound: Rank?
    for (row, slot) in slots.enumerated() {
      let rank: Rank = Rank(
        key: key(row), keyHead: root.document(slot)?.keyHead ?? 0, row: UInt32(truncatingIfNeeded: row))
      if let bound, !precedes(rank, bound) { continue }
      if count <= 32 {
        if ranks.count == count { ranks.removeLast() }
        ranks.insert(rank, at: ranks.lastIndex { precedes($0, rank) }.map { $0 + 1 } ?? 0)
        if ranks.count == count { bound = ranks.last }
        continue
      }
      ranks.append(rank)
      guard ranks.count == 2 * count || row == slots.count - 1 else { continue }
      try limit.spend(nanoseconds: ranks.count * 50)
      ranks.sort(by: precedes)
      ranks.removeLast(max(0, ranks.count - count))
      bound = ranks.last
    }
    if count > 32, ranks.count > count { ranks.sort(by: precedes) }
    return ranks.prefix(count).map { Int($0.row) }
  }

  /// The first `count` rows by descending scores.
  package func best(_ count: Int, _ scores: [Double]) throws(CommandError) -> [Int] {
    try first(count) { ~ValueKey.of(scores[$0]) }
  }

  private struct Rank {
    let key: UInt64
    let keyHead: UInt32
    let row: UInt32
  }
}
