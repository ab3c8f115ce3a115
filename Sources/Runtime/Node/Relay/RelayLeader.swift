internal import TernEngine
internal import TernQuorum

/// The services that the leader's end of the relay needs from its node.
protocol LeaderContext: AnyObject {
  var now: Int64 { get }
  var leads: Bool { get }
  var position: HistoryPosition { get }
  var dataEnd: Int64 { get }
  var isStopping: Bool { get }
  var diskRefusal: CommandError? { get }
  var program: EmbeddingProgram { get }
  var commitReport: [Int64]? { get }
  /// Returns false if it is refused.
  func handOver(to name: MemberName?, _ completion: @escaping (String?) -> Void) -> Bool
  /// Answers when everything that the leader has now is committed, and while no other leader can exist.
  func confirmPosition(_ completion: @escaping (_ position: [Int64], _ isCommitted: Bool) -> Void)
  func awaitHolders(upTo offset: Int64?, _ completion: @escaping () -> Void)
  func holdNewOutput()
  func forgetWaits(of session: Session)
}

/// The leader's end of the relay: it runs the commands of its followers' clients, each in a session of its own.
final class RelayLeader<Member: LeaderContext>: NodePart {
  private unowned(unsafe) let member: Member
  private let holding: Holding
  private let clientLimit: ClientLimit
  private let scripts: ScriptSharing
  /// They run after the batch in which they have arrived.
  private var requests: [(carrier: Carrier, request: RelayRequest)] = []
  /// Both by the ids of their sessions.
  private var carriers: [Int64: Carrier] = [:]
  private var proxies: [Int64: Proxy] = [:]
  /// Those whose turn has ended before their commands.
  private var postponed: [Proxy] = []

  init(_ member: Member, _ holding: Holding, _ clientLimit: ClientLimit, _ scripts: ScriptSharing) {
    (self.member, self.holding) = (member, holding)
    self.clientLimit = clientLimit
    self.scripts = scripts
    super.init(holding.engine, holding.effects)
  }

  var isBusy: Bool { !requests.isEmpty || !proxies.isEmpty }
  var hasPostponed: Bool { !postponed.isEmpty }
  private var carriersInOrder: [Carrier] { carriers.sorted { $0.key < $1.key }.map(\.value) }

  /// Takes the options of REPLCONF that belong to the relay. Returns false for others.
  func take(_ call: Call) throws(CommandError) -> Bool {
    guard let request = try RelayRequest(call) else { return false }
    let session: Session = call.session
    guard engine.access.isMember(session), !engine.isExecutingTransaction else { throw ReplicationCommands.notMember }
    switch request {
    case .from(let origin):
      clientLimit.noteMember(session)
      engine.sessions.introduce(session, as: origin)
      call.reply.simple(Relay.originReply + scripts.digest)
    case .position:
      let position: HistoryPosition = member.position
      call.reply.array(2)
      call.reply.bulk(position.replid)
      call.reply.integer(position.offset)
    case .begin:
      guard member.leads else { throw CommandError(engine.settings.notLeaderText) }
      let carrier: Carrier = carriers[session.id] ?? Carrier(session, isLegacy: session.origin == nil)
      carriers[session.id] = carrier
      clientLimit.noteMember(session)
      if carrier.isLegacy { engine.sessions.introduce(session, as: Origin(name: [], number: 0)) }
      // The replies of its clients are held before they get here.
      session.isAsynchronous = true
      session.name = Array("tern-relay".utf8)
      call.reply.simple(Relay.greeting)
      if !carrier.isLegacy { send(.beat, [1, 1], to: carrier) }
      requests.append((carrier, request))
    default:
      guard let carrier = carriers[session.id] else { throw CommandError("ERR REPLCONF TERN-RELAY must come first") }
      if case .run = request { carrier.runCount += 1 }
      requests.append((carrier, request))
    }
    return true
  }

  func serveRequests() {
    guard !requests.isEmpty else { return }
    let batch: [(carrier: Carrier, request: RelayRequest)] = requests
    requests = []
    for (carrier, request) in batch where !carrier.session.gates.contains(.closing) {
      switch request {
      case .from, .position, .begin: windDownSuperseded()
      case .read:
        member.confirmPosition { [unowned self, time = member.now] position, isCommitted in
          send(isCommitted ? .position : .noPosition, position + [time], to: carrier)
        }
      case .committed:
        send(.committed, member.commitReport.map { $0 + [member.now, member.dataEnd] } ?? [], to: carrier)
      case .end(let client):
        requests.removeAll {
          if case .run(let run) = $0.request { run.client == client && $0.carrier === carrier } else { false }
        }
        carrier.users[client] = nil
        if let proxy = carrier.proxies[client] { close(proxy) }
      case .hangUp(let client): hangUp(client, carrier)
      case .run(let run) where !member.leads || member.isStopping || carrier.isSuperseded:
        send(.retry, [run.client], to: carrier)
      case .run(let run) where mustWait(run, carrier): requests.append((carrier, request))
      case .run(let run): begin(run, carrier)
      case .limits(let client, let limits):
        carrier.users[client] = limits.isEmpty ? nil : engine.access.foreignUser(limits: limits)
        guard let session = carrier.proxies[client]?.session, session.blocked != nil else { break }
        engine.routing.impersonate(session.user?.name, foreign: carrier.users[client], in: session)
      case .listen(let client, let kind, let name, let isSubscribed): listen(client, kind, name, isSubscribed, carrier)
      case .versions(let takeover):
        carrier.takeover = takeover
        offerLeadership(to: carrier)
      case .script(let offer): if !carrier.isSuperseded { scripts.take(offer: offer, from: carrier.session) }
      case .scripts(let digest): scripts.subscribe(carrier.session, digest: digest)
      case .ping(let number, let time):
        carrier.hasPinged = true
        // The pong lets the follower confirm subscriptions (rule 20).
        member.awaitHolders(upTo: carrier.subscribedAt) { [unowned self] in
          send(.pong, [number, time, member.now], to: carrier)
        }
      }
    }
  }

  private func mustWait(_ run: RelayRequest.Run, _ carrier: Carrier) -> Bool {
    // In the engine's own pause, a change of the leader would answer it with an error, which only a program retries.
    run.isProgram
      ? carrier.takeover?.holdsCalls(beside: member.program.versions) == true : engine.gates.contains(.paused)
  }

  private func offerLeadership(to carrier: Carrier) {
    guard member.leads, !carrier.isSuperseded,
      let name: String = carrier.takeover?.successor(of: member.program.versions)
    else { return }
    var hasBegun: Bool = false
    hasBegun = member.handOver(to: name) { _ in if hasBegun { carrier.takeover?.end() } }
    guard hasBegun else { return }
    carrier.takeover?.begin()
    log(.notice, "Handing over to \(name), which reads newer versions of the program's records")
  }

  private func send(_ frame: Relay.Frame, _ numbers: [Int64], bytes: [UInt8]? = nil, to carrier: Carrier) {
    let session: Session = carrier.session
    guard !session.gates.contains(.closing) else { return }
    session.reply.array(1 + numbers.count + (bytes == nil ? 0 : 1))
    session.reply.integer(frame.rawValue)
    for number in numbers { session.reply.integer(number) }
    if let bytes { session.reply.bulk(bytes) }
    engine.sessions.touch(session)
  }

  // MARK: links

  /// Sends signs of life, and stops serving silent links.
  func tick(silentTicksMax: Int) {
    guard !carriers.isEmpty else { return }
    for carrier in carriersInOrder where carrier.hasPinged {
      carrier.takeover?.tick()
      offerLeadership(to: carrier)
      carrier.silentTicks = carrier.session.lastInteraction == carrier.heardAt ? carrier.silentTicks + 1 : 0
      carrier.heardAt = carrier.session.lastInteraction
      if carrier.silentTicks >= silentTicksMax { carrier.session.gates.insert(.superseded) }
      if carrier.silentTicks == 0 { send(.beat, [], to: carrier) }
      // The follower has given it up long ago, unless its whole process has paused. Then it finds all replies in its
      // socket.
      guard carrier.silentTicks >= silentTicksMax * 10, carrier.session.unsentBytes == 0 else { continue }
      if carrier.proxies.values.allSatisfy({ $0.session.held == nil }) { disconnect(carrier.session) }
    }
    windDownSuperseded()
  }

  /// The clients of a superseded link get the replies that are due, and change nothing more. A command that waits for a
  /// key or for replicas has done nothing so far, so it can go on waiting on the next link.
  func windDownSuperseded() {
    for carrier in carriersInOrder where carrier.isSuperseded && !carrier.isWoundDown {
      carrier.isWoundDown = true
      removeSubscribers(of: carrier)
      for (client, proxy) in carrier.proxies.sorted(by: { $0.key < $1.key }) {
        proxy.session.gates.insert(.superseded)
        // A program's call waits for the disk after its write.
        guard !proxy.session.gates.contains(.program) else { continue }
        switch proxy.session.blocked {
        case .keys?, .wait?:
          send(.retry, [client], to: carrier)
          close(proxy)
        default: break
        }
      }
      send(carrier.isLegacy ? .noPosition : .superseded, [carrier.runCount], to: carrier)
    }
  }

  /// A connection has closed.
  func forget(_ session: Session) {
    guard let carrier = carriers.removeValue(forKey: session.id) else { return }
    scripts.forget(session)
    removeSubscribers(of: carrier)
    for (_, proxy) in carrier.proxies.sorted(by: { $0.key < $1.key }) { close(proxy) }
  }

  // MARK: subscribers

  private func listen(
    _ client: Int64, _ kind: SubscriptionKind, _ name: [UInt8], _ isSubscribed: Bool, _ carrier: Carrier
  ) {
    guard !carrier.isSuperseded else { return }
    let session: Session = carrier.subscribers[client] ?? engine.pubsub.addListener(to: [], kind, nil)
    if isSubscribed {
      engine.pubsub.subscribe(session, kind, name)
    } else {
      engine.pubsub.unsubscribe(session, kind, name)
    }
    if isSubscribed { carrier.subscribedAt = member.dataEnd }
    carrier.subscribers[client] = session.subscriptions.isEmpty ? nil : session
  }

  private func removeSubscribers(of carrier: Carrier) {
    for session in carrier.subscribers.values { engine.pubsub.removeListener(session) }
    carrier.subscribers = [:]
  }

  // MARK: sessions

  private func begin(_ run: RelayRequest.Run, _ carrier: Carrier) {
    let known: Proxy? = carrier.proxies[run.client]
    if run.isProgram, let refusal: CommandError = refusal(of: run) {
      return send(.refused, [run.client], bytes: Array(refusal.line.utf8), to: carrier)
    }
    if known == nil, !run.isProgram, clientLimit.isReached {
      carrier.users[run.client] = nil
      engine.statistics.connectionsRejected += 1
      return send(.lost, [run.client, 1], to: carrier)
    }
    let proxy: Proxy = known ?? openProxy(for: run, carrier)
    let session: Session = proxy.session
    invariant(
      proxy.rest.isEmpty && session.blocked == nil,
      "a follower sends a client's commands before the earlier ones are answered")
    let user: [UInt8]? = session.gates.contains(.program) ? carrier.session.user?.name : run.user
    engine.routing.impersonate(user, foreign: carrier.users.isEmpty ? nil : carrier.users[run.client], in: session)
    session.databaseIndex = run.database
    session.isAsynchronous = run.flags.contains(Relay.Flag.isAsynchronous)
    session.reply.isRESP3 = run.flags.first == UInt8(ascii: "3")
    if run.flags.contains(Relay.Flag.isNoTouch) {
      session.gates.insert(.noTouch)
    } else {
      session.gates.remove(.noTouch)
    }
    if run.flags.contains(Relay.Flag.forcesRecords) {
      session.gates.insert(.forcesRecords)
    } else {
      session.gates.remove(.forcesRecords)
    }
    let prefix: [UInt8]? = run.flags.contains(Relay.Flag.isNoLoop) ? carrier.signature(of: run.client) : nil
    let label: [UInt8]? = ExpectedReceipt.label(of: run, from: carrier.session)
    session.signature = prefix == nil && label == nil ? nil : WriteSignature(prefix: prefix, receiptLabel: label)
    if case let remembers = run.flags.contains(Relay.Flag.tracksKeys), remembers || session.gates.contains(.tracking) {
      engine.tracking.prepare(
        forwarded: session, remembers: remembers, isNoLoop: run.flags.contains(Relay.Flag.isNoLoop))
    }
    if run.flags.contains(Relay.Flag.hasWatches) {
      if known == nil { session.gates.insert(.watchBroken) }
    } else if session.transaction.watchCount > 0 || session.gates.contains(.watchBroken) {
      engine.watches.removeAll(of: session)
    }
    proxy.rest += run.bytes
    execute(proxy)
  }

  private func refusal(of run: RelayRequest.Run) -> CommandError? {
    guard run.database < engine.databaseCount else { return .databaseOutOfRange }
    return run.flags.contains(Relay.Flag.needsDisk) ? member.diskRefusal : nil
  }

  private func openProxy(for run: RelayRequest.Run, _ carrier: Carrier) -> Proxy {
    let link: Session = carrier.session
    let session: Session = engine.openSession(
      address: run.address.isEmpty ? link.address : run.address, localAddress: link.localAddress)
    session.libraryName = Array("tern-forwarded".utf8)
    if run.isProgram {
      session.gates.insert(.program)
      session.origin = link.origin
      clientLimit.noteMember(session)
    }
    let proxy: Proxy = Proxy(session, carrier: carrier, client: run.client)
    proxies[session.id] = proxy
    carrier.proxies[run.client] = proxy
    return proxy
  }

  /// Ends the client's session if its command has done nothing so far, and may wait for ever.
  private func hangUp(_ client: Int64, _ carrier: Carrier) {
    let count: Int = requests.count
    requests.removeAll {
      if case .run(let run) = $0.request { run.client == client && $0.carrier === carrier } else { false }
    }
    switch carrier.proxies[client]?.session.blocked {
    case .keys?, .paused?, .wait(_, _, _, deadline: nil)?: break
    default: guard requests.count < count else { return }
    }
    send(.lost, [client], to: carrier)
    if let proxy = carrier.proxies[client] { close(proxy) }
  }

  private func close(_ proxy: Proxy) {
    guard proxies.removeValue(forKey: proxy.session.id) != nil else { return }
    proxy.carrier.proxies[proxy.client] = nil
    member.forgetWaits(of: proxy.session)
    clientLimit.forget(proxy.session)
    engine.closeSession(proxy.session)
  }

  private func execute(_ proxy: Proxy) {
    let turnEnd: Int64 = steadyTime + Engine.Input.turnMilliseconds
    while !proxy.rest.isEmpty, !proxy.session.gates.contains(.blocked) {
      let consumed: Int = proxy.rest.withUnsafeBytes {
        engine.execute(proxy.session, $0, now: member.now, isTimed: true)
      }
      // A follower sends whole commands.
      if consumed == 0 || proxy.session.gates.contains(.closing) { return engine.kill(proxy.session) }
      if consumed == proxy.rest.count { proxy.rest = [] } else { proxy.rest.removeFirst(consumed) }
      if !proxy.rest.isEmpty, !proxy.session.gates.contains(.blocked), steadyTime >= turnEnd {
        postponed.append(proxy)
        break
      }
    }
    engine.sessions.touch(proxy.session)
  }

  /// Gives each long pipeline its next turn.
  func resumePostponed() {
    for proxy in exchange(&postponed, with: []) where proxies[proxy.session.id] != nil { execute(proxy) }
  }

  /// Does for the proxies what a driver does for sessions with a connection.
  func collectOutput() {
    guard !proxies.isEmpty else { return }
    let resumed: [Proxy] = engine.sessions.resumed.compactMap { proxies[$0.id] }
    if !resumed.isEmpty {
      engine.sessions.resumed.removeAll { proxies[$0.id] != nil }
      for proxy in resumed { execute(proxy) }
      member.holdNewOutput()
    }
    scripts.publish()
    for session in engine.sessions.touched where session.gates.contains(.forwarded) {
      guard let proxy = proxies[session.id], case let bytes = holding.takeOutput(of: session), !bytes.isEmpty else {
        continue
      }
      let database: Int64 = Int64(session.databaseIndex)
      if session.isAsynchronous {
        send(.output, [proxy.client, database, engine.log.endOffset], bytes: bytes, to: proxy.carrier)
      } else {
        send(.output, [proxy.client, database], bytes: bytes, to: proxy.carrier)
      }
    }
    for proxy in engine.sessions.killed.compactMap({ proxies[$0.id] }) {
      send(.lost, [proxy.client], to: proxy.carrier)
      close(proxy)
    }
  }
}

/// The leader's end of a follower's link. Its dictionaries have the follower's ids of clients as keys.
private final class Carrier {
  let session: Session
  /// The follower is of a release without TERN-FROM.
  let isLegacy: Bool
  var proxies: [Int64: Proxy] = [:]
  /// Their users, if these are restricted on the follower.
  var users: [Int64: User] = [:]
  /// Sessions that stand for the follower's subscribers, so that they are counted.
  var subscribers: [Int64: Session] = [:]
  /// The end of the data when the latest of them subscribed.
  var subscribedAt: Int64 = -1
  /// Silence counts from the first ping.
  var hasPinged: Bool = false
  /// `Session.lastInteraction` at the last tick.
  var heardAt: Int64 = 0
  var silentTicks: Int = 0
  /// The number of TERN-RUN that have arrived.
  var runCount: Int64 = 0
  var isWoundDown: Bool = false
  var takeover: Takeover?

  init(_ session: Session, isLegacy: Bool) { (self.session, self.isLegacy) = (session, isLegacy) }

  var isSuperseded: Bool { session.gates.contains(.superseded) }

  func signature(of client: Int64) -> [UInt8] {
    RESPCommand.encode([
      Array("PUBLISH".utf8), Array(Relay.writerChannel.utf8), (session.origin?.name ?? []) + Array(" \(client)".utf8),
    ])
  }
}

/// The session on the leader for a client of a follower.
private final class Proxy {
  let session: Session
  let carrier: Carrier
  let client: Int64
  /// Commands that are queued after a blocked command.
  var rest: [UInt8] = []

  init(_ session: Session, carrier: Carrier, client: Int64) {
    (self.session, self.carrier, self.client) = (session, carrier, client)
  }
}
