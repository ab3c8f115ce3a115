internal import Synchronization
internal import TernEngine
package import TernNode

/// Calls the core ten times a second, and earlier if it has a deadline.
package final class Ticker: @unchecked Sendable {
  static let periodMilliseconds: Int64 = 100

  private unowned let host: NodeHost
  private let purger: PagePurger = PagePurger()
  private let trimmer: AllocatorTrimmer = AllocatorTrimmer()
  /// Monotonic nanoseconds; 0 before the first tick.
  private let tickedAt: Atomic<Int64> = Atomic(0)
  /// When clients were last answered beside a long script, which stops the ticks.
  private let servedAt: Atomic<Int64> = Atomic(.min / 2)
  // Used on the main loop.
  private(set) var isStopped: Bool = false
  private var timer: ReactorTimer?
  private var due: Int64 = .max
  /// When the periodic work is due. Before that, a tick only handles deadlines.
  private var nextPeriodicTick: Int64 = 0
  private var loopUsage: EventLoopUsage = EventLoopUsage()
  // Guarded by the node's lock.
  private var handlers: [Int: (NodeCore) -> Void] = [:]
  private var lastHandler: Int = 0

  init(_ host: NodeHost) { self.host = host }

  /// The milliseconds since the last tick has ended, on any thread and without the lock.
  package var silence: Int64 {
    let latest: Int64 = tickedAt.load(ordering: .relaxed)
    return latest == 0 ? 0 : (host.clock.monotonicNanoseconds() - latest) / 1_000_000
  }

  /// For liveness probes, on any thread and without the lock: the node has ticked or answered clients within five
  /// seconds.
  package var isAlive: Bool {
    min(silence, (host.clock.monotonicNanoseconds() - servedAt.load(ordering: .relaxed)) / 1_000_000) < 5000
  }

  func noteServiceBesideScript() { servedAt.store(host.clock.monotonicNanoseconds(), ordering: .relaxed) }

  /// Calls `body` under the lock now, and ten times a second until `removeHandler`. It must be quick, and call nothing
  /// of the host.
  package func addHandler(_ body: @escaping @Sendable (NodeCore) -> Void) -> Int {
    host.lock.withLock {
      lastHandler += 1
      handlers[lastHandler] = body
      body(host.core)
      return lastHandler
    }
  }

  package func removeHandler(_ id: Int) { host.soon { _ in self.handlers[id] = nil } }

  /// Called on any thread after a command that may have set a deadline without any effects.
  package func checkDeadline() {
    guard host.mainLoop.isCurrent else {
      return host.mainLoop.execute { [host] in host.effects.ticker.checkDeadline() }
    }
    if let deadline = host.lock.withLock({ host.core.nextDeadline }) { schedule(atLatest: deadline) }
  }

  func stop() {
    isStopped = true
    timer?.cancel()
  }

  func schedule(atLatest deadline: Int64) {
    guard !isStopped, deadline < due else { return }
    timer?.cancel()
    due = deadline
    let delay = max(0, deadline - host.clock.wallMilliseconds())
    // A wall clock that was set back must not delay the tick.
    timer = host.mainLoop.schedule(inMilliseconds: min(delay, Self.periodMilliseconds)) { [host] in
      host.effects.ticker.tick()
    }
  }

  private func measuredUsage(now: Int64) -> ProcessUsage {
    var usage = ProcessUsage.current()
    let totals: [Reactor.Totals] = host.loops.map { $0.measure() }
    loopUsage.note(
      passes: totals.reduce(0) { $0 &+ $1.passes }, busyNanoseconds: totals.reduce(0) { $0 &+ $1.busyNanoseconds },
      now: now)
    usage.cpu.eventLoop = loopUsage
    return usage
  }

  private func tick() {
    due = .max
    let now = host.clock.wallMilliseconds()
    // The same applies to the periodic work.
    let isPeriodic = now >= nextPeriodicTick || now < nextPeriodicTick - Self.periodMilliseconds
    if isPeriodic { nextPeriodicTick = now + Self.periodMilliseconds }
    let usage = isPeriodic ? measuredUsage(now: now) : nil
    let memoryLeft = isPeriodic && host.lock.withLock({ host.core.isReceivingSync }) ? Machine.memoryLeft() : nil
    let forwards = !host.effects.leaderLinks.isEmpty
    var hasIdlePages: Bool = false
    var hasLogged: Bool = false
    let (next, isReplica, leader, watchdogPeriod) = host.withCore { core in
      if let usage {
        var cpu = usage.cpu
        cpu.eventLoop.keepReset(of: core.process.cpu.eventLoop)
        core.process.cpu = cpu
        core.process.memory = usage.memory
        core.process.idleMigrationConnections = host.effects.idleMigrations.count
        core.tick(now: now)
        hasIdlePages = core.engine.compactor.hasIdlePages
        if let memoryLeft { core.memoryLeft(memoryLeft.bytes, of: memoryLeft.total, now: now) }
        for handler in handlers.values { handler(core) }
      } else {
        core.meetDeadlines(now: now)
      }
      hasLogged = core.hasAOFBytes
      return (core.nextDeadline, core.isReplica, forwards ? core.leaderAddress : nil, core.configuration.watchdogPeriod)
    }
    if isPeriodic {
      host.options.restartWatchdog(watchdogPeriod)
      if hasIdlePages { purger.start(host) }
      if let usage { trimmer.tick(usage.memory, host) }
      if host.options.encryption.shared == nil, host.security.isCheckDue(now: now) {
        host.listeners.renewCertificates()
      }
    }
    tickedAt.store(host.clock.monotonicNanoseconds(), ordering: .relaxed)
    host.limits.isReplica = isReplica
    if let leader { host.effects.leaderLinks.follow(leader, host) }
    // The periodic wake-up lets the AOF thread notice new settings, and plan the sync of what other threads have
    // written.
    if hasLogged || isPeriodic { host.persistence?.logAdvanced() }
    // A deadline that was just handled but has not changed must not make the loop spin.
    schedule(atLatest: min(nextPeriodicTick, max(next ?? .max, now + 1)))
  }
}
