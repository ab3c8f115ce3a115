internal import TernEngine
internal import TernFormats
internal import TernNode

/// The output of a connection to a replica.
struct ReplicaStream {
  /// Bytes of the log that the connection has, but the system has not accepted yet.
  var bytesInFlight = 0
  /// A thread is reading the append-only file for this replica. Data from memory must wait until that part is sent.
  var isReading = false
  var compressor: LinkCompressor?
  var isPrepared = false
  static let bytesInFlightMax = 1 << 20
  static let chunkBytesMax = 256 << 10
  /// How long to wait before reading again if the file has not caught up with the log.
  static let readAgainMilliseconds: Int64 = 20
}

extension ClientConnection {
  /// Sends the log to this replica as long as the socket accepts it.
  func pump() {
    guard let session, isOpen, !stream.isReading else { return }
    prepareForReplica()
    // The answer to PSYNC precedes the stream.
    collectReplies(session)
    flush()
    while stream.bytesInFlight < ReplicaStream.bytesInFlightMax {
      // Not `withCore`: its effects may include another `pump`, whose bytes would overtake these.
      let next = host.lock.withLock { host.core.nextStream(for: session, limit: ReplicaStream.chunkBytesMax) }
      guard let next else { break }
      switch next {
      case .bytes(let bytes, let offset, let isCompressed):
        write(bytes, upTo: offset, isCompressed: isCompressed, session)
      case .disk(let position):
        readDisk(from: position, session)
      }
      if stream.isReading { break }
    }
  }

  /// Called once, when the connection has become a replica's.
  private func prepareForReplica() {
    guard !stream.isPrepared else { return }
    stream.isPrepared = true
    if host.withCore({ $0.configuration.replDisableTcpNodelay }) { Sockets.setNoDelay(descriptor, false) }
  }

  private func write(_ bytes: [UInt8], upTo offset: Int64, isCompressed: Bool, _ session: Session) {
    let count = bytes.count
    stream.bytesInFlight += count
    let (wire, bypassed) = isCompressed ? compress(bytes) : (bytes, nil)
    let wireCount = wire.count
    send(wire) { [weak self] error in
      guard let self else { return }
      stream.bytesInFlight -= count
      guard error == nil, self.session === session else { return }
      let now = host.clock.wallMilliseconds()
      host.withCore { core in
        core.engine.statistics.replicationOutputBytes &+= Int64(wireCount)
        if let bypassed { core.streamCompressed(session, raw: count, wire: wireCount, bypassed: bypassed) }
        core.streamSent(session, upTo: offset, now: now)
      }
      pump()
    }
    if unsentBytes > 0 { measureOutput() }
  }

  /// Returns the bytes to send, and how many of `bytes` they contain; nil if there is no compressor.
  private func compress(_ bytes: [UInt8]) -> ([UInt8], Int?) {
    if stream.compressor == nil { stream.compressor = LinkCompressor() }
    // The replica expects either envelopes or plain bytes. A link that has not sent an envelope yet can stay plain.
    guard let compressor = stream.compressor else { return (bytes, nil) }
    var wire: [UInt8] = []
    wire.reserveCapacity(bytes.count / 2 + 64)
    let bypassed = bytes.withUnsafeBytes { compressor.compress($0, into: &wire) }
    return (wire, bypassed)
  }

  // MARK: from the append only file

  private func readDisk(from position: Int64, _ session: Session) {
    stream.isReading = true
    let index = host.persistence?.logIndex
    host.inBackground {
      var bytes: [UInt8]?
      var reason = "it no longer exists"
      do throws(FileSystemError) {
        bytes = try index?.read(from: position, limit: ReplicaStream.chunkBytesMax)
      } catch {
        reason = "\(error)"
      }
      let outcome = (bytes: bytes, reason: reason)
      self.onLoop { $0.diskRead(outcome.bytes, from: position, outcome.reason) }
    }
  }

  private func diskRead(_ bytes: [UInt8]?, from position: Int64, _ reason: String) {
    stream.isReading = false
    guard let session, isOpen else { return }
    guard var bytes else {
      let now = host.clock.wallMilliseconds()
      // The bytes are in memory again only if the replica's cursor has moved, and nothing else moves it.
      return host.withCore { $0.diskReadFailed(session, from: position, reason, now: now) }
    }
    if bytes.isEmpty {
      reactor.schedule(inMilliseconds: ReplicaStream.readAgainMilliseconds) { [weak self] in self?.pump() }
      return
    }
    // As in `pump`.
    guard let isCompressed = host.lock.withLock({ host.core.tookFromDisk(session, &bytes, from: position) }) else {
      return
    }
    write(bytes, upTo: position + Int64(bytes.count), isCompressed: isCompressed, session)
    pump()
  }

  /// Sends a piece of a full sync. `whenSent` gets an error if it could not be sent.
  func sendPiece(_ bytes: [UInt8], whenSent: @escaping (SystemError?) -> Void) {
    guard let session, isOpen else { return whenSent(.closed) }
    prepareForReplica()
    collectReplies(session)
    flush()
    send(bytes, whenSent: whenSent)
  }
}
