import TernNode
import TernReplication
import TestSupport
import Testing

@testable import TernSimulation

/// Without a quorum, sentinels decide.
@Suite(.long) struct ReturningPrimaryTests {
  @Test func `an old primary that returns is made a replica within two seconds`() {
    let world: World = World(seed: 1)
    world.startCluster(clients: 0)
    #expect(world.run(for: 30_000) { $0.settledPrimary != nil })
    world.crash(0)
    #expect(world.run(for: 30_000) { $0.settledPrimary != nil })
    world.run(for: 3000)
    world.restart(0)
    #expect(world.nodes[0].core?.isReplica == false)
    #expect(world.run(for: 2000) { $0.nodes[0].core?.isReplica == true })
  }
}

/// A majority that can talk takes writes again within a bound, in virtual time and with the default timeouts.
@Suite(.long) struct ProgressTests {
  private let world: World = .discovering(3)
  private let leader: SimulatedNode
  private let followers: [SimulatedNode]

  init() throws { (leader, followers) = try world.settle() }

  /// Milliseconds until a client of this node gets a write through.
  private func pause(at node: SimulatedNode, after fault: () -> Void) -> Int64 {
    let terminal: Terminal = Terminal(world, to: node)
    fault()
    let start: Int64 = world.now
    while terminal("SET k v") != "OK", world.now - start < 30_000 { world.run(for: 5) }
    return world.now - start
  }

  @Test func `the leader crashes`() { #expect(pause(at: followers[0]) { world.crash(leader.host) } <= 300) }

  @Test func `the leader is suspended`() { #expect(pause(at: followers[0]) { world.putToSleep(leader.host) } <= 2000) }

  @Test func `the leader cannot reach its followers`() {
    #expect(pause(at: followers[0]) { world.cut(from: [leader.host], to: followers.map(\.host)) } <= 2000)
  }

  @Test func `the followers hear the leader, but cannot reach it`() {
    #expect(pause(at: followers[0]) { world.cut(from: followers.map(\.host), to: [leader.host]) } <= 2000)
  }

  @Test func `the leader's disk is full`() { #expect(pause(at: followers[0]) { leader.fillDisk(true) } <= 2000) }

  @Test(arguments: [0, 1])
  func `a follower's disk needs seconds, and the leader crashes`(slow: Int) {
    (world.faults.slowDiskLatency, followers[slow].slowUntil) = (1500...1500, .max)
    // It stores a promise, and syncs the log twice.
    #expect(pause(at: followers[0]) { world.crash(leader.host) } <= 2000 + 3 * 1500)
    #expect(world.ledger.leaders.count == 2)
  }

  @Test func `a follower was suspended, and then the leader crashes`() {
    world.putToSleep(followers[1].host)
    world.run(for: 2500)
    world.wake(followers[1].host)
    world.run(for: 100)
    #expect(pause(at: followers[0]) { world.crash(leader.host) } <= 300)
  }

  @Test func `a follower's connections stay silent after a partition, and the other follower stops`() {
    world.partition([followers[0].host], from: [leader.host, followers[1].host])
    world.run(for: 28_000)
    #expect(followers[0].core?.upstream.isConnected == false)
    world.healSlowly()
    #expect(pause(at: leader) { world.crash(followers[1].host) } <= 2000)
  }

  @Test func `discovery fails during a failover`() {
    world.discovery = { _ in nil }
    world.run(for: 20_000)
    #expect(pause(at: followers[0]) { world.crash(leader.host) } <= 300)
  }

  @Test func `pauses of the whole machine, slow disks and a follower that is cut off cause no failover`() {
    for _ in 0..<5 {
      for node in world.nodes { world.putToSleep(node.host) }
      world.run(for: 4000)
      for node in followers { world.wake(node.host) }
      world.run(for: 500)
      world.wakeAll()
      world.run(for: 300)
    }
    world.faults.slowDiskLatency = 2500...3000
    for node in world.nodes { node.slowUntil = world.now + 10_000 }
    world.run(for: 16_000)
    world.partition([followers[0].host], from: [leader.host])
    world.run(for: 10_000)
    world.heal()
    world.run(for: 3000)
    #expect(world.ledger.leaders.count == 1 && world.workingLeader === leader)
  }
}
