/// The directives of the continuous backup, and of restoring.
package struct BackupSettings: Hashable, Sendable {
  /// A folder, or `rclone:REMOTE:PATH`; empty without a backup.
  package var directory: String = ""
  /// Every moment of this many seconds can be restored; zero is no limit.
  package var keepSeconds: Int = 7 * 86_400
  /// Older moments are given up beyond this; zero is no limit.
  package var bytesMax: Int = 0
  /// Zero: only new snapshots are verified.
  package var verifySeconds: Int = 86_400
  /// The timeline that this node's data may replace as the latest.
  package var replaces: String = ""
  /// Like `directory`; also an RDB file or a node's directory.
  package var restore: String = ""
  package var restoreTo: String = ""
  package var restoreTimeline: String = ""
  package var restoresReadOnly: Bool = false

  package init() {}
}

extension Configuration {
  /// A node that only shows a moment of a backup may have the arguments and the directory of the node that writes it.
  mutating func disarmIfReadOnly() {
    guard backup.restoresReadOnly else { return }
    backup.directory = ""
    mirrorTo = ""
    appendonly = false
    savePoints = SavePoints([])
  }

  package var readOnlyProblem: (name: String, reason: String)? {
    guard backup.restoresReadOnly else { return nil }
    if backup.restore.isEmpty { return ("tern-restore-read-only", "needs 'tern-restore'") }
    guard isMember || replicaof.address != nil else { return nil }
    return ("tern-restore-read-only", "such a node stands alone: leave out 'tern-join' and 'replicaof'")
  }
}
