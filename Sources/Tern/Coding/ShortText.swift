/// At most 15 ASCII characters in two words, as `String` stores them. Most keys and many values are that short, and so can be compared and
/// converted without a loop or a call.
///
/// The characters come first, then zeros. The last byte is 0xE0 plus the count. Where `String` has another layout, the initializers fail
/// and callers take their general path.
struct ShortText {
  private typealias Words = (low: UInt64, high: UInt64)

  private let words: Words

  /// The optimizer reduces this to a constant.
  @inline(__always)
  private static var hasKnownLayout: Bool {
    guard MemoryLayout<String>.size == MemoryLayout<Words>.size else { return false }
    let sample: Words = unsafeBitCast("abcdefghij" as String, to: Words.self)
    return sample.low == 0x6867_6665_6463_6261 && sample.high == 0xEA00_0000_0000_6A69
  }

  @inline(__always)
  init?(_ string: String) {
    guard Self.hasKnownLayout else { return nil }
    words = unsafeBitCast(string, to: Words.self)
    guard words.high >> 60 == 0xE else { return nil }
  }

  /// - Parameter text: 16 readable bytes, of which the first `count` are ASCII.
  @inline(__always)
  init?(ascii text: UnsafeRawPointer, count: Int) {
    guard Self.hasKnownLayout, count < 16 else { return nil }
    let mask: UInt64 = ~(UInt64.max &<< UInt64(truncatingIfNeeded: (count & 7) &* 8))
    let low: UInt64 = text.loadUnaligned(as: UInt64.self)
    let last: UInt64 = UInt64(truncatingIfNeeded: 0xE0 | count) << 56
    words = count < 8 ? (low & mask, last) : (low, (text + 8).loadUnaligned(as: UInt64.self) & mask | last)
  }

  var count: Int { Int(truncatingIfNeeded: words.high >> 56 & 0x0F) }
  var string: String { unsafeBitCast(words, to: String.self) }

  /// The first eight characters, padded with zeros.
  var head: UInt64 { words.low }

  /// Whether JSON needs no escapes for it. The zeros after the characters count as special, so the first special byte tells.
  @inline(__always)
  var isPlain: Bool {
    let special: UInt64 = JSONText.specialBytes(in: words.low)
    return (special != 0 ? special.trailingZeroBitCount : 64 &+ JSONText.specialBytes(in: words.high).trailingZeroBitCount) >> 3 >= count
  }

  /// Writes 16 bytes, which begin with the characters.
  @inline(__always)
  func write(to output: UnsafeMutableRawPointer) { output.storeBytes(of: words, as: Words.self) }

  /// Whether the characters after `head` are those of a text of the same length.
  ///
  /// - Parameter text: 16 readable bytes.
  @inline(__always)
  func hasTail(of text: UnsafeRawPointer) -> Bool {
    count <= 8 || 8 &+ ((text + 8).loadUnaligned(as: UInt64.self) ^ words.high).trailingZeroBitCount >> 3 >= count
  }
}
