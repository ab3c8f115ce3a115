internal import NIOCore
internal import NIOPosix
internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// The live feed: one look at the node a second for all viewers together. Without viewers it looks every ten seconds,
/// for the charts.
final class Feed: Sendable {
  /// Somebody who follows the feed. One who is too slow to take this many events is dropped.
  private struct Subscriber {
    /// One look can report 16 slow commands at once, next to the log lines of a failover.
    static let waitingMax = 64
    var events: AsyncStream<ByteBuffer>.Continuation
    /// Has not had the history yet.
    var isNew = true
    var mayReadLog: Bool
  }

  private struct State {
    var subscribers: [Int: Subscriber] = [:]
    var nextID = 0
    var hasStarted = false
    var isStopped = false
    var task: Task<Void, Never>?
    /// The time until the next look.
    var pause: Task<Void, Never>?
    var tickID: Int?
  }

  private let host: NodeHost
  private let tasks: ConsoleTasks
  private let viewersMax: Int
  private let state = Mutex(State())
  private let journal = Mutex(Journal())
  private let history = Mutex(History())
  let sources: FeedSources
  let ownAddress: String

  init(_ host: NodeHost, _ group: MultiThreadedEventLoopGroup, _ tasks: ConsoleTasks, _ settings: ConsoleSite.Settings)
  {
    self.tasks = tasks
    self.host = host
    viewersMax = settings.viewersMax
    ownAddress = host.shownAddress
    sources = FeedSources(host, group, queues: settings.jobQueues)
  }

  // MARK: life

  /// Does nothing if it has started before.
  func start() {
    let isFirst = state.withLock { state in
      defer { state.hasStarted = true }
      return !state.hasStarted && !state.isStopped
    }
    guard isFirst else { return }
    if !host.isSentinel { monitorRole() }
    host.companions.logFollower.follow { [weak self, clock = host.clock] level, text in
      guard level >= .notice else { return }
      self?.note(.init(time: clock.wallMilliseconds(), kind: .log, isWarning: level >= .warning, text: text))
    }
    let task: Task<Void, Never> = tasks.start { [self] in
      await withTaskGroup(of: Void.self) { tasks in
        tasks.addTask { await self.run() }
        tasks.addTask { await self.sources.listen { self.heard($0) } }
      }
    }
    state.withLock { $0.task = task }
  }

  func stop() {
    host.companions.logFollower.follow(nil)
    let (subscribers, task, tickID) = state.withLock { state in
      defer {
        state.subscribers = [:]
        state.isStopped = true
      }
      return (Array(state.subscribers.values), state.task, state.tickID)
    }
    if let tickID { host.effects.ticker.removeHandler(tickID) }
    for subscriber in subscribers {
      _ = subscriber.events.yield(Self.event("bye", [:]))
      subscriber.events.finish()
    }
    task?.cancel()
  }

  private func monitorRole() {
    let monitor = Mutex(RoleMonitor(own: ownAddress))
    let id = host.effects.ticker.addHandler { [weak self, clock = host.clock] core in
      // Under the node's lock. Nearly always nothing has changed.
      guard core.loading == nil else { return }
      let primary = core.primaryEndpoint.map { "\($0.host):\($0.port)" }
      let state = RoleMonitor.State(isReplica: core.isReplica, isConnected: core.isConnectedToPrimary, primary: primary)
      let now = clock.wallMilliseconds()
      let changes = monitor.withLock { $0.look(state, now: now) }
      if !changes.isEmpty { self?.note(changes, now: now) }
    }
    state.withLock { $0.tickID = id }
  }

  private func note(_ changes: [RoleMonitor.Change], now: Int64) {
    for change in changes {
      var kind = Journal.Event.Kind.role
      if case .failover(let from, let to, let milliseconds) = change {
        kind = .failover
        journal.withLock { $0.add(.init(time: now, from: from, to: to, milliseconds: milliseconds), group: "") }
      }
      let (text, isWarning) = change.event
      note(.init(time: now, kind: kind, isWarning: isWarning, text: text))
    }
  }

  private func heard(_ report: FeedSources.Report) {
    if let failover = report.failover { journal.withLock { $0.add(failover.event, group: failover.group) } }
    note(report.event)
  }

  /// From any thread.
  private func note(_ event: Journal.Event) {
    journal.withLock { $0.add(event) }
    send(Self.event("log", event.json)) { !$0.isNew && ($0.mayReadLog || event.kind != .log) }
  }

  // MARK: subscribers

  /// Nil if there are too many, or the node is stopping.
  func subscribe(mayReadLog: Bool) -> AsyncStream<ByteBuffer>? {
    // A program may have mounted the console without running it as a service.
    start()
    let (stream, continuation) = AsyncStream.makeStream(
      of: ByteBuffer.self, bufferingPolicy: .bufferingOldest(Subscriber.waitingMax))
    let id = state.withLock { state -> Int? in
      guard !state.isStopped, state.subscribers.count < viewersMax else { return nil }
      state.nextID += 1
      state.subscribers[state.nextID] = Subscriber(events: continuation, mayReadLog: mayReadLog)
      state.pause?.cancel()
      return state.nextID
    }
    guard let id else { return nil }
    continuation.onTermination = { [weak self] _ in self?.forget([id]) }
    return stream
  }

  private func forget(_ ids: [Int]) { state.withLock { state in for id in ids { state.subscribers[id] = nil } } }

  private func send(_ event: ByteBuffer, to isWanted: (Subscriber) -> Bool) {
    let subscribers = state.withLock { $0.subscribers.filter { isWanted($0.value) } }
    for (id, subscriber) in subscribers { send(event, to: id, subscriber) }
  }

  private func send(_ event: ByteBuffer, to id: Int, _ subscriber: Subscriber) {
    guard case .dropped = subscriber.events.yield(event) else { return }
    forget([id])
    subscriber.events.finish()
  }

  private static func event(_ name: String, _ data: JSON) -> ByteBuffer {
    var bytes = Array("event: \(name)\ndata: ".utf8)
    data.write(to: &bytes)
    bytes += "\n\n".utf8
    return ByteBuffer(bytes: bytes)
  }

  // MARK: looking

  private func run() async {
    var lastSlowID: Int64?
    while !Task.isCancelled {
      let began = ContinuousClock.now
      let hasViewers = state.withLock { !$0.subscribers.isEmpty }
      if let look = await sources.look(hasViewers: hasViewers) {
        history.withLock { $0.add(look.info, now: look.time) }
        noteSlow(look.slow, &lastSlowID)
        if hasViewers { publish(look) }
      }
      await pause(until: began + (hasViewers ? .seconds(1) : .milliseconds(History.stepMilliseconds)))
    }
  }

  /// Ends early when somebody subscribes.
  private func pause(until end: ContinuousClock.Instant) async {
    let sleep = Task { _ = try? await Task.sleep(until: end, clock: .continuous) }
    let isExpected = state.withLock { state in
      state.pause = sleep
      return state.subscribers.contains { $0.value.isNew }
    }
    if isExpected { sleep.cancel() }
    await withTaskCancellationHandler {
      await sleep.value
    } onCancel: {
      sleep.cancel()
    }
  }

  private func noteSlow(_ commands: [FeedSources.SlowCommand], _ lastID: inout Int64?) {
    let known = lastID ?? commands.map(\.id).max() ?? -1
    for command in commands.sorted(by: { $0.id < $1.id }) where command.id > known {
      note(
        .init(time: command.time * 1000, kind: .slow, text: "\(command.name) took \(command.microseconds / 1000) ms."))
    }
    lastID = max(known, commands.map(\.id).max() ?? -1)
  }

  private func publish(_ look: FeedSources.Look) {
    let journal = journal.withLock { $0 }
    let clusters = look.clusters.map { cluster in
      cluster.json(journal.failovers(of: cluster.name, isOwn: cluster.nodes.contains(where: \.isSelf)))
    }
    var members: [JSON.Member] = [
      .init(name: "time", value: .integer(look.time)), .init(name: "info", value: look.info.json),
      .init(name: "clusters", value: .array(clusters)),
      .init(name: "warnings", value: .array(look.warnings.map(\.json))),
    ]
    if let jobs = look.jobs { members.append(.init(name: "jobs", value: .array(jobs.map(\.json)))) }
    if let report = host.withCore({ $0.clusterReport }) {
      members.append(.init(name: "membership", value: report.json))
    }
    let common = Self.event("state", .object(members))
    let subscribers = state.withLock { state in
      let subscribers = state.subscribers
      for id in subscribers.keys { state.subscribers[id]?.isNew = false }
      return subscribers
    }
    for (id, subscriber) in subscribers {
      guard subscriber.isNew else {
        send(common, to: id, subscriber)
        continue
      }
      let events = journal.events.filter { subscriber.mayReadLog || $0.kind != .log }
      let first = [
        JSON.Member(name: "history", value: history.withLock { $0.json }),
        .init(name: "events", value: .array(events.map(\.json))),
      ]
      send(Self.event("state", .object(members + first)), to: id, subscriber)
    }
  }
}

extension ConsoleSite {
  /// `api/live`.
  func live(_ request: WebRequest) async throws(WebError) -> WebResponse {
    let viewer = try viewer(of: request)
    guard await feed.allows(viewer, "INFO") else { throw .forbidden("The user '\(viewer.name)' may not run INFO.") }
    guard let events = feed.subscribe(mayReadLog: await feed.allows(viewer, "CONFIG", "GET", "dir")) else {
      throw WebError(
        status: 503, text: "Too many pages follow this node, or it is stopping.", headers: [("Retry-After", "10")])
    }
    return WebResponse(events: events)
  }
}

extension Feed {
  /// Whether the viewer's rights include a command.
  fileprivate func allows(_ viewer: Viewer, _ command: String...) async -> Bool {
    let name: String
    switch viewer.user {
    case .server: return true
    case .newcomer: name = "default"
    case .user(let bytes, _): name = String(decoding: bytes, as: UTF8.self)
    }
    return await sources.ask([["ACL", "DRYRUN", name] + command])?.first?.text == "OK"
  }
}

extension NodeHost {
  /// The address by which others know this node, as far as the configuration tells.
  var shownAddress: String {
    withCore { core in
      let configuration = core.configuration
      let bound = configuration.bind.addresses.first.map { $0.hasPrefix("-") ? String($0.dropFirst()) : $0 }
      let isAny = bound == nil || ["*", "0.0.0.0", "::", "::*"].contains(bound)
      let host =
        configuration.replicaAnnounceIP ?? configuration.cluster?.own.host
        ?? (isAny ? "127.0.0.1" : bound ?? "127.0.0.1")
      return ServerAddress(host: host, port: core.process.ports.main).bracketed
    }
  }
}

extension InfoText {
  var json: JSON {
    .object(
      sections.map {
        .init(name: $0.name, value: .object($0.fields.map { .init(name: $0.name, value: .string($0.value)) }))
      })
  }
}
