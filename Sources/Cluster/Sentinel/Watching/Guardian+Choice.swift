import TernQuorum
import TernWire

/// Chooses the next primary of a guarded group, by `TwoCopyElection`, and decides whether a fence could succeed.
extension Guardian {
  private func twoCopyElection(
    epoch: UInt64, _ recollection: Recollection, _ context: SentinelContext
  ) -> TwoCopyElection {
    var election = TwoCopyElection(
      epoch: epoch, record: recollection.record, isRecordComplete: recollection.knowingCount >= sentinelMajority)
    election.plants = context.plants
    return election
  }

  // MARK: before a fence

  /// Why a fence would end without a choice, judging by the members' INFO; nil if it can succeed.
  ///
  /// - Parameter recollection: nil before this sentinel has asked the others, whose records are then assumed to equal
  ///   its own
  func guardedObjection(_ recollection: Recollection?, _ context: SentinelContext) -> String? {
    // INFO does not say who has led, so this check would hide the planted bug from the simulator.
    if context.plants.has(.anyPrimarySuffices) { return nil }
    let expected: [TwoCopyElection.Candidate] = group.nodes.compactMap { ref in
      guard let report: QuorumReport = watchedReport(of: ref), group.canAnswer(ref, context) else { return nil }
      // Reports are of different moments, so their offsets cannot be compared.
      let position = QuorumPosition(historyEpoch: report.historyEpoch, offset: 0)
      let answer = FenceAnswer(position: position, isTrusted: report.isTrusted, boots: 0, membership: report.membership)
      return TwoCopyElection.Candidate(name: report.member, answer: answer, priority: 0)
    }
    let assumed = Recollection(
      record: group.watch.record, knowingCount: group.watch.record == nil ? 0 : sentinelMajority)
    let election: TwoCopyElection = twoCopyElection(epoch: .max, recollection ?? assumed, context)
    guard case .waiting(let missing) = election.choose(from: expected) else { return nil }
    return waitingText(for: missing)
  }

  private func waitingText(for missing: [MemberName]) -> String {
    if let advice: String = passwordAdvice { return advice }
    let names: String = missing.isEmpty ? "a member" : missing.map(group.watch.nodes.describe).joined(separator: ", ")
    return "no reachable node is known to have all acknowledged writes: waiting for \(names). "
      + "SENTINEL FAILOVER \(group.name) FORCE goes on without, and may lose writes"
  }

  /// Whether the primary could hand its role to a member now.
  ///
  /// - Parameter successor: the member that must take over; nil for any
  func hasSuccessor(_ successor: MemberName?, _ context: SentinelContext) -> Bool {
    guard let leader: QuorumReport = watchedReport(of: .primary), leader.membership.sets.count == 1 else {
      return false
    }
    return group.replicas.indices.contains { r in
      guard let report: QuorumReport = watchedReport(of: .replica(r)), group.canAnswer(.replica(r), context) else {
        return false
      }
      let isSeated: Bool = leader.members.contains(report.member) && report.members.contains(report.member)
      return isSeated && report.isTrusted && group.replicas[r].replication.priority != 0
        && successor ?? report.member == report.member
    }
  }

  // MARK: after a fence

  mutating func decideGuarded(_ round: FenceRound, _ failover: Failover, _ context: inout SentinelContext) {
    let answers: [(ref: InstanceRef, candidate: TwoCopyElection.Candidate)] = answers(in: round)
    var election: TwoCopyElection = twoCopyElection(epoch: failover.epoch, failover.recollection, context)
    let leader: MemberName? = watchedReport(of: .primary)?.member
    election.avoided = failover.mode.passesPrimaryBy ? leader : nil
    election.preferred = failover.mode == .inclusion ? leader : failover.successor
    let isLate: Bool = context.now - failover.phaseSince > group.fenceTimeout(context)
    let isComplete: Bool = isLate || !round.entries.contains { $0.reply == .awaited }
    election.isForced = failover.mode == .forced && isComplete
    switch election.choose(from: answers.map(\.candidate)) {
    case .waiting(let missing):
      // Members that could not be asked yet may return in time.
      let mayCome: Bool = group.members(context).contains { round[group[$0].id] == nil }
      if isLate || isComplete && !mayCome { group.abortFence(round, waitingText(for: missing), &context) }
    case .decided(let decision):
      // The primary answers first, because only its replicas must wait until the lease that they granted has expired.
      let mayImprove: Bool = decision.grounds != .proof || decision.winner == election.avoided
      var round: FenceRound = round
      let since: Int64 = round.sufficientSince ?? context.now
      round.sufficientSince = mayImprove ? nil : since
      group.failover?.phase = .fence(round)
      guard isComplete || !mayImprove && context.now - since >= SentinelTiming.fenceGrace else { return }
      select(decision, among: answers, failover, &context)
    }
  }

  /// One answer for each id. A copied directory may give two nodes the same one, and then neither counts.
  private func answers(in round: FenceRound) -> [(ref: InstanceRef, candidate: TwoCopyElection.Candidate)] {
    let all: [(ref: InstanceRef, candidate: TwoCopyElection.Candidate)] = round.entries.compactMap { entry in
      guard case .answered(let answer) = entry.reply, let name: MemberName = answer.member,
        let ref: InstanceRef = group.ref(of: entry.id)
      else { return nil }
      return (ref, TwoCopyElection.Candidate(name: name, answer: answer, priority: group[ref].replication.priority))
    }
    return all.filter { one in all.count { $0.candidate.name == one.candidate.name } == 1 }
  }

  private mutating func select(
    _ decision: TwoCopyElection.Decision, among answers: [(ref: InstanceRef, candidate: TwoCopyElection.Candidate)],
    _ failover: Failover, _ context: inout SentinelContext
  ) {
    guard let (ref, winner) = answers.first(where: { $0.candidate.name == decision.winner }) else { return }
    let grounds: Election<InstanceID>.Grounds =
      switch decision.grounds {
      case .proof: .quorum
      case .lastResort: .disaster
      case .forced: .forced
      }
    announceSelection(of: ref, winner.answer, grounds: grounds, &context)
    let better: MemberName? = betterSuccessor(than: winner, among: answers.filter { $0.ref != .primary }, failover)
    group.failover?.followUp = better
    let recording = Recording(
      record: decision.record, winner: group[ref].id,
      witnesses: answers.filter { $0.ref != ref }.map { group[$0.ref].id },
      order: winner.answer.promotionOrder(epoch: failover.epoch) + [decision.members.list])
    beginStep(of: recording, failover, &context)
  }

  /// The replica that has lost only because its log was shorter. It takes over when it has caught up.
  private func betterSuccessor(
    than winner: TwoCopyElection.Candidate, among replicas: [(ref: InstanceRef, candidate: TwoCopyElection.Candidate)],
    _ failover: Failover
  ) -> MemberName? {
    guard !failover.isFollowUp, failover.mode != .inclusion else { return nil }
    if let wanted: MemberName = failover.successor { return wanted == winner.name ? nil : wanted }
    let best: TwoCopyElection.Candidate? =
      replicas.map(\.candidate).filter { $0.priority > 0 }.min { ($0.priority, $0.name) < ($1.priority, $1.name) }
    // The priority of a former primary is unknown.
    guard let best, replicas.contains(where: { $0.candidate.name == winner.name }) else { return nil }
    return best.priority < winner.priority || winner.priority == 0 ? best.name : nil
  }

  // MARK: handovers that must wait

  mutating func postponeHandover(to successor: MemberName?, pause: Int64?, _ context: SentinelContext) {
    group.watch.postponed = PostponedFailover(
      successor: successor, pause: pause, until: context.now + SentinelTiming.postponementMax)
    group.touch()
  }

  /// Begins a postponed handover if it has become possible. Returns whether it has.
  mutating func resumeHandover(_ context: inout SentinelContext) -> Bool {
    guard let postponed: PostponedFailover = group.watch.postponed, !group.isFailoverInProgress else { return false }
    guard context.now < postponed.until, !group.primary.isSubjectivelyDown else {
      context.log(
        .warning, "Failover of master \(group.name) given up: no replica has become a member of its quorum in time")
      group.watch.postponed = nil
      return false
    }
    let isPlain: Bool =
      !group.isGuarded && group.primary.info.received != nil && group.primary.member.offer?.request == nil
    guard isPlain || hasSuccessor(postponed.successor, context) else { return false }
    group.watch.postponed = nil
    guard !isPlain else {
      if postponed.successor == nil { _ = group.requestFailover(nil, timeout: nil, &context) }
      return false
    }
    guard group.startFailover(.coordinated, pause: postponed.pause, &context) else { return false }
    group.failover?.successor = postponed.successor
    group.failover?.isFollowUp = postponed.successor != nil
    return true
  }

  /// Handles `SENTINEL FAILOVER` without FORCE while the primary works. Returns an error, or nil if the handover has
  /// begun or will begin soon.
  mutating func requestGuardedHandover(pause: Int64?, _ context: inout SentinelContext) -> String? {
    let (best, objections): (Int?, [String]) = group.bestReplica(context)
    guard best != nil else {
      context.log(.warning, group.noGoodReplica(objections))
      return "NOGOODSLAVE No suitable replica to promote"
    }
    let reachable: Int = group.reachableSentinels(context).count + 1
    guard reachable >= group.votesNeeded else {
      return
        "NOQUORUM \(reachable) of \(group.sentinels.count + 1) known Sentinels reachable, \(group.votesNeeded) needed"
    }
    postponeHandover(to: nil, pause: pause, context)
    return nil
  }
}
