internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

// Connects awaited writes to a real node: its commit queue, its lock and its profile. A task must not block a thread of
// Swift's cooperative pool, so it reserves the node's lock if that is free, and otherwise suspends in the commit queue.

extension Node: CommitHost {
  package var checksSlots: Bool { closures.tracksKeys }
  package var newestSnapshot: RecordSnapshot? { reads.newest }

  package var commitDriver: any CommitDriver {
    get throws {
      if !isStarting { try check(HostThread.current) }
      return commands.commits
    }
  }

  package func meter(_ kind: CallKind, at site: CallSite) -> CallMeter? { callSites.meter(site, kind) }

  package nonisolated(nonsending) func perform(
    _ request: CommitRequest, of call: CommitCall, on driver: any CommitDriver
  ) async {
    await withForwardSpan(of: call, request) { await commands.commits.perform(request, of: call) }
    if !host.isServing { explainTimeout(of: call) }
  }

  package func withNode(of driver: any CommitDriver, at site: CallSite?, body: (CommitPump) throws -> CommitRequest?)
    throws
    -> CommitRequest?
  {
    guard !isStarting else { return .pause("this node is still starting") }
    let thread: UInt = HostThread.current
    try check(thread)
    guard commands.commits.reserveLock() else { return .lock }
    var request: CommitRequest?
    var lockHoldTime: Int64 = 0
    guard host.enterClosure(writes: false, thread: thread) else { throw Node.deadlock }
    defer {
      host.holder.store(0, ordering: .relaxed)
      if case .commit? = request, host.core.offersQuorum {
        // Do not send the log to the followers yet. The commit driver sends the writes of several closures together.
        host.exitCoreWithoutEffects()
      } else {
        host.exitCore()
      }
      if let site { closures.note(lockHoldTime, site) }
    }
    request = try closures.timed(&lockHoldTime) {
      try body(CommitPump(driver, core: host.core, time: host.clock.wallMilliseconds()))
    }
    return request
  }

  package func checkingSlots<Value>(at site: CallSite, body: (KeyTracker?) throws -> Value) throws -> Value {
    try closures.checkingSlots(of: .closure(site), body)
  }
}

extension Node {
  /// Suspends the task until the node's lock is free, reserves the lock, and runs `body`, which must take the lock
  /// once.
  ///
  /// - Throws: the errors of `body`; `unavailable` if the lock is still busy at the deadline `end`; `CancellationError`
  ///   if the task is cancelled while it waits.
  package nonisolated(nonsending) func whenUnlocked<Value>(
    until end: ContinuousClock.Instant? = nil, _ body: () throws -> Value
  )
    async throws -> Value
  {
    if isStarting { try await awaitStart(until: end) }
    var waiting: CommitCall?
    defer { if let waiting { commands.commits.end(waiting) } }
    while true {
      // Waiting is pointless if the node is not serving or this thread is already inside it. `body` then throws.
      let mayWait: Bool = host.isServing && !host.isInUse(by: HostThread.current)
      guard mayWait, !host.reserveLock() else { break }
      let call: CommitCall =
        try waiting
        ?? commands.commits.begin(
          CommitOptions(database: 0, limit: end.map { $0 - clock.now } ?? .longest, durability: nil))
      waiting = call
      await commands.commits.perform(.lock, of: call)
      do {
        if host.isServing { try call.check() }
      } catch let error as TernError where error.code == .unavailable {
        throw TernError(.unavailable, "this node was busy until the time limit, as with a long transaction or script")
      }
    }
    defer { host.endReservation() }
    return try body()
  }
}
