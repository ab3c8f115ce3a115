import Tern
import TernTesting
import TestSupport
import Testing

private enum Old {
  struct Order: Codable { var item: String }
}

private enum New {
  struct Order: Codable {
    var item: String
    var coupon: String?
  }
}

private struct CountCommand: CustomCommand {
  static let name = "APP.COUNT"
  var key: Bytes, other: Bytes?
  func run(_ db: borrowing Writer) throws -> Int { try db.increment("runs") }
}

enum Buyer {
  struct Key: Codable { var number: Int }
}

enum Seller {
  struct Key: Codable { var number: Int }
}

@Suite(.timeLimit(.minutes(3))) struct SimulatedProcedureTests {
  @Test(arguments: testSeeds(1...2))
  func `each call is applied once through failovers, and its error keeps its type`(seed: UInt64) async throws {
    let cluster = SimulatedCluster(seed: seed, instances: 3)
    cluster.commandLimit = .seconds(60)
    let takes = cluster.instances.map { instance in
      instance.keyspace.procedure("take") { (db, count: Int) in
        let left = try db.increment("stock", by: -count)
        guard left >= 0 else { throw PaymentError.overdrawn(by: -left, note: "") }
        return left
      }
    }
    try await cluster.keyspace.set("stock", 4)
    for left in (0..<4).reversed() {
      let follower = try #require(cluster.instances.firstIndex { !$0.isLeader })
      cluster.crashBeforeNextAcknowledgement()
      #expect(try await takes[follower](1) == left)
      cluster.restartAll()
      try #require(cluster.run(for: .seconds(30), untilSettled: true))
    }
    for take in takes { await #expect(throws: PaymentError.overdrawn(by: 2, note: "")) { try await take(2) } }
    #expect(cluster.verify().isEmpty)
  }

  @Test func `a leader of another version runs a call only if it understands all of it`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let old = try #require(cluster.instances.first { $0.isLeader })
    let new = try #require(cluster.instances.first { !$0.isLeader }).keyspace
    func isRefused<Value>(_ call: () async throws -> Value) async -> Bool {
      await #expect(throws: TernError.self) { _ = try await call() }?.code == .unknownCommand
    }
    let missing = new.procedure("missing") { db in try db.increment("runs") }
    #expect(await isRefused { try await missing() })
    #expect(await isRefused { try await missing(once: "a") })

    _ = old.keyspace.procedure("type") { (db, _: String) in try db.increment("runs") }
    let otherType = new.procedure("type") { (db, _: Int) in try db.increment("runs") }
    #expect(await isRefused { try await otherType(7) })

    _ = old.keyspace.procedure("nested") { (db, _: [Buyer.Key]) in try db.increment("runs") }
    let nested = new.procedure("nested") { (db, _: [Seller.Key]) in try db.increment("runs") }
    let refusal = await #expect(throws: TernError.self) { try await nested([Seller.Key(number: 1)]) }
    #expect(refusal?.message.contains("(Array<Buyer.Key>) -> Int, not (Array<Seller.Key>) -> Int") == true)

    _ = old.keyspace.procedure("result") { db in try db.increment("runs") }
    let otherResult = new.procedure("result") { db in "\(try db.increment("runs"))" }
    #expect(await isRefused { try await otherResult() })

    old.keyspace.register(CountCommand.self)
    let formerCommand = new.procedure("count") { (db, _: Bytes) in try db.increment("runs") }
    #expect(await isRefused { try await formerCommand("a") })

    _ = old.keyspace.procedure("fewer") { (db, _: Int, _: Int) in try db.increment("runs") }
    let fewer = new.procedure("fewer") { (db, _: Int) in try db.increment("runs") }
    #expect(await isRefused { try await fewer(1) })

    _ = old.keyspace.procedure("buy") { (db, _: Old.Order) in try db.increment("runs") }
    let buy = new.procedure("buy") { (db, _: New.Order, _: Int?) in try db.increment("runs") }
    #expect(await isRefused { try await buy(New.Order(item: "pen"), 2) })
    #expect(await isRefused { try await buy(New.Order(item: "pen", coupon: "half"), nil) })
    #expect(try await buy(New.Order(item: "pen"), nil) == 1)
  }

  @Test(arguments: [true, false])
  func `a procedure that throws in a transaction leaves nothing, even if caught`(onLeader: Bool) async throws {
    let cluster = SimulatedCluster(seed: 4, instances: 3)
    let store = try #require(cluster.instances.first { $0.isLeader == onLeader }).keyspace
    let take = store.procedure("take") { db in
      try db.increment("stock", by: -1)
      throw PaymentError.overdrawn(by: 1, note: "")
    }
    try await store.transaction { db in
      do { try db.run(take) } catch is PaymentError { try db.increment("backorders") }
    }
    let failure = await #expect(throws: TernError.self) {
      try await store.transaction { db in
        try db.increment("backorders")
        try? db.run(take)
      }
    }
    #expect(failure?.message.contains("APP.TAKE failed in it after it had written") == true)
    await #expect(throws: PaymentError.self) {
      try await store.transaction { db in
        try db.increment("backorders")
        try db.run(take)
      }
    }
    #expect(try await store.get("stock", as: Int.self) == nil)
    #expect(try await store.get("backorders") == 1)
  }

  @Test func `a deploy replaces a node's procedures, and calls get the leader's code`() async throws {
    let cluster = SimulatedCluster(seed: 2, instances: 3)
    func declare(version: Int, on name: String) throws -> Procedure<Int> {
      try #require(cluster.instances.first { $0.name == name }).keyspace.procedure("version") { _ in version }
    }
    var upgraded: Set<String> = []
    for name in cluster.nodeNames { _ = try declare(version: 1, on: name) }
    let repeated = try declare(version: 3, on: cluster.nodeNames[0])
    #expect(await #expect(throws: TernError.self) { try await repeated() }?.code == .configuration)
    try await cluster.deploy(SimulatedProgram()) { name in
      upgraded.insert(name)
      let version = try declare(version: 2, on: name)
      #expect(try await version() == (upgraded.contains(try #require(cluster.leader)) ? 2 : 1))
    }
  }

  @Test func `a procedure of the cluster's keyspace is on all nodes`() async throws {
    let cluster = SimulatedCluster(seed: 3, instances: 3)
    let count = cluster.keyspace.procedure("count") { db in try db.increment("runs") }
    #expect(try await count() == 1)
    #expect(cluster.failover())
    #expect(try await count() == 2)
    #expect(try cluster.redisClient.command("APP.COUNT").integer == 3)
  }
}
