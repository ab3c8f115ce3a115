import SimulationTrials
import TernEngine
import TernFormats
import TernNode
import TernQuorum
import TernReplication
import TestSupport
import Testing

@testable import TernSimulation

/// Disks that lose, decay and fail, and nodes on them.
@Suite(.long) struct SimulatedDiskTests {
  private static let synced = [UInt8](repeating: UInt8(ascii: "s"), count: 700)
  private static let unsynced = [UInt8](repeating: UInt8(ascii: "u"), count: 3_000)

  private func disk() throws -> SimulatedDisk {
    let disk = SimulatedDisk()
    let file = try disk.files.open("/data/file", for: .append)
    try file.writeAll(Self.synced)
    try file.sync()
    try disk.files.syncDirectory("/data")
    try file.writeAll(Self.unsynced)
    return disk
  }

  private func contents(_ disk: SimulatedDisk) throws -> [UInt8] {
    try #require(try disk.files.contents(of: "/data/file", byteCountMax: 1 << 20))
  }

  @Test func `after a power loss, synced data are intact, and unsynced data are a prefix, with or without garbage`()
    throws
  {
    var damaged = 0
    for seed in 0..<60 as Range<UInt64> {
      var random = SplitMix64(seed: seed)
      var clean = try disk()
      let isClean = !clean.losePower(using: &random)
      #expect(isClean && !clean.isDamaged)
      let prefix = try contents(clean)
      #expect(prefix.starts(with: Self.synced) && (Self.synced + Self.unsynced).starts(with: prefix))
      var dirty = try disk()
      let hasGarbage = dirty.losePower(using: &random, leavesGarbage: true)
      let bytes = try contents(dirty)
      #expect(bytes.starts(with: Self.synced))
      #expect(dirty.isDamaged == hasGarbage)
      #expect((Self.synced + Self.unsynced).starts(with: bytes) != hasGarbage)
      if hasGarbage { damaged += 1 }
    }
    #expect((10...59).contains(damaged), "\(damaged)")
  }

  @Test func `corruption affects synced data, and the next power loss does not undo it`() throws {
    var random = SplitMix64(seed: 1)
    var rotten = try disk()
    let place = rotten.rot(using: &random)
    #expect(place?.contains("/data/file") == true)
    let bytes = try contents(rotten)
    #expect(bytes != Self.synced + Self.unsynced && rotten.isDamaged)
    rotten.losePower(using: &random)
    #expect(try contents(rotten) == bytes)
    rotten.wipe()
    let nowhere = rotten.rot(using: &random)
    #expect(nowhere == nil && !rotten.isDamaged)
  }

  @Test func `in a spell promises fail, and one whose directory was not synced is in doubt until the next`() {
    var disk = SimulatedDisk()
    var random = SplitMix64(seed: 2)
    var failures = 0
    var doubts = 0
    for i in 0..<80 {
      disk.beginSpell(0.3, using: &random)
      let before = disk.promise
      let failure = disk.store(promise: Array("\(i)".utf8))
      let count = disk.endSpell()
      if failure != nil {
        failures += 1
        #expect(count > 0)
      }
      if failure != nil, disk.promise != before {
        doubts += 1
        #expect(disk.promiseIsInDoubt)
      }
      if failure == nil { #expect(disk.promise == Array("\(i)".utf8) && !disk.promiseIsInDoubt) }
    }
    #expect(failures > doubts && doubts > 0 && failures < 80)
    let last = disk.store(promise: [1])
    #expect(last == nil && !disk.promiseIsInDoubt)
  }

  // MARK: nodes

  private func cluster(_ seed: UInt64, _ storage: QuorumSetup.Storage = .always) -> World {
    let world = World(seed: seed)
    var setup = QuorumSetup()
    setup.storage = storage
    world.startQuorumCluster(setup)
    var workload = Workload()
    workload.kinds = [.counter, .register, .set]
    world.startWorkload(clients: 3, workload)
    return world
  }

  private func describe(_ world: World) -> Comment {
    "seed \(world.seed): \(world.divergences())\n\(world.transcript.suffix(60).joined(separator: "\n"))"
  }

  private func expectNothingLost(_ world: World) throws {
    #expect(world.run(for: 120_000) { $0.settledPrimary != nil }, describe(world))
    world.run(for: 2_000)
    #expect(world.run(for: 60_000) { $0.settledPrimary != nil }, describe(world))
    let end = world.concludeHistory(at: try #require(world.settledPrimary, describe(world)))
    #expect(world.history.lostWrites { end[$0] ?? .nothing } == 0, describe(world))
    #expect(world.history.violations() == [], describe(world))
    #expect(world.ledger.violations.isEmpty && world.ledger.disasters == 0, "\(world.ledger.violations)")
  }

  @Test(arguments: [QuorumSetup.Storage.always, .snapshots], [61, 62, 63] as [UInt64])
  func `a member with a damaged file repairs itself, and counts again`(storage: QuorumSetup.Storage, seed: UInt64)
    throws
  {
    let world = cluster(seed, storage)
    #expect(world.run(for: 20_000) { $0.settledPrimary != nil }, describe(world))
    world.run(for: 5_000)
    let member = try #require(world.nodes.first { $0 !== world.settledPrimary })
    world.crash(member.host)
    #expect(member.disk.rot(using: &world.random) != nil)
    #expect(!member.remembersWhenDown)
    world.restart(member.host)
    #expect(member.isUp, describe(world))
    #expect(world.run(for: 60_000) { _ in member.remembers }, describe(world))
    try expectNothingLost(world)
  }

  @Test func `a founding goes on after its leader crashes before the first commit`() throws {
    let world: World = .discovering(3)
    #expect(world.run(for: 20_000) { $0.presentLeader != nil }, describe(world))
    let leader = try #require(world.presentLeader?.node)
    let others = world.nodes[0...2].filter { $0 !== leader }
    for node in others { world.crash(node.host) }
    world.run(for: 300)
    world.crash(leader.host)
    for host in 0...2 { world.restart(host) }
    #expect(others.allSatisfy { $0.storedPromise?.owed != nil })
    #expect(world.run(for: 20_000) { $0.settledPrimary === leader }, describe(world))
    #expect(world.ledger.violations == [])
  }

  @Test func `a member waits for a majority whose volumes are not mounted`() throws {
    let world: World = cluster(64)
    #expect(world.run(for: 20_000) { $0.settledPrimary != nil }, describe(world))
    world.run(for: 3_000)
    let leaderships: Int = world.ledger.leaders.count
    world.loseMajorityOfDisks()
    #expect(world.nodes.count(where: \.isUnmounted) == 2)
    #expect(world.run(for: 10_000) { $0.nodes.allSatisfy { !$0.isUnmounted } })
    #expect(world.ledger.leaders.count == leaderships, describe(world))
    try expectNothingLost(world)
  }

  @Test func `nothing is acknowledged while no disk accepts writes, and earlier acknowledged writes are on the disks`()
    throws
  {
    let world = cluster(62)
    #expect(world.run(for: 20_000) { $0.settledPrimary != nil }, describe(world))
    world.run(for: 3_000)
    for node in world.nodes { node.beginSpell(1) }
    world.run(for: 500)
    func increments() -> Int { world.history.operations.count { $0.isAcknowledged && $0.action == .increment } }
    let before = increments()
    #expect(before > 20)
    world.run(for: 2_000)
    #expect(increments() == before, describe(world))
    for node in world.nodes { node.endSpell() }
    #expect((world.injected[.diskFailure] ?? 0) > 3)
    for node in world.nodes { world.crash(node.host, losesPower: true) }
    world.run(for: 500)
    for node in world.nodes { world.restart(node.host) }
    try expectNothingLost(world)
    #expect(increments() > before)
  }

  @Test(arguments: QuorumSetup.Storage.allCases)
  func `disks that fail for a while cost no acknowledged write, and are written again`(storage: QuorumSetup.Storage)
    throws
  {
    let world = cluster(63, storage)
    #expect(world.run(for: 20_000) { $0.settledPrimary != nil }, describe(world))
    world.faults.failingDiskPeriod = 800
    world.faults.crashPeriod = 2_500
    world.sufferFaults(among: world.faultyHosts, for: 20_000)
    world.run(for: 20_000)
    #expect((world.injected[.failingDisk] ?? 0) > 3)
    world.endFaults()
    try expectNothingLost(world)
  }

  @Test func `a duplicated request counts as two requests`() throws {
    let world = cluster(64)
    #expect(world.run(for: 20_000) { $0.settledPrimary != nil }, describe(world))
    world.faults.halfResetPeriod = 100
    world.faults.resendShare = 1
    world.faults.failoverPeriod = 2_000
    world.sufferFaults(among: world.faultyHosts, for: 20_000)
    world.run(for: 20_000)
    #expect((world.injected[.halfReset] ?? 0) > 20 && (world.injected[.duplicate] ?? 0) > 5, "\(world.injected)")
    world.endFaults()
    try expectNothingLost(world)
  }

  @Test func `a share of the seeds has each of these faults, and no seed of a planted bug has any`() {
    let trials = (1...60).map { Trial(seed: $0) }
    #expect((5...40).contains(trials.count { $0.faults.garbageShare > 0 }))
    #expect((2...30).contains(trials.count { $0.faults.rotShare > 0 }))
    #expect((5...40).contains(trials.count { $0.faults.failingDiskPeriod > 0 }))
    #expect((5...40).contains(trials.count { $0.faults.halfResetPeriod > 0 }))
    #expect((5...40).contains(trials.count { $0.faults.resendShare > 0 }))
    let planted = (1...60).map { Trial(seed: $0, plant: .skipsFence).faults }
    #expect(
      planted.allSatisfy {
        $0.garbageShare + $0.rotShare + $0.resendShare == 0 && $0.failingDiskPeriod + $0.halfResetPeriod == 0
      })
  }
}
