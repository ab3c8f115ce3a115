import TernEngine
import TernQuorum
import TernReplication
import TestSupport
import Testing

@testable import TernNode
@testable import TernSimulation

/// Rule 21: no command changes a member's role without an election, or its data without the log.
@Suite(.long) struct MemberRefusalTests {
  enum Layout: CaseIterable { case discovery, fixedList }

  /// A cluster whose members elect, and that allows DEBUG.
  private func cluster(_ layout: Layout, size: Int = 3) throws -> World {
    let world: World = .discovering(0) { $0.size = size }
    let list: String = (0..<size).map { "\(World.address($0)):6379" }.joined(separator: " ")
    for node in world.nodes[0..<size] {
      if layout == .fixedList { node.configuration = try .fixed(list, own: node) }
      node.configuration.enableDebugCommand = .yes
      world.restart(node.host)
    }
    try world.settle(voters: size)
    return world
  }

  @Test(arguments: Layout.allCases) func `a leader refuses a member before 0.7.0, and names both releases`(
    layout: Layout
  ) throws {
    let world: World = try cluster(layout)
    let leader = try #require(world.nodes.first { $0.core?.leads == true })
    let member = Terminal(world, to: leader)
    // The capabilities of a member of 0.6.0.
    #expect(member("REPLCONF capa eof capa psync2 capa hash-field-expiry capa tern-heartbeats") == "OK")
    let reply = member("REPLCONF tern-member 10.0.0.9:6379 promise 99")
    #expect(reply.hasPrefix("-NOMEMBER the member 10.0.0.9:6379 runs Tern 0.6.0 or earlier"))
    #expect(reply.contains("its leader runs Tern \(TernVersion.current)"))
    #expect(leader.core?.leads == true)
  }

  @Test func `a follower that refuses its leader names both releases`() throws {
    let world: World = try cluster(.discovery)
    let follower = try #require(world.nodes.first { $0.core?.leads == false })
    world.perform(in: follower) { core, _ in core.perform([UpstreamAction.metOutdatedLeader(link: core.upstream.link)])
    }
    let refusal = try #require(follower.core?.quorum?.refusals.latest)
    #expect(refusal.hasPrefix("the leader runs Tern 0.6.0 or earlier"))
    #expect(refusal.contains("this member runs Tern \(TernVersion.current)"))
  }

  @Test(arguments: Layout.allCases)
  func `members that elect refuse every order to change their role`(layout: Layout) throws {
    let world: World = try cluster(layout)
    let orders: [String] = [
      "REPLICAOF NO ONE", "slaveof no one", "REPLICAOF 10.0.0.7 6379", "SLAVEOF 10.0.0.1 6379", "FAILOVER",
      "TERN PREPARE 9", "TERN FENCE 9223372036854775807", "TERN PROMOTE 9 1 0 1", "TERN FOLLOW 9 10.0.0.7 6379",
    ]
    for node in world.nodes[0...2] {
      let terminal = Terminal(world, to: node)
      for order in orders {
        let reply: String = terminal(order)
        #expect(reply.hasPrefix("-ERR"), "\(order)")
        #expect(reply.contains("TERN HANDOVER"), "\(order)")
      }
      #expect(terminal.pipeline("MULTI", "SLAVEOF NO ONE", "EXEC").last?.hasPrefix("[-ERR REPLICAOF") == true)
      #expect(terminal("DEBUG SET-DISABLE-DENY-SCRIPTS 1") == "OK")
    }
    let script: String = "EVAL return(redis.call('replicaof','10.0.0.7','6379')) 0"
    #expect(Terminal(world, to: try world.settle().leader)(script).contains("REPLICAOF is not allowed"))
    #expect(world.ledger.leaders.count == 1)
  }

  @Test(arguments: ["POPULATE 3", "RELOAD", "RELOAD NOSAVE", "LOADAOF", "CHANGE-REPL-ID"])
  func `DEBUG changes no data of a member`(subcommand: String) throws {
    let world: World = try cluster(.discovery)
    for node in world.nodes[0...2] {
      #expect(Terminal(world, to: node)("DEBUG " + subcommand).contains("not allowed on a member of a quorum"))
    }
  }

  @Test func `a script cannot keep its writes from the followers`() throws {
    let world: World = try cluster(.discovery)
    let (leader, others) = try world.settle()
    let script: String = "redis.set_repl(redis.REPL_NONE);return(redis.call('set','k','v'))"
    #expect(Terminal(world, to: leader)("EVAL \(script) 0") == "OK")
    #expect(Terminal(world, to: others[0])("GET k") == "v")
  }

  @Test func `a mirror changes no data of a member that does not lead`() throws {
    let world: World = try cluster(.discovery)
    let follower: SimulatedNode = try world.settle().others[0]
    world.perform(in: follower) { core, now in
      core.relocate(to: nil, abandons: true, now: now)
      #expect(throws: CommandError.self) {
        try core.execute(forMirror: ["SET", "k", "v"].map { Array($0.utf8) }, now: now)
      }
    }
    #expect(world.digestConflicts() == [])
  }

  @Test func `a member that an earlier release has let leave is not ready, and the others elect without it`() throws {
    let world: World = try cluster(.discovery, size: 5)
    let (leader, others) = try world.settle(voters: 5)
    world.perform(in: others[0]) { core, _ in core.leadWithoutEpoch("a client") }
    world.run(for: 1000)
    #expect(Terminal(world, to: others[0])("TERN READY").hasPrefix("-NOTREADY this member has left its quorum"))
    #expect(Terminal(world, to: leader)("TERN DOCTOR").contains("has left the cluster by REPLICAOF"))
    world.crash(leader.host)
    #expect(world.run(for: 5000) { $0.workingLeader != nil })
  }

  @Test func `where sentinels elect, REPLICAOF works, and makes the member unready`() throws {
    let world: World = .discovering(0)
    let node: SimulatedNode = world.nodes[0]
    node.configuration = try .fixed("10.0.0.1:6379 10.0.0.2:6379 10.0.0.3:6379", own: node)
    node.configuration.membership.electors = .sentinels
    world.restart(0)
    world.run(for: 500)
    let terminal = Terminal(world, to: node)
    #expect(terminal("REPLICAOF NO ONE") == "OK")
    #expect(terminal("SET k v") == "OK")
    #expect(terminal("TERN READY").hasPrefix("-NOTREADY this member has left its quorum"))
  }
}

extension Configuration {
  /// A member of a quorum with this list.
  static func fixed(_ list: String, own: SimulatedNode) throws -> Configuration {
    let text: String = """
      dir /data
      tern-durability quorum
      tern-members \(list)
      tern-member \(own.address):6379
      tern-forward yes
      repl-diskless-sync-delay 0
      save ""
      appendonly yes
      appendfsync always
      """
    return try parse(text.utf8, environment: ConfigurationEnvironment())
  }
}
