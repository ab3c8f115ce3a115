/// A connection that this node has opened to another server. Used on the reactor's thread.
final class LinkSocket: StreamSocket, @unchecked Sendable {
  private var onBytes: ((UnsafeRawBufferPointer) -> Void)?
  private var onEnd: ((SystemError?) -> Void)?
  /// Set until the server has answered the probe.
  private var probing: (probe: PeerProbe, reply: [UInt8], heldRequests: [UInt8])?

  /// Holds back all requests until the server has answered `probe`. Call this before the first request.
  func verify(by probe: PeerProbe) {
    send(probe.request)
    probing = (probe, [], [])
  }

  func request(_ bytes: [UInt8]) {
    if probing == nil { send(bytes) } else { probing?.heldRequests += bytes }
  }

  private func takeProbeReply(_ bytes: UnsafeRawBufferPointer) {
    probing?.reply += bytes
    guard let (probe, reply, heldRequests) = probing else { return }
    guard let end: Int = reply.firstIndex(of: UInt8(ascii: "\n")) else {
      if reply.count > PeerProbe.replyBytesMax { self.end(probe.failure) }
      return
    }
    switch probe.verdict(on: String(decoding: reply[..<end].dropLast(), as: UTF8.self)) {
    case .accepted:
      probing = nil
      if !heldRequests.isEmpty { send(heldRequests) }
    case .unavailable:
      reply.withUnsafeBytes { onBytes?($0) }
      self.end(nil)
    case .wrongService: self.end(probe.failure)
    }
  }

  /// Begins to read.
  ///
  /// - Parameters:
  ///   - received: the received bytes, valid until it returns
  ///   - ended: called once, unless `close` comes first; nil: the other side has closed the connection
  func start(received: @escaping (UnsafeRawBufferPointer) -> Void, ended: @escaping (SystemError?) -> Void) {
    onBytes = received
    onEnd = ended
    begin(for: .reading)
  }

  func setReading(_ isOn: Bool) { monitor(for: isOn ? interest.union(.reading) : interest.subtracting(.reading)) }

  /// Output that the system has not accepted is lost, and `ended` is not called.
  func close() {
    onEnd = nil
    end(nil)
  }

  override func receive() {
    let room = reactor.room
    let count = take(room.baseAddress, room.count)
    if count > 0 {
      let bytes = UnsafeRawBufferPointer(rebasing: room[..<count])
      if probing == nil { onBytes?(bytes) } else { takeProbeReply(bytes) }
    } else {
      endIfOver(count)
    }
  }

  override func ended(_ error: SystemError?) {
    let tell = onEnd
    onEnd = nil
    onBytes = nil
    tell?(error)
  }
}

/// Opens a connection. Tries one address of the name after the other, until one succeeds. Used on the reactor's thread.
final class Connector: @unchecked Sendable {
  private let reactor: Reactor
  private let name: String
  private let source: SocketAddress?
  /// nil if the connection is not encrypted.
  private let identity: TLSClient?
  private let completion: (Result<LinkSocket, SystemError>) -> Void
  private let deadline: Int64
  private var addresses: [SocketAddress] = []
  private var attempt: Attempt?
  private var handshake: Handshake?
  private var timer: ReactorTimer?
  /// The result of the last attempt is reported.
  private var failure = SystemError(Errno.timedOut)
  private var isOver = false

  /// - Parameters:
  ///   - name: an address, or a name, which is looked up on another thread
  ///   - source: the address of this end; ignored if it is invalid
  ///   - identity: for an encrypted connection, which is complete after the handshake; nil: no encryption
  ///   - completion: called once, later, on the reactor's thread. A connection that is never started is closed.
  static func connect(
    _ reactor: Reactor, to name: String, port: Int, from source: String? = nil, as identity: TLSClient?,
    withinMilliseconds limit: Int64, _ completion: @escaping (Result<LinkSocket, SystemError>) -> Void
  ) {
    Connector(reactor, name, source.flatMap { .numeric($0, port: 0) }, identity, limit, completion).start(port)
  }

  private init(
    _ reactor: Reactor, _ name: String, _ source: SocketAddress?, _ identity: TLSClient?, _ limit: Int64,
    _ completion: @escaping (Result<LinkSocket, SystemError>) -> Void
  ) {
    self.reactor = reactor
    self.name = name
    self.source = source
    self.identity = identity
    self.completion = completion
    deadline = reactor.clock.monotonicNanoseconds() / 1_000_000 + limit
  }

  private func start(_ port: Int) {
    timer = reactor.schedule(inMilliseconds: timeLeft) { self.finish(.failure(SystemError(Errno.timedOut))) }
    if let address = SocketAddress.numeric(name, port: port) { return reactor.execute { self.tryAll([address]) } }
    reactor.names.resolve(name, port: port, on: reactor) { [self] in
      switch $0 {
      case .success(let found): tryAll(found)
      case .failure(let error): finish(.failure(SystemError("\(name) can't be resolved: \(error)")))
      }
    }
  }

  private var timeLeft: Int64 { max(0, deadline - reactor.clock.monotonicNanoseconds() / 1_000_000) }

  private func tryAll(_ addresses: [SocketAddress]) {
    self.addresses = addresses.reversed()
    tryNext()
  }

  private func tryNext() {
    guard !isOver else { return }
    guard let address = addresses.popLast() else { return finish(.failure(failure)) }
    let attempt: Attempt
    do throws(SystemError) {
      attempt = Attempt(reactor, try Sockets.open(for: address)) { [weak self] error in self?.ended(error) }
      self.attempt = attempt
      if let source { try Sockets.bind(attempt.descriptor, to: source) }
      try Sockets.connect(attempt.descriptor, to: address)
    } catch {
      return failed(error)
    }
    attempt.begin(for: .writing)
    guard !addresses.isEmpty else { return }
    // Leaves time for the next address if this one does not answer.
    reactor.schedule(inMilliseconds: timeLeft / Int64(addresses.count + 1)) { [weak self, weak attempt] in
      guard let self, let attempt, self.attempt === attempt else { return }
      self.failed(SystemError(Errno.timedOut))
    }
  }

  private func failed(_ error: SystemError) {
    failure = error
    attempt?.closeDescriptor()
    attempt = nil
    tryNext()
  }

  private func ended(_ error: SystemError?) {
    if let error { return failed(error) }
    guard let descriptor = attempt?.handOver() else { return }
    attempt = nil
    guard let identity else { return finish(.success(LinkSocket(reactor, descriptor))) }
    guard let stream = identity.stream(to: name) else {
      Descriptor.close(descriptor)
      return failed(SystemError(Errno.noMemory))
    }
    let handshake = Handshake(reactor, descriptor, stream, .client) { [weak self] in self?.handshakeEnded($0, stream) }
    self.handshake = handshake
    handshake.start(withinMilliseconds: timeLeft)
  }

  private func handshakeEnded(_ outcome: Result<Int32, SystemError>, _ stream: any SecureStream) {
    handshake = nil
    switch outcome {
    case .success(let descriptor): finish(.success(LinkSocket(reactor, descriptor, stream)))
    case .failure(let error): failed(SystemError("TLS: \(error)"))
    }
  }

  private func finish(_ outcome: Result<LinkSocket, SystemError>) {
    guard !isOver else { return }
    isOver = true
    timer?.cancel()
    attempt?.closeDescriptor()
    attempt = nil
    handshake?.abandon()
    handshake = nil
    completion(outcome)
  }

  /// One address.
  private final class Attempt: EventSource, @unchecked Sendable {
    private let tell: (SystemError?) -> Void

    init(_ reactor: Reactor, _ descriptor: Int32, _ tell: @escaping (SystemError?) -> Void) {
      self.tell = tell
      super.init(reactor, descriptor)
    }

    override func isReady(_ readiness: Readiness) {
      guard isOpen else { return }
      tell(Sockets.pendingError(descriptor))
    }

    override func monitoringFailed(_ error: SystemError) { tell(error) }
  }
}
