import TernEngine
import Testing

@testable import TernNode
@testable import TernReplication
@testable import TernSimulation

/// A primary returns with older data than its replica has.
@Suite struct StalePrimaryTests {
  private struct Pair {
    let world: World = World(seed: 1)
    let primary: SimulatedNode
    let replica: SimulatedNode

    /// Both have saved the value 1 of the counter `orders`, and save again only on request.
    init(sentinels: Int = 0, adjust: (inout Configuration) -> Void = { _ in }) throws {
      var index: Int = 0
      world.startCluster(nodes: 2, sentinels: sentinels, clients: 0) {
        $0.savePoints = SavePoints([.init(seconds: 3600, changes: 1)])
        // A simulated machine has another name at each start.
        $0.replicaAnnounceIP = World.address(index)
        index += 1
        adjust(&$0)
      }
      primary = world.nodes[0]
      replica = world.nodes[1]
      try settle()
      count(on: primary, times: 1)
      for node in world.nodes { #expect(ask(node, "SAVE") == "OK") }
    }

    @discardableResult
    func ask(_ node: SimulatedNode, _ command: String) -> String { Terminal(world, to: node)(command) }

    func count(on node: SimulatedNode, times: Int) {
      for _ in 0..<times { ask(node, "INCR orders") }
      world.run(for: 100)
    }

    func restart(_ node: SimulatedNode) {
      world.crash(node.host)
      world.restart(node.host)
    }

    func settle(at place: SourceLocation = #_sourceLocation) throws {
      let isSettled: Bool = world.run(for: 40_000) { $0.settledPrimary != nil && $0.divergences().isEmpty }
      try #require(isSettled, "\(world.transcript.suffix(60).joined(separator: "\n"))", sourceLocation: place)
    }

    var counters: [String] { world.nodes.map { ask($0, "GET orders") } }
    var hasRefused: Bool { world.transcript.contains { $0.contains("is kept waiting") } }
  }

  @Test(arguments: [false, true], [0, 3])
  func `it takes the later writes back, also from a replica that has restarted`(restarts: Bool, sentinels: Int) throws {
    let pair = try Pair(sentinels: sentinels)
    pair.count(on: pair.primary, times: 9)
    if restarts {
      pair.ask(pair.replica, "SAVE")
      pair.restart(pair.replica)
    }
    pair.restart(pair.primary)
    pair.world.run(for: 2000)
    try pair.settle()
    #expect(pair.counters == ["10", "10"])
    #expect(pair.primary.core?.isReplica == false)
  }

  @Test(arguments: [false, true])
  func `after new writes both keep their data, through another restart, until an operator decides`(restarts: Bool)
    throws
  {
    let pair = try Pair()
    pair.count(on: pair.primary, times: 9)
    pair.world.partition([0], from: [1])
    pair.restart(pair.primary)
    pair.count(on: pair.primary, times: 29)
    if restarts {
      pair.ask(pair.primary, "SAVE")
      pair.restart(pair.primary)
    }
    // Longer than the time for which an unknown history is protected.
    pair.world.run(for: 70_000)
    pair.world.heal()
    pair.world.run(for: 30_000)
    #expect(pair.counters == ["30", "10"])
    #expect(pair.ask(pair.primary, "INFO replication").contains("rolled back by CONFIG SET tern-safe-start no"))
    #expect(pair.ask(pair.primary, "TERN DOCTOR").contains("AT RISK: this node lacks writes that a replica has"))
    #expect(pair.ask(pair.primary, "CONFIG SET tern-safe-start no") == "OK")
    try pair.settle()
    #expect(pair.counters == ["30", "30"])
  }

  @Test func `after new writes, sentinels promote the replica`() throws {
    let pair = try Pair(sentinels: 3)
    pair.count(on: pair.primary, times: 9)
    pair.restart(pair.primary)
    pair.primary.take(["SET", "early", "1"])
    pair.world.run(for: 2000)
    try pair.settle()
    #expect(pair.counters == ["10", "10"])
    #expect(pair.primary.core?.isReplica == true)
  }

  @Test(arguments: [false, true])
  func `a promoted node that is sent back after a restart keeps its writes`(hasLog: Bool) throws {
    let pair = try Pair { $0.appendonly = hasLog }
    pair.world.run(for: 2000)
    pair.world.crash(pair.primary.host)
    pair.ask(pair.replica, "REPLICAOF NO ONE")
    pair.count(on: pair.replica, times: 9)
    pair.ask(pair.replica, "SAVE")
    pair.world.run(for: 2000)
    // A simulated node saves no role, so it restarts as a replica.
    pair.restart(pair.replica)
    pair.world.restart(pair.primary.host)
    pair.world.run(for: 2000)
    try pair.settle()
    #expect(pair.counters == ["10", "10"])
  }

  @Test func `a replica that is ahead only by keepalives follows at once`() throws {
    let pair = try Pair()
    pair.world.run(for: 5000)
    pair.restart(pair.primary)
    try pair.settle()
    #expect(!pair.hasRefused)
  }

  @Test func `a former primary with later writes follows the node that was promoted in its place`() throws {
    let pair = try Pair()
    pair.ask(pair.replica, "REPLICAOF NO ONE")
    pair.count(on: pair.primary, times: 9)
    pair.count(on: pair.replica, times: 1)
    pair.ask(pair.replica, "SAVE")
    pair.replica.configuration.replicaof = ReplicationSource()
    pair.restart(pair.replica)
    pair.ask(pair.primary, "REPLICAOF \(pair.replica.address) 6379")
    try pair.settle()
    #expect(pair.counters == ["2", "2"])
  }

  @Test func `with a synced log, a power failure leaves no replica ahead`() throws {
    let pair = try Pair {
      $0.appendonly = true
      $0.appendfsync = .always
    }
    pair.world.faults.diskLatency = 500...500
    pair.primary.take(["INCR", "orders"])
    pair.world.run(for: 100)
    #expect(pair.ask(pair.replica, "GET orders") == "1")
    pair.world.crash(pair.primary.host, losesPower: true)
    pair.world.restart(pair.primary.host)
    try pair.settle()
    #expect(!pair.hasRefused)
  }
}
