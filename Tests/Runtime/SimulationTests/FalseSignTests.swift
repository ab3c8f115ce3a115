import TernNode
import TernReplication
import TestSupport
import Testing

@testable import TernSimulation

/// Sentinels replace a leader at once if it looks dead, and after `down-after` if it does not.
@Suite(.long) struct FalseSignTests {
  private static let downAfter: Int64 = 5_000

  private func settled(seed: UInt64) throws -> (world: World, leader: SimulatedNode) {
    let world = World(seed: seed)
    var setup = QuorumSetup()
    setup.lease = 200
    setup.downAfter = 5_000
    world.startQuorumCluster(setup)
    var workload = Workload()
    workload.readShare = 0.5
    workload.readers = 1
    world.startWorkload(clients: 3, workload)
    try #require(world.run(for: 60_000) { $0.isWhole })
    world.run(for: 15_000)
    return (world, try #require(world.settledPrimary))
  }

  /// The virtual milliseconds until another node leads.
  private func replacement(of leader: SimulatedNode, in world: World) throws -> Int64 {
    let start: Int64 = world.now
    try #require(
      world.run(for: 60_000) { $0.nodes.contains { $0 !== leader && $0.core?.quorum?.machine?.isLeading == true } })
    return world.now - start
  }

  private func expectWhole(_ world: World) {
    world.endFaults()
    #expect(world.run(for: 120_000) { $0.isWhole })
    #expect(world.ledger.violations == [])
    #expect(world.history.violations() == [])
  }

  @Test(arguments: 1...3 as ClosedRange<UInt64>)
  func `a live leader that looks dead is replaced at once, and its clients read nothing stale`(seed: UInt64) throws {
    let (world, leader) = try settled(seed: seed)
    world.faults.healDelay = 3_000...3_000
    world.faults.halfOpenLength = 3_000...3_000
    world.rejectPeers(of: leader.host)
    #expect(try replacement(of: leader, in: world) < Self.downAfter / 2)
    #expect(leader.isUp)
    world.run(for: 1_000)
    expectWhole(world)
  }

  @Test(arguments: [false, true]) func `a dead leader that does not look dead is replaced after down-after`(
    isSilent: Bool
  ) throws {
    let (world, leader) = try settled(seed: 1)
    world.faults.proxyShare = 1
    world.faults.silentEndShare = isSilent ? 1 : 0
    world.faults.halfOpenLength = 20_000...20_000
    world.crash(leader.host)
    #expect(try replacement(of: leader, in: world) >= Self.downAfter)
    #expect(world.injected[isSilent ? .halfOpen : .proxy, default: 0] > 0)
    expectWhole(world)
  }

  @Test(arguments: [20, 150, 400, 900] as [Int64])
  func `a leader that a supervisor restarts at once causes one election`(delay: Int64) throws {
    let (world, leader) = try settled(seed: 2)
    let leaderships: Int = world.ledger.leaders.count
    world.crash(leader.host)
    world.run(for: delay)
    world.restart(leader.host)
    world.run(for: 30_000)
    expectWhole(world)
    #expect(world.ledger.leaders.count == leaderships + 1)
  }
}
