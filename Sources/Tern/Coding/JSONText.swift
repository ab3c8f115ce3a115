/// The strings of JSON (RFC 8259, section 7).
enum JSONText {
  static var highBits: UInt64 { 0x8080_8080_8080_8080 }

  /// Zero if none of the eight bytes is a quote, a backslash or a control character. Otherwise the lowest set bit is in
  /// the first such byte.
  @inline(__always)
  static func specialBytes(in word: UInt64) -> UInt64 {
    let ones: UInt64 = 0x0101_0101_0101_0101
    // Flipping bit 1 turns the quote into 0x20, and keeps control characters below it.
    let controlOrQuote: UInt64 = (word ^ (ones &* 0x02)) &- ones &* 0x21
    let backslash: UInt64 = (word ^ (ones &* 0x5C)) &- ones
    return (controlOrQuote | backslash) & ~word & highBits
  }

  /// The text before the first quote, backslash, control character or byte that is not ASCII. Reads up to 15 bytes
  /// beyond that byte.
  ///
  /// - Returns: its length.
  @inline(__always)
  static func plainPrefix(of text: UnsafeRawPointer) -> Int {
    var stops: SIMD2<UInt64> = stopBytes(at: text)
    if stops[0] != 0 { return stops[0].trailingZeroBitCount >> 3 }
    var length: Int = 0
    while stops[0] | stops[1] == 0 {
      length &+= 16
      stops = stopBytes(at: text + length)
    }
    return length &+ (stops[0] != 0 ? stops[0].trailingZeroBitCount : 64 &+ stops[1].trailingZeroBitCount) >> 3
  }

  /// 0xFF for each of 16 bytes that is not plain. Bytes that are not ASCII compare as negative.
  @inline(__always)
  private static func stopBytes(at text: UnsafeRawPointer) -> SIMD2<UInt64> {
    let block: SIMD16<Int8> = text.loadUnaligned(as: SIMD16<Int8>.self)
    let isControlOrQuote: SIMDMask<SIMD16<Int8>> =
      block ^ SIMD16<Int8>(repeating: 0x02) .< SIMD16<Int8>(repeating: 0x21)
    let isBackslash: SIMDMask<SIMD16<Int8>> = block .== SIMD16<Int8>(repeating: 0x5C)
    return unsafeBitCast(isControlOrQuote .| isBackslash, to: SIMD2<UInt64>.self)
  }

  /// - Parameter first: has at least as many bytes as `second`.
  @inline(__always)
  static func isEqual(_ first: UnsafePointer<UInt8>, _ second: UnsafeBufferPointer<UInt8>) -> Bool {
    guard let start = second.baseAddress, !second.isEmpty else { return true }
    let count: Int = second.count
    if count < 4 {
      return first[0] == start[0] && first[count >> 1] == start[count >> 1] && first[count &- 1] == start[count &- 1]
    }
    @inline(__always)
    func matches(at offset: Int) -> Bool {
      UnsafeRawPointer(first + offset).loadUnaligned(as: UInt32.self)
        == UnsafeRawPointer(start + offset).loadUnaligned(as: UInt32.self)
    }
    var offset: Int = count &- 4
    while offset > 0 {
      guard matches(at: offset) else { return false }
      offset &-= 4
    }
    return matches(at: 0)
  }

  /// Nil if the text is not UTF-8. `String(validating:as:)` is not specialized, and takes twice as long.
  static func validated(_ text: UnsafeBufferPointer<UInt8>) -> String? {
    var string = String(decoding: text, as: UTF8.self)
    guard let start = text.baseAddress else { return string }
    let isUnchanged: Bool = string.withUTF8 { $0.count == text.count && isEqual(start, $0) }
    return isUnchanged ? string : nil
  }

  /// The string between two quotes. Nil if it has an invalid escape, or is not UTF-8.
  static func unescaped(_ text: UnsafeBufferPointer<UInt8>) -> String? {
    guard text.contains(UInt8(ascii: "\\")) else { return validated(text) }
    var result: [UInt8] = []
    result.reserveCapacity(text.count)
    var rest: Slice<UnsafeBufferPointer<UInt8>> = text[...]
    while let byte = rest.popFirst() {
      guard byte == UInt8(ascii: "\\") else {
        result.append(byte)
        continue
      }
      guard let letter = rest.popFirst() else { return nil }
      switch Unicode.Scalar(letter) {
      case "\"", "\\", "/": result.append(letter)
      case "b": result.append(0x08)
      case "t": result.append(0x09)
      case "n": result.append(0x0A)
      case "f": result.append(0x0C)
      case "r": result.append(0x0D)
      case "u":
        guard let scalar = scalar(&rest) else { return nil }
        UTF8.encode(scalar) { result.append($0) }
      default: return nil
      }
    }
    return result.withUnsafeBufferPointer(validated)
  }

  /// Reads the digits after `\u`, and the second half of a surrogate pair.
  private static func scalar(_ rest: inout Slice<UnsafeBufferPointer<UInt8>>) -> Unicode.Scalar? {
    func unit() -> UInt32? {
      var value: UInt32 = 0
      for _ in 0..<4 {
        guard let byte = rest.popFirst(), byte < 0x80, let digit = Character(Unicode.Scalar(byte)).hexDigitValue else {
          return nil
        }
        value = value << 4 | UInt32(digit)
      }
      return value
    }
    guard let first = unit() else { return nil }
    guard (0xD800..<0xDC00).contains(first) else { return Unicode.Scalar(first) }
    guard rest.popFirst() == UInt8(ascii: "\\"), rest.popFirst() == UInt8(ascii: "u"), let second = unit(),
      (0xDC00..<0xE000).contains(second)
    else { return nil }
    return Unicode.Scalar(0x10000 + (first - 0xD800) << 10 + (second - 0xDC00))
  }
}
