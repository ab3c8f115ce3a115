import TernQuorum
import TernWire

/// Handles members of a quorum whose role differs from this sentinel's view.
extension MonitoredGroup {
  /// Handles the INFO of a member if fencing is possible. Returns true if Redis's rules need not be applied.
  mutating func takeMember(_ ref: InstanceRef, _ context: inout SentinelContext) -> Bool {
    guard fences, let quorum = self[ref].quorum else { return false }
    let isPromoted = failover?.phase.promoted == self[ref].id
    if let failover, failover.phase == .promotion(self[ref].id) {
      if quorum.state == .leader, quorum.epoch == failover.epoch { promotionSeen(ref, &context) }
      return ref != .primary
    }
    if quorum.state == .leader {
      // The member in this process names the leader, by the address at which the others reach it. One node can have
      // several.
      if context.settings.ownGroup.membersElect, failover == nil { return ref != .primary }
      if quorum.epoch > configEpoch, !isMember(ref, context) { return true }
      // An epoch has a single leader. The leader of the highest known epoch is the primary, whatever this sentinel
      // assumed before.
      if quorum.epoch > configEpoch || (quorum.epoch == configEpoch && ref != .primary && !isPromoted) {
        let isOurs = failover.map { $0.epoch > quorum.epoch } ?? false
        if !isOurs { adoptLeader(ref, quorum.epoch, &context) }
        return true
      }
    }
    // The election that we voted in last has succeeded, even if its leader died before its INFO said so.
    if quorum.state == .follower, quorum.epoch >= election.leaderEpoch, !isFailoverInProgress { forgetDelays() }
    if case .replica(let r) = ref { healMember(r, quorum, &context) }
    // Redis's rules track the progress with its new primary.
    return false
  }

  /// A member leads a newer epoch than all known ones. A majority of the sentinels has chosen this leader, so it is the
  /// primary, even if the sentinel that promoted it has disappeared.
  private mutating func adoptLeader(_ ref: InstanceRef, _ epoch: UInt64, _ context: inout SentinelContext) {
    if epoch > context.currentEpoch { raiseEpoch(to: epoch, &context) }
    configEpoch = epoch
    context.saveState()
    if isFailoverInProgress { context.log(.notice, "Failover of master \(name) given up: epoch \(epoch) has a leader") }
    if ref == .primary {
      failover = nil
      forgetDelays()
    } else {
      adoptPrimary(at: self[ref].address, from: ref, &context)
    }
    announceSoon(context)
  }

  /// An election has succeeded and kept the primary, so the next one need not wait. This does not apply if it was held
  /// for a stuck member, which other sentinels may still consider stuck.
  mutating func forgetDelays() {
    guard !replicas.contains(where: { $0.member.stuckSince != nil }) else { return }
    election.latestAttempt = nil
  }

  /// Orders a member that does not follow the leader to do so. The member refuses if it has promised a higher epoch
  /// since.
  private mutating func healMember(_ r: Int, _ quorum: QuorumReport, _ context: inout SentinelContext) {
    guard !isFailoverInProgress, !primary.isSubjectivelyDown, let leader = primary.quorum, leader.state == .leader,
      leader.epoch == configEpoch, !context.settings.ownGroup.membersElect
    else { return }
    // A member without a promise is new or has lost its disk. It cannot follow before it is fenced. If it is still to
    // be added, the operator fences it, since a new epoch would not include it, and would cost the group its leader for
    // nothing.
    // In a guarded group, the leader asks for a later epoch by itself when such a node tries to follow it.
    let mayFollow: Bool = isGuarded || quorum.promise <= leader.epoch && quorum.promise > 0
    guard mayFollow else {
      replicas[r].member.stuckSince =
        isMember(.replica(r), context) ? replicas[r].member.stuckSince ?? context.now : nil
      return
    }
    replicas[r].member.stuckSince = nil
    // An outdated sentinel may have sent this replica the current epoch with the former primary's address.
    let source: ReplicationInfo = replicas[r].replication
    // The host of a replica without a primary is not a name that can be looked up.
    let host: String? = source.primaryPort == 0 ? nil : source.primaryHost
    let isOtherHost: Bool = host.flatMap { context.isHost($0, of: primary.address) } == false
    let followsWrongAddress: Bool =
      isGuarded && !source.isLinkUp && (isOtherHost || source.primaryPort != primary.address.port)
    if quorum.state == .follower, quorum.epoch == leader.epoch, !followsWrongAddress { return }
    if let latest = replicas[r].member.lastFollowSent, context.now - latest < SentinelTiming.followPeriod { return }
    guard sendFollow(primary.address, to: .replica(r), epoch: max(leader.epoch, quorum.promise), &context) else {
      return
    }
    event(.notice, quorum.state == .leader ? "+convert-to-slave" : "+fix-slave-config", .replica(r), &context)
  }

  /// A member that cannot follow before there is a new epoch. It has promised a higher one than the leader's in a
  /// failed round, or has no promise.
  func stuckMember(_ context: SentinelContext) -> InstanceRef? {
    let wait = stuckWait(context)
    for r in replicas.indices {
      guard let since = replicas[r].member.stuckSince, context.now - since > wait, let quorum = replicas[r].quorum,
        isMember(.replica(r), context)
      else { continue }
      guard fences, let leader = primary.quorum, leader.state == .leader else { return nil }
      if quorum.promise > leader.epoch || quorum.promise == 0 && canAnswer(.replica(r), context) { return .replica(r) }
    }
    return nil
  }

  func stuckWait(_ context: SentinelContext) -> Int64 { max(settings.downAfter * 2, context.timing.pingPeriod * 5) }
}
