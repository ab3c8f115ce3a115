/// Derives the election timeout from the pauses of the voters, unless `tern-election-timeout` is set.
///
/// A pause is the time that a voter has taken to answer, beyond its usual round trip. A throttled processor and lost
/// packets both cause pauses. The timeout is twice the longest recent pause, so the next such pause causes no election.
///
/// A leader that answers again soon after its timeout has been replaced needlessly, and its pause raises the timeout in
/// the same way. A silence of two timeouts or more is a failure, after which an election was right. It changes nothing.
///
/// Times are milliseconds of the `RunningClock`.
struct PauseRecord: Sendable {
  private static let timeoutRange: ClosedRange<Int64> = 600...3000
  /// A pause counts half as much after each such period.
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
