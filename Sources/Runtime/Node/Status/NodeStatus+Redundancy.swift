internal import TernQuorum
internal import TernReplication

/// What the end of this process would cost the others.
extension NodeStatus {
  /// They would take writes, and keep all data. Where sentinels elect, only the leader of a quorum can tell.
  package var isExpendable: Bool {
    if node.membersElect { return node.coordination?.coordinator.isExpendable == true }
    guard node.offersQuorum else { return node.isReplica }
    if node.isWatchedMember, node.isReplica { return true }
    if node.isWatchedMember { return node.quorum?.machine?.membership.copies == 2 }
    guard let machine: QuorumMachine = node.quorum?.machine else { return false }
    guard machine.isMember else { return isServing }
    return machine.followers(now: node.steadyTime).close.intersection(machine.membership.names).count
      >= machine.membership.copies
  }

  /// The node works, in a setup that cannot spare it at any time.
  package var isIndispensable: Bool {
    if node.membersElect { return node.coordination?.coordinator.hasNoRedundancy == true }
    guard node.offersQuorum else { return isServing && !node.isReplica }
    if node.isWatchedMember { return node.leads && node.quorum?.machine?.membership.copies == 1 }
    return isServing && node.quorum?.machine.map { $0.membership.copies >= $0.membership.names.count } == true
  }
}
