import Foundation
import Tern
import TernServices
import TernTesting
import Testing
import VirtualClock

@Suite struct ScheduleTests {
  private let clock: VirtualClock = VirtualClock()

  /// Times without a zone are the zone's own.
  private func date(_ text: String) throws -> Date { try Date(text + "Z", strategy: .iso8601) }

  private func slots(_ expression: String, _ zone: String, after start: String, _ count: Int) throws -> [String] {
    let schedule = try Schedule.cron(expression, in: zone)
    var (time, found): (Date, [String]) = (try date(start), [])
    while found.count < count, let next = schedule.next(after: time) {
      found.append(String(next.formatted(.iso8601).dropLast()))
      time = next
    }
    return found
  }

  @Test(arguments: [
    ("*/20 * * * *", ["2026-12-22T22:20:00", "2026-12-22T22:40:00", "2026-12-22T23:00:00"]),
    ("30 3 * * mon-fri", ["2026-12-23T03:30:00", "2026-12-24T03:30:00", "2026-12-25T03:30:00", "2026-12-28T03:30:00"]),
    ("15 10-12/2 1,15 jan,jul *", ["2027-01-01T10:15:00", "2027-01-01T12:15:00", "2027-01-15T10:15:00"]),
    ("0 0 13 * fri", ["2026-12-25T00:00:00", "2027-01-01T00:00:00", "2027-01-08T00:00:00", "2027-01-13T00:00:00"]),
    ("0 12 29 2 *", ["2028-02-29T12:00:00", "2032-02-29T12:00:00"]),
    ("0 0 * * 7", ["2026-12-27T00:00:00", "2027-01-03T00:00:00"]),
    ("*/25 59 23 * * *", ["2026-12-22T23:59:00", "2026-12-22T23:59:25", "2026-12-22T23:59:50", "2026-12-23T23:59:00"]),
    ("@hourly", ["2026-12-22T23:00:00", "2026-12-23T00:00:00"]), ("@yearly", ["2027-01-01T00:00:00"]),
    ("0 0 * * mon-sun", (23...29).map { "2026-12-\($0)T00:00:00" }),
    ("0 0 * * sat-sun", ["2026-12-26T00:00:00", "2026-12-27T00:00:00", "2027-01-02T00:00:00"]),
    ("0 0 * * sun-sun", ["2026-12-27T00:00:00", "2027-01-03T00:00:00"]),
    ("*/60 * * * *", ["2026-12-22T23:00:00", "2026-12-23T00:00:00"]),
    ("0 */24 * * *", ["2026-12-23T00:00:00", "2026-12-24T00:00:00"]),
  ])
  func `an expression means what crontab says`(expression: String, expected: [String]) throws {
    #expect(try slots(expression, "GMT", after: "2026-12-22T22:00:00", expected.count) == expected)
  }

  @Test(arguments: [
    "", "* * * *", "60 * * * *", "* 24 * * *", "* * 0 * *", "* * * 13 *", "* * * * 8", "5-1 * * * *", "*/0 * * * *",
    "a * * * *",
    "1,,2 * * * *", "0 0 30 feb *", "@never", "-1 * * * *", "1- * * * *", "* * * * * * *", "+1 * * * *",
    "99999999999999999999 * * * *",
    "*/61 * * * *", "0 */25 * * *", "0 0 * * */8", "0 0 * * fri-mon", "0 0 * dec-jan *", "0 23-0 * * *",
  ])
  func `an expression that is wrong is refused`(expression: String) {
    #expect {
      try Schedule.cron(expression)
    } throws: { ($0 as? TernError)?.code == .configuration }
  }

  @Test func `an unknown time zone is an error that names it`() throws {
    let error: TernError? = #expect(throws: TernError.self) { try Schedule.cron("0 6 * * *", in: "Europe/Berlim") }
    #expect(error?.code == .configuration && error?.message.contains("'Europe/Berlim'") == true)
    #expect(try Schedule.cron("0 6 * * *", in: "UTC") == Schedule.cron("0 6 * * *"))
  }

  @Test func `where clocks are set forward, a time that does not exist is the moment of the change`() throws {
    // 02:00 becomes 03:00, which is 01:00 GMT.
    #expect(
      try slots("30 2 * * *", "Europe/Berlin", after: "2026-03-28T00:00:00", 3) == [
        "2026-03-28T01:30:00", "2026-03-29T01:00:00", "2026-03-30T00:30:00",
      ])
    #expect(
      try slots("*/30 * * * *", "Europe/Berlin", after: "2026-03-29T00:00:00", 4) == [
        "2026-03-29T00:30:00", "2026-03-29T01:00:00", "2026-03-29T01:30:00", "2026-03-29T02:00:00",
      ])
  }

  @Test func `where clocks are set back, a time that comes twice counts once, but every hour is every hour`() throws {
    // 03:00 becomes 02:00, which is 01:00 GMT.
    #expect(
      try slots("30 2 * * *", "Europe/Berlin", after: "2026-10-24T12:00:00", 2) == [
        "2026-10-25T00:30:00", "2026-10-26T01:30:00",
      ])
    #expect(
      try slots("*/30 * * * *", "Europe/Berlin", after: "2026-10-24T23:45:00", 6) == [
        "2026-10-25T00:00:00", "2026-10-25T00:30:00", "2026-10-25T01:00:00", "2026-10-25T01:30:00",
        "2026-10-25T02:00:00",
        "2026-10-25T02:30:00",
      ])
    // Half an hour, in April.
    #expect(
      try slots("0 * * * *", "Australia/Lord_Howe", after: "2026-04-04T13:30:00", 3) == [
        "2026-04-04T14:00:00", "2026-04-04T15:30:00", "2026-04-04T16:30:00",
      ])
  }

  @Test func `an interval has the same slots on every instance`() throws {
    let schedule = Schedule.every(.seconds(900))
    #expect(schedule.next(after: try date("2026-12-22T22:07:00")) == (try date("2026-12-22T22:15:00")))
    #expect(schedule.next(after: try date("2026-12-22T22:15:00")) == (try date("2026-12-22T22:30:00")))
    #expect(schedule.next(after: try date("1969-12-31T23:59:00")) == (try date("1970-01-01T00:00:00")))
  }

  @Test(arguments: [Int.min, Int.max])
  func `a slot that a client has stored may be any number`(slot: Int) throws {
    for schedule in [Schedule.every(.seconds(1)), try .cron("0 0 1 1 *")] { #expect(schedule.next(after: slot) == nil) }
    #expect(
      Schedule.every(.seconds(1)).next(after: Date(timeIntervalSince1970: slot < 0 ? -.infinity : .infinity)) == nil)
    let cluster = SimulatedCluster(seed: 1, clients: 0, durability: .quorum)
    let answer = try cluster.writeUncommitted { db in
      try db.set("{tern:jobs}:slot:schedule:tick", slot)
      return try TickSchedule(task: Bytes("tick")).run(db)
    }
    #expect(answer.last == answer.now)
  }

  @Test func `after a pause, slots are left out or run as asked`() throws {
    let schedule = Schedule.every(.seconds(1))
    let due = ScheduleClock.due(schedule, after: 0, until: 5_500)
    #expect(due == [1000, 2000, 3000, 4000, 5000])
    #expect(MissedSlots.runAll.chosen(from: due, at: 5_500) == due)
    #expect(MissedSlots.runLatest.chosen(from: due, at: 5_500) == [5000])
    #expect(MissedSlots.skip(after: .seconds(1)).chosen(from: due, at: 5_500) == [5000])
    #expect(MissedSlots.skip(after: .milliseconds(400)).chosen(from: due, at: 5_500) == [])
    // After years, only the requested part is computed.
    #expect(ScheduleClock.due(schedule, after: 0, until: 1_700_000_000_000).last == 1_700_000_000_000)
    #expect(ScheduleClock.due(schedule, after: 0, until: 1_700_000_000_000).count == 1000)
    #expect(ScheduleClock.due(try .cron("0 0 29 feb *"), after: 0, until: 1_700_000_000_000).count == 13)
  }

  @Test func `a recurring task runs each of its slots once, on one of its instances`() async throws {
    let node = try clock.startNode()
    defer { node.stop() }
    let slots = Shared<[Date]>([])
    let tasks = (0..<3).map { _ in
      Services(node.keyspace).recurring("tick", .every(.milliseconds(100)), missed: .runAll) { slot, _ in
        slots.change { $0.append(slot) }
      }
    }
    let running = tasks.map { task in Task { try await task.run() } }
    try await clock.wait(for: "the task") { slots.value.count >= 5 }
    for task in running { task.cancel() }
    for task in running { _ = await task.result }
    let found = slots.value.map { ($0.timeIntervalSince1970 * 10).rounded() }
    #expect(found == (0..<found.count).map { found[0] + Double($0) })
  }
}
