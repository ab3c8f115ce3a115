internal import TernQueryLanguage

/// A part of a query, resolved against an index. One part finds candidates, and the others test them: so the time of a
/// conjunction depends on its most selective part.
///
/// When the limit of work is exceeded, the methods return early with any result. The caller checks the limit at the
/// end. This class itself matches every document.
class Matcher {
  /// For `exactBits`, where each part costs a pass over all slots.
  static let combinedPartsMax: Int = 32

  final let root: SearchRoot
  final let limit: WorkLimit
  @exclusivity(unchecked) final var weight: Double = 1
  /// About the number of candidates that `collect` looks at.
  @exclusivity(unchecked) final var cost: Int

  init(_ root: SearchRoot, _ limit: WorkLimit, cost: Int? = nil) {
    (self.root, self.limit, self.cost) = (root, limit, cost ?? root.count)
  }

  /// The documents that match, each once, in any order.
  func collect() -> [UInt32] {
    guard limit.allows(nanoseconds: 3 * root.header.pointee.slots.last) else { return [] }
    var slots: [UInt32] = root.allSlots
    retain(&slots)
    return slots
  }

  /// Removes the documents that do not match.
  func retain(_ slots: inout [UInt32]) { if !matchesAll { slots.keep(limit, nanosecondsEach: 20, where: matches) } }
  func matches(_ slot: UInt32) -> Bool { true }
  var matchesAll: Bool { type(of: self) == Matcher.self }

  /// The number of matches, if it is known without finding them.
  var knownCount: Int? {
    matchesAll ? root.count : cost > root.header.pointee.slots.last / 64 ? exactBits()?.count : nil
  }
  /// The matches, if the sets of terms alone decide. They are combined 64 documents at a time.
  func exactBits() -> SlotBits? { nil }
  /// The `ValueKey`s that all matches have in a field, if it limits them.
  func bounds(of field: Int) -> ClosedRange<UInt64>? { nil }

  /// Of a document that matches, without `weight`.
  func score(_ slot: UInt32, _ scorer: Scorer) -> Double { scorer.score(frequency: 1, rarity: 1, of: slot) }

  /// Whether `score` gives the same for all documents that match, if the scorer ignores their lengths.
  var hasUniformScore: Bool { true }

  /// Whether it matches words, whose positions `appendPositions` finds.
  var hasPositions: Bool { false }
  /// In ascending order, if the matcher has no parts.
  ///
  /// - Parameter fieldGap: added between two fields
  func appendPositions(in record: DocumentRecord, fieldGap: Int, to positions: inout [Int]) {}
  /// The terms of the words that a match may have.
  var words: [UInt32] { [] }
}

/// Matches no document.
final class NoMatcher: Matcher {
  init(_ root: SearchRoot, _ limit: WorkLimit) { super.init(root, limit, cost: 0) }
  override func collect() -> [UInt32] { [] }
  override func matches(_ slot: UInt32) -> Bool { false }
}

/// The documents that lack a field.
final class MissingMatcher: Matcher {
  private let field: Int

  init(field: Int, _ root: SearchRoot, _ limit: WorkLimit) {
    self.field = field
    super.init(root, limit)
  }

  override func matches(_ slot: UInt32) -> Bool { root.record(slot)?.section(field) == nil }
}

/// A set of documents, as a bit for each slot.
struct SlotBits {
  private var words: [UInt64]

  init(_ root: SearchRoot) { words = [UInt64](repeating: 0, count: root.header.pointee.slots.last / 64 + 1) }

  @inline(__always) func contains(_ slot: UInt32) -> Bool { words[Int(slot &>> 6)] &>> UInt64(slot) & 1 == 1 }
  @inline(__always) mutating func insert(_ slot: UInt32) { words[Int(slot &>> 6)] |= 1 &<< UInt64(slot) }

  var count: Int { words.reduce(0) { $0 &+ $1.nonzeroBitCount } }

  mutating func insert(_ set: SlotSet) { words.withUnsafeMutableBufferPointer { set.add(to: $0) } }

  /// Both are of one index.
  @inline(__always)
  mutating func combine(with other: SlotBits, _ operation: (UInt64, UInt64) -> UInt64) {
    words.withUnsafeMutableBufferPointer { own in for i in own.indices { own[i] = operation(own[i], other.words[i]) } }
  }

  /// Replaces the bits of each 64 slots.
  @inline(__always)
  mutating func update(_ body: (_ firstSlot: Int, _ bits: UInt64) -> UInt64) {
    words.withUnsafeMutableBufferPointer { own in for i in own.indices { own[i] = body(i &<< 6, own[i]) } }
  }

  /// In ascending order.
  var slots: [UInt32] {
    var slots: [UInt32] = []
    for (i, var bits) in words.enumerated() {
      while bits != 0 {
        slots.append(UInt32(truncatingIfNeeded: i &<< 6 | bits.trailingZeroBitCount))
        bits &= bits &- 1
      }
    }
    return slots
  }
}

extension [UInt32] {
  /// Keeps the order. It tests a batch before it moves any, so that the cache misses of the tests overlap.
  @inline(__always)
  mutating func keep(_ limit: WorkLimit, nanosecondsEach: Int, where isKept: (UInt32) -> Bool) {
    var kept: Int = 0
    withUnsafeMutableBufferPointer { slots in
      var start: Int = 0
      while start < slots.count, case let width = Swift.min(slots.count &- start, 64),
        limit.allows(nanoseconds: width &* nanosecondsEach)
      {
        var bits: UInt64 = 0
        for i in 0..<width { bits |= (isKept(slots[start &+ i]) ? 1 : 0) &<< UInt64(truncatingIfNeeded: i) }
        while bits != 0 {
          slots[kept] = slots[start &+ bits.trailingZeroBitCount]
          kept &+= 1
          bits &= bits &- 1
        }
        start &+= width
      }
    }
    removeLast(count - kept)
  }
}
