package import TernEngine
internal import TernNode

/// What a forwarded request needs from its connection.
package enum LeaderLinkKind: Hashable, Sendable {
  /// The leader's own default.
  case plain
  /// `CLIENT DURABILITY async`.
  case asynchronous
  /// `CLIENT DURABILITY quorum`. A leader that does not support it gets no request.
  case quorum
  /// For a single request, followed by a wait for the disk. If the leader has no append-only file, or never syncs it, nothing is sent.
  case disk
}

/// A request that is under way. Used on the main loop.
package final class ForwardedRequest: @unchecked Sendable {
  fileprivate let bytes: [UInt8]
  fileprivate let replyCount: Int
  fileprivate var replies: [RESPValue] = []
  fileprivate var isSent = false
  fileprivate var timeout: ReactorTimer?
  private var completion: (@Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void)?

  fileprivate init(
    _ bytes: [UInt8], _ replyCount: Int, _ completion: @escaping @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void
  ) {
    self.bytes = bytes
    self.replyCount = replyCount
    self.completion = completion
  }

  fileprivate var isOver: Bool { completion == nil }

  /// Reports the result once. Later calls do nothing.
  fileprivate func finish(_ outcome: Result<[RESPValue], LeaderLinkFailure>) {
    timeout?.cancel()
    timeout = nil
    defer { completion = nil }
    completion?(outcome)
  }

  /// The caller has stopped waiting.
  fileprivate func giveUp(_ reason: String) { finish(.failure(isSent ? .lost(reason) : .notSent(reason))) }
}

/// The purpose of a connection to a leader. Requests with the same target share a connection.
private struct LeaderLinkTarget: Hashable, CustomStringConvertible {
  let host: String
  let port: Int
  let kind: LeaderLinkKind
  let database: Int

  var description: String { "\(host):\(port)" }
}

/// The connections to the present leader and to former ones. Used on the main loop.
final class LeaderLinks: @unchecked Sendable {
  private var links: [LeaderLinkTarget: LeaderLink] = [:]
  /// Links that take no new requests, and end after their last reply.
  private var leaving: [LeaderLink] = []
  private var isClosed = false

  var isEmpty: Bool { links.isEmpty && leaving.isEmpty }

  func link(_ host: NodeHost, _ name: String, _ port: Int, _ kind: LeaderLinkKind, _ database: Int) -> LeaderLink? {
    guard !isClosed else { return nil }
    let target = LeaderLinkTarget(host: name, port: port, kind: kind, database: database)
    if kind != .disk, let link = links[target], !link.isOver { return link }
    leaving.removeAll(where: \.isOver)
    // Links to former leaders.
    for (old, link) in links where old.host != name || old.port != port || link.isOver { retire(link, at: old) }
    let link = LeaderLink(host, target)
    links[target] = link
    if kind == .disk { retire(link, at: target) }
    return link
  }

  private func retire(_ link: LeaderLink, at target: LeaderLinkTarget) {
    links[target] = nil
    leaving.append(link)
    link.retire()
  }

  /// Called at every tick. A former leader may have vanished silently: a power failure, a partition or a suspended process closes no
  /// connection.
  func follow(_ leader: NodeCore.LeaderPlace) {
    // The leader may turn out to be the same.
    if case .unknown = leader { return }
    for (target, link) in links where link.place != leader { retire(link, at: target) }
    leaving.removeAll(where: \.isOver)
    for link in leaving where link.place != leader { link.abandon() }
  }

  func closeAll() {
    isClosed = true
    for link in Array(links.values) + leaving { link.close("the node is stopping") }
    links = [:]
    leaving = []
  }
}

/// A connection to the leader, which sends requests in order.
final class LeaderLink: @unchecked Sendable {
  private let host: NodeHost
  private let target: LeaderLinkTarget
  private var socket: LinkSocket?
  private var parser = RESPReplyParser(limits: .trusted)
  /// The expected replies of the prologue.
  private var prologue: [Prologue] = []
  private var isReady = false
  private var isStarted = false
  private var isRetired = false
  private var isAbandoned = false
  private(set) var isOver = false
  /// Requests that wait for the end of the prologue, and requests that were sent.
  private var waiting: [ForwardedRequest] = []
  private var sent: [ForwardedRequest] = []
  private var firstSent = 0
  private var isSendScheduled = false

  private enum Prologue {
    case hello
    /// An error means that the leader refuses.
    case needed
    /// A real Redis does not support this command.
    case optional
    /// `appendfsync`. Optional, since the user may lack the permission to read it.
    case syncPolicy
  }

  /// How long a former leader may take to answer requests that were already sent. During a handover it answers at once.
  private static let timeoutMilliseconds: Int64 = 500

  fileprivate init(_ host: NodeHost, _ target: LeaderLinkTarget) {
    self.host = host
    self.target = target
  }

  var place: NodeCore.LeaderPlace { .at(host: target.host, port: target.port) }

  /// Another node leads. Unsent requests can go there, and sent ones get a little more time.
  func abandon() {
    guard !isAbandoned, !isOver else { return }
    isAbandoned = true
    let reason = "\(target) is no longer the leader"
    let unsent = waiting
    waiting = []
    for request in unsent { request.finish(.failure(.notSent(reason))) }
    endIfIdle()
    if !isOver { host.mainLoop.schedule(inMilliseconds: Self.timeoutMilliseconds) { self.close("\(reason), and did not answer") } }
  }

  /// Ends after the last reply.
  func retire() {
    isRetired = true
    endIfIdle()
  }

  private func endIfIdle() {
    if isRetired, isStarted, waiting.isEmpty, firstSent == sent.count { close("it is no longer needed") }
  }

  func send(_ request: ForwardedRequest, withinMilliseconds limit: Int64) {
    guard !isOver else { return request.finish(.failure(.notSent("the connection to the leader is closed"))) }
    request.timeout = host.mainLoop.schedule(inMilliseconds: limit) {
      request.giveUp("the leader at \(self.target) did not answer in time")
    }
    waiting.append(request)
    if !isStarted { start(limit) } else if isReady { sendWaiting() }
  }

  // MARK: the connection

  private func start(_ limit: Int64) {
    isStarted = true
    guard (1...65535).contains(target.port) else { return close("\(target) is not a valid address") }
    let source = host.withCore { $0.configuration.bindSourceAddress }
    Connector.connect(
      host.mainLoop, to: target.host, port: target.port, from: source, as: host.security.linkIdentity, withinMilliseconds: min(limit, 5000)
    ) { [self] in
      switch $0 {
      case .failure(let error): close("\(target) cannot be reached: \(error)")
      case .success(let socket):
        guard !isOver else { return }
        SocketOptions.setNoDelay(socket.descriptor, true)
        SocketOptions.setKeepalive(socket.descriptor)
        self.socket = socket
        socket.start(received: { [self] in received($0) }, ended: { [self] _ in close("\(target) has closed the connection") })
        begin(socket)
      }
    }
  }

  private func begin(_ socket: LinkSocket) {
    var bytes: [UInt8] = []
    func add(_ expected: Prologue, _ words: [[UInt8]]) {
      prologue.append(expected)
      RESPCommand.encode(words, into: &bytes)
    }
    func words(_ texts: String...) -> [[UInt8]] { texts.map { Array($0.utf8) } }
    var hello = words("HELLO", "3")
    if let login = host.withCore({ $0.primaryLogin }) {
      hello += [Array("AUTH".utf8), login.user ?? Array("default".utf8), login.password]
    }
    add(.hello, hello + words("SETNAME", "tern-forward"))
    // Sent once per connection. If it were sent with each request and refused, the following commands would run on database 0.
    if target.database != 0 { add(.needed, words("SELECT", "\(target.database)")) }
    switch target.kind {
    case .plain: break
    case .asynchronous: add(.optional, words("CLIENT", "DURABILITY", "ASYNC"))
    case .quorum: add(.needed, words("CLIENT", "DURABILITY", "QUORUM"))
    // This connection has written nothing, so the command returns at once, and shows whether there is an append-only file.
    case .disk:
      add(.needed, words("WAITAOF", "1", "0", "1"))
      add(.syncPolicy, words("CONFIG", "GET", "appendfsync"))
    }
    socket.send(bytes)
  }

  private func sendWaiting() {
    guard isReady, !isSendScheduled else { return }
    isSendScheduled = true
    // Also sends what other tasks forward in the same turn of the loop.
    host.mainLoop.execute { self.sendAll() }
  }

  private func sendAll() {
    isSendScheduled = false
    guard isReady, let socket else { return }
    var bytes: [UInt8] = []
    for request in waiting where !request.isOver {
      if bytes.isEmpty { bytes = request.bytes } else { bytes += request.bytes }
      request.isSent = true
      sent.append(request)
    }
    waiting.removeAll(keepingCapacity: true)
    if !bytes.isEmpty { socket.send(bytes) }
    endIfIdle()
  }

  private func received(_ bytes: UnsafeRawBufferPointer) {
    guard !isOver else { return }
    parser.append(bytes)
    do throws(RESPReplyParser.Malformed) {
      while !isOver, let reply = try parser.next() { take(reply) }
    } catch {
      close("\(target) does not speak RESP: \(error)")
    }
  }

  private func take(_ reply: RESPValue) {
    if case .push = reply { return }
    guard prologue.isEmpty else { return takePrologue(reply) }
    guard firstSent < sent.count else { return close("\(target) sent an unexpected reply") }
    let request = sent[firstSent]
    request.replies.append(reply)
    guard request.replies.count == request.replyCount else { return }
    firstSent += 1
    if firstSent == sent.count || firstSent > 1024 {
      sent.removeFirst(firstSent)
      firstSent = 0
    }
    let replies = request.replies
    request.replies = []
    request.finish(.success(replies))
    endIfIdle()
  }

  private func takePrologue(_ reply: RESPValue) {
    let expected = prologue.removeFirst()
    if case .error = reply, expected == .hello || expected == .needed {
      let line = reply.text ?? ""
      // The node may only be loading, so the next attempt can succeed.
      return close(refusal: .refused(line))
    }
    if expected == .hello, let role = Self.field("role", of: reply), role != "master" {
      return close("\(target) is not the leader: its role is \(role)")
    }
    if expected == .syncPolicy, Self.field("appendfsync", of: reply) == "no" {
      return close(refusal: .refused(NodeCore.neverSyncs.line))
    }
    guard prologue.isEmpty else { return }
    isReady = true
    sendWaiting()
  }

  private static func field(_ name: String, of reply: RESPValue) -> String? {
    guard let elements = reply.elements else { return nil }
    for i in stride(from: 0, to: elements.count - 1, by: 2) where elements[i].text == name { return elements[i + 1].text }
    return nil
  }

  func close(_ reason: String) { close(refusal: .notSent(reason), reason) }

  private func close(refusal: LeaderLinkFailure, _ reason: String = "") {
    guard !isOver else { return }
    isOver = true
    isReady = false
    socket?.close()
    socket = nil
    let (unanswered, unsent) = (sent[firstSent...], waiting)
    sent = []
    firstSent = 0
    waiting = []
    for request in unanswered { request.finish(.failure(.lost(reason))) }
    for request in unsent { request.finish(.failure(refusal)) }
  }
}

extension NodeHost {
  /// Sends commands to another node over a shared connection, and returns their replies. `completion` is called once, on any thread.
  ///
  /// - Parameters:
  ///   - bytes: the encoded commands
  ///   - replies: the number of commands
  ///   - database: the database to select; nothing is sent to a node that does not have it
  package func forward(
    _ bytes: [UInt8], replies: Int, to name: String, _ port: Int, _ kind: LeaderLinkKind, database: Int, withinMilliseconds limit: Int64,
    _ completion: @escaping @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void
  ) -> ForwardedRequest {
    let request = ForwardedRequest(bytes, replies, completion)
    let stopped = companions.hasStopped
    guard !stopped else {
      request.finish(.failure(.notSent("the node is stopping")))
      return request
    }
    mainLoop.execute { [self] in
      guard !request.isOver else { return }
      guard let link = effects.leaderLinks.link(self, name, port, kind, database) else {
        return request.finish(.failure(.notSent("the node is stopping")))
      }
      link.send(request, withinMilliseconds: limit)
    }
    return request
  }

  /// The caller has stopped waiting. The request ends as not sent or as lost.
  package func giveUp(_ request: ForwardedRequest, _ reason: String) {
    guard !companions.hasStopped else { return }
    mainLoop.execute { request.giveUp(reason) }
  }
}
