package import TernQuorum
package import TernWire

/// A sentinel without I/O: events in, actions out, time and randomness given.
///
/// Every method that takes `now` (milliseconds, of any clock that normally goes forward) is one event. Afterwards the
/// driver takes actions until none are left, performs them in order, and calls `tick` at `nextDeadline` at the latest:
///
/// ```
///   while true {
///     let batch = core.takeActions()
///     if batch.isEmpty { break }
///     perform(batch)             // if it ended with .persist: core.persisted(now:) or core.persistFailed(…)
///   }
/// ```
///
/// The work is done by the monitored groups, each a state machine of its own (`MonitoredGroup.run`). An event changes
/// the group that it belongs to; then that group does all that is due, and says when it wants to run again. What groups
/// share is in the context.
package struct SentinelCore: Sendable {
  package internal(set) var groups: [MonitoredGroup] = []
  var context: SentinelContext
  let isExecutable: @Sendable (String) -> Bool
  /// The configured groups, until `start`.
  private var initial: [SentinelConfiguration.Master]
  private var isStarted = false

  /// - Parameters:
  ///   - seed: the seed of all random choices, which should itself be random in a real process
  ///   - isExecutable: whether a path given to SENTINEL SET is a program that can be started
  package init(
    configuration: SentinelConfiguration, seed: UInt64,
    isExecutable: @escaping @Sendable (String) -> Bool = { _ in true }
  ) {
    self.isExecutable = isExecutable
    context = SentinelContext(configuration, seed: seed)
    initial = configuration.masters
  }

  package var plants: QuorumPlants {
    get { context.plants }
    set { context.plants = newValue }
  }

  /// The difference in milliseconds between the driver's clock and local time since 1970, for times in the log.
  package var localTimeOffset: Int64 {
    get { context.clock.localTimeOffset }
    set { context.clock.localTimeOffset = newValue }
  }

  /// When `tick` must be called at the latest, in the driver's time; nil if only events matter.
  package var nextDeadline: Int64? { context.clock.deadline }

  // MARK: events

  /// The first event. Announces the monitored groups, and begins to connect.
  package mutating func start(now: Int64) {
    guard !isStarted else { return tick(now: now) }
    begin(now)
    isStarted = true
    context.log(.notice, "Sentinel ID is \(context.settings.myID)")
    for master in initial { groups.append(MonitoredGroup(master, &context)) }
    initial = []
    for group in groups { group.event(.warning, "+monitor", .primary, " quorum \(group.settings.quorum)", &context) }
    finish()
  }

  package mutating func tick(now: Int64) {
    begin(now)
    finish()
  }

  /// The latest state from `.persist` is on disk.
  package mutating func persisted(now: Int64) {
    guard context.outbox.endPersist() else { return }
    begin(now)
    context.outbox.persisted()
    context.log(.notice, "Sentinel new configuration saved on disk")
    finish()
  }

  /// The latest state from `.persist` could not be written. Everything that depends on it is withdrawn: queued commands
  /// are dropped together with their connections, and clients get an error. Until a later attempt succeeds, this
  /// sentinel does not vote or promise anything.
  package mutating func persistFailed(reason: String, now: Int64) {
    guard context.outbox.endPersist() else { return }
    begin(now)
    context.log(.warning, "WARNING: Sentinel was not able to save the new configuration on disk!!!: \(reason)")
    withdraw(context.outbox.persistFailed(now: context.now))
    finish()
  }

  private mutating func withdraw(_ actions: [SentinelAction]) {
    var kept: [SentinelAction] = []
    for action in actions {
      switch action {
      case .send(let connection, _):
        if let link = context.links.owner(of: connection) {
          kept.append(.close(connection))
          forget(connection, of: link)
        }
      case .reply(let client, _):
        kept.append(.reply(client, .error(Array("ERR Failed to save config file. Check server logs.".utf8))))
      case .persist: break
      default: kept.append(action)
      }
    }
    context.outbox.restore(kept)
  }

  /// The next actions to perform. Empty if there are none, or while a `.persist` is unanswered.
  package mutating func takeActions() -> [SentinelAction] { context.outbox.takeActions() }

  // MARK: common steps of every event

  /// Advances and checks the clock. After a suspension or a clock change, every instance would seem to have timed out,
  /// and there would be a needless failover. So the sentinel enters TILT, in which it only listens for some time.
  mutating func begin(_ driverTime: Int64) {
    if isStarted, context.clock.absorbStepBack(to: driverTime) { tilt() }
    context.clock.advance(to: driverTime)
    if isStarted, context.clock.delay > context.timing.tiltTrigger { tilt() }
    if let since = context.tiltSince, context.now - since >= context.timing.tiltPeriod {
      context.tiltSince = nil
      context.event(.warning, "-tilt", "#tilt mode exited")
      touchAll()
    }
  }

  private mutating func tilt() {
    context.tiltSince = context.now
    context.event(.warning, "+tilt", "#tilt mode entered")
  }

  /// Lets the groups do all that is due, combines this event's actions with the state that they depend on, and sets the
  /// next deadline.
  mutating func finish() {
    touchGroups()
    for g in groups.indices where groups[g].nextRun <= context.now {
      groups[g].run(&context)
      context.settings.departures.removeDown(from: &groups[g], &context)
      // Groups share connections to other sentinels.
      touchGroups()
    }
    context.runScripts()
    if context.outbox.isPersistDue(now: context.now) { context.outbox.persist(directives(), now: context.now) }
    context.outbox.seal()
    var earliest = groups.map(\.nextRun).min() ?? .max
    if let since = context.tiltSince { earliest = min(earliest, since + context.timing.tiltPeriod) }
    if let retry = context.outbox.persistRetry { earliest = min(earliest, retry) }
    if let script = context.scripts.deadline(context.timing) { earliest = min(earliest, script) }
    context.clock.wake(at: earliest)
  }

  private mutating func touchGroups() {
    guard !context.touchedGroups.isEmpty else { return }
    for g in groups.indices where context.touchedGroups.contains(groups[g].name) { groups[g].touch() }
    context.touchedGroups = []
  }

  mutating func touchAll() { for g in groups.indices { groups[g].touch() } }

  // MARK: lookup

  /// The name of each monitored group, with the primary that `SENTINEL GET-MASTER-ADDR-BY-NAME` returns for it.
  package var primaries: [(group: String, address: ServerAddress)] {
    groups.map { ($0.name, primaryForClients(of: $0)) }
  }

  func primaryForClients(of group: MonitoredGroup) -> ServerAddress {
    let address: SentinelAddress = group.successorAddress(now: context.now) ?? group.currentAddress
    return ServerAddress(host: context.announced(address), port: address.port)
  }

  func groupIndex(_ name: String) -> Int? { groups.firstIndex { $0.name == name } }

  /// The first instance on a link. Its name appears in the log, and its group's renamed commands apply.
  func user(of id: LinkID) -> (group: Int, instance: InstanceRef)? {
    guard let name = context.links[id]?.users.first, let g = groupIndex(name), let ref = groups[g].ref(on: id) else {
      return nil
    }
    return (g, ref)
  }

  /// A connection has ended, so its expected replies will not arrive.
  mutating func forget(_ connection: SentinelConnectionID, of id: LinkID) {
    for reply in context.forget(connection, of: id) {
      if let g = groupIndex(reply.group) { groups[g].abandon([reply]) }
    }
  }
}
