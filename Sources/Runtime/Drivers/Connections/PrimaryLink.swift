internal import TernEngine
internal import TernNode

/// The connection to this node's primary, with the number that the core has assigned. Used on the main loop.
final class PrimaryLink: @unchecked Sendable {
  /// Limits the input that is applied during one hold of the node's lock, because clients and the embedding program
  /// need the lock for their reads.
  private static let pieceBytes: Int = 16 << 10

  let link: Int
  private let host: NodeHost
  private let name: String
  private let port: Int
  private var socket: LinkSocket?
  private var isClosed = false
  private var isReading = true
  /// Input that waits while the core applies earlier, compressed input.
  private var backlog: [UInt8]?
  /// Bytes sent since data was last received. INFO counts them then, when the lock is taken anyway.
  private var uncountedBytes = 0

  init(_ host: NodeHost, link: Int, host name: String, port: Int) {
    self.host = host
    self.link = link
    self.name = name
    self.port = port
  }

  func connect() {
    let configuration = host.withCore { $0.configuration }
    // The core has its own timeout and reports its own reason. This one only limits how long the system keeps a dead
    // connection.
    let limit = (Int64(configuration.replTimeout) + 5) * 1000
    Connector.connect(
      host.mainLoop, to: name, port: port, from: configuration.bindSourceAddress, as: host.security.linkIdentity,
      withinMilliseconds: limit
    ) { [self] in
      guard !isClosed else { return }
      let now = host.clock.wallMilliseconds()
      switch $0 {
      case .success(let socket):
        Sockets.setNoDelay(socket.descriptor, !configuration.replDisableTcpNodelay)
        Sockets.setKeepalive(socket.descriptor)
        self.socket = socket
        socket.start(received: { [self] in received($0) }, ended: { [self] in ended($0) })
        // Any other replica begins with PING, and sends its password only after the reply.
        if configuration.isMember, configuration.memberLogin != nil { socket.verify(by: .tern) }
        setReading(isReading)
        host.withCore { $0.primaryConnected(link: link, now: now) }
      case .failure(let error):
        isClosed = true
        host.withCore { $0.primaryFailed(link: link, reason: error.description, now: now) }
      }
    }
  }

  func send(_ bytes: [UInt8]) {
    uncountedBytes += bytes.count
    socket?.request(bytes)
  }

  func setReading(_ isOn: Bool) {
    isReading = isOn
    socket?.setReading(isOn && backlog == nil)
  }

  /// Ends the connection as if it had failed, so that the core reconnects.
  func cut() { socket?.end(nil) }

  /// Closes the connection without further events.
  func close() {
    isClosed = true
    socket?.close()
    socket = nil
  }

  private func received(_ bytes: UnsafeRawBufferPointer) {
    let now = host.clock.wallMilliseconds()
    var isLogged: Bool = false
    var awaited: Int64 = .min
    for start in stride(from: 0, to: bytes.count, by: Self.pieceBytes) where !isClosed {
      let piece = UnsafeRawBufferPointer(rebasing: bytes[start...].prefix(Self.pieceBytes))
      let isUnfinished: Bool = host.withCore { core in
        core.engine.statistics.replicationInputBytes &+= Int64(piece.count)
        core.engine.statistics.outputBytes &+= Int64(uncountedBytes)
        uncountedBytes = 0
        core.primaryReceived(link: link, piece, now: now)
        isLogged = core.aof.isOn
        if core.quorum != nil { awaited = core.answeredOffset }
        return core.hasUnappliedInput
      }
      guard isUnfinished else { continue }
      backlog = Array(bytes.dropFirst(start + piece.count))
      setReading(isReading)
      host.mainLoop.execute { self.continueInput() }
      break
    }
    // A member has acknowledged these bytes, so they should outlive its process. Another thread would take longer to
    // wake.
    if awaited > .min { host.writeLog(upTo: awaited) } else if isLogged { host.persistence?.logAdvanced() }
  }

  /// Takes one step in each pass of the loop.
  private func continueInput() {
    guard !isClosed else { return }
    let now: Int64 = host.clock.wallMilliseconds()
    let isUnfinished: Bool = host.withCore { core in
      core.continueInput(now: now)
      return core.hasUnappliedInput
    }
    host.persistence?.logAdvanced()
    if isUnfinished { return host.mainLoop.execute { self.continueInput() } }
    let rest: [UInt8] = backlog.take() ?? []
    rest.withUnsafeBytes(received)
    setReading(isReading)
  }

  private func ended(_ error: SystemError?) {
    guard !isClosed else { return }
    isClosed = true
    socket = nil
    let now = host.clock.wallMilliseconds()
    host.withCore { $0.primaryDisconnected(link: link, reason: error?.description, now: now) }
  }
}
