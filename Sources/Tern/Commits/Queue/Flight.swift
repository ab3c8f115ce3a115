internal import TernNode

/// A batch from its departure until its outcome is known. Guarded by the queue's lock.
final class Flight: @unchecked Sendable {
  enum Answer {
    /// None for an inquiry about a batch that was not applied.
    case verdicts([Verdict], HistoryPosition?)
    /// From a leader that takes no batches.
    case replies([Result<Reply, TernError>], HistoryPosition?)
    /// Nothing was applied, and another attempt may succeed.
    case notTaken(String)
    case lost(String)
    case failed(TernError)
    /// Nothing was applied, because the leader speaks an earlier dialect.
    case misunderstood
  }

  /// Entries share a batch if they agree in this.
  struct Kind: Equatable {
    let database: Int
    let durability: Node.Durability?
    let asksForIDs: Bool
  }

  /// What a driver needs to send it. It stays valid outside of the queue's lock.
  struct Departure {
    let flight: Flight
    let batch: CommitBatch
    let wantsToken: Bool
    let times: (began: Int64, deadline: Int64)
  }

  let kind: Kind
  /// In the order of the entries; nil for a call that has got its verdict ahead of the others.
  @exclusivity(unchecked) var calls: [CommitCall?] = []
  @exclusivity(unchecked) var byteCount: Int = 0
  var receipt: Receipt?
  /// It must not be applied twice.
  @exclusivity(unchecked) var hasEffects: Bool = false
  /// It may have conflicts, and its receipt has not arrived with the leader's log yet.
  @exclusivity(unchecked) var awaitsReceipt: Bool = false
  /// Why its answer is missing. From then on, only inquiries are sent.
  @exclusivity(unchecked) var doubt: String?
  /// When the next inquiry is due; nil while a request is under way.
  @exclusivity(unchecked) var inquiryTime: Int64?
  /// Set if it has no calls, and only overwrites a receipt. It gives up at this time.
  var erasesUntil: Int64?
  /// When the batch has left. Inquiries do not change it.
  var sentAt: Int64 = 0
  /// Ends the request that is under way, as not sent or as lost.
  var giveUp: (@Sendable (_ reason: String) -> Void)?

  init(_ kind: Kind) { self.kind = kind }

  /// Without the calls that have ended.
  var waitingCalls: [CommitCall] { calls.compactMap { $0?.isSent == true ? $0 : nil } }
}

/// The keys for the receipts of one process.
struct ReceiptPool {
  /// Whether this instance's data have the key.
  typealias Lookup = (_ key: Bytes, _ database: Int) -> Bool

  private static let singleSuffix: [UInt8] = Array(":single".utf8)

  private let name: String
  /// See `CommitBatch.sender`.
  let sender: Int
  private var count: Int = 0
  private var idle: (batches: [Receipt], singles: [Receipt]) = ([], [])

  init(name: String) { (self.name, sender) = (name, Bytes(name).stableHash) }

  var idleKeys: [Bytes] { (idle.batches + idle.singles).map(\.key) }

  /// - Parameter isSingle: for a `SingleCommit`, whose leader can only read a number
  mutating func take(isSingle: Bool, database: Int, _ holds: Lookup) -> Receipt {
    let last: Receipt? = isSingle ? idle.singles.popLast() : idle.batches.popLast()
    if last == nil { count += 1 }
    let key: Bytes =
      last?.key ?? Bytes(Array("\(Receipt.prefix)\(name):\(count)".utf8) + (isSingle ? Self.singleSuffix : []))
    var receipt = Receipt(key: key, number: (last?.number ?? 0) + 1)
    receipt.replacesEarlier = last?.replacesEarlier == true && holds(key, database)
    return receipt
  }

  mutating func giveBack(_ receipt: Receipt, afterInquiry: Bool) {
    guard receipt.key.array.last == Self.singleSuffix.last else { return idle.batches.append(receipt) }
    if !afterInquiry { idle.singles.append(receipt) }
  }
}
