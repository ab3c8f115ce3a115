internal import TernEngine

/// Any sequence of bytes: a key, a value, or a part of a value.
public struct Bytes: Hashable, Sendable, RandomAccessCollection, ExpressibleByStringInterpolation,
  CustomStringConvertible
{
  /// The bytes as an array.
  public var array: [UInt8]

  /// Creates a value from these bytes.
  @inlinable
  public init(_ array: [UInt8]) { self.array = array }
  /// Creates the bytes of any key or value, such as a text's UTF-8 or a number's decimal digits.
  @inlinable
  public init(_ value: some KeyspaceBytes) { array = value.withKeyspaceBytes { Array($0) } }
  /// Creates the UTF-8 bytes of a string literal.
  public init(stringLiteral value: String) { array = Array(value.utf8) }

  /// The position of the first byte, which is always 0.
  public var startIndex: Int { 0 }
  /// The position after the last byte, which equals the number of bytes.
  public var endIndex: Int { array.count }
  /// The byte at `position`. Traps if the position is out of range, like an array.
  public subscript(position: Int) -> UInt8 { array[position] }

  /// Hashes all bytes at once.
  public func hash(into hasher: inout Hasher) {
    array.withUnsafeBytes { hasher.combine(bytes: $0) }
    hasher.combine(UInt8(truncatingIfNeeded: array.count))
  }

  /// The bytes as text. Control characters and bytes that are not UTF-8 are shown as escapes, such as `\x00`.
  public var description: String { printable(array) }

  /// Returns the bytes converted to `Value`, or nil if they are not a valid value of that type.
  @inlinable
  public func `as`<Value: KeyspaceValue>(_ type: Value.Type) -> Value? {
    array.withUnsafeBytes { Value(keyspaceBytes: $0) }
  }
}

extension Bytes: KeyspaceValue {
  /// Calls `body` with the bytes, which are valid only during the call.
  @inlinable
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try array.withKeyspaceBytes(body)
  }

  /// Creates a value that holds a copy of `bytes`.
  @inlinable
  public init(keyspaceBytes bytes: UnsafeRawBufferPointer) { array = Array(bytes) }
}

extension String {
  /// Creates a string by decoding the bytes as UTF-8. Invalid sequences become U+FFFD, whereas ``Bytes/as(_:)`` returns
  /// nil for them.
  public init(_ bytes: Bytes) { self.init(decoding: bytes.array, as: UTF8.self) }
}
