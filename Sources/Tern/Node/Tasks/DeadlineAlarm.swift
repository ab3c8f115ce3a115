internal import Synchronization
internal import TernDrivers

/// Wakes the owner of waiting calls at their earliest deadline. It needs neither the main loop nor the program's pool.
///
/// Most calls end long before their deadline, so they share one sleep and do not cancel it. Times are steady
/// milliseconds.
final class DeadlineAlarm: Sendable {
  /// The timer keeps the node alive, so it does not sleep for longer.
  private static let sleepMax: Int64 = 250

  private let clock: HostClock
  /// When it rings next; `.max` if it is not set.
  private let due: Atomic<Int64> = Atomic(.max)

  init(_ clock: HostClock) { self.clock = clock }

  private var now: Int64 { clock.monotonicNanoseconds() / 1_000_000 }

  /// Calls `ring` at this time or earlier, unless an earlier alarm is set. `ring` must set the alarm again for the
  /// calls that still wait.
  @inline(__always)
  func set(for deadline: Int64, _ ring: @escaping @Sendable () -> Void) {
    if deadline < due.load(ordering: .sequentiallyConsistent) { start(until: min(deadline, now + Self.sleepMax), ring) }
  }

  private func start(until time: Int64, _ ring: @escaping @Sendable () -> Void) {
    guard time < due.min(time, ordering: .sequentiallyConsistent).oldValue else { return }
    TaskClock(clock).schedule(after: .milliseconds(max(0, time - now))) { [self] in
      if due.compareExchange(expected: time, desired: .max, ordering: .sequentiallyConsistent).exchanged {
        OwnThreads.shared.run(ring)
      }
    }
  }
}
