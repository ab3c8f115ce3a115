import TernQuorum
import TernWire

/// A *renewal* gives a working primary a new epoch without fencing it (rule 29), so its clients notice nothing.
///
///     election ─▶ recall ─▶ preparation ─▶ recording ─▶ promotion ─▶ (monitor the same primary)
///         └──────────────── the first epoch ─────────────────┘
///
/// The primary has every acknowledged write as long as it is the latest recorded winner, so it need not stop. A first
/// epoch needs no record, because the sentinels learn it from the primary, and an unrecorded one never began.
extension Guardian {
  /// Whether the primary asks for an epoch, and this sentinel could give it one.
  func isRenewalWanted(_ context: SentinelContext) -> Bool {
    guard !group.primary.isSubjectivelyDown, context.links[group.primary.link]?.isUsable == true else { return false }
    switch group.primary.member.offer?.request {
    case .renewal?: return group.isGuarded && group.primary.quorum?.state == .leader
    case .founding?: return !group.isGuarded && mayFound(context)
    case nil: return false
    }
  }

  /// Every running sentinel must keep records, and every running replica must have shown that it has no epoch.
  private func mayFound(_ context: SentinelContext) -> Bool {
    let running: [MonitoredInstance] = group.sentinels.filter { !$0.isSubjectivelyDown }
    guard running.allSatisfy({ context.links[$0.link]?.keepsRecords == true }) else { return false }
    guard running.count + 1 >= group.primary.member.offer?.sentinelCount ?? 0 else { return false }
    return group.replicas.allSatisfy { $0.info.received != nil || context.links[$0.link]?.isUsable != true }
  }

  /// The sentinels have elected this one for a renewal.
  mutating func beginRenewal(_ failover: Failover, _ context: inout SentinelContext) {
    guard !group.isGuarded else { return beginRecall(&context) }
    orderToLead(.primary, by: ["TERN", "RENEW", "\(failover.epoch)"], failover, &context)
  }

  /// Has the primary store the epoch first. From then on, it no longer vouches for the earlier record.
  mutating func prepareRenewal(_ failover: Failover, _ context: inout SentinelContext) {
    let recollection: Recollection = failover.recollection
    let isComplete: Bool =
      recollection.knowingCount >= sentinelMajority || context.plants.has(.trustsForgetfulSentinels)
    guard isComplete, let latest: EpochWinner = recollection.record?.latest,
      latest.member == group.primary.quorum?.member
    else {
      return replaceRenewalByElection(failover, &context)
    }
    let words: [String] = ["TERN", "PREPARE", "\(failover.epoch)", "RENEW"]
    guard group.send(words, to: .primary, .renewal(epoch: failover.epoch), &context) else {
      return group.abortFailover("-failover-abort-master-disconnected", because: "the master is disconnected", &context)
    }
    group.enter(.preparation, context)
  }

  /// The records do not prove that the primary is the latest. A fence can, if enough members answer it.
  private mutating func replaceRenewalByElection(_ failover: Failover, _ context: inout SentinelContext) {
    if let objection: String = guardedObjection(failover.recollection, context) {
      group.refuse(objection, &context)
      return group.abortFailover("-failover-abort-no-quorum", because: objection, isShown: true, &context)
    }
    var election: Failover = failover
    election.mode = .inclusion
    group.failover = election
    group.beginFence(election, &context)
  }

  mutating func takeRenewalPreparation(_ value: RESPValue, epoch: UInt64, _ context: inout SentinelContext) {
    guard let failover: Failover = group.failover, failover.epoch == epoch, failover.phase == .preparation else {
      return
    }
    guard !value.isError, let member: MemberName = failover.recollection.record?.latest.member else {
      group.primary.info.isWanted = true
      group.takeStaleEpoch(value, &context)
      let reason: String = "the master answers: \(printable((value.text ?? "").utf8.prefix(200)))"
      return group.abortFailover("-failover-abort-promotion-refused", because: reason, &context)
    }
    // The reply must come from the recorded primary, and not from a node that has since taken its address.
    guard group.primary.quorum?.member == member, group.primary.quorum?.state == .leader else {
      return group.abortFailover("-failover-abort-promotion-refused", because: "the master has changed", &context)
    }
    let recording = Recording(
      record: ElectionRecord(beginningWith: EpochWinner(epoch: epoch, member: member)), winner: group.primary.id,
      witnesses: [], order: ["TERN", "RENEW", "\(epoch)"])
    beginStep(of: recording, failover, &context)
  }

  /// Ends a renewal without the events of a failed failover, which would alarm operators for nothing.
  mutating func abortRenewal(because reason: String, _ context: inout SentinelContext) {
    context.log(.notice, "No new epoch for master \(group.name): \(reason)")
    group.failover = nil
    group.election.latestAttempt = nil
    group.watch.renewsAfter = context.now + SentinelTiming.renewalRetryPeriod
  }

  /// The primary leads the new epoch. Its members connect again by themselves.
  mutating func completeRenewal(_ failover: Failover, _ context: inout SentinelContext) {
    group.configEpoch = failover.epoch
    group.failover = nil
    group.election.latestAttempt = nil
    group.primary.member.offer?.request = nil
    group.primary.info.isWanted = true
    group.event(.notice, "+renewed-master", .primary, " #epoch \(failover.epoch)", &context)
    context.saveState()
    group.announceSoon(context)
  }
}
