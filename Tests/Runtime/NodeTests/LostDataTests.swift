import TernEngine
import TernQuorum
import TernReplication
import TernSimulation
import Testing

@testable import TernNode

/// Rule 12, the comparison of the members' data, and recovery from a lost majority.
@Suite struct LostDataTests {
  private func cluster() throws -> QuorumCluster {
    let cluster: QuorumCluster = try QuorumCluster()
    try #require(cluster.elect(1) == 0)
    try #require(cluster.command(0, "SET", "balance", "100") == "+OK\r\n")
    cluster.pass(300)
    return cluster
  }

  private func value(_ cluster: QuorumCluster, _ member: Int, _ key: String) -> String {
    String(
      cluster.ask(member, cluster.connect(member), [["CLIENT", "DURABILITY", "async"], ["GET", key]]).dropFirst(
        "+OK\r\n".count))
  }

  /// Makes a member the leader without an election.
  private func force(_ cluster: QuorumCluster, _ member: Int, epoch: UInt64) {
    _ = cluster.ask(member, cluster.connectSentinel(member), "TERN", "FENCE", "\(epoch)")
    cluster.pass(1200)
    let position: QuorumPosition = cluster[member].position
    let boots: UInt64 = cluster[member].core.quorum?.machine?.promise.boots ?? 0
    #expect(
      cluster.order(
        member, "TERN", "PROMOTE", "\(epoch)", "\(position.historyEpoch)", "\(position.offset)", "\(boots)")
        == "+OK\r\n")
  }

  @Test(arguments: [false, true])
  func `a member with committed writes that its leader lacks keeps them until TERN DISCARD`(isForeign: Bool) throws {
    let cluster: QuorumCluster = try cluster()
    cluster.isolated = [2]
    #expect(cluster.command(0, "SET", "late", "1") == "+OK\r\n")
    cluster.pass(300)
    if isForeign { cluster.restart(2) }
    cluster.isolated = []
    cluster[0].sleeps = true
    force(cluster, 2, epoch: 2)
    #expect(cluster.command(1, "TERN", "DISCARD").hasPrefix("-ERR this member has no alarm"))
    cluster.follow(1, 2, 2)
    cluster.pass(3000)
    #expect(value(cluster, 1, "late") == "$1\r\n1\r\n" && !cluster[1].core.upstream.isConnected)
    #expect(
      cluster[1].core.quorum?.alarm?.contains(
        isForeign ? "has the data of the cluster" : "committed writes that the leader lacks") == true)
    #expect(cluster[1].log.count { $0.hasPrefix("ALARM") } == 1)
    #expect(cluster.command(1, "TERN", "DISCARD") == "+OK\r\n")
    cluster.pass(3000)
    #expect(
      value(cluster, 1, "late") == "$-1\r\n" && cluster[1].core.upstream.isConnected && cluster[1].setAsideCount == 1)
    #expect(cluster[1].core.quorum?.alarm == nil)
  }

  @Test func `a deposed leader's unacknowledged writes raise no alarm, and are set aside`() throws {
    let cluster: QuorumCluster = try cluster()
    cluster.isolated = [0]
    _ = cluster.ask(0, cluster.connect(0), "SET", "unacknowledged", "1")
    let leader: Int = try #require(cluster.elect(2))
    cluster.isolated = []
    cluster.follow(0, 2, leader)
    cluster.pass(2000)
    #expect(cluster[0].core.upstream.isConnected && cluster[0].core.quorum?.alarm == nil)
    #expect(cluster.members.map(\.setAsideCount) == [1, 0, 0])
  }

  @Test func `a follower whose data differ is replaced without a sentinel's order`() throws {
    let cluster: QuorumCluster = try cluster()
    func check() -> String {
      let session: Session = cluster.connect(0)
      _ = cluster.ask(0, session, "TERN", "CHECK")
      cluster.pass(1000)
      return cluster.output(0, session)
    }
    #expect(check().contains("members\r\n$2\r\nok\r\n"))
    cluster[1].node.damage(by: "SET", "balance", "900")
    #expect(check().contains("\(QuorumCluster.id(1)) (10.0.0.2:6379) differed from the leader"))
    cluster.pass(2000)
    #expect(value(cluster, 1, "balance") == "$3\r\n100\r\n")
    #expect(cluster[1].core.quorum?.machine?.isTrusted == true)
    #expect(cluster.members.map(\.setAsideCount) == [0, 1, 0])
    #expect(check().contains("members\r\n$2\r\nok\r\n"))
  }

  @Test func `TERN RECOVER says what may be lost, and with FORCE one member goes on alone`() throws {
    let cluster: QuorumCluster = try cluster()
    #expect(cluster.command(0, "TERN", "RECOVER", "FORCE").contains("nothing to recover"))
    #expect(cluster.command(1, "TERN", "RECOVER").contains("nothing to recover"))
    for lost in [0, 2] { cluster.restart(lost) }
    cluster.isolated = [0, 2]
    #expect(
      cluster.command(1, "TERN", "RECOVER").contains(
        "Writes that only the other members have (\(QuorumCluster.id(0)) \(QuorumCluster.id(2))) will be lost"))
    #expect(cluster.command(1, "SET", "later", "1").hasPrefix("-READONLY"))
    let session: Session = cluster.connect(1)
    _ = cluster.ask(1, session, "TERN", "RECOVER", "FORCE")
    cluster.pass(1500)
    #expect(cluster.output(1, session) == "+OK\r\n")
    #expect(
      cluster.command(1, "INCR", "balance") == ":101\r\n"
        && cluster.command(1, "TERN", "MEMBERS") == "*1\r\n$12\r\n\(QuorumCluster.id(1))\r\n")
  }

  @Test func `the state file has version 3 only while the member owes data`() throws {
    var promise: QuorumPromise = QuorumPromise()
    #expect(QuorumState.encode(promise, member: "a:1").starts(with: "tern-quorum 2\n".utf8))
    promise.owe(QuorumPosition(historyEpoch: 4, offset: 900))
    let bytes: [UInt8] = QuorumState.encode(promise, member: "a:1")
    #expect(try bytes.starts(with: "tern-quorum 3\n".utf8) && QuorumState.decode(bytes, member: "a:1") == promise)
  }
}
