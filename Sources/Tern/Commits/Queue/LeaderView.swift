internal import TernEngine
internal import TernNode

/// The form in which a leader takes writes. The first batch finds it out, and it holds until the leader changes.
package enum Dialect: Sendable {
  case batches
  /// The release before batches, or a leader that denies this member's user the commit.
  case singleCommits
  /// A Redis, a tern-server, or a release without transactions.
  case plainCommands

  /// The dialect of a leader that has answered a batch with this error; nil if the error has another cause.
  init?(refusing error: TernError) {
    if error.message.hasPrefix("ERR unknown command") {
      self = .plainCommands
    } else if error.message.hasPrefix("ERR wrong number of arguments") || error.code == .notAnInteger
      || error.serverCode == "NOPERM"
    {
      self = .singleCommits
    } else {
      return nil
    }
  }
}

/// What a queue knows about its leader.
struct LeaderView {
  private static let denialMilliseconds: Int64 = 2000

  private(set) var place: NodeCore.LeaderAddress = .unknown("there is no leader")
  /// `NodeCore.streamLink`, which also changes when a leader restarts at the same address.
  private(set) var link: Int = -1
  private(set) var hasQuorum: Bool = false
  private(set) var dialect: Dialect = .batches
  /// That of this instance, which also applies each write.
  private(set) var writeLimit: WriteLimit = WriteLimit()
  private(set) var clock: ClockSteps = ClockSteps()
  /// When the leader has last denied the commit. The right can be granted at any time, so the queue asks again.
  private var deniedAt: Int64?

  var isHere: Bool { if case .here = place { true } else { false } }

  mutating func observe(_ core: NodeCore, assuming newest: Dialect, now: Int64) {
    if let deniedAt, now - deniedAt > Self.denialMilliseconds { dialect = newest }
    clock.observe(core, steadyTime: now)
    hasQuorum = core.offersQuorum
    writeLimit = core.engine.memory.writeLimit
    guard link != core.streamLink || place != core.leaderAddress else { return }
    place = core.leaderAddress
    link = core.streamLink
    dialect = isHere ? .batches : newest
    deniedAt = nil
  }

  /// The leader has refused a batch. Returns whether that is its first denial for lack of a right.
  mutating func note(_ refusal: TernError, now: Int64) -> Bool {
    guard !isHere, let earlier = Dialect(refusing: refusal) else { return false }
    dialect = earlier
    let before: Int64? = exchange(&deniedAt, with: refusal.serverCode == "NOPERM" ? now : nil)
    return before == nil && deniedAt != nil
  }

  /// Whether the error says that the leader's disk fails, and that nothing was applied. In a cluster with a quorum,
  /// another member can take over, so the call waits for that until its deadline.
  func awaitsSuccessor(after error: TernError, _ options: CommitOptions) -> Bool {
    hasQuorum && error.serverCode == "MISCONF" && !error.isOutcomeUnknown && !options.runsOnce
  }

  func takes(_ entry: CommitEntry) -> Bool {
    switch entry.work {
    case .commands: isHere || entry.forwarded != nil
    case .ids: true
    case .effects where dialect == .singleCommits: entry.isSingleCommit && !entry.ids.contains(where: \.needsCheck)
    case .effects: dialect == .batches
    case .reservation: isHere
    }
  }

  /// Without a quorum, nobody could answer for this node after it has failed.
  func keepsReceipt(for entry: CommitEntry) -> Bool { isHere ? hasQuorum : dialect == .batches || entry.isSingleCommit }
}
