package import TernEngine

/// The instance that a `Snapshot` was taken from. Holding it keeps the snapshot's memory valid.
package protocol SnapshotOwner: Sendable {
  var readContext: ReadContext { get }
  var coder: any ValueCoder { get }

  /// Frees the old versions that only this snapshot has kept, now or later.
  func release(_ snapshot: TernEngine.Snapshot)
}
