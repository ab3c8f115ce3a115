internal import HTTPTypes
public import Hummingbird
public import Tern

/// Lets a client see its own writes, whichever instance a load balancer sends it to.
///
/// ```swift
/// router.add(middleware: ReadYourWritesMiddleware(node.keyspace))
/// ```
///
/// The response to a request that has written data carries a `ConsistencyToken` in a cookie, and in the header
/// `Tern-Token` for clients without cookies. A request that sends the cookie or the header waits until this instance
/// has received those writes, so its handler can use local reads. If a handler throws, the response has no token.
///
/// A client without cookies should copy the header from the last response that had one into each of its requests.
public struct ReadYourWritesMiddleware<Context: RequestContext>: RouterMiddleware {
  /// The wait for a token, which may be forged, or belong to writes that a failover has lost. Then the leader is asked
  /// instead.
  private static var patience: Duration { .seconds(1) }

  private let store: TernKeyspace
  private let cookie: String
  private let header: HTTPField.Name?
  private let lifetime: Duration
  private let isSecure: Bool

  /// Creates a middleware that waits for a client's earlier writes to arrive in `store`.
  ///
  /// - Parameters:
  ///   - store: this instance's keyspace.
  ///   - cookie: the name of the cookie and of the header.
  ///   - lifetime: how long a client keeps the cookie. This should exceed the replication lag of every instance that
  ///     receives requests.
  ///   - isSecure: whether browsers send the cookie over HTTPS only. Pass false for tests without HTTPS.
  public init(
    _ store: TernKeyspace, cookie: String = "tern-token", lifetime: Duration = .seconds(60),
    isSecure: Bool = true
  ) {
    self.store = store
    self.cookie = cookie
    header = HTTPField.Name(cookie)
    self.lifetime = lifetime
    self.isSecure = isSecure
  }

  /// Runs the request once this instance has the client's earlier writes.
  ///
  /// - Throws: an HTTP error with status 503 if this instance cannot obtain the client's writes.
  public func handle(
    _ request: Request, context: Context, next: (Request, Context) async throws -> Response
  ) async throws -> Response {
    let (sent, stored): (String?, String?) = (header.flatMap { request.headers[$0] }, request.cookies[cookie]?.value)
    // Either may be the later one.
    for case let text? in sent == stored ? [sent] : [sent, stored] {
      guard let token = ConsistencyToken(text) else { continue }
      do { try await catchUp(with: token) } catch let error as TernError { throw error.asHTTPError(context) }
    }
    let outcome: (value: Response, token: ConsistencyToken?) = try await ConsistencyToken.ofWrites {
      try await next(request, context)
    }
    guard let token: ConsistencyToken = outcome.token else { return outcome.value }
    var response: Response = outcome.value
    if let header { response.headers[header] = "\(token)" }
    let seconds: Int = max(1, Int(lifetime.components.seconds))
    response.setCookie(
      Cookie(
        name: cookie, value: "\(token)", maxAge: seconds, path: "/", secure: isSecure, httpOnly: true, sameSite: .lax))
    return response
  }

  private func catchUp(with token: ConsistencyToken) async throws {
    // On a Redis Cluster, every read asks a server.
    guard let instance: any Instance = store.instance else { return }
    let target: ReadTarget = ReadTarget(database: 0)
    do {
      try await instance.read(.after(token), within: Self.patience, target: target) { _ in }
    } catch let error as TernError where error.code == .stale {
      try await instance.read(.leader, within: store.options.timeLimit, target: target) { _ in }
    } catch let error as TernError where error.code == .moved {
      // After a mirror's switch, every read asks the Redis Cluster.
    }
  }
}
