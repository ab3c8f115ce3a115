/// Notices that nothing steps the `BackupMachine` any more. The machine reports its own failures, but a thread that
/// hangs reports nothing, and its last status would stand for ever. So the node's ticks, on another thread, judge it.
package struct BackupWatchdog: Sendable {
  /// The milliseconds since the last step; nil before the first one, when the status promises nothing yet.
  private var silence: Int64?
  private var tickedAt: Int64?
  private var hasAlarmed: Bool = false

  /// A longer gap between ticks means that the whole node stood still, as during a long script.
  private static let gapMillisecondsMax: Int64 = 1000

  package init() {}

  /// The milliseconds since the last step, if the machine counts as stuck.
  package var stall: Int64? { silence.flatMap { $0 > BackupMachine.lagMax ? $0 : nil } }

  package var error: String? {
    stall == nil ? nil : "its thread has been stuck for more than \(BackupMachine.lagMax / 1000) seconds"
  }

  package mutating func noteStep() { silence = 0 }

  /// Returns a line for the log when a stall begins or ends.
  ///
  /// - Parameter now: milliseconds of a monotonic clock
  package mutating func tick(now: Int64) -> String? {
    let gap: Int64 = min(now - (tickedAt ?? now), Self.gapMillisecondsMax)
    tickedAt = now
    silence = silence.map { $0 + gap }
    guard hasAlarmed != (stall != nil) else { return nil }
    hasAlarmed.toggle()
    return error.map { "ALARM: the backup fails: \($0)" } ?? "The thread of the backup runs again"
  }
}
