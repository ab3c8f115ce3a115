import TernQuorum
import TernWire

/// Failover of a group with a quorum: fence, choose, promote, follow. A majority of the sentinels has elected this one
/// for the epoch, so no other sentinel uses it.
extension MonitoredGroup {
  /// The time limit of a round. A member answers only after the lease that it granted to its leader has expired.
  func fenceTimeout(_ context: SentinelContext) -> Int64 {
    let lease = nodes.compactMap { self[$0].quorum?.leaseMilliseconds }.max() ?? 0
    return min(settings.failoverTimeout, max(SentinelTiming.fenceTimeoutMin, lease * 4))
  }

  mutating func beginFence(_ failover: Failover, _ context: inout SentinelContext) {
    var round = FenceRound(asksFrom: context.now)
    if failover.mode.isPlanned, primary.quorum?.state == .leader {
      round.preparesUntil = context.now + SentinelTiming.preparationMax
    } else {
      putLeaderFirst(&round, failover)
    }
    enter(.fence(round), context)
    event(.notice, "+failover-state-wait-fence", .primary, " #epoch \(failover.epoch)", &context)
  }

  /// A healthy leader is asked first. After it has stood down, the others need not wait for its lease.
  private func putLeaderFirst(_ round: inout FenceRound, _ failover: Failover) {
    guard failover.mode != .automatic, primary.quorum?.state == .leader else { return }
    round.leaderFirstUntil = round.asksFrom + SentinelTiming.leaderFirstWait
  }

  // MARK: preparation

  /// The members write down the epoch while the leader still leads. Later they can answer a fence without waiting for
  /// their disks. If too few of them can do it, the leader stays.
  private mutating func prepareMembers(
    _ round: FenceRound, until: Int64, _ failover: Failover, _ context: inout SentinelContext
  ) {
    var round = round
    let epoch = failover.epoch
    for ref in members(context) where round.preparations[self[ref].id] == nil {
      guard send(["TERN", "PREPARE", "\(epoch)"], to: ref, .preparation(epoch: epoch), &context) else { continue }
      round.preparations[self[ref].id] = .awaited
    }
    self.failover?.phase = .fence(round)
    guard context.now >= until || !round.preparations.values.contains(.awaited) else { return }
    let ready = round.preparations.values.count { $0 == .done }
    let membership: QuorumMembership =
      guardian.watchedReport(of: .primary)?.membership ?? self.membership?.members ?? .unknown
    let needed: Int = isGuarded ? max(1, membership.names.count - 1) : membership.answersNeeded
    guard ready >= needed else {
      let reason =
        "\(ready) of \(membership.names.count) members have written epoch \(epoch) down in time, \(needed) needed"
      return abortFailover("-failover-abort-no-quorum", because: reason, isShown: true, &context)
    }
    round.preparesUntil = nil
    round.asksFrom = context.now
    // New writes wait, so that pending ones are acknowledged before their leader is fenced.
    let pause = failover.pause ?? SentinelTiming.plannedFencePause
    if send(["CLIENT", "PAUSE", "\(pause)", "WRITE"], to: .primary, .unattended(what: "CLIENT PAUSE"), &context) {
      round.asksFrom += SentinelTiming.plannedFenceDelay
    }
    putLeaderFirst(&round, failover)
    enter(.fence(round), context)
  }

  mutating func takePreparation(
    _ value: RESPValue, of ref: InstanceRef, epoch: UInt64, _ context: inout SentinelContext
  ) {
    let id = self[ref].id
    guard var round = fenceRound(in: epoch), round.preparations[id] != nil else { return }
    // A member that does not support the command writes the epoch when it is fenced.
    let refusal = value.isError ? value.text.flatMap { $0.hasPrefix("ERR unknown subcommand") ? nil : $0 } : nil
    round.preparations[id] = refusal == nil ? .done : .refused
    failover?.phase = .fence(round)
    guard let refusal else { return }
    context.log(
      .notice, "\(describe(ref, context)) did not record epoch \(epoch): \(printable(refusal.utf8.prefix(200)))")
    takeStaleEpoch(value, &context)
  }

  // MARK: the round

  mutating func fenceMembers(_ round: FenceRound, _ failover: Failover, _ context: inout SentinelContext) {
    if let until = round.preparesUntil { return prepareMembers(round, until: until, failover, &context) }
    var round = round
    guard context.now >= round.asksFrom else { return }
    if let until = round.leaderFirstUntil {
      fence(.primary, &round, failover, &context)
      self.failover?.phase = .fence(round)
      if round[primary.id] == .awaited, context.now < until { return }
      round.leaderFirstUntil = nil
    }
    for ref in nodes { fence(ref, &round, failover, &context) }
    self.failover?.phase = .fence(round)
    decide(round, failover, &context)
  }

  private func fence(
    _ ref: InstanceRef, _ round: inout FenceRound, _ failover: Failover, _ context: inout SentinelContext
  ) {
    // A primary that has lost its directory is no member, but must stop taking writes.
    let mustStop: Bool = isGuarded && ref == .primary && primary.member.offer != nil
    guard isMember(ref, context) || mustStop, round[self[ref].id] == nil else { return }
    let released = round.released ?? (context.plants.has(.claimsRelease) ? primary.quorum?.epoch ?? 0 : 0)
    let words = ["TERN", "FENCE", "\(failover.epoch)"] + (released > 0 ? ["RELEASED", "\(released)"] : [])
    guard send(words, to: ref, .fence(epoch: failover.epoch), &context) else { return }
    round[self[ref].id] = .awaited
    event(.notice, "+fence-sent", ref, " #epoch \(failover.epoch)", &context)
  }

  private mutating func decide(_ round: FenceRound, _ failover: Failover, _ context: inout SentinelContext) {
    guard !isGuarded else { return guardian.decideGuarded(round, failover, &context) }
    let membership: QuorumMembership = self.membership?.members ?? .unknown
    let choice = Election<InstanceID>.choose(
      candidates(round, context), members: membership.names.count, copies: membership.copies,
      isRequested: failover.mode.passesPrimaryBy, isForced: failover.mode == .forced,
      keepsPrimary: failover.mode == .inclusion,
      latestEpoch: configEpoch, plants: context.plants)
    let isLate = context.now - failover.phaseSince > fenceTimeout(context)
    switch choice {
    case .winner(let id, let answer, let grounds, let isComplete):
      if isComplete || isLate { return promote(id, answer, grounds, failover, &context) }
      var round = round
      let since = round.sufficientSince ?? context.now
      round.sufficientSince = since
      self.failover?.phase = .fence(round)
      if context.now - since >= SentinelTiming.fenceGrace { promote(id, answer, grounds, failover, &context) }
    case .open:
      guard isLate else { return }
      // Members that have not answered by now will not, so this is the complete result.
      var final = round
      for entry in round.entries where entry.reply == .awaited { final[entry.id] = .lost }
      decide(final, failover, &context)
    case .insufficient(let reason):
      // Members that could not be asked yet may return in time.
      let mayCome = members(context).contains { round[self[$0].id] == nil }
      if isLate || !mayCome { abortFence(round, reason, &context) }
    }
  }

  private func candidates(_ round: FenceRound, _ context: SentinelContext) -> [Election<InstanceID>.Candidate] {
    members(context).map { ref in
      let instance = self[ref]
      return Election<InstanceID>.Candidate(
        id: instance.id, name: context.announcedWithPort(instance.address), priority: instance.replication.priority,
        runID: instance.runID, isPrimary: ref == .primary, reply: round[instance.id])
    }
  }

  /// The members have promised an epoch without a leader. The group has no leader until another round succeeds.
  mutating func abortFence(_ round: FenceRound, _ reason: String, _ context: inout SentinelContext) {
    for entry in round.entries {
      guard let ref = ref(of: entry.id) else { continue }
      switch entry.reply {
      case .awaited, .lost: context.log(.notice, "No answer to the fence: \(describe(ref, context))")
      case .refused(let text): context.log(.notice, "\(describe(ref, context)) refused the fence: \(text)")
      case .answered(let answer) where !answer.isTrusted: context.log(.notice, "\(describe(ref, context)) is untrusted")
      case .answered: break
      }
    }
    abortFailover("-failover-abort-no-quorum", because: reason, isShown: true, &context)
  }

  private mutating func promote(
    _ id: InstanceID, _ answer: FenceAnswer, _ grounds: Election<InstanceID>.Grounds, _ failover: Failover,
    _ context: inout SentinelContext
  ) {
    guard let ref = ref(of: id) else {
      return abortFence(FenceRound(asksFrom: context.now), "the chosen member is gone", &context)
    }
    guardian.announceSelection(of: ref, answer, grounds: grounds, &context)
    guardian.orderToLead(ref, by: answer.promotionOrder(epoch: failover.epoch), failover, &context)
  }

  // MARK: answers

  func fenceRound(in epoch: UInt64) -> FenceRound? {
    guard let failover, failover.epoch == epoch, case .fence(let round) = failover.phase else { return nil }
    return round
  }

  mutating func takeFence(_ value: RESPValue, of ref: InstanceRef, epoch: UInt64, _ context: inout SentinelContext) {
    let id = self[ref].id
    guard var round = fenceRound(in: epoch), round[id] == .awaited else { return }
    if let answer = FenceAnswer(value) {
      round[id] = .answered(answer)
      // The answers are counted by the newest members that any of them names.
      if answer.member == nil, max(answer.membership.version, membership?.version ?? .configured) > .configured {
        learnMembership(.init(answer.membership, historyEpoch: answer.position.historyEpoch), &context)
        meetMembers(&context)
      }
      let trust = answer.isTrusted ? "trusted" : "untrusted"
      event(
        .notice, "+fence-answer", ref,
        " #epoch \(epoch): history epoch \(answer.position.historyEpoch), offset \(answer.position.offset), \(trust)",
        &context)
    } else {
      let text = value.isError ? printable((value.text ?? "").utf8.prefix(200)) : "a malformed reply"
      round[id] = .refused(text)
      event(.notice, "-fence-refused", ref, " #epoch \(epoch): \(text)", &context)
      takeStaleEpoch(value, &context)
    }
    failover?.phase = .fence(round)
  }

  mutating func takePromotion(_ value: RESPValue, of ref: InstanceRef, epoch: UInt64, _ context: inout SentinelContext)
  {
    guard let failover, failover.epoch == epoch, failover.phase == .promotion(self[ref].id) else { return }
    self[ref].info.isWanted = true
    guard value.isError else { return promotionSeen(ref, &context) }
    takeStaleEpoch(value, &context)
    let reason =
      "\(context.announcedWithPort(self[ref].address)) refused the promotion: "
      + printable((value.text ?? "").utf8.prefix(200))
    abortFailover("-failover-abort-promotion-refused", because: reason, isShown: true, &context)
  }

  /// `-STALEEPOCH … promise is P`: the next round must use a higher epoch.
  func takeStaleEpoch(_ value: RESPValue, _ context: inout SentinelContext) {
    guard let text = value.text, text.hasPrefix("STALEEPOCH"), let last = text.split(separator: " ").last,
      let promise = SentinelEpoch.parse(String(last)), promise > context.currentEpoch
    else { return }
    raiseEpoch(to: promise, &context)
  }

  // MARK: followers

  /// Points an instance to a primary. Members get an epoch, and others SLAVEOF. INFO shows which of them applies, so
  /// this returns false before the first INFO.
  mutating func point(_ ref: InstanceRef, to address: SentinelAddress, _ context: inout SentinelContext) -> Bool {
    guard fences else { return sendSlaveof(address, to: ref, &context) }
    guard self[ref].info.received != nil else { return false }
    // A node that is not a member, or not yet, also supports epochs.
    guard self[ref].quorum != nil else { return sendSlaveof(address, to: ref, &context) }
    return sendFollow(address, to: ref, epoch: failover?.epoch ?? configEpoch, &context)
  }

  mutating func sendFollow(
    _ address: SentinelAddress, to ref: InstanceRef, epoch: UInt64, _ context: inout SentinelContext
  ) -> Bool {
    self[ref].member.lastFollowSent = context.now
    return send(
      ["TERN", "FOLLOW", "\(epoch)", context.announced(address), "\(address.port)"], to: ref, .follow, &context)
  }

  mutating func takeFollow(_ value: RESPValue, of ref: InstanceRef, _ context: inout SentinelContext) {
    self[ref].info.isWanted = true
    let isAwaited = if case .sent = self[ref].reconfiguration { true } else { false }
    if value.isError {
      context.log(
        .warning, "\(describe(ref, context)) refused to follow: \(printable((value.text ?? "").utf8.prefix(200)))")
    }
    if !value.isError { guardian.rewriteConfiguration(of: ref, &context) }
    // If it refuses, the others do not wait for it.
    guard isAwaited else { return }
    self[ref].reconfiguration = .done
    if !value.isError { event(.notice, "+slave-reconf-done", ref, &context) }
  }
}
