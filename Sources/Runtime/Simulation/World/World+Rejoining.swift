internal import TernEngine
internal import TernNode
internal import TernQuorum
internal import TernReplication

/// How much of a member's log has been compared with the committed one.
struct CheckedLog {
  fileprivate var matched: Int64 = 0
  fileprivate var fullSyncs: Int = 0
  /// Where it could have continued when it sent its latest PSYNC.
  fileprivate var fork: Int64?
  /// Its replication id at that time.
  fileprivate var requestedID: String = ""
}

/// Checks rule 17, and the limit on a node's memory.
extension World {
  func checkLog(of node: SimulatedNode, _ core: NodeCore) {
    if let limit: Int = node.memoryBytes, node.diesWithoutMemory, core.engine.usedBytes > limit {
      ledger.note("\(node.name) needs \(core.engine.usedBytes) bytes of memory, and has \(limit)")
    }
    let log: Log = core.engine.log
    let fullSyncs: Int = core.syncs.latest?.number ?? 0
    guard ledger.disasters == 0, !core.isReceivingSync, fullSyncs == node.checkedLog.fullSyncs else {
      node.checkedLog = CheckedLog(fullSyncs: fullSyncs)
      return
    }
    if log.endOffset < node.checkedLog.matched {
      ledger.note(
        """
        \(node.name) has cut its log at offset \(log.endOffset), although it was committed up to \
        \(node.checkedLog.matched)
        """
      )
      node.checkedLog.matched = 0
    }
    // Logs of the same id are equal. The leader's id is valid for all of its followers' logs.
    guard let leader: NodeCore = leader(of: core), leader.history.replid == core.history.replid else { return }
    node.checkedLog.matched = max(node.checkedLog.matched, min(log.endOffset, leader.quorum?.machine?.committed ?? 0))
  }

  /// A member sends PSYNC.
  func noteRequest(of node: SimulatedNode, _ core: NodeCore) {
    let fork: Int64? = core.fork?.offset
    node.checkedLog.requestedID = "\(core.history.replid)"
    node.checkedLog.fork = fork.flatMap {
      $0 == core.engine.log.endOffset || node.log?.canReload(upTo: $0) == true ? $0 : nil
    }
  }

  /// Its leader has answered with a full sync.
  func checkNeed(ofFullSyncOf node: SimulatedNode, _ core: NodeCore) {
    guard let fork: Int64 = node.checkedLog.fork, let leader: NodeCore = leader(of: core),
      leader.engine.log.startOffset <= fork,
      leader.engine.log.endOffset - fork <= leader.configuration.replBacklogSize
    else { return }
    // A leader that has joined its watched group later does not know the replication ids of earlier epochs.
    let requested = HistoryPosition(replid: node.checkedLog.requestedID, offset: fork)
    if leader.isWatchedMember, !leader.includes(requested) { return }
    ledger.note(
      """
      \(node.name) gets a needless full sync: it shares the log up to offset \(fork) with its leader, which has \
      the rest
      """
    )
  }

  private func leader(of core: NodeCore) -> NodeCore? {
    guard let epoch: UInt64 = core.quorum?.machine?.epoch, let host: Int = ledger.leaders[epoch]?.host else {
      return nil
    }
    return (processes[host] as? SimulatedNode)?.core.flatMap { $0.leadingEpoch == epoch ? $0 : nil }
  }
}
