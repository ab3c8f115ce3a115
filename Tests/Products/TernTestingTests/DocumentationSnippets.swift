import Tern
import TernTesting
import TestSupport
import Testing

// The Swift code of pages and comments about TernTesting, compiled and run. Each block also stands here, line by line.

struct Votes {
  let topic: String

  func add(_ voter: String, to db: borrowing some KeyspaceWriting & ~Copyable) throws -> Int {
    try db.sadd("votes:\(topic)", members: [voter])
    return try db.scard("votes:\(topic)")
  }
}

struct Stock: Sendable {
  let store: TernKeyspace
  private let items = Namespace("stock")

  func take(_ item: String) async throws -> Bool {
    try await store.transaction { db in
      guard try db.get(items[item], as: Int.self) ?? 0 > 0 else { return false }
      try db.increment(items[item], by: -1)
      return true
    }
  }
}

struct Take: CustomCommand {
  static let name = "SHOP.TAKE"
  struct SoldOut: Error {}
  var item: String
  var count: Int

  func run(_ db: borrowing Writer) throws -> Int {
    let left = try db.increment("stock:\(item)", by: -count)
    guard left >= 0 else { throw SoldOut() }
    return left
  }
}

struct Game {
  let store: TernKeyspace

  func win(_ player: String, points: Double) async throws -> Int {
    let (_, wins) = try await store.pipeline(
      .zincrby("board", increment: points, member: player), .incr("wins:\(player)"))
    return wins
  }

  func bestPlayers() async throws -> [String] {
    try await store.zrange("board", start: 0, stop: 9, rev: true).members.map { String($0) }
  }

  func say(_ text: String, in room: String) async throws { try await store.publish(text, to: "room:\(room)") }

  func listen(in room: String) async throws -> MessageSubscription<String> {
    try await store.subscribe(to: "room:\(room)", as: String.self)
  }
}

@Suite struct DocumentationSnippets {
  @Test func `the game of Getting started works through a lost answer`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let games = cluster.instances.filter { !$0.isLeader }.map { Game(store: $0.keyspace) }
    let lobby = try await games[1].listen(in: "lobby")

    cluster.crashBeforeNextAcknowledgement()
    #expect(try await games[0].win("ada", points: 3) == 1)
    #expect(try await games[1].bestPlayers() == ["ada"])

    try await games[0].say("good game", in: "lobby")
    #expect(await lobby.first { _ in true } == .message("good game", channel: "room:lobby"))
  }

  @Test func `a lost answer does not sell twice`() async throws {
    let cluster = SimulatedCluster(seed: 10, instances: 3)
    cluster.register(Take.self)
    try await cluster.keyspace.set("stock:pen", 5)
    cluster.crashBeforeNextAcknowledgement()
    let left = try await cluster.keyspace.run(Take(item: "pen", count: 1), once: "order:1")
    #expect(left == 4)
  }

  @Test(.long, arguments: 20..<26) func `a user's commands run once under random faults`(seed: UInt64) async throws {
    let cluster = SimulatedCluster(seed: seed, instances: 3)
    cluster.commandLimit = .seconds(120)
    cluster.register(Take.self)
    try await cluster.keyspace.set("stock:pen", 9)
    cluster.sufferFaults(.mixed, for: .seconds(30))
    for order in 0..<9 {
      try await cluster.keyspace.run(Take(item: "pen", count: 1), once: "order:\(order)")
      cluster.advance(by: .seconds(3))
    }
    let left = try await cluster.keyspace.get("stock:pen", as: Int.self)
    #expect(left == 0, "seed \(seed): \(cluster.faultLog)")
  }

  @Test func `a user's closures run on a cluster that loses its leader`() async throws {
    let cluster = SimulatedCluster(seed: 8, clients: 0, durability: .quorum, storage: .always)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let stock = Stock(store: cluster.keyspace)
    try await cluster.keyspace.transaction { db in try db.set("stock:pen", 2) }
    #expect(try await stock.take("pen"))

    let leader = try #require(cluster.leader)
    try cluster.crash(leader)
    #expect(try await stock.take("pen"))
    #expect(try await !stock.take("pen"))

    try cluster.restart(leader)
    cluster.advance(by: .seconds(10))
    let left = try cluster.read(on: leader) { db in try db.get("stock:pen", as: Int.self) }
    #expect(left == 0)
  }

  @Test func `the service works on every instance, and takes once if an answer is lost`() async throws {
    let cluster = SimulatedCluster(seed: 8, instances: 3)
    try await cluster.keyspace.set("stock:pen", 3)
    for instance in cluster.instances {
      let stock = Stock(store: instance.keyspace)
      if !instance.isLeader { cluster.crashBeforeNextAcknowledgement() }
      #expect(try await stock.take("pen"))
      cluster.restartAll()
    }
    #expect(try await !Stock(store: cluster.instances[0].keyspace).take("pen"))
  }

  @Test func `a write that no quorum has acknowledged is not known`() throws {
    let cluster = SimulatedCluster(seed: 9, clients: 0, durability: .quorum, storage: .always)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let leader = try #require(cluster.leader)
    try cluster.isolate(leader)
    #expect {
      try cluster.writeAndWait { db in try db.increment("visits") }
    } throws: { error in
      (error as? TernError)?.isOutcomeUnknown == true
    }
    cluster.heal()
  }

  @Test func `a user's code runs in a transaction, on a node, and on a cluster that loses its leader`() throws {
    let node = try Node()
    try node.start()
    defer { node.stop() }
    let local = Votes(topic: "name")
    #expect(try local.add("ada", to: node.standalone()) == 1)
    let sum = try node.standalone().write { db in try local.add("bob", to: db) }
    #expect(sum == 2)

    let cluster = SimulatedCluster(seed: 7, clients: 0, durability: .quorum, storage: .always)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let votes = Votes(topic: "name")
    #expect(try votes.add("ada", to: cluster.redisClient) == 1)
    #expect(cluster.crashPrimary())
    #expect(try votes.add("bob", to: cluster.redisClient) == 2)
    cluster.restartAll()

    #expect(cluster.run(for: .seconds(60), untilSettled: true))
    // A beat may be on its way.
    for _ in 0..<10 where !cluster.disagreements.isEmpty { cluster.run(for: .milliseconds(100)) }
    #expect(cluster.disagreements.isEmpty)
  }

  @Test func `the example of the class works as documented`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    try await cluster.keyspace.increment("visits")
    #expect(cluster.failover())
    #expect(try await cluster.keyspace.increment("visits") == 2)
  }

  @Test func `a workload is started, suffers, and is verified`() {
    let cluster = SimulatedCluster(seed: 1, clients: 0, durability: .quorum, storage: .always)
    cluster.startWorkload(clients: 3)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    cluster.sufferFaults(.mixed, for: .seconds(30))
    cluster.run(for: .seconds(30))
    #expect(cluster.verify().isEmpty, "\(cluster.transcript.suffix(50))")
  }

  @Test func `a workload joins a cluster that runs`() {
    let cluster = SimulatedCluster(seed: 2, clients: 0, durability: .quorum, storage: .always)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    cluster.startWorkload(clients: 3)
    cluster.sufferFaults(.mixed, for: .seconds(30))
    cluster.run(for: .seconds(30))
    #expect(cluster.verify().isEmpty, "\(cluster.transcript.suffix(50))")
  }
}

struct Reminder: Codable {
  var text: String
  @Default var priority = 3
}

struct Contact: Codable {
  var address: String
  enum CodingKeys: String, CodingKey { case address = "email" }
}

struct CustomerV1: Record {
  static let collectionName = "customer"
  var id: Int, name: String
}

struct Customer: Record { var id: Int, names: [String] }

extension Customer: Versioned {
  static let version = 2
  init(migrating old: CustomerV1) { self.init(id: old.id, names: old.name.split(separator: " ").map(String.init)) }
}

extension Customer: Reversible {
  func reverted() -> CustomerV1 { CustomerV1(id: id, name: names.joined(separator: " ")) }
}

struct Subscriber: Record {
  var id: Int, phone: String?
  static let schemaChanges: [SchemaChange] = [.removedRule("unique (phone)")]
}

@Suite struct EvolvingSnippets {
  enum V1 {
    struct Restock: CustomCommand {
      static let name = "SHOP.RESTOCK"
      var item: String
      func run(_ db: borrowing Writer) throws -> Int { try db.increment(item) }
    }
  }

  enum V2 {
    struct Restock: CustomCommand {
      static let name = "SHOP.RESTOCK"
      var item: String
      @Default var count = 1
      func run(_ db: borrowing Writer) throws -> Int { try db.increment(item, by: count) }
    }
  }

  @Test func `a renamed field keeps its stored name`() throws {
    #expect(try JSONValueCoder().encode(Contact(address: "ada")) == Array(#"{"email":"ada"}"#.utf8))
  }

  @Test func `records survive a deploy and its rollback`() async throws {
    let cluster = SimulatedCluster(seed: 3, instances: 3)
    let old = SimulatedProgram(records: [CustomerV1.self])
    let new = SimulatedProgram(records: [Customer.self])
    try cluster.deploy(old)
    for program in [new, old, new] {
      try await cluster.deploy(program) { _ in
        for instance in cluster.instances {
          if instance.declares(Customer.self) {
            try await instance.keyspace.records(Customer.self).insert { Customer(id: $0, names: ["Ada", "King"]) }
          } else {
            let customers = try await instance.keyspace.records(CustomerV1.self).all()
            #expect(customers.allSatisfy { $0.name == "Ada King" })
          }
        }
      }
    }
    try await cluster.instances[0].keyspace.records(Customer.self).finalizeVersion()
    #expect(try await cluster.keyspace.records(Customer.self).rewriteOldRecords() == 15)
  }

  @Test func `callers of both versions work throughout a deploy`() async throws {
    let cluster = SimulatedCluster(seed: 3, clients: 0, durability: .quorum, storage: .always)
    try cluster.deploy(SimulatedProgram(V1.Restock.self))
    try await cluster.deploy(SimulatedProgram(V2.Restock.self)) { _ in
      try await cluster.keyspace.run(V1.Restock(item: "pen"))
      try await cluster.keyspace.run(V2.Restock(item: "pen"))
    }
    #expect(try await cluster.keyspace.run(V2.Restock(item: "pen", count: 10)) == 16)
  }

  @Test func `an old leader refuses what only the new version has`() async throws {
    let cluster = SimulatedCluster(seed: 4, clients: 0, durability: .quorum, storage: .always)
    cluster.register(V1.Restock.self)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let next: SimulatedProgram = SimulatedProgram(V2.Restock.self, Take.self)
    for name in cluster.nodeNames where name != cluster.leader { try cluster.deploy(next, to: name) }
    let store: TernKeyspace = cluster.keyspace
    let many: V2.Restock = V2.Restock(item: "pen", count: 10)
    #expect(await #expect(throws: TernError.self) { try await store.run(many) }?.code == .unknownCommand)
    #expect(
      await #expect(throws: TernError.self) { try await store.run(many, once: "a", rememberedFor: .seconds(600)) }?.code
        == .unknownCommand)
    #expect(
      await #expect(throws: TernError.self) { try await store.run(Take(item: "pen", count: 0)) }?.code
        == .unknownCommand)
    // The old leader runs it, and a new one recognizes the repetition.
    cluster.crashBeforeNextAcknowledgement()
    #expect(try await store.run(V2.Restock(item: "pen"), once: "b", rememberedFor: .seconds(600)) == 1)
    #expect(try await store.run(many) == 11)
  }

  @Test(arguments: [1, 3]) func `a deploy keeps the data without a quorum`(nodes: Int) async throws {
    let cluster = SimulatedCluster(seed: 5, nodes: nodes, clients: 0)
    cluster.register(V1.Restock.self)
    try await cluster.keyspace.run(V1.Restock(item: "pen"))
    try await cluster.deploy(SimulatedProgram(V2.Restock.self)) { _ in
      try await cluster.keyspace.run(V1.Restock(item: "pen"))
    }
    #expect(try await cluster.keyspace.run(V2.Restock(item: "pen", count: 10)) == 11 + nodes)
  }
}
