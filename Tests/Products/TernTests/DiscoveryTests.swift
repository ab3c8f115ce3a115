import Foundation
import Synchronization
import Tern
import TernEngine
import TestSupport
import Testing
import VirtualClock

/// Nodes with sockets and files that the program's own discovery brings together, in virtual time.
@Suite struct DiscoveryTests {
  private final class Fleet: Sendable {
    let clock: VirtualClock = VirtualClock()
    let nodes: Mutex<[Int: Node]> = Mutex([:])
    let folder: TemporaryDirectory
    let firstPort: Int

    init() throws { (folder, firstPort) = (try TemporaryDirectory(), try FreePorts.consecutive(12)) }

    var all: [Node] { nodes.withLock { $0.sorted { $0.key < $1.key }.map(\.value) } }

    @discardableResult
    func start(
      _ number: Int, size: Int = 3, password: String? = "secret", secondPassword: String? = nil, portOffset: Int = 0
    ) async throws
      -> Node
    {
      var cluster: Node.Configuration.Cluster = .discovering(
        by: .custom { [weak self] in self?.all.compactMap { $0.port.map { "127.0.0.1:\($0)" } } ?? [] }, size: size)
      cluster.sentinelPort = firstPort + 6 + number + portOffset
      var configuration: Node.Configuration = .init(
        port: firstPort + number + portOffset, directory: folder.path + "/\(number)", password: password,
        cluster: cluster)
      configuration.secondPassword = secondPassword
      if password == nil { configuration.text = "protected-mode no" }
      let node: Node = try await Self.onThread { [clock, configuration] in Result { try clock.startNode(configuration) }
      }.get()
      nodes.withLock { $0[number] = node }
      return node
    }

    /// A node without a cluster, in the directory of that member.
    func runAlone(
      _ number: Int, _ persistence: Node.Configuration.Persistence, replicaOf: Node.Configuration.Endpoint? = nil,
      _ work: (Node) async throws -> Void
    ) async throws {
      let configuration: Node.Configuration = .init(
        port: firstPort + number, directory: folder.path + "/\(number)", persistence: persistence, replicaOf: replicaOf,
        password: "secret")
      let node: Node = try await Self.onThread { [clock] in Result { try clock.startNode(configuration) } }.get()
      nodes.withLock { $0[number] = node }
      try await work(node)
      await stop(number)
    }

    func stop(_ number: Int) async {
      let node: Node? = nodes.withLock { $0.removeValue(forKey: number) }
      await Self.onThread { node?.stop() }
    }

    func settle(voters: Int = 3) async throws {
      try await clock.wait(for: "\(voters) voters") {
        try all.allSatisfy { node in
          let seats: [Node.Member] = try node.members.filter(\.isVoter)
          return try node.health.isReady && node.health.tolerance == voters / 2 && seats.count == voters
            && seats.allSatisfy(\.isUp)
        }
      }
    }

    private static func onThread<Value: Sendable>(_ body: @escaping @Sendable () -> Value) async -> Value {
      await withCheckedContinuation { continuation in Thread { continuation.resume(returning: body()) }.start() }
    }
  }

  @Test func `the password changes in three deploys, and the cluster never lacks a member`() async throws {
    let fleet: Fleet = try Fleet()
    for number in 0...2 { try await fleet.start(number) }
    try await fleet.settle()
    for (password, second) in [("secret", "new"), ("new", "secret"), ("new", nil)] {
      for number in 0...2 {
        await fleet.stop(number)
        let node = try await fleet.start(number, password: password, secondPassword: second)
        try await fleet.settle()
        #expect(try node.health.isStrictlyReady && node.isAlive)
      }
    }
    for number in 0...2 { await fleet.stop(number) }
  }

  @Test func `a member that restarts with a wrong password names it as the reason for its wait`() async throws {
    let fleet: Fleet = try Fleet()
    for number in 0...2 { try await fleet.start(number) }
    try await fleet.settle()
    await fleet.stop(2)
    let node = try await fleet.start(2, password: "typo")
    try await fleet.clock.wait(for: "the reason") {
      try node.health.lines.contains { $0.contains("not reachable") && $0.contains("WRONGPASS") }
    }
    for number in 0...2 { await fleet.stop(number) }
  }

  @Test func `a write without a leader throws the cause and the remedy`() async throws {
    let fleet: Fleet = try Fleet()
    let node: Node = try await fleet.start(0)
    let cause: String = "1 of 3 instances are running"
    try await fleet.clock.wait(for: cause) { try node.health.lines.contains { $0.contains(cause) } }
    let error = #expect(throws: TernError.self) { try node.localData.set("a", 1) }
    #expect(error?.message.contains("\(cause). If instances are missing, start them") == true)
    await fleet.stop(0)
  }

  @Test func `both sides say so when only one has a password`() async throws {
    let fleet: Fleet = try Fleet()
    let (open, closed) = (try await fleet.start(0, password: nil), try await fleet.start(1))
    for (node, reason) in [(open, "it has a password, and this instance has none"), (closed, "it has no password")] {
      try await fleet.clock.wait(for: reason) { try node.health.lines.contains { $0.contains(reason) } }
    }
    for number in 0...1 { await fleet.stop(number) }
  }

  @Test func `a member's directory opens as a single node only without its quorum state`() async throws {
    let fleet: Fleet = try Fleet()
    for number in 0...2 { try await fleet.start(number) }
    try await fleet.settle()
    try await fleet.all[0].keyspace.set("a", 1)
    #expect(try await fleet.all[0].keyspace.get("a", as: Int.self) == 1)
    await fleet.stop(0)

    for persistence: Node.Configuration.Persistence in [.appendOnly(.everySecond), .snapshots] {
      let error = await #expect(throws: TernError.self) { try await fleet.runAlone(0, persistence) { _ in } }
      #expect(error?.code == .storage && error?.message.contains("TERN_CLUSTER_JOIN") == true)
    }
    let primary = Node.Configuration.Endpoint(host: "127.0.0.1", port: fleet.firstPort + 1)
    let asReplica = await #expect(throws: TernError.self) {
      try await fleet.runAlone(0, .snapshots, replicaOf: primary) { _ in }
    }
    #expect(asReplica?.code == .storage)
    try await fleet.start(0)
    try await fleet.settle()
    for number in 0...2 { await fleet.stop(number) }

    try FileManager.default.removeItem(atPath: fleet.folder.path + "/0/tern-quorum.state")
    try await fleet.runAlone(0, .appendOnly(.everySecond)) { node in
      let next = try await node.keyspace.incr("a")
      #expect(next == 2)
    }
  }

  @Test func `the leader counts the conflicts of transactions`() async throws {
    let fleet: Fleet = try Fleet()
    for number in 0...2 { try await fleet.start(number) }
    try await fleet.settle()
    func conflicts() throws -> Double {
      try fleet.all.reduce(0) { try $0 + ($1.figures["tern.transactions.conflicts"] ?? 0) }
    }
    for node in fleet.all { _ = try await node.keyspace.incr("n") }
    #expect(try conflicts() == 0 && fleet.all[0].figures["tern.cluster.failure_tolerance"] == 1)
    for _ in 0..<200 where try conflicts() == 0 {
      try await withThrowingDiscardingTaskGroup { group in
        for node in fleet.all {
          group.addTask {
            try await node.keyspace.transaction { db in _ = try db.set("n", (db.get("n", as: Int.self) ?? 0) + 1) }
          }
        }
      }
    }
    #expect(try conflicts() > 0)
    for number in 0...2 { await fleet.stop(number) }
  }

  /// A snapshot of a single node has the offset 0, like the empty instances.
  @Test(arguments: [Node.Configuration.Persistence.appendOnly(.everySecond), .snapshots], [0, 2])
  func `a single node keeps its data when it founds a cluster with two empty instances`(
    persistence: Node.Configuration.Persistence, turn: Int
  ) async throws {
    struct Note: Record {
      var id: Int, author: String
      static let indexes = [index(\.author)]
    }
    let fleet: Fleet = try Fleet()
    try await fleet.runAlone(turn, persistence) { node in
      for _ in 1...3 { try await node.keyspace.records(Note.self).insert { Note(id: $0, author: "ada") } }
    }
    for number in 0...2 { _ = try await fleet.start(number).keyspace.records(Note.self) }
    try await fleet.settle()
    await fleet.stop(turn)
    for node in fleet.all {
      let notes: TernRecords<Note> = node.keyspace.records(Note.self)
      try await fleet.clock.wait(for: "the records") { (try? await notes.where(\.author == "ada").count()) == 3 }
    }
    #expect(try await fleet.all[0].keyspace.records(Note.self).insert { Note(id: $0, author: "bob") }.id > 3)
    for number in 0...2 { await fleet.stop(number) }
  }

  /// The node returns at another address if `isMoved`, as a pod does.
  @Test(arguments: [false, true]) func `empty instances that start beside a single node wait until it joins them`(
    isMoved: Bool
  )
    async throws
  {
    let fleet: Fleet = try Fleet()
    try await fleet.runAlone(0, .appendOnly(.everySecond)) { node in
      try await node.keyspace.set("a", 1)
      for number in 1...2 {
        let empty: Node = try await fleet.start(number)
        try await fleet.clock.wait(for: "the reason") {
          try empty.health.lines.contains { $0.contains("start it with tern-join") }
        }
        #expect(try !empty.health.isReady)
      }
    }
    try await fleet.start(0, portOffset: isMoved ? 3 : 0)
    try await fleet.settle()
    #expect(try await fleet.all[1].keyspace.get("a", as: Int.self) == 1)
    for number in 0...2 { await fleet.stop(number) }
  }

  @Test func `one instance grows to three, and all are replaced by starting and stopping them`() async throws {
    let fleet: Fleet = try Fleet()
    #expect(try await fleet.start(0, size: 1).keyspace.incr("n") == 1)
    for number in 1...2 { try await fleet.start(number) }
    try await fleet.settle()
    for number in 0...2 {
      let node: Node = try await fleet.start(number + 3)
      try await fleet.settle()
      await fleet.stop(number)
      #expect(try await node.keyspace.incr("n") == number + 2)
    }
    try await fleet.settle()
    #expect(Set(try fleet.all[0].members.map(\.endpoint?.port)) == Set(fleet.all.map(\.port)))
    // Its sentinel has followed, without a restart.
    let sentinel: TestClient = try TestClient(port: try #require(fleet.all[0].port) + 6)
    _ = try sentinel.command("AUTH", "secret")
    try await fleet.clock.wait(for: "the sentinel") {
      let leader: Int? = try fleet.all[0].members.first(where: \.isLeader)?.endpoint?.port
      return try sentinel.command("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster").elements?.last?.text
        == leader.map { "\($0)" }
        && sentinel.command("SENTINEL", "REPLICAS", "mymaster").elements?.count == 2
        && sentinel.command("SENTINEL", "SENTINELS", "mymaster").elements?.count == 2
    }
    for number in 3...5 { await fleet.stop(number) }
  }

  @Test func `members are changed from any node, and an instance with another password stays outside`() async throws {
    let fleet: Fleet = try Fleet()
    for number in 0...3 { try await fleet.start(number) }
    try await fleet.settle()
    let members: [Node.Member] = try fleet.all[0].members
    let standby: Node.Member = try #require(members.first { !$0.isVoter })
    let node: Node = try #require(fleet.all.first { $0.port == standby.endpoint?.port })
    await #expect(throws: TernError.self) { try await node.handOver(to: standby.id) }
    try await node.addMember(standby.id)
    try await fleet.clock.wait(for: "its seat") { try node.members.contains { $0.id == standby.id && $0.isVoter } }
    try await fleet.settle()
    try await node.handOver(to: standby.id)
    try await fleet.settle()
    #expect(try node.topology.role == .primary)
    let voter: Node.Member = try #require(try node.members.first { $0.isVoter && !$0.isLeader })
    try await node.removeMember(voter.id)
    try await fleet.settle()
    #expect(try node.members.first { $0.id == voter.id }?.isVoter == false)

    let stranger: Node = try await fleet.start(4, password: "guess")
    try await fleet.clock.wait(for: "the refusal") { try stranger.health.lines.contains { $0.contains("WRONGPASS") } }
    #expect(try node.members.count == 4 && stranger.health.tolerance == nil)
    for number in 0...4 { await fleet.stop(number) }
  }

  @Test func `the environment has the same settings`() throws {
    let variables: [String: String] = [
      "TERN_CLUSTER_JOIN": "desk.internal", "TERN_CLUSTER_SIZE": "5", "TERN_CLUSTER_ZONE": "a",
      "TERN_CLUSTER_FORWARD": "yes",
      "TERN_CLUSTER_REPLACE_AFTER_MILLISECONDS": "3000", "TERN_CLUSTER_VOTES": "no",
    ]
    var cluster: Node.Configuration.Cluster = .discovering("desk.internal", size: 5)
    (cluster.zone, cluster.forwardsWrites, cluster.replaceAfter) = ("a", true, .seconds(3))
    cluster.votes = false
    #expect(try Node.Configuration(environment: variables).cluster == cluster)
  }

  @Test func `a node without a cluster cannot do without its vote`() {
    let variables = ["TERN_PERSISTENCE": "none", "TERN_TEXT": "tern-votes no"]
    let error = #expect(throws: TernError.self) { try Node(configuration: .init(environment: variables)) }
    #expect(error?.message.contains("without a vote") == true)
  }
}
