internal import TernEngine

/// For each key, an offset of the log after which it has not changed.
///
/// Keys share a fixed number of slots, so nothing is ever removed. A collision only makes a read wait.
struct KeyOffsets {
  private static let slotCount: Int = 1 << 14

  private var slots: [Int64] = Array(repeating: .min, count: KeyOffsets.slotCount)
  /// Any key may have changed before this offset.
  private var start: Int64

  init(from start: Int64) { self.start = start }

  subscript(hash: UInt64) -> Int64 { max(start, slots[Self.slot(of: hash)]) }

  mutating func note(_ changes: ChangeSet, before offset: Int64) {
    guard !changes.isUnbounded else {
      start = offset
      return
    }
    for hash in changes.keys { slots[Self.slot(of: hash)] = offset }
  }

  private static func slot(of hash: UInt64) -> Int { Int(truncatingIfNeeded: hash) & (slotCount - 1) }
}
