/// A date and a time of day in the proleptic Gregorian calendar. The modules below `Drivers` cannot use Foundation.
package struct CivilTime: Hashable, Sendable {
  package let year: Int64
  /// 1 to 12.
  package let month: Int64
  package let day: Int64
  /// Days since Sunday.
  package let weekday: Int64
  package let millisecondOfDay: Int64

  /// - Parameter milliseconds: since 1970, already shifted to the wanted time zone
  package init(milliseconds: Int64) {
    let (days, inDay) = Self.floorDivide(milliseconds, 86_400_000)
    self.init(days: days, millisecondOfDay: inDay)
  }

  /// - Parameter days: since 1970
  package init(days: Int64, millisecondOfDay: Int64 = 0) {
    // Years begin in March, so that a leap day is the last day of its year. An era has 400 years (146,097 days), after
    // which the calendar repeats.
    let (era, dayOfEra) = Self.floorDivide(days + 719_468, 146_097)
    let yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
    let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
    let monthFromMarch = (5 * dayOfYear + 2) / 153
    month = monthFromMarch < 10 ? monthFromMarch + 3 : monthFromMarch - 9
    year = yearOfEra + era * 400 + (month <= 2 ? 1 : 0)
    day = dayOfYear - (153 * monthFromMarch + 2) / 5 + 1
    // The first day of 1970 was a Thursday.
    weekday = Self.floorDivide(days + 4, 7).remainder
    self.millisecondOfDay = millisecondOfDay
  }

  /// The days from 1970 to a date. A day beyond the end of its month continues in the following ones.
  package static func days(year: Int64, month: Int64, day: Int64) -> Int64 {
    let (era, yearOfEra) = floorDivide(month > 2 ? year : year - 1, 400)
    let dayOfYear: Int64 = (153 * ((month + 9) % 12) + 2) / 5 + day - 1
    return era * 146_097 + 365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100 + dayOfYear - 719_468
  }

  /// The format of log lines: `22 Nov 2026 18:49:29.123`.
  package var logText: String {
    "\(Self.padded(day, 2)) \(monthName) \(Self.padded(year, 4)) \(clock).\(Self.padded(millisecondOfDay % 1000, 3))"
  }

  /// The format of RFC 3339, for a time in UTC: `2026-11-22T18:49:29.123Z`.
  package var utcText: String {
    """
    \(Self.padded(year, 4))-\(Self.padded(month, 2))-\(Self.padded(day, 2))\
    T\(clock).\(Self.padded(millisecondOfDay % 1000, 3))Z
    """
  }

  /// The format of C's `ctime`: `Sun Nov 22 18:49:29 2026`.
  package var longText: String {
    let names = ["Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"]
    return "\(names[Int(weekday) % 7]) \(monthName) \(day < 10 ? " " : "")\(day) \(clock) \(year)"
  }

  private var clock: String {
    let seconds = millisecondOfDay / 1000
    return "\(Self.padded(seconds / 3600, 2)):\(Self.padded(seconds / 60 % 60, 2)):\(Self.padded(seconds % 60, 2))"
  }

  private var monthName: String {
    ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"][Int(month - 1) % 12]
  }

  private static func floorDivide(_ value: Int64, _ divisor: Int64) -> (quotient: Int64, remainder: Int64) {
    let (quotient, remainder) = value.quotientAndRemainder(dividingBy: divisor)
    return remainder < 0 ? (quotient - 1, remainder + divisor) : (quotient, remainder)
  }

  private static func padded(_ number: Int64, _ width: Int) -> String {
    let digits = "\(number)"
    return String(repeating: "0", count: max(0, width - digits.count)) + digits
  }
}
