import Foundation
import Synchronization

/// Calls that are due at random times, as a Poisson process that does not depend on the answers. If all tasks are busy,
/// a call is late, and that wait is part of its time. So a stall counts for every call that was due meanwhile: there is
/// no coordinated omission.
///
/// One thread wakes the idle tasks. A timer for each call would cost more than a local read, and so limit the rate.
final class Arrivals: Sendable {
  private struct State {
    var due: ContinuousClock.Instant = .now
    var random: Mix.Generator = Mix.Generator()
    var idleTasks: [CheckedContinuation<ContinuousClock.Instant, Never>] = []
    var hasThread: Bool = false

    mutating func take(rate: Double) -> ContinuousClock.Instant {
      defer { due += .seconds(-log(1 - Double.random(in: 0..<1, using: &random)) / rate) }
      return due
    }
  }

  /// At high rates, the calls of this period begin together, as requests do that one `epoll_wait` reports.
  private static let shortestSleep: Duration = .microseconds(200)

  private let rate: Double
  private let state: Mutex<State> = Mutex(State())

  init(rate: Double) { self.rate = rate }

  /// Waits until a call is due, and returns that instant. It does not wait for one from `end` on.
  func next(before end: ContinuousClock.Instant) async -> ContinuousClock.Instant {
    let overdue: ContinuousClock.Instant? = state.withLock { $0.due <= .now ? $0.take(rate: rate) : nil }
    if let overdue { return overdue }
    return await withCheckedContinuation { task in
      state.withLock { state in
        guard state.due < end else { return task.resume(returning: state.due) }
        state.idleTasks.append(task)
        if !state.hasThread { Thread.detachNewThread { self.wakeTasks(until: end) } }
        state.hasThread = true
      }
    }
  }

  private func wakeTasks(until end: ContinuousClock.Instant) {
    var woken: [(task: CheckedContinuation<ContinuousClock.Instant, Never>, due: ContinuousClock.Instant)] = []
    while true {
      let now: ContinuousClock.Instant = .now
      let (nextDue, isOver): (ContinuousClock.Instant, Bool) = state.withLock { state in
        while state.due <= now || state.due >= end, let task = state.idleTasks.popLast() {
          woken.append((task, state.take(rate: rate)))
        }
        return (state.due, state.due >= end && state.idleTasks.isEmpty)
      }
      for (task, due) in woken { task.resume(returning: due) }
      woken.removeAll(keepingCapacity: true)
      if isOver { return }
      let pause: Duration = max(nextDue, now + Self.shortestSleep) - .now
      if pause > .zero { usleep(UInt32(min(pause, .seconds(1)) / .microseconds(1))) }
    }
  }
}
