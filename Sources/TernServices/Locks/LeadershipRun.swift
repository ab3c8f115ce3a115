internal import Synchronization
internal import Tern

/// One instance's part in a leading task. It looks at the lock from the program's pool, so a busy instance does not
/// take the task.
final class LeadershipRun: Sendable {
  /// This instance's latest attempt to lead.
  private struct Term {
    let owner: Bytes
    var suspicion: Suspicion
  }

  private let task: Leadership
  private let last: Mutex<Term?> = Mutex(nil)
  /// The token of the parked lock that the log has named.
  private let reported: Atomic<Int> = Atomic(0)
  private var services: Services { task.services }
  private var clock: TaskClock { task.services.clock }
  private var name: Bytes { task.name }

  init(_ task: Leadership) { self.task = task }

  func run() async {
    while !Task.isCancelled {
      let isAtHome: Bool = services.isLeadingNode
      do {
        // The cluster's leader goes first, as it has the data: it waits for the lock, and the others only check from
        // time to time.
        if !isAtHome { try await clock.sleep(for: min(task.lease, .seconds(2))) }
        if try await !step(isAtHome: isAtHome) { continue }
      } catch let error as TernError where error.code == .locked {
      } catch is CancellationError {
      } catch {
        services.warn("the task '\(name)' ended: \(error)", "leadership", name)
      }
      // A task that ends immediately must not restart in a tight loop.
      try? await clock.sleep(for: .seconds(1))
    }
  }

  /// Returns whether a pause must follow.
  private func step(isAtHome: Bool) async throws -> Bool {
    guard let record: LockRecord = try await services.holder(of: name) else {
      try await lead(Suspicion(), replacing: nil, trial: nil, isAtHome: isAtHome)
      return true
    }
    let suspicion = Suspicion(owner: record.owner)
    let lease: Duration = .milliseconds(record.lease)
    if suspicion.isParked {
      try await retry(suspicion, parkedAs: record.mark, isAtHome: isAtHome)
      return true
    }
    if record.owner == last.withLock({ $0?.owner }) {
      // No leader answered at the end of the last term. That was not a death.
      await endTerm()
      return true
    }
    if services.leases.isAbandoned(name, record.mark, lease: lease, at: clock.uptime) {
      if try await park(suspicion.afterDeath(renewals: record.beat, lease: lease), replacing: record.mark) {
        services.figures.locksAbandoned.add()
      }
    } else if isAtHome {
      try await services.waitForChange(of: name, record.mark, until: nil)
    }
    return false
  }

  private func retry(_ suspicion: Suspicion, parkedAs mark: LeaseMark, isAtHome: Bool) async throws {
    guard !suspicion.isStopped else { return report("is stopped, as the instances that ran it kept dying", mark) }
    guard let trial: HeldLock = try await services.beginTrial() else {
      return report("ran on an instance that died, and waits until the cluster can lose another", mark)
    }
    try await lead(suspicion, replacing: mark, trial: trial, isAtHome: isAtHome)
  }

  private func lead(_ suspicion: Suspicion, replacing mark: LeaseMark?, trial: HeldLock?, isAtHome: Bool) async throws {
    let request: TakeLock = request(suspicion, isParked: false, replacing: mark)
    last.withLock { $0 = Term(owner: request.owner, suspicion: suspicion) }
    let held: HeldLock
    do {
      guard case .taken(let taken) = try await services.attempt(request) else {
        await trial?.release()
        return
      }
      held = taken
    } catch {
      OwnThreads.start {
        await self.end(Term(owner: request.owner, suspicion: suspicion))
        await trial?.release()
      }
      throw error
    }
    if suspicion.isSuspect { alert("ran on an instance that died, and starts again here") }
    let helpers: [Task<Void, Never>] = [
      OwnThreads.start { if isAtHome { await self.followLeader(held) } },
      OwnThreads.start { if let trial { await self.supervise(held, trial: trial) } },
    ]
    try await held.run { [self] fence in
      defer { if !Task.isCancelled { clear() } }
      try await task.body(fence)
    } release: {
      for helper in helpers { helper.cancel() }
      await self.endTerm()
      for helper in helpers { await helper.value }
      return true
    }
  }

  /// Ends the term when this instance no longer leads the cluster.
  private func followLeader(_ held: HeldLock) async {
    while (try? await clock.sleep(for: .milliseconds(100))) != nil {
      guard services.isLeadingNode else { return held.cancelBody() }
    }
  }

  /// Ends a suspect's term if the cluster comes to need this instance.
  private func supervise(_ held: HeldLock, trial: HeldLock) async {
    let began: Duration = clock.uptime
    var trial: HeldLock? = trial
    var isInterrupted: Bool = false
    while (try? await clock.sleep(for: .seconds(1))) != nil {
      if clock.uptime - began >= Suspicion.trial { await trial.take()?.release() }
      if clock.uptime - began >= Suspicion.probation { return clear() }
      guard !isInterrupted, await services.expendability() == .needed else { continue }
      isInterrupted = true
      held.cancelBody()
    }
    await trial?.release()
  }

  private func clear() { last.withLock { $0?.suspicion = Suspicion() } }

  private func endTerm() async {
    if let term: Term = last.withLock({ $0 }) { await end(term) }
  }

  private func end(_ term: Term) async {
    if !term.suspicion.isSuspect {
      await services.release(name, owner: term.owner, lease: task.lease)
    } else if let record: LockRecord = try? await services.holder(of: name), record.owner == term.owner {
      _ = try? await park(term.suspicion, replacing: record.mark)
    }
  }

  /// Returns false if the lock has changed meanwhile.
  private func park(_ suspicion: Suspicion, replacing mark: LeaseMark) async throws -> Bool {
    guard try await services.run(request(suspicion, isParked: true, replacing: mark)).isYours else { return false }
    _ = try await services.store.keyspace.run(.command("PERSIST", LockKeys.held(name)))
    return true
  }

  private func request(_ suspicion: Suspicion, isParked: Bool, replacing mark: LeaseMark?) -> TakeLock {
    let owner: Bytes = suspicion.owner(Names.unique(), isParked: isParked)
    return TakeLock(lock: name, owner: owner, lease: Int(task.lease.wholeMilliseconds), abandoned: mark)
  }

  private func report(_ state: String, _ mark: LeaseMark) {
    guard reported.exchange(mark.token, ordering: .relaxed) != mark.token else { return }
    alert("\(state). To start it now, call its resume(), or delete the key '\(LockKeys.held(name))'")
  }

  /// Goes to the node's log if the services have none.
  private func alert(_ text: String) {
    let line: String = "the task '\(name)' \(text)"
    guard services.logger == nil else { return services.warn(line, "leadership", name) }
    (try? services.store)?.types?.warn([line])
  }
}
