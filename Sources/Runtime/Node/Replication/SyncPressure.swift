internal import TernEngine
internal import TernReplication

/// Keeps a leader within its memory while it serves a full sync, whose snapshot holds every value that is overwritten meanwhile.
///
/// The sync of a member must end for the cluster to be safe, so writers wait for it. Any other replica has to try again.
struct SyncPressure {
  let node: NodeCore

  /// The process is nearly full, and snapshots are a considerable part of the reason.
  var snapshotsOverfill: Bool {
    let memory: ProcessMemory = node.process.memory
    return memory.systemBytes > 0 && memory.residentBytes > memory.systemBytes / 10 * 9
      && node.engine.retiredBytes > memory.systemBytes / 16
  }

  var isHigh: Bool { node.leads && snapshotsOverfill && node.downstream.replicas.contains { $0.group != nil } }

  /// Returns whether writers must wait.
  func relieve() -> Bool {
    guard isHigh else { return false }
    for replica in node.downstream.replicas where replica.group != nil && node.quorum?.leadership.members[replica.id] == nil {
      node.log(.warning, "Cancelled the full sync of replica \(replica.name): not enough memory for its snapshot")
      node.perform(node.downstream.drop(replica.id, now: node.steadyTime))
    }
    return isHigh
  }
}
