import Foundation
import TestSupport
import Testing

@testable import Tern

/// An import stores a value as the file has it, or stops and names the option that accepts the change.
@Suite struct ImportLossTests {
  private struct Reading: Record {
    struct Place: Codable {
      var height: Float?
      var seenAt: Date?
    }

    var id: Int
    var count: Int?
    var single: Float?
    var double: Double?
    var exact: Foundation.Decimal?
    var time: Date?
    var tag: UUID?
    var place: Place?
    var levels: [String: Float]?
    var series: Set<Float>?
  }

  private let office: Office
  private let readings: TernRecords<Reading>

  init() async throws {
    office = try await Office()
    readings = office.node.keyspace.records(Reading.self)
    _ = try await readings.count()
  }

  private func load(_ file: String, options: String = "") throws -> String {
    try office.load(file, into: "reading", options: options)
  }

  @Test(arguments: [
    ("single", "16777217"), ("single", "1234567.89"), ("single", "1e-50"), ("double", "9007199254740993"),
    ("double", "9007199254740993.0"), ("double", "99999999999999.99"), ("double", "1e-400"),
    ("exact", "0.1234567890123456789012345678901234567890123"), ("count", "3.0000000000000000001"),
    ("count", #""1.2E+15""#), ("time", #""2026-03-01T12:00:00.123456789Z""#),
    ("time", #""3000-01-01 00:00:00.000001""#), ("time", "1772366400.123456789"),
    ("place", #"{"height":16777217}"#), ("place", #"{"seenAt":"2026-03-01T12:00:00.123456789Z"}"#),
    ("levels", #"{"a":0.123456789}"#), ("series", "[1,16777217]"),
  ])
  func `a value that would be rounded stops the import, unless its column may be rounded`(
    column: String, value: String
  ) async throws {
    let file = "{\"id\":1}\n{\"id\":2,\"\(column)\":\(value)}"
    let outcome = try load(file, options: "--dates unix")
    #expect(outcome.hasPrefix("line 2: \(column): "), "\(outcome)")
    #expect(outcome.hasSuffix("add --round '\(column)'"), "\(outcome)")
    #expect(try await readings.count() == 0)
    #expect(try load(file, options: "--dates unix --round \(column)") == "ok")
    #expect(office.warnings.count == 1)
  }

  @Test(arguments: [
    ("single", "0.1"), ("single", "0.10000000149011612"), ("double", "0.10000000000000001"),
    ("double", "1.000000000000000056e-01"), ("double", "1152921504606846976"), ("count", "3.0"),
    ("count", #""1.225E+03""#), ("time", #""2026-03-01T12:00:00.123456Z""#), ("time", "1772366400.1234567"),
    ("place", #"{"height":1234.5677}"#), ("levels", #"{"a":0.2500000}"#),
  ])
  func `a value that its field holds needs no option`(column: String, value: String) throws {
    #expect(try load("{\"id\":1,\"\(column)\":\(value)}", options: "--dates unix") == "ok")
    #expect(office.warnings == [])
  }

  @Test func `milliseconds since 1970 are stored exactly`() throws {
    #expect(try load("id,time\n1,1772366400123", options: "--dates unix-ms") == "ok")
    #expect(try office.export("reading", "-").contains("2026-03-01T12:00:00.123Z"))
  }

  @Test func `an amount needs the currency of its column`() async throws {
    let file = "id,exact\n1,5\n2,6 €\n3,EUR 7\n"
    let outcome = try load(file)
    #expect(outcome.hasPrefix("line 3: exact: '6 €' would lose its currency"), "\(outcome)")
    #expect(outcome.hasSuffix("add --currency 'exact=€'"), "\(outcome)")
    #expect(try load(file + "4,$8", options: "--currency exact=€").hasPrefix("line 5: exact: '$8' is not in €"))
    #expect(try load(file, options: "--currency exact=€") == "ok")
    #expect(try await readings.all().map(\.exact) == [5, 6, 7])
  }

  @Test func `an import does not continue with another currency`() throws {
    let file = "exact\n" + String(repeating: "5 €\n", count: 500) + "$5"
    #expect(try load(file, options: "--currency exact=€").hasPrefix("line 502"))
    #expect(try load(file, options: "--currency exact=$").contains("now read differently"))
  }

  @Test(arguments: [("count", "N/A"), ("time", "-"), ("tag", "null")])
  func `a placeholder becomes nil only if the user says so`(column: String, cell: String) throws {
    let file = "id,\(column)\n1,\(cell)\n2,?"
    let outcome = try load(file)
    #expect(outcome.hasSuffix("add --null '\(cell)'"), "\(outcome)")
    #expect(try load(file, options: "--null \(cell) --null ?") == "ok")
  }

  @Test(arguments: ["\t", ";"])
  func `a number with an exponent has no groups of digits`(delimiter: String) async throws {
    let file = "id,double,exact\n1,1.225E+01,-1.225E+01".replacing(",", with: delimiter)
    #expect(try load(file, options: "--decimal comma").contains("is not a number with the decimal mark ','"))
    #expect(try load(file) == "ok")
    #expect(try await readings.get(1)?.double == 12.25)
    #expect(try await readings.get(1)?.exact == -12.25)
  }

  @Test func `unknown members of a nested value are stored with a new id, and by an update`() throws {
    #expect(try load(#"{"place":{"height":1,"floor":2}}"#) == "ok")
    #expect(try office.export("reading", "-").contains(#""floor":2"#))
    #expect(try load(#"{"id":1,"place":{"height":1,"floor":3}}"#, options: "--existing update") == "ok")
    #expect(try office.export("reading", "-").contains(#""floor":3"#))
  }

  @Test func `the import in Swift names its own options`() async throws {
    func lines() -> AsyncStream<String> {
      AsyncStream { input in
        input.yield(#"{"id":1,"exact":"5 €","single":16777217}"#)
        input.finish()
      }
    }
    var options = ImportOptions()
    options.onWarning = { _ in }
    var error = await #expect(throws: TernError.self) { try await readings.importJSONLines(lines(), options: options) }
    #expect(error?.message.hasSuffix(#"set ImportOptions.currencies["exact"] to "€""#) == true)
    options.currencies = ["exact": "€"]
    error = await #expect(throws: TernError.self) { try await readings.importJSONLines(lines(), options: options) }
    #expect(error?.message.hasSuffix("add 'single' to ImportOptions.roundedColumns") == true)
    options.roundedColumns = ["single"]
    #expect(try await readings.importJSONLines(lines(), options: options) == 1)
  }
}
