internal import TernQuorum
internal import TernReplication

/// The source of the new data when all of a node's data are replaced. See `NodeCore.replaceData`.
enum Replacement {
  /// The node has loaded its own files at its start. They end at `offset` of the given replication history.
  case saved(ReplicationHistory, offset: Int64, database: Int?)
  /// A full sync from the primary has arrived completely.
  case fullSync(StagedLoad)
  /// A rollback or a reload has taken the data back to the fork, the last position that this member shares with its new
  /// leader. `mayUndoWrites` is false if the removed part of the log contained only messages.
  case cut(at: QuorumPosition, database: Int, mayUndoWrites: Bool)
  /// The data have changed, but the log continues without recording the change. This happens when DEBUG RELOAD loads a
  /// file with other contents, and when a node is promoted after it has dropped its data.
  case unlogged

  /// Describes where the log restarts after a replacement.
  struct LogStart {
    /// The log offset that the new data correspond to.
    let offset: Int64
    /// The database that the primary's replication stream has selected at `offset`, or nil if this node will not follow
    /// a primary.
    let database: Int?
    /// Whether the existing log is still valid up to `offset`, so that its last part can be kept.
    let keepsPast: Bool
  }

  /// Where the log restarts, or nil if this replacement leaves the log as it is.
  var logStart: LogStart? {
    switch self {
    case .saved(_, let offset, let database): LogStart(offset: offset, database: database, keepsPast: false)
    case .fullSync(let load): LogStart(offset: load.offset, database: load.streamDatabase, keepsPast: false)
    case .cut(let fork, let database, _): LogStart(offset: fork.offset, database: database, keepsPast: true)
    case .unlogged: nil
    }
  }
}
