internal import Synchronization

/// Keeps a retry loop from flooding the log. A line that keeps coming is logged three times, and then once a minute
/// with a count.
///
/// Each attempt logs several lines, so comparing a line with the previous one would not be enough.
package final class RepeatedLines: Sendable {
  private struct Series {
    var seenAt: Int64
    var loggedAt: Int64
    var loggedCount: Int = 0
    var unloggedCount: Int = 0
  }

  /// A longer pause ends a series. Links retry at least once a second.
  private static let gapMillisecondsMax: Int64 = 3000
  private static let reminderMilliseconds: Int64 = 60_000
  private static let burstMax: Int = 3
  private static let seriesMax: Int = 256

  private let recent: Mutex<[String: Series]> = Mutex([:])

  package init() {}

  /// Returns the line to log, if any.
  ///
  /// - Parameter now: milliseconds of a monotonic clock
  package func admit(_ text: String, now: Int64) -> String? {
    recent.withLock { recent in
      if recent.count >= Self.seriesMax { recent.removeAll() }
      var series: Series = Series(seenAt: now, loggedAt: now)
      if let known = recent[text], now - known.seenAt <= Self.gapMillisecondsMax { series = known }
      defer { recent[text] = series }
      series.seenAt = now
      series.unloggedCount += 1
      guard series.loggedCount < Self.burstMax || now - series.loggedAt >= Self.reminderMilliseconds else { return nil }
      series.loggedAt = now
      series.loggedCount += 1
      let count: Int = exchange(&series.unloggedCount, with: 0)
      return count == 1 ? text : "\(text) (\(count) times in the last minute)"
    }
  }
}
