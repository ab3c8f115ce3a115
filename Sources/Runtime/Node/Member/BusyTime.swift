/// When this member or another voter was lately busy with a long command or a large write. Timeouts leave that time
/// out, since nobody has failed.
///
/// Times are milliseconds of the steady clock.
package struct BusyTime {
  /// A busy member sends a sign of life at least this often.
  private static let signMilliseconds: Int64 = 300

  /// A write of this size gets extra time, enough for a network and disks of this speed.
  private static let largeBytes: Int64 = 8 << 20
  private static let bytesPerMillisecond: Int64 = 10_000

  /// Returns when this node's own work was last seen to hold up its ticks. Another thread of the driver looks for that.
  package var ownWorkAt: () -> Int64 = { .min / 2 }
  /// No timeout is stretched by more.
  var millisecondsMax: Int64 = 0
  /// Disjoint, and oldest first.
  private var spans: [Range<Int64>] = []
  private var tickedAt: Int64 = .max / 2
  /// Since when a large part of the log has waited for its commit.
  private var backlogSince: Int64?

  mutating func tick(now: Int64) {
    if let span = ownSpan(now: now) { add(span) }
    tickedAt = now
    if let oldest = spans.first, now - oldest.upperBound > 2 * millisecondsMax || spans.count > 64 {
      spans.removeFirst()
    }
  }

  /// Another voter says that it is busy.
  mutating func noteSign(now: Int64) {
    tick(now: now)
    add(now - Self.signMilliseconds..<now)
  }

  /// Called at each tick. Returns whether these bytes explain a delay.
  mutating func note(uncommittedBytes bytes: Int64, now: Int64) -> Bool {
    backlogSince = bytes < Self.largeBytes ? nil : backlogSince ?? now
    guard let backlogSince, now - backlogSince < min(bytes / Self.bytesPerMillisecond, millisecondsMax) else {
      return false
    }
    noteSign(now: now)
    return true
  }

  /// The time since the last tick, as far as it went into work.
  private func ownSpan(now: Int64) -> Range<Int64>? {
    guard now - tickedAt > Self.signMilliseconds, case let workedAt = ownWorkAt(), workedAt > tickedAt else {
      return nil
    }
    return tickedAt..<min(now, workedAt + Self.signMilliseconds)
  }

  private mutating func add(_ span: Range<Int64>) {
    var start: Int64 = span.lowerBound
    while let last = spans.last, last.upperBound >= start { start = min(start, spans.removeLast().lowerBound) }
    spans.append(start..<span.upperBound)
  }

  /// The time before `now` that has `timeout` milliseconds in which nobody was busy.
  func stretch(_ timeout: Int64, now: Int64) -> Int64 {
    var total: Int64 = timeout + (ownSpan(now: now).map { Int64($0.count) } ?? 0)
    for span in spans.reversed() where span.upperBound > now - total { total += Int64(span.count) }
    return min(total, timeout + millisecondsMax)
  }

  /// The part of the latest `duration` in which nobody was busy.
  func shorten(_ duration: Int64, now: Int64) -> Int64 {
    let all: [Range<Int64>] = spans + (ownSpan(now: now).map { [$0] } ?? [])
    let busy: Int64 = all.reduce(0) { $0 + Int64($1.clamped(to: now - max(0, duration)..<now).count) }
    return duration - min(busy, millisecondsMax)
  }
}
