import TernNode
import TernQuorum
import TernReplication
import TestSupport
import Testing

@testable import TernSimulation

/// Most voters get SIGTERM. `OperationsTrial` has the random orders, and voters that return while cut off from the
/// leader.
@Suite(.long) struct DepartureTests {
  private func stop(_ nodes: [SimulatedNode], in world: World) {
    for node in nodes {
      world.stop(node)
      #expect(world.run(for: 3000) { _ in !node.isUp })
    }
  }

  @Test(arguments: [3, 5])
  func `writes wait with undiminished copies, and go on with an empty instance`(size: Int) throws {
    let world: World = .discovering(size) {
      $0.size = size
      $0.keepsSeats = false
    }
    let (leader, others) = try world.settle(voters: size)
    #expect(Terminal(world, to: leader)("SET k v") == "OK")
    stop(others.prefix(size / 2) + [leader], in: world)
    world.run(for: 5000)
    let rest = try #require(world.presentLeader)
    #expect(rest.members.copies == size / 2 + 1 && world.workingLeader == nil)
    #expect(Terminal(world, to: rest.node)("TERN DOCTOR").contains("as soon as one more instance runs"))
    world.restart(6)
    #expect(world.run(for: 5000) { $0.workingLeader != nil })
    #expect(
      Terminal(world, to: world.nodes[6]).pipeline("GET k", "SET k w") == ["v", "OK"] && world.ledger.violations == [])
  }

  @Test(arguments: [400, 900] as [Int64])
  func `all voters stop together on slow disks, and leave the cluster to the stand-bys`(sync: Int64) throws {
    let world: World = .discovering(3) { $0.keepsSeats = false }
    let (leader, followers) = try world.settle()
    for host in 3..<6 { world.restart(host) }
    try world.settle()
    let client = Terminal(world, to: world.nodes[3])
    let voters = [leader] + followers
    world.faults.diskLatency = sync...sync
    for _ in 0..<3 { client("INCR n") }
    for voter in voters { world.stop(voter) }
    var count = 3
    let killedAt = world.now + 30_000
    while voters.contains(where: \.isUp), world.now < killedAt { count = Int(client("INCR n")) ?? count }
    #expect(voters.allSatisfy { !$0.isUp })
    #expect(!world.transcript.contains { $0.contains("The handover has not ended") })
    #expect(Set(world.voters.map { $0?.host }) == [3, 4, 5])
    #expect(client("INCR n") == "\(count + 1)" && world.ledger.violations == [])
  }

  @Test func `a newcomer that has never met the absent voter can leave again`() throws {
    let world: World = .discovering(3) { $0.keepsSeats = false }
    let (leader, others) = try world.settle()
    stop(others, in: world)
    for host in [5, 6] {
      world.run(for: 3000)
      world.restart(host)
      world.run(for: 4000)
      #expect(Terminal(world, to: leader)("SET k v") == "OK")
      stop([world.nodes[host]], in: world)
    }
    #expect(world.ledger.violations == [])
  }

  @Test(arguments: [1, 60, 120] as [Int64])
  func `the last two voters stop together, and leave the cluster to a stand-by`(latency: Int64) throws {
    let world: World = .discovering(3) {
      $0.replaceAfter = 60_000
      $0.keepsSeats = false
    }
    let (leader, others) = try world.settle()
    stop([others[0]], in: world)
    others[0].wipe()
    world.restart(others[0].host)
    world.run(for: 2000)
    let usual = world.faults.latency
    world.faults.latency = latency...latency
    for node in [others[1], leader] { world.stop(node) }
    #expect(world.run(for: 15_000) { _ in !leader.isUp && !others[1].isUp })
    world.faults.latency = usual
    for host in [5, 6] { world.restart(host) }
    world.run(for: 1000)
    #expect(world.run(for: 5000) { $0.workingLeader != nil }, "\(world.transcript.suffix(60).joined(separator: "\n"))")
    #expect(world.ledger.violations == [])
  }

  /// Stops all voters beside three stand-bys, on slow machines. Returns what was logged until they have ended.
  private func replaceVoters(in world: World, shutdownTimeout: Int = 10, followersAfter delay: Int64 = 0) throws
    -> [String]
  {
    for node in world.nodes { node.configuration.shutdownTimeout = shutdownTimeout }
    for host in 0..<3 { world.restart(host) }
    let (leader, others) = try world.settle()
    for host in 3..<6 { world.restart(host) }
    try world.settle()
    let usual = world.faults
    defer { world.faults = usual }
    world.faults.latency = 100...120
    world.faults.diskLatency = 300...400
    world.run(for: 2000)
    let start = world.transcript.count
    world.stop(leader)
    world.run(for: delay)
    for node in others { world.stop(node) }
    #expect(world.run(for: 15_000) { _ in !leader.isUp && !others.contains(where: \.isUp) })
    return Array(world.transcript[start...])
  }

  @Test(arguments: [0, 400] as [Int64])
  func `voters that stop together elect a stand-by, and none of themselves`(delay: Int64) throws {
    let world: World = .discovering(0)
    let lines = try replaceVoters(in: world, followersAfter: delay)
    #expect(lines.count { $0.contains("is elected") } == 1, "\(lines.joined(separator: "\n"))")
    #expect(world.run(for: 5000) { $0.workingLeader != nil } && world.ledger.violations == [])
  }

  @Test func `a voter that runs out of time does not claim to have handed over`() throws {
    let lines = try replaceVoters(in: .discovering(0), shutdownTimeout: 1)
    let timedOut = lines.count { $0.contains("has not ended within shutdown-timeout") }
    let handedOver = lines.count { $0.contains("is handed over") }
    // A second can be enough to move one seat.
    #expect(timedOut >= 2 && timedOut + handedOver <= 3)
  }

  @Test(arguments: [0, 1], [0, 3000] as [Int64])
  func `the last voter to stop restarts with either of the others`(other: Int, pause: Int64) throws {
    let world: World = .discovering(3) { $0.keepsSeats = false }
    let (leader, others) = try world.settle()
    stop(others, in: world)
    world.run(for: pause)
    stop([leader], in: world)
    for node in [leader, others[other]] { world.restart(node.host) }
    #expect(world.run(for: 5000) { $0.workingLeader != nil })
  }

  @Test func `voters that have once restarted in place are replaced by empty instances`() throws {
    let world: World = .discovering(3) { $0.keepsSeats = false }
    for node in try world.settle().others {
      stop([node], in: world)
      world.restart(node.host)
      try world.settle()
    }
    let (leader, others) = try world.settle()
    #expect(Terminal(world, to: leader)("SET k v") == "OK")
    stop(others, in: world)
    world.run(for: 3000)
    for host in [5, 6] { world.restart(host) }
    try world.settle()
    #expect(
      Terminal(world, to: world.nodes[6]).pipeline("GET k", "SET k w") == ["v", "OK"] && world.ledger.violations == [])
  }

  @Test func `voters that stop together, or have tern-keep-seat, keep their seats`() throws {
    let world: World = .discovering(3) { $0.keepsSeats = false }
    try world.settle()
    let members = world.presentLeader?.members
    for node in world.nodes[0...2] { world.stop(node) }
    #expect(world.run(for: 5000) { !$0.nodes.contains(where: \.isUp) })
    #expect(
      world.nodes[0...2].allSatisfy { $0.storedPromise?.cleanEnd != nil },
      "\(world.transcript.suffix(60).joined(separator: "\n"))")
    for node in world.nodes { node.configuration.membership.keepsSeat = true }
    for host in 0...2 { world.restart(host) }
    let (leader, others) = try world.settle()
    stop(others + [leader], in: world)
    for node in others { world.restart(node.host) }
    #expect(world.run(for: 5000) { $0.workingLeader != nil })
    #expect(world.presentLeader?.members == members)
  }
}
