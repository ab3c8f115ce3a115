internal import TernEngine
internal import TernReplication

/// Passes the configuration on to the parts of the node.
extension NodeCore {
  /// Copies every setting to the place that uses it. Called at the start and after CONFIG SET.
  func applySettings() {
    var settings = engine.settings
    settings.secretDirectives = Directive.sensitiveNames
    // Entries store the lengths of keys and values in 32 bits.
    settings.bulkBytesMax = min(configuration.protoMaxBulkLen, Engine.valueBytesMax)
    settings.slowlogMicroseconds = Int64(configuration.slowlogLogSlowerThan)
    settings.slowlogLengthMax = configuration.slowlogMaxLen
    settings.largeRequests = .init(
      bytesMin: configuration.commandlogRequestLargerThan, lengthMax: configuration.commandlogLargeRequestMaxLen)
    settings.largeReplies = .init(bytesMin: configuration.commandlogReplyLargerThan, lengthMax: configuration.commandlogLargeReplyMaxLen)
    settings.idempotence = StreamIdempotence(seconds: configuration.streamIdmpDuration, messagesMax: configuration.streamIdmpMaxsize)
    settings.notifications = KeyspaceNotifications(configuration.notifyKeyspaceEvents)
    settings.debugCommand = ProtectedAction(configuration.enableDebugCommand)
    settings.memory = memorySettings
    settings.trackingKeysMax = configuration.trackingTableMaxKeys
    settings.latencyPercentiles = configuration.latencyTrackingInfoPercentiles.values
    settings.encodingLimits = configuration.encodingLimits
    settings.flushesLazily = configuration.lazyfreeLazyUserFlush
    settings.deletesLazily = configuration.lazyfreeLazyUserDel
    settings.expiresLazily = configuration.lazyfreeLazyExpire
    settings.offersQuorum = quorum != nil
    engine.settings = settings
    applyScriptSettings()
    applyUserSettings()
    engine.setNotifies(settings.notifications != nil)
    engine.setTracksLatency(configuration.latencyTracking)
    engine.latency.thresholdMilliseconds = Int64(configuration.latencyMonitorThreshold)
    engine.commandLogs.slow.trim(to: settings.slowlogLengthMax)
    engine.commandLogs.largeRequests.trim(to: settings.largeRequests.lengthMax)
    engine.commandLogs.largeReplies.trim(to: settings.largeReplies.lengthMax)
    downstream.configuration = configuration.downstreamConfiguration
    upstream.configuration = replicaConfiguration
    quorum?.adopt(configuration)
    adoptCoordinatorSettings()
    updateGates()
    updateHolding()
  }

  private var replicaConfiguration: UpstreamConfiguration {
    var machine = configuration.upstreamConfiguration(port: process.ports.link(configuration))
    machine.isMember = quorum != nil
    machine.acknowledgesAtOnce = quorum != nil
    return machine
  }

  /// The memory limits. They depend on the role, since a replica leaves eviction to its primary.
  private var memorySettings: MemorySettings {
    var memory = MemorySettings()
    memory.bytesMax = Int(clamping: configuration.maxmemory)
    memory.policy = EvictionPolicy(configuration.maxmemoryPolicy)
    memory.samples = configuration.maxmemorySamples
    memory.tenacity = configuration.maxmemoryEvictionTenacity
    memory.lfuLogFactor = configuration.lfuLogFactor
    memory.lfuDecayMinutes = configuration.lfuDecayTime
    memory.evictsLazily = configuration.lazyfreeLazyEviction
    memory.isIgnored = isReplica && configuration.replicaIgnoreMaxmemory
    memory.clientsBytesMax = configuration.clientMemoryMax
    memory.backlogBytes = configuration.replBacklogSize
    return memory
  }

  /// Called after a change of the role.
  func updateMemorySettings() {
    let memory = memorySettings
    if engine.settings.memory != memory { engine.settings.memory = memory }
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
    if wasOn, !new.appendonly, aof.isRewriting { log(.notice, "Killing running AOF rewrite child: the append only file is switched off") }
    // It was switched off a moment ago, and its thread has not seen that yet. New files will follow.
    if new.appendonly, !wasOn, aof.phase != .off { aof.outdate() }
    if new.appendonly != wasOn { effects.append(new.appendonly ? .startAOF : .stopAOF) }
    if changed.contains("repl-compression") {
      perform(downstream.renegotiateCompression(now: steadyTime))
      perform(upstream.renegotiate(now: steadyTime), Self.noBytes)
    }
    if changed.contains("appendfsync") || changed.contains("aof-disable-auto-gc") { effects.append(.aofSettingsChanged) }
    effects.append(.configurationChanged(changed))
  }

  /// The result of `.listen`. If a port or address cannot be opened, the entire CONFIG SET is undone.
  package func listened(_ relisten: NodeEffect.Relisten, succeeded: Bool, now: Int64) {
    setTime(now)
    if succeeded {
      if let session = relisten.session { engine.unblock(session) { $0.ok() } }
      return afterEvent()
    }
    adopt(relisten.old, changed: relisten.changed.filter { !Directive.concernsListeners($0) })
    if let session = relisten.session {
      engine.unblock(session) { $0.error(Self.relistenError(relisten.changed).description) }
    }
    afterEvent()
  }

  /// Orders of the engine to the driver, in sequence with all others.
  package func order(_ effect: NodeEffect) { effects.append(effect) }

  private static func relistenError(_ changed: [String]) -> ConfigurationSetError {
    for name in ["port", "tls-port"] where changed.contains(name) {
      return .failed(name, "Unable to listen on this port. Check server logs.")
    }
    if changed.contains("bind") { return .failed("bind", "Failed to bind to specified addresses.") }
    let name = changed.first(where: Directive.concernsTLS) ?? "tls-cert-file"
    return .failed(name, "Unable to update TLS configuration. Check server logs.")
  }

  package func setListeningPorts(_ ports: ListeningPorts) {
    process.ports = ports
    upstream.configuration = replicaConfiguration
  }
}

extension ProtectedAction {
  init(_ permitted: PermittedClients) {
    switch permitted {
    case .no: self = .no
    case .yes: self = .yes
    case .local: self = .local
    }
  }
}

extension EvictionPolicy {
  init(_ policy: MaxmemoryPolicy) {
    switch policy {
    case .noeviction: self.init()
    case .allkeysLRU: self.init(.recency)
    case .allkeysLFU: self.init(.frequency)
    case .allkeysRandom: self.init(.random)
    case .volatileLRU: self.init(.recency, onlyExpiring: true)
    case .volatileLFU: self.init(.frequency, onlyExpiring: true)
    case .volatileRandom: self.init(.random, onlyExpiring: true)
    case .volatileTTL: self.init(.timeToLive, onlyExpiring: true)
    }
  }
}

extension KeyspaceNotifications {
  init?(_ classes: KeyspaceEventClasses) {
    self.init()
    keyspace = classes.contains(.keyspaceChannel)
    keyevent = classes.contains(.keyeventChannel)
    guard keyspace || keyevent else { return nil }
    let kinds: [(KeyspaceEventClasses, KeyEventKind)] = [
      (.generic, .generic), (.string, .string), (.list, .list), (.set, .set), (.hash, .hash), (.sortedSet, .sortedSet),
      (.expired, .expired), (.evicted, .evicted), (.stream, .stream), (.module, .module), (.newKey, .new), (.keyMiss, .miss),
    ]
    for (flag, kind) in kinds where classes.contains(flag) { insert(kind) }
  }
}

extension Configuration {
  var downstreamConfiguration: DownstreamConfiguration {
    var machine = DownstreamConfiguration()
    machine.disklessSync = replDisklessSync
    machine.disklessSyncDelayMilliseconds = Int64(replDisklessSyncDelay) * 1000
    machine.disklessSyncReplicasMax = replDisklessSyncMaxReplicas
    machine.concurrentFullSyncsMax = ternReplFullSyncsMax
    machine.compressesLinks = replCompression != .no
    machine.backlogBytes = Int64(replBacklogSize)
    // Any number of seconds is a valid setting, so the milliseconds and sums with them must not overflow.
    machine.backlogTTLMilliseconds = Int64(min(max(0, replBacklogTtl), Int.max / 4000)) * 1000
    machine.pingPeriodMilliseconds = Int64(replPingReplicaPeriod) * 1000
    machine.timeoutMilliseconds = Int64(replTimeout) * 1000
    machine.minReplicasToWrite = minReplicasToWrite
    machine.minReplicasMaxLagSeconds = Int64(minReplicasMaxLag)
    let limit = clientOutputBufferLimits.replica
    machine.lagHardBytesMax = Int64(clamping: limit.hardBytes)
    machine.lagSoftBytesMax = Int64(clamping: limit.softBytes)
    machine.lagSoftSeconds = Int64(limit.softSeconds)
    return machine
  }

  func upstreamConfiguration(port: Int) -> UpstreamConfiguration {
    var machine = UpstreamConfiguration()
    machine.masterUser = masteruser
    machine.masterAuth = masterauth
    machine.announcedPort = replicaAnnouncePort > 0 ? replicaAnnouncePort : port
    machine.announcedAddress = replicaAnnounceIP
    machine.understandsLZ4 = replCompression != .no
    machine.timeoutMilliseconds = Int64(replTimeout) * 1000
    return machine
  }
}
