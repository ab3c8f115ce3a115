import TernQuorum
import TernWire

/// Promotion as in Redis: the best replica gets SLAVEOF NO ONE, and its INFO shows when it has become a primary.
extension MonitoredGroup {
  /// In a fenced failover this may be the present primary.
  var promotedRef: InstanceRef? {
    guard let id = failover?.phase.promoted, let ref = ref(of: id), ref.isNode else { return nil }
    return ref
  }

  // MARK: selection

  mutating func selectReplica(_ failover: Failover, _ context: inout SentinelContext) {
    // The INFO of a replica may only now have shown that the group has a quorum.
    guard !isGuarded || failover.mode == .forced else {
      return abortFailover(
        "-failover-abort-no-quorum", because: "the master has a quorum, which needs a fence", &context)
    }
    // Offsets from before the failover may be seconds old. Newer ones were requested at its start.
    let awaitsInfo = replicas.contains { replica in
      !replica.isSubjectivelyDown && context.links[replica.link]?.isUsable == true
        && (replica.info.received ?? .min) < failover.startedAt
    }
    if awaitsInfo, context.now - failover.phaseSince <= SentinelTiming.freshInfoWaitMax { return }
    let (best, objections) = bestReplica(context)
    guard let best else {
      return abortFailover("-failover-abort-no-good-slave", because: noGoodReplica(objections), &context)
    }
    for objection in objections { context.log(.notice, "Not eligible for promotion: \(objection)") }
    event(.warning, "+selected-slave", .replica(best), &context)
    if failover.mode.isPlanned { return beginHandover(to: best, failover, &context) }
    enter(.promotionOrder(replicas[best].id), context)
    event(.notice, "+failover-state-send-slaveof-noone", .replica(best), &context)
  }

  /// The index of the replica to promote, and the reasons why others are not eligible.
  func bestReplica(_ context: SentinelContext) -> (index: Int?, objections: [String]) {
    var best: Int?
    var objections: [String] = []
    for (r, replica) in replicas.enumerated() {
      if let objection = ReplicaSelection.objection(replica, link: context.links[replica.link], group: self, context) {
        objections.append("\(replica.name) \(objection)")
      } else if best.map({ ReplicaSelection.isBetter(replica, than: replicas[$0]) }) ?? true {
        best = r
      }
    }
    return (best, objections)
  }

  func noGoodReplica(_ objections: [String]) -> String {
    let reasons = objections.isEmpty ? "no replica is known" : objections.prefix(16).joined(separator: "; ")
    return "No suitable replica to promote for master \(name): \(reasons)"
  }

  // MARK: the order

  mutating func orderPromotion(of promoted: InstanceID, _ failover: Failover, _ context: inout SentinelContext) {
    guard case .replica(let r)? = promotedRef else {
      self.failover = nil
      return
    }
    guard sendSlaveof(nil, to: .replica(r), &context) else {
      if context.now - failover.phaseSince > settings.failoverTimeout {
        abortFailover("-failover-abort-slave-timeout", because: "the selected replica is disconnected", &context)
      }
      return
    }
    event(.notice, "+failover-state-wait-promotion", .replica(r), &context)
    enter(.promotion(promoted), context)
  }

  /// Reconfigures an instance in a transaction, which changes its role, saves its configuration and disconnects its
  /// clients, so that they ask for the primary's address again. Returns false without a connection.
  ///
  /// - Parameter address: nil for NO ONE
  func sendSlaveof(_ address: SentinelAddress?, to ref: InstanceRef, _ context: inout SentinelContext) -> Bool {
    guard context.links[link(of: ref)]?.isUsable == true else { return false }
    let target = address.map { [context.announced($0), "\($0.port)"] } ?? ["NO", "ONE"]
    let steps = [
      ["MULTI"], ["SLAVEOF"] + target, ["CONFIG", "REWRITE"], ["CLIENT", "KILL", "TYPE", "normal"],
      ["CLIENT", "KILL", "TYPE", "pubsub"],
    ]
    for step in steps where !send(step, to: ref, .unattended(what: step.joined(separator: " ")), &context) {
      return false
    }
    return send(["EXEC"], to: ref, .reconfiguration, &context)
  }

  /// The reply to the transaction of `sendSlaveof`.
  mutating func takeReconfiguration(_ value: RESPValue, of ref: InstanceRef, _ context: inout SentinelContext) {
    if value.isError {
      context.log(
        .warning, "\(describe(ref, context)) refused to be reconfigured: \(printable((value.text ?? "").utf8))")
    } else if let slaveof = value.elements?.first, slaveof.isError {
      context.log(.warning, "\(describe(ref, context)) answers SLAVEOF with: \(printable((slaveof.text ?? "").utf8))")
    }
    // Checks the new role soon.
    self[ref].info.isWanted = true
  }

  // MARK: the promoted instance is a primary

  /// From here on, clients get its address, with this sentinel's epoch.
  mutating func promotionSeen(_ ref: InstanceRef, _ context: inout SentinelContext) {
    guard let failover else { return }
    guard failover.mode != .renewal else { return guardian.completeRenewal(failover, &context) }
    let (old, new) = (primary.address, self[ref].address)
    configEpoch = failover.epoch
    enter(.reconfiguration(promoted: self[ref].id), context)
    succession.resignation = nil
    event(.warning, "+promoted-slave", ref, &context)
    if context.simulatedFailures.crashesAfterPromotion {
      context.saveState()
      return simulateCrash(&context)
    }
    event(.warning, "+failover-state-reconf-slaves", .primary, &context)
    if fences {
      // No write is acknowledged before the others follow. The leader of the epoch is already on the members' disks.
      orderReplicas(to: ref, &context)
      guardian.rewriteConfiguration(of: ref, &context)
      if ref != .primary { dismissPrimary(for: new, failover, &context) }
      context.outbox.releaseStaged()
    }
    context.saveState()
    if let successor: MemberName = failover.followUp { guardian.postponeHandover(to: successor, pause: nil, context) }
    if ref == .primary {
      // Its earlier reports are outdated. Until its next INFO they would cause another election.
      primary.member.idleSince = nil
      primary.info.roleSince = context.now
    } else {
      if failover.phase.handover != nil { confirmHandover(to: new, ref, &context) }
      callReconfigurationScript(isLeader: true, from: old, to: new, &context)
    }
    announceSoon(context)
  }

  /// The old primary of a quorum follows the new one. Its clients are disconnected, and ask for the new address.
  private mutating func dismissPrimary(for new: SentinelAddress, _ failover: Failover, _ context: inout SentinelContext)
  {
    guard primary.quorum != nil, point(.primary, to: new, &context) else { return }
    if failover.mode.isPlanned {
      send(["CLIENT", "UNPAUSE"], to: .primary, .unattended(what: "CLIENT UNPAUSE"), &context)
    }
    for type in ["normal", "pubsub"] {
      send(["CLIENT", "KILL", "TYPE", type], to: .primary, .unattended(what: "CLIENT KILL"), &context)
    }
  }
}
