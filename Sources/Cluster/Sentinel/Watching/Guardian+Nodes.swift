import TernQuorum
import TernWire

/// Follows what the nodes report about their quorum, and tells them about each other. `WatchState` explains *guarded*.
extension Guardian {
  /// The report of a node that takes part in a quorum of this kind, whether or not it has a seat.
  func watchedReport(of ref: InstanceRef) -> QuorumReport? {
    group.with(ref) { $0.quorum?.isWatched == true ? $0.quorum : nil }
  }

  // MARK: reports

  mutating func takeWatchReport(_ report: InfoReport, of ref: InstanceRef, _ context: inout SentinelContext) {
    group[ref].member.offer = report.offer
    if let member: QuorumReport = watchedReport(of: ref) {
      group.watch.reportedEpoch = max(group.watch.reportedEpoch, member.historyEpoch, member.membersVersion.epoch)
      adoptRecord(ofLeader: member, &context)
    } else if ref == .primary {
      noteEndOfQuorum(report, &context)
    }
    if let listed: KnownNodes = report.offer?.nodes { meetNodes(listed, &context) }
    if ref == .primary { meetLeader(followedBy: report, &context) }
    for node in group.nodes { tellNodes(to: node, &context) }
  }

  /// A leader with its lease proves that no later epoch has begun, and that its members have its marker. That is as
  /// good as the record of a majority, unless an election may already have recorded a later epoch.
  private mutating func adoptRecord(ofLeader leader: QuorumReport, _ context: inout SentinelContext) {
    guard leader.state == .leader, leader.leaseMilliseconds > 0, leader.highestEpoch == leader.epoch else { return }
    guard leader.epoch >= group.watch.record?.latest.epoch ?? 0, leader.epoch > group.watch.endedEpoch else { return }
    guard MemberNames.isID(leader.member) else { return }
    store(ElectionRecord(beginningWith: EpochWinner(epoch: leader.epoch, member: leader.member)), &context)
    guard leader.epoch > group.election.leaderEpoch else { return }
    // A sentinel that has lost its state must not vote in the epochs that are over.
    group.election.leaderEpoch = leader.epoch
    group.election.leader = nil
  }

  mutating func store(_ record: ElectionRecord, _ context: inout SentinelContext) {
    let merged: ElectionRecord = group.watch.record?.merged(with: record) ?? record
    guard merged != group.watch.record else { return }
    group.watch.record = merged
    context.saveState()
  }

  /// The primary has no quorum. If it has left it on purpose, or was promoted by Redis's rules, those apply from now
  /// on. Otherwise it has lost its directory, and must be replaced.
  private mutating func noteEndOfQuorum(_ report: InfoReport, _ context: inout SentinelContext) {
    // The supposed primary may be a replica by now. Its departure then does not end the group's quorum.
    guard group.isGuarded, report.role == .primary else { return }
    let leftEpoch: UInt64 = report.offer?.leftEpoch ?? 0
    // A fence may have raised this sentinel's epochs without reaching the primary.
    let hasLeft: Bool = leftEpoch > 0 && leftEpoch >= min(group.watch.epoch, group.configEpoch)
    let wasPromoted: Bool = group.configEpoch > group.watch.epoch && report.hasKeys != false
    guard hasLeft || wasPromoted || report.offer == nil && report.hasKeys == true else { return }
    group.watch = WatchState(endedEpoch: max(group.watch.epoch, leftEpoch))
    context.saveState()
    let reason: String = hasLeft ? "it has left its quorum" : "it has become the master outside of the quorum"
    group.event(.warning, "+mixed-company", .primary, " #\(reason): a failover can lose acknowledged writes", &context)
    if group.failover?.phase.isOfQuorum == true { group.failover = nil }
  }

  /// Without a working primary, no INFO lists the replicas. The members' own lists then lead to all of them.
  private mutating func meetNodes(_ listed: KnownNodes, _ context: inout SentinelContext) {
    let members: [MemberName] = group.nodes.flatMap { watchedReport(of: $0)?.members ?? [] }
    group.watch.nodes = group.watch.nodes.updated(by: listed, members: members)
    let holdsLease: Bool = group.primary.quorum.map { $0.state == .leader && $0.leaseMilliseconds > 0 } ?? false
    guard !holdsLease || group.primary.isSubjectivelyDown else { return }
    let found: [MemberName] = group.nodes.compactMap { watchedReport(of: $0)?.member }
    guard !listed.entries.allSatisfy({ found.contains($0.name) }) else { return }
    // Nodes may have exchanged their addresses, so a missing one can be at any of them.
    for entry in listed.entries {
      guard !context.postponesDiscovery(of: entry.address, in: group.name) else { continue }
      group.discoverReplica(entry.address, &context)
    }
  }

  /// The supposed primary may follow a leader that this sentinel has not discovered.
  private mutating func meetLeader(followedBy report: InfoReport, _ context: inout SentinelContext) {
    guard watchedReport(of: .primary)?.state == .follower, report.primaryLink.isUp == true,
      let host: String = report.primaryLink.host, let port: Int = report.primaryLink.port
    else { return }
    let leader = ServerAddress(host: host, port: port)
    if !context.postponesDiscovery(of: leader, in: group.name) { group.discoverReplica(leader, &context) }
  }

  // MARK: news for the nodes

  /// Sends `TERN WATCH` on each new connection, and whenever the list of nodes has changed.
  private mutating func tellNodes(to ref: InstanceRef, _ context: inout SentinelContext) {
    guard group[ref].member.offer != nil, let connection = context.links[group.link(of: ref)]?.commands?.id else {
      return
    }
    let list = KnownNodes(group.nodes.map { entry(for: $0, context) })
    guard group[ref].member.told.map({ $0 != (connection, list) }) ?? true else { return }
    let words: [String] = ["TERN", "WATCH", context.settings.myID, "NODES", "\(list)"]
    if group.send(words, to: ref, .unattended(what: "TERN WATCH"), &context) {
      group[ref].member.told = (connection, list)
    }
  }

  private func entry(for ref: InstanceRef, _ context: SentinelContext) -> KnownNodes.Entry {
    let address = ServerAddress(host: context.announced(group[ref].address), port: group[ref].address.port)
    guard group[ref].info.text != nil, group[ref].info.received != nil,
      context.links[group.link(of: ref)]?.isUsable == true
    else { return KnownNodes.Entry(name: KnownNodes.unknown, address: address) }
    return KnownNodes.Entry(name: watchedReport(of: ref)?.member ?? KnownNodes.plain, address: address)
  }

  /// As after SLAVEOF, a node writes its new role into its configuration file.
  func rewriteConfiguration(of ref: InstanceRef, _ context: inout SentinelContext) {
    if group.isGuarded { group.send(["CONFIG", "REWRITE"], to: ref, .rewrite, &context) }
  }

  /// Tells the primary about `SENTINEL REMOVE`. It returns to Redis's rules when all sentinels have done so.
  func tellRemoval(_ context: inout SentinelContext) {
    guard group.primary.member.offer != nil else { return }
    let others: String = group.sentinels.filter { !$0.isSubjectivelyDown }.compactMap(\.runID).joined(separator: ",")
    group.send(
      ["TERN", "WATCH", context.settings.myID, "REMOVED", others], to: .primary, .unattended(what: "TERN"), &context)
  }

  /// The primary has news in its INFO, perhaps about its replicas.
  mutating func takeLookRequest(_ context: SentinelContext) {
    for ref in group.nodes { group[ref].info.isWanted = true }
    // A first epoch needs the votes of sentinels that may not have met yet.
    if group.primary.member.offer?.request == .founding || !group.isGuarded { group.announceSoon(context) }
    group.touch()
  }
}
