/// How a forwarded request ended without its replies.
package enum LeaderLinkFailure: Error, Hashable, Sendable {
  /// The request was not sent.
  case notSent(String)
  /// The leader refused before the request was sent. The connection cannot serve this kind of request.
  case refused(String)
  /// The request was sent, and its result is unknown.
  case lost(String)
}
