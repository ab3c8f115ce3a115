/// The ids just below a counter's value that no write has used yet.
///
/// When the leader accepts an id from one member's `IDClass`, the counter jumps over ids of the other classes. Other
/// members may already have chosen those ids, so the leader remembers that they are still free. The node's lock guards
/// this state.
final class SkippedIDs {
  /// How many ids below the counter are tracked. Any lower id counts as used. The value must be a multiple of 64.
  static let window: Int = 16384

  /// The value to which the leader last set the counter. It is never negative.
  private(set) var counter: Int
  /// The exclusive lower bound of the tracked ids: `bits` is only valid for ids above `floor` and up to `counter`.
  private var floor: Int
  /// A ring buffer with one bit for each id, indexed by the id modulo `window`. A set bit means that the id is free.
  private var bits: [UInt64] = Array(repeating: 0, count: window / 64)

  init(counter: Int) {
    self.counter = counter
    floor = counter
  }

  /// Returns whether the id was skipped and is still free.
  ///
  /// - Parameter id: an id that is not above `counter`
  func contains(_ id: Int) -> Bool { id > floor && bits[id % Self.window / 64] & 1 << UInt64(id % 64) != 0 }

  /// Marks the ids of `use` as taken.
  func remove(_ use: IDUse) {
    for id in stride(from: use.last, through: max(use.first, floor + 1), by: -use.step) { set(id, isFree: false) }
  }

  /// Records that the counter has risen to `value`.
  ///
  /// - Parameter skips: whether the ids above the old value and up to `value` count as free, until `remove` takes them
  func raise(to value: Int, skips: Bool) {
    guard value > counter else { return }
    floor = max(floor, value - Self.window)
    for id in max(counter, floor) + 1...value { set(id, isFree: skips) }
    counter = value
  }

  /// Returns the counter to its earlier value, after the transaction that raised it was undone.
  func lower(to value: Int) {
    counter = min(counter, value)
    floor = min(floor, counter)
  }

  private func set(_ id: Int, isFree: Bool) {
    let bit: UInt64 = 1 << UInt64(id % 64)
    let word: Int = id % Self.window / 64
    if isFree { bits[word] |= bit } else { bits[word] &= ~bit }
  }
}
