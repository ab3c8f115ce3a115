import TernWire

/// Times in the format of RFC 3339, as milliseconds since 1970.
package enum Moment {
  /// `2026-12-26T10:00:00.000Z`
  package static func text(_ milliseconds: Int64) -> String { CivilTime(milliseconds: milliseconds).utcText }

  /// Fractions of a second are optional. The zone is not: `Z`, or an offset such as `+01:00`.
  package static func parse(_ given: String) -> Int64? {
    var rest: ArraySlice<UInt8> = Array(given.uppercased().utf8)[...]
    func number(_ digits: Int, before separator: String = "") -> Int64? {
      let part: ArraySlice<UInt8> = rest.prefix(digits).prefix { (48...57).contains($0) }
      guard part.count == digits, rest.dropFirst(digits).starts(with: separator.utf8) else { return nil }
      rest = rest.dropFirst(digits + separator.utf8.count)
      return part.reduce(0) { $0 * 10 + Int64($1 - 48) }
    }
    guard let year = number(4, before: "-"), let month = number(2, before: "-"), let day = number(2, before: "T"),
      let hour = number(2, before: ":"), let minute = number(2, before: ":"), let second = number(2), hour < 24, minute < 60, second < 60,
      let midnight = midnight(year, month, day)
    else { return nil }
    var time: Int64 = midnight + ((hour * 60 + minute) * 60 + second) * 1000
    if rest.first == UInt8(ascii: ".") {
      rest = rest.dropFirst()
      var weight: Int64 = 100
      while let digit = number(1) { (time, weight) = (time + digit * weight, weight / 10) }
    }
    let zone: UInt8? = rest.popFirst()
    if zone == UInt8(ascii: "Z") { return rest.isEmpty ? time : nil }
    guard zone == UInt8(ascii: "+") || zone == UInt8(ascii: "-"), let hours = number(2, before: ":"), let minutes = number(2), rest.isEmpty
    else { return nil }
    return time + (zone == UInt8(ascii: "+") ? -1 : 1) * (hours * 60 + minutes) * 60_000
  }

  /// Searches near an estimate, so that there is only one calendar.
  private static func midnight(_ year: Int64, _ month: Int64, _ day: Int64) -> Int64? {
    let estimate: Int64 = (year - 1970) * 146_097 / 400 + (month - 1) * 61 / 2 + day
    return (estimate - 8...estimate + 8).map { $0 * 86_400_000 }.first {
      let time: CivilTime = CivilTime(milliseconds: $0)
      return (time.year, time.month, time.day) == (year, month, day)
    }
  }
}
