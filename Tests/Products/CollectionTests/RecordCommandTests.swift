import Foundation
import TernEngine
import TernWire
import TestSupport
import Testing

@testable import Tern

private struct Depot: Record {
  var id: String
}

private struct Parcel: Record {
  enum Size: Int, Codable, Indexable, CaseIterable, Comparable {
    case small = 9
    case large = 1
    static func < (a: Size, b: Size) -> Bool { a.rawValue > b.rawValue }
  }

  var id: Int
  var email: String = "ada@example.com"
  var size: Size? = .small
  var code: UUID?
  var price: Foundation.Decimal = 1
  var weight: Float = 1
  var limit: UInt64 = 0
  var isPaid: Bool = false
  var depot: String?
  @Default var priority: Int = 3
  @Default var attempts: Int = 3
  var isHeavy: Bool { weight > 1 }

  static let indexes: [RecordIndex<Self>] = [
    index(\.email.folded), index(\.size), unique(\.code), index(\.price, \.weight), index(\.limit), index(\.isPaid),
    reference(\.depot, to: Depot.self), index(\.attempts), index(\.priority), index(\.isHeavy),
  ]
}

/// A node with three collections, and a client of it.
private final class Inspector {
  let node: Node
  let client: TestClient

  /// - Parameter stored: keys from before the collections were declared
  init(stored: [String: String] = [:]) async throws {
    node = try runningNode(Node.Configuration(port: 0))
    client = try TestClient(port: try #require(node.port))
    for (key, value) in stored { try client.command("SET", key, value) }
    _ = try await node.keyspace.records(Ticket.self).skippingUnreadable().count()
    _ = try await node.keyspace.records(Parcel.self).skippingUnreadable().count()
    _ = try await node.keyspace.records(Depot.self).count()
  }

  deinit { node.stop() }

  @discardableResult
  func ask(_ line: String) throws -> RESPValue { try client.command(try #require(QuotedArguments.split(line.utf8))) }

  /// The ids that RECORDS FIND returns, or its error.
  func find(_ query: String) throws -> String {
    let reply: RESPValue = try ask("RECORDS FIND " + query)
    return reply.isError ? reply.text ?? "" : reply.ids.joined(separator: " ")
  }
}

extension RESPValue {
  fileprivate var ids: [String] {
    let keys: [String] = (self["records"]?.elements ?? []).enumerated().compactMap { $0 % 2 == 0 ? $1.text : nil }
    return keys.map { String($0.drop { $0 != ":" }.dropFirst()) }
  }

  fileprivate var line: String {
    elements?.map(\.line).joined(separator: " ") ?? text ?? integerValue.map { "\($0)" } ?? "nil"
  }
}

@Suite(.timeLimit(.minutes(5))) struct RecordCommandTests {
  @Test func `conditions take text, cases, dates and nil as people write them`() async throws {
    let inspector = try await Inspector()
    let march = Date(timeIntervalSince1970: 1_740_787_200)
    try inspector.node.standalone().write { db in
      try db.insert(Ticket(id: 1, owner: "ada", opened: march - 0.5, tags: ["a", "b"]))
      try db.insert(Ticket(id: 2, owner: "ada", state: .closed, opened: march, tags: ["b"], assignee: "nil"))
      try db.insert(Ticket(id: 3, owner: "nil", opened: march + 45000, assignee: "bob"))
      try db.insert(Ticket(id: 4, owner: "Zoë B", state: .pending, opened: march + 86400))
    }
    let expected: KeyValuePairs<String, String> = [
      "": "1 2 3 4", "owner = ada": "1 2", "owner=ada state!=open": "2", "where owner eq ada and state == open": "1",
      "owner = nil": "3",
      "owner = 'Zoe\u{308} B'": "4", "owner PREFIX ad": "1 2", "owner = ad": "", "owner = LIMIT": "",
      "id > 1 id<=3": "2 3",
      "assignee = nil": "1 4", "assignee != null": "2 3", "assignee = '\"nil\"'": "2", "assignee < c": "3",
      "assignee prefix ''": "2 3",
      "tags = b": "1 2", "tags = b tags = a": "1", "tags != a": "2 3 4", "opened = 2025-03-01": "2 3",
      "opened != 2025-03-01": "1 4",
      "opened <= 2025-03-01": "1 2 3", "opened GT 2025-03-01": "4", "owner = ada opened < 2025-03-01": "1",
      "opened = '2025-03-01 12:30'": "3", "opened >= 2025-03-01T13:30+01:00": "3 4",
      "opened = 2025-02-28T23:59:59.5Z": "1",
    ]
    for (query, ids) in expected {
      #expect(try inspector.find("ticket \(query) SORTBY id") == ids, "\(query)")
      #expect(
        try inspector.ask("RECORDS COUNT ticket \(query)").line == "\(ids.split(separator: " ").count)", "\(query)")
    }
    #expect(try inspector.find("ticket SORTBY state DESC SORTBY opened") == "4 1 3 2")
  }

  @Test(.enabled(if: Build.namesGetters))
  func `numbers, UUIDs, and folded, wrapped and computed fields can be named`() async throws {
    let inspector = try await Inspector()
    let names: [String] = try inspector.ask("RECORDS FIELDS parcel").elements?.compactMap { $0["name"]?.text } ?? []
    try #require(
      names.joined(separator: " ")
        == "id email.folded size code price weight limit isPaid depot attempts priority isHeavy")
    let code = UUID()
    try inspector.node.standalone().write { db in
      try db.insert(Depot(id: "köln"))
      try db.insert(Parcel(id: 1, limit: .max - 1, attempts: 5))
      try db.insert(
        Parcel(
          id: 2, email: "Émile@x", size: .large, code: code, price: 19.5, weight: 1.1, limit: .max, isPaid: true,
          depot: "köln", priority: 5
        ))
    }
    let queries: [String] = [
      "email = EMILE@X", "email.folded prefix ÉM", "size = large", "size = 1", "size > small",
      "code = \(code.uuidString.lowercased())",
      "price = 19.50", "weight = 1.1", "limit = 18446744073709551615 limit 5", "isPaid = true", "attempts = 3",
      "priority = 5",
      "isHeavy = true",
    ]
    for query in queries { #expect(try inspector.find("parcel " + query) == "2", "\(query)") }
    #expect(try inspector.find("depot id = köln") == "köln")
    #expect(try inspector.ask("RECORDS FIND parcel id=2 WITHREFERENCES")["references"]?.line == "depot depot:köln")
  }

  @Test func `a mistake is named, with what would be right`() async throws {
    let inspector = try await Inspector()
    let expected: KeyValuePairs<String, String> = [
      "tickets": "it has depot, parcel, ticket", "ticket cost = 1": "(id, owner, opened, state, tags, assignee)",
      "ticket owner ada": "an operator and a value", "ticket owner =": "an operator and a value",
      "ticket id=>1": "an operator",
      "ticket state = done": "one of open, pending, closed", "ticket id = nil": "an integer",
      "ticket opened > 2025-02-31": "a date",
      "ticket opened > 1740787200": "a date", "ticket assignee > nil": "only by = and !=",
      "ticket id prefix 1": "needs text",
      "ticket SORTBY tags": "several values", "ticket SORTBY": "needs a field", "ticket LIMIT 0": "1 to 1000",
      "ticket AFTER x": "cursor",
      "ticket AFTER 00": "cursor", "ticket id=1 or id=2": "each side", "ticket owner = \"\\xff\"": "UTF-8",
      "ticket ''": "neither",
      "parcel weight = nan": "a number", "parcel price = 1x": "a number", "parcel limit = -1": "from 0 to",
      "parcel code = 7": "a UUID, or nil",
    ]
    for (query, hint) in expected {
      let error: String = try inspector.find(query)
      #expect(error.hasPrefix("ERR ") && error.contains(hint), "\(query): \(error)")
    }
    try inspector.ask("SELECT 1")
    #expect(try inspector.find("ticket") == "ERR collections are in database 0")
  }

  @Test func `pages continue by the cursors of Swift, and end early if records are long`() async throws {
    let inspector = try await Inspector()
    try inspector.node.fill(tickets: 50)
    let query: String = "ticket owner = bob SORTBY opened DESC LIMIT 3"
    let first: RESPValue = try inspector.ask("RECORDS FIND " + query)
    let selection: TernSelection<Ticket> = inspector.node.keyspace.records(Ticket.self).where(\.owner == "bob").order(
      by: \.opened, .descending)
    let cursor: String = try #require(try await selection.page(3).next).description
    #expect(first.ids == ["50", "40", "30"] && first["next"]?.text == cursor)
    try inspector.ask("DEL ticket:30 ticket:40")
    let last: RESPValue = try inspector.ask("RECORDS FIND \(query) AFTER \(cursor)")
    #expect(last.ids == ["20", "10"] && last["next"] == .null)
    #expect(try inspector.find("ticket AFTER \(cursor)").hasPrefix("ERR the cursor"))

    let padding = String(repeating: "x", count: 600_000)
    for id in ["a", "b", "c"] {
      try inspector.client.command("SET", "depot:" + id, #"{"id":"\#(id)","notes":"\#(padding)"}"#)
    }
    let long: RESPValue = try inspector.ask("RECORDS FIND depot")
    #expect(long.ids == ["a", "b"])
    #expect(try inspector.find("depot AFTER \(long["next"]?.line ?? "")") == "c")
  }

  @Test func `unreadable records fail a query, and are listed with the other problems`() async throws {
    let code = UUID()
    let json: [String] = try [Parcel(id: 1, code: code), Parcel(id: 2, code: code, depot: "gone")].map {
      String(decoding: try RecordJSON.encode($0), as: UTF8.self)
    }
    let inspector = try await Inspector(stored: ["parcel:1": json[0], "parcel:2": json[1], "parcel:9": #"{"id":9}"#])
    for command in ["FIND", "COUNT"] {
      let error: String = try inspector.ask("RECORDS \(command) parcel").line
      #expect(error.hasPrefix("NOTCONVERTIBLE") && error.contains("parcel:9") && error.contains("SKIPUNREADABLE"))
    }
    let page: RESPValue = try inspector.ask("RECORDS FIND parcel SKIPUNREADABLE")
    #expect(page.ids == ["1", "2"] && page["unreadable"] == .integer(1))
    let list: String = try inspector.ask("RECORDS LIST").line
    #expect(
      list.contains("name parcel records 2 unreadable 1 version 1") && list.contains("unique (code) (price, weight)"))
    let problems: [RESPValue] = try #require(try inspector.ask("RECORDS PROBLEMS parcel").elements)
    #expect(problems.map { $0["key"]?.text } == ["parcel:9", "parcel:1", "parcel:2", "parcel:2"])
    #expect(problems.map { $0["code"]?.text } == ["notConvertible", "duplicate", "duplicate", "reference"])
  }

  @Test func `a user needs the right to read all keys of a collection`() async throws {
    let inspector = try await Inspector()
    try inspector.ask("ACL SETUSER eve on >secret +@read %R~parcel:* ~ticket:1* %W~depot:*")
    try inspector.ask("AUTH eve secret")
    #expect(try inspector.ask("RECORDS LIST").elements?.map { $0["name"]?.text } == ["parcel"])
    #expect(try inspector.ask("RECORDS COUNT parcel") == .integer(0))
    for command in ["FIND", "COUNT", "FIELDS", "PROBLEMS"] {
      for name in ["ticket", "depot", "none"] {
        #expect(try inspector.ask("RECORDS \(command) \(name)").line.hasPrefix("NOPERM"))
      }
    }
    #expect(try inspector.ask("RECORDS PROBLEMS parcel").line.hasSuffix("'depot:*'"))
  }

  @Test func `a transaction sees its own writes, but may not scan under the lock`() async throws {
    let inspector = try await Inspector()
    try inspector.node.fill(tickets: 800)
    let scan: String = "RECORDS FIND ticket opened > 2000-01-01 LIMIT 1000"
    for line in ["MULTI", "DEL ticket:800", "RECORDS COUNT ticket id > 790", scan, "RECORDS PROBLEMS ticket"] {
      try inspector.ask(line)
    }
    let replies: [RESPValue] = try #require(try inspector.ask("EXEC").elements)
    #expect(
      replies.map { $0.line.contains("outside of MULTI") ? "refused" : $0.line } == ["1", "9", "refused", "refused"])
    #expect(try inspector.ask(scan).line.contains("ticket:799"))
  }
}
