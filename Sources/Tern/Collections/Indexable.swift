internal import TernIndex

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The type of a field that can be in an index: an ``Indexable`` type, or an array or a set of one.
public protocol IndexField: Sendable {
  /// Whether a value has any number of index entries.
  @_documentation(visibility: internal)
  static var hasIndexElements: Bool { get }

  /// Appends and ends one value for each entry.
  @_documentation(visibility: internal)
  func encodeIndexElements(to encoder: inout IndexEncoder)
}

/// A type that queries can compare and sort: integers, floating-point numbers, `Bool`, `String`, `Date`, `UUID`, ``Bytes``, and optionals of
/// these. An enum with a raw value only names the protocol, `enum State: String, Codable, Indexable`, and sorts by that value.
///
/// Strings are compared by their UTF-8 bytes. nil sorts first.
public protocol Indexable: IndexField {
  /// Appends the parts that values are compared by, the most significant first. All values of a type must append the same types.
  func encode(forIndex encoder: inout IndexEncoder)
}

/// Takes the parts of an ``Indexable`` value.
public struct IndexEncoder {
  var values: FieldValues = FieldValues()
  /// The first value is optional, so that it may be nil.
  var beginsWithOptional: Bool = false

  /// Appends a part.
  public mutating func append(_ part: some Indexable) { part.encode(forIndex: &self) }
}

extension Indexable {
  /// False.
  @_documentation(visibility: internal)
  public static var hasIndexElements: Bool { false }

  /// The value itself.
  @_documentation(visibility: internal)
  public func encodeIndexElements(to encoder: inout IndexEncoder) {
    encode(forIndex: &encoder)
    encoder.values.endValue()
  }
}

extension IndexField where Self: Sequence, Element: Indexable {
  fileprivate func encodeEach(to encoder: inout IndexEncoder) { for element in self { element.encodeIndexElements(to: &encoder) } }
}

extension Array: IndexField where Element: Indexable {
  /// True.
  @_documentation(visibility: internal)
  public static var hasIndexElements: Bool { true }
  /// Each element.
  @_documentation(visibility: internal)
  public func encodeIndexElements(to encoder: inout IndexEncoder) { encodeEach(to: &encoder) }
}

extension Set: IndexField where Element: Indexable {
  /// True.
  @_documentation(visibility: internal)
  public static var hasIndexElements: Bool { true }
  /// Each element.
  @_documentation(visibility: internal)
  public func encodeIndexElements(to encoder: inout IndexEncoder) { encodeEach(to: &encoder) }
}

extension Optional: IndexField, Indexable where Wrapped: Indexable {
  /// nil sorts before all other values.
  public func encode(forIndex encoder: inout IndexEncoder) {
    if encoder.values.bytes.isEmpty { encoder.beginsWithOptional = true }
    guard let self else { return encoder.values.appendNull() }
    encoder.values.appendPresence()
    self.encode(forIndex: &encoder)
  }
}

extension Indexable where Self: RawRepresentable, RawValue: Indexable {
  /// The raw value.
  public func encode(forIndex encoder: inout IndexEncoder) { rawValue.encode(forIndex: &encoder) }
}

extension Indexable where Self: FixedWidthInteger {
  /// The number.
  public func encode(forIndex encoder: inout IndexEncoder) {
    encoder.values.append(magnitude: UInt64(clamping: magnitude), isNegative: self < 0)
  }
}

extension Int: Indexable {}
extension Int8: Indexable {}
extension Int16: Indexable {}
extension Int32: Indexable {}
extension Int64: Indexable {}
extension UInt: Indexable {}
extension UInt8: Indexable {}
extension UInt16: Indexable {}
extension UInt32: Indexable {}
extension UInt64: Indexable {}

extension Bool: Indexable {
  /// False sorts first.
  public func encode(forIndex encoder: inout IndexEncoder) { encoder.append(self ? 1 : 0) }
}

extension Double: Indexable {
  /// The number. A record with NaN in an indexed field is refused.
  public func encode(forIndex encoder: inout IndexEncoder) { encoder.values.append(self) }
}

extension Float: Indexable {
  /// As a `Double`.
  public func encode(forIndex encoder: inout IndexEncoder) { encoder.values.append(Double(self)) }
}

extension Date: Indexable {
  /// The moment.
  public func encode(forIndex encoder: inout IndexEncoder) { encoder.values.append(seconds: timeIntervalSinceReferenceDate) }
}

extension String: Indexable {
  /// UTF-8.
  public func encode(forIndex encoder: inout IndexEncoder) { withKeyspaceBytes { encoder.values.append(text: $0) } }
}

extension Bytes: Indexable {
  /// The bytes.
  public func encode(forIndex encoder: inout IndexEncoder) { withKeyspaceBytes { encoder.values.append(text: $0) } }
}

extension UUID: Indexable {
  /// Its 16 bytes.
  public func encode(forIndex encoder: inout IndexEncoder) { withUnsafeBytes(of: uuid) { encoder.values.append(fixed: $0) } }
}

/// The type of a record's id: `Int`, `Int64`, `UUID`, or `String` with at most 250 bytes. A wrapper of one only names the protocol:
/// `struct TicketID: RawRepresentable, Codable, RecordID { var rawValue: Int }`.
public protocol RecordID: Indexable, Hashable {
  /// How the id is written in a key.
  @_documentation(visibility: internal)
  static var recordIDFormat: RecordIDFormat { get }
}

/// How a ``RecordID`` is written in a key.
@_documentation(visibility: internal)
public struct RecordIDFormat: Sendable {
  let format: IDFormat
}

extension RecordID where Self: RawRepresentable, RawValue: RecordID {
  /// That of the raw value.
  public static var recordIDFormat: RecordIDFormat { RawValue.recordIDFormat }
}

extension Int: RecordID {
  /// Decimal digits.
  public static var recordIDFormat: RecordIDFormat { RecordIDFormat(format: .integer) }
}

extension Int64: RecordID {
  /// Decimal digits.
  public static var recordIDFormat: RecordIDFormat { RecordIDFormat(format: .integer) }
}

extension String: RecordID {
  /// The text.
  public static var recordIDFormat: RecordIDFormat { RecordIDFormat(format: .text) }
}

extension UUID: RecordID {
  /// Its `uuidString`.
  public static var recordIDFormat: RecordIDFormat { RecordIDFormat(format: .uuid) }
}
