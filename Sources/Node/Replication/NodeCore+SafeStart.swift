internal import TernEngine
internal import TernReplication

/// Protects against the best-known way to lose all data with Redis. A primary that has lost its disk starts empty, and its replicas, which
/// have the only copies, are then synced with the empty primary. With `tern-safe-start`, such a replica has to wait. This only happens if a
/// sentinel or an operator can help.
///
/// A replica waits if this node started without data, and an earlier start of a primary at this address began the replica's history
/// (`ReplicationOrigin`). So the replica followed this node, and has the lost data. All other replicas are synced, as in Redis. While a
/// replica waits:
///
///     keys here | sentinel | files gone | clients                        | until
///     ----------+----------+------------+--------------------------------+---------------------------------------------------
///     none      | yes      |            | get EMPTYSTART                 | the sentinels have promoted the replica, and made this one its
///               |          |            |                                | replica
///     none      | no       | yes        | get EMPTYSTART                 | an operator decides. From a replica of Tern, the data
///               |          |            |                                | are taken back instead (NodeCore+Reclaim.swift)
///     none      | no       | no         | are served                     | no sentinel has come within 5 seconds of the start
///     some      | yes      |            | are served, sentinels' PING is | the sentinels have promoted the replica
///               |          |            | refused                        |
///     some      | no       | yes        | are served                     | an operator decides, or the replica stops asking
///     some      | no       | no         | are served                     | no sentinel has come within 5 seconds of the start
/// A replica without keys waits for at most those 5 seconds, and no client is refused because of it.
struct SafeStart {
  /// When this node started without data, in ms since 1970; nil if it had some.
  var emptySince: Int64?
  var isNoted = false
  /// Persistence was on at that start, but there was no file.
  var hasLostFiles = false
  /// Replicas that have the lost data, by name. A replica stays in the list while it is disconnected, so that it is not emptied when it
  /// returns.
  var waiting: [String: Waiter] = [:]
  /// When a sentinel was last subscribed here, in ms since 1970. Refused sentinels reconnect from time to time.
  var watchedAt: Int64 = .min / 2
  /// The error for replicas while one of them asks.
  var waitingReason: String?
  /// The error for clients; nil while they are served.
  var reason: String?
  /// The replica that is giving the data back, and since when.
  var reclaim: (source: ServerAddress, since: Int64)?
  var hasReclaimFailed: Bool = false

  struct Waiter {
    /// Milliseconds since 1970.
    var askedAt: Int64
    /// The replica has not reported that it is empty, and its history has more than keepalives.
    var hasData: Bool
    /// The address in the form of `Session.addressWithoutPort`.
    var host: String
    var offset: Int64
    /// Where it listens; nil unless it can give its data back.
    var address: ServerAddress?
  }

  /// The time within which a disconnected replica returns.
  static let returnMilliseconds: Int64 = 60_000
  /// The time within which a sentinel that monitors this node returns.
  static let sentinelMilliseconds: Int64 = 5000
  /// Replicas ask at least once a second. A silent one may have restarted.
  static let silenceMilliseconds: Int64 = 15_000
  /// A silent replica may also have been promoted. Then the sentinels wait until this node has answered PING for 8 seconds, and make it a
  /// replica.
  static let watchedSilenceMilliseconds: Int64 = 5000
  /// Before that, writes of clients would be lost.
  static let demotionMilliseconds: Int64 = 18_000
}

extension NodeCore {
  /// The data are loaded at the start. This does not concern members of a quorum, since an empty one wins no election.
  func noteStart() {
    // DEBUG RELOAD comes here, too, long after the start.
    signHistory()
    guard quorum == nil, !safeStart.isNoted else { return }
    safeStart.isNoted = true
    guard holdsNothing, engine.log.endOffset == 0, configuration.replicaof.address == nil else { return }
    safeStart.emptySince = now
    safeStart.hasLostFiles = configuration.appendonly || !configuration.savePoints.points.isEmpty
  }

  /// Called before another node learns the name of the history. Loading may have replaced the first one.
  func signHistory() {
    guard history.origin == nil else { return }
    let follows = isReplica || configuration.replicaof.address != nil || quorum != nil
    history.sign(as: ReplicationOrigin(process.identity, configuration), isNew: !follows)
  }

  var holdsNothing: Bool { (0..<engine.databaseCount).allSatisfy { engine.database($0).count == 0 } }

  private var isWatchedBySentinel: Bool {
    if engine.pubsub.subscriberCount(Array("__sentinel__:hello".utf8)) > 0 { safeStart.watchedAt = now }
    return now - safeStart.watchedAt < SafeStart.sentinelMilliseconds
  }

  /// Returns an error for PSYNC if the replica would lose data that this node has lost.
  func emptyStartRefusal(_ request: [[UInt8]], of session: Session) -> CommandError? {
    guard configuration.ternSafeStart, !isReplica, let since = safeStart.emptySince, request.count >= 2,
      let id = ReplicationID(request[0]), let offset = Decimal.parse(request[1]), offset > 1, history.isOfEarlierStart(id)
    else { return nil }
    let name = downstream.candidateName(Int(session.id), address: session.peerHost)
    // One history with data in 14 has such a length, too. With a sentinel it is always chance, as its messages are in the stream.
    let hasOnlyKeepalives: Bool = (offset - 1).isMultiple(of: DownstreamMachine.keepaliveBytes) && !isWatchedBySentinel
    let hasData = !downstream.saysItIsEmpty(Int(session.id)) && !hasOnlyKeepalives
    guard keepsWaiting(hasData: hasData, isKnown: safeStart.waiting[name] != nil, since: since) else { return nil }
    safeStart.waiting[name] = .init(
      askedAt: now, hasData: hasData, host: session.addressWithoutPort, offset: offset,
      address: downstream.isTern(Int(session.id)) ? ServerAddress(name) : nil)
    let reason =
      safeStart.waitingReason
      ?? "this primary started empty, and the replica at \(session.peerHost) has data of the history \(printable(request[0])) up to "
      + "offset \(offset - 1): fail over to it, or let it be emptied by CONFIG SET tern-safe-start no"
    if safeStart.waitingReason == nil {
      safeStart.waitingReason = reason
      log(.warning, "Replica \(name) is kept waiting: \(reason)")
    }
    reviewSafeStart(mayReclaim: false)
    // With this error, Redis's replicas keep their data and ask again.
    return CommandError("NOMASTERLINK \(reason)")
  }

  /// The replica has the data of this start now.
  func noteServed(_ replica: DownstreamMachine.Replica) { safeStart.waiting[replica.name] = nil }

  private func keepsWaiting(hasData: Bool, isKnown: Bool, since: Int64) -> Bool {
    let age = now - since
    guard isKnown || age <= SafeStart.returnMilliseconds else { return false }
    if age < SafeStart.sentinelMilliseconds { return true }
    return hasData && (isWatchedBySentinel || safeStart.hasLostFiles)
  }

  /// Applies the table above. Sentinels and replicas may have come or gone.
  ///
  /// - Parameter mayReclaim: false in the middle of a command
  func reviewSafeStart(mayReclaim: Bool = true) {
    // The next handshake reports this.
    if isReplica, !upstream.isConnected { upstream.holdsNothing = holdsNothing }
    guard safeStart.reclaim == nil else { return advanceReclaim() }
    guard let waitingReason = safeStart.waitingReason else { return }
    let isOn = configuration.ternSafeStart && !isReplica
    let isWatched = isWatchedBySentinel
    let silence = isWatched ? SafeStart.watchedSilenceMilliseconds : SafeStart.silenceMilliseconds
    let waiting = safeStart.waiting.values.filter { isOn && now - $0.askedAt <= silence }
    let hasData = waiting.contains(where: \.hasData)
    let awaitsDemotion =
      isOn && isWatched && safeStart.waiting.values.contains { $0.hasData && now - $0.askedAt <= SafeStart.demotionMilliseconds }
    let isClosed = (hasData || awaitsDemotion) && holdsNothing && (isWatched || safeStart.hasLostFiles)
    let source: ServerAddress? = isClosed ? reclaimSource(among: waiting, isWatched: isWatched) : nil
    let text: String = source == nil ? "EMPTYSTART \(waitingReason)" : Self.reclaimText
    if engine.settings.emptyStartText != text { engine.settings.emptyStartText = text }
    if isClosed { answerPings(of: waiting, silence: silence) }
    if isClosed != (safeStart.reason != nil) {
      log(.warning, isClosed ? "Clients are not served: \(waitingReason)" : "Clients are served again.")
      safeStart.reason = isClosed ? waitingReason : nil
      updateGates()
    }
    if hasData && isWatched { engine.gates.insert(.passedOver) } else { engine.gates.remove(.passedOver) }
    if waiting.isEmpty, !isClosed { safeStart.waitingReason = nil }
    // Otherwise INFO gets the reason from the gate.
    downstream.refusal = isClosed ? nil : safeStart.waitingReason
    if let source, mayReclaim, now - (safeStart.emptySince ?? now) >= SafeStart.sentinelMilliseconds { beginReclaim(from: source) }
  }

  /// Sentinels consider a node down if it refuses PING. But a replica of Redis also begins with a PING, and disconnects if it is refused.
  /// So it gets one reply before it counts as silent, and can ask again.
  private func answerPings(of waiting: [SafeStart.Waiter], silence: Int64) {
    let due = waiting.filter { now - $0.askedAt > silence / 2 }
    let isAwaited = waiting.contains(where: \.hasData)
    let answered = !isAwaited ? AnsweredPings.all : due.isEmpty ? .none : .first(from: Set(due.map(\.host)))
    if engine.settings.emptyStartPings != answered { engine.settings.emptyStartPings = answered }
  }
}

extension ReplicationOrigin {
  /// A node without a port cannot be identified after a restart, so each start has another origin.
  init(_ identity: NodeCore.Identity, _ configuration: Configuration) {
    let host = configuration.replicaAnnounceIP ?? identity.machineMark
    let port = configuration.replicaAnnouncePort > 0 ? configuration.replicaAnnouncePort : configuration.linkPort
    self.init(place: port > 0 ? "\(host):\(port)" : identity.runID, start: identity.runID)
  }
}

extension NodeCore.Identity {
  /// The last digits of the run id are the same for all processes of a machine.
  package static let machineMarkCount = 8
  var machineMark: String { String(runID.suffix(Self.machineMarkCount)) }
}
