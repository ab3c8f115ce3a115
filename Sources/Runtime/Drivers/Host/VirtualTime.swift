internal import Synchronization

/// Time that passes only when `advance` is called, for tests of real nodes. All methods may be called from any thread.
package final class VirtualTime: Sendable {
  /// A call that is waiting for its time. Alarms for the same moment go off in the order in which they were set.
  package struct Alarm: Hashable, Comparable, Sendable {
    fileprivate let due: Int64
    fileprivate let number: UInt64
    package static func < (a: Alarm, b: Alarm) -> Bool { (a.due, a.number) < (b.due, b.number) }
  }

  private struct State {
    /// Far from 0, like the uptime of a machine.
    var nanoseconds: Int64 = 1_000_000_000_000
    var wallOffsetMilliseconds: Int64 = 1_800_000_000_000
    var alarms: [Alarm: @Sendable () -> Void] = [:]
    var alarmCount: UInt64 = 0
  }
  private let state: Mutex<State> = Mutex(State())

  package init() {}

  /// Monotonic.
  package var nanoseconds: Int64 { state.withLock { $0.nanoseconds } }
  package var wallMilliseconds: Int64 { state.withLock { $0.nanoseconds / 1_000_000 + $0.wallOffsetMilliseconds } }

  package var hasAlarms: Bool { state.withLock { !$0.alarms.isEmpty } }

  /// Calls `body` once, from `advance`, unless the alarm is cancelled first.
  package func setAlarm(atNanoseconds due: Int64, _ body: @escaping @Sendable () -> Void) -> Alarm {
    state.withLock { state in
      state.alarmCount += 1
      let alarm: Alarm = Alarm(due: due, number: state.alarmCount)
      state.alarms[alarm] = body
      return alarm
    }
  }

  package func cancel(_ alarm: Alarm) { _ = state.withLock { $0.alarms.removeValue(forKey: alarm) } }

  /// Moves to the time of the next alarm, if there is one, and sets off all that are due then.
  package func advance() {
    let bodies: [@Sendable () -> Void] = state.withLock { state in
      guard let next: Alarm = state.alarms.keys.min() else { return [] }
      let now: Int64 = max(state.nanoseconds, next.due)
      state.nanoseconds = now
      return state.alarms.keys.filter { $0.due <= now }.sorted().compactMap { state.alarms.removeValue(forKey: $0) }
    }
    for body in bodies { body() }
  }

  /// Changes the wall clock alone, as an operator or NTP does.
  package func moveWallClock(byMilliseconds offset: Int64) { state.withLock { $0.wallOffsetMilliseconds += offset } }
}
