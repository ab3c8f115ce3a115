import TernEngine
import TernQuorum
import TestSupport
import Testing

@testable import TernNode
@testable import TernSimulation

/// Rules 12 and 22: an instance with the wrong directory stops and raises the alarm, and its cluster goes on.
@Suite(.long) struct ForeignDataTests {
  private let world: World = .discovering(0)

  init() { world.ledger.expectsAlarms = true }

  /// Founds a cluster whose discovery names only these hosts, and writes its name to the key `site`.
  private func found(_ site: String, on hosts: [Int]) throws {
    let former: (SimulatedNode) -> [Int]? = world.discovery
    world.discovery = { hosts.contains($0.host) ? hosts : former($0) }
    for host in hosts {
      world.deploy(size: hosts.count, on: world.nodes[host])
      world.restart(host)
    }
    try awaitReady(hosts)
    try #require(ask(hosts[0], "SET site \(site)") == "OK")
    world.run(for: 500)
  }

  private func awaitReady(_ hosts: [Int], at place: SourceLocation = #_sourceLocation) throws {
    let areReady: Bool = world.run(for: 15_000) { world in
      hosts.allSatisfy { world.nodes[$0].core.map { $0.status.unreadiness(isStrict: true) == nil } == true }
    }
    try #require(areReady, "\(world.transcript.suffix(40).joined(separator: "\n"))", sourceLocation: place)
  }

  private func ask(_ host: Int, _ command: String) -> String { Terminal(world, to: world.nodes[host])(command) }
  private func alarm(of host: Int) -> String? { world.nodes[host].core?.quorum?.alarm }

  private func restart(_ host: Int, withVolumeOf source: Int? = nil) {
    world.crash(host)
    if let source {
      world.crash(source)
      world.moveVolume(of: world.nodes[source], to: world.nodes[host])
    }
    world.restart(host)
  }

  @Test(.enabled(if: QuorumPlants.areCompiledIn), arguments: [Plant.ignoresRivals, .trustsRecovery])
  func `a missing alarm is found`(plant: Plant) throws {
    func violations(seed: UInt64, plants: QuorumPlants) -> [String] {
      var trial = OperationsTrial(seed: seed)
      trial.scenario = plant == .ignoresRivals ? .foreignDirectory : .recovery
      trial.plants = plants
      return trial.run().violations.map(\.text)
    }
    let found: UInt64? = (1...30).first { violations(seed: $0, plants: [plant]).contains { $0.contains("alarm") } }
    #expect(violations(seed: try #require(found), plants: []) == [])
  }

  @Test func `the only voter of another cluster never leads, says why, and lets a new instance join`() throws {
    try found("production", on: [0, 1, 2])
    try found("staging", on: [4])
    world.discovery = { _ in [0, 1, 2, 3] }
    restart(2, withVolumeOf: 4)
    #expect(!world.run(for: 5000) { $0.nodes[2].core?.leads == true })
    #expect(ask(2, "TERN READY").hasPrefix("-NOTREADY this instance has the data of another cluster"))
    #expect(ask(2, "TERN RECOVER FORCE").hasPrefix("-ERR this instance has the data of another cluster"))
    #expect(world.transcript.count { $0.contains("ALARM: this instance has the data of another cluster") } == 1)
    world.restart(3)
    try awaitReady([0, 1, 3])
    #expect(ask(3, "GET site") == "production")
  }

  @Test func `a larger cluster under the same name makes no member unready, even after a restart`() throws {
    world.addMachines(DiscoverySetup())
    try found("production", on: [0, 1, 2])
    try found("staging", on: [3, 4, 5, 6, 7])
    world.discovery = { _ in Array(0...7) }
    world.run(for: 4000)
    for host in 0...2 {
      restart(host)
      try awaitReady([0, 1, 2])
    }
    #expect(ask(0, "GET site") == "production")
    #expect(!world.transcript.contains { $0.contains("ALARM") })
  }

  @Test func `a cluster of one goes on beside a stranger, and a second instance gives way to it`() throws {
    try found("production", on: [0])
    try found("staging", on: [1])
    world.discovery = { $0.host == 0 ? [0, 1] : [1] }
    restart(0)
    try awaitReady([0, 1])
    world.discovery = { _ in [0, 1] }
    restart(1)
    #expect(world.run(for: 5000) { _ in alarm(of: 1) != nil })
    restart(0)
    try awaitReady([0])
    #expect(ask(0, "GET site") == "production")
    #expect(ask(1, "TERN READY").hasPrefix("-NOTREADY"))
  }

  @Test func `a single node keeps its data until TERN DISCARD, if the cluster was founded without it`() throws {
    try found("production", on: [0, 1, 2])
    let single: SimulatedNode = world.nodes[3]
    let asMember: Configuration = single.configuration
    single.configuration = try .parse("dir /data\nappendonly yes\nappendfsync always".utf8, environment: .init())
    world.restart(3)
    #expect(ask(3, "SET site single") == "OK")
    single.configuration = asMember
    for _ in 0..<2 {
      restart(3)
      world.run(for: 3000)
      #expect(alarm(of: 3)?.contains("outside of the cluster") == true)
    }
    #expect(ask(3, "TERN RECOVER").contains("has the data of a cluster"))
    #expect(single.core?.engine.settings.notLeaderText.contains("raised an alarm") == true)
    #expect(ask(3, "TERN DISCARD") == "OK")
    try awaitReady([3])
    #expect(single.core?.engine.settings.notLeaderText.contains("raised an alarm") == false)
    #expect(ask(3, "GET site") == "production")
  }

  @Test func `founders with the same data found a cluster without the alarm`() throws {
    world.discovery = { _ in [0, 1, 2] }
    for host in 0...1 {
      let node: SimulatedNode = world.nodes[host]
      let asMember: Configuration = node.configuration
      node.configuration = try .parse("dir /data\nappendonly yes\nappendfsync always".utf8, environment: .init())
      world.restart(host)
      #expect(ask(host, "SET site single") == "OK")
      #expect(ask(host, "SET session 0 EXAT 4000000000") == "OK")
      world.crash(host)
      node.configuration = asMember
    }
    for host in 0...2 {
      world.deploy(size: 3, on: world.nodes[host])
      world.restart(host)
    }
    try awaitReady([0, 1, 2])
    #expect(!world.transcript.contains { $0.contains("ALARM") })
  }

  @Test func `after a recovery, a member without further writes joins without the alarm`() throws {
    try found("production", on: [0, 1, 2])
    for host in 1...2 { world.crash(host) }
    world.run(for: 3000)
    #expect(ask(0, "TERN RECOVER FORCE") == "OK")
    for host in 1...2 { world.restart(host) }
    try awaitReady([0, 1, 2])
    #expect(!world.transcript.contains { $0.contains("ALARM") })
  }
}
