internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Tells the `SnapshotPublisher` what has happened to its node.
extension NodeCore {
  private static let inquiryMilliseconds: Int64 = 1000

  private var publisher: SnapshotPublisher { program.snapshots }

  private var servesSnapshots: Bool {
    (offersQuorum ? leads || isConnectedToPrimary : !status.awaitsFirstSync) && SnapshotSource(engine).allowsReads
  }

  private var moment: SnapshotPublisher.Moment {
    let end = PublishedSnapshot.Place(history: history.replid, offset: engine.log.endOffset)
    return SnapshotPublisher.Moment(end: end, isServing: servesSnapshots, hasQuorum: offersQuorum)
  }

  private func requiredOffset(_ point: CommitPoint) -> Int64 {
    publisher.plants(.ignoresUnawaitedWrites) ? point.committed : point.published
  }

  func captureSnapshot() {
    publisher.capture(moment, renews: false)
    publishStanding()
  }

  /// For a node without a quorum, which may have no log that could grow.
  @inline(never)
  func captureWithoutQuorum() {
    guard !offersQuorum else { return }
    if publisher.isIdle, SnapshotSource(engine).isQuiescent { return publisher.changes.passToObserver() }
    captureSnapshot()
    // Replaced values would otherwise count against the memory limit of the next write.
    if publisher.isPublishing { publisher.releaseReturned() }
  }

  /// The present data, for a read that the board could not serve. No transaction may be open.
  ///
  /// - Parameter isAwaited: otherwise publishing may stay paused until the next tick
  package func takePresent(isAwaited: Bool = true) -> ReadBasis {
    let moment: SnapshotPublisher.Moment = moment
    if isAwaited || quorum != nil || publisher.isWorthResuming { resumePublishing(at: moment) }
    let pause = PublishedSnapshot.Pause(
      awaitsFirstSync: status.awaitsFirstSync, announcesMisses: SnapshotSource(engine).announcesMisses)
    let snapshot: PublishedSnapshot = publisher.present(moment, pause)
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

  /// As `hasCommitted`, but a follower also uses the answers to its questions.
  package func isConfirmed(_ position: HistoryPosition) -> Bool? {
    hasCommitted(position).map { $0 || offersQuorum && position.offset <= quorum?.point.confirmed ?? -1 }
  }

  /// A call that asks the leader about a commit, and wakes those who await a movement. A quiet leader would only report
  /// the commit with its next beat. Returns nil if this node cannot ask.
  package func inquiry(about position: HistoryPosition) -> ProgramCall? {
    guard !leads, relay?.carriesProgram == true else { return nil }
    return ProgramCall(.commit(position), withinMilliseconds: Self.inquiryMilliseconds) {
      [positions = program.positions] _ in
      positions.wakeAll()
    }
  }

  /// No other member can lead at this moment.
  package var holdsLease: Bool { leads && !lacksLease(steadyTime) }

  /// Precedes work that may take long. A read since the last event ends a pause now, so that the next ones do not wait
  /// for that work. Without a quorum, those commands also see the counters of all earlier reads.
  func willRunCommands() {
    if !publisher.isPublishing {
      captureSnapshot()
    } else if quorum == nil, publisher.settleReads() {
      publisher.noteRead(moment)
    }
  }

  func renewSnapshot() {
    publisher.capture(moment, renews: true)
    publishStanding()
  }

  /// The commit offset, the lease or the gates may have changed.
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

  /// A follower's part of a `BusyLease`.
  func grantBusyLease(_ call: Call) throws(CommandError) {
    guard call.count == 7 else { throw .syntax }
    let epoch: UInt64 = UInt64(clamping: try call.integer(3))
    let committed: Int64 = try call.integer(4)
    let required: Int64 = try call.integer(5)
    let answered: Int64 = try call.integer(6)
    let follows: Bool =
      quorum?.machine?.role == .following(epoch: epoch) && ReplicationID(call[2].buffer) == history.replid
    let now: Int64 = steadyTime
    guard let quorum,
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
  package func noteUnawaitedWrite() { noteUnawaitedWrite(upTo: engine.log.endOffset) }

  func noteUnawaitedWrite(upTo end: Int64) {
    guard leads, let quorum, end > quorum.point.published else { return }
    quorum.point.publishUnawaited(upTo: end)
    publishStanding()
  }

  /// For a follower's question: the epoch, the commit offset, and the offset that a linearizable read must include. nil
  /// without a lease.
  var commitReport: [Int64]? {
    guard let epoch: UInt64 = leadingEpoch, let quorum, let committed: Int64 = quorum.committed, !lacksLease(steadyTime)
    else { return nil }
    return [Int64(clamping: epoch), committed, requiredOffset(quorum.point)]
  }
}
