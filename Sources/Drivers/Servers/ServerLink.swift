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

/// A connection to another server, which all requests share: they go out as they come, and replies come in their order. On the reactor's
/// thread.
final class ServerLink: @unchecked Sendable {
  typealias Completion = @Sendable (Result<[RESPValue], LeaderLinkFailure>) -> Void

  private struct Request {
    let bytes: [UInt8]
    let count: Int
    /// By the monotonic clock, in nanoseconds.
    let deadline: Int64
    /// Nil after the caller has given up.
    var completion: Completion?
    var replies: [RESPValue] = []
  }

  /// Requests up to this size are joined with others.
  private static let joinedBytesMax = 16 << 10

  let address: ServerAddress
  private let reactor: Reactor
  private let access: ServerAccess
  /// Reads are welcome on a replica.
  private let readsReplica: Bool
  private var socket: LinkSocket?
  private var parser = RESPReplyParser(limits: .trusted)
  private enum Prologue { case hello, login, optional }
  private var prologue: [Prologue] = []
  private var isStarted = false
  private var isReady = false
  private var isSendScheduled = false
  private var heardAt: Int64 = 0
  private var unsentBytes = 0
  private var waiting: [Request] = []
  private var sent: [Request] = []
  private var firstSent = 0
  private(set) var isOver = false
  /// The server's id for this connection, if it is known.
  private(set) var clientID: Int64?
  /// Of requests without a reply.
  private(set) var openBytes = 0
  /// Receives push messages.
  var onPush: (([RESPValue]) -> Void)?
  /// Called once, after the requests that were under way have failed.
  var onEnd: ((String) -> Void)?

  init(_ reactor: Reactor, _ address: ServerAddress, _ access: ServerAccess, readsReplica: Bool = false) {
    self.reactor = reactor
    self.address = address
    self.access = access
    self.readsReplica = readsReplica
  }

  var isIdle: Bool { waiting.isEmpty && firstSent == sent.count }

  /// - Parameter completion: called once, later or within this call.
  func send(_ bytes: [UInt8], replies count: Int, withinMilliseconds limit: Int64, _ completion: @escaping Completion) {
    guard !isOver else { return completion(.failure(.notSent("the connection to \(address) is closed"))) }
    let deadline = reactor.clock.monotonicNanoseconds() + min(max(1, limit), 1 << 40) * 1_000_000
    waiting.append(Request(bytes: bytes, count: count, deadline: deadline, completion: completion))
    openBytes += bytes.count
    if !isStarted { start(limit) } else if isReady { scheduleSend() }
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
    // What the callers do then may end this connection.
    var late: [Completion] = []
    for i in sent.indices[firstSent...] where now >= sent[i].deadline {
      if let completion = sent[i].completion { late.append(completion) }
      sent[i].completion = nil
    }
    let unsent = waiting.filter { now >= $0.deadline }
    if !unsent.isEmpty { waiting.removeAll { now >= $0.deadline } }
    openBytes -= unsent.reduce(0) { $0 + $1.bytes.count }
    for completion in late { completion(.failure(.lost("\(address) did not answer in time"))) }
    for request in unsent { request.completion?(.failure(.notSent("\(address) did not answer in time"))) }
  }

  // MARK: the connection

  private func start(_ limit: Int64) {
    isStarted = true
    Connector.connect(
      reactor, to: address.host, port: address.port, from: access.source, as: access.identity(),
      withinMilliseconds: min(limit, access.connectMilliseconds)
    ) { [self] in
      switch $0 {
      case .failure(let error): close("\(address) cannot be reached: \(error)")
      case .success(let socket):
        guard !isOver else { return }
        SocketOptions.setNoDelay(socket.descriptor, true)
        SocketOptions.setKeepalive(socket.descriptor)
        self.socket = socket
        heardAt = reactor.clock.monotonicNanoseconds()
        socket.start(received: { [self] in received($0) }, ended: { [self] _ in close("\(address) has closed the connection") })
        greet(socket, with: .hello)
      }
    }
  }

  /// - Parameter first: `login` for servers that do not know HELLO
  private func greet(_ socket: LinkSocket, with first: Prologue) {
    var bytes: [UInt8] = []
    func add(_ expected: Prologue, _ words: [[UInt8]]) {
      prologue.append(expected)
      RESPCommand.encode(words, into: &bytes)
    }
    func words(_ texts: String...) -> [[UInt8]] { texts.map { Array($0.utf8) } }
    if first == .hello {
      let login = access.password.map { words("AUTH") + [access.user ?? Array("default".utf8), $0] } ?? []
      add(.hello, words("HELLO", "3") + login + words("SETNAME", access.name))
    } else if let password = access.password {
      add(.login, words("AUTH") + (access.user.map { [$0] } ?? []) + [password])
    } else {
      add(.optional, words("CLIENT", "SETNAME", access.name))
    }
    if readsReplica { add(.optional, words("READONLY")) }
    socket.send(bytes)
  }

  private func takePrologue(_ reply: RESPValue) {
    let expected = prologue.removeFirst()
    if case .error = reply, expected != .optional {
      let line = reply.text ?? ""
      if expected == .hello, line.hasPrefix("ERR unknown command"), let socket { return greet(socket, with: .login) }
      return close(refusal: .refused(line), line)
    }
    if expected == .hello, case .map(let facts) = reply { clientID = facts.first { $0.key.text == "id" }?.value.integerValue }
    guard prologue.isEmpty else { return }
    isReady = true
    scheduleSend()
  }

  private func scheduleSend() {
    guard isReady, !isSendScheduled else { return }
    isSendScheduled = true
    // Also sends what other tasks add in the same turn of the loop.
    reactor.execute { self.sendAll() }
  }

  private func sendAll() {
    isSendScheduled = false
    guard isReady, let socket else { return }
    if firstSent == sent.count { heardAt = reactor.clock.monotonicNanoseconds() }
    var joined: [UInt8] = []
    for request in waiting {
      sent.append(request)
      if request.bytes.count <= Self.joinedBytesMax {
        joined += request.bytes
      } else {
        if !joined.isEmpty { socket.send(joined) }
        joined = []
        socket.send(request.bytes)
      }
    }
    waiting.removeAll(keepingCapacity: true)
    if !joined.isEmpty { socket.send(joined) }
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
    guard prologue.isEmpty else { return takePrologue(reply) }
    guard firstSent < sent.count else { return close("\(address) sent an unexpected reply") }
    sent[firstSent].replies.append(reply)
    guard sent[firstSent].replies.count == sent[firstSent].count else { return }
    let request = sent[firstSent]
    firstSent += 1
    if firstSent == sent.count || firstSent > 1024 {
      sent.removeFirst(firstSent)
      firstSent = 0
    }
    openBytes -= request.bytes.count
    request.completion?(.success(request.replies))
  }

  func close(_ reason: String) { close(refusal: .notSent(reason), reason) }

  private func close(refusal: LeaderLinkFailure, _ reason: String) {
    guard !isOver else { return }
    isOver = true
    isReady = false
    socket?.close()
    socket = nil
    let (unanswered, unsent) = (sent[firstSent...], waiting)
    sent = []
    firstSent = 0
    waiting = []
    openBytes = 0
    for request in unanswered { request.completion?(.failure(.lost(reason))) }
    for request in unsent { request.completion?(.failure(refusal)) }
    let tell = onEnd
    onEnd = nil
    onPush = nil
    tell?(reason)
  }
}
