package import Synchronization
package import TernEngine
internal import TernFormats
package import TernNode

/// One node with sockets, files and a clock: owns the `NodeCore` and its lock, passes events to it, and carries out its
/// effects.
///
/// Locking: the core is only used while `lock` is held, and no system call is made under it. Effects are carried out on
/// the main loop only, in their order, whichever thread caused them.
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
    package var commands: (own: [CommandSpec], modules: NodeModules) = (NodeCommands.all, NodeModules())
    /// The role letter in log lines, if it differs from the node's.
    package var fixedRole: LogLine.Role?
    package init(identity: NodeCore.Identity) { self.identity = identity }
  }

  /// The thread that is running a closure of the embedding program; 0 for none. No memory ordering is needed: a
  /// thread looks for its own number, and `NestedLocks` only for waiters, whose writes its own mutex has published.
  /// It comes first, so that it shares no cache line with the properties that parallel readers use.
  package let holder = Atomic<UInt>(0)
  let options: Options
  package var clock: HostClock { options.clock }
  /// The process is a server, and has no program that embeds the node.
  package var isDedicated: Bool { options.isServerProcess }
  package var modules: NodeModules { options.commands.modules }
  let fileSystem: any FileSystem
  /// Guarded by the lock.
  package let core: NodeCore
  /// The core's engine. Reference counting would take a fifth of the time of the shortest calls.
  let engine: Unmanaged<Engine>
  let lock: CoreLock
  /// The event loops for clients; at least one.
  let loops: [ClientLoop]
  /// That of the first loop. It also runs listeners, links, timers and effects.
  let mainLoop: Reactor
  let limits: ConnectionLimits
  let security: HostSecurity
  /// Set once, before the first connection.
  @exclusivity(unchecked) private(set) var persistence: PersistenceDriver?
  // These two refer back to the host. `init` creates them, before another thread can ask.
  package private(set) lazy var listeners: Listeners = Listeners(self)
  package private(set) lazy var effects: EffectRunner = EffectRunner(self)
  package let companions: Companions

  /// Whether the embedding program may use the data; read without the lock.
  package var isServing: Bool { @inline(__always) get { gate.isServing.load(ordering: .relaxed) } }
  package let gate: ProgramGate = ProgramGate()

  /// The main loop will carry out the effects soon. Guarded by the lock.
  @exclusivity(unchecked) var isDrainScheduled = false

  package init(configuration: Configuration, options: Options) {
    var configuration = configuration
    let warning = configuration.announceMember()
    self.options = options
    companions = Companions(limitsRepeatedLines: configuration.isMember || !options.isServerProcess)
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
      configuration: configuration, identity: options.identity, commands: options.commands.own,
      modules: options.commands.modules,
      random: SystemRandomNumberGenerator(), now: options.clock.wallMilliseconds(),
      monotonicNanoseconds: options.clock.monotonicReader)
    engine = .passUnretained(core.engine)
    core.process.environment = options.environment
    core.process.isDedicated = options.isServerProcess
    // For an INFO or a write before the first tick.
    core.process.memory = ProcessUsage.current().memory
    core.reviewMemoryLimits()
    core.engine.secret = SystemRandomNumberGenerator()
    limits = ConnectionLimits(configuration)
    fileSystem = PosixFileSystem(permissions: UInt32(configuration.filePermissions)) { BackgroundThread.run($0) }
    security = options.encryption.shared ?? HostSecurity(options.tls, isAlwaysNeeded: options.choosesTLSPort)
    core.engine.setTimeSliceReplyBytesMax(limits.replyBytesPerLockHold)
    for loop in loops {
      loop.reactor.execute { [self] in
        loop.reactor.afterReading = { [unowned self, unowned loop] in loop.batch.run(self, loop) }
      }
    }
    effects.installDebugHooks()
    listeners.admissions.busyService.install(self)
    LongReads.install(self)
    InvariantLog.install()
    if !options.isServerProcess, options.hasFiles { NestedLocks.add(self) }
    if let warning { log(.warning, warning) }
    if loops.count < wantedLoops {
      log(
        .warning,
        "Only \(loops.count) of \(wantedLoops) io-threads have started: the system has no more threads or open files")
    }
    guard options.hasFiles else { return }
    persistence = PersistenceDriver(
      withCore: { [unowned self] body in withCore(body) }, fileSystem: fileSystem,
      log: { [unowned self] in log($0, $1) },
      clock: clock)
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
      return effects.drain()
    }
    isDrainScheduled = true
    lock.unlock()
    mainLoop.execute { self.effects.drain() }
  }

  /// Passes a call of the program to the relay. The main loop sends all that have arrived by its next iteration
  /// together.
  package func relay(_ call: ProgramCall) {
    guard mainLoop.isCurrent || lock.reserve() else { return mainLoop.execute { self.relay(call) } }
    lock.lock()
    core.relay?.begin(call)
    if isDrainScheduled || !call.isUnderWay { lock.unlock() } else { leaveAndDrain() }
  }

  /// Like `leave`, after commands of clients. Their replies must follow their effects: a client that has its answer
  /// from CONFIG SET relies on the setting. So other loops wait here for the main loop. They need not wait for the
  /// stream to replicas, which most writes have.
  func leaveBeforeReplies(on loop: ClientLoop) {
    guard !loop.isMain, core.hasEffectsBesidesStreams else { return leave() }
    lock.unlock()
    mainLoop.executeAndWait { self.effects.drain() }
  }

  /// The part of the host that work on other threads needs. It keeps the host alive.
  var access: CoreAccess {
    CoreAccess({ [self] body in withCore(body) }, log: { [self] in log($0, $1) }, clock: clock, now: nil)
  }

  /// Before replies are sent, the writes that they acknowledge go to the append-only file.
  @inline(__always)
  package func writeLog(upTo offset: Int64) {
    if let persistence, persistence.owesLog(upTo: offset) { write(persistence, upTo: offset) }
  }

  /// Whether `writeLog` has something to do.
  package func owesLog(upTo offset: Int64) -> Bool { persistence?.owesLog(upTo: offset) ?? false }

  @inline(never)
  private func write(_ persistence: PersistenceDriver, upTo offset: Int64) {
    if mainLoop.isCurrent {
      effects.postponed { persistence.writeLog(upTo: offset) }
    } else {
      persistence.writeLog(upTo: offset)
    }
  }

  /// Runs `body` on the event loop's thread, soon.
  package func onMainLoop(_ body: @escaping @Sendable () -> Void) { mainLoop.execute(body) }

  package func onMainLoop(inMilliseconds delay: Int64, _ body: @escaping @Sendable () -> Void) {
    mainLoop.schedule(inMilliseconds: delay, body)
  }

  // MARK: logging

  var logRole: LogLine.Role { options.fixedRole ?? (limits.isReplica ? .replica : .primary) }

  /// Writes a notice whatever `loglevel` is, and does not pass it to the console's viewers.
  package func logPrivately(_ text: String) { options.log.log(.notice, logRole, text) }

  package func log(_ level: LogLevel, _ text: String) {
    guard level >= limits.logLevel else { return }
    let repeats: RepeatedLines? = limits.logLevel >= .notice ? companions.repeatedLines : nil
    let line: String? =
      if let repeats { repeats.admit(text, now: clock.monotonicNanoseconds() / 1_000_000) } else { text }
    guard let line else { return }
    options.log.log(level, logRole, line)
    companions.logFollower.log(level, line)
  }
}
