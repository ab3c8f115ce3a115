internal import TernEngine

/// A time in UTC, with the formats of strftime in the "C" locale. The C library would use the process's locale.
struct TimeFields {
  private(set) var year: Int = 1970
  /// From 1.
  private(set) var month: Int = 1, day: Int = 1
  private(set) var hour: Int = 0, minute: Int = 0, second: Int = 0

  private static let months: [[UInt8]] = names(
    "January February March April May June July August September October November December")
  private static let weekdays: [[UInt8]] = names("Sunday Monday Tuesday Wednesday Thursday Friday Saturday")
  private static func names(_ text: String) -> [[UInt8]] { text.utf8.split(separator: 32).map { Array($0) } }

  /// Nil before the year 1 and after 9999.
  init?(timestamp: Double) {
    guard timestamp >= -62_135_596_800, timestamp < 253_402_300_800 else { return nil }
    let time: CivilTime = CivilTime(milliseconds: Int64(timestamp.rounded(.down)) * 1000)
    let seconds: Int = Int(time.millisecondOfDay / 1000)
    year = Int(time.year)
    month = Int(time.month)
    day = Int(time.day)
    hour = seconds / 3600
    minute = seconds / 60 % 60
    second = seconds % 60
  }

  /// From 1970 to the first of the month.
  private static func days(_ year: Int, _ month: Int) -> Int {
    Int(CivilTime.days(year: Int64(year), month: Int64(month), day: 1))
  }

  var days: Int { Self.days(year, month) + day - 1 }
  var timestamp: Int { ((days * 24 + hour) * 60 + minute) * 60 + second }
  /// Sunday is 0.
  var weekday: Int { (days % 7 + 11) % 7 }
  /// From 0.
  var dayOfYear: Int { days - Self.days(year, 1) }

  /// Replaces the conversions that stand for several others.
  @_optimize(none)
  private static func expanded(_ format: [UInt8]) -> ArraySlice<UInt8> {
    var result: [UInt8] = []
    var rest: ArraySlice<UInt8> = format[...]
    while let byte: UInt8 = rest.popFirst() {
      guard byte.character == "%", let letter: UInt8 = rest.popFirst() else {
        result.append(byte)
        continue
      }
      let parts: String? =
        switch letter.character {
        case "F": "%Y-%m-%d"
        case "T", "X": "%H:%M:%S"
        case "D", "x": "%m/%d/%y"
        case "R": "%H:%M"
        case "r": "%I:%M:%S %p"
        case "c": "%a %b %e %H:%M:%S %Y"
        case "h": "%b"
        case "n": "\n"
        case "t": "\t"
        default: nil
        }
      result += parts.map { Array($0.utf8) } ?? [byte, letter]
    }
    return result[...]
  }

  /// Unknown conversions stay as they are.
  func formatted(_ format: [UInt8]) -> [UInt8] {
    var result: [UInt8] = []
    var rest: ArraySlice<UInt8> = Self.expanded(format)
    while let byte: UInt8 = rest.popFirst() {
      if byte.character == "%", let letter: UInt8 = rest.popFirst() {
        result += text(for: letter)
      } else {
        result.append(byte)
      }
    }
    return result
  }

  @_optimize(none)
  private func text(for letter: UInt8) -> [UInt8] {
    switch letter.character {
    case "Y": Self.digits(year, 1)
    case "y": Self.digits(year % 100)
    case "C": Self.digits(year / 100)
    case "m": Self.digits(month)
    case "d": Self.digits(day)
    case "e": Self.digits(day, padding: 32)
    case "j": Self.digits(dayOfYear + 1, 3)
    case "H": Self.digits(hour)
    case "I": Self.digits((hour + 11) % 12 + 1)
    case "M": Self.digits(minute)
    case "S": Self.digits(second)
    case "s": Self.digits(timestamp, 1)
    case "w": Self.digits(weekday, 1)
    case "u": Self.digits((weekday + 6) % 7 + 1, 1)
    case "U": Self.digits((dayOfYear + 7 - weekday) / 7)
    case "W": Self.digits((dayOfYear + 7 - (weekday + 6) % 7) / 7)
    case "V": Self.digits(thursday.dayOfYear / 7 + 1)
    case "G": Self.digits(thursday.year, 1)
    case "A": Self.weekdays[weekday]
    case "a": Array(Self.weekdays[weekday][..<3])
    case "B": Self.months[month - 1]
    case "b": Array(Self.months[month - 1][..<3])
    case "p": Array((hour < 12 ? "AM" : "PM").utf8)
    case "z": Array("+0000".utf8)
    case "Z": Array("GMT".utf8)
    case "%": [letter]
    default: [37, letter]
    }
  }

  /// In ISO 8601, a week belongs to the year of its Thursday.
  private var thursday: TimeFields { TimeFields(timestamp: Double((days + 3 - (weekday + 6) % 7) * 86400)) ?? self }

  @inline(never)
  private static func digits(_ number: Int, _ width: Int = 2, padding: UInt8 = 48) -> [UInt8] {
    let digits: [UInt8] = Array(String(number).utf8)
    return Array(repeating: padding, count: max(0, width - digits.count)) + digits
  }

  /// As strptime does, it ignores the text after the format's end.
  @_optimize(none)
  init?(parsing text: [UInt8], format: [UInt8]) {
    var input: ArraySlice<UInt8> = text[...]
    var rest: ArraySlice<UInt8> = Self.expanded(format)
    var isValid: Bool = true
    var offsetMinutes: Int = 0
    func number(_ range: ClosedRange<Int>, _ width: Int = 2) -> Int {
      input = input.drop { $0.isSpace }
      let digits: ArraySlice<UInt8> = input.prefix(width).prefix { $0.isDigit }
      input = input.dropFirst(digits.count)
      let value: Int = digits.reduce(0) { $0 * 10 + Int($1 - 48) }
      isValid = isValid && !digits.isEmpty && range.contains(value)
      return isValid ? value : range.lowerBound
    }
    func name(_ names: [[UInt8]]) -> Int {
      for (index, name) in names.enumerated() {
        for part in [name[...], name.prefix(3)]
        where input.starts(with: part, by: { $0.asciiLowercased == $1.asciiLowercased }) {
          input = input.dropFirst(part.count)
          return index
        }
      }
      isValid = false
      return 0
    }
    while isValid, let byte: UInt8 = rest.popFirst() {
      switch byte.character == "%" ? rest.popFirst()?.character : byte.isSpace ? " " : "%" {
      case " ": input = input.drop { $0.isSpace }
      case "%": isValid = input.popFirst() == byte
      case "Y": year = number(1...9999, 4)
      case "y": year = 1969 + (number(0...99) + 31) % 100
      case "m": month = number(1...12)
      case "d", "e": day = number(1...31)
      case "j": (month, day) = (1, number(1...366, 3))
      case "H": hour = number(0...23)
      case "I": hour = number(1...12) % 12
      case "M": minute = number(0...59)
      case "S": second = number(0...61)
      case "s": self = TimeFields(timestamp: Double(number(0...253_402_300_799, 12))) ?? self
      case "B", "b": month = name(Self.months) + 1
      case "A", "a": _ = name(Self.weekdays)
      case "p": hour = hour % 12 + 12 * name(Self.names("AM PM"))
      case "Z": _ = name(Self.names("UTC GMT Z"))
      case "z":
        let sign: Unicode.Scalar? = input.popFirst()?.character
        if sign == "Z" { continue }
        isValid = sign == "+" || sign == "-"
        offsetMinutes = 60 * number(0...24)
        if input.first?.character == ":" { input = input.dropFirst() }
        if input.first?.isDigit == true { offsetMinutes += number(0...59) }
        if sign == "-" { offsetMinutes.negate() }
      default: isValid = false
      }
    }
    guard isValid else { return nil }
    minute -= offsetMinutes
  }
}
