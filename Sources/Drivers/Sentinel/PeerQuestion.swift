internal import TernEngine

/// Sends a few commands to another server on a separate connection, and returns all replies together, or none.
final class PeerQuestion: @unchecked Sendable {
  private let count: Int
  private let completion: ([RESPValue]?) -> Void
  private var socket: LinkSocket?
  private var parser: RESPReplyParser
  private var replies: [RESPValue] = []
  private var timeout: ReactorTimer?
  private var isOver = false

  /// Call this on `loop`. `completion` is called there once, after this method has returned.
  ///
  /// - Parameter logins: the words after AUTH; the last one that succeeds counts
  static func ask(
    _ commands: [[String]], logins: [[[UInt8]]], host: String, port: Int, source: String?, identity: TLSClient?,
    withinMilliseconds limit: Int64, on loop: Reactor, _ completion: @escaping ([RESPValue]?) -> Void
  ) {
    let requests: [[[UInt8]]] = logins.map { [Array("AUTH".utf8)] + $0 } + commands.map { $0.map { Array($0.utf8) } }
    let question = PeerQuestion(requests.count) { completion($0.map { Array($0.suffix(commands.count)) }) }
    question.timeout = loop.schedule(inMilliseconds: limit) { question.finish(nil) }
    Connector.connect(loop, to: host, port: port, from: source, as: identity, withinMilliseconds: limit) {
      guard case .success(let socket) = $0 else { return question.finish(nil) }
      question.start(socket, requests)
    }
  }

  private init(_ count: Int, _ completion: @escaping ([RESPValue]?) -> Void) {
    self.count = count
    self.completion = completion
    var limits = RESPReplyParser.Limits()
    limits.bulkBytesMax = 1 << 20
    limits.elementsMax = 4096
    parser = RESPReplyParser(limits: limits)
  }

  private func start(_ socket: LinkSocket, _ requests: [[[UInt8]]]) {
    guard !isOver else { return }
    self.socket = socket
    socket.start(received: { [self] in received($0) }, ended: { [self] _ in finish(nil) })
    socket.send(requests.flatMap { RESPCommand.encode($0) })
  }

  private func received(_ bytes: UnsafeRawBufferPointer) {
    parser.append(bytes)
    do throws(RESPReplyParser.Malformed) {
      while !isOver, let value = try parser.next() {
        replies.append(value)
        if replies.count == count { finish(replies) }
      }
    } catch {
      finish(nil)
    }
  }

  private func finish(_ outcome: [RESPValue]?) {
    guard !isOver else { return }
    isOver = true
    timeout?.cancel()
    socket?.close()
    socket = nil
    completion(outcome)
  }
}
