import Tern
import TernServices
import TernTesting
import Testing

/// A follower whose own data lack a write that has returned on the leader.
@Suite(.timeLimit(.minutes(5))) struct CutOffInstanceTests {
  private let cluster = SimulatedCluster(seed: 1, instances: 3)
  private let followerName: String
  private let leader: Services, follower: Services

  init() throws {
    let services = cluster.instances.map { Services($0.keyspace) }
    let leading = try #require(cluster.instances.firstIndex { $0.isLeader })
    let following = (leading + 1) % 3
    followerName = cluster.instances[following].name
    leader = services[leading]
    follower = services[following]
  }

  private func prices(_ services: Services) -> Cache<Int> {
    services.cache("prices", of: Int.self, lifetime: .seconds(3600))
  }

  @Test(arguments: [true, false]) func `its cache does not return an invalidated value`(usesTag: Bool) async throws {
    try #require(try await prices(follower).value(for: "pen", tags: ["shop"]) { 10 } == 10)
    try cluster.isolate(followerName)
    if usesTag { try await prices(leader).invalidate(tag: "shop") } else { try await prices(leader).remove("pen") }
    let error = await #expect(throws: TernError.self) {
      try await prices(follower).value(for: "pen", tags: ["shop"]) { 99 }
    }
    #expect(error?.code == .stale)
    cluster.heal()
    try #require(cluster.run(for: .seconds(30), untilSettled: true))
    #expect(try await prices(follower).value(for: "pen", tags: ["shop"]) { 99 } == 99)
  }

  @Test func `its cache waits for an invalidation that arrives late`() async throws {
    try #require(try await prices(follower).value(for: "pen", tags: ["shop"]) { 10 } == 10)
    try cluster.setLag(.milliseconds(100), of: followerName)
    try await prices(leader).invalidate(tag: "shop")
    #expect(try await prices(follower).value(for: "pen", tags: ["shop"]) { 99 } == 99)
  }

  @Test func `it does not accept a session that has ended`() async throws {
    let id = try await follower.sessions("web", of: Int.self).begin(7)
    try #require(try await follower.sessions("web", of: Int.self).use(id) == 7)
    try cluster.isolate(followerName)
    try #require(try await leader.sessions("web", of: Int.self).end(id))
    await #expect(throws: TernError.self) { try await follower.sessions("web", of: Int.self).use(id) }
  }
}
