import TernEngine
import TernReplication
import Testing

@testable import TernNode

/// How a node changes its role, and that everything that depends on the role changes with it.
@Suite struct RoleTests {
  /// Answers like a server without epochs, up to the question who follows it.
  private static func answerAsRedis(_ cluster: QuorumCluster, _ index: Int) {
    let core = cluster[index].core
    let link = core.upstream.link
    core.primaryConnected(link: link, now: cluster.wall)
    for reply in ["+PONG\r\n", "+OK\r\n+OK\r\n+OK\r\n", "-ERR Unrecognized REPLCONF option: tern-member\r\n"] {
      Array(reply.utf8).withUnsafeBytes { core.primaryReceived(link: link, $0, now: cluster.wall) }
    }
  }

  @Test func `a follower keeps following when REPLICAOF's server is replaced by one without epochs`() throws {
    let cluster = try QuorumCommitTests.led()
    #expect(cluster.command(1, "REPLICAOF", "10.0.0.1", "6379") == "+OK Already connected to specified master\r\n")
    #expect(cluster[1].role == .following(epoch: 1))
    cluster.isolated = [0]
    let core = cluster[1].core
    core.primaryDisconnected(link: core.upstream.link, reason: nil, now: cluster.wall)
    Self.answerAsRedis(cluster, 1)
    #expect(core.mixedCompany?.contains("does not support epochs") == true)
    #expect(core.isReplica && core.upstream.isReplica(of: "10.0.0.1", 6379))
    // A write that is accepted here would be in no log.
    #expect(cluster.command(1, "SET", "a", "1").hasPrefix("-READONLY"))
  }

  @Test func `a follower of an elected leader is not promoted by PSYNC FAILOVER`() throws {
    let cluster = try QuorumCommitTests.led()
    let replid = "\(cluster[1].core.history.replid)"
    #expect(
      cluster.command(1, "PSYNC", replid, "-1", "FAILOVER").hasPrefix(
        "-ERR PSYNC FAILOVER changes the primary without a vote"))
    #expect(cluster[1].core.isConnectedToPrimary && cluster[1].role == .following(epoch: 1))
  }
}
