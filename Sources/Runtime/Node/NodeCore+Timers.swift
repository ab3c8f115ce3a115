internal import TernEngine
internal import TernReplication

/// All timers. A driver calls `tick` ten times a second, and `meetDeadlines` at `nextDeadline` if that is earlier.
extension NodeCore {
  /// Milliseconds of a monotonic clock, for every timer. If someone sets the wall clock, no wait ends early or late.
  package var steadyTime: Int64 { engine.steadyTime }

  /// The deadline in `steadyTime` and the action of every timer. To add a timer, add a line here.
  ///
  /// Inlined into both callers, since `nextDeadline` is read after every event with effects.
  @inline(__always)
  private func forEachTimer(
    _ timer: (_ deadline: @autoclosure () -> Int64?, _ advance: @autoclosure () -> Void) -> Void
  ) {
    timer(replicas.backpressure.deadline, checkBackpressure())
    timer(engine.gates.contains(.paused) ? engine.pause.nextEnd : nil, engine.endOverduePauses())
    timer(releasesStream ? steadyTime + 1 : nil, releaseStream())
    timer(engine.derived.needsBuilding ? steadyTime + 1 : nil, housekeeping.buildDerivedData())
    timer(waits.nextDeadline, advanceWaits())
    timer(failover?.nextDeadline(upstream.handover), advanceFailover())
    timer(engine.blocking.nextDeadline, engine.endOverdueWaits())
    timer(failover == nil || shutdown.isUnderWay ? shutdown.nextDeadline : nil, advanceShutdown())
    timer(quorum?.nextDeadline(oldestHeld: holding.queue.oldest, leads: leads), advanceQuorum())
    timer(coordinationDeadline, advanceCoordination())
    timer(relay?.follower.nextDeadline, ())
    timer(relay?.leader.hasPostponed == true ? steadyTime + 1 : nil, relay?.leader.resumePostponed() ?? ())
  }

  /// Links come first, as everything else depends on their news.
  private func advanceLinks() {
    perform(downstream.tick(now: steadyTime))
    perform(upstream.tick(now: steadyTime))
  }

  private func advanceWaits() {
    checkWaits()
    waits.wakeSleepers()
  }

  package func tick(now: Int64) {
    setTime(now)
    advanceLinks()
    runPeriodicTasks()
    forEachTimer { _, advance in advance() }
    afterEvent()
  }

  /// Handles only what is due. Otherwise many waiting clients, each with its own timeout, would run all the periodic
  /// work every time.
  package func meetDeadlines(now: Int64) {
    setTime(now)
    advanceLinks()
    if housekeeping.isUnfinished { housekeeping.removeExpired(now: now) }
    if engine.isEvicting { _ = engine.relieveMemory() }
    updateGates()
    forEachTimer { _, advance in advance() }
    afterEvent()
  }

  /// The latest time for calling `meetDeadlines`, converted to the clock of `now`. `tick` handles everything else.
  package var nextDeadline: Int64? {
    var next: Int64?
    // `.max` marks a pause without an end, which the driver must not wait for.
    func consider(_ deadline: Int64?) { if let deadline, deadline < next ?? .max { next = deadline } }
    consider(inPlace(&downstream) { $0.nextDeadline })
    consider(inPlace(&upstream) { $0.nextDeadline })
    if engine.isEvicting || housekeeping.isUnfinished { consider(steadyTime + 1) }
    forEachTimer { deadline, _ in consider(deadline()) }
    guard let next else { return nil }
    let clock: Int64 = steadyTime
    return now + min(max(next, clock) - clock, .max / 2)
  }

  /// Ten times a second.
  private func runPeriodicTasks() {
    updateSource()
    let roundTrip: Int64 = quorum?.machine?.configuration.roundTrip ?? 0
    let arriving: Int = stream.unlogged.count + (stream.session?.neededBytes ?? 0)
    let awaitsLargeWrite: Bool =
      offersQuorum && (leads || isConnectedToPrimary) && quorum?.noteBacklog(arriving: arriving) == true
    holding.failedTransactions.tick()
    relay?.tick(progress: quorumProgress, awaitsLargeWrite: awaitsLargeWrite, roundTrip: roundTrip)
    clientLimit.refuseUnidentified(roundTrip: roundTrip)
    coordination?.observer.examine(self)
    process.vitals.note(historyEpoch: quorum?.machine?.historyEpoch ?? 0)
    housekeeping.noteIndexes(of: status)
    housekeeping.tidyKeyspace(effort: configuration.activeExpireEffort, isMemoryShort: isMemoryShort, now: now)
    reviewMemoryLimits()
    tickMemory()
    aof.noteBoundary(engine)
    program.positions.checkDisk(durable: aof.durableOffset)
    program.positions.checkLimits()
    program.positions.wakeAll()
    if loading == nil {
      reviewRelocation()
      saveIfDue()
      tickLeaving()
      rewriteAOFIfDue()
      advanceChecks()
    }
    ties.update(from: self)
    tickWatch()
    advanceComparison()
    advanceRejoining()
    if let quorum { syncs.rejoining.checkpoints.tick(self, quorum) }
    users?.tick()
    checkBackupProgress()
    trimLog()
    reviewSafeStart()
    updateGates()
    renewSnapshot()
    housekeeping.closeIdleClients(after: configuration.timeout, besides: replicas, now: now)
    housekeeping.measure(process, memoryBudget, configuration, now: now)
    loadHostLibrariesIfLeading()
    tickCatalog()
    checkDataInvariants()
  }
}
