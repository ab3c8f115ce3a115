internal import TernFormats
internal import TernNode
internal import TernQuorum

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
      configuration.ternMembers.names.count == 1,
      let own = configuration.ternMembers.names.first.flatMap(MemberNames.endpoint),
      let found = try? SocketAddress.resolve(own.host, port: 0)
    else { return }
    let others: [SocketAddress] = found.filter { !$0.isOfThisHost }
    guard others.contains(where: { other in found.contains { $0.isIPv6 == other.isIPv6 && $0.ip != other.ip } }) else {
      return
    }
    throw StartError(
      "tern-members: \(own.host) stands for several machines (\(found.compactMap(\.ip).joined(separator: ", "))), "
        + "and each would be a store of its own. Use 'tern-join \(own.host)', or in Swift 'cluster: "
        + ".discovering(\"\(own.host)\")'")
  }

  /// A node without a quorum would change the data, and the member would vouch for them when it returns. Blocks.
  func refuseMemberDirectory(_ configuration: Configuration) throws(StartError) {
    guard persistence != nil, configuration.appendonly || !configuration.savePoints.points.isEmpty,
      configuration.ternDurability != .quorum, (try? fileSystem.status(of: configuration.quorumStatePath)) != nil
    else { return }
    throw StartError(
      "The directory belongs to a member of a cluster, but this node has no quorum, so its writes would be lost "
        + "when it rejoins. Set tern-join (TERN_CLUSTER_JOIN) again, or tern-members with tern-durability quorum. "
        + "If this node has left that cluster for good, delete this file",
      file: configuration.quorumStatePath)
  }

  /// Its port, for connections inside the process.
  package var sentinelInProcess: NodeHost? { companions.cluster?.sentinelHost }
}
