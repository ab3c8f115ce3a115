public import Tern

/// Limits how often each client may do something, across all instances. Create it with ``Services/rateLimiter(_:_:)``.
public struct RateLimiter: Sendable {
  let services: Services
  let name: Bytes
  /// The rule that this limiter applies to each client.
  public let rule: RateLimit
  private let allowed: Tally
  private let refused: Tally

  init(_ services: Services, _ name: Bytes, _ rule: RateLimit) {
    self.services = services
    self.name = name
    self.rule = rule
    allowed = Tally("rate.allowed", [("limiter", "\(name)")])
    refused = Tally("rate.refused", [("limiter", "\(name)")])
  }

  /// Checks whether a request is allowed, and counts it if so. Refused requests do not count.
  ///
  /// The call does not wait for a quorum, so a failover may lose the requests that were counted just before it.
  ///
  /// - Parameters:
  ///   - client: identifies the client; any bytes, such as an address, a user name or an API key. Only their hash is
  ///     stored.
  ///   - cost: how much of the limit the request uses; 0 only checks the limit.
  /// - Throws: a `TernError` if the request fails, such as `unavailable` while there is no leader.
  public func take(_ client: some KeyspaceBytes, cost: Int = 1) async throws -> RateDecision {
    let decision = try await services.run(
      TakeRate(limiter: name, client: Bytes(client).digest, rule: rule, cost: cost), durability: .async)
    (decision.isAllowed ? allowed : refused).add()
    return decision
  }
}

extension Services {
  /// Returns a rate limiter that applies `rule` to each client separately, across all instances.
  ///
  /// ```swift
  /// let logins = services.rateLimiter("login", .slidingWindow(5, per: .seconds(60)))
  /// let decision = try await logins.take(address)
  /// guard decision.isAllowed else { return refusal(decision.headers) }
  /// ```
  ///
  /// - Parameter name: identifies the limiter; any bytes.
  public func rateLimiter(_ name: some KeyspaceBytes, _ rule: RateLimit) -> RateLimiter {
    RateLimiter(self, Bytes(name), rule)
  }
}
