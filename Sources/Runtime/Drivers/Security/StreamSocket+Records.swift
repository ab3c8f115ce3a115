internal import TernEngine

/// Encryption for a socket. Callers receive and send plain bytes, and the output queue follows the same rules as
/// without encryption.
extension StreamSocket {
  /// The most that is encrypted at once. The rest of a long reply is encrypted when the system accepts more output.
  private static let sealedBytesMax = 256 << 10
  /// An upper bound for the header and the padding of a record.
  private static let recordOverhead = 512

  // MARK: input

  /// `take` for an encrypted connection.
  ///
  /// - Parameter peeks: leaves the bytes to be received again
  @inline(never)
  final func takeSealed(_ room: UnsafeMutableRawBufferPointer, peeks: Bool = false) -> Int {
    guard let cipher, isOpen else { return -SystemError.again }
    while true {
      var received = UnsafeRawBufferPointer(start: nil, count: 0)
      let isHeld = cipher.holdsInput
      if !isHeld {
        let sealed = reactor.sealedRoom
        let count = Sockets.receive(descriptor, sealed.baseAddress, min(sealed.count, room.count + Self.recordOverhead))
        guard count > 0 else { return count }
        received = UnsafeRawBufferPointer(rebasing: sealed[..<count])
      }
      let records = reactor.records
      let opened =
        peeks
        ? cipher.peek(received, into: room, records: records) : cipher.open(received, into: room, records: records)
      if records.count > 0 { pass(records) }
      // The system does not report this input again.
      if cipher.holdsInput { reactor.serveAgain(self) }
      switch opened {
      case .bytes(let count): return count
      case .nothing: if !isHeld { return -SystemError.again }
      case .ended: return 0
      case .failed(let reason):
        fail(SystemError("TLS: \(reason)"))
        return -SystemError.again
      }
    }
  }

  // MARK: output

  @inline(never)
  final func sendSealed(_ replies: ReplyBuffer) {
    guard isQueueEmpty, replies.count <= Self.sealedBytesMax else { return keep(replies, sent: 0) }
    guard let records = seal(replies.bytes) else { return replies.removeAll() }
    replies.removeAll()
    pass(records)
  }

  /// Encrypts `bytes`. Returns the records, or nil if the connection has ended or is about to.
  private func seal(_ bytes: UnsafeRawBufferPointer) -> ReplyBuffer? {
    guard isUsable, let cipher else { return nil }
    let records = reactor.records
    guard cipher.seal(bytes, records: records) else {
      records.removeAll()
      fail(SystemError("TLS: the connection can no longer be used"))
      return nil
    }
    return records
  }

  /// Sends records, or queues them after earlier ones and before all unencrypted output. Leaves `records` empty.
  private func pass(_ records: ReplyBuffer) {
    var sent = 0
    if isQueueEmpty {
      sent = Sockets.send(descriptor, records.bytes.baseAddress, records.count)
      if sent == records.count { return records.removeAll(keeping: 2 * Self.sealedBytesMax) }
    }
    keepRecords(records, sent: sent)
  }

  /// Encrypts the first piece of the queue, or its beginning, unless that is encrypted already. Returns false if it
  /// fails.
  final func sealFirstPiece() -> Bool {
    let count = withFirstPlainBytes(atMost: Self.sealedBytesMax) { rest in
      rest.isEmpty || seal(rest) != nil ? rest.count : -1
    }
    guard let count else { return true }
    if count >= 0 { replaceFirst(count, with: reactor.records) }
    return count >= 0
  }

  /// Lets the other side distinguish a regular end from an attacker who cuts the connection.
  final func sayGoodbye() {
    guard let cipher, isQueueEmpty else { return }
    let records = reactor.records
    cipher.end(records: records)
    _ = Sockets.send(descriptor, records.bytes.baseAddress, records.count)
    records.removeAll()
  }
}
