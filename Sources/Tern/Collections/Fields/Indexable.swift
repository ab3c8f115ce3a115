internal import TernIndex

#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

/// The type of a field that can be in an index: an ``Indexable`` type, or an array or a set of one.
public protocol IndexField: Sendable {
  /// Whether a value has one index entry for each of its elements, as an array or a set has, instead of exactly one.
  @_documentation(visibility: internal)
  static var hasIndexElements: Bool { get }

  /// Appends one complete value to `encoder` for each index entry of this field.
  @_documentation(visibility: internal)
  func encodeIndexElements(to encoder: inout IndexEncoder)
}

/// A type that queries can compare and sort: integers, floating-point numbers, `Decimal`, `Bool`, `String`, `Date`,
/// `UUID`, `URL`, ``Bytes``, and optionals of these. Values compare as in Swift, and nil sorts first.
///
/// An enum with a raw value only needs to declare the conformance, as in `enum State: String, Codable, Indexable`, and
/// sorts by its raw value. If it is `Comparable` and `CaseIterable`, it sorts by its `<`. Without `CaseIterable`, a
/// query that depends on its order throws ``TernError/Code/invalidQuery`` once two values have shown that `<` differs
/// from the order of the raw values.
///
/// In a condition of the command `RECORDS`, write a `UUID` in upper or lower case, a `URL` as the whole address, and a
/// ``PairID`` as in its key: `7,12`. Write a value of your own type as its raw value, or as JSON. `RECORDS SCAN`
/// compares a field whose type is not `Indexable` as the text of its JSON.
public protocol Indexable: IndexField {
  /// Appends the parts that values are compared by, the most significant first. All values of a type must append the
  /// same types.
  func encode(forIndex encoder: inout IndexEncoder)
}

/// Collects the parts by which an ``Indexable`` value is compared and sorted in an index.
public struct IndexEncoder {
  var values: FieldValues = FieldValues()
  /// The first value is optional, so that it may be nil.
  var beginsWithOptional: Bool = false
  /// The value is part of a key, so text stays as it is.
  var isID: Bool = false
  /// It has a `PairID`, whose text does not sort as its parts do.
  var hasPair: Bool = false

  static var forID: IndexEncoder { IndexEncoder(values: FieldValues(capacity: 1), isID: true) }

  /// Appends one part of the value. Parts that were appended earlier are more significant.
  public mutating func append(_ part: some Indexable) { part.encode(forIndex: &self) }
}

extension Indexable {
  /// Always false, because a single value has exactly one index entry.
  @_documentation(visibility: internal)
  public static var hasIndexElements: Bool { false }

  /// Appends this value as the only index entry of its field.
  @_documentation(visibility: internal)
  public func encodeIndexElements(to encoder: inout IndexEncoder) {
    encode(forIndex: &encoder)
    encoder.values.endValue()
  }
}

extension IndexField where Self: Sequence, Element: Indexable {
  fileprivate func encodeEach(to encoder: inout IndexEncoder) {
    for element in self { element.encodeIndexElements(to: &encoder) }
  }
}

extension Array: IndexField where Element: Indexable {
  /// Always true, because an array has one index entry for each element.
  @_documentation(visibility: internal)
  public static var hasIndexElements: Bool { true }
  /// Appends one index entry for each element.
  @_documentation(visibility: internal)
  public func encodeIndexElements(to encoder: inout IndexEncoder) { encodeEach(to: &encoder) }
}

extension Set: IndexField where Element: Indexable {
  /// Always true, because a set has one index entry for each element.
  @_documentation(visibility: internal)
  public static var hasIndexElements: Bool { true }
  /// Appends one index entry for each element.
  @_documentation(visibility: internal)
  public func encodeIndexElements(to encoder: inout IndexEncoder) { encodeEach(to: &encoder) }
}

extension Optional: IndexField, Indexable where Wrapped: Indexable {
  /// Encodes the optional so that nil sorts before all other values.
  public func encode(forIndex encoder: inout IndexEncoder) {
    if encoder.values.bytes.isEmpty { encoder.beginsWithOptional = true }
    guard let self else { return encoder.values.appendNull() }
    encoder.values.appendPresence()
    self.encode(forIndex: &encoder)
  }
}

extension Indexable where Self: RawRepresentable, RawValue: Indexable {
  /// Encodes the raw value, so values sort by their raw values.
  public func encode(forIndex encoder: inout IndexEncoder) { rawValue.encode(forIndex: &encoder) }
}

extension Indexable where Self: RawRepresentable & Comparable, RawValue: Indexable {
  /// Encodes the raw value, so values sort by their raw values. If the type's `<` turns out to give another order, a
  /// query that depends on the order throws ``TernError/Code/invalidQuery``.
  public func encode(forIndex encoder: inout IndexEncoder) {
    RawOrder.note(self)
    rawValue.encode(forIndex: &encoder)
  }
}

extension Indexable where Self: RawRepresentable & Comparable & CaseIterable, RawValue: Indexable {
  /// Encodes the value's position among all cases, followed by its raw value, so values sort by their `<`. A type that
  /// is a ``RecordID`` encodes only the raw value, which is part of the record's key.
  public func encode(forIndex encoder: inout IndexEncoder) {
    if Self.self is any RecordID.Type { RawOrder.note(self) } else { encoder.append(Self.allCases.count { $0 < self }) }
    rawValue.encode(forIndex: &encoder)
  }
}

extension Indexable where Self: FixedWidthInteger {
  /// Encodes the integer, so values sort numerically.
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
  /// Encodes the value so that false sorts before true.
  public func encode(forIndex encoder: inout IndexEncoder) { encoder.append(self ? 1 : 0) }
}

extension Double: Indexable {
  /// Encodes the number, so values sort numerically. A record with NaN in an indexed field is refused.
  public func encode(forIndex encoder: inout IndexEncoder) { encoder.values.append(self) }
}

extension Float: Indexable {
  /// Encodes the number as a `Double`, so values sort numerically. A record with NaN in an indexed field is refused.
  public func encode(forIndex encoder: inout IndexEncoder) { encoder.values.append(Double(self)) }
}

extension Decimal: Indexable {
  /// Encodes the number's sign, exponent and digits, so values sort numerically. A record with NaN in an indexed field
  /// is refused.
  public func encode(forIndex encoder: inout IndexEncoder) {
    guard !isNaN else { return encoder.append(Double.nan) }
    let (zero, sign): (UInt8, Int) = (UInt8(ascii: "0"), isZero ? 0 : self < 0 ? -1 : 1)
    let text: [UInt8] = Array(magnitude.description.utf8)
    let all: [UInt8] = text.filter { $0 != UInt8(ascii: ".") }
    var digits: [UInt8] = Array(all.drop { $0 == zero })
    let exponent: Int = (text.firstIndex(of: UInt8(ascii: ".")) ?? text.count) - (all.count - digits.count)
    while digits.last == zero { digits.removeLast() }
    // Of two negative numbers that begin alike, the shorter one is greater.
    if sign < 0 { digits = digits.map { zero + (UInt8(ascii: "9") - $0) } + [UInt8(ascii: "9") + 1] }
    encoder.append(sign)
    encoder.append(sign * exponent)
    encoder.append(Bytes(digits))
  }
}

extension Date: Indexable {
  /// Encodes the date with the precision that a record stores, so earlier dates sort first.
  public func encode(forIndex encoder: inout IndexEncoder) {
    encoder.values.append(seconds: JSONDate.stored(timeIntervalSinceReferenceDate))
  }
}

extension String: Indexable {
  /// Encodes the text as UTF-8 in Unicode's normalization form C, which is how Swift compares strings.
  public func encode(forIndex encoder: inout IndexEncoder) {
    guard !encoder.isID else { return withKeyspaceBytes { encoder.values.append(text: $0) } }
    withComposedBytes { encoder.values.append(text: $0) }
  }

  /// Calls `body` with UTF-8 in normalization form C.
  package func withComposedBytes<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
    withKeyspaceBytes { bytes in
      // Scalars below U+0300 never change.
      guard bytes.contains(where: { $0 >= 0xCC }) else { return body(bytes) }
      // Foundation only has this in the part that needs ICU.
      return _nfcCodeUnits.withUnsafeBytes(body)
    }
  }
}

extension Bytes: Indexable {
  /// Encodes the bytes unchanged, so values sort byte by byte.
  public func encode(forIndex encoder: inout IndexEncoder) { withKeyspaceBytes { encoder.values.append(text: $0) } }
}

extension UUID: Indexable {
  /// Encodes the UUID's 16 bytes, so values sort byte by byte.
  public func encode(forIndex encoder: inout IndexEncoder) {
    withUnsafeBytes(of: uuid) { encoder.values.append(fixed: $0) }
  }
}

extension URL: Indexable {
  /// Encodes the URL's `absoluteString`, which is also what a record stores.
  public func encode(forIndex encoder: inout IndexEncoder) { encoder.append(absoluteString) }
}

/// The type of a record's id: `Int`, `Int64`, `UUID`, `String` with at most 250 bytes, or a ``PairID``. A wrapper of
/// such a type only needs to declare the conformance: `struct TicketID: RawRepresentable, Codable, RecordID { var
/// rawValue: Int }`.
///
/// Strings that are equal in Swift are the same id. A new record's id is stored with composed characters (Unicode's
/// normalization form C), which Redis clients should use, too.
///
/// If a Redis client or a release before 0.6.0 has stored a record under another spelling, the record keeps that
/// spelling, which always finds it. Equal strings find the record once the process has indexed it, for up to 250,000
/// such ids. On a Redis Cluster, that may never happen. If the record is not found, an insert can add a second record
/// with an equal id, as a Redis client always can. ``TernRecords/problems()`` lists records with equal ids. To correct
/// the spelling, delete the record and insert it again from Swift.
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
  /// The id is written in a key in the same format as its raw value.
  public static var recordIDFormat: RecordIDFormat { RawValue.recordIDFormat }
}

extension Int: RecordID {
  /// The id is written in a key as decimal digits.
  public static var recordIDFormat: RecordIDFormat { RecordIDFormat(format: .integer) }
}

extension Int64: RecordID {
  /// The id is written in a key as decimal digits.
  public static var recordIDFormat: RecordIDFormat { RecordIDFormat(format: .integer) }
}

extension String: RecordID {
  /// The id is written in a key as its text.
  public static var recordIDFormat: RecordIDFormat { RecordIDFormat(format: .text) }
}

extension UUID: RecordID {
  /// The id is written in a key as its `uuidString`.
  public static var recordIDFormat: RecordIDFormat { RecordIDFormat(format: .uuid) }
}
