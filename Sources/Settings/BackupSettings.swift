/// The directives of the continuous backup, and of restoring.
package struct BackupSettings: Hashable, Sendable {
  /// A folder, or `rclone:REMOTE:PATH`; empty without a backup.
  package var directory: String = ""
  /// Every moment of this many seconds can be restored.
  package var keepSeconds: Int = 7 * 86_400
  /// Older moments are given up beyond this; zero is no limit.
  package var bytesMax: Int = 0
  /// Zero: only new snapshots are verified.
  package var verifySeconds: Int = 86_400
  /// Like `directory`; also an RDB file or a node's directory.
  package var restore: String = ""
  package var restoreTo: String = ""
  package var restoreTimeline: String = ""

  package init() {}
}
