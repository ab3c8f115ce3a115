import Foundation
import TestSupport
import Testing

@testable import Tern

/// An import of several batches that fails leaves no reference to a missing record.
@Suite struct ImportReferenceTests {
  private static let badge = UUID()

  private let office: Office

  init() async throws { office = try await Office() }

  /// 1,200 clerks, of whom the second reports to the last. The row of clerk N is in line N + 1.
  private func staff(replacing rows: [Int: String] = [:]) -> String {
    let usual = [2: "2,n,1200,,\(Self.badge)"]
    let lines = (1...1200).map { rows[$0] ?? usual[$0] ?? "\($0),n,,," }
    return "id,full_name,boss,pay,badge\n" + lines.joined(separator: "\n")
  }

  @Test(
    arguments: [
      ("700,n,5000,,", "'clerk:700' refers to 'clerk:5000'"), ("700,n,,x,", "pay: 'x' is not a number"),
      ("700,n", "the row has 2 columns"), ("3,n,,,", "the same id"), (",n,1100,,", "a row without an id"),
      ("700,n,,,\(Self.badge)", "the same value in a unique index"),
    ], [true, false])
  func `a bad row between a row and its parent stores nothing, and the corrected file is accepted`(
    bad: (row: String, error: String), isPipe: Bool
  ) async throws {
    let outcome = try office.load(staff(replacing: [700: bad.row]), isPipe: isPipe)
    #expect(outcome.hasPrefix("line 701: "), "\(outcome)")
    #expect(outcome.contains(bad.error), "\(outcome)")
    #expect(try await office.clerks.count() == 0)
    #expect(try office.load(staff(), isPipe: isPipe) == "ok")
    #expect(try await office.clerks.count() == 1200)
  }

  @Test func `a later parent with a lifetime stores nothing`() async throws {
    let file = staff(replacing: [1200: "1200,n,,,,2999-01-01T00:00:00Z"]).split(separator: "\n").enumerated().map {
      $0.offset == 0 ? $0.element + ",tern:expires" : $0.offset < 1200 ? $0.element + "," : $0.element
    }
    #expect(try office.load(file.joined(separator: "\n")).contains("'clerk:2' refers to 'clerk:1200'"))
    #expect(try await office.clerks.count() == 0)
  }

  @Test func `the first pass finds a conflict with a stored record`() async throws {
    try await office.clerks.insert(Clerk(id: 700, fullName: "old"))
    #expect(try office.load(staff()).hasPrefix("line 701: "))
    #expect(try await office.clerks.count() == 1)
    #expect(try office.load(staff(), options: "--existing skip") == "ok")
  }

  @Test func `an import that continues checks the rows that are left`() async throws {
    let plain = [2: "2,n,,,"]
    #expect(try office.load(staff(replacing: plain.merging([700: "700,n,,x,"]) { $1 })).hasPrefix("line 701: "))
    #expect(try await office.clerks.count() == 500)
    #expect(try office.load(staff(replacing: plain.merging([700: "700,n,5000,,"]) { $1 })).hasPrefix("line 701: "))
    #expect(try await office.clerks.count() == 500)
    #expect(try office.load(staff(replacing: plain)) == "ok")
  }

  @Test func `a row without an id may refer to a row of an earlier batch`() async throws {
    #expect(try office.load(staff() + "\n,new,3,,") == "ok")
    #expect(try await office.clerks.all().last?.boss == 3)
  }
}
