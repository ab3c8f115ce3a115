import SimulationTrials
import TernNode
import TernQuorum
import TernReplication
import TestSupport
import Testing

@testable import TernSimulation

/// Instances with one configuration found a cluster, and keep its voters complete.
@Suite(.long) struct DiscoveryTests {
  private func wait(of node: SimulatedNode) -> String { node.core?.clusterWait ?? "" }

  @Test(arguments: [1, 661_235_403] as [UInt64])
  func `instances that come, go and fail break no promise`(seed: UInt64) {
    let report: Trial.Report = MembershipTrial(seed: seed).run()
    #expect(report.violations.isEmpty, "tern-simulate --membership --seed \(seed)")
    #expect(report.acknowledgedWrites > 50)
  }

  @Test func `a seed replays exactly when a stopped leader continues with many quiet clients`() {
    let transcripts: [[String]] = (0..<2).map { _ in MembershipTrial(seed: 4).run(keepsTranscript: true).transcript }
    #expect(transcripts[0] == transcripts[1] && transcripts[0].count > 50)
  }

  @Test func `a service goes from 1 to 3 to 5 to 3 instances and to new machines, and never pauses for 2 seconds`()
    throws
  {
    let world: World = .discovering(1) { ($0.size, $0.machines) = (1, 8) }
    try world.settle(voters: 1)
    var workload: Workload = Workload()
    (workload.usesAnyMember, workload.readShare) = (true, 0.2)
    world.startWorkload(clients: 3, workload)
    var (writes, writtenAt, longest): (Int, Int64, Int64) = (0, world.now, 0)
    func watch(_ world: World) {
      if world.history.acknowledgedWrites > writes {
        (writes, writtenAt) = (world.history.acknowledgedWrites, world.now)
      }
      longest = max(longest, world.now - writtenAt)
      world.after(50, watch)
    }
    watch(world)
    func start(_ host: Int, size: Int) {
      world.deploy(size: size, on: world.nodes[host])
      world.restart(host)
      #expect(world.run(for: 10_000) { $0.nodes[host].core?.status.unreadiness == nil })
    }
    func stop(_ host: Int) {
      world.stop(world.nodes[host])
      #expect(world.run(for: 5000) { !$0.nodes[host].isUp })
    }
    for (size, hosts) in [(3, 1...2), (5, 3...4)] {
      for host in hosts { start(host, size: size) }
      try world.settle(voters: size)
    }
    for host in 0...4 {
      stop(host)
      start(host, size: 3)
    }
    for host in 3...4 { stop(host) }
    try world.settle()
    for host in 0...2 {
      start(host + 5, size: 3)
      stop(host)
    }
    let leader: SimulatedNode = try world.settle().leader
    #expect(Set(world.voters.map { $0?.host }) == [5, 6, 7])
    #expect(longest < 2000 && writes > 300)
    let states: [String: KeyState] = world.concludeHistory(at: leader)
    #expect(world.history.lostWrites { states[$0] } == 0)
    #expect(world.history.violations() + world.ledger.violations == [])
  }

  @Test(arguments: 1...5 as ClosedRange<UInt64>)
  func `a first start elects once, and warns of no loss`(seed: UInt64) throws {
    let world: World = .discovering(5, seed: seed)
    try world.settle()
    #expect(world.ledger.leaders.count == 1)
    #expect(!world.transcript.contains { $0.contains("may be lost") })
  }

  @Test func `too few instances wait and say why, and are not ready while they are empty`() throws {
    let world: World = .discovering(2)
    world.run(for: 5000)
    #expect(
      wait(of: world.nodes[0]) == "2 of 3 instances are running" && world.nodes[0].core?.status.unreadiness != nil)
    #expect(
      Terminal(world, to: world.nodes[1])("TERN DOCTOR").hasPrefix(
        "[DOWN: the cluster takes no writes: 2 of 3 instances"))
    world.restart(2)
    try world.settle()
  }

  @Test(arguments: [(true, "-NOLEADER "), (false, "-READONLY You can't write against a read only replica. Cause: ")])
  func `a write without a leader is told the cause and the remedy`(forwards: Bool, start: String) {
    let world: World = .discovering(1) { setup in
      setup.forwards = forwards
      setup.timeout = 500
    }
    world.run(for: 3000)
    let cause: String = "this member has no leader: 1 of 3 instances are running."
    let remedy: String = "If instances are missing, start them or correct their addresses. TERN DOCTOR says more"
    #expect(Terminal(world, to: world.nodes[0])("SET k v") == "\(start)\(cause) \(remedy)")
  }

  @Test func `the halves of a partitioned first start found nothing until it heals`() throws {
    let world: World = .discovering(6)
    world.partition([0, 1, 2], from: [3, 4, 5])
    world.run(for: 8000)
    #expect(world.ledger.leaders.isEmpty)
    #expect(
      wait(of: world.nodes[0]).hasPrefix(
        "too few of the 6 addresses answer, and the others may have a cluster; 10.0.0.4:6379"))
    world.heal()
    try world.settle()
  }

  @Test func `new instances that have seen a cluster found no second one`() throws {
    let world: World = .discovering(3)
    try world.settle()
    for host in 1...2 { world.crash(host) }
    world.crash(0)
    world.restart(0)
    for host in 3...5 { world.restart(host) }
    world.run(for: 3000)
    world.crash(0)
    world.run(for: 15_000)
    #expect(world.ledger.leaders.count == 1)
    #expect(wait(of: world.nodes[4]).hasPrefix("the cluster that was at 10.0.0.1:6379 does not answer"))
  }

  @Test func `a name that leads to two clusters joins neither to the other, and a newcomer waits`() throws {
    let world: World = .discovering(0) { $0.size = 1 }
    world.discovery = { [$0.host] }
    for host in 0...1 { world.restart(host) }
    world.run(for: 3000)
    for host in 0...1 { #expect(Terminal(world, to: world.nodes[host])("SET owner \(host)") == "OK") }
    world.discovery = { _ in [0, 1, 2] }
    world.restart(2)
    world.run(for: 8000)
    for host in 0...1 { #expect(Terminal(world, to: world.nodes[host])("GET owner") == "\(host)") }
    #expect(
      Terminal(world, to: world.nodes[0])("TERN DOCTOR").contains("10.0.0.2:6379 has the data of another cluster"))
    #expect(wait(of: world.nodes[2]).hasPrefix("discovery leads to 2 clusters with one name"))
  }

  @Test
  func `beside another cluster, the doctor of a lone member suspects its directory and does not suggest a recovery`()
    throws
  {
    let world: World = .discovering(0)
    world.ledger.expectsAlarms = true
    world.discovery = { $0.host < 3 ? [0, 1, 2] : [3, 4, 5] }
    for host in 0...5 { world.restart(host) }
    world.run(for: 5000)
    for host in [0, 3] { #expect(Terminal(world, to: world.nodes[host])("SET owner \(host)") == "OK") }
    for host in 0...2 { world.crash(host) }
    world.discovery = { _ in [0, 3, 4, 5] }
    world.restart(0)
    world.run(for: 8000)
    let advice = Terminal(world, to: world.nodes[0])("TERN DOCTOR")
    #expect(
      advice.hasPrefix("[DOWN") && advice.contains("the wrong directory") && !advice.contains("TERN RECOVER"),
      "\(advice)")

    for host in 3...5 { world.crash(host) }
    world.run(for: 8000)
    #expect(Terminal(world, to: world.nodes[0])("TERN DOCTOR").contains("see TERN RECOVER"))
  }

  @Test func `an absent voter keeps its seat until a stand-by is ready, and returns as a stand-by`() throws {
    let world: World = .discovering(3)
    let gone: SimulatedNode = try world.settle().others[0]
    world.crash(gone.host)
    world.run(for: 6000)
    #expect(world.voters.count == 3 && world.voters.count { $0 == nil } == 1)
    let leader: SimulatedNode = try #require(world.workingLeader)
    #expect(Terminal(world, to: leader)("TERN DOCTOR").hasPrefix("[AT RISK"))
    world.restart(3)
    try world.settle()
    world.restart(gone.host)
    try world.settle()
    #expect(!world.voters.contains { $0 === gone } && world.ledger.leaders.count == 1)
    let diagnosis: String = Terminal(world, to: gone)("TERN DOCTOR")
    #expect(
      diagnosis.hasPrefix("[SAFE: the cluster takes writes, and it can lose 1 of 3 voters now.")
        && diagnosis.contains("stand-by"))
  }

  @Test func `an instance that flaps gets no seat`() throws {
    let world: World = .discovering(3)
    world.crash(try world.settle().others[0].host)
    for _ in 0..<10 {
      world.restart(3)
      world.run(for: 600)
      world.crash(3)
      world.run(for: 300)
    }
    #expect(world.presentLeader?.members.version.number == 1)
  }

  @Test func `voters are spread over the zones`() throws {
    let world: World = .discovering(0) { $0.zones = 3 }
    for host in [0, 3, 6] { world.restart(host) }
    #expect(
      Terminal(world, to: try world.settle().leader)("TERN DOCTOR").contains(
        "A failure of the zone zone-0 would stop writes"))
    for host in 1...2 { world.restart(host) }
    world.run(for: 5000)
    try world.settle()
    #expect(Set(world.voters.compactMap { $0.map { $0.host % 3 } }) == [0, 1, 2])
  }

  @Test func `a leader that is stopped before the others have caught up still hands over`() throws {
    let world: World = .discovering(3)
    #expect(world.run(for: 20_000) { $0.presentLeader != nil })
    let first: SimulatedNode = try #require(world.presentLeader?.node)
    world.stop(first)
    #expect(world.run(for: 3000) { _ in !first.isUp })
    #expect(world.transcript.contains { $0.contains("role is handed over") })
    #expect(world.run(for: 300) { $0.workingLeader != nil })
  }

  @Test func `a copy of a voter's directory gets an id of its own`() throws {
    let world: World = .discovering(3)
    let original: SimulatedNode = try world.settle().others[0]
    #expect(world.nodes[3].disk.store(promise: try #require(original.disk.promise)) == nil)
    world.nodes[3].disk.isDamaged = true
    world.restart(3)
    try world.settle()
    #expect(world.nodes[3].memberName != original.memberName && world.voters.contains { $0 === original })
    #expect(world.ledger.violations == [])
  }

  @Test func `each change by hand is one command, on any instance`() throws {
    let world: World = .discovering(4) { $0.forwards = false }
    var (leader, others): (SimulatedNode, [SimulatedNode]) = try world.settle()
    let standby: SimulatedNode = try #require(others.first { node in !world.voters.contains { $0 === node } })
    let terminal: Terminal = Terminal(world, to: standby)
    #expect(terminal("TERN HANDOVER \(standby.address):6379").hasSuffix("is not a voter that is up to date"))
    #expect(terminal("TERN MEMBERS ADD \(standby.address):6379") == "OK")
    try world.settle()
    #expect(terminal("TERN HANDOVER \(standby.memberName ?? "")") == "OK")
    (leader, others) = try world.settle()
    #expect(leader === standby)
    #expect(Terminal(world, to: others[0])("TERN MEMBERS REMOVE \(standby.address):6379") == "OK")
    world.run(for: 4000)
    try world.settle()
    #expect(!world.voters.contains { $0 === standby })
    #expect(Terminal(world, to: standby)("TERN MEMBERS REMOVE 0123456789ab") == "-ERR 0123456789ab is not a member")
  }

  @Test(arguments: [false, true]) func `empty instances do not make the survivor of a lost majority ready`(hasLed: Bool)
    throws
  {
    let (world, survivor, _) = try survivorBesideEmptyInstances(hasLed: hasLed)
    #expect(Terminal(world, to: survivor)("TERN READY").hasPrefix("-NOTREADY"))
  }

  @Test func `an empty instance recovers only when it reaches none with data`() throws {
    let (world, survivor, empty) = try survivorBesideEmptyInstances(hasLed: false)
    for order in ["TERN RECOVER", "TERN RECOVER FORCE"] {
      #expect(
        Terminal(world, to: empty)(order).hasPrefix("-ERR this member is empty, and \(survivor.address):6379 has data"))
    }
    world.crash(survivor.host)
    world.run(for: 3000)
    #expect(Terminal(world, to: empty)("TERN RECOVER").contains("the other members have will be lost"))
  }

  private func survivorBesideEmptyInstances(hasLed: Bool) throws -> (
    world: World, survivor: SimulatedNode, empty: SimulatedNode
  ) {
    let world: World = .discovering(3)
    let (leader, others) = try world.settle()
    #expect(Terminal(world, to: leader)("SET k v") == "OK")
    let (survivor, lost) = hasLed ? (leader, others) : (others[0], [leader, others[1]])
    for node in lost { world.crash(node.host) }
    world.run(for: 3000)
    for node in lost {
      node.wipe()
      world.restart(node.host)
    }
    world.run(for: 5000)
    return (world, survivor, lost[0])
  }

  @Test func `the survivor of a lost majority recovers, restarts by itself, and gets new voters`() throws {
    let world: World = .discovering(3)
    let (leader, others): (SimulatedNode, [SimulatedNode]) = try world.settle()
    #expect(Terminal(world, to: leader)("SET k v") == "OK")
    world.run(for: 100)
    for node in [leader, others[1]] { world.crash(node.host) }
    world.run(for: 3000)
    #expect(Terminal(world, to: others[0])("TERN RECOVER FORCE") == "OK")
    world.crash(others[0].host)
    for host in [others[0].host, 3, 4] { world.restart(host) }
    for _ in 0..<1000 where world.nodes[3...4].contains(where: { $0.core?.status.unreadiness(isStrict: true) != nil }) {
      world.run(for: 10)
    }
    #expect(world.voters.count == 3, "a deploy may stop an instance as soon as the new ones are strictly ready")
    try world.settle()
    #expect(Terminal(world, to: world.nodes[4])("GET k") == "v")
  }
}
