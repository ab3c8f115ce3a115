import TernBackup
import TernWire
import Testing

@Suite struct MomentTests {
  /// 2026-12-26T10:00:00Z
  private static let ten: Int64 = 1_798_279_200_000

  private func parse(_ text: String, offset: (Int64) -> Int64 = { _ in 3600 }) throws(BackupError) -> Int64 {
    try Moment.parse(text, now: Self.ten + 5_400_000, localOffset: offset)
  }

  @Test(arguments: [
    "2026-12-26T10:00:00Z", "2026-12-26t10:00z", "2026-12-26T11:30:00.000+01:30", "2026-12-26 11:00:00+01:00",
    "2026-12-26T11:00:00+0100",
    "2026-12-26 06:00:00.000123-04", "2026-12-26 10:00:00 +0000", "2026-12-26 10:00:00 UTC", "1798279200",
    "1798279200.0",
    "26 Dec 2026 11:00:00.000", "26 Dec 2026 10:00:00 GMT", "90m ago", "1h30m ago", "90 minutes ago",
  ])
  func `the usual spellings name one moment`(_ text: String) throws { #expect(try parse(text) == Self.ten) }

  @Test(arguments: [
    "", "2026-02-30T10:00:00Z", "2026-12-26", "2026-12-26T24:00:00Z", "2026-12-26T10:00:00Zx",
    "2026-12-26T10:00:00 CET", "20261226",
    "1798279200000", "10 ago", "ago", "99999999w ago", "2026-12-26T10:00:00+1",
  ])
  func `anything else is refused`(_ text: String) { #expect(throws: BackupError.self) { try parse(text) } }

  @Test func `a time without a zone is refused, and so is a local time that came twice`() {
    #expect(
      #expect(throws: BackupError.self) { try parse("2026-12-26T10:00:00") }?.description.contains("zone") == true)
    let error = #expect(throws: BackupError.self) { try parse("26 Dec 2026 11:30:00") { $0 < Self.ten ? 7200 : 3600 } }
    #expect(error?.description.contains("clocks were changed") == true)
  }

  @Test func `times are read as they are written, and no text traps`() throws {
    var random = SplitMix64(seed: 5)
    for _ in 0..<2000 {
      let time = Int64.random(in: 0..<250_000_000_000_000, using: &random)
      #expect(try parse(Moment.text(time)) == time)
      var text = Array(Moment.text(time).utf8)
      text[Int.random(in: text.indices, using: &random)] = UInt8.random(in: 32..<127, using: &random)
      _ = try? parse(String(decoding: text, as: UTF8.self))
    }
  }
}
