import TernNode
import TernQuorum
import TernReplication
import TestSupport
import Testing

@testable import TernSimulation

/// A leader that is frozen, with the election timeout that the members derive by themselves. All times are virtual.
@Suite(.long) struct SilentLeaderTests {
  private func epoch(of node: SimulatedNode) throws -> UInt64 { try #require(node.core?.quorum?.machine?.epoch) }

  /// Freezes the leader for that long, and returns whether the cluster has had an election.
  private func freezeLeader(in world: World, for duration: Int64) throws -> Bool {
    let leader = try world.settle().leader
    let before = try epoch(of: leader)
    world.putToSleep(leader.host)
    world.run(for: duration)
    world.wake(leader.host)
    world.run(for: 2000)
    return try epoch(of: world.settle().leader) != before
  }

  private func timeoutLine(of node: SimulatedNode) -> String? {
    node.core?.status.diagnosis.first { $0.hasPrefix("Election timeout") }
  }

  @Test(arguments: testSeeds(1...4))
  func `a frozen leader is replaced within a virtual second, and follows when it wakes`(seed: UInt64) throws {
    let world: World = .discovering(3, seed: seed)
    for _ in 0..<4 {
      let (old, others) = try world.settle()
      let client = Terminal(world, to: others[0])
      world.putToSleep(old.host)
      let frozenAt = world.now
      #expect(client("SET k v").hasPrefix("-UNCERTAIN"))
      #expect(client("SET k v") == "OK" && world.now - frozenAt < 1000)
      world.run(for: 2000)
      let successorsEpoch = try epoch(of: others[0])
      world.wake(old.host)
      world.run(for: 1000)
      #expect(try epoch(of: world.settle().leader) == successorsEpoch)
    }
    #expect(world.ledger.violations == [])
  }

  @Test func `a needless election raises the timeout`() throws {
    let world: World = .discovering(3)
    let hasElected = try (0..<3).map { _ in try freezeLeader(in: world, for: 1000) }
    #expect(hasElected == [true, false, false])
    let leader = try world.settle().leader
    #expect(timeoutLine(of: leader)?.contains(" 600 ms, derived") == false)
  }

  @Test func `the rare heartbeats of a long lease cause no election`() throws {
    let world = World(seed: 1)
    world.addMachines(DiscoverySetup())
    for node in world.nodes.prefix(3) {
      node.configuration.ternLease = 2400
      world.restart(node.host)
    }
    let before = try epoch(of: world.settle().leader)
    world.run(for: 5000)
    #expect(try epoch(of: world.settle().leader) == before)
  }

  @Test func `a given timeout stays as it is`() throws {
    let world: World = .discovering(3)
    try world.settle()
    for node in world.nodes where node.isUp { Terminal(world, to: node)("CONFIG SET tern-election-timeout 500") }
    let hasElected = try (0..<3).map { _ in try freezeLeader(in: world, for: 900) }
    #expect(hasElected == [true, true, true])
    #expect(timeoutLine(of: world.nodes[0])?.contains(" 500 ms, as configured") == true)
  }
}
