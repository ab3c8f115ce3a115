internal import TernEngine
internal import TernReplication

/// Passes events to `SafeStart`, and changes the role as it decides.
extension NodeCore {
  /// The data are loaded at the start. This does not concern members of a quorum, whose elections compare the logs.
  package func noteStart() {
    signHistory()
    // DEBUG RELOAD loads data long after the start.
    guard !safeStart.isNoted else { return }
    guard quorum == nil, configuration.replicaof.address == nil else { return safeStart.noteStart(nil) }
    guard holdsNothing, engine.log.endOffset == 0 else { return protectReplicas(aheadOf: history) }
    safeStart.noteStart(.init(data: .empty(hasLostFiles: configuration.keepsData), time: steadyTime))
  }

  /// The data come from a backup. A restore to a stated time is a deliberate rollback, which replicas follow.
  func noteRestore() {
    let isProtected: Bool = quorum == nil && configuration.replicaof.address == nil
    guard isProtected, configuration.backup.restoreTo.isEmpty else { return safeStart.noteStart(nil) }
    // The node does not continue the backup's history, but compares its replicas with it.
    let restored: ReplicationHistory? = persistence.loaded.restored.map {
      ReplicationHistory.restarted(saved: $0.id, offset: $0.end, newID: history.replid)
    }
    protectReplicas(aheadOf: restored ?? history)
  }

  /// From now on, replicas keep the writes that the present data lack.
  private func protectReplicas(aheadOf history: ReplicationHistory) {
    let point = RestartPoint(history)
    safeStart.noteStart(.init(data: .loaded(point, changeCount: persistence.changeCount), time: steadyTime))
  }

  /// Prepares the facts by which a primary that has lost data recognizes this replica's. Call it before a handshake.
  func describeDataToPrimary() {
    upstream.holdsNothing = holdsNothing
    guard quorum == nil else { return }
    let end: Int64 = engine.log.endOffset
    let dataEnd: Int64 = stream.idleTail.upperBound == end ? stream.idleTail.lowerBound : end
    // Data that differ from their history are not worth keeping.
    upstream.past = ReplicaPast(dataEnd: syncs.divergence == nil ? dataEnd : 0, ancestors: history.ancestors)
  }

  /// Called before another node learns the name of the history. Loading may have replaced the first one.
  func signHistory() {
    guard history.origin == nil else { return }
    let follows = isReplica || configuration.replicaof.address != nil || quorum != nil
    history.sign(as: ReplicationOrigin(process.identity, configuration), isNew: !follows)
  }

  package var holdsNothing: Bool { safeStart.keyCount + engine.definitionCount == 0 }

  /// Returns an error for PSYNC if the replica would lose data that this node has lost.
  func safeStartRefusal(_ request: [[UInt8]], of session: Session) -> CommandError? {
    guard configuration.ternSafeStart, !isReplica, request.count >= 2, let id = ReplicationID(request[0]),
      let offset = Decimal.parse(request[1]), offset > 1
    else { return nil }
    let replica = FormerHistory(id: id, end: offset - 1)
    guard let reason = safeStart.keepWaiting(session, replica: replica, history: history, downstream, now: steadyTime)
    else { return nil }
    reviewSafeStart(mayReclaim: false)
    // With this error, Redis's replicas keep their data and ask again.
    return CommandError("NOMASTERLINK \(reason)")
  }

  /// - Parameter mayReclaim: false in the middle of a command
  func reviewSafeStart(mayReclaim: Bool = true) {
    guard safeStart.reclaim == nil else { return advanceReclaim() }
    let isOn: Bool = configuration.ternSafeStart && !isReplica
    let changeCount: Int64 = persistence.changeCount
    guard let (hasChanged, source) = safeStart.review(isOn: isOn, changeCount: changeCount, now: steadyTime) else {
      return
    }
    if hasChanged { updateGates() }
    // Otherwise INFO gets the reason from the gate.
    downstream.refusal = safeStart.reason == nil ? safeStart.waitingReason : nil
    guard let source, mayReclaim else { return }
    safeStart.beginReclaim(from: source, now: steadyTime)
    upstream.reclaims = true
    replicate(source.host, source.port, reclaims: true, requestedBy: nil, now: now)
    // A rewritten configuration must not keep this.
    configuration.replicaof = ReplicationSource()
  }

  func advanceReclaim() {
    guard let source = safeStart.reclaim?.source, safeStart.endReclaim(upstream, now: steadyTime) else { return }
    upstream.reclaims = false
    guard upstream.isReplica(of: source.host, source.port) else { return updateGates() }
    let hasData: Bool = upstream.isConnected
    log(.warning, hasData ? "The data are back." : "The replica \(source) does not give the data back.")
    becomePrimary(requestedBy: "the safe start")
    // A replica that returns later may have still more.
    if hasData { protectReplicas(aheadOf: history) }
    reviewSafeStart()
  }
}
