public import CTernSystem

/// Stream sockets. No call blocks or raises SIGPIPE, and other programs do not inherit them.
@usableFromInline
package enum Sockets {
  /// A socket of the address's family.
  package static func open(for address: SocketAddress) throws(SystemError) -> Int32 {
    try checked(withUnsafePointer(to: address.native) { tern_socket($0) })
  }

  /// Two sockets that are connected to each other.
  package static func pair() throws(SystemError) -> (Int32, Int32) {
    var ends: [Int32] = [-1, -1]
    try checked(tern_socket_pair(&ends))
    return (ends[0], ends[1])
  }

  package static func bind(_ descriptor: Int32, to address: SocketAddress) throws(SystemError) {
    try checked(withUnsafePointer(to: address.native) { tern_bind(descriptor, $0) })
  }

  /// Begins to connect. When the socket is ready for writing, `pendingError` has the outcome.
  package static func connect(_ descriptor: Int32, to address: SocketAddress) throws(SystemError) {
    try checked(withUnsafePointer(to: address.native) { tern_connect(descriptor, $0) })
  }

  package static func pendingError(_ descriptor: Int32) -> SystemError? {
    let result: Int32 = tern_pending_error(descriptor)
    return result < 0 ? SystemError(-result) : nil
  }

  /// Returns a new socket that listens.
  package static func listen(at address: SocketAddress, backlog: Int) throws(SystemError) -> Int32 {
    let descriptor: Int32 = try open(for: address)
    let result: Int32 = withUnsafePointer(to: address.native) { tern_listen(descriptor, $0, Int32(clamping: backlog)) }
    if result < 0 { Descriptor.close(descriptor) }
    try checked(result)
    return descriptor
  }

  /// The next connection; nil if none is waiting.
  package static func accept(_ listener: Int32) throws(SystemError) -> (descriptor: Int32, remote: SocketAddress)? {
    var remote: SocketAddress = SocketAddress()
    let result: Int32 = tern_accept(listener, &remote.native)
    return result == -Errno.again ? nil : (try checked(result), remote)
  }

  // MARK: bytes

  /// Returns the number of bytes, or a negative error number.
  @inlinable @inline(__always)
  package static func send(_ descriptor: Int32, _ bytes: UnsafeRawPointer?, _ count: Int) -> Int {
    tern_send(descriptor, bytes, count)
  }

  /// Returns the number of bytes, 0 at the end of the connection, or a negative error number.
  @inlinable @inline(__always)
  package static func receive(_ descriptor: Int32, _ room: UnsafeMutableRawPointer?, _ count: Int) -> Int {
    tern_receive(descriptor, room, count)
  }

  /// Like `receive`, but leaves the bytes to be received again.
  package static func peek(_ descriptor: Int32, _ room: UnsafeMutableRawPointer?, _ count: Int) -> Int {
    tern_peek(descriptor, room, count)
  }

  /// Whether the other side has closed the connection, even if there are still bytes to receive.
  package static func hasHungUp(_ descriptor: Int32) -> Bool { tern_has_hung_up(descriptor) }

  /// The other side reads what was sent, and then finds the end of the connection.
  package static func endSending(_ descriptor: Int32) { tern_end_sending(descriptor) }

  /// To a unix socket for datagrams. A path that begins with `@` is abstract. Blocks while the receiver's queue is
  /// full.
  package static func sendDatagram(_ text: String, to path: String) throws(SystemError) {
    try checked(tern_send_datagram(path, text))
  }

  // MARK: options, which a kind of socket may lack

  package static func setNoDelay(_ descriptor: Int32, _ isOn: Bool) { tern_set_no_delay(descriptor, isOn) }

  /// Uses the system's intervals.
  package static func setKeepalive(_ descriptor: Int32) { tern_set_keepalive(descriptor, -1) }

  /// As in Redis: a probe after this many seconds of silence, then three more at intervals of a third of that. 0
  /// disables probes.
  package static func setKeepalive(_ descriptor: Int32, seconds: Int) {
    tern_set_keepalive(descriptor, Int32(clamping: max(0, seconds)))
  }
}
