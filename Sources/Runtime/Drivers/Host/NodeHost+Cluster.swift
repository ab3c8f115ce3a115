package import TernNode
internal import TernQuorum

extension Configuration {
  /// Whether the node is part of a cluster, with or without a quorum.
  package var isMember: Bool { ternDurability == .quorum || !ternCluster.isEmpty }
}

/// The sentinel in the node's process, if `tern-cluster` is set.
extension NodeHost {
  /// Starts the sentinel after the data is loaded. Blocks.
  func enterCluster() throws(StartError) {
    guard let member = try ClusterMember(self) else { return }
    companions.cluster = member
    do throws(ListenError) {
      try member.start()
      mainLoop.execute { [self] in if let view = effects.peers.view { member.announce(view) } }
    } catch {
      throw StartError("Cannot open the sentinel's port: \(error.description)")
    }
  }

  /// A list with one entry that stands for all instances would make each of them a store of its own. Blocks.
  func refuseSharedName(_ configuration: Configuration) throws(StartError) {
    guard !configuration.discovers, configuration.isMember,
      configuration.ternMembers.names.count == 1, let own = configuration.ternMembers.names.first.flatMap(MemberNames.endpoint),
      let found = try? SocketAddress.resolve(own.host, port: 0)
    else { return }
    let others: [SocketAddress] = found.filter { !$0.isOfThisHost }
    guard others.contains(where: { other in found.contains { $0.isIPv6 == other.isIPv6 && $0.ip != other.ip } }) else { return }
    throw StartError(
      "tern-members: \(own.host) stands for several machines (\(found.compactMap(\.ip).joined(separator: ", "))), and each would be a store "
        + "of its own. Use 'tern-join \(own.host)', or in Swift 'cluster: .discovering(\"\(own.host)\")'")
  }

  /// Its port, for connections inside the process.
  package var sentinelInProcess: NodeHost? { companions.cluster?.sentinelHost }
}
