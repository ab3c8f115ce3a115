internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// The role of a node among others, and the transitions between roles.
///
///     primary ◀─ REPLICAOF ─▶ replica                             without a quorum
///
///     idle ─┬─ elected ────────▶ leader ───┬─ fenced ─▶ idle      with a quorum
///           └─ told to follow ─▶ follower ─┘
///
/// `enter` sets everything that depends on the role alone. Only the functions below call it. There is one for each way
/// into a role.
extension NodeCore {
  package var isReplica: Bool { role.isReplica }
  var isIdle: Bool { if case .idle = role { true } else { false } }
  /// The epoch that this node leads; nil if it does not.
  package var leadingEpoch: UInt64? { if case .leader(let epoch) = role { epoch } else { nil } }
  var leads: Bool { if case .leader = role { true } else { false } }

  // MARK: replica, follower

  /// REPLICAOF host port. `reclaims`: see `SafeStart`.
  package func replicate(_ host: String, _ port: Int, reclaims: Bool = false, requestedBy client: String?, now: Int64) {
    setTime(now)
    engine.effects.commit()
    let wasPrimary = !isReplica
    let isSame = upstream.isReplica(of: host, port)
    // A primary that has written a log can continue from its end.
    let resume =
      engine.log.isActive
      ? UpstreamMachine.ResumePoint(replid: history.replid, offset: engine.log.endOffset)
      : persistence.loaded.resumePoint
    persistence.loaded.resumePoint = nil
    // Data without a log must not be saved under the present name of the history, as other nodes may know it.
    if resume == nil, wasPrimary { renewHistory() }
    perform(
      upstream.replicate(host, port, resume: upstream.isReplica ? nil : resume, requestedBy: client, now: steadyTime))
    enter(quorum == nil ? .replica : .follower)
    if isWatchedMember { noteWatchedPrimary() }
    guard !isSame else { return afterEvent() }
    configuration.replicaof = ReplicationSource(.init(host: host, port: port))
    noteNewRole()
    holding.ownTail = -1 ..< -1
    safeStart.noteNewPrimary(isReclaim: reclaims, changeCount: persistence.changeCount)
    updateGates()
    updateHolding()
    // This node's replicas stay connected until the new primary's data arrive.
    disconnectBlocked()
    // This must come last. Writes that waited for the end of a pause are now refused. Before, they would have been
    // logged after the resume point. During a FAILOVER, they wait for its result.
    if wasPrimary, failover == nil { engine.endPauses(besides: [.shutdown, .election]) }
    afterEvent()
  }

  private func disconnectBlocked() {
    relay?.leader.windDownSuperseded()
    engine.disconnectBlocked(
      CommandError("UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)"))
    waits.forgetAll()
  }

  // MARK: primary, leader

  /// REPLICAOF NO ONE, or a promotion. A member of a quorum is elected (`lead`).
  package func becomePrimary(requestedBy client: String) {
    guard isReplica, !offersQuorum else { return }
    engine.effects.commit()
    perform(upstream.becomePrimary(&history, offset: engine.log.endOffset, requestedBy: client, now: steadyTime))
    takeWrites(as: .primary)
    updateGates()
    updateHolding()
    afterEvent()
  }

  /// An election has chosen this member.
  func lead(_ epoch: UInt64) {
    guard let quorum else { return }
    nameOwnHistory()
    takeWrites(as: .leader(epoch: epoch))
    quorum.leadership = Leadership()
    beginEpoch(epoch)
  }

  /// Appends the marker of an epoch that this node has begun to lead.
  func beginEpoch(_ epoch: UInt64) {
    quorum?.refusals.clear()
    users?.electedAt = steadyTime
    watch.isFormerPrimary = true
    appendMarker(epoch)
    stepQuorum { $0.markerAppended(end: engine.log.endOffset, now: steadyTime) }
    updateGates()
    updateHolding()
  }

  /// Gives the log a new name from here on.
  func nameOwnHistory() {
    engine.effects.commit()
    perform(upstream.stopFollowing(now: steadyTime))
    let forksAt = quorum?.plants.has(.continuesForked) == true ? .max / 8 : engine.log.endOffset
    history.becomePrimary(at: forksAt, newID: newReplicationID())
    log(
      .warning,
      "Setting secondary replication ID to \(history.replid2), valid up to offset: \(history.secondReplidOffset). "
        + "New replication ID is \(history.replid)")
  }

  /// The log continues with this node's own writes, under a new name.
  func takeWrites(as role: NodeRole) {
    configuration.replicaof = ReplicationSource()
    noteNewRole()
    closeStream()
    enter(role)
    if !offersQuorum { program.subscriptions.noteFailover() }
    acceptLossOfData()
    // Replicas reconnect, learn the new name, and continue with a partial resync.
    perform(downstream.disconnectAll(now: steadyTime))
    startLogging(isNamed: true)
    engine.effects.forgetDatabase()
    // The backlog's time to live begins now, as the replicas need it.
    downstream.activateBacklog(now: steadyTime)
  }

  // MARK: FAILOVER

  /// - Parameter pausesAtOnce: writes wait from now on, and not only when the target has nearly caught up
  func beginFailover(to target: ServerAddress?, timeout: Int64?, isForced: Bool, pausesAtOnce: Bool) {
    log(.notice, target.map { "FAILOVER requested to \($0.host):\($0.port)." } ?? "FAILOVER requested.")
    failover = FailoverState(target: target, timeout: timeout, isForced: isForced)
    // A forced failover does not need an answer from the replica, and members of a quorum have another handshake.
    guard let target, !isForced, !pausesAtOnce, quorum == nil else { return holdWritesBack() }
    failover?.enter(.approaching, now: steadyTime)
    perform(upstream.prepareHandover(target.host, target.port, now: steadyTime))
  }

  /// Stops writes, so that the replica can reach the end of the log.
  private func holdWritesBack() {
    failover?.enter(.waitingForSync, now: steadyTime)
    engine.startPause(.failover, until: .max, allCommands: false)
    askHowFar()
    advanceFailover()
  }

  private func askHowFar() {
    engine.effects.commit()
    let end = engine.log.endOffset
    if failover?.synced(downstream.replicas, upTo: end) == nil { perform(downstream.requestAcknowledgements()) }
    failover?.question = end..<engine.log.endOffset
  }

  /// Called with every acknowledgement, every event of the link and every tick.
  func advanceFailover() {
    switch failover?.step(upstream.handover, downstream.replicas, logEnd: engine.log.endOffset, now: steadyTime) {
    case nil: break
    case .ask:
      askHowFar()
      advanceFailover()
    case .pauseWrites: holdWritesBack()
    case .handOver(let target, let text):
      log(.notice, text)
      if upstream.handover != .ready { upstream.handover = .asking }
      replicate(target.host, target.port, requestedBy: nil, now: now)
    case .abort(let reason): abortFailover(reason)
    case .complete:
      (failover, upstream.handover) = (nil, .none)
      noteNewRole()
      if let successor = upstream.primary { nameSuccessor(successor) }
      // Waiting writes now get the error of a replica.
      engine.endPause(.failover)
    }
  }

  func abortFailover(_ reason: String) {
    guard let state = failover else { return }
    log(.notice, "Aborting failover: \(reason)")
    failover = nil
    perform(upstream.dropPreparation(now: steadyTime))
    upstream.handover = .none
    if state.phase == .handingOver { becomePrimary(requestedBy: "failover") }
    engine.endPause(.failover)
    shutdown.prolongResignation(now: steadyTime)
  }

  // MARK: idle

  /// Stops following and refuses writes. The data stay.
  func becomeIdle() {
    guard let quorum else { return }
    engine.effects.commit()
    let wasPrimary = !isReplica
    let database = engine.effects.selectedDatabase
    quorum.leadership = Leadership()
    quorum.point.endTerm(quorum.plants)
    perform(upstream.stopFollowing(now: steadyTime))
    configuration.replicaof = ReplicationSource()
    perform(downstream.disconnectAll(now: steadyTime))
    enter(.idle)
    // This must come first. Otherwise writes that waited for the end of a pause would be applied but not logged.
    updateGates()
    if wasPrimary {
      // A stream that continues this log sends SELECT only if the database changes.
      openStream()
      stream.session?.selectStreamed(max(0, database), of: engine.databaseCount)
      disconnectBlocked()
    }
    updateHolding()
    if wasPrimary { engine.endPauses(besides: [.shutdown, .election]) }
  }

  /// REPLICAOF host port, on a member that sentinels watch. The handshake shows whether that server supports epochs.
  func followWithoutEpoch(_ host: String, _ port: Int, _ client: String) {
    watch.source = .directed
    if case .primary(let reason)? = watch.departure { watch.departure = .replica(reason: reason) }
    if !upstream.isReplica(of: host, port) {
      stepQuorum { $0.resign("REPLICAOF \(host):\(port) of \(client)") }
    }
    replicate(host, port, requestedBy: client, now: now)
  }

  /// Changes when the data that a long read has seen may have been undone.
  package var readEpoch: UInt64? {
    leadingEpoch ?? quorum.map { $0.historyEpoch ^ UInt64(syncs.rejoining.cuts) << 40 | 1 << 63 }
  }

  // MARK: neighbours

  package enum LeaderAddress: Hashable, Sendable {
    case here
    case at(host: String, port: Int)
    /// The reason why the leader is unknown.
    case unknown(String)
  }

  package var leaderAddress: LeaderAddress {
    if !isReplica { return .here }
    if let primary = upstream.primary { return .at(host: primary.host, port: primary.port) }
    return .unknown(leaderAbsence.map(QuorumNode.addingRemedy) ?? "this member waits for an election")
  }

  /// Why this member has no leader; nil if it follows one, or an election is under way.
  var leaderAbsence: String? { upstream.isConnected ? nil : clusterWait }

  /// Whether writes of this node wait for a quorum by default.
  package var offersQuorum: Bool { quorum != nil }

  /// The credentials for links to this node's primary.
  package var primaryLogin: (user: [UInt8]?, password: [UInt8])? {
    configuration.linkPassword.map { (configuration.masteruser, $0) }
  }

  package var primaryEndpoint: (host: String, port: Int)? { upstream.primary.map { ($0.host, $0.port) } }
  package var isConnectedToPrimary: Bool { inPlace(&upstream) { $0.isConnected } }
  /// Replicas that receive the stream.
  package var replicaEndpoints: [(host: String, port: Int)] {
    downstream.replicas.filter(\.isOnline).map { ($0.shownAddress, $0.listeningPort) }
  }

  /// The node has keys, or its history once had some.
  package var hasData: Bool {
    !holdsNothing || engine.log.endOffset > 0 || (persistence.loaded.resumePoint?.offset ?? 0) > 0
  }
}
