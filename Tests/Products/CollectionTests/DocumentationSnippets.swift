import Foundation
import Tern
import Testing

/// The Swift code of the pages about collections, line by line.
@Suite struct DocumentationSnippets {
  struct Ticket: Record {
    enum State: String, Codable, Indexable { case open, closed }
    var id: Int, owner: String, state: State, opened: Date, tags: [String]
    static let indexes = [index(\.owner, \.opened), index(\.state), index(\.tags)]
  }

  struct Page: Record {
    var id: Int, site: Int, title: String
    var slug: String { title.lowercased() }
    static let indexes = [unique(\.site, \.slug).named("site", "slug")]
  }

  struct Project: Record { var id: Int, name: String }

  struct Issue: Record {
    var id: Int, project: Int, title: String
    static let indexes = [reference(\.project, to: Project.self, onDelete: .cascade)]
  }

  struct Member: Record {
    var id: Int, name: String, login: String
    static let indexes = [index(\.name.folded), unique(\.login.folded)]
  }

  struct Star: Record {
    var member: Int, project: Int
    var id: PairID<Int, Int> { PairID(member, project) }
    static let indexes = [
      reference(\.member, to: Member.self, onDelete: .cascade),
      reference(\.project, to: Project.self, onDelete: .cascade),
    ]
  }

  struct Note: Record {
    var id: Int, author: String, text: String
    static let indexes = [index(\.author)]
  }

  struct TooMany: Error {}
  struct NotFound: Error {}
  struct NotEnough: Error {}

  private func overview(_ node: Node, _ ticket: Ticket) async throws -> RecordPage<Ticket> {
    let store = node.keyspace
    let tickets = store.records(Ticket.self)
    try await tickets.insert(ticket)
    let page = try await tickets.where(\.owner == "ada").order(by: \.opened, .descending).page(20)
    return page
  }

  private func watch(_ tickets: TernRecords<Ticket>, render: ([Ticket]) -> Void) async throws {
    for try await open in tickets.where(\.state == .open).observe() { render(open.records) }
    for try await open in tickets.where(\.state == .open).observe() {
      print(open.count, "open;", open.inserted.count, "new,", open.removed.count, "gone")
    }
  }

  @Test func `the article on collections works`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace
    let tickets = store.records(Ticket.self)
    let ticket = try await tickets.insert { id in Ticket(id: id, owner: "ada", state: .open, opened: .now, tags: []) }
    try await tickets.update(ticket.id) { $0.state = .closed }
    try await tickets.upsert(ticket, expiresIn: .seconds(3600))
    try await tickets.delete(ticket.id)
    #expect(
      try await overview(node, Ticket(id: 7, owner: "ada", state: .open, opened: .now, tags: ["urgent"])).count == 1)
    let newest = tickets.where(\.owner == "ada").order(by: \.opened, .descending)
    let page = try await newest.page(20)
    if let cursor = page.next { print(try await newest.page(20, after: cursor).records) }
    let urgent = try await tickets.where(\.state == .open && .contains(\.tags, "urgent")).count()
    let latest = try await tickets.get(7)
    #expect(page.map(\.id) == [7] && urgent == 1 && latest?.id == 7)
    let byState = try await tickets.where(\.owner == "ada").count(by: \.state)
    let oldest = try await tickets.minimum(\.opened)
    #expect(byState == [.open: 1] && oldest == latest?.opened)
    let list = try await tickets.where(\.owner == "ada").page(20)
    let current = try await tickets.get(7)
    #expect(list.map(\.id) == [7] && current?.id == 7)
    let closed = try await tickets.where(\.owner == "ada").update { $0.state = .closed }
    try await tickets.where(\.state == .closed).delete()
    #expect(closed == 1)
    #expect(try await tickets.count() == 0)
    let (_, token) = try await ConsistencyToken.ofWrites { try await tickets.delete(7) }
    #expect(token != nil)
  }

  @Test func `references and transactions work as the articles describe`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace
    let (projects, issues, id, amount) = (store.records(Project.self), store.records(Issue.self), 1, 5)
    try await projects.insert(Project(id: id, name: "Tern"))
    try await issues.insert(Issue(id: 1, project: id, title: "Docs"))
    let rows = try await issues.page(20, including: .one(Project.self, by: \.project))
    let tree = try await projects.page(20, including: .many { Issue.where(\.project == $0.id) })
    for (issue, project) in rows { print(issue.title, project?.name as Any) }
    #expect(rows.map(\.related?.name) == ["Tern"] && tree.flatMap(\.related).map(\.title) == ["Docs"])
    try await store.transaction { db in
      guard let project = try db.get(Project.self, id: id) else { throw NotFound() }
      try db.delete(Issue.where(\.project == project.id))
      try db.increment("projects cleared")
    }
    #expect(try await issues.count() == 0)
    await #expect(throws: NotEnough.self) {
      try await store.transaction { db in
        guard try db.increment("balance:ada", by: -amount) >= 0 else { throw NotEnough() }
        try db.increment("balance:bob", by: amount)
      }
    }
    #expect(try !node.standalone().exists("balance:ada"))
  }

  @Test func `a member stars a project, and a login is taken`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace
    let (members, projects, stars) = (store.records(Member.self), store.records(Project.self), store.records(Star.self))
    try await members.insert(Member(id: 7, name: "Ada", login: "ada"))
    try await projects.insert(Project(id: 12, name: "Engine"))
    let isNew = try await stars.insertIfAbsent(Star(member: 7, project: 12))
    let starCount = try await stars.where(\.project == 12).count()
    try await stars.delete(PairID(7, 12))
    #expect(isNew && starCount == 1)
    #expect(try await stars.count() == 0)
    #expect(try await stars.key(of: PairID(7, 12)) == "star:7,12")

    let member = Member(id: 8, name: "Ada", login: "ADA")
    var problems: [String] = []
    do {
      try await members.insert(member)
    } catch let error as TernError where error.isDuplicate(of: \Member.login) {
      problems.append("This login is taken.")
    }
    #expect(problems.count == 1)
  }

  @Test func `folded text ignores case and accents`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace
    let members = store.records(Member.self)
    let names = ["zoe", "Émile", "STRASSE", "e\u{301}mile", "Straße", "Adam", "İzmir", "ΟΔΌΣ"]
    for name in names { try await members.insert { Member(id: $0, name: name, login: "Zoë\($0)") } }
    #expect(try await members.order(by: \.name.folded).all().map(\.id) == [6, 2, 4, 7, 3, 5, 1, 8])
    for (text, ids) in [("EMILE", [2, 4]), ("straße", [3, 5]), ("izmir", [7]), ("οδος", [8])] {
      let found = members.where(\.name.folded == text.folded)
      #expect(try await found.all().map(\.id) == ids)
      #expect(try await !found.explain().scans)
    }
    #expect("Łódź Øre".folded == "lodz ore" && "й".folded != "и")
    #expect(try await members.where(.hasPrefix(\.name.folded, "ÈM")).count() == 2)
    #expect(await failure { try await members.insert(Member(id: 99, name: "", login: "ZOE1")) }.hasPrefix("duplicate"))
  }

  @Test func `the calls of Getting started work`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace
    try await store.set("greeting", "Hello")
    let visits = try await store.increment("visits")
    let notes = store.records(Note.self)
    let note = try await notes.insert { id in Note(id: id, author: "ada", text: "Hello") }
    try await notes.update(note.id) { $0.text += ", world" }
    let page = try await notes.where(\.author == "ada").page(20)
    let greeting = try await plainKeys(in: store)
    let id = try await store.transaction { db in
      guard try db.count(of: Note.where(\.author == "ada")) < 100 else { throw TooMany() }
      try db.increment("notes written")
      return try db.insert(Note.self) { id in Note(id: id, author: "ada", text: "Again") }.id
    }
    #expect(page.map(\.text) == ["Hello, world"] && visits == 1 && greeting == "Hello")
    #expect(try await notes.get(id)?.text == "Again")
  }

  private func plainKeys(in store: TernKeyspace) async throws -> String? {
    try await store.set("greeting", "Hello", expiresIn: .seconds(3600))
    let visits = try await store.increment("visits")
    let greeting = try await store.get("greeting", as: String.self)
    #expect(visits == 2)
    return greeting
  }

  private actor Desk {
    var closed: Int = 0

    func close(_ tickets: TernRecords<Ticket>) async throws -> Int {
      try await tickets.insert { Ticket(id: $0, owner: "\(closed)", state: .open, opened: .now, tags: []) }
      try await tickets.update(1) { _ in closed += 1 }
      for try await all in tickets.where(.all).observe() { return all.count + closed }
      return 0
    }
  }

  @Test func `closures of a collection may use the state of an actor`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace
    #expect(try await Desk().close(store.records(Ticket.self)) == 2)
  }
}

@Test func `a repeated payment is applied once`() async throws {
  let node = try runningNode()
  defer { node.stop() }
  let store = node.keyspace
  let amount = 5
  for (request, balance) in [(1, -5), (2, -10), (1, -5)] {
    let left = try await store.transaction(once: "payment:\(request)") { db in
      try db.increment("balance:ada", by: -amount)
    }
    try await store.transaction(once: "note:\(request)") { db in
      try db.increment("notes")
      try db.set("last", request)
    }
    #expect(left == balance)
  }
  #expect(try node.standalone().get("notes") == 2)
}
