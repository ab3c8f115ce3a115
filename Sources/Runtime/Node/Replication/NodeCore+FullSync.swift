internal import TernEngine
import TernQuorum
internal import TernReplication

/// A full sync replaces the data of this node.
///
/// During a full sync, both the old and the new data are in memory. If there is not enough, the old data are removed first, as in Redis
/// without `swapdb`. Otherwise the kernel would kill the process, also at each new attempt.
///
/// Only the memory that the machine has left counts. The primary's report of its data size is not trusted, since a wrong one would cost the
/// old data.
extension NodeCore {
  func beginLoad(_ replid: ReplicationID?, _ offset: Int64) {
    abandonLoad()
    let load: StagedLoad = StagedLoad(engine, effects, replid: replid, offset: offset, verifiesChecksum: configuration.rdbchecksum)
    syncs.begin(load, from: upstream.primary, now: now)
    showLoading(isSameHistory: replid == history.replid)
  }

  func load(_ bytes: UnsafeRawBufferPointer) {
    guard let load = syncs.staged else { return }
    var failure: String? = load.take(bytes)
    // Data arrive faster than the driver reports the memory that is left.
    if let quorum, failure == nil, memoryBudget.heapOverfills {
      failure = Unloading(self, quorum).makeRoom(for: load)
    }
    if hasMadeRoom { engine.reclaim(steps: 20_000) }
    // Gives up at once, as such an RDB may never end.
    if let failure { giveUpLoad(failure) }
  }

  private func giveUpLoad(_ reason: String) {
    abandonLoad()
    let rest = hasMadeRoom && quorum?.isUnloaded != true ? "The previous data were removed" : "The previous data are kept"
    log(.warning, "Failed trying to load the MASTER synchronization DB: \(reason). \(rest).")
    perform(upstream.loadFailed(link: upstream.link, reason: reason, now: steadyTime))
  }

  func abandonLoad() {
    guard let load = syncs.staged else { return }
    engine.discard(load.keyspace)
    syncs.end(now: now)
    endShownLoading()
  }

  func finishLoad(link: Int) {
    guard let load = syncs.staged else { return }
    if let failure = load.finish() { return giveUpLoad(failure) }
    syncs.end(now: now)
    endShownLoading()
    perform(downstream.disconnectAll(now: steadyTime))
    keepDataThatMayBeUnique()
    engine.install(load.keyspace)
    syncs.divergence = nil
    roomIsFilled()
    keepFunctions(load.functions)
    // A leader of an earlier release sends none.
    if let table: UserTable = load.users { users?.replaceTable(by: table) }
    if let replid = load.replid { history.adoptFullResync(replid) } else { renewHistory() }
    engine.log.reset(to: load.offset)
    engine.log.isActive = true
    engine.effects.forgetDatabase()
    downstream.logReset(to: load.offset)
    program.logWasReplaced()
    downstream.activateBacklog(now: steadyTime)
    dataReplaced()
    quorum?.ancestry = isMixed ? Ancestry() : load.ancestry
    quorumDataReplaced(load.historyEpoch, load.membership)
    openStream()
    stream.begin()
    stream.session?.selectStreamed(max(0, load.streamDatabase), of: engine.databaseCount)
    // The RDB file has other data, or is missing. With an append-only file, `dataReplaced` has already ordered new files.
    if !configuration.appendonly, !configuration.savePoints.points.isEmpty { persistence.isScheduled = true }
    perform(upstream.loadFinished(link: link, now: steadyTime))
  }

  /// A full sync is about to replace the data. The files are set aside unless the new data certainly contain them.
  private func keepDataThatMayBeUnique() {
    guard quorum != nil || !configuration.ternCluster.isEmpty, !holdsNothing || hasMadeRoom else { return }
    if let quorum, !isMixed, syncs.divergence == nil, let leader = quorum.ancestry.leader,
      leader.cluster == quorum.ancestry.lineage?.cluster,
      leader.continues(QuorumPosition(historyEpoch: quorum.historyEpoch, offset: engine.log.endOffset))
    {
      return
    }
    effects.append(.inspect(.setAside(reason: "a full sync replaces them, and they may have writes that the new data lack")))
  }

  // MARK: memory

  /// The driver reports `memoryLeft` while this is true.
  package var isReceivingSync: Bool { syncs.staged != nil }

  /// The old data are gone and the new ones incomplete. Clients get LOADING while data arrive, and MASTERDOWN if the sync fails.
  var hasMadeRoom: Bool { loading?.isFullSync ?? false }

  /// Reports that the machine has `available` bytes left, of `total`.
  package func memoryLeft(_ available: Int, of total: Int, now: Int64) {
    setTime(now)
    guard let staged = syncs.staged else { return }
    if loading != nil, let progress = upstream.transferProgress {
      loadingMoved(loadedBytes: progress.readBytes, keys: staged.keyspace.count, now: now)
    }
    let room: MemoryBudget.SyncRoom = memoryBudget.syncRoom(available: available, of: total)
    if let quorum, !hasMadeRoom, room <= .tight {
      if let failure: String = Unloading(self, quorum).makeRoom(for: staged) { giveUpLoad(failure) }
      if hasMadeRoom || !isReceivingSync { return afterEvent() }
    }
    guard room <= .scarce else { return }
    if !hasMadeRoom, quorum == nil, !holdsNothing {
      makeRoom()
    } else if room == .exhausted, !engine.reclaim(steps: 1_000_000) {
      giveUpLoad("there is not enough memory for it")
      updateGates()
    }
    afterEvent()
  }

  /// The clients' view of a full sync depends on `repl-diskless-load`, as in Redis. `swapdb`: old data are served meanwhile if they are an
  /// earlier state of the same history. Otherwise clients get LOADING, and after a failed sync the old data again. `on-empty-db`: clients
  /// get LOADING if there are no old data. `disabled`: old data are served.
  private func showLoading(isSameHistory: Bool) {
    guard loading == nil, quorum == nil else { return }
    switch configuration.replDisklessLoad {
    case .disabled: return
    case .onEmptyDB: if !holdsNothing { return }
    case .swapdb: if isSameHistory { return _ = engine.gates.insert(.asyncLoading) }
    }
    loading = LoadingState(startedAt: now, totalBytes: upstream.transferProgress?.totalBytes ?? 0)
    engine.gates.insert(.loading)
    program.snapshots.withdraw()
  }

  /// The sync has succeeded or failed.
  private func endShownLoading() {
    engine.gates.remove(.asyncLoading)
    guard loading != nil, !hasMadeRoom else { return }
    loading = nil
    engine.gates.remove(.loading)
  }

  private func makeRoom() {
    log(
      .warning,
      "There is not enough memory to keep the old data during the full sync: they are removed first, and clients get LOADING until the new data are complete."
    )
    perform(downstream.disconnectAll(now: steadyTime))
    // An empty node has no history, and must not be promoted.
    renewHistory()
    upstream.forgetResumePoint()
    loading = LoadingState(startedAt: now, totalBytes: upstream.transferProgress?.totalBytes ?? 0, isFullSync: true)
    engine.install(engine.stageKeyspace())
    updateGates()
  }

  /// The data are complete again, or (`isPromoted`) the node must serve with the data that it has.
  func roomIsFilled(isPromoted: Bool = false) {
    guard hasMadeRoom else { return }
    loading = nil
    engine.gates.remove(.loading)
    guard isPromoted else { return }
    log(.warning, "This node was promoted before the data of its full sync were complete: it is empty.")
    // The append-only file still has the old data.
    dataReplaced()
  }
}
