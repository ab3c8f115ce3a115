import TernEngine
import TestSupport
import Testing

@testable import TernNode
@testable import TernSimulation

/// Optional modules in a quorum.
struct QuorumModuleTests {
  private static func modules(_ isPresent: Bool) -> NodeModules {
    NodeModules(isPresent ? [{ TallyModule.commands() }] : [])
  }

  @Test func `a module is not used while a voter lacks it, and a voter without it stays outside`() throws {
    let cluster: QuorumCluster = try QuorumCluster { Self.modules($0 < 2) }
    try #require(cluster.elect(1) == 0)
    #expect(
      cluster.command(0, "TALLY.DEFINE", "a").hasPrefix(
        "-ERR the member at 10.0.0.3:6379 does not have the module 'tally'"))
    cluster.restart(2)
    #expect(cluster.command(0, "TALLY.DEFINE", "a") == "+OK\r\n")
    cluster.follow(2, 1, 0)
    cluster.pass(2000)
    #expect(cluster[0].log.count { $0.contains("10.0.0.3:6379 is refused: it does not have the module 'tally'") } == 1)
    #expect(cluster[2].log.contains { $0.contains("the module 'tally'") } && !cluster[2].core.isConnectedToPrimary)
    cluster.world.modules = { _ in Self.modules(true) }
    cluster.restart(2)
    cluster.follow(2, 1, 0)
    cluster.pass(2000)
    #expect(cluster[2].core.engine.definitionCount == 1 && !cluster[2].core.holdsNothing)
  }

  @Test(arguments: [false, true]) func `a read on a snapshot shows nothing that is not committed`(losesLead: Bool)
    throws
  {
    let cluster: QuorumCluster = try QuorumCluster { _ in Self.modules(true) }
    try #require(cluster.elect(1) == 0)
    let (reader, node): (Session, NodeCore) = (cluster.connect(0), cluster[0].core)
    reader.driver = cluster
    #expect(cluster.ask(0, reader, "TALLY.READ", "0") == "")
    cluster.settle()
    cluster.isolated = [1, 2]
    #expect(cluster.ask(0, cluster.connect(0), "SET", "k", "v") == "")
    let read: PendingRead = try #require(cluster[0].reads.first)
    read.open(in: node, now: cluster.wall)
    read.run(isStopping: Flag()) { 0 }
    if losesLead { _ = cluster.order(0, "TERN", "FENCE", "2") }
    #expect(read.close(in: node, now: cluster.wall))
    guard !losesLead else {
      return #expect(cluster.output(0, reader).hasPrefix("-NOLEADER another epoch began during TALLY.READ"))
    }
    #expect(cluster.output(0, reader) == "")
    cluster.isolated = []
    cluster.settle()
    #expect(cluster.output(0, reader) == ":1\r\n")
  }
}
