public import Tern

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The times at which a recurring task runs. Each of these times is called a slot.
public struct Schedule: Hashable, Sendable {
  private enum Kind: Hashable {
    /// In milliseconds.
    case interval(Int64)
    case calendar(CronExpression)
  }
  private let kind: Kind

  /// A schedule with a slot at every multiple of `interval` since 1970, so that all instances agree on the times:
  /// `.every(.seconds(900))` runs at :00, :15, :30 and :45. An interval below 0.1 s is raised to 0.1 s.
  public static func every(_ interval: Duration) -> Schedule {
    Schedule(kind: .interval(max(100, interval.wholeMilliseconds)))
  }

  /// A schedule that follows a cron expression in a named time zone:
  /// `try .cron("30 3 * * mon-fri", in: "Europe/Berlin")`.
  ///
  /// - Throws: `configuration` for an invalid expression (``CronExpression``) or an unknown zone. On Linux, zones other
  ///   than GMT and UTC are unknown unless some file of the program has `import Foundation`; FoundationEssentials is
  ///   not enough.
  public static func cron(_ expression: String, in zoneName: String) throws(TernError) -> Schedule {
    // FoundationEssentials does not know the name UTC.
    if let zone: TimeZone = zoneName == "UTC" ? .gmt : TimeZone(identifier: zoneName) {
      return try cron(expression, in: zone)
    }
    let hasZones: Bool = TimeZone(identifier: "Europe/London") != nil
    let advice: String =
      hasZones
      ? "use a name such as Europe/Berlin" : "this program has no time zone data; add `import Foundation` to it"
    throw TernError(.configuration, "'\(expression)': the time zone '\(zoneName)' is unknown: \(advice)")
  }

  /// A schedule that follows a cron expression, in GMT unless you pass a time zone: `try .cron("30 3 * * mon-fri")`.
  ///
  /// - Throws: `configuration` for an invalid expression. See ``CronExpression``.
  public static func cron(_ expression: String, in timeZone: TimeZone = .gmt) throws(TernError) -> Schedule {
    Schedule(kind: .calendar(try CronExpression(expression, timeZone: timeZone)))
  }

  /// Returns the first scheduled time after `date`; `nil` if `date` is thousands of years away from the present.
  public func next(after date: Date) -> Date? {
    let time = date.timeIntervalSince1970 * 1000
    guard time.magnitude < Double(Self.timeMax) else { return nil }
    return next(after: Int(time.rounded(.down))).map { Date(timeIntervalSince1970: Double($0) / 1000) }
  }

  /// In milliseconds. There are no slots beyond the year 11 476, so that sums cannot overflow.
  private static let timeMax = 300_000_000_000_000

  /// In milliseconds since 1970.
  package func next(after time: Int) -> Int? {
    guard time.magnitude < Self.timeMax else { return nil }
    switch kind {
    case .interval(let length):
      let length = Int(length)
      return (time >= 0 ? time / length : (time - length + 1) / length) * length + length
    case .calendar(let expression):
      return expression.next(after: Int64(time >= 0 ? time / 1000 : (time - 999) / 1000)).map { Int($0) * 1000 }
    }
  }
}

extension Schedule {
  /// As stored: `every 900000`, or `cron Europe/Berlin 0 6 * * *`.
  var text: String {
    switch kind {
    case .interval(let length): "every \(length)"
    case .calendar(let expression): "cron \(expression.timeZone.identifier) \(expression)"
    }
  }

  static func parse(_ text: String) -> Schedule? {
    let words: [String] = text.split(separator: " ", maxSplits: 2).map(String.init)
    if words.count == 2, words[0] == "every" { return Int64(words[1]).map { every(.milliseconds($0)) } }
    return words.count == 3 && words[0] == "cron" ? try? cron(words[2], in: words[1]) : nil
  }
}

/// What a recurring task does about scheduled times (slots) that it missed because all instances were down, or because
/// there was no leader.
public enum MissedSlots: Hashable, Sendable {
  /// Runs only the latest missed slot, and skips that slot too if it is older than the given duration.
  case skip(after: Duration)
  /// Runs only the latest missed slot, however old it is.
  case runLatest
  /// Runs all missed slots, one after the other, but at most the latest thousand.
  case runAll

  /// Selects the slots to run.
  package func chosen(from due: [Int], at now: Int) -> [Int] {
    switch self {
    case .skip(let age): due.last.map { now - $0 <= Int(age.wholeMilliseconds) ? [$0] : [] } ?? []
    case .runLatest: due.suffix(1)
    case .runAll: due
    }
  }
}

/// Marks slots as run, and puts them into the task's queue, in one transaction.
///
/// The queue of the task NAME is `schedule:NAME`. So `{tern:jobs}:slot:schedule:NAME` holds the task's last slot, and
/// `{tern:jobs}:schedule:schedule:NAME` holds the schedule that an instance has run last. See `JobKeys`.
package struct TickSchedule: AssumingCommand, RunsWhenMemoryIsFull {
  package static let name = "SCHEDULE.TICK"
  package var task: Bytes
  /// The last slot that the caller knows to be handled.
  package var last = 0
  /// The last slot to handle now; 0 to only read the state.
  package var next = 0
  /// The slots to run.
  package var slots: [Int] = []
  /// Whether a slot is skipped while the previous run continues.
  package var isExclusive = true
  /// Replaces the stored `Schedule.text`. The caller has no slots left to handle.
  package var schedule: String?

  package init(task: Bytes) { self.task = task }

  package struct Answer: Codable, Hashable, Sendable {
    package var last: Int
    /// The leader's clock, in milliseconds since 1970.
    package var now: Int
    /// The stored `Schedule.text`, or an empty text.
    package var schedule: String
    package var isPaused: Bool?
  }

  static let queue = "schedule:"
  /// If the clock is set back by less than this, tasks wait. If by more, slots are repeated.
  static let setBackMax = 600_000

  package var keys: [Bytes] { [JobKeys(Self.queue(of: task)).slot] + JobKeys(Self.queue(of: task)).all }

  static func queue(of task: Bytes) -> Bytes { Bytes(Array(queue.utf8) + task.array) }

  package func run(_ db: borrowing Writer) throws -> Answer {
    let key = JobKeys(Self.queue(of: task)).slot
    let now = Int(db.unixMilliseconds)
    let scheduleKey: Bytes = JobKeys(Self.queue(of: task)).schedule
    if let schedule { try db.set(scheduleKey, schedule) }
    let text: String = try db.get(scheduleKey, as: Bytes.self).map { String($0) } ?? ""
    let stored = try db.get(key, as: Int.self)
    guard let stored, stored >= 0, stored <= now + Self.setBackMax else {
      // Slots before the first start count as handled. A client may have stored any number.
      try db.set(key, now)
      return Answer(last: now, now: now, schedule: text)
    }
    guard next > stored, last == stored, next <= now else {
      return Answer(last: stored, now: now, schedule: text, isPaused: db.exists(JobKeys(Self.queue(of: task)).paused))
    }
    try db.set(key, next)
    for slot in slots {
      let payload = Bytes(try db.coder.encode(ScheduledSlot(time: slot)))
      _ = try db.addJob(
        JobKeys(Self.queue(of: task)), payload, delay: 0, priority: 0, unique: isExclusive ? "slot" : nil)
    }
    return Answer(last: next, now: now, schedule: text)
  }
}

/// The job for each run of a recurring task.
struct ScheduledSlot: Job {
  /// In milliseconds since 1970.
  var time: Int
}
