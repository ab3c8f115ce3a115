import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernSimulation

@Suite(.long) struct IsolatedLeaderTests {
  @Test func `a leader without a quorum refuses the writes of clients until one answers`() throws {
    let cluster = try RelayCluster()
    let (world, client, transaction) = (cluster.world, cluster.direct, cluster.connect(to: cluster.leader))
    #expect(transaction.pipeline("MULTI", "SET k v") == ["OK", "QUEUED"])
    for node in [cluster.follower, cluster.other] { world.crash(node.host) }
    world.run(for: 1700)
    let changes = cluster.leader.core?.engine.dirty
    for write in ["SET k v", "FLUSHALL", "BLPOP jobs 0"] { #expect(client(write).hasPrefix("-NOREPLICAS"), "\(write)") }
    #expect(transaction("EXEC").hasPrefix("-EXECABORT"))
    #expect(client("ACL SETUSER eve on nopass").hasPrefix("-NOQUORUM"))
    #expect(client("PING") == "PONG")
    #expect(client("CLIENT DURABILITY async") == "OK")
    for write in ["SET k v", "EVAL return(redis.call('incr','k')) 0"] {
      #expect(client(write).contains("NOREPLICAS"), "\(write)")
    }
    #expect(cluster.leader.core?.engine.dirty == changes)
    for node in [cluster.follower, cluster.other] { world.restart(node.host) }
    #expect(Terminal(world, to: try world.settle().leader)("INCR k") == "1")
  }
}
