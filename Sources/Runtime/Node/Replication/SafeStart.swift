internal import TernEngine
internal import TernReplication

/// Protects against the best-known way to lose data with Redis. A primary restarts empty or from older files, and its
/// replicas, which have the only copies of the lost writes, are then synced with it. With `tern-safe-start`, such a
/// replica has to wait.
///
/// After a start without data, a replica waits if an earlier start of a primary at this address began its history
/// (`ReplicationOrigin`). After a start with data, the `RestartPoint` decides. All other replicas are synced, as in
/// Redis. While a replica waits, the first row that fits applies:
///
///     this node            | the replica           | sentinel | clients          | until
///     ---------------------+-----------------------+----------+------------------+-----------------------------------
///     is empty             |                       | yes      | get EMPTYSTART   | the sentinels have promoted the
///                          |                       |          |                  | replica, and demoted this node
///     has taken no write   | runs Tern, and has    |          | get LOADING      | this node has taken the data back
///                          | all that this one has |          |                  |
///                          | has the longer log,   | yes      | get EMPTYSTART   | as in the first row, but for at
///                          | and has come in time  |          |                  | most three minutes
///     is empty, files gone |                       |          | get EMPTYSTART   | an operator decides
///                          |                       |          | are served       | an operator decides
///
/// A replica without keys waits for at most 5 seconds, and no client is refused because of it.
///
/// To take its data back, the primary is for one full sync a replica of the replica that has the most. Only Tern's
/// replicas serve a sync while their own link is down.
final class SafeStart: NodePart {
  /// The beginning of this node's time as a primary that nobody has promoted.
  struct Start {
    enum Data {
      /// - Parameter hasLostFiles: persistence is on, but there was no file
      case empty(hasLostFiles: Bool)
      /// - Parameter changeCount: `PersistenceState.changeCount` after loading
      case loaded(RestartPoint, changeCount: Int64)
    }

    let data: Data
    /// In `steadyTime`.
    let time: Int64

    var isEmpty: Bool { if case .empty = data { true } else { false } }
    var hasLostFiles: Bool { if case .empty(let hasLostFiles) = data { hasLostFiles } else { false } }
    var description: String { isEmpty ? "empty" : "with older data" }
  }

  /// nil if no replica is protected: this node has started as a replica or a member, or has followed another node.
  private var start: Start?
  private(set) var isNoted: Bool = false
  /// This node was demoted in favour of a waiting replica, which lacks some of its writes.
  var hasUniqueWrites: Bool = false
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
    var lead: RestartPoint.Lead
    /// It first asked within `returnMilliseconds` of the start.
    var isEarly: Bool
    /// Where it listens; nil unless it can give its data back.
    var address: ServerAddress?
  }

  /// The time within which a disconnected replica returns.
  private static let returnMilliseconds: Int64 = 60_000
  /// Running replicas try to connect once a second.
  private static let firstContactMilliseconds: Int64 = 2000
  /// The time within which a sentinel that monitors this node returns.
  private static let sentinelMilliseconds: Int64 = 5000
  /// Replicas ask at least once a second. A silent one may have restarted.
  private static let silenceMilliseconds: Int64 = 15_000
  /// A silent replica may also have been promoted. Then the sentinels wait until this node has answered PING for 8
  /// seconds, and make it a replica.
  private static let monitoredSilenceMilliseconds: Int64 = 5000
  /// Before that, writes of clients would be lost.
  private static let demotionMilliseconds: Int64 = 18_000

  /// Sentinels that have not promoted a replica by then cannot, and a primary with data is better than none.
  private static let failoverMilliseconds: Int64 = 180_000

  /// A sync that has not begun by then will not.
  private static let reclaimTimeout: Int64 = 15_000

  /// The node has just started, and a replica may still bring newer data, which any write here would prevent.
  var expectsReplicas: Bool { start.map { steadyTime - $0.time < Self.firstContactMilliseconds } ?? false }

  /// - Parameter start: nil protects no replica
  func noteStart(_ start: Start?) {
    self.start = start
    isNoted = true
    waiting = [:]
  }

  /// The node follows a new primary. Unless that is to take data back, somebody has chosen that primary's data.
  func noteNewPrimary(isReclaim: Bool, changeCount: Int64) {
    reason = nil
    guard !isReclaim, start != nil else { return }
    let isCopied: Bool = hasTakenNoWrite(changeCount) && waiting.values.allSatisfy { $0.lead == .superset }
    hasUniqueWrites = !waiting.isEmpty && !isCopied
    start = nil
  }

  private func hasTakenNoWrite(_ changeCount: Int64) -> Bool {
    if case .loaded(_, let loadedCount)? = start?.data { return changeCount == loadedCount }
    return keyCount + engine.definitionCount == 0
  }

  private func isMonitoredBySentinel(now: Int64) -> Bool {
    if engine.pubsub.subscriberCount(ClusterTies.sentinelChannel) > 0 { monitoredAt = now }
    return now - monitoredAt < Self.sentinelMilliseconds
  }

  /// Returns why a replica must wait; nil if it need not.
  ///
  /// - Parameter replica: its history, and the end of its log
  func keepWaiting(
    _ session: Session, replica: FormerHistory, history: ReplicationHistory, _ downstream: DownstreamMachine, now: Int64
  ) -> String? {
    guard let start else { return nil }
    let id: Int = Int(session.id)
    let name: String = downstream.candidateName(id, address: session.peerHost)
    let age: Int64 = now - start.time
    let isEarly: Bool = waiting[name]?.isEarly ?? (age <= Self.returnMilliseconds)
    let isSameAddress: Bool = downstream.saysItReturns(id)
    let lead: RestartPoint.Lead
    var hasData: Bool = true
    switch start.data {
    case .empty:
      guard isEarly, history.isOfEarlierStart(replica.id, isSameAddress: isSameAddress) else { return nil }
      // One history with data in 14 has such a length, too. With a sentinel it is always chance, as its messages are
      // in the stream. Tern says whether it is empty.
      let hasOnlyKeepalives: Bool =
        replica.end.isMultiple(of: DownstreamMachine.keepaliveBytes) && !downstream.isTern(id)
        && !isMonitoredBySentinel(now: now)
      hasData = !downstream.saysItIsEmpty(id) && !hasOnlyKeepalives
      guard hasData || age < Self.sentinelMilliseconds else { return nil }
      lead = .superset
    case .loaded(let point, _):
      let past: ReplicaPast? = downstream.past(of: id)
      guard let found = point.lead(of: replica, past: past, isSameAddress: isSameAddress, over: history) else {
        return nil
      }
      // Nothing shows that unrelated data are the later ones. A replica that was away for long has earlier ones.
      guard found != .unrelated || isEarly && !downstream.saysItIsEmpty(id) else { return nil }
      lead = found
    }
    waiting[name] = Waiter(
      askedAt: now, hasData: hasData, host: session.addressWithoutPort, offset: replica.end, lead: lead,
      isEarly: isEarly, address: downstream.isTern(id) ? ServerAddress(name) : nil)
    if let waitingReason { return waitingReason }
    let reason: String = """
      this primary started \(start.description), and the replica at \(session.peerHost) has data of the history \
      \(replica.id) up to offset \(replica.end): fail over to it, or let it be \
      \(start.isEmpty ? "emptied" : "rolled back") by CONFIG SET tern-safe-start no
      """
    waitingReason = reason
    log(.warning, "Replica \(name) is kept waiting: \(reason)")
    return reason
  }

  /// The replica has the data of this start now.
  func noteServed(_ replica: String) { waiting[replica] = nil }

  /// Applies the table above. Sentinels and replicas may have come or gone.
  ///
  /// - Returns: whether `reason` has changed, and the replica to take the data back from now; nil if no replica has
  ///   been kept waiting
  func review(isOn: Bool, changeCount: Int64, now: Int64) -> (hasChanged: Bool, source: ServerAddress?)? {
    guard let waitingReason else { return nil }
    let isMonitored: Bool = isMonitoredBySentinel(now: now)
    let silence: Int64 = isMonitored ? Self.monitoredSilenceMilliseconds : Self.silenceMilliseconds
    let known: [Waiter] = isOn ? waiting.sorted { $0.key < $1.key }.map(\.value) : []
    let asking: [Waiter] = known.filter { now - $0.askedAt <= silence }
    let age: Int64 = now - (start?.time ?? now)
    let isUnchanged: Bool = hasTakenNoWrite(changeCount)
    let isEmpty: Bool = isUnchanged && start?.isEmpty == true

    let mayReclaim: Bool = isUnchanged && !hasReclaimFailed && !(isEmpty && isMonitored)
    let best: Waiter? = asking.filter { $0.hasData && $0.lead == .superset }.max { $0.offset < $1.offset }
    let source: ServerAddress? = mayReclaim ? best?.address : nil
    func shouldBePromoted(_ waiter: Waiter) -> Bool {
      guard isMonitored, source == nil, waiter.hasData else { return false }
      let isBetter: Bool = waiter.lead == .superset || waiter.lead == .longer
      return isEmpty || isBetter && waiter.isEarly && age < Self.failoverMilliseconds
    }
    let awaitsPromotion: Bool = asking.contains(where: shouldBePromoted)
    let awaitsDemotion: Bool = known.contains { shouldBePromoted($0) && now - $0.askedAt <= Self.demotionMilliseconds }
    let awaitsOperator: Bool = isEmpty && start?.hasLostFiles == true && best != nil
    let awaitsReplica: Bool = source != nil || awaitsPromotion || awaitsOperator
    let isClosed: Bool = awaitsReplica || awaitsDemotion

    let text: String = source == nil ? "EMPTYSTART \(waitingReason)" : "LOADING this \(reclaimText) a replica"
    if engine.settings.emptyStartText != text { engine.settings.emptyStartText = text }
    if isClosed { answerPings(of: asking, isAwaited: awaitsReplica, silence: silence, now: now) }
    let hasChanged: Bool = isClosed != (reason != nil)
    if hasChanged {
      log(.warning, isClosed ? "Clients are not served: \(waitingReason)" : "Clients are served again.")
      reason = isClosed ? waitingReason : nil
    }
    if awaitsPromotion { engine.gates.insert(.passedOver) } else { engine.gates.remove(.passedOver) }
    if asking.isEmpty, !isClosed { self.waitingReason = nil }
    return (hasChanged, age >= Self.sentinelMilliseconds ? source : nil)
  }

  /// Sentinels consider a node down if it refuses PING. But a replica of Redis also begins with a PING, and disconnects
  /// if it is refused. So it gets one reply before it counts as silent, and can ask again.
  private func answerPings(of waiting: [Waiter], isAwaited: Bool, silence: Int64, now: Int64) {
    let due = waiting.filter { now - $0.askedAt > silence / 2 }
    let answered = !isAwaited ? AnsweredPings.all : due.isEmpty ? .none : .first(from: Set(due.map(\.host)))
    if engine.settings.emptyStartPings != answered { engine.settings.emptyStartPings = answered }
  }

  // MARK: taking the data back

  /// Replicas recognize the first words in the error for their PING.
  private var reclaimText: String {
    "primary has started \(start?.description ?? "again"), and takes its data back from"
  }

  func beginReclaim(from source: ServerAddress, now: Int64) {
    log(
      .warning,
      """
      This \(reclaimText) the replica \(source). To roll the replicas back instead, start the primary from its \
      older files with tern-safe-start no.
      """
    )
    (reclaim, engine.settings.emptyStartPings) = ((source, now), .none)
  }

  /// Returns whether the attempt is over.
  func endReclaim(_ upstream: UpstreamMachine, now: Int64) -> Bool {
    guard let (source, since) = reclaim else { return false }
    let hasFailed: Bool = !upstream.awaitsData && (upstream.wasRefused || now - since > Self.reclaimTimeout)
    guard !upstream.isReplica(of: source.host, source.port) || upstream.isConnected || hasFailed else { return false }
    (reclaim, hasReclaimFailed) = (nil, !upstream.isConnected)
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
