internal import TernQuorum
internal import TernReplication

/// Where the data come from that take the place of a node's data; see `NodeCore.replaceData`.
enum Replacement {
  /// The node's own files, at its start.
  case saved(ReplicationHistory, offset: Int64, database: Int?)
  case fullSync(StagedLoad)
  /// A rollback or a reload has returned to the fork.
  case cut(at: QuorumPosition, database: Int, mayUndoWrites: Bool)
  /// The log goes on, but does not show the change: DEBUG RELOAD of another file, or a promotion without data.
  case unlogged

  /// How the log continues.
  struct LogStart {
    let offset: Int64
    /// The database that a primary's stream has selected there; nil if none will follow.
    let database: Int?
    /// The present log is valid up to the offset.
    let keepsPast: Bool
  }

  /// nil if the log stays.
  var logStart: LogStart? {
    switch self {
    case .saved(_, let offset, let database): LogStart(offset: offset, database: database, keepsPast: false)
    case .fullSync(let load): LogStart(offset: load.offset, database: load.streamDatabase, keepsPast: false)
    case .cut(let fork, let database, _): LogStart(offset: fork.offset, database: database, keepsPast: true)
    case .unlogged: nil
    }
  }
}
