import TernWire
import Testing

@testable import TernSentinel

struct CoordinatedFailoverTests {
  private func settled(seed: UInt64 = 1) -> SentinelWorld {
    var world = SentinelWorld(seed: seed)
    #expect(world.run(limit: 30_000) { $0.isSettled })
    return world
  }

  @Test func `the primary hands over itself, and all sentinels know at once`() {
    var world = settled()
    world.nodes["10.0.1.2"]?.offset = 200
    let start = world.now
    #expect(world.ask(0, "SENTINEL", "FAILOVER", "mymaster", "COORDINATED") == SentinelCore.ok)
    #expect(
      world.run(limit: 5000) { w in (0..<3).allSatisfy { w.cores[$0].groups[0].currentAddress.ip == "10.0.1.2" } })
    #expect(world.now - start < 100)
    #expect(
      world.nodes["10.0.1.0"]?.received.contains(["FAILOVER", "TO", "10.0.1.2", "6379", "TIMEOUT", "80"]) == true)
    #expect(world.nodes["10.0.1.2"]?.received.contains(["SLAVEOF", "NO", "ONE"]) == false)
    #expect(world.run(limit: 15_000) { $0.nodes["10.0.1.1"]?.primary == "10.0.1.2" && $0.isSettled })
    #expect(world.nodes["10.0.1.0"]?.primary == "10.0.1.2")
    #expect(
      (0..<3).allSatisfy { n in
        world.published[n].filter { $0 == "+switch-master mymaster 10.0.1.0 6379 10.0.1.2 6379" }.count == 1
      })
    #expect((0..<3).allSatisfy { !world.hasLogged($0, "+sdown") })
  }

  @Test(arguments: [false, true]) func `a plain failover is a handover, unless the primary refuses`(refuses: Bool) {
    var world: SentinelWorld = settled()
    if refuses { world.nodes["10.0.1.0"]?.handoverRefusal = "ERR unknown command 'FAILOVER'" }
    #expect(world.ask(0, "SENTINEL", "FAILOVER", "mymaster") == SentinelCore.ok)
    #expect(
      world.run(limit: 10_000) { w in (0..<3).allSatisfy { w.cores[$0].groups[0].currentAddress.ip == "10.0.1.1" } })
    #expect(world.nodes["10.0.1.0"]?.received.contains { $0[0] == "FAILOVER" } == true)
    #expect(world.nodes["10.0.1.1"]?.received.contains(["SLAVEOF", "NO", "ONE"]) == refuses)
  }

  @Test func `a primary that refuses stays primary, and the reason is logged`() {
    var world = settled()
    world.nodes["10.0.1.0"]?.handoverRefusal = "ERR unknown command 'FAILOVER'"
    #expect(world.ask(0, "SENTINEL", "FAILOVER", "mymaster", "coordinated") == SentinelCore.ok)
    #expect(
      world.run(limit: 2000) { $0.hasLogged(0, "the master answers FAILOVER with: ERR unknown command 'FAILOVER'") })
    #expect(world.cores[0].groups[0].failover == nil)
    world.run(milliseconds: 20_000)
    #expect((0..<3).allSatisfy { world.primary($0) == "10.0.1.0" })
  }

  /// A redis-server gets the offsets of its replicas only once a second.
  @Test(arguments: [(true, 80, 5), (false, 2500, 1)])
  func `a primary that gave up a handover accepts writes, and is asked again a few times`(
    isTern: Bool, pause: Int, attempts: Int
  ) {
    var world = settled()
    world.nodes["10.0.1.0"]?.givesUpHandover = true
    world.nodes["10.0.1.0"]?.isTern = isTern
    world.run(milliseconds: 11_000)
    _ = world.ask(0, "SENTINEL", "FAILOVER", "mymaster", "COORDINATED")
    #expect(world.run(limit: 5000) { $0.hasLogged(0, "aborted: the replica did not catch up in time") })
    let orders = world.nodes["10.0.1.0"]?.received.filter { $0[0] == "FAILOVER" }
    #expect(orders == Array(repeating: ["FAILOVER", "TO", "10.0.1.1", "6379", "TIMEOUT", "\(pause)"], count: attempts))
    #expect(world.cores[0].groups[0].failover == nil)
  }

  @Test func `a later attempt succeeds, and the last one before a primary shuts down may take longer`() {
    var world = settled()
    world.nodes["10.0.1.0"]?.givesUpHandover = true
    world.resign("10.0.1.0")
    #expect(world.run(limit: 5000) { $0.nodes["10.0.1.0"]?.received.contains { $0.last == "500" } == true })
    #expect(world.run(limit: 5000) { w in w.cores.allSatisfy { $0.groups[0].failover == nil } })
    world.resign("10.0.1.0")
    #expect(
      world.run(limit: 5000) { w in w.cores.contains { $0.groups[0].failover?.phase.handover?.nextOrderAt != nil } })
    world.nodes["10.0.1.0"]?.givesUpHandover = false
    #expect(world.run(limit: 1000) { w in w.cores.allSatisfy { $0.groups[0].currentAddress.ip != "10.0.1.0" } })
  }

  @Test func `a handover ends as soon as the replica is known to be down`() {
    var world = settled()
    world.nodes["10.0.1.0"]?.isHandoverStuck = true
    _ = world.ask(0, "SENTINEL", "FAILOVER", "mymaster", "COORDINATED")
    #expect(world.run(limit: 100) { $0.nodes["10.0.1.0"]?.received.contains { $0[0] == "FAILOVER" } == true })
    world.kill("10.0.1.1")
    #expect(world.run(limit: 1500) { $0.nodes["10.0.1.0"]?.received.contains(["FAILOVER", "ABORT"]) == true })
    #expect(world.hasLogged(0, "aborted: the selected replica is down"))
  }

  @Test func `a primary that dies during a handover is replaced as soon as any other`() {
    var world = settled()
    world.nodes["10.0.1.0"]?.isHandoverStuck = true
    world.resign("10.0.1.0")
    #expect(world.run(limit: 500) { $0.nodes["10.0.1.0"]?.received.contains { $0[0] == "FAILOVER" } == true })
    world.kill("10.0.1.0")
    // Not after failover-timeout (6 s), nor after twice that.
    #expect(
      world.run(limit: 5000) { w in (0..<3).allSatisfy { w.cores[$0].groups[0].currentAddress.ip != "10.0.1.0" } })
    #expect((0..<3).contains { world.hasLogged($0, "aborted: the master is down") })
  }

  @Test func `a handover whose order may be lost is checked, and ordered again`() {
    var world = settled()
    world.nodes["10.0.1.0"]?.givesUpHandover = true
    _ = world.ask(0, "SENTINEL", "FAILOVER", "mymaster", "COORDINATED")
    #expect(world.run(limit: 100) { $0.cores[0].groups[0].failoverState == "wait_handover" })
    world.cores[0].withGroup { $0.closeConnections(to: .primary, &$1) }
    world.perform(0)
    #expect(world.cores[0].groups[0].failoverState == "wait_handover")
    world.nodes["10.0.1.0"]?.givesUpHandover = false
    #expect(world.run(limit: 3000) { $0.cores[0].groups[0].currentAddress.ip != "10.0.1.0" })
  }

  @Test func `the operator decides how long writes may wait`() {
    var world = settled()
    func ask(_ world: inout SentinelWorld, _ timeout: String) -> String? {
      world.ask(0, "SENTINEL", "FAILOVER", "mymaster", "COORDINATED", "TIMEOUT", timeout)?.text
    }
    #expect(ask(&world, "0") == "ERR timeout is not a positive integer")
    #expect(ask(&world, "soon") == "ERR timeout is not a positive integer")
    #expect(ask(&world, "300") == "OK")
    #expect(
      world.run(limit: 100) {
        $0.nodes["10.0.1.0"]?.received.contains { $0[0] == "FAILOVER" && $0.last == "300" } == true
      })
  }

  @Test func `a coordinated failover needs a primary that is up, and wrong options get Redis's errors`() {
    var world = settled()
    world.kill("10.0.1.0")
    world.run(milliseconds: 5)
    #expect(
      world.ask(0, "SENTINEL", "FAILOVER", "mymaster", "COORDINATED")?.text
        == "NOGOODMASTER No coordinated failover: the master is disconnected")
    #expect(
      world.ask(0, "SENTINEL", "FAILOVER", "mymaster", "NOW")?.text
        == "ERR wrong number of arguments for 'sentinel|failover' command")
  }

  @Test(arguments: 1...10)
  func `a primary that is shutting down is replaced by one elected sentinel`(seed: UInt64) {
    var world = settled(seed: seed)
    let start = world.now
    world.resign("10.0.1.0")
    #expect(
      world.run(limit: 2000) { w in (0..<3).allSatisfy { w.cores[$0].groups[0].currentAddress.ip != "10.0.1.0" } })
    #expect(world.now - start < 200)
    #expect(world.nodes["10.0.1.0"]?.received.filter { $0[0] == "FAILOVER" }.count == 1)
    #expect(world.run(limit: 15_000) { $0.isSettled })
    // The next one soon afterwards: it need not wait for failover-timeout.
    let next = world.primary(0)
    world.resign(next)
    #expect(world.run(limit: 2000) { w in (0..<3).allSatisfy { w.cores[$0].groups[0].currentAddress.ip != next } })
  }

  @Test func `a primary that reports its successor is believed at once, if that is a known replica`() {
    var world = settled()
    func address(_ world: inout SentinelWorld) -> String? {
      world.ask(2, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster")?.elements?.first?.text
    }
    let (id, other) = (world.nodes["10.0.1.0"]?.runID ?? "", world.nodes["10.0.1.1"]?.runID ?? "")
    world.tell(of: "10.0.1.0", "tern-successor,\(id),10.0.1.9,6379")
    world.tell(of: "10.0.1.0", "tern-successor,\(id),10.0.1.2,x")
    world.tell(of: "10.0.1.0", "tern-successor,\(other),10.0.1.2,6379")
    world.tell(of: "10.0.1.1", "tern-successor,\(other),10.0.1.2,6379")
    world.run(milliseconds: 5)
    #expect(address(&world) == "10.0.1.0")
    world.tell(of: "10.0.1.0", "tern-successor,\(id),10.0.1.2,6379")
    world.run(milliseconds: 5)
    #expect(address(&world) == "10.0.1.2")
    // Nothing came of it.
    world.run(milliseconds: 3000)
    #expect(address(&world) == "10.0.1.0")
  }

  @Test func `only the primary itself can ask to be replaced`() {
    var world = settled()
    world.resign("10.0.1.1")
    world.run(milliseconds: 3000)
    #expect(world.cores.allSatisfy { $0.context.currentEpoch == 0 })
  }

  @Test func `two sentinels that split the votes try again soon`() {
    var (core, now) = FailoverStateTests.settledCore(sentinels: 3)
    core.context.links[core.groups[0].primary.link]?.activePing = now - 5000
    core.groups[0].primary.down.isDown = true
    core.groups[0].objectiveDown.isDown = true
    for s in core.groups[0].sentinels.indices {
      core.groups[0].sentinels[s].opinion.saysPrimaryIsDown = true
      core.groups[0].sentinels[s].opinion.lastReply = now
      core.groups[0].sentinels[s].opinion.votedLeader = core.groups[0].sentinels[s].runID
      core.groups[0].sentinels[s].opinion.votedLeaderEpoch = 5
    }
    core.context.currentEpoch = 5
    core.groups[0].election.leader = core.context.settings.myID
    core.groups[0].election.leaderEpoch = 5
    core.groups[0].failover = Failover(epoch: 5, mode: .automatic, now: now)
    core.groups[0].election.latestAttempt = now
    core.groups[0].touch()
    core.tick(now: now)
    #expect(core.groups[0].failover == nil)
    #expect(core.groups[0].retryDelay - (now - (core.groups[0].election.latestAttempt ?? 0)) <= 1500)
  }
}
