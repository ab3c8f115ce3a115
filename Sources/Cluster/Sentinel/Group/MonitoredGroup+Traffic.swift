import TernWire

/// Routine communication with an instance: connections, INFO, PING and hello messages.
extension MonitoredGroup {
  // MARK: connecting

  /// Opens missing connections, usually at most once per ping period.
  mutating func connect(_ ref: InstanceRef, _ context: inout SentinelContext) {
    let (id, needsSubscription, port) = with(ref) { ($0.link, $0.role != .sentinel, $0.address.port) }
    guard port != 0, let link = context.links[id], !context.simulatedFailures.isExiting else { return }
    let now = context.now
    let period = link.loss.retryPeriod(context.timing.pingPeriod, now: now)
    func isDue(_ latest: Int64?) -> Bool { latest.map { now - $0 >= period } ?? true }
    let opensCommands = link.commands == nil && isDue(link.lastCommandsAttempt)
    let opensSubscription = needsSubscription && link.subscription == nil && isDue(link.lastSubscriptionAttempt)
    guard opensCommands || opensSubscription else { return }
    if opensCommands { context.links[id]?.lastCommandsAttempt = now }
    if opensSubscription { context.links[id]?.lastSubscriptionAttempt = now }
    let address = self[ref].address
    // A name may have another address after its host has returned, so it is looked up for every connection.
    if IPLiteral.canonical(address.host) == nil { context.lookUp(address.host, isUrgent: true) }
    guard !address.ip.isEmpty else { return }
    if opensCommands { context.connect(id, to: address, .commands) }
    if opensSubscription { context.connect(id, to: address, .subscription) }
  }

  /// A connection to an instance is established.
  ///
  /// - Parameter localHost: this sentinel's address on the connection, as other hosts see it
  mutating func connected(
    _ connection: SentinelConnectionID, to ref: InstanceRef, localHost: String, _ context: inout SentinelContext
  ) {
    let (id, now) = (link(of: ref), context.now)
    let clientName = "sentinel-\(context.settings.myID.prefix(8))"
    context.links[id]?.loss.wasUsable = true
    context.links[id]?.loss.refusedSince = nil
    if context.links[id]?.commands?.id == connection {
      context.links[id]?.commands?.isEstablished = true
      context.links[id]?.commands?.localHost = localHost
      for arguments in authentication(ref, context) { send(arguments, to: ref, .unattended(what: "AUTH"), &context) }
      send(["CLIENT", "SETNAME", "\(clientName)-cmd"], to: ref, .unattended(what: "CLIENT SETNAME"), &context)
      if membership != nil || isGuarded, ref.isNode {
        let isSent = send(Self.unheldOrder, to: ref, .unattended(what: "CLIENT DURABILITY"), &context)
        context.links[id]?.commands?.isUnheld = isSent
      }
      sendPing(ref, &context)
      if !ref.isNode { send(["INFO", "sentinel"], to: ref, .kind, &context) }
    } else {
      context.links[id]?.subscription?.isEstablished = true
      context.links[id]?.lastSubscriptionActivity = now
      for arguments in authentication(ref, context) { context.emit(.send(connection, arguments)) }
      context.emit(.send(connection, encoded(["CLIENT", "SETNAME", "\(clientName)-pubsub"])))
      // A subscriber cannot send this later. It also tells a node that this sentinel can give it epochs.
      context.emit(.send(connection, encoded(Self.unheldOrder)))
      context.emit(.send(connection, encoded(["SUBSCRIBE", HelloMessage.channel])))
    }
  }

  /// Primaries and replicas use the primary's password. Sentinels use their own, which by default is that of this
  /// sentinel's port.
  ///
  /// A member's sentinel logs in as its node does. Another member's sentinel gets both logins, since one of an earlier
  /// version knows only the first, and a refused AUTH changes nothing.
  private func authentication(_ ref: InstanceRef, _ context: SentinelContext) -> [[[UInt8]]] {
    let shared = context.settings
    func login(_ user: [UInt8]?, _ password: [UInt8]?) -> [[UInt8]]? {
      password.map { (user.map { [$0] } ?? []) + [$0] }
    }
    let logins: [[[UInt8]]?] =
      if ref.isNode {
        [login(settings.authUser, settings.authPass) ?? shared.memberLogin]
      } else if shared.sentinelPass != nil {
        [login(shared.sentinelUser, shared.sentinelPass)]
      } else {
        [
          login(nil, shared.requirePass),
          shared.memberLogin == login(nil, shared.requirePass) ? nil : shared.memberLogin,
        ]
      }
    return logins.compactMap { $0.map { encoded(["AUTH"]) + $0 } }
  }

  // MARK: sending

  /// Encodes `words`, with the command's name on this group's instances.
  private func encoded(_ words: [String]) -> [[UInt8]] {
    guard let first = words.first else { return [] }
    return ([settings.renamed(first)] + words.dropFirst()).map { Array($0.utf8) }
  }

  /// Returns false if there is no connection.
  @discardableResult
  func send(_ words: [String], to ref: InstanceRef, _ purpose: PendingReply.Purpose, _ context: inout SentinelContext)
    -> Bool
  {
    send(encoded(words), to: ref, purpose, &context)
  }

  @discardableResult
  private func send(
    _ arguments: [[UInt8]], to ref: InstanceRef, _ purpose: PendingReply.Purpose, _ context: inout SentinelContext
  ) -> Bool {
    let (id, instance) = with(ref) { ($0.link, $0.id) }
    return context.send(arguments, on: id, PendingReply(purpose: purpose, group: name, instance: instance))
  }

  private func sendPing(_ ref: InstanceRef, _ context: inout SentinelContext) {
    let now = context.now
    guard send(["PING"], to: ref, .ping(sentAt: now), &context) else { return }
    let id = link(of: ref)
    context.links[id]?.lastPing = now
    if context.links[id]?.activePing == nil { context.links[id]?.activePing = now }
  }

  /// Publishes this sentinel's hello message about the group's primary through an instance.
  private func sendHello(_ ref: InstanceRef, _ context: inout SentinelContext) {
    guard let connection = context.links[link(of: ref)]?.commands, connection.isEstablished else { return }
    // On Redis's servers, any client can announce a false sentinel, which would then receive the password.
    if isGuarded || primary.info.isTern { Guardian.logIn(to: ref, of: self, &context) }
    let own = context.settings
    let address = currentAddress
    let hello = HelloMessage(
      host: own.announceIP ?? context.links.announcedHost(for: connection, group: name),
      port: own.announcePort > 0 ? own.announcePort : own.port,
      runID: own.myID,
      currentEpoch: context.currentEpoch, group: name, primaryHost: context.announced(address),
      primaryPort: address.port,
      configEpoch: configEpoch)
    send(["PUBLISH", HelloMessage.channel, hello.payload], to: ref, .hello, &context)
  }

  /// Announces a changed configuration immediately instead of at the next interval.
  mutating func announceSoon(_ context: SentinelContext) {
    for ref in refs { self[ref].lastHelloSent = context.now - context.timing.publishPeriod - 1 }
    touch()
  }

  // MARK: periodic requests

  /// Sends INFO, PING and hello messages that are due.
  mutating func sendPeriodic(_ ref: InstanceRef, _ context: inout SentinelContext) {
    guard let link = context.links[link(of: ref)], link.isUsable, let connection = link.commands,
      connection.pending.count < InstanceLink.pendingPeriodicMax * link.users.count
    else { return }
    let now = context.now
    let (isInfoDue, ping, isHelloDue) = with(ref) { instance in
      let isOld = instance.info.received.map { now - $0 > infoPeriod(ref, context) } ?? true
      return (
        ref.isNode && (isOld || instance.info.isWanted) && !link.awaitsInfo(of: instance.id), pingPeriod(context),
        now - instance.lastHelloSent > context.timing.publishPeriod && !link.awaitsHello(of: instance.id)
      )
    }
    if isInfoDue, send(["INFO"], to: ref, .info, &context) { self[ref].info.isWanted = false }
    if now - link.lastPong > ping, link.lastPing.map({ now - $0 > ping / 2 }) ?? true { sendPing(ref, &context) }
    // A primary that holds back writes would also hold back the hello message, and everything after it.
    if isHelloDue, !(ref == .primary && isPrimaryPaused) { sendHello(ref, &context) }
  }

  /// When a connection must be opened, or a periodic message is due.
  func nextTraffic(_ ref: InstanceRef, _ context: SentinelContext) -> Int64 {
    with(ref) { instance in
      guard let link = context.links[instance.link] else { return .max }
      var next = Earliest()
      if instance.address.port != 0, !instance.address.ip.isEmpty || context.settings.resolveHostnames {
        let period = link.loss.retryPeriod(context.timing.pingPeriod, now: context.now)
        if link.commands == nil { next.at(link.lastCommandsAttempt ?? context.now, period) }
        if ref.isNode, link.subscription == nil { next.at(link.lastSubscriptionAttempt ?? context.now, period) }
      }
      guard link.isUsable else { return next.time }
      if ref.isNode, let received = instance.info.received, !link.awaitsInfo(of: instance.id) {
        next.after(received, infoPeriod(ref, context))
      }
      let ping = pingPeriod(context)
      next.after(max(link.lastPong + ping, (link.lastPing ?? link.lastPong) + ping / 2), 0)
      if !link.awaitsHello(of: instance.id), !(ref == .primary && isPrimaryPaused) {
        next.after(instance.lastHelloSent, context.timing.publishPeriod)
      }
      return next.time
    }
  }

  private func infoPeriod(_ ref: InstanceRef, _ context: SentinelContext) -> Int64 {
    let isGroupUrgent = primary.isSubjectivelyDown || isObjectivelyDown || isFailoverInProgress
    let needsFrequentInfo = with(ref) { instance in
      let isUrgent = isGroupUrgent || instance.info.role != .replica || instance.replication.linkDownTime != 0
      // The leader of a quorum is known only from INFO.
      let isRoleUncertain = instance.quorum != nil || (instance.role == .primary && instance.info.role == .replica)
      return (instance.role == .replica && isUrgent) || isRoleUncertain
    }
    return needsFrequentInfo
      ? min(SentinelTiming.urgentInfoPeriod, context.timing.infoPeriod) : context.timing.infoPeriod
  }

  private func pingPeriod(_ context: SentinelContext) -> Int64 { min(settings.downAfter, context.timing.pingPeriod) }
}
