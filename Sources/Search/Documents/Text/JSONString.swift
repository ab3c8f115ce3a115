/// The escapes of JSON strings (RFC 8259, section 7). Canonical text escapes only quotes, backslashes and control
/// characters.
enum JSONString {
  /// Passes the canonical spelling of a byte to `put`.
  static func escape(_ byte: UInt8, _ put: (UInt8) -> Void) {
    guard byte < 0x20 || byte == .quote || byte == .backslash else { return put(byte) }
    put(.backslash)
    switch byte {
    case .quote, .backslash: put(byte)
    case 8: put(UInt8(ascii: "b"))
    case 9: put(UInt8(ascii: "t"))
    case 10: put(UInt8(ascii: "n"))
    case 12: put(UInt8(ascii: "f"))
    case 13: put(UInt8(ascii: "r"))
    default:
      put(UInt8(ascii: "u"))
      put(.digitZero)
      put(.digitZero)
      put(.digitZero + byte >> 4)
      put(byte & 15 + (byte & 15 < 10 ? 48 : 87))
    }
  }

  /// The canonical text of a string, with its quotes.
  @inline(never)
  static func quoted(_ bytes: [UInt8]) -> [UInt8] {
    var text: [UInt8] = [.quote]
    text.reserveCapacity(bytes.count + 2)
    for byte in bytes { escape(byte) { text.append($0) } }
    text.append(.quote)
    return text
  }

  /// Reads the escape after a backslash. If it is not valid, `next` is left at the byte that is wrong.
  static func unescape(_ next: inout Bytes, _ end: Bytes) -> Unicode.Scalar? {
    guard next < end else { return nil }
    var byte: UInt8 = next.pointee
    switch Unicode.Scalar(byte) {
    case "\"", "\\", "/": break
    case "b": byte = 8
    case "t": byte = 9
    case "n": byte = 10
    case "f": byte = 12
    case "r": byte = 13
    case "u":
      guard let high: UInt32 = codeUnit(&next, end) else { return nil }
      guard high & 0xfc00 == 0xd800 else { return Unicode.Scalar(high) }
      guard next < end, next.pointee == .backslash else { return nil }
      next += 1
      guard let low: UInt32 = codeUnit(&next, end), low & 0xfc00 == 0xdc00 else { return nil }
      return Unicode.Scalar(0x10000 + (high & 0x3ff) << 10 + low & 0x3ff)
    default: return nil
    }
    next += 1
    return Unicode.Scalar(byte)
  }

  /// Reads `u` and four digits.
  private static func codeUnit(_ next: inout Bytes, _ end: Bytes) -> UInt32? {
    guard next < end, next.pointee == UInt8(ascii: "u") else { return nil }
    var unit: UInt32 = 0
    for _ in 0..<4 {
      next += 1
      guard next < end, next.pointee.isDigit || (next.pointee | 0x20) &- 97 < 6 else { return nil }
      unit = unit << 4 | UInt32(next.pointee & 15 + (next.pointee.isDigit ? 0 : 9))
    }
    next += 1
    return unit
  }

  /// The content of canonical text between quotes, where each escape stands for one byte.
  @inline(never)
  static func unescaped(_ start: Bytes, _ end: Bytes) -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: end - start) { content, count in
      var next: Bytes = start
      while next < end {
        let byte: UInt8 = next.pointee
        next += 1
        content[count] = byte == .backslash ? UInt8(truncatingIfNeeded: unescape(&next, end)?.value ?? 0) : byte
        count &+= 1
      }
    }
  }

  /// The length of the UTF-8 sequence at a byte from 0x80; nil if it is not valid (RFC 3629, section 4).
  static func sequenceLength(_ start: Bytes, _ end: Bytes) -> Int? {
    let lead: UInt8 = start.pointee
    let length: Int = (~lead).leadingZeroBitCount
    guard lead >= 0xc2, lead <= 0xf4, end - start >= length,
      start[1] >= (lead == 0xe0 ? 0xa0 : lead == 0xf0 ? 0x90 : 0x80),
      start[1] <= (lead == 0xed ? 0x9f : lead == 0xf4 ? 0x8f : 0xbf), length < 3 || start[2] & 0xc0 == 0x80,
      length < 4 || start[3] & 0xc0 == 0x80
    else { return nil }
    return length
  }
}
