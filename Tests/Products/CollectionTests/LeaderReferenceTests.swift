import Tern
import TernTesting
import Testing

private struct Shelf: Record { var id: String }

private struct Book: Record {
  var id: Int, shelf: String
  static let indexes = [reference(\.shelf, to: Shelf.self, onDelete: .cascade)]
}

/// `Book` before it had its reference.
private struct LooseBook: Record {
  static let collectionName = "book"
  var id: Int, shelf: String
  var title: String?
}

private struct Loan: Record {
  var id: Int, book: Int
  static let indexes = [reference(\.book, to: Book.self)]
}

private struct Visitor: Record, Equatable {
  var id: Int, reads: Int?, likes: Int?
  static let indexes = [
    reference(\.reads, to: Book.self, onDelete: .setNull), reference(\.likes, to: Book.self, onDelete: .setNull),
  ]
}

@Suite struct LeaderReferenceTests {
  @Test(arguments: [false, true])
  func `the leader's references hold for an instance that lacks them`(sendsPlainDelete: Bool) async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let leader = try #require(cluster.instances.first { $0.isLeader })
    let other = try #require(cluster.instances.first { !$0.isLeader })
    let (books, loans, visitors) = (
      leader.keyspace.records(Book.self).with(consistency: .local), leader.keyspace.records(Loan.self),
      leader.keyspace.records(Visitor.self).with(consistency: .local)
    )
    let (shelves, loose) = (other.keyspace.records(Shelf.self), other.keyspace.records(LooseBook.self))
    // A process that has never met the referring type sends a DEL.
    func deleteShelf() async throws {
      if sendsPlainDelete {
        _ = try await other.keyspace.run(.command("DEL", "shelf:a"))
      } else {
        try await shelves.delete("a")
      }
    }
    #expect(
      await failure { try await loose.insert(LooseBook(id: 1, shelf: "a")) }.hasPrefix(
        "reference: REFERENCE 'book:1' refers to"))
    try await other.keyspace.transaction { db in
      for id in ["a", "b"] { try db.insert(Shelf(id: id)) }
      for id in 1...3 { try db.insert(LooseBook(id: id, shelf: id < 3 ? "a" : "b")) }
    }
    #expect(
      await failure { try await loose.where(.all).update { if $0.id == 3 { $0.shelf = "c" } } }.hasPrefix("reference"))
    try await loans.insert(Loan(id: 1, book: 2))
    try await visitors.insert(Visitor(id: 1, reads: 1, likes: 3))
    #expect(
      await failure { try await deleteShelf() }
        == "reference: REFERENCE 'book:2' cannot be removed, because 'loan:1' refers to it")
    #expect(try await shelves.count() == 2)
    #expect(try await books.count() == 3)
    #expect(try await visitors.get(1)?.reads == 1)
    try await loans.delete(1)
    try await deleteShelf()
    #expect(try await loose.with(consistency: .local).all().map(\.id) == [3])
    #expect(try await visitors.all() == [Visitor(id: 1, reads: nil, likes: 3)])
    #expect(await failure { try await shelves.expire("b", in: .milliseconds(1)) }.hasPrefix("reference"))
    // An old violation does not block other updates.
    try cluster.writeUncommitted { db in _ = db.forcing { db.delete("shelf:b") } }
    cluster.run(for: .seconds(1))
    #expect(try await loose.update(3) { $0.title = "kept" }?.title == "kept")
  }

  @Test func `setNull clears each reference, and keeps the lifetime and unknown fields`() async throws {
    let cluster = SimulatedCluster(seed: 2, instances: 3)
    for instance in cluster.instances {
      _ = (instance.keyspace.records(Book.self), instance.keyspace.records(Visitor.self))
    }
    for instance in cluster.instances {
      try await instance.keyspace.transaction { db in
        try db.insert(Shelf(id: "a"))
        for id in 1...2 { try db.insert(Book(id: id, shelf: "a")) }
        try db.set("visitor:1", #"{"id":1,"likes":2,"name":"Ada","reads":1}"#, expiresIn: .seconds(1000))
      }
      try await instance.keyspace.records(Shelf.self).delete("a")
      #expect(try cluster.readAndWait { try $0.get("visitor:1", as: String.self) } == #"{"id":1,"name":"Ada"}"#)
      #expect(try cluster.readAndWait { $0.lifetime(of: "visitor:1") } != .unlimited)
    }
  }

  @Test func `setNull changes nothing if a record cannot take nil, and needs an optional var`() async throws {
    struct Sign: Record {
      var id: Int, shelf: String?
      var place: String { shelf.map { "\($0) \(id)" } ?? "store" }
      static let indexes = [reference(\.shelf, to: Shelf.self, onDelete: .setNull), unique(\.place)]
    }
    struct Label: Record {
      let id: Int, shelf: String?
      static let indexes = [reference(\.shelf, to: Shelf.self, onDelete: .setNull)]
    }
    let node = try runningNode()
    defer { node.stop() }
    let (shelves, signs) = (node.keyspace.records(Shelf.self), node.keyspace.records(Sign.self))
    try await shelves.insert(Shelf(id: "a"))
    for id in 1...2 { try await signs.insert(Sign(id: id, shelf: "a")) }
    try await node.keyspace.transaction { _ = try? $0.delete(Shelf.self, id: "a") }
    #expect(try await signs.all().map(\.shelf) == ["a", "a"])
    #expect(try await shelves.count() == 1)
    #expect(
      await failure { _ = try await node.keyspace.records(Label.self).count() }.hasSuffix(
        "for its shelf, which is not an optional `var`"))
  }
}
