import TernEngine
import TestSupport
import Testing

@testable import TernNode
@testable import TernSimulation

/// Rule 13: machines that have run alone are restarted as one cluster.
@Suite(.long) struct RivalFounderTests {
  enum Past { case singleNode, clusterOfOne }

  private static let records: [String] = ["SET device 7", "SET owner ada"]
  private static let counter: [String] = Array(repeating: "INCR sweeps", count: 20)
  private static let longLogWithoutKeys: [String] = counter + ["DEL sweeps"]

  private let world: World = .discovering(0)

  init() { world.ledger.expectsAlarms = true }

  private func ask(_ host: Int, _ command: String) -> String { Terminal(world, to: world.nodes[host])(command) }
  private var hasLeader: Bool { world.nodes.contains { $0.core?.leads == true } }

  private func runAlone(_ host: Int, as past: Past, commands: [String]) throws {
    let node: SimulatedNode = world.nodes[host]
    let asMember: Configuration = node.configuration
    world.discovery = { [$0.host] }
    switch past {
    case .singleNode:
      node.configuration = try .parse("dir /data\nappendonly yes\nappendfsync always".utf8, environment: .init())
    case .clusterOfOne: world.deploy(size: 1, on: node)
    }
    world.restart(host)
    try #require(world.run(for: 10_000) { _ in node.core.map { $0.status.unreadiness == nil } == true })
    for command in commands { try #require(!ask(host, command).hasPrefix("-")) }
    world.run(for: 500)
    world.crash(host)
    node.configuration = asMember
  }

  /// The machine with the records starts last.
  private func startTogether() {
    world.discovery = { _ in [0, 1, 2] }
    for host in [2, 1, 0] {
      world.restart(host)
      world.run(for: host == 0 ? 5000 : 100)
    }
  }

  private func expectRecordsEverywhere() throws {
    try world.settle()
    for host in 0...2 { #expect(ask(host, "MGET device sweeps") == "[7 nil]") }
  }

  private func expectChoiceByOperator() throws {
    #expect(!hasLeader)
    for host in 0...2 {
      let diagnosis: String = ask(host, "TERN DOCTOR")
      #expect(diagnosis.hasPrefix("[DOWN"))
      #expect(diagnosis.contains("\(World.address(0)):6379 (2 keys), \(World.address(1)):6379 (1 key)"))
      #expect(diagnosis.contains("TERN DISCARD"))
      #expect(ask(host, "TERN READY").hasPrefix("-NOTREADY"))
    }
    #expect(ask(1, "TERN DISCARD") == "OK")
    #expect(!world.run(for: 3000) { _ in hasLeader })
    #expect(ask(2, "TERN DISCARD") == "OK")
    try expectRecordsEverywhere()
  }

  @Test(arguments: [Past.singleNode, .clusterOfOne], [Past.singleNode, .clusterOfOne])
  func `founders with different data wait until all but one have discarded theirs`(first: Past, others: Past) throws {
    try runAlone(0, as: first, commands: Self.records)
    for host in 1...2 { try runAlone(host, as: others, commands: Self.counter) }
    startTogether()
    try expectChoiceByOperator()
  }

  @Test(arguments: [Past.singleNode, .clusterOfOne], [Past.singleNode, .clusterOfOne])
  func `the only founder with keys wins over longer logs`(first: Past, others: Past) throws {
    try runAlone(0, as: first, commands: Self.records)
    for host in 1...2 { try runAlone(host, as: others, commands: Self.longLogWithoutKeys) }
    world.discovery = { _ in [0, 1, 2] }
    for host in 0...2 { world.restart(host) }
    try expectRecordsEverywhere()
    #expect(!world.transcript.contains { $0.contains("ALARM") })
  }

  @Test func `a cluster of one does not resume when its rivals go down`() throws {
    try runAlone(0, as: .clusterOfOne, commands: Self.records)
    for host in 1...2 { try runAlone(host, as: .clusterOfOne, commands: Self.counter) }
    startTogether()
    for host in 0...1 { world.crash(host) }
    #expect(!world.run(for: 5000) { _ in hasLeader })
  }
}
