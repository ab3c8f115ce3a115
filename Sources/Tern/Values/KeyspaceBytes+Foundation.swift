#if canImport(FoundationEssentials)
  public import FoundationEssentials
#else
  public import Foundation
#endif

extension Data: KeyspaceValue {
  /// The bytes themselves.
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    // `withUnsafeBytes` does not pass typed errors on.
    try withUnsafeBytes { bytes in Result { () throws(E) in try body(bytes) } }.get()
  }

  /// A copy of the bytes.
  public init(keyspaceBytes bytes: UnsafeRawBufferPointer) { self.init(bytes) }
}

extension UUID: KeyspaceValue {
  /// The `uuidString`, in upper case, as an interpolation or JSON has it.
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    try uuidString.withKeyspaceBytes(body)
  }

  /// Nil for text that is not a UUID. Either case is accepted.
  public init?(keyspaceBytes bytes: UnsafeRawBufferPointer) {
    guard let text = String(keyspaceBytes: bytes) else { return nil }
    self.init(uuidString: text)
  }
}

extension Data: ReplyConvertible {}
extension UUID: ReplyConvertible {}
extension Data: _FormerlyEncodedValue {}
extension UUID: _FormerlyEncodedValue {}
