package import HTTPTypes
package import Hummingbird
internal import Logging
internal import NIOCore
internal import NIOEmbedded
internal import Synchronization

/// Passes requests to a Hummingbird router, without a network.
package struct RouterClient<Context: RequestContext>: Sendable where Context.Source == ApplicationRequestContextSource {
  package struct Answer: Sendable {
    package let status: HTTPResponse.Status
    package let headers: HTTPFields
    package let text: String
  }

  private let responder: RouterResponder<Context>

  package init(_ router: Router<Context>) { responder = router.buildResponder() }

  package func execute(uri: String, method: HTTPRequest.Method, headers: HTTPFields = [:], body text: String = "")
    async throws -> Answer
  {
    let head: HTTPRequest = HTTPRequest(
      method: method, scheme: "http", authority: "localhost", path: uri, headerFields: headers)
    let context: Context = Context(source: .init(channel: NIOAsyncTestingChannel(), logger: Logger(label: "test")))
    let request = Request(head: head, body: .init(buffer: ByteBuffer(string: text)))
    let response: Response = try await responder.respond(to: request, context: context)
    let body: CollectedBody = CollectedBody()
    try await response.body.write(body)
    return Answer(
      status: response.status, headers: response.headers,
      text: body.bytes.withLock { String(decoding: $0, as: UTF8.self) })
  }
}

private final class CollectedBody: ResponseBodyWriter, Sendable {
  let bytes: Mutex<[UInt8]> = Mutex([])
  func write(_ buffer: ByteBuffer) { bytes.withLock { $0 += buffer.readableBytesView } }
  func finish(_ trailingHeaders: HTTPFields?) {}
}
