#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// The error of a system call.
package struct SystemError: Error, Hashable, Sendable, CustomStringConvertible {
  /// Its errno.
  package let code: Int32
  /// The system's message: `Connection refused`.
  package let description: String

  /// `Broken pipe`: the connection is closed.
  static let closed = SystemError(EPIPE)

  /// `Connection refused`: nothing listens at the port.
  static let refused = SystemError(ECONNREFUSED)

  package init(_ code: Int32) {
    self.code = code
    description = String(cString: strerror(code))
  }

  /// `Resource temporarily unavailable`: there is no input, or no space for output.
  static let again = Int(EAGAIN)

  /// The error of a read or write that has failed permanently. Nil if it succeeded, or may succeed later.
  ///
  /// - Parameter outcome: a number of bytes, or a negative error number
  static func lasting(_ outcome: Int) -> SystemError? {
    let code = Int32(truncatingIfNeeded: -outcome)
    return code <= 0 || code == EAGAIN || code == EWOULDBLOCK || code == ENOBUFS ? nil : SystemError(code)
  }

  /// For errors without an errno, such as a name without an address.
  init(_ description: String, code: Int32 = 0) {
    self.code = code
    self.description = description
  }
}
