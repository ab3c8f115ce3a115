import TernEngine
package import TernNode
import TernReplication
package import TernSimulation

/// Nodes without sentinels, which an operator arranges in chains. Their logs are far longer than their backlogs.
package final class ReplicaChain {
  package let world: World
  package private(set) var primary: SimulatedNode?
  private var random: SplitMix64
  private var writes: Int = 0

  package init(seed: UInt64, nodes: Int, adjust: (inout Configuration) -> Void) {
    world = World(seed: seed)
    random = SplitMix64(seed: seed)
    world.servesReplicasFromDisk = true
    world.onStart = { $0.serveLaggingReplicasFromDisk() }
    world.startCluster(nodes: nodes, sentinels: 0, clients: 0) {
      $0.replBacklogSize = 16 << 10
      adjust(&$0)
    }
    primary = world.nodes.first
  }

  /// Promotes a random node. Each other one follows a node that precedes it in a random order.
  package func rearrange() {
    world.wakeAll()
    let order: [SimulatedNode] = world.nodes.shuffled(using: &random)
    primary = order.first
    primary?.take(["REPLICAOF", "NO", "ONE"])
    for (place, node) in order.enumerated().dropFirst() {
      let source: SimulatedNode = order[Int.random(in: 0..<place, using: &random)]
      node.take(["REPLICAOF", source.address, "\(source.port)"])
    }
  }

  /// Writes about 100 KB a second. Each write also changes a counter, so that a lost or repeated one shows in the data.
  package func write(for milliseconds: Int64) {
    for _ in 0..<milliseconds / 20 {
      if let primary, !world.isAsleep(primary.host) {
        writes += 1
        let padding = String(repeating: "x", count: Int.random(in: 0...4_000, using: &random))
        _ = primary.ask(
          RESPCommand.encode("HINCRBY", "counts", "\(writes % 7)", "1") + RESPCommand.encode("SET", "k", padding),
          replies: 0)
      }
      world.run(for: 20)
    }
  }

  /// A replica drops its data for a full sync, and is promoted before that is complete. The others then follow it.
  /// Returns a violation.
  func promoteWithoutData() -> String? {
    guard let source: SimulatedNode = primary, let node: SimulatedNode = world.nodes.first(where: { $0 !== source }),
      let core: NodeCore = node.core
    else { return nil }
    (world.faults.latency, world.faults.fragmentShare) = (1...30, 1)
    // A sync that arrives all at once cannot be interrupted.
    for _ in 0..<3 where !core.isReceivingSync {
      for order in [
        ["REPLICAOF", "NO", "ONE"], ["SET", "own", "1"], ["REPLICAOF", source.address, "\(source.port)"],
      ] { node.take(order) }
      for _ in 0..<10_000 where !core.isReceivingSync { world.run(for: 1) }
    }
    core.memoryLeft(0, of: 1 << 40, now: core.now)
    core.becomePrimary(requestedBy: "the operator")
    primary = node
    for other in world.nodes where other !== node { other.take(["REPLICAOF", node.address, "\(node.port)"]) }
    write(for: 100)
    return settle()
  }

  /// Ends all faults, and waits until every node has the primary's history and data. Returns a violation.
  package func settle() -> String? {
    world.faults = .calm
    world.heal()
    world.wakeAll()
    func straggler() -> SimulatedNode? {
      world.nodes.first { node in
        guard let own = node.core, let source = primary?.core else { return true }
        return own.history.replid != source.history.replid || own.engine.log.endOffset != source.engine.log.endOffset
      }
    }
    _ = world.run(for: 120_000) { _ in straggler() == nil }
    return straggler().map { "\($0.name) does not catch up" } ?? ReplicationTrial.disagreement(world)
  }
}
