import Foundation
import Tern
import Testing

private enum Level: String, Codable, Indexable, CaseIterable, Comparable {
  case low, high

  static func < (a: Self, b: Self) -> Bool { a == .low && b == .high }
}

private struct Jotting: Record {
  var id: Int, name: String, level: Level?, day: Date
  @Default var likes = 1
  var key: String { name.lowercased() }
  static let collectionName = "note"
  static let indexes = [
    index(\.name), index(\.level), index(\.day), index(\.likes), index(\.key), index(\.name.folded),
  ]
}

@Suite struct OlderCursorTests {
  /// Commit 929bcfcd wrote records of this form, and returned these cursors after pages of two.
  @Test func `cursors of format 4 continue over its records`() async throws {
    let node = try runningNode()
    defer { node.stop() }
    let notes = node.keyspace.records(Jotting.self)
    for id in 1...5 {
      let level = id > 3 ? "high" : "low"
      try node.standalone().set(
        "note:\(id)",
        #"{"day":"1970-01-01T00:00:0\#(id)Z","id":\#(id),"level":"\#(level)","likes":\#(id),"name":"N\#(id)"}"#)
    }
    func rest(_ query: TernSelection<Jotting>, _ cursor: String) async throws -> [Int] {
      try await query.page(9, after: RecordCursor(cursor)).map(\.id)
    }
    #expect(try await rest(notes.where(.all), "055d8102") == [3, 4, 5])
    #expect(try await rest(notes.where(\.name > "A"), "107f4e32008102") == [3, 4, 5])
    #expect(try await rest(notes.order(by: \.level), "c86b01806c6f77008102") == [3, 4, 5])
    #expect(try await rest(notes.order(by: \.day, .descending), "0709c1cd27e43e0000007efb") == [3, 2, 1])
    #expect(try await rest(notes.order(by: \.likes), "f5a581028102") == [3, 4, 5])
    #expect(try await rest(notes.order(by: \.key), "f5a56e32008102") == [3, 4, 5])
    #expect(try await rest(notes.order(by: \.name.folded), "eb4e6e32008102") == [3, 4, 5])
  }
}
