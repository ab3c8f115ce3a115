/// What a queue knows about the task of a call. Times are steady milliseconds.
///
/// A woken task may wait long for its actor or for a thread of a busy pool. Such a *late* task would be late again after each suspension,
/// and never use a turn. So it may *stay* on its thread while it waits for one.
struct CallTask {
  static let lateMilliseconds: Int64 = 2

  var continuation: UnsafeContinuation<Void, Never>?
  /// The time from its wake-up until it got its thread.
  private(set) var delay: Int64 = 0
  private var arrivedAt: Int64 = 0
  /// The driver does not suspend it before this time.
  var stayEnd: Int64 = .min

  var isLate: Bool { delay >= Self.lateMilliseconds }

  func isStaying(at now: Int64) -> Bool { now < stayEnd }

  /// It has blocked its thread for a while, so other tasks must no longer overtake it.
  func isStarving(at now: Int64) -> Bool { isStaying(at: now) && now - arrivedAt >= Self.lateMilliseconds }

  mutating func arrive(wokenAt: Int64, now: Int64) {
    if !isStaying(at: now) {
      delay = now - wokenAt
      arrivedAt = now
    }
    stayEnd = .min
  }
}

/// Limits how long late tasks block their threads: no longer than they were late, and together for at most half of the time.
struct StayBudget {
  private static let millisecondsMax: Int64 = 250

  private var end: Int64 = .min / 2

  /// Returns the end of the stay, which is in the past if the task must suspend.
  mutating func admit(_ task: CallTask, now: Int64) -> Int64 {
    guard task.isLate else { return .min }
    let length: Int64 = min(task.delay, now - end, Self.millisecondsMax)
    if length >= CallTask.lateMilliseconds { end = now + length }
    return min(end, now + task.delay)
  }
}
