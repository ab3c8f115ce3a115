import ServiceTrials
import Tern
import TernServices
import TernTesting
import Testing

@Suite struct RateLimitTests {
  @Test func `a window never has more than its limit, wherever it begins`() {
    for seed in 1...30 as ClosedRange<UInt64> {
      var dice = Dice(seed)
      let (limit, length) = (1 + dice.below(20), 10 + dice.below(5000))
      var (now, text, taken): (Int, String, [Int]) = (1_700_000_000_000, "", [])
      for _ in 0..<2_000 {
        now += dice.below(length / limit + 2)
        var counts = SlidingCounts(text, length: length, at: now)
        let decision = counts.take(1, of: limit, at: now)
        guard decision.isAllowed else {
          // After the time that it names, it is allowed.
          var later = SlidingCounts(text, length: length, at: now + decision.retry)
          #expect(later.take(1, of: limit, at: now + decision.retry).isAllowed)
          continue
        }
        text = counts.text
        taken.append(now)
        #expect(taken.count { $0 > now - length } <= limit)
      }
      #expect(taken.count > 100)
    }
  }

  @Test(arguments: [RateLimit.slidingWindow(3, per: .seconds(60)), .tokenBucket(3, refilledIn: .seconds(60))])
  func `a client that has used up its limit is refused, and learns when to try again`(rule: RateLimit) async throws {
    let node = try started()
    defer { node.stop() }
    let limiter = Services(node.keyspace).rateLimiter("api:\u{0}", rule)
    for left in [2, 1, 0] {
      let decision = try await limiter.take("ada")
      #expect(
        decision.isAllowed && decision.remaining == left && !decision.headers.contains { $0.name == "Retry-After" })
    }
    let refused = try await limiter.take("ada")
    #expect(!refused.isAllowed && refused.remaining == 0 && refused.retryIn > .zero && refused.retryIn <= .seconds(67))
    #expect(
      refused.headers.map(\.name) == ["RateLimit-Limit", "RateLimit-Remaining", "RateLimit-Reset", "Retry-After"])
    #expect(try await limiter.take("bob", cost: 3).isAllowed)
    #expect(try await !limiter.take("eve", cost: 4).isAllowed)
    #expect(try await limiter.take("eve", cost: 0).remaining == 3)
  }

  @Test func `a clock that is set far back does not lock clients out`() {
    let now = 1_700_000_000_000
    var counts = SlidingCounts("", length: 1000, at: now + 86_400_000)
    #expect(counts.take(5, of: 5, at: now + 86_400_000).isAllowed)
    var later = SlidingCounts(counts.text, length: 1000, at: now)
    #expect(later.take(5, of: 5, at: now).isAllowed)
  }
}

private struct User: Codable, Equatable, Sendable {
  var name: String
  var visits = 0
}

@Suite struct SessionTests {
  @Test func `a session outlives the leader, and ends when it is not used`() async throws {
    let cluster = SimulatedCluster(seed: 5, clients: 0, durability: .quorum, storage: .always)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let sessions = Services(cluster.keyspace).sessions("web", of: User.self, lifetime: .seconds(30))
    let id = try await sessions.begin(User(name: "ada"))
    try cluster.crash(try #require(cluster.leader))
    for _ in 0..<5 {
      #expect(try await sessions.use(id) == User(name: "ada"))
      cluster.advance(by: .seconds(25))
    }
    #expect(try await sessions.use(id) != nil)
    cluster.advance(by: .seconds(35))
    #expect(try await sessions.use(id) == nil)
    #expect(try await !sessions.set(id, User(name: "eve")))
  }

  @Test func `changes of many requests at once are all kept`() async throws {
    let node = try started()
    defer { node.stop() }
    let sessions = Services(node.keyspace).sessions("web:\u{0}", of: User.self)
    let id = try await sessions.begin(User(name: "ada"))
    try await withThrowingTaskGroup(of: Void.self) { group in
      for _ in 0..<20 { group.addTask { try await sessions.update(id) { $0.visits += 1 } } }
      try await group.waitForAll()
    }
    #expect(try await sessions.use(id)?.visits == 20)
    #expect(try await sessions.end(id))
    #expect(try await !sessions.end(id))
    #expect(try await sessions.update(id) { $0.visits += 1 } == nil)
  }
}
