import Tern
import TernTesting
import TernWire
import TestSupport
import Testing
import VirtualClock

/// `Account` in a later version of the program.
private struct NextAccount: Record {
  static let collectionName: String = "account"
  var id: String
  var email: String?
  @Default var plan: String = "free"
  static let indexes: [RecordIndex<Self>] = [index(\.plan), unique(\.email)]
}

@Suite(.timeLimit(.minutes(5))) struct CollectionClusterTests {
  @Test func `every member takes writes and shows them at once, and live queries outlast the leader`() async throws {
    let trio: VirtualTrio = try await VirtualTrio()
    let first: Int = try await trio.leader()
    let accounts: [TernRecords<Account>] = trio.all.map { $0.keyspace.records(Account.self) }
    let follower: TernRecords<Account> = accounts[(first + 1) % 3]
    var updates: LiveQuery<Account>.AsyncIterator = follower.with(consistency: .local).where(\.email != nil).observe()
      .makeAsyncIterator()
    #expect(try await updates.next()?.isEmpty == true)
    for (i, collection) in accounts.enumerated() {
      try await collection.insert(Account(id: "\(i)", email: "\(i)"))
      #expect(try await collection.with(consistency: .local).where(\.email == "\(i)").count() == 1)
      #expect(await failure { try await collection.insert(Account(id: "x", email: "0")) }.hasPrefix("duplicate"))
    }
    try await withThrowingDiscardingTaskGroup { group in
      for i in 0..<18 { group.addTask { try await accounts[i % 3].update("0") { $0.visits += 1 } } }
    }
    while try await updates.next()?.first?.visits != 18 {}
    await trio.stop(first)
    _ = try await trio.leader()
    try await follower.delete("1")
    #expect(try await updates.next()?.removed.map(\.id) == ["1"])
    #expect(try await accounts[(first + 2) % 3].where(.all).all().map(\.id) == ["0", "2"])
    await trio.stopAll()
  }

  @Test func `instances with different indexes and fields work together`() async throws {
    let cluster: SimulatedCluster = SimulatedCluster(seed: 1, clients: 0, durability: .quorum, storage: .always)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let leader: String = try #require(cluster.leader)
    let others: [String] = cluster.nodeNames.filter { $0 != leader }
    let new: TernRecords<NextAccount> = try cluster.records(NextAccount.self, on: others[0])
    // The leader has no collections at first, and then none with the index.
    try await new.insert(NextAccount(id: "a", email: "x", plan: "paid"))
    let old: TernRecords<PlainAccount> = try cluster.records(PlainAccount.self, on: leader)
    try await old.insert(PlainAccount(id: "b"))
    #expect(
      await failure { try await new.update("b") { $0.email = "x" } }.contains(
        "'account:b' has the same (email) as 'account:a'"))
    try await old.update("a") { $0.email = "y" }
    #expect(try await new.order(by: \.plan).all().map { "\($0.id) \($0.plan)" } == ["b free", "a paid"])
    #expect(!cluster.transcript.contains { $0.contains("The leader does not enforce") })
    // A leader with the index enforces it for old instances, too.
    _ = try cluster.records(NextAccount.self, on: others[1])
    #expect(cluster.failover() && cluster.run(for: .seconds(20), untilSettled: true))
    #expect(await failure { try await old.update("b") { $0.email = "y" } }.hasPrefix("duplicate"))
  }

  @Test func `a replica of a redis-server indexes its records, and a redis-server replicates ours`() async throws {
    let (upper, lower): (TemporaryDirectory, TemporaryDirectory) = (try TemporaryDirectory(), try TemporaryDirectory())
    let port: Int = try FreePorts.consecutive(1)
    let primary: RedisServer = try RedisServer(
      arguments: [
        "--port", "\(port)", "--bind", "127.0.0.1", "--unixsocket", upper.file("s"), "--repl-diskless-sync-delay", "0",
      ],
      in: upper, port: port)
    defer { primary.stop() }
    _ = try primary.call("SET", "account:a", #"{"id":"a","email":"x","visits":1}"#)
    var configuration: Node.Configuration = Node.Configuration(port: 0)
    configuration.replicaOf = Node.Configuration.Endpoint(host: "127.0.0.1", port: port)
    configuration.text = "repl-diskless-sync-delay 0"
    let log: LogLines = LogLines()
    let node: Node = try runningNode(configuration, log: log)
    defer { node.stop() }
    let accounts: TernRecords<Account> = node.keyspace.records(Account.self)
    for try await update in accounts.with(consistency: .local).where(\.email == "x").observe() where update.count == 1 {
      break
    }
    try await accounts.insert(Account(id: "b", email: "y"))
    #expect(try await accounts.with(consistency: .local).count() == 2)
    #expect(await failure { try await accounts.insert(Account(id: "c", email: "x")) }.hasPrefix("duplicate"))
    try await waitUntil("the warning") {
      log.containing("The leader does not enforce the unique indexes (email) of 'account'").count == 1
    }
    #expect(await failure { try await node.keyspace.transaction { try $0.set("a", 1) } }.hasPrefix("unknownCommand"))
    let replica: RedisServer = try RedisServer(
      arguments: RedisServer.reachable(in: lower) + ["--replicaof", "127.0.0.1", "\(try #require(node.port))"],
      in: lower)
    defer { replica.stop() }
    try await waitUntil("the record") {
      (try? replica.call("GET", "account:b").text) == #"{"email":"y","id":"b","visits":0}"#
    }
  }

  @Test func `on a Redis Cluster, records work, and calls that need one slot say so`() async throws {
    let cluster: RedisCluster = try RedisCluster(hasReplicas: false)
    let store: TernKeyspace = try await RedisClusterKeyspace(cluster.addresses).keyspace
    let tickets: TernRecords<Ticket> = store.records(Ticket.self)
    for _ in 0..<5 { try await tickets.insert { Ticket(id: $0) } }
    #expect(await failure { try await tickets.insert(Ticket(id: 1)) }.hasPrefix("duplicate"))
    try await tickets.update(2) { $0.owner = "bob" }
    try await tickets.delete(3)
    #expect(try await tickets.get([1, 2, 3]).map { $0?.owner } == ["ada", "bob", nil])
    #expect(try await tickets.with(consistency: .local).where(\.owner == "bob").page(5).map(\.id) == [2])
    let inClosure: String = await failure { _ = try await store.transaction { try $0.all(Ticket.where(.all)) } }
    #expect(inClosure.hasPrefix("severalSlots") && inClosure.hasSuffix("give its type a partition key"))
    #expect(try await tickets.sum(\.id, by: \.owner) == ["ada": 10, "bob": 2])
    #expect(await failure { try await tickets.deleteInBatches(migration: "new") }.hasPrefix("severalSlots"))
    #expect(await failure { try await tickets.insertInBatches([Ticket(id: 9)]) }.hasPrefix("severalSlots"))
    #expect(await failure { for try await _ in tickets.where(.all) {} }.hasPrefix("severalSlots"))
    try await store.set(
      "__tern:once:migration:old", #"{"operation":"delete ticket","completed":7,"position":[],"isFinished":true}"#)
    #expect(try await tickets.deleteInBatches(migration: "old") == 7)
    for isFirst in [true, false] { #expect(try await store.migrate("{a}") { try $0.increment("{a}:runs") } == isFirst) }
    withExtendedLifetime(cluster) {}
  }
}
