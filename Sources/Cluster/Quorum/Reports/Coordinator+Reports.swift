import TernWire

/// The coordinator's report to the sentinel in its process.
extension Coordinator {
  /// The voters, and then the other instances that answer.
  var everyone: [MemberName] {
    let voters: [MemberName] = newestMembership.names
    return voters + statuses.map(\.state.name).filter { !voters.contains($0) }.sorted()
  }

  var leading: PeerStatus? { state.role == .leader ? own : leader?.status }

  var groupView: GroupView {
    var view: GroupView = GroupView()
    view.membersElect = true
    view.own = ownAddress
    if let leading {
      (view.leader, view.epoch) = (addressAndStatus(of: leading.state.name)?.address, leading.state.epoch)
    }
    for name in everyone where name != state.name {
      guard let (address, status) = addressAndStatus(of: name) else { continue }
      view.nodes.append(address)
      let port: Int =
        status?.instance.sentinelPort ?? address.port + settings.instance.sentinelPort - settings.instance.port
      if (1...65_535).contains(port) { view.sentinels.append(ServerAddress(host: address.host, port: port)) }
    }
    return view
  }
}
