import Foundation
import TernDrivers
import TernEngine
import TernNode
import TernTesting
import TestSupport
import Testing
import VirtualClock

@testable import Tern

@Suite(.timeLimit(.minutes(3))) struct ReadClosureTests {
  private struct Refused: Error {}

  /// Runs `work` on another thread, and waits for it.
  private func elsewhere(_ work: @escaping @Sendable () throws -> Void) {
    let end = EndSignal()
    Thread.detachNewThread {
      try? work()
      end.set()
    }
    end.wait()
  }

  @Test func `a closure keeps its moment and stops no writer, and the next one sees the write`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    for number in 1...6 {
      func look(_ db: borrowing Reader) throws -> Int {
        elsewhere {
          if number % 3 == 0 {
            try node.standalone().set("n", number)
          } else {
            try node.standalone().write { try $0.set("n", number) }
          }
        }
        return try db.get("n") ?? 0
      }
      let seen = if number % 2 == 0 { try node.standalone().read(look) } else { try await node.keyspace.read(look) }
      #expect(seen == number - 1)
    }
  }

  @Test func `a single node reads beside a transaction`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    try node.standalone().read { _ in }
    nonisolated(unsafe) var seen: Bool?
    try await node.keyspace.transaction { db in
      try db.set("half", 1)
      elsewhere { seen = try node.standalone().read { $0.exists("half") } }
    }
    #expect(seen == false)
  }

  @Test func `single writes and reads in turn publish no snapshots, until the writes end`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    func publishes(reading number: Int) throws -> Bool {
      #expect(try node.standalone().read { try $0.get("n") } == number)
      return node.reads.newest != nil
    }
    let published = try (1...100).count {
      try node.standalone().set("n", $0)
      return try publishes(reading: $0)
    }
    #expect(published < 100)
    try await waitUntil("a snapshot") { try publishes(reading: 100) }
  }

  @Test func `a node that evicts keys serves commands from snapshots, and counts their accesses`() async throws {
    let node = try runningNode(
      Node.Configuration(port: 0, text: "maxmemory-policy allkeys-lfu\nlfu-log-factor 0\nlfu-decay-time 0"))
    defer { node.stop() }
    try node.standalone().set("k", 1)
    try node.standalone().read { _ in }
    let before = try #require(try node.standalone().command("OBJECT", "FREQ", "k").integer)
    #expect(try await node.readHere(database: 0, within: node.defaultTimeLimit) { _ in true } == true)
    for name in ["GET", "ttl", "EXISTS", "GET"] { try await node.keyspace.run(.command(name, "k")) }
    #expect(try node.standalone().command("OBJECT", "FREQ", "k").integer == before + 2)
  }

  @Test func `a simulated cluster throws no error from a write that is undone`() throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    cluster.commandLimit = .seconds(30)
    try cluster.isolate(try #require(cluster.leader))
    try cluster.writeUncommitted { try $0.set("lost", 1) }
    try cluster.readAndWait { if $0.exists("lost") { throw Refused() } }
  }

  @Test func `a closure has other databases, scripts and commands about the server`() throws {
    let node = try runningNode()
    defer { node.stop() }
    try node.standalone().read { _ in }
    try node.standalone().write(database: 3) { try $0.set("k", "v") }
    let hash = try #require(try node.standalone().command("SCRIPT", "LOAD", "return redis.call('GET', 'k')").string)
    let replies = try node.standalone().read(database: 3) { db in
      [try db.command("EVALSHA_RO", hash, 0), try db.command("INFO", "keyspace")].map(\.string)
    }
    #expect(replies[0] == "v" && replies[1]?.contains("db3:keys=1") == true)
  }

  @Test func `a long scan ends at a cancellation and at its limit, even if the closure ignores the error`() async throws
  {
    let node = try runningNode()
    defer { node.stop() }
    let tickets = node.keyspace.records(Ticket.self)
    try node.fill(tickets: 1000)
    let cancelled = Task {
      withUnsafeCurrentTask { $0?.cancel() }
      return try await tickets.with(consistency: .local).where(\.cost > 0).count()
    }
    await #expect(throws: CancellationError.self) { try await cancelled.value }
    let late = await failure {
      try await node.keyspace.with(consistency: .local).with(timeLimit: .milliseconds(1)).read { db in
        while let count = try? db.count(of: Ticket.where(\.cost > 0)) { #expect(count == 1000) }
      }
    }
    #expect(late.hasPrefix("stale") || late.hasPrefix("unavailable"))
  }

  @Test func `a loop of gets notices a cancellation soon`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let cancelled = Task {
      withUnsafeCurrentTask { $0?.cancel() }
      try await node.keyspace.with(consistency: .local).read { db in
        for id in 1...40 { _ = try db.get(Ticket.self, id: id) }
      }
    }
    await #expect(throws: CancellationError.self) { try await cancelled.value }
  }

  @Test func `only an uncommitted change of its own data delays a read, which runs once`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let leader = try #require(cluster.instances.first { $0.isLeader })
    _ = leader.keyspace.records(Ticket.self)
    // A new leader has no lease yet, and a read would wait for that.
    cluster.advance(by: .milliseconds(500))
    try await leader.keyspace.read { _ in }
    for name in cluster.nodeNames where name != leader.name { try cluster.setLag(.milliseconds(30), of: name) }
    try leader.writeUncommitted { try $0.insert(Ticket(id: 1, owner: "bob")) }
    var runs = 0
    for (owner, count) in [("ada", 0), ("bob", 1)] {
      let began = cluster.elapsed
      let found = try await leader.keyspace.read { db in
        runs += 1
        return try db.count(of: Ticket.where(\.owner == owner))
      }
      #expect(found == count && (cluster.elapsed > began) == (count > 0))
    }
    #expect(runs == 2)
  }

  @Test func `a simulated instance waits for its write with an unknown outcome`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let leader = try #require(cluster.instances.first { $0.isLeader })
    let tickets = leader.keyspace.records(Ticket.self)
    _ = try await tickets.get(1)
    for name in cluster.nodeNames where name != leader.name { try cluster.setLag(.milliseconds(30), of: name) }
    let outcome = await failure {
      try await leader.keyspace.with(timeLimit: .milliseconds(5)).transaction { try $0.insert(Ticket(id: 1)) }
    }
    #expect(outcome.hasPrefix("outcomeUnknown"))
    #expect(try await tickets.get(1) != nil)
  }

  @Test func `an error of optimistic counts only if its keys were up to date`() async throws {
    let trio = try await VirtualTrio()
    let number = try await trio.leader()
    let (leader, follower) = (try #require(trio[number]), try #require(trio[(number + 1) % 3]))
    var runs = 0
    await #expect(throws: Refused.self) {
      try await follower.keyspace.optimistic(watching: ["stock"]) { _ in
        runs += 1
        if runs == 1 { try await leader.keyspace.set("stock", 5) }
        throw Refused()
      } write: { (_, _: Void) in
      }
    }
    #expect(runs == 2)
    await trio.stopAll()
  }

  @Test func `one function serves a read and a transaction`() async throws {
    func peers(in db: borrowing Reader) throws -> [Int] {
      try db.page(Ticket.where(.all), size: 9, including: .many { Ticket.where(\.owner == $0.owner) }).map(
        \.related.count)
    }
    let node = try runningNode()
    defer { node.stop() }
    try await node.keyspace.records(Ticket.self).insert(Ticket(id: 1))
    #expect(try node.standalone().read(peers) == [1])
    let found = try await node.keyspace.transaction { db in
      try db.insert(Ticket(id: 2))
      return (
        try peers(in: db.reader), try db.get(Ticket.self, ids: [2, 3]).map { $0?.id },
        try db.explain(Ticket.where(\.cost > 0)).scans
      )
    }
    #expect(found == ([2, 2], [2, nil], true))
  }

  @Test func `a read after the start of a feed shows the writes that the feed lacks`() async throws {
    let trio = try await VirtualTrio()
    let number = try await trio.leader()
    let leader = try #require(trio[number])
    try await leader.keyspace.read { _ in }
    // Paused followers acknowledge nothing.
    for node in trio.all where node !== leader {
      node.host.withCore { $0.engine.startPause(.client, until: $0.steadyTime + 100, allCommands: false) }
    }
    let write = Task { try await leader.keyspace.set("k", 1) }
    while try leader.localData.read({ !$0.exists("k") }) { await Task.yield() }
    _ = try await leader.keyspace.with(consistency: .local).changes()
    #expect(try await leader.keyspace.read { $0.exists("k") })
    _ = try await write.value
    await trio.stopAll()
  }

  @Test func `a script keeps the moment of its closure, and stays in the cache of the node`() throws {
    let node = try runningNode()
    defer { node.stop() }
    try node.standalone().set("k", "old")
    let reply = try node.standalone().read { db in
      elsewhere { try node.standalone().set("k", "new") }
      return try db.command("EVAL_RO", "return redis.call('GET', 'k')", 0)
    }
    #expect(
      try reply.string == "old"
        && node.standalone().command("INFO", "memory").string?.contains("number_of_cached_scripts:1") == true
    )
  }
}
