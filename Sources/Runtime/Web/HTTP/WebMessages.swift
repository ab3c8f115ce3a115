package import NIOCore

/// A request to the console, whichever server has received it.
package struct WebRequest: Sendable {
  package var method: String
  /// Relative to the console's own address, without the query: `api/session`. Empty for the page itself.
  package var path: String
  /// What follows the question mark, not decoded.
  package var query: String
  /// By names in lower case. The values of a repeated header are joined.
  package var headers: [String: String]
  package var body: [UInt8]
  /// The client's address, with or without a port.
  package var peer: String
  /// Whether the browser's connection is encrypted, as far as is known.
  package var isEncrypted: Bool

  package init(
    method: String, path: String, query: String = "", headers: [String: String] = [:], body: [UInt8] = [],
    peer: String = "127.0.0.1", isEncrypted: Bool = false
  ) {
    self.method = method
    self.path = path
    self.query = query
    self.headers = headers
    self.body = body
    self.peer = peer
    self.isEncrypted = isEncrypted
  }

  package static let bodyBytesMax = 8 << 20

  /// The value of a parameter in the query, not decoded.
  func parameter(_ name: String) -> String? {
    query.split(separator: "&").first { $0.hasPrefix(name + "=") }.map { String($0.dropFirst(name.count + 1)) }
  }

  /// The value of a cookie.
  func cookie(_ name: String) -> String? {
    for part in (headers["cookie"] ?? "").split(separator: ";") {
      let pair = part.drop { $0 == " " }.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      if pair.count == 2, pair[0] == name { return String(pair[1]) }
    }
    return nil
  }
}

/// An answer of the console.
package struct WebResponse: Sendable {
  package enum Body: Sendable {
    case bytes(ByteBuffer)
    /// Server-sent events, as long as the viewer stays.
    case events(AsyncStream<ByteBuffer>)
  }

  package var status: Int
  package var headers: [(name: String, value: String)]
  package var body: Body

  package init(
    status: Int = 200, type: String, headers: [(name: String, value: String)] = [], _ bytes: some Sequence<UInt8>
  ) {
    self.status = status
    self.headers = [(name: "Content-Type", value: type)] + headers
    body = .bytes(ByteBuffer(bytes: bytes))
  }

  init(_ json: JSON) { self.init(type: Self.json, headers: [(name: "Cache-Control", value: "no-store")], json.bytes) }

  init(text: String, status: Int = 200) {
    self.init(
      status: status, type: "text/plain; charset=utf-8", headers: [(name: "Cache-Control", value: "no-store")],
      (text + "\n").utf8)
  }

  init(events: AsyncStream<ByteBuffer>) {
    status = 200
    // Proxies must not collect events.
    headers = [
      (name: "Content-Type", value: "text/event-stream"), (name: "Cache-Control", value: "no-store"),
      (name: "X-Accel-Buffering", value: "no"),
    ]
    body = .events(events)
  }

  static let json = "application/json"
}

/// A request that is refused, and how.
struct WebError: Error {
  var status: Int
  /// A sentence for a person.
  var text: String
  var headers: [(name: String, value: String)] = []

  var response: WebResponse {
    WebResponse(
      status: status, type: WebResponse.json, headers: [(name: "Cache-Control", value: "no-store")] + headers,
      (["error": .string(text)] as JSON).bytes)
  }

  static let notFound = WebError(status: 404, text: "There is no such page.")
  static func badRequest(_ text: String) -> WebError { WebError(status: 400, text: text) }
  static func forbidden(_ text: String) -> WebError { WebError(status: 403, text: text) }
  static let mustLogIn = WebError(status: 401, text: "Log in first.")
}
