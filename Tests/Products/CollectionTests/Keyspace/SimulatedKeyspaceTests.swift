import Tern
import TernTesting
import TestSupport
import Testing

/// The calls of `TernKeyspace` on simulated instances. Their followers lag, so a read of their own data is old.
@Suite(.timeLimit(.minutes(3))) struct SimulatedKeyspaceTests {
  private let cluster = SimulatedCluster(seed: 1, instances: 3)
  private let leader: SimulatedInstance
  /// The follower whose writes the tests make.
  private let near: SimulatedInstance
  /// The follower that messages reach 300 ms late.
  private let far: SimulatedInstance

  init() throws {
    let followers = cluster.instances.filter { !$0.isLeader }
    leader = try #require(cluster.instances.first { $0.isLeader })
    (near, far) = (followers[0], followers[1])
    try cluster.setLag(.milliseconds(300), of: far.name)
  }

  @Test func `every kind of read sees the latest write of another instance`() async throws {
    _ = cluster.keyspace.records(Ticket.self)
    let (store, tickets) = (far.keyspace, far.keyspace.records(Ticket.self))
    let reads: [String: () async throws -> Int?] = [
      "command": { try await store.get("n") },
      "pipeline": { try await store.pipeline([.get("n")]).first??.as(Int.self) },
      "closure": { try await store.read { db in try db.get("n", as: Int.self) } },
      "observer": { try await store.observe { db in try db.get("n", as: Int.self) ?? 0 }.first { _ in true } },
      "snapshot": { try await store.snapshot().get("n", as: Int.self) },
      "record": { try await tickets.get(1).map { Int($0.cost) } },
      "query": { try await tickets.where(\.owner == "ada").first().map { Int($0.cost) } },
      "sum": { Int(try await tickets.sum(\.cost)) },
      "loop": { try await tickets.selection.first { _ in true }.map { Int($0.cost) } },
      "live query": { try await tickets.observe().first { _ in true }?.first.map { Int($0.cost) } },
    ]
    for (round, name) in reads.keys.sorted().enumerated() {
      try await near.keyspace.transaction { db in
        try db.set("n", round + 1)
        try db.upsert(Ticket(id: 1, cost: Double(round + 1)))
      }
      // Otherwise the next expectation would hold for a local read, too.
      try #require(try await store.with(consistency: .local).get("n", as: Int.self) != round + 1)
      #expect(try await reads[name]?() == round + 1, "\(name)")
    }
  }

  @Test func `without a leader, only older data can be read, and calls end at the copy's limit`() async throws {
    let store = near.keyspace.with(timeLimit: .milliseconds(500))
    try await near.keyspace.records(Ticket.self).insert(Ticket(id: 1))
    try cluster.isolate(near.name)
    cluster.advance(by: .seconds(2))
    #expect(await failure { _ = try await store.records(Ticket.self).get(1) }.contains("0.5 seconds"))
    #expect(await failure { _ = try await store.read { db in db.count } }.contains("0.5 seconds"))
    #expect(await failure { _ = try await store.snapshot() }.hasPrefix("stale"))
    let older = store.with(consistency: .local)
    #expect(try await older.exists("ticket:1"))
    #expect(try await older.records(Ticket.self).count() == 1)
    #expect(try await store.records(Ticket.self).with(consistency: .local).get(1) != nil)
  }

  @Test func `a pipeline is applied once although its answer is lost`() async throws {
    cluster.crashBeforeNextAcknowledgement()
    let (count, score) = try await near.keyspace.pipeline(.incr("n"), .zincrby("board", increment: 2, member: "ada"))
    #expect(count == 1)
    #expect(score == 2)
    #expect(!leader.isLeader)
    #expect(try await far.keyspace.get("n") == 1)
  }

  @Test func `a snapshot never shows a write that a failover undoes`() async throws {
    try await leader.keyspace.set("n", 1)
    // Frequent reads earn the leader a lease, with which it still answers for a while after it is cut off.
    for _ in 0..<20 {
      _ = try await leader.keyspace.get("n")
      cluster.advance(by: .milliseconds(10))
    }
    try cluster.isolate(leader.name)
    try #require(try await leader.keyspace.get("n") == 1)
    try leader.writeUncommitted { db in try db.set("n", 2) }
    let store = leader.keyspace.with(timeLimit: .seconds(2))
    #expect(await failure { _ = try await store.snapshot() }.hasPrefix("stale"))
    cluster.heal()
    #expect(try await leader.keyspace.snapshot().get("n", as: Int.self) == 1)
  }

  @Test func `a copy whose writes do not wait still reads only committed data`() async throws {
    try await leader.keyspace.set("n", 1)
    try cluster.isolate(leader.name)
    try leader.writeUncommitted { db in try db.set("n", 2) }
    let store = leader.keyspace.with(durability: .async).with(timeLimit: .seconds(2))
    #expect((try? await store.get("n")) != "2")
    #expect((try? await store.pipeline([.get("n")])) != ["2"])
  }

  @Test func `a listener that has waited for long gets a later message`() async throws {
    let subscription = try await far.keyspace.subscribe(to: "room", as: String.self)
    let began = try await leader.keyspace.read { db in db.unixMilliseconds }
    async let heard = subscription.first { _ in true }
    // The listener stops advancing the time after a second.
    try await waitUntil("an idle listener") { try leader.readLocally { db in db.unixMilliseconds } >= began + 1000 }
    try await near.keyspace.publish("hello", to: "room")
    #expect(await heard == .message("hello", channel: "room"))
  }

  @Test func `a command that waits gets an element of another instance, or ends at its timeout`() async throws {
    #expect(try await far.keyspace.blpop(keys: ["list"], timeout: 0.2) == nil)
    try await near.keyspace.rpush("list", elements: ["a"])
    #expect(try await far.keyspace.blpop(keys: ["list"], timeout: 0.01)?.value == "a")
    async let popped = far.keyspace.blpop(keys: ["list"], timeout: 0)
    try await near.keyspace.rpush("list", elements: ["b"])
    #expect(try await popped?.value == "b")
  }

  @Test func `a follower's changes have their causes and values, and end with its process`() async throws {
    try await near.keyspace.set("online:before", 1)
    var changes = try await far.keyspace.changes(matching: "online:*", values: true).makeAsyncIterator()
    try await near.keyspace.set("online:ada", 7, expiresIn: .seconds(1))
    let arrival = try #require(try await changes.next())
    #expect(try arrival.newValue(as: Int.self) == 7)
    #expect(arrival.cause == .command)
    let departure = try #require(try await changes.next())
    #expect(departure.key == "online:ada")
    #expect(departure.cause == .expiry)

    let resumed = try await near.keyspace.changes(matching: "online:*", from: arrival.position)
    #expect(try await resumed.first { _ in true }?.cause == .expiry)
    try cluster.crash(far.name)
    #expect(try await changes.next() == nil)
  }
}
