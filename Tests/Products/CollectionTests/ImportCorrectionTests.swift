import Foundation
import Synchronization
import TestSupport
import Testing

@testable import Tern

/// What an import does to records that exist, and what it says about values that it changes.
@Suite struct ImportCorrectionTests {
  private static let badge = UUID()
  private static let staff = "id,full_name,note,badge,is_active\n1,Ada,first,\(badge),f\n2,Bob,second,,f\n"

  private let office: Office

  init() async throws {
    office = try await Office()
    try #require(try office.load(Self.staff) == "ok")
  }

  @Test func `an update keeps other fields and the lifetime, and adds new records`() async throws {
    try await office.clerks.expire(1, in: .seconds(3600))
    #expect(try office.load("id,pay\n1,5", options: "--existing update") == "ok")
    let ada = Clerk(id: 1, fullName: "Ada", note: "first", pay: 5, badge: Self.badge, isActive: false)
    #expect(try await office.clerks.get(1) == ada && office.node.standalone().pttl("clerk:1") > 0)
    #expect(office.warnings == [] && office.counts == [1, 1, 0])

    #expect(try office.load("id,full_name,note\n2,Bo,\n3,Cy,x", options: "--existing update") == "ok")
    #expect(try await office.clerks.all().dropFirst().map(\.note) == [nil, "x"])
    #expect(office.warnings == ["line 2: note: an empty cell has cleared the stored value"])
    #expect(office.counts == [2, 1, 0])
    #expect(try office.load("id,pay\n9,5", options: "--existing update").contains("fullName"))
  }

  @Test func `a row finds its record by a unique field`() async throws {
    let options = "--existing update --match badge"
    #expect(try office.load("badge,full_name\n\(Self.badge),Ada L.\n\(UUID()),Cy", options: options) == "ok")
    let clerks = try await office.clerks.all().map { "\($0.id) \($0.fullName) \($0.note ?? "")" }
    #expect(clerks == ["1 Ada L. first", "2 Bob second", "3 Cy "])
    #expect(try office.load("id,badge\n2,\(Self.badge)", options: options).contains("but matches 'clerk:1'"))
    #expect(try office.load("id,badge,full_name\n2,\(UUID()),x", options: options).contains("clerk:2"))
    #expect(try office.load("full_name\nx", options: options).contains("the row lacks badge"))
    #expect(
      try office.load("note\nfirst", options: "--existing update --match note").contains("unique index of its own"))
  }

  @Test(
    arguments: [
      (#"{"fullName":"a","pay":"12,5"}\#n{"fullName":"b","pay":"1.234"}"#, "", "a decimal comma in line 1"),
      ("full_name;pay\na;12,5\nb;3\nSumme;15,5", "--decimal comma", "a row of totals"),
      ("\"full_name\",\"pay\"\n\"a\",1\n\"b\",2\n\"Total\",3", "", "a row of totals"),
      ("full_name\tnote\na\t\\N\nb\tC:\\Users\\new", "", "line 3: its quotes or backslashes are ambiguous"),
      ("full_name,pay\na,1.234 €", "", "is ambiguous"),
      (#"[{"fullName":"C:\\\\new"}]"#, "", "the doubled backslashes are ambiguous"),
      ("id,full_name\n5,a\n6,b\nid,full_name,note\n7,c,x", "", "line 4: column 3 has a value"),
    ])
  func `a file with two meanings is refused`(file: String, options: String, error: String) throws {
    let result = try office.load(file, options: options)
    #expect(result.contains(error), "\(result)")
  }

  @Test(arguments: [("full_name\tnote\na\t", "an empty cell became nil"), ("full_name\na\\nb", "read as text")])
  func `a cell that COPY may have meant otherwise is named`(file: String, warning: String) throws {
    #expect(try office.load(file) == "ok")
    #expect(office.warnings.count == 1)
    #expect(office.warnings.first?.contains(warning) == true)
  }

  @Test(
    arguments: [
      ("hired_at", "01/02/2026", "--dates mdy", "13/02/2026", "--dates dmy"), ("pay", "1.234", "", "\"12,5\"", ""),
      ("hired_at", "2026-01-02 10:00", "", "2026-01-02", "--zone +01:00"), ("note", "a", "", "a", "--ignore note"),
    ])
  func `an import does not continue if its stored rows would now be read differently`(
    column: String, cell: String, options: String, lastCell: String, laterOptions: String
  ) throws {
    let rows = "full_name,\(column)\n" + String(repeating: "n,\(cell)\n", count: 600)
    #expect(try office.load(rows + "z", options: options).hasPrefix("line 602"))
    #expect(try office.load(rows + "z,\(lastCell)", options: laterOptions).contains("now read differently"))
  }

  @Test func `an import continues with an option that only a later row needs`() async throws {
    let file = "full_name,hired_at\n" + String(repeating: "n,2026-01-02\n", count: 600) + "z,01/02/2026"
    #expect(try office.load(file).hasPrefix("line 602"))
    #expect(try office.load(file, options: "--dates dmy") == "ok")
    #expect(try await office.clerks.count() == 603)
  }

  @Test func `a corrected first row does not silently add the stored rows again`() throws {
    let rows = String(repeating: "n,a\n", count: 600)
    #expect(try office.load("full_name,note\nfirst,a\n\(rows)z").hasPrefix("line 603"))
    let corrected = "full_name,note\nFirst,a\n\(rows)z,a"
    #expect(try office.load(corrected).contains("new ids from 3 on"))
    #expect(try office.load(corrected, options: "--restart") == "ok")
    #expect(office.warnings.first?.contains("--restart does not remove them") == true)
  }

  @Test func `a row of an older version cannot update a record`() throws {
    #expect(try office.load(#"{"id":1,"price":5,"clerk":1}"#, into: "fare") == "ok")
    let old = #"{"id":1,"price":6,"tern:version":1}"#
    #expect(try office.load(old, into: "fare", options: "--existing update").contains("but not update it"))
    #expect(try office.load(old, into: "fare", options: "--existing replace") == "ok")
    #expect(office.warnings == ["line 1: clerk was set by the migration of the row's older version"])
  }

  @Test func `an import from Swift does not overwrite a record that it has created`() async throws {
    var options = ImportOptions()
    options.existing = .replace
    let lines = AsyncStream<String> { stream in
      stream.yield(#"{"fullName":"a"}"#)
      stream.yield(#"{"id":3,"fullName":"b"}"#)
      stream.finish()
    }
    let error = await #expect(throws: TernError.self) {
      try await office.clerks.importJSONLines(lines, options: options)
    }
    #expect(error?.message.contains("was created during this import") == true)
  }

  @Test func `replacing names the fields that it resets`() throws {
    #expect(try office.load("id,full_name,badge\n2,Bo,", options: "--existing replace") == "ok")
    let remedy = "since the row lacks it; --existing update keeps it"
    #expect(office.warnings == ["line 2: isActive was reset, \(remedy)", "line 2: note was reset, \(remedy)"])
  }

  @Test(arguments: [("skip", [601, 0, 2]), ("replace", [602, 1, 0]), ("update", [602, 1, 0])])
  func `an id that occurs twice is named and counts once`(existing: String, counts: [Int]) throws {
    let rows = ([1] + Array(10...610) + [10]).map { "\($0),n\n" }
    #expect(try office.load("id,full_name\n" + rows.joined(), options: "--existing " + existing) == "ok")
    #expect(office.counts == counts)
    #expect(office.warnings.contains { $0.hasPrefix("line 604: an earlier row has the same record") })
  }

  @Test(
    arguments: [
      ("pay", "0.1234567890123456789012345678901234567890123", "pay: a number was rounded"),
      ("share", "9007199254740993", "share: a number was rounded"), ("share", "0.10000000000000001", nil),
      ("hired_at", "2026-03-01T12:00:00.123456789Z", "hiredAt: a time was rounded"),
      ("hired_at", "2026-03-01T12:00:00.123456Z", nil),
      ("hired_at", "03/01/26", "hiredAt: a year of two digits"), ("note", "NULL", "note: NULL was read as text"),
      ("desk", #"{"room":"1","floor":2}"#, "desk.floor: the type has no such field"),
    ] as [(String, String, String?)])
  func `a value that changes is named with its line`(column: String, cell: String, warning: String?) throws {
    #expect(try office.load("full_name;\(column)\na;\(cell)", options: "--dates mdy --round \(column)") == "ok")
    #expect(office.warnings.count == (warning == nil ? 0 : 1), "\(office.warnings)")
    #expect(office.warnings.allSatisfy { $0.hasPrefix("line 2: \(warning ?? "")") }, "\(office.warnings)")
  }

  @Test func `a column's notation applies to its earlier rows, and mongoexport's wrappers are read`() async throws {
    #expect(try office.load("full_name,pay,hired_at\na,1.234,01/02/2026\nb,\"12,5\",13/02/2026") == "ok")
    let line = #"{"_id":{"$numberLong":"9"},"full_name":{"$oid":"65f1"},"hired_at":{"$date":{"$numberLong":"1000"}}}"#
    #expect(try office.load(line) == "ok")
    let clerks = try await office.clerks.all().dropFirst(2)
    #expect(clerks.map(\.pay) == [1234, 12.5, nil] && clerks.last?.id == 9 && clerks.last?.fullName == "65f1")
    #expect(clerks.map { $0.hiredAt?.timeIntervalSince1970 } == [1_769_904_000, 1_770_940_800, 1])
  }

  @Test(arguments: [0, 600])
  func `an import answers for its own references, and can be repeated`(rowCount: Int) throws {
    try office.node.force("clerk:3", #"{"id":3,"fullName":"old","boss":99}"#)
    let others = (0..<rowCount).map { "\($0 + 100),n,\(rowCount + 99)\n" }.joined()
    let outcome = try office.load("id,full_name,boss\n4,a,5\n5,b,98\n" + others)
    #expect(outcome.hasPrefix("line 3: 'clerk:5' refers to 'clerk:98'") && !outcome.contains("clerk:3"), "\(outcome)")
    #expect(try office.load("id,full_name,boss\n4,a,5\n5,b,4\n" + others) == "ok")
    #expect(try office.node.standalone().keys(pattern: "__tern:once:import:*") == [])
  }

  @Test func `the tool keeps a far too long row from the program, unless that column is ignored`() throws {
    let file = "full_name,note\na,\"\(String(repeating: "\n", count: 2 << 20))\"\n"
    var requestCount = 0
    office.fault = {
      requestCount += 1
      return (true, true)
    }
    #expect(try office.load(file).hasPrefix("line 2: the row is far longer"))
    #expect(requestCount == 2, "the fields and the status")
    #expect(try office.load(file, options: "--ignore note") == "ok")
  }

  @Test func `an export takes conditions on any field`() throws {
    func ids(_ conditions: String...) throws -> [Character?] {
      let file = try office.export(["clerk", "a.csv", "--plain"] + conditions.flatMap { ["--where", $0] })
      return file.split(separator: "\n").dropFirst().map(\.first)
    }
    #expect(try ids("note = second") == ["2"])
    #expect(try ids("id < 3", "badge != nil") == ["1"])
    #expect(try ids("id > 2") == [])
    #expect(throws: (any Error).self) { try ids("size = 1") }
  }

  @Test func `the import in Swift has the options that its errors advise`() async throws {
    func lines() -> AsyncStream<String> {
      AsyncStream { input in
        input.yield(#"{"id":1,"remark":"new","x":1,"pay":"1,234","hired_at":"01/02/26 10:00"}"#)
        input.finish()
      }
    }
    let error = await #expect(throws: TernError.self) { try await office.clerks.importJSONLines(lines()) }
    #expect(error?.message.hasSuffix("add 'remark' to ImportOptions.renamedColumns or ignoredColumns") == true)

    let warnings = Warnings()
    var options = ImportOptions()
    options.existing = .update
    options.renamedColumns = ["remark": "note"]
    options.ignoredColumns = ["x"]
    options.decimalMark = .point
    options.dates = .dayFirst
    options.timeZone = "+10:00"
    options.onWarning = { text in warnings.texts.withLock { $0.append(text) } }
    try await office.clerks.importJSONLines(lines(), options: options)
    let ada = try #require(try await office.clerks.get(1))
    #expect(ada.fullName == "Ada" && ada.note == "new" && ada.pay == 1234)
    #expect(ada.hiredAt?.timeIntervalSince1970 == 1_769_904_000)
    let texts = warnings.texts.withLock { $0 }
    #expect(texts.count == 1 && texts[0].hasSuffix("ImportOptions.yearsFrom chooses other years"))
  }

  private final class Warnings: Sendable { let texts = Mutex<[String]>([]) }
}
