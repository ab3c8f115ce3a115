internal import TernEngine

/// Appends to memory that the caller owns, and has made large enough. It takes a fraction of the instructions of an
/// array.
struct ByteWriter {
  static let integerBytesMax: Int = 9

  let start: UnsafeMutableRawPointer
  private(set) var count: Int = 0

  init(_ start: UnsafeMutableRawPointer) { self.start = start }

  var bytes: RawBytes { RawBytes(start: start, count: count) }

  /// Calls `body` with a writer to temporary memory.
  @inline(__always)
  static func with<Value>(capacity: Int, _ body: (inout ByteWriter) -> Value) -> Value {
    withUnsafeTemporaryAllocation(byteCount: capacity, alignment: 1) { room in
      guard let start: UnsafeMutableRawPointer = room.baseAddress else {
        preconditionFailure("a writer needs a capacity")
      }
      var writer = ByteWriter(start)
      return body(&writer)
    }
  }

  @inline(__always)
  mutating func append(_ byte: UInt8) {
    start.storeBytes(of: byte, toByteOffset: count, as: UInt8.self)
    count &+= 1
  }

  @inline(__always)
  mutating func append(_ part: RawBytes) {
    (start + count).copy(part)
    count &+= part.count
  }

  /// An integer as in `FieldValues`. It needs room for `integerBytesMax`, even if it is shorter.
  @inline(__always)
  mutating func append(magnitude: UInt64, isNegative: Bool) {
    let length: Int = 8 &- magnitude.leadingZeroBitCount / 8
    append(UInt8(truncatingIfNeeded: isNegative ? 0x80 &- length : 0x80 &+ length))
    let digits: UInt64 = (isNegative ? ~magnitude : magnitude) &<< UInt64(truncatingIfNeeded: 64 &- 8 &* length)
    start.storeBytes(of: digits.bigEndian, toByteOffset: count, as: UInt64.self)
    count &+= length
  }

  @inline(__always)
  mutating func append(decimal value: Int64) { count &+= Decimal.write(value, to: start + count) }

  /// Text as in `FieldValues`, without its end. It may take twice its length.
  mutating func append(text: RawBytes) {
    for byte in text {
      switch byte {
      case 0, 1:
        append(1)
        append(byte + 1)
      case 0xFE, 0xFF:
        append(0xFE)
        append(byte - 0xFD)
      default: append(byte)
      }
    }
  }
}
