/// The node whose data a `BackupMachine` backs up. The machine calls these methods on its own thread. A method may wait
/// for the node's lock or local disk, but never waits for the backup store.
package protocol BackupNode: AnyObject {
  /// Returns the node's current state if the node leads and should therefore write the backup, or nil otherwise.
  func leadership() -> BackupLeadership?
  /// Runs `body` on the node's journal while holding the node's lock. Returns nil if the node is unavailable.
  func journal<Value>(_ body: (inout BackupJournal) -> Value) -> Value?
  /// Returns the bytes of the node's log at the given offsets, or nil if the node no longer has that part of the log.
  func log(_ range: Range<Int64>) -> [UInt8]?
  /// Returns whether the commands in `log` leave the data unchanged, as Pub/Sub messages and replication pings do.
  func changesNothing(_ log: [UInt8]) -> Bool
  /// Compares the node's data with a backup whose last object is `tip`. `origin` identifies the log that `tip` is from.
  func relation(to tip: BackupObject, origin: BackupOrigin) -> BackupRelation
  func beginSnapshot() -> (any BackupSnapshot)?
  /// Returns a sink for verifying the backup. The sink loads the snapshot and replays the log as a restore would, but
  /// keeps little of the data in memory.
  func beginCheck() -> any RestoreSink
  /// Saves the claims beside the node's data files.
  func store(_ claims: BackupClaims) throws(BackupError)
  /// Writes a message to the server log.
  func say(_ text: String, isWarning: Bool)
}

/// A consistent view of the node's data at one offset of its log.
package protocol BackupSnapshot: Sendable {
  /// The log offset and the time at which the snapshot was taken.
  var mark: LogMark { get }
  /// Encodes and returns the next few megabytes of the snapshot's RDB file, or nil at the end of the file. The call is
  /// slow, so it must not run on the thread that steps the `BackupMachine`.
  func nextPiece() -> [UInt8]?
}

/// How a node's data relate to an existing backup.
package enum BackupRelation: Sendable {
  /// The backup comes from a replication history that the node does not know.
  case unrelated
  /// The backup has writes that the node lacks.
  case behind
  /// The node has all writes of the backup, but cannot supply the log that follows the backup's end. The node may take
  /// over the backup, but must begin a new timeline.
  case ahead
  /// The node has all writes of the backup and the log that follows them, so it can append to the backup's timeline.
  case continues
}

/// The state of a node that is the leader of a quorum or a primary, as the `BackupMachine` reads it at each step.
package struct BackupLeadership: Sendable {
  /// Identifies this period of leadership. It is the value of `BackupJournal.leadershipNumber`.
  package var number: Int
  /// The epoch in which the node was elected leader, or 0 if the node has no quorum.
  package var epoch: Int64 = 0
  package var origin: BackupOrigin
  /// The replication ID that the node had before its current one, and that its files may still carry. Empty if the node
  /// had no earlier ID.
  package var formerReplid: String = ""
  /// The offset up to which the log is committed. Without a quorum, it equals `logEnd`.
  package var committed: Int64
  package var logEnd: Int64
  /// Whether the node holds the leader's lease, which guarantees that no later leader has been elected yet. Always true
  /// without a quorum.
  package var hasLease: Bool = true
  /// How many full syncs the node has served to replicas. An increase makes the backup upload its pending log at once.
  /// A replica's log begins at its full sync, so after a failover the replica can only continue a backup that has
  /// reached that offset.
  package var fullSyncs: Int = 0
  /// How many more bytes of memory the process can use.
  package var freeBytes: Int = .max
  /// Whether there is enough memory for the overwritten values that the node must retain while a snapshot is open.
  package var affordsSnapshot: Bool = true
  /// The current wall-clock time, in milliseconds since 1970.
  package var now: Int64
  /// The monotonic clock in milliseconds, read at the same instant as `now`, so that jumps of the wall clock can be
  /// detected. `BackupCalls.steady` cannot serve that purpose, because it is outdated after a wait for the node's lock.
  package var steady: Int64 = 0
  package var rules: BackupRules

  package init(number: Int, origin: BackupOrigin, logEnd: Int64, now: Int64, rules: BackupRules) {
    self.number = number
    self.origin = origin
    committed = logEnd
    self.logEnd = logEnd
    self.now = now
    self.rules = rules
  }
}

/// The settings that govern the backup: the node's `tern-backup-*` directives, and the size of a segment.
package struct BackupRules: Hashable, Sendable {
  /// How long the backup keeps its history (`tern-backup-keep`), or 0 to keep the history regardless of its age.
  package var keepMilliseconds: Int64 = 0
  /// The size above which the oldest history is removed (`tern-backup-size`), or 0 for no limit.
  package var bytesMax: Int = 0
  /// The interval between verifications (`tern-backup-verify-interval`), or 0 to verify each snapshot only once.
  package var verifyMilliseconds: Int64 = 0
  /// The name of the timeline that the operator wants this node's data to supersede (`tern-backup-replaces`), or an
  /// empty string.
  package var replaces: String = ""
  /// The most bytes of log that the shipper puts into one segment.
  package var segmentBytes: Int64 = 4 << 20

  package init() {}
}
