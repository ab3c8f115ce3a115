/// What the commit queue knows about the Swift task that runs a call: how to resume the task, and how promptly the task
/// runs after it is resumed. Times are milliseconds on the steady clock.
///
/// When the cooperative thread pool is busy, a resumed task may wait a long time for a thread. Such a task is *late*.
/// It would be late again after every suspension, so each reservation that the leader grants it after a conflict would
/// lapse unused. The task therefore *moves* to Tern's own threads for its remaining attempts.
///
/// This value is part of a `CommitCall`, and is guarded in the same way as the call.
struct CallTask {
  /// A task counts as late if it waits at least this many milliseconds for a thread.
  static let lateMilliseconds: Int64 = 2
  /// A task moves to Tern's own threads once it has waited this many milliseconds for threads in total.
  private static let totalDelayMax: Int64 = 50

  var continuation: UnsafeContinuation<Void, Never>?
  /// How many milliseconds the task waited for a thread after it was last woken.
  private(set) var delay: Int64 = 0
  private var totalDelay: Int64 = 0
  /// Whether the task once got a thread only to find that it could not take its `ContendedKeyQueue`, typically because
  /// another call was faster. That queue waits longer for the task the next time.
  var wasOvertaken: Bool = false
  var canMove: Bool = false

  var isLate: Bool { delay >= Self.lateMilliseconds }

  func shouldMove(wokenAt: Int64, now: Int64) -> Bool { canMove && totalDelay + now - wokenAt >= Self.totalDelayMax }

  mutating func arrive(wokenAt: Int64, now: Int64) {
    delay = now - wokenAt
    if isLate { totalDelay += delay }
  }
}
