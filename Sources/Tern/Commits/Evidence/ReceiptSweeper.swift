internal import TernEngine

/// Removes the receipts of one database that this leader has seen unchanged for half an hour. A receipt is the key that
/// stores the outcome of a batch, in case the answer is lost.
///
/// The sweeper measures time with the steady clock. An expiry time would follow the wall clock, so setting that clock
/// forward would remove receipts that are still needed. Only writes leave receipts, so the sweeper runs as part of
/// writes, and an idle cluster writes nothing. The node's lock guards its state.
struct ReceiptSweeper {
  private static let idleMilliseconds: Int64 = 1_800_000
  /// How long after sending a batch the sender can be sure that the sweeper has not removed its receipt, even if the
  /// leader's clock runs 10% faster than the sender's.
  static let safeMilliseconds: Int64 = 1_500_000
  private static let stepMilliseconds: Int64 = 1000
  private static let visitsPerStep: Int = 1000
  private static let removalsPerStep: Int = 128

  /// The position at which the scan of the database continues.
  private var cursor: UInt64
  /// The earliest time for the next step, in milliseconds of the steady clock.
  private var nextStep: Int64 = .min
  /// The receipts that the scan has found, oldest first, each with its batch number and the time at which it was found.
  private var candidates: [(key: Bytes, number: Int64?, time: Int64)] = []
  /// The keys in `candidates`, so that no receipt is listed twice.
  private var keys: Set<Bytes> = []

  /// - Parameter cursor: where the scan starts. It should differ between leaderships, so that a series of short
  ///   leaderships does not visit the same keys each time.
  init(cursor: UInt64) { self.cursor = cursor }

  /// Removes some receipts that have stayed unchanged long enough, and scans a further part of the database. It does
  /// this at most once per `stepMilliseconds`.
  mutating func step(in db: borrowing Writer, now: Int64) {
    guard now >= nextStep else { return }
    nextStep = now + Self.stepMilliseconds
    let due: Int = candidates.prefix(Self.removalsPerStep).count { now - $0.time >= Self.idleMilliseconds }
    for (key, number, _) in candidates[..<due] {
      keys.remove(key)
      if Receipt.number(at: key, in: db.database) == number { _ = db.delete(key) }
    }
    candidates.removeFirst(due)
    let (next, found): (UInt64, [[UInt8]]) = db.database.scan(
      from: cursor, count: Self.visitsPerStep,
      matching: { $0.first == UInt8(ascii: "_") && $0.starts(with: Receipt.prefix.utf8) })
    cursor = next
    for key in found.map({ Bytes($0) }) where keys.insert(key).inserted {
      candidates.append((key, Receipt.number(at: key, in: db.database), now))
    }
  }
}
