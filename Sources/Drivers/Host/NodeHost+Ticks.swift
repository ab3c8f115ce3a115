internal import TernNode

/// Calls the core ten times a second, and earlier if it has a deadline.
extension NodeHost {
  static let tickMilliseconds: Int64 = 100

  func scheduleTick(atLatest deadline: Int64) {
    guard !isStopping, deadline < tickDeadline else { return }
    tickTask?.cancel()
    tickDeadline = deadline
    let delay = max(0, deadline - clock.wallMilliseconds())
    // A wall clock that was set back must not delay the tick.
    tickTask = mainLoop.schedule(inMilliseconds: min(delay, NodeHost.tickMilliseconds)) { self.tick() }
  }

  private func measuredUsage(now: Int64) -> ProcessUsage {
    var usage = ProcessUsage.current()
    usage.cpu.eventLoop = measureLoops(now: now)
    return usage
  }

  private func tick() {
    tickDeadline = .max
    let now = clock.wallMilliseconds()
    // The same applies to the periodic work.
    let isPeriodic = now >= nextPeriodicTick || now < nextPeriodicTick - NodeHost.tickMilliseconds
    if isPeriodic { nextPeriodicTick = now + NodeHost.tickMilliseconds }
    let usage = isPeriodic ? measuredUsage(now: now) : nil
    let memoryLeft = isPeriodic && lock.withLock({ core.isReceivingSync }) ? ProcessUsage.memoryLeft() : nil
    let forwards = !leaderLinks.isEmpty
    let (next, isReplica, leader, patience) = withCore { core in
      if let usage {
        var cpu = usage.cpu
        cpu.eventLoop.keepReset(of: core.process.cpu.eventLoop)
        core.process.cpu = cpu
        core.process.memory = usage.memory
        core.process.idleMigrationConnections = idleMigrations.count
        core.tick(now: now)
        if let memoryLeft { core.memoryLeft(memoryLeft.bytes, of: memoryLeft.total, now: now) }
        for handler in tickHandlers.values { handler(core) }
      } else {
        core.meetDeadlines(now: now)
      }
      return (core.nextDeadline, core.isReplica, forwards ? core.leaderPlace : nil, core.configuration.watchdogPeriod)
    }
    if isPeriodic {
      options.restartWatchdog(patience)
      if options.encryption.shared == nil, security.isCheckDue(now: now) { renewCertificates() }
    }
    limits.isReplica = isReplica
    if let leader { leaderLinks.follow(leader) }
    persistence?.logAdvanced()
    // A deadline that was just handled but has not changed must not make the loop spin.
    scheduleTick(atLatest: min(nextPeriodicTick, max(next ?? .max, now + 1)))
  }
}
