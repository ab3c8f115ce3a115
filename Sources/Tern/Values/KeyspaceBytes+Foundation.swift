#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

extension Data: KeyspaceValue {
  /// Calls `body` with the bytes, which are valid only during the call.
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    // `withUnsafeBytes` does not pass typed errors on.
    try withUnsafeBytes { bytes in Result { () throws(E) in try body(bytes) } }.get()
  }

  /// Creates a value that holds a copy of `bytes`.
  public init(keyspaceBytes bytes: UnsafeRawBufferPointer) { self.init(bytes) }
}

extension UUID: KeyspaceValue {
  /// Calls `body` with the bytes of the `uuidString`, which is in upper case, as in a string interpolation or in JSON.
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try uuidString.withKeyspaceBytes(body)
  }

  /// Parses a UUID in upper or lower case, also in the quotes of JSON. Returns nil if the bytes are not such a text.
  public init?(keyspaceBytes bytes: UnsafeRawBufferPointer) {
    guard let text = String(keyspaceBytes: bytes) else { return nil }
    let isQuoted: Bool = text.hasPrefix("\"") && text.hasSuffix("\"")
    self.init(uuidString: isQuoted ? String(text.dropFirst().dropLast()) : text)
  }
}

extension Data: ReplyConvertible {}
extension UUID: ReplyConvertible {}
