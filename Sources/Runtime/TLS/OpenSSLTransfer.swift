internal import CTernOpenSSL
internal import TernEngine

/// Where an `SSL` reads and writes during one call: directly in the caller's buffers.
struct OpenSSLTransfer {
  /// The rest of the caller's input.
  var received = UnsafeRawBufferPointer(start: nil, count: 0)
  /// The connection appends its output here.
  var records: ReplyBuffer?

  /// Returns nil if memory is exhausted. `transfer` must live as long as the result.
  static func makeBIO(_ transfer: UnsafeMutablePointer<OpenSSLTransfer>) -> OpaquePointer? {
    guard let method, let bio = openSSL.BIO_new(method) else { return nil }
    openSSL.BIO_set_data(bio, transfer)
    openSSL.BIO_set_init(bio, 1)
    return bio
  }

  /// Made once, and never changed.
  nonisolated(unsafe) private static let method: OpaquePointer? = {
    guard let method = openSSL.BIO_meth_new(openSSL.BIO_get_new_index() | TERN_BIO_TYPE_SOURCE_SINK, "Tern") else {
      return nil
    }
    _ = openSSL.BIO_meth_set_read(method) { bio, room, count in OpenSSLTransfer.read(bio, room, count) }
    _ = openSSL.BIO_meth_set_write(method) { bio, bytes, count in OpenSSLTransfer.write(bio, bytes, count) }
    _ = openSSL.BIO_meth_set_ctrl(method) { _, command, _, _ in command == TERN_BIO_CTRL_FLUSH ? 1 : 0 }
    return method
  }()

  private static func of(_ bio: OpaquePointer?) -> UnsafeMutablePointer<OpenSSLTransfer>? {
    openSSL.BIO_get_data(bio)?.assumingMemoryBound(to: OpenSSLTransfer.self)
  }

  private static func read(_ bio: OpaquePointer?, _ room: UnsafeMutablePointer<CChar>?, _ count: Int32) -> Int32 {
    guard let transfer = of(bio), let room, count > 0 else { return 0 }
    let received = transfer.pointee.received
    guard let base = received.baseAddress, !received.isEmpty else {
      // The only way in which this BIO fails, so the flags are never cleared.
      openSSL.BIO_set_flags(bio, TERN_BIO_FLAGS_READ | TERN_BIO_FLAGS_SHOULD_RETRY)
      return -1
    }
    let taken = min(Int(count), received.count)
    UnsafeMutableRawPointer(room).copyMemory(from: base, byteCount: taken)
    transfer.pointee.received = UnsafeRawBufferPointer(start: base + taken, count: received.count - taken)
    return Int32(taken)
  }

  private static func write(_ bio: OpaquePointer?, _ bytes: UnsafePointer<CChar>?, _ count: Int32) -> Int32 {
    guard let records = of(bio)?.pointee.records, let bytes, count > 0 else { return 0 }
    records.raw(UnsafeRawBufferPointer(start: bytes, count: Int(count)))
    return count
  }
}
