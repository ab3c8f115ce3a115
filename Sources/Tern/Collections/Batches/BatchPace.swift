/// Decides how long a batch may hold the node's lock, and how long to pause after it.
///
/// A batch ends by the clock, since the cost of a record depends on its size, its indexes and the program's closure. It delays another
/// write up to three times: in its rehearsal, on the leader, and on a follower. So it gets a small share of the time that a write waits for
/// its commit anyway.
struct BatchPace {
  /// Bounds the memory of an import, and a batch in virtual time.
  static let recordsMax: Int = 256
  private static let sliceRange: ClosedRange<Duration> = .milliseconds(1) ... .milliseconds(4)
  private static let slicesPerCommit: Int = 5
  /// A pause is this many times as long as the work before it.
  private static let pauseFactor: Int = 2
  private static let pauseMax: Duration = .milliseconds(500)

  /// A batch takes no further record after this time.
  private(set) var slice: Duration = sliceRange.lowerBound

  /// Averages over several batches, so that one slow commit has little effect.
  mutating func note(commitWait: Duration) {
    let wanted: Duration = min(max(commitWait / Self.slicesPerCommit, Self.sliceRange.lowerBound), Self.sliceRange.upperBound)
    slice = (slice * 7 + wanted) / 8
  }

  func pause(after work: Duration) -> Duration { min(max(work, Self.sliceRange.lowerBound) * Self.pauseFactor, Self.pauseMax) }
}

extension Backend {
  /// It stands still in a simulation, so that a seed repeats the same batches.
  var uptime: Duration { if case .node(let leader, _) = self { leader.node.clock.uptime } else { .zero } }

  /// A simulation takes one step instead.
  func pause(for duration: Duration) async throws {
    if case .node(let leader, _) = self { return try await leader.node.clock.sleep(for: duration) }
    _ = try await host?.recordHost.wait(for: nil, round: 0)
    await Task.yield()
    try Task.checkCancellation()
  }
}
