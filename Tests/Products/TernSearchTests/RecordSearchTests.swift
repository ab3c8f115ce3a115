import Foundation
import Tern
import TernSearch
import TestSupport
import Testing

struct Note: SearchableRecord {
  var id: Int, title: String
  var body: String? = nil
  @Default var labels: [String] = []
  var group: Int = 0, rank: Int = 0
  var place: [Float]? = nil
  static let indexes = [index(\.group)]
  static let searchFields = [
    text(\.title, weight: 5), text(\.body), text(\.labels, stems: false), vector(\.place, dimension: 2, metric: .l2),
  ]
}

private protocol Summarized: SearchableRecord { var summary: String { get } }

extension Summarized {
  static var summaryPath: KeyPath<Self, String> { \.summary }
}

private struct Report: Summarized {
  var id: Int, title: String, summary: String
  static let searchFields = [text(\.title), text(\.summary)]
}

@Suite struct RecordSearchTests {
  private let node: Node
  private let notes: TernRecords<Note>

  init() throws {
    node = try runningNode([])
    notes = node.keyspace.records(Note.self)
  }

  private func ids(_ selection: TernSearchSelection<Note>) async throws -> [Int] {
    try await selection.best(.max).map(\.record.id)
  }

  @Test func `a search field is found through a protocol, in every build`() async throws {
    defer { node.stop() }
    let reports = node.keyspace.records(Report.self)
    #expect(try await reports.search("tern", in: [Report.summaryPath]).best(5).isEmpty)
    try await node.keyspace.transaction { db in
      for id in 1...10 { try db.insert(Report(id: id, title: "gull", summary: "gull")) }
      try db.insert(Report(id: 11, title: "tern", summary: "gull"))
      try db.insert(Report(id: 12, title: "gull", summary: "tern"))
    }
    #expect(try await reports.search("tern", in: [Report.summaryPath]).best(5).map(\.record.id) == [12])
  }

  @Test func `words are found inside Chinese sentences, and İ is an i`() async throws {
    defer { node.stop() }
    try await node.keyspace.transaction { db in
      try db.insert(Note(id: 1, title: "今天天气很好。İzmir"))
      try db.insert(Note(id: 2, title: "气候天空"))
    }
    #expect(try await ids(notes.search("天气")) == [1])
    #expect(try await ids(notes.search("很好，今天 izmir", typos: 1)) == [1])
    #expect(try await ids(notes.search("天空", completesLastWord: true)) == [2])
  }

  @Test(Stemmers.needed) func `a type, or each record, can have another language`() async throws {
    struct Artikel: SearchableRecord {
      var id: Int, body: String
      static let searchFields = [language(.german), text(\.body)]
    }
    struct Post: SearchableRecord {
      var id: Int, language: SearchLanguage, body: String
      static let searchFields = [text(\.body), language(\.language)]
    }
    defer { node.stop() }
    let (articles, posts) = (node.keyspace.records(Artikel.self), node.keyspace.records(Post.self))
    try await node.keyspace.transaction { db in
      try db.insert(Artikel(id: 1, body: "Fahrräder für Kinder"))
      try db.insert(Post(id: 1, language: .french, body: "journaux"))
      try db.insert(Post(id: 2, language: .english, body: "journals"))
      try db.insert(Post(id: 3, language: .english, body: "journaux"))
    }
    #expect(try await articles.search("kind fahrrad", in: [\.body]).best(5).count == 1)
    #expect(try await posts.search("journal").best(5).map(\.record.id).sorted() == [1, 2])
    #expect(try await node.keyspace.get("post:1", as: String.self)?.contains(#""language":"french""#) == true)
  }

  @Test func `a search text is words, and never syntax`() async throws {
    defer { node.stop() }
    try await node.keyspace.transaction { db in
      try db.insert(Note(id: 1, title: "Birds", body: "Arctic terns\nmigrate\\far, “Über” theory"))
      try db.insert(Note(id: 2, title: "The tern", labels: ["running", "sea"]))
    }
    let cases: [(TernSearchSelection<Note>, [Int])] = [
      (notes.search("TERN"), [2, 1]), (notes.search("tern", in: [\.body]), [1]),
      (notes.search("the far migrating über"), [1]),
      (notes.search("-tern | (@sea:*"), [2]), (notes.search("*"), []), (notes.search("the"), []),
      (notes.search("run"), []),
      (notes.search("sea nothing"), []), (notes.search("sea nothing", matching: .anyWord), [2]),
      (notes.search("tern m"), []),
      (notes.search("tern m", completesLastWord: true), [1]), (notes.search("sea the", completesLastWord: true), [2]),
      (notes.search("the", completesLastWord: true), [1]), (notes.search("artic", typos: 1), [1]),
      (notes.search("tea", typos: 3), []),
    ]
    for (number, (selection, expected)) in cases.enumerated() {
      #expect(try await ids(selection) == expected, "case \(number)")
    }
    let second: SearchHits<Note> = try await notes.search("tern").best(5, skipping: 1)
    #expect(second.total == 2 && second.records.map(\.id) == [1] && second[0].score > 0 && second[0].distance == nil)
  }

  @Test func `conditions give the results of a scan, with and without an index, also during the build`() async throws {
    defer { node.stop() }
    let all: [Note] = (0..<1500).map {
      Note(
        id: $0, title: $0 % 300 == 0 ? "rare" : "common", group: $0 % 7, rank: $0 % 3,
        place: [Float($0 * 37 % 1500), 0])
    }
    let late: Node = try runningNode([])
    defer { late.stop() }
    try await late.keyspace.transaction { db in for note in all { try db.insert(note) } }
    let notes: TernRecords<Note> = late.keyspace.records(Note.self)
    let conditions: [(RecordCondition<Note>, (Note) -> Bool)] = [
      (.all, { _ in true }), (\.group == 6, { $0.group == 6 }), (\.rank == 1, { $0.rank == 1 }),
      (\.group == 9, { _ in false }),
      (\.group > 2 && \.rank == 0, { $0.group > 2 && $0.rank == 0 }),
      (\.group == 1 || \.id < 5, { $0.group == 1 || $0.id < 5 }),
    ]
    for (condition, holds) in conditions {
      let nearest: [Int] = all.filter(holds).sorted { $0.id * 37 % 1500 < $1.id * 37 % 1500 }.prefix(6).dropFirst().map(
        \.id)
      #expect(
        try await notes.nearest(\.place, to: [-1, 0]).where(condition).best(5, skipping: 1).map(\.record.id)
          == nearest)
      #expect(
        try await ids(notes.search("rare").where(condition)).sorted()
          == all.filter { holds($0) && $0.title == "rare" }.map(\.id))
      #expect(
        try await notes.search("common").where(condition).best(1).total
          == all.count { holds($0) && $0.title == "common" })
    }
    // Under the lock, a call of the node fails.
    let usesNode: RecordCondition<Note> = .satisfies { _ in
      if (try? late.standalone().dbsize()) != nil { return true }
      usleep(2000)
      return false
    }
    #expect(
      try await notes.search("common").where(usesNode).best(1).total == 1495, "a long search runs without the lock")
  }

  @Test func `accents and normal forms do not matter`() async throws {
    defer { node.stop() }
    try await node.keyspace.transaction { db in
      try db.insert(Note(id: 1, title: "Caf\u{E9} Vi\u{1EC7}t \u{3AC}\u{3BB}\u{3C6}\u{3B1} \u{43C}\u{43E}\u{439}"))
    }
    for text in ["cafe", "CAFE\u{301}", "viet", "\u{3B1}\u{3BB}\u{3C6}\u{3B1}", "\u{43C}\u{43E}\u{438}\u{306}"] {
      #expect(try await ids(notes.search(text)) == [1], "\(text)")
    }
    // In Cyrillic, the mark makes another letter.
    #expect(try await ids(notes.search("\u{43C}\u{43E}\u{438}")).isEmpty)
  }

  @Test func `a search that may miss a record throws, unless it is told to skip`() async throws {
    defer { node.stop() }
    try await node.keyspace.transaction { db in
      try db.insert(Note(id: 1, title: "tern"))
      try db.set("note:2", #"{"id":2,"name":"tern","tern:version":2}"#)
    }
    #expect(
      await awaitedFailure { try await ids(notes.search("tern")) }.hasPrefix(
        "newerVersion: a query of 'note' may lack 'note:2'"))
    #expect(try await ids(notes.search("tern").skippingUnreadable().where(\.group == 0)) == [1])
  }

  @Test func `a closure sees its own changes, and a snapshot none`() async throws {
    defer { node.stop() }
    try await node.keyspace.transaction { try $0.insert(Note(id: 1, title: "old")) }
    let snapshot: Snapshot = try await node.keyspace.snapshot()
    await #expect(throws: CancellationError.self) {
      try await node.keyspace.transaction { db in
        try db.update(Note.self, id: 1) { $0.title = "undone" }
        if try db.best(1, of: Note.search("undone")).count == 1 { throw CancellationError() }
      }
    }
    #expect(try await ids(notes.search("old")) == [1])
    #expect(try await ids(notes.search("undone")) == [])
    try await node.keyspace.set("note:1", #"{"id":1,"title":"new","group":0,"rank":0,"place":[1,2,3]}"#)
    try await node.keyspace.set("note:2", "new")
    #expect(try await ids(notes.search("new")) == [1])
    #expect(try await ids(notes.nearest(\.place, to: [0, 0])) == [])
    #expect(try snapshot.read { try $0.best(1, of: Note.search("old")).count } == 1)
  }

  @Test func `a graph finds the nearest records that have not expired`() async throws {
    defer { node.stop() }
    struct Point: SearchableRecord {
      var id: Int, v: [Float]
      static let indexes: [RecordIndex<Point>] = []
      static let searchFields = [vector(\.v, dimension: 2, metric: .l2, algorithm: .hnsw(m: 4, efConstruction: 20))]
    }
    let points: TernRecords<Point> = node.keyspace.records(Point.self)
    #expect(try await points.nearest(\.v, to: [0, 0]).best(.max, skipping: .max).isEmpty)
    try await node.keyspace.transaction { db in
      for id in 0..<100 {
        try db.insert(Point(id: id, v: id == 50 ? [] : [Float(id), 0]), expiresIn: id == 51 ? .milliseconds(1) : nil)
      }
    }
    while try await node.keyspace.exists("point:51") { usleep(500) }
    let hits: SearchHits<Point> = try await points.nearest(\.v, to: [50.25, 0], efRuntime: .max).best(2)
    #expect(hits.map(\.record.id) == [49, 52] && hits.map(\.distance) == [1.5625, 3.0625] && hits.total == nil)
  }

  @Test func `bad vectors, queries and declarations are refused`() async throws {
    defer { node.stop() }
    struct Bad: SearchableRecord {
      var id: Int, v: [Float]
      static let indexes: [RecordIndex<Bad>] = []
      static let searchFields = [vector(\.v, dimension: 0, algorithm: .hnsw())]
    }
    let cases: [(String, String)] = [
      (
        await awaitedFailure {
          try await node.keyspace.transaction { try $0.upsert(Note(id: 1, title: "", place: [1])) }
        },
        "notEncodable: the record for 'note:1' has 1 numbers"
      ),
      (
        await awaitedFailure {
          try await node.keyspace.transaction { try $0.upsert(Note(id: 1, title: "", place: [1, .nan])) }
        },
        "notEncodable: the record for 'note:1' has NaN"
      ),
      (
        await awaitedFailure { try await notes.nearest(\.place, to: []).best(1) },
        "invalidQuery: a search of 'note' has 0 numbers instead of 2"
      ),
      (await awaitedFailure { try await notes.search("a", in: [\.rank]).best(1) }, "invalidQuery"),
      (await awaitedFailure { try await notes.search("a").best(0) }, "invalidQuery"),
      (await awaitedFailure { try await notes.search(String(repeating: "x", count: 5000)).best(1) }, "invalidQuery"),
      (
        await awaitedFailure { try await node.keyspace.records(Bad.self).nearest(\.v, to: []).best(1) },
        "configuration: Bad has the dimension 0"
      ),
      (
        await awaitedFailure {
          try await node.keyspace.read { try $0.best(1, of: DocumentationSnippets.Article.search("a")) }
        }, "noIndex"
      ),
    ]
    for (error, start) in cases { #expect(error.hasPrefix(start)) }
  }
}
