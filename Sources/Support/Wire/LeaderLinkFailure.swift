/// How a request to another server ended without its replies.
package enum LeaderLinkFailure: Error, Hashable, Sendable {
  /// The request was not sent.
  case notSent(String)
  /// The server refused before the request was sent. The connection cannot serve this kind of request.
  case refused(String)
  /// The request was sent, and its result is unknown.
  case lost(String)

  package var reason: String {
    switch self {
    case .notSent(let reason), .refused(let reason), .lost(let reason): reason
    }
  }
}
