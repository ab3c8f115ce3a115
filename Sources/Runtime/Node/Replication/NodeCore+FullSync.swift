internal import TernEngine
import TernQuorum
internal import TernReplication

/// A full sync replaces the data of this node.
///
/// During a full sync, both the old and the new data are in memory. If there is not enough, the old data are removed
/// first, as in Redis without `swapdb`. Otherwise the kernel would kill the process, also at each new attempt.
///
/// Only the memory that the machine has left counts. The primary's report of its data size is not trusted, since a
/// wrong one would cost the old data.
extension NodeCore {
  func beginLoad(_ replid: ReplicationID?, _ offset: Int64) {
    abandonLoad()
    let load: StagedLoad = StagedLoad(
      engine, effects, replid: replid, offset: offset, verifiesChecksum: configuration.rdbchecksum)
    syncs.begin(from: upstream.primary, now: now)
    let isHidden: Bool = hidesOldData(isSameHistory: replid == history.replid)
    data.beginSync(load, showing: isHidden ? syncProgress : nil)
    if isHidden { program.snapshots.withdraw() }
    if loading == nil, quorum == nil, configuration.replDisklessLoad == .swapdb { engine.gates.insert(.asyncLoading) }
  }

  func load(_ bytes: UnsafeRawBufferPointer) {
    guard let load = data.sync else { return }
    var failure: String? = load.take(bytes)
    // Data arrive faster than the driver reports the memory that is left.
    if quorum != nil, failure == nil, memoryBudget.heapOverfills {
      failure = makeRoom(for: load)
    }
    if hasMadeRoom { engine.reclaim(steps: 20_000) }
    // Gives up at once, as such an RDB may never end.
    if let failure { giveUpLoad(failure) }
  }

  private func giveUpLoad(_ reason: String) {
    abandonLoad()
    let rest = hasMadeRoom && !data.isOnlyInFiles ? "The previous data were removed" : "The previous data are kept"
    log(.warning, "Failed trying to load the MASTER synchronization DB: \(reason). \(rest).")
    perform(upstream.loadFailed(link: upstream.link, reason: reason, now: steadyTime))
  }

  func abandonLoad() {
    guard let load = data.sync else { return }
    engine.discard(load.keyspace)
    endSync()
    data.abandonSync(plants: quorum?.plants ?? [])
  }

  func finishLoad(link: Int) {
    guard let load = data.sync else { return }
    if let failure = load.finish() { return giveUpLoad(failure) }
    endSync()
    keepDataThatMayBeUnique()
    replaceData(by: .fullSync(load))
    stream.begin()
    perform(upstream.loadFinished(link: link, now: steadyTime))
  }

  /// A full sync is about to replace the data. The files are set aside unless the new data certainly contain them.
  private func keepDataThatMayBeUnique() {
    let hasUniqueWrites: Bool = exchange(&safeStart.hasUniqueWrites, with: false)
    guard quorum != nil || hasUniqueWrites else { return }
    guard !holdsNothing || hasMadeRoom else { return }
    if let quorum, syncs.divergence == nil, let leader = quorum.ancestry.leader,
      leader.cluster == quorum.ancestry.lineage?.cluster, !quorum.comparison.findings.standing.isDisputed,
      leader.continues(QuorumPosition(historyEpoch: quorum.historyEpoch, offset: engine.log.endOffset))
    {
      return
    }
    effects.append(
      .inspect(.setAside(reason: "a full sync replaces them, and they may have writes that the new data lack")))
  }

  // MARK: memory

  /// The driver reports `memoryLeft` while this is true.
  package var isReceivingSync: Bool { data.sync != nil }

  /// The old data are gone and the new ones incomplete. Clients get LOADING while data arrive, and MASTERDOWN if the
  /// sync fails.
  var hasMadeRoom: Bool { data.isFreed }

  /// The progress that clients see from now on.
  var syncProgress: LoadingState {
    LoadingState(startedAt: now, totalBytes: upstream.transferProgress?.totalBytes ?? 0)
  }

  /// Reports that the machine has `available` bytes left, of `total`.
  package func memoryLeft(_ available: Int, of total: Int, now: Int64) {
    setTime(now)
    guard let staged = data.sync else { return }
    if loading != nil, let progress = upstream.transferProgress {
      loadingMoved(loadedBytes: progress.readBytes, keys: staged.keyspace.count, now: now)
    }
    let room: MemoryBudget.SyncRoom = memoryBudget.syncRoom(available: available, of: total)
    if quorum != nil, !hasMadeRoom, room <= .tight {
      if let failure: String = makeRoom(for: staged) { giveUpLoad(failure) }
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

  /// The clients' view of a full sync depends on `repl-diskless-load`, as in Redis. `swapdb`: old data are served
  /// meanwhile if they are an earlier state of the same history. Otherwise clients get LOADING, and after a failed sync
  /// the old data again. `on-empty-db`: clients get LOADING if there are no old data. `disabled`: old data are served.
  private func hidesOldData(isSameHistory: Bool) -> Bool {
    guard quorum == nil else { return false }
    switch configuration.replDisklessLoad {
    case .disabled: return false
    case .onEmptyDB: return holdsNothing
    case .swapdb: return !isSameHistory
    }
  }

  /// The sync has succeeded or failed.
  private func endSync() {
    syncs.end(now: now)
    engine.gates.remove(.asyncLoading)
  }

  /// Frees a member's data. Returns why the full sync must be repeated later, if it must.
  private func makeRoom(for load: StagedLoad) -> String? {
    guard !hasMadeRoom, !holdsNothing else { return nil }
    switch fileReadiness {
    case .complete: unloadData()
    case .busy: return "it does not fit beside the present data, whose files are still being written"
    // With a disk that fails, memory may have the only copy.
    case .unusable where configuration.appendonly: return nil
    case .unusable: dropData(trustedAgainAt: load.offset)
    }
    log(
      .notice,
      """
      Memory is short, so this member has freed its data for the full sync. Its files stay until new ones are \
      complete.
      """
    )
    return nil
  }

  private func makeRoom() {
    log(
      .warning,
      """
      There is not enough memory to keep the old data during the full sync: they are removed first, and clients \
      get LOADING until the new data are complete.
      """
    )
    dropData(trustedAgainAt: nil)
  }

  /// A promoted node must serve with the data that it has.
  func acceptLossOfData() {
    guard case .dropped = data else { return }
    data.acceptLoss()
    log(.warning, "This node was promoted before the data of its full sync were complete: it is empty.")
    replaceData(by: .unlogged)
  }
}
