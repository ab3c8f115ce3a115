import TernFiles
import TernFormats
import TernNode
import TernQuorum
import TernReplication
import Testing

@testable import TernSimulation

/// The bugs about damaged logs that random faults rarely find. In each story, only the first two members have had a
/// write, and an election would lose it.
@Suite struct LostLogPlantTests {
  /// Returns a cluster whose first two members are down.
  private func cluster(plant: Plant?) throws -> World {
    let world = World(seed: 1)
    var setup = QuorumSetup()
    setup.storage = .always
    setup.sentinels = 0
    setup.plants = plant.map { [$0] } ?? []
    world.startQuorumCluster(setup)
    world.run(for: 1000)
    world.partition([2], from: [0, 1])
    try #require(Terminal(world, to: world.nodes[0])("SET precious 1") == "OK")
    world.run(for: 100)
    for host in 0...1 { world.crash(host) }
    world.heal()
    return world
  }

  /// Flips a bit of the write in the node's log, so that the node cuts the log there when it starts.
  private func damageWrite(on node: SimulatedNode) throws {
    let files = node.disk.files.base
    let paths = try node.disk.logConfiguration.paths(files)
    let path = try #require(paths.last { $0.hasSuffix(".incr.aof") })
    var bytes = try #require(try files.contents(of: path, byteCountMax: 1 << 24))
    let key = try #require(bytes.firstRange(of: Array("precious".utf8)))
    bytes[key.lowerBound] ^= 1
    let file = try files.open(path, for: .replace)
    try file.writeAll(bytes)
    try file.sync()
    try file.close()
    node.disk.isDamaged = true
  }

  private func elects(_ world: World) -> Bool { world.run(for: 15_000) { $0.workingLeader != nil } }

  @Test(arguments: [nil, Plant.trustsRepaired]) func `a member that has cut its log does not count`(plant: Plant?)
    throws
  {
    let world = try cluster(plant: plant)
    try damageWrite(on: world.nodes[1])
    world.restart(1)
    #expect(elects(world) == (plant != nil))
  }

  @Test(arguments: [nil, Plant.forgetsDistrust]) func `a second restart restores no trust`(plant: Plant?) throws {
    let world = try cluster(plant: plant)
    try damageWrite(on: world.nodes[1])
    world.restart(1)
    world.run(for: 500)
    world.crash(1)
    world.restart(1)
    #expect(elects(world) == (plant != nil))
  }

  @Test(arguments: [nil, Plant.ignoresLostDisks])
  func `all members together elect nobody if a majority has cut its logs`(plant: Plant?) throws {
    let world = try cluster(plant: plant)
    for host in 0...1 {
      try damageWrite(on: world.nodes[host])
      world.restart(host)
    }
    #expect(elects(world) == (plant != nil))
  }
}
