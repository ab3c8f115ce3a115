/// Detects that the thread that steps the `BackupMachine` is stuck.
///
/// The machine reports its own failures, but a thread that hangs reports nothing, so its last status would remain in
/// INFO forever. The node's periodic tick runs on another thread, and uses this watchdog to measure the time since the
/// machine's last step. The watchdog is part of the `BackupJournal`, and is guarded by the node's lock.
package struct BackupWatchdog: Sendable {
  /// The time since the machine's last step. It is nil before the first step, when no alarm is needed, because the
  /// status does not yet claim that the backup works.
  private var millisecondsSinceStep: Int64?
  private var tickedAt: Int64?
  private var hasAlarmed: Bool = false

  /// The most time that a single tick adds to `millisecondsSinceStep`. A longer gap between ticks means that the whole
  /// node was blocked, for example by a long script, which is not the fault of the backup's thread.
  private static let gapMillisecondsMax: Int64 = 1000

  package init() {}

  /// The milliseconds since the machine's last step if the machine counts as stuck, or nil otherwise.
  package var stall: Int64? { millisecondsSinceStep.flatMap { $0 > BackupMachine.lagMax ? $0 : nil } }

  package var error: String? {
    stall == nil ? nil : "its thread has been stuck for more than \(BackupMachine.lagMax / 1000) seconds"
  }

  package mutating func noteStep() { millisecondsSinceStep = 0 }

  /// Advances the watchdog's time. Returns a message for the server log if a stall has just begun or ended.
  ///
  /// - Parameter now: The current time in milliseconds of a monotonic clock.
  package mutating func tick(now: Int64) -> String? {
    let gap: Int64 = min(now - (tickedAt ?? now), Self.gapMillisecondsMax)
    tickedAt = now
    millisecondsSinceStep = millisecondsSinceStep.map { $0 + gap }
    let isStalled: Bool = stall != nil
    guard hasAlarmed != isStalled else { return nil }
    hasAlarmed = isStalled
    return error.map { "ALARM: the backup fails: \($0)" } ?? "The thread of the backup runs again"
  }
}
