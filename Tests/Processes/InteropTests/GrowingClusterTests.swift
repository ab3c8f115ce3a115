import SampleSupport
import Synchronization
import TernEngine
import TestSupport
import Testing

/// Clusters that grow as the articles about them say, from a single node that has data already.
@Suite(.long, .serialized, .timeLimit(.minutes(15))) struct GrowingClusterTests {
  @Test(arguments: ["async", "quorum"])
  func `one node becomes three members, and five, two die, and no acknowledged write is lost`(durability: String)
    async throws
  {
    let isQuorum = durability == "quorum"
    let cluster = try await EmbeddedCluster(durability, members: 0, room: 5)
    // Without a quorum it is an ordinary node; with one, a single node is already a cluster.
    let one = EmbeddedCluster.files + (isQuorum ? cluster.membership(0, of: 1) : [])
    cluster.nodes = [try await ServerProcess.start(.tern, configuration: one, port: cluster.ports[0])]
    let writer = CountingWriter(cluster.ports, waits: !isQuorum)
    try await writer.expectMore(cluster)

    writer.copies = 2
    try await cluster.start(1..<3, of: 3)
    if !isQuorum { try await expectData(cluster, 1..<3) }
    try await relist(0, of: 3, cluster)
    try await cluster.settle()
    try await writer.expectMore(cluster)

    writer.copies = 4
    try await cluster.start(3..<5, of: 5)
    if isQuorum {
      for n in 3..<5 { try await add(n, cluster) }
    } else {
      try await expectData(cluster, 3..<5)
    }
    // The current leader last.
    var left = [0, 1, 2]
    while !left.isEmpty {
      let leader = try await cluster.settle()
      let next = left.first { $0 != leader } ?? leader
      left.removeAll { $0 == next }
      try await relist(next, of: 5, cluster)
    }
    try await cluster.settle()
    try await expectFive(cluster, isQuorum)
    try await writer.expectMore(cluster)

    // Removes one of the first three and one of the later two: the rest could not continue if the later ones did not
    // count.
    let first = try await cluster.settle()
    try await cluster.nodes[first].kill()
    writer.copies = 3
    let second = try await cluster.settle()
    #expect(second != first)
    try await writer.expectMore(cluster)
    let third = second < 3 ? second : (0..<3).first { $0 != first } ?? 0
    try await cluster.nodes[third].kill()
    writer.copies = 2
    try await cluster.settle()
    try await writer.expectMore(cluster)

    let acknowledged = await writer.stop()
    let kept = try await written(cluster)
    let lost = Set(acknowledged).subtracting(kept)
    #expect(lost.isEmpty, "\(lost.sorted())")
    #expect(Set(kept).count == kept.count)
    try await ServerProcess.kill(cluster.nodes)
  }

  @Test(arguments: ["async", "quorum"])
  func `new members that have no data yet do not take over from the node that has them`(durability: String) async throws
  {
    let cluster = try await EmbeddedCluster(durability, members: 0, room: 3)
    // A plain node that gives its replicas nothing for as long as this takes.
    let lines = EmbeddedCluster.files + ["repl-diskless-sync-delay 600"]
    cluster.nodes = [try await ServerProcess.start(.tern, configuration: lines, port: cluster.ports[0])]
    #expect(try await cluster.nodes[0].ask("RPUSH", "written", "1", "2", "3").integerValue == 3)
    try await cluster.start(1..<3, of: 3)
    for n in 1..<3 {
      try await cluster.nodes[n].wait("a sentinel that sees the data", within: .seconds(60)) {
        let master = try await cluster.askSentinel(n, "SENTINEL", "MASTER", "mymaster")
        let words = master.elements?.map { $0.text ?? "" } ?? []
        // INFO is complete once it contains the run id.
        return words.contains { $0.count == 40 } ? nil : "\(words)"
      }
    }
    // It is away for longer than it takes to elect another.
    try await cluster.nodes[0].kill()
    try await cluster.nodes[1].wait("a refusal", within: .seconds(60)) {
      if cluster.nodes[1...].contains(where: { $0.log.contains("is empty and has never been in sync with its master") })
      {
        return nil
      }
      let reason: String = try await cluster.nodes[1].info()["tern_cluster_wait"]
      return durability == "quorum" && reason.contains("members answered and are trusted") ? nil : reason
    }
    #expect(!cluster.nodes.contains { $0.log.contains("+switch-master") || $0.log.contains("is elected") })
    let back = EmbeddedCluster.files + cluster.membership(0, of: 3) + ["repl-diskless-sync-delay 0"]
    cluster.nodes[0] = try await cluster.nodes[0].restarted(configuration: back)
    try await cluster.settle()
    #expect(try await written(cluster) == [1, 2, 3])
    try await ServerProcess.kill(cluster.nodes)
  }

  /// They follow, and have the earlier data.
  private func expectData(_ cluster: EmbeddedCluster, _ places: Range<Int>) async throws {
    for n in places { try await cluster.nodes[n].waitForInfo("master_link_status", "up", within: .seconds(60)) }
  }

  /// Stops the node like a service, and starts it again with the first `count` nodes as members.
  private func relist(_ n: Int, of count: Int, _ cluster: EmbeddedCluster) async throws {
    let status = await cluster.nodes[n].stop(grace: .seconds(30))
    #expect(status == .exited(0), "\(cluster.nodes[n].log.suffix(3000))")
    cluster.nodes[n] = try await cluster.nodes[n].restarted(configuration: cluster.membership(n, of: count))
  }

  /// Adds a new node on the leader, as soon as it has caught up.
  private func add(_ n: Int, _ cluster: EmbeddedCluster) async throws {
    let name = EmbeddedCluster.name(cluster.ports[n])
    try await cluster.nodes[n].wait("to be a member", within: .seconds(60)) {
      guard let leader = try await cluster.leader() else { return "nobody leads" }
      let info = try await cluster.nodes[leader].info()
      if info["tern_members"].split(separator: ",").contains(name[...]) { return nil }
      let reply = try await cluster.nodes[leader].ask("TERN", "MEMBERS", "ADD", name)
      return "\(reply)"
    }
  }

  private func expectFive(_ cluster: EmbeddedCluster, _ isQuorum: Bool) async throws {
    for (n, node) in cluster.nodes.enumerated() {
      if isQuorum {
        try await node.waitForInfo("tern_members", cluster.ports.map(EmbeddedCluster.name).joined(separator: ","))
        #expect(try await node.info()["tern_copies"] == "3")
      }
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
    var copies = 0
    var isOver = false
  }
  private final class Shared: Sendable { let state = Mutex(State()) }
  private let shared: Shared
  private let task: Task<Void, Never>

  /// How many replicas must have a number before it counts; only for a write that waits for them.
  var copies: Int {
    get { shared.state.withLock { $0.copies } }
    set { shared.state.withLock { $0.copies = newValue } }
  }

  /// - Parameter waits: whether to send WAIT for each number, since the reply alone promises nothing
  init(_ ports: [Int], waits: Bool) {
    let shared = Shared()
    self.shared = shared
    task = Task { await Self.run(ports, waits, shared) }
  }

  deinit { task.cancel() }

  private static func run(_ ports: [Int], _ waits: Bool, _ shared: Shared) async {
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
        let copies = waits ? shared.state.withLock { $0.copies } : 0
        _ = try await open.command("RPUSH", "written", "\(value)")
        var present: Int64 = 0
        if copies > 0 { present = try await open.command("WAIT", "\(copies)", "1000").integerValue ?? 0 }
        if present >= copies { shared.state.withLock { $0.acknowledged.append(value) } }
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
