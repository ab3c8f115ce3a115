import Testing

@testable import SimulationTrials
@testable import TernReplication

/// The primary's and the replica's machine in virtual time. A few seeds here; `Tests/Scripts/simulate-replication.sh` runs thousands.
@Suite struct ReplicationSimulationTests {
  @Test(arguments: 0..<12 as Range<UInt64>)
  func `cuts, stalls, one-way silence, rewrites and role changes end in equal data, and every full sync's reason is true`(_ seed: UInt64) {
    let problem = ReplicationTrial.machines(seed)
    #expect(problem == nil)
  }

  @Test(arguments: 1...4 as ClosedRange<UInt64>)
  func `with the log on disk, a replica that was away for long comes back without a full sync`(_ seed: UInt64) {
    let world = VirtualNodes(seed: seed, count: 2, backlogBytes: 300, disklessSync: true)
    world.faults = .init(readBytesMax: 900, hasDisk: true, rewritesPerMille: 0)
    world.follow(leader: 0)
    while !world.nodes[1].upstream.isConnected, world.now < 20_000 { world.step(writes: true) }
    for _ in 0..<8 {
      world.faults.refusalsPerMille = 1000
      for connection in world.connections { world.cut(connection.id, tellClient: true, tellServer: true) }
      for _ in 0..<150 { world.step(writes: true) }
      world.faults.refusalsPerMille = 0
      for _ in 0..<150 { world.step(writes: true) }
    }
    #expect(world.settle() == nil)
    #expect(world.nodes[1].fullSyncsReceived == 1)
    #expect(world.nodes[0].downstream.partialSyncsFromDisk >= 8)
    #expect(world.diskBytes > 10_000)
    // It came with the id that every node has from its start.
    #expect(world.reasons == [.unknownID: 1])
  }

  @Test func `a full sync without need is found`() {
    let world = VirtualNodes(seed: 5, count: 2, backlogBytes: 300, disklessSync: true)
    world.faults = .init(readBytesMax: 900, hasDisk: true, rewritesPerMille: 0, forgetsDisk: true)
    world.follow(leader: 0)
    while !world.nodes[1].upstream.isConnected, world.now < 20_000 { world.step(writes: true) }
    world.faults.refusalsPerMille = 1000
    for connection in world.connections { world.cut(connection.id, tellClient: true, tellServer: true) }
    for _ in 0..<200 { world.step(writes: true) }
    world.faults.refusalsPerMille = 0
    #expect(world.settle()?.contains("a full sync for a reason that is not true: offsetTooOld") == true)
  }
}
