internal import Synchronization
package import TernEngine
internal import TernReplication

/// A snapshot that any thread may read while it has this object.
package final class PublishedSnapshot: Sendable {
  /// Snapshots that have lost their last reader. Only the holder of the node's lock can release them.
  final class Returns: Sendable {
    let snapshots: Mutex<[Snapshot]> = Mutex([])
    /// Keeps the heap alive for a reader that outlasts its node.
    private nonisolated(unsafe) let engine: Engine

    init(_ engine: Engine) { self.engine = engine }
  }

  /// A position in the log, without the cost of its text.
  struct Place {
    let history: ReplicationID
    var offset: Int64
  }

  /// The reasons for a pause that matter to a reader.
  package struct Pause: Sendable {
    /// A missing record proves nothing.
    package let awaitsFirstSync: Bool
    package let announcesMisses: Bool
  }

  package let data: Snapshot
  /// The end of its changes in the `ChangeLog`.
  package let mark: ChangeLog.Mark
  /// Set if it was taken for one read, while publishing was paused.
  package let pause: Pause?
  /// Some key or field has a lifetime.
  package let hasExpiries: Bool
  /// The first place at which the log had these data.
  let start: Place
  private let returns: Returns

  init(_ data: Snapshot, at start: Place, _ mark: ChangeLog.Mark, during pause: Pause?, _ returns: Returns) {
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

/// A snapshot that is fresh enough for a read, and the part of it that a failover may still undo.
package struct ReadBasis: Sendable {
  package enum Uncommitted: Equatable, Sendable {
    case nothing
    /// The changes from this mark to that of the snapshot.
    case since(ChangeLog.Mark)
    case unknown
  }

  package let snapshot: PublishedSnapshot
  package var uncommitted: Uncommitted = .nothing
  /// Under a read lease: keys that expire within this many milliseconds may have expired on the leader.
  package var clockMargin: Int64 = 0
}
