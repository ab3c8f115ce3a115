internal import TernEngine
internal import TernQuorum

/// What `RelayLeader` needs from its node. It is used under the node's lock.
protocol LeaderContext: AnyObject {
  var now: Int64 { get }
  var leads: Bool { get }
  var position: HistoryPosition { get }
  var dataEnd: Int64 { get }
  var isStopping: Bool { get }
  var diskRefusal: CommandError? { get }
  var program: EmbeddingProgram { get }
  var commitReport: [Int64]? { get }
  /// Starts handing the leadership to the named member. Returns false if the handover cannot begin.
  func handOver(to name: MemberName?, _ completion: @escaping (String?) -> Void) -> Bool
  /// Calls `completion` once everything that the leader has now is committed, and it is certain that no other leader
  /// existed at the time of the call. `position` has the epoch, the end of the data and the end of the log.
  /// `isCommitted` is false if the leader could not confirm them.
  func confirmPosition(_ completion: @escaping (_ position: [Int64], _ isCommitted: Bool) -> Void)
  func awaitHolders(upTo offset: Int64?, _ completion: @escaping () -> Void)
  func holdNewOutput()
  func forgetWaits(of session: Session)
}

/// The leader's end of the relay. It answers its followers' requests, and runs the commands of their clients.
///
/// Each of those clients has a *proxy*: a session in the leader's engine that has no connection of its own. A link is
/// *superseded* when it may no longer change data, because the follower has opened a newer link, the link has been
/// silent for too long, or this node has stopped leading.
///
/// `Relay` describes the protocol and defines the terms *link*, *run* and *frame*. The node's lock guards all state of
/// this class.
final class RelayLeader<Member: LeaderContext>: NodePart {
  private unowned(unsafe) let member: Member
  private let holding: Holding
  private let clientLimit: ClientLimit
  private let scripts: ScriptSharing
  /// The requests that have not been served yet. They are served after the engine has finished the batch of input in
  /// which they arrived.
  private var requests: [(follower: FollowerConnection, request: RelayRequest)] = []
  /// The followers' links, by the ID of the link's session.
  private var followers: [Int64: FollowerConnection] = [:]
  /// The proxies of all links, by the ID of the proxy's session on the leader.
  private var proxies: [Int64: Proxy] = [:]
  /// The proxies that used up their time slice before all of their commands had run.
  private var postponed: [Proxy] = []

  init(_ member: Member, holding: Holding, clientLimit: ClientLimit, scripts: ScriptSharing) {
    self.member = member
    self.holding = holding
    self.clientLimit = clientLimit
    self.scripts = scripts
    super.init(holding.engine, holding.effects)
  }

  var isBusy: Bool { !requests.isEmpty || !proxies.isEmpty }
  var hasPostponed: Bool { !postponed.isEmpty }
  private var followersInOrder: [FollowerConnection] { followers.sorted { $0.key < $1.key }.map(\.value) }

  /// Handles a REPLCONF command if its option belongs to the relay, and returns whether it does. Most requests are only
  /// queued here, for `serveRequests`.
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
      guard session.origin != nil else { throw CommandError("ERR REPLCONF TERN-FROM must come first") }
      let follower: FollowerConnection = followers[session.id] ?? FollowerConnection(session)
      followers[session.id] = follower
      clientLimit.noteMember(session)
      // The link's own output must not wait for a commit. Replies have already waited in their proxies by the time they
      // are written to the link.
      session.isAsynchronous = true
      session.name = Array("tern-relay".utf8)
      call.reply.simple(Relay.greeting)
      // Two numbers tell a follower of 0.7.0 that this leader writes receipts and offers read leases. The third says
      // that it understands a report of rules.
      send(.beat, numbers: [1, 1, 1], to: follower)
      requests.append((follower, request))
    default:
      guard let follower = followers[session.id] else { throw CommandError("ERR REPLCONF TERN-RELAY must come first") }
      if case .run = request { follower.runCount += 1 }
      requests.append((follower, request))
    }
    return true
  }

  /// Closes the links of all followers. They then learn from their next leader what became of their commands.
  func closeLinks() {
    for follower in followersInOrder {
      forget(follower.session)
      engine.kill(follower.session)
    }
    requests = []
  }

  func serveRequests() {
    guard !requests.isEmpty else { return }
    let batch: [(follower: FollowerConnection, request: RelayRequest)] = requests
    requests = []
    for (follower, request) in batch where !follower.session.gates.contains(.closing) {
      switch request {
      case .from, .position, .begin: windDownSuperseded()
      case .read:
        member.confirmPosition { [unowned self, time = member.now] position, isCommitted in
          send(isCommitted ? .position : .noPosition, numbers: position + [time], to: follower)
        }
      case .committed:
        send(.committed, numbers: member.commitReport.map { $0 + [member.now, member.dataEnd] } ?? [], to: follower)
      case .end(let client):
        dropQueuedRuns(of: client, from: follower)
        follower.users[client] = nil
        if let proxy = follower.proxies[client] { close(proxy) }
      case .hangUp(let client): hangUp(client, from: follower)
      case .run(let run) where !acceptsRuns(from: follower): send(.retry, numbers: [run.client], to: follower)
      case .run(let run) where mustWait(run, from: follower): requests.append((follower, request))
      case .run(let run): begin(run, from: follower)
      case .limits(let client, let limits):
        follower.users[client] = limits.isEmpty ? nil : engine.access.foreignUser(limits: limits)
        guard let session = follower.proxies[client]?.session, session.blocked != nil else { break }
        engine.routing.impersonate(session.user?.name, foreign: follower.users[client], in: session)
      case .listen(let client, let kind, let name, let isSubscribed):
        updateSubscription(of: client, kind: kind, name: name, isSubscribed: isSubscribed, from: follower)
      case .versions(let takeover):
        follower.takeover = takeover
        offerLeadership(to: follower)
      case .script(let offer): if !follower.isSuperseded { scripts.take(offer: offer, from: follower.session) }
      case .scripts(let digest): scripts.subscribe(follower.session, digest: digest)
      case .ping(let number, let time):
        follower.hasPinged = true
        // The pong makes the follower release its replies to SUBSCRIBE. It must therefore wait until every follower
        // with a read lease has the writes that preceded those subscriptions (rule 20).
        member.awaitHolders(upTo: follower.subscribedAt) { [unowned self] in
          send(.pong, numbers: [number, time, member.now], to: follower)
        }
      }
    }
  }

  private func acceptsRuns(from follower: FollowerConnection) -> Bool {
    member.leads && !member.isStopping && !follower.isSuperseded
  }

  /// Whether the run must stay in `requests` for now.
  private func mustWait(_ run: RelayRequest.Run, from follower: FollowerConnection) -> Bool {
    if run.isProgram { return follower.takeover?.holdsCalls(on: member.program, checks: engine.derived.checks) == true }
    // During a pause, a client's commands wait here rather than in the engine. If the leader changed, the engine would
    // answer them with an error, which a program retries but a network client does not.
    return engine.gates.contains(.paused)
  }

  private func dropQueuedRuns(of client: Int64, from follower: FollowerConnection) {
    requests.removeAll { queued in
      guard case .run(let run) = queued.request else { return false }
      return run.client == client && queued.follower === follower
    }
  }

  /// Starts a handover to the follower if its program knows more about the records (see `Takeover`).
  private func offerLeadership(to follower: FollowerConnection) {
    guard member.leads, !follower.isSuperseded else { return }
    guard let name: String = follower.takeover?.successor(of: member.program, checks: engine.derived.checks) else {
      return
    }
    var hasBegun: Bool = false
    hasBegun = member.handOver(to: name) { _ in if hasBegun { follower.takeover?.end() } }
    guard hasBegun else { return }
    follower.takeover?.begin()
    log(.notice, "Handing over to \(name), which has newer versions or more rules of the program's records")
  }

  private func send(_ frame: Relay.Frame, numbers: [Int64], bytes: [UInt8]? = nil, to follower: FollowerConnection) {
    let session: Session = follower.session
    guard !session.gates.contains(.closing) else { return }
    session.reply.array(1 + numbers.count + (bytes == nil ? 0 : 1))
    session.reply.integer(frame.rawValue)
    for number in numbers { session.reply.integer(number) }
    if let bytes { session.reply.bulk(bytes) }
    engine.sessions.touch(session)
  }

  // MARK: links

  /// Sends keepalives, and stops serving links that have been silent for `silentTicksMax` ticks.
  func tick(silentTicksMax: Int) {
    guard !followers.isEmpty else { return }
    for follower in followersInOrder where follower.hasPinged {
      follower.takeover?.tick()
      offerLeadership(to: follower)
      let isSilent: Bool = follower.session.lastInteraction == follower.lastInteractionAtTick
      follower.silentTicks = isSilent ? follower.silentTicks + 1 : 0
      follower.lastInteractionAtTick = follower.session.lastInteraction
      if follower.silentTicks >= silentTicksMax { follower.session.gates.insert(.superseded) }
      if follower.silentTicks == 0 { send(.beat, numbers: [], to: follower) }
      // After this much silence, the follower has abandoned the link, unless its whole process is suspended. The link
      // is closed only when all replies have been sent, so that a suspended follower still finds them in its socket.
      guard follower.silentTicks >= silentTicksMax * 10, follower.session.unsentBytes == 0 else { continue }
      if follower.proxies.values.allSatisfy({ $0.session.held == nil }) { disconnect(follower.session) }
    }
    windDownSuperseded()
  }

  /// Tells the followers about links that have just become superseded. The clients of such a link still get the replies
  /// that are due, but can change nothing more.
  ///
  /// A command that is waiting for a key or for replicas has had no effect so far, so the follower is told to retry it
  /// on its next link.
  func windDownSuperseded() {
    for follower in followersInOrder where follower.isSuperseded && !follower.isWoundDown {
      follower.isWoundDown = true
      removeSubscribers(of: follower)
      for (client, proxy) in follower.proxies.sorted(by: { $0.key < $1.key }) {
        proxy.session.gates.insert(.superseded)
        // A blocked call of a program must not be retried: it has already written, and is waiting for the disk.
        guard !proxy.session.gates.contains(.program) else { continue }
        switch proxy.session.blocked {
        case .keys?, .wait?:
          send(.retry, numbers: [client], to: follower)
          close(proxy)
        default: break
        }
      }
      send(.superseded, numbers: [follower.runCount], to: follower)
    }
  }

  /// Call this when a connection has closed. If it was a follower's link, its proxies and subscribers are removed.
  func forget(_ session: Session) {
    guard let follower = followers.removeValue(forKey: session.id) else { return }
    scripts.forget(session)
    removeSubscribers(of: follower)
    for (_, proxy) in follower.proxies.sorted(by: { $0.key < $1.key }) { close(proxy) }
  }

  // MARK: subscribers

  private func updateSubscription(
    of client: Int64, kind: SubscriptionKind, name: [UInt8], isSubscribed: Bool, from follower: FollowerConnection
  ) {
    guard !follower.isSuperseded else { return }
    let session: Session = follower.subscribers[client] ?? engine.pubsub.addListener(to: [], kind, nil)
    if isSubscribed {
      engine.pubsub.subscribe(session, kind, name)
    } else {
      engine.pubsub.unsubscribe(session, kind, name)
    }
    if isSubscribed { follower.subscribedAt = member.dataEnd }
    follower.subscribers[client] = session.subscriptions.isEmpty ? nil : session
  }

  private func removeSubscribers(of follower: FollowerConnection) {
    for session in follower.subscribers.values { engine.pubsub.removeListener(session) }
    follower.subscribers = [:]
  }

  // MARK: sessions

  /// Executes a run in the client's proxy, after giving the proxy the user, database and modes that the client has on
  /// the follower.
  private func begin(_ run: RelayRequest.Run, from follower: FollowerConnection) {
    let existingProxy: Proxy? = follower.proxies[run.client]
    if run.isProgram, let refusal: CommandError = refusal(of: run) {
      return send(.refused, numbers: [run.client], bytes: Array(refusal.line.utf8), to: follower)
    }
    let isNewClient: Bool = existingProxy == nil && !run.isProgram
    if isNewClient, clientLimit.isReached {
      follower.users[run.client] = nil
      engine.statistics.connectionsRejected += 1
      return send(.lost, numbers: [run.client, 1], to: follower)
    }
    let proxy: Proxy = existingProxy ?? openProxy(for: run, from: follower)
    let session: Session = proxy.session
    invariant(
      proxy.pendingCommands.isEmpty && session.blocked == nil,
      "a follower sends a client's commands before the earlier ones are answered")
    let user: [UInt8]? = session.gates.contains(.program) ? follower.session.user?.name : run.user
    engine.routing.impersonate(user, foreign: follower.users.isEmpty ? nil : follower.users[run.client], in: session)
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
    let prefix: [UInt8]? = run.flags.contains(Relay.Flag.isNoLoop) ? follower.signature(of: run.client) : nil
    let label: [UInt8]? = ExpectedReceipt.label(of: run, from: follower.session)
    session.signature = prefix == nil && label == nil ? nil : WriteSignature(prefix: prefix, receiptLabel: label)
    let tracksKeys: Bool = run.flags.contains(Relay.Flag.tracksKeys)
    if tracksKeys || session.gates.contains(.tracking) {
      engine.tracking.prepare(
        forwarded: session, remembers: tracksKeys, isNoLoop: run.flags.contains(Relay.Flag.isNoLoop))
    }
    if run.flags.contains(Relay.Flag.hasWatches) {
      // A new proxy does not have the keys that the client has watched, so the client's EXEC must fail.
      if existingProxy == nil { session.gates.insert(.watchBroken) }
    } else if session.transaction.watchCount > 0 || session.gates.contains(.watchBroken) {
      engine.watches.removeAll(of: session)
    }
    proxy.pendingCommands += run.bytes
    execute(proxy)
  }

  private func refusal(of run: RelayRequest.Run) -> CommandError? {
    guard run.database < engine.databaseCount else { return .databaseOutOfRange }
    return run.flags.contains(Relay.Flag.needsDisk) ? member.diskRefusal : nil
  }

  private func openProxy(for run: RelayRequest.Run, from follower: FollowerConnection) -> Proxy {
    let link: Session = follower.session
    let session: Session = engine.openSession(
      address: run.address.isEmpty ? link.address : run.address, localAddress: link.localAddress)
    session.libraryName = Array("tern-forwarded".utf8)
    if run.isProgram {
      session.gates.insert(.program)
      session.origin = link.origin
      clientLimit.noteMember(session)
    }
    let proxy: Proxy = Proxy(session, follower: follower, client: run.client)
    proxies[session.id] = proxy
    follower.proxies[run.client] = proxy
    return proxy
  }

  /// Handles TERN-HANGUP. It ends the client's session if the client's command is still queued, or has had no effect so
  /// far and may wait forever. Otherwise the client gets its reply as usual.
  private func hangUp(_ client: Int64, from follower: FollowerConnection) {
    let queuedCount: Int = requests.count
    dropQueuedRuns(of: client, from: follower)
    switch follower.proxies[client]?.session.blocked {
    case .keys?, .paused?, .wait(_, _, _, deadline: nil)?: break
    default: guard requests.count < queuedCount else { return }
    }
    send(.lost, numbers: [client], to: follower)
    if let proxy = follower.proxies[client] { close(proxy) }
  }

  private func close(_ proxy: Proxy) {
    guard proxies.removeValue(forKey: proxy.session.id) != nil else { return }
    proxy.follower.proxies[proxy.client] = nil
    member.forgetWaits(of: proxy.session)
    clientLimit.forget(proxy.session)
    engine.closeSession(proxy.session)
  }

  /// Executes the proxy's pending commands until one of them blocks or the time slice is used up.
  private func execute(_ proxy: Proxy) {
    let timeSliceEnd: Int64 = steadyTime + Engine.Input.timeSliceMilliseconds
    while proxy.hasRunnableCommands {
      let consumed: Int = proxy.pendingCommands.withUnsafeBytes {
        engine.execute(proxy.session, $0, now: member.now, isTimed: true)
      }
      // A follower sends only complete commands, so input that the engine cannot consume is a protocol violation.
      if consumed == 0 || proxy.session.gates.contains(.closing) { return engine.kill(proxy.session) }
      if consumed == proxy.pendingCommands.count {
        proxy.pendingCommands = []
      } else {
        proxy.pendingCommands.removeFirst(consumed)
      }
      if proxy.hasRunnableCommands, steadyTime >= timeSliceEnd {
        postponed.append(proxy)
        break
      }
    }
    engine.sessions.touch(proxy.session)
  }

  /// Gives another time slice to each proxy whose pipeline was too long to finish in its previous slice.
  func resumePostponed() {
    for proxy in exchange(&postponed, with: []) where proxies[proxy.session.id] != nil { execute(proxy) }
  }

  /// Resumes the proxies that were unblocked, sends their output to the followers, and closes the proxies that were
  /// killed. A driver does these jobs for ordinary sessions, but proxies have no connection and hence no driver.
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
      guard let proxy = proxies[session.id] else { continue }
      let bytes: [UInt8] = holding.takeOutput(of: session)
      guard !bytes.isEmpty else { continue }
      let database: Int64 = Int64(session.databaseIndex)
      if session.isAsynchronous {
        send(.output, numbers: [proxy.client, database, engine.log.endOffset], bytes: bytes, to: proxy.follower)
      } else {
        send(.output, numbers: [proxy.client, database], bytes: bytes, to: proxy.follower)
      }
    }
    for proxy in engine.sessions.killed.compactMap({ proxies[$0.id] }) {
      send(.lost, numbers: [proxy.client], to: proxy.follower)
      close(proxy)
    }
  }
}

/// The leader's end of one follower's link. Its dictionaries are keyed by the IDs that the clients have on the
/// follower.
private final class FollowerConnection {
  let session: Session
  var proxies: [Int64: Proxy] = [:]
  /// The access rules of each client whose user is restricted on the follower, as reported by TERN-LIMITS.
  var users: [Int64: User] = [:]
  /// Placeholder sessions for the follower's subscribers, which exist so that PUBLISH and PUBSUB count them.
  var subscribers: [Int64: Session] = [:]
  /// The log offset at which the leader's data ended when the follower last reported a new subscription.
  var subscribedAt: Int64 = -1
  /// Whether the follower has sent a ping. The leader counts silent ticks only after the first ping.
  var hasPinged: Bool = false
  /// The value of `session.lastInteraction` at the previous tick. If it has not changed since, the link was silent.
  var lastInteractionAtTick: Int64 = 0
  var silentTicks: Int = 0
  /// The number of TERN-RUN requests that have arrived on this link.
  var runCount: Int64 = 0
  /// Whether the follower has been told that this link is superseded.
  var isWoundDown: Bool = false
  var takeover: Takeover?

  init(_ session: Session) { self.session = session }

  var isSuperseded: Bool { session.gates.contains(.superseded) }

  /// Returns the command that precedes the client's writes in the log and names the client as their author (see
  /// `Relay.writerChannel`).
  func signature(of client: Int64) -> [UInt8] {
    RESPCommand.encode([
      Array("PUBLISH".utf8), Array(Relay.writerChannel.utf8), (session.origin?.name ?? []) + Array(" \(client)".utf8),
    ])
  }
}

/// The session in which the leader runs the commands of one client of a follower.
private final class Proxy {
  let session: Session
  let follower: FollowerConnection
  let client: Int64
  /// The encoded commands that have not run yet, because an earlier command is blocked or the time slice has ended.
  var pendingCommands: [UInt8] = []

  init(_ session: Session, follower: FollowerConnection, client: Int64) {
    self.session = session
    self.follower = follower
    self.client = client
  }

  var hasRunnableCommands: Bool { !pendingCommands.isEmpty && !session.gates.contains(.blocked) }
}
