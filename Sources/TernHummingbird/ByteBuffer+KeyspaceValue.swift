public import NIOCore
public import Tern

extension ByteBuffer: KeyspaceValue {
  /// Calls `body` with the buffer's readable bytes, and returns its result.
  public func withKeyspaceBytes<R, E: Error>(_ body: (UnsafeRawBufferPointer) throws(E) -> R) throws(E) -> R {
    // `withUnsafeReadableBytes` does not pass typed errors on.
    try withUnsafeReadableBytes { bytes in Result { () throws(E) in try body(bytes) } }.get()
  }

  /// Creates a buffer that holds a copy of `bytes`.
  public init(keyspaceBytes bytes: UnsafeRawBufferPointer) { self.init(bytes: bytes) }
}

extension ByteBuffer: ReplyConvertible {}
