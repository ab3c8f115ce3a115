internal import TernEngine
package import TernQuorum
internal import TernReplication

/// Takes a member back to the last offset that it shares with its new leader, so that it continues without a full sync (rule 17).
///
///     nothing to cut ───────────────────────────────┐
///     a checkpoint before the fork ─▶ Rollback ─────┼─▶ PSYNC from the fork
///     files that reach the fork ────▶ reload ───────┘
///
/// The append-only file is then cut at the same offset (`Truncation`).
package struct Rejoining {
  struct State {
    let checkpoints: Checkpoints = Checkpoints()
    /// The link whose PSYNC waits.
    var link: Int?
    /// The files are being loaded up to here.
    var reloadEnd: QuorumPosition?
    /// Commands run again, so they must not publish anything.
    var isReplaying: Bool = false
    var cuts: Int = 0
    var reloads: Int = 0
  }

  private let node: NodeCore
  private let quorum: QuorumNode
  private var engine: Engine { node.engine }
  private var state: State {
    get { node.syncs.rejoining }
    nonmutating set { node.syncs.rejoining = newValue }
  }

  package init?(_ node: NodeCore) {
    guard let quorum: QuorumNode = node.quorum else { return nil }
    (self.node, self.quorum) = (node, quorum)
  }

  private var position: QuorumPosition { QuorumPosition(historyEpoch: quorum.historyEpoch, offset: engine.log.endOffset) }

  /// The end of what this member shares with the leader that has welcomed it; nil if the markers do not tell.
  package var fork: QuorumPosition? {
    node.syncs.divergence == nil ? quorum.ancestry.fork(ofDataUpTo: position, settled: quorum.point.settled) : nil
  }

  /// No file may be written from memory now.
  package var lacksData: Bool { quorum.isUnloaded || node.hasMadeRoom }

  /// Another member may be leading already.
  var lacksQuorum: Bool { node.offersQuorum && (node.leads ? node.lacksLease(node.steadyTime) : !node.isConnectedToPrimary) }

  package enum BaseVerdict {
    case install
    case awaitCommit
    case discard(reason: String, isUnwanted: Bool)
  }

  /// Whether a rewrite's base at this offset may replace the present files. A log cannot be cut within its base.
  package func verdict(onBaseAt offset: Int64) -> BaseVerdict {
    guard node.offersQuorum, quorum.ancestry.lineage != nil, node.aof.isCurrent,
      offset > quorum.point.settled
    else { return .install }
    guard lacksQuorum else { return .awaitCommit }
    return .discard(
      reason: "this member has no quorum, and its last writes may not be committed", isUnwanted: node.aof.rewriting.isAutomatic)
  }

  /// The promise for the leader on this link is on disk.
  func begin(link: Int) {
    state.link = link
    advance()
  }

  func tick() {
    advance()
    state.checkpoints.tick(node, quorum)
  }

  private func advance() {
    guard state.reloadEnd == nil, !node.isReceivingSync, !node.shutdown.isUnderWay, !engine.isExecutingTransaction else { return }
    // A full sync has failed, and an election may need this member's data.
    if quorum.isUnloaded { return reload(upTo: position) }
    guard let link: Int = state.link, link == node.upstream.link, node.upstream.awaitsData else { return }
    if let fork, fork.offset < engine.log.endOffset, !rollBack(to: fork), node.aof.rewriting.baseOffset <= fork.offset {
      switch Unloading(node, quorum).files {
      case .complete: return reload(upTo: fork)
      case .busy: return
      case .unusable: break
      }
    }
    // The log may have the id of a leader whose marker has never arrived, and which this leader does not know.
    if fork == position, let replid: ReplicationID = quorum.ancestry.replids[quorum.historyEpoch] {
      node.upstream.resume(at: .init(replid: replid, offset: engine.log.endOffset))
    }
    state.link = nil
    node.perform(node.upstream.admitted(link: link, now: node.steadyTime))
  }

  // MARK: the data

  private func rollBack(to fork: QuorumPosition) -> Bool {
    guard let checkpoint: Checkpoint = state.checkpoints.newest(upTo: fork.offset) else { return false }
    var fork: QuorumPosition = fork
    if quorum.plants.has(.cutsCommitted) { fork.offset = checkpoint.offset }
    guard let rollback = Rollback(to: fork.offset, from: checkpoint, in: node) else { return false }
    beginReplay(membership: checkpoint.membership)
    node.users?.beginReplay(from: checkpoint.users)
    let session: Session = node.openLoader()
    let failure: String? = rollback.run(on: session)
    let database: Int = session.databaseIndex
    node.closeLoader(session)
    endReplay()
    node.users?.endReplay(isComplete: failure == nil)
    if let failure { giveUp(failure) } else { cut(at: fork, database: database, mayHaveWrites: rollback.mayUndoWrites) }
    return true
  }

  private func reload(upTo end: QuorumPosition) {
    node.log(.notice, "This member loads its own files again, up to offset \(end.offset)")
    Unloading(node, quorum).leaveDataToFiles()
    beginReplay(membership: nil)
    node.users?.beginReplay(from: nil)
    state.reloadEnd = end
    state.reloads += 1
    node.beginLoading(totalBytes: 0, now: node.now)
    node.effects.append(.reloadLog(upTo: end.offset))
  }

  /// The result of `.reloadLog`.
  ///
  /// - Parameter database: the one that the log has selected at `offset`
  package func reloaded(upTo offset: Int64, database: Int, failure: String?, now: Int64) {
    guard let end: QuorumPosition = state.reloadEnd else { return }
    state.reloadEnd = nil
    endReplay()
    node.users?.endReplay(isComplete: failure == nil && offset == end.offset)
    quorum.machine?.isUnloaded = false
    node.finishLoading(now: now)
    if failure != nil || offset != end.offset {
      giveUp(failure ?? "its files end at offset \(offset) instead of \(end.offset)")
    } else if offset < engine.log.endOffset {
      cut(at: end, database: database, mayHaveWrites: true)
    }
    advance()
    node.afterEvent()
  }

  private func beginReplay(membership: QuorumMembership?) {
    state.isReplaying = true
    quorum.loaded.membership = membership
    engine.setNotifies(false)
  }

  private func endReplay() {
    state.isReplaying = false
    engine.setNotifies(engine.settings.notifications != nil)
  }

  private func giveUp(_ reason: String) {
    node.log(.warning, "This member cannot return to its earlier data, and needs a full sync: \(reason)")
    Unloading(node, quorum).dropData(trustedAgainAt: nil)
    node.perform(node.upstream.relink(now: node.steadyTime))
  }

  // MARK: the log

  /// The data are those of `fork` again.
  private func cut(at fork: QuorumPosition, database: Int, mayHaveWrites: Bool) {
    node.log(.notice, "Removed the last \(engine.log.endOffset - fork.offset) bytes of the log, which the new leader does not have")
    state.cuts += 1
    if mayHaveWrites { node.effects.append(.inspect(.setAsideTail(from: fork.offset))) }
    node.perform(node.downstream.disconnectAll(now: node.steadyTime))
    let start: Int64 = min(fork.offset, max(engine.log.startOffset, fork.offset - Int64(CheckpointPace.allowance)))
    let backlog: [UInt8] = engine.log.bytes(from: start, limit: Int(fork.offset - start)) ?? []
    engine.log.reset(to: fork.offset - Int64(backlog.count))
    engine.log.append(backlog)
    engine.effects.forgetDatabase()
    node.downstream.logReset(to: fork.offset)
    node.program.logWasReplaced(after: fork.offset)
    node.openStream()
    node.stream.session?.selectStreamed(database, of: engine.databaseCount)

    quorum.ancestry.removeEpochs(after: fork.historyEpoch)
    node.history.adoptFullResync(quorum.ancestry.replids[fork.historyEpoch] ?? node.newReplicationID())
    if node.upstream.isReplica { node.upstream.resume(at: .init(replid: node.history.replid, offset: fork.offset)) }
    let canTruncate: Bool = node.configuration.appendonly && node.aof.isCurrent && !node.aof.isRewriting
    node.dataReplaced()
    if canTruncate { node.aof.rewriting.truncation = Truncation(end: fork, database: database) }
    node.quorumDataReplaced(fork.historyEpoch, quorum.loaded.membership)
    if node.configuration.keepsData, !node.configuration.appendonly { node.persistence.isScheduled = true }
    // People copy that file as a backup, so it must not keep the undone writes.
    let isInFile: Bool = node.persistence.last.logOffset.map { $0 > fork.offset } ?? !node.configuration.savePoints.points.isEmpty
    if mayHaveWrites, isInFile { node.persistence.isScheduled = true }
  }
}
