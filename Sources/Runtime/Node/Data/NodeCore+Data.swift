internal import TernBackup
internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// The one way to replace a node's data, and the one way to free them. `DataState` says when each may happen.
///
/// A part that remembers an offset, a snapshot or anything else about the data is reset in `replaceData`, never by one
/// of its callers.
extension NodeCore {
  /// nil while clients are served.
  package var loading: LoadingState? { data.progress }

  /// No file may be written from memory now.
  package var lacksData: Bool { data.lacksData }

  // MARK: replacing

  func replaceData(by replacement: Replacement) {
    let start: Replacement.LogStart? = replacement.logStart
    if start != nil { perform(downstream.disconnectAll(now: steadyTime)) }
    adopt(replacement)
    if let start { restartLog(at: start) }
    program.logWasReplaced(after: start.flatMap { $0.keepsPast ? $0.offset : nil } ?? -1)
    switch replacement {
    // The files and their checkpoints have these data, and the member has not started.
    case .saved: break
    case .fullSync(let load):
      engine.log.isActive = true
      downstream.activateBacklog(now: steadyTime)
      outdateCopies(truncation: nil)
      quorumDataReplaced(load.historyEpoch, load.membership)
    case .cut(let fork, let database, _):
      outdateCopies(truncation: Truncation(end: fork, database: database))
      quorumDataReplaced(fork.historyEpoch, quorum?.loaded.membership)
    case .unlogged: outdateCopies(truncation: nil)
    }
    if needsSave(after: replacement) { persistence.isScheduled = true }
    invariant(!data.lacksData, "a replacement leaves data in memory")
  }

  /// Takes what comes with the new data. Except in a full sync, a loader puts the keys in place.
  private func adopt(_ replacement: Replacement) {
    switch replacement {
    case .saved(let saved, _, _): history = saved
    case .fullSync(let load):
      engine.install(load.keyspace)
      data.installSync()
      syncs.divergence = nil
      keepFunctions(load.functions)
      // A leader of an earlier release sends none.
      if let table: UserTable = load.users { users?.replaceTable(by: table) }
      if let replid: ReplicationID = load.replid { history.adoptFullResync(replid) } else { renewHistory() }
      quorum?.adopt(isMixed ? Ancestry() : load.ancestry)
    case .cut(let fork, _, _):
      quorum?.ancestry.removeEpochs(after: fork.historyEpoch)
      history.adoptFullResync(quorum?.ancestry.replids[fork.historyEpoch] ?? newReplicationID())
      if upstream.isReplica { upstream.resume(at: .init(replid: history.replid, offset: fork.offset)) }
    case .unlogged: break
    }
  }

  /// Resets the log, and the streams from and to other nodes.
  private func restartLog(at start: Replacement.LogStart) {
    let first: Int64 = min(start.offset, max(engine.log.startOffset, start.offset - Int64(CheckpointPace.allowance)))
    let backlog: [UInt8] = start.keepsPast ? engine.log.bytes(from: first, limit: Int(start.offset - first)) ?? [] : []
    engine.log.reset(to: start.offset - Int64(backlog.count))
    if !backlog.isEmpty { engine.log.append(backlog) }
    engine.effects.forgetDatabase()
    downstream.logReset(to: start.offset)
    guard let database: Int = start.database else { return }
    openStream()
    stream.session?.selectStreamed(max(0, database), of: engine.databaseCount)
  }

  /// Saves, checkpoints, the backup and the append-only file have the former data.
  private func outdateCopies(truncation: Truncation?) {
    if !shutdown.isLastSave { persistence.supersedeSave() }
    syncs.rejoining.checkpoints.removeAll(engine)
    backup.interrupt(isReplica: isReplica)
    if let truncation, configuration.appendonly, aof.isCurrent, !aof.isRewriting {
      data.requestTruncation(truncation)
    } else {
      data.outdateFiles()
    }
    restartAOF()
  }

  /// Whether the RDB file must be written again.
  private func needsSave(after replacement: Replacement) -> Bool {
    let hasSavePoints: Bool = !configuration.savePoints.points.isEmpty
    switch replacement {
    case .saved, .unlogged: return false
    case .fullSync: return !configuration.appendonly && hasSavePoints
    case .cut(let fork, _, let mayUndoWrites):
      // People copy that file as a backup, so it must not keep the undone writes.
      let isInFile: Bool = persistence.last.logOffset.map { $0 > fork.offset } ?? hasSavePoints
      return configuration.keepsData && !configuration.appendonly || mayUndoWrites && isInFile
    }
  }

  // MARK: freeing

  /// Frees the data of a member whose files have them all. It goes on voting with their position.
  func unloadData() {
    data.unload(syncProgress)
    freeMemory()
  }

  /// Frees data that will not be loaded again. The files stay (rule 12), and a member counts as one that has crashed.
  ///
  /// - Parameter offset: the end of the leader's log, if it is known
  func dropData(trustedAgainAt offset: Int64?) {
    quorum?.machine?.dataDropped(trustedAgainAt: offset)
    // An empty node has no history, and must not be promoted.
    renewHistory()
    upstream.forgetResumePoint()
    data.drop(syncProgress)
    freeMemory()
  }

  private func freeMemory() {
    perform(downstream.disconnectAll(now: steadyTime))
    updateGates()
    if persistence.canCancelSave { persistence.supersedeSave() }
    syncs.rejoining.checkpoints.removeAll(engine)
    renewSnapshot()
    engine.install(engine.stageKeyspace())
    keepFunctions([])
  }

  // MARK: following the state

  /// Dropped data keep the gate until `updateGates` shuts another one in its place.
  func updateLoadingGate() {
    if data.answersLoading { engine.gates.insert(.loading) } else if !data.isFreed { engine.gates.remove(.loading) }
  }

  /// What holds between events.
  func checkDataInvariants() {
    invariant(!data.repeatsCommands || data.isOnlyInFiles, "a rollback ends within its event")
    invariant(
      !data.lacksData || isReplica && !isConnectedToPrimary,
      "a node without its data neither leads nor applies a stream")
    invariant(
      !data.lacksData || !engine.gates.isDisjoint(with: [.loading, .stale, .notLeader]),
      "a node without its data serves nothing")
    invariant(!data.isFreed || syncs.rejoining.checkpoints.start == .max, "no checkpoint holds freed data")
    invariant(data.files == .matching || !aof.isCurrent, "files of replaced data are not continued")
    invariant(pendingTruncation == nil || aof.files == .outdated, "nothing is appended before a truncation")
    invariant(
      engine.log.startOffset <= pendingTruncation?.end.offset ?? .max, "the log after a truncation stays in memory")
  }
}
