internal import Synchronization
internal import TernEngine

/// A key that tells whether a transaction was applied, when its reply is lost. It is written with the transaction, and holds the number of
/// the attempt.
///
/// A process uses each of its keys for one transaction after the other, with rising numbers. So it needs as many as it has transactions at
/// once, and an attempt that arrives after a later one does nothing.
struct Receipt {
  let key: Bytes
  /// The number of the transaction's first attempt.
  let first: Int
  /// That of the present one.
  var attempt: Int
  var lifetime: Duration = .zero

  /// The attempt that was applied; nil if there is none.
  func applied(in db: borrowing Writer) throws(TernError) -> Int? {
    guard let stored: Int = try db.get(key, as: Int.self), stored >= first, !TransactionPlants.has(.ignoresReceipts) else { return nil }
    return stored
  }

  func write(in db: borrowing Writer) throws(TernError) { try db.set(key, attempt, expiresIn: lifetime) }
}

/// What the transactions of one process share.
package final class TransactionState: Sendable {
  /// For a request that is still on its way when its caller has given up.
  private static let margin: Duration = .seconds(600)

  /// Transactions that have had a conflict over the same key try again one after the other.
  let turns: SlotTurns = SlotTurns()
  private let name: String
  private let receipts: Mutex<(count: Int, idle: [Receipt])> = Mutex((0, []))

  /// - Parameter name: no other process may have it, now or later
  package init(name: String) { self.name = name }

  /// `giveBack` must follow.
  func receipt(within limit: Duration) -> Receipt {
    var receipt: Receipt = receipts.withLock { receipts in
      if let last: Receipt = receipts.idle.popLast() { return Receipt(key: last.key, first: last.attempt + 1, attempt: last.attempt) }
      receipts.count += 1
      return Receipt(key: Bytes("__tern:commit:\(name):\(receipts.count)"), first: 1, attempt: 0)
    }
    receipt.lifetime = limit + Self.margin
    return receipt
  }

  func giveBack(_ receipt: Receipt) { receipts.withLock { $0.idle.append(receipt) } }
}
