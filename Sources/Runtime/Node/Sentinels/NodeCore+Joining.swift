internal import TernEngine
package import TernQuorum
internal import TernReplication

/// Makes a plain node a member of the group that its sentinels watch. `SentinelWatch` explains the terms. The node
/// stores its first promise before anything else changes, so a failing disk leaves it as it was.
extension NodeCore {
  private static let joinRetryMilliseconds: Int64 = 10_000
  /// Replicas normally get their seats within a third of this time.
  private static let seatingMilliseconds: Int64 = 1000

  /// Whether this node is a member of a quorum that follows the primary's replicas.
  package var isWatchedMember: Bool { quorum?.configuration.isWatched == true }

  /// The file of this node's promise.
  package var quorumStatePath: String { watch.statePath ?? configuration.quorumStatePath }

  /// The id and the file with which `DataRepair` reads the promise of a watched member; nil for any other node.
  package var watchedIdentity: (name: MemberName, path: String)? {
    guard let quorum, let path: String = watch.statePath else { return nil }
    return (quorum.configuration.own, path)
  }

  var mayJoin: Bool {
    watch.statePath != nil && quorum == nil && steadyTime >= watch.joinsAfter && process.ports.link(configuration) > 0
  }

  /// Lets this node join a quorum, or continue in the one that it was part of. Call this before the data are loaded.
  package func prepareToJoin(_ past: WatchedPast, statePath: String) {
    watch.statePath = statePath
    switch past {
    case .none: break
    case .left(let epoch): watch.leftEpoch = epoch
    case .member(let name):
      createQuorum(as: name ?? Self.memberID(using: &engine.random))
      enter(.idle)
      program.joinedQuorum?(self)
    }
    applySettings()
  }

  private func createQuorum(as name: MemberName) {
    let member = QuorumNode(QuorumConfiguration(watched: name, configuration), engine: engine, effects: effects)
    member.relay = watch.formerRelay.take() ?? Relay(self)
    member.plants = watch.plants
    quorum = member
    watch.leftEpoch = nil
    watch.ticksWithOnlyPlainReplicas = 0
    watch.isFormerPrimary = true
  }

  /// Decides the first role of a restarted member. Its machine exists, but has not stored its start yet.
  func resumeInWatchedGroup(after stored: QuorumPromise?) {
    let configured: ServerAddress? = configuration.replicaof.address
    if let end: Int64 = stored?.cleanEnd?.offset, engine.log.endOffset > end {
      let reason: String = "another release has written to its files since it stopped"
      if let configured { replicate(configured.host, configured.port, requestedBy: nil, now: now) }
      return beginDeparture(.replica(reason: reason))
    }
    let isElected: Bool = configured == quorum?.machine?.promise.watch?.primary
    // A promoted replica may have crashed before its new role was saved, so an elected primary is no objection.
    if configured == nil || isElected { quorum?.machine?.resumeIfAlone() }
    watch.source = isElected ? .elected : .configured
    guard let configured, quorum?.machine?.isResuming == false else { return }
    watch.isFormerPrimary = false
    replicate(configured.host, configured.port, requestedBy: nil, now: now)
  }

  // MARK: at run time

  /// Begins to store a first promise. Returns false if this node cannot join now.
  ///
  /// - Parameter epoch: the epoch that a founder will lead
  @discardableResult
  func beginJoining(for purpose: SentinelWatch.Purpose, epoch: UInt64 = 0) -> Bool {
    guard mayJoin, watch.joining == nil, data.isComplete, !shutdown.isLeaving, failover == nil else { return false }
    let name: MemberName = Self.memberID(using: &engine.random)
    var promise = QuorumPromise()
    promise.epoch = max(epoch, watch.leftEpoch ?? 0)
    promise.watch = QuorumPromise.WatchedGroup()
    if case .founding = purpose {
      promise.roster = QuorumMembership(version: .init(epoch: epoch, number: 0), sets: [[name]])
      promise.acknowledgesDisk = configuration.acknowledgesDisk
    }
    store(SentinelWatch.Joining(name: name, promise: promise, purpose: purpose))
    return true
  }

  private func store(_ joining: SentinelWatch.Joining) {
    watch.joining = joining
    effects.append(.storeQuorumState(QuorumState.encode(joining.promise, member: joining.name)))
  }

  /// Completes `beginJoining`. `failure` is nil if the promise is on disk.
  func finishJoining(failure: String?) {
    guard let joining: SentinelWatch.Joining = watch.joining.take(), let purpose = joining.purpose else { return }
    if let failure {
      log(.warning, "This node cannot join a quorum, and will try again. TERN DOCTOR names the risk: \(failure)")
      watch.joinsAfter = steadyTime + Self.joinRetryMilliseconds
    }
    guard failure == nil, isStillValid(purpose) else { return withdraw(joining, purpose: purpose) }
    engine.effects.commit()
    afterCommands()
    startLogging()
    if !downstream.backlogIsActive { downstream.activateBacklog(now: steadyTime) }
    safeStart.noteStart(nil)
    downstream.refusal = nil
    createQuorum(as: joining.name)
    quorum?.start(joining.promise, replid: history.replid)
    quorum?.machine?.joined()
    quorum?.isReady = true
    effects.append(.aofSettingsChanged)
    switch purpose {
    case .founding(let sessionID):
      watch.foundedAt = steadyTime
      stepQuorum { $0.found() }
      log(.notice, "Sentinels watch this primary. From now on, a failover loses no acknowledged write.")
      quorum?.answer(session: sessionID) { $0.ok() }
    case .following:
      watch.isFormerPrimary = false
      watch.source = .configured
      enter(.follower)
    case .waiting:
      log(.warning, "This node's group has members with data that it lacks. It waits for the sentinels' decision.")
      becomeIdle()
    }
    applySettings()
    // The handshake begins again, as that of a member.
    if case .following = purpose { perform(upstream.relink(now: steadyTime)) }
    program.joinedQuorum?(self)
  }

  /// The offset that a replica must have acknowledged before WAIT counts it as a copy of the log up to `offset`.
  ///
  /// Callers of WAIT expect that such a replica can take over. In a new quorum it can only do so once it has the entry
  /// that makes it a member, so WAIT gives the founder a moment to write that entry.
  func offsetThatSurvivesFailover(_ offset: Int64) -> Int64 {
    guard let foundedAt: Int64 = watch.foundedAt, steadyTime - foundedAt < Self.seatingMilliseconds,
      let membership: QuorumMembership = quorum?.machine?.membership
    else { return offset }
    let hasSeatedReplica: Bool = membership.sets.count == 1 && membership.names.count > 1
    return hasSeatedReplica ? engine.log.endOffset : .max
  }

  private func isStillValid(_ purpose: SentinelWatch.Purpose) -> Bool {
    guard data.isComplete, !shutdown.isUnderWay, failover == nil else { return false }
    guard case .following(let link) = purpose else { return !isReplica }
    return link == upstream.link && upstream.awaitsAdmission
  }

  /// The node stays plain. Its file must say so, or the next start would be that of a member.
  private func withdraw(_ joining: SentinelWatch.Joining, purpose: SentinelWatch.Purpose) {
    var promise = QuorumPromise()
    promise.epoch = watch.leftEpoch ?? 0
    promise.watch = QuorumPromise.WatchedGroup()
    promise.watch?.hasLeft = true
    store(SentinelWatch.Joining(name: joining.name, promise: promise, purpose: nil))
    switch purpose {
    case .founding(let sessionID):
      guard let session: Session = engine.sessions[sessionID] else { return }
      engine.unblock(session) { $0.error("ERR this node could not begin the epoch; its log may say why") }
    case .following(let link): declineInvitation(on: link)
    case .waiting: break
    }
  }

  /// What it means if the replica on this session offers to join a quorum.
  func joining(for session: Session) -> DownstreamMachine.Joining {
    guard !session.gates.contains(.replica), engine.access.isMember(session) else { return .forbidden }
    return isWatchedMember && leads ? .invited : .noted
  }

  /// The leader on `link` has invited this plain replica.
  func takeInvitation(on link: Int) {
    if !beginJoining(for: .following(link: link)) { declineInvitation(on: link) }
  }

  /// Follows as a plain replica for now.
  private func declineInvitation(on link: Int) {
    watch.hasOfferedToJoin = false
    watch.joinsAfter = max(watch.joinsAfter, steadyTime + 1000)
    perform(upstream.admitted(link: link, now: steadyTime))
  }
}
