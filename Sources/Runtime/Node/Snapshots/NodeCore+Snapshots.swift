internal import TernEngine
internal import TernReplication

/// Keeps the `SnapshotPublisher` of a member up to date.
extension NodeCore {
  /// nil unless this member leads or follows, and the program may read.
  private var snapshotStanding: SnapshotPublisher.Standing? {
    guard let quorum, !isMixed, SnapshotSource(engine).allowsReads else { return nil }
    if leads { return .leader(committed: committedOffset, required: requiredOffset, leaseEnd: quorum.leadership.leaseEnd) }
    guard isConnectedToPrimary, let follower: RelayFollower<NodeCore> = relay?.follower else { return nil }
    return .follower(committed: follower.committed, canAsk: follower.canAskForSnapshot)
  }

  private var committedOffset: Int64 { quorum?.machine?.committed ?? -1 }

  /// Leader: the end of all writes that have returned, with or without their commit.
  private var requiredOffset: Int64 {
    program.snapshots.plants(.ignoresUnawaitedWrites) ? committedOffset : max(committedOffset, holding.unawaitedEnd)
  }

  func captureSnapshot(renews: Bool = false) {
    program.snapshots.capture(isServing: offersQuorum && (leads || isConnectedToPrimary), renews: renews)
    publishSnapshots()
  }

  func publishSnapshots() {
    let publisher: SnapshotPublisher = program.snapshots
    guard publisher.isPublishing else { return }
    if let standing: SnapshotPublisher.Standing = snapshotStanding { publisher.publish(as: standing) } else { publisher.withdraw() }
  }

  /// The latest write returns before its commit. Linearizable reads must include it all the same.
  package func noteUnawaitedWrite() {
    guard leads else { return }
    holding.unawaitedEnd = engine.log.endOffset
    publishSnapshots()
  }

  var commitReport: [Int64]? {
    guard let epoch: UInt64 = leadingEpoch, let committed: Int64 = quorum?.machine?.committed, !lacksLease(steadyTime) else { return nil }
    return [Int64(clamping: epoch), committed, requiredOffset]
  }
}
