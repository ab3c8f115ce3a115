import Testing

@testable import TernDrivers

@Suite struct ProcessorAllowanceTests {
  private static let millisecond: Int64 = 1_000_000

  @Test func `long work gets at most two percent of the time, even after a day of rest`() {
    var allowance = ProcessorAllowance()
    _ = allowance.charge(processorTime: 1, now: 0)
    let start = 86_400_000 * Self.millisecond
    var now = start
    for _ in 0..<1000 {
      now += Self.millisecond
      now = max(now, allowance.charge(processorTime: Self.millisecond, now: now))
    }
    #expect((50_000...56_000).contains((now - start) / Self.millisecond))
  }

  @Test func `a short job does not rest, unless others have come just before it`() {
    var allowance = ProcessorAllowance()
    #expect(allowance.charge(processorTime: 5 * Self.millisecond, now: 0) <= 0)
    #expect(allowance.charge(processorTime: 5 * Self.millisecond, now: 0) > 0)
  }
}
