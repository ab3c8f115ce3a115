internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// The role of a node among others, and the transitions between roles.
///
///     primary ◀─ REPLICAOF ─▶ replica                             tern-durability async
///
///     idle ─┬─ elected ────────────▶ leader ───┬─ fenced ─▶ idle    tern-durability quorum
///           ├─ told to follow ─────▶ follower ─┤
///           └─ outside of epochs ──▶ mixed ────┘
///
/// `enter` sets everything that depends on the role alone. Only the functions below call it. There is one for each way into a role.
extension NodeCore {
  package enum Role: Hashable, Sendable {
    case primary
    case replica
    /// A member of a quorum that neither leads nor follows: it takes no writes and answers no reads.
    case idle
    case leader(epoch: UInt64)
    /// - Parameter isElected: the primary has won an election. Otherwise REPLICAOF has named it, and it may not support epochs
    case follower(isElected: Bool)
    /// A member of a quorum in mixed company (rule 11 of quorum durability). It guarantees no more than Redis does, until the next fence.
    case mixed(reason: String, isReplica: Bool)

    /// Accepts no writes from clients, except with `replica-read-only no`.
    var isReplica: Bool {
      switch self {
      case .primary, .leader: false
      case .replica, .idle, .follower: true
      case .mixed(_, let isReplica): isReplica
      }
    }
  }

  package var isReplica: Bool { role.isReplica }
  var isIdle: Bool { if case .idle = role { true } else { false } }
  /// The epoch that this node leads; nil if it does not.
  package var leadingEpoch: UInt64? { if case .leader(let epoch) = role { epoch } else { nil } }
  var leads: Bool { if case .leader = role { true } else { false } }
  /// Why this member of a quorum guarantees no more than Redis does; nil otherwise.
  package var mixedCompany: String? { if case .mixed(let reason, _) = role { reason } else { nil } }
  var isMixed: Bool { if case .mixed = role { true } else { false } }

  // MARK: replica, follower

  /// REPLICAOF host port. `isElected`: a sentinel has ordered this node to follow the leader of an epoch.
  package func replicate(_ host: String, _ port: Int, isElected: Bool = false, requestedBy client: String?, now: Int64) {
    setTime(now)
    engine.effects.commit()
    let wasPrimary = !isReplica
    let isSame = upstream.isReplica(of: host, port)
    // A primary that has written a log can continue from its end.
    let resume =
      engine.log.isActive
      ? UpstreamMachine.ResumePoint(replid: history.replid, offset: engine.log.endOffset) : persistence.loaded.resumePoint
    persistence.loaded.resumePoint = nil
    // Data without a log must not be saved under the present name of the history, as other nodes may know it.
    if resume == nil, wasPrimary { renewHistory() }
    perform(upstream.replicate(host, port, resume: upstream.isReplica ? nil : resume, requestedBy: client, now: steadyTime), Self.noBytes)
    switch role {
    case .mixed(let reason, _): enter(.mixed(reason: reason, isReplica: true))
    default: enter(quorum == nil ? .replica : .follower(isElected: isElected))
    }
    guard !isSame else { return afterEvent() }
    configuration.replicaof = ReplicationSource(.init(host: host, port: port))
    holding.ownTail = -1 ..< -1
    // The new primary has more data than were lost here.
    safeStart.reason = nil
    safeStart.emptySince = nil
    updateGates()
    updateHolding()
    // This node's replicas stay connected until the new primary's data arrive.
    disconnectBlocked()
    // This must come last. Writes that waited for the end of a pause are now refused. Before, they would have been logged after the resume
    // point. During a FAILOVER, they wait for its result.
    if wasPrimary, failover == nil { engine.endPauses(besides: [.shutdown, .election]) }
    afterEvent()
  }

  private func disconnectBlocked() {
    returnBlockedProxies()
    engine.disconnectBlocked(
      CommandError("UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)"))
    waits.clients = []
  }

  // MARK: primary, leader

  /// REPLICAOF NO ONE, or a promotion. A member of a quorum is elected (`lead`), unless it is in mixed company.
  package func becomePrimary(requestedBy client: String) {
    guard isReplica, !offersQuorum else { return }
    engine.effects.commit()
    perform(
      upstream.becomePrimary(&history, offset: engine.log.endOffset, requestedBy: client, now: steadyTime), Self.noBytes)
    takeWrites(as: mixedCompany.map { .mixed(reason: $0, isReplica: false) } ?? .primary)
    updateGates()
    updateHolding()
    afterEvent()
  }

  /// An election has chosen this member.
  func lead(_ epoch: UInt64) {
    guard let quorum else { return }
    nameOwnHistory()
    takeWrites(as: .leader(epoch: epoch))
    quorum.refusals.clear()
    quorum.leadership = Leadership()
    // Replies wait until a quorum has the marker.
    holding.releasedOffset = -1
    appendMarker(epoch)
    obey { $0.markerAppended(end: engine.log.endOffset, now: steadyTime) }
    updateGates()
    updateHolding()
  }

  /// Gives the log a new name from here on.
  private func nameOwnHistory() {
    engine.effects.commit()
    perform(upstream.stopFollowing(now: steadyTime), Self.noBytes)
    var random = SplitMix64(seed: engine.random.next())
    let forksAt = quorum?.plants.has(.continuesForked) == true ? .max / 8 : engine.log.endOffset
    history.becomePrimary(at: forksAt, newID: .random(using: &random))
    log(
      .warning,
      "Setting secondary replication ID to \(history.replid2), valid up to offset: \(history.secondReplidOffset). "
        + "New replication ID is \(history.replid)")
  }

  /// The log continues with this node's own writes, under a new name.
  private func takeWrites(as role: Role) {
    configuration.replicaof = ReplicationSource()
    closeStream()
    enter(role)
    roomIsFilled(isPromoted: true)
    // Replicas reconnect, learn the new name, and continue with a partial resync.
    perform(downstream.disconnectAll(now: steadyTime))
    startLogging(isNamed: true)
    engine.effects.forgetDatabase()
    // The backlog's time to live begins now, as the replicas need it.
    downstream.activateBacklog(now: steadyTime)
  }

  // MARK: idle

  /// Stops following and refuses writes. The data stay.
  func becomeIdle() {
    guard let quorum else { return }
    engine.effects.commit()
    let wasPrimary = !isReplica
    let database = engine.effects.selectedDatabase
    quorum.leadership = Leadership()
    quorum.following.knownCommit = -1
    perform(upstream.stopFollowing(now: steadyTime), Self.noBytes)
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

  // MARK: mixed clusters

  /// REPLICAOF NO ONE from an operator or a real Sentinel. The node guarantees no more than Redis does, until the next fence.
  func leadWithoutEpoch(_ client: String) {
    guard quorum != nil, isReplica else { return }
    let reason = "REPLICAOF NO ONE of \(client) made this node a primary without an election by quorum"
    joinMixedCompany(reason)
    nameOwnHistory()
    takeWrites(as: .mixed(reason: reason, isReplica: false))
    appendMarker(0)
    holding.releasedOffset = .max
    updateGates()
    updateHolding()
  }

  /// REPLICAOF host port. The handshake shows whether that server supports epochs.
  func followWithoutEpoch(_ host: String, _ port: Int, _ client: String) {
    if !upstream.isReplica(of: host, port) {
      obey { $0.resign("REPLICAOF \(host):\(port) of \(client)") }
      if isMixed { becomeIdle() }
    }
    replicate(host, port, requestedBy: client, now: now)
  }

  /// The new primary does not support epochs.
  func followInMixedCompany(_ reason: String) {
    guard !isMixed else { return }
    let primary = upstream.primary
    joinMixedCompany(reason)
    // A member that followed an epoch has closed this link when it left the epoch.
    if let primary, !upstream.isReplica { replicate(primary.host, primary.port, requestedBy: nil, now: now) }
  }

  /// Leaves all epochs, as a replica at first. This is logged once, and INFO shows it.
  private func joinMixedCompany(_ reason: String) {
    obey { $0.leaveHistory(reason) }
    enter(.mixed(reason: reason, isReplica: true))
    log(
      .warning,
      "Mixed company: \(reason). Until a sentinel of Tern's fences this node into an epoch, it behaves as Redis does, and an acknowledged write can be lost."
    )
  }

  /// The primary supports epochs after all, so this node follows an epoch again.
  func leaveMixedCompany() {
    if isMixed { enter(.follower(isElected: false)) }
  }
}
