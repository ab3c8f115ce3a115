internal import Synchronization

/// Lets the program's commands on one slot run one after the other in this process. Side by side, each would change the keys of the others,
/// and all but one would have to begin again.
final class SlotTurns: Sendable {
  /// Learns whether it has got the turn.
  private typealias Waiter = FirstOutcome<Bool>

  /// Those that wait, by slot. A slot is here while one has its turn.
  private let waiting: Mutex<[Int: [Waiter]]> = Mutex([:])

  /// Returns when it is the caller's turn. `end` must follow.
  ///
  /// - Throws: `CancellationError`; `unavailable` after `limit`
  nonisolated(nonsending) func begin(_ slot: Int, within limit: Duration, on clock: TaskClock = .system) async throws {
    let waiter = Waiter()
    let isFree: Bool = waiting.withLock { waiting in
      guard waiting[slot]?.append(waiter) == nil else { return false }
      waiting[slot] = []
      return true
    }
    guard !isFree else { return }
    let timer: TaskClock.Timer = clock.schedule(after: limit) { OwnThreads.shared.run { self.withdraw(waiter, from: slot) } }
    defer { timer.cancel() }
    let hasTurn: Bool = await withTaskCancellationHandler {
      await withCheckedContinuation { waiter.resume($0) }
    } onCancel: {
      withdraw(waiter, from: slot)
    }
    guard !hasTurn else { return }
    try Task.checkCancellation()
    throw TernError(.unavailable, "earlier calls of this process did not end in time, and nothing was applied")
  }

  private func withdraw(_ waiter: Waiter, from slot: Int) {
    waiting.withLock { waiting in waiting[slot]?.firstIndex { $0 === waiter }.flatMap { waiting[slot]?.remove(at: $0) } }?.finish(false)
  }

  func end(_ slot: Int) {
    let next: Waiter? = waiting.withLock { waiting in
      guard waiting[slot]?.isEmpty == false else {
        waiting[slot] = nil
        return nil
      }
      return waiting[slot]?.removeFirst()
    }
    next?.finish(true)
  }
}
