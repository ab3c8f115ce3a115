internal import TernEngine
internal import TernQuorum
internal import TernReplication

// Connects the `SnapshotPublisher` to its node: it tells the publisher when the data, the commit offset or a lease have
// changed, and provides snapshots to reads that have taken the lock. All of this runs under the node's lock.

extension NodeCore {
  private static let inquiryMilliseconds: Int64 = 1000

  private var publisher: SnapshotPublisher { program.snapshots }

  private var servesSnapshots: Bool {
    let hasUsableData: Bool = offersQuorum ? leads || isConnectedToPrimary : !status.awaitsFirstSync
    return hasUsableData && SnapshotSource(engine).allowsReads
  }

  private var moment: SnapshotPublisher.Moment {
    let end = PublishedSnapshot.LogPoint(history: history.replid, offset: engine.log.endOffset)
    return SnapshotPublisher.Moment(end: end, isServing: servesSnapshots, hasQuorum: offersQuorum)
  }

  /// The log offset up to which a linearizable read must include all writes.
  private func requiredOffset(_ point: CommitPoint) -> Int64 {
    publisher.plants(.ignoresUnawaitedWrites) ? point.committed : point.published
  }

  func captureSnapshot() {
    publisher.capture(moment, renews: false)
    publishStanding()
  }

  /// Publishes the latest changes on a node without a quorum. Such a node may keep no log, so it cannot rely on the
  /// log's growth to trigger `captureSnapshot`.
  @inline(never)
  func captureWithoutQuorum() {
    guard !offersQuorum else { return }
    if publisher.isIdle, SnapshotSource(engine).isQuiescent { return publisher.changes.passToObserver() }
    captureSnapshot()
    // Free old snapshots now. Otherwise the overwritten values that they hold would count against the memory limit at
    // the next write.
    if publisher.isPublishing { publisher.releaseReturned() }
  }

  /// Returns a snapshot of the current data, for a read that found no suitable snapshot on the board. No transaction
  /// may be open.
  ///
  /// - Parameter isAwaited: whether the caller awaits the read. An awaited read always resumes publishing. After a
  ///   synchronous read, publishing may stay paused until the next tick.
  package func takePresent(isAwaited: Bool = true) -> ReadBasis {
    let moment: SnapshotPublisher.Moment = moment
    let resumes: Bool = isAwaited || quorum != nil || publisher.isWorthResuming
    if resumes { resumePublishing(at: moment) }
    let pause = PublishedSnapshot.Pause(
      awaitsFirstSync: status.awaitsFirstSync, announcesMisses: SnapshotSource(engine).announcesMisses)
    let snapshot: PublishedSnapshot = publisher.present(moment, pause: pause)
    engine.programCalls &+= 1
    guard offersQuorum else { return ReadBasis(snapshot: snapshot) }
    return publisher.basis(of: snapshot, committed: quorum?.point.confirmed ?? -1)
  }

  package func resumePublishing() { resumePublishing(at: moment) }

  private func resumePublishing(at moment: SnapshotPublisher.Moment) {
    publisher.noteRead(moment)
    publisher.capture(moment, renews: false)
    publishStanding()
  }

  /// Whether the data at `position` are committed, or nil if a failover has replaced them. Unlike `hasCommitted`, a
  /// follower also uses the commit offsets from the leader's answers to its questions, which arrive sooner than the
  /// replication stream reports them.
  package func isConfirmed(_ position: HistoryPosition) -> Bool? {
    guard let isCommitted: Bool = hasCommitted(position) else { return nil }
    if isCommitted { return true }
    return offersQuorum && position.offset <= quorum?.point.confirmed ?? -1
  }

  /// Returns a call that asks the leader whether `position` is committed, and then wakes all tasks that wait for this
  /// node's position to change. Without the call, an idle leader would report the commit only with its next periodic
  /// heartbeat. Returns nil if this node leads, or cannot send calls through a relay.
  package func inquiry(about position: HistoryPosition) -> ProgramCall? {
    guard !leads, relay?.carriesProgram == true else { return nil }
    return ProgramCall(.commit(position), withinMilliseconds: Self.inquiryMilliseconds) {
      [positions = program.positions] _ in
      positions.wakeAll()
    }
  }

  /// Whether this node leads and has a valid lease, so that no other member can be the leader at this moment.
  package var holdsLease: Bool { leads && !lacksLease(steadyTime) }

  /// Called before commands run, since they may hold the lock for long. If publishing is paused and a read has been
  /// attempted since the last event, publishing resumes now, so that further reads need not wait for the lock. On a
  /// node without a quorum, this also updates the statistics, so that the commands see the counts of all earlier reads.
  func willRunCommands() {
    if !publisher.isPublishing {
      captureSnapshot()
    } else if quorum == nil, publisher.settleReads() {
      publisher.noteRead(moment)
    }
  }

  /// Publishes the current data, and replaces an unchanged snapshot if it keeps freed memory from being reused.
  func renewSnapshot() {
    publisher.capture(moment, renews: true)
    publishStanding()
  }

  /// Updates the board with the snapshots that reads may use now. Call this whenever the commit offset, a lease, or the
  /// engine's permission to serve reads may have changed.
  func publishStanding() {
    if quorum != nil { publisher.board.busyLease.post(busyStanding) }
    guard publisher.isPublishing else { return }
    guard servesSnapshots else { return publisher.withdraw() }
    guard offersQuorum else { return publisher.publish(as: .withoutQuorum(isPrimary: !isReplica)) }
    guard let quorum, let follower: RelayFollower<NodeCore> = quorum.relay?.follower else {
      return publisher.withdraw()
    }
    guard leads else {
      return publisher.publish(
        as: .follower(
          committed: follower.committed, canAsk: follower.canAskForSnapshot, quorum.readLease, quorum.plants))
    }
    let point: CommitPoint = quorum.point
    publisher.publish(
      as: .leader(committed: point.committed, required: requiredOffset(point), leaseEnd: quorum.leadership.leaseEnd))
  }

  /// The facts that the `BusyLease` needs. nil unless this member leads and has committed something in its epoch.
  private var busyStanding: BusyLease.Standing? {
    guard let epoch: UInt64 = leadingEpoch, let quorum, let committed: Int64 = quorum.committed,
      let membership: QuorumMembership = quorum.machine?.membership
    else { return nil }
    return BusyLease.Standing(
      history: history.replid, epoch: epoch, membership: membership, committed: committed,
      required: requiredOffset(quorum.point),
      leaseEnd: quorum.leadership.leaseEnd,
      leaseMilliseconds: QuorumMachine.lessMargin(quorum.configuration.leaseMilliseconds),
      time: steadyTime)
  }

  /// Handles `REPLCONF TERN-LEASE` on a follower. It renews the lease of a busy leader, and takes the commit offset
  /// that comes with the request. See `BusyLease`.
  func grantBusyLease(_ call: Call) throws(CommandError) {
    guard call.count == 7 else { throw .syntax }
    let epoch: UInt64 = UInt64(clamping: try call.integer(3))
    let committed: Int64 = try call.integer(4)
    let required: Int64 = try call.integer(5)
    let answered: Int64 = try call.integer(6)
    let follows: Bool =
      quorum?.machine?.role == .following(epoch: epoch) && ReplicationID(call[2].buffer) == history.replid
    let now: Int64 = steadyTime
    let grantsLease: Bool = follows && quorum?.machine?.acknowledgement(now: now) != nil
    guard let quorum, grantsLease || publisher.plants(.grantsAnyLease) else {
      throw CommandError("STALEEPOCH this member does not follow epoch \(epoch)")
    }
    quorum.relay?.follower.takeBusyReport(epoch: epoch, committed: committed, required: required, answering: answered)
    call.session.isAsynchronous = true
    call.reply.array(2)
    call.reply.bulk(quorum.configuration.own)
    call.reply.integer(publisher.counts.asked)
  }

  /// Records that the latest write returns to its caller before it is committed. Linearizable reads must include such a
  /// write even though it is uncommitted.
  package func noteUnawaitedWrite() { noteUnawaitedWrite(upTo: engine.log.endOffset) }

  func noteUnawaitedWrite(upTo end: Int64) {
    guard leads, let quorum, end > quorum.point.published else { return }
    quorum.point.publishUnawaited(upTo: end)
    publishStanding()
  }

  /// The leader's answer to a follower that asks for the commit offset: the epoch, the commit offset, and the offset
  /// that a linearizable read must include. nil unless this node leads and has a valid lease.
  var commitReport: [Int64]? {
    guard let epoch: UInt64 = leadingEpoch, let quorum else { return nil }
    guard let committed: Int64 = quorum.committed, !lacksLease(steadyTime) else { return nil }
    return [Int64(clamping: epoch), committed, requiredOffset(quorum.point)]
  }
}
