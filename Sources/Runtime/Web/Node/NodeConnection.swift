internal import NIOCore
internal import NIOPosix
internal import TernDrivers
internal import TernEngine

/// Takes the replies to a request while they arrive.
protocol ReplyReader: Sendable {
  /// Returns whether all replies are complete.
  mutating func take(_ bytes: UnsafeRawBufferPointer) throws -> Bool
}

/// Why the node has not answered.
enum NodeConnectionError: Error, CustomStringConvertible {
  /// The node is stopping, or has ended the connection (CLIENT KILL, SHUTDOWN).
  case closed
  case timeout

  var description: String {
    switch self {
    case .closed: "The node has closed the connection."
    case .timeout: "The node has not answered in time."
    }
  }
}

/// A client connection to the node, inside the process. It has one request at a time.
final class NodeConnection: Sendable {
  private let channel: any Channel
  private let handler: NIOLoopBound<NodeHandler>

  private init(_ channel: any Channel, _ handler: NIOLoopBound<NodeHandler>) {
    self.channel = channel
    self.handler = handler
  }

  /// - Parameter address: for CLIENT LIST
  static func open(
    to host: NodeHost, from address: String, as user: InProcessUser, waitsForQuorum: Bool = false,
    on group: any EventLoopGroup
  ) async throws -> NodeConnection {
    let descriptor: Int32
    do throws(SystemError) {
      descriptor = try host.connectInProcess(from: address, as: user, waitsForQuorum: waitsForQuorum)
    } catch {
      throw NodeConnectionError.closed
    }
    return try await ClientBootstrap(group: group).withConnectedSocket(descriptor) { channel in
      channel.eventLoop.makeCompletedFuture {
        let handler = NodeHandler()
        try channel.pipeline.syncOperations.addHandler(handler)
        return NodeConnection(channel, NIOLoopBound(handler, eventLoop: channel.eventLoop))
      }
    }
  }

  /// Sends commands in RESP, and returns the reader after it has taken all replies. After an error the connection is
  /// closed.
  ///
  /// - Parameter limit: nil: wait as long as the connection lasts
  func exchange<Reader: ReplyReader>(_ request: [UInt8], _ reader: Reader, within limit: TimeAmount? = .seconds(20))
    async throws -> Reader
  {
    try await withCheckedThrowingContinuation { continuation in
      let exchange = Exchange(reader, continuation)
      channel.eventLoop.execute { [handler] in handler.value.begin(exchange, request, within: limit) }
    }
  }

  /// The replies to a few commands.
  func ask(_ commands: [[[UInt8]]]) async throws -> [RESPValue] {
    var request: [UInt8] = []
    for command in commands { RESPCommand.encode(command, into: &request) }
    return try await exchange(request, PlainReplies(count: commands.count)).replies
  }

  func close() { channel.close(promise: nil) }
}

/// Replies as values.
struct PlainReplies: ReplyReader {
  private(set) var replies: [RESPValue] = []
  private let count: Int
  private var parser = RESPReplyParser(limits: .trusted)

  init(count: Int) { self.count = count }

  mutating func take(_ bytes: UnsafeRawBufferPointer) throws -> Bool {
    parser.append(bytes)
    while replies.count < count, let value = try parser.next() { replies.append(value) }
    return replies.count == count
  }
}

/// Messages of a subscription. It never ends.
struct PublishedMessages: ReplyReader {
  private var parser = RESPReplyParser()
  private let receive: @Sendable (_ channel: String, _ message: [UInt8]) -> Void

  init(_ receive: @escaping @Sendable (_ channel: String, _ message: [UInt8]) -> Void) { self.receive = receive }

  mutating func take(_ bytes: UnsafeRawBufferPointer) throws -> Bool {
    parser.append(bytes)
    while let value = try parser.next() {
      // `message CHANNEL TEXT` or `pmessage PATTERN CHANNEL TEXT`
      guard let parts = value.elements, parts.count >= 3, parts[0].text?.hasSuffix("message") == true else { continue }
      receive(parts[parts.count - 2].text ?? "", parts[parts.count - 1].bytes ?? [])
    }
    return false
  }
}

/// A request whose replies are awaited, without the type of its reader. Used on the event loop only.
private protocol AnyExchange: AnyObject, Sendable {
  /// Returns whether it is over.
  func take(_ bytes: UnsafeRawBufferPointer) -> Bool
  func fail(_ error: any Error)
}

private final class Exchange<Reader: ReplyReader>: AnyExchange, @unchecked Sendable {
  private var reader: Reader
  private var continuation: CheckedContinuation<Reader, any Error>?

  init(_ reader: Reader, _ continuation: CheckedContinuation<Reader, any Error>) {
    self.reader = reader
    self.continuation = continuation
  }

  func take(_ bytes: UnsafeRawBufferPointer) -> Bool {
    do {
      guard try reader.take(bytes) else { return false }
      continuation?.resume(returning: reader)
      continuation = nil
    } catch {
      fail(error)
    }
    return true
  }

  func fail(_ error: any Error) {
    continuation?.resume(throwing: error)
    continuation = nil
  }
}

private final class NodeHandler: ChannelInboundHandler {
  typealias InboundIn = ByteBuffer

  private var context: ChannelHandlerContext?
  private var exchange: (any AnyExchange)?
  private var deadline: Scheduled<Void>?

  func handlerAdded(context: ChannelHandlerContext) { self.context = context }

  func handlerRemoved(context: ChannelHandlerContext) {
    self.context = nil
    end { $0.fail(NodeConnectionError.closed) }
  }

  func begin(_ exchange: some AnyExchange, _ request: [UInt8], within limit: TimeAmount?) {
    guard let context, self.exchange == nil else { return exchange.fail(NodeConnectionError.closed) }
    self.exchange = exchange
    let channel = context.channel
    if let limit {
      deadline = context.eventLoop.scheduleTask(in: limit) {
        exchange.fail(NodeConnectionError.timeout)
        channel.close(promise: nil)
      }
    }
    channel.writeAndFlush(ByteBuffer(bytes: request), promise: nil)
  }

  private func end(_ body: (any AnyExchange) -> Void) {
    deadline?.cancel()
    deadline = nil
    guard let exchange else { return }
    self.exchange = nil
    body(exchange)
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    guard let exchange else { return }
    // Input after the last reply is an error without a request: the connection is being closed.
    if unwrapInboundIn(data).withUnsafeReadableBytes({ exchange.take($0) }) { end { _ in } }
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }
}
