internal import CTern
internal import TernEngine

/// The functions of expressions. A value of the wrong type gives NaN in mathematics, and null for times and for upper
/// and lower.
enum Function: String {
  case log, log2, exp, sqrt, abs, ceil, floor
  case upper, lower, strlen, startswith, contains, substr, format, split
  case toNumber = "to_number"
  case toText = "to_str"
  case timefmt, parsetime, minute, hour, day, month, year, dayofweek, dayofmonth, dayofyear, monthofyear
  case exists, geodistance

  static func named(_ name: Bytes) -> (function: Function, arity: ClosedRange<Int>)? {
    guard let function: Function = Function(rawValue: excerpt(name).lowercased()) else { return nil }
    switch function {
    case .startswith, .contains, .parsetime: return (function, 2...2)
    case .substr: return (function, 3...3)
    case .format: return (function, 1...Int.max)
    case .split: return (function, 1...3)
    case .timefmt: return (function, 1...2)
    case .geodistance: return (function, 2...4)
    default: return (function, 1...1)
    }
  }

  /// The parser has checked the number of arguments.
  func call(_ arguments: [RowValue], _ state: inout Expression.Evaluation) throws(CommandError) -> RowValue {
    try state.spend(100)
    let first: RowValue = arguments[0]
    switch self {
    case .log, .log2, .exp, .sqrt, .abs, .ceil, .floor: return .number(calculate(first.asNumber ?? .nan))
    case .exists: return RowValue(first != .null)
    case .toText: return .text(first.asText ?? [])
    case .toNumber:
      guard let number: Double = first.asNumber else {
        throw CommandError("to_number: cannot convert string '\(excerpt(first.asText ?? []))'")
      }
      return .number(number)
    case .upper, .lower:
      guard case .text(let text) = first else { return .null }
      try state.spend(text.count)
      guard text.contains(where: { $0 >= 0x80 }), text.withUnsafeBytes(isValidUTF8) else {
        return .text(text.map { self == .lower ? $0.asciiLowercased : $0 &- 97 < 26 ? $0 - 32 : $0 })
      }
      try state.spend(16 * text.count)
      let string: String = String(decoding: text, as: UTF8.self)
      return .text(Array((self == .lower ? string.lowercased() : string.uppercased()).utf8))
    case .strlen: return .number(Double(try text(arguments, 0).count))
    case .startswith:
      let prefix: [UInt8] = try text(arguments, 1)
      try state.spend(prefix.count)
      return RowValue(try text(arguments, 0).starts(with: prefix))
    case .contains:
      return .number(Double(try Self.occurrences(of: try text(arguments, 1), in: try text(arguments, 0), &state)))
    case .substr: return try substring(arguments, &state)
    case .format: return try formatted(arguments, &state)
    case .split: return try parts(arguments, &state)
    case .geodistance: return Self.distance(arguments)
    case .parsetime:
      let (time, format): ([UInt8], [UInt8]) = (try text(arguments, 0), try text(arguments, 1))
      try state.spend(time.count + 32 * format.count)
      return TimeFields(parsing: time, format: format).map { .number(Double($0.timestamp)) } ?? .null
    default:
      guard let time: TimeFields = first.asNumber.flatMap({ TimeFields(timestamp: $0) }) else { return .null }
      guard self == .timefmt else { return .number(Double(part(of: time))) }
      let format: [UInt8] = arguments.count > 1 ? try text(arguments, 1) : Array("%FT%TZ".utf8)
      try state.spend(128 * format.count)
      return .text(time.formatted(format))
    }
  }

  private func calculate(_ x: Double) -> Double {
    switch self {
    case .log: tern_log(x)
    case .log2: tern_log2(x)
    case .exp: tern_exp(x)
    case .sqrt: x.squareRoot()
    case .ceil: x.rounded(.up)
    case .floor: x.rounded(.down)
    default: x.magnitude
    }
  }

  private func part(of time: TimeFields) -> Int {
    switch self {
    case .minute: time.timestamp - time.second
    case .hour: time.timestamp - time.second - 60 * time.minute
    case .day: time.days * 86400
    case .month: (time.days - time.day + 1) * 86400
    case .dayofweek: time.weekday
    case .dayofmonth: time.day
    case .dayofyear: time.dayOfYear
    case .monthofyear: time.month - 1
    default: time.year
    }
  }

  private func text(_ arguments: [RowValue], _ index: Int) throws(CommandError) -> [UInt8] {
    guard let text: [UInt8] = arguments[index].asText else { throw wrongType(index, "a string") }
    return text
  }

  private func wrongType(_ index: Int, _ expected: StaticString) -> CommandError {
    CommandError("Invalid type for argument \(index) in function '\(rawValue)': expected \(expected)")
  }

  private static func occurrences(of part: [UInt8], in text: [UInt8], _ state: inout Expression.Evaluation)
    throws(CommandError) -> Int
  {
    guard !part.isEmpty else { return text.count + 1 }
    try state.spend(text.count)
    var count: Int = 0
    for start in 0..<max(0, text.count - part.count + 1) where text[start] == part[0] {
      var length: Int = 1
      while length < part.count, text[start + length] == part[length] { length += 1 }
      try state.spend(length)
      if length == part.count { count += 1 }
    }
    return count
  }

  /// Counts bytes. A negative offset counts from the end, and a negative length leaves out that many at the end.
  private func substring(_ arguments: [RowValue], _ state: inout Expression.Evaluation) throws(CommandError) -> RowValue
  {
    let text: [UInt8] = try text(arguments, 0)
    guard let offset: Double = arguments[1].asNumber, !offset.isNaN else { throw wrongType(1, "a number") }
    guard let length: Double = arguments[2].asNumber, !length.isNaN else { throw wrongType(2, "a number") }
    let clamped: (Double) -> Int = { Int(min($0.magnitude, Double(text.count))) }
    let start: Int = offset < 0 ? text.count - clamped(offset) : clamped(offset)
    let end: Int = max(start, min(text.count, length < 0 ? text.count - clamped(length) : start + clamped(length)))
    try state.spend(end - start)
    return .text(Array(text[start..<end]))
  }

  private func formatted(_ arguments: [RowValue], _ state: inout Expression.Evaluation) throws(CommandError) -> RowValue
  {
    let format: [UInt8] = try text(arguments, 0)
    try state.spend(format.count)
    var result: [UInt8] = []
    var next: Int = 1
    var rest: ArraySlice<UInt8> = format[...]
    while let byte: UInt8 = rest.popFirst() {
      switch byte.character == "%" ? rest.popFirst()?.character : "%" {
      case "%": result.append(byte)
      case "s":
        guard next < arguments.count else { throw CommandError("Not enough arguments for format") }
        let text: [UInt8] = arguments[next].asText ?? Array("(null)".utf8)
        try state.spend(text.count)
        result += text
        next += 1
      case nil: throw CommandError("Bad format string!")
      default: throw CommandError("Unknown format specifier passed")
      }
    }
    return .text(result)
  }

  /// `split(text, separators, strip)`: the last two are sets of bytes. Empty parts are left out.
  private func parts(_ arguments: [RowValue], _ state: inout Expression.Evaluation) throws(CommandError) -> RowValue {
    let whole: [UInt8] = try text(arguments, 0)
    let separators: [UInt8] = arguments.count > 1 ? try text(arguments, 1) : [44]
    let strip: [UInt8] = arguments.count > 2 ? try text(arguments, 2) : [32]
    try state.spend(whole.count * (1 + separators.count + strip.count))
    var parts: [RowValue] = []
    var next: Int = 0
    for i in 0...whole.count where i == whole.count || separators.contains(whole[i]) {
      var (start, end): (Int, Int) = (next, i)
      next = i + 1
      while start < end, strip.contains(whole[start]) { start += 1 }
      while start < end, strip.contains(whole[end - 1]) { end -= 1 }
      guard start < end else { continue }
      try state.spend(56)
      parts.append(.text(Array(whole[start..<end])))
    }
    return .list(parts)
  }

  /// Returns the distance between two locations in meters, rounded to centimeters. Each location is two numbers, or a
  /// text such as "10.1,54.3".
  private static func distance(_ arguments: [RowValue]) -> RowValue {
    var angles: [Double] = []
    for argument in arguments {
      var numbers: [RowValue] = [argument]
      if case .text(let text) = argument, text.count <= 128 {
        numbers = text.split { $0 == 44 || $0 == 32 }.map { .text(Array($0)) }
      }
      for number in numbers { angles.append((number.asNumber ?? .nan) * .pi / 180) }
    }
    guard angles.count == 4 else { return .number(.nan) }
    let (u, v): (Double, Double) = (tern_sin((angles[3] - angles[1]) / 2), tern_sin((angles[2] - angles[0]) / 2))
    let haversine: Double = u * u + tern_cos(angles[1]) * tern_cos(angles[3]) * v * v
    return .number((2 * 6_372_797.560856 * tern_asin(min(haversine, 1).squareRoot()) * 100).rounded() / 100)
  }
}
