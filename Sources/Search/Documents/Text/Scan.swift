typealias Bytes = UnsafePointer<UInt8>

/// Skips over canonical JSON text, eight bytes at a time. No function reads at or after `end`; each returns `end` if
/// the value is longer.
///
/// Canonical text is what JSON.GET prints: it has no blanks and no repeated names, and each number and string has one
/// spelling.
enum Scan {
  static var ones: UInt64 { 0x0101_0101_0101_0101 }
  static var highBits: UInt64 { 0x8080_8080_8080_8080 }

  static func word(_ bytes: Bytes) -> UInt64 { UnsafeRawPointer(bytes).loadUnaligned(as: UInt64.self) }

  /// Sets the high bit of the first byte that equals `byte`. The bits after it mean nothing.
  static func marks(_ word: UInt64, _ byte: UInt8) -> UInt64 {
    let difference: UInt64 = word ^ (ones &* UInt64(byte))
    return (difference &- ones) & ~difference & highBits
  }

  /// The end of the string whose opening quote is at `start`.
  @inline(__always)
  static func string(_ start: Bytes, _ end: Bytes) -> Bytes {
    var next: Bytes = start + 1
    while true {
      if next + 8 <= end {
        let word: UInt64 = word(next)
        let found: UInt64 = marks(word, .quote) | marks(word, .backslash)
        if found == 0 {
          next += 8
          continue
        }
        next += found.trailingZeroBitCount &>> 3
      } else if next >= end {
        return end
      }
      if next.pointee == .quote { return next + 1 }
      next += next.pointee == .backslash ? 2 : 1
    }
  }

  /// The end of the value at `start`.
  @inline(__always)
  static func value(_ start: Bytes, _ end: Bytes) -> Bytes {
    if start.pointee == .quote { return string(start, end) }
    if start.pointee.isOpener { return container(start, end) }
    var next: Bytes = start + 1
    while next + 8 <= end {
      let found: UInt64 = marks(word(next), .comma) | marks(word(next) | ones &* 0x20, .closeBrace)
      if found != 0 { return next + found.trailingZeroBitCount &>> 3 }
      next += 8
    }
    while next < end, next.pointee != .comma, !next.pointee.isCloser { next += 1 }
    return next
  }

  private static func container(_ start: Bytes, _ end: Bytes) -> Bytes {
    var (next, depth): (Bytes, Int) = (start + 1, 1)
    while next < end {
      let byte: UInt8 = next.pointee
      if byte == .quote {
        next = string(next, end)
        continue
      }
      next += 1
      if byte.isOpener { depth &+= 1 }
      if byte.isCloser { depth &-= 1 }
      if depth == 0 { break }
    }
    return next
  }
}

extension UInt8 {
  static var quote: UInt8 { 0x22 }
  static var comma: UInt8 { 0x2c }
  static var minus: UInt8 { 0x2d }
  static var dot: UInt8 { 0x2e }
  static var digitZero: UInt8 { 0x30 }
  static var colon: UInt8 { 0x3a }
  static var openBracket: UInt8 { 0x5b }
  static var backslash: UInt8 { 0x5c }
  static var closeBracket: UInt8 { 0x5d }
  static var openBrace: UInt8 { 0x7b }
  static var closeBrace: UInt8 { 0x7d }

  // Brackets and braces differ in one bit.
  var isOpener: Bool { self | 0x20 == .openBrace }
  var isCloser: Bool { self | 0x20 == .closeBrace }
  /// The byte that ends the array, object or string that this one begins.
  var closer: UInt8 { self == .quote ? self : self &+ 2 }
  var isDigit: Bool { self &- 0x30 < 10 }
  var isBlank: Bool { self == 0x20 || self == 0x0a || self == 0x0d || self == 0x09 }
}
