/// A type that can be a key or a value: anything that has bytes.
public protocol KeyspaceBytes {
  /// Calls `body` with the bytes, which are valid only during the call.
  func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R
}

/// A type that can be read from a value's bytes.
public protocol KeyspaceValue: KeyspaceBytes {
  /// Creates a value from stored bytes, or returns nil if they are not a value of this type.
  init?(keyspaceBytes: UnsafeRawBufferPointer)
}

extension String: KeyspaceValue {
  /// Calls `body` with the text's UTF-8 bytes, which are valid only during the call.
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

  /// Creates a string from UTF-8 bytes, or returns nil if they are not valid UTF-8.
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
  /// Calls `body` with the text's UTF-8 bytes, which are valid only during the call.
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try String(self).withKeyspaceBytes(body)
  }
}

extension [UInt8]: KeyspaceBytes, KeyspaceValue {
  /// Calls `body` with the bytes, which are valid only during the call.
  @inlinable
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try withUnsafeBufferPointer { bytes throws(E) in try body(UnsafeRawBufferPointer(bytes)) }
  }

  /// Creates a value that holds a copy of `bytes`.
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
  /// Calls `body` with the number as decimal text. The bytes are valid only during the call.
  @inlinable
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try withText(body)
  }
  /// Parses decimal text. Returns nil if the text is not an integer, or is out of range.
  @inlinable
  public init?(keyspaceBytes bytes: UnsafeRawBufferPointer) { self.init(text: bytes) }
}

extension Int64: KeyspaceValue {
  /// Calls `body` with the number as decimal text. The bytes are valid only during the call.
  @inlinable
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try withText(body)
  }
  /// Parses decimal text. Returns nil if the text is not an integer, or is out of range.
  @inlinable
  public init?(keyspaceBytes bytes: UnsafeRawBufferPointer) { self.init(text: bytes) }
}

extension Double: KeyspaceValue {
  /// Calls `body` with the number as decimal text. The bytes are valid only during the call.
  @inlinable
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try withText(body)
  }
  /// Parses the text of a number. Returns nil if the text is not a floating-point number.
  @inlinable
  public init?(keyspaceBytes bytes: UnsafeRawBufferPointer) { self.init(text: bytes) }
}
