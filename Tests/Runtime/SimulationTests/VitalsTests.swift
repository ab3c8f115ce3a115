import TernEngine
import TernNode
import TestSupport
import Testing

@testable import TernSimulation

@Suite(.long) struct VitalsTests {
  private func figures(_ node: SimulatedNode, _ names: String...) -> [String] {
    let info = InfoText(node.core?.info(InfoSections(["tern"])) ?? "")
    return names.map { info["tern_" + $0] ?? "missing" }
  }

  @Test func `the figures follow a cluster through the loss of two leaders`() throws {
    let world: World = .discovering(3)
    try world.settle()
    for expected in [["1", "1", "0"], ["1", "0", "1"], ["0", "0", "1"]] {
      for node in world.nodes where node.isUp {
        #expect(figures(node, "has_leader", "failure_tolerance", "leader_changes") == expected)
      }
      guard let leader = world.workingLeader else { continue }
      world.crash(leader.host)
      world.run(for: 3000)
    }
  }

  @Test func `a batch of writes is one commit, in the bucket of its round trip`() throws {
    let world: World = .discovering(3)
    let leader = try world.settle().leader
    let before = try #require(Int(figures(leader, "commit_count")[0]))
    world.faults.latency = 60...60
    Terminal(world, to: leader).pipeline("INCR n", "INCR n", "INCR n")
    #expect(figures(leader, "commit_count", "commit_slow") == ["\(before + 1)", "1"])
    #expect(figures(leader, "commit_buckets")[0].contains("0.1=\(before),0.25=\(before + 1),"))
  }
}
