import SampleSupport
import Synchronization
import TernEngine
import TestSupport
import Testing

/// Clusters that grow as the articles about them say, from a single node that has data already.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct GrowingClusterTests {
  @Test(arguments: [false, true])
  func `one node becomes three members, and five, two die, and no acknowledged write is lost`(beginsAsCluster: Bool)
    async throws
  {
    let cluster = try await EmbeddedCluster(members: 0, room: 5)
    let one = EmbeddedCluster.files + (beginsAsCluster ? cluster.membership(0, of: 1) : [])
    cluster.nodes = [try await ServerProcess.start(.tern, configuration: one, port: cluster.ports[0])]
    let writer = CountingWriter(cluster.ports)
    try await writer.expectMore(cluster)

    try await cluster.start(1..<3, of: 3)
    try await restart(0, asOneOf: 3, cluster)
    try await expectVoters(cluster)
    try await cluster.settle()
    try await writer.expectMore(cluster)

    try await cluster.start(3..<5, of: 5)
    try await expectVoters(cluster)
    // The current leader last.
    var left = [0, 1, 2]
    while !left.isEmpty {
      let leader = try await cluster.settle()
      let next = left.first { $0 != leader } ?? leader
      left.removeAll { $0 == next }
      try await restart(next, asOneOf: 5, cluster)
    }
    try await cluster.settle()
    try await expectVoters(cluster)
    try await expectFiveSentinels(cluster)
    try await writer.expectMore(cluster)

    // Removes one of the first three and one of the later two: the rest could not continue if the later ones did not
    // count.
    let first = try await cluster.settle()
    try await cluster.nodes[first].kill()
    let second = try await cluster.settle()
    #expect(second != first)
    try await writer.expectMore(cluster)
    let third = second < 3 ? second : (0..<3).first { $0 != first } ?? 0
    try await cluster.nodes[third].kill()
    try await cluster.settle()
    try await writer.expectMore(cluster)

    let acknowledged = await writer.stop()
    let kept = try await written(cluster)
    let lost = Set(acknowledged).subtracting(kept)
    #expect(lost.isEmpty, "\(lost.sorted())")
    #expect(Set(kept).count == kept.count)
    try await ServerProcess.kill(cluster.nodes)
  }

  @Test func `new members that have no data yet do not take over from the node that has them`() async throws {
    let cluster = try await EmbeddedCluster(members: 0, room: 3)
    cluster.nodes = [try await ServerProcess.start(.tern, configuration: EmbeddedCluster.files, port: cluster.ports[0])]
    #expect(try await cluster.nodes[0].ask("RPUSH", "written", "1", "2", "3").integerValue == 3)
    try await cluster.start(1..<3, of: 3)
    func expectRefusals() async throws {
      for node in cluster.nodes[1...] {
        try await node.wait("a refusal", within: .seconds(60)) {
          let reason: String = try await node.info()["tern_cluster_wait"]
          return reason.contains("\(EmbeddedCluster.name(cluster.ports[0])) was not a member") ? nil : reason
        }
      }
    }
    try await expectRefusals()
    try await cluster.nodes[0].kill()
    try await expectRefusals()
    #expect(!cluster.nodes.contains { $0.log.contains("+switch-master") || $0.log.contains("is elected") })
    cluster.nodes[0] = try await cluster.nodes[0].restarted(configuration: cluster.membership(0, of: 3))
    try await cluster.settle()
    #expect(try await written(cluster) == [1, 2, 3])
    try await ServerProcess.kill(cluster.nodes)
  }

  /// Stops the node like a service, and starts it again with the first `count` nodes as members.
  private func restart(_ n: Int, asOneOf count: Int, _ cluster: EmbeddedCluster) async throws {
    let status = await cluster.nodes[n].stop(grace: .seconds(30))
    #expect(status == .exited(0), "\(cluster.nodes[n].log.suffix(3000))")
    cluster.nodes[n] = try await cluster.nodes[n].restarted(configuration: cluster.membership(n, of: count))
  }

  /// Waits until every node knows that all are voters.
  private func expectVoters(_ cluster: EmbeddedCluster) async throws {
    let count: Int = cluster.nodes.count
    for node in cluster.nodes {
      try await node.wait("\(count) voters", within: .seconds(60)) {
        let info = try await node.info()
        let hasAll: Bool = info["tern_members"].split(separator: ",").count == count
        return hasAll && info["tern_copies"] == "\(count / 2 + 1)" && info["tern_trusted"] == "1" ? nil : info.text
      }
    }
  }

  private func expectFiveSentinels(_ cluster: EmbeddedCluster) async throws {
    for (n, node) in cluster.nodes.enumerated() {
      try await node.wait("five sentinels, of which three decide", within: .seconds(60)) {
        let reply = try await cluster.askSentinel(n, "SENTINEL", "MASTER", "mymaster")
        let words = reply.elements?.map { $0.text ?? "" } ?? []
        func field(_ name: String) -> String? { words.firstIndex(of: name).map { words[$0 + 1] } }
        return field("quorum") == "3" && field("num-other-sentinels") == "4" ? nil : "\(words)"
      }
    }
  }

  private func written(_ cluster: EmbeddedCluster) async throws -> [Int] {
    var kept: [Int] = []
    try await (cluster.nodes.first(where: \.isRunning) ?? cluster.nodes[0]).wait("the list", within: .seconds(60)) {
      let leader = try await cluster.settle()
      let reply = try await cluster.nodes[leader].ask("LRANGE", "written", "0", "-1")
      kept = (reply.elements ?? []).compactMap { $0.text.flatMap(Int.init) }
      return reply.isError ? "\(reply)" : nil
    }
    return kept
  }
}

/// Appends numbers to a list, one by one, at any node that accepts them, and remembers the acknowledged ones.
private final class CountingWriter: Sendable {
  private struct State {
    var acknowledged: [Int] = []
    var isOver = false
  }
  private final class Shared: Sendable { let state = Mutex(State()) }
  private let shared: Shared
  private let task: Task<Void, Never>

  init(_ ports: [Int]) {
    let shared = Shared()
    self.shared = shared
    task = Task { await Self.run(ports, shared) }
  }

  deinit { task.cancel() }

  private static func run(_ ports: [Int], _ shared: Shared) async {
    var connection: RedisConnection?
    var place = 0
    var value = 0
    while !Task.isCancelled, !shared.state.withLock({ $0.isOver }) {
      do {
        let open: RedisConnection
        if let connection {
          open = connection
        } else {
          open = try await RedisConnection.connect(to: .loopback(ports[place]), commandTimeout: .seconds(4))
        }
        connection = open
        value += 1
        _ = try await open.command("RPUSH", "written", "\(value)")
        shared.state.withLock { $0.acknowledged.append(value) }
      } catch {
        connection = nil
        place = (place + 1) % ports.count
      }
      try? await Task.sleep(for: .milliseconds(5))
    }
  }

  /// Some more are acknowledged from here on.
  func expectMore(_ cluster: EmbeddedCluster) async throws {
    let before = shared.state.withLock { $0.acknowledged.count }
    try await (cluster.nodes.first(where: \.isRunning) ?? cluster.nodes[0]).wait(
      "acknowledged writes", within: .seconds(60)
    ) {
      let count = shared.state.withLock { $0.acknowledged.count }
      return count >= before + 10 ? nil : "\(count - before)"
    }
  }

  func stop() async -> [Int] {
    shared.state.withLock { $0.isOver = true }
    await task.value
    return shared.state.withLock { $0.acknowledged }
  }
}
