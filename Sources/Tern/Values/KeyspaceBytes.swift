/// A type that can be a key or a value: anything that has bytes.
public protocol KeyspaceBytes {
  /// Calls `body` with the bytes, which are valid only during the call.
  func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R
}

/// A type that can be read from a value's bytes.
public protocol KeyspaceValue: KeyspaceBytes {
  /// Nil if the bytes are not a value of this type.
  init?(keyspaceBytes: UnsafeRawBufferPointer)
}

extension String: KeyspaceValue {
  /// UTF-8.
  @inlinable
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    // That function does not pass typed errors on.
    let result = utf8.withContiguousStorageIfAvailable { bytes in
      Result { () throws(E) in try body(UnsafeRawBufferPointer(bytes)) }
    }
    if let result { return try result.get() }
    // A bridged string.
    var native = self
    native.makeContiguousUTF8()
    return try native.withKeyspaceBytes(body)
  }

  /// Nil for bytes that are not UTF-8.
  public init?(keyspaceBytes bytes: UnsafeRawBufferPointer) {
    // Most text is ASCII, which is checked much faster than UTF-8 is validated.
    var all: UInt8 = 0
    for byte in bytes { all |= byte }
    if all > 0x7f {
      self.init(validating: bytes, as: UTF8.self)
    } else if bytes.count > 15 {
      self.init(decoding: bytes, as: UTF8.self)
    } else {
      // A short text is stored in the String itself.
      self.init(unsafeUninitializedCapacity: bytes.count) { text in
        UnsafeMutableRawBufferPointer(text).copyMemory(from: bytes)
        return bytes.count
      }
    }
  }
}

extension Substring: KeyspaceBytes {
  /// UTF-8.
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try String(self).withKeyspaceBytes(body)
  }
}

extension [UInt8]: KeyspaceBytes, KeyspaceValue {
  /// The bytes themselves.
  @inlinable
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try withUnsafeBufferPointer { bytes throws(E) in try body(UnsafeRawBufferPointer(bytes)) }
  }

  /// A copy of the bytes.
  @inlinable
  public init(keyspaceBytes bytes: UnsafeRawBufferPointer) { self.init(bytes) }
}

/// Integers and floating-point numbers are decimal text, as Redis keeps them.
extension KeyspaceValue where Self: LosslessStringConvertible {
  @inlinable
  func withText<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try description.withKeyspaceBytes(body)
  }

  @inlinable
  init?(text bytes: UnsafeRawBufferPointer) {
    guard let text = String(keyspaceBytes: bytes) else { return nil }
    self.init(text)
  }
}

extension Int: KeyspaceValue {
  /// Decimal text.
  @inlinable
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try withText(body)
  }
  /// Nil for text that is not such a number.
  @inlinable
  public init?(keyspaceBytes bytes: UnsafeRawBufferPointer) { self.init(text: bytes) }
}

extension Int64: KeyspaceValue {
  /// Decimal text.
  @inlinable
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try withText(body)
  }
  /// Nil for text that is not such a number.
  @inlinable
  public init?(keyspaceBytes bytes: UnsafeRawBufferPointer) { self.init(text: bytes) }
}

extension Double: KeyspaceValue {
  /// Decimal text.
  @inlinable
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try withText(body)
  }
  /// Nil for text that is not such a number.
  @inlinable
  public init?(keyspaceBytes bytes: UnsafeRawBufferPointer) { self.init(text: bytes) }
}
