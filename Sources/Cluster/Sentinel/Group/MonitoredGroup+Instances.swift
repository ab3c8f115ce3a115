import TernWire

/// Adds, removes and replaces the instances of a group.
extension MonitoredGroup {
  /// Creates a configured group, with the state of earlier runs.
  init(_ master: SentinelConfiguration.Master, _ context: inout SentinelContext) {
    self.init(
      name: master.name, address: context.address(host: master.host, port: master.port), settings: master.settings,
      &context)
    if primary.address.ip.isEmpty, !context.settings.resolveHostnames {
      context.log(
        .warning, "Master \(name) is at \(master.host), a host name that cannot be resolved with 'resolve-hostnames no'"
      )
    }
    configEpoch = master.configEpoch
    election.leaderEpoch = master.leaderEpoch
    membership = master.membership
    watch.record = master.record
    for known in master.knownReplicas { addReplica(context.address(host: known.host, port: known.port), &context) }
    for known in master.knownSentinels {
      addSentinel(context.address(host: known.host, port: known.port), runID: known.runID, &context)
    }
  }

  init(name: String, address: SentinelAddress, settings: GroupSettings, _ context: inout SentinelContext) {
    let primary = MonitoredInstance(
      id: InstanceID(rawValue: context.makeID()), role: .primary, name: name, address: address,
      link: context.makeLink(for: name),
      now: context.now)
    self.init(name: name, primary: primary, settings: settings)
  }

  /// The index of the new replica. nil if the address is already known or is the primary's, or if there are too many
  /// replicas.
  @discardableResult
  mutating func addReplica(_ address: SentinelAddress, _ context: inout SentinelContext) -> InstanceRef? {
    guard !primary.address.isSame(as: address), !replicas.contains(where: { $0.address.isSame(as: address) }),
      replicas.count < InfoReport.replicasMax
    else { return nil }
    let replica = MonitoredInstance(
      id: InstanceID(rawValue: context.makeID()), role: .replica, name: context.announcedWithPort(address),
      address: address,
      link: context.makeLink(for: name), now: context.now)
    replicas.append(replica)
    touch()
    return .replica(replicas.count - 1)
  }

  mutating func removeReplica(at address: SentinelAddress, _ context: inout SentinelContext) {
    guard failover == nil, let r = replicas.firstIndex(where: { $0.address.isSame(as: address) }) else { return }
    releaseLink(of: replicas[r], &context)
    replicas.remove(at: r)
  }

  /// The maximum number of sentinels. Elections would not work with more, so further announcements must be wrong.
  static let sentinelsMax = 512

  @discardableResult
  mutating func addSentinel(_ address: SentinelAddress, runID: String, _ context: inout SentinelContext) -> InstanceRef?
  {
    guard !sentinels.contains(where: { $0.runID == runID }), sentinels.count < Self.sentinelsMax else { return nil }
    // Groups with different passwords share no link. Otherwise one group could direct another's login to any address.
    let key = SharedLinkKey(runID: runID, password: settings.authPass)
    let link = context.links.share(sentinel: key, with: name) ?? context.makeLink(for: name, sentinel: key)
    var sentinel = MonitoredInstance(
      id: InstanceID(rawValue: context.makeID()), role: .sentinel, name: runID, address: address, link: link,
      now: context.now)
    sentinel.runID = runID
    sentinels.append(sentinel)
    touch()
    return .sentinel(sentinels.count - 1)
  }

  /// Returns false if the group has no such sentinel.
  mutating func removeSentinel(runID: String, _ context: inout SentinelContext) -> Bool {
    guard let s = sentinels.firstIndex(where: { $0.runID == runID }) else { return false }
    releaseLink(of: sentinels[s], &context)
    sentinels.remove(at: s)
    touch()
    return true
  }

  /// Closes the connections if no other group uses them.
  private mutating func releaseLink(of instance: MonitoredInstance, _ context: inout SentinelContext) {
    let id = instance.link
    guard var link = context.links[id] else { return }
    if let user = link.users.firstIndex(of: name) { link.users.remove(at: user) }
    context.links[id] = link
    guard link.users.isEmpty else { return }
    abandon(context.closeConnections(of: id))
    context.links[id] = nil
  }

  /// The group is no longer monitored.
  mutating func release(_ context: inout SentinelContext) { for ref in refs { releaseLink(of: self[ref], &context) } }

  /// Removes everything learned at run time: replicas, the failover, connections and, unless `keepsSentinels` is set,
  /// the sentinels.
  mutating func reset(keepsSentinels: Bool, _ context: inout SentinelContext) {
    for replica in replicas { releaseLink(of: replica, &context) }
    replicas = []
    if !keepsSentinels {
      for sentinel in sentinels { releaseLink(of: sentinel, &context) }
      sentinels = []
      membership = nil
    }
    let (old, now) = (primary, context.now)
    closeConnections(to: .primary, &context)
    context.links[old.link]?.forgetHistory(now: now)
    primary = MonitoredInstance(
      id: InstanceID(rawValue: context.makeID()), role: .primary, name: old.name, address: old.address, link: old.link,
      now: now)
    primary.info.text = old.info.text
    primary.down.since = old.down.since
    objectiveDown.isDown = false
    failover = nil
    election.reset()
    succession.resignation = nil
    refusal = nil
    touch()
  }

  /// The primary is now at `address`. The instance at the old address is monitored as a replica.
  mutating func switchPrimary(to address: SentinelAddress, _ context: inout SentinelContext) {
    let old = primary.address
    var addresses = replicas.map(\.address).filter { !$0.isSame(as: address) }
    if !old.isSame(as: address) { addresses.append(old) }
    reset(keepsSentinels: true, &context)
    primary.address = address
    primary.down.since = nil
    objectiveDown.since = nil
    election.switchedAt = context.now
    // The other sentinels' statements were about the old primary.
    for s in sentinels.indices { sentinels[s].opinion.saysPrimaryIsDown = false }
    for address in addresses {
      if let ref = addReplica(address, &context) { event(.notice, "+slave", ref, &context) }
    }
    election.deposed = replicas.first { $0.address.isSame(as: old) }?.id
    context.saveState()
  }

  func callReconfigurationScript(
    isLeader: Bool, from: SentinelAddress, to: SentinelAddress, _ context: inout SentinelContext
  ) {
    guard let script = settings.clientReconfigScript else { return }
    let role = isLeader ? "leader" : "observer"
    context.schedule(
      script, [name, role, "start", context.announced(from), "\(from.port)", context.announced(to), "\(to.port)"])
  }
}

/// Names and texts of events are those of redis-sentinel, as scripts parse them.
extension MonitoredGroup {
  /// `slave 127.0.0.1:6380 127.0.0.1 6380 @ mymaster 127.0.0.1 6379`
  func describe(_ ref: InstanceRef, _ context: SentinelContext) -> String {
    let instance = self[ref]
    let text = "\(instance.role.word) \(instance.name) \(context.announced(instance.address)) \(instance.address.port)"
    guard instance.role != .primary else { return text }
    return "\(text) @ \(primary.name) \(context.announced(primary.address)) \(primary.address.port)"
  }

  /// An event about an instance.
  func event(_ level: LogLevel, _ type: String, _ ref: InstanceRef, _ context: inout SentinelContext) {
    event(level, type, describe(ref, context), &context)
  }

  func event(_ level: LogLevel, _ type: String, _ ref: InstanceRef, _ suffix: String, _ context: inout SentinelContext)
  {
    event(level, type, describe(ref, context) + suffix, &context)
  }

  /// An event with its own text.
  func event(_ level: LogLevel, _ type: String, _ text: String, _ context: inout SentinelContext) {
    context.event(level, type, text, script: settings.notificationScript)
  }
}
