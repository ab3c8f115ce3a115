package import Tern

/// A rule for how often something may happen.
public struct RateLimit: Codable, Hashable, Sendable {
  package enum Kind: String, Codable, Sendable {
    case window
    case bucket
  }
  package let kind: Kind
  /// The number of requests that one window allows, or the capacity of the token bucket.
  public let limit: Int
  /// The window; or how long an empty bucket takes to be full. In milliseconds.
  package let length: Int

  private init(_ kind: Kind, _ limit: Int, _ length: Duration) {
    self.kind = kind
    self.limit = min(max(1, limit), 1 << 40)
    self.length = Int(min(max(.milliseconds(10), length), .seconds(1 << 32)).wholeMilliseconds)
  }

  /// A rule that allows at most `limit` requests in any period of the length `window`. A request may keep counting
  /// against the limit for up to a tenth of the window longer.
  public static func slidingWindow(_ limit: Int, per window: Duration) -> RateLimit {
    RateLimit(.window, limit, window)
  }

  /// A token bucket that refills at a steady rate. It allows a burst of up to `limit` requests, and `limit` requests
  /// per `interval` in the long run.
  public static func tokenBucket(_ limit: Int, refilledIn interval: Duration) -> RateLimit {
    RateLimit(.bucket, limit, interval)
  }
}

/// A rate limiter's decision on one request, with the remaining quota and the waiting times to report to the client.
public struct RateDecision: Codable, Hashable, Sendable {
  /// Whether the request is allowed.
  public let isAllowed: Bool
  /// The number of requests that the rule allows in one window, or the capacity of its token bucket.
  public let limit: Int
  /// How much of the limit the client has left after this request.
  public let remaining: Int
  /// When the client has its whole limit again, in milliseconds from now.
  package let reset: Int
  /// When to try again, in milliseconds from now; 0 if it is allowed.
  package let retry: Int

  /// How long until the client has its whole limit again.
  public var resetsIn: Duration { .milliseconds(reset) }
  /// How long until the same request would be allowed; zero if the request was allowed.
  public var retryIn: Duration { .milliseconds(retry) }

  /// The usual HTTP headers: `RateLimit-Limit`, `RateLimit-Remaining` and `RateLimit-Reset`, and for a refusal
  /// `Retry-After`. Times are in whole seconds, rounded up.
  public var headers: [(name: String, value: String)] {
    func seconds(_ milliseconds: Int) -> String { "\((milliseconds + 999) / 1000)" }
    var headers = [
      ("RateLimit-Limit", "\(limit)"), ("RateLimit-Remaining", "\(remaining)"), ("RateLimit-Reset", seconds(reset)),
    ]
    if !isAllowed { headers.append(("Retry-After", seconds(max(1, retry)))) }
    return headers.map { (name: $0.0, value: $0.1) }
  }
}

/// Counts a request against a limit, if it is allowed.
///
/// A client's state is in the key `{tern:rate}:LIMITER:CLIENT`, where the client is a digest. For a sliding window, the
/// key holds the window's counts. For a token bucket, it holds the time at which the bucket is full again, in
/// microseconds.
package struct TakeRate: CustomCommand {
  package static let name = "RATE.TAKE"
  package var limiter: Bytes
  package var client: Bytes
  package var rule: RateLimit
  package var cost: Int

  private static let moduleKeys = ModuleKeys("rate")
  private var key: Bytes { Self.moduleKeys.key(ModuleKeys.inner(limiter), client) }
  package var keys: [Bytes] { [key] }

  package init(limiter: Bytes, client: Bytes, rule: RateLimit, cost: Int = 1) {
    self.limiter = limiter
    self.client = client
    self.rule = rule
    self.cost = cost
  }

  package func run(_ db: borrowing Writer) throws -> RateDecision {
    let outcome: (decision: RateDecision, stored: (value: Bytes, milliseconds: Int)?) = decide(
      try db.get(key, as: Bytes.self), at: Int(db.unixMilliseconds))
    if let (value, milliseconds) = outcome.stored { try db.set(key, value, expiresIn: .milliseconds(milliseconds)) }
    return outcome.decision
  }

  /// What the request takes from a bucket, in microseconds.
  var price: Int {
    Int(
      clamping: Int64(
        (Double(rule.length * 1000) / Double(rule.limit) * Double(min(max(0, cost), rule.limit + 1))).rounded(.up)))
  }

  /// Also returns the key's new value and its lifetime, if it changes.
  func decide(_ stored: Bytes?, at now: Int) -> (decision: RateDecision, stored: (value: Bytes, milliseconds: Int)?) {
    switch rule.kind {
    case .window:
      var window = SlidingCounts(stored.map { String($0) } ?? "", length: rule.length, at: now)
      let decision = window.take(max(0, cost), of: rule.limit, at: now)
      return (decision, decision.isAllowed && cost > 0 ? (Bytes(window.text), window.lifetime) : nil)
    case .bucket:
      // The only state is the time when the bucket is full again, in microseconds (Turner's leaky bucket, GCRA).
      let (length, price): (Int, Int) = (rule.length * 1000, price)
      // Limited, as the bucket would stay empty for long if the clock was set back.
      let missing = min(max(now * 1000, stored?.as(Int.self) ?? 0) - now * 1000, length)
      let isAllowed = missing + price <= length
      let after = isAllowed ? missing + price : missing
      let decision = RateDecision(
        isAllowed: isAllowed, limit: rule.limit,
        remaining: Int(Double(length - after) / Double(length) * Double(rule.limit) + 1e-6),
        reset: (after + 999) / 1000, retry: isAllowed ? 0 : (missing + price - length + 999) / 1000)
      return (decision, isAllowed && price > 0 ? (Bytes(now * 1000 + after), after / 1000 + 1) : nil)
    }
  }
}
