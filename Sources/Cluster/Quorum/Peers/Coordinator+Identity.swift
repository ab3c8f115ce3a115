import TernWire

/// Tells the instances of this cluster from those of others, and from copies of a member.
extension Coordinator {
  /// Whether the address has answered lately.
  func isAlive(_ link: PeerLink) -> Bool {
    link.trouble == nil && now - link.repliedAt <= max(peerResponseTimeout, 500)
  }

  mutating func sortPeers() {
    present = []
    table.foreigners = []
    if state.isBlank { noteNamed() }
    for link in table.links where isAlive(link) {
      guard let status = link.status, status.run != own.run else { continue }
      if let difference = difference(from: status) {
        table.foreigners.append("\(link.address) \(difference)")
        continue
      }
      let peer: Peer = Peer(
        address: link.address, status: status, repliedAt: link.repliedAt, askedAt: link.askedAt,
        busyAt: link.busy?.upperBound ?? .min / 2)
      guard let at = present.firstIndex(where: { $0.name == peer.name }) else {
        present.append(peer)
        continue
      }
      // The same run at two addresses, or a copy of its directory.
      let isBetter: Bool =
        status.run == present[at].status.run
        ? link.address.host == status.instance.host : status.isOlder(than: present[at].status)
      if isBetter { present[at] = peer }
    }
    // An empty instance ignores misplaced peers, so that they cannot keep it from joining the right cluster.
    if state.isBlank, present.contains(where: { !$0.status.state.isBlank && !$0.status.isMisplaced }) {
      present.removeAll(where: \.status.isMisplaced)
    }
  }

  /// Why the instance belongs to another cluster.
  func difference(from status: PeerStatus) -> String? {
    guard status.instance.group == settings.instance.group else {
      return "is in the cluster '\(printable(status.instance.group.utf8))'"
    }
    guard !status.state.isBlank else { return nil }
    guard !state.isBlank else { return mayJoin(status) ? nil : "is in a cluster that tern-join does not name" }
    if let ours = state.report.cluster, let theirs = status.state.report.cluster {
      return ours == theirs ? nil : "has the data of another cluster (\(theirs), here \(ours))"
    }
    let isRelated: Bool = !Set(state.voters + [state.name]).isDisjoint(with: status.state.voters + [status.state.name])
    return isRelated ? nil : "has the data of other members"
  }

  /// Whether this instance must neither vote nor follow. Sets `wait`, or takes a new id.
  mutating func isHeldBack() -> Bool {
    if rivalFounders.mustYield {
      actions.append(.discard)
      return true
    }
    if let objection: String = placement.objection ?? rivalFounders.objection {
      wait = objection
      if state.role != .idle { actions.append(.resign(objection)) }
      return true
    }
    if let twin = present.first(where: { $0.name == state.name }) {
      present.removeAll { $0.name == twin.name }
      guard twin.status.isOlder(than: own) else { return false }
      wait = "\(twin.address) is the member \(state.name), too, and has run for longer"
      log(.warning, "This directory is a copy of that of \(twin.address). This instance takes a new id.")
      actions.append(.rename)
      return true
    }
    // That may be the previous run of this instance, which the others have not missed yet.
    let reachablePeers: [ReachablePeer] = present.flatMap(\.status.reachablePeers)
    if !monitor.hasTakenPart, reachablePeers.contains(where: { $0.name == state.name && $0.run != own.run }) {
      return true
    }
    let clusters: Set<String> = Set(present.compactMap(\.status.state.report.cluster))
    guard state.isBlank, clusters.count > 1 else { return false }
    let memberships: [String] = present.compactMap { peer in
      peer.status.state.report.cluster.map { "\(peer.address) is in \($0)" }
    }
    wait = "discovery leads to \(clusters.count) clusters with one name: \(memberships.joined(separator: ", "))"
    return true
  }

  /// A member that has changed from a fixed list to discovery gets the list from the others, until the log has it.
  mutating func adoptRoster() -> Bool {
    guard state.voters.isEmpty, !state.isBlank,
      let peer = present.first(where: { !$0.status.state.isLearner && $0.status.state.voters.contains(state.name) }),
      peer.status.state.report.membership.version == .configured
    else { return false }
    actions.append(.roster(peer.status.state.report.membership))
    return true
  }

  /// This instance and those that are present.
  var statuses: [PeerStatus] { [own] + present.map(\.status).filter { $0.state.name != state.name } }

  /// Those of `statuses` that may have a seat.
  var eligible: [PeerStatus] { statuses.filter(\.instance.votes) }

  func status(of name: MemberName) -> PeerStatus? {
    name == state.name ? own : present.first { $0.name == name }?.status
  }

  /// The id of the member with this id or address.
  package func member(called text: String) -> MemberName? {
    if status(of: text) != nil || state.voters.contains(text) { return text }
    guard let address = ServerAddress(text) else { return nil }
    return address == ownAddress ? state.name : table.links.first { $0.address == address }?.status?.state.name
  }

  var ownAddress: ServerAddress {
    ServerAddress(host: settings.instance.host ?? table.ownHost ?? "127.0.0.1", port: settings.instance.port)
  }

  /// The latest known address of a member, and the status from there.
  func addressAndStatus(of name: MemberName) -> (address: ServerAddress, status: PeerStatus?)? {
    if name == state.name { return (ownAddress, own) }
    if let peer = present.first(where: { $0.name == name }) { return (peer.address, peer.status) }
    if let link = table.links.filter({ $0.status?.state.name == name }).max(by: { $0.repliedAt < $1.repliedAt }) {
      return (link.address, link.status)
    }
    return nil
  }
}

extension PeerStatus {
  /// Statuses are up to a second old, so a smaller difference is a tie.
  fileprivate func isOlder(than other: PeerStatus) -> Bool {
    abs(uptime - other.uptime) > 1000 ? uptime > other.uptime : run < other.run
  }
}
