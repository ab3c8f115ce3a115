internal import TernEngine
internal import TernReplication

/// Passes events to `SafeStart`, and changes the role as it decides.
extension NodeCore {
  /// The data are loaded at the start. This does not concern members of a quorum, since an empty one wins no election.
  func noteStart() {
    signHistory()
    let isEmpty: Bool =
      quorum == nil && holdsNothing && engine.log.endOffset == 0 && configuration.replicaof.address == nil
    safeStart.noteStart(isEmpty: isEmpty, expectsFiles: configuration.keepsData, now: steadyTime)
  }

  /// Called before another node learns the name of the history. Loading may have replaced the first one.
  func signHistory() {
    guard history.origin == nil else { return }
    let follows = isReplica || configuration.replicaof.address != nil || quorum != nil
    history.sign(as: ReplicationOrigin(process.identity, configuration), isNew: !follows)
  }

  package var holdsNothing: Bool { safeStart.keyCount + engine.definitionCount == 0 }

  /// Returns an error for PSYNC if the replica would lose data that this node has lost.
  func emptyStartRefusal(_ request: [[UInt8]], of session: Session) -> CommandError? {
    guard configuration.ternSafeStart, !isReplica, request.count >= 2, let id = ReplicationID(request[0]),
      let offset = Decimal.parse(request[1]), offset > 1,
      history.isOfEarlierStart(id, isSameAddress: downstream.saysItReturns(Int(session.id))),
      let reason = safeStart.keepWaiting(session, history: request[0], offset: offset, downstream, now: steadyTime)
    else { return nil }
    reviewSafeStart(mayReclaim: false)
    // With this error, Redis's replicas keep their data and ask again.
    return CommandError("NOMASTERLINK \(reason)")
  }

  /// - Parameter mayReclaim: false in the middle of a command
  func reviewSafeStart(mayReclaim: Bool = true) {
    // The next handshake reports this.
    if isReplica, !upstream.isConnected { upstream.holdsNothing = holdsNothing }
    guard safeStart.reclaim == nil else { return advanceReclaim() }
    let isOn: Bool = configuration.ternSafeStart && !isReplica
    guard let (hasChanged, source) = safeStart.review(isOn: isOn, now: steadyTime) else { return }
    if hasChanged { updateGates() }
    // Otherwise INFO gets the reason from the gate.
    downstream.refusal = safeStart.reason == nil ? safeStart.waitingReason : nil
    guard let source, mayReclaim else { return }
    safeStart.beginReclaim(from: source, now: steadyTime)
    (upstream.reclaims, upstream.holdsNothing) = (true, true)
    replicate(source.host, source.port, reclaims: true, requestedBy: nil, now: now)
    // A rewritten configuration must not keep this.
    configuration.replicaof = ReplicationSource()
  }

  func advanceReclaim() {
    guard let source = safeStart.reclaim?.source, safeStart.endReclaim(upstream, now: steadyTime) else { return }
    upstream.reclaims = false
    guard upstream.isReplica(of: source.host, source.port) else { return updateGates() }
    log(.warning, upstream.isConnected ? "The data are back." : "The replica \(source) does not give the data back.")
    becomePrimary(requestedBy: "the safe start")
    reviewSafeStart()
  }
}
