internal import TernEngine
internal import TernNode

/// The format in which a leader accepts writes. The commit queue learns it from the leader's reply to the first batch,
/// and keeps using it until the leader changes.
package enum Dialect: Sendable {
  case batches
  /// Ordinary commands only, one entry per request. It is used for a leader that does not know `TERN.COMMIT`, such as a
  /// Redis server or a tern-server, and for a leader whose access rules deny that command to this instance's user.
  case plainCommands

  /// Infers a leader's dialect from the error with which it rejected a batch. Returns nil if the error has nothing to
  /// do with the dialect.
  init?(refusing error: TernError) {
    guard error.message.hasPrefix("ERR unknown command") || error.serverCode == "NOPERM" else { return nil }
    self = .plainCommands
  }
}

/// What the commit queue knows about the current leader, such as its address and its dialect. It is a copy of the
/// node's state, so it can be read without the node's lock. The lock of `CommitState` guards the queue's copy.
struct LeaderView {
  /// How many milliseconds after a denial for lack of permission the queue tries batches again.
  private static let denialMilliseconds: Int64 = 2000

  private(set) var address: NodeCore.LeaderAddress = .unknown("there is no leader")
  /// The number of the replication link to the leader (`NodeCore.streamLink`). Unlike the address, it also changes when
  /// a leader restarts at the same address.
  private(set) var link: Int = -1
  private(set) var hasQuorum: Bool = false
  private(set) var dialect: Dialect = .batches
  /// The size limit for one write. It is this instance's own limit rather than the leader's, because this instance has
  /// to apply every write too.
  private(set) var writeLimit: WriteLimit = WriteLimit()
  private(set) var clock: ClockSteps = ClockSteps()
  /// The leader's latest denial of `TERN.COMMIT` for lack of permission, with its steady time in milliseconds. The
  /// permission can be granted at any time, so the queue tries again after `denialMilliseconds`.
  private var denial: (line: String, at: Int64)?

  var isHere: Bool { if case .here = address { true } else { false } }
  /// The error for a transaction while the dialect is `plainCommands`.
  var transactionRefusal: TernError { denial.map { TernError(line: $0.line) } ?? .noTransactions }

  mutating func observe(_ core: NodeCore, assuming newest: Dialect, now: Int64) {
    if let denial, now - denial.at > Self.denialMilliseconds { dialect = newest }
    clock.observe(core, steadyTime: now)
    hasQuorum = core.offersQuorum
    writeLimit = core.engine.memory.writeLimit
    guard link != core.streamLink || address != core.leaderAddress else { return }
    address = core.leaderAddress
    link = core.streamLink
    dialect = isHere ? .batches : newest
    denial = nil
  }

  /// Switches to the dialect that the leader's rejection of a batch implies. Returns true if this is the first time
  /// that the leader has denied a batch for lack of permission, so that the caller logs only one warning.
  mutating func note(_ refusal: TernError, now: Int64) -> Bool {
    guard !isHere, let fallback = Dialect(refusing: refusal) else { return false }
    dialect = fallback
    let wasDenied: Bool = denial != nil
    denial = refusal.serverCode == "NOPERM" ? (line: refusal.message, at: now) : nil
    return !wasDenied && denial != nil
  }

  /// Returns whether a call should keep retrying until its deadline in the hope of a new leader. That is the case if
  /// the leader applied nothing because its disk is failing, and the cluster has a quorum, so another member can take
  /// over.
  func awaitsSuccessor(after error: TernError) -> Bool {
    hasQuorum && error.serverCode == "MISCONF" && !error.isOutcomeUnknown
  }

  /// Returns whether the leader supports this kind of entry.
  func takes(_ entry: CommitEntry) -> Bool {
    switch entry.work {
    case .commands: isHere || entry.forwarded != nil
    case .ids: true
    case .effects: dialect == .batches
    case .reservation: isHere
    }
  }

  /// Whether a batch gets a receipt, the key from which its outcome can be read if the answer is lost. A leader without
  /// a quorum keeps no receipts for its own writes, because no other node could report the outcome after this node has
  /// failed.
  var keepsReceipts: Bool { isHere ? hasQuorum : dialect == .batches }
}
