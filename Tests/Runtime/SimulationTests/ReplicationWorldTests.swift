import SimulationTrials
import TernEngine
import TernNode
import TernReplication
import TestSupport
import Testing

@testable import TernSimulation

/// Whole nodes in virtual time: nodes at the same offset of the same history always have the same data.
@Suite(.long) struct ReplicationWorldTests {
  private func describe(_ world: World) -> Comment {
    "seed \(world.seed): \(world.divergences())\n\(world.transcript.suffix(60).joined(separator: "\n"))"
  }

  @Test(arguments: 0..<4 as Range<UInt64>)
  func `equal id and offset mean equal data through crashes, partitions and failovers`(seed: UInt64) {
    let problem = ReplicationTrial.nodes(seed)
    #expect(problem == nil)
  }

  @Test func `a calm cluster needs one full sync for each replica, and each is a first contact`() {
    let world = World(seed: 3)
    world.startCluster(nodes: 4, clients: 1)
    #expect(world.run(for: 20_000) { $0.settledPrimary != nil }, describe(world))
    world.run(for: 5_000)
    #expect(world.nodes[0].core?.downstream.fullSyncReasons == [.firstContact: 3], describe(world))
    // A broken link must not cause another one.
    world.partition([0], from: [1])
    world.run(for: 15_000)
    world.heal()
    world.run(for: 30_000)
    let all = world.nodes.reduce(0) { $0 + ($1.core?.downstream.fullSyncs ?? 0) }
    #expect(all == 3, describe(world))
  }
}
