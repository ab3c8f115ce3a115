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

  struct CloseAll: CustomCommand {
    var owner: String

    func run(_ db: borrowing Writer) throws -> Int {
      let open = try db.all(Ticket.where(\.owner == owner && \.state == .open))
      for ticket in open { try db.update(Ticket.self, id: ticket.id) { $0.state = .closed } }
      return try db.increment("tickets closed", by: open.count)
    }
  }

  struct Note: Record {
    var id: Int, author: String, text: String
    static let indexes = [index(\.author)]
  }

  struct Post: CustomCommand {
    var author: String, text: String

    func run(_ db: borrowing Writer) throws -> Int {
      try db.increment("posts:\(author)")
      return try db.insert(Note.self) { id in Note(id: id, author: author, text: text) }.id
    }
  }

  private func overview(_ node: Node, _ ticket: Ticket) async throws -> RecordPage<Ticket> {
    let tickets = node.collection(Ticket.self)
    try await tickets.insert(ticket)
    let page = try tickets.where(\.owner == "ada").order(by: \.opened, .descending).page(20)
    return page
  }

  private func watch(_ tickets: RecordCollection<Ticket>, render: ([Ticket]) -> Void) async throws {
    for try await open in tickets.where(\.state == .open).observe() { render(open.records) }
    for try await open in tickets.where(\.state == .open).observe() {
      print(open.count, "open;", open.inserted.count, "new,", open.removed.count, "gone")
    }
  }

  @Test func `the article on collections works`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let tickets = node.collection(Ticket.self)
    let ticket = try await tickets.insert { id in Ticket(id: id, owner: "ada", state: .open, opened: .now, tags: []) }
    try await tickets.update(ticket.id) { $0.state = .closed }
    try await tickets.upsert(ticket, expiresIn: .seconds(3600))
    try await tickets.delete(ticket.id)
    #expect(try await overview(node, Ticket(id: 7, owner: "ada", state: .open, opened: .now, tags: ["urgent"])).count == 1)
    let newest = tickets.where(\.owner == "ada").order(by: \.opened, .descending)
    let page = try newest.page(20)
    if let cursor = page.next { print(try newest.page(20, after: cursor).records) }
    let urgent = try tickets.where(\.state == .open && .contains(\.tags, "urgent")).count()
    let latest = try await tickets.get(7, .leader)
    #expect(page.map(\.id) == [7] && urgent == 1 && latest?.id == 7)
    node.register(CloseAll.self)
    #expect(try await node.leader.run(CloseAll(owner: "ada")) == 1)
  }

  @Test func `the calls of Getting started work`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    let notes = node.collection(Note.self)
    let note = try await notes.insert { id in Note(id: id, author: "ada", text: "Hello") }
    try await notes.update(note.id) { $0.text += ", world" }
    let page = try notes.where(\.author == "ada").page(20)
    try await node.leader.set("greeting", "Hello", expiresIn: .seconds(3600))
    let visits = try await node.leader.increment("visits")
    let greeting = try await node.leader.get("greeting", as: String.self)
    node.register(Post.self)
    let id = try await node.leader.run(Post(author: "ada", text: "Again"))
    let posts = try await node.read(.leader) { db in
      (try db.get("posts:ada", as: Int.self), try db.get(Note.self, id: id))
    }
    #expect(page.map(\.text) == ["Hello, world"] && visits == 1 && greeting == "Hello" && posts.0 == 1 && posts.1?.text == "Again")
  }

  private actor Desk {
    var closed: Int = 0

    func close(_ tickets: RecordCollection<Ticket>) async throws -> Int {
      try await tickets.insert { Ticket(id: $0, owner: "\(closed)", state: .open, opened: .now, tags: []) }
      try await tickets.update(1) { _ in closed += 1 }
      for try await all in tickets.where(.all).observe() { return all.count + closed }
      return 0
    }
  }

  @Test func `closures of a collection may use the state of an actor`() async throws {
    let node: Node = try runningNode()
    defer { node.stop() }
    #expect(try await Desk().close(node.collection(Ticket.self)) == 2)
  }
}
