public import HTTPTypes
public import Hummingbird
internal import Logging
internal import Tern
public import TernServices

/// A middleware that answers with status 429 when a client has used up its rate limit. The `RateLimit-*` headers of a
/// response tell the client how much of the limit is left.
///
/// ```swift
/// let api = services.rateLimiter("api", .slidingWindow(100, per: .seconds(60)))
/// router.add(middleware: RateLimitMiddleware(api) { request, _ in request.headers[.authorization] })
/// ```
public struct RateLimitMiddleware<Context: RequestContext>: RouterMiddleware {
  private let limiter: RateLimiter
  private let client: @Sendable (Request, Context) -> String?
  private let admitsWithoutLeader: Bool

  /// Creates a middleware that counts requests against `limiter`.
  ///
  /// - Parameters:
  ///   - admitsWithoutLeader: whether to admit a request that cannot be counted, because no leader can be reached or
  ///     the store fails in another way. By default it gets status 503, so that an outage does not lift the limit.
  ///   - client: returns the client whose limit a request counts against, or `nil` to exempt the request. Behind a
  ///     proxy, take the client's address from a header that the proxy sets.
  public init(
    _ limiter: RateLimiter, admitsWithoutLeader: Bool = false, client: @escaping @Sendable (Request, Context) -> String?
  ) {
    self.limiter = limiter
    self.admitsWithoutLeader = admitsWithoutLeader
    self.client = client
  }

  /// Counts the request against its client's limit. Passes the request to `next` if it is allowed, and otherwise throws
  /// an HTTP error with status 429, or 503 if the request cannot be counted.
  public func handle(
    _ request: Request, context: Context, next: (Request, Context) async throws -> Response
  ) async throws -> Response {
    guard let client = client(request, context) else { return try await next(request, context) }
    let decision: RateDecision
    do {
      decision = try await limiter.take(client)
    } catch let error as TernError {
      context.logger.notice("a request cannot be counted against its rate limit: \(error.message)")
      // The handler has not run, so the client may retry even if the outcome of the count is unknown.
      guard admitsWithoutLeader else { throw HTTPError(.serviceUnavailable) }
      return try await next(request, context)
    }
    guard decision.isAllowed else {
      throw HTTPError(.tooManyRequests, headers: decision.fields, message: "The limit is \(decision.limit) requests.")
    }
    var response = try await next(request, context)
    response.headers.append(contentsOf: decision.fields)
    return response
  }
}

extension RateDecision {
  /// The decision's HTTP headers (`RateLimit-Limit`, `RateLimit-Remaining`, `RateLimit-Reset`, and `Retry-After` for a
  /// refusal), as fields for a Hummingbird response.
  public var fields: HTTPFields {
    var fields = HTTPFields()
    for (name, value) in headers {
      if let name = HTTPField.Name(name) { fields[name] = value }
    }
    return fields
  }
}
