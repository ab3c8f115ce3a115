import TernEngine
import TernNode
import TernReplication
import TernSimulation

/// One seed of replication under faults, without a quorum: `Tests/Scripts/simulate-replication.sh` runs thousands, the tests a few.
package enum ReplicationTrial {
  /// Tests only the machines of the primary and the replica: cuts, stalls, refusals, one-way silence, rewritten files, role changes. Nodes
  /// that share an id must always have the same bytes, all must converge, and every full sync must have its true reason. Returns a
  /// violation.
  package static func machines(_ seed: UInt64) -> String? {
    let world = VirtualNodes(
      seed: seed, count: 3 + Int(seed % 3), backlogBytes: [500, 3000, 20_000][Int(seed % 3)], disklessSync: !seed.isMultiple(of: 4))
    for node in world.nodes.indices { world.nodes[node].downstream.configuration.concurrentFullSyncsMax = 1 + Int(seed % 3) }
    world.follow(leader: 0)
    world.faults = .init(
      cutsPerMille: 10, refusalsPerMille: 150, failoversPerMille: seed.isMultiple(of: 2) ? 3 : 0,
      readBytesMax: [7, 300, 1500][Int(seed / 3 % 3)],
      hasDisk: seed % 5 != 0, rewritesPerMille: 4, stallsPerMille: 20)
    for step in 0..<1500 {
      world.step(writes: true)
      if step.isMultiple(of: 50), let problem = world.disagreement { return "machines, seed \(seed), step \(step): \(problem)" }
      for (number, node) in world.nodes.enumerated() {
        let running = node.downstream.replicas.count { $0.group != nil }
        if running > node.downstream.configuration.concurrentFullSyncsMax {
          return "machines, seed \(seed), step \(step): \(running) full syncs at once on node \(number)"
        }
      }
    }
    return (world.settle() ?? world.disagreement).map { "machines, seed \(seed): \($0)" }
  }

  /// Tests whole nodes with clients and sentinels: crashes, partitions and failovers. Nodes at the same offset of the same history must
  /// have the same data, and in the end all must. Returns a violation with the end of the transcript.
  package static func nodes(_ seed: UInt64) -> String? {
    var faults = FaultModel()
    faults.crashPeriod = seed.isMultiple(of: 2) ? 5_000 : 0
    faults.partitionPeriod = 4_000
    let world = World(seed: 7_000 + seed, faults: faults)
    func report(_ problem: String) -> String {
      "nodes, seed \(seed): \(problem)\n" + world.transcript.suffix(60).joined(separator: "\n")
    }
    world.startCluster(nodes: 4, clients: 2) { $0.replBacklogSize = seed.isMultiple(of: 3) ? 1_000 : 1 << 20 }
    guard world.run(for: 20_000, until: { $0.settledPrimary != nil }) else { return report("no primary at the start") }
    world.sufferFaults(among: world.faultyHosts, for: 30_000)
    for _ in 0..<90 {
      world.run(for: 500)
      if let problem = disagreement(world) { return report(problem) }
    }
    world.heal()
    for host in world.faultyHosts { world.restart(host) }
    guard world.run(for: 180_000, until: { $0.settledPrimary != nil }) else { return report("no primary after the faults") }
    for client in world.clients { client.isStopped = true }
    guard world.run(for: 10_000, until: { $0.divergences().isEmpty }) else { return report("\(world.divergences())") }
    return disagreement(world).map(report)
  }

  private static func disagreement(_ world: World) -> String? {
    let nodes = world.nodes.filter(\.isUp)
    for (i, one) in nodes.enumerated() {
      for other in nodes[(i + 1)...] {
        guard let a = one.core, let b = other.core, a.history.replid == b.history.replid,
          a.engine.log.endOffset == b.engine.log.endOffset, a.engine.log.isActive, b.engine.log.isActive
        else { continue }
        if one.digest != other.digest { return "\(one.name) and \(other.name) differ at offset \(a.engine.log.endOffset)" }
      }
    }
    return nil
  }
}
