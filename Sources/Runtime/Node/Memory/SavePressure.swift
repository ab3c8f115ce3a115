internal import TernQuorum

/// Chooses what a follower does when a save or a rewrite overfills it. Times are steady milliseconds.
///
/// Members rewrite their logs at about the same time, so they would run out of memory together. A follower therefore
/// asks the leader to make writers wait. If the others turn out to have room, it falls behind instead.
struct SavePressure {
  /// Enough for two followers to learn of each other's pressure, so that only one falls behind.
  private static let graceMilliseconds: Int64 = 1000
  /// A save counts for this long after its last progress. A member whose disk hangs must not stop the cluster.
  static let stallMilliseconds: Int64 = 5000

  /// The end of the log at the last tick. Only ticks measure the memory, and free old values and log.
  private(set) var tickEnd: Int64 = 0
  /// While this follower is behind, it must get at least this far. Holding writers would not help it.
  private var target: Int64?
  private var highSince: Int64?

  var isBehind: Bool { target != nil }

  private func isLasting(now: Int64) -> Bool { highSince.map { now - $0 >= Self.graceMilliseconds } ?? false }

  mutating func linkBegan(_ budget: MemoryBudget, logEnd: Int64, leaderEnd: Int64) {
    target = leaderEnd > logEnd + Int64(budget.stepBytes) ? leaderEnd : nil
  }

  mutating func tick(_ budget: MemoryBudget, logEnd: Int64, hasHeldInput: Bool, othersCanCommit: Bool, now: Int64) {
    let leads: Bool = budget.sample.role == .leader
    tickEnd = logEnd
    highSince = budget.saveOverfills ? highSince ?? now : nil
    if let end: Int64 = target {
      if leads || logEnd >= end && !hasHeldInput && !budget.saveOverfills { target = nil }
    } else if isLasting(now: now), !leads, othersCanCommit {
      target = logEnd
    }
    invariant(!leads || !isBehind, "a leader does not fall behind")
  }

  /// For the doctor.
  func defect(now: Int64) -> String? {
    guard isLasting(now: now) else { return nil }
    return
      """
      has no memory for writes until it has saved its data, so \(isBehind ? "it falls behind" : "writers wait"). \
      Give it more
      """
  }
}
