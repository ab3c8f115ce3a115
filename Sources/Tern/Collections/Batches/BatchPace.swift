internal import TernEngine
internal import TernNode

/// Decides how long a batch may hold the node's lock, and how long to pause after it.
///
/// A batch ends by the clock, since the cost of a record depends on its size, its indexes and the program's closure. It
/// delays another write up to three times: in its rehearsal, on the leader, and on a follower. So it gets a small share
/// of the time that a write waits for its commit anyway.
///
/// Pauses only serve other writers, so a run pauses only while others write. Their writes show in the engine's count of
/// changes, on any instance, as more changes than the batches explain.
struct BatchPace {
  /// Bounds the memory of an import, and a batch in virtual time.
  static let recordsMax: Int = 256
  private static let sliceRange: ClosedRange<Duration> = .milliseconds(1) ... .milliseconds(4)
  private static let slicesPerCommit: Int = 5
  /// A pause is this many times as long as the work before it.
  private static let pauseFactor: Int = 2
  private static let pauseMax: Duration = .milliseconds(500)
  /// Pauses go on for this long after another write.
  private static let quietPeriod: Duration = .milliseconds(100)

  /// A batch takes no further record after this time.
  private(set) var slice: Duration = sliceRange.lowerBound
  /// The count of changes that the next batch finds if nobody else writes.
  private var expectedChanges: Int64 = .max
  private var pausesUntil: Duration = .zero

  /// Averages over several batches, so that one slow commit has little effect.
  mutating func note(commitWait: Duration) {
    let wanted: Duration = min(
      max(commitWait / Self.slicesPerCommit, Self.sliceRange.lowerBound), Self.sliceRange.upperBound)
    slice = (slice * 7 + wanted) / 8
  }

  /// A save lowers the count, which hides the others for one batch.
  mutating func note(changes: (before: Int64, after: Int64), now: Duration) {
    if changes.before > expectedChanges { pausesUntil = now + Self.quietPeriod }
    expectedChanges = changes.after
  }

  func pause(after work: Duration, now: Duration) -> Duration {
    now < pausesUntil ? min(max(work, Self.sliceRange.lowerBound) * Self.pauseFactor, Self.pauseMax) : .zero
  }
}

extension Writer {
  var changeCount: Int64 { database.engine.dirty }

  /// The changes that the leader adds to those of this closure: its receipt, and for a follower the counters of ids. A
  /// request for ids has a receipt of its own.
  var commitChangeCount: Int64 {
    guard let core = database.engine.delegate as? NodeCore, core.isReplica || core.offersQuorum else { return 0 }
    var count: Int64 = 1
    for use in reader.direct.tracker?.ids?.uses ?? [] {
      if case .grant = use.source { count += 2 }
      // `get` would make the batch depend on the counter.
      if case .integer(let stored)? = database.peek(use.counter)?.string, use.last <= stored { continue }
      count += 1
    }
    return count
  }
}

extension TernKeyspace {
  /// The time by which batches are paced. It stands still in a simulation, so that a seed repeats the same batches.
  var batchTime: Duration { node?.uptime ?? .zero }

  /// A simulation takes one step instead.
  func pause(for duration: Duration) async throws {
    if let node {
      if duration > .zero { return try await node.sleep(for: duration) }
    } else {
      _ = try await instance?.recordHost(timeLimit: nil).wait(for: nil, round: 0)
    }
    await Task.yield()
    try Task.checkCancellation()
  }
}
