public import Tern

/// Limits how often clients may do something, across all instances: ``Services/rateLimiter(_:_:)`` returns it.
public struct RateLimiter: Sendable {
  let services: Services
  let name: Bytes
  /// The limit.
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
  /// This does not wait for a quorum: a failover may forget what was counted in its last moments.
  ///
  /// - Parameters:
  ///   - client: any bytes: an address, a user, an API key.
  ///   - cost: how much the request counts; 0 only checks.
  /// - Throws: errors of a command.
  public func take(_ client: some KeyspaceBytes, cost: Int = 1) async throws -> RateDecision {
    let decision = try await services.run(
      TakeRate(limiter: name, client: Bytes(client), rule: rule, cost: cost), durability: .async)
    (decision.isAllowed ? allowed : refused).add()
    return decision
  }
}

extension Services {
  /// A limit for each client, across all instances.
  ///
  /// ```swift
  /// let logins = services.rateLimiter("login", .slidingWindow(5, per: .seconds(60)))
  /// let decision = try await logins.take(address)
  /// guard decision.isAllowed else { return refusal(decision.headers) }
  /// ```
  ///
  /// - Parameter name: any bytes.
  public func rateLimiter(_ name: some KeyspaceBytes, _ rule: RateLimit) -> RateLimiter {
    RateLimiter(self, Bytes(name), rule)
  }
}
