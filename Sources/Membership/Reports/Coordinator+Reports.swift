import TernQuorum
import TernWire

/// The coordinator's reports to people, probes and the sentinel.
extension Coordinator {
  /// The voters, and then the other instances that answer.
  private var everyone: [MemberName] {
    let voters: [MemberName] = newestMembership.names
    return voters + statuses.map(\.state.name).filter { !voters.contains($0) }.sorted()
  }

  private var leading: PeerStatus? { state.role == .leader ? own : leader?.status }

  package var report: ClusterReport {
    var report: ClusterReport = ClusterReport(size: discovers ? size : 0)
    let (voters, leading): ([MemberName], PeerStatus?) = (newestMembership.names, leading)
    for name in everyone {
      let other: MemberState? = status(of: name)?.state
      let isUp: Bool = other.map { $0.isWorking && $0.epoch == leading?.state.epoch } ?? false
      let role: ClusterReport.Member.Role =
        name == leading?.state.name ? .leader : voters.contains(name) ? .voter : isUp ? .standby : .learner
      let place: (address: ServerAddress, status: PeerStatus?)? = place(of: name)
      report.members.append(
        .init(
          name: name, address: place?.address, zone: place?.status?.instance.zone ?? "", role: role, isUp: isUp,
          isTrusted: other?.report.isTrusted == true))
      if other?.isImpaired == true { report.notes.append("The disk of \(name) fails. Its log says why.") }
    }
    if leading?.state.isWorking != true { report.outage = wait ?? "no leader has a majority" }
    if !membersElect {
      report.notes.append("The sentinels hold the elections: a member is of an earlier release, or was redirected by hand.")
    }
    if Set(statuses.map(\.instance.size)).count > 1 { report.notes.append("The instances differ in tern-size. The largest counts.") }
    if !settings.keepsData { report.notes.append("This instance has no persistence. A restart of most voters loses data.") }
    if let problem = table.discoveryProblem { report.notes.append("Discovery fails: \(problem).") }
    report.notes += table.foreigners.map { "\($0). Check tern-join." }
    for link in table.links { if case .stranger(let reason)? = link.trouble { report.notes.append("\(link.address) refuses: \(reason)") } }
    return report
  }

  /// Why a deploy should not go on to the next instance; nil if it may. An instance that waits for more instances is ready, or an ordered
  /// start would never end.
  package var unreadiness: String? {
    if state.isLeaving { return "this instance is stopping" }
    if let leading, leading.run != own.run {
      let hasCaughtUp: Bool =
        state.isWorking && (state.report.isTrusted || state.isLearner && state.report.position.historyEpoch == state.epoch)
      return hasCaughtUp ? nil : "this instance has not caught up with the leader"
    }
    if state.isWorking { return nil }
    return wait != nil && !watch.hasHadLeader ? nil : wait ?? "there is no leader yet"
  }

  var groupView: GroupView {
    var view: GroupView = GroupView()
    (view.membersElect, view.own) = (membersElect, ownAddress)
    if let leading { (view.leader, view.epoch) = (place(of: leading.state.name)?.address, leading.state.epoch) }
    for name in everyone where name != state.name {
      guard let (address, status) = place(of: name) else { continue }
      view.nodes.append(address)
      let port: Int = status?.instance.sentinelPort ?? address.port + settings.instance.sentinelPort - settings.instance.port
      if (1...65_535).contains(port) { view.sentinels.append(ServerAddress(host: address.host, port: port)) }
    }
    return view
  }
}
