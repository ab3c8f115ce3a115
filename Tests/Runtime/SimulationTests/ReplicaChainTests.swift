import SimulationTrials
import TernNode
import TernReplication
import TestSupport
import Testing

@testable import TernSimulation

/// A few seeds. `tern-simulate --replication` runs thousands.
@Suite(.long) struct ReplicaChainTests {
  @Test(arguments: 0..<12 as Range<UInt64>)
  func `cuts, stalls, partitions, rewrites and role changes end in equal data`(_ seed: UInt64) {
    #expect(ReplicationTrial.chains(seed) == nil)
  }

  private func pair(_ adjust: (inout Configuration) -> Void) throws -> (chain: ReplicaChain, primary: NodeCore) {
    let chain = ReplicaChain(seed: 1, nodes: 2, adjust: adjust)
    chain.write(for: 1_000)
    return (chain, try #require(chain.primary?.core))
  }

  @Test func `a backlog that reaches back far enough makes every reconnect a partial one`() throws {
    let (chain, primary) = try pair { $0.replBacklogSize = 16 << 20 }
    chain.world.faults.cutShare = 0.03
    chain.write(for: 40_000)
    #expect(chain.settle() == nil)
    #expect(primary.downstream.fullSyncs == 1 && primary.downstream.partialSyncsAccepted > 20)
  }

  @Test(arguments: [true, false])
  func `a replica that was away for long needs a full sync only without the log on disk`(hasFiles: Bool)
    throws
  {
    let (chain, primary) = try pair { $0.appendonly = hasFiles }
    for _ in 0..<3 {
      chain.world.partition([0], from: [1])
      chain.write(for: 25_000)
      #expect(chain.settle() == nil)
    }
    #expect(primary.downstream.fullSyncs == (hasFiles ? 1 : 4))
    #expect(primary.downstream.partialSyncsFromDisk == (hasFiles ? 3 : 0))
  }

  @Test func `a replica with other data is noticed`() throws {
    let (chain, _) = try pair { $0.replicaReadOnly = false }
    chain.world.nodes[1].take(["SET", "own", "1"])
    #expect(chain.settle()?.contains("differ") == true)
  }
}
