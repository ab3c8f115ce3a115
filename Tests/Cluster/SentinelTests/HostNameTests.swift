import TernWire
import Testing

@testable import TernSentinel

/// Whatever waits for a name continues as soon as the name has been looked up.
struct HostNameTests {
  /// One sentinel that knows the primary by its address. Names take 20 ms to resolve.
  private func world() -> SentinelWorld {
    var world = SentinelWorld(sentinels: 1, quorum: 1, extra: ["resolve-hostnames yes"])
    for n in 1...2 {
      world.nodes[SentinelWorld.redisHost(n)]?.announcedHost = "redis-\(n).example"
      world.addresses["redis-\(n).example"] = SentinelWorld.redisHost(n)
    }
    world.addresses["redis-0.example"] = SentinelWorld.redisHost(0)
    return world
  }

  @Test func `a replica that is listed by name takes over from a primary that dies right afterwards`() {
    var world = world()
    let isListed = world.run(limit: 1000) { $0.nodes["10.0.1.0"]?.received.contains(["INFO"]) == true }
    #expect(isListed)
    world.run(milliseconds: 100)
    world.kill("10.0.1.0")
    let isReplaced = world.run(limit: 5000) { $0.primary(0) != "10.0.1.0" }
    #expect(isReplaced)
  }

  @Test func `IS-MASTER-DOWN-BY-ADDR waits until the name in it is resolved`() {
    var world = world()
    #expect(world.run(limit: 1000) { $0.cores[0].groups[0].replicas.count == 2 })
    world.kill("10.0.1.0")
    for node in ["10.0.1.1", "10.0.1.2"] { world.kill(node) }
    #expect(world.run { $0.hasLogged(0, "+sdown master") })
    for (name, isDown) in [("redis-0.example", Int64(1)), ("nowhere.invalid", 0)] {
      let question = world.nextClient
      #expect(world.ask(0, "SENTINEL", "IS-MASTER-DOWN-BY-ADDR", name, "6379", "0", "*") == nil)
      #expect(world.run(limit: 1000) { $0.replies[question] != nil })
      #expect(world.replies[question]?.elements?.first == .integer(isDown))
    }
  }

  @Test func `a hello about a primary with a name takes effect once the name is resolved`() {
    var world = world()
    #expect(world.run(limit: 1000) { $0.cores[0].groups[0].replicas.count == 2 })
    world.nodes["10.0.1.1"]?.primary = nil
    world.addresses["leader.example"] = "10.0.1.1"
    let sentinel = String(repeating: "b", count: 40)
    world.ask(0, "PUBLISH", HelloMessage.channel, "10.0.0.9,26379,\(sentinel),5,mymaster,leader.example,6379,5")
    #expect(world.primary(0) == "10.0.1.0")
    // The same hello does not come again.
    #expect(world.run(limit: 1000) { $0.primary(0) == "10.0.1.1" })
  }

  @Test func `a name without an address is looked up again after a second`() {
    var names = ResolvedNames()
    func isAsked(_ now: Int64) -> Bool { names.mustAsk("redis-0", validity: 30_000, now: now) }
    #expect(isAsked(0))
    names.take("redis-0", ip: nil, now: 5000)
    #expect(isAsked(5500) == false)
    #expect(isAsked(6000))
    names.take("redis-0", ip: "10.0.0.1", now: 6001)
    #expect(isAsked(9000) == false)
  }
}
