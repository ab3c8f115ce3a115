public import HTTPTypes
public import Hummingbird
internal import Tern
public import TernServices

/// Answers 429 when a client has used up its limit. The usual headers of every response say how much is left.
///
/// ```swift
/// let api = services.rateLimiter("api", .slidingWindow(100, per: .seconds(60)))
/// router.add(middleware: RateLimitMiddleware(api) { request, _ in request.headers[.authorization] })
/// ```
public struct RateLimitMiddleware<Context: RequestContext>: RouterMiddleware {
  private let limiter: RateLimiter
  private let client: @Sendable (Request, Context) -> String?
  private let admitsWithoutLeader: Bool

  /// - Parameters:
  ///   - admitsWithoutLeader: whether to admit requests while no leader can be reached; otherwise they get 503.
  ///   - client: returns the client that a request counts for, or `nil` not to count it. If there is a proxy, take the
  ///     address from a header that it sets.
  public init(
    _ limiter: RateLimiter, admitsWithoutLeader: Bool = true, client: @escaping @Sendable (Request, Context) -> String?
  ) {
    self.limiter = limiter
    self.admitsWithoutLeader = admitsWithoutLeader
    self.client = client
  }

  /// Passes the request on, or refuses it.
  public func handle(
    _ request: Request, context: Context, next: (Request, Context) async throws -> Response
  ) async throws -> Response {
    guard let client = client(request, context) else { return try await next(request, context) }
    let decision: RateDecision
    do {
      decision = try await limiter.take(client)
    } catch let error as TernError {
      guard admitsWithoutLeader else { throw error.asHTTPError(context) }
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
  /// `TernServices/RateDecision/headers` for Hummingbird.
  public var fields: HTTPFields {
    var fields = HTTPFields()
    for (name, value) in headers {
      if let name = HTTPField.Name(name) { fields[name] = value }
    }
    return fields
  }
}
