import Tern
import TernServices

/// Calls that the other stores lack, for the counts of round trips. An order names one in place of a `Mix`.
enum EmbeddedCall: String {
  case closure, session, limiter, miss

  func measure<Item: IndexedTicket>(_ run: TimedRun, of type: Item.Type, store: TernKeyspace, services: Services)
    async throws
    -> Answer
  {
    let body: @Sendable (_ random: Int) async throws -> Void
    switch self {
    case .closure:
      body = { random in _ = try await store.read { try $0.get(Item.self, id: 1 + random % Mix.recordCount) } }
    case .session:
      let sessions = services.sessions("visitors", of: Wallet.self)
      let token: String = try await sessions.begin(Wallet(id: 1))
      body = { _ in _ = try await sessions.use(token) }
    case .limiter:
      let limiter = services.rateLimiter("requests", .tokenBucket(100, refilledIn: .seconds(60)))
      body = { random in _ = try await limiter.take("client-\(random % 1000)") }
    case .miss:
      let cache = services.cache("wallets", of: Wallet.self, lifetime: .seconds(600))
      body = { random in _ = try await cache.value(for: "\(random)") { Wallet(id: random) } }
    }
    let call: TimedRun.Call = { random in
      try await body(.random(in: 0..<1 << 48, using: &random))
      return self == .closure || self == .session ? .read : .write
    }
    return try await run.measure { _ in call }
  }
}
