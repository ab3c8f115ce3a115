internal import NIOCore
internal import NIOHTTP1

/// One HTTP connection. It reads a request, has the site answer it, and writes the response. The pipeline holds the
/// next request back until then.
final class WebConnection: ChannelInboundHandler {
  typealias InboundIn = HTTPServerRequestPart
  typealias OutboundOut = HTTPServerResponsePart

  /// How long a request may take to arrive, and how long a connection may be unused.
  private static let idleTimeout = TimeAmount.seconds(60)
  /// How long the other end may take for a response, or for one event.
  private static let sendTimeout = TimeAmount.seconds(30)

  /// The response is sent.
  private struct ResponseEnd: Sendable {}

  private let site: ConsoleSite
  private let peer: String
  private var head: HTTPRequestHead?
  private var body: [UInt8] = []
  private var isTooLong = false
  private var answer: Task<Void, Never>?
  private var deadline: Scheduled<Void>?

  init(_ site: ConsoleSite, peer: String) {
    self.site = site
    self.peer = peer
  }

  func channelActive(context: ChannelHandlerContext) {
    wait(context)
    context.fireChannelActive()
  }

  func channelInactive(context: ChannelHandlerContext) {
    deadline?.cancel()
    answer?.cancel()
    context.fireChannelInactive()
  }

  func errorCaught(context: ChannelHandlerContext, error: any Error) { context.close(promise: nil) }

  private func wait(_ context: ChannelHandlerContext) {
    deadline?.cancel()
    let channel = context.channel
    deadline = context.eventLoop.scheduleTask(in: Self.idleTimeout) { channel.close(promise: nil) }
  }

  func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
    if event is ResponseEnd { wait(context) } else { context.fireUserInboundEventTriggered(event) }
  }

  func channelRead(context: ChannelHandlerContext, data: NIOAny) {
    switch unwrapInboundIn(data) {
    case .head(let head):
      self.head = head
      isTooLong = false
      body = []
    case .body(let part):
      // The rest is read and dropped: a client that is still sending would not see an answer.
      isTooLong = isTooLong || body.count + part.readableBytes > WebRequest.bodyBytesMax
      if isTooLong { body = [] } else { body += part.readableBytesView }
    case .end:
      guard let head else { return }
      self.head = nil
      deadline?.cancel()
      let request = request(head)
      body = []
      let client = Client(isHead: head.method == .HEAD, keepsAlive: head.isKeepAlive)
      let channel = context.channel
      answer = site.tasks.start { [site, isTooLong] in
        let response =
          isTooLong ? WebError(status: 413, text: "The request is too long.").response : await site.respond(to: request)
        await WebConnection.send(response, to: client, channel)
      }
    }
  }

  private func request(_ head: HTTPRequestHead) -> WebRequest {
    var headers: [String: String] = [:]
    for (name, value) in head.headers {
      let name = name.lowercased()
      headers[name] = headers[name].map { $0 + (name == "cookie" ? "; " : ", ") + value } ?? value
    }
    let path = head.uri.prefix { $0 != "?" && $0 != "#" }.drop { $0 == "/" }
    let query: Substring = head.uri.prefix { $0 != "#" }.drop { $0 != "?" }.dropFirst()
    return WebRequest(
      method: head.method.rawValue, path: String(path), query: String(query), headers: headers, body: body, peer: peer,
      isEncrypted: headers["x-forwarded-proto"] == "https")
  }

  // MARK: responses

  private struct Client: Sendable {
    var isHead: Bool
    var keepsAlive: Bool
  }

  private static func send(_ response: WebResponse, to client: Client, _ channel: any Channel) async {
    var headers = HTTPHeaders(response.headers.map { ($0.name, $0.value) })
    if !client.keepsAlive { headers.add(name: "Connection", value: "close") }
    if case .bytes(let bytes) = response.body { headers.add(name: "Content-Length", value: "\(bytes.readableBytes)") }
    let status = HTTPResponseStatus(statusCode: response.status)
    do {
      try await write(.head(HTTPResponseHead(version: .http1_1, status: status, headers: headers)), channel)
      if !client.isHead {
        switch response.body {
        case .bytes(let bytes): try await write(.body(.byteBuffer(bytes)), channel)
        case .events(let events): for await event in events { try await write(.body(.byteBuffer(event)), channel) }
        }
      }
      try await write(.end(nil), channel)
      if client.keepsAlive { return channel.pipeline.fireUserInboundEventTriggered(ResponseEnd()) }
    } catch {
      // The client is gone, or too slow.
    }
    channel.close(promise: nil)
  }

  /// Returns when the system has taken it.
  private static func write(_ part: HTTPServerResponsePart, _ channel: any Channel) async throws {
    let limit = channel.eventLoop.scheduleTask(in: sendTimeout) { channel.close(promise: nil) }
    defer { limit.cancel() }
    try await channel.writeAndFlush(part).get()
  }
}
