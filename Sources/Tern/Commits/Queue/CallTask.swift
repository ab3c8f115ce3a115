/// What a queue knows about the task of a call. Times are steady milliseconds.
///
/// A woken task may wait long for a thread of a busy pool. Such a *late* task would be late again after each
/// suspension, and never use a turn. So it *moves* to threads of Tern for its remaining attempts.
struct CallTask {
  static let lateMilliseconds: Int64 = 2
  private static let totalDelayMax: Int64 = 50

  var continuation: UnsafeContinuation<Void, Never>?
  /// The time from its last wake-up until it got its thread.
  private(set) var delay: Int64 = 0
  private var totalDelay: Int64 = 0
  /// It has arrived at its line and found it taken, so the line waits longer for it next time.
  var wasOvertaken: Bool = false
  var canMove: Bool = false

  var isLate: Bool { delay >= Self.lateMilliseconds }

  func shouldMove(wokenAt: Int64, now: Int64) -> Bool { canMove && totalDelay + now - wokenAt >= Self.totalDelayMax }

  mutating func arrive(wokenAt: Int64, now: Int64) {
    delay = now - wokenAt
    if isLate { totalDelay += delay }
  }
}
