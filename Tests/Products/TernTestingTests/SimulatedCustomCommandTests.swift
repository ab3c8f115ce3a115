import Tern
import TernTesting
import TestSupport
import Testing

private struct Buy: CustomCommand {
  static let name = "SHOP.BUY"
  var item: String

  struct None: Error {}

  func run(_ db: borrowing Writer) throws -> Int {
    let left = try db.increment("stock:\(item)", by: -1)
    guard left >= 0 else { throw None() }
    try db.rpush("sales", elements: [db.unixMilliseconds])
    return left
  }
}

private func settled(_ seed: UInt64) throws -> SimulatedCluster {
  let cluster = SimulatedCluster(seed: seed, clients: 0, durability: .quorum, storage: .always)
  cluster.register(Buy.self)
  try #require(cluster.run(for: .seconds(20), untilSettled: true), "\(cluster.transcript.suffix(20))")
  try cluster.writeAndWait { db in try db.set("stock:pen", 5) }
  return cluster
}

@Suite struct SimulatedCustomCommandTests {
  @Test func `a command runs on the current leader, in virtual time`() async throws {
    let cluster = try settled(71)
    #expect(try await cluster.keyspace.run(Buy(item: "pen")) == 4)
    let first = try #require(cluster.leader)
    try cluster.crash(first)
    #expect(try await cluster.keyspace.run(Buy(item: "pen")) == 3)
    #expect(try cluster.redisClient.command("SHOP.BUY", "pen").integer == 2)
    try cluster.restart(first)
    await #expect(throws: Buy.None.self) {
      try await cluster.keyspace.transaction { db in try db.run(Buy(item: "ink")) }
    }
    await #expect {
      try await cluster.keyspace.run(Buy(item: "ink"))
    } throws: { error in
      (error as? TernError)?.message == "ERR None()"
    }
    cluster.advance(by: .seconds(20))
    #expect(cluster.failover())
    #expect(try await cluster.keyspace.transaction { db in try db.run(Buy(item: "pen")) } == 1)
    let times = try await cluster.keyspace.read { db in
      try db.lrange("sales", start: 0, stop: -1).compactMap { $0.as(Int.self) }
    }
    // The world begins in 2023.
    #expect(times.count == 4 && times == times.sorted() && times.allSatisfy { $0 / 1_000_000_000 == 1_700 })
  }

  @Test(arguments: 0..<6) func `a call with an id runs once, though its leader crashes`(seed: UInt64) async throws {
    let cluster = try settled(80 + seed)
    cluster.commandLimit = .seconds(60)
    for n in 1...4 {
      let leader = try #require(cluster.leader)
      if n.isMultiple(of: 2) {
        // The write is applied there, but never acknowledged.
        try cluster.isolate(leader)
      }
      let left = try await cluster.keyspace.run(Buy(item: "pen"), once: "order:\(n)", rememberedFor: .seconds(3600))
      #expect(left == 5 - n)
      try cluster.crash(leader)
      #expect(
        try await cluster.keyspace.run(Buy(item: "pen"), once: "order:\(n)", rememberedFor: .seconds(3600)) == left)
      cluster.heal()
      cluster.restartAll()
      cluster.run(for: .seconds(60), untilSettled: true)
    }
    let (left, sales) = try await cluster.keyspace.read { db in
      (try db.get("stock:pen", as: Int.self), try db.llen("sales"))
    }
    #expect(left == 1 && sales == 4)
  }
}

@Suite struct SimulatedTroubleTests {
  @Test func `a leader that has lost its quorum does not write`() async throws {
    let cluster = try settled(91)
    let first = try #require(cluster.leader)
    try cluster.isolate(first)
    cluster.advance(by: .milliseconds(700))
    cluster.commandLimit = .seconds(60)
    try await cluster.keyspace.with(durability: .async).transaction { db in try db.set("late", 1) }
    #expect(cluster.leader != first)
    let isOnTheOld = try cluster.read(on: first) { db in db.exists("late") }
    #expect(!isOnTheOld)
  }

  @Test func `a write that returns at once is lost with its leader, as on a node`() throws {
    let cluster = try settled(92)
    let first = try #require(cluster.leader)
    // Data that has left the node would still arrive.
    try cluster.isolate(first)
    try cluster.writeUncommitted { db in try db.set("stock:pen", 1) }
    try cluster.crash(first)
    let left = try cluster.readAndWait { db in try db.get("stock:pen", as: Int.self) }
    #expect(left == 5)
  }

  @Test func `a leader can crash between a write and its answer`() throws {
    for isCommand in [false, true] {
      let cluster = try settled(93)
      let first = try #require(cluster.leader)
      cluster.crashBeforeNextAcknowledgement()
      #expect {
        if isCommand {
          try cluster.redisClient.incr("n")
        } else {
          try cluster.writeAndWait { db in try db.increment("n") }
        }
      } throws: { error in
        (error as? TernError)?.isOutcomeUnknown == true
      }
      #expect(cluster.leader != first)
      // A quorum had it.
      #expect(try cluster.redisClient.incr("n") == 2)
      #expect(cluster.faultLog.contains { $0.hasSuffix("crash \(first)") })
    }
  }

  @Test func `a node whose disk is full refuses writes until there is room`() throws {
    let cluster = try settled(94)
    let leader = try #require(cluster.leader)
    try cluster.fillDisk(leader)
    cluster.commandLimit = .seconds(3)
    // The first write finds out.
    _ = try? cluster.redisClient.incr("n")
    cluster.advance(by: .seconds(1))
    if cluster.leader == leader {
      #expect {
        try cluster.redisClient.incr("n")
      } throws: { error in
        "\(error)".contains("No space left on device")
      }
    }
    try cluster.freeDisk(leader)
    cluster.advance(by: .seconds(5))
    cluster.commandLimit = .seconds(60)
    #expect(try cluster.redisClient.incr("m") == 1)
  }

  @Test(.long) func `a loop in which virtual time stands still ends`() throws {
    let cluster = try settled(95)
    #expect {
      while try cluster.read(on: "node-0", { db in !db.exists("never") }) {}
    } throws: { error in
      "\(error)".contains("virtual time stands still")
    }
    try cluster.crash(try #require(cluster.leader))
    while cluster.leader == nil {}
    #expect(cluster.leader != nil)
  }
}
