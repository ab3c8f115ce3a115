/// Derives the election timeout from the voters' recent pauses. It is used unless `tern-election-timeout` is set.
///
/// A *pause* is the time that a voter took to answer, beyond its usual round trip. A throttled processor and lost
/// packets both cause pauses. The timeout is twice the longest recent pause, so that another pause of the same length
/// causes no election.
///
/// If a leader answers again soon after the timeout, it was replaced needlessly, and its pause raises the timeout like
/// any other pause. A silence of two timeouts or more counts as a real failure that justified an election, and leaves
/// the timeout unchanged.
///
/// The derived timeout is between 600 ms and 3 seconds. The coordinator adds two round trips to it, and never uses a
/// derived timeout that is shorter than the lease.
///
/// Times are milliseconds of the `RunningClock`. The value is part of the `Coordinator`, which the node's lock guards.
struct PauseRecord: Sendable {
  private static let timeoutRange: ClosedRange<Int64> = 600...3000
  /// The recorded pause is halved each time that this many milliseconds have passed, so that the timeout shrinks again.
  private static let halfLife: Int64 = 300_000

  private var longestPause: Int64 = 0
  private var longestPauseEndedAt: Int64 = 0

  mutating func note(pause: Int64, now: Int64) {
    let isFailure: Bool = pause >= 2 * electionTimeout(now: now)
    guard !isFailure, pause >= recentPause(now: now) else { return }
    longestPause = pause
    longestPauseEndedAt = now
  }

  func electionTimeout(now: Int64) -> Int64 {
    min(max(2 * recentPause(now: now), Self.timeoutRange.lowerBound), Self.timeoutRange.upperBound)
  }

  private func recentPause(now: Int64) -> Int64 { longestPause >> ((now - longestPauseEndedAt) / Self.halfLife) }
}
