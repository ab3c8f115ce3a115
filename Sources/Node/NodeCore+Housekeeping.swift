internal import TernEngine
internal import TernReplication

/// Periodic work without a deadline.
struct Housekeeping {
  var ticks = 0
  /// The time limit of `removeExpired` ended it early.
  var isUnfinished = false
  /// The segments that this tick still has to search for expired keys.
  var segmentsLeft = 0
  /// When the next HTTP request may be logged, since they often come in series.
  var nextHTTPWarning: Int64 = 0
  var rates = ActivityRates()
  var capacity = Capacity()
}

extension NodeCore {
  /// Ten times a second.
  func keepHouse() {
    housekeeping.ticks += 1
    updateSource()
    engine.expireLocalKeys(limit: 2_000)
    housekeeping.segmentsLeft = 6_000 * configuration.activeExpireEffort
    removeExpired()
    engine.renewEpochsIfNeeded()
    engine.measureMemory(inParts: true)
    if engine.isEvicting { _ = engine.relieveMemory() }
    checkDiskLag()
    noteAOFBoundary()
    checkDiskWaits()
    checkLimitedWaits()
    wakeMovement()
    if loading == nil {
      reviewRelocation()
      saveIfDue()
      rewriteAOFIfDue()
      advanceChecks()
    }
    trimLog()
    reviewSafeStart()
    updateGates()
    if housekeeping.ticks % 10 == 0 { closeIdleClients() }
    housekeeping.rates.note(engine.statistics, commands: engine.commandsProcessed, now: now)
    reviewCapacity()
    loadHostLibrariesIfLeading()
  }

  /// Removes expired keys and frees removed data. Both take time in proportion to the data, and clients wait for the lock meanwhile. So the
  /// work stops after a time limit, and continues a millisecond later.
  func removeExpired() {
    let started = engine.monotonicNanoseconds()
    let end = started + Self.removalNanosecondsMax
    let (expiring, expiredBefore): (Int, Int64) = (engine.expiringKeyCount, engine.expiredKeys)
    housekeeping.segmentsLeft = engine.expireCycle(segments: housekeeping.segmentsLeft, until: end)
    housekeeping.isUnfinished = housekeeping.segmentsLeft > 0
    let elapsed: Int64 = engine.monotonicNanoseconds() - started
    engine.latency.note("expire-cycle", nanoseconds: elapsed, now: now)
    engine.statistics.expiry.noteCycle(
      nanoseconds: elapsed, removed: engine.expiredKeys - expiredBefore, expiring: expiring, isCutShort: housekeeping.isUnfinished)
    var steps = 20_000
    while steps > 0, engine.reclaim(steps: 500) {
      steps -= 500
      if engine.monotonicNanoseconds() >= end {
        housekeeping.isUnfinished = true
        return
      }
    }
  }

  private static let removalNanosecondsMax: Int64 = 300_000

  private func closeIdleClients() {
    guard configuration.timeout > 0 else { return }
    let limit = Int64(configuration.timeout) * 1000
    let idle = engine.sessions.values.filter { session in
      now - session.lastInteraction > limit && session.gates.isDisjoint(with: [.replica, .primaryLink, .monitor, .blocked, .loader])
        && session.subscriptions.count == 0 && replicaSessions[Int(session.id)] == nil
    }
    for session in idle.sorted(by: { $0.id < $1.id }) {
      session.gates.insert(.closing)
      engine.sessions.killed.append(session)
    }
  }

  func warnOfHTTP(_ session: Session) {
    guard now >= housekeeping.nextHTTPWarning else { return }
    housekeeping.nextHTTPWarning = now + 60_000
    log(
      .warning,
      "Possible SECURITY ATTACK detected: an HTTP request was sent to this port. A web page may be trying to run commands. "
        + "Connection from \(session.address) aborted.")
  }
}
