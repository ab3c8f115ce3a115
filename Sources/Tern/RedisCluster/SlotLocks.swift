internal import Synchronization
internal import TernSharding

/// Lets the program's commands on one slot run one after the other in this process. Side by side, each would change the
/// keys of the others, and all but one would have to begin again.
///
/// Tasks leave the program's pool before they wait here. A transaction is also correct without the slot's lock, so it
/// loses the lock if its task is late. All waiters are then woken, and queue again as they arrive.
///
/// A transaction that has to wait continues on a thread of Tern, still isolated to its actor. Its task is *late* if it
/// waits for that actor or for a thread for about 50 ms.
final class SlotLocks: Sendable {
  /// The outcome is false if it was withdrawn.
  private typealias Waiter = (holder: SlotLockHolder, wake: FirstOutcome<Bool>)

  private struct Lock {
    var holder: SlotLockHolder
    var waiting: [Waiter] = []
  }

  private struct State {
    /// The locks that calls currently hold, by slot.
    var locks: [Int: Lock] = [:]
    /// The slots whose next check is scheduled.
    var slotsWithCheck: Set<Int> = []

    mutating func take(_ slot: Int, for holder: SlotLockHolder) -> Bool {
      if locks[slot] == nil { locks[slot] = Lock(holder: holder) }
      return locks[slot]?.holder === holder
    }
  }

  private let state: Mutex<State> = Mutex(State())

  /// A task stays on an executor that it has chosen.
  static var isTaskInPool: Bool { withUnsafeCurrentTask { $0?.unownedTaskExecutor == nil } }

  /// Runs `body` outside the pool, while holding the slot's lock. The lock cannot be lost, even if the task is late.
  ///
  /// - Throws: also as `begin`
  func exclusively<Value: Sendable>(
    _ slot: Int, within limit: Duration = .longest, on clock: TaskClock = .system,
    _ body: @Sendable () async throws -> Value
  ) async throws -> Value {
    try await withTaskExecutorPreference(Self.isTaskInPool ? OwnThreads.lateCalls : nil) {
      let holder = SlotLockHolder()
      try await begin(slot, for: holder, within: limit, on: clock, checkedBy: nil)
      defer { end(slot, for: holder) }
      return try await body()
    }
  }

  /// Takes the slot's lock if it is free, and returns whether it was. If so, `end` must follow.
  func take(_ slot: Int, for holder: SlotLockHolder) -> Bool { state.withLock { $0.take(slot, for: holder) } }

  func isHeld(_ slot: Int, by holder: SlotLockHolder) -> Bool { state.withLock { $0.locks[slot]?.holder === holder } }

  /// Returns when the caller holds the slot's lock. `end` must follow.
  ///
  /// - Parameter client: its timers look for a late holder
  /// - Throws: `CancellationError`; `unavailable` after `limit`
  nonisolated(nonsending) func begin(
    _ slot: Int, for holder: SlotLockHolder, within limit: Duration, on clock: TaskClock = .system,
    checkedBy client: ServerClient?
  ) async throws {
    let deadline: ContinuousClock.Instant = clock.after(limit)
    repeat {
      let wake: FirstOutcome<Bool> = FirstOutcome()
      let isFree: Bool = state.withLock { state in
        if state.take(slot, for: holder) { return true }
        state.locks[slot]?.waiting.append((holder, wake))
        return false
      }
      guard !isFree else { return }
      if let client { scheduleCheck(slot, client) }
      let timer: TaskClock.Timer = clock.schedule(after: deadline - clock.now) {
        OwnThreads.shared.run { self.withdraw(wake, from: slot) }
      }
      defer { timer.cancel() }
      let isWoken: Bool = await withTaskCancellationHandler {
        await withCheckedContinuation { wake.resume($0) }
      } onCancel: {
        withdraw(wake, from: slot)
      }
      if isHeld(slot, by: holder) { return }
      try Task.checkCancellation()
      guard isWoken else { break }
    } while clock.now < deadline
    throw TernError(.unavailable, "earlier calls of this process did not end in time, and nothing was applied")
  }

  private func withdraw(_ wake: FirstOutcome<Bool>, from slot: Int) {
    state.withLock { state in state.locks[slot]?.waiting.removeAll { $0.wake === wake } }
    wake.finish(false)
  }

  private func scheduleCheck(_ slot: Int, _ client: ServerClient) {
    guard state.withLock({ $0.locks[slot]?.waiting.isEmpty == false && $0.slotsWithCheck.insert(slot).inserted }) else {
      return
    }
    client.schedule(inMilliseconds: SlotLockHolder.checkMilliseconds) { [self, weak client] in
      let ended: Lock? = state.withLock { state in
        state.slotsWithCheck.remove(slot)
        return state.locks[slot]?.holder.checkIsLate() == true ? state.locks.removeValue(forKey: slot) : nil
      }
      for waiter in ended?.waiting ?? [] { waiter.wake.finish(true) }
      if let client { scheduleCheck(slot, client) }
    }
  }

  /// Releases the slot's lock, and passes it to the next waiter. Does nothing if the holder has lost the lock.
  func end(_ slot: Int, for holder: SlotLockHolder) {
    let next: Waiter? = state.withLock { state in
      guard state.locks[slot]?.holder === holder, var lock: Lock = state.locks.removeValue(forKey: slot),
        !lock.waiting.isEmpty
      else {
        return nil
      }
      let next: Waiter = lock.waiting.removeFirst()
      lock.holder = next.holder
      state.locks[slot] = lock
      return next
    }
    next?.wake.finish(true)
  }
}
