import Foundation
import Tern
import TernWire
import TestSupport
import Testing
import VirtualClock

private struct Cook: Record {
  static let indexes = [unique(\.mail), reference(\.mentor, to: Cook.self, onDelete: .setNull)]
  var id: Int, mail: String
  var mentor: Int?
}

private struct Dish: Record {
  enum Course: String, Codable { case soup, cake }
  enum CodingKeys: String, CodingKey {
    case cook, course, id, served, stars, tags
    case title = "dish_title"
  }
  static let indexes = [reference(\.cook, to: Cook.self, onDelete: .cascade)]
  var id: Int, title: String, cook: Int
  var course: Course?, served: Date?
  @Default var stars: Int = 3
  @Default var tags: [String] = []
}

private struct Bill: Record {
  static let indexes = [reference(\.dish, to: Dish.self)]
  var id: UUID, dish: Int
}

private struct Tip: Record { var id: Int, amount: Int }

extension Tip: Versioned {
  struct InEuros: Codable { var id: Int, amount: Int }
  static let version = 2
  init(migrating old: InEuros) { self.init(id: old.id, amount: old.amount * 100) }
}

extension RESPValue {
  fileprivate var flat: String {
    elements?.map(\.flat).joined(separator: " ") ?? text ?? integerValue.map { "\($0)" } ?? "nil"
  }
}

/// A client of a node with these collections.
private struct Kitchen {
  let client: TestClient

  init(_ node: Node) throws {
    _ = (
      node.keyspace.records(Cook.self), node.keyspace.records(Dish.self), node.keyspace.records(Bill.self),
      node.keyspace.records(Tip.self)
    )
    client = try TestClient(port: try #require(node.port))
  }

  /// Words are separated by spaces, and an apostrophe stands for a quotation mark.
  @discardableResult
  func say(_ line: String) throws -> String {
    try client.command(line.replacing("'", with: "\"").split(separator: " ").map { Array($0.utf8) }).flat
  }

  /// Each command with the beginning of its reply.
  func expect(_ steps: KeyValuePairs<String, String>, sourceLocation: SourceLocation = #_sourceLocation) throws {
    for (line, start) in steps {
      let reply = try say(line)
      #expect(reply.hasPrefix(start), "\(line)", sourceLocation: sourceLocation)
    }
  }

  func fill() throws {
    try expect([
      "FLUSHALL": "OK", "RECORDS INSERT cook {'mail':'a'} {'mail':'b','mentor':1}": "cook:1 cook:2",
      "RECORDS INSERT dish {'id':7,'dish_title':'x','cook':1} {'dish_title':'y','cook':1}": "dish:7 dish:8",
    ])
  }
}

@Suite(.timeLimit(.minutes(3))) struct RecordEditingTests {
  @Test func `RECORDS writes and deletes by the declared rules, on the leader and through a follower`() async throws {
    let trio = try await VirtualTrio(forwardsWrites: true)
    let leader = try await trio.leader()
    let kitchens = try trio.all.map(Kitchen.init)
    for kitchen in [kitchens[leader], kitchens[(leader + 1) % 3]] {
      try kitchen.fill()
      let bill = try kitchen.say("RECORDS INSERT bill {'dish':8}")
      try kitchen.expect([
        "RECORDS INSERT cook {'mail':'c'} {'mail':'a'}": "DUPLICATE", "RECORDS COUNT cook": "2",
        "RECORDS INSERT cook {'id':1,'mail':'c'}": "DUPLICATE", "RECORDS UPSERT cook {'id':1,'mail':'c'}": "cook:1",
        "RECORDS UPDATE cook 1 {'id':1,'mail':'b'}": "DUPLICATE",
        "RECORDS UPDATE cook 1 {'id':1,'mail':'c','mentor':9}": "REFERENCE",
        "RECORDS UPDATE cook 9 {'id':9,'mail':'d'}": "0", "RECORDS UPDATE cook 1 {'id':1,'mail':'d'} IFEQ {}": "0",
        "RECORDS UPDATE cook 1 {'id':1,'mail':'d'} IFEQ {'id':1,'mail':'c'}": "1",
        "RECORDS PREVIEW cook 1": "rule restrict collection bill count 1 keys \(bill) rule cascade",
        "RECORDS DELETE cook 1": "REFERENCE",
        "RECORDS DELETE bill \(bill.dropFirst(5))": "1",
        "RECORDS PREVIEW cook 1":
          "rule cascade collection dish count 2 keys dish:7 dish:8 rule setNull collection cook count 1",
        "RECORDS DELETE cook 1 IFEQ {}": "0", "RECORDS DELETE cook one": "ERR 'one' is not an id",
        "MULTI": "OK", "RECORDS DELETE cook 1": "QUEUED", "RECORDS INSERT cook {'mail':'b'}": "QUEUED",
        "EXEC": "3 DUPLICATE",
        "RECORDS PREVIEW cook 1": "nil",
      ])
      for other in kitchens { try other.expect(["MGET cook:1 dish:7 cook:2": #"nil nil {"id":2,"mail":"b"}"#]) }
    }
    await trio.stopAll()
  }

  @Test func `slips are refused, unknown fields and lifetimes stay, and unreadable records can be repaired`() throws {
    let node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    let kitchen = try Kitchen(node)
    try kitchen.expect([
      "RECORDS INSERT cook {'mail':'a','mentr':1}": "NOTCONVERTIBLE Cook has no field 'mentr'",
      "RECORDS INSERT cook {}": "NOTCONVERTIBLE the record cannot be read as Cook: mail",
      "RECORDS INSERT cook {": "NOTCONVERTIBLE",
      "RECORDS INSERT tip {'amount':5}": "NOTCONVERTIBLE Tip has versions",
      "RECORDS INSERT tip {'amount':5,'tern:version':2}": "tip:1",
      "SET tip:2 {'id':2,'amount':1}": "OK", "RECORDS UPDATE tip 2 {'id':2,'amount':2}": "1",
      "GET tip:2": #"{"amount":200"#,
      "SET cook:1 {'id':1,'mail':'a','age':7} EX 1000": "OK",
      "RECORDS UPDATE cook 1 {'id':1,'mail':'b','age':8}": "NOTCONVERTIBLE",
      "RECORDS UPDATE cook 1 {'id':1,'mail':'b','age':7}": "1", "GET cook:1": #"{"age":7,"id":1,"mail":"b"}"#,
      "PERSIST cook:1": "1",
    ])
    #expect(try kitchen.say("RECORDS UPDATE cook 1 {'id':2,'mail':'b'}").contains("cannot change the id"))
    for id in 2...4 { try node.force("cook:\(id)", "{") }
    try kitchen.expect([
      "EXPIRE cook:4 1000": "1", "DEL cook:4": "1",
      "RECORDS DELETE cook 3": "1",
      "RECORDS UPDATE cook 2 {'id':2,'mail':'b'}": "DUPLICATE", "RECORDS UPDATE cook 2 {'id':2,'mail':'c'}": "1",
      "RECORDS COUNT cook": "2",
    ])
  }

  @Test func `an edit needs the rights to all collections that it can reach`() throws {
    let node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    let kitchen = try Kitchen(node)
    try kitchen.fill()
    try kitchen.expect([
      "ACL SETUSER u on nopass +@all ~dish:*": "OK", "AUTH u x": "OK",
      "RECORDS INSERT dish {'dish_title':'z','cook':1}": "NOPERM",
      "ACL SETUSER u resetkeys ~cook:* %R~dish:*": "OK", "RECORDS INSERT dish {'dish_title':'z','cook':1}": "NOPERM",
      "RECORDS PREVIEW cook 1": "NOPERM", "ACL SETUSER u %R~bill:*": "OK", "RECORDS PREVIEW cook 1": "rule",
      "RECORDS DELETE cook 1": "NOPERM", "ACL SETUSER u ~dish:* -@write": "OK", "RECORDS DELETE cook 1": "NOPERM",
      "ACL SETUSER u +@write": "OK", "RECORDS DELETE cook 1": "3",
      "SET cook:5 {'id':5,'mail':'b'}": "DUPLICATE another record",
    ])
  }

  @Test func `no command of a client breaks a rule`() async throws {
    let trio = try await VirtualTrio(forwardsWrites: true)
    let leader = try await trio.leader()
    let kitchens = try trio.all.map(Kitchen.init)
    let (first, twin) = ("{'id':1,'mail':'a'}", "{'id':3,'mail':'a'}")
    for number in [leader, (leader + 1) % 3] {
      let kitchen = kitchens[number]
      try kitchen.fill()
      for line in [
        "DEL cook:1", "UNLINK cook:2 cook:1", "GETDEL cook:1", "DELIFEQ cook:1 \(first)", "RENAME cook:1 away",
        "MOVE cook:1 1",
        "EXPIRE cook:1 100", "PEXPIREAT cook:1 1", "GETEX cook:1 EX 100", "SETEX cook:1 100 \(first)",
        "SUNIONSTORE cook:1 none",
        "SORT none STORE cook:1", "BITOP OR cook:1 none",
        "MIGRATE 127.0.0.1 \(trio.all[leader].port ?? 0) cook:1 1 100",
        "SET dish:7 {'id':7,'dish_title':'x','cook':9}", "EVAL redis.call('DEL','dish:7')redis.pcall('DEL','cook:1') 0",
      ] {
        try kitchen.expect([line: "REFERENCE"])
      }
      try kitchen.expect([
        "SET cook:3 \(twin)": "DUPLICATE", "SETRANGE cook:2 16 a": "DUPLICATE", "SET spare \(twin)": "OK",
        "COPY spare cook:3": "DUPLICATE",
        "MSET cook:3 {'id':3,'mail':'c'} cook:4 {'id':4,'mail':'c'}": "DUPLICATE", "SET cook:3 {}": "NOTCONVERTIBLE",
        "SELECT 1": "OK", "SET cook:3 \(twin)": "OK", "DEL cook:1": "0", "MOVE cook:3 0": "DUPLICATE",
        "SWAPDB 0 1": "ERR SWAPDB",
        "SELECT 0": "OK", "MULTI": "OK", "INCR n": "QUEUED", "DEL cook:1": "QUEUED", "EXEC": "1 REFERENCE",
        "DEL tern:ids:cook": "ERR", "DECR tern:ids:cook": "ERR", "SET tern:ids:cook x": "ERR",
        "INCR tern:ids:cook": "3",
      ])
      for other in kitchens {
        try other.expect(["EXISTS cook:1 cook:2 cook:3 dish:7 dish:8 n": "5", "TTL cook:1": "-1"])
      }
      // An old violation does not keep a record from changing.
      try kitchen.expect([
        "CLIENT FORCE-RECORDS ON": "OK", "SET cook:3 \(twin)": "OK", "CLIENT FORCE-RECORDS OFF": "OK",
      ])
      try kitchen.expect([
        "SET cook:3 {'id':3,'mail':'a','mentor':3}": "OK", "DEL cook:3": "1",
        "MSET cook:1 {'id':1,'mail':'b'} cook:2 {'id':2,'mail':'a'}": "OK", "DEL cook:1 dish:7 dish:8": "3",
      ])
      try kitchen.fill()
      #expect(try await trio.all[number].keyspace.records(Cook.self).delete(1))
      try kitchen.fill()
      try kitchen.expect(["CLIENT FORCE-RECORDS ON": "OK", "DEL cook:1": "1", "CLIENT FORCE-RECORDS OFF": "OK"])
      for other in kitchens {
        try other.expect(["EXISTS cook:1": "0"])
        let report = try other.say("TERN DOCTOR")
        #expect(!report.hasPrefix("SAFE") && report.contains("'dish' has 2 records with a dangling reference"))
      }
    }
    try kitchens[leader].fill()
    try kitchens[leader].expect(["CONFIG SET tern-record-rules no": "OK", "SET cook:3 \(twin)": "DUPLICATE"])
    await trio.stopAll()
  }

  @Test func `the doctor finds duplicates, dangling references and broken counters in steps, until they are repaired`()
    throws
  {
    let node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    let kitchen = try Kitchen(node)
    try kitchen.fill()
    let healthy = try kitchen.say("TERN DOCTOR")
    try node.standalone().write { db in for id in 3...1200 { try db.insert(Cook(id: id, mail: "m\(id)")) } }
    try kitchen.say("CLIENT FORCE-RECORDS ON")
    try kitchen.say("MSET cook:1200 {'id':1200,'mail':'m1001'} tern:ids:cook 5 tern:ids:dish x")
    try kitchen.say("DEL cook:1")
    #expect(
      try kitchen.say("TERN DOCTOR").contains(
        #/still running, at record \d+ of 'cook'\. The last complete check began \d+ s ago/#))
    let report = try kitchen.say("TERN DOCTOR")
    for finding in [
      "'cook' has 2 records with a duplicate", "'cook' has 1 record with a dangling",
      "'dish' has 2 records with a dangling",
      "'tern:ids:cook' is too low", "inserts fail. Set it to at least 8",
    ] {
      #expect(report.contains(finding))
    }
    try kitchen.fill()
    #expect(try kitchen.say("TERN DOCTOR") == healthy)
  }

  @Test func `columns have their declared order, and a scan filters by any of them in steps`() throws {
    let node = try runningNode(Node.Configuration(port: 0))
    defer { node.stop() }
    let kitchen = try Kitchen(node)
    try kitchen.fill()
    let columns = try kitchen.client.command("RECORDS", "COLUMNS", "dish").elements ?? []
    #expect(
      columns.map { column in ["name", "type", "missing"].compactMap { column[$0]?.text }.joined(separator: " ") } == [
        "id Int generated", "dish_title String refused", "cook Int refused", "course Course? nil", "served Date? nil",
        "stars Int default",
        "tags [String] default",
      ])
    try kitchen.say(
      """
      RECORDS INSERT dish {'id':5000,'dish_title':'Crème','cook':2,'course':'cake','served':'2025-03-01T10:00:00Z',\
      'stars':10,'tags':['t']}
      """
    )
    for condition in [
      "title CONTAINS REME", "dish_title PREFIX Cr", "course=cake", "course != nil", "served = 2025-03-01",
      "served != nil", "stars > 9",
      "tags = t", "cook = 2 stars > 0",
    ] {
      try kitchen.expect(["RECORDS SCAN dish \(condition)": "records dish:5000"])
    }
    try kitchen.expect(["RECORDS SCAN dish stars = many": "ERR 'many'", "RECORDS FIND dish stars = 1": "ERR 'stars'"])
    try node.standalone().write { db in for id in 10..<1010 { try db.insert(Dish(id: id, title: "", cook: 1)) } }
    let step = try kitchen.say("RECORDS SCAN dish stars = 10").split(separator: " ")
    #expect(step.dropLast() == ["records", "examined", "1000", "next"])
    #expect(try kitchen.say("RECORDS SCAN dish stars = 10 AFTER \(step.last ?? "")").hasSuffix("} examined 3 next nil"))
  }
}
