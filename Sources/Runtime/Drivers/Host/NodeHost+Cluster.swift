internal import TernFormats
internal import TernNode
internal import TernQuorum

/// The sentinel in the node's process, if `tern-cluster` is set.
extension NodeHost {
  /// Starts the sentinel after the data is loaded. Blocks.
  func enterCluster() throws(StartError) {
    guard let member = ClusterMember(self) else { return }
    companions.cluster = member
    do throws(ListenError) {
      try member.start()
      mainLoop.execute { [self] in if let view = effects.peers.view { member.announce(view) } }
    } catch {
      throw StartError("Cannot open the sentinel's port: \(error.description)")
    }
  }

  /// A node without a quorum would change the data, and the member would vouch for them when it returns. Blocks.
  func refuseMemberDirectory(_ configuration: Configuration) throws(StartError) {
    guard persistence != nil, configuration.appendonly || !configuration.savePoints.points.isEmpty,
      configuration.ternDurability != .quorum, (try? fileSystem.status(of: configuration.quorumStatePath)) != nil
    else { return }
    throw StartError(
      "The directory belongs to a member of a cluster, but this node has no quorum, so its writes would be lost "
        + "when it rejoins. Set tern-join (TERN_CLUSTER_JOIN) again. "
        + "If this node has left that cluster for good, delete this file",
      file: configuration.quorumStatePath)
  }

  /// Its port, for connections inside the process.
  package var sentinelInProcess: NodeHost? { companions.cluster?.sentinelHost }
}
