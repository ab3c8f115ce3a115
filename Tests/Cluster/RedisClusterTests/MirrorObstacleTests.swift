import Tern
import TernServices
import TestSupport
import Testing

/// A mirror lists what would fail after its switch, and nothing else.
@Suite(.serialized) struct MirrorObstacleTests {
  private struct Ticket: Record {
    static let indexes = [partition(\.owner), index(\.rank)]
    var id: Int, owner: String, rank: Int
  }

  private struct Cart: Record {
    static let indexes = [index(\.total)]
    var id: String, total: Int
  }

  /// A reference concerns all nodes of the process, so no other test uses its target.
  private struct Bill: Record { var id: Int }

  private struct Line: Record {
    static let indexes = [reference(\.bill, to: Bill.self)]
    var id: Int, bill: Int
  }

  private struct Mail: PartitionedJob {
    var owner: String
    var partition: Partition { Partition(owner) }
  }

  private struct Report: Job { var number: Int }

  private struct Copy: CustomCommand {
    static let name: String = "TEST.COPY"
    var from: String, to: String

    func run(_ db: borrowing Writer) throws -> Int { try db.increment(to, by: try db.get(from, as: Int.self) ?? 1) }
  }

  /// A call, and the beginning of its note. By default that is its place, so `body` must be on one line.
  private struct Use {
    let note: String
    let body: () async throws -> Void

    init(_ note: String? = nil, line: UInt = #line, _ body: @escaping () async throws -> Void) {
      self.note = note ?? "\(#fileID):\(line): "
      self.body = body
    }
  }

  private static func started(_ configuration: Node.Configuration = Node.Configuration()) throws -> Node {
    let node: Node = try Node(configuration: configuration)
    _ = (node.keyspace.records(Ticket.self), node.keyspace.records(Cart.self), Services(node.keyspace))
    node.keyspace.register(Copy.self)
    try node.start()
    return node
  }

  private func mirror(_ node: Node, to addresses: [String]) async throws -> Node.Mirror {
    let mirror: Node.Mirror = try await node.mirror(to: addresses)
    try await waitUntil("the mirror is in step") { try mirror.status.isInStep }
    return mirror
  }

  private func refusal(of mirror: Node.Mirror) async -> String {
    do { try await mirror.switchOver() } catch {
      return (error as? TernError).map { $0.code == .refused ? $0.message : "" } ?? ""
    }
    return "none"
  }

  private func usesOfSeveralSlots(_ node: Node) -> [Use] {
    [
      Use { try await node.keyspace.transaction { db in for key in ["a", "b"] { try db.increment(key) } } },
      Use { _ = try await node.keyspace.pipelineResults(.incr("a"), .incr("b")) },
      Use { _ = try await node.keyspace.mget(keys: ["a", "b"]) },
      Use("TEST.COPY: the keys") { try await node.keyspace.run(Copy(from: "a", to: "b")) },
    ]
  }

  private func usesOfOwnData(_ node: Node) -> [Use] {
    let store: TernKeyspace = node.keyspace
    // The node may be a member, which refuses `standalone()`.
    let data: StandaloneKeyspace = node.localData
    let tickets: TernRecords<Ticket> = store.records(Ticket.self).with(consistency: .local)
    return [
      Use { _ = try data.read { $0.exists("a") } },
      Use("MGET: a synchronous command ") { _ = try data.mget(keys: ["a", "b"]) },
      Use("optimistic ") { try await store.optimistic(watching: ["a"], compute: { _ in 1 }, write: { _, _ in }) },
      Use { try await tickets.updateInBatches { $0.rank += 1 } },
      Use { _ = try await store.with(database: 1).mget(keys: ["a"]) },
      Use { _ = try await store.with(database: 1).transaction { $0.exists("a") } },
      Use("a synchronous get ") { _ = try data.get("a", as: Int.self) },
      Use("a synchronous lifetime(of:) ") { _ = try data.lifetime(of: "a") },
      Use("snapshots ") { _ = try await store.snapshot() },
      Use("change feeds ") { _ = try await store.changes() },
      Use("a subquery in a query of 'ticket' ") {
        _ = try await tickets.where(.oneOf(\.rank, Cart.where(.all).select(\.total))).count()
      },
      Use("a loop over a query of 'ticket' ") { for try await _ in tickets.where(.all) {} },
    ]
  }

  /// Uses collections, messages and all services in ways that a Redis Cluster supports.
  private func work(on node: Node, round: String) async throws {
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    let carts: TernRecords<Cart> = node.keyspace.records(Cart.self)
    let services = Services(node.keyspace)
    let ticket: Ticket = try await tickets.insert { Ticket(id: $0, owner: round, rank: 0) }
    try await tickets.upsert(ticket)
    try await tickets.update(ticket.id) { $0.rank = 1 }
    try await tickets.where(\.owner == round).update { $0.rank = 2 }
    #expect(try await node.keyspace.transaction { try $0.count(of: Ticket.where(\.owner == round)) } == 1)
    try await carts.insert(Cart(id: round, total: 1))
    #expect(try await carts.with(consistency: .local).get(round)?.total == 1)
    #expect(try await tickets.page(5).isEmpty == false)
    var updates = carts.observe().makeAsyncIterator()
    #expect(try await updates.next()?.isEmpty == false)
    try await carts.delete(round)
    try await node.keyspace.transaction(once: Partition(round)["request"]) { db in
      try db.increment(Partition(round)["count"])
      try db.insert(Ticket.self) { Ticket(id: $0, owner: round, rank: 0) }
      try db.enqueue(Mail(owner: round))
    }
    try await node.keyspace.run(Copy(from: "{x}a", to: "{x}b"), once: "{x}" + round)
    try await node.keyspace.eval("return redis.call('INCR', KEYS[1])", keys: ["a"])
    _ = try await node.keyspace.keys(pattern: "a")
    _ = try await node.keyspace.blpop(keys: ["list"], timeout: 0.01)
    try await node.keyspace.publish("news", to: MessageChannel<String>("news"))
    _ = try node.localData.command("INFO", "server")
    try await useKeyspace(node.keyspace, round: round)

    try await services.jobs(Report.self).enqueue(Report(number: 1))
    let mails = services.jobs(Mail.self).worker { _, job in
      try await node.keyspace.transaction { try $0.complete(job.ticket) }
    }
    let reports = services.jobs(Report.self).worker { _, _ in }
    let runs: [Task<Void, any Error>] = [Task { try await mails.run() }, Task { try await reports.run() }]
    try await waitUntil("the jobs are done") {
      try await [services.jobs(Mail.self).counts(), services.jobs(Report.self).counts()] == [JobCounts(), JobCounts()]
    }
    for run in runs { run.cancel() }
    for run in runs { try await run.value }
    try await services.withLock("lock") { _ in }
    _ = try await services.rateLimiter("limit", .slidingWindow(100, per: .seconds(1))).take("client")
    let cache = services.cache("cache", of: Int.self, lifetime: .seconds(60))
    _ = try await cache.value(for: round, tags: ["tag"]) { 1 }
    try await cache.invalidate(tag: "tag")
    let sessions = services.sessions("sessions", of: Int.self)
    _ = try await sessions.use(try await sessions.begin(1))
  }

  private func useKeyspace(_ store: TernKeyspace, round: String) async throws {
    let (first, second) = (Partition(round)["first"], Partition(round)["second"])
    let (one, five) = try await store.pipeline(.incr(first), .incrby(second, increment: 5))
    #expect([one, five] == [1, 5])
    #expect(try await store.read { db in try db.get(second, as: Int.self) } == 5)
    #expect(try await store.with(consistency: .local).get(first, as: Int.self) == 1)
    #expect(try await store.records(Ticket.self).where(\.owner == round).count() == 2)
  }

  @Test func `each call that is listed fails after a forced switch, and the others work`() async throws {
    let cluster: RedisCluster = try RedisCluster(hasReplicas: false)
    let node: Node = try Self.started()
    defer { node.stop() }
    let uses: [Use] =
      usesOfSeveralSlots(node) + usesOfOwnData(node) + [
        Use { try node.standalone().write { try $0.set("a", 1) } },
        Use { _ = try await node.keyspace.transaction { try $0.keys(pattern: "*") } },
        Use { _ = try await node.keyspace.transaction { try $0.count(of: Ticket.where(\.rank == 1)) } },
        Use { try await node.keyspace.eval("redis.call('INCR', KEYS[1]) redis.call('INCR', 'b')", keys: ["a"]) },
        Use("a synchronous increment(_:by:) ") { try node.standalone().increment("a") },
      ]
    try await node.keyspace.records(Cart.self).insert(Cart(id: "{old}", total: 0))
    // Without a mirror, nothing is noted.
    for use in uses { try await use.body() }
    let mirror: Node.Mirror = try await mirror(node, to: cluster.addresses)
    try await work(on: node, round: "before")
    #expect(try mirror.status.obstacles == [])
    #expect(await refusal(of: mirror).contains("the id in 'cart:{old}' has a hash tag"))
    try await node.keyspace.records(Cart.self).delete("{old}")

    for use in uses + uses { try await use.body() }
    let obstacles: [String] = try mirror.status.obstacles
    for use in uses { #expect(obstacles.count { $0.hasPrefix(use.note) } == 1, "\(use.note)") }
    #expect(obstacles.count == uses.count, "\(obstacles)")
    #expect(await refusal(of: mirror).contains(uses[0].note))

    try await mirror.switchOver(force: true)
    for use in uses { await #expect(throws: TernError.self, "\(use.note)") { try await use.body() } }
    try await work(on: node, round: "after")
  }

  @Test func `slots do not matter on a single server`() async throws {
    let target: RedisServer = try RedisServer(port: try FreePorts.one())
    let node: Node = try Self.started()
    defer { node.stop() }
    let mirror: Node.Mirror = try await mirror(node, to: ["127.0.0.1:\(target.port)"])
    for round in ["before", "after"] {
      for use in usesOfSeveralSlots(node) { try await use.body() }
      try await node.keyspace.records(Cart.self).insert(Cart(id: "{tag}" + round, total: 0))
      #expect(try mirror.status.obstacles == [])
      if round == "before" { try await mirror.switchOver() }
    }
  }

  @Test func `hundreds of single reads are listed, unless one request would fetch them`() async throws {
    let node = try Self.started()
    defer { node.stop() }
    let target = try RedisServer(port: try FreePorts.one())
    let mirror = try await mirror(node, to: ["127.0.0.1:\(target.port)"])
    let keys = (0...500).map { "{a}\($0)" }
    try await node.keyspace.transaction { db in
      for id in 0...500 { try db.insert(Ticket(id: id, owner: "ada", rank: 0)) }
    }
    try await node.keyspace.transaction { db in for id in 0...500 { _ = try db.get(Ticket.self, id: id) } }
    try await node.keyspace.transaction { db in
      _ = try db.mget(keys: keys)
      for key in keys { _ = try db.get(key, as: Int.self) }
    }
    #expect(try mirror.status.obstacles == [])
    try await node.keyspace.transaction { db in for key in keys { _ = try db.get(key, as: Int.self) } }
    try await node.keyspace.transaction { db in for id in 1000...1500 { _ = try db.get(Ticket.self, id: id) } }
    #expect(try mirror.status.obstacles.map { $0.contains("one by one") } == [true, true])
    withExtendedLifetime(target) {}
  }

  @Test func `declarations and feeds from before the mirror are listed, and the list is bounded`() async throws {
    let node: Node = try Self.started()
    defer { node.stop() }
    _ = node.keyspace.records(Line.self)
    var changes = try await node.keyspace.changes().makeAsyncIterator()
    try await node.keyspace.set("a", 1)
    // Until a target answers, it counts as a Redis Cluster.
    let mirror: Node.Mirror = try await node.mirror(to: ["127.0.0.1:\(try FreePorts.one())"])
    #expect(try mirror.status.obstacles.map { $0.contains(".Line: ") } == [true])
    _ = try await changes.next()
    for id in 0..<100 { try await node.keyspace.records(Cart.self).insert(Cart(id: "{\(id)}", total: 0)) }
    #expect(try mirror.status.obstacles.dropFirst().map { $0.prefix(12) } == ["change feeds", "the id in 'c"])
    for line in 1...1000 { try node.standalone().read(fileID: "Shop/Generated.swift", line: UInt(line)) { _ in } }
    #expect(try mirror.status.obstacles.count == 27)
    #expect(try mirror.status.obstacles.contains("more places would fail than this list can hold"))
  }

  @Test func `a replica that cannot report is listed`() async throws {
    let port: Int = try FreePorts.one()
    let node: Node = try Self.started(Node.Configuration(port: port))
    defer { node.stop() }
    let mirror: Node.Mirror = try await node.mirror(to: ["127.0.0.1:\(try FreePorts.one())"])
    let replica: RedisServer = try RedisServer(["--replicaof", "127.0.0.1", "\(port)"], port: try FreePorts.one())
    defer { replica.stop() }
    try await waitUntil("it is listed") {
      try mirror.status.obstacles.first?.hasPrefix("the calls of other instances are unknown") == true
    }
  }

  @Test func `a follower's calls hold back the switch through a failover, until a deploy has removed them`()
    async throws
  {
    let cluster: RedisCluster = try RedisCluster(hasReplicas: false)
    let folder: TemporaryDirectory = try TemporaryDirectory()
    let port: Int = try FreePorts.consecutive(6)
    func start(_ number: Int) throws -> Node {
      var members: Node.Configuration.Cluster = .discovering(by: .names((0..<3).map { "127.0.0.1:\(port + $0)" }))
      members.sentinelPort = port + 3 + number
      return try Self.started(
        Node.Configuration(port: port + number, directory: folder.file("\(number)"), cluster: members))
    }
    var nodes: [Node] = try (0..<3).map(start)
    defer { for node in nodes { node.stop() } }
    func leader() async throws -> Int {
      var found: Int?
      try await waitUntil("a leader") {
        found = nodes.firstIndex { (try? $0.topology.role == .primary && $0.health.isReady) == true }
        return found != nil
      }
      return try #require(found)
    }
    func awaitList(_ what: String, _ condition: ([String]) -> Bool) async throws {
      var list: [String] = ["no leader"]
      try? await waitUntil(what) {
        list = try await nodes[leader()].mirror?.status.obstacles ?? ["no mirror"]
        return condition(list)
      }
      guard condition(list) else { throw TestFailure("timed out: \(what): \(list.joined(separator: "\n"))") }
    }
    func settle() async throws {
      try await waitUntil("all are up") { try nodes.allSatisfy { try $0.health.tolerance == 1 } }
    }
    try await settle()
    let first: Int = try await leader()
    let follower: Int = (first + 1) % 3

    // The follower notes its calls although it has no mirror of its own yet.
    try await nodes[first].mirror(to: cluster.addresses)
    try await awaitList("all have reported") { $0.isEmpty }
    try await work(on: nodes[follower], round: "before")
    try await waitUntil("the follower notes") {
      _ = try nodes[follower].localData.exists("a")
      return try await nodes[leader()].mirror?.status.obstacles.contains { $0.hasPrefix("a synchronous exists ") }
        == true
    }
    for node in nodes { try await node.mirror(to: cluster.addresses) }
    let uses: [Use] = usesOfSeveralSlots(nodes[follower]) + usesOfOwnData(nodes[follower])
    for use in uses { try await use.body() }
    try await nodes[follower].keyspace.eval("return redis.call('INCR', 'a')")
    let expected: [String] = uses.map(\.note) + ["a synchronous exists ", "the script uses keys that it does not name"]
    try await awaitList("all are listed") { list in
      list.count == expected.count && expected.allSatisfy { note in list.contains { $0.contains(note) } }
    }

    nodes[first].stop()
    try await awaitList("the next leader knows them") { list in
      list.contains { $0.contains("does not answer") } && list.contains { $0.hasPrefix(uses[0].note) }
    }
    try await waitUntil("the switch is refused") {
      let reason: String = await refusal(of: try #require(try await nodes[leader()].mirror))
      try #require(reason != "none")
      return reason.contains(uses[0].note)
    }

    for number in [first, follower, 3 - first - follower] {
      nodes[number].stop()
      nodes[number] = try start(number)
      try await nodes[number].mirror(to: cluster.addresses)
      try await settle()
    }
    try await awaitList("the deploy has removed them") { $0.isEmpty }
    try await waitUntil("the switch succeeds") {
      await refusal(of: try #require(try await nodes[leader()].mirror)) == "none"
    }
    #expect(try await nodes[follower].keyspace.records(Ticket.self).count() == 2)
  }
}
