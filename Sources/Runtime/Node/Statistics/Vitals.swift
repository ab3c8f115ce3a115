internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// The figures that people alert on. `INFO tern` shows them, and the metrics are made of that.
package final class Vitals {
  /// For each commit, how long its oldest reply has waited.
  @exclusivity(unchecked) var commits: DurationHistogram = DurationHistogram()
  /// The syncs of the append-only file.
  @exclusivity(unchecked) package var syncs: DurationHistogram = DurationHistogram()
  /// The attempts at a transaction that this node has rejected as the leader, because their reads were outdated.
  package var conflicts: Int = 0
  private(set) var leaderChanges: Int = 0
  private var epoch: UInt64 = 0

  /// Takes the epoch of the newest marker in the log.
  func note(historyEpoch: UInt64) {
    guard historyEpoch > epoch else { return }
    if epoch > 0 { leaderChanges += 1 }
    epoch = historyEpoch
  }
}

extension NodeStatus {
  func tellVitals(_ info: inout InfoBuilder) {
    let vitals: Vitals = node.process.vitals
    if let quorum = node.quorum {
      let report: ClusterReport? = node.clusterReport
      info.field(
        "tern_has_leader",
        report?.hasLeader ?? (node.isReplica ? node.upstream.isConnected : !node.lacksLease(node.steadyTime)))
      info.field("tern_is_leader", node.leads && !node.lacksLease(node.steadyTime))
      info.field("tern_leader_changes", vitals.leaderChanges)
      info.field("tern_read_lease_stalls", quorum.machine?.holders.stallCount ?? 0)
      info.field("tern_voters", quorum.machine?.membership.names.count ?? 0)
      // A gauge keeps its last value, so the field must not vanish with the leader.
      if let report { info.field("tern_failure_tolerance", report.tolerance ?? 0) }
    }
    vitals.commits.tell(as: "tern_commit", &info)
    vitals.syncs.tell(as: "tern_sync", &info)
    info.field("tern_conflicts", vitals.conflicts)
    info.field("tern_unreadable_records", collections.reduce(0) { $0 + $1.unreadableCount })
  }
}
