import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernSimulation

@Suite(.long) struct OrderlyStopTests {
  private let cluster: RelayCluster
  private var world: World { cluster.world }

  init() throws { cluster = try RelayCluster() }

  private func announceStop(of node: SimulatedNode) { world.perform(in: node) { $0.beginLeaving(now: $1) } }

  @Test(arguments: [[0], [1], [0, 1], [0, 1, 2]])
  func `every write that is applied during a stop is answered`(stopped: [Int]) throws {
    let clients = cluster.members.flatMap { node in (0..<3).map { _ in cluster.connect(to: node) } }
    for client in clients { #expect(client("GET n") == "nil") }
    for round in 0..<150 {
      if round == 20 { for index in stopped { world.stop(cluster.members[index]) } }
      for client in clients where !client.isClosed { client.send(["INCR n"]) }
      world.run(for: 1)
    }
    #expect(world.run(for: 12_000) { _ in stopped.allSatisfy { !cluster.members[$0].isUp } })
    for index in stopped { world.restart(cluster.members[index].host) }
    let leader = try world.settle().leader
    let replies = clients.flatMap { $0.replies(150, within: 1000) }
    #expect(replies.filter { $0.hasPrefix("-UNCERTAIN") } == [])
    #expect(cluster.connect(to: leader)("GET n") == "\(replies.compactMap { Int($0) }.count)")
  }

  @Test func `a follower waits for a slow answer, refuses later writes, and takes no more elements`() {
    let (late, worker) = (cluster.connect(to: cluster.follower), cluster.connect(to: cluster.follower))
    worker.send(["BLPOP jobs 0"])
    world.run(for: 100)
    #expect(cluster.direct("CLIENT PAUSE 2000 WRITE") == "OK")
    cluster.client.send(["INCR n"])
    world.run(for: 100)
    world.stop(cluster.follower)
    world.run(for: 1000)
    late.send(["INCR n"])
    #expect(cluster.direct("RPUSH jobs kept") == "1")
    #expect(cluster.client.replies(1) == ["1"])
    #expect(late.replies(1).first?.hasPrefix("-LOADING") == true)
    #expect(cluster.direct.pipeline("GET n", "LLEN jobs") == ["1", "1"])
  }

  @Test func `a leader that has announced its stop gives away its role and seat, and goes on serving`() throws {
    world.restart(3)
    try world.settle()
    announceStop(of: cluster.leader)
    world.run(for: 5000)
    #expect(world.voters.count == 3 && !world.voters.contains { $0 === cluster.leader })
    #expect(cluster.leader.core?.status.unreadiness == "this node is stopping")
    #expect(cluster.direct.pipeline("INCR n", "GET n") == ["1", "1"])
    for node in [cluster.leader, cluster.other] { world.crash(node.host) }
    world.run(for: 5000)
    #expect(cluster.client("INCR n") == "2")
  }

  @Test func `a cluster whose members have all announced their stop still takes writes`() {
    for node in cluster.members { announceStop(of: node) }
    world.run(for: 3000)
    #expect(cluster.client("INCR n") == "1")
  }
}
