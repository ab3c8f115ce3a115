internal import TernEngine
internal import TernReplication

/// A primary that has lost its files, and that no sentinel watches, takes its data back from the replica that has the most. It is that
/// replica's replica for one full sync. Only Tern's replicas serve a sync while their own link is down.
extension NodeCore {
  static let reclaimText: String = "LOADING this primary has started empty, and takes its data back from a replica"
  /// A sync that has not begun by then will not.
  private static let reclaimPatience: Int64 = 15_000

  /// The replica to ask; nil if an operator or a sentinel must decide.
  func reclaimSource(among waiting: [SafeStart.Waiter], isWatched: Bool) -> ServerAddress? {
    guard !isWatched, !safeStart.hasReclaimFailed else { return nil }
    return waiting.filter(\.hasData).max { $0.offset < $1.offset }?.address
  }

  func beginReclaim(from source: ServerAddress) {
    log(.warning, "This primary has started empty. It takes its data back from the replica \(source).")
    let (since, waiting): (Int64?, [String: SafeStart.Waiter]) = (safeStart.emptySince, safeStart.waiting)
    (safeStart.reclaim, upstream.reclaims, upstream.holdsNothing) = ((source, now), true, true)
    replicate(source.host, source.port, requestedBy: nil, now: now)
    (safeStart.emptySince, safeStart.waiting, engine.settings.emptyStartPings) = (since, waiting, .none)
    // A rewritten configuration must not keep this.
    configuration.replicaof = ReplicationSource()
  }

  func advanceReclaim() {
    guard let (source, since) = safeStart.reclaim else { return }
    let isRedirected: Bool = !upstream.isReplica(of: source.host, source.port)
    let hasFailed: Bool = !upstream.awaitsData && (upstream.wasRefused || now - since > Self.reclaimPatience)
    guard isRedirected || upstream.isConnected || hasFailed else { return }
    (safeStart.reclaim, upstream.reclaims, safeStart.hasReclaimFailed) = (nil, false, !upstream.isConnected)
    if upstream.isConnected { (safeStart.emptySince, safeStart.waiting) = (nil, [:]) }
    if isRedirected { return updateGates() }
    log(.warning, upstream.isConnected ? "The data are back." : "The replica \(source) does not give the data back.")
    becomePrimary(requestedBy: "the safe start")
    reviewSafeStart()
  }
}
