/// Distinguishes a slow replication link to the leader from a dead link, from the moment of connecting until the
/// leader's stream of writes begins.
///
/// Only received bytes count as progress. The link's state proves nothing, because a connection can go silent while it
/// awaits the answer to PSYNC, or during a full sync. However, no fixed timeout suits both a lost connection and a
/// leader that is starved of processor time. So the first silent link is replaced early, and each further link may be
/// silent for twice as long.
///
/// The first link may be silent for `tern-election-timeout` if that is set, and otherwise for 1.4 seconds or the
/// derived election timeout, whichever is longer. Later links may be silent for up to 16 times as long. Where sentinels
/// hold the elections, `repl-timeout` applies instead.
///
/// Times are milliseconds of the `RunningClock`. The value is part of the `Coordinator`, which the node's lock guards.
struct LinkProgress: Sendable {
  /// The greatest number of times that the allowed silence is doubled.
  private static let doublingsMax: Int = 4

  /// When the link's handshake or full sync last made progress.
  private(set) var advancedAt: Int64 = .min / 2
  /// When the current link asked the leader for its data; nil unless the link is waiting for or receiving those data.
  private var syncingSince: Int64?
  /// The number of consecutive links that were abandoned as silent before their stream began, up to `doublingsMax`.
  private var stalls: Int = 0

  /// Records the link's state at one step of the coordinator.
  mutating func note(_ stream: LocalState.Stream, hasAdvanced: Bool, timeout: Int64, now: Int64) {
    // An election may close a silent link before the coordinator replaces it. Such a link also counts as a stall.
    let hasEndedWhileSyncing: Bool = syncingSince != nil && stream == .down
    if hasEndedWhileSyncing, now - advancedAt > timeout { noteStall() }
    if hasAdvanced { advancedAt = now }
    syncingSince = stream == .syncing ? syncingSince ?? now : nil
    if stream == .up { stalls = 0 }
  }

  mutating func noteStall() { stalls = min(stalls + 1, Self.doublingsMax) }

  /// Returns how many milliseconds longer than `timeout` the link may be silent. A full sync adds a quarter of its
  /// duration so far, because a new link would have to repeat the sync.
  func extraTime(timeout: Int64) -> Int64 {
    let syncAllowance: Int64 = max(0, advancedAt - (syncingSince ?? advancedAt)) / 4
    return min((timeout << stalls) + syncAllowance, timeout << Self.doublingsMax) - timeout
  }
}
