/// Decides when a recurring task runs next. After a failure, the pause starts at 500 milliseconds and doubles with each
/// further failure, up to `pauseMax`. All times are milliseconds of a monotonic clock.
struct RetrySchedule {
  /// The error of the last attempt, or nil if the last attempt succeeded.
  private(set) var error: BackupError?
  private var pause: Int64 = 0
  private var dueAt: Int64 = .min
  private let pauseMax: Int64

  init(pauseMax: Int64) { self.pauseMax = pauseMax }

  func isDue(at steady: Int64) -> Bool { steady >= dueAt }

  /// Records the result of an attempt, and schedules the next attempt. `period` is the delay after a success.
  mutating func record(_ error: BackupError?, at steady: Int64, nextAfter period: Int64 = 0) {
    self.error = error
    pause = error == nil ? 0 : min(pauseMax, max(500, 2 * pause))
    dueAt = steady + (error == nil ? period : pause)
  }

  /// Makes the next attempt due immediately, and resets the pause. Call this after a change that may let the task
  /// succeed.
  mutating func makeDue() {
    pause = 0
    dueAt = .min
  }
}
