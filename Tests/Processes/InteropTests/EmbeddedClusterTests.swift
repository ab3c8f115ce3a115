import SampleSupport
import TernEngine
import TestSupport
import Testing

/// Three processes that each run a node with its sentinel, and nothing else.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct EmbeddedClusterTests {
  @Test func `three empty processes become a cluster that survives a kill of its leader, and of all processes`()
    async throws
  {
    let trio = try await EmbeddedCluster()
    let first = try await trio.write("a", "1")
    #expect(trio.nodes.contains { $0.log.contains("is elected for epoch") })

    try await trio.nodes[first].kill()
    #expect(try await trio.write("b", "2") != first)
    try await trio.restart(first)
    try await trio.write("c", "3")
    try await trio.expectSameData()

    for node in trio.nodes { try await node.kill() }
    try await trio.restart(0)
    try await trio.nodes[0].wait("the reason why nobody leads", within: .seconds(60)) {
      let reason: String = try await trio.nodes[0].info()["tern_cluster_wait"]
      return reason.hasPrefix("1 of 3 ") ? nil : reason
    }
    for n in [1, 2] { try await trio.restart(n) }
    for (key, value) in [("a", "1"), ("b", "2"), ("c", "3")] { #expect(try await trio.read(key) == value) }
    try await ServerProcess.kill(trio.nodes)
  }

  @Test func `a leader that comes back with an empty disk is passed by, and gets the data of the others`() async throws
  {
    let trio = try await EmbeddedCluster()
    let leader = try await trio.write("a", "1")
    try await trio.nodes[leader].kill()
    // The others may not have elected a successor yet.
    try await trio.restart(leader, wiped: true)
    #expect(try await trio.read("a") == "1")
    try await trio.expectSameData()
    try await ServerProcess.kill(trio.nodes)
  }

  @Test func `a machine that is replaced by an empty one of the same name follows`() async throws {
    let trio = try await EmbeddedCluster()
    let leader = try await trio.write("a", "1")
    let replaced = (leader + 1) % 3
    try await trio.nodes[replaced].kill()
    try await trio.restart(replaced, wiped: true)
    #expect(try await trio.read("a") == "1")
    try await trio.expectSameData()
    try await trio.nodes[leader].wait("the sentinels of all", within: .seconds(20)) {
      let sentinels = try await trio.askSentinel(leader, "SENTINEL", "SENTINELS", "mymaster")
      return sentinels.elements?.count == 2 ? nil : "\(sentinels)"
    }
    try await ServerProcess.kill(trio.nodes)
  }

  @Test func `a leader hands over before it stops`() async throws {
    let trio = try await EmbeddedCluster()
    let leader = try await trio.write("a", "1")
    try await trio.nodes[leader].wait("a successor that has caught up", within: .seconds(60)) {
      let verdict: String = try await trio.nodes[leader].ask("TERN", "DOCTOR").elements?.first?.text ?? ""
      return verdict.hasPrefix("SAFE") ? nil : verdict
    }
    #expect(await trio.nodes[leader].stop() == .exited(0))
    #expect(trio.nodes[leader].log.contains("role is handed over."), "\(trio.nodes[leader].log)")
    #expect(try await trio.settle() != leader)
    #expect(try await trio.read("a") == "1")
    try await ServerProcess.kill(trio.nodes)
  }

  @Test func `with a password, the nodes and their sentinels elect as usual, and refuse other clients`() async throws {
    let trio = try await EmbeddedCluster(password: "password")
    let leader = try await trio.write("a", "1")
    for endpoint in [trio.nodes[leader].endpoint, trio.sentinel(leader)] {
      let stranger = try await RedisConnection.connect(to: endpoint)
      #expect(try await stranger.send("PING").text == "NOAUTH Authentication required.")
    }
    try await trio.nodes[leader].kill()
    #expect(try await trio.write("b", "2") != leader)
    try await trio.restart(leader)
    #expect(try await trio.read("a") == "1")
    try await trio.expectSameData()
    try await ServerProcess.kill(trio.nodes)
  }
}
