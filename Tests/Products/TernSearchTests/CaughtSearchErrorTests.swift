import Tern
import TernSearch
import Testing

/// Closures that catch the error of a search whose index is being built.
@Suite(.timeLimit(.minutes(5))) struct CaughtSearchErrorTests {
  /// Makes the node build its indexes again, unless the transaction is undone.
  private static func dropIndexes(in db: borrowing Writer) throws {
    for _ in 0..<2 { _ = try db.command("SWAPDB", "0", "1") }
  }

  @Test func `a transaction that searches records runs again`() async throws {
    let node = try runningNode([])
    defer { node.stop() }
    let store = node.keyspace
    let notes = store.records(Note.self)
    try await notes.insertInBatches((0..<1500).map { Note(id: $0, title: "bike") })
    try #require(try await notes.search("bike").best(1).total == 1500)
    var totals: [Int?] = []
    try await store.transaction { db in
      if totals.isEmpty { try Self.dropIndexes(in: db) }
      totals.append(try? db.best(1, of: Note.search("bike")).total)
    }
    #expect(totals == [nil, 1500])
  }

  @Test func `a transaction that sends a search command runs again`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let store = node.keyspace.with(timeLimit: .seconds(200))
    try await store.transaction { db in
      for number in 0..<10_000 { try db.hset("h:\(number)", field: "title", value: "bike w\(number)") }
    }
    try await store.ftCreate(indexName: "i", schema: [.text("title")])
    try #require(try await store.ftSearch(index: "i", query: "bike", timeout: .seconds(200)).total == 10_000)
    var totals: [Int?] = []
    try await store.transaction { db in
      if totals.isEmpty { try Self.dropIndexes(in: db) }
      // A query builds its index until its timeout.
      let timeout: Duration = totals.isEmpty ? .milliseconds(1) : .seconds(200)
      totals.append(try? db.ftSearch(index: "i", query: "bike", timeout: timeout).total)
    }
    #expect(totals == [nil, 10_000])
  }
}
