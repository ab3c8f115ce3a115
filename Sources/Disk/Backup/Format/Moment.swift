import TernWire

/// Converts between milliseconds since 1970 and the textual times that operators use, as in `--restore-to`.
package enum Moment {
  /// Formats a time in UTC, for example as `2026-12-26T10:00:00.000Z`.
  package static func text(_ milliseconds: Int64) -> String { CivilTime(milliseconds: milliseconds).utcText }

  /// Parses a time, and returns it in milliseconds since 1970. The accepted forms are RFC 3339 and its usual variants,
  /// seconds since 1970, a timestamp from the server log (`26 Dec 2026 10:00:00.000`), and a relative time (`10m ago`).
  ///
  /// - Parameter localOffset: Returns the local time zone's offset east of UTC, in seconds, at a given time. It is
  ///   needed for timestamps from the server log, which are in local time and have no zone.
  package static func parse(_ given: String, now: Int64, localOffset: (Int64) -> Int64) throws(BackupError) -> Int64 {
    let words: [Substring] = given.uppercased().split(whereSeparator: \.isWhitespace)
    if words.last == "AGO", let seconds = TimeSpan.seconds(words.dropLast().joined().utf8), seconds < now / 1000 {
      return now - seconds * 1000
    }
    let whole: Reader = Reader(rest: Array(words.joined(separator: " ").utf8)[...])
    var reader: Reader = whole
    if let seconds = reader.number(digits: 9...11) {
      let time: Int64 = seconds * 1000 + reader.fraction()
      if reader.rest.isEmpty { return time }
    }
    reader = whole
    if let midnight = reader.numericDate(), let time = reader.timeOfDay() {
      guard !reader.rest.isEmpty else {
        throw BackupError("'\(given)' has no time zone: add Z for UTC, or an offset such as +01:00")
      }
      if let offset = reader.zone() { return midnight + time - offset }
    }
    reader = whole
    if let midnight = reader.logDate(), let time = reader.timeOfDay() {
      let local: Int64 = midnight + time
      if let offset = reader.zone() { return local - offset }
      // Near a daylight saving change, the UTC offsets of the previous day and the next day differ, so both are tried.
      // A local time that was skipped matches neither offset, and a local time that occurred twice matches both.
      let offsets: Set<Int64> = Set([-1, 1].map { localOffset(local + $0 * 86_400_000) }).filter {
        localOffset(local - $0 * 1000) == $0
      }
      if reader.rest.isEmpty {
        guard offsets.count == 1, let offset = offsets.first else {
          throw BackupError("the clocks were changed at '\(given)': add a time zone, such as +01:00")
        }
        return local - offset * 1000
      }
    }
    throw BackupError(
      "'\(given)' is not a time like 2026-12-26T10:00:00Z or '10m ago', or its zone is not Z, UTC or an offset")
  }

  /// A cursor that parses the components of a time from upper-case text. Dates, times of day, fractions of a second and
  /// zone offsets are all returned in milliseconds.
  private struct Reader {
    var rest: ArraySlice<UInt8>

    private static let months: [String] = [
      "JAN", "FEB", "MAR", "APR", "MAY", "JUN", "JUL", "AUG", "SEP", "OCT", "NOV", "DEC",
    ]

    mutating func skip(_ texts: String...) -> Bool {
      guard let text = texts.first(where: { rest.starts(with: $0.utf8) }) else { return false }
      rest = rest.dropFirst(text.utf8.count)
      return true
    }

    mutating func number(digits: ClosedRange<Int> = 2...2) -> Int64? {
      let part: ArraySlice<UInt8> = rest.prefix(digits.upperBound).prefix { (48...57).contains($0) }
      guard digits.contains(part.count) else { return nil }
      rest = rest.dropFirst(part.count)
      return part.reduce(0) { $0 * 10 + Int64($1 - 48) }
    }

    mutating func fraction() -> Int64 {
      guard skip(".", ",") else { return 0 }
      var sum: Int64 = 0
      var weight: Int64 = 100
      while let digit = number(digits: 1...1) {
        sum += digit * weight
        weight /= 10
      }
      return sum
    }

    /// Parses a date such as `2026-12-26T`, including the separator before the time. Returns that day's midnight in
    /// UTC.
    mutating func numericDate() -> Int64? {
      guard let year = number(digits: 4...4), skip("-"), let month = number(), skip("-"), let day = number(),
        skip("T", " ")
      else {
        return nil
      }
      return Self.midnight(year: year, month: month, day: day)
    }

    /// Parses a date in the format of the server log, such as `26 DEC 2026`, and the space after it. Returns that day's
    /// midnight in UTC.
    mutating func logDate() -> Int64? {
      guard let day = number(digits: 1...2), let month = Self.months.firstIndex(where: { skip(" \($0) ") }),
        let year = number(digits: 4...4), skip(" ")
      else { return nil }
      return Self.midnight(year: year, month: Int64(month + 1), day: day)
    }

    mutating func timeOfDay() -> Int64? {
      guard let hour = number(), skip(":"), let minute = number(), let second = skip(":") ? number() : 0 else {
        return nil
      }
      let isInRange: Bool = hour < 24 && minute < 60 && second < 60
      guard isInRange else { return nil }
      return ((hour * 60 + minute) * 60 + second) * 1000 + fraction()
    }

    /// Returns the offset east of UTC if the remaining text is exactly a time zone, such as `Z` or `+01:00`, and nil
    /// otherwise. The cursor does not advance.
    func zone() -> Int64? {
      var zone: Reader = self
      _ = zone.skip(" ")
      if zone.skip("Z", "UTC", "GMT") { return zone.rest.isEmpty ? 0 : nil }
      let sign: Int64 = zone.rest.first == UInt8(ascii: "-") ? -1 : 1
      guard zone.skip("+", "-"), let hours = zone.number(),
        let minutes = zone.skip(":") || !zone.rest.isEmpty ? zone.number() : 0
      else { return nil }
      let isInRange: Bool = hours < 24 && minutes < 60
      guard zone.rest.isEmpty, isInRange else { return nil }
      return sign * (hours * 60 + minutes) * 60_000
    }

    /// Returns the start of the given day in UTC, in milliseconds since 1970, or nil if the calendar has no such date.
    private static func midnight(year: Int64, month: Int64, day: Int64) -> Int64? {
      let days: Int64 = CivilTime.days(year: year, month: month, day: day)
      let date: CivilTime = CivilTime(days: days)
      return date.month == month && date.day == day ? days * 86_400_000 : nil
    }
  }
}
