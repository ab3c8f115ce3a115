internal import TernBackup
internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// The only code that replaces or frees all of a node's data. `DataState` decides when either is allowed. Everything
/// here runs under the node's lock.
///
/// Any part of the node that remembers an offset, a snapshot or anything else about the data must be reset in
/// `replaceData`, never by a caller of `replaceData`, so that no kind of replacement can miss it.
///
/// The *fork* is the last log position that a member shares with its new leader.
extension NodeCore {
  /// The progress of the load that clients are waiting for, or nil while clients are served.
  package var loading: LoadingState? { data.progress }

  /// Whether memory lacks some or all of the node's data. While it does, no file may be written from memory.
  package var lacksData: Bool { data.lacksData }

  // MARK: replacing

  /// Switches the node to new data, and resets every part that depends on the old data.
  func replaceData(by replacement: Replacement) {
    let start: Replacement.LogStart? = replacement.logStart
    if start != nil { perform(downstream.disconnectAll(now: steadyTime)) }
    adopt(replacement)
    engine.derived.checks.lookForCatalog(in: engine)
    if let start { restartLog(at: start) }
    let unchangedUpTo: Int64? = start.flatMap { $0.keepsPast ? $0.offset : nil }
    program.logWasReplaced(after: unchangedUpTo ?? -1)
    switch replacement {
    // The loaded data came from the files, so the files and the checkpoints taken during the load are up to date. The
    // quorum machine has not started yet, so it needs no notice either.
    case .saved: break
    case .fullSync(let load):
      engine.log.isActive = true
      downstream.activateBacklog(now: steadyTime)
      outdateCopies(truncation: nil)
      noteCopiedData(ofEpoch: load.historyEpoch)
      quorumDataReplaced(historyEpoch: load.historyEpoch, membership: load.membership)
    case .cut(let fork, let database, _):
      outdateCopies(truncation: Truncation(end: fork, database: database))
      quorumDataReplaced(historyEpoch: fork.historyEpoch, membership: quorum?.loaded.membership)
    case .unlogged: outdateCopies(truncation: nil)
    }
    if needsSave(after: replacement) { persistence.isScheduled = true }
    invariant(!data.lacksData, "a replacement leaves data in memory")
  }

  /// Adopts the state that accompanies the new data, such as their replication history. For a full sync, this also
  /// installs the keys. In the other cases, the code that loads the data installs them.
  private func adopt(_ replacement: Replacement) {
    switch replacement {
    case .saved(let saved, _, _): history = saved
    case .fullSync(let load):
      engine.install(load.keyspace)
      data.installSync()
      syncs.divergence = nil
      keepFunctions(load.functions)
      // Only a leader that shares users sends a user table.
      if let table: UserTable = load.users { users?.replaceTable(by: table) }
      if let replid: ReplicationID = load.replid {
        history.adoptFullResync(replid)
        history.inherit(load.formerHistories)
      } else {
        renewHistory()
      }
      quorum?.adopt(load.ancestry)
    case .cut(let fork, _, _):
      quorum?.ancestry.removeEpochs(after: fork.historyEpoch)
      history.adoptFullResync(quorum?.ancestry.replids[fork.historyEpoch] ?? newReplicationID())
      if upstream.isReplica { upstream.resume(at: .init(replid: history.replid, offset: fork.offset)) }
    case .unlogged: break
    }
  }

  /// Restarts the log at `start`, and resets the replication streams to the replicas and from the primary.
  ///
  /// If the old log is still valid up to that offset, its last `CheckpointPace.allowance` bytes are kept as a backlog.
  private func restartLog(at start: Replacement.LogStart) {
    let oldestToKeep: Int64 = max(engine.log.startOffset, start.offset - Int64(CheckpointPace.allowance))
    let backlogStart: Int64 = min(start.offset, oldestToKeep)
    let backlogBytes: Int = Int(start.offset - backlogStart)
    let backlog: [UInt8] = start.keepsPast ? engine.log.bytes(from: backlogStart, limit: backlogBytes) ?? [] : []
    engine.log.reset(to: start.offset - Int64(backlog.count))
    if !backlog.isEmpty { engine.log.append(backlog) }
    engine.effects.forgetDatabase()
    downstream.logReset(to: start.offset)
    guard let database: Int = start.database else { return }
    openStream()
    stream.session?.selectStreamed(max(0, database), of: engine.databaseCount)
  }

  /// Invalidates everything that still holds the replaced data: a running save, the checkpoints, the backup and the
  /// append-only file.
  ///
  /// - Parameter truncation: Where to truncate the append-only file instead of rewriting it, or nil if only a rewrite
  ///   will do.
  private func outdateCopies(truncation: Truncation?) {
    if !shutdown.isLastSave { persistence.supersedeSave() }
    syncs.rejoining.checkpoints.removeAll(engine)
    backup.interrupt(isReplica: isReplica)
    if let truncation, canTruncateAOF {
      data.requestTruncation(truncation)
    } else {
      data.outdateFiles()
    }
    restartAOF()
  }

  private var canTruncateAOF: Bool { configuration.appendonly && aof.isCurrent && !aof.isRewriting }

  /// Whether the RDB file must be saved again after this replacement.
  private func needsSave(after replacement: Replacement) -> Bool {
    let hasSavePoints: Bool = !configuration.savePoints.points.isEmpty
    switch replacement {
    case .saved, .unlogged: return false
    case .fullSync: return !configuration.appendonly && hasSavePoints
    case .cut(let fork, _, let mayUndoWrites):
      // Operators copy the RDB file as a backup, so it must not keep writes that the cut has undone.
      let isSavedPastFork: Bool = persistence.last.logOffset.map { $0 > fork.offset } ?? hasSavePoints
      let mayContainUndoneWrites: Bool = mayUndoWrites && isSavedPastFork
      let restartsFromRDB: Bool = configuration.keepsData && !configuration.appendonly
      return restartsFromRDB || mayContainUndoneWrites
    }
  }

  // MARK: freeing

  /// Frees the in-memory data of a member whose files contain all of them. The member keeps voting in elections, with
  /// the position of its files.
  func unloadData() {
    data.unload(syncProgress)
    freeMemory()
  }

  /// Frees the in-memory data when they will not be loaded again from the files. The files are kept (rule 12).
  /// Elections then distrust a member as if it had lost data in a crash.
  ///
  /// - Parameter offset: The end of the leader's log, or nil if it is unknown. The member is trusted again once its own
  ///   log has reached this offset.
  func dropData(trustedAgainAt offset: Int64?) {
    quorum?.machine?.dataDropped(trustedAgainAt: offset)
    // An empty node must not claim its former replication history, or it could be promoted as if it had the data.
    renewHistory()
    upstream.forgetResumePoint()
    data.drop(syncProgress)
    freeMemory()
  }

  /// Empties the keyspace, and releases everything that would keep the old data in memory.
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

  /// Makes the engine answer LOADING, or stop doing so, according to the `DataState`.
  ///
  /// If the data were dropped and no full sync is arriving, the loading gate is left as it is, until `updateGates`
  /// replaces it with another gate. Otherwise clients could read the empty keyspace in between.
  func updateLoadingGate() {
    if data.answersLoading {
      engine.gates.insert(.loading)
    } else if !data.isFreed {
      engine.gates.remove(.loading)
    }
  }

  /// Checks the invariants between the `DataState` and the other parts of the node. They hold between events, but not
  /// necessarily during an event.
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
