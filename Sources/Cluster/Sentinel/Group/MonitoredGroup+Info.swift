import TernQuorum
import TernWire

/// Handles the INFO of a primary or replica.
extension MonitoredGroup {
  /// The maximum size of an INFO reply that is kept for SENTINEL INFO-CACHE.
  private static let infoBytesMax = 64 << 10

  mutating func takeInfo(_ bytes: [UInt8], of ref: InstanceRef, _ context: inout SentinelContext) {
    let report = InfoReport(bytes)
    self[ref].info.text = Array(bytes.prefix(Self.infoBytesMax))
    self[ref].info.received = context.now
    self[ref].info.isLoading = report.isLoading
    self[ref].info.isTern = report.isTern
    self[ref].info.histories = report.histories
    // During loading, the node may not show any keys yet.
    if let hasKeys = report.hasKeys, hasKeys || !report.isLoading { self[ref].info.hasKeys = hasKeys }
    takeRunID(report, ref, &context)
    if ref == .primary {
      if report.role == .primary {
        lineage.remember(report.histories)
        forgotten = nil
      }
      for endpoint in report.replicas where !context.postponesDiscovery(of: endpoint, in: name) {
        discoverReplica(endpoint, &context)
      }
    }
    self[ref].replication.linkDownTime = report.primaryLink.downTime
    if report.role == .replica {
      takeReplication(report, ref, now: context.now)
      if case .replica(let r) = ref { lineage.rememberPrimary(primary.address, of: replicas[r]) }
    }
    takeRole(report, ref, &context)
    takeQuorum(report, of: ref, &context)
    if case .replica(let r) = ref, PrimaryClaim.settle(ofReplica: r, in: &self, &context) { return }
    guard !context.isTilted else { return }
    if ref == .primary { takeHandoverState(report, &context) }
    if takeMember(ref, &context) { return }
    guard case .replica(let r) = ref else { return }
    switch report.role {
    case .primary: takeReplicaAsPrimary(r, &context)
    case .replica: takeReplicaAsReplica(r, &context)
    default: break
    }
  }

  mutating func discoverReplica(_ endpoint: ServerAddress, _ context: inout SentinelContext) {
    guard let address = context.resolvedAddress(host: endpoint.host, port: endpoint.port),
      let added = addReplica(address, &context)
    else {
      return
    }
    event(.notice, "+slave", added, &context)
    context.saveState()
  }

  private mutating func takeRunID(_ report: InfoReport, _ ref: InstanceRef, _ context: inout SentinelContext) {
    guard let runID = report.runID else { return }
    if let known = self[ref].runID, known != runID {
      event(.notice, "+reboot", ref, &context)
      if ref == .primary, settings.rebootDownAfter > 0 { primary.down.rebootSince = context.now }
    }
    self[ref].runID = runID
  }

  private mutating func takeReplication(_ report: InfoReport, _ ref: InstanceRef, now: Int64) {
    var replication = self[ref].replication
    if let host = report.primaryLink.host, replication.primaryHost?.lowercased() != host.lowercased() {
      replication.primaryHost = host
      replication.changedSince = now
    }
    if let port = report.primaryLink.port, replication.primaryPort != port {
      replication.primaryPort = port
      replication.changedSince = now
    }
    replication.isLinkUp = report.primaryLink.isUp ?? replication.isLinkUp
    replication.priority = report.priority ?? replication.priority
    replication.offset = report.offset ?? replication.offset
    replication.isAnnounced = report.isAnnounced ?? replication.isAnnounced
    self[ref].replication = replication
  }

  private mutating func takeRole(_ report: InfoReport, _ ref: InstanceRef, _ context: inout SentinelContext) {
    guard let role = report.role, role != self[ref].info.role else { return }
    self[ref].info.role = role
    self[ref].info.roleSince = context.now
    if role == .replica { self[ref].replication.changedSince = context.now }
    let type = role == self[ref].role ? "+role-change" : "-role-change"
    event(.verbose, type, ref, " new reported role is \(role.word)", &context)
  }

  // MARK: replicas with a wrong role or primary

  private mutating func takeReplicaAsPrimary(_ r: Int, _ context: inout SentinelContext) {
    let replica = replicas[r]
    if failover?.phase.awaitsPromotion(of: replica.id) == true { return promotionSeen(.replica(r), &context) }
    guard failover?.phase.promoted != replica.id, !(fences && replica.quorum != nil) else { return }
    // Usually this is an old primary that has returned. Another sentinel's failover would look the same, so its hello
    // gets time to arrive.
    let (now, wait) = (context.now, context.timing.publishPeriod * 4)
    let hasWaited: Bool = isUndisturbed(.replica(r), for: wait, now: now) && now - replica.info.roleSince > wait
    guard looksSane(context), hasWaited || isDeposed(replica, context) else { return }
    if sendSlaveof(primary.address, to: .replica(r), &context) {
      event(.notice, "+convert-to-slave", .replica(r), &context)
    }
  }

  /// Whether the instance is the primary that the latest failover has replaced, and cannot have been promoted since: it
  /// has not been seen as a replica, no later election is known, and a majority of the sentinels would have told of
  /// one.
  private func isDeposed(_ replica: MonitoredInstance, _ context: SentinelContext) -> Bool {
    guard replica.id == election.deposed, replica.replication.primaryHost == nil, context.currentEpoch == configEpoch
    else { return false }
    return sentinels.count { context.now - $0.opinion.lastHello <= context.timing.publishPeriod * 3 / 2 } + 1
      >= votesNeeded
  }

  private mutating func takeReplicaAsReplica(_ r: Int, _ context: inout SentinelContext) {
    let replica = replicas[r]
    correctPrimary(of: replica, r, &context)
    guard let target = promotedRef.map({ self[$0].address }) else { return }
    if case .sent = replica.reconfiguration, let host = replica.replication.primaryHost,
      replica.replication.primaryPort == target.port,
      context.isHost(host, of: target) == true
    {
      replicas[r].reconfiguration = .inProgress
      event(.notice, "+slave-reconf-inprog", .replica(r), &context)
    }
    if replicas[r].reconfiguration == .inProgress, replica.replication.isLinkUp {
      replicas[r].reconfiguration = .done
      event(.notice, "+slave-reconf-done", .replica(r), &context)
    }
  }

  /// Points a replica to the right primary if it has followed another one for long.
  private mutating func correctPrimary(of replica: MonitoredInstance, _ r: Int, _ context: inout SentinelContext) {
    // The host of a replica without a primary is not a name that can be looked up.
    let port = replica.replication.primaryPort
    let isRightHost =
      port == 0 ? false : replica.replication.primaryHost.map { context.isHost($0, of: primary.address) } ?? false
    guard port != primary.address.port || isRightHost == false else { return }
    let (now, wait) = (context.now, settings.failoverTimeout)
    let hasWaited: Bool =
      isUndisturbed(.replica(r), for: wait, now: now) && now - replica.replication.changedSince > wait
    // After an election by the members, no sentinel's failover takes the other replicas along.
    let isLeftBehind: Bool =
      context.settings.ownGroup.membersElect && replica.quorum == nil && now - primary.info.roleSince <= wait
    guard looksSane(context), !(fences && replica.quorum != nil), hasWaited || isLeftBehind,
      sendSlaveof(primary.address, to: .replica(r), &context)
    else { return }
    event(.notice, "+fix-slave-config", .replica(r), &context)
  }

  /// Whether replicas may be pointed to the primary: it is configured as one, has recently reported that role, and is
  /// up.
  private func looksSane(_ context: SentinelContext) -> Bool {
    guard let received = primary.info.received else { return false }
    return primary.info.role == .primary && !primary.isSubjectivelyDown && !isObjectivelyDown
      && context.now - received < context.timing.infoPeriod * 2
  }
}
