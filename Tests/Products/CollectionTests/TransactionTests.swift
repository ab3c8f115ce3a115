import Tern
import TernTesting
import TernWire
import TestSupport
import Testing
import VirtualClock

private struct Refusal: Error, Equatable { var code: Int }

/// A simulated cluster whose instances have tickets 1 to 30.
private struct Desk {
  let cluster = SimulatedCluster(seed: 1, instances: 3)
  let leader: SimulatedInstance
  /// The slower one.
  let follower: SimulatedInstance

  init() async throws {
    leader = try #require(cluster.instances.first { $0.isLeader })
    follower = try #require(cluster.instances.last { !$0.isLeader })
    for instance in cluster.instances { _ = instance.keyspace.records(Ticket.self) }
    try await follower.keyspace.transaction { db in
      for id in 1...30 { try db.insert(Ticket(id: id, owner: id % 10 == 0 ? "bob" : "ada")) }
    }
    try cluster.setLag(.milliseconds(100), of: follower.name)
  }

  /// How often a follower's closure runs after a write that the follower has not seen yet.
  func runs(after write: (borrowing Writer) throws -> Void, _ body: (borrowing Writer) throws -> Void) async throws
    -> Int
  {
    var runs = 0
    try leader.writeUncommitted(write)
    try await follower.keyspace.transaction { db in
      runs += 1
      try body(db)
    }
    return runs
  }
}

@Suite(.timeLimit(.minutes(5))) struct TransactionTests {
  @Test func `a follower runs its closure again only if what it has read has changed`() async throws {
    let desk = try await Desk()
    let (adas, bobs) = (Ticket.where(\.owner == "ada"), Ticket.where(\.owner == "bob"))
    #expect(try await desk.runs(after: { try $0.set("a", 1) }, { try $0.increment("b") }) == 1)
    #expect(try await desk.runs(after: { try $0.set("b", 5) }, { try $0.increment("b") }) == 2)
    #expect(try await desk.runs(after: { try $0.insert(Ticket(id: 31)) }, { _ = try $0.all(bobs) }) == 1)
    #expect(try await desk.runs(after: { try $0.insert(Ticket(id: 32, owner: "bob")) }, { _ = try $0.all(bobs) }) == 2)
    #expect(try await desk.runs(after: { try $0.delete(Ticket.self, id: 32) }, { _ = try $0.count(of: bobs) }) == 2)
    #expect(
      try await desk.runs(after: { try $0.update(Ticket.self, id: 25) { $0.cost = 1 } }, { _ = try $0.first(adas) })
        == 1)
    #expect(
      try await desk.runs(after: { try $0.update(Ticket.self, id: 1) { $0.cost = 1 } }, { _ = try $0.first(adas) }) == 2
    )
    let last = adas.order(by: \.opened, .descending)
    #expect(try await desk.runs(after: { try $0.delete(Ticket.self, id: 1) }, { _ = try $0.first(last) }) == 1)
    #expect(try await desk.runs(after: { try $0.insert(Ticket(id: 33)) }, { _ = try $0.first(last) }) == 2)
    #expect(try await desk.runs(after: { try $0.set("c", 1) }, { _ = $0.count }) == 2)
    #expect(try await desk.runs(after: { try $0.set("d", 1) }, { _ = try $0.command("KEYS", "x*") }) == 2)
    let script = "return redis.call('incr', 'e')"
    #expect(try await desk.runs(after: { try $0.set("e", 1) }, { _ = try $0.command("EVAL", script, 0) }) == 2)
    #expect(try await desk.runs(after: { $0.removeAll() }, { _ = $0.exists("b") }) == 2)
    #expect(desk.cluster.verify() == [])
  }

  @Test func `a follower's changes reach the leader as they were made, and none of a closure that throws`() async throws
  {
    let desk = try await Desk()
    let (member, id) = try await desk.follower.keyspace.transaction { db in
      try db.sadd("set", members: Array(1...100))
      try db.set("short", "x", expiresIn: .seconds(5))
      return (try db.command("SPOP", "set").string, try db.command("XADD", "stream", "*", "a", 1).string)
    }
    try desk.leader.readLocally { (db) throws in
      #expect(try !db.contains("set", member: member ?? "1") && db.command("SCARD", "set").integer == 99)
      #expect(try db.command("XRANGE", "stream", "-", "+")[0][0].string == id && db.lifetime(of: "short") != .unlimited)
    }
    await #expect(throws: Refusal(code: 7)) {
      try await desk.follower.keyspace.transaction { db in
        try db.delete(Ticket.where(.all))
        throw Refusal(code: 7)
      }
    }
    desk.cluster.advance(by: .seconds(6))
    #expect(try await desk.follower.keyspace.transaction { try $0.append("short", "y") } == 1)
    #expect(try await desk.follower.keyspace.with(database: 3).transaction { try $0.increment("short") } == 1)
    #expect(
      try await desk.follower.keyspace.records(Ticket.self).with(consistency: .local).count() == 30
        && desk.cluster.verify() == [])
  }

  @Test @MainActor func `a lifetime that ends before the leader has the changes holds for all of them`() async throws {
    let desk = try await Desk()
    var delay: Task<Void, Never>?
    try await desk.follower.keyspace.transaction { db in
      for key in ["gone", "kept"] { try db.set(key, 10, expiresIn: .milliseconds(1)) }
      try db.increment("gone")
      db.persist("kept")
      _ = try [db.command("PFADD", "seen", "a"), db.command("PFCOUNT", "seen")]
      // It gets the main actor when the transaction is about to send its changes.
      delay = Task { desk.cluster.advance(by: .milliseconds(50)) }
    }
    await delay?.value
    #expect(
      try desk.leader.readLocally { [try $0.get("gone", as: Int.self), try $0.get("kept", as: Int.self)] } == [nil, 10])
  }

  @Test func `an instance fails where a node would`() async throws {
    let desk = try await Desk()
    #expect(await failure { try desk.follower.writeUncommitted { try $0.set("a", "1") } }.hasPrefix("readOnly"))
    let (_, token) = try await ConsistencyToken.ofWrites {
      try await desk.leader.keyspace.transaction { try $0.increment("stock", by: -1) }
    }
    #expect(try !desk.follower.readLocally { $0.exists("stock") })
    #expect(try await desk.follower.keyspace.with(consistency: .after(#require(token))).read { $0.exists("stock") })
    #expect(try desk.cluster.redisClient.incr("stock") == 0)
    #expect(try await desk.follower.keyspace.read { try $0.get("stock", as: Int.self) } == 0)
    try desk.cluster.isolate(desk.follower.name)
    #expect(
      await failure { try await desk.follower.keyspace.with(timeLimit: .seconds(1)).transaction { try $0.set("a", 1) } }
        .hasPrefix(
          "outcomeUnknown"))
    #expect(
      await failure { try await desk.follower.keyspace.with(timeLimit: .seconds(1)).read { _ in } }.hasPrefix("stale"))
    try desk.cluster.crash(desk.follower.name)
    #expect(await failure { _ = try desk.follower.readLocally { $0.count } }.hasPrefix("notRunning"))
  }

  @Test @MainActor func `a leader that is cut off learns from its successor that its transaction was lost`()
    async throws
  {
    let desk = try await Desk()
    try desk.cluster.isolate(desk.leader.name)
    #expect(
      await failure {
        _ = try await desk.leader.keyspace.with(timeLimit: .milliseconds(50)).transaction { try $0.increment("n") }
      }
      .hasPrefix(
        "outcomeUnknown"))
    var runs = 0
    let lost = Task {
      try await desk.leader.keyspace.transaction { db in
        runs += 1
        try db.increment("m")
      }
    }
    let value = try await desk.follower.keyspace.transaction { try $0.increment("m") }
    desk.cluster.heal()
    try await lost.value
    #expect(
      try value == 1 && runs > 1
        && desk.leader.readLocally { [try $0.get("n", as: Int.self), try $0.get("m", as: Int.self)] } == [nil, 2])
  }

  @Test(.long, arguments: [60, 400]) @MainActor
  func `a follower gets its turn at a key that the leader writes without a pause`(lag: Int) async throws {
    let desk = try await Desk()
    try desk.cluster.setLag(.milliseconds(lag), of: desk.follower.name)
    let busy = Task {
      while !Task.isCancelled { try await desk.leader.keyspace.transaction { try $0.increment("hot") } }
    }
    var runs = 0
    for _ in 0..<5 {
      try await desk.follower.keyspace.transaction { db in
        runs += 1
        try db.increment("hot")
      }
    }
    busy.cancel()
    _ = await busy.result
    #expect((6...20).contains(runs))
  }

  @Test func `over sockets, tasks of all members count each step once, also while the leader changes`() async throws {
    let trio = try await VirtualTrio()
    let first = try await trio.leader()
    let followers = (0..<3).filter { $0 != first }.compactMap { trio[$0] }
    func count(on nodes: [Node]) async throws {
      try await withThrowingDiscardingTaskGroup { group in
        for node in nodes + nodes {
          group.addTask {
            for _ in 0..<10 {
              try await node.keyspace.with(timeLimit: .seconds(600)).transaction { try $0.increment("n") }
            }
          }
        }
      }
    }
    try await count(on: trio.all)
    async let stopped: Void = trio.stop(first)
    try await count(on: followers)
    await stopped
    let second = try await trio.leader()
    let follower = try #require(trio[3 - first - second])
    let (_, token) = try await ConsistencyToken.ofWrites {
      try await follower.keyspace.optimistic(watching: ["n"]) {
        try $0.get("n", as: Int.self) ?? 0
      } write: {
        try $0.set("copy", $1)
      }
    }
    for node in followers {
      #expect(
        try await node.keyspace.with(consistency: .after(#require(token))).read { try $0.get("copy", as: Int.self) }
          == 100)
    }
    await trio.stopAll()
  }
}
