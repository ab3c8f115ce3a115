/// The ids just below a counter that nobody has yet. An id of one member's `IDClass` raises the counter over ids of
/// the other classes, which those members may have chosen already.
final class SkippedIDs {
  /// An id that is further below the counter counts as used. A multiple of 64.
  static let window: Int = 16384

  /// The value that the leader has last given the counter. It is not negative.
  private(set) var counter: Int
  /// The bits are valid for the ids above this one, up to `counter`.
  private var floor: Int
  /// A ring with one bit for each id, which is set if the id is free.
  private var bits: [UInt64] = Array(repeating: 0, count: window / 64)

  init(counter: Int) {
    self.counter = counter
    floor = counter
  }

  /// - Parameter id: not above `counter`
  func contains(_ id: Int) -> Bool { id > floor && bits[id % Self.window / 64] & 1 << UInt64(id % 64) != 0 }

  func remove(_ use: IDUse) {
    for id in stride(from: use.last, through: max(use.first, floor + 1), by: -use.step) { set(id, isFree: false) }
  }

  /// - Parameter skips: the ids up to the new value are free, unless `remove` follows
  func raise(to value: Int, skips: Bool) {
    guard value > counter else { return }
    floor = max(floor, value - Self.window)
    for id in max(counter, floor) + 1...value { set(id, isFree: skips) }
    counter = value
  }

  /// The transaction that has raised the counter from this value is undone.
  func lower(to value: Int) {
    counter = min(counter, value)
    floor = min(floor, counter)
  }

  private func set(_ id: Int, isFree: Bool) {
    let bit: UInt64 = 1 << UInt64(id % 64)
    if isFree { bits[id % Self.window / 64] |= bit } else { bits[id % Self.window / 64] &= ~bit }
  }
}
