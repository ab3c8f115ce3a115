internal import TernEngine
internal import TernSharding

/// How connections to other servers begin.
package struct ServerAccess: Sendable {
  /// Nil: the default user.
  package var user: [UInt8]?
  package var password: [UInt8]?
  /// Asked for each connection, as certificates are renewed; nil: it is not encrypted.
  package var identity: @Sendable () -> TLSClient?
  /// The address of this end.
  package var source: String?
  /// As `CLIENT LIST` shows it.
  package var name: String
  /// What the server must answer before it gets any request; nil if no request has a password of this node's group.
  package var probe: PeerProbe?
  package var connectMilliseconds: Int64 = 5000
  /// A server that has not answered for this long counts as down.
  package var silenceMilliseconds: Int64 = 15_000

  package init(name: String, user: [UInt8]? = nil, password: [UInt8]? = nil, identity: TLSClient? = nil) {
    self.name = name
    self.user = user
    self.password = password
    self.identity = { identity }
  }
}

/// A connection to another server, which all requests share: they go out as they come, and replies come in their order.
/// Every client in this project that waits for replies is built on it, except MIGRATE's. Used on the reactor's thread.
final class ServerLink: @unchecked Sendable {
  typealias Completion = @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void

  /// A command that prepares the connection. No request is sent before its reply.
  struct Greeting {
    let words: [[UInt8]]
    /// Returns why the connection is useless, if the reply shows that.
    let check: (RESPValue) -> LeaderLinkFailure?

    static func required(_ words: [[UInt8]]) -> Greeting {
      Greeting(words: words) { $0.isError ? .refused($0.text ?? "") : nil }
    }
    static func required(_ words: String...) -> Greeting { required(words.map { Array($0.utf8) }) }

    /// For a command that some servers do not support.
    static func optional(_ words: String...) -> Greeting { Greeting(words: words.map { Array($0.utf8) }) { _ in nil } }

    /// Switches to RESP3, logs in, and names the connection.
    static func hello(_ access: ServerAccess) -> Greeting {
      let login: [[UInt8]] =
        access.password.map { [Array("AUTH".utf8), access.user ?? Array("default".utf8), $0] } ?? []
      return required(
        [Array("HELLO".utf8), Array("3".utf8)] + login + [Array("SETNAME".utf8), Array(access.name.utf8)])
    }
  }

  /// Requests up to this size are joined with others.
  private static let joinedBytesMax = 16 << 10

  let address: ServerAddress
  let reactor: Reactor
  private let access: ServerAccess
  private var socket: LinkSocket?
  private var parser: RESPReplyParser
  /// Those without a reply.
  private var greetings: [Greeting] = []
  private var isStarted = false
  private var isRetired = false
  private var isSendScheduled = false
  private var heardAt: Int64 = 0
  private var unsentBytes = 0
  private var waiting: [LinkRequest] = []
  private var sent: [LinkRequest] = []
  private var firstSent = 0
  private(set) var isOver = false
  /// The server takes no more writes on this connection: see `Origin`.
  private(set) var isSuperseded: Bool = false
  /// The server's id for this connection, if it is known.
  private(set) var clientID: Int64?
  /// The size of requests without a reply.
  private(set) var openBytes = 0
  /// Receives push messages.
  var onPush: (([RESPValue]) -> Void)?
  /// Called once, after the requests that were under way have failed.
  var onEnd: ((String) -> Void)?

  /// Connects at the first request.
  init(
    _ reactor: Reactor, _ address: ServerAddress, _ access: ServerAccess, greetings: [Greeting],
    limits: RESPReplyParser.Limits = .trusted
  ) {
    self.reactor = reactor
    self.address = address
    self.access = access
    self.greetings = greetings
    parser = RESPReplyParser(limits: limits)
  }

  /// A link that speaks RESP3 if the server can.
  ///
  /// - Parameter readsReplica: allows reads on a replica in a Redis Cluster
  convenience init(_ reactor: Reactor, _ address: ServerAddress, _ access: ServerAccess, readsReplica: Bool = false) {
    let rest: [Greeting] = readsReplica ? [.optional("READONLY")] : []
    self.init(reactor, address, access, greetings: [])
    let hello: Greeting = .hello(access)
    let first = Greeting(words: hello.words) { [unowned self] reply in
      clientID = reply["id"]?.integerValue
      guard reply.isError, reply.text?.hasPrefix("ERR unknown command") == true else { return hello.check(reply) }
      let login: [[UInt8]]? = access.password.map { [Array("AUTH".utf8)] + (access.user.map { [$0] } ?? []) + [$0] }
      let fallback: [Greeting] = [login.map { .required($0) } ?? .optional("CLIENT", "SETNAME", access.name)] + rest
      greetings += fallback
      greet(fallback)
      return nil
    }
    greetings = [first] + rest
  }

  var isIdle: Bool { waiting.isEmpty && firstSent == sent.count }
  /// A caller still waits for a reply.
  var isAwaited: Bool { waiting.contains { !$0.isOver } || sent[firstSent...].contains { !$0.isOver } }
  private var isReady: Bool { socket != nil && greetings.isEmpty }

  /// The limit relies on `checkTime`.
  ///
  /// - Parameter completion: called once, later or within this call.
  func send(_ bytes: [UInt8], replies count: Int, withinMilliseconds limit: Int64, _ completion: @escaping Completion) {
    let request: LinkRequest = LinkRequest(bytes, replies: count, completion)
    request.deadline = reactor.clock.monotonicNanoseconds() + min(max(1, limit), 1 << 40) * 1_000_000
    enqueue(request, limit)
  }

  /// Sets a timer for the request, so the link needs no `checkTime`.
  ///
  /// - Parameter reason: why the request has failed if the limit is reached
  func send(
    _ request: LinkRequest, withinMilliseconds limit: Int64, else reason: @escaping @autoclosure @Sendable () -> String
  ) {
    request.timer = reactor.schedule(inMilliseconds: limit) { request.giveUp(reason()) }
    enqueue(request, limit)
  }

  private func enqueue(_ request: LinkRequest, _ limit: Int64) {
    guard !isOver else { return request.giveUp("the connection to \(address) is closed") }
    waiting.append(request)
    openBytes += request.bytes.count
    if !isStarted { start(limit) } else { scheduleSend() }
  }

  /// Closes the connection after the last reply.
  func retire() {
    isRetired = true
    endIfRetired()
  }

  private func endIfRetired() {
    if isRetired, isStarted, isIdle { close("it is no longer needed") }
  }

  /// Fails the requests that have not been sent.
  func dropUnsent(_ reason: String, where isDropped: (LinkRequest) -> Bool = { _ in true }) {
    let dropped: [LinkRequest] = waiting.filter(isDropped)
    if !dropped.isEmpty { waiting.removeAll(where: isDropped) }
    openBytes -= dropped.reduce(0) { $0 + $1.bytes.count }
    for request in dropped { request.giveUp(reason) }
    endIfRetired()
  }

  /// Ends requests whose time is over, and the connection if the server is silent. Called several times a second.
  func checkTime(_ now: Int64) {
    guard !isOver else { return }
    // A large request may take minutes. As long as the server accepts more of it, it is alive.
    if let unsent = socket?.unsentBytes, unsent != unsentBytes {
      unsentBytes = unsent
      heardAt = now
    }
    if isReady, firstSent < sent.count, now - heardAt > access.silenceMilliseconds * 1_000_000 {
      return close("\(address) has not answered for \(access.silenceMilliseconds / 1000) s")
    }
    // The callers' reactions may end this connection.
    for request in sent[firstSent...].filter({ now >= $0.deadline && !$0.isOver }) {
      request.giveUp("\(address) did not answer in time")
    }
    dropUnsent("\(address) did not answer in time") { now >= $0.deadline }
  }

  // MARK: the connection

  private func start(_ limit: Int64) {
    isStarted = true
    guard (1...65535).contains(address.port) else { return close("\(address) is not a valid address") }
    Connector.connect(
      reactor, to: address.host, port: address.port, from: access.source, as: access.identity(),
      withinMilliseconds: min(limit, access.connectMilliseconds)
    ) { [self] in
      switch $0 {
      case .failure(let error): close("\(address) cannot be reached: \(error)")
      case .success(let socket):
        guard !isOver else { return }
        Sockets.setNoDelay(socket.descriptor, true)
        Sockets.setKeepalive(socket.descriptor)
        self.socket = socket
        heardAt = reactor.clock.monotonicNanoseconds()
        socket.start(
          received: { [self] in received($0) }, ended: { [self] _ in close("\(address) has closed the connection") })
        if let probe: PeerProbe = access.probe { socket.verify(by: probe) }
        if greetings.isEmpty { scheduleSend() } else { greet(greetings) }
      }
    }
  }

  private func greet(_ greetings: [Greeting]) { socket?.request(greetings.flatMap { RESPCommand.encode($0.words) }) }

  private func scheduleSend() {
    guard isReady, !isSendScheduled else { return }
    isSendScheduled = true
    // Also sends what other tasks add in the same iteration of the loop.
    reactor.execute { self.sendAll() }
  }

  private func sendAll() {
    isSendScheduled = false
    guard isReady, let socket else { return }
    if firstSent == sent.count { heardAt = reactor.clock.monotonicNanoseconds() }
    var joined: [UInt8] = []
    for request in waiting {
      guard !request.isOver else {
        openBytes -= request.bytes.count
        continue
      }
      request.isSent = true
      sent.append(request)
      if request.bytes.count <= Self.joinedBytesMax {
        joined += request.bytes
      } else {
        if !joined.isEmpty { socket.request(joined) }
        joined = []
        socket.request(request.bytes)
      }
    }
    waiting.removeAll(keepingCapacity: true)
    if !joined.isEmpty { socket.request(joined) }
    finishAnswered()
  }

  private func received(_ bytes: UnsafeRawBufferPointer) {
    guard !isOver else { return }
    heardAt = reactor.clock.monotonicNanoseconds()
    parser.append(bytes)
    do throws(RESPReplyParser.Malformed) {
      while !isOver, let reply = try parser.next() { take(reply) }
    } catch {
      close("\(address) does not speak RESP: \(error)")
    }
  }

  private func take(_ reply: RESPValue) {
    if case .push(let parts) = reply {
      onPush?(parts)
      return
    }
    guard greetings.isEmpty else {
      if let failure: LeaderLinkFailure = greetings.removeFirst().check(reply) {
        return close(refusal: failure, failure.reason)
      }
      return scheduleSend()
    }
    guard firstSent < sent.count else { return close("\(address) sent an unexpected reply") }
    if reply.isError, reply.text?.contains(Origin.refusal) == true { isSuperseded = true }
    sent[firstSent].replies.append(reply)
    finishAnswered()
  }

  /// A request without replies only waits for the connection.
  private func finishAnswered() {
    while firstSent < sent.count, sent[firstSent].replies.count == sent[firstSent].replyCount {
      let request: LinkRequest = sent[firstSent]
      firstSent += 1
      if firstSent == sent.count || firstSent > 1024 {
        sent.removeFirst(firstSent)
        firstSent = 0
      }
      openBytes -= request.bytes.count
      request.isAnswered = true
      request.finish(.success(exchange(&request.replies, with: [])))
    }
    endIfRetired()
  }

  func close(_ reason: String) { close(refusal: .notSent(reason), reason) }

  private func close(refusal: LeaderLinkFailure, _ reason: String) {
    guard !isOver else { return }
    isOver = true
    socket?.close()
    socket = nil
    let (unanswered, unsent) = (sent[firstSent...], waiting)
    sent = []
    firstSent = 0
    waiting = []
    openBytes = 0
    for request in unanswered { request.finish(.failure(.lost(reason))) }
    for request in unsent { request.finish(.failure(refusal)) }
    let tell = onEnd
    onEnd = nil
    onPush = nil
    tell?(reason)
  }
}
