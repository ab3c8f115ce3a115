internal import TernEngine
internal import TernReplication

/// The leader's end of the relay.
extension NodeCore {
  /// `REPLCONF TERN-RELAY`, `TERN-READ`, `TERN-RUN` and `TERN-END`. Returns false for other options.
  func takeRelayed(_ call: Call) throws(CommandError) -> Bool {
    guard let relay else { return false }
    let kind: RelayRequest.Kind?
    if call.count > 7, call.is(1, "TERN-RUN") {
      var bytes: [UInt8] = call.bytes(7)
      for index in 8..<call.count { bytes += call[index].buffer }
      let database: Int = Int(try call.integer(3, in: 0...Int64(engine.databaseCount - 1), or: .databaseOutOfRange))
      kind = .run(
        client: try call.integer(2, in: 0...Int64.max, or: .notInteger), database: database, flags: call.bytes(4),
        user: call[5].count == 0 ? nil : call.bytes(5), address: call[6].count == 0 ? "" : printable(call.bytes(6)), bytes: bytes)
    } else if call.count == 2, call.is(1, "TERN-READ") {
      kind = .read
    } else if call.count == 3, call.is(1, "TERN-END") {
      kind = .end(client: try call.integer(2, or: .notInteger))
    } else if call.count == 2, call.is(1, "TERN-RELAY") {
      kind = nil
    } else {
      return false
    }
    guard engine.access.isMember(call.session), !engine.isExecutingTransaction else { throw ReplicationCommands.notMember }
    guard let kind else {
      guard leads else { throw CommandError(engine.settings.notLeaderText) }
      // The replies of its clients are held before they get here.
      (call.session.isAsynchronous, call.session.name) = (true, Array("tern-relay".utf8))
      call.session.gates.insert(.noEvict)
      call.reply.ok()
      return true
    }
    relay.requests.append(RelayRequest(carrier: call.session, kind: kind))
    return true
  }

  func serveRequests(_ relay: Relay) {
    guard !relay.requests.isEmpty else { return }
    let requests: [RelayRequest] = relay.requests
    relay.requests = []
    for request in requests where !request.carrier.gates.contains(.closing) {
      switch request.kind {
      case .read: tellPosition(to: request.carrier)
      case .end(let client):
        relay.requests.removeAll { if case .run(client, _, _, _, _, _) = $0.kind { $0.carrier === request.carrier } else { false } }
        if let id = relay.proxyIDs[request.carrier.id]?[client] { closeProxy(id, relay) }
      case .run(let client, _, _, _, _, _) where !leads || shutdown.isUnderWay: send(.retry, [client], to: request.carrier)
      // In the engine's own pause, a change of the leader would answer it with an error.
      case .run where engine.gates.contains(.paused): relay.requests.append(request)
      case .run(let client, let database, let flags, let user, let address, let bytes):
        let known: Proxy? = relay.proxyIDs[request.carrier.id]?[client].flatMap { relay.proxies[$0] }
        let proxy: Proxy = known ?? openProxy(for: client, at: address, request.carrier, relay)
        let session: Session = proxy.session
        engine.impersonate(user, in: session)
        (session.databaseIndex, session.isAsynchronous) = (database, flags.contains(UInt8(ascii: "a")))
        session.reply.isRESP3 = flags.first == UInt8(ascii: "3")
        if flags.contains(UInt8(ascii: "w")) {
          if known == nil { session.gates.insert(.watchBroken) }
        } else if session.transaction.watchCount > 0 || session.gates.contains(.watchBroken) {
          engine.watches.removeAll(of: session)
        }
        proxy.rest += bytes
        run(proxy)
      }
    }
  }

  /// Answers when everything that the leader has now is committed, and while no other leader can exist.
  private func tellPosition(to carrier: Session) {
    guard let epoch = leadingEpoch else { return send(.noPosition, [], to: carrier) }
    afterCommands()
    let position: [Int64] = [Int64(clamping: epoch), dataEnd, engine.log.endOffset]
    awaitDurability { [unowned self] outcome in send(outcome == .durable ? .position : .noPosition, position, to: carrier) }
  }

  private func send(_ frame: Relay.Frame, _ numbers: [Int64], bytes: [UInt8]? = nil, to carrier: Session) {
    guard !carrier.gates.contains(.closing) else { return }
    carrier.reply.array(1 + numbers.count + (bytes == nil ? 0 : 1))
    carrier.reply.integer(frame.rawValue)
    for number in numbers { carrier.reply.integer(number) }
    if let bytes { carrier.reply.bulk(bytes) }
    engine.sessions.touch(carrier)
  }

  // MARK: sessions

  private func openProxy(for client: Int64, at address: String, _ carrier: Session, _ relay: Relay) -> Proxy {
    let session: Session = engine.openSession(address: address.isEmpty ? carrier.address : address, localAddress: carrier.localAddress)
    session.libraryName = Array("tern-forwarded".utf8)
    let proxy: Proxy = Proxy(session, carrier: carrier, client: client)
    relay.proxies[session.id] = proxy
    relay.proxyIDs[carrier.id, default: [:]][client] = session.id
    return proxy
  }

  func closeProxy(_ id: Int64, _ relay: Relay) {
    guard let proxy = relay.proxies.removeValue(forKey: id) else { return }
    relay.proxyIDs[proxy.carrier.id]?[proxy.client] = nil
    waits.forget(proxy.session)
    forgetHeld(of: proxy.session)
    engine.closeSession(proxy.session)
  }

  private func run(_ proxy: Proxy) {
    while !proxy.rest.isEmpty, !proxy.session.gates.contains(.blocked) {
      let consumed: Int = proxy.rest.withUnsafeBytes { engine.execute(proxy.session, $0, now: now) }
      // A follower sends whole commands.
      if consumed == 0 || proxy.session.gates.contains(.closing) { return engine.kill(proxy.session) }
      if consumed == proxy.rest.count { proxy.rest = [] } else { proxy.rest.removeFirst(consumed) }
    }
    engine.sessions.touch(proxy.session)
  }

  /// Does for the proxies what a driver does for sessions with a connection.
  func collectProxies(_ relay: Relay) {
    let resumed: [Proxy] = engine.sessions.resumed.compactMap { relay.proxies[$0.id] }
    if !resumed.isEmpty {
      engine.sessions.resumed.removeAll { relay.proxies[$0.id] != nil }
      for proxy in resumed { run(proxy) }
      afterCommands()
      if holding.isOn { holdOutput(nil) }
    }
    for session in engine.sessions.touched where session.gates.contains(.forwarded) {
      guard let proxy = relay.proxies[session.id], case let bytes = takeOutput(of: session), !bytes.isEmpty else { continue }
      send(.output, [proxy.client, Int64(session.databaseIndex)], bytes: bytes, to: proxy.carrier)
    }
    for proxy in engine.sessions.killed.compactMap({ relay.proxies[$0.id] }) {
      send(.lost, [proxy.client], to: proxy.carrier)
      closeProxy(proxy.session.id, relay)
    }
  }

  /// This node no longer leads. A command that waits for a key has taken nothing, so it can go on waiting at the next leader.
  func returnBlockedProxies() {
    guard let relay else { return }
    for (id, proxy) in relay.proxies.sorted(by: { $0.key < $1.key }) {
      guard case .keys? = proxy.session.blocked else { continue }
      send(.retry, [proxy.client], to: proxy.carrier)
      closeProxy(id, relay)
    }
  }
}
