internal import Synchronization
internal import TernSharding

/// The short strings, such as counters, that earlier transactions of this process have left. If no other process has
/// changed them, a closure needs no round trip to read them.
///
/// The values of one transaction stay together. Those of two transactions may never have existed at the same time.
final class Guesses: Sendable {
  private static let countMax: Int = 10_000
  private static let bytesMax: Int = 32
  private static let itemsMax: Int = 8

  private let moments: Mutex<[SlotCommit.KeyOrField: SlotCopies.States]> = Mutex([:])

  /// The values that the last transaction with this key has left.
  func moment(with item: SlotCommit.KeyOrField) -> SlotCopies.States? { moments.withLock { $0[item] } }

  func note(_ states: [(item: SlotCommit.KeyOrField, state: SlotCommit.State)]) {
    var moment: SlotCopies.States = [:]
    for (item, state) in states where moment.count < Self.itemsMax && item.field == nil && state.expiry == -1 {
      if let string: [UInt8] = state.string, string.count <= Self.bytesMax { moment[item] = state }
    }
    moments.withLock { moments in
      if moments.count >= Self.countMax { moments = [:] }
      for (item, _) in states { moments[item] = moment[item] == nil ? nil : moment }
    }
  }
}
