internal import TernEngine
internal import TernQuorum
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
    if node.quorum != nil { publisher.board.busyLease.post(leadership) }
    guard publisher.isPublishing else { return }
    guard isServing, let quorum: QuorumNode = node.quorum, let follower: RelayFollower<NodeCore> = quorum.relay?.follower else {
      return publisher.withdraw()
    }
    guard node.leads else { return publisher.publish(as: .follower(committed: follower.committed, canAsk: follower.canAskForSnapshot)) }
    let committed: Int64 = quorum.committed ?? -1
    publisher.publish(
      as: .leader(committed: committed, required: requiredOffset(committed: committed), leaseEnd: quorum.leadership.leaseEnd))
  }

  private var leadership: BusyLease.Standing? {
    guard let epoch: UInt64 = node.leadingEpoch, let quorum: QuorumNode = node.quorum, let committed: Int64 = quorum.committed,
      let membership: QuorumMembership = quorum.machine?.membership
    else { return nil }
    return BusyLease.Standing(
      history: node.history.replid, epoch: epoch, membership: membership, committed: committed,
      required: requiredOffset(committed: committed),
      leaseEnd: quorum.leadership.leaseEnd, leaseMilliseconds: QuorumMachine.lessMargin(quorum.configuration.leaseMilliseconds),
      time: node.steadyTime)
  }

  /// A follower's part of a `BusyLease`.
  func grantLease(_ call: Call) throws(CommandError) {
    guard call.count == 7 else { throw .syntax }
    let epoch: UInt64 = UInt64(clamping: try call.integer(3))
    let committed: Int64 = try call.integer(4)
    let required: Int64 = try call.integer(5)
    let answered: Int64 = try call.integer(6)
    let follows: Bool = node.quorum?.machine?.role == .following(epoch: epoch) && ReplicationID(call[2].buffer) == node.history.replid
    let now: Int64 = node.steadyTime
    guard let quorum: QuorumNode = node.quorum,
      follows && quorum.machine?.acknowledgement(now: now) != nil || publisher.plants(.grantsAnyLease)
    else {
      throw CommandError("STALEEPOCH this member does not follow epoch \(epoch)")
    }
    quorum.relay?.follower.takeBusyReport(epoch: epoch, committed: committed, required: required, answering: answered)
    call.session.isAsynchronous = true
    call.reply.array(2)
    call.reply.bulk(quorum.configuration.own)
    call.reply.integer(publisher.counts.asked)
  }

  /// The latest write returns before its commit. Linearizable reads must include it all the same.
  package func noteUnawaitedWrite() {
    guard node.leads else { return }
    node.holding.unawaitedEnd = node.engine.log.endOffset
    standingChanged()
  }

  /// For a follower's question: the epoch, the commit offset, and the offset that a linearizable read must include. nil without a lease.
  var commitReport: [Int64]? {
    guard let epoch: UInt64 = node.leadingEpoch, let committed: Int64 = node.quorum?.committed, !node.lacksLease(node.steadyTime)
    else { return nil }
    return [Int64(clamping: epoch), committed, requiredOffset(committed: committed)]
  }
}
