public import Tern
internal import TernWire

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// A set of calendar times, in the syntax of crontab(5): minute, hour, day of the month, month, day of the week. An
/// optional sixth field in front holds the seconds. Forms such as `*/5`, `1-5`, `mon,fri`, `mon-sun` and `@daily` are
/// supported. If both the day of the month and the day of the week are restricted, a date needs to match only one of
/// them. A step restarts at the beginning of its field's range, so `*/60` in the minutes means every hour, and `*/90`
/// is an error.
///
/// When clocks are set forward, a skipped time is replaced by the moment of the change. When clocks are set back, a
/// time that occurs twice matches only once. An expression whose hour field is `*` or `*/n` simply keeps following the
/// clock in both cases.
public struct CronExpression: Hashable, Sendable, CustomStringConvertible {
  /// The text of the expression, as it was written.
  public let description: String
  /// The time zone of the expression's times.
  public let timeZone: TimeZone
  private let seconds, minutes, hours, days, months, weekdays: UInt64
  private let isEveryHour: Bool
  private let isEitherDay: Bool

  /// Parses a cron expression, whose times are in `timeZone`.
  ///
  /// - Throws: `configuration` if the expression is invalid, or if no date matches it, as with 30 February.
  public init(_ text: String, timeZone: TimeZone = .gmt) throws(TernError) {
    var fields = text.split(whereSeparator: \.isWhitespace).map { $0.lowercased() }
    if fields.count == 1, let meaning = Self.names[fields[0]] {
      fields = meaning.split(separator: " ").map(String.init)
    }
    if fields.count == 5 { fields.insert("0", at: 0) }
    guard fields.count == 6 else {
      throw TernError(.configuration, "'\(text)' is not a cron expression: it needs 5 fields, or 6 with seconds")
    }
    seconds = try Self.field(fields[0], 0...59, "seconds", in: text)
    minutes = try Self.field(fields[1], 0...59, "minutes", in: text)
    hours = try Self.field(fields[2], 0...23, "hours", in: text)
    days = try Self.field(fields[3], 1...31, "days of the month", in: text)
    months = try Self.field(fields[4], 1...12, "months", Self.monthNames, in: text)
    let week = try Self.field(
      fields[5], 0...7, "days of the week", ["sun", "mon", "tue", "wed", "thu", "fri", "sat"], in: text)
    // Sunday is 0 and 7.
    weekdays = week | week >> 7
    isEveryHour = fields[2].hasPrefix("*")
    isEitherDay = !(fields[3].hasPrefix("*") || fields[3] == "?" || fields[5].hasPrefix("*") || fields[5] == "?")
    description = text
    self.timeZone = timeZone
    guard nextLocal(after: 0) != nil else { throw TernError(.configuration, "'\(text)' matches no date") }
  }

  private static let monthNames = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"]
  private static let names = [
    "@yearly": "0 0 1 1 *", "@annually": "0 0 1 1 *", "@monthly": "0 0 1 * *", "@weekly": "0 0 * * 0",
    "@daily": "0 0 * * *",
    "@midnight": "0 0 * * *", "@hourly": "0 * * * *",
  ]

  /// The values of a field as bits.
  private static func field(
    _ field: String, _ range: ClosedRange<Int>, _ what: String, _ names: [String] = [], in text: String
  ) throws(TernError) -> UInt64 {
    let wrong = TernError(
      .configuration, "'\(text)': '\(field)' is wrong for \(what), which are \(range.lowerBound) to \(range.upperBound)"
    )
    func number(_ word: Substring) throws(TernError) -> Int {
      if let position = names.firstIndex(of: String(word)) { return position + range.lowerBound }
      guard word.utf8.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }), let value = Int(word),
        range.contains(value)
      else { throw wrong }
      return value
    }
    // Days of the week have one number more than names, as Sunday is also the last.
    let period: Int = names.isEmpty ? range.count : names.count
    var bits: UInt64 = 0
    for part in field.split(separator: ",", omittingEmptySubsequences: false) {
      let halves = part.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
      var step = 1
      if halves.count == 2 {
        guard let value = Int(halves[1]), value > 0 else { throw wrong }
        guard value <= period else {
          throw TernError(
            .configuration,
            "'\(text)': a step of \(what) is at most \(period); for a longer interval, use Schedule.every")
        }
        step = value
      }
      let ends = halves[0].split(separator: "-", maxSplits: 1, omittingEmptySubsequences: false)
      let values: ClosedRange<Int>
      if halves[0] == "*" || halves[0] == "?" {
        values = range
      } else {
        let first = try number(ends[0])
        var last = ends.count == 2 ? try number(ends[1]) : halves.count == 2 ? range.upperBound : first
        if last < first, range.contains(last + period) { last += period }
        guard first <= last else { throw wrong }
        values = first...last
      }
      for value in stride(from: values.lowerBound, through: values.upperBound, by: step) { bits |= 1 << UInt64(value) }
    }
    return bits
  }

  // MARK: the next time

  /// Returns the first time after `date` that matches the expression; `nil` if `date` is thousands of years away from
  /// the present.
  public func next(after date: Date) -> Date? {
    let time = date.timeIntervalSince1970
    guard time > -1e11, time < 3e11 else { return nil }
    return next(after: Int64(time.rounded(.down))).map { Date(timeIntervalSince1970: Double($0)) }
  }

  /// The time zone's offset from GMT, in seconds.
  private func offset(_ time: Int64) -> Int64 {
    Int64(timeZone.secondsFromGMT(for: Date(timeIntervalSince1970: Double(time))))
  }

  func next(after time: Int64) -> Int64? {
    let own = offset(time)
    var local = time + own
    // A few times may be left out because the clocks are changed.
    while let next = nextLocal(after: local) {
      local = next
      // Clocks are not changed twice within two days.
      let (before, after) = (offset(next - 86_400), offset(next + 86_400))
      var found = [next - before, next - after].filter { next - $0 == offset($0) }.sorted()
      if isEveryHour {
        if let repeated = repeatedHour(after: time, own) { found.append(repeated) }
        if let first = found.filter({ $0 > time }).min() { return first }
      } else {
        // The first of two. If there is none, the moment of the change.
        let first = found.first ?? change(between: next - 86_400, and: next + 86_400)
        if first > time { return first }
      }
    }
    return nil
  }

  /// The first time after the next change, if clocks are soon set back: by the clock, it may be before `time`.
  private func repeatedHour(after time: Int64, _ own: Int64) -> Int64? {
    let soon = offset(time + 10_800)
    guard soon < own else { return nil }
    return nextLocal(after: change(between: time, and: time + 10_800) + soon - 1).map { $0 - soon }
  }

  /// When clocks are changed between two times with different offsets.
  private func change(between first: Int64, and last: Int64) -> Int64 {
    let old = offset(first)
    var (low, high) = (first, last)
    while high - low > 1 {
      let middle = low + (high - low) / 2
      if offset(middle) == old { low = middle } else { high = middle }
    }
    return high
  }

  /// The first match after a local time, which is in seconds as if it were GMT.
  private func nextLocal(after time: Int64) -> Int64? {
    let start = time + 1
    var day = start >= 0 ? start / 86_400 : (start - 86_399) / 86_400
    var second = Int(start - day * 86_400)
    // 29 February is at most eight years away.
    for _ in 0..<3_700 {
      if matches(day), let found = timeOfDay(from: second) { return day * 86_400 + Int64(found) }
      (day, second) = (day + 1, 0)
    }
    return nil
  }

  private func matches(_ day: Int64) -> Bool {
    let date: CivilTime = CivilTime(days: day)
    guard months >> UInt64(date.month) & 1 == 1 else { return false }
    let isDay = days >> UInt64(date.day) & 1 == 1
    let isWeekday = weekdays >> UInt64(date.weekday) & 1 == 1
    return isEitherDay ? isDay || isWeekday : isDay && isWeekday
  }

  private func timeOfDay(from second: Int) -> Int? {
    func first(_ bits: UInt64, from value: Int) -> Int? {
      let rest = value < 64 ? bits >> UInt64(value) : 0
      return rest == 0 ? nil : value + rest.trailingZeroBitCount
    }
    let (hour, minute) = (second / 3600, second / 60 % 60)
    if hours >> UInt64(hour) & 1 == 1 {
      if minutes >> UInt64(minute) & 1 == 1, let found = first(seconds, from: second % 60) {
        return hour * 3600 + minute * 60 + found
      }
      if let next = first(minutes, from: minute + 1) { return hour * 3600 + next * 60 + seconds.trailingZeroBitCount }
    }
    guard let next = first(hours, from: hour + 1) else { return nil }
    return next * 3600 + minutes.trailingZeroBitCount * 60 + seconds.trailingZeroBitCount
  }
}
