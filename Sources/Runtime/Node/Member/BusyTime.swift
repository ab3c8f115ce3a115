/// Records the recent periods in which this member or another voter was busy with a long command or a large write.
/// Timeouts do not count those periods, because a busy member has not failed.
///
/// Times are milliseconds of the steady clock. The node's lock guards this state.
package struct BusyTime {
  /// The longest interval between two busy signals of a member. Each signal therefore accounts for this much busy time.
  private static let signalMilliseconds: Int64 = 300

  /// The amount of uncommitted log from which timeouts are extended, to give a large write time to reach the quorum.
  private static let largeBytes: Int64 = 8 << 20
  /// The assumed speed of the network and the disks, which determines how much extra time a large write gets.
  private static let bytesPerMillisecond: Int64 = 10_000

  /// Returns the last time at which this node was seen to be too busy with its own work to run its ticks. A separate
  /// thread of the driver makes that observation.
  package var ownWorkAt: () -> Int64 = { .min / 2 }
  /// The most milliseconds by which busy time can extend a timeout.
  var millisecondsMax: Int64 = 0
  /// The recent busy periods, oldest first. They do not overlap.
  private var spans: [Range<Int64>] = []
  private var tickedAt: Int64 = .max / 2
  /// The time since which at least `largeBytes` of the log have been waiting for their commit, or nil if fewer are
  /// waiting.
  private var backlogSince: Int64?

  /// Records this node's own busy time since the last tick, and forgets the oldest period if it is no longer needed.
  mutating func tick(now: Int64) {
    if let span = ownSpan(now: now) { add(span) }
    tickedAt = now
    guard let oldest = spans.first else { return }
    let hasExpired: Bool = now - oldest.upperBound > 2 * millisecondsMax
    if hasExpired || spans.count > 64 { spans.removeFirst() }
  }

  /// Records the last `signalMilliseconds` as busy time. Called when another voter sends a `BusySignal`, and while a
  /// large write awaits its commit.
  mutating func noteSign(now: Int64) {
    tick(now: now)
    add(now - Self.signalMilliseconds..<now)
  }

  /// Counts the current moment as busy if a large write is awaiting its commit and has not used up its extra time.
  /// Returns true in that case. Called at each tick.
  mutating func note(uncommittedBytes bytes: Int64, now: Int64) -> Bool {
    backlogSince = bytes < Self.largeBytes ? nil : backlogSince ?? now
    guard let backlogSince, now - backlogSince < min(bytes / Self.bytesPerMillisecond, millisecondsMax) else {
      return false
    }
    noteSign(now: now)
    return true
  }

  /// Returns the part of the time since the last tick that this node spent on its own long work. Returns nil if the
  /// tick is not late, or if the delay had another cause, such as a pause of the whole process.
  private func ownSpan(now: Int64) -> Range<Int64>? {
    guard now - tickedAt > Self.signalMilliseconds else { return nil }
    let workedAt: Int64 = ownWorkAt()
    guard workedAt > tickedAt else { return nil }
    return tickedAt..<min(now, workedAt + Self.signalMilliseconds)
  }

  /// Appends a busy period, and merges it with the earlier periods that it overlaps or touches.
  private mutating func add(_ span: Range<Int64>) {
    var start: Int64 = span.lowerBound
    while let last = spans.last, last.upperBound >= start { start = min(start, spans.removeLast().lowerBound) }
    spans.append(start..<span.upperBound)
  }

  /// Extends a timeout by recent busy time. Returns the length of the period that ends at `now` and contains `timeout`
  /// milliseconds in which no member was busy. The extension is at most `millisecondsMax`.
  func stretch(_ timeout: Int64, now: Int64) -> Int64 {
    var total: Int64 = timeout + (ownSpan(now: now).map { Int64($0.count) } ?? 0)
    for span in spans.reversed() where span.upperBound > now - total { total += Int64(span.count) }
    return min(total, timeout + millisecondsMax)
  }

  /// Returns how many of the last `duration` milliseconds were not busy time. At most `millisecondsMax` are subtracted.
  func shorten(_ duration: Int64, now: Int64) -> Int64 {
    let all: [Range<Int64>] = spans + (ownSpan(now: now).map { [$0] } ?? [])
    let busy: Int64 = all.reduce(0) { $0 + Int64($1.clamped(to: now - max(0, duration)..<now).count) }
    return duration - min(busy, millisecondsMax)
  }
}
