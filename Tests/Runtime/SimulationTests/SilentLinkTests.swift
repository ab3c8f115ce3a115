import TernNode
import TernReplication
import TestSupport
import Testing

@testable import TernSimulation

/// One connection goes silent, at each of its steps in turn. All times are virtual.
@Suite(.long) struct SilentLinkTests {
  /// Runs `scene` once to learn its steps, and again for each of the first `depth` steps of each connection of that
  /// kind. The scene calls its argument when the steps begin to count, and returns whether all went well.
  private func silenceEachStep(of kind: LinkStep.Kind, depth: Int, scene: ((World) -> Void) throws -> Bool) throws {
    var steps: [LinkStep] = []
    let works = try scene { world in
      world.silencer.chooses = { [unowned world] step in
        let isServed =
          world.connections[step.connection].map { $0.server != $0.client && world.processes[$0.server].isUp } == true
        if step.kind == kind, isServed, steps.count(where: { $0.connection == step.connection }) < depth {
          steps.append(step)
        }
        return false
      }
    }
    try #require(works && steps.count >= depth)
    for step in steps {
      var played: World?
      let survives = try scene { world in
        world.silencer.chooses = { $0 == step }
        played = world
      }
      let world = try #require(played)
      #expect(world.injected[.silencedStep] == 1 && world.ledger.violations.isEmpty)
      #expect(survives, "\(world.faultLog)\n\(world.transcript.suffix(30).joined(separator: "\n"))")
    }
  }

  private func writes(at node: SimulatedNode, within limit: Int64) -> Bool {
    let (world, terminal) = (node.world, Terminal(node.world, to: node))
    let end = world.now + limit
    while terminal("SET k v") != "OK", world.now < end { world.run(for: 20) }
    return world.now < end
  }

  @Test(arguments: [(LinkStep.Kind.replication, 12), (.peer, 12), (.relay, 5)])
  func `writes go on after the leader's crash`(kind: LinkStep.Kind, depth: Int) throws {
    try silenceEachStep(of: kind, depth: depth) { begin in
      let world = World.discovering(3)
      let (leader, others) = try world.settle()
      begin(world)
      world.crash(leader.host)
      return others.allSatisfy { writes(at: $0, within: 3500) }
    }
  }

  @Test(arguments: [(LinkStep.Kind.replication, 18), (.peer, 3), (.relay, 5)])
  func `a newcomer gets the data, and its leader keeps one link to it`(kind: LinkStep.Kind, depth: Int) throws {
    try silenceEachStep(of: kind, depth: depth) { begin in
      let world = World.discovering(1) { $0.size = 1 }
      let leader = try world.settle(voters: 1).leader
      Terminal(world, to: leader)("MSET " + (0..<200).map { "key-\($0) \($0)" }.joined(separator: " "))
      begin(world)
      world.restart(1)
      guard writes(at: world.nodes[1], within: 3500) else { return false }
      world.run(for: 2000)
      return Terminal(world, to: world.nodes[1])("DBSIZE") == "201" && leader.core?.downstream.replicas.count == 1
    }
  }

  @Test func `a sentinel fences the members and promotes one`() throws {
    try silenceEachStep(of: .sentinel, depth: 10) { begin in
      let world = World(seed: 1)
      var setup = QuorumSetup()
      setup.sentinels = 1
      WatchedGroup(in: world).start(setup)
      try #require(world.run(for: 20_000) { $0.isGuarded })
      let leader = try #require(world.settledPrimary)
      begin(world)
      world.crash(leader.host)
      // As in Redis, a sentinel keeps a new connection for 15 s.
      return world.run(for: 25_000) { $0.workingLeader != nil }
    }
  }
}

/// Links that are slow, but work.
@Suite(.long) struct SlowLinkTests {
  private let world = World.discovering(1) { $0.size = 1 }
  private var leader: SimulatedNode { world.nodes[0] }
  private var newcomer: SimulatedNode { world.nodes[1] }

  init() throws { try world.settle(voters: 1) }

  /// Starts the newcomer, and repeats `round` until it follows. Returns how many links that took.
  private func links(round: () -> Void) throws -> Int {
    world.restart(newcomer.host)
    let end = world.now + 120_000
    while newcomer.core?.upstream.isConnected == false, world.now < end { round() }
    let upstream = try #require(newcomer.core?.upstream)
    return upstream.isConnected ? upstream.link : .max
  }

  private func starve(_ node: SimulatedNode, for pause: Int64) {
    world.faults.latency = 2...2
    if newcomer.core?.upstream.primary != nil {
      world.putToSleep(node.host)
      world.run(for: pause)
      world.wake(node.host)
    }
    world.run(for: 1)
  }

  @Test(arguments: [(1000, 1), (4000, 3)] as [(Int64, Int)])
  func `a newcomer that is late with each request gets through`(delay: Int64, linksMax: Int) throws {
    world.silencer.chooses = { [unowned world] step in
      if step.kind == .replication { world.connections[step.connection]?.lastToServer = world.now + delay }
      return false
    }
    #expect(try links { world.run(for: 100) } <= linksMax)
  }

  @Test(arguments: [(700, 1), (2000, 5), (4000, 5)] as [(Int64, Int)])
  func `a starved leader completes a handshake`(pause: Int64, linksMax: Int) throws {
    let count = try links { starve(leader, for: pause) }
    #expect(count <= linksMax)
  }

  @Test func `a newcomer keeps its link while it waits for a snapshot`() throws {
    #expect(Terminal(world, to: leader)("CONFIG SET repl-diskless-sync-delay 8") == "OK")
    #expect(try links { world.run(for: 100) } == 1)
  }

  @Test func `a full sync that always pauses for seconds ends`() throws {
    leader.intercept = { [unowned leader] effect in
      guard case .transfer(let transfer) = effect else { return false }
      leader.later(extra: 9000) { $0.perform(transfer) }
      return true
    }
    #expect(try links { world.run(for: 100) } <= 4)
  }
}
