import Foundation
import Tern
import TestSupport
import Testing

private struct Badge: Record, Equatable {
  struct Number: RawRepresentable, Codable, RecordID { var rawValue: UUID }
  struct Level: Codable, Equatable, Indexable {
    var major: Int, minor: UInt8
    func encode(forIndex encoder: inout IndexEncoder) {
      encoder.append(major)
      encoder.append(minor)
    }
  }

  var id: Number
  var level: Level
  var name: String
  var doors: Set<Int> = []
  var lowercased: String { name.lowercased() }
  static let indexes: [RecordIndex<Self>] = [index(\.level), index(\.lowercased), unique(\.doors)]
}

private struct Close: CustomCommand {
  var owner: String

  func run(_ db: borrowing Writer) throws -> Int {
    let open: [Ticket] = try db.all(Ticket.where(\.owner == owner && \.state == .open))
    for ticket in open { try db.update(Ticket.self, id: ticket.id) { $0.state = .closed } }
    try db.insert(Account(id: owner, email: "\(owner)@example.com"))
    return try db.increment("closed", by: open.count)
  }
}

@Suite(.timeLimit(.minutes(3))) struct CollectionTests {
  @Test func `records are written and read by id, as keys with JSON`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    let ticket: Ticket = Ticket(id: 7, opened: Date(timeIntervalSince1970: 0.25), tags: ["a"])
    try await tickets.insert(ticket)
    #expect(
      try node.standalone().get("ticket:7", as: String.self)
        == #"{"cost":0,"id":7,"opened":"1970-01-01T00:00:00.250Z","owner":"ada","state":"open","tags":["a"]}"#)
    #expect(try await tickets.get([8, 7]) == [nil, ticket])
    #expect(try await tickets.key(of: 7) == "ticket:7")
    #expect(await failure { try await tickets.insert(ticket) } == "duplicate: DUPLICATE 'ticket:7' exists")
    #expect(try await tickets.update(7) { $0.state = .closed }?.state == .closed)
    #expect(try await tickets.update(8) { _ in Issue.record() } == nil)
    #expect(
      await failure { try await tickets.update(7) { $0.id = 8 } }
        == "notEncodable: an update cannot change the id of 'ticket:7'")
    try await tickets.upsert(ticket, expiresIn: .seconds(100))
    try await tickets.update(7) { $0.cost = 1 }
    #expect(try node.standalone().read { $0.lifetime(of: "ticket:7") } != .unlimited)
    #expect(try await tickets.expire(7, in: nil))
    #expect(try node.standalone().read { $0.lifetime(of: "ticket:7") } == .unlimited)
    #expect(try await tickets.get(7)?.cost == 1)
    #expect(try await [tickets.delete(7), tickets.delete(7)] == [true, false])
    #expect(
      await failure { try await node.keyspace.with(database: 1).records(Ticket.self).insert(ticket) }.hasPrefix(
        "noSuchDatabase"))
  }

  @Test func `generated ids skip those that were chosen by hand`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    #expect(try await tickets.insert { Ticket(id: $0) }.id == 1)
    try node.standalone().write { db in for id in 2...100 { try db.insert(Ticket(id: id)) } }
    var attempts: Int = 0
    let next: Ticket = try await tickets.insert {
      attempts += 1
      return Ticket(id: $0)
    }
    #expect(next.id > 100 && attempts < 10)
    try await tickets.insert(Ticket(id: next.id + 1))
    #expect(try node.standalone().write { try $0.insert(Ticket.self) { Ticket(id: $0) } }.id > next.id + 1)
    #expect(try await tickets.count() == 103)
    #expect(
      await failure { try await tickets.insert { _ in Ticket(id: 0) } }.hasPrefix(
        "notEncodable: a new Ticket was given the id"))
  }

  @Test func `ids, fields and indexes can be of the program's own types`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let badges: TernRecords<Badge> = node.keyspace.records(Badge.self)
    let all: [Badge] = [(2, 0, "Ada"), (1, 255, "ADA"), (-1, 3, "Bob")].map {
      Badge(
        id: Badge.Number(rawValue: UUID()), level: Badge.Level(major: $0, minor: $1), name: $2, doors: [$0, $0 + 100])
    }
    for badge in all { try await badges.insert(badge) }
    #expect(try await badges.key(of: all[0].id) == Bytes("badge:\(all[0].id.rawValue.uuidString)"))
    #expect(try await badges.order(by: \.level, .descending).all() == all)
    #expect(try await badges.where(\.lowercased == "ada").count() == 2)
    if Build.namesGetters {
      #expect(try await badges.where(\.lowercased == "ada").explain().description == "searches (lowercased), 2 entries")
    }
    #expect(try await badges.where(\.id == all[2].id).first() == all[2])
    #expect(await failure { try await badges.update(all[0].id) { $0.doors.insert(99) } }.hasPrefix("duplicate"))
    let accounts: TernRecords<Account> = node.keyspace.records(Account.self)
    let names: [String] = ["", "\u{0}", "\u{1}x", "10", "9", "a:b", String(repeating: "z", count: 250)]
    for name in names.reversed() { try await accounts.insert(Account(id: name)) }
    #expect(try await accounts.where(.all).all().map(\.id) == names)
  }

  @Test func `a unique index refuses a second record, but not nil or the value of an expired one`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let accounts: TernRecords<Account> = node.keyspace.records(Account.self)
    for id in ["a", "b"] { try await accounts.insert(Account(id: id)) }
    try await accounts.update("a") { $0.email = "x" }
    try await accounts.update("a") { $0.visits += 1 }
    let refusal: String =
      "duplicate: DUPLICATE 'account:b' has the same (email) as 'account:a', but the index is unique."
    #expect(await failure { try await accounts.update("b") { $0.email = "x" } } == refusal)
    #expect(await failure { try node.standalone().write { try $0.upsert(Account(id: "b", email: "x")) } } == refusal)
    try await accounts.expire("a", in: .milliseconds(1))
    try await waitUntil("the expiry") { try await accounts.count() == 1 }
    try await accounts.upsert(Account(id: "b", email: "x"))
    let winners: Int = await withTaskGroup(of: Bool.self) { group in
      for id in 0..<20 { group.addTask { (try? await accounts.insert(Account(id: "\(id)", email: "y"))) != nil } }
      return await group.reduce(0) { $0 + ($1 ? 1 : 0) }
    }
    #expect(winners == 1)
  }

  @Test func `concurrent updates of one record are all applied`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let accounts: TernRecords<Account> = node.keyspace.records(Account.self)
    try await accounts.insert(Account(id: "a"))
    try await withThrowingDiscardingTaskGroup { group in
      for _ in 0..<200 { group.addTask { try await accounts.update("a") { $0.visits += 1 } } }
    }
    #expect(try await accounts.get("a")?.visits == 200)
  }

  @Test func `a command changes several collections and a key, or nothing`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    node.keyspace.register(Close.self)
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    try node.fill(tickets: 20)
    #expect(
      await failure { try await node.keyspace.run(Close(owner: "bob")) }.contains(
        "records(Account.self) on every instance"))
    #expect(try await tickets.where(\.state == .closed).count() == 0)
    _ = node.keyspace.records(Account.self)
    #expect(try await node.keyspace.run(Close(owner: "bob")) == 2)
    #expect(try await tickets.where(\.state == .closed).all().map(\.id) == [10, 20])
  }

  @Test func `pages neither skip nor repeat records while others come and go`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    try node.fill(tickets: 100)
    let newest: TernSelection<Ticket> = tickets.where(\.owner == "bob").order(by: \.opened, .descending)
    let first: RecordPage<Ticket> = try await newest.page(3)
    #expect(first.map(\.id) == [100, 90, 80])
    try await tickets.delete(80)
    try await tickets.delete(100)
    for id in [75, 110] { try await tickets.upsert(Ticket(id: id, owner: "bob")) }
    #expect(try await newest.page(3, after: first.next).map(\.id) == [75, 70, 60])
    #expect(try await newest.page(8, after: first.next).next == nil)
    #expect(
      await failure { _ = try await tickets.order(by: \.cost).page(3, after: first.next) }.hasPrefix(
        "invalidQuery: the cursor belongs"))
    #expect(await failure { _ = try await newest.page(0) }.hasPrefix("invalidQuery"))
    #expect(RecordCursor("12x4") == nil && RecordCursor("123") == nil && RecordCursor("") == nil)
  }

  @Test func `plans are explained, and a scan is logged once without its values`() async throws {
    let log: LogLines = LogLines()
    let node: Node = try runningNode(log: log)
    defer { node.stop() }
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    try node.fill(tickets: 700)
    func plan(_ selection: TernSelection<Ticket>) async throws -> String {
      try await selection.explain(limit: 20).description
    }
    #expect(
      try await plan(tickets.where(\.owner == "bob").order(by: \.opened, .descending))
        == "searches (owner, opened), 70 entries")
    #expect(
      try await plan(tickets.where(\.state == .open && \.owner == "bob"))
        == "searches (owner, opened), 70 entries, then intersects with state")
    #expect(
      try await plan(tickets.where(\.owner == "bob").order(by: \.cost))
        == "searches (owner, opened), 70 entries, then sorts")
    #expect(
      try await plan(tickets.where(\.owner == "bob" || .contains(\.tags, "a"))).hasPrefix(
        "searches (owner, opened) and (tags), 70 entries"))
    #expect(
      try await plan(tickets.where(.within(\.id, 5...7)).order(by: \.id, .descending)) == "searches (id), 3 entries")
    #expect(try await plan(tickets.where(\.cost > 698.5)) == "scans (id), 700 entries, then filters")
    // These are too long for the lock.
    for limit in [697.5, 698.5] { #expect(try await tickets.where(\.cost > limit).all().count == Int(700.5 - limit)) }
    #expect(try await tickets.where(\.state == .open).order(by: \.cost, .descending).first()?.id == 700)
    #expect(try await tickets.where(.all).all().count == 700)
    try await waitUntil("the warnings") { !log.containing("sorts").isEmpty }
    #expect(
      log.containing("A query") == [
        "A query of 'ticket' on cost scans the collection: add an index to Ticket.indexes.",
        """
        A query of 'ticket' on state ordered by cost sorts all its matches for each page: add an index to \
        Ticket.indexes.
        """,
      ])
  }

  @Test func `a long query does not hold the node`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let tickets: TernRecords<Ticket> = node.keyspace.records(Ticket.self)
    try node.fill(tickets: 700)
    // Under the lock, the call of the node would throw. The query does not see the change, as it reads a snapshot.
    let found: [Ticket] = try await tickets.where(
      .satisfies { $0.id == 700 || $0.id == 650 && (try? node.standalone().delete("ticket:700")) == true }
    ).all()
    #expect(found.map(\.id) == [650, 700])
  }
}
