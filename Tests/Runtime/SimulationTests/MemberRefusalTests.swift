import TernEngine
import TernQuorum
import TernReplication
import TestSupport
import Testing

@testable import TernNode
@testable import TernSimulation

/// Rule 21: no command changes a member's role without an election, or its data without the log.
@Suite(.long) struct MemberRefusalTests {
  /// A cluster whose members elect, and that allows DEBUG.
  private func cluster() throws -> World {
    let world: World = .discovering(0)
    for node in world.nodes[0...2] {
      node.configuration.enableDebugCommand = .yes
      world.restart(node.host)
    }
    try world.settle()
    return world
  }

  @Test func `a leader refuses a member before 0.7.0, and names both releases`() throws {
    let world: World = try cluster()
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
    let world: World = try cluster()
    let follower = try #require(world.nodes.first { $0.core?.leads == false })
    world.perform(in: follower) { core, _ in core.perform([UpstreamAction.metOutdatedLeader(link: core.upstream.link)])
    }
    let refusal = try #require(follower.core?.quorum?.refusals.latest)
    #expect(refusal.hasPrefix("the leader runs Tern 0.6.0 or earlier"))
    #expect(refusal.contains("this member runs Tern \(TernVersion.current)"))
  }

  @Test func `members that elect refuse every order to change their role`() throws {
    let world: World = try cluster()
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
    let world: World = try cluster()
    for node in world.nodes[0...2] {
      #expect(Terminal(world, to: node)("DEBUG " + subcommand).contains("not allowed on a member of a quorum"))
    }
  }

  @Test func `a script cannot keep its writes from the followers`() throws {
    let world: World = try cluster()
    let (leader, others) = try world.settle()
    let script: String = "redis.set_repl(redis.REPL_NONE);return(redis.call('set','k','v'))"
    #expect(Terminal(world, to: leader)("EVAL \(script) 0") == "OK")
    #expect(Terminal(world, to: others[0])("GET k") == "v")
  }

  @Test func `a mirror changes no data of a member that does not lead`() throws {
    let world: World = try cluster()
    let follower: SimulatedNode = try world.settle().others[0]
    world.perform(in: follower) { core, now in
      core.relocate(to: nil, abandons: true, now: now)
      #expect(throws: CommandError.self) {
        try core.execute(forMirror: ["SET", "k", "v"].map { Array($0.utf8) }, now: now)
      }
    }
    #expect(world.digestConflicts() == [])
  }
}
