internal import TernEngine

/// Removes the receipts of one database that this leader has seen unchanged for half an hour.
///
/// It counts steady time. An expiry would follow the time of day, so a clock that is set forward would remove receipts
/// that are needed. Only writes leave receipts, so it runs with them, and an idle cluster writes nothing.
struct ReceiptSweeper {
  private static let idleMilliseconds: Int64 = 1_800_000
  /// No receipt is removed within this time after its batch has left, even if the leader's clock is a tenth faster.
  static let safeMilliseconds: Int64 = 1_500_000
  private static let stepMilliseconds: Int64 = 1000
  private static let visitsPerStep: Int = 1000
  private static let removalsPerStep: Int = 128

  private var cursor: UInt64
  private var nextStep: Int64 = .min
  /// The oldest first.
  private var sightings: [(key: Bytes, number: Int64?, time: Int64)] = []
  /// The keys in `sightings`.
  private var keys: Set<Bytes> = []

  /// - Parameter cursor: differs between leaderships, so that short ones do not all visit the same keys
  init(cursor: UInt64) { self.cursor = cursor }

  mutating func step(in db: borrowing Writer, now: Int64) {
    guard now >= nextStep else { return }
    nextStep = now + Self.stepMilliseconds
    let due: Int = sightings.prefix(Self.removalsPerStep).count { now - $0.time >= Self.idleMilliseconds }
    for (key, number, _) in sightings[..<due] {
      keys.remove(key)
      if Receipt.number(at: key, in: db.database) == number { _ = db.delete(key) }
    }
    sightings.removeFirst(due)
    let (next, found): (UInt64, [[UInt8]]) = db.database.scan(
      from: cursor, count: Self.visitsPerStep,
      matching: { $0.first == UInt8(ascii: "_") && $0.starts(with: Receipt.prefix.utf8) })
    cursor = next
    for key in found.map({ Bytes($0) }) where keys.insert(key).inserted {
      sightings.append((key, Receipt.number(at: key, in: db.database), now))
    }
  }
}
