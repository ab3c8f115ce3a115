internal import TernEngine
package import TernQuorum
package import TernReplication

/// `tern-durability quorum`: passes events to the `QuorumMachine` and carries out its actions. Times are `steadyTime`.
extension NodeCore {
  // MARK: start

  /// From the very beginning, this node serves nothing until it is elected or follows a leader.
  func beginQuorum() {
    guard let quorum else { return }
    quorum.relay = Relay(self)
    if configuration.discovers {
      engine.access.authority = SharedUsers(engine, effects, MemberStanding(self), program.snapshots.changes) {
        [unowned self] in
        upstream.configuration.usersDigest = $0
      }
    }
    enter(.idle)
  }

  /// Call this when the data are loaded. `stored` comes from `QuorumState.decode`, or is nil without a file: the node
  /// has no past.
  ///
  /// - Parameter name: the member's id from that file, with discovery
  package func startQuorum(_ stored: QuorumPromise?, as name: MemberName? = nil, now: Int64) {
    setTime(now)
    guard let quorum, quorum.machine == nil else { return }
    engine.effects.commit()
    let stored: QuorumPromise? = quorum.reconcile(
      stored, as: name, formerMembers: configuration.discovers ? configuration.ternMembers.names : [])
    if let text = quorum.loaded.replid, let id = ReplicationID(Array(text.utf8)), history.replid != id,
      quorum.loaded.isPositionKnown
    {
      history = ReplicationHistory(replid: id)
    }
    startLogging()
    if !downstream.backlogIsActive { downstream.activateBacklog(now: steadyTime) }
    users?.endReplay(isComplete: true)
    users?.logWasReplaced()
    if configuration.discovers, !quorum.loaded.isRestored {
      quorum.ancestry.hasOutsideData = quorum.loaded.epoch == 0 && quorum.ancestry.lineage == nil && quorum.keyCount > 0
    }
    if quorum.ancestry.hasOutsideData {
      let snapshot: Snapshot = engine.takeSnapshot()
      quorum.outsideDigest = DigestJob.digestAllKeys(of: snapshot)
      engine.release(snapshot)
    }
    quorum.start(stored, replid: history.replid)
    if let warning = configuration.leaseWarning { log(.warning, warning) }
    beginCoordination()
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

  /// The outcome of `storeQuorumState`.
  package func quorumStateStored(failure: String?, now: Int64) {
    setTime(now)
    guard let quorum, let stored = quorum.requests.persisting.take() else { return }
    coordination?.nextStep = .min
    if let failure {
      quorum.refusals.latest = "the promise cannot be stored: \(failure)"
      stepQuorum { $0.persistFailed(failure) }
    } else {
      quorum.isReady = true
      stepQuorum { $0.persisted(stored, now: steadyTime) }
    }
    afterEvent()
  }

  /// The process is about to exit, and the files are synced. Returns the state that makes the next start trusted; nil
  /// if it cannot be.
  package func quorumEnd(now: Int64) -> [UInt8]? {
    setTime(now)
    guard let quorum else { return nil }
    noteSynced()
    guard let promise = quorum.machine?.endingCleanly(history) else { return nil }
    return QuorumState.encode(promise, member: quorum.configuration.own)
  }

  /// After this call the log no longer grows.
  package func resignFromQuorum() {
    if leads { holdNewOutput() }
    stepQuorum { $0.resign("the node is ending") }
    if let quorum { quorum.comparison.close(as: quorum.configuration.own) }
    coordination?.hasResigned = true
    coordination?.handedOver?("UNCERTAIN the node is ending; the handover may or may not succeed")
    coordination?.handedOver = nil
    // Data that a new primary sends now would not be in the last save.
    if case .follower = role { becomeIdle() }
    afterEvent()
  }

  // MARK: performing actions

  /// Passes an event to the machine and carries out its actions.
  func stepQuorum(_ ask: (inout QuorumMachine) -> [QuorumAction]) {
    // Taken out during the call, so that the machine is not copied.
    guard let quorum, var machine = quorum.machine.take() else { return }
    let actions = machine.step(ask)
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
      // Reads from its time as a follower come first on their connections.
      if leads { relay?.follower.failReads() }
      holding.failAll("UNCERTAIN this node is no longer the leader (\(reason)); the write may or may not survive")
      becomeIdle()
    case .failHeld(let line): holding.failAll(line)
    case .lead(let epoch): lead(epoch)
    case .follow(let host, let port):
      if isMixed { becomeIdle() }
      replicate(host, port, isElected: true, requestedBy: nil, now: now)
      nameSuccessor(.init(host: host, port: port))
    case .release(let offset): release(upTo: offset)
    case .sendHeartbeats: if coordination?.isDraining != true { sendHeartbeats() }
    case .answer(let request, let partial):
      let answer: FenceAnswer = quorum.completed(partial)
      switch quorum.requests.close(request) {
      case .coordinator(let epoch): tellCoordinator(epoch, answer)
      case .recovery(let completion): leadAlone(answer, completion)
      case .session(let id): quorum.answer(session: id) { $0.value(answer.reply) }
      case .handshake, nil: break
      }
    case .accept(let request):
      let asker: QuorumRequests.Asker? = quorum.requests.close(request)
      if case .session(let id) = asker { quorum.answer(session: id) { $0.ok() } }
      guard case .handshake(let link) = asker else { return }
      if isMixed || quorum.historyEpoch == 0 { upstream.forgetResumePoint() }
      leaveMixedCompany()
      quorum.refusals.clear()
      quorum.following.lastAcknowledgement = (-1, .min)
      rejoin(on: link)
      updateGates()
    case .refuse(let request, let text):
      quorum.refusals.latest = text
      switch quorum.requests.close(request) {
      case .handshake(let link): perform(upstream.turnedAway(link: link, reason: text, now: steadyTime))
      case .recovery(let completion): completion(text)
      case let asker:
        log(.notice, "Refused: \(text)")
        if case .coordinator(let epoch) = asker { tellCoordinator(epoch, nil) }
        if case .session(let id) = asker { quorum.answer(session: id) { $0.error(text) } }
      }
    }
  }

  private func tellCoordinator(_ epoch: UInt64, _ answer: FenceAnswer?) {
    coordination?.coordinator.fenceEnded(epoch: epoch, answer: answer)
    coordination?.nextStep = .min
  }

  // MARK: the log

  /// A PUBLISH, so that a real Redis counts the same bytes.
  func appendMessage(_ text: String, on channel: String) {
    engine.log.append(RESPCommand.encode("PUBLISH", channel, text))
    logGrew()
  }

  func appendMarker(_ epoch: UInt64) {
    if let quorum { appendMessage(quorum.marker(epoch, history.replid), on: QuorumNode.epochChannel) }
  }

  func quorumLogGrew() {
    quorum?.markers.noteLogEnd(engine.log.endOffset)
    stepQuorum { $0.logAdvanced(to: engine.log.endOffset, now: steadyTime) }
  }

  /// A message with the leader's commit offset. Its acknowledgement proves that a member still follows.
  func appendBeat() {
    guard let quorum, leads else { return }
    engine.effects.commit()
    afterCommands()
    quorum.appendBeat()
    logGrew()
  }

  /// A read was executed without a lease and waits for a later entry to be committed. One beat per millisecond is
  /// enough for all reads.
  func askForBarrier(_ clock: Int64) {
    guard let quorum else { return }
    guard clock > quorum.leadership.barrierAt else {
      quorum.leadership.needsBarrier = true
      return
    }
    quorum.leadership.barrierAt = clock
    appendBeat()
  }

  /// A full sync or a cut has replaced the data.
  func quorumDataReplaced(_ historyEpoch: UInt64, _ membership: QuorumMembership?) {
    guard let quorum else { return }
    relay?.dataReplaced(hasFollowed: quorum.historyEpoch > 0 && !isMixed)
    quorum.markers = EpochMarkers()
    users?.logWasReplaced()
    let epoch = isMixed ? 0 : historyEpoch
    stepQuorum {
      $0.dataReplaced(.init(historyEpoch: epoch, offset: engine.log.endOffset), membership: membership)
      return []
    }
  }

  /// Reports the synced offset of the append-only file, if it has the current data.
  func noteSynced() {
    guard quorum != nil, configuration.appendonly, aof.isOn, aof.files != .outdated, data.files == .matching else {
      return
    }
    stepQuorum { $0.logSynced(to: aof.syncedOffset) }
  }

  /// Without an append-only file, a restart loads this RDB file.
  func quorumSaved(_ job: RDBJob) {
    guard !configuration.appendonly, job.replicationID == "\(history.replid)" else { return }
    stepQuorum { $0.logSynced(to: job.snapshot.logOffset) }
  }

  // MARK: time

  func advanceQuorum() {
    guard let quorum, quorum.machine != nil else { return }
    let clock = steadyTime
    quorum.busyTime.tick(now: clock)
    stepQuorum { $0.tick(now: clock) }
    if quorum.leadership.needsBarrier { askForBarrier(clock) }
    let overdue: Int64 = clock - quorum.timeout(at: clock)
    if leads { relay?.follower.held.expire(since: overdue) }
    quorum.noteUnacknowledged(holding.expire(since: overdue, plants: quorum.plants))
  }
}
