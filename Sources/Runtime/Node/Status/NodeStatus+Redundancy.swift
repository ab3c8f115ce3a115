internal import TernQuorum
internal import TernReplication

/// What the end of this process would cost the others.
extension NodeStatus {
  /// They would take writes, and keep all data.
  package var isExpendable: Bool {
    if node.membersElect { return node.coordination?.coordinator.isExpendable == true }
    guard node.offersQuorum else { return node.isReplica }
    return node.isWatchedMember && (node.isReplica || node.quorum?.machine?.membership.copies == 2)
  }

  /// The node works, in a setup that cannot spare it at any time.
  package var isIndispensable: Bool {
    if node.membersElect { return node.coordination?.coordinator.hasNoRedundancy == true }
    guard node.offersQuorum else { return isServing && !node.isReplica }
    return node.leads && node.quorum?.machine?.membership.copies == 1
  }
}
