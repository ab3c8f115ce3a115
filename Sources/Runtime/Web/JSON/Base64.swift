/// Base64 with padding (RFC 4648).
package enum Base64 {
  private static let digits = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)
  private static let padding = UInt8(ascii: "=")

  private static let values: [UInt8] = {
    var values = [UInt8](repeating: 0xFF, count: 256)
    for (value, digit) in digits.enumerated() { values[Int(digit)] = UInt8(value) }
    return values
  }()

  package static func write(_ bytes: some RandomAccessCollection<UInt8>, to text: inout [UInt8]) {
    text.reserveCapacity(text.count + (bytes.count + 2) / 3 * 4)
    var group: UInt32 = 0
    var count = 0
    for byte in bytes {
      group = group << 8 | UInt32(byte)
      count += 1
      if count == 3 {
        for shift in [18, 12, 6, 0] as [UInt32] { text.append(digits[Int(group >> shift & 63)]) }
        group = 0
        count = 0
      }
    }
    guard count > 0 else { return }
    group <<= UInt32(8 * (3 - count))
    text.append(digits[Int(group >> 18 & 63)])
    text.append(digits[Int(group >> 12 & 63)])
    text.append(count == 2 ? digits[Int(group >> 6 & 63)] : padding)
    text.append(padding)
  }

  /// Nil if the text is not Base64. The padding may be missing.
  package static func decode(_ text: some Collection<UInt8>) -> [UInt8]? {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(text.count / 4 * 3)
    var group: UInt32 = 0
    var bits: UInt32 = 0
    var digits = 0
    var paddings = 0
    for digit in text {
      if digit == padding {
        paddings += 1
        continue
      }
      let value = values[Int(digit)]
      guard value != 0xFF, paddings == 0 else { return nil }
      digits += 1
      group = group << 6 | UInt32(value)
      bits += 6
      if bits >= 8 {
        bits -= 8
        bytes.append(UInt8(truncatingIfNeeded: group >> bits))
        group &= (1 << bits) - 1
      }
    }
    // The rest of an incomplete byte is zero.
    guard digits % 4 != 1, group == 0, paddings == 0 || (digits + paddings) % 4 == 0 && paddings < 3 else { return nil }
    return bytes
  }
}
