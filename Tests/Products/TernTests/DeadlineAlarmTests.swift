import Synchronization
import TernDrivers
import Testing
import VirtualClock

@testable import Tern

@Suite struct DeadlineAlarmTests {
  /// Uses the alarm as a queue does.
  private final class Owner: Sendable {
    let clock = VirtualClock()
    let alarm: DeadlineAlarm
    let deadlines = Mutex<[Int64]>([])

    init() { alarm = DeadlineAlarm(clock.host) }

    var now: Int64 { clock.host.monotonicNanoseconds() / 1_000_000 }
    var waitingCount: Int { deadlines.withLock { $0.count } }

    func wait(for milliseconds: Int64) {
      let deadline = now + milliseconds
      deadlines.withLock { $0.append(deadline) }
      alarm.set(for: deadline, ring)
    }

    @Sendable func ring() {
      deadlines.withLock { $0.removeAll { $0 <= now } }
      if let next = deadlines.withLock({ $0.min() }) { alarm.set(for: next, ring) }
    }
  }

  @Test func `an earlier deadline overtakes a later one, and both are met`() async throws {
    let owner = Owner()
    for milliseconds: Int64 in [2000, 20, 200] { owner.wait(for: milliseconds) }
    for (pause, waiting) in [(100, 2), (1000, 1), (1000, 0)] {
      try await owner.clock.sleep(for: .milliseconds(pause))
      #expect(owner.waitingCount == waiting)
    }
  }
}
