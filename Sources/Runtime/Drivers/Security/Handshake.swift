internal import TernEngine

/// The beginning of an encrypted connection. A client gets a session, and a link is used, only after the handshake.
/// Until then a connection costs little memory, and its time and the number of such connections are limited.
final class Handshake: EventSource, @unchecked Sendable {
  /// How long a client may take.
  static let clientMilliseconds: Int64 = 10_000
  /// How long a connection stays open after a failure, so that the other side can read the reason.
  private static let partingMilliseconds: Int64 = 500
  /// Type of every record that begins a handshake. RFC 8446, 5.1.
  static let recordType: UInt8 = 22

  private let stream: any SecureStream
  private let side: TLSSide
  private let records = ReplyBuffer(capacity: 512)
  private var sentRecords = 0
  private var isFirst = true
  private var isFinished = false
  private var completion: ((Result<Int32, SystemError>) -> Void)?
  private var timer: ReactorTimer?

  /// - Parameter completion: called once, on the reactor's thread; it takes the descriptor over
  init(
    _ reactor: Reactor, _ descriptor: Int32, _ stream: any SecureStream, _ side: TLSSide,
    _ completion: @escaping (Result<Int32, SystemError>) -> Void
  ) {
    self.stream = stream
    self.side = side
    self.completion = completion
    super.init(reactor, descriptor)
  }

  deinit { records.destroy() }

  func start(withinMilliseconds limit: Int64) {
    Sockets.setNoDelay(descriptor, true)
    timer = reactor.schedule(inMilliseconds: limit) { self.fail("the TLS handshake took too long") }
    begin(for: .reading)
    if side == .client { advance(UnsafeRawBufferPointer(start: nil, count: 0)) }
  }

  /// Closes the connection without calling `completion`.
  func abandon() {
    completion = nil
    close()
  }

  override func isReady(_ readiness: Readiness) {
    if readiness.contains(.writing), interest.contains(.writing) { sendRecords() }
    guard readiness.contains(.reading), interest.contains(.reading), isOpen else { return }
    // The system reports unread input again in the next pass.
    guard completion == nil || reactor.takeHandshakePermit() else { return }
    let room = reactor.room
    let count = Sockets.receive(descriptor, room.baseAddress, room.count)
    if count > 0 {
      if completion != nil { advance(UnsafeRawBufferPointer(rebasing: room[..<count])) }
    } else if count == 0 {
      fail("the other side closed the connection during the TLS handshake")
      close()
    } else if let error = SystemError.lasting(count) {
      fail(error.description)
      close()
    }
  }

  override func monitoringFailed(_ error: SystemError) {
    fail(error.description)
    close()
  }

  override func reactorEnded() { abandon() }

  private func advance(_ received: UnsafeRawBufferPointer) {
    if side == .server, isFirst, let type = received.first, type != Self.recordType {
      records.raw("-ERR This port accepts only TLS connections\r\n")
      return fail("the client does not speak TLS")
    }
    isFirst = false
    switch stream.shakeHands(received, records: records) {
    case .unfinished: break
    case .finished: isFinished = true
    case .failed(let reason): return fail(reason)
    }
    sendRecords()
  }

  private func sendRecords() {
    let rest = UnsafeRawBufferPointer(rebasing: records.bytes[sentRecords...])
    if !rest.isEmpty {
      let sent = Sockets.send(descriptor, rest.baseAddress, rest.count)
      if let error = SystemError.lasting(sent) {
        fail(error.description)
        return close()
      }
      sentRecords += max(0, sent)
    }
    guard sentRecords == records.count else { return monitor(for: [.reading, .writing]) }
    records.removeAll()
    sentRecords = 0
    monitor(for: .reading)
    if completion == nil { return Sockets.endSending(descriptor) }
    if isFinished { finish() }
  }

  private func finish() {
    timer?.cancel()
    guard let completion, let given = handOver() else { return }
    self.completion = nil
    completion(.success(given))
  }

  /// Reports the failure at once, but closes the connection later: closing a socket with unread input would discard the
  /// alert before the other side has read it.
  private func fail(_ reason: String) {
    guard let completion else { return }
    self.completion = nil
    timer?.cancel()
    if isOpen {
      timer = reactor.schedule(inMilliseconds: Self.partingMilliseconds) { self.close() }
      sendRecords()
    }
    completion(.failure(SystemError(reason)))
  }

  private func close() {
    timer?.cancel()
    closeDescriptor()
  }
}
