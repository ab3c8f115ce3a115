/// The node whose data a `BackupMachine` backs up. No call waits for the store.
package protocol BackupNode: AnyObject {
  /// nil unless this node should write the backup now.
  func turn() -> BackupLeadership?
  /// Runs `body` under the node's lock.
  func journal<Value>(_ body: (inout BackupJournal) -> Value) -> Value?
  /// nil if the node no longer has that part of the log.
  func log(_ range: Range<Int64>) -> [UInt8]?
  /// Whether these commands are only messages and heartbeats.
  func changesNothing(_ log: [UInt8]) -> Bool
  /// How the node's data relate to a backup that ends with `tip`.
  func relation(to tip: BackupObject, _ origin: BackupOrigin) -> BackupRelation
  func beginSnapshot() -> (any BackupSnapshot)?
  /// A sink that applies everything, and keeps little.
  func beginCheck() -> any RestoreSink
  func store(_ claims: BackupClaims) throws(BackupError)
  func say(_ text: String, isWarning: Bool)
}

/// The node's data at one offset of its log.
package protocol BackupSnapshot: Sendable {
  var mark: LogMark { get }
  /// The next few megabytes of the RDB file; nil at its end. Takes long.
  func nextPiece() -> [UInt8]?
}

package enum BackupRelation: Sendable {
  case unrelated
  /// The backup has writes that the node lacks.
  case behind
  /// The node has all writes of the backup, but no longer the log that follows them.
  case ahead
  case continues
}

/// The state of a node that leads.
package struct BackupLeadership: Sendable {
  /// `BackupJournal.turn`
  package var number: Int
  /// 0 without a quorum.
  package var epoch: Int64 = 0
  package var origin: BackupOrigin
  /// The replication id under which the node's files were written before this one.
  package var formerReplid: String = ""
  package var committed: Int64
  package var logEnd: Int64
  /// No later leader exists yet.
  package var hasLease: Bool = true
  /// A replica's log begins with its full sync, so it can only continue a backup that has got that far.
  package var fullSyncs: Int = 0
  /// The memory that the process has left.
  package var freeBytes: Int = .max
  /// There is memory for the old values that a snapshot holds.
  package var affordsSnapshot: Bool = true
  /// Milliseconds since 1970.
  package var now: Int64
  /// Milliseconds of the monotonic clock, which `BackupNode.turn` reads together with `now`. `BackupCalls.steady` is
  /// older after a wait for the node's lock.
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

/// The directives, and the sizes that follow from the node.
package struct BackupRules: Hashable, Sendable {
  /// 0: no limit, for all three.
  package var keepMilliseconds: Int64 = 0
  package var bytesMax: Int = 0
  package var verifyMilliseconds: Int64 = 0
  /// The timeline that the operator wants replaced by this node's data.
  package var replaces: String = ""
  package var segmentBytes: Int64 = 4 << 20

  package init() {}
}
