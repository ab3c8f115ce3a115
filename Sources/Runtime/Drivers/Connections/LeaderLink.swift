package import TernEngine
internal import TernNode

/// A program's connections to a primary without a relay, such as a Redis, and to former ones. Used on the main loop.
///
/// A request whose caller has given up may still arrive. It must not overwrite what the caller writes next. On the same
/// connection it cannot; before another one is used, a new generation of connections supersedes all earlier ones
/// (`Origin`).
final class LeaderLinks: @unchecked Sendable {
  /// Requests with the same target share a connection.
  private struct Target: Hashable {
    let address: ServerAddress
    let kind: ForwardedCommands.Durability
    let database: Int
  }

  /// A request that was sent, and whose outcome is unknown.
  private struct Lost {
    let request: LinkRequest
    let link: ServerLink
    /// By the monotonic clock, in nanoseconds.
    let sentAt: Int64
  }

  /// A connection that has not answered for this long may have been dropped silently, and is replaced.
  private static let silenceNanosecondsMax: Int64 = 2_000_000_000
  /// How long a former leader may take to answer requests that were already sent. During a handover it answers at once.
  private static let lastRepliesMilliseconds: Int64 = 500

  private var links: [Target: ServerLink] = [:]
  /// Links that take no new requests, and end after their last reply. An abandoned one also ends after
  /// `lastRepliesMilliseconds`.
  private var leaving: [(link: ServerLink, isAbandoned: Bool)] = []
  private let chain: PrimaryChain = PrimaryChain()
  private var isClosed = false
  private var generation: Int64 = 0
  /// Those of the present generation.
  private var lost: [Lost] = []

  var isEmpty: Bool { links.isEmpty && leaving.isEmpty }

  /// Returns the connection on which the request must be sent; nil if the node is stopping.
  func link(
    for request: LinkRequest, _ host: NodeHost, _ address: ServerAddress, _ kind: ForwardedCommands.Durability,
    _ database: Int
  )
    -> ServerLink?
  {
    guard !isClosed else { return nil }
    let target = Target(address: chain.leader(of: address), kind: kind, database: database)
    let now: Int64 = host.clock.monotonicNanoseconds()
    if needsNewGeneration(for: links[target], now: now) {
      generation += 1
      lost = []
      for (old, link) in links { retire(link, at: old) }
    }
    let link: ServerLink = connection(to: target, host)
    request.onLoss = { [unowned self, generation] request in
      if generation == self.generation { lost.append(Lost(request: request, link: link, sentAt: now)) }
    }
    return link
  }

  /// A request for this primary has failed. The caller's next attempt may find the leader that it follows.
  func doubt(_ primary: ServerAddress, _ host: NodeHost) { if !isClosed { chain.search(from: primary, host) } }

  private func needsNewGeneration(for link: ServerLink?, now: Int64) -> Bool {
    if link?.isSuperseded == true { return true }
    lost.removeAll(where: \.request.isAnswered)
    return lost.contains { $0.link !== link || $0.link.isOver || now - $0.sentAt > Self.silenceNanosecondsMax }
  }

  private func connection(to target: Target, _ host: NodeHost) -> ServerLink {
    let (address, kind): (ServerAddress, ForwardedCommands.Durability) = (target.address, target.kind)
    if kind != .disk, let link = links[target], !link.isOver { return link }
    leaving.removeAll(where: \.link.isOver)
    // Links to former leaders.
    for (old, link) in links where old.address != address || link.isOver { retire(link, at: old) }
    let access: ServerAccess = host.leaderAccess
    let run: String = host.withCore { $0.process.identity.runID }
    // Redis ignores this.
    let origin: ServerLink.Greeting = .optional("CLIENT", "CAPA", "tern-from", run + "/program", "\(generation)")
    let link = ServerLink(host.mainLoop, address, access, greetings: Self.greetings(target, access) + [origin])
    links[target] = link
    if kind == .disk { retire(link, at: target) }
    return link
  }

  private static func greetings(_ target: Target, _ access: ServerAccess) -> [ServerLink.Greeting] {
    let hello: ServerLink.Greeting = .hello(access)
    var greetings: [ServerLink.Greeting] = [
      ServerLink.Greeting(words: hello.words) { reply in
        guard let role: String = reply["role"]?.text, role != "master" else { return hello.check(reply) }
        return .notSent("\(target.address) is not the leader: its role is \(role)")
      }
    ]
    // Sent once per connection. If it were sent with each request and refused, the following commands would run on
    // database 0.
    if target.database != 0 { greetings.append(.required("SELECT", "\(target.database)")) }
    switch target.kind {
    case .plain: break
    case .asynchronous: greetings.append(.optional("CLIENT", "DURABILITY", "ASYNC"))
    case .quorum: greetings.append(.required("CLIENT", "DURABILITY", "QUORUM"))
    case .disk:
      // This connection has written nothing, so the command returns at once, and shows whether there is an append-only
      // file.
      greetings.append(.required("WAITAOF", "1", "0", "1"))
      // An error is accepted, since the user may lack the permission to read the setting.
      greetings.append(
        ServerLink.Greeting(words: ["CONFIG", "GET", "appendfsync"].map { Array($0.utf8) }) {
          $0["appendfsync"]?.text == "no" ? .refused(NodeCore.neverSyncs.line) : nil
        })
    }
    return greetings
  }

  private func retire(_ link: ServerLink, at target: Target) {
    links[target] = nil
    leaving.append((link, false))
    link.retire()
  }

  /// Called at every tick. A former leader may have vanished silently: a power failure, a partition or a suspended
  /// process closes no connection.
  func follow(_ leaderAddress: NodeCore.LeaderAddress, _ host: NodeHost) {
    for (link, _) in leaving where !link.isAwaited { link.close("nobody waits for its replies") }
    // The leader may turn out to be the same.
    if case .unknown = leaderAddress { return }
    var leader: ServerAddress?
    if case .at(let name, let port) = leaderAddress {
      let primary = ServerAddress(host: name, port: port)
      leader = chain.leader(of: primary)
      if leader != primary, (Array(links.values) + leaving.map(\.link)).contains(where: \.isAwaited) {
        doubt(primary, host)
      }
    } else {
      chain.close()
    }
    func isFormer(_ link: ServerLink) -> Bool { link.address != leader }
    for (target, link) in links where isFormer(link) { retire(link, at: target) }
    leaving.removeAll(where: \.link.isOver)
    for (i, (link, isAbandoned)) in leaving.enumerated() where !isAbandoned && isFormer(link) {
      leaving[i].isAbandoned = true
      // Unsent requests can go to the new leader, and sent ones get a little more time.
      let reason = "\(link.address) is no longer the leader"
      link.dropUnsent(reason)
      if !link.isOver {
        link.reactor.schedule(inMilliseconds: Self.lastRepliesMilliseconds) {
          link.close("\(reason), and did not answer")
        }
      }
    }
  }

  func closeAll() {
    isClosed = true
    chain.close()
    for link in Array(links.values) + leaving.map(\.link) { link.close("the node is stopping") }
    links = [:]
    leaving = []
  }
}

extension NodeHost {
  var leaderAccess: ServerAccess {
    let (login, source) = withCore { ($0.primaryLogin, $0.configuration.bindSourceAddress) }
    let isMember: Bool = withCore { $0.configuration.isMember }
    var access = ServerAccess(
      name: "tern-forward", user: login?.user, password: login?.password, identity: security.linkIdentity)
    access.source = source
    if login != nil { access.probe = isMember ? .tern : .redis }
    return access
  }

  /// Sends commands to another node over a shared connection, and returns their replies. `completion` is called once,
  /// on any thread.
  package func forward(
    _ commands: ForwardedCommands, to address: ServerAddress, withinMilliseconds limit: Int64,
    _ completion: @escaping @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void
  ) -> LinkRequest {
    let request = LinkRequest(commands.bytes, replies: commands.count) { [self] outcome in
      if PrimaryChain.isDoubtful(outcome), !companions.hasStopped {
        mainLoop.execute { self.effects.leaderLinks.doubt(address, self) }
      }
      completion(outcome)
    }
    let stopped = companions.hasStopped
    guard !stopped else {
      request.finish(.failure(.notSent("the node is stopping")))
      return request
    }
    mainLoop.execute { [self] in
      guard !request.isOver else { return }
      guard let link = effects.leaderLinks.link(for: request, self, address, commands.durability, commands.database)
      else {
        return request.finish(.failure(.notSent("the node is stopping")))
      }
      link.send(request, withinMilliseconds: limit, else: "the leader at \(link.address) did not answer in time")
    }
    return request
  }

  /// The caller has stopped waiting. The request ends as not sent or as lost.
  package func giveUp(_ request: LinkRequest, _ reason: String) {
    guard !companions.hasStopped else { return }
    mainLoop.execute { request.giveUp(reason) }
  }
}
