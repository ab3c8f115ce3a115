internal import HTTPTypes
public import Hummingbird
internal import NIOCore
internal import Synchronization
internal import TernWeb

extension RouterMethods {
  /// Shows a node's console below `path`, on the application's own port:
  ///
  /// ```swift
  /// let console = Console(node, configuration: .init(port: nil))
  /// router.addConsole(console, at: "tern")
  /// let app = Application(router: router, services: [node, console])
  /// ```
  ///
  /// Viewers log in as users of the node. If the node has no password, they need the console's ``Console/link``.
  ///
  /// - Parameter path: the console's base path, which must not contain route parameters.
  @discardableResult
  public func addConsole(_ console: Console, at path: String = "tern") -> Self {
    let base = path.split(separator: "/").joined(separator: "/")
    console.mountPath.withLock { $0 = base.isEmpty ? "/" : "/\(base)/" }
    @Sendable func answer(_ request: Request, _ path: String, _ context: Context) async throws -> Response {
      try await console.respond(to: request, path, (context as? any RemoteAddressRequestContext)?.remoteAddress)
    }
    on(RouterPath(base), method: .get) { request, context in
      // The page's addresses are relative.
      guard request.uri.path.hasSuffix("/") else {
        let target: String = "\(base.split(separator: "/").last ?? "")/" + (request.uri.query.map { "?" + $0 } ?? "")
        return Response(status: .permanentRedirect, headers: [.location: target])
      }
      return try await answer(request, "", context)
    }
    for method in [.get, .head, .post] as [HTTPRequest.Method] {
      on(RouterPath("\(base)/**"), method: method) { request, context in
        try await answer(request, context.parameters.getCatchAll().joined(separator: "/"), context)
      }
    }
    return self
  }
}

extension Console {
  /// - Parameter path: below the console's own
  fileprivate func respond(to request: Request, _ path: String, _ address: NIOCore.SocketAddress?) async throws
    -> Response
  {
    var headers: [String: String] = [:]
    for field in request.headers {
      let name = field.name.canonicalName
      headers[name] = headers[name].map { $0 + (name == "cookie" ? "; " : ", ") + field.value } ?? field.value
    }
    headers["host"] = headers["host"] ?? request.head.authority
    let body = try await request.body.collect(upTo: WebRequest.bodyBytesMax)
    let peer =
      address?.ipAddress.map { $0.contains(":") ? "[\($0)]:\(address?.port ?? 0)" : "\($0):\(address?.port ?? 0)" }
      ?? "?"
    let answer = await site.respond(
      to: WebRequest(
        method: request.method.rawValue, path: path, query: request.uri.query ?? "", headers: headers,
        body: Array(body.readableBytesView), peer: peer,
        isEncrypted: request.head.scheme == "https" || headers["x-forwarded-proto"] == "https"))
    var fields = HTTPFields()
    for (name, value) in answer.headers {
      if let name = HTTPField.Name(name) { fields.append(HTTPField(name: name, value: value)) }
    }
    let content: ResponseBody
    switch answer.body {
    case .bytes(let bytes): content = ResponseBody(byteBuffer: bytes)
    case .events(let events): content = ResponseBody(asyncSequence: events)
    }
    return Response(status: .init(code: answer.status), headers: fields, body: content)
  }
}
