internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Tells the `SnapshotPublisher` what has happened to its node.
package struct SnapshotEvents {
  private static let inquiryMilliseconds: Int64 = 1000

  unowned(unsafe) let node: NodeCore

  private var publisher: SnapshotPublisher { node.program.snapshots }

  private var isServing: Bool {
    (node.offersQuorum ? node.leads || node.isConnectedToPrimary : !node.status.awaitsFirstSync) && SnapshotSource(node.engine).allowsReads
  }

  private var moment: SnapshotPublisher.Moment {
    let end = PublishedSnapshot.Place(history: node.history.replid, offset: node.engine.log.endOffset)
    return SnapshotPublisher.Moment(end: end, isServing: isServing, hasQuorum: node.offersQuorum)
  }

  /// Leader: the end of all writes that have returned, with or without their commit.
  private func requiredOffset(committed: Int64) -> Int64 {
    publisher.plants(.ignoresUnawaitedWrites) ? committed : max(committed, node.holding.unawaitedEnd)
  }

  func logGrew() {
    publisher.capture(moment, renews: false)
    standingChanged()
  }

  /// For a node without a quorum, which may have no log that could grow. It is static to spare each observed write a reference count.
  @inline(never)
  static func eventEnded(on node: NodeCore) {
    guard !node.offersQuorum else { return }
    let publisher: SnapshotPublisher = node.program.snapshots
    if publisher.isIdle, SnapshotSource(node.engine).isAtRest { return publisher.changes.passToObserver() }
    node.snapshotEvents.logGrew()
    // Replaced values would otherwise count against the memory limit of the next write.
    if publisher.isPublishing { publisher.releaseReturned() }
  }

  /// The present data, for a read that the board could not serve. No transaction may be open.
  ///
  /// - Parameter isAwaited: otherwise publishing may stay paused until the next tick
  package func takePresent(isAwaited: Bool = true) -> ReadBasis {
    let moment: SnapshotPublisher.Moment = moment
    if isAwaited || node.quorum != nil || publisher.isWorthResuming { resumePublishing(at: moment) }
    let pause = PublishedSnapshot.Pause(
      awaitsFirstSync: node.status.awaitsFirstSync, announcesMisses: SnapshotSource(node.engine).announcesMisses)
    let snapshot: PublishedSnapshot = publisher.present(moment, pause)
    node.engine.programCalls &+= 1
    guard node.offersQuorum else { return ReadBasis(snapshot: snapshot) }
    return publisher.basis(of: snapshot, committed: (node.leads ? node.quorum?.committed : node.relay?.follower.committed) ?? -1)
  }

  package func resumePublishing() { resumePublishing(at: moment) }

  private func resumePublishing(at moment: SnapshotPublisher.Moment) {
    publisher.noteRead(moment)
    publisher.capture(moment, renews: false)
    standingChanged()
  }

  /// As `NodeCore.hasCommitted`, but a follower also uses the answers to its questions.
  package func isConfirmed(_ position: HistoryPosition) -> Bool? {
    node.hasCommitted(position).map { $0 || node.offersQuorum && !node.leads && position.offset <= node.relay?.follower.committed ?? -1 }
  }

  /// A call that asks the leader about a commit, and wakes those who await a movement. A quiet leader would only report the commit with its
  /// next beat. Returns nil if this node cannot ask.
  package func inquiry(about position: HistoryPosition) -> ProgramCall? {
    guard !node.leads, node.relay?.carriesProgram == true else { return nil }
    return ProgramCall(.commit(position), withinMilliseconds: Self.inquiryMilliseconds) { _ in node.program.positions.wakeAll() }
  }

  /// No other member can lead at this moment.
  package var holdsLease: Bool { node.leads && !node.lacksLease(node.steadyTime) }

  /// Precedes work that may take long. A read since the last event ends a pause now, so that the next ones do not wait for that work.
  /// Without a quorum, those commands also see the counters of all earlier reads.
  func willRunCommands() {
    if !publisher.isPublishing {
      logGrew()
    } else if node.quorum == nil, publisher.settleReads() {
      publisher.noteRead(moment)
    }
  }

  func tick() {
    publisher.capture(moment, renews: true)
    standingChanged()
  }

  /// The commit offset, the lease or the gates may have changed.
  func standingChanged() {
    if node.quorum != nil { publisher.board.busyLease.post(leadership) }
    guard publisher.isPublishing else { return }
    guard isServing else { return publisher.withdraw() }
    guard node.offersQuorum else { return publisher.publish(as: .withoutQuorum(isPrimary: !node.isReplica)) }
    guard let quorum: QuorumNode = node.quorum, let follower: RelayFollower<NodeCore> = quorum.relay?.follower else {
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
