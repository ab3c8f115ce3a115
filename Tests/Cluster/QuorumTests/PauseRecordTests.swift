import Testing

@testable import TernQuorum

struct PauseRecordTests {
  private static let cases: [([Int64], Int64)] = [
    ([], 600), ([250], 600), ([500, 400], 1000), ([1200], 600), ([1100, 4000], 3000),
  ]

  @Test(arguments: cases)
  func `the timeout is twice the longest pause that was no failure`(pauses: [Int64], timeout: Int64) {
    var record = PauseRecord()
    for pause in pauses { record.note(pause: pause, now: 0) }
    #expect(record.electionTimeout(now: 0) == timeout)
  }

  @Test func `a pause counts half as much every five minutes`() {
    var record = PauseRecord()
    record.note(pause: 1000, now: 0)
    let times: [Int64] = [299_999, 300_000, 600_000, .max / 2]
    #expect(times.map(record.electionTimeout(now:)) == [2000, 1000, 600, 600])
  }
}
