internal import CTernSystem

/// Calls on an open file, pipe or terminal. Those that a signal interrupts are repeated.
package enum Descriptor {
  package static var standardInput: Int32 { 0 }
  package static var standardOutput: Int32 { 1 }
  package static var standardError: Int32 { 2 }

  /// Returns the failure, if any. The descriptor is closed in any case.
  @discardableResult
  package static func close(_ descriptor: Int32) -> SystemError? {
    let result: Int32 = tern_close(descriptor)
    return result < 0 ? SystemError(-result) : nil
  }

  /// Returns the number of bytes; 0 at the end.
  package static func read(_ descriptor: Int32, into buffer: UnsafeMutableRawBufferPointer) throws(SystemError) -> Int {
    try checked(tern_read(descriptor, buffer.baseAddress, buffer.count))
  }

  package static func read(_ descriptor: Int32, into buffer: UnsafeMutableRawBufferPointer, at offset: Int)
    throws(SystemError) -> Int
  {
    try checked(tern_read_at(descriptor, buffer.baseAddress, buffer.count, Int64(offset)))
  }

  /// One read. Empty at the end.
  package static func read(_ descriptor: Int32, atMost limit: Int) throws(SystemError) -> [UInt8] {
    var bytes: [UInt8] = Array(repeating: 0, count: limit)
    bytes.removeLast(limit - (try checked(tern_read(descriptor, &bytes, limit))))
    return bytes
  }

  /// Returns the number of bytes that were written.
  package static func write(_ descriptor: Int32, _ bytes: UnsafeRawBufferPointer, at offset: Int? = nil)
    throws(SystemError) -> Int
  {
    let count: Int = try checked(
      offset.map { tern_write_at(descriptor, bytes.baseAddress, bytes.count, Int64($0)) }
        ?? tern_write(descriptor, bytes.baseAddress, bytes.count))
    // This should never happen. If it did, a caller that writes in a loop would never finish.
    if count == 0, !bytes.isEmpty { throw SystemError(Errno.noSpace) }
    return count
  }

  package static func writeAll(_ descriptor: Int32, _ bytes: [UInt8]) throws(SystemError) {
    var rest: ArraySlice<UInt8> = bytes[...]
    while !rest.isEmpty {
      let count: Int = try checked(rest.withUnsafeBytes { tern_write(descriptor, $0.baseAddress, $0.count) })
      guard count > 0 else { throw SystemError(Errno.noSpace) }
      rest = rest.dropFirst(count)
    }
  }

  package static func truncate(_ descriptor: Int32, to byteCount: Int) throws(SystemError) {
    try checked(tern_truncate(descriptor, Int64(byteCount)))
  }

  /// Returns when the data are on the disk itself, not only in the drive's cache.
  package static func sync(_ descriptor: Int32) throws(SystemError) { try checked(tern_sync(descriptor)) }

  /// flock(2). Returns false if the file system has no locks.
  ///
  /// - Throws: `Errno.again` if another process has the lock
  package static func lock(_ descriptor: Int32) throws(SystemError) -> Bool { try checked(tern_lock(descriptor)) == 0 }

  package static func status(of descriptor: Int32) throws(SystemError) -> SystemFile.Status {
    var status: tern_status = tern_status()
    try checked(tern_descriptor_status(descriptor, &status))
    return SystemFile.Status(status)
  }

  /// The width of a terminal; nil for anything else.
  package static func terminalColumns(of descriptor: Int32) -> Int? {
    let columns: Int32 = tern_terminal_columns(descriptor)
    return columns > 0 ? Int(columns) : nil
  }
}

/// Wakes a thread that waits for descriptors.
package struct WakePipe: Sendable {
  package let reader: Int32
  private let writer: Int32

  package init() throws(SystemError) {
    var ends: [Int32] = [-1, -1]
    try checked(tern_pipe(&ends, false, false))
    (reader, writer) = (ends[0], ends[1])
  }

  package func wake() {
    var byte: UInt8 = 0
    // A full pipe also wakes the thread.
    _ = tern_write(writer, &byte, 1)
  }

  package func drain() {
    withUnsafeTemporaryAllocation(byteCount: 64, alignment: 1) {
      while tern_read(reader, $0.baseAddress, $0.count) == $0.count {}
    }
  }

  /// Waits so long, below a second, unless the pipe is woken. Returns at once on systems that cannot wait so briefly.
  package func linger(nanoseconds: Int) { tern_linger(reader, nanoseconds) }

  package func close() { for end in [reader, writer] { Descriptor.close(end) } }
}
