import TernWire

/// The end of a failover: the other replicas follow the promoted instance, which becomes the monitored primary.
extension MonitoredGroup {
  /// Points the other replicas to the promoted one, `parallel-syncs` at a time. Members of a quorum are pointed there
  /// all at once, as no write is acknowledged before enough of them follow.
  mutating func reconfigureReplicas(_ promoted: InstanceID, _ failover: Failover, _ context: inout SentinelContext) {
    guard let ref = promotedRef else { return enter(.completion(promoted: promoted), context) }
    orderReplicas(to: ref, &context)
    completeIfDone(ref, failover, &context)
  }

  mutating func orderReplicas(to promoted: InstanceRef, _ context: inout SentinelContext) {
    let (id, target) = with(promoted) { ($0.id, $0.address) }
    let parallel = fences ? Int.max : settings.parallelSyncs
    var inProgress = replicas.count { $0.reconfiguration.isUnderWay }
    for r in replicas.indices where inProgress < parallel || replicas[r].reconfiguration.isUnderWay {
      let reconfiguration = replicas[r].reconfiguration
      guard replicas[r].id != id, reconfiguration != .done else { continue }
      if case .sent(let at) = reconfiguration, context.now - at > context.timing.replicaReconfigurationTimeout {
        // The replica counts as done, so that it does not hold up the other replicas. Its wrong configuration will be
        // noticed and fixed later.
        event(.notice, "-slave-reconf-sent-timeout", .replica(r), &context)
        replicas[r].reconfiguration = .done
        inProgress -= 1
        continue
      }
      guard reconfiguration == .none, inProgress < parallel, point(.replica(r), to: target, &context) else { continue }
      replicas[r].reconfiguration = .sent(at: context.now)
      event(.notice, "+slave-reconf-sent", .replica(r), &context)
      inProgress += 1
    }
  }

  private mutating func completeIfDone(_ promoted: InstanceRef, _ failover: Failover, _ context: inout SentinelContext)
  {
    let (id, target) = with(promoted) { ($0.id, $0.address) }
    // A promoted instance that has gone down again is still the primary, as the other sentinels know by now.
    // redis-sentinel stays in this state until the instance returns, and does not vote meanwhile. If its vote is
    // needed, there is no new election.
    let isDown = promoted != .primary && self[promoted].isSubjectivelyDown
    let isTimeout = isDown || context.now - failover.phaseSince > settings.failoverTimeout
    // Unreachable members get their order when they return. In a group without a quorum, the failover waits for them.
    let isFencing = fences
    let isOpen = replicas.contains { replica in
      replica.id != id && replica.reconfiguration != .done && !replica.isSubjectivelyDown
        && (!isFencing || context.links[replica.link]?.isUsable == true)
    }
    guard isTimeout || !isOpen else { return }
    if isTimeout { event(.warning, "+failover-end-for-timeout", .primary, &context) }
    event(.warning, "+failover-end", .primary, &context)
    if isTimeout {
      for r in replicas.indices where replicas[r].id != id && replicas[r].reconfiguration == .none {
        guard point(.replica(r), to: target, &context) else { continue }
        event(.notice, "+slave-reconf-sent-be", .replica(r), &context)
        replicas[r].reconfiguration = .sent(at: context.now)
      }
    }
    enter(.completion(promoted: id), context)
  }

  mutating func switchToPromoted(_ context: inout SentinelContext) {
    let new = currentAddress
    guard promotedRef != .primary else { return keepPrimary(&context) }
    announceSwitch(to: new, &context)
    switchPrimary(to: new, &context)
  }

  /// `+switch-master`, for which clients wait.
  func announceSwitch(to new: SentinelAddress, shownAs host: String? = nil, _ context: inout SentinelContext) {
    let old = primary.address
    let text = "\(name) \(context.announced(old)) \(old.port) \(host ?? context.announced(new)) \(new.port)"
    event(.warning, "+switch-master", text, &context)
  }

  /// The primary leads again, in a new epoch. Its clients can stay.
  private mutating func keepPrimary(_ context: inout SentinelContext) {
    failover = nil
    forgetDelays()
    for r in replicas.indices { replicas[r].reconfiguration = .none }
    for s in sentinels.indices { sentinels[s].opinion.saysPrimaryIsDown = false }
    election.switchedAt = context.now
    context.saveState()
  }
}
