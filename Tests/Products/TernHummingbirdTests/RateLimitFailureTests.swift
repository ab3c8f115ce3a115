import Hummingbird
import RouterClient
import Tern
import TernHummingbird
import TernServices
import Testing

/// Requests that the rate limiter cannot count.
@Suite struct RateLimitFailureTests {
  private func status(
    behind middleware: (RateLimiter) -> RateLimitMiddleware<BasicRequestContext>
  ) async throws -> HTTPResponse.Status {
    let node = try Node()
    try node.start()
    let limiter = Services(node.keyspace).rateLimiter("api", .slidingWindow(2, per: .seconds(60)))
    node.stop()
    let router = Router()
    router.add(middleware: middleware(limiter))
    router.get("/") { _, _ in "hello" }
    return try await RouterClient(router).execute(uri: "/", method: .get).status
  }

  @Test func `a request gets 503 if the store fails`() async throws {
    let answer = try await status { RateLimitMiddleware($0) { _, _ in "ada" } }
    #expect(answer == .serviceUnavailable)
  }

  @Test func `a program can admit requests while the store fails`() async throws {
    let answer = try await status { RateLimitMiddleware($0, admitsWithoutLeader: true) { _, _ in "ada" } }
    #expect(answer == .ok)
  }
}
