internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Frees a member's data in memory, for a full sync that does not fit beside them or for a reload. Its files stay (rule 12).
///
/// If the files have all data, the member goes on voting with their position, but cannot lead before it has loaded them again. Otherwise it
/// counts as a member that has crashed.
struct Unloading {
  enum Files {
    case complete
    /// They will be complete when a write, a save or a rewrite has ended.
    case busy
    case unusable
  }

  private let node: NodeCore
  private let quorum: QuorumNode

  init(_ node: NodeCore, _ quorum: QuorumNode) { (self.node, self.quorum) = (node, quorum) }

  var files: Files {
    let aof: AOFState = node.aof
    if aof.truncation != nil { return .busy }
    guard node.configuration.appendonly, aof.isOn, aof.isFollowing, aof.lastWriteSucceeded else { return .unusable }
    let stored: Int64 = node.configuration.appendfsync == .no ? aof.writtenOffset : aof.syncedOffset
    // The snapshot of a save would keep all data in memory.
    if node.persistence.isSaving, !canCancelSave { return .busy }
    return aof.isCurrent && !aof.isRewriting && stored >= node.engine.log.endOffset ? .complete : .busy
  }

  /// Such a save begins again after the load, whereas one that clients wait for would begin at once.
  private var canCancelSave: Bool { node.persistence.isSavingInBackground && !node.persistence.isAwaited && !node.persistence.needsFlush }

  /// Returns why the full sync must be repeated later, if it must.
  func makeRoom(for load: StagedLoad) -> String? {
    guard !node.hasMadeRoom, !node.holdsNothing, !node.isMixed else { return nil }
    switch files {
    case .complete: leaveDataToFiles()
    case .busy: return "it does not fit beside the present data, whose files are still being written"
    // With a disk that fails, memory may have the only copy.
    case .unusable where node.configuration.appendonly: return nil
    case .unusable: dropData(trustedAgainAt: load.offset)
    }
    node.log(.notice, "Memory is short, so this member has freed its data for the full sync. Its files stay until new ones are complete.")
    return nil
  }

  func leaveDataToFiles() {
    quorum.machine?.isUnloaded = true
    free()
  }

  /// - Parameter offset: the end of the leader's log, if it is known
  func dropData(trustedAgainAt offset: Int64?) {
    quorum.machine?.dataDropped(trustedAgainAt: offset)
    node.renewHistory()
    node.upstream.forgetResumePoint()
    free()
  }

  private func free() {
    node.perform(node.downstream.disconnectAll(now: node.steadyTime))
    node.loading = LoadingState(startedAt: node.now, totalBytes: node.upstream.transferProgress?.totalBytes ?? 0, isFullSync: true)
    node.updateGates()
    if canCancelSave { node.persistence.supersedeSave() }
    node.syncs.rejoining.checkpoints.removeAll(node.engine)
    node.renewSnapshot()
    node.engine.install(node.engine.stageKeyspace())
    node.keepFunctions([])
  }
}
