internal import TernEngine
internal import TernReplication

/// Tells the `SnapshotPublisher` of a member what has happened to its node.
package struct SnapshotEvents {
  unowned(unsafe) let node: NodeCore

  private var publisher: SnapshotPublisher { node.program.snapshots }
  private var isServing: Bool { node.offersQuorum && (node.leads || node.isConnectedToPrimary) && SnapshotSource(node.engine).allowsReads }

  /// Leader: the end of all writes that have returned, with or without their commit.
  private func requiredOffset(committed: Int64) -> Int64 {
    publisher.plants(.ignoresUnawaitedWrites) ? committed : max(committed, node.holding.unawaitedEnd)
  }

  func logGrew() {
    publisher.capture(isServing: isServing, renews: false)
    standingChanged()
  }

  /// Precedes work that may take long. A read since the last event ends a pause now, so that the next ones do not wait for that work.
  func willRunCommands() { if !publisher.isPublishing { logGrew() } }

  func tick() {
    publisher.capture(isServing: isServing, renews: true)
    standingChanged()
  }

  /// The commit offset, the lease or the gates may have changed.
  func standingChanged() {
    guard publisher.isPublishing else { return }
    guard isServing, let quorum: QuorumNode = node.quorum, let follower: RelayFollower<NodeCore> = quorum.relay?.follower else {
      return publisher.withdraw()
    }
    guard node.leads else { return publisher.publish(as: .follower(committed: follower.committed, canAsk: follower.canAskForSnapshot)) }
    let committed: Int64 = quorum.machine?.committed ?? -1
    publisher.publish(
      as: .leader(committed: committed, required: requiredOffset(committed: committed), leaseEnd: quorum.leadership.leaseEnd))
  }

  /// The latest write returns before its commit. Linearizable reads must include it all the same.
  package func noteUnawaitedWrite() {
    guard node.leads else { return }
    node.holding.unawaitedEnd = node.engine.log.endOffset
    standingChanged()
  }

  /// For a follower's question: the epoch, the commit offset, and the offset that a linearizable read must include. nil without a lease.
  var commitReport: [Int64]? {
    guard let epoch: UInt64 = node.leadingEpoch, let committed: Int64 = node.quorum?.machine?.committed, !node.lacksLease(node.steadyTime)
    else { return nil }
    return [Int64(clamping: epoch), committed, requiredOffset(committed: committed)]
  }
}
