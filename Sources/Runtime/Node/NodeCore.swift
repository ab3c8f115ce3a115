package import TernBackup
package import TernEngine
internal import TernQuorum
package import TernReplication

/// A node: engine, replication and persistence as one state machine without I/O. Methods take events, and `NodeEffect`s
/// are the results. The same code runs with sockets (`Sources/Runtime/Drivers`) and in virtual time
/// (`Sources/Runtime/Simulation`).
///
/// Not thread-safe: all calls are made under the node's lock. No method does I/O, reads a clock or waits. Work in
/// proportion to the data is split into steps (`tick`), or runs on a snapshot outside the lock.
///
/// After each call, the driver takes `engine.takeTouched()` (sessions with output), `engine.sessions.killed`,
/// `engine.sessions.resumed` and `takeEffects()`, still under the lock. It carries them out after it has released the
/// lock. `holdsReplies(of:)` tells whether a session's output must wait.
package final class NodeCore {
  // The parts of every node.
  package let engine: Engine
  package let modules: NodeModules
  package internal(set) var configuration: Configuration
  package var process: NodeProcess
  /// Milliseconds since 1970, as of the current event.
  @exclusivity(unchecked) package internal(set) var now: Int64
  /// Orders to the driver since the last `takeEffects`.
  let effects: EffectList = EffectList()
  let housekeeping: Housekeeping
  let clientLimit: ClientLimit

  // The node's relation to other nodes.
  /// Only `enter` changes it.
  package private(set) var role = NodeRole.primary
  package internal(set) var history: ReplicationHistory
  /// The links to this node's replicas. A replica can have replicas, too.
  @exclusivity(unchecked) package internal(set) var downstream: DownstreamMachine
  let replicas: ReplicaConnections
  let modulePeers: ModulePeers
  /// The link to this node's primary.
  package internal(set) var upstream: UpstreamMachine
  /// The live stream from the primary.
  var stream = PrimaryStream()
  package internal(set) var syncs = IncomingSyncs()
  /// Only in a `tern-join` cluster, or in a group that sentinels watch.
  @exclusivity(unchecked) package internal(set) var quorum: QuorumNode?
  let watch: SentinelWatch
  var coordination: Coordination? { quorum?.coordination }
  package var relay: Relay? { quorum?.relay }
  var users: SharedUsers? { engine.access.authority.map { unsafeDowncast($0, to: SharedUsers.self) } }

  /// Nil: there is no mirror.
  package var mirror: MirrorStatus? {
    didSet {
      reviewObstacles()
      if oldValue == nil, mirror != nil { announceObstacles() }
    }
  }
  /// Writes what comes back from the mirror's target.
  var mirrorSession: Session?
  // Files and snapshots.
  package let persistence: PersistenceState
  @exclusivity(unchecked) var data: DataState<StagedLoad> = .complete(.matching) { didSet { updateLoadingGate() } }
  package internal(set) var aof = AOFState()
  let checks: Checks
  let ties: ClusterTies = ClusterTies()
  @exclusivity(unchecked) package var backup: BackupJournal = BackupJournal()

  // Reasons to wait, each with its deadline in NodeCore+Timers.swift.
  let holding: Holding
  let waits: ClientWaits
  let reads: PendingReads
  @exclusivity(unchecked) package var program: EmbeddingProgram
  var failover: FailoverState?
  var shutdown = Shutdown()
  let safeStart: SafeStart
  /// Why the members of `tern-cluster` have not let this node lead yet.
  package var clusterWait: String?

  /// This process, as INFO describes it.
  package struct Identity: Sendable {
    /// 40 hex digits, new at every start.
    package var runID: String
    package var processID: Int
    package var operatingSystem: String
    package var executable: String
    package var configurationFile: String
    /// The Redis version that clients see.
    package var compatibleVersion = CompatibleVersion.redis
    package var ternVersion = TernVersion.current
    /// `systemd`, `upstart` or `no`.
    package var supervisor = "no"
    /// How the event loops wait for sockets.
    package var multiplexer: String = "epoll"
    package init(
      runID: String, processID: Int = 0, operatingSystem: String = "", executable: String = "",
      configurationFile: String = ""
    ) {
      self.runID = runID
      self.processID = processID
      self.operatingSystem = operatingSystem
      self.executable = executable
      self.configurationFile = configurationFile
    }
  }

  /// - Parameter commands: the command table without the modules; sentinels have a different one
  package init(
    configuration: Configuration, identity: Identity, commands: [CommandSpec] = NodeCommands.all,
    modules: NodeModules = NodeModules(),
    random: some RandomNumberGenerator & Sendable, now: Int64, monotonicNanoseconds: @escaping @Sendable () -> Int64
  ) {
    var random = random
    (self.configuration, self.modules, self.now) = (configuration, modules, now)
    process = NodeProcess(identity, ports: configuration.ports, startedAt: now)
    history = ReplicationHistory(replid: .random(using: &random))
    downstream = DownstreamMachine(
      configuration: configuration.downstreamConfiguration, logEnd: 0, random: SplitMix64(seed: random.next()))
    upstream = UpstreamMachine(
      configuration: configuration.upstreamConfiguration(port: configuration.linkPort),
      random: SplitMix64(seed: random.next()))
    engine = Engine(
      databases: configuration.databases, commands: commands + ModulePeers.guarded(modules),
      renames: configuration.renamedCommands,
      random: SplitMix64(seed: random.next()), now: now, monotonicNanoseconds: monotonicNanoseconds)
    (housekeeping, replicas, checks) = (
      Housekeeping(engine, effects), ReplicaConnections(engine, effects), Checks(engine, effects)
    )
    (waits, program, safeStart) = (
      ClientWaits(engine, effects), EmbeddingProgram(engine, effects), SafeStart(engine, effects)
    )
    (persistence, holding) = (PersistenceState(engine, effects, now: now), Holding(replicas))
    (reads, modulePeers) = (PendingReads(engine, effects), ModulePeers(modules.all, engine, effects))
    clientLimit = ClientLimit(engine, effects)
    watch = SentinelWatch(engine, effects)
    engine.delegate = self
    engine.table.isOpen = configuration.isEmbedded
    engine.effects.marksRemovals = true
    if configuration.isMember { self.configuration.membership.newID = Self.memberID(using: &random) }
    if let quorumMachine = self.configuration.quorumMachine {
      quorum = QuorumNode(quorumMachine, engine: engine, effects: effects)
    }
    beginQuorum()
    applySettings()
    adoptUsers()
    engine.settings.debugSleep = DebugCommands.sleep
  }

  package func takeEffects() -> [NodeEffect] {
    if persistence.needsFlush, !persistence.isSaving { beginSave(.flush) }
    if program.subscriptions.isWaiting { deliverMessages() }
    // Work of the embedding program may have served a forwarded client.
    if quorum != nil { settleRelay() }
    return effects.take()
  }
  /// The driver has nothing to do.
  package var isQuiet: Bool { effects.pending.isEmpty && !engine.hasOutboxes }

  /// The driver has more to do than sending the log to replicas.
  package var hasEffectsBesidesStreams: Bool { effects.pending.contains { if case .pump = $0 { false } else { true } } }

  func log(_ level: LogLevel, _ text: String) { effects.append(.log(level, text)) }

  /// Changes the role and everything that depends on the role alone. `Roles/NodeCore+Roles.swift` has the transitions.
  func enter(_ role: NodeRole) {
    backup.roleChanged(
      isReplica: role.isReplica, logEnd: engine.log.endOffset, committed: leads ? quorum?.point.settled : nil)
    self.role = role
    program.snapshots.withdraw()
    // A new leader's replies wait until a quorum has its marker. Those of an earlier leadership have failed.
    if quorum != nil { holding.releasedOffset = leads ? -1 : .max }
    coordination?.nextStep = .min
    // Its data are the group's from now on.
    if !role.isReplica { syncs.divergence = nil }
    if role.isReplica { engine.sessions.supersedeAll() } else { engine.leaderClockOffset = 0 }
    engine.expiresKeys = !role.isReplica
    // The log of a replica contains its primary's bytes, not effects of its own.
    engine.effects.isFollowing = role.isReplica
    engine.effects.marksEvents = offersQuorum
    updateSource()
  }

  /// Replies to replicas depend on whether this node's own link works.
  func updateSource() {
    downstream.source = !isReplica ? .none : inPlace(&upstream) { $0.isConnected } ? .connected : .disconnected
  }

  // MARK: sessions

  /// Opens a session for a new connection. After a failure, the driver sends the error and closes the connection.
  package func openSession(
    address: String, localAddress: String, isUnixSocket: Bool = false, isLoopback: Bool = true,
    certificate: CertificateNames? = nil,
    now: Int64
  ) -> Result<Session, CommandError> {
    setTime(now)
    engine.statistics.connectionsReceived += 1
    let isSurplus: Bool = clientLimit.isReached
    let isProtected: Bool = configuration.protectedMode && !engine.access.requiresLogin && !isUnixSocket && !isLoopback
    if isSurplus && quorum == nil || isProtected {
      engine.statistics.connectionsRejected += 1
      return .failure(isSurplus ? SurplusSession.refusal : CommandError(Self.protectedModeText))
    }
    let session = engine.openSession(address: address, localAddress: localAddress)
    session.isUnixSocket = isUnixSocket
    if engine.access.remotePolicy != nil, !isLoopback, !isUnixSocket { session.gates.insert(.remote) }
    // A watched replica answers its clients as Redis does, so none of their commands waits for the leader.
    if quorum != nil, !isWatchedMember { session.deferral = Deferral() }
    if let certificate { logIn(session, with: certificate) }
    if isSurplus { clientLimit.admitAsSurplus(session) }
    return .success(session)
  }

  package func closeSession(_ session: Session, now: Int64) {
    setTime(now)
    if replicas.remove(session) {
      perform(downstream.disconnected(Int(session.id), now: steadyTime))
    }
    forgetWaits(of: session)
    modulePeers.forget(session)
    clientLimit.forget(session)
    relay?.follower.forget(session)
    relay?.leader.forget(session)
    relay?.hangUps.forget(session)
    quorum?.leadership.members[Int(session.id)] = nil
    if quorum?.plants.has(.closedLinkEndsLease) == true {
      stepQuorum { $0.holderReported(received: -1, on: Int(session.id), returnsLease: true) }
    }
    engine.closeSession(session)
    afterEvent()
  }

  /// Handles bytes from a client. Returns the number of consumed bytes (see `Engine.execute`).
  package func receive(_ session: Session, _ bytes: UnsafeRawBufferPointer, now: Int64, isTimed: Bool = false) -> Int {
    guard let base = bytes.baseAddress else { return 0 }
    var one = Engine.Input(session, base, bytes.count, isTimed: isTimed)
    return withUnsafeMutablePointer(to: &one) {
      receive(UnsafeMutableBufferPointer(start: $0, count: 1), now: now)
      return $0.pointee.consumed
    }
  }

  /// Handles bytes from several clients, with one input for each.
  package func receive(_ inputs: UnsafeMutableBufferPointer<Engine.Input>, now: Int64) {
    setTime(now)
    if quorum != nil || SnapshotSource(engine).recordsChanges { willRunCommands() }
    engine.execute(inputs, now: now)
    engine.statistics.inputBytes &+= Int64(engine.consumedBytes)
    afterCommands()
    if engine.sessions.hasEmptyLines { takeEmptyLines(inputs) }
    if quorum != nil { relay?.follower.blockArrivals() }
    // Clients that only read may have seen the writes of others.
    if holding.isOn { holdOutput(inputs) }
    if quorum != nil { handleQuorumRequests() }
  }

  /// A replica sends empty lines as a sign of life while it loads data.
  @inline(never)
  private func takeEmptyLines(_ inputs: UnsafeMutableBufferPointer<Engine.Input>) {
    engine.sessions.hasEmptyLines = false
    for input in inputs where input.session.emptyLines > 0 {
      input.session.emptyLines = 0
      downstream.newline(Int(input.session.id), now: steadyTime)
    }
  }

  /// Runs work of the embedding program on the caller's thread. All writes of `body` are one unit of effects. Writes
  /// that a client could not make, on a read-only replica or with a failing disk, are refused before `body` runs.
  package func perform<R>(writes: Bool, now: Int64, _ body: (Engine) throws -> R) throws -> R {
    setTime(now)
    if let refusal = engine.hostRefusal(writes: writes) { throw refusal }
    defer { afterEvent() }
    return try body(engine)
  }

  @inline(__always)
  func setTime(_ now: Int64) {
    self.now = now
    engine.setTime(now)
  }

  /// Notifies everything that depends on the log when it has grown.
  @inline(__always)
  func afterCommands() {
    if engine.log.endOffset != downstream.logEnd { logGrew() }
    if SnapshotSource(engine).recordsChanges { captureWithoutQuorum() }
  }

  func logGrew() {
    if quorum != nil {
      captureSnapshot()
      releaseToReplicas()
    }
    perform(downstream.logAdvanced(to: engine.log.endOffset))
    if program.feeds.isUsed { program.feeds.wakeAll() }
    if !program.positions.wakes.isEmpty { program.positions.wakeAll() }
    checkBackpressure()
    let isDiskBehind: Bool = aof.isFollowing && engine.log.endOffset - aof.cursor > aof.lagBytesMax
    if isDiskBehind || engine.log.endOffset > housekeeping.nextReviewOffset || quorum != nil && writesTooFast {
      reviewWriters()
    }
    if backup.isOn { markForBackup() }
    if quorum != nil { quorumLogGrew() }
  }

  func afterEvent() {
    engine.endUnit()
    afterCommands()
    if quorum != nil { holdReads() }
    if holding.isOn { holdOutput(nil) }
    if quorum != nil { handleQuorumRequests() }
  }

  static let protectedModeText =
    """
    DENIED Redis is running in protected mode because protected mode is enabled and no password is set for the \
    default user. It serves only its own machine, and a container counts as a machine. Either set a password \
    ('requirepass PASSWORD', or the option --requirepass), or let everybody who reaches this port use it \
    ('protected-mode no', or the option --protected-mode no).
    """
}
