import Foundation
import Tern
import TernTesting
import Testing

// A program that is written for one node and tested on a simulated cluster.

/// Limits the number of requests of a client within a window of time.
struct RateLimiter: Sendable {
  let store: TernKeyspace
  var limit = 100
  var window: Duration = .seconds(60)
  private let requests = Namespace("rate")

  /// Returns whether the request is within the limit. Works on every instance. The window starts with the first
  /// request.
  func allow(_ client: String) async throws -> Bool {
    try await store.transaction { db in
      let count = try db.increment(requests[client])
      if count == 1 { db.expire(requests[client], in: window) }
      return count <= limit
    }
  }

  /// The same with a sliding window.
  func allowSliding(_ client: String) async throws -> Bool {
    try await store.transaction { db in
      let key = requests["sliding:\(client)"]
      let now = try db.time().timeIntervalSince1970
      try db.zremrangebyscore(key, min: 0, max: now - window / .seconds(1))
      guard try db.zcard(key) < limit else { return false }
      try db.zadd(key, score: now, member: Int.random(in: .min ... .max))
      db.expire(key, in: window)
      return true
    }
  }
}

@Suite struct RateLimiterTests {
  private func settled(_ seed: UInt64) throws -> SimulatedCluster {
    let cluster = SimulatedCluster(seed: seed, clients: 0, durability: .quorum, storage: .always)
    try #require(cluster.run(for: .seconds(20), untilSettled: true))
    return cluster
  }

  @Test func `the count of a window survives the leader, and ends with the window`() async throws {
    let cluster = try settled(32)
    let limiter = RateLimiter(store: cluster.keyspace, limit: 3, window: .seconds(20))
    for _ in 1...2 { #expect(try await limiter.allow("ada")) }
    try cluster.crash(try #require(cluster.leader))
    #expect(try await limiter.allow("ada"))
    #expect(try await !limiter.allow("ada"))
    #expect(try await limiter.allow("bob"))
    cluster.advance(by: .seconds(21))
    #expect(try await limiter.allow("ada"))
  }

  @Test func `a window slides, and continues with the next leader`() async throws {
    let cluster = try settled(37)
    let limiter = RateLimiter(store: cluster.keyspace, limit: 4, window: .seconds(40))
    for _ in 0..<2 { #expect(try await limiter.allowSliding("ada")) }
    cluster.advance(by: .seconds(15))
    #expect(cluster.failover(), "\(cluster.transcript.suffix(40))")
    for i in 0..<3 { #expect(try await limiter.allowSliding("ada") == (i < 2)) }
    // The first two are over, the others are not.
    cluster.advance(by: .seconds(25))
    for i in 0..<3 { #expect(try await limiter.allowSliding("ada") == (i < 2)) }
  }

  @Test(arguments: [false, true]) func `many tasks at once do not get more than the limit`(slides: Bool) async throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let limiter = RateLimiter(store: node.keyspace, limit: 50)
    let allowed = try await withThrowingTaskGroup(of: Int.self) { group in
      for _ in 0..<8 {
        group.addTask {
          var allowed = 0
          for _ in 0..<20 {
            let isAllowed = slides ? try await limiter.allowSliding("ada") : try await limiter.allow("ada")
            if isAllowed { allowed += 1 }
          }
          return allowed
        }
      }
      return try await group.reduce(0, +)
    }
    #expect(allowed == 50)
  }
}
