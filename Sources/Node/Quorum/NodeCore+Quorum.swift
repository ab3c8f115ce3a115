internal import TernEngine
internal import TernMembership
package import TernQuorum
package import TernReplication

/// `tern-durability quorum`: passes events to the `QuorumMachine` and carries out its actions. Times are `steadyTime`.
extension NodeCore {
  static let epochChannel = "__tern:epoch"
  static let beatChannel = "__tern:beat"
  static let membersChannel = "__tern:members"

  // MARK: start

  /// From the very beginning, this node serves nothing until it is elected or follows a leader.
  func beginQuorum() {
    guard quorum != nil else { return }
    relay = Relay()
    enter(.idle)
  }

  /// Call this when the data are loaded. `stored` comes from `QuorumState.decode`, or is nil without a file: the node has no past.
  ///
  /// - Parameter name: the member's id from that file, with discovery
  package func startQuorum(_ stored: QuorumPromise?, as name: MemberName? = nil, now: Int64) {
    setTime(now)
    guard let quorum, quorum.machine == nil else { return }
    engine.effects.commit()
    var stored = stored
    if let name { quorum.configuration.own = name }
    // The former list counts until the log has the members.
    if configuration.discovers, stored?.roster == nil, configuration.ternMembers.names.contains(quorum.configuration.own) {
      stored?.roster = QuorumMembership(names: configuration.ternMembers.names, copies: 0)
    }
    // A promise is stored before any data of its epoch, so this file is from another time.
    if stored?.epoch ?? .max < quorum.loaded.epoch { stored = nil }
    if let sealed = quorum.loaded.sealed, sealed > QuorumPosition(historyEpoch: quorum.loaded.epoch, offset: engine.log.endOffset) {
      log(.warning, "This member has lost data: its log once reached offset \(sealed.offset) of epoch \(sealed.historyEpoch).")
      stored?.owe(sealed)
    }
    // Files without an offset may be from another time.
    if !quorum.loaded.isPositionKnown { stored?.acknowledgesDisk = false }
    if let text = quorum.loaded.replid, let id = ReplicationID(Array(text.utf8)), history.replid != id, quorum.loaded.isPositionKnown {
      history = ReplicationHistory(replid: id)
    }
    startLogging()
    if !downstream.backlogIsActive { downstream.activateBacklog(now: steadyTime) }
    let machine = QuorumMachine(
      configuration: quorum.configuration, stored: stored, replid: history.replid,
      position: .init(historyEpoch: quorum.loaded.epoch, offset: engine.log.endOffset), membership: quorum.loaded.membership,
      plants: quorum.plants)
    quorum.machine = machine
    let doubt: String = stored == nil ? "this node is new" : "this node has not caught up yet, or may have lost acknowledged writes"
    let trust: String = machine.isTrusted ? "trusted" : "not trusted: \(doubt)"
    log(
      .notice,
      "Member \(quorum.configuration.own) of \(machine.membership.names.count) (a write is acknowledged when \(machine.membership.copies) hold it) "
        + "has promised epoch \(machine.promise.epoch); its data are of epoch \(machine.historyEpoch), offset \(machine.logEnd), \(trust). "
        + "It waits to be fenced into a new epoch.")
    if let warning = configuration.leaseWarning { log(.warning, warning) }
    beginCoordination()
    obey { $0.started(now: steadyTime) }
    #if TERN_PLANTED_BUGS
      if quorum.plants.has(.resumesLeadership), let epoch = quorum.plantedEpoch { obey { $0.resumeLeadership(epoch) } }
    #endif
    updateGates()
    updateHolding()
    afterEvent()
  }

  /// The outcome of `storeQuorumState`.
  package func quorumStateStored(failure: String?, now: Int64) {
    setTime(now)
    guard let quorum, let stored = quorum.persisting else { return }
    quorum.persisting = nil
    coordination?.nextStep = .min
    if let failure {
      quorum.refusals.latest = "the promise cannot be stored: \(failure)"
      obey { $0.persistFailed(failure) }
    } else {
      quorum.isReady = true
      obey { $0.persisted(stored, now: steadyTime) }
    }
    afterEvent()
  }

  /// The process is about to exit, and the files are synced. Returns the state that makes the next start trusted; nil if it cannot be.
  package func quorumEnd(now: Int64) -> [UInt8]? {
    setTime(now)
    guard let quorum else { return nil }
    noteSynced()
    guard let promise = quorum.machine?.endingCleanly(history) else { return nil }
    return QuorumState.encode(promise, member: quorum.configuration.own)
  }

  /// After this call the log no longer grows.
  package func resignFromQuorum() {
    obey { $0.resign("the node is ending") }
    coordination?.hasResigned = true
    coordination?.handedOver?("UNCERTAIN the node is ending; the handover may or may not succeed")
    coordination?.handedOver = nil
    // Data that a new primary sends now would not be in the last save.
    if case .follower = role { becomeIdle() }
    afterEvent()
  }

  // MARK: performing actions

  /// Passes an event to the machine and carries out its actions.
  func obey(_ ask: (inout QuorumMachine) -> [QuorumAction]) {
    guard let quorum, var machine = quorum.machine else { return }
    // Taken out during the call, so that the machine is not copied.
    quorum.machine = nil
    let actions = ask(&machine)
    quorum.machine = machine
    for action in actions { perform(action) }
    refreshLease()
  }

  func refreshLease() {
    guard let quorum, let machine = quorum.machine, machine.isLeading else { return }
    // Each read compares the time with the end of the lease.
    quorum.leadership.leaseEnd = machine.committed == nil ? .min : machine.leaseEnd()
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
      quorum.persisting = promise
      effects.append(.storeQuorumState(QuorumState.encode(promise, member: quorum.configuration.own)))
    case .standDown(let reason):
      log(.warning, "This member neither leads nor follows now: \(reason)")
      noteUnacknowledgedAtEnd(reason)
      failHeld("UNCERTAIN this node is no longer the leader (\(reason)); the write may or may not survive")
      becomeIdle()
    case .failHeld(let line): failHeld(line)
    case .lead(let epoch): lead(epoch)
    case .follow(let host, let port):
      if isMixed { becomeIdle() }
      replicate(host, port, isElected: true, requestedBy: nil, now: now)
      nameSuccessor(.init(host: host, port: port))
    case .release(let offset): release(upTo: offset)
    case .appendPing: if coordination?.isDraining != true { appendBeat() }
    case .answer(let request, let partial):
      let answer: FenceAnswer = completed(partial)
      if let epoch = quorum.requests.closeVote(request) { return tellCoordinator(epoch, answer) }
      if let completion = quorum.requests.closeRecovery(request) { return leadAlone(answer, completion) }
      self.answer(request) { $0.value(answer.reply) }
    case .accept(let request):
      guard let link = quorum.requests.closeHandshake(request) else { return answer(request) { $0.ok() } }
      if isMixed || quorum.historyEpoch == 0 { upstream.forgetResumePoint() }
      leaveMixedCompany()
      quorum.refusals.clear()
      quorum.following.lastAcknowledgement = (-1, .min)
      perform(upstream.admitted(link: link, now: steadyTime), Self.noBytes)
      updateGates()
    case .refuse(let request, let text):
      quorum.refusals.latest = text
      if let link = quorum.requests.closeHandshake(request) {
        perform(upstream.turnedAway(link: link, reason: text, now: steadyTime), Self.noBytes)
      } else if let epoch = quorum.requests.closeVote(request) {
        log(.notice, "Refused: \(text)")
        tellCoordinator(epoch, nil)
      } else if let completion = quorum.requests.closeRecovery(request) {
        completion(text)
      } else {
        log(.notice, "Refused: \(text)")
        answer(request) { $0.error(text) }
      }
    }
  }

  /// Adds what the machine does not know.
  func completed(_ answer: FenceAnswer) -> FenceAnswer {
    var answer: FenceAnswer = answer
    answer.keys = Int64((0..<engine.databaseCount).reduce(0) { $0 + engine.database($1).count })
    answer.cluster = answer.position.historyEpoch > 0 ? quorum?.ancestry.lineage?.cluster : nil
    return answer
  }

  private func tellCoordinator(_ epoch: UInt64, _ answer: FenceAnswer?) {
    coordination?.coordinator.fenceEnded(epoch: epoch, answer)
    coordination?.nextStep = .min
  }

  func answer(_ request: QuorumRequest, _ body: (ReplyBuffer) -> Void) {
    guard let quorum, let id = quorum.requests.closeSession(request), let session = engine.sessions[id] else { return }
    engine.unblock(session, body)
  }

  /// A PUBLISH, so that a real Redis counts the same bytes. The id is needed when the log is loaded from a file.
  func appendMarker(_ epoch: UInt64) {
    guard let quorum else { return }
    quorum.markers.note(epochBefore: quorum.historyEpoch)
    let data: QuorumPosition = QuorumPosition(historyEpoch: quorum.historyEpoch, offset: engine.log.endOffset)
    var random: SplitMix64 = SplitMix64(seed: engine.random.next())
    // A cluster begins with its second member: empty ones that join a single node have lost nothing.
    let isAlone: Bool = quorum.machine.map { $0.membership.names.count == 1 && $0.membership.version == .configured } ?? false
    let lineage: Lineage? =
      epoch == 0 || isAlone
      ? nil : Lineage(continuing: quorum.ancestry.lineage, epoch: epoch, data: data, random: "\(ReplicationID.random(using: &random))")
    (quorum.ancestry.lineage, quorum.ancestry.alarm) = (lineage, nil)
    engine.log.append(
      RESPCommand.encode("PUBLISH", Self.epochChannel, "\(epoch) \(history.replid)" + (lineage.map { " " + $0.text } ?? "")))
    logGrew()
  }

  // MARK: the log

  func quorumLogGrew() {
    quorum?.markers.noteLogEnd(engine.log.endOffset)
    obey { $0.logAdvanced(to: engine.log.endOffset, now: steadyTime) }
  }

  /// A message with the leader's commit offset. Its acknowledgement proves that a member still follows.
  func appendBeat() {
    guard let quorum, leads else { return }
    engine.effects.commit()
    if engine.log.endOffset != downstream.logEnd { logGrew() }
    let start = engine.log.endOffset
    let committed = quorum.machine?.committed ?? -1
    quorum.ancestry.committed = max(quorum.ancestry.committed, committed)
    engine.log.append(RESPCommand.encode("PUBLISH", Self.beatChannel, "\(committed)"))
    quorum.leadership.beats =
      (quorum.leadership.beats.upperBound == start ? quorum.leadership.beats.lowerBound : start)..<engine.log.endOffset
    quorum.leadership.needsBarrier = false
    logGrew()
  }

  /// A read was executed without a lease and waits for a later entry to be committed. One beat per millisecond is enough for all reads.
  func askForBarrier(_ clock: Int64) {
    guard let quorum else { return }
    guard clock > quorum.leadership.barrierAt else {
      quorum.leadership.needsBarrier = true
      return
    }
    quorum.leadership.barrierAt = clock
    appendBeat()
  }

  /// A full sync has replaced the data.
  func quorumDataReplaced(_ historyEpoch: UInt64, _ membership: QuorumMembership?) {
    guard let quorum else { return }
    quorum.awaitsDisk = true
    quorum.following.knownCommit = -1
    failReads()
    quorum.markers = EpochMarkers()
    let epoch = isMixed ? 0 : historyEpoch
    obey {
      $0.dataReplaced(.init(historyEpoch: epoch, offset: engine.log.endOffset), membership: membership)
      return []
    }
  }

  /// Reports the synced offset of the append-only file, if it has the current data.
  private func noteSynced() {
    guard let quorum, configuration.appendonly, aof.isOn, aof.files != .outdated, !quorum.awaitsDisk else { return }
    obey { $0.logSynced(to: aof.syncedOffset) }
  }

  /// Without an append-only file, a restart loads this RDB file.
  func quorumSaved(_ job: RDBJob) {
    guard !configuration.appendonly, job.replicationID == "\(history.replid)" else { return }
    obey { $0.logSynced(to: job.snapshot.logOffset) }
  }

  func updateQuorumHolding() {
    guard let quorum else { return }
    noteSynced()
    if leads {
      release(upTo: quorum.machine?.committed ?? -1)
    } else {
      // Only leaders hold replies, and those of an earlier leadership have failed.
      holding.releasedOffset = .max
      if isMixed { failReads() }
      acknowledgeSynced()
    }
  }

  /// The reply of a node that does not lead.
  func updateNotLeaderText() {
    guard let quorum else { return }
    let leader = upstream.primary
    let epoch = leader == nil ? 0 : quorum.machine?.epoch ?? 0
    // Everything that the leader sends can change it.
    if let named = quorum.namedLeader, named.leader == leader, named.epoch == epoch { return }
    quorum.namedLeader = (leader, epoch)
    let place = leader.map { "it follows \($0.host):\($0.port) in epoch \(epoch)" } ?? "it waits to be fenced into an epoch"
    engine.settings.notLeaderText =
      "NOLEADER this member is not the leader (\(place)), and a failover may revert its data. Ask the leader, or use CLIENT DURABILITY async"
  }

  // MARK: time

  func advanceQuorum() {
    guard let quorum, quorum.machine != nil else { return }
    let clock = steadyTime
    obey { $0.tick(now: clock) }
    if quorum.leadership.needsBarrier { askForBarrier(clock) }
    expireHeld(clock)
  }

  /// In wall time, as all deadlines.
  var quorumDeadline: Int64? {
    guard let quorum, let machine = quorum.machine else { return nil }
    var next = machine.nextDeadline
    if let oldest = holding.queue.oldest, leads { next = min(next ?? .max, oldest + quorum.configuration.timeoutMilliseconds) }
    let clock = steadyTime
    if quorum.leadership.needsBarrier { next = min(next ?? .max, clock + 1) }
    // The gate for the program's writes shuts then.
    let leaseEnd = quorum.leadership.leaseEnd
    if leads, leaseEnd != .max, !engine.gates.contains(.noLease) {
      next = min(next ?? .max, max(leaseEnd + quorum.configuration.graceMilliseconds, clock))
    }
    return next.map { wallTime(ofSteady: $0) }
  }

  /// This node stops leading. Clients that wait for an acknowledgement will get an error.
  private func noteUnacknowledgedAtEnd(_ reason: String) {
    guard let quorum else { return }
    var queue = holding.queue
    let count = queue.removeAll().count { item in
      switch item {
      // Without bytes the request has already been answered, after its timeout.
      case .output(let session, let part): session.held != nil && !part.isPush && !part.bytes.isEmpty
      case .write: true
      case .done: false
      }
    }
    guard count > 0 else { return }
    let text =
      "\(count) held replies were not acknowledged when this node stopped leading (\(reason)): their writes may or may not survive"
    quorum.refusals.unacknowledgedAtEnd = text
    quorum.refusals.unacknowledgedReplies += count
    log(.warning, text)
  }

  func noteUnacknowledged(_ count: Int) {
    guard let quorum, let machine = quorum.machine else { return }
    let text =
      "\(count) replies were not acknowledged by \(machine.membership.copies) of \(machine.membership.names.count) members within "
      + "\(quorum.configuration.timeoutMilliseconds) ms: the log ends at \(machine.logEnd), committed up to \(machine.committed ?? -1), "
      + "the others have \(machine.progressText)"
    quorum.refusals.latest = text
    quorum.refusals.unacknowledgedReplies += count
    guard quorum.refusals.unacknowledgedLoggedAt == .min || steadyTime - quorum.refusals.unacknowledgedLoggedAt >= 5000 else { return }
    quorum.refusals.unacknowledgedLoggedAt = steadyTime
    log(.warning, text)
  }
}
