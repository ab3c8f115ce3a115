package import TernEngine
internal import TernQuorum
internal import TernReplication

/// Passes the configuration on to the parts of the node, and derives the engine's gates from it and from the node's
/// state.
extension NodeCore {
  /// Copies every setting to the component that uses it. Called at the start and after CONFIG SET.
  func applySettings() {
    configuration.apply(to: engine, memoryLimit: memoryLimit, isReplica: isReplica, offersQuorum: quorum != nil)
    (holding.limits, clientLimit.clientsMax) = (configuration.clientOutputBufferLimits, configuration.maxclients)
    persistence.stopsWritesOnError = configuration.stopWritesOnBgsaveError
    persistence.savePoints = configuration.savePoints
    replicas.backpressure.limit = Int64(clamping: configuration.ternReplBackpressure)
    replicas.backpressure.timeout = Int64(configuration.ternReplBackpressureTimeout)
    downstream.configuration = configuration.downstreamConfiguration
    upstream.configuration = replicaConfiguration
    quorum?.adopt(configuration)
    coordination?.preflight.areSettingsStale = true
    updateGates()
    updateHolding()
  }

  private var replicaConfiguration: UpstreamConfiguration {
    var machine = configuration.upstreamConfiguration(port: process.ports.link(configuration))
    machine.modules = modules.all.map(\.name)
    machine.isMember = quorum != nil
    machine.offersToJoin = mayJoin && configuration.mayFollowAsMember
    machine.needsRedisRules = watch.statePath == nil || configuration.isPromotableOnlyByRedisRules
    machine.usersDigest = users?.digest
    machine.acknowledgesAtOnce = quorum != nil
    return machine
  }

  /// Adopts a new configuration after CONFIG SET. `changed` has the names of the changed directives.
  func adopt(_ new: Configuration, changed: [String], for session: Session? = nil) {
    let wasOn = configuration.appendonly
    if changed.contains(where: Directive.concernsListeners) {
      effects.append(.listen(.init(session: session, old: configuration, changed: changed)))
    }
    configuration = new
    applySettings()
    if changed.contains("requirepass") { changeDefaultPassword() }
    // Scripts search for Redis's wording.
    if wasOn, !new.appendonly, aof.isRewriting {
      log(.notice, "Killing running AOF rewrite child: the append only file is switched off")
    }
    // It was switched off a moment ago, and its thread has not seen that yet. New files will follow.
    if new.appendonly, !wasOn, aof.phase != .off { giveUpAOF() }
    if new.appendonly != wasOn { effects.append(new.appendonly ? .startAOF : .stopAOF) }
    if changed.contains("repl-compression") {
      perform(downstream.renegotiateCompression(now: steadyTime))
      perform(upstream.renegotiate(now: steadyTime))
    }
    if changed.contains("appendfsync") || changed.contains("aof-disable-auto-gc") {
      effects.append(.aofSettingsChanged)
    }
    effects.append(.configurationChanged(changed))
  }

  /// The result of `.listen`. If a port or address cannot be opened, the entire CONFIG SET is undone.
  package func listened(_ relisten: NodeEffect.Relisten, succeeded: Bool, now: Int64) {
    setTime(now)
    if !succeeded { adopt(relisten.old, changed: relisten.changed.filter { !Directive.concernsListeners($0) }) }
    if let session = relisten.session {
      engine.unblock(session) { if succeeded { $0.ok() } else { $0.error(relisten.error.description) } }
    }
    afterEvent()
  }

  /// Orders of the engine to the driver, in sequence with all others.
  package func order(_ effect: NodeEffect) { effects.append(effect) }

  package func setListeningPorts(_ ports: ListeningPorts) {
    process.ports = ports
    upstream.configuration = replicaConfiguration
  }

  /// Gates that follow from the node's state.
  package func updateGates() {
    let role = isReplica ? "slave" : "master"
    if engine.settings.role != role {
      engine.settings.role = role
      ties.update(from: self)
      applyMemoryLimit()
      engine.derived.checks.lookForCatalog(in: engine)
    }
    let address = upstream.primary
    if engine.settings.primary != address { engine.settings.primary = address }
    var gates = engine.gates
    func set(_ gate: Engine.Gates, _ isShut: Bool) { if isShut { gates.insert(gate) } else { gates.remove(gate) } }
    let followsReadOnly: Bool =
      isReplica && safeStart.reclaim == nil && (configuration.replicaReadOnly || quorum != nil)
    set(.readOnlyReplica, followsReadOnly || configuration.backup.restoresReadOnly)
    set(.localWrites, isReplica && !gates.contains(.readOnlyReplica))
    let follows: Bool = isReplica && offersQuorum && quorum?.plants.has(.servesWithoutLeading) == false
    // As in Redis, a watched replica answers reads from its own data.
    let servesAsReplica: Bool = isWatchedMember && !watch.isFormerPrimary && !data.lacksData
    set(.notLeader, follows && !servesAsReplica)
    if follows { quorum?.updateNotLeaderText(leader: upstream.primary, absence: leaderAbsence) }
    relay?.follower.updateDeferralRules()
    set(.noLease, offersQuorum && lacksLease(steadyTime - (quorum?.grace(at: steadyTime) ?? 0)))
    set(.emptyStart, safeStart.reason != nil && !isReplica && configuration.ternSafeStart || safeStart.reclaim != nil)
    if hasMadeRoom { set(.loading, data.answersLoading) }
    // Without data there is nothing stale to serve. While new data arrive, clients get LOADING.
    let servesStale = hasMadeRoom ? isReceivingSync : configuration.replicaServeStaleData
    let refusesStale: Bool = isReplica && !servesStale && !upstream.isConnected && !gates.contains(.notLeader)
    set(.stale, refusesStale || syncs.hidesData)
    set(.contradicted, isContradicted)
    let isIsolated: Bool =
      leads && quorum?.reviewIsolation(electionTimeout: Int64(configuration.electionTimeout), now: steadyTime) == true
    set(.tooFewReplicas, isIsolated || !isReplica && !inPlace(&downstream) { $0.mayWrite(now: steadyTime) })
    let saveFailed = persistence.refusesWrites
    let lostLog: String? = lostLogText
    set(.diskError, saveFailed || lostLog != nil || (aof.isOn && !aof.lastWriteSucceeded))
    if let lostLog {
      engine.settings.diskErrorText = "MISCONF This node \(lostLog)"
    } else if let failure = aof.writeFailure, aof.isOn {
      engine.settings.diskErrorText = "MISCONF Errors writing to the AOF file: \(failure)"
    } else if saveFailed {
      engine.settings.diskErrorText =
        """
        MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. Commands \
        that may modify the data set are disabled, because this instance is configured to report errors during \
        writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). Please check the Redis logs for \
        details about the RDB error.
        """
    }
    let isSlowlogFine = configuration.slowlogLogSlowerThan >= 0 && configuration.slowlogLogSlowerThan < 1000
    set(.timed, isSlowlogFine || configuration.latencyMonitorThreshold > 0)
    if gates != engine.gates { engine.gates = gates }
    if !SnapshotSource(engine).allowsReads { program.snapshots.withdraw() }
    publishStanding()
  }

  // MARK: users

  /// Called at the start. `requirepass` is the default user's password, unless a `user` line defines that user.
  func adoptUsers() {
    engine.access.setDefaultPassword(configuration.requirepass)
    // All lines are valid, or `Configuration.userProblem` would have prevented the start.
    _ = engine.access.adopt(lines: configuration.users, ignoresUnknown: true)
    engine.access.onChange = { [unowned self] in
      effects.append(.configurationChanged(["user"]))
      relay?.follower.reportLimits()
      coordination?.preflight.areSettingsStale = true
    }
  }

  /// Logs a client in without a password if its certificate names a user (`tls-auth-clients-user`).
  func logIn(_ session: Session, with certificate: CertificateNames) {
    switch configuration.tls.authClientsUser {
    case .off: return
    case .commonName: engine.logIn(session, asFirstOf: certificate.commonName.map { [$0] } ?? [])
    case .uri: engine.logIn(session, asFirstOf: certificate.uris)
    }
  }

  /// Who may use a node's port, and how.
  package struct Admission: Sendable {
    fileprivate let users: [[[UInt8]]]
    fileprivate let group: GroupAccess
    package let configuration: Configuration
  }

  package var admission: Admission {
    Admission(users: engine.access.allLines, group: engine.access.groupOfSentinel, configuration: configuration)
  }

  /// For the port of a member's sentinel, which admits the users of its node.
  package func adopt(_ admission: Admission) {
    configuration.protectedMode = admission.configuration.protectedMode
    configuration.tls = admission.configuration.tls
    engine.access.group = admission.group
    engine.copyUsers(admission.users)
  }

  /// CONFIG SET requirepass.
  func changeDefaultPassword() {
    engine.access.setDefaultPassword(configuration.requirepass)
    engine.accessHasChanged()
  }

  /// Replaces all users by those of the file, at the start. If the file has an error, nothing changes.
  package func adoptUsers(file contents: [UInt8], now: Int64) throws(AccessFileError) {
    setTime(now)
    engine.adopt(try AccessFile(contents, name: configuration.aclfile, engine.access))
  }

  /// The configuration with the present users, for CONFIG REWRITE.
  package var rewritableConfiguration: Configuration {
    var rewritable = configuration
    rewritable.users =
      configuration.aclfile.isEmpty ? engine.access.configurationLines(requirepass: configuration.requirepass) : []
    return rewritable
  }
}
