import TernEngine
import TernNode
import TernQuorum
import Testing

@testable import TernSimulation

/// Three voters and any stand-bys, whose followers hold read leases. A message and a sync each take one virtual
/// millisecond.
struct LeaseCluster {
  let world = World(seed: 1)
  let leader: SimulatedNode
  let holder: SimulatedNode
  let other: SimulatedNode
  let standBys: [SimulatedNode]
  /// Clients of the holder and of the leader.
  let reader: Terminal
  let writer: Terminal

  init(standBys count: Int = 0, usesLeases: Bool = true) throws {
    var setup = DiscoverySetup()
    (setup.machines, setup.nonvoters, setup.leaseless) = (3, count, usesLeases ? [] : [0, 1, 2])
    (world.faults.latency, world.faults.diskLatency, world.faults.resetShare) = (1...1, 1...1, 0)
    world.addMachines(setup)
    for node in world.nodes { world.restart(node.host) }
    let (first, others) = try world.settle()
    (leader, holder, other, standBys) = (first, others[0], others[1], Array(others[2...]))
    (reader, writer) = (Terminal(world, to: holder), Terminal(world, to: leader))
    writer("SET k old")
    for node in others { _ = node.ask(RESPCommand.encode("GET", "k"), replies: 1) }
    world.run(for: 200)
    try #require(others.allSatisfy { $0.holdsReadLease == usesLeases })
  }

  func connect(to node: SimulatedNode) -> Terminal { Terminal(world, to: node) }

  /// In virtual milliseconds.
  func duration(of command: String, by client: Terminal) -> Int64 {
    let start = world.now
    let reply = client(command)
    #expect(!reply.hasPrefix("-") && reply != "no reply", "\(command)")
    return world.now - start
  }

  /// Writes on the leader for that long, and returns the durations of the writes that a holder has delayed.
  func stalls(within span: Int64) -> [Int64] {
    let end = world.now + span
    var durations: [Int64] = []
    while world.now < end {
      durations.append(duration(of: "INCR n", by: writer))
      world.run(for: 8)
    }
    return durations.filter { $0 > 8 }
  }

  /// The leader sends the holder none of its log for a while, which is shorter than the rest of any lease. The relay
  /// goes on.
  func delayStream() {
    leader.withholdStream(from: holder)
    world.after(40) { [leader] _ in leader.intercept = nil }
  }
}
