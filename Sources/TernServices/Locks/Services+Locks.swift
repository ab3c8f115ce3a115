public import Tern

extension Services {
  /// Acquires the named lock, runs `body`, and releases the lock. No other task on any instance holds the lock
  /// meanwhile.
  ///
  /// The lock is renewed while `body` runs. If renewals fail for a whole `lease`, the task of `body` is cancelled, and
  /// other tasks can take the lock a quarter of a lease later. Likewise, the lock of a process that died becomes free
  /// after a lease and a quarter. Clock jumps have no effect. A task that waits for the lock writes nothing.
  ///
  /// Cancellation does not stop code that ignores it. If the lock was lost, this method throws `lockLost` whatever
  /// `body` returns. Use the ``Fence`` to reject late writes, such as those of a process that was suspended.
  ///
  /// Tern renews the lock and cancels the task on its own threads, so `body` may compute or block even while Swift's
  /// thread pool has no free thread. Once the pool has had no free thread for ten minutes, the program counts as stuck:
  /// the renewals stop, and the lock is lost one lease later. A longer computation should therefore call
  /// `await Task.yield()` now and then.
  ///
  /// - Parameters:
  ///   - name: identifies the lock; any bytes.
  ///   - lease: how long the lock outlives a process that died. It should be longer than a failover; at least 0.1 s.
  ///   - limit: how long to wait for the lock; by default forever.
  ///   - body: runs on the caller's actor, and may use its state. Mark it `@concurrent` to run it elsewhere.
  /// - Throws: errors of `body`; `locked` if other tasks held the lock for all of `limit`; `lockLost` if the lock was
  ///   lost before `body` ended; `unavailable` if no leader answered; `CancellationError` if the task was cancelled.
  public nonisolated(nonsending) func withLock<Value: Sendable>(
    _ name: some KeyspaceBytes, lease: Duration = .seconds(15), waiting limit: Duration? = nil,
    _ body: nonisolated(nonsending) (Fence) async throws -> Value
  ) async throws -> Value {
    let lock: Bytes = Bytes(name)
    return try await BorrowedBody.lend(body, on: #isolation) { body in try await whileLocked(lock, lease, limit, body) }
  }

  @concurrent
  private func whileLocked<Value: Sendable>(
    _ lock: Bytes, _ lease: Duration, _ limit: Duration?, _ body: @escaping @Sendable (Fence) async throws -> Value
  ) async throws -> Value {
    let held: HeldLock = try await take(lock, lease.clampedAsLease, limit)
    return try await held.run(body) { await release(lock, owner: held.owner, lease: held.lease) }
  }

  /// Repeats a request that a broken connection or a mirror's return has cut off. Otherwise others would wait for the
  /// end of the lease.
  ///
  /// - Returns: false if it is certain that the owner did not have the lock
  @discardableResult
  func release(_ lock: Bytes, owner: Bytes, lease: Duration) async -> Bool {
    let end: Duration = clock.uptime + lease
    for attempt in 0..<3 {
      do {
        return try await run(FreeLock(lock: lock, owner: owner)) || attempt > 0
      } catch {
        guard (error as? TernError)?.isOutcomeUnknown == true, clock.uptime < end else { break }
      }
    }
    return true
  }

  /// Admits code that is suspected of crashing its process: one suspect at a time in the cluster, until the returned
  /// lock is released. A suspect job keeps its permit until it ends, which may take hours. Once that job has survived
  /// two trial periods, a second lock admits the next suspect.
  ///
  /// - Returns: nil while the cluster needs this instance
  /// - Throws: `locked` during the trial of another suspect
  func beginTrial() async throws -> HeldLock? {
    guard await expendability() != .needed else { return nil }
    let held: HeldLock
    do {
      held = try await take(SuspectPermit.lock, .seconds(10), .zero)
    } catch let error as TernError where error.code == .locked {
      guard let permit: LockRecord = try await holder(of: SuspectPermit.lock) else { throw error }
      let interval: Duration = Duration.milliseconds(permit.lease).clampedAsLease / HeldLock.renewalsPerLease
      guard Double(permit.beat) >= Suspicion.trial * 2 / interval else { throw error }
      held = try await take(SuspectPermit.secondLock, .seconds(10), .zero)
    }
    if await expendability() != .needed { return held }
    await held.release()
    return nil
  }

  /// The committed state of a lock. A mark that a failover can undo might return later, and would then seem older than
  /// it is.
  func holder(of lock: Bytes) async throws -> LockRecord? {
    let key: Bytes = LockKeys.held(lock)
    if ShortcutPlants.has(.lockTrustsOwnData) { return try await store.string(at: key).flatMap { LockRecord($0) } }
    return try await store.keyspace.get(key, as: Bytes.self).flatMap { LockRecord($0) }
  }

  /// Runs the request for a lock, for a caller that sends another command along.
  typealias LockSender = @Sendable (TakeLock) async throws -> LockState

  enum LockAttempt: Sendable {
    case taken(HeldLock)
    case refused(LockState)
  }

  /// Runs on Tern's own threads, so that the renewals begin even if the pool has become busy meanwhile.
  func attempt(_ request: TakeLock, by sender: LockSender? = nil) async throws -> LockAttempt {
    let send: LockSender = sender ?? { try await self.run($0) }
    return try await withTaskExecutorPreference(OwnThreads.shared) {
      var began: Duration = clock.uptime
      var state: LockState = try await send(request)
      // A failover has used up much of the lease. Asking again renews it.
      let now: Duration = clock.uptime
      if state.isYours, now - began > .milliseconds(request.lease / 2),
        let renewed: LockState = try? await send(request)
      {
        began = now
        state = renewed
      }
      guard state.isYours else { return .refused(state) }
      leases.forget(request.lock)
      figures.locksTaken.add()
      return .taken(HeldLock(request, token: state.mark.token, began: began, self))
    }
  }

  /// Only reads while another holds the lock, since even a refused command can leave a receipt in the log.
  private func attemptUnlessHeld(_ request: TakeLock, by sender: LockSender?) async throws -> LockAttempt {
    guard request.abandoned == nil, try await store.hasLocally(LockKeys.held(request.lock)),
      let record: LockRecord = try await holder(of: request.lock), record.owner != request.owner
    else { return try await attempt(request, by: sender) }
    return .refused(LockState(isYours: false, mark: record.mark, lease: record.lease))
  }

  /// Waits in the program's pool, so that a task that cannot run does not ask for the lock.
  ///
  /// - Throws: `locked`.
  func take(_ lock: Bytes, _ lease: Duration, _ limit: Duration?, by sender: LockSender? = nil) async throws -> HeldLock
  {
    var request = TakeLock(lock: lock, owner: Names.unique(), lease: Int(lease.wholeMilliseconds))
    let end = limit.map { clock.uptime + $0 }
    var isUnknown = false
    do {
      while true {
        let state: LockState
        do {
          switch try await attemptUnlessHeld(request, by: sender) {
          case .taken(let held):
            if request.abandoned != nil { figures.locksAbandoned.add() }
            return held
          case .refused(let found): state = found
          }
        } catch let error as TernError where error.isOutcomeUnknown && !Task.isCancelled {
          // The same owner may ask again.
          isUnknown = true
          continue
        }
        let isAbandoned = leases.isAbandoned(lock, state.mark, lease: .milliseconds(state.lease), at: clock.uptime)
        request.abandoned = isAbandoned ? state.mark : nil
        if isAbandoned { continue }
        if let end, clock.uptime >= end { throw TernError(.locked, "another task holds the lock '\(lock)'") }
        try await waitForChange(of: lock, state.mark, until: end)
      }
    } catch {
      if isUnknown || error is CancellationError || Task.isCancelled {
        OwnThreads.start { [owner = request.owner] in await release(lock, owner: owner, lease: lease) }
      }
      throw error
    }
  }

  /// Waits until the lock changes, for at most a second. A node reads its own data for that.
  func waitForChange(of lock: Bytes, _ mark: LeaseMark, until end: Duration?) async throws {
    let key = LockKeys.held(lock)
    for pause in [2, 5, 10, 20, 40, 60, 80, 100, 120, 140, 160, 180] {
      let left = end.map { max(.zero, $0 - clock.uptime) } ?? .seconds(1)
      try await clock.sleep(for: min(.milliseconds(pause), left))
      if left <= .milliseconds(pause) { return }
      guard let text: Bytes = try? await store.withCurrent({ try await $0.string(at: key) }),
        LockRecord(text)?.mark == mark
      else { return }
    }
  }
}

extension Duration {
  var clampedAsLease: Duration { min(max(self, .milliseconds(100)), .seconds(3600)) }
}
