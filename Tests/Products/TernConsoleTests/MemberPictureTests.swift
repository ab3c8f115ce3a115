import TernEngine
import TernNode
import Testing

@testable import TernQuorum
@testable import TernWeb

@Suite struct MemberPictureTests {
  @Test func `a follower shows each member once, with its role and its lag`() {
    func member(_ name: String, _ role: ClusterReport.Member.Role, offset: Int64?, isUp: Bool = true)
      -> ClusterReport.Member
    {
      .init(
        name: name, address: ServerAddress(host: "fd00::" + name, port: 1), zone: "", role: role, isUp: isUp,
        offset: offset)
    }
    let info: String =
      "# Replication\r\nrole:slave\r\nmaster_host:leader.internal\r\nmaster_port:1\r\nmaster_link_status:up\r\n"
    var cluster = Cluster(node: InfoText(Array(info.utf8)), own: "127.0.0.1:1", greetings: [], now: 0)
    cluster.show(
      [
        member("a", .leader, offset: 100), member("b", .voter, offset: 105),
        member("c", .voter, offset: nil, isUp: false),
        member("d", .standby, offset: 70), member("e", .learner, offset: 0, isUp: false),
      ], ownName: "b")
    #expect(cluster.nodes.filter(\.isSelf).map(\.address) == ["[fd00::b]:1"])
    #expect(cluster.nodes.map(\.role) == [.primary, .replica, .replica, .replica, .replica])
    #expect(cluster.nodes.map(\.condition) == [.up, .up, .down, .up, .connecting])
    #expect(cluster.nodes.map(\.lag) == [nil, 0, nil, 30, nil])
    #expect(cluster.nodes.first?.offset == 105)
  }
}
