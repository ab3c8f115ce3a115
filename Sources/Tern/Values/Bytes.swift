internal import TernEngine

/// A key, a value, or a part of one: any bytes.
public struct Bytes: Hashable, Sendable, RandomAccessCollection, ExpressibleByStringInterpolation,
  CustomStringConvertible
{
  /// The bytes.
  public var array: [UInt8]

  /// Creates a value from these bytes.
  @inlinable
  public init(_ array: [UInt8]) { self.array = array }
  /// The bytes of any key or value: a text's UTF-8, a number's decimal digits.
  @inlinable
  public init(_ value: some KeyspaceBytes) { array = value.withKeyspaceBytes { Array($0) } }
  /// A text's UTF-8.
  public init(stringLiteral value: String) { array = Array(value.utf8) }

  /// 0.
  public var startIndex: Int { 0 }
  /// The number of bytes.
  public var endIndex: Int { array.count }
  /// One byte. Traps if the position is out of range, like an array.
  public subscript(position: Int) -> UInt8 { array[position] }

  /// Hashes all bytes at once.
  public func hash(into hasher: inout Hasher) {
    array.withUnsafeBytes { hasher.combine(bytes: $0) }
    hasher.combine(UInt8(truncatingIfNeeded: array.count))
  }

  /// As text; bytes that are not UTF-8 and control characters are shown as `\x00`.
  public var description: String { printable(array) }

  /// The bytes read as a `Value`; nil if they cannot be.
  @inlinable
  public func `as`<Value: KeyspaceValue>(_ type: Value.Type) -> Value? {
    array.withUnsafeBytes { Value(keyspaceBytes: $0) }
  }
}

extension Bytes: KeyspaceValue {
  /// The bytes themselves.
  @inlinable
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try array.withKeyspaceBytes(body)
  }

  /// A copy of the bytes.
  @inlinable
  public init(keyspaceBytes bytes: UnsafeRawBufferPointer) { array = Array(bytes) }
}

extension String {
  /// The bytes as UTF-8. Invalid sequences become U+FFFD; ``Bytes/as(_:)`` returns nil for them.
  public init(_ bytes: Bytes) { self.init(decoding: bytes.array, as: UTF8.self) }
}
