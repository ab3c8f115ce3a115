internal import TernEngine
internal import TernNode

/// A *flight* is a batch of entries from the time it is sent to the leader until its outcome is known.
///
/// The leader answers with a *verdict*, its decision, for each entry. It also stores the verdicts in a key, the batch's
/// *receipt*. If the answer is lost, the flight sends *inquiries*, which ask for that receipt, until one is answered.
///
/// The lock of `CommitState` guards a flight. Times are milliseconds on the steady clock.
final class Flight: @unchecked Sendable {
  /// The result of sending a batch or an inquiry.
  enum Answer {
    /// One verdict for each entry, and the position of the leader's log. The list is empty if an inquiry has found that
    /// the batch was not applied.
    case verdicts([Verdict], HistoryPosition?)
    /// The replies to plain commands and the position of the leader's log, from a leader that does not support batches.
    case replies([Result<Reply, TernError>], HistoryPosition?)
    /// No leader accepted the request, for the given reason. Nothing was applied, and another attempt may succeed.
    case notTaken(String)
    /// The answer was lost for the given reason, so the batch may or may not have been applied.
    case lost(String)
    case failed(TernError)
    /// Nothing was applied, because the leader rejected the batch format and needs plain commands.
    case misunderstood
  }

  /// The properties that entries must have in common to be sent in the same batch.
  struct Kind: Equatable {
    let database: Int
    let durability: Node.Durability?
    let asksForIDs: Bool
  }

  /// A snapshot of everything that a driver needs to send a flight's batch or inquiry. The driver can use it after the
  /// queue's lock is released.
  struct Departure {
    let flight: Flight
    let batch: CommitBatch
    let wantsToken: Bool
    /// The earliest start time and the latest deadline among the flight's calls.
    let times: (began: Int64, deadline: Int64)
  }

  let kind: Kind
  /// The calls, in the order of their entries in the batch. An element is nil if that call has already received its
  /// verdict, before the answer for the whole batch arrived.
  @exclusivity(unchecked) var calls: [CommitCall?] = []
  @exclusivity(unchecked) var byteCount: Int = 0
  var receipt: Receipt?
  /// Whether the batch may change data, in which case it must not be applied twice.
  @exclusivity(unchecked) var hasEffects: Bool = false
  /// Whether the queue is still looking for this batch's receipt in the replicated data, to learn of conflicts before
  /// the answer arrives. It is only set for a batch whose entries have conditions on keys.
  @exclusivity(unchecked) var awaitsReceipt: Bool = false
  /// Why the answer to the batch was lost, or nil if it was not. Once this is set, the flight only sends inquiries, and
  /// never the entries again.
  @exclusivity(unchecked) var lossReason: String?
  /// The time at which the next inquiry is due, or nil while the batch or an inquiry is in flight.
  @exclusivity(unchecked) var inquiryTime: Int64?
  /// The time at which the flight stops trying to erase its receipt. It is only set for a flight that has no calls
  /// left, and whose only remaining job is to overwrite the receipt to free memory.
  var erasesUntil: Int64?
  /// The time at which the batch was sent. Later inquiries do not change it.
  var sentAt: Int64 = 0
  /// Abandons the request that is in flight. The link to the leader then reports the request either as never sent or as
  /// lost.
  var giveUp: (@Sendable (_ reason: String) -> Void)?

  init(_ kind: Kind) { self.kind = kind }

  /// The calls that are still waiting for this flight's answer, which excludes calls that have given up.
  var waitingCalls: [CommitCall] { calls.compactMap { $0?.isSent == true ? $0 : nil } }
}

/// Hands out the receipt keys of one process. A key is reused after its flight has finished, so the process only needs
/// as many keys as it has concurrent flights.
struct ReceiptPool {
  /// A function that returns the number in a receipt of this instance's copy of a database, or nil if there is none.
  typealias Lookup = (_ key: Bytes, _ database: Int) -> Int64?
  private static let flushMark: Bytes = Bytes(OwnKey.flushMark)

  private let name: String
  /// A hash of the process's name, by which the leader tells the reservations of different processes apart. It is sent
  /// as `CommitBatch.sender`.
  let sender: Int
  private var count: Int = 0
  private var idle: [Receipt] = []

  init(name: String) {
    self.name = name
    sender = Bytes(name).stableHash
  }

  var idleKeys: [Bytes] { idle.map(\.key) }

  /// Returns the receipt for a new batch: an idle key with its next number, or else a new key.
  mutating func take(database: Int, lookup: Lookup) -> Receipt {
    let last: Receipt? = idle.popLast()
    if last == nil { count += 1 }
    let key: Bytes = last?.key ?? Bytes("\(Receipt.prefix)\(name):\(count)")
    var receipt = Receipt(key: key, number: (last?.number ?? 0) + 1)
    receipt.replacesEarlier = last?.replacesEarlier == true && lookup(key, database) != nil
    if !receipt.replacesEarlier { receipt.lastFlush = Int(lookup(Self.flushMark, database) ?? 0) }
    return receipt
  }

  mutating func giveBack(_ receipt: Receipt) { idle.append(receipt) }
}
