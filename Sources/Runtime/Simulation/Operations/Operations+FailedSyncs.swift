internal import TernEngine
internal import TernNode
import TernQuorum
internal import TernReplication

extension Operations {
  /// A voter frees its data for a full sync, which then fails. It must get them back from its files, since an election
  /// may need them.
  func failFullSync() throws(Failure) {
    let leader: SimulatedNode = try found(instances: 3)
    guard let late: SimulatedNode = shuffled(voters).first(where: { $0 !== leader }) else { return }
    let others: [Int] = running.map(\.host).filter { $0 != late.host }
    _ = ask(leader, "CONFIG", "SET", "repl-backlog-size", "16384")
    startWorkload()
    fill(leader)
    world.partition([late.host], from: others)
    _ = ask(leader, "CLIENT", "KILL", "TYPE", "replica")
    world.run(for: 3000)
    fill(leader)

    let digest: [UInt8] = late.digest
    let calm: FaultModel = world.faults
    (world.faults.latency, world.faults.fragmentShare) = (1...30, 1)
    world.heal()
    for _ in 0..<5000 where late.core?.isReceivingSync == false { world.run(for: 1) }
    world.faults = calm
    // All of it may have arrived at once.
    guard let core: NodeCore = late.core, core.isReceivingSync else { return try conclude() }
    core.memoryLeft(0, of: 1 << 40, now: core.now)
    world.partition([late.host], from: others)
    world.crash(leader.host)
    try require(.convergence, "\(late.name) does not load its files", within: 70_000) {
      !core.isReceivingSync && core.loading == nil
    }
    guard late.digest == digest else {
      throw Failure(kind: .digest, text: "\(late.name) has other data after a failed full sync")
    }

    world.heal()
    try require(.progress, "the two voters elect no leader", within: 20_000) { world.workingLeader != nil }
    world.restart(leader.host)
    try conclude()
  }

  /// Writes more than the backlog holds, in values that do not compress.
  private func fill(_ leader: SimulatedNode) {
    for key in 0..<12 {
      _ = ask(leader, "SET", "filler:\(key)", (0..<200).map { _ in "\(world.random.next())" }.joined())
    }
    world.run(for: 500)
  }
}
