import TernWire

/// The driver's clock in milliseconds, except that it never goes backwards.
struct SentinelClock: Sendable {
  private(set) var now: Int64 = 0
  /// The total time by which the driver's clock has gone backwards.
  private var lead: Int64 = 0
  private var latestDriverTime: Int64 = 0
  /// When `tick` must be called at the latest; nil if only events matter.
  private var wakeAt: Int64?
  /// The difference in milliseconds between the driver's clock and local time since 1970, for times in the log.
  var localTimeOffset: Int64 = 0

  /// `wakeAt` in the driver's time.
  var deadline: Int64? { wakeAt.map { $0 - lead } }

  mutating func wake(at time: Int64) {
    // A deadline in the past, which only an event can resolve, must not make the driver spin.
    wakeAt = time == .max ? nil : max(time, now + 1)
  }

  /// Compensates for a driver's clock that was set back. Returns whether it was.
  mutating func absorbStepBack(to driverTime: Int64) -> Bool {
    guard driverTime < latestDriverTime else { return false }
    lead += latestDriverTime - driverTime
    return true
  }

  mutating func advance(to driverTime: Int64) {
    latestDriverTime = driverTime
    now = driverTime + lead
  }

  /// The delay since the latest deadline.
  var delay: Int64 { wakeAt.map { now - $0 } ?? 0 }

  /// `time` of this clock as text for people.
  func timeOfDay(_ time: Int64) -> String { CivilTime(milliseconds: max(0, time - lead + localTimeOffset)).longText }
}
