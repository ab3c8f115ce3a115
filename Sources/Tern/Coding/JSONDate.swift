internal import TernEngine

/// Dates as ISO 8601 in UTC, such as `2025-03-01T12:00:00.250Z`. Times are seconds since 2001, as in `Date`.
///
/// Foundation's parser takes at most nine digits of a fraction. They represent every `Date` exactly, except within 97
/// days of the start of
/// 2001. Like Foundation, this uses the Julian calendar before 15 October 1582, which `Date.distantPast` depends on.
enum JSONDate {
  enum Format {
    case iso8601, secondsSince1970
    /// For `ExactForm`: ISO 8601, and `2` is only an integer, while `2.0` is not.
    case exact
  }

  /// Foundation writes times outside of this range as its bounds.
  private static var range: ClosedRange<Double> { -211_845_067_200...15_927_175_497_600 }
  /// Julian day numbers.
  private static var referenceDay: Int { 2_451_911 }
  private static var firstDayOf1970: Int { 2_440_588 }
  private static var firstGregorianDay: Int { 2_299_161 }

  /// The time that is read back after this one was written.
  @inline(__always)
  static func stored(_ time: Double) -> Double {
    guard time.magnitude < 0x1p23 else { return time.isNaN ? time : min(max(time, range.lowerBound), range.upperBound) }
    let whole: Double = time.rounded(.down)
    return Self.time(Int(whole), nanoseconds: Int((time - whole) * 1e9 + 0.5))
  }

  /// - Parameter time: not NaN.
  static func write(_ time: Double, to buffer: inout JSONBuffer) {
    let time: Double = min(max(time, range.lowerBound), range.upperBound)
    var whole: Int = Int(time.rounded(.down))
    var (fraction, width): (Int, Int) = (0, 0)
    if Double(whole) != time {
      // The shortest of milliseconds, microseconds and nanoseconds that reads back equal.
      var scale: Int = 1
      repeat {
        (scale, width) = (scale * 1000, width + 3)
        fraction = Int((time - Double(whole)) * Double(scale) + 0.5)
      } while width < 9 && Self.time(whole, nanoseconds: fraction * (1_000_000_000 / scale)) != time
      if fraction == scale { (whole, fraction) = (whole + 1, 0) }
    }
    let sinceDayZero: Int = whole + referenceDay * 86400
    let (year, month, day) = date(ofDay: sinceDayZero / 86400)
    let second: Int = sinceDayZero % 86400
    @inline(__always)
    func part(_ separator: Unicode.Scalar, _ value: Int, width: Int = 2) {
      buffer.append(separator)
      buffer.append(digits: UInt64(value.magnitude), width: width)
    }
    if year < 0 { buffer.append("\"") }
    part(year < 0 ? "-" : "\"", year, width: 4)
    part("-", month)
    part("-", day)
    part("T", second / 3600)
    part(":", second / 60 % 60)
    part(":", second % 60)
    if fraction > 0 { part(".", fraction, width: width) }
    buffer.append("Z")
    buffer.append("\"")
  }

  /// Also reads offsets from UTC. Nil if the text is not a date.
  ///
  /// - Parameter text: the contents of a string, followed by its closing quote.
  static func read(_ text: UnsafePointer<UInt8>) -> Double? {
    var next: UnsafePointer<UInt8> = text
    @inline(__always)
    func skip(_ character: Unicode.Scalar) -> Bool {
      guard UInt32(next.pointee) == character.value else { return false }
      next += 1
      return true
    }
    @inline(__always)
    func number(digitsMax: Int = 2, from least: Int = 0, to most: Int) -> Int? {
      var (value, count): (Int, Int) = (0, 0)
      while count < digitsMax, next[count] &- 0x30 < 10 {
        (value, count) = (value &* 10 &+ Int(next[count] &- 0x30), count &+ 1)
      }
      next += count
      return count > 0 && value >= least && value <= most ? value : nil
    }
    let era: Int = skip("-") ? -1 : 1
    guard let year = number(digitsMax: 6, to: era < 0 ? 4713 : 999_999), skip("-"), let month = number(from: 1, to: 12),
      skip("-"),
      let day = number(from: 1, to: 31), skip("T"), let hour = number(to: 24), skip(":"), let minute = number(to: 59),
      skip(":"),
      let second = number(to: 60)
    else { return nil }
    var nanoseconds: Int = 0
    if skip(".") {
      let start: UnsafePointer<UInt8> = next
      guard let fraction = number(digitsMax: 9, to: 999_999_999) else { return nil }
      nanoseconds = fraction
      for _ in (next - start)..<9 { nanoseconds &*= 10 }
      while next.pointee &- 0x30 < 10 { next += 1 }
    }
    var offset: Int = 0
    if !skip("Z"), !skip("z") {
      let sign: Int = skip("-") ? -1 : 1
      guard sign < 0 || skip("+"), let hours = number(to: 24) else { return nil }
      _ = skip(":")
      offset = sign * (hours * 3600 + (number(to: 99) ?? 0) * 60)
    }
    guard skip("\"") else { return nil }
    let days: Int = dayNumber(era * year, month, day) - referenceDay
    return time(days * 86400 + hour * 3600 + minute * 60 + second - offset, nanoseconds: nanoseconds)
  }

  private static func time(_ seconds: Int, nanoseconds: Int) -> Double { Double(seconds) + Double(nanoseconds) / 1e9 }

  // In the Julian calendar, years count from March of 4801 BC, so that the leap day is the last of its year and no
  // quotient is negative.

  private static func dayNumber(_ year: Int, _ month: Int, _ day: Int) -> Int {
    let gregorian: Int = Int(CivilTime.days(year: Int64(year), month: Int64(month), day: Int64(day))) + firstDayOf1970
    if gregorian >= firstGregorianDay { return gregorian }
    let years: Int = year + (month > 2 ? 4800 : 4799)
    return day + (153 * ((month + 9) % 12) + 2) / 5 + 365 * years + years / 4 - 32083
  }

  private static func date(ofDay number: Int) -> (year: Int, month: Int, day: Int) {
    if number >= firstGregorianDay {
      let date: CivilTime = CivilTime(days: Int64(number - firstDayOf1970))
      return (Int(date.year), Int(date.month), Int(date.day))
    }
    let days: Int = number + 32082
    let years: Int = (4 * days + 3) / 1461
    let dayOfYear: Int = days - 1461 * years / 4
    let months: Int = (5 * dayOfYear + 2) / 153
    return (years - 4800 + months / 10, (months + 2) % 12 + 1, dayOfYear - (153 * months + 2) / 5 + 1)
  }
}
