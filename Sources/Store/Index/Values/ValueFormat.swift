/// Where a field's value ends within an index entry. `FieldValues` do not describe themselves, so only the field's type
/// can tell.
package indirect enum ValueFormat: Sendable {
  case integer
  case text
  /// The length includes the tag, if there is one.
  case fixed(Int)
  case optional(ValueFormat)
  case parts([ValueFormat])

  /// The length of the value at the beginning of the bytes; nil if they end too early.
  package func length(in bytes: RawBytes) -> Int? {
    guard let tag: UInt8 = bytes.first else { return nil }
    let length: Int? =
      switch self {
      case .integer: 1 + abs(Int(tag) - 0x80)
      case .text: bytes.firstIndex(of: 0).map { $0 + 1 }
      case .fixed(let count): count
      case .optional(let wrapped): tag == 0 ? 1 : wrapped.length(in: bytes.after(1)).map { $0 + 1 }
      case .parts(let parts):
        parts.reduce(0) { end, part in end.flatMap { end in part.length(in: bytes.after(end)).map { end + $0 } } }
      }
    return length ?? .max <= bytes.count ? length : nil
  }
}

extension IDFormat {
  package var valueFormat: ValueFormat {
    switch self {
    case .integer: .integer
    case .uuid: .fixed(17)
    case .text: .text
    }
  }
}

/// The inverses of the encodings. Each takes exactly one value.
extension FieldValues {
  @inline(__always)
  package static func integer(_ value: RawBytes) -> (magnitude: UInt64, isNegative: Bool) {
    let isNegative: Bool = value.first ?? 0x80 < 0x80
    var magnitude: UInt64 = 0
    for i in stride(from: 1, to: value.count, by: 1) {
      magnitude = magnitude &<< 8 | UInt64(isNegative ? ~value[i] : value[i])
    }
    return (magnitude, isNegative)
  }

  /// Also reads seconds.
  package static func float(_ value: RawBytes) -> Double {
    let bits: UInt64 = value.reduce(0) { $0 &<< 8 | UInt64($1) }
    return Double(bitPattern: bits >> 63 == 1 ? bits ^ 1 << 63 : ~bits)
  }

  package static func text(_ value: RawBytes) -> [UInt8] {
    var bytes: [UInt8] = []
    IDFormat.text.appendName(of: value, to: &bytes)
    return bytes
  }
}
