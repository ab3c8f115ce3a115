internal import Synchronization
internal import TernEngine

/// Snapshots that outlive their command. Their users may end on any thread, but only a holder of the node's lock can
/// release them.
final class SnapshotLeases: Sendable {
  fileprivate let returned: Mutex<[Snapshot]> = Mutex([])

  func take(from engine: Engine) -> SnapshotLease {
    release(in: engine)
    return SnapshotLease(engine.takeSnapshot(), from: self)
  }

  /// Releases those that are no longer used.
  func release(in engine: Engine) {
    guard !engine.isExecutingTransaction else { return }
    for snapshot in returned.withLock({ exchange(&$0, with: []) }) { engine.release(snapshot) }
  }
}

/// One snapshot, for as long as this object exists.
final class SnapshotLease: Sendable {
  let snapshot: Snapshot
  private let lender: SnapshotLeases

  fileprivate init(_ snapshot: Snapshot, from lender: SnapshotLeases) {
    self.snapshot = snapshot
    self.lender = lender
  }

  deinit { lender.returned.withLock { [snapshot] in $0.append(snapshot) } }
}
