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

  @Test func `a hello about one group cannot move the sentinels of a group with another password`() throws {
    var world = SentinelWorld(extra: ["auth-pass mymaster canary", "monitor cache 10.0.1.9 6379 2"])
    world.run(milliseconds: 12_000)
    let peer = try #require(world.cores[0].groups[0].sentinels.first)
    for host in [peer.address.ip, "10.0.9.9"] {
      _ = world.ask(0, "PUBLISH", HelloMessage.channel, "\(host),26379,\(peer.name),0,cache,10.0.1.9,6379,0")
    }
    let groups = world.cores[0].groups
    let moved = try #require(groups[1].sentinels.first { $0.name == peer.name })
    #expect(moved.address.ip == "10.0.9.9")
    #expect(groups[0].sentinels.first { $0.name == peer.name }?.address.ip == peer.address.ip)
    #expect(moved.link != peer.link)
  }

  @Test func `a hello through a node on the same machine has the address that other machines see`() throws {
    var core = world.cores[0]
    let link = core.groups[0].primary.link
    core.context.links[link]?.commands?.localHost = "127.0.0.1"
    let connection = try #require(core.context.links[link]?.commands)
    #expect(core.context.links.announcedHost(for: connection, group: "mymaster") == SentinelWorld.sentinelHost(0))
  }

  @Test mutating func `a sentinel that was paused says so`() {
    world.cores[0].tick(now: world.now + 3000)
    let diagnosis = world.cores[0].groups[0].guardian.diagnosis(world.cores[0].context)
    #expect(diagnosis.reason.contains("TILT"))
  }

  @Test mutating func `a known node that reports the role becomes the primary at once`() {
    world.nodes[SentinelWorld.redisHost(1)]?.primary = nil
    announce(primary: SentinelWorld.redisHost(1))
    #expect(world.primary(0) == SentinelWorld.redisHost(1))
  }
}
