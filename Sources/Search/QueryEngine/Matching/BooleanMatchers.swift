internal import TernQueryLanguage

/// The documents that match all parts, whose words may have to stand close to each other.
final class AllMatcher: Matcher {
  /// Keeps a phrase within one field. With a slop, positions continue from one field to the next, as in Redis Stack.
  private static let fieldGap: Int = 1 << 32

  private let parts: [Matcher]
  private let byCost: [Matcher]
  /// The parts that have positions.
  private let worded: [Matcher]
  private let proximity: (slop: Int, isInOrder: Bool)?
  @exclusivity(unchecked) private var positions: [Int] = []
  @exclusivity(unchecked) private var lists: [Range<Int>] = []

  /// There is at least one part.
  init(_ parts: [Matcher], slop: Int?, isInOrder: Bool, _ root: SearchRoot, _ limit: WorkLimit) {
    self.parts = parts
    byCost =
      zip(parts, parts.dropFirst()).allSatisfy { $0.cost <= $1.cost } ? parts : parts.sorted { $0.cost < $1.cost }
    worded = parts.filter(\.hasPositions)
    proximity = worded.count > 1 && (slop != nil || isInOrder) ? (min(slop ?? .max, Self.fieldGap / 2), isInOrder) : nil
    super.init(root, limit, cost: byCost.first?.cost)
  }

  override func collect() -> [UInt32] {
    var slots: [UInt32] = byCost.first?.collect() ?? []
    retain(&slots, from: 1)
    return slots
  }

  override func retain(_ slots: inout [UInt32]) { retain(&slots, from: 0) }

  private func retain(_ slots: inout [UInt32], from first: Int) {
    for part in byCost.dropFirst(first) where !slots.isEmpty { part.retain(&slots) }
    if proximity != nil { slots.keep(limit, nanosecondsEach: 300, where: isClose) }
  }

  override func matches(_ slot: UInt32) -> Bool {
    limit.allows(nanoseconds: 10 * parts.count) && byCost.allSatisfy { $0.matches(slot) } && isClose(slot)
  }

  override func score(_ slot: UInt32, _ scorer: Scorer) -> Double {
    parts.reduce(0) { $0 + $1.weight * $1.score(slot, scorer) }
  }

  override func exactBits() -> SlotBits? {
    guard proximity == nil, parts.count <= Self.combinedPartsMax, var all: SlotBits = byCost.first?.exactBits() else {
      return nil
    }
    for part in byCost.dropFirst() where !part.matchesAll {
      if let range: RangeMatcher = part as? RangeMatcher, range.retain(bits: &all) { continue }
      let excluded: Matcher? = (part as? NotMatcher)?.part
      guard limit.allows(nanoseconds: root.count / 32), let bits: SlotBits = (excluded ?? part).exactBits() else {
        return nil
      }
      if excluded == nil { all.combine(with: bits, &) } else { all.combine(with: bits) { $0 & ~$1 } }
    }
    return all
  }

  override func bounds(of field: Int) -> ClosedRange<UInt64>? { parts.lazy.compactMap { $0.bounds(of: field) }.first }
  override var hasUniformScore: Bool { parts.allSatisfy(\.hasUniformScore) }
  override var hasPositions: Bool { !worded.isEmpty }
  override var words: [UInt32] { parts.flatMap(\.words) }

  override func appendPositions(in record: DocumentRecord, fieldGap: Int, to positions: inout [Int]) {
    for part in worded { part.appendPositions(in: record, fieldGap: fieldGap, to: &positions) }
  }

  /// Puts the sorted positions of each part that has some into `positions`, and where they are into `lists`.
  private func findPositions(_ slot: UInt32, fieldGap: Int) {
    positions.removeAll(keepingCapacity: true)
    lists.removeAll(keepingCapacity: true)
    guard let record: DocumentRecord = root.record(slot) else { return }
    for part in worded {
      let start: Int = positions.count
      part.appendPositions(in: record, fieldGap: fieldGap, to: &positions)
      if type(of: part) != TermMatcher.self { positions[start...].sort() }
      if positions.count > start { lists.append(start..<positions.count) }
    }
  }

  /// Whether one word of each part can be chosen with at most `slop` others between them all.
  private func isClose(_ slot: UInt32) -> Bool {
    guard let (slop, isInOrder) = proximity else { return true }
    findPositions(slot, fieldGap: slop == 0 ? Self.fieldGap : 0)
    guard lists.count > 1 else { return true }
    while limit.allows(nanoseconds: 3 * lists.count) {
      var (first, last, earliest): (Int, Int, Int) = (.max, .min, 0)
      for i in lists.indices {
        while isInOrder, let next: Int = lists[i].first, positions[next] <= last { lists[i].removeFirst() }
        guard let next: Int = lists[i].first else { return false }
        if positions[next] < first { (first, earliest) = (positions[next], i) }
        last = max(last, positions[next])
      }
      if last - first - (lists.count - 1) <= slop { return true }
      lists[earliest].removeFirst()
    }
    return false
  }

  /// What TFIDF divides by: the root of the summed squares of the least distances between the words of successive
  /// parts.
  func spread(_ slot: UInt32) -> Double {
    guard worded.count > 1 else { return 1 }
    findPositions(slot, fieldGap: 0)
    var sum: Double = 0
    for part in lists.indices.dropFirst() {
      var (a, b, least): (Range<Int>, Range<Int>, Int) = (lists[part - 1], lists[part], .max)
      while let i: Int = a.first, let j: Int = b.first {
        least = min(least, abs(positions[i] - positions[j]))
        if positions[i] < positions[j] { a.removeFirst() } else { b.removeFirst() }
      }
      sum += Double(least) * Double(least)
    }
    return max(1, sum.squareRoot().rounded(.down))
  }
}

/// The documents that match any part.
final class AnyMatcher: Matcher {
  private let parts: [Matcher]

  init(_ parts: [Matcher], _ root: SearchRoot, _ limit: WorkLimit) {
    self.parts = parts
    super.init(root, limit, cost: parts.reduce(0) { $0 + $1.cost })
  }

  private func union() -> SlotBits {
    var bits: SlotBits = SlotBits(root)
    for part in parts where limit.allows(nanoseconds: 3 * part.cost) {
      for slot in part.collect() { bits.insert(slot) }
    }
    return bits
  }

  override func collect() -> [UInt32] { union().slots }

  override func exactBits() -> SlotBits? {
    guard parts.count <= Self.combinedPartsMax else { return nil }
    var all: SlotBits = SlotBits(root)
    for part in parts {
      guard limit.allows(nanoseconds: root.count / 32), let bits: SlotBits = part.exactBits() else { return nil }
      all.combine(with: bits, |)
    }
    return all
  }

  override func retain(_ slots: inout [UInt32]) {
    guard slots.count * parts.count > cost + root.count / 256 else { return super.retain(&slots) }
    let bits: SlotBits = union()
    slots.keep(limit, nanosecondsEach: 2, where: bits.contains)
  }

  override func matches(_ slot: UInt32) -> Bool {
    limit.allows(nanoseconds: 10 * parts.count) && parts.contains { $0.matches(slot) }
  }

  override func score(_ slot: UInt32, _ scorer: Scorer) -> Double {
    guard limit.allows(nanoseconds: 20 * parts.count) else { return 0 }
    return parts.reduce(0) { $1.matches(slot) ? scorer.combine($0, $1.weight * $1.score(slot, scorer)) : $0 }
  }

  override var hasUniformScore: Bool { false }
  override var hasPositions: Bool { parts.contains(where: \.hasPositions) }
  override var words: [UInt32] { parts.flatMap(\.words) }

  override func appendPositions(in record: DocumentRecord, fieldGap: Int, to positions: inout [Int]) {
    for part in parts { part.appendPositions(in: record, fieldGap: fieldGap, to: &positions) }
  }
}

/// The documents that do not match its part.
final class NotMatcher: Matcher {
  let part: Matcher

  init(_ part: Matcher) {
    self.part = part
    super.init(part.root, part.limit, cost: part.root.count + 1)
  }

  override func retain(_ slots: inout [UInt32]) {
    guard slots.count > 64 else { return super.retain(&slots) }
    var excluded: [UInt32] = slots
    if part.cost < slots.count { excluded = part.collect() } else { part.retain(&excluded) }
    var bits: SlotBits = SlotBits(root)
    for slot in excluded { bits.insert(slot) }
    slots.keep(limit, nanosecondsEach: 2) { !bits.contains($0) }
  }

  override var knownCount: Int? { part.knownCount.map { root.count - $0 } }
  override func matches(_ slot: UInt32) -> Bool { !part.matches(slot) }
  override func score(_ slot: UInt32, _ scorer: Scorer) -> Double { 0 }
}

/// Every document, with the score of its part where that matches.
final class OptionalMatcher: Matcher {
  private let part: Matcher

  init(_ part: Matcher) {
    self.part = part
    super.init(part.root, part.limit, cost: part.root.count + 1)
  }

  override var matchesAll: Bool { true }
  override var hasUniformScore: Bool { false }
  override func score(_ slot: UInt32, _ scorer: Scorer) -> Double {
    part.matches(slot) ? part.weight * part.score(slot, scorer) : 0
  }
  override var words: [UInt32] { part.words }
}
