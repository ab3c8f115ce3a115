internal import TernEngine
internal import TernNode

/// The format in which a leader accepts writes. The commit queue learns it from the leader's reply to the first batch,
/// and keeps using it until the leader changes.
package enum Dialect: Sendable {
  case batches
  /// One entry per request. It is used for a leader of the Tern release before batches, and for a leader whose access
  /// rules deny `TERN.COMMIT` to this member's user.
  case singleCommits
  /// Ordinary Redis commands only. It is used for a leader that does not know `TERN.COMMIT`: a Redis server, a
  /// tern-server, or a Tern release without transactions.
  case plainCommands

  /// Infers a leader's dialect from the error with which it rejected a batch. Returns nil if the error has nothing to
  /// do with the dialect.
  init?(refusing error: TernError) {
    if error.message.hasPrefix("ERR unknown command") {
      self = .plainCommands
      return
    }
    let expectsOtherArguments: Bool =
      error.message.hasPrefix("ERR wrong number of arguments") || error.code == .notAnInteger
    guard expectsOtherArguments || error.serverCode == "NOPERM" else { return nil }
    self = .singleCommits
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
  /// The steady time, in milliseconds, at which the leader last denied `TERN.COMMIT` for lack of permission. The
  /// permission can be granted at any time, so the queue tries again after `denialMilliseconds`.
  private var deniedAt: Int64?

  var isHere: Bool { if case .here = address { true } else { false } }

  mutating func observe(_ core: NodeCore, assuming newest: Dialect, now: Int64) {
    if let deniedAt, now - deniedAt > Self.denialMilliseconds { dialect = newest }
    clock.observe(core, steadyTime: now)
    hasQuorum = core.offersQuorum
    writeLimit = core.engine.memory.writeLimit
    guard link != core.streamLink || address != core.leaderAddress else { return }
    address = core.leaderAddress
    link = core.streamLink
    dialect = isHere ? .batches : newest
    deniedAt = nil
  }

  /// Switches to the older dialect that the leader's rejection of a batch implies. Returns true if this is the first
  /// time that the leader has denied a batch for lack of permission, so that the caller logs only one warning.
  mutating func note(_ refusal: TernError, now: Int64) -> Bool {
    guard !isHere, let earlier = Dialect(refusing: refusal) else { return false }
    dialect = earlier
    let previousDenial: Int64? = exchange(&deniedAt, with: refusal.serverCode == "NOPERM" ? now : nil)
    return previousDenial == nil && deniedAt != nil
  }

  /// Returns whether a call should keep retrying until its deadline in the hope of a new leader. That is the case if
  /// the leader applied nothing because its disk is failing, and the cluster has a quorum, so another member can take
  /// over.
  func awaitsSuccessor(after error: TernError, options: CommitOptions) -> Bool {
    hasQuorum && error.serverCode == "MISCONF" && !error.isOutcomeUnknown && !options.runsOnce
  }

  /// Returns whether the leader supports this kind of entry.
  func takes(_ entry: CommitEntry) -> Bool {
    switch entry.work {
    case .commands: isHere || entry.forwarded != nil
    case .ids: true
    case .effects where dialect == .singleCommits: entry.isSingleCommit && !entry.ids.contains(where: \.needsCheck)
    case .effects: dialect == .batches
    case .reservation: isHere
    }
  }

  /// Returns whether the entry's batch gets a receipt, the key from which its outcome can be read if the answer is
  /// lost. A leader without a quorum keeps no receipts for its own writes, because no other node could report the
  /// outcome after this node has failed.
  func keepsReceipt(for entry: CommitEntry) -> Bool { isHere ? hasQuorum : dialect == .batches || entry.isSingleCommit }
}
