/// A socket that accepts connections.
final class ListeningSocket: EventSource, @unchecked Sendable {
  /// The maximum number of connections to accept in a pass.
  private static let passMax = 128
  /// The pause after the process has run out of descriptors.
  private static let pauseMilliseconds: Int64 = 100

  /// nil for a unix socket.
  let port: Int?
  var isUnixSocket: Bool { port == nil }
  /// Its connections begin with a TLS handshake.
  var isEncrypted = false
  /// The file of a unix socket, which is removed with it.
  var file: SocketFile?
  /// While this holds, a pass accepts one connection. Refused ones are closed between passes, so a burst cannot use up
  /// the descriptors.
  var isFull: () -> Bool = { false }
  private let accepted: (Int32, SocketAddress) -> Void
  private let refused: (SystemError) -> Void
  private var isRefusing = false

  /// Binds and listens, on any thread; connections come when it has begun.
  ///
  /// - Parameters:
  ///   - accepted: a new connection's descriptor, which is the callee's from then on, and where it comes from
  ///   - refused: why connections can't be taken for the moment; once, until one can be taken again
  init(
    _ reactor: Reactor, _ address: SocketAddress, backlog: Int, accepted: @escaping (Int32, SocketAddress) -> Void,
    refused: @escaping (SystemError) -> Void
  ) throws(SystemError) {
    let descriptor: Int32 = try Sockets.listen(at: address, backlog: backlog)
    port = SocketAddress.local(of: descriptor)?.port
    self.accepted = accepted
    self.refused = refused
    super.init(reactor, descriptor)
  }

  override func isReady(_ readiness: Readiness) {
    for _ in 0..<Self.passMax where isOpen {
      do throws(SystemError) {
        guard let (connection, remote) = try Sockets.accept(descriptor) else { return }
        isRefusing = false
        accepted(connection, remote)
        if isFull() { return }
      } catch {
        return pause(error)
      }
    }
  }

  /// Otherwise the waiting connections would be reported again and again.
  private func pause(_ error: SystemError) {
    if !isRefusing { refused(error) }
    isRefusing = true
    monitor(for: [])
    reactor.schedule(inMilliseconds: Self.pauseMilliseconds) { [weak self] in self?.monitor(for: .reading) }
  }
}
