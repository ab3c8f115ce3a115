package import Synchronization
package import TernEngine
package import TernNode
package import TernPersistence

/// One node with sockets, files and a clock: owns the `NodeCore` and its lock, passes events to it, and carries out its effects.
///
/// Locking: the core is only used while `lock` is held, and no system call is made under it. Effects are carried out on the main loop only,
/// in their order, whichever thread caused them.
package final class NodeHost: @unchecked Sendable {
  package struct Options: Sendable {
    /// The process belongs to this node alone, so DEBUG SLEEP and DEBUG SEGFAULT may affect all of it.
    package var isServerProcess = false
    package var identity: NodeCore.Identity
    package var environment = ConfigurationEnvironment()
    package var log: any LogSink = SilentLog()
    package var clock: HostClock = .system
    /// Uses poll(2) even if the system has a better interface, to test what other systems use.
    package var usesPoll = false
    /// With port 0 the system chooses a port. For redis-server, 0 means none.
    package var choosesPort = false
    /// The same for `tls-port`.
    package var choosesTLSPort = false
    /// `SHUTDOWN` or a signal has finished its work. The process should end, or the host should be stopped.
    package var onShutdown: @Sendable (_ status: Int32) -> Void = { _ in }
    /// Like `onShutdown`, but the program should restart. Without `isClean`, its files are left as after a crash.
    package var onRestart: @Sendable (_ milliseconds: Int64, _ isClean: Bool) -> Void = { _, _ in }
    /// Called ten times a second with `watchdog-period`, and when the setting changes. 0 means no watchdog.
    package var restartWatchdog: @Sendable (_ milliseconds: Int) -> Void = { _ in }
    /// A sentinel has no data to load or save.
    package var hasFiles = true
    /// For encrypted connections. Without it, a configuration with TLS is refused.
    package var tls: (any TLSLibrary)? {
      get { encryption.library }
      set { encryption.library = newValue }
    }
    /// `shared` is for a member's sentinel: the certificates of its node, which loads and renews them.
    var encryption: (library: (any TLSLibrary)?, shared: HostSecurity?)
    package var commands: [CommandSpec] = NodeCommands.all
    /// The role letter in log lines, if it differs from the node's.
    package var fixedRole: LogLine.Role?
    package init(identity: NodeCore.Identity) { self.identity = identity }
  }

  let options: Options
  package var clock: HostClock { options.clock }
  let core: NodeCore
  /// The core's engine. Reference counting would take a fifth of the time of the shortest calls.
  let engine: Unmanaged<Engine>
  let lock: CoreLock
  /// The event loops for clients; at least one.
  let loops: [ClientLoop]
  /// That of the first loop. It also runs listeners, links, timers and effects.
  let mainLoop: Reactor
  let threads = ThreadPool(threadsMax: 4)
  package let fileSystem: any FileSystem
  let limits: ConnectionLimits
  package let logFollower = LogFollower()
  let security: HostSecurity

  /// Guards `listeners`, `hasBegun` and `hasStopped`.
  let listenLock = HostLock()
  /// Clients may come: they are served, or told that the data are being loaded.
  var hasBegun = false
  var hasStopped = false
  /// Held while the listening addresses change.
  let relistenLock = HostLock()
  var listeners: [ListeningSocket] = []
  /// The sentinel in this process. Guarded by `listenLock`.
  var cluster: ClusterMember?
  /// Guarded by `listenLock`.
  var backup: Backup?
  /// For backups that are not in a folder. Set it before `load`.
  package var findStore: StoreFinder = { _ in nil }
  package let mirror: MirrorDriver = MirrorDriver()

  /// The thread that is running a closure of the embedding program; 0 for none. Only that thread looks for its own number, so no memory
  /// ordering is needed.
  package let holder = Atomic<UInt>(0)
  /// Whether the embedding program may use the data; read without the lock.
  package let isServing = Atomic(false)

  // Guarded by the lock.
  /// The first one is running.
  var keySearches: [KeySearch] = []
  /// Scripts that wait for a thread, with the epochs in which they arrived, and the number of threads that run one.
  var waitingReads: [(read: LongRead, epoch: UInt64?)] = []
  var readThreads = 0
  private var isDrainScheduled = false
  /// Called under the lock at each tick, for tasks of the embedding program that need no effect.
  var tickHandlers: [Int: (NodeCore) -> Void] = [:]
  var nextTickHandler = 0

  // Used on the main loop.
  private var isDraining = false
  /// There are new effects.
  private var isDrainOwed = false
  var isStopping = false
  var tickTask: ReactorTimer?
  var tickDeadline = Int64.max
  /// When the periodic work is due. Before that, a tick only handles deadlines.
  var nextPeriodicTick: Int64 = 0
  /// Encrypted connections whose clients have no session yet.
  var handshakes = 0
  var refusedHandshakes = RefusedHandshakes()
  var primaryLink: PrimaryLink?
  /// Connections to the leader, for forwarded commands.
  let leaderLinks = LeaderLinks()
  package let peers: PeerLinks = PeerLinks()
  let idleMigrations = IdleMigrationConnections()
  /// The present full syncs, by group.
  var snapshotPieces: [Int: WeakSnapshotPieces] = [:]
  /// Set once, before the first connection.
  private(set) var persistence: PersistenceDriver?
  /// Stores promises one after the other. Created when it is first needed.
  let quorumStore = QuorumStore()
  /// A new client, while the main loop waits for the lock to open its session.
  var arriving: (client: ClientConnection, address: ConnectionAddress)?
  var loopUsage = EventLoopUsage()
  let busyService = BusyService()
  /// Answers commands that the command table leaves to the host. Set before the first connection, and called on the main loop.
  var onCommand: ((_ sessionID: Int64, _ arguments: [[UInt8]]) -> Void)?
  /// Called on the main loop. Set it before the start.
  var onUsersChanged: (() -> Void)?

  package convenience init(configuration: Configuration, options: Options) {
    self.init(configuration: configuration, options: options, fileSystem: PosixFileSystem(elsewhere: { BackgroundThread.run($0) }))
  }

  package init(configuration: Configuration, options: Options, fileSystem: any FileSystem) {
    var configuration = configuration
    let warning = configuration.announceMember()
    self.options = options
    self.fileSystem = fileSystem
    // The cores of a program that embeds a node are its own, and a sentinel has few clients.
    if options.isServerProcess, options.hasFiles, !configuration.givenDirectives.contains("io-threads") {
      configuration.ioThreads = ClientLoop.defaultCount(cores: ProcessorCount.current())
    }
    let wantedLoops: Int = configuration.ioThreads
    loops = ClientLoop.start(wantedLoops, usesPoll: options.usesPoll, clock: options.clock)
    configuration.ioThreads = loops.count
    mainLoop = loops[0].reactor
    lock = CoreLock(loops)
    core = NodeCore(
      configuration: configuration, identity: options.identity, commands: options.commands, random: SystemRandomNumberGenerator(),
      now: options.clock.wallMilliseconds(), monotonicNanoseconds: options.clock.monotonicReader)
    engine = .passUnretained(core.engine)
    core.process.environment = options.environment
    core.process.isDedicated = options.isServerProcess
    // For an INFO before the first tick.
    core.process.memory = ProcessUsage.current().memory
    core.engine.secret = SystemRandomNumberGenerator()
    limits = ConnectionLimits(configuration)
    security = options.encryption.shared ?? HostSecurity(options.tls, isAlwaysNeeded: options.choosesTLSPort)
    core.engine.setTurnReplyBytesMax(limits.turnReplyBytes)
    for loop in loops {
      loop.reactor.execute { [self] in loop.reactor.afterReading = { [unowned self, unowned loop] in loop.batch.run(self, loop) } }
    }
    installDebugHooks()
    installBusyService()
    installLongReads()
    if let warning { log(.warning, warning) }
    if loops.count < wantedLoops {
      log(.warning, "Only \(loops.count) of \(wantedLoops) io-threads have started: the system has no more threads or open files")
    }
    guard options.hasFiles else { return }
    persistence = PersistenceDriver(
      withCore: { [unowned self] body in withCore(body) }, fileSystem: fileSystem, log: { [unowned self] in log($0, $1) }, clock: clock)
  }

  // MARK: entering the lock

  /// Runs `body` under the lock, then carries out its effects.
  @inline(__always)
  package func withCore<R>(_ body: (NodeCore) throws -> R) rethrows -> R {
    lock.lock()
    let result: R
    do {
      result = try body(core)
    } catch {
      leave()
      throw error
    }
    leave()
    return result
  }

  /// Releases the lock, and carries out the effects: immediately on the main loop, otherwise soon.
  func leave() {
    if core.isQuiet || isDrainScheduled && !mainLoop.isCurrent { return lock.unlock() }
    leaveAndDrain()
  }

  @inline(never)
  private func leaveAndDrain() {
    if mainLoop.isCurrent {
      lock.unlock()
      return drain()
    }
    isDrainScheduled = true
    lock.unlock()
    mainLoop.execute { self.drain() }
  }

  /// Carries out all effects, and serves the sessions that have output, are to be closed or may continue. On the main loop only, which
  /// keeps the effects in order.
  func drain() {
    // An effect may cause others. The outermost call carries them out after the earlier ones.
    guard !isDraining else {
      isDrainOwed = true
      return
    }
    isDraining = true
    defer { isDraining = false }
    while true {
      lock.lock()
      isDrainScheduled = false
      let effects = core.takeEffects()
      let touched = core.engine.touched.isEmpty ? [] : core.engine.takeTouched().compactMap(\.connection)
      let killed = core.engine.killed.compactMap(\.connection)
      let cutsPrimary = core.engine.killed.contains { $0.gates.contains(.primaryLink) }
      core.engine.killed.removeAll(keepingCapacity: true)
      let resumed = core.engine.resumed.compactMap(\.connection)
      core.engine.resumed.removeAll(keepingCapacity: true)
      let deadline = core.nextDeadline
      let isReplica = core.isReplica
      let answered = core.answeredOffset
      lock.unlock()
      limits.isReplica = isReplica
      if let deadline { scheduleTick(atLatest: deadline) }
      if effects.isEmpty, touched.isEmpty, killed.isEmpty, resumed.isEmpty, !cutsPrimary { return }
      for effect in effects { obey(effect) }
      writeLog(upTo: answered)
      for client in touched { client.onLoop { $0.flushReplies() } }
      for client in killed { client.onLoop { $0.close() } }
      if cutsPrimary { primaryLink?.cut() }
      for client in resumed { client.onLoop { $0.resume() } }
    }
  }

  /// Before replies are sent, the writes that they acknowledge go to the append-only file.
  @inline(__always)
  func writeLog(upTo offset: Int64) {
    if let persistence, persistence.owesLog(upTo: offset) { write(persistence, offset) }
  }

  @inline(never)
  private func write(_ persistence: PersistenceDriver, _ offset: Int64) {
    guard mainLoop.isCurrent, !isDraining else { return persistence.writeLog(upTo: offset) }
    // New effects are carried out afterwards, as the log is being written on this thread.
    isDraining = true
    isDrainOwed = false
    persistence.writeLog(upTo: offset)
    isDraining = false
    if isDrainOwed { drain() }
  }

  /// Runs `body` on the event loop's thread, soon.
  package func onMainLoop(_ body: @escaping @Sendable () -> Void) { mainLoop.execute(body) }

  // MARK: logging

  var logRole: LogLine.Role { options.fixedRole ?? (limits.isReplica ? .replica : .primary) }

  package func log(_ level: LogLevel, _ text: String) {
    guard level >= limits.logLevel else { return }
    options.log.log(level, logRole, text)
    logFollower.log(level, text)
  }
}
