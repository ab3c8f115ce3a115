/// Tells a slow link to the leader from a silent one, from its connect until its stream begins.
///
/// Only received bytes are progress. A state is not: a connection can go silent while it awaits the answer to PSYNC, or
/// in a full sync. But no fixed timeout suits both a lost connection and a starved processor. So the first link is
/// replaced early, and each further one may be silent twice as long. That also outlasts a leader of an earlier release,
/// which sends a waiting member a byte every ten seconds.
///
/// Times are milliseconds of the `RunningClock`.
struct LinkProgress: Sendable {
  private static let doublingsMax: Int = 4

  private(set) var advancedAt: Int64 = .min / 2
  /// When the present link has asked for the data.
  private var syncingSince: Int64?
  /// The links in a row that were given up as silent before their stream began.
  private var stalls: Int = 0

  mutating func note(_ stream: LocalState.Stream, hasAdvanced: Bool, timeout: Int64, now: Int64) {
    // An election may have ended the link.
    if syncingSince != nil, stream == .down, now - advancedAt > timeout { noteStall() }
    if hasAdvanced { advancedAt = now }
    syncingSince = stream == .syncing ? syncingSince ?? now : nil
    if stream == .up { stalls = 0 }
  }

  mutating func noteStall() { stalls = min(stalls + 1, Self.doublingsMax) }

  /// How much longer than `timeout` the link may be silent. A full sync earns a quarter of its duration, since a new
  /// link must repeat it.
  func extraTime(timeout: Int64) -> Int64 {
    let earned: Int64 = max(0, advancedAt - (syncingSince ?? advancedAt)) / 4
    return min((timeout << stalls) + earned, timeout << Self.doublingsMax) - timeout
  }
}
