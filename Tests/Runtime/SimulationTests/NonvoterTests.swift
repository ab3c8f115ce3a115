import TernNode
import TernQuorum
import TestSupport
import Testing

@testable import TernSimulation

/// The machines from 4 on have `tern-votes no`.
@Suite(.long) struct NonvoterTests {
  private let world: World = .discovering(0) { ($0.machines, $0.nonvoters) = (4, 3) }
  private var worker: SimulatedNode { world.nodes[4] }

  private func start(_ hosts: Int...) { for host in hosts { world.restart(host) } }

  @Test func `non-voters neither found a cluster nor delay its founding, and their size does not count`() throws {
    world.deploy(size: 5, on: worker)
    start(0, 1, 4, 5, 6)
    world.run(for: 4000)
    #expect(world.ledger.leaders.isEmpty && world.nodes[0].core?.clusterWait?.hasPrefix("2 of 3 instances") == true)
    start(2)
    let diagnosis = Terminal(world, to: try world.settle().leader)("TERN DOCTOR")
    #expect(diagnosis.hasPrefix("[SAFE") && diagnosis.contains("non-voter") && !diagnosis.contains("differ"))
    #expect(world.ledger.violations == [])
  }

  @Test func `a non-voter reads and writes, and takes no seat by itself or by order`() throws {
    start(0, 1, 2, 4)
    world.crash(try world.settle().leader.host)
    world.run(for: 6000)
    let terminal = Terminal(world, to: worker)
    #expect(terminal.pipeline("SET k v", "GET k") == ["OK", "v"])
    for order in ["HANDOVER \(worker.address):6379", "MEMBERS ADD \(worker.address):6379", "RECOVER FORCE"] {
      #expect(terminal("TERN " + order).contains("has tern-votes no"))
    }
    #expect(terminal("REPLICAOF NO ONE").hasPrefix("-ERR REPLICAOF is not allowed"))
    #expect(world.ledger.violations == [])
  }

  @Test func `a voter that returns as a non-voter is not elected, and is unready until it is replaced`() throws {
    start(0, 1, 2)
    let (leader, others) = try world.settle()
    world.crash(others[0].host)
    others[0].configuration.membership.votes = false
    start(others[0].host)
    world.run(for: 2000)
    #expect(
      others[0].core?.status.unreadiness?.contains("still has a seat") == true
        && leader.core?.clusterReport?.tolerance == 0)
    world.crash(others[1].host)
    #expect(Terminal(world, to: leader)("SET k v") == "OK")
    world.crash(leader.host)
    start(others[1].host)
    #expect(!world.run(for: 4000) { $0.workingLeader != nil })
    start(leader.host, 3)
    try world.settle()
    #expect(Terminal(world, to: world.nodes[3])("GET k") == "v" && world.ledger.violations == [])
  }

  @Test func `after a crash, only non-voters are expendable until the replacement has its seat`() throws {
    func expendable() -> [Int] { world.nodes.filter { $0.core?.status.isExpendable == true }.map(\.host) }
    start(0, 1, 2, 4)
    let gone = try world.settle().others[0]
    #expect(expendable() == [0, 1, 2, 4])
    world.crash(gone.host)
    start(3)
    world.run(for: 100)
    #expect(expendable() == [4] && !world.nodes.contains { $0.core?.status.isIndispensable == true })
    #expect(world.run(for: 10_000) { _ in expendable() != [4] })
    #expect(world.voters.count == 3 && world.voters.allSatisfy { $0?.remembers == true })
  }

  /// Leaves the data only on the worker, which discovery does not list.
  private func loseVoters() throws {
    world.discovery = { _ in [0, 1, 2] }
    start(0, 1, 2, 4)
    try world.settle()
    #expect(Terminal(world, to: worker).pipeline("SET k v", "GET k") == ["OK", "v"])
    for node in world.nodes[0...2] {
      world.stop(node)
      #expect(world.run(for: 3000) { _ in !node.isUp })
      node.wipe()
    }
  }

  private func diagnosis(on host: Int) -> String {
    world.nodes[host].core?.status.diagnosis.joined(separator: "\n") ?? ""
  }

  @Test func `empty voters wait for the data of an unlisted non-voter, and get them by the doctor's advice`() throws {
    try loseVoters()
    start(0, 1, 2)
    world.run(for: 5000)
    try #require(diagnosis(on: 0).hasPrefix("DOWN") && diagnosis(on: 0).contains("\(worker.address):6379 has the data"))
    #expect(world.nodes[0].core?.status.unreadiness != nil)
    for host in [2, 4] { world.stop(world.nodes[host]) }
    world.run(for: 3000)
    world.moveVolume(of: worker, to: world.nodes[2])
    start(2)
    world.run(for: 2000)
    #expect(diagnosis(on: 2).contains("TERN RECOVER"))
    _ = Terminal(world, to: world.nodes[2])("TERN RECOVER FORCE")
    world.run(for: 5000)
    #expect(diagnosis(on: 0).hasPrefix("SAFE") && Terminal(world, to: world.nodes[0])("GET k") == "v")
  }

  @Test func `the doctor names an unlisted non-voter that was away at the new founding, until it stops`() throws {
    world.ledger.expectsAlarms = true
    try loseVoters()
    world.crash(4)
    start(0, 1, 2)
    world.run(for: 5000)
    start(4)
    world.run(for: 1000)
    #expect(diagnosis(on: 0).contains("may have the last copy"))
    for _ in 0..<220 {
      world.run(for: 50)
      try #require(diagnosis(on: 0).hasPrefix("AT RISK"))
    }
    world.crash(4)
    world.run(for: 3000)
    #expect(diagnosis(on: 0).hasPrefix("SAFE"))
  }

  @Test func `a non-voter that has lost its cluster does not hold up another that reuses one address`() throws {
    try loseVoters()
    world.discovery = { $0.host == 4 ? [0, 1, 2] : [2, 3, 5] }
    world.nodes[5].configuration.membership.votes = true
    start(2, 3, 5)
    world.run(for: 5000)
    #expect(diagnosis(on: 2).hasPrefix("SAFE"))
  }

  @Test func `the only configured voter is indispensable`() throws {
    let small: World = .discovering(2) { $0.size = 1 }
    let (leader, others) = try small.settle(voters: 1)
    #expect(leader.core?.status.isExpendable == false && leader.core?.status.isIndispensable == true)
    #expect(others[0].core?.status.isExpendable == true)
  }
}
