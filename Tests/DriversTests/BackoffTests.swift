import Testing

@testable import TernDrivers

@Suite struct BackoffTests {
  /// The number of sleeps in a hundred collisions. Times are nanoseconds.
  private func sleeps(waiting: Int64, working: Int64) -> Int {
    var backoff: Backoff = Backoff()
    return (1000..<1100 as Range<Int64>).count { i in
      let now: Int64 = i * (waiting + working)
      defer { backoff.noteWait(since: now, now: now + waiting) }
      return backoff.collide(now: now)
    }
  }

  @Test func `a thread that collides all the time sleeps, but makes progress in between`() {
    #expect((3...10).contains(sleeps(waiting: 300, working: 200)))
  }

  @Test func `a thread with work of its own does not sleep`() {
    #expect(sleeps(waiting: 300, working: 5000) == 0)
    #expect(sleeps(waiting: 9000, working: 20_000) == 0)
  }

  @Test func `waiting for the long turns of an event loop causes no sleep`() { #expect(sleeps(waiting: 50_000, working: 200) == 0) }
}
