import TernQuorum
import TernWire

/// The course of a failover: how it begins, the steps of each phase and their conditions, and how it is aborted.
extension MonitoredGroup {
  /// Enters a new epoch and begins a failover. Returns false if there is no higher epoch.
  @discardableResult
  mutating func startFailover(_ mode: FailoverMode, pause: Int64? = nil, _ context: inout SentinelContext) -> Bool {
    // Members refuse an epoch unless it exceeds all that they have promised. This sentinel may not remember the highest
    // one.
    let known: [UInt64] = nodes.compactMap { self[$0].quorum.map { max($0.promise, $0.highestEpoch) } }
    let left: [UInt64] = nodes.compactMap { self[$0].member.offer?.leftEpoch }
    let promised: UInt64 = fences || mode == .renewal ? (known + left + [watch.epoch]).max() ?? 0 : 0
    let latest = max(context.currentEpoch, promised)
    guard latest < SentinelEpoch.max else { return false }
    // A forced failover may lose acknowledged writes, so it skips epochs as a recovery does.
    let step: UInt64 = mode == .forced ? TernQuorum.Lineage.recoveryEpochs : 1
    context.currentEpoch = min(latest + step, SentinelEpoch.max)
    var failover = Failover(epoch: context.currentEpoch, mode: mode, now: context.now)
    failover.pause = pause
    if mode == .resignation { failover.successor = primary.member.offer?.successor }
    self.failover = failover
    election.candidacy = nil
    context.saveState()
    event(.warning, "+new-epoch", "\(context.currentEpoch)", &context)
    event(
      mode == .renewal ? .notice : .warning, mode == .renewal ? "+try-renewal" : "+try-failover", .primary, &context)
    election.latestAttempt = context.now + context.random.below(SentinelTiming.desynchronizationMax)
    wantReplicaInfo()
    return true
  }

  /// Takes the next step if it is due.
  mutating func advanceFailover(_ context: inout SentinelContext) {
    guard let failover else { return }
    switch failover.phase {
    case .election: awaitVotes(failover, &context)
    case .selection: selectReplica(failover, &context)
    case .promotionOrder(let promoted): orderPromotion(of: promoted, failover, &context)
    case .promotion:
      // The new role appears in INFO, or in the reply to TERN PROMOTE.
      guard context.now - failover.phaseSince > promotionTimeout(context) else { return }
      abortFailover(
        "-failover-abort-slave-timeout", because: "the selected replica did not become a master in time", &context)
    case .handover(let handover): monitorHandover(handover, failover, &context)
    case .fence(let round): fenceMembers(round, failover, &context)
    case .recall(let poll): guardian.awaitRecollections(poll, failover, &context)
    case .preparation:
      guard context.now - failover.phaseSince > SentinelTiming.recordTimeout else { return }
      abortFailover("-failover-abort-no-quorum", because: "the master has not stored the epoch in time", &context)
    case .recording(let recording): guardian.awaitStep(of: recording, failover, &context)
    case .reconfiguration(let promoted): reconfigureReplicas(promoted, failover, &context)
    case .completion: break
    }
  }

  /// When the next step is due if nothing happens.
  func nextFailoverStep(_ context: SentinelContext) -> Int64 {
    guard let failover else { return nextCandidacy(context) }
    let since = failover.phaseSince
    var next = Earliest()
    switch failover.phase {
    case .election: next.after(election.latestAttempt ?? context.now, electionTimeout(context))
    case .selection: next.after(since, SentinelTiming.freshInfoWaitMax)
    case .promotionOrder: next.after(since, settings.failoverTimeout)
    case .promotion: next.after(since, promotionTimeout(context))
    case .handover(let handover): next.at(handover.nextOrderAt ?? handover.nextLook ?? context.now)
    case .fence(let round):
      next.at(round.nextStep(now: context.now))
      next.after(since, fenceTimeout(context))
    case .recall, .preparation, .recording: next.after(since, SentinelTiming.recordTimeout)
    case .reconfiguration:
      next.after(since, settings.failoverTimeout)
      for case .sent(let at) in replicas.lazy.map(\.reconfiguration) {
        next.after(at, context.timing.replicaReconfigurationTimeout)
      }
    case .completion: next.at(context.now)
    }
    return next.time
  }

  private func promotionTimeout(_ context: SentinelContext) -> Int64 {
    fences ? fenceTimeout(context) : settings.failoverTimeout
  }

  mutating func enter(_ phase: Failover.Phase, _ context: SentinelContext) {
    failover?.phase = phase
    failover?.phaseSince = context.now
  }

  /// - Parameter isShown: the event contains the reason. Redis's own events have a fixed format, which scripts parse
  mutating func abortFailover(
    _ type: String, because reason: String, isShown: Bool = false, _ context: inout SentinelContext
  ) {
    guard let failover else { return }
    guard failover.mode != .renewal else { return guardian.abortRenewal(because: reason, &context) }
    context.log(.notice, "Failover of master \(name) aborted: \(reason)")
    event(.warning, type, .primary, isShown ? " #\(reason)" : "", &context)
    self.failover = nil
    refusal = reason
    succession.resignation = nil
    guard fences else {
      // The primary was up. If it goes down now, another failover begins, which need not wait for this one. But after a
      // vote for a candidate in a later epoch, that candidate gets the usual time.
      if failover.mode.isPlanned, election.leaderEpoch <= failover.epoch { election.latestAttempt = nil }
      return
    }
    // The group has no leader meanwhile, so a long wait would protect nothing.
    election.latestAttempt =
      context.now - retryDelay + SentinelTiming.fenceRetryPeriod
      + context.random.below(SentinelTiming.desynchronizationMax)
  }

  /// The process ends here because of SENTINEL SIMULATE-FAILURE.
  func simulateCrash(_ context: inout SentinelContext) {
    context.log(.warning, "Sentinel CRASH because of SENTINEL simulate-failure")
    context.simulatedFailures.isExiting = true
    context.emit(.exit(code: 99))
  }
}
