internal import Synchronization

/// Spreads the scans of all viewers, so that they take at most a fifth of the node's time.
final class ScanPace: Sendable {
  /// How much longer than a scan the pause after it is.
  private static let pauseFactor = 4
  private static let pauseMax = Duration.seconds(1)

  private let nextStart = Mutex(ContinuousClock.now)

  /// Waits for the pause after the last scan, and times this one.
  func run<Value: Sendable>(_ scan: @Sendable () async throws -> Value) async throws -> Value {
    while true {
      let now = ContinuousClock.now
      let wait = nextStart.withLock { start -> Duration? in
        guard now < start else {
          // The next one waits until this one is over, unless that takes too long.
          start = now + Self.pauseMax
          return nil
        }
        return start - now
      }
      guard let wait else { break }
      try await Task.sleep(for: wait)
    }
    let began = ContinuousClock.now
    defer {
      let end = ContinuousClock.now
      let pause = min((end - began) * Self.pauseFactor, Self.pauseMax)
      nextStart.withLock { $0 = end + pause }
    }
    return try await scan()
  }
}
