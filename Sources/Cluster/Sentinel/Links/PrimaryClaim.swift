import TernWire

/// A hello message on a node's channel that names another primary.
///
/// Any client of the node may have published it. The sentinel would send the group's password to that address, and
/// point clients and replicas to it. So a claim counts only for a known node, once that node's INFO confirms the role.
struct PrimaryClaim: Sendable {
  let hello: HelloMessage
  let sender: InstanceID
  let heardAt: Int64

  /// Follows the claim at once if the node is known to be a primary, and otherwise asks the node for its role.
  func submit(for address: SentinelAddress, to group: inout MonitoredGroup, _ context: inout SentinelContext) {
    // A sentinel that was away may not know the new primary yet. A known node that follows it vouches for it.
    let isFollowed: Bool = ([group.primary] + group.replicas).contains { node in
      node.info.role == .replica && node.replication.primaryPort == address.port
        && node.replication.primaryHost.flatMap { context.isHost($0, of: address) } == true
    }
    if isFollowed, let added: InstanceRef = group.addReplica(address, &context) {
      group.event(.notice, "+slave", added, &context)
      context.saveState()
    }
    guard let index: Int = group.replicas.firstIndex(where: { $0.address.isSame(as: address) }) else { return }
    group.replicas[index].info.claim = self
    if !Self.settle(ofReplica: index, in: &group, &context) { group.replicas[index].info.isWanted = true }
  }

  /// Switches to the replica if it reports the role that a recent claim has given it. Returns true after a switch.
  static func settle(ofReplica index: Int, in group: inout MonitoredGroup, _ context: inout SentinelContext) -> Bool {
    let replica: MonitoredInstance = group.replicas[index]
    guard let claim: PrimaryClaim = replica.info.claim, replica.info.role == .primary else { return false }
    // Claims expire, so that a forged one cannot take effect at a later promotion. Real sentinels repeat theirs.
    let isRecent: Bool = context.now - claim.heardAt <= context.timing.publishPeriod * 2
    guard isRecent, claim.hello.configEpoch > group.configEpoch, let sender: InstanceRef = group.ref(of: claim.sender)
    else { return false }
    group.configEpoch = claim.hello.configEpoch
    group.adoptPrimary(at: replica.address, shownAs: claim.hello.primaryHost, from: sender, &context)
    return true
  }
}
