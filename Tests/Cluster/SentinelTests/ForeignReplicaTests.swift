import TernWire
import Testing

@testable import TernSentinel

/// A known replica may follow another group's primary by now.
struct ForeignReplicaTests {
  private static let ours = String(repeating: "1", count: 40)
  private static let theirs = String(repeating: "2", count: 40)

  /// One sentinel, a primary and one replica with its data.
  private func world() -> SentinelWorld {
    var world = SentinelWorld(sentinels: 1, replicas: 1, quorum: 1)
    for host in world.nodes.keys { world.nodes[host]?.replicationID = Self.ours }
    #expect(world.run(limit: 30_000) { $0.isSettled })
    return world
  }

  @Test func `a replica that moved to another group is not promoted`() {
    var world = world()
    world.nodes["10.0.9.9"] = FakeRedis(
      host: "10.0.9.9", runID: String(repeating: "9", count: 40), replicationID: Self.theirs)
    world.nodes["10.0.1.1"]?.primary = "10.0.9.9"
    world.nodes["10.0.1.1"]?.replicationID = Self.theirs
    world.kill("10.0.1.0")
    #expect(world.run { $0.hasLogged(0, "10.0.1.1:6379 follows 10.0.9.9:6379, which is not of this group") })
    #expect(world.nodes["10.0.1.1"]?.primary == "10.0.9.9")
    #expect(world.primary(0) == "10.0.1.0")
  }

  @Test func `a replica that knows the primary by another address is promoted`() {
    var world = world()
    world.nodes["10.0.1.1"]?.primary = "192.168.0.1"
    world.kill("10.0.1.0")
    #expect(world.run { $0.primary(0) == "10.0.1.1" })
  }
}
