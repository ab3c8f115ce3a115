import Tern
import TernServices
import Testing
import VirtualClock

@Suite struct CacheInvalidationTests {
  enum Change: CaseIterable { case none, tag, removal }

  private let clock = VirtualClock()

  @Test(arguments: Change.allCases, [false, true])
  func `a request shares a running computation only if nothing has invalidated it`(change: Change, fails: Bool)
    async throws
  {
    let node = try clock.startNode()
    defer { node.stop() }
    let cache = Services(node.keyspace).cache("c", of: Int.self, lifetime: .seconds(60))
    let runs = Shared(0)
    @Sendable func request() async -> Int? {
      try? await cache.value(for: "k", tags: ["t"]) {
        runs.change { $0 += 1 }
        let run = runs.value
        try await clock.sleep(for: .seconds(1))
        if fails, run == 1 { throw PermanentFailure("not found") }
        return run
      }
    }
    async let first = request()
    try await clock.wait(for: "the computation") { runs.value == 1 }
    if change == .tag { try await cache.invalidate(tag: "t") }
    if change == .removal { try await cache.remove("k") }
    async let second = request()
    async let third = request()
    let results = await [first, second, third]
    let old = fails ? nil : 1
    #expect(results == (change == .none ? [old, old, old] : [old, 2, 2]))
    #expect(runs.value == (change == .none ? 1 : 2))
  }

  @Test func `an invalidation outlives the values of an instance with a longer lifetime`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    _ = try await Services(node.keyspace).cache("c", of: Int.self, lifetime: .seconds(3600)).value(
      for: "k", tags: ["t"]
    ) { 1 }
    let cache = Services(node.keyspace).cache("c", of: Int.self, lifetime: .seconds(1))
    try await cache.invalidate(tag: "t")
    clock.moveWallClock(by: .seconds(600))
    #expect(try await cache.value(for: "k", tags: ["t"]) { 2 } == 2)
  }

  @Test func `a computation that outlasts its invalidation is not stored`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let cache = Services(node.keyspace).cache("c", of: Int.self, lifetime: .seconds(60))
    let first = try await cache.value(for: "k", tags: ["t"]) {
      try await cache.invalidate(tag: "t")
      clock.moveWallClock(by: .seconds(720))
      return 1
    }
    #expect(first == 1)
    #expect(try await cache.value(for: "k", tags: ["t"]) { 2 } == 2)
  }

  @Test func `an invalidation is not evicted`() async throws {
    let node = try clock.startNode(Node.Configuration(text: "maxmemory 4mb\nmaxmemory-policy volatile-ttl"))
    defer { node.stop() }
    try await Services(node.keyspace).cache("c", of: Int.self, lifetime: .seconds(60)).invalidate(tag: "t")
    for number in 0..<100 {
      try node.standalone().set("filler:\(number)", String(repeating: "x", count: 100_000), expiresIn: .seconds(3600))
    }
    #expect(try await node.keyspace.read { $0.count < 100 && $0.exists("{tern:cache}:tag:c:t") })
  }
}
