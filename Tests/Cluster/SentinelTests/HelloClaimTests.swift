import TernWire
import Testing

@testable import TernSentinel

/// Hello messages on a node's channel, where any client of that node may have published them.
@Suite struct HelloClaimTests {
  private var world = SentinelWorld()

  init() { world.run(milliseconds: 12_000) }

  private mutating func announce(primary host: String) {
    let sender = "10.0.0.9,26379,\(String(repeating: "e", count: 40))"
    world.tell(of: SentinelWorld.redisHost(0), "\(sender),9,mymaster,\(host),6379,9")
    world.run(milliseconds: 500)
  }

  @Test(arguments: ["10.0.9.9", SentinelWorld.redisHost(1)])
  mutating func `a stranger's address, or a replica that is still one, does not become the primary`(host: String) {
    announce(primary: host)
    #expect(world.primary(0) == SentinelWorld.redisHost(0))
    #expect(world.cores[0].groups[0].replicas.allSatisfy { $0.address.ip != "10.0.9.9" })
  }

  @Test mutating func `a known node that reports the role becomes the primary at once`() {
    world.nodes[SentinelWorld.redisHost(1)]?.primary = nil
    announce(primary: SentinelWorld.redisHost(1))
    #expect(world.primary(0) == SentinelWorld.redisHost(1))
  }
}
