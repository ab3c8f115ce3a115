internal import Synchronization

/// What the reads of one node share.
final class ReadState: Sendable {
  /// nil without a quorum, and with a `slotCheck`, which must see each read.
  let snapshots: SnapshotReads?
  let commands: SnapshotCommands = SnapshotCommands()
  let views: SnapshotViews = SnapshotViews()
  /// The latest information about a leader without a relay; see `ReadConsistency.atMost`.
  let leaderSight: Mutex<LeaderSight?> = Mutex(nil)

  init(snapshots: SnapshotReads?) { self.snapshots = snapshots }
}
