internal import TernEngine

/// The services that the leader's end of the relay needs from its node.
protocol LeaderContext: AnyObject {
  var now: Int64 { get }
  var leads: Bool { get }
  var isStopping: Bool { get }
  /// Answers when everything that the leader has now is committed, and while no other leader can exist.
  func confirmPosition(_ completion: @escaping (_ position: [Int64], _ isCommitted: Bool) -> Void)
  func holdNewOutput()
  func forgetWaits(of session: Session)
}

/// The leader's end of the relay: it runs the commands of its followers' clients, each in a session of its own.
final class RelayLeader<Member: LeaderContext>: NodePart {
  private unowned(unsafe) let member: Member
  private let holding: Holding
  private var requests: [RelayRequest] = []
  /// By the ids of their sessions, and by the ids of the relay's session and the follower's client.
  private var proxies: [Int64: Proxy] = [:]
  private var proxyIDs: [Int64: [Int64: Int64]] = [:]

  init(_ member: Member, _ holding: Holding) {
    (self.member, self.holding) = (member, holding)
    super.init(holding.engine, holding.effects)
  }

  var isBusy: Bool { !requests.isEmpty || !proxies.isEmpty }

  /// `REPLCONF TERN-RELAY`, `TERN-READ`, `TERN-RUN` and `TERN-END`. Returns false for other options.
  func take(_ call: Call) throws(CommandError) -> Bool {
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
      guard member.leads else { throw CommandError(engine.settings.notLeaderText) }
      // The replies of its clients are held before they get here.
      (call.session.isAsynchronous, call.session.name) = (true, Array("tern-relay".utf8))
      call.session.gates.insert(.noEvict)
      call.reply.ok()
      return true
    }
    requests.append(RelayRequest(carrier: call.session, kind: kind))
    return true
  }

  func serveRequests() {
    guard !requests.isEmpty else { return }
    let batch: [RelayRequest] = requests
    requests = []
    for request in batch where !request.carrier.gates.contains(.closing) {
      switch request.kind {
      case .read:
        member.confirmPosition { [unowned self, carrier = request.carrier] in send($1 ? .position : .noPosition, $0, to: carrier) }
      case .end(let client):
        requests.removeAll { if case .run(client, _, _, _, _, _) = $0.kind { $0.carrier === request.carrier } else { false } }
        if let id = proxyIDs[request.carrier.id]?[client] { closeProxy(id) }
      case .run(let client, _, _, _, _, _) where !member.leads || member.isStopping: send(.retry, [client], to: request.carrier)
      // In the engine's own pause, a change of the leader would answer it with an error.
      case .run where engine.gates.contains(.paused): requests.append(request)
      case .run(let client, let database, let flags, let user, let address, let bytes):
        let known: Proxy? = proxyIDs[request.carrier.id]?[client].flatMap { proxies[$0] }
        let proxy: Proxy = known ?? openProxy(for: client, at: address, request.carrier)
        let session: Session = proxy.session
        engine.routing.impersonate(user, foreign: nil, in: session)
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

  private func send(_ frame: Relay.Frame, _ numbers: [Int64], bytes: [UInt8]? = nil, to carrier: Session) {
    guard !carrier.gates.contains(.closing) else { return }
    carrier.reply.array(1 + numbers.count + (bytes == nil ? 0 : 1))
    carrier.reply.integer(frame.rawValue)
    for number in numbers { carrier.reply.integer(number) }
    if let bytes { carrier.reply.bulk(bytes) }
    engine.sessions.touch(carrier)
  }

  // MARK: sessions

  private func openProxy(for client: Int64, at address: String, _ carrier: Session) -> Proxy {
    let session: Session = engine.openSession(address: address.isEmpty ? carrier.address : address, localAddress: carrier.localAddress)
    session.libraryName = Array("tern-forwarded".utf8)
    let proxy: Proxy = Proxy(session, carrier: carrier, client: client)
    proxies[session.id] = proxy
    proxyIDs[carrier.id, default: [:]][client] = session.id
    return proxy
  }

  /// The connection of a follower has closed.
  func forget(_ carrier: Session) { for id in proxyIDs.removeValue(forKey: carrier.id)?.values.sorted() ?? [] { closeProxy(id) } }

  private func closeProxy(_ id: Int64) {
    guard let proxy = proxies.removeValue(forKey: id) else { return }
    proxyIDs[proxy.carrier.id]?[proxy.client] = nil
    member.forgetWaits(of: proxy.session)
    engine.closeSession(proxy.session)
  }

  private func run(_ proxy: Proxy) {
    while !proxy.rest.isEmpty, !proxy.session.gates.contains(.blocked) {
      let consumed: Int = proxy.rest.withUnsafeBytes { engine.execute(proxy.session, $0, now: member.now) }
      // A follower sends whole commands.
      if consumed == 0 || proxy.session.gates.contains(.closing) { return engine.kill(proxy.session) }
      if consumed == proxy.rest.count { proxy.rest = [] } else { proxy.rest.removeFirst(consumed) }
    }
    engine.sessions.touch(proxy.session)
  }

  /// Does for the proxies what a driver does for sessions with a connection.
  func collectOutput() {
    guard !proxies.isEmpty else { return }
    let resumed: [Proxy] = engine.sessions.resumed.compactMap { proxies[$0.id] }
    if !resumed.isEmpty {
      engine.sessions.resumed.removeAll { proxies[$0.id] != nil }
      for proxy in resumed { run(proxy) }
      member.holdNewOutput()
    }
    for session in engine.sessions.touched where session.gates.contains(.forwarded) {
      guard let proxy = proxies[session.id], case let bytes = holding.takeOutput(of: session), !bytes.isEmpty else { continue }
      send(.output, [proxy.client, Int64(session.databaseIndex)], bytes: bytes, to: proxy.carrier)
    }
    for proxy in engine.sessions.killed.compactMap({ proxies[$0.id] }) {
      send(.lost, [proxy.client], to: proxy.carrier)
      closeProxy(proxy.session.id)
    }
  }

  /// This node no longer leads. A command that waits for a key has taken nothing, so it can go on waiting at the next leader.
  func returnBlockedProxies() {
    for (id, proxy) in proxies.sorted(by: { $0.key < $1.key }) {
      guard case .keys? = proxy.session.blocked else { continue }
      send(.retry, [proxy.client], to: proxy.carrier)
      closeProxy(id)
    }
  }
}

/// A request of a follower. It runs after the batch in which it has arrived.
private struct RelayRequest {
  enum Kind {
    case read
    case run(client: Int64, database: Int, flags: [UInt8], user: [UInt8]?, address: String, bytes: [UInt8])
    case end(client: Int64)
  }

  let carrier: Session
  let kind: Kind
}

/// The session on the leader for a client of a follower.
private final class Proxy {
  let session: Session
  let carrier: Session
  let client: Int64
  /// Commands that are queued after a blocked command.
  var rest: [UInt8] = []

  init(_ session: Session, carrier: Session, client: Int64) { (self.session, self.carrier, self.client) = (session, carrier, client) }
}
