import TernEngine
import Testing

@testable import TernNode
@testable import TernSimulation

/// A replica of a member that is not a member itself.
@Suite struct PlainReplicaTests {
  private let world: World = World(seed: 1)

  /// Adds a replica, which is not started yet.
  private func addReplica(of member: SimulatedNode) -> SimulatedNode {
    var configuration = Configuration()
    configuration.replicaof = ReplicationSource(.init(host: member.address, port: member.port))
    configuration.masterauth = member.configuration.masterauth
    let replica = SimulatedNode(world, host: world.processes.count, name: "replica", configuration: configuration)
    world.processes.append(replica)
    return replica
  }

  private func order(on node: SimulatedNode) -> String? {
    node.ask(RESPCommand.encode("GET", "order"), replies: 1)?.first?.text
  }

  @Test(arguments: [true, false], [true, false])
  func `it gets only committed writes`(followsLeader: Bool, needsFullSync: Bool) throws {
    var setup = QuorumSetup()
    setup.members = 5
    world.startQuorumCluster(setup)
    try #require(world.run(for: 20_000) { $0.settledPrimary != nil })
    let leader: SimulatedNode = try #require(world.settledPrimary)
    let others: [SimulatedNode] = world.nodes.filter { $0 !== leader }
    let source: SimulatedNode = followsLeader ? leader : others[0]
    let replica: SimulatedNode = addReplica(of: source)
    #expect(Terminal(world, to: leader)("SET order open") == "OK")
    if !needsFullSync {
      world.restart(replica.host)
      #expect(world.run(for: 10_000) { _ in order(on: replica) == "open" })
    }

    let minority: [Int] = [leader.host, others[0].host, replica.host]
    world.partition(minority, from: others.dropFirst().map(\.host) + world.sentinels.map(\.host))
    leader.take(["SET", "order", "paid"])
    world.restart(replica.host)
    #expect(!world.run(for: 10_000) { _ in order(on: replica) == "paid" })
    #expect(world.transcript.contains { $0.contains("replica: Full resync from") })

    world.heal()
    try #require(world.run(for: 30_000) { $0.nodes.filter { $0.core?.leads == true }.count == 1 })
    world.run(for: 10_000)
    let last: SimulatedNode = try #require(world.nodes.first { $0.core?.leads == true })
    #expect(Terminal(world, to: last)("SET order sent") == "OK")
    #expect(world.run(for: 20_000) { _ in order(on: replica) == "sent" })
  }
}
