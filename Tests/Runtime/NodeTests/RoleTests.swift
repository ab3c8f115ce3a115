import TernEngine
import TernReplication
import Testing

@testable import TernNode

/// How a node changes its role, and that everything that depends on the role changes with it.
@Suite struct RoleTests {
  @Test func `a follower of an elected leader is not promoted by PSYNC FAILOVER`() throws {
    let cluster = try QuorumCommitTests.led()
    let replid = "\(cluster[1].core.history.replid)"
    #expect(
      cluster.command(1, "PSYNC", replid, "-1", "FAILOVER").hasPrefix(
        "-ERR PSYNC FAILOVER changes the primary without a vote"))
    #expect(cluster[1].core.isConnectedToPrimary && cluster[1].role == .following(epoch: 1))
  }
}
