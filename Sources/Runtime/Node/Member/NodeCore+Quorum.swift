internal import TernEngine
package import TernQuorum
package import TernReplication

/// Connects a member of a group with a quorum to its `QuorumMachine`. This extension passes events to the machine
/// and carries out the actions that it returns, under the node's lock. The machine's times are `steadyTime`.
///
/// A member's *promise* is the highest epoch that it has agreed to, which it stores on disk. A *marker* is the first
/// log entry of an epoch. A *beat* is a log entry that holds the leader's commit offset.
extension NodeCore {
  // MARK: start

  /// Sets up a member while the node is being created. The member starts idle, so it serves nothing until it is elected
  /// or follows a leader.
  func beginQuorum() {
    guard let quorum else { return }
    quorum.relay = Relay(self)
    if configuration.isMember {
      engine.access.authority = SharedUsers(engine, effects, MemberStanding(self), program.snapshots.changes) {
        [unowned self] in
        upstream.configuration.usersDigest = $0
      }
    }
    enter(.idle)
  }

  /// Starts the quorum machine. Call this once the node's data are loaded.
  ///
  /// - Parameters:
  ///   - stored: The promise from `QuorumState.decode`, or nil if there is no state file, as on a new node.
  ///   - name: The member id from the state file.
  package func startQuorum(_ stored: QuorumPromise?, as name: MemberName? = nil, now: Int64) {
    setTime(now)
    guard let quorum, quorum.machine == nil else { return }
    engine.effects.commit()
    if quorum.forgetEarlierMembership(stored: stored) { renewHistory() }
    let stored: QuorumPromise? = quorum.reconcile(stored, as: name, formerMembers: configuration.formerMembers)
    let markerID: ReplicationID? = quorum.loaded.replid.flatMap { ReplicationID(Array($0.utf8)) }
    if let markerID, quorum.loaded.isPositionKnown {
      if history.replid != markerID { history = ReplicationHistory(replid: markerID) }
    }
    startLogging()
    if !downstream.backlogIsActive { downstream.activateBacklog(now: steadyTime) }
    users?.endReplay(isComplete: true)
    users?.logWasReplaced()
    let belongsToNoEpoch: Bool = quorum.loaded.epoch == 0 && quorum.ancestry.lineage == nil
    let hasOutsideData: Bool = belongsToNoEpoch && !quorum.loaded.isRestored && quorum.keyCount > 0
    quorum.ancestry.hasOutsideData = hasOutsideData && configuration.isMember
    if hasOutsideData, configuration.isMember {
      let snapshot: Snapshot = engine.takeSnapshot()
      quorum.outsideDigest = DigestJob.digestAllKeys(of: snapshot)
      engine.release(snapshot)
    }
    quorum.start(stored, replid: history.replid)
    if let warning = configuration.leaseWarning { log(.warning, warning) }
    beginCoordination()
    if isWatchedMember { resumeInWatchedGroup(after: stored) }
    stepQuorum { $0.started(now: steadyTime) }
    #if TERN_PLANTED_BUGS
      if quorum.plants.has(.resumesLeadership), let epoch = quorum.plantedEpoch {
        stepQuorum { $0.resumeLeadership(epoch) }
      }
    #endif
    updateGates()
    updateHolding()
    afterEvent()
  }

  /// Reports that the driver has carried out the effect `storeQuorumState`. `failure` is nil if the promise is now on
  /// disk.
  package func quorumStateStored(failure: String?, now: Int64) {
    setTime(now)
    guard let quorum, let stored = quorum.requests.persisting.take() else {
      finishJoining(failure: failure)
      return afterEvent()
    }
    coordination?.nextStep = .min
    if let failure {
      quorum.refusals.latest = "the promise cannot be stored: \(failure)"
      stepQuorum { $0.persistFailed(failure) }
      for id in exchange(&watch.departureWaiters, with: []) {
        quorum.answer(session: id) { $0.error("ERR the new role cannot be stored yet: \(failure)") }
      }
    } else {
      quorum.isReady = true
      stepQuorum { $0.persisted(stored, now: steadyTime) }
    }
    afterEvent()
  }

  /// Returns the contents of a state file that records a clean shutdown, so that elections trust this member after its
  /// next start (rule 6). Returns nil if the member cannot vouch for its data. Call this just before the process exits,
  /// after the files are synced.
  package func quorumEnd(now: Int64) -> [UInt8]? {
    setTime(now)
    guard let quorum else { return nil }
    noteSynced()
    guard let promise = quorum.machine?.endingCleanly(history) else { return nil }
    return QuorumState.encode(promise, member: quorum.configuration.own)
  }

  /// Stops leading or following because the node is shutting down. After this call, the log no longer grows.
  package func resignFromQuorum() {
    if leads { holdNewOutput() }
    stepQuorum { $0.resign("the node is ending") }
    if let quorum { quorum.comparison.close(as: quorum.configuration.own) }
    coordination?.hasResigned = true
    coordination?.handedOver?("UNCERTAIN the node is ending; the handover may or may not succeed")
    coordination?.handedOver = nil
    // The node must not go on to follow a new primary, because the data that it would receive would be missing from the
    // final save.
    if case .follower = role { becomeIdle() }
    afterEvent()
  }

  // MARK: performing actions

  /// Passes an event to the quorum machine by calling `event` on it, and carries out the actions that the machine
  /// returns.
  func stepQuorum(_ event: (inout QuorumMachine) -> [QuorumAction]) {
    // The machine is moved out of `quorum` for the duration of the call, so that Swift does not copy it.
    guard let quorum, var machine = quorum.machine.take() else { return }
    let actions: [QuorumAction] = machine.step(event)
    quorum.machine = consume machine
    for action in actions { perform(action) }
    let leaseEnd: Int64 = quorum.leadership.leaseEnd
    quorum.refreshLease()
    if quorum.leadership.leaseEnd != leaseEnd { publishStanding() }
    reviewHolders()
  }

  private func perform(_ action: QuorumAction) {
    guard let quorum else { return }
    if quorum.plants.has(.keepsHeldReplies) {
      switch action {
      case .standDown, .failHeld: release(upTo: .max)
      default: break
      }
    }
    switch action {
    case .log(let level, let text): log(level, text)
    case .persist(let promise):
      quorum.requests.persisting = promise
      effects.append(.storeQuorumState(QuorumState.encode(promise, member: quorum.configuration.own)))
    case .standDown(let reason):
      log(.warning, "This member neither leads nor follows now: \(reason)")
      quorum.noteUnacknowledged(holding.unansweredCount, atEnd: reason)
      // Reads that are still held from this node's time as a follower precede the leader's held replies on their
      // connections. They must fail first, to keep the replies in order.
      if leads { relay?.follower.failReads() }
      holding.failAll("UNCERTAIN this node is no longer the leader (\(reason)); the write may or may not survive")
      becomeIdle()
    case .failHeld(let line): holding.failAll(line)
    case .lead(let epoch): lead(epoch)
    case .renew(let epoch): renewLeadership(epoch)
    case .changeMembers(let members): append(members) { _ in }
    case .leave: finishDeparture()
    case .follow(let host, let port):
      watch.source = .elected
      replicate(host, port, requestedBy: nil, now: now)
      nameSuccessor(.init(host: host, port: port))
    case .release(let offset): release(upTo: offset)
    case .sendHeartbeats: if coordination?.isDraining != true { sendHeartbeats() }
    case .answer(let request, let partial):
      let answer: FenceAnswer = quorum.completed(partial)
      switch quorum.requests.close(request) {
      case .coordinator(let epoch): endCoordinatorFence(epoch: epoch, answer: answer)
      case .recovery(let completion): leadAlone(answer, completion: completion)
      case .session(let id): quorum.answer(session: id) { $0.value(answer.reply) }
      case .handshake, nil: break
      }
    case .accept(let request):
      let asker: QuorumRequests.Asker? = quorum.requests.close(request)
      if case .session(let id) = asker { quorum.answer(session: id) { $0.ok() } }
      guard case .handshake(let link) = asker else { return }
      if !quorum.mayContinueLog { upstream.forgetResumePoint() }
      if isWatchedMember, let primary: ServerAddress = upstream.primary {
        watch.source = .elected
        quorum.machine?.note(primary: primary)
      }
      quorum.refusals.clear()
      quorum.following.lastAcknowledgement = (offset: -1, at: .min)
      rejoin(on: link)
      updateGates()
    case .refuse(let request, let text):
      quorum.refusals.latest = text
      switch quorum.requests.close(request) {
      case .handshake(let link): perform(upstream.turnedAway(link: link, reason: text, now: steadyTime))
      case .recovery(let completion): completion(text)
      case let asker:
        log(.notice, "Refused: \(text)")
        if case .coordinator(let epoch) = asker { endCoordinatorFence(epoch: epoch, answer: nil) }
        if case .session(let id) = asker { quorum.answer(session: id) { $0.error(text) } }
      }
    }
  }

  /// Tells the coordinator the result of its request for `epoch`. `answer` is nil if the machine has refused.
  private func endCoordinatorFence(epoch: UInt64, answer: FenceAnswer?) {
    coordination?.coordinator.fenceEnded(epoch: epoch, answer: answer)
    coordination?.nextStep = .min
  }

  // MARK: the log

  /// Appends an internal message to the log. It takes the form of a PUBLISH command, so that a real Redis replica
  /// accepts it and counts the same bytes in its replication offset.
  func appendMessage(_ text: String, on channel: String) {
    engine.log.append(RESPCommand.encode("PUBLISH", channel, text))
    logGrew()
  }

  func appendMarker(_ epoch: UInt64) {
    if let quorum { appendMessage(quorum.marker(epoch, replid: history.replid), on: QuorumNode.epochChannel) }
  }

  func quorumLogGrew() {
    quorum?.markers.noteLogEnd(engine.log.endOffset)
    stepQuorum { $0.logAdvanced(to: engine.log.endOffset, now: steadyTime) }
  }

  /// Appends a beat to the log if this node leads. A member that acknowledges the beat proves that it still follows
  /// this leader.
  func appendBeat() {
    guard let quorum, leads else { return }
    engine.effects.commit()
    afterCommands()
    quorum.appendBeat()
    logGrew()
  }

  /// Appends a beat as a *barrier* for a read that ran while the leader had no lease. The read's reply waits until the
  /// barrier is committed, which proves that this node was still the leader.
  ///
  /// One barrier per millisecond is enough for all reads, so a further request in the same millisecond is postponed.
  func askForBarrier(_ clock: Int64) {
    guard let quorum else { return }
    guard clock > quorum.leadership.barrierAt else {
      quorum.leadership.needsBarrier = true
      return
    }
    quorum.leadership.barrierAt = clock
    appendBeat()
  }

  /// Resets the quorum's state after a full sync or a cut of the log has replaced the data. The arguments are the epoch
  /// and the list of members that belong to the new data.
  func quorumDataReplaced(historyEpoch: UInt64, membership: QuorumMembership?) {
    guard let quorum else { return }
    relay?.dataReplaced(hasFollowed: quorum.historyEpoch > 0)
    quorum.markers = EpochMarkers()
    users?.logWasReplaced()
    stepQuorum {
      $0.dataReplaced(.init(historyEpoch: historyEpoch, offset: engine.log.endOffset), membership: membership)
      return []
    }
  }

  /// Tells the quorum machine how far the append-only file is synced to disk. Does nothing if that file does not hold
  /// the current data.
  func noteSynced() {
    guard quorum != nil, aofHoldsCurrentData else { return }
    stepQuorum { $0.logSynced(to: aof.syncedOffset) }
  }

  var aofHoldsCurrentData: Bool {
    configuration.appendonly && aof.isOn && aof.files != .outdated && data.files == .matching
  }

  /// Tells the quorum machine that the data are on disk up to the offset of a finished save. This applies only without
  /// an append-only file, because only then does a restart load the RDB file.
  func quorumSaved(_ job: RDBJob) {
    guard !configuration.appendonly, job.replicationID == "\(history.replid)" else { return }
    stepQuorum { $0.logSynced(to: job.snapshot.logOffset) }
  }

  // MARK: time

  /// Runs the quorum's timers, and fails the held replies that have waited longer than the timeout.
  func advanceQuorum() {
    guard let quorum, quorum.machine != nil else { return }
    let clock: Int64 = steadyTime
    quorum.busyTime.tick(now: clock)
    stepQuorum { $0.tick(now: clock) }
    reviewMembers()
    if quorum.leadership.needsBarrier { askForBarrier(clock) }
    let overdue: Int64 = clock - quorum.timeout(at: clock)
    if leads { relay?.follower.held.expire(since: overdue) }
    quorum.noteUnacknowledged(holding.expire(since: overdue, plants: quorum.plants))
  }
}
