internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// The settings of the engine and of the machines, as the directives give them.
extension Configuration {
  func apply(to engine: Engine, memoryLimit: MemoryLimit, isReplica: Bool, offersQuorum: Bool) {
    var settings = engine.settings
    settings.secretDirectives = Directive.sensitiveNames
    // Entries store the lengths of keys and values in 32 bits.
    settings.bulkBytesMax = min(protoMaxBulkLen, Engine.valueBytesMax)
    settings.slowlogMicroseconds = Int64(slowlogLogSlowerThan)
    settings.slowlogLengthMax = slowlogMaxLen
    settings.largeRequests = .init(
      bytesMin: commandlogRequestLargerThan, lengthMax: commandlogLargeRequestMaxLen)
    settings.largeReplies = .init(bytesMin: commandlogReplyLargerThan, lengthMax: commandlogLargeReplyMaxLen)
    settings.idempotence = StreamIdempotence(seconds: streamIdmpDuration, messagesMax: streamIdmpMaxsize)
    settings.notifications = KeyspaceNotifications(notifyKeyspaceEvents)
    settings.debugCommand = ProtectedAction(enableDebugCommand)
    settings.memory = memorySettings(limit: memoryLimit, isReplica: isReplica)
    settings.trackingKeysMax = trackingTableMaxKeys
    settings.latencyPercentiles = latencyTrackingInfoPercentiles.values
    settings.encodingLimits = encodingLimits
    settings.flushesLazily = lazyfreeLazyUserFlush
    settings.deletesLazily = lazyfreeLazyUserDel
    settings.expiresLazily = lazyfreeLazyExpire
    settings.offersQuorum = offersQuorum
    engine.settings = settings
    applyScriptSettings(to: engine)
    applyUserSettings(to: engine)
    engine.setNotifies(settings.notifications != nil)
    engine.setTracksLatency(latencyTracking)
    engine.latency.thresholdMilliseconds = Int64(latencyMonitorThreshold)
    engine.commandLogs.slow.trim(to: settings.slowlogLengthMax)
    engine.commandLogs.largeRequests.trim(to: settings.largeRequests.lengthMax)
    engine.commandLogs.largeReplies.trim(to: settings.largeReplies.lengthMax)
  }

  private func applyScriptSettings(to engine: Engine) {
    var settings = engine.scripting.settings
    settings.busyMilliseconds = busyReplyThreshold
    settings.millisecondsMax = ternScriptTimeLimit > 0 ? ternScriptTimeLimit : nil
    settings.blockingMillisecondsMax =
      hasFellowMembers && ternScriptTimeLimit == 0 ? clusterScriptMillisecondsMax : nil
    settings.bytesMax = ternScriptMemoryLimit
    settings.undoesOnError = ternScriptUndoOnError
    engine.scripting.settings = settings
  }

  /// Settings for all users.
  private func applyUserSettings(to engine: Engine) {
    engine.access.allowsNewUsersAllChannels = aclPubsubDefault == .allchannels
    engine.access.log.lengthMax = acllogMaxLen
    guard !engine.access.group.isOfMemberSentinel else { return }
    engine.access.group.memberUser = masteruser ?? AccessControl.defaultName
    engine.access.group.hasOwnSentinels = !ternCluster.isEmpty
  }

  /// The memory limits. They depend on the role, since a replica leaves eviction to its primary.
  func memorySettings(limit: MemoryLimit, isReplica: Bool) -> MemorySettings {
    var memory = MemorySettings()
    memory.bytesMax = limit.bytes
    memory.isDerived = limit.isDerived
    memory.refusal = limit.refusal
    memory.policy = EvictionPolicy(maxmemoryPolicy)
    memory.samples = maxmemorySamples
    memory.tenacity = maxmemoryEvictionTenacity
    memory.lfuLogFactor = lfuLogFactor
    memory.lfuDecayMinutes = lfuDecayTime
    memory.evictsLazily = lazyfreeLazyEviction
    memory.isIgnored = isReplica && (replicaIgnoreMaxmemory || limit.isDerived || ternDurability == .quorum)
    memory.clientsBytesMax = clientMemoryMax
    memory.backlogBytes = replBacklogSize
    return memory
  }

  var coordinatorSettings: CoordinatorSettings {
    var instance: Instance = Instance(port: announcedPort)
    (instance.group, instance.host, instance.zone) = (
      ternCluster, announcedHost, availabilityZone
    )
    instance.sentinelPort = cluster?.sentinelPort ?? 0
    (instance.size, instance.priority) = (membership.size, replicaPriority)
    instance.votes = membership.votes
    instance.keepsSeat = membership.keepsSeat
    instance.keepsData = keepsData
    instance.copiesMin = minReplicasMaxLag > 0 ? minReplicasToWrite + 1 : 1
    var settings: CoordinatorSettings = CoordinatorSettings(instance)
    settings.login = memberLogin
    settings.busyMax = Int64(busyMillisecondsMax)
    settings.electionTimeout = membership.electionTimeout > 0 ? Int64(electionTimeout) : nil
    settings.lease = Int64(ternLease)
    settings.linkTimeout = Int64(electionTimeout)
    settings.replaceAfter = Int64(membership.replaceAfter)
    return settings
  }

  /// `maxmemory-clients` in bytes, or 0 for no limit. A percentage refers to `maxmemory`.
  package var clientMemoryMax: Int {
    let stated: UInt64 = maxmemory ?? 0
    let percentage = stated.multipliedReportingOverflow(by: UInt64(maxmemoryClients.magnitude)).partialValue / 100
    let bytes = maxmemoryClients >= 0 ? maxmemoryClients : Int(clamping: percentage)
    // As in Redis: with a lower limit, no client could correct the setting.
    return bytes > 0 ? max(bytes, 128 << 10) : 0
  }

  var downstreamConfiguration: DownstreamConfiguration {
    var machine = DownstreamConfiguration()
    machine.disklessSync = replDisklessSync
    machine.sharesUsers = isMember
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
    machine.diskBacklogBytes = Int64(clamping: ternReplDiskBacklogSize)
    machine.lagSoftSeconds = Int64(limit.softSeconds)
    return machine
  }

  func upstreamConfiguration(port: Int) -> UpstreamConfiguration {
    var machine = UpstreamConfiguration()
    machine.masterUser = masteruser
    machine.masterAuth = linkPassword
    machine.announcedPort = replicaAnnouncePort > 0 ? replicaAnnouncePort : port
    machine.announcedAddress = replicaAnnounceIP
    machine.understandsLZ4 = replCompression != .no
    machine.timeoutMilliseconds = Int64(replTimeout) * 1000
    return machine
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
      (.expired, .expired), (.evicted, .evicted), (.stream, .stream), (.module, .module), (.newKey, .new),
      (.keyMiss, .miss),
    ]
    for (flag, kind) in kinds where classes.contains(flag) { insert(kind) }
  }
}
