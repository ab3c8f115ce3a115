internal import TernIndex

#if canImport(FoundationEssentials)
  internal import FoundationEssentials
#else
  internal import Foundation
#endif

/// A type whose `encode(forIndex:)` is ours, so that a value can be read back from an index entry.
protocol IndexDecodable {
  static var valueFormat: ValueFormat { get }
  init?(indexValue: RawBytes)
}

extension IndexDecodable {
  /// `Same` must be this type.
  static func decoder<Same>(as type: Same.Type) -> (RawBytes) -> Same? {
    { unsafeBitCast(Self(indexValue: $0), to: Same?.self) }
  }
}

extension Indexable {
  var indexEncoding: [UInt8] {
    var encoder = IndexEncoder()
    encode(forIndex: &encoder)
    return encoder.values.bytes
  }
}

extension RecordField {
  /// For an array, that of its elements.
  var valueFormat: ValueFormat? {
    let type: Any.Type = Swift.type(of: path).valueType
    return (isArray ? (type as? any FieldContainer.Type)?.containedType : type).flatMap(Self.format)
  }

  private static func format(of type: Any.Type) -> ValueFormat? {
    // Within an element, the only container is an optional.
    if let wrapper: any FieldContainer.Type = type as? any FieldContainer.Type, type is any ExpressibleByNilLiteral.Type
    {
      return format(of: wrapper.containedType).map(ValueFormat.optional)
    }
    return (type as? any IndexDecodable.Type)?.valueFormat
      ?? (type as? any RecordID.Type)?.recordIDFormat.format.valueFormat
  }
}

extension Optional: IndexDecodable where Wrapped: IndexDecodable {
  static var valueFormat: ValueFormat { .optional(Wrapped.valueFormat) }

  init?(indexValue: RawBytes) {
    self = .none
    guard indexValue.first == 1 else { return }
    guard let wrapped = Wrapped(indexValue: indexValue.after(1)) else { return nil }
    self = .some(wrapped)
  }
}

extension IndexDecodable where Self: FixedWidthInteger {
  static var valueFormat: ValueFormat { .integer }

  init?(indexValue: RawBytes) {
    let (magnitude, isNegative): (UInt64, Bool) = FieldValues.integer(indexValue)
    self.init(truncatingIfNeeded: isNegative ? 0 &- magnitude : magnitude)
  }
}

extension Int: IndexDecodable {}
extension Int8: IndexDecodable {}
extension Int16: IndexDecodable {}
extension Int32: IndexDecodable {}
extension Int64: IndexDecodable {}
extension UInt: IndexDecodable {}
extension UInt8: IndexDecodable {}
extension UInt16: IndexDecodable {}
extension UInt32: IndexDecodable {}
extension UInt64: IndexDecodable {}

extension Bool: IndexDecodable {
  static var valueFormat: ValueFormat { .integer }
  init(indexValue: RawBytes) { self = FieldValues.integer(indexValue).magnitude != 0 }
}

extension Double: IndexDecodable {
  static var valueFormat: ValueFormat { .fixed(9) }
  init(indexValue: RawBytes) { self = FieldValues.float(indexValue) }
}

extension Float: IndexDecodable {
  static var valueFormat: ValueFormat { .fixed(9) }
  init(indexValue: RawBytes) { self.init(FieldValues.float(indexValue)) }
}

extension Date: IndexDecodable {
  static var valueFormat: ValueFormat { .fixed(8) }
  init(indexValue: RawBytes) { self.init(timeIntervalSinceReferenceDate: FieldValues.float(indexValue)) }
}

extension String: IndexDecodable {
  static var valueFormat: ValueFormat { .text }
  init(indexValue: RawBytes) { self.init(decoding: FieldValues.text(indexValue), as: UTF8.self) }
}

extension FoldedText: IndexDecodable {
  static var valueFormat: ValueFormat { .text }
  init(indexValue: RawBytes) { self.init(alreadyFolded: String(indexValue: indexValue)) }
}

extension Bytes: IndexDecodable {
  static var valueFormat: ValueFormat { .text }
  init(indexValue: RawBytes) { self.init(FieldValues.text(indexValue)) }
}

extension UUID: IndexDecodable {
  static var valueFormat: ValueFormat { .fixed(17) }
  init(indexValue: RawBytes) { self.init(uuid: indexValue.loadUnaligned(fromByteOffset: 1, as: uuid_t.self)) }
}

extension Decimal: IndexDecodable {
  static var valueFormat: ValueFormat { .parts([.integer, .integer, .text]) }

  init?(indexValue: RawBytes) {
    var rest: RawBytes = indexValue
    func nextInteger() -> Int? {
      guard let length: Int = ValueFormat.integer.length(in: rest) else { return nil }
      defer { rest = rest.after(length) }
      return Int(indexValue: rest.first(length))
    }
    guard let sign: Int = nextInteger(), let exponent: Int = nextInteger() else { return nil }
    var digits: [UInt8] = sign == 0 ? [UInt8(ascii: "0")] : FieldValues.text(rest)
    if sign < 0 { digits = digits.dropLast().map { UInt8(ascii: "0") &+ UInt8(ascii: "9") &- $0 } }
    self.init(
      string: "\(sign < 0 ? "-" : "")\(String(decoding: digits, as: UTF8.self))e\(sign * exponent - digits.count)")
  }
}
