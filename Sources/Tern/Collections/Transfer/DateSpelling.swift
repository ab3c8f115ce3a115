internal import TernDrivers
internal import TernEngine

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// Reads dates as databases and spreadsheets write them, and refuses those that have two meanings.
struct DateSpelling {
  enum Form: String {
    case dmy, mdy, unix
    case unixMilliseconds = "unix-ms"
  }

  static let firstYears: ClosedRange<Int> = 1000...9900
  /// As in POSIX.
  private static let defaultFirstYear: Int64 = 1969

  /// The form that the user has named.
  var form: Form?
  /// The order of day and month that other cells of the column show.
  var shownForm: Form?
  /// The earliest year that two digits can mean, if the user has named it.
  var firstYear: Int64?
  var advice: ImportAdvice = .commandLine
  /// The offset from UTC at a moment, both in seconds, for times that name no zone.
  private var zone: (Int64) -> Int64 = { _ in 0 }

  private static let invalid = Malformed("is not a date such as 2026-03-01 or 2026-03-01 12:30:00+01")
  private static let months: [String] = [
    "january", "february", "march", "april", "may", "june", "july", "august", "september", "october", "november",
    "december",
  ]

  mutating func setZone(_ name: String) throws(Malformed) {
    var text = DateText(rest: Array(name.utf8)[...])
    if let offset: Int64 = try? Self.offset(&text), text.rest.isEmpty {
      zone = { _ in offset }
    } else if let named = TimeZone(identifier: name) {
      zone = { Int64(named.secondsFromGMT(for: Date(timeIntervalSince1970: Double($0)))) }
    } else {
      throw Malformed("the program does not know the time zone '\(readable(name.utf8))': name an offset such as +01:00")
    }
  }

  /// The date as records store it.
  ///
  /// - Parameter warn: hears of a century that was assumed
  func json(of bytes: ArraySlice<UInt8>, warn: (String) -> Void) throws -> [UInt8] {
    let word = String(decoding: bytes, as: UTF8.self)
    if word == "infinity" || word == "-infinity" {
      return try RecordJSON.encode(word == "infinity" ? Date.distantFuture : .distantPast)
    }
    if !bytes.dropFirst().contains(UInt8(ascii: "-")), let number = Double(word) {
      return try json(ofUnixTime: number, written: bytes, warn: warn)
    }
    // Tern writes years before 0 and after 9999 like this.
    if word.hasSuffix("Z"), word.contains("T"), word.hasPrefix("-") || word.prefix(5).allSatisfy(\.isNumber) {
      return try RecordJSON.encode(word)
    }
    var text = DateText(rest: bytes)
    var seconds: Int64 = try day(&text, warn: warn) * 86400
    var fraction: String = ""
    if !text.rest.isEmpty { seconds += try Self.time(&text, fraction: &fraction) }
    seconds -= try text.rest.isEmpty ? offset(atLocal: seconds) : Self.offset(&text)
    guard text.rest.isEmpty else { throw Self.invalid }
    return Array("\"\(RowText.moment(CivilTime(milliseconds: seconds * 1000), fraction: fraction))\"".utf8)
  }

  private func json(ofUnixTime number: Double, written: ArraySlice<UInt8>, warn: (String) -> Void) throws -> [UInt8] {
    guard form == .unix || form == .unixMilliseconds else {
      throw Malformed(
        "is ambiguous, since a number shows neither its unit nor its epoch. In a spreadsheet, format the column as "
          + "dates. For a time since 1970, \(advice.unixTime)")
    }
    let seconds: Double = form == .unix ? number : number / 1000
    guard seconds.magnitude < 1e11 else { throw Malformed("is thousands of years away: check its unit") }
    if (1..<365 * 86_400).contains(seconds) { warn("a number was read as a time in 1970: check its unit") }
    if let exact: [UInt8] = json(ofUnixDigits: written, number: number) { return exact }
    return try RecordJSON.encode(
      Date(timeIntervalSinceReferenceDate: seconds - Date.timeIntervalBetween1970AndReferenceDate))
  }

  /// Keeps all digits of the fraction, which a `Double` would change. nil for a number with a sign or an exponent,
  /// and for a printed `Double`, whose digits beyond microseconds mean nothing.
  private func json(ofUnixDigits written: ArraySlice<UInt8>, number: Double) -> [UInt8]? {
    var text = DateText(rest: written)
    let whole: Int64 = DateText.value(of: text.digits(atMost: 14))
    var fraction: String = ""
    if text.skip(".") { fraction = String(decoding: text.digits(atMost: 30), as: UTF8.self) }
    guard text.rest.isEmpty else { return nil }
    let seconds: Int64 = form == .unix ? whole : whole / 1000
    if form == .unixMilliseconds { fraction = String(String(1000 + whole % 1000).dropFirst()) + fraction }
    if fraction.count > 6, NumberDigits.isSame(Array(written), asStored: Array(number.description.utf8)) { return nil }
    return Array("\"\(RowText.moment(CivilTime(milliseconds: seconds * 1000), fraction: fraction))\"".utf8)
  }

  /// Days since 1970.
  private func day(_ text: inout DateText, warn: (String) -> Void) throws(Malformed) -> Int64 {
    // The name of a month has the width 0.
    func part() throws(Malformed) -> (value: Int64, width: Int) {
      let digits: ArraySlice<UInt8> = text.digits(atMost: 4)
      guard digits.isEmpty else { return (DateText.value(of: digits), digits.count) }
      let name: String = text.letters()
      guard name.count >= 3, let month: Int = Self.months.firstIndex(where: { $0.hasPrefix(name) }) else {
        throw Self.invalid
      }
      return (Int64(month + 1), 0)
    }
    let first: (value: Int64, width: Int) = try part()
    let hasDots: Bool = text.rest.first == UInt8(ascii: ".")
    guard text.skip(anyOf: "-/. ") else { throw Self.invalid }
    let second: (value: Int64, width: Int) = try part()
    guard text.skip(anyOf: "-/., ") else { throw Self.invalid }
    let third: (value: Int64, width: Int) = try part()
    if first.width == 4, third.width > 0 { return try Self.days(first.value, second.value, third.value) }
    let year: Int64 = third.width == 4 ? third.value : try self.year(endingWith: third, warn: warn)
    let isDayFirst: Bool
    if first.width == 0 || second.width == 0 {
      isDayFirst = second.width == 0
    } else if form == .dmy || form == .mdy {
      isDayFirst = form == .dmy
    } else if let shownForm, !hasDots {
      isDayFirst = shownForm == .dmy
    } else if hasDots || max(first.value, second.value) > 12 || first.value == second.value {
      isDayFirst = hasDots || first.value > 12
    } else {
      throw Malformed("is ambiguous, since the day or the month may come first: \(advice.dateOrder)")
    }
    return try Self.days(year, isDayFirst ? second.value : first.value, isDayFirst ? first.value : second.value)
  }

  /// Without an option, `01/02/03` could also begin with its year.
  private func year(endingWith digits: (value: Int64, width: Int), warn: (String) -> Void) throws(Malformed) -> Int64 {
    guard digits.width == 2 else { throw Self.invalid }
    guard form == .dmy || form == .mdy else {
      throw Malformed("is ambiguous: write its year with four digits, or \(advice.dateOrder)")
    }
    let first: Int64 = firstYear ?? Self.defaultFirstYear
    if firstYear == nil {
      warn("a year of two digits was taken to be from \(first) to \(first + 99); \(advice.century)")
    }
    return first + (digits.value - first % 100 + 100) % 100
  }

  private static func days(_ year: Int64, _ month: Int64, _ day: Int64) throws(Malformed) -> Int64 {
    guard (1...12).contains(month), case let days = CivilTime.days(year: year, month: month, day: day),
      CivilTime(days: days).day == day
    else { throw Malformed("is not a day of the calendar") }
    return days
  }

  /// Seconds since midnight.
  private static func time(_ text: inout DateText, fraction: inout String) throws(Malformed) -> Int64 {
    guard text.skip(anyOf: "Tt, "), var hour: Int64 = text.number(upTo: 23), text.skip(":"),
      let minute: Int64 = text.number(upTo: 59)
    else { throw invalid }
    var second: Int64 = 0
    if text.skip(":") {
      guard let number: Int64 = text.number(upTo: 60) else { throw invalid }
      second = number
      if text.skip(".") || text.skip(",") { fraction = String(decoding: text.digits(atMost: 30), as: UTF8.self) }
    }
    text.skip(anyOf: " \u{202F}")
    var ahead: DateText = text
    if case let half = ahead.letters(), half == "am" || half == "pm" {
      guard (1...12).contains(hour) else { throw invalid }
      hour = hour % 12 + (half == "pm" ? 12 : 0)
      text = ahead
      text.skip(anyOf: " ")
    }
    return hour * 3600 + minute * 60 + second
  }

  private static func offset(_ text: inout DateText) throws(Malformed) -> Int64 {
    let name: String = text.letters()
    guard ["", "z", "utc", "gmt"].contains(name) else {
      throw Malformed("has an ambiguous time zone: write an offset such as +01:00")
    }
    if text.rest.isEmpty, !name.isEmpty { return 0 }
    let sign: Int64 = text.skip("-") ? -1 : 1
    guard sign < 0 || text.skip("+"), let hours: Int64 = text.number(upTo: 18) else { throw invalid }
    var offset: Int64 = hours * 3600
    for unit: Int64 in [60, 1] where !text.rest.isEmpty {
      _ = text.skip(":")
      guard let count: Int64 = text.number(upTo: 59) else { throw invalid }
      offset += count * unit
    }
    return sign * offset
  }

  private func offset(atLocal time: Int64) throws(Malformed) -> Int64 {
    let fitting: [Int64] = [zone(time - 86400), zone(time + 86400)].filter { zone(time - $0) == $0 }
    guard let offset: Int64 = fitting.first, offset == fitting.last else {
      throw Malformed("is ambiguous, since the clocks were changed at that time: add its offset")
    }
    return offset
  }
}

/// The unread part of a date.
private struct DateText {
  var rest: ArraySlice<UInt8>

  static func value(of digits: ArraySlice<UInt8>) -> Int64 { digits.reduce(0) { $0 * 10 + Int64($1 & 15) } }

  mutating func digits(atMost count: Int) -> ArraySlice<UInt8> {
    take(rest.prefix(count).prefix(while: NumberSpelling.isDigit))
  }

  /// One or two digits.
  mutating func number(upTo limit: Int64) -> Int64? {
    let digits: ArraySlice<UInt8> = digits(atMost: 2)
    return digits.isEmpty || Self.value(of: digits) > limit ? nil : Self.value(of: digits)
  }

  /// In lower case.
  mutating func letters() -> String {
    String(decoding: take(rest.prefix { ($0 | 32) &- 97 < 26 }), as: UTF8.self).lowercased()
  }

  mutating func skip(_ character: Unicode.Scalar) -> Bool {
    rest.first == UInt8(ascii: character) && rest.popFirst() != nil
  }

  @discardableResult
  mutating func skip(anyOf characters: String) -> Bool { !take(rest.prefix { characters.utf8.contains($0) }).isEmpty }

  private mutating func take(_ prefix: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
    rest = rest[prefix.endIndex...]
    return prefix
  }
}
