internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Sessions on a follower whose commands wait for the leader: blocks them, and runs their commands when the wait is over.
extension NodeCore {
  /// A client that has disconnected must not take an element out of a list. Its driver knows the state by this name.
  package static let endlessRelay: String = "relay-blocking"

  func updateDeferralRules() {
    guard let relay else { return }
    let isRefused: Bool = relay.refusedStream == upstream.link
    engine.deferring.writes = configuration.membership.forwards && (!isRefused || leads)
    engine.deferring.reads = !isRefused && (engine.deferring.writes || upstream.isConnected)
  }

  /// Called after each event.
  func settleRelay() {
    guard let relay, !relay.isSettling else { return }
    let isFollowerBusy: Bool = !engine.deferring.arrivals.isEmpty || !relay.waiting.isEmpty || !relay.links.isEmpty || !relay.held.isEmpty
    guard isFollowerBusy || !relay.requests.isEmpty || !relay.proxies.isEmpty else { return }
    relay.isSettling = true
    defer { relay.isSettling = false }
    if isFollowerBusy { serveDeferred(relay) }
    serveRequests(relay)
    afterCommands()
    holdReads()
    if holding.isOn { holdOutput(nil) }
    if !relay.proxies.isEmpty { collectProxies(relay) }
    if let link = relay.current, link.isReady { flush(link, relay) }
  }

  private func serveDeferred(_ relay: Relay) {
    reviewLinks(relay)
    if let link = relay.current {
      while let batch = link.catchingUp.first, batch.offset <= engine.log.endOffset || plants(.readsBehindLeader) {
        link.catchingUp.removeFirst()
        for session in batch.readers { replay(session, with: .confirmed) }
        relay.counts.reads += batch.readers.count
      }
    }
    var sessions: [Session] = relay.waiting
    relay.waiting = []
    let clock: Int64 = steadyTime
    repeat {
      for session in sessions { advance(session, relay, clock) }
      blockArrivals()
      (sessions, engine.deferring.arrivals) = (engine.deferring.arrivals, [])
    } while !sessions.isEmpty
    if relay.current == nil, !relay.waiting.isEmpty || !relay.held.isEmpty { openLink(relay) }
  }

  private func advance(_ session: Session, _ relay: Relay, _ clock: Int64) {
    guard let deferral = session.deferral, !session.gates.contains(.closing) else { return }
    let since: Int64 = deferral.since ?? clock
    deferral.since = since
    let isOutdated: Bool = deferral.kind == .transaction && session.gates.contains(.watchBroken)
    if deferral.kind == .rest || isOutdated || !engine.gates.contains(.notLeader) { return replay(session, with: []) }
    if !engine.deferring.reads || clock - since > quorum?.configuration.timeoutMilliseconds ?? 0 {
      return replay(session, with: .undeferred)
    }
    guard deferral.kind != .read, let link = relay.current, link.isReady else { return relay.waiting.append(session) }
    forward(session, deferral, on: link)
    relay.counts.forwards += deferral.count
  }

  /// The input of these sessions has ended, so they wait from here on.
  func blockArrivals() {
    for session in engine.deferring.arrivals where session.gates.contains(.deferring) {
      session.gates.remove(.deferring)
      engine.block(session, .host(session.deferral?.blocks == true && session.deferral?.kind == .forward ? Self.endlessRelay : "relay"))
    }
  }

  /// Executes the session's deferred commands, until one of them must wait.
  func replay(_ session: Session, with gates: Session.Gates) {
    guard let deferral = session.deferral, !session.gates.contains(.closing) else { return }
    let bytes: [UInt8] = deferral.take()
    if !gates.isEmpty { deferral.since = nil }
    deferral.hasRead = deferral.hasRead || gates == .confirmed
    session.blocked = nil
    session.gates = session.gates.subtracting(.blocked).union(gates)
    let consumed: Int = bytes.isEmpty ? 0 : bytes.withUnsafeBytes { engine.execute(session, $0, now: now) }
    session.gates.subtract(gates)
    engine.touch(session)
    deferral.later += bytes[consumed...]
    if session.gates.contains(.closing) { return engine.killed.append(session) }
    guard !session.gates.contains(.deferring) else { return }
    deferral.since = nil
    let goOn: () -> Void = { [unowned self, unowned session] in
      session.gates.insert(.deferring)
      engine.deferring.arrivals.append(session)
      engine.touch(session)
    }
    if session.gates.contains(.blocked) {
      // The driver must not pass on newer commands before these.
      if !deferral.later.isEmpty { session.onWake = goOn }
    } else if deferral.later.isEmpty {
      engine.resumed.append(session)
    } else {
      goOn()
    }
  }

  func plants(_ plant: Plant) -> Bool { quorum?.plants.has(plant) ?? false }

  /// In wall time.
  var relayDeadline: Int64? {
    guard let relay, relay.current == nil, !relay.waiting.isEmpty, upstream.isConnected else { return nil }
    return wallTime(ofSteady: max(relay.opensAt, steadyTime + 1))
  }

  func forgetRelayed(_ session: Session) {
    guard let relay else { return }
    session.onWake = session.deferral == nil ? session.onWake : nil
    for link in relay.links where link.clients.remove(session.id) != nil {
      link.runs[session.id] = nil
      link.output += RESPCommand.encode("REPLCONF", "TERN-END", "\(session.id)")
    }
    for id in relay.proxyIDs.removeValue(forKey: session.id)?.values.sorted() ?? [] { closeProxy(id, relay) }
  }
}
