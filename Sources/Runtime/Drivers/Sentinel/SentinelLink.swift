internal import TernEngine
internal import TernSentinel

/// A connection of a sentinel to a node or to another sentinel. On the main loop.
final class SentinelLink: @unchecked Sendable {
  private let host: SentinelHost
  private let id: SentinelConnectionID
  private var socket: LinkSocket?
  private var parser: RESPReplyParser
  private var isClosed = false
  /// Precedes the first command if that is a login.
  private var probe: PeerProbe?

  init(_ host: SentinelHost, _ id: SentinelConnectionID) {
    self.host = host
    self.id = id
    var limits = RESPReplyParser.Limits()
    // The longest reply is INFO with a few thousand replicas.
    limits.bulkBytesMax = 8 << 20
    limits.elementsMax = 64 << 10
    parser = RESPReplyParser(limits: limits)
  }

  /// - Parameter name: the host that resolved to `address`, for the check of its certificate
  func connect(to address: String, port: Int, name: String) {
    guard (1...65535).contains(port), SocketAddress.numeric(address, port: port) != nil else {
      // Later, as the core's actions are being performed now.
      host.loop.execute { self.fail("'\(address)' port \(port) is not an address") }
      return
    }
    var client: TLSClient? = host.node.security.linkIdentity
    client?.aliases.insert(name, at: 0)
    probe = host.memberAddresses.contains(ServerAddress(host: name, port: port)) ? .tern : .redis
    // The core has a shorter timeout; this one only limits how long the system keeps a forgotten attempt open.
    Connector.connect(
      host.loop, to: address, port: port, from: host.sourceAddress, as: client, withinMilliseconds: 60_000
    ) { [self] in
      switch $0 {
      case .failure(let error): fail(error.description, isRefused: error.code == SystemError.refused.code)
      case .success(let socket): opened(socket)
      }
    }
  }

  func send(_ arguments: [[UInt8]]) {
    if let probe: PeerProbe = probe.take(), arguments.first == Array("AUTH".utf8) { socket?.verify(by: probe) }
    socket?.request(RESPCommand.encode(arguments))
  }

  /// The connection causes no more events.
  func close() {
    isClosed = true
    socket?.close()
    socket = nil
  }

  private func fail(_ reason: String, isRefused: Bool = false) {
    guard !isClosed else { return }
    isClosed = true
    host.linkEnded(id) { $0.connectFailed(id, reason: reason, isRefused: isRefused, now: $1) }
  }

  private func opened(_ socket: LinkSocket) {
    guard !isClosed else { return }
    Sockets.setNoDelay(socket.descriptor, true)
    self.socket = socket
    socket.start(
      received: { [self] in received($0) },
      ended: { [self] in ended($0?.description ?? "Server closed the connection") })
    let address = SocketAddress.local(of: socket.descriptor)?.ip ?? ""
    host.event { $0.connected(id, localHost: address, now: $1) }
  }

  private func received(_ bytes: UnsafeRawBufferPointer) {
    parser.append(bytes)
    do throws(RESPReplyParser.Malformed) {
      while !isClosed, let value = try parser.next() { host.event { $0.received(value, on: id, now: $1) } }
    } catch {
      socket?.close()
      ended("not RESP: \(error)")
    }
  }

  private func ended(_ reason: String) {
    guard !isClosed else { return }
    isClosed = true
    socket = nil
    host.linkEnded(id) { $0.closed(id, reason: reason, now: $1) }
  }
}
