internal import TernEngine

/// Maps the hash of each key to a log offset after which the key has not changed. If that offset is committed, a
/// client's read of the key need not wait. Guarded by the node's lock.
///
/// Keys share a fixed number of slots, so nothing ever has to be removed. A collision is harmless: it only makes a read
/// wait unnecessarily.
struct KeyOffsets {
  private static let slotCount: Int = 1 << 14

  private var slots: [Int64] = Array(repeating: .min, count: KeyOffsets.slotCount)
  /// The lower bound for all keys. Changes before this offset were not recorded, so any key may have changed up to
  /// here.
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
