internal import Synchronization
public import Tern

extension Services {
  /// Runs `body` while no other task of any instance holds the lock.
  ///
  /// The lock is renewed while `body` runs. If that fails for a whole `lease`, the task of `body` is cancelled, and others can take the
  /// lock a quarter of a lease later. Clock jumps do not matter. ``Fence`` protects against late writes of a suspended process.
  ///
  /// - Parameters:
  ///   - name: any bytes.
  ///   - lease: how long the lock outlives a process that died. It should be longer than a failover; at least 0.1 s.
  ///   - limit: how long to wait for the lock; by default forever.
  ///   - body: runs on the caller's actor, and may use its state. Mark it `@concurrent` to run it elsewhere.
  /// - Throws: errors of `body`; `locked` if others held the lock for all of `limit`; `lockLost` if it
  ///   was lost before `body` ended; `unavailable` if no leader answered; `CancellationError`.
  public nonisolated(nonsending) func withLock<Value: Sendable>(
    _ name: some KeyspaceBytes, lease: Duration = .seconds(15), waiting limit: Duration? = nil,
    _ body: nonisolated(nonsending) (Fence) async throws -> Value
  ) async throws -> Value {
    let lock: Bytes = Bytes(name)
    return try await BorrowedBody.lend(body, on: #isolation) { body in try await whileLocked(lock, lease, limit, body) }
  }

  /// Runs outside the caller's actor, so that a busy actor delays neither the renewals nor the cancellation of `body`.
  @concurrent
  private func whileLocked<Value: Sendable>(
    _ lock: Bytes, _ lease: Duration, _ limit: Duration?, _ body: @escaping @Sendable (Fence) async throws -> Value
  ) async throws -> Value {
    let lease = min(max(lease, .milliseconds(100)), .seconds(3600))
    let held = try await take(lock, lease, limit)
    figures.locksTaken.add()
    let outcome = await hold(held, body)
    if case .failure(let error as TernError) = outcome, error.code == .lockLost { figures.locksLost.add() }
    // In a task of its own, which also works if this one was cancelled.
    await Task { [self] in await release(held.fence.lock, owner: held.owner, lease: lease) }.value
    return try outcome.get()
  }

  /// Repeats a request that a broken connection or a mirror's return has cut off. Otherwise others would wait for the end of the lease.
  private func release(_ lock: Bytes, owner: Bytes, lease: Duration) async {
    let end: Duration = clock.uptime + lease
    for _ in 0..<3 {
      do {
        _ = try await run(FreeLock(lock: lock, owner: owner))
        return
      } catch {
        guard (error as? TernError)?.isOutcomeUnknown == true, clock.uptime < end else { return }
      }
    }
  }

  /// - Throws: `locked`.
  private func take(_ lock: Bytes, _ lease: Duration, _ limit: Duration?) async throws -> HeldLock {
    var request = TakeLock(lock: lock, owner: Names.unique(), lease: Int(lease.wholeMilliseconds))
    let end = limit.map { clock.uptime + $0 }
    var isUnknown = false
    do {
      while true {
        let began = clock.uptime
        let state: LockState
        do {
          state = try await run(request)
        } catch let error as TernError where error.isOutcomeUnknown && !Task.isCancelled {
          // The same owner may ask again.
          isUnknown = true
          continue
        }
        if state.isYours {
          if request.abandoned != nil { figures.locksAbandoned.add() }
          leases.forget(lock)
          let fence = Fence(lock: lock, token: state.mark.token)
          return HeldLock(fence: fence, owner: request.owner, lease: lease, began: began, clock: clock)
        }
        let isAbandoned = leases.isAbandoned(lock, state.mark, lease: .milliseconds(state.lease), at: clock.uptime)
        request.abandoned = isAbandoned ? state.mark : nil
        if isAbandoned { continue }
        if let end, clock.uptime >= end { throw TernError(.locked, "another task holds the lock '\(lock)'") }
        try await wait(lock, state.mark, until: end)
      }
    } catch {
      if isUnknown || error is CancellationError || Task.isCancelled {
        let owner = request.owner
        Task { [self] in await release(lock, owner: owner, lease: lease) }
      }
      throw error
    }
  }

  /// Waits until the lock changes, for at most a second. A node reads its own data for that.
  private func wait(_ lock: Bytes, _ mark: LeaseMark, until end: Duration?) async throws {
    let key = LockKeys.held(lock)
    for pause in [2, 5, 10, 20, 40, 60, 80, 100, 120, 140, 160, 180] {
      let left = end.map { max(.zero, $0 - clock.uptime) } ?? .seconds(1)
      try await clock.sleep(for: min(.milliseconds(pause), left))
      if left <= .milliseconds(pause) { return }
      guard let text: Bytes = try? await store.withCurrent({ try await $0.string(at: key) }), LockRecord(text)?.mark == mark else { return }
    }
  }

  /// Runs `body`, renews the lock, and cancels `body` if that has not succeeded for a lease.
  private func hold<Value: Sendable>(
    _ held: HeldLock, _ body: @escaping @Sendable (Fence) async throws -> Value
  ) async -> Result<Value, any Error> {
    await withTaskGroup(of: HoldEvent<Value>.self) { group in
      group.addTask {
        do { return .ended(.success(try await body(held.fence))) } catch { return .ended(.failure(error)) }
      }
      group.addTask { await renew(held) ? .lost : .stopped }
      group.addTask { await held.runsOut() ? .lost : .stopped }
      var outcome: Result<Value, any Error>?
      for await event in group {
        switch event {
        case .ended(let result):
          if outcome == nil { outcome = result }
          group.cancelAll()
        case .lost:
          if outcome == nil {
            outcome = .failure(TernError(.lockLost, "the lock '\(held.fence.lock)' was lost, as it could not be renewed"))
            warn("a lock was lost while its task was running", "lock", held.fence.lock)
          }
          group.cancelAll()
        case .stopped: break
        }
      }
      return outcome ?? .failure(CancellationError())
    }
  }

  /// Returns true if the lock was lost, and false if the task was cancelled.
  private func renew(_ held: HeldLock) async -> Bool {
    var pause = held.lease / 5
    while true {
      guard (try? await clock.sleep(for: pause)) != nil else { return false }
      let began = clock.uptime
      let isKept = try? await run(KeepLock(lock: held.fence.lock, owner: held.owner), within: held.left)
      if Task.isCancelled { return false }
      // Without an answer, time is short.
      pause = held.lease / (isKept == nil ? 50 : 5)
      guard let isKept else { continue }
      guard isKept else { return true }
      held.renewed(at: began)
    }
  }
}

private enum HoldEvent<Value: Sendable>: Sendable {
  case ended(Result<Value, any Error>)
  case lost
  /// A task that watches the lock was cancelled.
  case stopped
}

/// A lock that this process holds.
private final class HeldLock: Sendable {
  let fence: Fence
  let owner: Bytes
  let lease: Duration
  private let clock: TaskClock
  private let deadline: Mutex<Duration>

  /// - Parameter began: when the request was sent that took the lock.
  init(fence: Fence, owner: Bytes, lease: Duration, began: Duration, clock: TaskClock) {
    self.clock = clock
    self.fence = fence
    self.owner = owner
    self.lease = lease
    deadline = Mutex(began + lease)
  }

  var left: Duration { max(.milliseconds(1), deadline.withLock { $0 } - clock.uptime) }
  func renewed(at began: Duration) { deadline.withLock { $0 = max($0, began + lease) } }

  /// Returns true when the lease has run out.
  func runsOut() async -> Bool {
    while true {
      let end = deadline.withLock { $0 }
      if clock.uptime >= end { return true }
      guard (try? await clock.sleep(for: end - clock.uptime)) != nil else { return false }
    }
  }
}
