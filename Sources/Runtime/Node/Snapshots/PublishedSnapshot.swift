internal import Synchronization
package import TernEngine
internal import TernReplication

/// An immutable snapshot of a node's data, which any thread may read for as long as it holds a reference to this
/// object. When the last reference is dropped, the snapshot is queued for the node to free.
package final class PublishedSnapshot: Sendable {
  /// The queue of snapshots that no reader uses any more. Any thread can add to it, but freeing a snapshot needs the
  /// node's lock.
  final class Returns: Sendable {
    let snapshots: Mutex<[Snapshot]> = Mutex([])
    /// Keeps the engine's heap alive in case a reader still uses a snapshot after its node is gone.
    private nonisolated(unsafe) let engine: Engine

    init(_ engine: Engine) { self.engine = engine }
  }

  /// A position in the log. Unlike `HistoryPosition`, it does not store the replication id as a string, so it is cheap
  /// to create.
  struct LogPoint {
    let history: ReplicationID
    var offset: Int64
  }

  /// The reasons why publishing was paused when a snapshot was taken, as far as they affect the reader.
  package struct Pause: Sendable {
    /// Whether this replica still waits for its first sync. If so, a record that is missing here may well exist on the
    /// primary.
    package let awaitsFirstSync: Bool
    /// Whether a read of a missing key must send the keyspace notification `keymiss`.
    package let announcesMisses: Bool
  }

  package let data: Snapshot
  /// The position in the `ChangeLog` that follows the last change in this snapshot.
  package let mark: ChangeLog.Mark
  /// Set if this snapshot was taken for a single read while publishing was paused. nil for a snapshot that was posted
  /// on the board.
  package let pause: Pause?
  /// Whether any key or hash field in the snapshot has an expiry time.
  package let hasExpiries: Bool
  /// The earliest log position at which the node had the data of this snapshot.
  let start: LogPoint
  private let returns: Returns

  init(_ data: Snapshot, at start: LogPoint, mark: ChangeLog.Mark, during pause: Pause?, returns: Returns) {
    self.data = data
    hasExpiries = data.databases.contains { $0.expiryCount > 0 } || data.holdsFieldExpiries
    self.start = start
    self.mark = mark
    self.pause = pause
    self.returns = returns
  }

  package var position: HistoryPosition { HistoryPosition(replid: "\(start.history)", offset: start.offset) }

  deinit { returns.snapshots.withLock { [data] in $0.append(data) } }
}

/// A snapshot that is fresh enough for a read, together with the changes in it that a failover may still undo.
package struct ReadBasis: Sendable {
  package enum Uncommitted: Equatable, Sendable {
    case nothing
    /// The changes between this mark and the snapshot's own mark may be uncommitted.
    case since(ChangeLog.Mark)
    /// The snapshot may contain uncommitted changes, but they were not recorded, so any key may be affected.
    case unknown
  }

  package let snapshot: PublishedSnapshot
  package var uncommitted: Uncommitted = .nothing
  /// The milliseconds by which the leader's clock may be ahead, for a follower that reads under a read lease. A key
  /// that expires within this time may already have expired on the leader. 0 for other reads.
  package var clockMargin: Int64 = 0
}
