import Tern
import TernServices
import Testing
import VirtualClock

@Suite struct ScheduleChangeTests {
  private let clock = VirtualClock()

  /// Sets the clock to half past that hour of a day in 2040, and starts two instances, which take turns.
  ///
  /// - Returns: the hours of the slots that they queue
  private func start(_ schedule: Schedule, at hour: Int, on node: Node) throws -> [Int] {
    let midnight = 25_600 * 86_400_000
    clock.moveWallClock(
      by: .milliseconds(
        midnight + hour * 3_600_000 + 1_800_000 - Int(try node.standalone().read { $0.unixMilliseconds })))
    var instances = Array(repeating: ScheduleClock("task", schedule, .runAll), count: 2)
    for turn in [0, 0, 1, 0, 1, 1] {
      _ = instances[turn].answered(try node.standalone().write { try $0.run(instances[turn].request) }, after: 0)
    }
    let jobs = try node.standalone().hvals("{tern:jobs}:data:schedule:task")
    try node.standalone().delete("{tern:jobs}:data:schedule:task")
    return jobs.compactMap { Int(String($0).filter(\.isNumber)) }.map { ($0 - midnight) / 3_600_000 }.sorted()
  }

  @Test func `only slots that were due count as missed, through changes and rollbacks`() throws {
    let node = try clock.startNode()
    defer { node.stop() }
    #expect(try start(.cron("0 6 * * *"), at: 0, on: node) == [])
    #expect(try start(.cron("0 6 * * *"), at: 6, on: node) == [6])
    #expect(try start(.cron("0 9 * * *", in: "Europe/Berlin"), at: 10, on: node) == [])
    #expect(try start(.cron("0 6 * * *"), at: 31, on: node) == [])
    #expect(try start(.every(.seconds(7200)), at: 56, on: node) == [54])
    #expect(try start(.every(.seconds(3600)), at: 60, on: node) == [58, 60])
    #expect(try start(.every(.seconds(3600)), at: 62, on: node) == [61, 62])
  }

  @Test func `an instance sends its schedule if the leader has stored none`() throws {
    let text = #"{"last":1,"now":1,"schedule":""}"#
    var instance = ScheduleClock("task", .every(.seconds(60)), .runLatest)
    _ = instance.answered(try JSONValueCoder().decode(TickSchedule.Answer.self, from: Array(text.utf8)), after: 0)
    #expect(instance.request.schedule == "every 60000")
  }
}
