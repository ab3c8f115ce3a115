import TernEngine
import TernNode
import TernQuorum
import TernReplication
import TernSentinel
import Testing

@testable import TernSimulation

/// The bugs of Redis's layout that random faults rarely find. Each story loses a write only if its rule is broken.
@Suite struct WatchedPlantTests {
  private func group(nodes: Int, plants: QuorumPlants) throws -> World {
    let world = World(seed: 1)
    world.faults.diskLatency = 1...5
    var setup = QuorumSetup()
    setup.members = nodes
    setup.storage = .always
    setup.plants = plants
    WatchedGroup(in: world).start(setup)
    try settle(world)
    return world
  }

  private func settle(_ world: World) throws {
    let isSettled = world.run(for: 30_000, until: \.isGuarded)
    try #require(isSettled)
  }

  private func write(on host: Int, in world: World) throws {
    try #require(Terminal(world, to: world.nodes[host])("SET key 1") == "OK")
  }

  /// Whether this node is elected.
  private func promotes(_ host: Int, in world: World) -> Bool {
    world.run(for: 30_000)
    return world.nodes[host].core?.leadingEpoch ?? 0 > 1
  }

  @Test(arguments: [nil, Plant.forgetsAloneEpoch, .ignoresFloor, .anyPrimarySuffices])
  func `a former primary does not replace a successor that has gone on alone`(plant: Plant?) throws {
    let world = try group(nodes: 2, plants: plant.map { [$0] } ?? [])
    let sentinels = world.sentinels.map(\.host)
    world.partition([0], from: [1] + sentinels)
    let isReplaced = world.run(for: 30_000) { $0.nodes[1].core?.isReplica == false }
    try #require(isReplaced)
    // The sentinels would otherwise correct their records by the successor's INFO.
    world.partition([1], from: sentinels)
    try write(on: 1, in: world)
    world.crash(1, losesPower: true)
    world.heal()
    #expect(promotes(0, in: world) == (plant != nil))
  }

  @Test(arguments: [false, true]) func `the old record of one sentinel proves nothing`(isPlanted: Bool) throws {
    let world = try group(nodes: 2, plants: isPlanted ? [.trustsForgetfulSentinels] : [])
    world.crash(world.sentinels[0].host)
    world.crash(0)
    try settle(world)
    try write(on: 1, in: world)
    world.crash(1)
    for sentinel in world.sentinels.dropFirst() {
      world.crash(sentinel.host)
      sentinel.loseState()
    }
    for host in [0] + world.sentinels.map(\.host) { world.restart(host) }
    #expect(promotes(0, in: world) == isPlanted)
  }

  @Test(arguments: [false, true]) func `a member that has missed a change is not promoted`(isPlanted: Bool) throws {
    let world = try group(nodes: 3, plants: isPlanted ? [.changesInOneStep] : [])
    world.crash(2)
    try settle(world)
    world.restart(2)
    let hasReturned = world.run(for: 10_000) { $0.nodes[2].core?.isConnectedToPrimary == true }
    try #require(hasReturned)
    world.cut(from: [0], to: [1])
    world.run(for: 3000)
    try write(on: 0, in: world)
    for host in [0, 2] { world.crash(host, losesPower: true) }
    #expect(promotes(1, in: world) == isPlanted)
  }

  @Test(arguments: [false, true]) func `a primary with a slow disk has what it acknowledges`(isPlanted: Bool) throws {
    let world = try group(nodes: 3, plants: isPlanted ? [.commitsWithoutPrimary] : [])
    world.faults.slowDiskLatency = 200...200
    world.nodes[0].slowUntil = world.now + 100
    try write(on: 0, in: world)
    for host in 0..<3 { world.crash(host, losesPower: true) }
    world.restart(0)
    try #require(promotes(0, in: world))
    #expect(Terminal(world, to: world.nodes[0])("GET key") == (isPlanted ? "nil" : "1"))
  }
}
