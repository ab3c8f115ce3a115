import TernWire
import Testing

@testable import TernQuorum

@Suite struct ObstacleReportTests {
  private let answer = FenceAnswer(
    position: .init(historyEpoch: 1, offset: 0), isTrusted: true, boots: 1,
    membership: QuorumMembership(names: ["a", "b"], copies: 2),
    keys: 0, lastLed: nil)

  /// What `a` lists after a status of `b`.
  private func lines(own: String? = "", isRedisCluster: Bool = true, _ outlook: Outlook?) throws -> [String] {
    var coordinator = Coordinator(
      CoordinatorSettings(Instance(port: 1)), run: "1", LocalState(MemberState(name: "a", report: answer)))
    if let outlook {
      var sent = PeerStatus(run: "2", instance: Instance(port: 2), state: MemberState(name: "b", report: answer))
      sent.outlook = outlook
      let status: PeerStatus = try #require(PeerStatus(words: sent.words))
      #expect(status == sent)
      coordinator.present = [
        Peer(address: ServerAddress(host: "b", port: 2), status: status, repliedAt: 0, askedAt: 0, busyAt: 0)
      ]
    }
    return coordinator.obstacleReport(own: own).lines(isRedisCluster: isRedisCluster)
  }

  @Test func `equal obstacles share a line, and slots only matter on a Redis Cluster`() throws {
    let shared = Obstacle("A.swift:1: no", isAboutSlots: false)
    var outlook = Outlook()
    outlook.hasMirror = true
    outlook.isTargetUnsharded = true
    outlook.obstacles = Obstacle.text(of: [shared, Obstacle("B.swift:2: two\nslots", isAboutSlots: true)])
    let both: [String] = try lines(own: Obstacle.text(of: [shared]), outlook)
    #expect(both == ["A.swift:1: no [on a (127.0.0.1:1), b (b:2)]", "B.swift:2: two\\x0aslots [on b (b:2)]"])
    #expect(try lines(isRedisCluster: false, outlook) == ["A.swift:1: no [on b (b:2)]"])
  }

  @Test func `a member that is down or of an earlier release is an obstacle, unless there is no program`() throws {
    var outlook = Outlook()
    #expect(try lines(nil).map { $0.hasPrefix("b does not answer") } == [true])
    #expect(try lines(outlook).map { $0.hasSuffix("an earlier release of Tern") } == [true])
    #expect(try lines(own: nil, nil).isEmpty)
    #expect(try lines(own: nil, outlook).isEmpty)
    outlook.collections = "1,1,1,0,0 ticket"
    #expect(try lines(own: nil, outlook).count == 1)
    outlook = Outlook()
    outlook.lacksProgram = true
    #expect(try lines(outlook).isEmpty)
  }

  @Test func `the longest list fits into a status, and a longer one is cut`() {
    let long = Obstacle(String(repeating: "ü", count: 1000), isAboutSlots: true)
    #expect(
      Obstacle.text(of: Array(repeating: long, count: 2 * Obstacle.countMax)).utf8.count < PeerLink.limits.bulkBytesMax
        - 100)
    #expect(Obstacle.list(in: String(repeating: "?\n \n", count: 1000)).count == 2 * Obstacle.countMax)
  }
}
