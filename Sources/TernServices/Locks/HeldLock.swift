internal import Synchronization
internal import Tern

/// A lock that this process holds. Tern's own threads renew it until `end`, and cancel its body if it is lost.
final class HeldLock: Sendable {
  static let renewalsPerLease: Int = 5

  private struct State {
    var isHeld: Bool = true
    /// A lease after the last successful request was sent.
    var deadline: Duration
    /// For the first renewal, and then for the deadline. Most locks end before they need a task.
    var timer: TaskClock.Timer?
    var renewals: Task<Void, Never>?
  }

  let fence: Fence
  let owner: Bytes
  let lease: Duration
  private let services: Services
  private let pool: PoolProbe
  private let state: Mutex<State>
  private let body: BodyCanceller = BodyCanceller()
  private var clock: TaskClock { services.clock }

  /// - Parameter began: when the request was sent
  init(_ request: TakeLock, token: Int, began: Duration, _ services: Services) {
    self.services = services
    fence = Fence(lock: request.lock, token: token)
    owner = request.owner
    lease = .milliseconds(request.lease)
    pool = PoolProbe(services.clock)
    state = Mutex(State(deadline: began + lease))
    state.withLock {
      $0.timer = clock.schedule(after: began + lease / Self.renewalsPerLease - clock.uptime) { self.beginRenewals() }
    }
  }

  /// Reads the clock, since the timer of a process that was suspended may not have fired yet.
  private var isValid: Bool { state.withLock { $0.isHeld && clock.uptime < $0.deadline } }
  private var timeLeft: Duration { state.withLock { $0.deadline } - clock.uptime }

  /// Runs `work` in a child task, and ends the renewals.
  ///
  /// - Parameter release: follows on Tern's own threads, also after a cancellation. Returns false if the lock was gone.
  /// - Throws: `lockLost`; errors of `work`
  func run<Value: Sendable>(
    _ work: @escaping @Sendable (Fence) async throws -> Value, release: @escaping @Sendable () async -> Bool
  ) async throws -> Value {
    try await withThrowingTaskGroup(of: Value.self) { group in
      group.addTask { [self] in
        var outcome: Result<Value, any Error>?
        body.attach()
        do { if isValid { outcome = .success(try await work(fence)) } } catch { outcome = .failure(error) }
        let wasValid: Bool = end()
        // After the deadline, another may have taken the lock although the body ended in time.
        let released: Task<Bool, Never> = OwnThreads.start { await release() || self.timeLeft <= .zero }
        body.detach()
        // The release of a lost lock may wait long for a quorum, and changes nothing for the caller.
        guard wasValid, let outcome, await released.value else {
          services.figures.locksLost.add()
          throw TernError(.lockLost, "the lock '\(fence.lock)' was lost before its task ended")
        }
        return try outcome.get()
      }
      guard let value: Value = try await group.next() else { throw CancellationError() }
      return value
    }
  }

  /// The lock stays held until the body ends.
  func cancelBody() { body.cancel() }

  /// Frees a lock that has no body. Works in a cancelled task.
  func release() async {
    _ = end()
    _ = await OwnThreads.start { [self] in await services.release(fence.lock, owner: owner, lease: lease) }.value
  }

  /// Returns whether the lock was held until now.
  private func end() -> Bool {
    if timeLeft <= .zero { lose() }
    return stop()
  }

  /// Returns false if the lock has already ended or is lost.
  private func stop() -> Bool {
    let former: State = state.withLock { state in
      defer { state = State(isHeld: false, deadline: state.deadline) }
      return state
    }
    former.timer?.cancel()
    former.renewals?.cancel()
    return former.isHeld
  }

  private func lose() {
    guard stop() else { return }
    cancelBody()
    let reason: String = pool.isStuck ? ", as Swift's thread pool has been stuck for \(PoolProbe.limit)" : ""
    OwnThreads.callProgram { [self] in
      services.warn("a lock was lost while its task was running\(reason)", "lock", fence.lock)
    }
  }

  private func beginRenewals() {
    state.withLock { if $0.isHeld { $0.renewals = OwnThreads.start { await self.renew() } } }
    monitorDeadline()
  }

  private func monitorDeadline() {
    let left: Duration = timeLeft
    guard left > .zero else { return lose() }
    state.withLock { if $0.isHeld { $0.timer = clock.schedule(after: left) { self.monitorDeadline() } } }
  }

  private func renew() async {
    while !Task.isCancelled {
      let began: Duration = clock.uptime
      let request = KeepLock(lock: fence.lock, owner: owner)
      let isKept: Bool? = pool.isStuck ? nil : try? await services.run(request, within: max(.milliseconds(1), timeLeft))
      if isKept == false { return lose() }
      if isKept == true { state.withLock { $0.deadline = began + lease } }
      // Without an answer, time is short.
      try? await clock.sleep(for: lease / (isKept == nil ? 50 : Self.renewalsPerLease))
    }
  }
}
