internal import Synchronization
internal import Tern

/// Wakes one waiter before its time.
final class Bell: Sendable {
  private struct State {
    var isRung = false
    var waiter: CheckedContinuation<Void, Never>?
  }
  private let state = Mutex(State())

  func ring() {
    let waiter = state.withLock { state -> CheckedContinuation<Void, Never>? in
      defer { state.waiter = nil }
      if state.waiter == nil { state.isRung = true }
      return state.waiter
    }
    waiter?.resume()
  }

  /// Returns when the bell rings, if it has rung since the last call, or after `limit`.
  func wait(for limit: Duration, on clock: TaskClock) async {
    let timer: TaskClock.Timer = clock.schedule(after: limit) { self.ring() }
    await withCheckedContinuation { continuation in
      let isRung = state.withLock { state -> Bool in
        if !state.isRung { state.waiter = continuation }
        defer { state.isRung = false }
        return state.isRung
      }
      if isRung { continuation.resume() }
    }
    timer.cancel()
  }
}
