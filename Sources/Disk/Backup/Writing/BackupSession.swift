/// The state of this node's current *run*, which is one period in which the node writes the backup.
///
/// The `Shipper`, the `Keeper` and their helpers share this object, and use it only on the thread that steps the
/// `BackupMachine`. Properties whose names end in `At` are steady times: milliseconds of a monotonic clock.
final class BackupSession {
  /// What must be true of the store for a run that begins a new timeline to complete its first snapshot.
  enum Condition {
    /// The store's newest timeline was written by a run that precedes this run.
    case noLaterRun
    /// The backup still ends with the given object, so no other node has written since the takeover. A nil object means
    /// that the store held no backup at the takeover, and must still have no complete snapshot.
    case endsWith(BackupObject?)
  }

  let run: BackupObject.Run
  /// The value of `BackupJournal.era` when the run began. The run ends when the journal's era changes.
  let era: Int
  let beganAt: Int64
  private let condition: Condition
  /// The node's state at the most recent step at which the node was still the leader.
  var leadership: BackupLeadership
  var leadershipSeenAt: Int64
  /// Whether the run's timeline has a complete snapshot, written either by this run or by an earlier run.
  var hasSnapshot: Bool
  /// The offset up to which the log has been uploaded to the store.
  var cursor: Int64
  /// The latest time of the segments and heartbeats uploaded to the timeline, in milliseconds since 1970.
  var lastTime: Int64
  /// When the shipper's last successful upload began, or nil if the shipper has not uploaded anything yet.
  var lastUploadBeganAt: Int64?
  /// When this run was last known to own the backup. It is nil after a failed upload or an idle period, which makes the
  /// shipper list the store before its next upload.
  var confirmedAt: Int64?
  var idlePeriod: IdlePeriod?
  /// When the writer last had a reason to stay active, such as a change to the data. The delay before an idle period
  /// counts from this time.
  private(set) var lastActiveAt: Int64
  /// Whether the node still has the leadership in which this run began.
  var isLeading: Bool = true
  /// Whether the run has ended. A run that has ended starts no further uploads or removals.
  var isOver: Bool = false

  /// - Parameter tip: The last object of the timeline that the run continues, or nil if the run begins a new timeline.
  init(
    _ run: BackupObject.Run, leadership: BackupLeadership, era: Int, condition: Condition,
    continuing tip: BackupObject?, steady: Int64
  ) {
    self.run = run
    self.leadership = leadership
    self.era = era
    self.condition = condition
    hasSnapshot = tip != nil
    lastTime = tip?.lastTime ?? 0
    leadershipSeenAt = steady
    cursor = run.fork
    beganAt = steady
    lastActiveAt = steady
    confirmedAt = steady
  }

  var isActive: Bool { isLeading && !isOver }

  /// Ends the current idle period, if there is one, and restarts the delay before the next idle period.
  func wake(at steady: Int64) {
    lastActiveAt = steady
    if idlePeriod.take() != nil { confirmedAt = nil }
  }

  /// Checks in a fresh catalog that this run still owns the backup, and ends the run otherwise. The next takeover
  /// attempt then determines what has happened to the store.
  func confirmOwnership(in catalog: BackupCatalog, at steady: Int64) {
    // If the idle heartbeat is no longer the backup's last object, the newest objects may have been deleted. The writer
    // wakes up, because such a loss only shows as a gap once a new heartbeat records where the log should end.
    if let idlePeriod, catalog.only(run.source).newest?.tip != idlePeriod.heartbeat { wake(at: steady) }
    if owns(catalog) {
      confirmedAt = steady
    } else {
      isOver = true
    }
  }

  private func owns(_ catalog: BackupCatalog) -> Bool {
    let newest: BackupTimeline? = catalog.only(run.source).newest
    if newest?.run == run { return true }
    let isNewestRunEarlier: Bool = newest?.run.precedes(run) == true
    if hasSnapshot {
      // Until this run's first upload, the timeline that the run continues still ends with an earlier run's objects.
      guard lastUploadBeganAt == nil else { return false }
      return newest?.name == run.timeline && isNewestRunEarlier
    }
    switch condition {
    case .noLaterRun: return isNewestRunEarlier
    case .endsWith(let tip?): return newest?.tip == tip
    case .endsWith(nil): return !catalog.timelines.contains { !$0.snapshots.isEmpty }
    }
  }
}
