internal import TernEngine
internal import TernReplication

/// `tern-repl-backpressure`: while the slowest replica lags by more than this, writers wait. Otherwise it might be
/// disconnected and need a full sync. Off by default, as Redis does not have it.
///
/// After `tern-repl-backpressure-timeout` milliseconds, writers continue. They do not wait for that replica again
/// before it has caught up once, so a stuck replica costs them that time only once.
///
/// A replica in a full sync cannot catch up before its snapshot has arrived. While that makes progress, writers wait
/// again after each timeout. Otherwise heavy writes would make the sync start over, without end.
final class Backpressure: NodePart {
  /// In bytes; 0 is off.
  @exclusivity(unchecked) var limit: Int64 = 0
  var timeout: Int64 = 0
  /// When writers began to wait; nil while they do not.
  @exclusivity(unchecked) private(set) var since: Int64?
  /// Pausing did not help. Writers are not paused again until the lag falls below half of the limit.
  private var isExhausted = false
  /// A notice about the present lag has been printed, so further pauses print none.
  private var hasLoggedPause: Bool = false
  private(set) var pauses: Int64 = 0
  private(set) var milliseconds: Int64 = 0

  var deadline: Int64? { since.map { $0 + timeout } }

  func review(_ replicaLag: DownstreamMachine.ReplicaLag, now: Int64) {
    let lag: Int64 = replicaLag.bytes
    let awaitsFullSync: Bool = replicaLag.syncingBytes > limit
    if lag <= limit / 2 { hasLoggedPause = false }
    if let since {
      let isOver = lag <= limit / 2
      let isLate = now - since >= timeout
      guard isOver || isLate || limit == 0 else { return }
      end(now: now)
      guard isLate, !isOver, !awaitsFullSync else { return }
      isExhausted = true
      log(
        .warning,
        """
        A replica is still \(lag) bytes behind after writers have waited for \(now - since) ms \
        ('tern-repl-backpressure-timeout'); they no longer wait for it. It is disconnected at \
        'client-output-buffer-limit replica'.
        """
      )
      return
    }
    if isExhausted, !awaitsFullSync {
      if lag <= limit / 2 { isExhausted = false }
      return
    }
    // Other pauses have priority: those of CLIENT PAUSE, FAILOVER and SHUTDOWN.
    guard lag > limit, limit > 0, !engine.gates.contains(.paused) else { return }
    since = now
    pauses += 1
    if !exchange(&hasLoggedPause, with: true) {
      let excess: String = "\(lag) bytes behind, more than 'tern-repl-backpressure' (\(limit))"
      log(.notice, "The slowest replica is \(excess): writers wait for it.")
    }
    engine.startPause(.backpressure, until: deadline ?? now, allCommands: false)
  }

  private func end(now: Int64) {
    milliseconds += now - (since ?? now)
    since = nil
    engine.endPause(.backpressure)
  }
}
