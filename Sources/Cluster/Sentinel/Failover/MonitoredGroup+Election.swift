import TernWire

/// Votes of this sentinel for others, and of others for this one.
extension MonitoredGroup {
  // MARK: voting

  /// The vote in `epoch`. It goes to `candidate` unless this sentinel has voted in this epoch or a later one. Then the
  /// earlier vote is repeated. nil means no vote.
  mutating func vote(in epoch: UInt64, for candidate: String, _ context: inout SentinelContext) -> (
    leader: String, epoch: UInt64
  )? {
    // Otherwise a vote that is not on disk could be given twice.
    guard !context.isStateUnsaved else {
      context.log(.warning, "Vote about master \(name) in epoch \(epoch) refused: the state cannot be saved")
      return nil
    }
    if epoch > context.currentEpoch { raiseEpoch(to: epoch, &context) }
    if election.leaderEpoch < epoch, context.currentEpoch <= epoch {
      election.leader = candidate
      election.leaderEpoch = context.currentEpoch
      context.saveState()
      event(.warning, "+vote-for-leader", "\(candidate) \(context.currentEpoch)", &context)
      if candidate != context.settings.myID { leaveToOther(&context) }
    }
    return election.leader.map { ($0, election.leaderEpoch) }
  }

  /// The epoch is adopted even so, as with a vote. An earlier vote is repeated.
  mutating func refuseVote(in epoch: UInt64, _ context: inout SentinelContext) -> (leader: String, epoch: UInt64)? {
    if epoch > context.currentEpoch { raiseEpoch(to: epoch, &context) }
    if election.leaderEpoch < epoch {
      let age = context.now - (election.switchedAt ?? context.now)
      context.log(
        .notice, "Vote about master \(name) in epoch \(epoch) refused: it became master \(age) ms ago and answers")
    }
    return context.isStateUnsaved ? nil : election.leader.map { ($0, election.leaderEpoch) }
  }

  /// Whether the primary has recently changed and has answered since. redis-sentinel keeps the other sentinels'
  /// statements about the old primary for five seconds. With a single late ping, it then asks for a second failover,
  /// away from a healthy primary.
  func isHealthySinceSwitch(_ context: SentinelContext) -> Bool {
    guard let switchedAt = election.switchedAt,
      context.now - switchedAt < max(context.timing.askPeriod * 5, settings.downAfter * 2)
    else { return false }
    guard let link = context.links[primary.link], link.isUsable, !primary.isSubjectivelyDown else { return false }
    return link.lastAvailable > switchedAt
  }

  /// Postpones this sentinel's own failover attempt, because another sentinel has its vote or a majority, and needs
  /// time to finish.
  mutating func leaveToOther(_ context: inout SentinelContext) {
    election.latestAttempt = context.now + context.random.below(SentinelTiming.desynchronizationMax)
    election.votedForOtherAt = context.now
    watch.renewsAfter = context.now + SentinelTiming.renewalRetryPeriod
  }

  func raiseEpoch(to epoch: UInt64, _ context: inout SentinelContext) {
    context.currentEpoch = epoch
    context.saveState()
    event(.warning, "+new-epoch", "\(epoch)", &context)
  }

  // MARK: counting votes

  /// The first phase of a failover. It ends when a sentinel has a majority, when none can get one, or after a timeout.
  mutating func awaitVotes(_ failover: Failover, _ context: inout SentinelContext) {
    let epoch = failover.epoch
    let leader = electedLeader(in: epoch, &context)
    let isFencing = fences
    if leader == context.settings.myID || !failover.mode.needsVotes(fencing: isFencing) {
      election.splitVotes = 0
      if failover.mode == .renewal { return guardian.beginRenewal(failover, &context) }
      event(.warning, "+elected-leader", .primary, &context)
      if context.simulatedFailures.crashesAfterElection { return simulateCrash(&context) }
      if isGuarded { return guardian.beginRecall(&context) }
      if isFencing { return beginFence(failover, &context) }
      enter(.selection, context)
      return event(.warning, "+failover-state-select-slave", .primary, &context)
    }
    if let leader {
      abortFailover("-failover-abort-not-elected", because: "\(leader) was elected in epoch \(epoch)", &context)
      return leaveToOther(&context)
    }
    if isElectionLost(in: epoch, context) {
      abortFailover("-failover-abort-not-elected", because: "the vote in epoch \(epoch) was split", &context)
      return electSoonAgain(after: epoch)
    }
    let timeout = electionTimeout(context)
    guard context.now - (election.latestAttempt ?? context.now) > timeout else { return }
    abortFailover("-failover-abort-not-elected", because: "no Sentinel got a majority within \(timeout) ms", &context)
  }

  func electionTimeout(_ context: SentinelContext) -> Int64 {
    guard failover?.mode != .renewal else { return SentinelTiming.recordTimeout }
    return min(context.timing.electionTimeout, settings.failoverTimeout)
  }

  /// The winner in `epoch`. More than half of all known sentinels, and at least `quorum`, must have voted for it.
  mutating func electedLeader(in epoch: UInt64, _ context: inout SentinelContext) -> String? {
    // If this sentinel has not voted yet, it votes for the strongest candidate, as another one would only split the
    // vote.
    let strongest = tally(in: epoch, context).max { $0.count < $1.count }?.leader
    let mine = vote(in: epoch, for: strongest ?? context.settings.myID, &context).flatMap {
      $0.epoch == epoch ? $0.leader : nil
    }
    guard let winner = tally(in: epoch, with: mine, context).max(by: { $0.count < $1.count }) else { return nil }
    return winner.count >= votesNeeded ? winner.leader : nil
  }

  /// Whether no sentinel can win `epoch`: a later one has begun, or all reachable sentinels have voted without a
  /// majority.
  func isElectionLost(in epoch: UInt64, _ context: SentinelContext) -> Bool {
    if context.currentEpoch != epoch { return true }
    let isOpen = reachableSentinels(context).contains { $0.opinion.votedLeaderEpoch != epoch }
    let votes = tally(in: epoch, with: election.leaderEpoch == epoch ? election.leader : nil, context)
    return !isOpen && votes.allSatisfy { $0.count < votesNeeded }
  }

  var votesNeeded: Int { max((sentinels.count + 1) / 2 + 1, settings.quorum) }

  /// The votes in `epoch`, in the order in which candidates first appear. `mine` is this sentinel's vote.
  private func tally(in epoch: UInt64, with mine: String? = nil, _ context: SentinelContext) -> [(
    leader: String, count: Int
  )] {
    var votes: [(leader: String, count: Int)] = []
    let others = epoch == context.currentEpoch ? sentinels.filter { $0.opinion.votedLeaderEpoch == epoch } : []
    for leader in others.compactMap(\.opinion.votedLeader) + (mine.map { [$0] } ?? []) {
      if let at = votes.firstIndex(where: { $0.leader == leader }) {
        votes[at].count += 1
      } else {
        votes.append((leader, 1))
      }
    }
    return votes
  }

  /// After an election that no sentinel can win, another one follows soon, with a wider range of delays. redis-sentinel
  /// waits for its election timeout and then twice `failover-timeout`, so a coincidence of milliseconds or a slow disk
  /// costs minutes without a primary.
  private mutating func electSoonAgain(after epoch: UInt64) {
    // After a vote for a candidate in a later epoch, that candidate gets the usual time.
    guard election.leaderEpoch <= epoch else { return }
    election.splitVotes += 1
    election.latestAttempt = nil
  }
}
