import TernEngine
internal import TernNode

/// Access to the node for the threads of persistence.
struct CoreAccess: Sendable {
  typealias WithCore = @Sendable ((NodeCore) -> Void) -> Void

  private let enter: WithCore
  let log: @Sendable (LogLevel, String) -> Void
  /// Milliseconds since 1970.
  let now: @Sendable () -> Int64
  /// Milliseconds of a monotonic clock, for intervals.
  let steady: @Sendable () -> Int64
  let clock: HostClock

  /// - Parameter now: replaces both times of `clock`
  init(
    _ enter: @escaping WithCore, log: @escaping @Sendable (LogLevel, String) -> Void, clock: HostClock,
    now: (@Sendable () -> Int64)?
  ) {
    self.clock = clock
    self.enter = enter
    self.log = log
    self.now = now ?? { clock.wallMilliseconds() }
    steady = now ?? { clock.monotonicNanoseconds() / 1_000_000 }
  }

  /// Runs `body` under the node's lock.
  func callAsFunction(_ body: (NodeCore) -> Void) { enter(body) }

  func get<Value>(_ initial: Value, _ body: (NodeCore) -> Value) -> Value {
    var value = initial
    enter { value = body($0) }
    return value
  }

  /// Runs `body` repeatedly under the lock until it returns false, and releases the lock twice per millisecond. That
  /// alone does not help waiting threads, since a thread that releases a mutex usually gets it back before they have
  /// woken up. So there is also a real pause every ten milliseconds.
  func inSlices(_ body: (NodeCore) -> Bool) {
    var goesOn = true
    while goesOn {
      let begun = FileClock.monotonicNanoseconds()
      if begun >= breaks.next {
        if breaks.next > 0 { HostThread.sleep(microseconds: 50) }
        breaks.next = begun + 10_000_000
      }
      enter { core in
        let deadline = FileClock.monotonicNanoseconds() &+ 500_000
        repeat { goesOn = body(core) } while goesOn && FileClock.monotonicNanoseconds() < deadline
      }
    }
  }

  /// When the next pause is due.
  private final class Breaks: @unchecked Sendable { var next: Int64 = 0 }
  /// For the thread that loads.
  private let breaks = Breaks()
}

/// The system's time, for pacing and timing work on files.
enum FileClock {
  static func monotonicNanoseconds() -> Int64 { SystemClock.steady.nanoseconds }

  static var monotonicMilliseconds: Int64 { monotonicNanoseconds() / 1_000_000 }

  static func sleep(microseconds: Int) { HostThread.sleep(microseconds: microseconds) }

  static var processID: Int { Int(CurrentProcess.id) }

  /// In the format of Redis's log lines: `0.123`.
  static func seconds(since start: Int64) -> String {
    let milliseconds = max(0, (monotonicNanoseconds() &- start) / 1_000_000)
    let fraction = String(milliseconds % 1000)
    return "\(milliseconds / 1000).\(String(repeating: "0", count: 3 - fraction.utf8.count))\(fraction)"
  }
}
