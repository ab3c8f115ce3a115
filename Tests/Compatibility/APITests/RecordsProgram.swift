import Foundation
import Tern
import TernTesting
import Testing

/// See `NodeProgram`.
@Suite(.timeLimit(.minutes(5))) struct RecordsProgram {
  struct Ticket: Record, Equatable {
    enum State: String, Codable, Indexable { case open, closed }
    var id: Int
    var owner: String
    var state = State.open
    var opened = Date(timeIntervalSince1970: 0)
    var tags: [String] = []
    @Default var priority = 3
    static let indexes = [index(\.owner, \.opened), index(\.state), index(\.tags), index(\.priority)]
  }

  struct CustomerV1: Codable {
    var id: String
    var mail: String
  }

  struct Customer: Record, Versioned {
    var id: String
    var email: String
    static let collectionName = "people"
    static let version = 2
    static let indexes = [unique(\.email)]

    init(id: String, email: String) { (self.id, self.email) = (id, email) }
    init(migrating old: CustomerV1) { self.init(id: old.id, email: old.mail) }
  }

  struct CloseAll: CustomCommand {
    var owner: String

    func run(_ db: borrowing Writer) throws -> Int {
      let open = try db.all(Ticket.where(\.owner == owner && \.state == .open))
      for ticket in open { try db.update(Ticket.self, id: ticket.id) { $0.state = .closed } }
      return open.count
    }
  }

  @Test func `records are written, and read by id`() async throws {
    let node = try Node()
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    node.keyspace.register(CloseAll.self)
    try node.start()
    defer { node.stop() }
    let ticket = try await tickets.insert { id in Ticket(id: id, owner: "ada") }
    try await tickets.insert(Ticket(id: 7, owner: "bob"))
    try await tickets.update(ticket.id) { $0.priority = 1 }
    try await tickets.upsert(Ticket(id: 8, owner: "ada"), expiresIn: .seconds(3600))
    try await tickets.delete(7)
    check(try await tickets.get(ticket.id)?.priority == 1)
    check(try await tickets.get([7, 8]).map { $0?.id } == [nil, 8])
    check(try await tickets.count() == 2)
    check(try await tickets.key(of: 8) == "ticket:8")
    check(try await tickets.problems().isEmpty)
    #expect(try await node.keyspace.run(CloseAll(owner: "ada")) == 2)
    #expect(try await tickets.get(8)?.state == .closed)
    try await node.keyspace.transaction { db in try db.insert(Ticket(id: 9, owner: "eve")) }
    #expect(try await node.keyspace.read { db in try db.all(Ticket.where(\.state == .open)).map(\.id) } == [9])
  }

  @Test func `an older version is migrated, and a unique index refuses a duplicate`() async throws {
    let node = try Node()
    let customers = node.keyspace.records(Customer.self)
    try node.start()
    defer { node.stop() }
    try await node.keyspace.set("people:ada", #"{"id":"ada","mail":"ada@example.com"}"#)
    #expect(try await customers.get("ada")?.email == "ada@example.com")
    let error = await #expect(throws: TernError.self) {
      try await customers.insert(Customer(id: "eve", email: "ada@example.com"))
    }
    #expect(error?.code == .duplicate)
  }

  @Test func `queries select, order and page`() async throws {
    let node = try Node()
    let tickets = node.keyspace.records(Ticket.self)
    try node.start()
    defer { node.stop() }
    for id in 1...4 {
      let opened = Date(timeIntervalSince1970: Double(id))
      try await tickets.insert(
        Ticket(id: id, owner: id < 4 ? "ada" : "bob", opened: opened, tags: ["t\(id)"], priority: id))
    }
    let newest: TernSelection<Ticket> = tickets.where(\.owner == "ada").order(by: \.opened, .descending)
    let page: RecordPage<Ticket> = try await newest.page(2)
    #expect(page.map(\.id) == [3, 2] && page.unreadableCount == 0)
    let cursor = RecordCursor(try #require(page.next).description)
    #expect(try await newest.page(2, after: cursor).records.map(\.id) == [1])
    check(try await newest.first()?.id == 3)
    check(try await newest.count() == 3)
    let plan: RecordQueryPlan = try await newest.explain()
    #expect(!plan.scans && !plan.sorts && plan.indexes.count == 1)

    func ids(_ condition: RecordCondition<Ticket>) async throws -> [Int] {
      try await tickets.where(condition).all().map(\.id).sorted()
    }
    #expect(try await ids(\.priority < 2 || \.priority >= 4) == [1, 4])
    #expect(try await ids(\.priority > 1 && \.priority <= 2) == [2])
    #expect(try await ids(\.owner != "ada") == [4])
    #expect(try await ids(.within(\.priority, 2...3) && !.oneOf(\.priority, [3])) == [2])
    #expect(try await ids(.contains(\.tags, "t1") || .containsAny(\.tags, ["t2", "t9"])) == [1, 2])
    #expect(try await ids(.hasPrefix(\.owner, "a") && .satisfies { $0.id.isMultiple(of: 2) }) == [2])
    #expect(try await ids(.all) == [1, 2, 3, 4])
  }

  @Test func `a live query reports the differences`() async throws {
    let node = try Node()
    let tickets = node.keyspace.records(Ticket.self)
    try node.start()
    defer { node.stop() }
    let live: LiveQuery<Ticket> = tickets.where(\.state == .open).observe(limit: 20)
    var updates = live.makeAsyncIterator()
    #expect(try await updates.next()?.isEmpty == true)
    try await tickets.insert(Ticket(id: 1, owner: "ada"))
    #expect(try await updates.next()?.inserted.map(\.id) == [1])
    try await tickets.update(1) { $0.priority = 1 }
    #expect(try await updates.next()?.updated.map(\.priority) == [1])
    try await tickets.update(1) { $0.state = .closed }
    for try await update in live where update.records.isEmpty { break }
    #expect(try await updates.next()?.removed.map(\.id) == [1])
  }

  @Test func `a simulated cluster has collections`() async throws {
    let cluster = SimulatedCluster(seed: 7, instances: 3)
    let tickets = cluster.keyspace.records(Ticket.self)
    try await tickets.insert(Ticket(id: 1, owner: "ada"))
    #expect(try await tickets.where(\.owner == "ada").count() == 1)
  }
}
