public import Logging
public import ServiceLifecycle
internal import Synchronization
package import TernDrivers
internal import TernEngine
internal import TernNode
internal import TernTLS

/// A node in this process: a Redis-compatible keyspace that Swift code reads and writes directly. redis-cli, Redis
/// clients and Redis replicas reach it through its port.
///
/// ```swift
/// let node = try Node(configuration: .init(port: 6379))
/// try node.start()
/// try await node.keyspace.transaction { db in
///   try db.set("user:7", "Ada")
///   try db.increment("users")
/// }
/// let name = try await node.keyspace.get("user:7", as: String.self)
/// node.stop()
/// ```
///
/// ``keyspace`` has the data, on a single node as in a cluster. ``standalone()`` has synchronous calls for a node that
/// runs alone.
///
/// All methods may be called from any thread. Calling a method of the same node inside a closure throws
/// ``TernError/Code/reentrant``. Calling another node works. If two threads nest two nodes in opposite orders at the
/// same time, one of the calls throws that error instead of waiting forever.
public final class Node: Service, Sendable {
  private enum Phase { case idle, running, stopped }

  /// Other modules of this package use it as clients of the node, without a port.
  package let host: NodeHost
  package var clock: TaskClock { TaskClock(host.clock) }
  private let phase = Mutex(Phase.idle)
  let ending: NodeEnding
  package var stopNotice: StopNotice { ending.notice }
  private let log: ProgramLog
  let closures: SlowCallLog
  let commands: CommandRegistry
  package var types: TypeRegistry { commands.types }
  let ties: ClusterTies
  let waiters = Waiters()
  let healthProbe: ProbeAnswer<Health> = ProbeAnswer { Health(of: $0) }
  let successor: Successor = Successor()
  let reads: NodeReads
  /// Its profile belongs to `reads`.
  let callSites: CallSiteTable
  package let coder: any ValueCoder
  let leaderTimeout: Duration
  let metricsTask = Mutex<Task<Void, Never>?>(nil)
  private let functionLibraries: [[UInt8]]
  private let metrics: (interval: Duration?, label: String?)

  /// Creates a node, and checks its configuration. The node opens no port and loads no data until it is started.
  ///
  /// Without a `logger`, the node uses swift-log's default, `Logger(label: "tern")`.
  ///
  /// - Throws: ``TernError/Code/configuration`` for a setting that is not valid, ``TernError/Code/storage`` if the
  ///   directory cannot be made.
  public convenience init(configuration: Configuration = Configuration(), logger: Logger? = nil) throws(TernError) {
    try self.init(configuration: configuration, logger: logger, clock: .system)
  }

  package init(configuration: Configuration, logger given: Logger? = nil, clock: HostClock) throws(TernError) {
    let logger: Logger = given ?? ProgramLog.defaultLogger
    let modules: NodeModules = NodeModules(of: configuration.modules)
    let (settings, slips): (TernNode.Configuration, [SettingSlip]) = try configuration.reviewed(with: modules)
    ProgramLog.report(slips, to: logger)
    let ended = Ended()
    var options = NodeHost.Options(identity: ProcessIdentity.make(configurationFile: ""))
    options.environment = ConfigurationFiles.environment(product: "Tern", modules: modules)
    options.commands.modules = modules
    options.choosesPort = configuration.port == 0 && !configuration.servesTLS
    options.choosesTLSPort = configuration.port == 0 && configuration.servesTLS
    options.clock = clock
    options.tls = OpenSSLLibrary()
    log = ProgramLog(logger)
    options.log = log
    options.onShutdown = { _ in ended.finish() }
    closures = SlowCallLog(limit: configuration.longestClosure, slotCheck: configuration.slotCheck, logger: logger)
    coder = configuration.coder
    leaderTimeout = configuration.leaderTimeout
    functionLibraries = configuration.functionLibraries.map { Array($0.utf8) }
    metrics = (configuration.metricsInterval, configuration.metricsLabel)
    host = NodeHost(configuration: settings, options: options)
    host.companions.findStore = configuration.storeFinder
    host.effects.peers.finder = configuration.cluster?.discovery.finder
    ties = host.withCore { $0.currentTies() }
    ending = NodeEnding(host: host, ended: ended, waiters: waiters)
    commands = CommandRegistry(host: host, coder: coder, closures: closures)
    let profile = CallProfile(host, closures)
    callSites = profile.table
    reads = NodeReads(
      host, commands: commands, closures: closures, profile: profile, limit: configuration.leaderTimeout)
    let retained = Int64(max(0, configuration.changeLogBytes))
    closures.obstacles.setAnnouncer { [host] in host.soon { $0.announceObstacles() } }
    host.withCore { core in
      core.program.feeds.retainedBytes = retained
      core.program.types = types
      core.program.reads = reads.context
      ReplicatedOnceIDs.install(in: core)
      CatalogKeeper.install(in: core)
      core.program.obstacles = closures.obstacles
      _ = try? core.engine.register(CommitCommand.definition(for: commands))
    }
    _ = waiters.add { [commits = commands.commits] _ in commits.close() }
    _ = waiters.add { [questions = reads.questions] _ in questions.close() }
    successor.attach(to: self)
  }

  deinit {
    // A node that was never stopped would otherwise leave its threads and descriptors behind, and lose its last writes.
    stopMetrics()
    closures.stopMonitoring()
    guard case .running = phase.withLock({ $0 }), host.isServing else { return host.stopElsewhere() }
    host.elsewhere { [ending] in ending.stopAtOnce() }
  }

  // MARK: lifecycle

  /// Starts the node: opens the port, loads the data in the directory, and begins to follow the primary if there is
  /// one. Blocks until the data are loaded, and the collections that were already declared are indexed.
  ///
  /// - Throws: ``TernError/Code/addressUnavailable``, ``TernError/Code/storage``, or ``TernError/Code/configuration``
  ///   if the certificates, the users or ``Configuration/functionLibraries`` cannot be used, or if a declared type
  ///   would miss stored values (``SchemaChange``): the node is then stopped.
  ///   ``TernError/Code/notStartable`` if it was started or stopped before, as a node starts only once.
  ///   ``TernError/Code/notRunning`` if it was stopped while it was starting.
  public func start() throws(TernError) {
    let isFirst = phase.withLock { phase in
      guard case .idle = phase else { return false }
      phase = .running
      return true
    }
    guard isFirst else { throw Self.notStartable }
    if let problem = commands.problem {
      abandon()
      throw problem
    }
    // Do this before the port is open and the data are touched.
    try useLibraries { $0.check(hostLibraries: functionLibraries) }
    do throws(StartError) {
      try host.loadUsers()
    } catch {
      abandon()
      throw TernError(.configuration, error.description)
    }
    do throws(ListenError) {
      try host.start()
    } catch {
      abandon()
      throw TernError(listening: error)
    }
    do throws(StartError) {
      try host.load()
    } catch {
      abandon()
      throw TernError(.storage, error.description)
    }
    try useLibraries { $0.use(hostLibraries: functionLibraries) }
    try prepareTypes()
    // If it was stopped while it was loading, later writes would not be kept.
    let isStarted = phase.withLock { phase in
      guard case .running = phase else { return false }
      host.gate.setServing(true)
      return true
    }
    guard isStarted else { throw TernError(.notRunning, "the node was stopped while it was starting") }
    startMetrics(every: metrics.interval, label: metrics.label)
    startSyncSpans()
    log.follow(host)
    ProcessEnd.add(ending)
  }

  /// Builds the indexes, and compares the declared types with the data.
  private func prepareTypes() throws(TernError) {
    func step(_ core: NodeCore) -> Bool {
      let isComparing: Bool = core.program.catalog?.advance(in: core.engine) == true
      return core.engine.derived.build(steps: 1) || isComparing
    }
    // The lock is not fair.
    while isStarting, host.withCore(step) { HostThread.sleep(microseconds: 50) }
    guard isStarting, let conflict: String = host.withCore({ $0.program.catalog?.conflict }) else { return }
    abandon()
    throw TernError(.configuration, conflict)
  }

  /// `start` has not been called yet, or the data are still being loaded.
  var isStarting: Bool {
    guard !host.isServing else { return false }
    return phase.withLock { $0 != .stopped }
  }

  /// Returns when the node runs or never will. A `ServiceGroup` starts the node together with the services that call
  /// it.
  ///
  /// - Parameter deadline: by default after ``Configuration/leaderTimeout``
  /// - Throws: `CancellationError`; at the deadline `unavailable`, or `notRunning` if nobody has started the node.
  nonisolated(nonsending) func awaitStart(until deadline: ContinuousClock.Instant? = nil) async throws {
    guard isStarting else { return }
    let end: ContinuousClock.Instant = deadline ?? clock.after(leaderTimeout)
    var pause: Duration = .milliseconds(1)
    while isStarting {
      guard clock.now < end else {
        throw phase.withLock({ $0 == .idle }) ? Self.notRunning : TernError(.unavailable, "this node is still starting")
      }
      try await clock.sleep(for: min(pause, end - clock.now))
      pause = min(pause * 2, .milliseconds(50))
    }
  }

  /// Writes wait for the start in their queue, which would blame the leader if nobody has started the node.
  func explainTimeout(of call: CommitCall) {
    guard case .failed(let error as TernError) = call.outcome, error.code == .unavailable,
      phase.withLock({ $0 == .idle })
    else { return }
    commands.commits.state.locked { call.outcome = .failed(Self.notRunning) }
  }

  /// - Parameter step: returns an error for a library that cannot be used.
  private func useLibraries(_ step: (NodeCore) -> CommandError?) throws(TernError) {
    guard !functionLibraries.isEmpty, let error = host.withCore(step) else { return }
    abandon()
    throw TernError(.configuration, error.line)
  }

  private func abandon() {
    phase.withLock { phase in
      phase = .stopped
      host.gate.setServing(false)
    }
    waiters.endAll(in: host)
    ending.ended.finish()
    ending.close()
    commands.releaseProcedures()
  }

  /// Announces that the program is about to stop, so that the cluster is safe even if the process is killed before
  /// ``stop()``.
  ///
  /// The instance reports that it is not ready, and hands over its leadership and its vote. Its job workers and leading
  /// tasks begin to end. Reads and writes keep working until ``stop()``. The call returns at once, and cannot be
  /// undone.
  ///
  /// The setting `tern-keep-seat no` takes effect only if this method runs before ``stop()``. Until the stop, a node
  /// that persists only snapshots saves one every five seconds.
  ///
  /// ``run()`` calls this method on SIGTERM, as in a `ServiceGroup`. If another signal or a handler of your own ends
  /// the program, call it yourself before ``stop()``, but not inside a C signal handler.
  public func prepareToStop() {
    host.soon { [clock = host.clock] in $0.beginLeaving(now: clock.wallMilliseconds()) }
    ending.notice.give(since: clock.uptime)
  }

  /// Stops the node as SHUTDOWN does: gives replicas time to catch up (`shutdown-timeout`), saves according to the
  /// persistence settings, and closes everything. Blocks until that is done, and so does a second call. Inside a
  /// closure of the node it returns at once, and the node stops after the closure. Without ``prepareToStop()``, the
  /// cluster expects the node to restart with the same directory, even with `tern-keep-seat no`.
  ///
  /// The leader of a quorum first hands over its leadership. It prefers a successor about which the doctor has no
  /// finding.
  ///
  /// Writes that were already sent get their answer, or throw ``TernError/Code/outcomeUnknown`` if no leader gives it
  /// within four seconds. All other calls throw ``TernError/Code/notRunning``.
  public func stop() {
    guard !host.isInUse(by: HostThread.current) else {
      // Otherwise it would wait for itself.
      return host.elsewhere { [self] in stop() }
    }
    let before = phase.withLock { phase in
      defer { phase = .stopped }
      host.gate.setServing(false)
      return phase
    }
    // Do this first: clients are served while replicas catch up, and a waiter that has been cancelled must not take
    // what they push.
    waiters.endAll(in: host)
    stopMetrics()
    closures.stopMonitoring()
    switch before {
    case .idle: ending.ended.finish()
    case .running where !ending.ended.isFinished:
      commands.commits.drain()
      host.withoutLongScripts { $0.completeCatalog() }
      if !ending.notice.isGiven { host.withoutLongScripts { $0.keepSeat() } }
      ending.request(now: false)
    case .running, .stopped: break
    }
    ending.ended.wait()
    ending.close()
    commands.commits.abandon()
    commands.releaseProcedures()
  }

  private static let notStartable = TernError(.notStartable, "a node can be started only once; create a new one")

  /// Runs the node as a service: starts it, unless it is running already, and stops it when graceful shutdown is
  /// triggered, the task is cancelled, or a client sends SHUTDOWN.
  ///
  /// If the program catches SIGTERM with a `ServiceGroup` or a Dispatch source, that signal also calls
  /// ``prepareToStop()``. The node only listens: the program's handling of the signal stays as it is.
  ///
  /// On Linux, `/proc` must be mounted for the node to notice the signal.
  ///
  /// - Throws: the errors of ``start()``.
  public func run() async throws {
    let endObservation: () -> Void = StopNotice.observeTermination { [self] in prepareToStop() }
    defer { endObservation() }
    let before = phase.withLock { $0 }
    switch before {
    case .idle: try await host.onThread { [self] in try start() }
    case .running: break
    case .stopped: throw Self.notStartable
    }
    await withTaskCancellationHandler {
      await withGracefulShutdownHandler {
        await ending.ended.value
      } onGracefulShutdown: { [self] in
        host.elsewhere { [self] in
          prepareToStop()
          stop()
        }
      }
    } onCancel: { [self] in
      ending.isRequested.store(true, ordering: .relaxed)
      let request: @Sendable () -> Void = { [host] in host.requestShutdown(save: nil, now: true, force: true) }
      // The task may have been cancelled inside a closure of this node, under the lock.
      if host.isInUse(by: HostThread.current) { host.elsewhere(request) } else { request() }
    }
    try await host.onThread { [self] in stop() }
  }

  /// The port on which the node currently accepts Redis clients, or nil if it has no open port.
  public var port: Int? { host.listeners.boundPort }
}
