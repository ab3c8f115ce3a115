internal import TernEngine

/// Snapshots that are encoded outside the lock, for files and for full syncs. The replicas of a group share a snapshot.
/// It is released when the group is complete and the last transfer has ended.
struct SnapshotJobs {
  private struct Group {
    let job: RDBJob
    /// The transfers and measurements under way.
    var users = 0
    var isOver = false
  }

  private var groups: [Int: Group] = [:]
  private var created = 0
  /// Snapshots without a fork in Redis, and those before CONFIG RESETSTAT.
  private var unforked = 0

  /// The number of a new job.
  mutating func next(isForked: Bool) -> Int {
    if !isForked { unforked += 1 }
    created += 1
    return created
  }

  /// How often Redis would have forked: once for each background save, rewrite and full sync.
  var forkCount: Int { max(0, created - unforked) }
  mutating func resetForkCount() { unforked = created }

  // MARK: full syncs

  var hasGroups: Bool { !groups.isEmpty }
  mutating func open(_ group: Int, _ job: RDBJob) { groups[group] = Group(job: job) }
  /// Whether a replica still needs this group's snapshot.
  func isWanted(_ group: Int) -> Bool { groups[group].map { !$0.isOver } ?? false }

  /// Returns the snapshot for another transfer or measurement, until `endUse`; nil if it was released.
  mutating func use(_ group: Int) -> RDBJob? {
    groups[group]?.users += 1
    return groups[group]?.job
  }

  /// Returns the snapshot if it must be released now.
  mutating func endUse(_ group: Int) -> Snapshot? {
    groups[group]?.users -= 1
    return closeIfUnused(group)
  }

  /// The group takes no further replicas. Returns the snapshot if it must be released now.
  mutating func end(_ group: Int) -> Snapshot? {
    groups[group]?.isOver = true
    return closeIfUnused(group)
  }

  private mutating func closeIfUnused(_ group: Int) -> Snapshot? {
    guard let present = groups[group], present.isOver, present.users <= 0 else { return nil }
    groups[group] = nil
    return present.job.snapshot
  }
}
