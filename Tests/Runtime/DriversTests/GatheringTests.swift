import Testing

@testable import TernDrivers

/// When a reactor waits for more requests, and how long.
@Suite struct GatheringTests {
  /// The wait after a pass that served one socket, after `sockets` sockets were served one by one, every
  /// `microseconds`.
  private func wait(sockets: Int32, each microseconds: Int64, behind served: Int = 1) -> Int {
    var gathering = Gathering()
    var now: Int64 = 1_000_000_000
    for i in 0..<1000 {
      gathering.note(8 + Int32(i) % sockets) { now }
      now += microseconds * 1000
    }
    return gathering.wait(behind: served)
  }

  @Test func `the wait for many busy sockets is a microsecond for each, and at most 50`() {
    #expect(wait(sockets: 20, each: 10) == 20_000)
    #expect(wait(sockets: 50, each: 10) == 50_000)
    #expect(wait(sockets: 1000, each: 10) == 50_000)
  }

  @Test func `there is no wait with few sockets, with little traffic, or when passes have much to do`() {
    #expect(wait(sockets: 1, each: 10) == 0)
    #expect(wait(sockets: 15, each: 1) == 0)
    #expect(wait(sockets: 50, each: 60) == 0)
    #expect(wait(sockets: 50, each: 10, behind: 7) == 0)
    #expect(wait(sockets: 50, each: 10, behind: 0) == 0)
    #expect(Gathering().wait(behind: 1) == 0)
  }

  @Test func `after a wait that ended late there is none for a hundred times the delay`() {
    var gathering = Gathering()
    var now: Int64 = 0
    func waits(afterMilliseconds milliseconds: Int) -> Bool {
      for i in 0..<milliseconds * 100 {
        gathering.note(Int32(i % 50)) { now }
        now += 10_000
      }
      return gathering.wait(behind: 1) > 0
    }
    #expect(waits(afterMilliseconds: 10))
    gathering.noteWait(due: now - 20_000, now: now)
    #expect(waits(afterMilliseconds: 0))
    gathering.noteWait(due: now - 2_000_000, now: now)
    #expect(!waits(afterMilliseconds: 0))
    #expect(!waits(afterMilliseconds: 190))
    #expect(waits(afterMilliseconds: 20))
  }

  @Test func `it ends with the traffic`() {
    var gathering = Gathering()
    var now: Int64 = 0
    for i in 0..<1000 {
      gathering.note(Int32(i % 50)) { now }
      now += 10_000
    }
    #expect(gathering.wait(behind: 1) > 0)
    for i in 0..<300 {
      gathering.note(Int32(i % 50)) { now }
      now += 1_000_000
    }
    #expect(gathering.wait(behind: 1) == 0)
  }
}
