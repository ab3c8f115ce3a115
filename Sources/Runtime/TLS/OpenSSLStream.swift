internal import CTernOpenSSL
internal import TernDrivers
internal import TernEngine
internal import TernNode

/// One encrypted connection: an `SSL` whose input and output are buffers of the caller.
final class OpenSSLStream: SecureStream {
  private let ssl: OpaquePointer
  private let transfer: UnsafeMutablePointer<OpenSSLTransfer>
  /// Received records whose contents did not fit into the caller's buffer.
  private var kept: [UInt8] = []
  /// How the connection ended, to be reported after the bytes before it.
  private var end: OpenedInput?
  private var isOpen = false
  /// nil if this side is the server.
  private let server: TLSServer?
  private let ownHosts: Set<[UInt8]>

  /// Returns nil if memory is exhausted.
  ///
  /// - Parameters:
  ///   - server: nil if this side is the server
  ///   - ownHosts: the `listedHosts` of this node's certificate
  init?(_ context: OpenSSLContext, to server: TLSServer?, ownHosts: Set<[UInt8]> = []) {
    defer { openSSL.ERR_clear_error() }
    guard let ssl = openSSL.SSL_new(context.pointer) else { return nil }
    let transfer = UnsafeMutablePointer<OpenSSLTransfer>.allocate(capacity: 1)
    transfer.initialize(to: OpenSSLTransfer())
    guard let bio = OpenSSLTransfer.makeBIO(transfer) else {
      openSSL.SSL_free(ssl)
      transfer.deallocate()
      return nil
    }
    // Takes over the only reference, for both directions.
    openSSL.SSL_set_bio(ssl, bio, bio)
    if let name: String = server?.name {
      // SNI. OpenSSL copies the name.
      _ = name.withCString {
        openSSL.SSL_ctrl(
          ssl, TERN_SSL_CTRL_SET_TLSEXT_HOSTNAME, TERN_TLSEXT_NAMETYPE_host_name, UnsafeMutableRawPointer(mutating: $0))
      }
    }
    self.server = server
    self.ownHosts = ownHosts
    if server == nil { openSSL.SSL_set_accept_state(ssl) } else { openSSL.SSL_set_connect_state(ssl) }
    self.ssl = ssl
    self.transfer = transfer
  }

  deinit {
    openSSL.SSL_free(ssl)
    transfer.deinitialize(count: 1)
    transfer.deallocate()
  }

  var holdsInput: Bool { end != nil || !kept.isEmpty || isOpen && openSSL.SSL_pending(ssl) > 0 }

  // MARK: the handshake

  func shakeHands(_ received: UnsafeRawBufferPointer, records: ReplyBuffer) -> HandshakeStep {
    with(received, records) {
      let outcome = openSSL.SSL_do_handshake(ssl)
      if outcome == 1 {
        if let problem: String = certificateProblem() { return .failed("certificate verify failed: \(problem)") }
        isOpen = true
        return .finished
      }
      let error = openSSL.SSL_get_error(ssl, outcome)
      return error == TERN_SSL_ERROR_WANT_READ ? .unfinished : .failed(reason())
    }
  }

  /// The checks that follow OpenSSL's own, before any data is sent.
  private func certificateProblem() -> String? {
    // OpenSSL verifies nothing when it resumes a session.
    if openSSL.SSL_session_reused(ssl) == 1, peer?.hasExpired == true { return "certificate has expired" }
    guard let server, server.rule != .unchecked else { return nil }
    if let peer, server.acceptedNames.contains(where: peer.isFor) { return nil }
    if server.rule == .checkedIfListed, let hosts = peer?.listedHosts, isOfOwnGroup(hosts) { return nil }
    return "the certificate is not for \(server.acceptedNames.joined(separator: " or ")) (see 'tern-tls-check-names')"
  }

  /// Whether a certificate with these `listedHosts` may be shown at any address of this node's group.
  private func isOfOwnGroup(_ hosts: Set<[UInt8]>) -> Bool {
    // The certificates of unrelated services often list the loopback addresses, too.
    let loopback: Set<[UInt8]> = [Array("localhost".utf8), [127, 0, 0, 1], Array(repeating: 0, count: 15) + [1]]
    return hosts.isEmpty || hosts == ownHosts || !hosts.subtracting(loopback).isDisjoint(with: ownHosts)
  }

  private func reason() -> String {
    let text = OpenSSL.takeError()
    let verdict: Int = openSSL.SSL_get_verify_result(ssl)
    guard verdict != 0, let detail = openSSL.X509_verify_cert_error_string(verdict) else { return text }
    return "certificate verify failed: \(String(cString: detail))"
  }

  private var peer: OpenSSLCertificate? { openSSL.SSL_get0_peer_certificate(ssl).map(OpenSSLCertificate.init) }
  var peerNames: CertificateNames? { peer?.names }

  // MARK: input

  func open(_ received: UnsafeRawBufferPointer, into room: UnsafeMutableRawBufferPointer, records: ReplyBuffer)
    -> OpenedInput
  {
    with(received, records) { read(into: room) }
  }

  func peek(_ received: UnsafeRawBufferPointer, into room: UnsafeMutableRawBufferPointer, records: ReplyBuffer)
    -> OpenedInput
  {
    with(received, records) {
      if let end { return end }
      let count = openSSL.SSL_peek(ssl, room.baseAddress, Int32(clamping: room.count))
      if count > 0 { return .bytes(Int(count)) }
      end = outcome(of: count)
      return end ?? .nothing
    }
  }

  private func read(into room: UnsafeMutableRawBufferPointer) -> OpenedInput {
    guard let base = room.baseAddress else { return .nothing }
    var count = 0
    while end == nil, count < room.count {
      let read = openSSL.SSL_read(ssl, base + count, Int32(clamping: room.count - count))
      guard read > 0 else {
        end = outcome(of: read)
        break
      }
      count += Int(read)
      // Saves a call that would return nothing.
      if transfer.pointee.received.isEmpty, openSSL.SSL_pending(ssl) == 0 { break }
    }
    return count > 0 ? .bytes(count) : end ?? .nothing
  }

  /// Nil if a record is incomplete.
  private func outcome(of call: Int32) -> OpenedInput? {
    switch openSSL.SSL_get_error(ssl, call) {
    case TERN_SSL_ERROR_WANT_READ: nil
    case TERN_SSL_ERROR_ZERO_RETURN: .ended
    default: .failed(reason())
    }
  }

  // MARK: output

  func seal(_ bytes: UnsafeRawBufferPointer, records: ReplyBuffer) -> Bool {
    transfer.pointee.records = records
    var rest = bytes
    while !rest.isEmpty {
      let count = openSSL.SSL_write(ssl, rest.baseAddress, Int32(clamping: rest.count))
      guard count > 0 else {
        openSSL.ERR_clear_error()
        return false
      }
      rest = UnsafeRawBufferPointer(rebasing: rest[Int(count)...])
    }
    return true
  }

  func end(records: ReplyBuffer) {
    guard isOpen else { return }
    transfer.pointee.records = records
    _ = openSSL.SSL_shutdown(ssl)
    openSSL.ERR_clear_error()
  }

  /// Runs `body` with this input, and keeps the part that it does not read.
  private func with<R>(_ received: UnsafeRawBufferPointer, _ records: ReplyBuffer, _ body: () -> R) -> R {
    transfer.pointee.records = records
    guard !kept.isEmpty else { return run(received, body) }
    let bytes = kept + received
    kept = []
    return bytes.withUnsafeBytes { run($0, body) }
  }

  private func run<R>(_ received: UnsafeRawBufferPointer, _ body: () -> R) -> R {
    // SSL_get_error would blame this connection for an error that other code on this thread has left behind.
    if openSSL.ERR_get_error() != 0 { openSSL.ERR_clear_error() }
    transfer.pointee.received = received
    let result = body()
    if !transfer.pointee.received.isEmpty { kept = Array(transfer.pointee.received) }
    transfer.pointee.received = UnsafeRawBufferPointer(start: nil, count: 0)
    return result
  }
}
