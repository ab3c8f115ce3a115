import TernWire

/// Gives `Placement` and `RivalFounders` the facts from the latest statuses.
extension Coordinator {
  /// Why this instance keeps out of the cluster that its configuration names.
  package var alarm: String? { placement.alarm ?? rivalFounders.alarm }

  /// Whether there is no cluster because several instances have different data of their own.
  package var hasRivalFounders: Bool { rivalFounders.objection != nil }

  /// `Outlook.outsideDigest` of the leader that this instance was last told to follow.
  package var leadersOutsideDigest: UInt64? { monitor.leader.flatMap(status(of:))?.outlook.outsideDigest }

  mutating func reviewPlacement() {
    let formerAlarm: String? = alarm
    reviewRivalFounders()
    if state.isBlank || hasRivalFounders || settings.plants.has(.ignoresRivals) {
      placement = Placement()
    } else if !placement.isConfirmed {
      let loading: ServerAddress? = namedLinks.first { $0.trouble == .busy }?.address
      placement.review(
        own: ownCamp, others: otherCamps, size: settings.instance.size, isSettled: table.isSettled, loading: loading)
    }
    own.isMisplaced = placement.alarm != nil
    if formerAlarm == nil, let alarm { log(.warning, "ALARM: \(alarm)") }
  }

  /// Founders are compared only as long as no instance belongs to a larger cluster. After that, `Placement` and the
  /// members' ancestries protect the data of those that come late.
  private mutating func reviewRivalFounders() {
    // A caller that discovery does not name can be a founder, but must not stop a cluster of one.
    let links: [PeerLink] = state.isBlank ? table.links : namedLinks
    let peers: [(status: PeerStatus, address: ServerAddress)] = links.filter(isAlive).compactMap { link in
      guard let status: PeerStatus = link.status, status.run != own.run else { return nil }
      return status.instance.group == settings.instance.group ? (status, link.address) : nil
    }
    guard own.isUnattached, !placement.isConfirmed, peers.allSatisfy(\.status.isUnattached) else {
      rivalFounders = RivalFounders()
      return
    }
    rivalFounders.review(own: RivalFounders.Holder(own, at: ownAddress), peers: peers)
  }

  private var ownCamp: Placement.Camp {
    let fellows: [Peer] = present.filter { !$0.status.state.isBlank && $0.name != state.name }
    return Placement.Camp(
      cluster: state.report.cluster ?? "unnamed", addresses: [ownAddress] + fellows.map(\.address),
      voters: state.voters.count, isWorking: state.isWorking)
  }

  /// Only the addresses that discovery names count, and no instance that has given way already.
  private var otherCamps: [Placement.Camp] {
    let ownAddresses: [ServerAddress] = [ownAddress] + table.links.filter { $0.status?.run == own.run }.map(\.address)
    var camps: [Placement.Camp] = []
    var counted: Set<MemberName> = []
    for link in namedLinks where isAlive(link) {
      guard let status: PeerStatus = link.status, status.instance.group == settings.instance.group,
        !status.isMisplaced, difference(from: status) != nil, counted.insert(status.state.name).inserted
      else { continue }
      let cluster: String = status.state.report.cluster ?? "unnamed"
      let at: Int = camps.firstIndex { $0.cluster == cluster } ?? camps.count
      if at == camps.count {
        camps.append(Placement.Camp(cluster: cluster, addresses: [], voters: 0, isWorking: false))
      }
      camps[at].addresses.append(link.address)
      camps[at].voters = max(camps[at].voters, status.state.voters.count)
      if status.state.isWorking { camps[at].isWorking = true }
      if status.sought.contains(where: ownAddresses.contains) { camps[at].claimsAddress = true }
    }
    return camps
  }
}
