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
      (view.leader, view.epoch) = (announcedAddress(of: leading.state.name), leading.state.epoch)
    }
    for name in everyone where name != state.name {
      guard let address: ServerAddress = announcedAddress(of: name) else { continue }
      let status: PeerStatus? = addressAndStatus(of: name)?.status
      view.nodes.append(address)
      let port: Int =
        status?.instance.sentinelPort ?? address.port + settings.instance.sentinelPort - settings.instance.port
      if (1...65_535).contains(port) { view.sentinels.append(ServerAddress(host: address.host, port: port)) }
    }
    return view
  }

  /// A member's `tern-member`, if it has one. Clients get that name, whichever of its addresses has answered first.
  private func announcedAddress(of name: MemberName) -> ServerAddress? {
    guard let (address, status) = addressAndStatus(of: name) else { return nil }
    guard let instance = status?.instance, let host: String = instance.host else { return address }
    return ServerAddress(host: host, port: instance.port)
  }
}
