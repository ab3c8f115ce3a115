import TernEngine
import TernNode
import TernQuorum
import TernReplication
import TestSupport
import Testing

@testable import TernSimulation

/// What probes and the doctor say, and what a cluster does without an operator.
@Suite(.long) struct OperationsTests {
  @Test(arguments: 1...UInt64(OperationsTrial.Scenario.allCases.count))
  func `every scenario keeps its promises`(seed: UInt64) {
    let report = OperationsTrial(seed: seed).run()
    #expect(report.violations.isEmpty, "tern-simulate --operations --seed \(seed): \(report.violations)")
  }

  /// The seed once made writes wait for a handover that failed.
  @Test func `instances stop together and start in order`() {
    var trial = OperationsTrial(seed: 121)
    trial.scenario = .orderedStart
    #expect(trial.run().violations.isEmpty)
  }

  @Test func `instances that were refused are not ready, and found nothing when the others are gone`() throws {
    let world: World = .discovering(3)
    try world.settle()
    for node in world.nodes[3...5] {
      (node.configuration.requirepass, node.configuration.masterauth) = (Array("new".utf8), Array("new".utf8))
      world.restart(node.host)
    }
    world.run(for: 3000)
    #expect(world.nodes[3].core?.status.unreadiness?.contains("has refused this instance") == true)
    #expect(Terminal(world, to: world.nodes[0])("TERN DOCTOR").hasPrefix("[AT RISK"))
    for host in 0...2 { world.crash(host) }
    world.run(for: 20_000)
    #expect(world.ledger.leaders.count == 1 && world.nodes[3...5].allSatisfy { $0.core?.status.unreadiness != nil })
  }

  @Test func `an empty instance that sees only itself is not ready`() {
    let world: World = .discovering(1)
    world.run(for: 3000)
    let probe = Terminal(world, to: world.nodes[0])
    #expect(probe("TERN READY") == "-NOTREADY 1 of 3 instances are running")
    #expect(probe("TERN READY X") == "-ERR syntax error")
  }

  @Test func `an instance with data is ready while it waits for the others, but not strictly`() throws {
    let world: World = .discovering(3)
    try world.settle()
    for host in 0...2 { world.crash(host) }
    world.restart(0)
    world.run(for: 3000)
    let probe = Terminal(world, to: world.nodes[0])
    #expect(probe("TERN READY") == "OK")
    #expect(probe("TERN READY STRICT").hasPrefix("-NOTREADY"))
  }

  @Test func `a follower whose stream lags is not ready`() throws {
    let world: World = .discovering(3)
    let (leader, others) = try world.settle()
    let probe = Terminal(world, to: others[0])
    #expect(probe("CLIENT PAUSE 4000 WRITE") == "OK" && Terminal(world, to: leader)("SET k v") == "OK")
    world.run(for: 3000)
    #expect(probe("TERN READY") == "-NOTREADY this instance has not caught up with the leader")
    world.run(for: 1500)
    #expect(probe("TERN READY") == "OK")
  }

  @Test func `a follower that is cut off says that it cannot know, and one that has outlived the others says DOWN`()
    throws
  {
    let world: World = .discovering(3)
    let (leader, others) = try world.settle()
    world.discovery = { _ in [0, 1, 2] }
    world.partition([others[0].host], from: [leader.host, others[1].host])
    world.run(for: 5000)
    let doctor = Terminal(world, to: others[0])
    #expect(doctor("TERN DOCTOR").hasPrefix("[UNKNOWN") && !doctor("TERN DOCTOR").contains("RECOVER"))
    #expect(doctor("TERN RECOVER").contains("may merely be cut off"))
    world.heal()
    for node in [leader, others[1]] { world.crash(node.host) }
    world.run(for: 5000)
    #expect(doctor("TERN DOCTOR").hasPrefix("[DOWN") && doctor("TERN READY").hasPrefix("-NOTREADY"))
  }

  @Test func `the doctor names followers that cannot reach each other, and a leader without memory`() throws {
    let world: World = .discovering(3)
    let (leader, others) = try world.settle()
    world.partition([others[0].host], from: [others[1].host])
    world.run(for: 3000)
    let doctor = Terminal(world, to: leader)
    #expect(doctor("TERN DOCTOR").hasPrefix("[AT RISK") && doctor("TERN DOCTOR").contains("cannot reach"))
    #expect(doctor("CONFIG SET maxmemory 1") == "OK")
    world.run(for: 500)
    #expect(
      Terminal(world, to: others[0])("TERN DOCTOR").hasPrefix(
        "[DOWN: the cluster takes no writes: the leader is out of memory"))
  }

  @Test func `a full leader refuses clients, also forwarded ones, and admits members and probes`() throws {
    let world: World = .discovering(3)
    let (leader, others) = try world.settle()
    #expect(Terminal(world, to: leader)("CONFIG SET maxclients 3") == "OK")
    let clients = (0..<3).map { _ in Terminal(world, to: others[0]) }
    let refusal = "-ERR max number of clients reached"
    #expect(clients.map { $0("INCR n") } == ["1", "2", refusal])
    let (direct, idle) = (Terminal(world, to: leader), Terminal(world, to: leader))
    #expect(direct("GET n") == refusal && Terminal(world, to: leader)("TERN READY") == "OK")
    world.crash(others[1].host)
    world.restart(others[1].host)
    try world.settle()
    #expect(idle.replies(1) == [refusal])
    world.run(for: 20)
    #expect(clients[2].isClosed && direct.isClosed && idle.isClosed && clients[0]("INCR n") == "3")
  }

  @Test(arguments: [true, false])
  func `a crashed member is trusted only if it has synced what it acknowledged`(syncsAlways: Bool) throws {
    let world: World = .discovering(3) { $0.syncsAlways = syncsAlways }
    let (leader, others) = try world.settle()
    #expect(Terminal(world, to: leader)("SET k v") == "OK")
    world.crash(leader.host)
    world.crash(others[0].host)
    world.restart(others[0].host)
    #expect(world.run(for: 5000) { $0.workingLeader != nil } == syncsAlways)
  }

  @Test(arguments: [true, false])
  func `a cluster without persistence goes on after two of three instances were replaced`(keepsLeader: Bool) throws {
    let world: World = .discovering(0)
    for node in world.nodes { node.configuration.appendonly = false }
    for host in 0...2 { world.restart(host) }
    let (leader, others) = try world.settle()
    #expect(Terminal(world, to: leader)("SET k v") == "OK")
    world.run(for: 100)
    let replaced = [others[0], keepsLeader ? others[1] : leader]
    for node in replaced {
      world.crash(node.host)
      node.wipe()
    }
    for host in [replaced[0].host, 3] { world.restart(host) }
    try world.settle()
    #expect(Terminal(world, to: world.nodes[3])("GET k") == "v")
  }

  @Test func `a cluster without persistence does not split while its voters are merely silent`() throws {
    let world: World = .discovering(0)
    for node in world.nodes { node.configuration.appendonly = false }
    for host in 0...4 { world.restart(host) }
    try world.settle()
    let majority = world.voters.prefix(2).compactMap { $0?.host }
    world.partition(majority, from: (0...4).filter { !majority.contains($0) })
    world.run(for: 30_000)
    #expect(!world.transcript.contains { $0.contains("TERN RECOVER") })
  }
}
