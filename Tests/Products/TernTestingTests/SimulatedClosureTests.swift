import Tern
import TernTesting
import Testing

private struct Visit: Codable, Equatable, Sendable {
  var user: String
  var count = 0
}

private struct Refusal: Error {}

func code(_ body: () throws -> Void) -> TernError.Code? {
  do {
    try body()
    return nil
  } catch {
    return (error as? TernError)?.code
  }
}

private func awaitedCode(_ body: () async throws -> Void) async -> TernError.Code? {
  do {
    try await body()
    return nil
  } catch {
    return (error as? TernError)?.code
  }
}

private func settled(_ seed: UInt64, _ durability: SimulatedCluster.Durability = .quorum) throws -> SimulatedCluster {
  let cluster = SimulatedCluster(seed: seed, clients: 0, durability: durability, storage: .always)
  let isSettled = cluster.run(for: .seconds(20), untilSettled: true)
  try #require(isSettled, "\(cluster.transcript.suffix(20))")
  return cluster
}

/// Waits until another node leads, and most sentinels name it.
private func waitForAnother(than first: String, _ cluster: SimulatedCluster) throws {
  for _ in 0..<300 where cluster.leader == first { cluster.advance(by: .milliseconds(100)) }
  let second = try #require(cluster.leader)
  try #require(second != first, "\(cluster.transcript.suffix(20))")
}

@Suite struct SimulatedClosureTests {
  @Test
  func `a closure is one transaction of the leader, which all nodes get, and of which nothing stays if it throws`()
    async throws
  {
    let cluster = try settled(41)
    let visits = Namespace("visits")
    let key = visits.key("ada", holding: Visit.self)
    let sum = try await cluster.keyspace.transaction { db in
      try db.set(key, Visit(user: "ada"))
      try db.update(key) { $0?.count += 1 }
      return try db.increment(visits["sum"], by: 2)
    }
    #expect(sum == 2)
    await #expect(throws: Refusal.self) {
      try await cluster.keyspace.transaction { db in
        try db.set(key, Visit(user: "eve"))
        try db.increment(visits["sum"])
        throw Refusal()
      }
    }
    let visit = try await cluster.keyspace.get(key)
    #expect(visit == Visit(user: "ada", count: 1))
    let updated = try await cluster.keyspace.update(key) { $0?.count += 1 }
    #expect(updated?.count == 2)
    cluster.advance(by: .seconds(1))
    for name in cluster.nodeNames {
      let seen = try cluster.read(on: name) { db in (try db.get(key), try db.get(visits["sum"], as: Int.self)) }
      #expect(seen.0 == Visit(user: "ada", count: 2) && seen.1 == 2, "\(name)")
    }
  }

  @Test func `closures have their database, and virtual time`() async throws {
    let cluster = try settled(42)
    try await cluster.keyspace.with(database: 3).transaction { db in try db.set("n", 1, expiresIn: .seconds(60)) }
    let (here, there) = (
      try await cluster.keyspace.read { db in db.exists("n") },
      try await cluster.keyspace.with(database: 3).read { db in db.exists("n") }
    )
    #expect(!here && there)
    cluster.advance(by: .seconds(59))
    #expect(try await cluster.keyspace.with(database: 3).read { db in db.exists("n") })
    cluster.advance(by: .seconds(2))
    #expect(try await !cluster.keyspace.with(database: 3).read { db in db.exists("n") })
    #expect(await awaitedCode { try await cluster.keyspace.with(database: 16).transaction { _ in } } == .noSuchDatabase)
    #expect(await awaitedCode { try await cluster.keyspace.with(database: -1).read { _ in } } == .noSuchDatabase)
  }

  @Test func `within a closure the cluster refuses calls, and no time passes`() async throws {
    let cluster = try settled(43)
    try await cluster.keyspace.transaction { db in
      try db.set("n", 1, expiresIn: .seconds(2))
      #expect(code { try cluster.redisClient.incr("n") } == .reentrant)
      #expect(code { try cluster.writeUncommitted { _ in } } == .reentrant)
      #expect(code { try cluster.readAndWait { _ in } } == .reentrant)
      cluster.advance(by: .seconds(10))
      #expect(!cluster.failover())
    }
    let value = try await cluster.keyspace.read { db in try db.get("n", as: Int.self) }
    #expect(value == 1)
  }

  @Test func `a closure waits for a failover, and finds the acknowledged writes`() async throws {
    let cluster = try settled(44)
    let first = try #require(cluster.leader)
    try await cluster.keyspace.transaction { db in try db.increment("n") }
    #expect(try cluster.crash(first))
    #expect(cluster.leader == nil)
    let sum = try await cluster.keyspace.transaction { db in try db.increment("n") }
    #expect(sum == 2)
    #expect(cluster.leader != first)
    #expect(try !cluster.crash(first))
    #expect(try cluster.restart(first))
    #expect(try !cluster.restart(first))
    #expect(cluster.run(for: .seconds(60), untilSettled: true), "\(cluster.transcript.suffix(20))")
    cluster.advance(by: .seconds(1))
    let seen = try cluster.read(on: first) { db in try db.get("n", as: Int.self) }
    #expect(seen == 2)
  }

  @Test func `a write of a leader that is cut off is not known, and is taken back by the next leader`() throws {
    let cluster = try settled(45)
    let first = try #require(cluster.leader)
    try cluster.isolate(first)
    #expect(code { _ = try cluster.writeAndWait { db in try db.increment("n") } } == .outcomeUnknown)
    let old = try cluster.read(on: first) { db in try db.get("n", as: Int.self) }
    #expect(old == 1)
    try waitForAnother(than: first, cluster)
    let sum = try cluster.writeUncommitted { db in try db.increment("n") }
    #expect(sum == 1)
    cluster.heal()
    #expect(cluster.run(for: .seconds(60), untilSettled: true), "\(cluster.transcript.suffix(20))")
    cluster.advance(by: .seconds(1))
    let new = try cluster.read(on: first) { db in try db.get("n", as: Int.self) }
    #expect(new == 1)
  }

  @Test func `a write that does not wait is lost with a leader that was cut off`() async throws {
    let cluster = try settled(46)
    let first = try #require(cluster.leader)
    try cluster.isolate(first)
    try await cluster.keyspace.with(durability: .async).transaction { db in try db.set("a", 1) }
    let here = try await cluster.keyspace.with(consistency: .local).read { db in db.exists("a") }
    #expect(here)
    try waitForAnother(than: first, cluster)
    let there = try await cluster.keyspace.read { db in db.exists("a") }
    #expect(!there)
  }

  @Test(arguments: [false, true])
  func `of a leader that crashes within a closure, nothing is committed`(waitsForQuorum: Bool) throws {
    let cluster = try settled(47)
    let first = try #require(cluster.leader)
    func crashing(_ db: borrowing Writer) throws {
      try db.increment("n")
      try cluster.crash(first)
    }
    let outcome = code {
      if waitsForQuorum { try cluster.writeAndWait(crashing) } else { try cluster.writeUncommitted(crashing) }
    }
    #expect(outcome == .outcomeUnknown)
    let value = try cluster.readAndWait { db in try db.get("n", as: Int.self) }
    #expect(value == nil)
  }

  @Test func `while no node is up nothing is applied`() async throws {
    let cluster = try settled(48)
    try await cluster.keyspace.transaction { db in try db.set("n", 1) }
    for name in cluster.nodeNames { try cluster.crash(name) }
    cluster.commandLimit = .milliseconds(300)
    #expect(await awaitedCode { try await cluster.keyspace.transaction { db in try db.set("n", 2) } } == .unavailable)
    #expect(await awaitedCode { try await cluster.keyspace.read { _ in } } == .unavailable)
    #expect(await awaitedCode { try await cluster.keyspace.run(.incr("n")) } == .unavailable)
    #expect(code { try cluster.read(on: "node-0") { _ in } } == .notRunning)
    cluster.restartAll()
    cluster.commandLimit = .seconds(60)
    let value = try await cluster.keyspace.read { db in try db.get("n", as: Int.self) }
    #expect(value == 1)
  }

  @Test func `a durability that the cluster cannot promise is refused, and nothing is applied`() async throws {
    let cluster = try settled(49, .async)
    #expect(
      await awaitedCode {
        try await cluster.keyspace.with(durability: .quorum).transaction { db in try db.set("n", 1) }
      } == .refused)
    #expect(
      await awaitedCode { try await cluster.keyspace.with(durability: .disk).transaction { db in try db.set("n", 1) } }
        == .refused)
    #expect(await awaitedCode { try await cluster.keyspace.with(durability: .quorum).run(.incr("n")) } == .refused)
    #expect(try await !cluster.keyspace.exists("n"))
    try await cluster.keyspace.transaction { db in try db.set("n", 1) }
    #expect(try await cluster.keyspace.exists("n"))
    let quorum = try settled(50)
    try await quorum.keyspace.with(durability: .disk).transaction { db in try db.set("n", 1) }
    #expect(try await quorum.keyspace.exists("n"))
  }

  @Test func `the durability of the cluster can also be requested by name`() async throws {
    let quorum = try settled(55)
    try await quorum.keyspace.with(durability: .configured).transaction { db in try db.set("n", 1) }
    let seen = try await quorum.keyspace.read { db in try db.get("n", as: Int.self) }
    #expect(seen == 1)
    try quorum.isolate(try #require(quorum.leader))
    #expect(code { try quorum.writeAndWait { db in try db.set("n", 2) } } == .outcomeUnknown)
    let cluster = try settled(56, .async)
    try cluster.isolate(try #require(cluster.leader))
    try await cluster.keyspace.with(durability: .configured).transaction { db in try db.set("n", 1) }
  }

  @Test func `declared commands run on the leader, each with its result`() async throws {
    let cluster = try settled(51)
    let (left, right, wrong) = try await cluster.keyspace.pipelineResults(
      .decrby("ada", decrement: 5), .incrby("bob", increment: 5), .llen("ada"))
    #expect(try left.get() == -5 && right.get() == 5)
    #expect(code { _ = try wrong.get() } == .wrongType)
    let all = try await cluster.keyspace.pipelineResults((0..<3).map { .incrby("n", increment: $0) })
    #expect(try all.map { try $0.get() } == [0, 1, 3])
    let third = cluster.keyspace.with(database: 3)
    #expect(try await third.run(.incr("n")) == 1)
    #expect(try await cluster.keyspace.run(.incr("n")) == 4)
    #expect(await awaitedCode { try await cluster.keyspace.with(database: 16).run(.incr("n")) } == .noSuchDatabase)
    #expect(await awaitedCode { try await third.run(.incr("m")) } == nil)
    #expect(await awaitedCode { try await third.run(.command("NOSUCH")) } == .other)
  }

  @Test func `a token is good on every later leader, if the cluster is a quorum`() async throws {
    let cluster = try settled(52)
    let store = cluster.keyspace
    let (sum, firstToken) = try await ConsistencyToken.ofWrites { try await store.incr("n") }
    let (_, secondToken) = try await ConsistencyToken.ofWrites {
      try await store.with(durability: .quorum).transaction { db in try db.increment("n") }
    }
    let (token, second) = (try #require(firstToken), try #require(secondToken))
    #expect(sum == 1 && token != second)
    let first = try #require(cluster.leader)
    try cluster.crash(first)
    for token in [token, second] {
      let reader = store.with(consistency: .after(token)).with(timeLimit: .seconds(60))
      let seen = try await reader.read { db in try db.get("n", as: Int.self) }
      #expect(seen == 2)
    }
    for consistency in [ReadConsistency.local, .leader, .atMost(behind: .zero)] {
      let seen = try await store.with(consistency: consistency).read { db in try db.get("n", as: Int.self) }
      #expect(seen == 2)
    }
    let other = try settled(53, .async)
    #expect(await awaitedCode { try await other.keyspace.with(consistency: .after(token)).read { _ in } } == .stale)
  }

  @Test func `the same seed gives the same run, closures included`() throws {
    func run() throws -> [String] {
      let cluster = SimulatedCluster(seed: 54, durability: .quorum)
      cluster.run(for: .seconds(20), untilSettled: true)
      for _ in 0..<5 { try cluster.writeUncommitted { db in try db.increment("n") } }
      cluster.crashPrimary()
      try cluster.writeUncommitted { db in try db.increment("n") }
      return cluster.transcript
    }
    let first = try run()
    #expect(try first == run())
    #expect(first.contains { $0.contains("SimulatedClosureTests.swift") })
  }
}

@Suite struct SimulatedControlTests {
  @Test(arguments: [SimulatedCluster.Durability.async, .quorum])
  func `a planned failover moves the lead, and loses nothing`(durability: SimulatedCluster.Durability) throws {
    let cluster = try settled(61, durability)
    for i in 0..<20 { try cluster.writeUncommitted { db in try db.set("k\(i)", i) } }
    let first = try #require(cluster.leader)
    #expect(cluster.failover(), "\(cluster.transcript.suffix(40))")
    #expect(cluster.leader != first)
    #expect(cluster.leader == cluster.primary)
    let count = try cluster.readAndWait { db in db.count }
    #expect(count == 20)
  }

  @Test func `a failover requires running sentinels and nodes`() throws {
    let cluster = try settled(62)
    for name in cluster.sentinelNames { try cluster.crash(name) }
    let first = cluster.leader
    #expect(!cluster.failover())
    #expect(first != nil && cluster.leader == first)
    cluster.restartAll()
    #expect(cluster.run(for: .seconds(60), untilSettled: true))
    for name in cluster.nodeNames { try cluster.crash(name) }
    #expect(cluster.leader == nil && !cluster.failover())
  }

  @Test func `processes have names, and the error for an unknown one lists them`() throws {
    let cluster = try settled(63)
    #expect(cluster.nodeNames == ["node-0", "node-1", "node-2"])
    #expect(cluster.sentinelNames == ["sentinel-0", "sentinel-1", "sentinel-2"])
    let attempts: [() throws -> Void] = [
      { _ = try cluster.crash("node-9") }, { _ = try cluster.restart("node-9") }, { try cluster.isolate("node-9") },
      { _ = try cluster.putToSleep("node-9") }, { _ = try cluster.wake("node-9") },
      { try cluster.read(on: "sentinel-0") { _ in } },
    ]
    for attempt in attempts {
      #expect {
        try attempt()
      } throws: { error in
        let error = error as? TernError
        return error?.code == .other && error?.message.contains("node-0, node-1, node-2") == true
      }
    }
  }

  @Test func `a leader that stands still is not waited for, and follows when it is awake`() async throws {
    let cluster = try settled(64)
    cluster.commandLimit = .seconds(30)
    let first = try #require(cluster.leader)
    #expect(try cluster.putToSleep(first))
    #expect(try !cluster.putToSleep(first))
    #expect(cluster.leader == nil)
    #expect(code { try cluster.read(on: first) { _ in } } == .notRunning)
    try await cluster.keyspace.transaction { db in try db.set("n", 1) }
    #expect(cluster.leader != first)
    #expect(try cluster.wake(first))
    #expect(try !cluster.wake(first))
    #expect(cluster.run(for: .seconds(60), untilSettled: true), "\(cluster.transcript.suffix(20))")
    #expect(cluster.leader != first)
  }

  @Test func `one missing sentinel makes no difference, and a follower that is cut off is behind`() throws {
    let cluster = try settled(65)
    try cluster.crash("sentinel-0")
    let first = try #require(cluster.leader)
    let follower = try #require(cluster.nodeNames.first { $0 != first })
    try cluster.isolate(follower)
    try cluster.writeUncommitted { db in try db.set("n", 1) }
    cluster.advance(by: .seconds(1))
    let behind = try cluster.read(on: follower) { db in db.exists("n") }
    #expect(!behind)
    cluster.heal()
    cluster.advance(by: .seconds(20))
    let caughtUp = try cluster.read(on: follower) { db in db.exists("n") }
    #expect(caughtUp)
  }
}
