internal import TernEngine

/// How the part of a key after the prefix is stored in index entries: as the `FieldValues` of the id that it spells.
/// Ids therefore sort like a field, and an entry needs no copy of the key.
///
/// The raw values are stored in the catalog.
package enum IDFormat: String, Sendable {
  /// `7`, `-12`
  case integer
  /// `E621E1F8-C36C-495A-93FC-0C247A3E6E5F`
  case uuid
  case text

  /// An entry gives the length of its id in one byte, which must be less than `ByteRange.last`.
  package static let bytesMax: Int = 251
  /// The room that `appendID` needs.
  static let roomBytes: Int = 2 * bytesMax

  private static let digits: [UInt8] = Array("0123456789ABCDEF".utf8)
  private static let dash: UInt8 = UInt8(ascii: "-")

  /// Appends the id that `name` spells. Returns false if `appendName` would never write this name.
  func appendID(named name: RawBytes, to id: inout ByteWriter) -> Bool {
    switch self {
    case .integer:
      guard let value: Int64 = Decimal.parse(name) else { return false }
      id.append(magnitude: value.magnitude, isNegative: value < 0)
    case .uuid:
      guard name.count == 36 else { return false }
      id.append(3)
      var next: Int = 0
      for i in 0..<16 {
        if i == 4 || i == 6 || i == 8 || i == 10 {
          guard name[next] == Self.dash else { return false }
          next += 1
        }
        guard let high: UInt8 = Self.nibble(name[next]), let low: UInt8 = Self.nibble(name[next + 1]) else {
          return false
        }
        id.append(high << 4 | low)
        next += 2
      }
    case .text:
      guard name.count < Self.bytesMax else { return false }
      id.append(text: name)
      id.append(0)
    }
    return id.count <= Self.bytesMax
  }

  private static func nibble(_ digit: UInt8) -> UInt8? {
    switch digit {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): digit - UInt8(ascii: "0")
    case UInt8(ascii: "A")...UInt8(ascii: "F"): digit - UInt8(ascii: "A") + 10
    default: nil
    }
  }

  /// Appends the end of the key for an id.
  package func appendName(of id: RawBytes, to key: inout [UInt8]) {
    ByteWriter.with(capacity: Self.nameBytesMax(of: id)) { writer in
      appendName(of: id, to: &writer)
      key += writer.bytes
    }
  }

  static func nameBytesMax(of id: RawBytes) -> Int { 2 * id.count + 24 }

  func appendName(of id: RawBytes, to key: inout ByteWriter) {
    guard let tag: UInt8 = id.first else { return }
    switch self {
    case .integer:
      let magnitude: UInt64 = id.after(1).reduce(0) { $0 << 8 | UInt64(tag < 0x80 ? ~$1 : $1) }
      let value: Int64 = Int64(truncatingIfNeeded: tag < 0x80 ? 0 &- magnitude : magnitude)
      key.append(decimal: value)
    case .uuid:
      for (i, byte) in id.after(1).enumerated() {
        if i == 4 || i == 6 || i == 8 || i == 10 { key.append(Self.dash) }
        key.append(Self.digits[Int(byte >> 4)])
        key.append(Self.digits[Int(byte & 15)])
      }
    case .text:
      var escape: UInt8?
      for byte in id.dropLast() {
        if let lead: UInt8 = escape.take() {
          key.append(lead == 1 ? byte &- 1 : byte &+ 0xFD)
        } else if byte == 1 || byte == 0xFE {
          escape = byte
        } else {
          key.append(byte)
        }
      }
    }
  }
}
