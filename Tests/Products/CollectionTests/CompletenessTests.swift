import Tern
import TernTesting
import TestSupport
import Testing

/// `Account` after a deploy has renamed a field.
private struct RenamedAccount: Record, Versioned {
  static let collectionName = "account"
  static let version = 2
  var id: String, address: String?
  static let indexes = [unique(\.address)]
}

extension RenamedAccount {
  init(migrating old: Account) { self.init(id: old.id, address: old.email) }
}

private struct DeleteAccounts: CustomCommand {
  func run(_ db: borrowing Writer) throws -> Int {
    try db.all(Account.where(.all)).count { try db.delete(Account.self, id: $0.id) }
  }
}

/// An answer has all records, or it is an error.
@Suite(.timeLimit(.minutes(3))) struct CompletenessTests {
  private static let newer = #"{"address":"x","id":"new","tern:version":2}"#

  @Test func `whatever may miss a record throws, and names it`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    node.keyspace.register(DeleteAccounts.self)
    let accounts = node.keyspace.records(Account.self)
    try await accounts.insert(Account(id: "old", email: "y"))
    var updates = accounts.where(\.email == "y").observe().makeAsyncIterator()
    #expect(try await updates.next()?.count == 1)
    try node.force("account:new", Self.newer)
    for text in [
      await failure { _ = try await accounts.all() },
      await failure { _ = try await accounts.where(\.email == "x").count() },
      await failure { _ = try await accounts.page(1) }, await failure { _ = try await updates.next() },
      await failure { _ = try await node.keyspace.snapshot().read { try $0.first(Account.where(.all)) } },
      await failure { try await node.keyspace.run(DeleteAccounts()) },
      await failure { try await accounts.insert(Account(id: "third", email: "x")) },
      await failure { try node.standalone().write { try $0.upsert(Account(id: "old", email: "x")) } },
    ] {
      #expect(text.hasPrefix("newerVersion") && text.contains("'account:new'"), "\(text)")
    }
    // These take no new value.
    try await accounts.update("old") { $0.visits += 1 }
    try await accounts.insert(Account(id: "third"))
    let page = try await accounts.skippingUnreadable().order(by: \.email).where(.all).page(5)
    #expect(page.map(\.id) == ["third", "old"] && page.unreadableCount == 1)
    #expect(await failure { try await accounts.upsert(Account(id: "new", email: "x")) }.hasPrefix("newerVersion"))
    try await accounts.delete("new")
    try await accounts.insert(Account(id: "new", email: "x"))
    #expect(try await accounts.count() == 3)
    try node.force("account:cut", #"{"id":"cu"#)
    #expect(
      await failure { _ = try await accounts.count() }.hasPrefix(
        "notConvertible: a query of 'account' may lack 'account:cut', which"))
    try await accounts.expire("cut", in: .milliseconds(1))
    try await waitUntil("the damaged record has expired") { (try? await accounts.count()) == 3 }
  }

  @Test func `a leader that cannot read a record does not let its unique value pass`() async throws {
    let cluster = SimulatedCluster(seed: 1, clients: 0, durability: .quorum, storage: .always)
    #expect(cluster.run(for: .seconds(20), untilSettled: true))
    let leader = try #require(cluster.leader)
    let old = try cluster.records(Account.self, on: leader)
    let follower = try cluster.records(Account.self, on: try #require(cluster.nodeNames.first { $0 != leader }))
    try cluster.writeUncommitted { db in try db.forcing { try db.set("account:new", Self.newer) } }
    for accounts in [old, follower] {
      #expect(await failure { try await accounts.insert(Account(id: "a", email: "x")) }.hasPrefix("newerVersion"))
    }
    #expect(try cluster.readAndWait { try $0.keys(pattern: "account:*") } == ["account:new"])
  }

  @Test func `an instance that cannot read the stored records does not become ready`() async throws {
    let folder = try TemporaryDirectory()
    let configuration = Node.Configuration(directory: folder.path, persistence: .appendOnly(.everySecond))
    let first = try Node(configuration: configuration)
    try first.start()
    try await first.keyspace.records(Account.self).insert(Account(id: "a"))
    #expect(try first.health.isReady)
    // A later write must not take all instances out of service.
    try first.force("account:new", Self.newer)
    #expect(try first.health.isReady)
    first.stop()
    let second = try Node(configuration: configuration)
    let accounts = second.keyspace.records(Account.self)
    try second.start()
    #expect(try !second.health.isReady)
    try await accounts.delete("new")
    #expect(try second.health.isReady)
    second.stop()
  }

  @Test func `a replica has no answers before its first sync`() async throws {
    let port = try FreePorts.one()
    var configuration = Node.Configuration(port: 0)
    configuration.replicaOf = Node.Configuration.Endpoint(host: "127.0.0.1", port: port)
    let replica = try runningNode(configuration)
    defer { replica.stop() }
    let accounts = replica.keyspace.records(Account.self)
    for text in [
      await failure { _ = try replica.localData.read { try $0.count(of: Account.where(.all)) } },
      await failure { _ = try replica.localData.read { try $0.get(Account.self, id: "a") } },
      await failure { _ = try replica.localData.read { try $0.all(Account.where(.all)) } },
    ] {
      #expect(text == "loading: LOADING this instance has not received its cluster's records yet")
    }
    let primary = try runningNode(Node.Configuration(port: port))
    defer { primary.stop() }
    #expect(try await accounts.count() == 0)
    #expect(try await accounts.with(consistency: .local).get("a") == nil)
  }

  @Test func `old records are rewritten, and present ones are left alone`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    try node.standalone().write { db in
      for i in 0..<250 { try db.set("account:\(i)", #"{"email":"\#(i)","id":"\#(i)","visits":0}"#) }
    }
    let accounts = node.keyspace.records(RenamedAccount.self)
    try await accounts.insert(RenamedAccount(id: "new", address: "x"))
    try await accounts.expire("7", in: .seconds(1000))
    #expect(try await accounts.rewriteOldRecords() == 250)
    #expect(try node.standalone().get("account:7", as: String.self) == #"{"address":"7","id":"7","tern:version":2}"#)
    #expect(try node.standalone().read { $0.lifetime(of: "account:7") } != .unlimited)
    #expect(try await accounts.rewriteOldRecords() == 0)
  }
}
