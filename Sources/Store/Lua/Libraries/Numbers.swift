internal import CTern

// Numbers as text, and back.

func isSpace(_ byte: UInt8) -> Bool { byte == 32 || (9...13).contains(byte) }

extension Cage {
  /// The number that a string spells, as Lua's conversions have it; nil if it spells none.
  func number(_ value: Value) -> Double? {
    if value.isNumber { return value.number }
    guard value.isString else { return nil }
    return parseNumber(string(value))
  }

  /// The numbers that two operands spell.
  func numbers(_ a: Value, _ b: Value) -> (Double, Double)? {
    guard let a = number(a), let b = number(b) else { return nil }
    return (a, b)
  }

  /// One to fifteen digits and nothing else, which most numbers are; nil for other texts.
  @inline(__always)
  func parseDigits(_ bytes: UnsafeRawBufferPointer) -> Double? {
    guard bytes.count > 0, bytes.count < 16 else { return nil }
    var whole = 0
    var i = 0
    repeat {
      let digit: UInt8 = bytes[i] &- 48
      guard digit < 10 else { return nil }
      whole = whole &* 10 &+ Int(digit)
      i &+= 1
    } while i < bytes.count
    return Double(whole)
  }

  /// `bytes` end with a NUL, as all strings of the heap do.
  ///
  /// Never inlined: each copy would keep 300 bytes of its caller's stack, and callers nest.
  @inline(never)
  func parseNumber(_ bytes: UnsafeRawBufferPointer) -> Double? {
    if let whole = parseDigits(bytes) { return whole }
    guard let start = bytes.baseAddress?.assumingMemoryBound(to: CChar.self) else { return nil }
    var value = 0.0
    var end = tern_parse_number(start, &value)
    if end == 0 { return nil }
    // The C implementation reads up to a NUL.
    while end < bytes.count, isSpace(bytes[end]) { end += 1 }
    // A NaN of another shape would be read as some other value.
    return end == bytes.count || bytes[end] == 0 ? (value.isNaN ? .nan : value) : nil
  }
}

/// As "%.14g" prints it; `out` holds 32 bytes. Whole numbers, which most are, without printf.
func format(_ number: Double, _ out: UnsafeMutablePointer<UInt8>) -> Int {
  if abs(number) < 1e14, number.rounded(.towardZero) == number, !(number == 0 && number.sign == .minus) {
    return formatInteger(Int64(number), out)
  }
  return out.withMemoryRebound(to: CChar.self, capacity: 32) { Int(tern_format_general(number, 14, $0)) }
}

func formatInteger(_ number: Int64, _ out: UnsafeMutablePointer<UInt8>) -> Int {
  var rest = number.magnitude
  var digits = 1
  var bound: UInt64 = 10
  while rest >= bound, digits < 19 {
    digits &+= 1
    bound &*= 10
  }
  if digits == 19, rest >= 10_000_000_000_000_000_000 { digits += 1 }
  let sign = number < 0 ? 1 : 0
  if number < 0 { out[0] = UInt8(ascii: "-") }
  var at = sign + digits
  while at > sign {
    at -= 1
    out[at] = UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest % 10)
    rest /= 10
  }
  return sign + digits
}
