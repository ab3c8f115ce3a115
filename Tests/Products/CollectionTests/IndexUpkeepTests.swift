import Tern
import TernDrivers
import TernEngine
import TernNode
import TestSupport
import Testing

private struct Share: Record {
  var id: Int, part: Double, whole: Double
  var ratio: Double { part / whole }
  static let indexes: [RecordIndex<Self>] = [index(\.ratio)]
}

private struct CachedTicket: Record {
  static let collectionName = "ticket"
  static let isEvictable = true
  var id: Int, owner: String, state: String
  static let indexes = [index(\.owner), index(\.state), index(\.state, \.owner)]
}

private struct CountTickets: CustomCommand {
  func run(_ db: borrowing Writer) throws -> Int { try db.count(of: Ticket.where(\.owner == "bob")) }
}

/// Builds of indexes, and what other programs do to the keys.
@Suite(.timeLimit(.minutes(3))) struct IndexUpkeepTests {
  @Test func `a key that is not a record is named, and everything else keeps working`() async throws {
    let log: LogLines = LogLines()
    let node: Node = try runningNode(Node.Configuration(port: 0), log: log)
    defer { node.stop() }
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    try node.fill(tickets: 6)
    let client: TestClient = try TestClient(port: try #require(node.port))
    try client.expectOK("CLIENT", "FORCE-RECORDS", "ON")
    try client.expectOK("SET", "ticket:1", "one")
    _ = try client.values(
      [["DEL", "ticket:2"], ["HSET", "ticket:2", "a", "b"], ["RENAME", "ticket:3", "ticket:30"]].map {
        $0.map { Array($0.utf8) }
      })
    #expect(
      await failure { _ = try await tickets.get(1) }.hasPrefix("notConvertible: 'ticket:1' cannot be read as Ticket: "))
    #expect(
      await failure { try await tickets.update(2) { _ in } }.hasPrefix("notConvertible: 'ticket:2' is not a string"))
    #expect(
      await failure { _ = try await tickets.sum(\.cost) }.hasSuffix("'ticket:30', which holds the record with the id 3")
    )
    let page: RecordPage<Ticket> = try await tickets.where(\.state == .open).skippingUnreadable().page(10)
    #expect(page.map(\.id) == [4, 5, 6] && page.unreadableCount == 3)
    #expect(
      try await tickets.problems().map(\.message).sorted().dropFirst() == [
        "'ticket:2' holds a hash.", "'ticket:30' holds the record with the id 3.",
      ])
    try await waitUntil("the warnings") { log.containing("Queries of 'ticket' leave it out").count == 2 }
    try await tickets.delete(30)
    #expect(try await tickets.count() == 3)
    for id in [1, 2] { try await tickets.upsert(Ticket(id: id)) }
    #expect(try await tickets.problems().isEmpty)
    #expect(try await tickets.count() == 5)
  }

  @Test func `values that no index can take are refused by name`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let (tickets, shares): (TernRecords<Ticket>, TernRecords<Share>) = (
      node.keyspace.records(Ticket.self), node.keyspace.records(Share.self)
    )
    let start: String = "notEncodable: the record for 'ticket:1' "
    let huge: String = String(repeating: "x", count: 2_000_000)
    #expect(
      await failure { try await tickets.insert(Ticket(id: 1, tags: (0..<5000).map(String.init))) }.hasPrefix(
        start + "has more than 16384"))
    #expect(
      await failure { try await tickets.insert(Ticket(id: 1, cost: .nan)) }.hasPrefix(start + "cannot be encoded: cost")
    )
    #expect(
      await failure { try await shares.insert(Share(id: 1, part: 0, whole: 0)) }.contains(
        "'share:1' has NaN in the indexed field"))
    #expect(
      await failure { _ = try await shares.where(!(\.part < .nan)).count() }
        == "invalidQuery: a query of 'share' compares 'part' with NaN")
    let accounts: TernRecords<PlainAccount> = node.keyspace.records(PlainAccount.self)
    #expect(
      await failure { try await accounts.insert(PlainAccount(id: "a", email: huge)) }.hasSuffix(
        "'account:a' is longer than 1048576 bytes"))
    #expect(await failure { try await accounts.insert(PlainAccount(id: huge)) }.hasSuffix("is longer than 250 bytes"))
    try await shares.insert(Share(id: 1, part: 1, whole: 0))
    #expect(
      try await shares.where(\.ratio > 1e300).count() == 1
        && Set(node.standalone().keys(pattern: "*")) == ["share:1", "tern:ids:share", "tern:catalog"])
  }

  @Test func `a unique index over duplicates names them, and accepts no further one`() async throws {
    let log: LogLines = LogLines()
    let node: Node = try runningNode(log: log)
    defer { node.stop() }
    try node.standalone().write { db in
      for id in ["a", "b"] { try db.set("account:\(id)", #"{"id":"\#(id)","email":"x","visits":0}"#) }
    }
    let accounts: TernRecords<Account> = node.keyspace.records(Account.self)
    #expect(try await accounts.problems().map(\.code) == [.duplicate, .duplicate])
    #expect(try await accounts.where(\.email == "x").count() == 2)
    try await waitUntil("the warning") {
      log.containing("but the index is unique").first?.contains("'account:a'") ?? false
    }
    try await accounts.update("a") { $0.visits += 1 }
    #expect(await failure { try await accounts.insert(Account(id: "c", email: "x")) }.hasPrefix("duplicate"))
    try await accounts.update("b") { $0.email = nil }
    #expect(try await accounts.problems().isEmpty)
  }

  @Test func `no query sees an index that is being built`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    node.keyspace.register(CountTickets.self)
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    try node.fill(tickets: 1500)
    func rebuild() async throws -> Tern.Snapshot {
      try node.standalone().write { db in
        for _ in 0..<2 { _ = try db.command("SWAPDB", "0", "1") }
        // Writes go on meanwhile.
        try db.upsert(Ticket(id: 1, owner: "bob"))
      }
      return try await node.keyspace.with(consistency: .local).snapshot()
    }
    await #expect(throws: TernError.self) {
      try await node.keyspace.with(timeLimit: .milliseconds(50)).transaction { db in
        for _ in 0..<2 { _ = try db.command("SWAPDB", "0", "1") }
        #expect(throws: TernError.self) { try db.first(Ticket.where(.all)) }
      }
    }
    let early: Tern.Snapshot = try await rebuild()
    #expect(try await tickets.with(consistency: .local).where(\.owner == "bob").count() == 151)
    // The node may have finished before the snapshot.
    let seen: String = await failure {
      let count: Int = try early.read { try $0.count(of: Ticket.where(\.owner == "bob")) }; #expect(count == 151)
    }
    #expect(seen == "no error" || seen.hasPrefix("loading: INDEXING the indexes of 'ticket' are being built"))
    _ = try await rebuild()
    #expect(try await node.keyspace.run(CountTickets()) == 151)
    _ = try await rebuild()
    #expect(try await tickets.where(\.owner == "bob").count() == 151)
  }

  @Test func `indexes are complete when a node has started from its files`() async throws {
    let folder: TemporaryDirectory = try TemporaryDirectory()
    let configuration: Node.Configuration = Node.Configuration(
      directory: folder.path, persistence: .appendOnly(.everySecond))
    let first: Node = try runningNode(configuration)
    try first.fill(tickets: 1500)
    first.stop()
    let second: Node = try Node(configuration: configuration)
    _ = second.keyspace.records(Ticket.self)
    try second.start()
    defer { second.stop() }
    #expect(try second.standalone().read { try $0.count(of: Ticket.where(\.owner == "bob")) } == 150)
  }

  @Test func `indexes count as memory, and follow evictions`() async throws {
    var configuration: Node.Configuration = Node.Configuration()
    configuration.text = "maxmemory-policy allkeys-random"
    configuration.port = 0
    let node: Node = try runningNode(configuration)
    defer { node.stop() }
    try node.fill(tickets: 1500)
    let before: Int = node.host.withCore { $0.engine.usedBytes }
    let tickets: TernRecords<CachedTicket> = node.keyspace.records(CachedTicket.self)
    #expect(try await tickets.count() == 1500)
    // Each has three entries.
    #expect((1500 * 3 * 4...1500 * 3 * 40).contains(node.host.withCore { $0.engine.usedBytes } - before))
    let client: TestClient = try TestClient(port: try #require(node.port))
    let used: Int = try #require(try client.info("memory")["used_memory"].flatMap { Int($0) })
    try client.expectOK("CONFIG", "SET", "maxmemory", "\(used - 150_000)")
    try await waitUntil("evictions") { try node.standalone().read { $0.count } < 1400 }
    try node.standalone().read { db in
      let (found, scanned) = (try db.all(CachedTicket.where(\.owner == "bob")), try RandomTickets.scan(db))
      #expect(found.map(\.id) == scanned.filter { $0.owner == "bob" }.map(\.id).sorted())
    }
  }

  @Test(arguments: ["allkeys-lru", "allkeys-random", "volatile-ttl", "volatile-random"])
  func `no policy evicts records, jobs, locks or counters`(policy: String) async throws {
    var configuration = Node.Configuration(port: 0)
    configuration.text = "maxmemory-policy \(policy)"
    let node = try runningNode(configuration)
    defer { node.stop() }
    let tickets = node.keyspace.records(Ticket.self)
    let own = [
      "{tern:jobs}:data:mails", "tern:jobs:data:{shop}mails", "{tern:locks}:token", "tern:locks:token:{a}",
      "__tern:once:1",
    ]
    try node.standalone().write { db in
      for _ in 0..<200 { try db.insert(Ticket.self, expiresIn: .seconds(1000)) { Ticket(id: $0) } }
      for key in own { try db.set(key, "1", expiresIn: .seconds(1000)) }
      for i in 0..<100 { try db.set("cache:\(i)", "1", expiresIn: .seconds(2000)) }
    }
    try await waitUntil("the catalog is stored") { try node.standalone().read { $0.exists("tern:catalog") } }
    let client = try TestClient(port: try #require(node.port))
    try client.expectOK("CONFIG", "SET", "maxmemory", "1")
    try await waitUntil("the other keys are evicted") {
      let refusal = await failure { try await tickets.update(1) { $0.owner += String(repeating: "x", count: 500) } }
      return try refusal.hasPrefix("refused: OOM") && node.standalone().read { $0.count } <= 207
    }
    #expect(
      try await tickets.count() == 200
        && node.standalone().read { db in (own + ["tern:ids:ticket", "tern:catalog"]).allSatisfy { db.exists($0) } })
  }
}
