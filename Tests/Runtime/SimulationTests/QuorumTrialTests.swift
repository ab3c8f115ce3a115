import Foundation
import SimulationTrials
import TernNode
import TernQuorum
import TernReplication
import TestSupport
import Testing

@testable import TernSimulation

/// Whole nodes that acknowledge by quorum, whole sentinels, clients of every kind, and every fault that the protocol
/// survives.
@Suite(.long) struct QuorumTrialTests {
  /// A few. `Tests/long.sh` runs many more.
  static let seeds = ProcessInfo.processInfo.environment["TERN_SEEDS"].flatMap(UInt64.init) ?? 6

  private func describe(_ report: Trial.Report) -> Comment {
    let transcript = Trial(seed: report.seed).run(keepsTranscript: true).transcript
    let text = report.violations.map(\.description) + ["tern-simulate --seed \(report.seed)"] + transcript.suffix(40)
    return "\(text.joined(separator: "\n"))"
  }

  @Test func `mixed faults break no promise`() {
    var writes = 0
    var leaderships = 0
    var faults: Set<Fault> = []
    for seed in 1...Self.seeds {
      let report = Trial(seed: seed).run()
      #expect(report.violations.isEmpty, describe(report))
      writes += report.acknowledgedWrites
      leaderships += report.leaderships
      faults.formUnion(report.injected.keys)
    }
    // A simulation in which nothing happens finds nothing.
    #expect(
      writes > 40 * Int(Self.seeds) && leaderships > Int(Self.seeds), "\(writes) writes, \(leaderships) leaderships")
    #expect(faults.count >= 10, "\(faults)")
  }

  @Test func `a seed replays exactly`() {
    let first = Trial(seed: 5).run(keepsTranscript: true)
    #expect(first.transcript == Trial(seed: 5).run(keepsTranscript: true).transcript)
    #expect(first.transcript != Trial(seed: 6).run(keepsTranscript: true).transcript)
    #expect(first.transcript.count > 50)
  }

  /// The bugs that nearly every seed finds. `Tests/Scripts/planted-bugs.sh` looks for all of them.
  @Test(
    .enabled(if: QuorumPlants.areCompiledIn),
    arguments: Plant.allCases.filter { $0.seedsToFind == 2 && !$0.needsDiscovery })
  func `a planted bug is found`(_ plant: Plant) throws {
    let seed = try #require(
      (1...20 as ClosedRange<UInt64>).first {
        Trial(seed: $0, plant: plant).run().violations.contains { $0.kind != .convergence }
      })
    let kept = Trial(seed: seed, plant: plant, isKept: true).run()
    #expect(kept.violations.isEmpty, "seed \(seed) with the rule kept: \(kept.violations)")
  }

  /// The article lists the planted bugs as they are recorded here.
  @Test func `the article names the planted bugs with the number of seeds in which they are looked for`() throws {
    let article = try Repository.text("Tests/Simulation.md")
    let lines = article.split(separator: "\n")
    for plant in Plant.allCases {
      let row = lines.first { $0.hasPrefix("| `\(plant.name)`") }
      if plant.needsDiscovery {
        #expect(row != nil, "\(plant.name)")
      } else if let reach = plant.reach {
        #expect(row?.contains("| \(reach) |") == true, "\(plant.name) \(reach): \(row ?? "no row")")
      } else {
        #expect(row == nil && article.contains("`\(plant.name)`"), "\(plant.name)")
      }
    }
    #expect(Plant.allCases.count { $0.reach != nil && !$0.needsDiscovery } >= 15)
  }

  /// A member that vouches for its data again is trusted only once this is on its disk.
  @Test func `a member that was trusted a moment ago, and loses its power before that is written, has forgotten`()
    throws
  {
    let world = cluster(45) { $0.storage = .always }
    world.faults.diskLatency = 0...0
    #expect(world.run(for: 20_000) { $0.settledPrimary != nil }, describe(world))
    world.run(for: 1_000)
    #expect(world.nodes.allSatisfy { $0.remembers && $0.remembersWhenDown }, describe(world))
    let lost = try #require(world.nodes.first { $0 !== world.settledPrimary })
    world.crash(lost.host, losesPower: true)
    lost.disk.replaceLog(byThatOf: SimulatedDisk())
    world.restart(lost.host)
    #expect(!lost.remembers && !lost.remembersWhenDown)
    world.faults.diskLatency = 100...100
    #expect(world.run(for: 60_000) { _ in lost.core?.quorum?.machine?.trust == .trusted }, describe(world))
    #expect(lost.remembers && !lost.remembersWhenDown, describe(world))
    world.crash(lost.host, losesPower: true)
    #expect(!lost.remembers)
    world.restart(lost.host)
    #expect(lost.core?.quorum?.machine?.trust == .untrusted(until: nil), describe(world))
    #expect(world.ledger.violations.isEmpty)
  }

  @Test func `a cluster is complete when no member is missing, and lists the missing ones`() throws {
    let world = cluster(47)
    #expect(world.run(for: 20_000) { $0.isWhole }, describe(world))
    let lost = try #require(world.nodes.first { $0 !== world.settledPrimary })
    world.crash(lost.host)
    #expect(world.run(for: 10_000) { $0.settledPrimary != nil }, describe(world))
    #expect(!world.isWhole && world.absences == ["\(lost.name) is down"])
    world.restart(lost.host)
    #expect(
      world.absences == [] && world.divergences().contains("\(lost.name) does not follow \(world.nodes[0].name)"),
      describe(world))
    #expect(world.run(for: 20_000) { $0.isWhole }, describe(world))
  }

  @Test func `members come and go while the cluster runs`() {
    let world = cluster(46) { $0.spares = 2 }
    #expect(world.run(for: 20_000) { $0.settledPrimary != nil }, describe(world))
    world.faults.memberOrderPeriod = 800
    world.sufferFaults(among: world.faultyHosts, for: 20_000)
    world.run(for: 20_000)
    #expect((world.ledger.members?.version.number ?? 0) > 3, describe(world))
    world.endFaults()
    #expect(world.run(for: 60_000) { $0.settledPrimary != nil }, describe(world))
    if let primary = world.settledPrimary {
      let end = world.concludeHistory(at: primary)
      #expect(world.history.lostWrites { end[$0] } == 0)
    }
    #expect(world.history.violations() == [] && world.ledger.violations.isEmpty, describe(world))
  }

  private func cluster(_ seed: UInt64, _ adjust: (inout QuorumSetup) -> Void = { _ in }) -> World {
    let world = World(seed: seed)
    var setup = QuorumSetup()
    adjust(&setup)
    world.startQuorumCluster(setup)
    world.startWorkload(clients: 3)
    return world
  }

  private func describe(_ world: World) -> Comment {
    "seed \(world.seed): \(world.divergences())\n\(world.transcript.suffix(60).joined(separator: "\n"))"
  }

  /// The counterpart, with a quorum, of the test that finds an asynchronous failover's lost writes.
  @Test(arguments: 0..<2 as Range<UInt64>)
  func `a leader that is cut off acknowledges nothing that is lost`(seed: UInt64) throws {
    let world = cluster(300 + seed)
    #expect(world.run(for: 20_000) { $0.settledPrimary != nil }, describe(world))
    let leader = try #require(world.settledPrimary)
    let writer = world.workloadClients[0].host
    world.workloadClients[0].staysWithPrimary = true
    world.partition([leader.host, writer], from: world.hosts.filter { $0 != leader.host && $0 != writer })
    world.run(for: 8_000)
    world.heal()
    #expect(world.run(for: 60_000) { $0.settledPrimary.map { $0 !== leader } ?? false }, describe(world))
    let end = world.concludeHistory(at: try #require(world.settledPrimary))
    #expect(world.history.lostWrites { end[$0] ?? .nothing } == 0)
    #expect(world.history.violations() == [], describe(world))
    #expect(world.history.unknownOutcomes > 0, "writes to the side without a quorum are not acknowledged")
    #expect(world.ledger.violations.isEmpty)
  }

  @Test func `power lost everywhere at once loses nothing that was acknowledged to be on disk`() throws {
    let world = cluster(41) { $0.storage = .always }
    #expect(world.run(for: 20_000) { $0.settledPrimary != nil }, describe(world))
    world.run(for: 2_000)
    for node in world.nodes { world.crash(node.host, losesPower: true) }
    world.run(for: 1_000)
    for node in world.nodes { world.restart(node.host) }
    #expect(world.run(for: 60_000) { $0.settledPrimary != nil }, describe(world))
    world.run(for: 1_000)
    let end = world.concludeHistory(at: try #require(world.settledPrimary))
    #expect(world.history.acknowledgedWrites > 100)
    #expect(world.history.lostWrites { end[$0] ?? .nothing } == 0)
    #expect(world.history.violations() == [], describe(world))
    #expect(world.ledger.disasters == 0)
  }

  @Test func `a member that lost its disk returns as a new member, and takes the old seat`() throws {
    let world = cluster(43)
    #expect(world.run(for: 20_000) { $0.settledPrimary != nil }, describe(world))
    let leader = try #require(world.settledPrimary)
    let lost = try #require(world.nodes.first { $0 !== leader })
    let formerName = try #require(lost.memberName)
    world.crash(lost.host)
    lost.wipe()
    world.restart(lost.host)
    #expect(lost.memberName != formerName && !lost.remembers)
    let isReplaced = world.run(for: 60_000) {
      $0.settledPrimary != nil && lost.remembers && $0.voters.count == 3 && $0.voters.allSatisfy { $0 != nil }
    }
    #expect(isReplaced, describe(world))
    let end = world.concludeHistory(at: try #require(world.settledPrimary))
    #expect(world.history.lostWrites { end[$0] ?? .nothing } == 0)
    #expect(world.history.violations() == [], describe(world))
  }

  /// Found by the simulator: what waited for the end of a pause was executed between the roles, and was in no log.
  @Test func `a write that waited for the end of a pause meets the new role`() {
    let world = cluster(44)
    #expect(world.run(for: 20_000) { $0.settledPrimary != nil }, describe(world))
    for _ in 0..<4 {
      world.sentinels[0].askForFailover(isCoordinated: true)
      world.run(for: 3_000)
      #expect(world.digestConflicts() == [], describe(world))
    }
    #expect(world.ledger.leaders.count > 2, describe(world))
  }
}
