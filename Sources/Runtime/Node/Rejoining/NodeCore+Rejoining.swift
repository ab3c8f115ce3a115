internal import TernEngine
package import TernQuorum
internal import TernReplication

/// Takes a member back to the last offset that it shares with its new leader, so that it continues without a full sync
/// (rule 17).
///
///     nothing to cut ───────────────────────────────┐
///     a checkpoint before the fork ─▶ Rollback ─────┼─▶ PSYNC from the fork
///     files that reach the fork ────▶ reload ───────┘
///
/// The append-only file is then cut at the same offset (`Truncation`).
///
/// A rollback keeps the member's indexes, and needs no second copy of the data.
extension NodeCore {
  private var memberPosition: QuorumPosition {
    QuorumPosition(historyEpoch: quorum?.historyEpoch ?? 0, offset: engine.log.endOffset)
  }

  /// The end of what this member shares with the leader that has welcomed it; nil if the markers do not tell.
  package var fork: QuorumPosition? { syncs.divergence == nil ? quorum?.fork(ofDataUpTo: memberPosition) : nil }

  var fileReadiness: FileReadiness {
    FileReadiness(
      aof, policy: configuration.appendonly ? configuration.appendfsync : nil, logEnd: engine.log.endOffset,
      awaitsTruncation: pendingTruncation != nil, awaitsSave: persistence.isSaving && !persistence.canCancelSave)
  }

  /// Whether this member leads without a lease, or follows without a connection to its leader. Another member may then
  /// be leading.
  var lacksQuorum: Bool { offersQuorum && (leads ? lacksLease(steadyTime) : !isConnectedToPrimary) }

  package enum BaseVerdict {
    case install
    case awaitCommit
    case discard(reason: String, isUnwanted: Bool)
  }

  /// Whether a rewrite's base at this offset may replace the present files. A log cannot be cut within its base.
  package func verdict(onBaseAt offset: Int64) -> BaseVerdict {
    guard let quorum, offersQuorum, quorum.ancestry.lineage != nil, aof.isCurrent,
      offset > quorum.point.settled
    else { return .install }
    guard lacksQuorum else { return .awaitCommit }
    return .discard(
      reason: "this member has no quorum, and its last writes may not be committed",
      isUnwanted: aof.rewriting.isAutomatic)
  }

  /// Begins to rejoin the leader on `link`. Call it once the promise of that leader's epoch is on disk.
  func rejoin(on link: Int) {
    syncs.rejoining.link = link
    advanceRejoining()
  }

  func advanceRejoining() {
    guard let quorum, !shutdown.isUnderWay, !engine.isExecutingTransaction else { return }
    switch data {
    case .complete, .dropped(nil, _, _): break
    // A full sync has failed, and an election may need this member's data.
    case .unloaded(nil, _): return reload(upTo: memberPosition)
    case .loading, .receiving, .unloaded, .dropped, .rollingBack, .reloading: return
    }
    guard let link: Int = syncs.rejoining.link, link == upstream.link, upstream.awaitsData else { return }
    if data.isComplete, let fork, fork.offset < engine.log.endOffset, !rollBack(to: fork),
      aof.rewriting.baseOffset <= fork.offset
    {
      switch fileReadiness {
      case .complete: return reload(upTo: fork)
      case .busy: return
      case .unusable: break
      }
    }
    // The log may have the id of a leader whose marker has never arrived, and which this leader does not know.
    if fork == memberPosition, let replid: ReplicationID = quorum.ancestry.replids[quorum.historyEpoch] {
      upstream.resume(at: .init(replid: replid, offset: engine.log.endOffset))
    }
    syncs.rejoining.link = nil
    perform(upstream.admitted(link: link, now: steadyTime))
  }

  // MARK: the data

  private func rollBack(to fork: QuorumPosition) -> Bool {
    guard let checkpoint: Checkpoint = syncs.rejoining.checkpoints.newest(upTo: fork.offset) else { return false }
    var fork: QuorumPosition = fork
    if quorum?.plants.has(.cutsCommitted) == true { fork.offset = checkpoint.offset }
    guard let rollback = Rollback(to: fork.offset, from: checkpoint, in: engine) else { return false }
    data.beginRollback()
    beginReplay(from: checkpoint)
    let session: Session = openLoader()
    let failure: String? = rollback.run { load($0, session) }
    let database: Int = session.databaseIndex
    closeLoader(session)
    endReplay(failure: failure)
    guard failure == nil else { return true }
    cut(at: fork, database: database, mayUndoWrites: Rollback.mayUndoWrites(after: fork.offset, in: engine))
    return true
  }

  private func reload(upTo end: QuorumPosition) {
    log(.notice, "This member loads its own files again, up to offset \(end.offset)")
    unloadData()
    data.beginReload(upTo: end)
    beginReplay(from: nil)
    syncs.rejoining.reloads += 1
    beginLoading(totalBytes: 0, now: now)
    effects.append(.reloadLog(upTo: end.offset))
  }

  /// The result of `.reloadLog`.
  ///
  /// - Parameter database: the one that the log has selected at `offset`
  package func reloaded(upTo offset: Int64, database: Int, failure: String?, now: Int64) {
    guard case .reloading(let end, _) = data else { return }
    setTime(now)
    endReplay(
      failure: failure ?? (offset == end.offset ? nil : "its files end at offset \(offset) instead of \(end.offset)"))
    finishLoading(now: now)
    if data.isComplete, offset < engine.log.endOffset { cut(at: end, database: database, mayUndoWrites: true) }
    advanceRejoining()
    afterEvent()
  }

  /// - Parameter checkpoint: nil for the beginning of the files
  private func beginReplay(from checkpoint: Checkpoint?) {
    quorum?.loaded.membership = checkpoint?.membership
    engine.setNotifies(false)
    users?.beginReplay(from: checkpoint?.users)
  }

  private func endReplay(failure: String?) {
    engine.setNotifies(engine.settings.notifications != nil)
    users?.endReplay(isComplete: failure == nil)
    guard let failure else { return data.endReplay() }
    log(.warning, "This member cannot return to its earlier data, and needs a full sync: \(failure)")
    dropData(trustedAgainAt: nil)
    perform(upstream.relink(now: steadyTime))
  }

  // MARK: the log

  /// The data are those of `fork` again.
  private func cut(at fork: QuorumPosition, database: Int, mayUndoWrites: Bool) {
    log(
      .notice,
      "Removed the last \(engine.log.endOffset - fork.offset) bytes of the log, which the new leader does not have")
    syncs.rejoining.cuts += 1
    if mayUndoWrites { effects.append(.inspect(.setAsideTail(from: fork.offset))) }
    replaceData(by: .cut(at: fork, database: database, mayUndoWrites: mayUndoWrites))
  }

  package var pendingTruncation: Truncation? {
    if case .awaitingTruncation(let truncation) = data.files { truncation } else { nil }
  }

  /// The files now end at the fork. Returns false if the data were replaced again meanwhile.
  package func aofTruncated(_ truncation: Truncation, now: Int64) -> Bool {
    guard pendingTruncation == truncation else { return false }
    setTime(now)
    aof.opened(at: truncation.end.offset)
    data.filesCaughtUp()
    program.feeds.wakeAll()
    updateGates()
    return true
  }
}
