import Foundation
import TernDrivers
import TernEngine
import TernTesting
import TernWire
import TestSupport
import Testing

@testable import Tern

@Suite struct TransferTests {
  @Test(arguments: [["a.csv"], ["a.csv", "--plain"], ["a.jsonl"]], testSeeds(7...7))
  func `random records of one moment survive an export and an import`(format: [String], seed: UInt64) async throws {
    var random = SplitMix64(seed: seed)
    func pick<Value>(_ values: Value...) -> Value { values[Int.random(in: values.indices, using: &random)] }
    func text() -> String {
      let parts = (0..<pick(0, 1, 2, 6)).map { _ in
        pick(
          "n", "=", "-", "'", "\"", "\\", ",", ";", " ", "\t", "\n", "\r", "\0", "😀", "{", "null",
          "\\N", "\\x41", "NULL")
      }
      return parts.joined()
    }
    let all = (1...600).map { id in
      let number = Double.random(in: -4e9...4e9, using: &random)
      return Clerk(
        id: id, fullName: text(), boss: pick(nil, 1, 600), note: pick(nil, text()),
        hiredAt: pick(nil, .distantPast, Date(timeIntervalSinceReferenceDate: (number * 8).rounded() / 8)),
        pay: .init(string: pick("1.234", "-12345678901234567890.5")), share: pick(nil, number, 1e-30, 2e40),
        grade: pick(nil, .senior),
        photo: pick(nil, Data(text().utf8)), tags: pick(nil, [], [text(), nil]),
        desk: pick(nil, Clerk.Desk(room: text())),
        raw: pick(nil, Bytes(text()), Bytes([255, 0])), rawList: pick(nil, [Bytes(text())]),
        isActive: pick(true, false))
    }
    let (source, target) = try await (Office(), Office())
    try source.node.standalone().write { db in
      for clerk in all { try db.set("clerk:\(clerk.id)", Bytes(RecordJSON.encode(clerk))) }
    }
    try await source.clerks.expire(599, in: .seconds(3600))
    let file = try source.export(["clerk"] + format) {
      try source.node.standalone().write { _ = $0.delete("clerk:598") }
    }
    #expect(source.passes.contains(.findingColumns) == (format[0] == "a.csv"))
    #expect(try target.load(file) == "ok")
    #expect(try await target.clerks.all() == all)
    #expect(target.warnings == [])
    #expect(try target.export(["clerk"] + format) == file && file.contains("tern:expires"))
    #expect(try target.node.standalone().get("tern:ids:clerk") == 600)
  }

  @Test(arguments: [
    #"""
    id,full_name,boss_id,note,hired_at,pay,photo,tags,desk,is_active
    7,"Ada ""A""",,"",2026-03-01 13:00:00.25+01,1.500,\x01ff,"{a,""b \""c"",NULL,""NULL""}","{""room"": ""1""}",f
    """#,
    #"""
    {"id":7,"full_name":"Ada \\"A\\"","boss_id":null,"note":"","hired_at":"2026-03-01T12:00:00.25",\#
    "pay":1.500,"photo":"\\\\x01ff",\#
    "tags":["a","b \\"c",null,"NULL"],"desk":{"room": "1"},"is_active":false}
    """#,
  ])
  func `the output of PostgreSQL is read as it is`(file: String) async throws {
    let office = try await Office()
    let expected = Clerk(
      id: 7, fullName: "Ada \"A\"", note: "", hiredAt: Date(timeIntervalSince1970: 1_772_366_400.25), pay: 1.5,
      photo: Data([1, 255]),
      tags: ["a", "b \"c", nil, "NULL"], desk: .init(room: "1"), isActive: false)
    #expect(try office.load(file) == "ok")
    #expect(try await office.clerks.all() == [expected])
  }

  @Test func `a cell has one meaning, or is refused with its line and field`() async throws {
    let office = try await Office()
    let cases = [
      ("hiredAt", "01/02/2026", "", "the day or the month"),
      ("hiredAt", "01/02/2026 12:30 AM", "--dates mdy", "2026-01-02T00:30:00Z"),
      ("hiredAt", "1.2.2026", "--zone +01:00", "2026-01-31T23:00:00Z"), ("hiredAt", "March 5, 2026", "", "2026-03-05T"),
      ("hiredAt", "2026-02-30", "", "not a day"), ("hiredAt", "13/2/26", "", "four digits"),
      ("hiredAt", "45000", "", "its epoch"),
      ("hiredAt", "03/01/26", "--dates mdy", "2026-03-01T"), ("hiredAt", "1.3.69", "--dates dmy", "1969-03-01T"),
      ("hiredAt", "1.3.45", "--dates dmy --years-from 1930", "1945-03-01T"), ("isActive", "FALSCH", "", ":false"),
      ("pay", "12,50 €", "--currency pay=€", ":12.5}"), ("pay", "($1,234.50)", "--currency pay=$", ":-1234.5}"),
      ("pay", "CHF -5", "--currency pay=CHF", ":-5}"),
      ("pay", "5 kg", "", "not a number"), ("pay", "--5", "", "not a number"), ("pay", "€", "", "not a number"),
      ("desk", #"{"room":"1","zip_code":"2"}"#, "", #""zipCode":"2""#),
      ("hiredAt", "86400", "--dates unix", "1970-01-02T"),
      ("hiredAt", "2026-10-25 02:30", "--zone Europe/Berlin", "clocks were changed"),
      ("pay", "1.234", "", "decimals or thousands"), ("pay", "1.234", "--decimal comma", ":1234}"),
      ("pay", "-1.234,5", "", ":-1234.5}"),
      ("pay", "0,125", "", ":0.125}"), ("pay", "1,5", "--decimal point", "decimal mark"),
      ("share", "NaN", "", "not a number"),
      ("boss", "1.2E+15", "", "rounded"), ("boss", "1,5", "", "not a valid Int"), ("isActive", "maybe", "", "neither"),
      ("grade", "chief", "", "'chief'"), ("tags", "{a", "", "not a list"), ("fullName", "b", "", "two columns"),
      ("Größe", "1", "", "--ignore 'Größe'"), ("grade", "Künstler\u{202E}\u{1B}", "", #"'Künstler\xe2\x80\xae\x1b'"#),
      ("desk", "null", "", "true}"), ("tags", "null", "", "true}"), ("note", "null", "", #""note":"null""#),
      ("remark", "x", "", "no such field"), ("remark", "x", "--rename remark=note", #""note":"x""#),
      ("pay", "x", "--ignore pay", "true}"),
    ]
    for (column, cell, options, expected) in cases {
      let outcome = try office.load("id;full_name;\(column)\n\n1;a;\(cell)", options: options + " --existing replace")
      #expect(outcome == "ok" || outcome.hasPrefix("line 3: ") && outcome.contains("\(column): "))
      let result = outcome == "ok" ? try office.export("clerk", "-", "--id", "1") : outcome
      #expect(result.contains(expected))
    }
  }

  @Test func `a column that an option names, and the file lacks, is reported`() async throws {
    let office = try await Office()
    #expect(
      try office.load("full_name,note\na,secret", options: "--ignore notes").contains(
        "no column 'notes', only full_name, note"))
    #expect(try await office.clerks.count() == 0)
    let lines = #"{"full_name":"a"}"# + "\n" + #"{"full_name":"b","x":1}"#
    #expect(try office.load(lines, options: "--ignore x --rename y=note") == "ok")
    #expect(office.absentColumns == ["y"])
  }

  @Test func `an import continues after a bad row and lost requests, and stores no row twice`() async throws {
    let office = try await Office()
    let file = "full_name,pay\n" + (1...2100).map { "n\($0),\($0)\n" }.joined()
    #expect(try office.load(file.replacing(",700\n", with: ",x\n")).hasPrefix("line 701: pay"))
    #expect(try await office.clerks.count() == 500)
    #expect(try office.load(file.replacing("n9,", with: "m9,")).contains("does not begin with the same rows"))
    let last = try #require(try await office.clerks.all().last)
    try await office.clerks.delete(last.id)
    #expect(try office.load(file).contains("has been deleted"))
    try await office.clerks.insert(last)
    var requests = 0
    office.fault = {
      requests += 1
      return (requests != 3, requests % 3 != 2)
    }
    #expect(try office.load(file) == "ok")
    #expect(try await office.clerks.all().map(\.fullName) == (1...2100).map { "n\($0)" })
  }

  @Test func `an import obeys ids, unique indexes and references`() async throws {
    let office = try await Office()
    let badge = UUID()
    #expect(try office.load("full_name,badge\na,\(badge)\nb,\(badge)").hasPrefix("line 3: 'clerk:2' has the same"))
    #expect(try office.load("price,clerk\n1,2", into: "fare").hasPrefix("line 2: 'fare:1' refers to 'clerk:2'"))
    #expect(try office.load("id,price,clerk\n1,1,2", into: "fare").hasPrefix("line 2: 'fare:1' refers to 'clerk:2'"))
    #expect(try office.load("id,price,clerk\n1,1,2", into: "fare", options: "--defer-references") == "ok")
    #expect(try office.load("id,full_name,boss\n1,a,2").contains("refers to 'clerk:2'"))
    #expect(try office.load("id,full_name,boss\n1,a,2\n2,b,1") == "ok")
    #expect(try office.load("id,full_name\n1,c").hasPrefix("line 2: "))
    #expect(try office.load("id,full_name\n1,c\n3,d", options: "--existing skip") == "ok")
    #expect(try await office.clerks.all().map(\.fullName) == ["a", "b", "d"])
  }

  @Test(arguments: ["skip", "replace"], [0, 600]) func `a generated id never displaces a later row`(
    mode: String, gap: Int
  ) async throws {
    let office = try await Office()
    let file = "id,full_name\n100,a\n,b\n" + String(repeating: ",x\n", count: gap) + "101,c"
    let outcome = try office.load(file, options: "--existing " + mode)
    #expect(outcome.hasPrefix("line \(4 + gap): ") && outcome.contains("move the rows without an id"), "\(outcome)")
  }

  @Test func `an old record is migrated once, a new row never, and unknown fields stay`() async throws {
    let office = try await Office()
    for name in ["a.csv", "a.jsonl"] {
      try office.node.standalone().set("fare:1", #"{"id":1,"price":3}"#)
      #expect(try office.load(office.export("fare", name), into: "fare", options: "--existing replace") == "ok")
      #expect(try await office.fares.all().map(\.price) == [300])
    }
    #expect(try office.load(#"{"id":2,"price":3}"#, into: "fare") == "ok")
    #expect(try await office.fares.all().last?.price == 3)
    let stored = #"{"fullName":"a","id":1,"isActive":true,"later":[1]}"#
    try office.node.standalone().set("clerk:1", stored)
    #expect(
      try office.load(office.export("clerk", "-"), options: "--existing replace") == "ok"
        && office.node.standalone().get("clerk:1") == stored)
  }

  @Test func `a follower imports and exports lines in Swift`() async throws {
    let cluster = SimulatedCluster(seed: 1, instances: 3)
    let clerks = try #require(cluster.instances.first { !$0.isLeader }).keyspace.records(Clerk.self)
    func lines(last: String) -> AsyncStream<String> {
      AsyncStream { input in
        for number in 1...300 { input.yield(#"{"full_name":"n\#(number)"}"#) }
        for line in ["", last] { input.yield(line) }
        input.finish()
      }
    }
    let error = await #expect(throws: TernError.self) {
      try await clerks.importJSONLines(lines(last: #"{"pay":"x"}"#), migration: "m")
    }
    #expect(error?.code == .notConvertible && error?.message.hasPrefix("line 302: pay") == true)
    #expect(try await clerks.importJSONLines(lines(last: #"{"id":5000,"fullName":"z"}"#), migration: "m") == 301)
    var file: [UInt8] = []
    let count = try await clerks.exportJSONLines { file += $0 }
    #expect(
      count == 301
        && String(decoding: file, as: UTF8.self).hasSuffix(#"{"fullName":"z","id":5000,"isActive":true}"# + "\n"))
    #expect(try await clerks.insert { Clerk(id: $0, fullName: "") }.id > 5000)
  }
}
