internal import TernQueryLanguage

/// The documents that have any of some words or tags.
final class TermMatcher: Matcher {
  /// A term in one of the *groups* that are scored separately: a word, a tag, or all other words with one stem.
  struct Member {
    let term: UInt32
    let group: Int
    /// It does not count in fields that are not stemmed.
    let isStemmed: Bool
  }

  /// How the terms of a field count. All text fields have positions, also those that the query excludes.
  struct FieldUse {
    var isText: Bool = false
    var isIncluded: Bool = false
    var allowsStems: Bool = true
    var weight: Double = 1
  }

  /// Sorted by term.
  private let members: [Member]
  private let sets: [SlotSet]
  /// By field; empty for tags.
  private let uses: [FieldUse]
  private let tagField: Int?
  /// The sets also have documents with the word in other fields.
  private let needsRecord: Bool
  /// For each group, the number of its documents.
  private var counts: [Int]
  @exclusivity(unchecked) private var rarities: [Double] = []
  @exclusivity(unchecked) private var frequencies: [Double] = []
  @exclusivity(unchecked) private var seenGroups: [Int] = []
  /// The union of many sets, when it is needed.
  @exclusivity(unchecked) private var bits: SlotBits?

  init(_ members: [Member], groups: Int, uses: [FieldUse], tagField: Int?, _ root: SearchRoot, _ limit: WorkLimit) {
    (self.members, self.uses, self.tagField) = (
      members.count > 1 ? members.sorted { $0.term < $1.term } : members, uses, tagField
    )
    needsRecord = uses.contains {
      $0.isText && (!$0.isIncluded || !$0.allowsStems && members.contains(where: \.isStemmed))
    }
    var (sets, counts, last): ([SlotSet], [Int], UInt32) = ([], [Int](repeating: 0, count: groups), 0)
    for member in self.members {
      guard let set: SlotSet = root.header.pointee.terms[member.term]?.documents else { continue }
      counts[member.group] = min(root.count, counts[member.group] + set.count)
      if member.term != last { sets.append(set) }
      last = member.term
    }
    (self.sets, self.counts) = (sets, counts)
    super.init(root, limit, cost: sets.reduce(0) { $0 + $1.count })
  }

  private func union() -> SlotBits {
    if bits == nil { bits = newUnion() }
    return bits ?? SlotBits(root)
  }

  private func newUnion() -> SlotBits {
    var union: SlotBits = SlotBits(root)
    for set in sets where limit.allows(nanoseconds: 50 + min(2 * set.count, root.count / 8)) { union.insert(set) }
    return union
  }

  override func collect() -> [UInt32] {
    guard limit.allows(nanoseconds: 2 * cost) else { return [] }
    var slots: [UInt32] = sets.count == 1 ? sets[0].slots : union().slots
    if needsRecord { slots.keep(limit, nanosecondsEach: 50, where: isInRecord) }
    return slots
  }

  override func retain(_ slots: inout [UInt32]) {
    if sets.count == 1, let set: SlotSet = sets.first {
      slots.keep(limit, nanosecondsEach: 10, where: set.contains)
    } else if slots.count * 20 > cost + root.count / 256 {
      slots.keep(limit, nanosecondsEach: 2, where: union().contains)
    } else {
      return super.retain(&slots)
    }
    if needsRecord { slots.keep(limit, nanosecondsEach: 50, where: isInRecord) }
  }

  override func matches(_ slot: UInt32) -> Bool {
    sets.count > 4 ? isInRecord(slot) : sets.contains { $0.contains(slot) } && (!needsRecord || isInRecord(slot))
  }

  private func isInRecord(_ slot: UInt32) -> Bool {
    var isFound: Bool = false
    if let record: DocumentRecord = root.record(slot) { scan(record, fieldGap: 0) { _, _, _ in isFound = true } }
    return isFound
  }

  /// Calls `body` for each group of each occurrence.
  private func scan(
    _ record: DocumentRecord, fieldGap: Int, _ body: (_ group: Int, _ weight: Double, _ position: Int) -> Void
  ) {
    guard let least: UInt32 = members.first?.term, let greatest: UInt32 = members.last?.term else { return }
    var position: Int = 0
    record.forEachSection { field, section in
      let use: FieldUse = field == tagField ? FieldUse(isIncluded: true) : field < uses.count ? uses[field] : FieldUse()
      guard use.isText || use.isIncluded, limit.allows(nanoseconds: 2 * section.termCount) else { return }
      for i in 0..<section.termCount {
        let term: UInt32 = section.term(i)
        position &+= term == 0 ? max(100, fieldGap) : 1
        guard term &- least <= greatest &- least, use.isIncluded else { continue }
        var (low, high): (Int, Int) = (0, members.count)
        while low < high {
          if members[(low + high) / 2].term < term { low = (low + high) / 2 + 1 } else { high = (low + high) / 2 }
        }
        while low < members.count, members[low].term == term {
          if use.allowsStems || !members[low].isStemmed { body(members[low].group, use.weight, position) }
          low += 1
        }
      }
      position &+= fieldGap
    }
  }

  override func score(_ slot: UInt32, _ scorer: Scorer) -> Double {
    if rarities.isEmpty { rarities = counts.map(scorer.rarity) }
    if hasUniformScore { return scorer.score(frequency: 1, rarity: rarities[members[0].group], of: slot) }
    guard let record: DocumentRecord = root.record(slot) else { return 0 }
    if frequencies.isEmpty { frequencies = counts.map { _ in 0 } }
    scan(record, fieldGap: 0) { group, weight, _ in
      if frequencies[group] == 0 { seenGroups.append(group) }
      frequencies[group] = tagField == nil ? frequencies[group] + weight : 1
    }
    var total: Double = 0
    for group in seenGroups {
      total = scorer.combine(total, scorer.score(frequency: frequencies[group], rarity: rarities[group], of: slot))
      frequencies[group] = 0
    }
    seenGroups.removeAll(keepingCapacity: true)
    return total
  }

  override var knownCount: Int? { sets.count == 1 && !needsRecord ? cost : super.knownCount }
  override func exactBits() -> SlotBits? { needsRecord ? nil : newUnion() }
  override var hasUniformScore: Bool { tagField != nil && members.count == 1 }
  override var hasPositions: Bool { tagField == nil }
  override var words: [UInt32] { tagField == nil ? members.map(\.term) : [] }

  override func appendPositions(in record: DocumentRecord, fieldGap: Int, to positions: inout [Int]) {
    if tagField == nil { scan(record, fieldGap: fieldGap) { positions.append($2) } }
  }
}
