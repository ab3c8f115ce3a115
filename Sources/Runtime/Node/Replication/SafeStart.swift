internal import TernEngine
internal import TernReplication

/// Protects against the best-known way to lose all data with Redis. A primary that has lost its disk starts empty, and
/// its replicas, which have the only copies, are then synced with the empty primary. With `tern-safe-start`, such a
/// replica has to wait. This only happens if a sentinel or an operator can help.
///
/// A replica waits if this node started without data, and an earlier start of a primary at this address began the
/// replica's history (`ReplicationOrigin`). So the replica followed this node, and has the lost data. All other
/// replicas are synced, as in Redis. While a replica waits:
///
///     keys here | sentinel | files gone | clients            | until
///     ----------+----------+------------+--------------------+-------------------------------------------------------
///     none      | yes      |            | get EMPTYSTART     | the sentinels have promoted the replica, and made this
///               |          |            |                    | node its replica
///     none      | no       | yes        | get EMPTYSTART     | an operator decides. From a replica of Tern, the data
///               |          |            |                    | are taken back instead
///     none      | no       | no         | are served         | no sentinel has come within 5 seconds of the start
///     some      | yes      |            | are served, but a  | the sentinels have promoted the replica
///               |          |            | sentinel's PING is |
///               |          |            | refused            |
///     some      | no       | yes        | are served         | an operator decides, or the replica stops asking
///     some      | no       | no         | are served         | no sentinel has come within 5 seconds of the start
///
/// A replica without keys waits for at most those 5 seconds, and no client is refused because of it.
///
/// To take its data back, the primary is for one full sync a replica of the replica that has the most. Only Tern's
/// replicas serve a sync while their own link is down.
final class SafeStart: NodePart {
  /// When this node started without data, in `steadyTime`; nil if it had some.
  private var emptySince: Int64?
  private var isNoted = false
  /// Persistence was on at that start, but there was no file.
  private var hasLostFiles = false
  /// Replicas that have the lost data, by name. A replica stays in the list while it is disconnected, so that it is not
  /// emptied when it returns.
  private var waiting: [String: Waiter] = [:]
  /// When a sentinel was last subscribed here, in `steadyTime`. Refused sentinels reconnect from time to time.
  private var monitoredAt: Int64 = .min / 2
  /// The error for replicas while one of them asks.
  private(set) var waitingReason: String?
  /// The error for clients; nil while they are served.
  private(set) var reason: String?
  /// The replica that is giving the data back, and since when.
  private(set) var reclaim: (source: ServerAddress, since: Int64)?
  private var hasReclaimFailed: Bool = false

  private struct Waiter {
    /// In `steadyTime`.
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
  private static let returnMilliseconds: Int64 = 60_000
  /// The time within which a sentinel that monitors this node returns.
  private static let sentinelMilliseconds: Int64 = 5000
  /// Replicas ask at least once a second. A silent one may have restarted.
  private static let silenceMilliseconds: Int64 = 15_000
  /// A silent replica may also have been promoted. Then the sentinels wait until this node has answered PING for 8
  /// seconds, and make it a replica.
  private static let monitoredSilenceMilliseconds: Int64 = 5000
  /// Before that, writes of clients would be lost.
  private static let demotionMilliseconds: Int64 = 18_000

  /// A sync that has not begun by then will not.
  private static let reclaimTimeout: Int64 = 15_000
  private static let reclaimText: String =
    "LOADING this primary has started empty, and takes its data back from a replica"

  /// Only the first call counts, since DEBUG RELOAD loads data long after the start.
  func noteStart(isEmpty: Bool, expectsFiles: Bool, now: Int64) {
    if !isNoted, isEmpty { (emptySince, hasLostFiles) = (now, expectsFiles) }
    isNoted = true
  }

  /// The node follows a new primary. Unless that is to take data back, it has more data than were lost here.
  func noteNewPrimary(keepsWaiters: Bool) {
    reason = nil
    if !keepsWaiters { emptySince = nil }
  }

  private func isMonitoredBySentinel(now: Int64) -> Bool {
    if engine.pubsub.subscriberCount(Array("__sentinel__:hello".utf8)) > 0 { monitoredAt = now }
    return now - monitoredAt < Self.sentinelMilliseconds
  }

  /// Returns why a replica that asks for `offset` of a history from an earlier start must wait; nil if it need not.
  func keepWaiting(_ session: Session, history: [UInt8], offset: Int64, _ downstream: DownstreamMachine, now: Int64)
    -> String?
  {
    guard let since = emptySince else { return nil }
    let name = downstream.candidateName(Int(session.id), address: session.peerHost)
    // One history with data in 14 has such a length, too. With a sentinel it is always chance, as its messages are in
    // the stream.
    let hasOnlyKeepalives: Bool =
      (offset - 1).isMultiple(of: DownstreamMachine.keepaliveBytes) && !isMonitoredBySentinel(now: now)
    let hasData = !downstream.saysItIsEmpty(Int(session.id)) && !hasOnlyKeepalives
    guard keepsWaiting(hasData: hasData, isKnown: waiting[name] != nil, age: now - since, now: now) else { return nil }
    waiting[name] = .init(
      askedAt: now, hasData: hasData, host: session.addressWithoutPort, offset: offset,
      address: downstream.isTern(Int(session.id)) ? ServerAddress(name) : nil)
    let reason =
      waitingReason
      ?? "this primary started empty, and the replica at \(session.peerHost) has data of the history "
      + "\(printable(history)) up to offset \(offset - 1): fail over to it, or let it be emptied by "
      + "CONFIG SET tern-safe-start no"
    if waitingReason == nil {
      waitingReason = reason
      log(.warning, "Replica \(name) is kept waiting: \(reason)")
    }
    return reason
  }

  /// The replica has the data of this start now.
  func noteServed(_ replica: String) { waiting[replica] = nil }

  private func keepsWaiting(hasData: Bool, isKnown: Bool, age: Int64, now: Int64) -> Bool {
    guard isKnown || age <= Self.returnMilliseconds else { return false }
    if age < Self.sentinelMilliseconds { return true }
    return hasData && (isMonitoredBySentinel(now: now) || hasLostFiles)
  }

  /// Applies the table above. Sentinels and replicas may have come or gone.
  ///
  /// - Returns: whether `reason` has changed, and the replica to take the data back from now; nil if no replica has
  ///   been kept waiting
  func review(isOn: Bool, now: Int64) -> (hasChanged: Bool, source: ServerAddress?)? {
    guard let waitingReason else { return nil }
    let isMonitored = isMonitoredBySentinel(now: now)
    let silence = isMonitored ? Self.monitoredSilenceMilliseconds : Self.silenceMilliseconds
    let waiting = self.waiting.values.filter { isOn && now - $0.askedAt <= silence }
    let hasData = waiting.contains(where: \.hasData)
    let awaitsDemotion =
      isOn && isMonitored
      && self.waiting.values.contains { $0.hasData && now - $0.askedAt <= Self.demotionMilliseconds }
    let isClosed =
      (hasData || awaitsDemotion) && keyCount + engine.definitionCount == 0 && (isMonitored || hasLostFiles)
    // Without a source, an operator or a sentinel must decide.
    let source: ServerAddress? =
      isClosed && !isMonitored && !hasReclaimFailed
      ? waiting.filter(\.hasData).max { $0.offset < $1.offset }?.address : nil
    let text: String = source == nil ? "EMPTYSTART \(waitingReason)" : Self.reclaimText
    if engine.settings.emptyStartText != text { engine.settings.emptyStartText = text }
    if isClosed { answerPings(of: waiting, silence: silence, now: now) }
    let hasChanged: Bool = isClosed != (reason != nil)
    if hasChanged {
      log(.warning, isClosed ? "Clients are not served: \(waitingReason)" : "Clients are served again.")
      reason = isClosed ? waitingReason : nil
    }
    if hasData && isMonitored { engine.gates.insert(.passedOver) } else { engine.gates.remove(.passedOver) }
    if waiting.isEmpty, !isClosed { self.waitingReason = nil }
    return (hasChanged, now - (emptySince ?? now) >= Self.sentinelMilliseconds ? source : nil)
  }

  /// Sentinels consider a node down if it refuses PING. But a replica of Redis also begins with a PING, and disconnects
  /// if it is refused. So it gets one reply before it counts as silent, and can ask again.
  private func answerPings(of waiting: [Waiter], silence: Int64, now: Int64) {
    let due = waiting.filter { now - $0.askedAt > silence / 2 }
    let isAwaited = waiting.contains(where: \.hasData)
    let answered = !isAwaited ? AnsweredPings.all : due.isEmpty ? .none : .first(from: Set(due.map(\.host)))
    if engine.settings.emptyStartPings != answered { engine.settings.emptyStartPings = answered }
  }

  // MARK: taking the data back

  func beginReclaim(from source: ServerAddress, now: Int64) {
    log(.warning, "This primary has started empty. It takes its data back from the replica \(source).")
    (reclaim, engine.settings.emptyStartPings) = ((source, now), .none)
  }

  /// Returns whether the attempt is over.
  func endReclaim(_ upstream: UpstreamMachine, now: Int64) -> Bool {
    guard let (source, since) = reclaim else { return false }
    let hasFailed: Bool = !upstream.awaitsData && (upstream.wasRefused || now - since > Self.reclaimTimeout)
    guard !upstream.isReplica(of: source.host, source.port) || upstream.isConnected || hasFailed else { return false }
    (reclaim, hasReclaimFailed) = (nil, !upstream.isConnected)
    if upstream.isConnected { (emptySince, waiting) = (nil, [:]) }
    return true
  }
}

extension ReplicationOrigin {
  /// A node without a port cannot be identified after a restart, so each start has another origin.
  init(_ identity: NodeCore.Identity, _ configuration: Configuration) {
    let host = configuration.replicaAnnounceIP ?? identity.machineMark
    let port = configuration.replicaAnnouncePort > 0 ? configuration.replicaAnnouncePort : configuration.linkPort
    self.init(address: port > 0 ? "\(host):\(port)" : identity.runID, start: identity.runID)
  }
}

extension NodeCore.Identity {
  /// The last digits of the run id are the same for all processes of a machine.
  package static let machineMarkCount = 8
  var machineMark: String { String(runID.suffix(Self.machineMarkCount)) }
}
