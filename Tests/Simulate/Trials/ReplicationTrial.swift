import TernEngine
import TernNode
import TernQuorum
import TernReplication
import TernSimulation

/// One seed of replication under faults, without a quorum: `tern-simulate --replication` runs thousands, the tests a
/// few.
package enum ReplicationTrial {
  /// Both trials, with the machines' invariants. Returns a violation.
  package static func run(_ seed: UInt64) -> String? {
    var broken: StaticString?
    let violation = Invariants.observe({ broken = broken ?? $0 }, during: { chains(seed) ?? nodes(seed) })
    return broken.map { "seed \(seed): \"\($0)\" does not hold" } ?? violation
  }

  /// Tests chains of replicas: connections that are cut at any byte, stalls, partitions, rewritten files and changes of
  /// roles. Nodes at the same offset of the same history must have the same data, and in the end all must. Returns a
  /// violation.
  package static func chains(_ seed: UInt64) -> String? {
    let fullSyncsMax: Int = 1 + Int(seed % 3)
    let chain = ReplicaChain(seed: seed, nodes: 3 + Int(seed / 3 % 3)) {
      $0.replDisklessSync = !seed.isMultiple(of: 4)
      $0.appendonly = !seed.isMultiple(of: 5)
      $0.ternReplFullSyncsMax = fullSyncsMax
    }
    let world: World = chain.world
    func report(_ problem: String) -> String {
      "chains, seed \(seed): \(problem)\n" + world.transcript.suffix(60).joined(separator: "\n")
    }
    world.faults.cutShare = 0.005
    world.faults.fragmentShare = 0.5
    world.faults.sendWindow = 8
    world.faults.sleepPeriod = 3_000
    world.faults.partitionPeriod = 8_000
    world.faults.healDelay = 500...4_000
    chain.rearrange()
    world.sufferFaults(among: world.hosts, for: 20_000)
    for step in 1...200 {
      chain.write(for: 100)
      if step.isMultiple(of: 45), let primary = chain.primary, !world.isAsleep(primary.host) {
        primary.take(["BGREWRITEAOF"])
      }
      if step.isMultiple(of: 70), seed.isMultiple(of: 2) { chain.rearrange() }
      if let problem = disagreement(world) { return report(problem) }
      for node in world.nodes where node.core?.downstream.replicas.count(where: { $0.group != nil }) ?? 0 > fullSyncsMax
      {
        return report("\(node.name) runs more than \(fullSyncsMax) full syncs at once")
      }
    }
    return (chain.settle() ?? chain.promoteWithoutData()).map(report)
  }

  /// Tests nodes with clients and sentinels: crashes, partitions and failovers. Nodes at the same offset of the same
  /// history must have the same data, and in the end all must. Returns a violation with the end of the transcript.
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
    guard world.run(for: 180_000, until: { $0.settledPrimary != nil }) else {
      return report("no primary after the faults")
    }
    for client in world.clients { client.isStopped = true }
    guard world.run(for: 10_000, until: { $0.divergences().isEmpty }) else { return report("\(world.divergences())") }
    return disagreement(world).map(report)
  }

  static func disagreement(_ world: World) -> String? {
    let nodes = world.nodes.filter(\.isUp)
    for (i, one) in nodes.enumerated() {
      for other in nodes[(i + 1)...] {
        guard let a = one.core, let b = other.core, a.history.replid == b.history.replid,
          a.engine.log.endOffset == b.engine.log.endOffset, a.engine.log.isActive, b.engine.log.isActive
        else { continue }
        if one.digest != other.digest {
          return "\(one.name) and \(other.name) differ at offset \(a.engine.log.endOffset)"
        }
      }
    }
    return nil
  }
}
