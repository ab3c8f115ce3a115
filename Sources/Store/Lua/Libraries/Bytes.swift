/// Reads bytes in order. The caller checks `left` first.
struct ByteReader {
  let bytes: UnsafeRawBufferPointer
  var at: Int
  var left: Int { bytes.count - at }

  /// `count` bytes as an unsigned number, of which the last 8 count.
  mutating func integer(_ count: Int, isBigEndian: Bool = true) -> UInt64 {
    var value: UInt64 = 0
    for i in 0..<count { value = value &<< 8 | UInt64(bytes[at + (isBigEndian ? i : count - 1 - i)]) }
    at += count
    return value
  }
}

extension Array<UInt8> {
  mutating func appendBigEndian<T: FixedWidthInteger>(_ value: T) {
    var rest = value.bigEndian
    Swift.withUnsafeBytes(of: &rest) { append(contentsOf: $0) }
  }
}
