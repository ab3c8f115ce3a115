internal import TernEngine

/// A connected stream socket. It queues output that the system does not accept immediately. Used on the reactor's
/// thread.
class StreamSocket: EventSource, @unchecked Sendable {
  /// The maximum output in a pass, so that a fast peer does not delay the others.
  private static let passBytesMax = 2 << 20
  /// Consecutive short replies are joined into one piece of up to this size.
  private static let joinedBytesMax = 256 << 10

  private struct Piece {
    enum Bytes {
      /// Already encrypted.
      case records(ReplyBuffer)
      case replies(ReplyBuffer)
      case array([UInt8])
    }
    let bytes: Bytes
    var sent = 0
    var whenSent: ((SystemError?) -> Void)?

    var count: Int {
      switch bytes {
      case .records(let buffer), .replies(let buffer): buffer.count
      case .array(let bytes): bytes.count
      }
    }

    func withRest<R>(_ body: (UnsafeRawBufferPointer) -> R) -> R {
      switch bytes {
      case .records(let buffer), .replies(let buffer): body(UnsafeRawBufferPointer(rebasing: buffer.bytes[sent...]))
      case .array(let bytes): bytes.withUnsafeBytes { body(UnsafeRawBufferPointer(rebasing: $0[sent...])) }
      }
    }

    func end(_ error: SystemError?) {
      free()
      whenSent?(error)
    }

    func free() {
      switch bytes {
      case .records(let buffer), .replies(let buffer): buffer.destroy()
      case .array: break
      }
    }

    var isSealed: Bool { if case .records = bytes { true } else { false } }
  }

  private var output: [Piece] = []
  /// Output that the system has not accepted yet.
  @exclusivity(unchecked) final private(set) var unsentBytes = 0
  private var isSending = false
  private var failure: SystemError?
  /// nil if the connection is not encrypted.
  final let cipher: (any SecureStream)?

  init(_ reactor: Reactor, _ descriptor: Int32, _ cipher: (any SecureStream)? = nil) {
    self.cipher = cipher
    super.init(reactor, descriptor)
  }

  deinit { for piece in output { piece.free() } }

  /// Receives up to `count` bytes. Like `Sockets.receive`, returns their number, 0 at the end of the connection, or a
  /// negative error number.
  @inline(__always)
  final func take(_ room: UnsafeMutableRawPointer?, _ count: Int) -> Int {
    if cipher != nil { return takeSealed(UnsafeMutableRawBufferPointer(start: room, count: count)) }
    return Sockets.receive(descriptor, room, count)
  }

  final override var holdsInput: Bool { cipher?.holdsInput ?? false }

  /// Sends all of `replies`, and empties it.
  @inline(__always)
  final func send(_ replies: ReplyBuffer) {
    if cipher != nil { return sendSealed(replies) }
    var sent = 0
    if output.isEmpty {
      let bytes = replies.bytes
      sent = Sockets.send(descriptor, bytes.baseAddress, min(bytes.count, Self.passBytesMax))
      if sent == bytes.count { return replies.removeAll() }
    }
    keep(replies, sent: sent)
  }

  /// - Parameter sent: the number of bytes that were sent, or a negative error number
  @inline(never)
  final func keep(_ replies: ReplyBuffer, sent: Int) {
    guard canSend(sent) else { return replies.removeAll() }
    let sent = max(0, sent)
    unsentBytes += replies.count - sent
    if sent == 0, case .replies(let last)? = output.last?.bytes, last.count + replies.count <= Self.joinedBytesMax {
      last.raw(replies.bytes)
      replies.removeAll()
    } else {
      let buffer = ReplyBuffer(capacity: 64)
      buffer.exchangeBytes(with: replies)
      output.append(Piece(bytes: .replies(buffer), sent: sent))
    }
    monitor(for: interest.union(.writing))
  }

  /// Sends `bytes` after the queued output. `whenSent` is called when the system has taken them, or with the reason why
  /// it never will; possibly within this call.
  final func send(_ bytes: [UInt8], whenSent: ((SystemError?) -> Void)? = nil) {
    guard isUsable else {
      whenSent?(failure ?? .closed)
      return
    }
    unsentBytes += bytes.count
    output.append(Piece(bytes: .array(bytes), whenSent: whenSent))
    // Otherwise the queue waits for the descriptor, or a caller is already sending.
    if output.count == 1 { sendOutput() }
  }

  /// Sends as much of the queue as the system takes.
  final func sendOutput() {
    guard !isSending else { return }
    isSending = true
    var left = Self.passBytesMax
    while left > 0, isOpen, !output.isEmpty {
      if cipher != nil, !sealFirstPiece() { break }
      guard let piece = output.first else { break }
      let count = min(piece.count - piece.sent, left)
      let sent = count == 0 ? 0 : piece.withRest { Sockets.send(descriptor, $0.baseAddress, count) }
      if sent < 0 {
        if !canSend(sent) { break }
        left = 0
      } else {
        output[0].sent += sent
        unsentBytes -= sent
        // The system's buffer is full.
        left = sent < count ? 0 : left - sent
        if piece.sent + sent == piece.count { output.removeFirst().end(nil) }
      }
    }
    isSending = false
    guard isUsable else { return }
    monitor(for: output.isEmpty ? interest.subtracting(.writing) : interest.union(.writing))
    outputMoved()
  }

  /// Whether sending can continue after this result. If not, the connection ends soon.
  private func canSend(_ outcome: Int) -> Bool {
    guard isUsable else { return false }
    guard let error = SystemError.lasting(outcome) else { return true }
    fail(error)
    return false
  }

  /// Ends the connection soon, as the caller may be in the middle of an operation.
  final func fail(_ error: SystemError) {
    guard failure == nil else { return }
    failure = error
    reactor.execute { self.end(error) }
  }

  /// - Parameter received: the result of a receiving call that returned no bytes
  final func endIfOver(_ received: Int) {
    let code = Int32(truncatingIfNeeded: -received)
    if code == Errno.again { return }
    end(code == 0 ? nil : SystemError(code))
  }

  /// Closes the connection. Unsent output is lost.
  final func end(_ error: SystemError?) {
    guard isOpen else { return }
    if cipher != nil, error == nil { sayGoodbye() }
    closeDescriptor()
    let lost = output
    output = []
    unsentBytes = 0
    for piece in lost { piece.end(error ?? .closed) }
    ended(error)
  }

  // MARK: for the encrypted side

  final var isQueueEmpty: Bool { output.isEmpty }
  final var isUsable: Bool { isOpen && failure == nil }

  /// Calls `body` with up to `limit` bytes of the first piece. Returns nil if that is encrypted already, or if the
  /// queue is empty.
  final func withFirstPlainBytes<R>(atMost limit: Int, _ body: (UnsafeRawBufferPointer) -> R) -> R? {
    guard let piece = output.first, !piece.isSealed else { return nil }
    return piece.withRest { body(UnsafeRawBufferPointer(rebasing: $0.prefix(limit))) }
  }

  /// Replaces the first `count` bytes, which are not encrypted, by their records. Leaves `records` empty.
  final func replaceFirst(_ count: Int, with records: ReplyBuffer) {
    guard let piece = output.first else { return }
    let buffer = ReplyBuffer(capacity: 64)
    buffer.exchangeBytes(with: records)
    unsentBytes += buffer.count - count
    var sealed = Piece(bytes: .records(buffer))
    if piece.sent + count == piece.count {
      sealed.whenSent = piece.whenSent
      piece.free()
      output[0] = sealed
    } else {
      output[0].sent += count
      output.insert(sealed, at: 0)
    }
  }

  /// Queues unsent records after earlier ones and before all unencrypted output. Leaves `records` empty.
  ///
  /// - Parameter sent: as for `keep`
  final func keepRecords(_ records: ReplyBuffer, sent: Int) {
    guard canSend(sent) else { return records.removeAll() }
    let buffer = ReplyBuffer(capacity: 64)
    buffer.exchangeBytes(with: records)
    let sent = max(0, sent)
    unsentBytes += buffer.count - sent
    output.insert(Piece(bytes: .records(buffer), sent: sent), at: output.firstIndex { !$0.isSealed } ?? output.count)
    monitor(for: interest.union(.writing))
  }

  final override func isReady(_ readiness: Readiness) {
    if readiness.contains(.writing), interest.contains(.writing) { sendOutput() }
    if readiness.contains(.reading), interest.contains(.reading) { receive() }
  }

  final override func monitoringFailed(_ error: SystemError) { end(error) }
  final override func reactorEnded() { end(nil) }

  // MARK: for subclasses

  /// There may be something to read; if there is not, `endIfOver` finds out why.
  func receive() {}
  /// The system has accepted some of the queued output, or all of it.
  func outputMoved() {}
  /// The connection has closed. The error is nil if either side has closed it. Called once.
  func ended(_ error: SystemError?) {}
}
