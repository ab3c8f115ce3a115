import TernEngine
import TestSupport
import Testing

@testable import TernNode
@testable import TernSimulation

/// The comparison of the members' data (quorum rule 23), in clusters with discovery.
@Suite(.long) struct ComparisonTests {
  private let world = World.discovering(3)
  private let leader: SimulatedNode
  private let followers: [SimulatedNode]

  init() throws {
    (leader, followers) = try world.settle()
    try #require(Terminal(world, to: leader)("MSET balance 100 name ada") == "OK")
    world.run(for: 100)
  }

  private func findings(of node: SimulatedNode) -> ComparisonFindings? { node.core?.quorum?.comparison.findings }

  private func check(on node: SimulatedNode) -> String {
    let terminal = Terminal(world, to: node)
    terminal.send(["TERN CHECK"])
    return terminal.replies(1, within: 20_000).first ?? "no reply"
  }

  private func ownValue(of key: String, on node: SimulatedNode) -> String? {
    Terminal(world, to: node).pipeline("CLIENT DURABILITY async", "GET \(key)").last
  }

  @Test(arguments: 16...19 as ClosedRange<UInt64>) func `damaged data are found under load`(seed: UInt64) {
    var trial = OperationsTrial(seed: seed)
    trial.scenario = .damagedData
    let report = trial.run()
    #expect(report.violations.isEmpty, "\(report.violations)")
  }

  @Test func `a comparison works on every member, and writes nothing`() {
    world.run(for: 1000)
    let end = leader.core?.engine.log.endOffset
    for node in [leader] + followers { #expect(check(on: node).contains("members ok differing_members 0")) }
    world.run(for: 10_000)
    for node in [leader] + followers {
      #expect(node.core?.engine.log.endOffset == end)
      #expect(node.core?.quorum?.comparison.holdsSnapshot == false)
    }
  }

  @Test func `a follower that differs stops serving until it has copied the data, and everybody names it`() throws {
    let odd = followers[0]
    let name = try #require(odd.memberName)
    var asideCount = 0
    odd.intercept = { effect in
      if case .inspect(.setAside) = effect { asideCount += 1 }
      return false
    }
    // The full sync waits.
    #expect(Terminal(world, to: leader)("CONFIG SET repl-diskless-sync-delay 2") == "OK")
    odd.damage(by: "DEL", "balance")
    odd.damage(by: "SET", "stray", "1")
    let reply = check(on: followers[1])
    #expect(reply.hasPrefix("[status err problems 1"))
    #expect(reply.contains("difference0 \(name) 'balance' (missing), 'stray' (extra)"))
    try #require(world.run(for: 1000) { _ in odd.core?.syncs.hidesData == true })
    #expect(odd.core?.status.unreadiness?.contains("is copying") == true)
    #expect(odd.core?.engine.hostRefusal(writes: false) != nil)
    let diagnosis = leader.core?.status.diagnosis ?? []
    #expect(diagnosis.first == "AT RISK: the cluster takes writes, and the data of its members differ.")
    #expect(diagnosis.contains { $0.hasPrefix("ALARM") && $0.contains(name) && $0.contains("'balance'") })

    try #require(world.run(for: 20_000) { $0.nodes.allSatisfy { findings(of: $0)?.alarm == nil } })
    #expect(ownValue(of: "balance", on: odd) == "100")
    #expect(asideCount == 1)
    let laterDiagnosis = Terminal(world, to: leader)("TERN DOCTOR")
    #expect(laterDiagnosis.hasPrefix("[SAFE"))
    #expect(laterDiagnosis.contains("agree again, but"))
  }

  @Test func `two followers with the same fault erase nothing, and TERN DISCARD on one of them repairs both`() throws {
    for follower in followers { follower.damage(by: "DEL", "balance") }
    #expect(check(on: leader).contains("differing_members 2"))
    world.run(for: 10_000)
    #expect(([leader] + followers).map { ownValue(of: "balance", on: $0) } == ["100", "nil", "nil"])
    #expect(Terminal(world, to: followers[0])("INFO replication").contains("tern_alarm:the members' data differ"))
    #expect(findings(of: leader)?.alarmCount == 1)
    #expect(Terminal(world, to: leader)("TERN DISCARD").hasPrefix("-ERR this member has no alarm"))
    #expect(Terminal(world, to: followers[0])("TERN DISCARD") == "OK")
    try #require(world.run(for: 30_000) { _ in findings(of: leader)?.alarm == nil })
    #expect(followers.map { ownValue(of: "balance", on: $0) } == ["100", "100"])
  }

  /// The leader has a wrong balance, and all members know of the difference.
  private func damageLeader() throws {
    leader.damage(by: "SET", "balance", "900")
    try #require(check(on: leader).contains("differing_members 2"))
    world.run(for: 500)
  }

  private func replaceDisk(of node: SimulatedNode) {
    world.crash(node.host)
    node.wipe()
    world.restart(node.host)
  }

  private func expectRepair(to balance: String) throws {
    let all: [SimulatedNode] = [leader] + followers
    try #require(world.run(for: 40_000) { _ in all.allSatisfy { findings(of: $0)?.alarm == nil } })
    try world.settle()
    #expect(all.map { Terminal(world, to: $0)("GET balance") } == [balance, balance, balance])
    #expect(Terminal(world, to: leader)("TERN DOCTOR").hasPrefix("[SAFE"))
  }

  @Test func `a leader that its followers contradict serves nothing, until a handover repairs it`() throws {
    try damageLeader()
    for command in ["GET balance", "INCR balance"] {
      #expect(Terminal(world, to: leader)(command).hasPrefix("-MASTERDOWN the members' data differ"))
    }
    #expect(Terminal(world, to: followers[0])("INCR balance").hasPrefix("-MASTERDOWN"))
    #expect(leader.core?.engine.hostRefusal(writes: false) != nil)
    #expect(leader.core?.status.unreadiness != nil)
    #expect(ownValue(of: "balance", on: leader) == "900")
    for node in [leader] + followers {
      let diagnosis: String = Terminal(world, to: node)("TERN DOCTOR")
      #expect(diagnosis.hasPrefix("[DOWN"))
      #expect(diagnosis.contains("TERN HANDOVER"))
    }
    #expect(Terminal(world, to: followers[0])("TERN HANDOVER") == "OK")
    try expectRepair(to: "100")
  }

  @Test func `a copy of a damaged leader outvotes nobody, also after restarts and under each leader`() throws {
    let (copy, witness): (SimulatedNode, SimulatedNode) = (followers[0], followers[1])
    try damageLeader()
    replaceDisk(of: copy)
    world.run(for: 15_000)
    try #require(ownValue(of: "balance", on: copy) == "900")
    #expect(Terminal(world, to: copy)("GET balance").hasPrefix("-MASTERDOWN"))
    // Only the copy's files have the wrong value, so the first leader is damaged again after its restart.
    for node in [leader] + followers { world.crash(node.host) }
    for node in [leader] + followers { world.restart(node.host) }
    leader.damage(by: "SET", "balance", "900")
    for next in [leader, copy, witness] {
      world.run(for: 3000)
      try #require(Terminal(world, to: witness)("TERN HANDOVER \(next.memberName ?? "")") == "OK")
      world.run(for: 8000)
      #expect(ownValue(of: "balance", on: witness) == "100")
      for node in [leader] + followers { #expect(Terminal(world, to: node)("TERN DOCTOR").hasPrefix("[DOWN")) }
    }
    #expect(Terminal(world, to: leader)("TERN DISCARD") == "OK")
    try expectRepair(to: "100")
  }

  @Test func `a copy that is made before the damage is found outvotes nobody`() throws {
    leader.damage(by: "SET", "balance", "900")
    replaceDisk(of: followers[0])
    world.run(for: 20_000)
    #expect(followers.map { ownValue(of: "balance", on: $0) } == ["900", "100"])
  }

  @Test func `a dispute outlasts the members that differed, until an operator accepts the leader's data`() throws {
    try damageLeader()
    for follower in followers {
      replaceDisk(of: follower)
      world.run(for: 15_000)
    }
    for node in [leader] + followers { #expect(Terminal(world, to: node)("TERN DOCTOR").hasPrefix("[DOWN")) }
    #expect(Terminal(world, to: followers[0])("TERN DISCARD") == "OK")
    try expectRepair(to: "900")
  }

  @Test func `the alarm lasts while the member that differed is away`() {
    for follower in followers { follower.damage(by: "DEL", "balance") }
    #expect(check(on: leader).hasPrefix("[status err"))
    followers[0].damage(by: "SET", "balance", "100")
    world.crash(followers[1].host)
    world.run(for: 500)
    #expect(check(on: leader).hasPrefix("[status err"))
    world.restart(followers[1].host)
    #expect(world.run(for: 30_000) { _ in findings(of: leader)?.alarm == nil })
  }

  @Test func `a later difference of another member does not displace the member that is away`() throws {
    let away = try #require(followers[1].memberName)
    for follower in followers { follower.damage(by: "DEL", "balance") }
    #expect(check(on: leader).contains("differing_members 2"))
    world.crash(followers[1].host)
    world.run(for: 500)
    #expect(check(on: leader).contains("differing_members 2"))
    followers[0].damage(by: "SET", "balance", "100")
    #expect(check(on: leader).hasPrefix("[status err"))
    #expect(findings(of: leader)?.alarm?.contains(away) == true)
  }

  @Test func `a member is compared soon after its restart, also in an idle cluster`() throws {
    try #require(world.run(for: 10_000) { _ in findings(of: leader)?.latest != nil })
    world.crash(followers[0].host)
    world.restart(followers[0].host)
    try world.settle()
    followers[0].damage(by: "DEL", "balance")
    #expect(world.run(for: 10_000) { _ in findings(of: leader)?.alarm != nil })
  }

  @Test func `a member without a leader says that nothing was compared`() {
    world.partition([followers[0].host], from: [leader.host, followers[1].host])
    #expect(check(on: followers[0]).contains("members not compared"))
  }

  @Test func `the simulator notices a follower whose keys change outside the log`() throws {
    let core = try #require(followers[0].core)
    world.perform(in: followers[0]) { core, _ in
      _ = core.load(["SET", "balance", "1"].map { Array($0.utf8) }, core.openLoader())
    }
    #expect(world.ledger.violations.last?.contains("a call has changed its key 'balance'") == true)
    _ = core.load(["DEL", "name"].map { Array($0.utf8) }, core.openLoader())
    world.run(for: 100)
    #expect(world.ledger.violations.last?.contains("from 2 to 1 keys") == true)
  }
}
