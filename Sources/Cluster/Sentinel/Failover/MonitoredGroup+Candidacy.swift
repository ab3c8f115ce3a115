import TernQuorum
import TernWire

/// Decides whether this sentinel becomes a candidate: whether a failover is needed, and whether it could succeed now.
extension MonitoredGroup {
  /// Whether the primary is down, has asked for a successor, or leads an epoch that some member cannot join.
  private func isFailoverNeeded(_ context: SentinelContext) -> Bool {
    guard !context.settings.ownGroup.membersElect else { return false }
    return isObjectivelyDown || isResigning(context) || stuckMember(context) != nil || guardian.isRenewalWanted(context)
  }

  /// Becomes a candidate if a failover is needed and nothing prevents it. The reason for a refusal is logged once.
  /// Returns whether a failover has begun.
  mutating func startFailoverIfNeeded(_ context: inout SentinelContext) -> Bool {
    let isNeeded = isFailoverNeeded(context)
    guard isNeeded, !isFailoverInProgress else {
      election.candidacy = nil
      if !isNeeded, !isFailoverInProgress {
        if let reason = isolation(context) { refuse(reason, &context) } else { refusal = nil }
      }
      return false
    }
    if mustWait(&context) {
      election.candidacy = nil
      return false
    }
    if let reason = objection(context) {
      refuse(reason, &context)
      election.candidacy = nil
      return false
    }
    refusal = nil
    let candidacy = election.candidacy ?? context.now + electionDelay(&context)
    election.candidacy = candidacy
    return context.now >= candidacy ? becomeCandidate(&context) : false
  }

  /// When this sentinel may become a candidate, or a reason for it may have lasted long enough.
  func nextCandidacy(_ context: SentinelContext) -> Int64 {
    var next = Earliest()
    for replica in replicas { if let since = replica.member.stuckSince { next.after(since, stuckWait(context)) } }
    if let postponed: PostponedFailover = watch.postponed { next.at(postponed.until) }
    guard isFailoverNeeded(context) else { return next.time }
    if watch.renewsAfter > context.now { next.at(watch.renewsAfter) }
    let delay: Int64 = retryDelay
    if let latest = election.latestAttempt, context.now - latest < delay { next.at(latest, delay) }
    if let candidacy = election.candidacy { next.at(candidacy) }
    return next.time
  }

  private mutating func becomeCandidate(_ context: inout SentinelContext) -> Bool {
    guard !isObjectivelyDown else { return startFailover(.automatic, &context) }
    if isResigning(context) { return startFailover(.resignation, &context) }
    if guardian.isRenewalWanted(context) { return startFailover(.renewal, &context) }
    if let stuck = stuckMember(context), let quorum = self[stuck].quorum {
      let why =
        quorum.promise == 0
        ? "was never fenced, and cannot follow a leader" : "has promised epoch \(quorum.promise) already"
      context.log(.notice, "A new epoch for master \(name): \(describe(stuck, context)) \(why)")
    }
    return startFailover(.inclusion, &context)
  }

  // MARK: objections

  /// The minimum time between an attempt, by this sentinel or one that it has voted for, and the next one.
  var retryDelay: Int64 {
    let delay = settings.failoverTimeout * 2
    return fences ? min(delay, SentinelTiming.fenceTimeout) : delay
  }

  /// Whether the latest attempt was too recent. This does not apply if the primary wants to be replaced.
  private mutating func mustWait(_ context: inout SentinelContext) -> Bool {
    if !isObjectivelyDown, !isResigning(context), guardian.isRenewalWanted(context) {
      return context.now < watch.renewsAfter
    }
    let delay: Int64 = retryDelay
    guard !isResigning(context), let latest = election.latestAttempt, context.now - latest < delay else { return false }
    if election.delayLoggedFor != latest {
      election.delayLoggedFor = latest
      let time = context.clock.timeOfDay(latest + delay)
      context.log(.warning, "Next failover delay: I will not start a failover before \(time)")
    }
    return true
  }

  /// Logs once why there is no failover now.
  mutating func refuse(_ reason: String, _ context: inout SentinelContext) {
    if refusal != reason {
      context.log(.warning, "Failover of master \(name) not started: \(reason)")
      event(.warning, "-failover-refused", .primary, " #\(reason)", &context)
    }
    refusal = reason
  }

  /// Why the sentinels cannot agree that the primary is down: too few of them are reachable.
  private func isolation(_ context: SentinelContext) -> String? {
    guard primary.isSubjectivelyDown, !isObjectivelyDown, let since = primary.down.since,
      context.now - since >= context.timing.askPeriod
    else { return nil }
    let reachable = 1 + reachableSentinels(context).count
    let needed = max(settings.quorum, votesNeeded)
    guard reachable < needed else { return nil }
    return "\(reachable) of \(sentinels.count + 1) known Sentinels reachable, \(needed) needed to agree that it is down"
  }

  /// A pre-vote: only a sentinel that could win raises the epoch. Otherwise one that is isolated, or whose disk is
  /// full, would raise epochs in vain and disturb the others when it returns.
  private func objection(_ context: SentinelContext) -> String? {
    if context.isStateUnsaved { return "the state cannot be saved" }
    if context.currentEpoch >= SentinelEpoch.max { return "the epoch \(context.currentEpoch) cannot be raised" }
    let reachable = reachableSentinels(context)
    guard reachable.count + 1 >= votesNeeded else {
      return
        """
        \(reachable.count + 1) of \(sentinels.count + 1) known Sentinels reachable, \(votesNeeded) needed to \
        authorize it
        """
    }
    if membership == nil, !isGuarded, let silent = reachable.first(where: { context.links[$0.link]?.kind == .unknown })
    {
      return "the sentinel \(context.announcedWithPort(silent.address)) has not reported its view of the group yet"
    }
    // A renewal needs no member but the primary.
    guard isObjectivelyDown || isResigning(context) || !guardian.isRenewalWanted(context) else { return nil }
    return fences ? fenceObjection(context) : nil
  }

  func reachableSentinels(_ context: SentinelContext) -> [MonitoredInstance] {
    sentinels.filter { !$0.isSubjectivelyDown && context.links[$0.link]?.isUsable == true }
  }

  /// The delay before this sentinel's candidacy, in the order of those that could also be candidates. Each step is long
  /// enough to save a vote and return it.
  private func electionDelay(_ context: inout SentinelContext) -> Int64 {
    let reachable = reachableSentinels(context)
    let slowest = reachable.compactMap { context.links[$0.link]?.roundTrip }.max() ?? 0
    // If elections fail because votes take longer, the steps grow.
    let step = min(
      max(SentinelTiming.electionStep, slowest * 5) << min(election.splitVotes, 4), SentinelTiming.desynchronizationMax)
    let rank = reachable.count { ($0.runID ?? "") < context.settings.myID }
    return Int64(rank) * step + context.random.below(step / 5)
  }
}
