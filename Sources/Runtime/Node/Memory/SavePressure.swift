internal import TernQuorum

/// Chooses what a follower does when a save or a rewrite of the append-only file threatens to exhaust its memory. That
/// condition, `MemoryBudget.saveOverfills`, is called *pressure*.
///
/// Members rewrite their logs at about the same time, so they would run out of memory together. A follower under
/// pressure therefore first asks the leader to make writers wait. If the other voters turn out to be able to commit
/// without it, the follower stops applying the leader's stream and falls behind instead, so that writers can continue.
///
/// Times are milliseconds of the steady clock. The node's lock guards this state.
struct SavePressure {
  /// How long the pressure must last before a follower may fall behind. This is long enough for two followers to learn
  /// of each other's pressure, so that they do not both fall behind.
  private static let graceMilliseconds: Int64 = 1000
  /// The time without progress after which a save or a full sync counts as stalled. Writers do not wait for stalled
  /// work, because a member whose disk hangs must not stop the cluster.
  static let stallMilliseconds: Int64 = 5000

  /// The end offset of the log at the last tick. The log's growth is limited per tick, because only ticks measure the
  /// memory and free old values and old log.
  private(set) var logEndAtLastTick: Int64 = 0
  /// The log offset that this follower must reach before it stops counting as behind, or nil if it is not behind. A
  /// follower that is behind does not ask writers to wait, because that would not help it.
  private var catchUpOffset: Int64?
  /// When the current pressure began, or nil if there is none.
  private var pressureSince: Int64?

  var isBehind: Bool { catchUpOffset != nil }

  private func isLasting(now: Int64) -> Bool { pressureSince.map { now - $0 >= Self.graceMilliseconds } ?? false }

  /// Called when a leader accepts this follower. The follower starts out as behind if it lacks more log than it may
  /// apply in one tick.
  mutating func linkBegan(_ budget: MemoryBudget, logEnd: Int64, leaderEnd: Int64) {
    catchUpOffset = leaderEnd > logEnd + Int64(budget.stepBytes) ? leaderEnd : nil
  }

  /// Decides whether the follower falls behind, or has caught up.
  ///
  /// - Parameters:
  ///   - hasHeldInput: Whether the follower has received input from its leader that it has not applied yet.
  ///   - othersCanCommit: Whether the other voters are healthy and form a quorum without this member.
  mutating func tick(_ budget: MemoryBudget, logEnd: Int64, hasHeldInput: Bool, othersCanCommit: Bool, now: Int64) {
    let leads: Bool = budget.sample.role == .leader
    logEndAtLastTick = logEnd
    pressureSince = budget.saveOverfills ? pressureSince ?? now : nil
    if let end: Int64 = catchUpOffset {
      let hasCaughtUp: Bool = logEnd >= end && !hasHeldInput && !budget.saveOverfills
      if leads || hasCaughtUp { catchUpOffset = nil }
    } else {
      let mayFallBehind: Bool = !leads && othersCanCommit
      if isLasting(now: now), mayFallBehind { catchUpOffset = logEnd }
    }
    invariant(!leads || !isBehind, "a leader does not fall behind")
  }

  /// Describes lasting pressure for TERN DOCTOR, as a phrase that follows the member's name. Returns nil unless the
  /// pressure has lasted for `graceMilliseconds`.
  func defect(now: Int64) -> String? {
    guard isLasting(now: now) else { return nil }
    return
      """
      has no memory for writes until it has saved its data, so \(isBehind ? "it falls behind" : "writers wait"). \
      Give it more
      """
  }
}
