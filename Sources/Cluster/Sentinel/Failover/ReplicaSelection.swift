/// Decides which replica is promoted.
///
/// A replica is eligible if it
/// 1. is neither SDOWN nor disconnected,
/// 2. answered a ping within 5 ping periods,
/// 3. has a priority other than 0,
/// 4. has sent INFO lately (within 5 ping periods when the primary is SDOWN, else within 3 INFO periods),
/// 5. had not lost its primary for longer than the primary is SDOWN plus ten times `down-after-milliseconds`,
/// 6. has been in sync before or holds keys, unless the primary is known to hold none. Otherwise, when the first node
///    of a new group restarts, an empty replica would be promoted, and the first node, which alone has the data, would
///    copy its emptiness,
/// 7. does not follow a primary outside the group. When an address is reused or an operator moves a replica, the other
///    group's data would replace ours.
///
/// The best of them has, in this order, the lowest priority number, the greatest offset, the smallest run id (a missing
/// one comes last).
enum ReplicaSelection {
  /// The reason against a replica, or nil.
  static func objection(
    _ replica: MonitoredInstance, link: InstanceLink?, group: MonitoredGroup, _ context: SentinelContext
  ) -> String? {
    let (now, timing, primary) = (context.now, context.timing, group.primary)
    if replica.isSubjectivelyDown { return "is subjectively down" }
    guard let link, link.isUsable else { return "is disconnected" }
    if now - link.lastAvailable > timing.pingPeriod * 5 { return "answered no ping for \(now - link.lastAvailable) ms" }
    if replica.replication.priority == 0 { return "has priority 0" }
    let validity = primary.isSubjectivelyDown ? timing.pingPeriod * 5 : timing.infoPeriod * 3
    guard let received = replica.info.received else { return "has sent no INFO yet" }
    if now - received > validity {
      return "sent INFO last \(now - received) ms ago, \(validity) ms at most are allowed"
    }
    let downTime = primary.isSubjectivelyDown ? now - (primary.down.since ?? now) : 0
    let linkDownMax = downTime + group.settings.downAfter * 10
    if replica.replication.linkDownTime > linkDownMax {
      return
        "has been without its master for \(replica.replication.linkDownTime) ms, \(linkDownMax) ms at most are allowed"
    }
    if let stranger = stranger(followedBy: replica, in: group) {
      return "follows \(stranger), which is not of this group"
    }
    if replica.isBlank, primary.info.hasKeys != false { return "is empty and has never been in sync with its master" }
    return nil
  }

  /// The primary outside the group that a replica follows. The address alone is not sufficient, as a host may have
  /// several. But a node with the primary's data, judging by their replication id, is its replica.
  private static func stranger(followedBy replica: MonitoredInstance, in group: MonitoredGroup) -> String? {
    let (replication, lineage) = (replica.replication, group.lineage)
    guard replica.info.role == .replica, replication.primaryPort > 0, let host = replication.primaryHost else {
      return nil
    }
    let followed = SentinelAddress(host: host, ip: IPLiteral.canonical(host) ?? "", port: replication.primaryPort)
    let ours = [group.primary.address] + group.replicas.map(\.address) + lineage.otherAddresses
    guard !ours.contains(where: { $0.isSame(as: followed) }) else { return nil }
    // There is no INFO of the primary since the start, or it is an old Redis. If the link is up while the primary is
    // down, it leads to another server.
    let isForeign =
      lineage.histories.isEmpty || replica.info.histories.isEmpty ? replication.isLinkUp : !lineage.hasData(of: replica)
    return isForeign ? followed.announcedWithPort(asHostname: true) : nil
  }

  static func isBetter(_ a: MonitoredInstance, than b: MonitoredInstance) -> Bool {
    let (x, y) = (a.replication, b.replication)
    if x.priority != y.priority { return x.priority < y.priority }
    if x.offset != y.offset { return x.offset > y.offset }
    guard let aID = a.runID else { return false }
    return b.runID.map { aID.lowercased() < $0.lowercased() } ?? true
  }
}
