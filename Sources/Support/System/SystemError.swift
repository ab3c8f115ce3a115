internal import CTernSystem

/// The error of a system call.
package struct SystemError: Error, Hashable, Sendable, CustomStringConvertible {
  /// Its errno.
  package let code: Int32
  /// The system's message: `Connection refused`.
  package let description: String

  /// `Broken pipe`: the connection is closed.
  package static let closed: SystemError = SystemError(Errno.brokenPipe)

  /// `Connection refused`: nothing listens at the port.
  package static let refused: SystemError = SystemError(Errno.refused)

  package init(_ code: Int32) {
    self.code = code
    description = String(cString: tern_error_text(code))
  }

  /// For errors without an errno, such as a name without an address.
  package init(_ description: String, code: Int32 = 0) {
    self.code = code
    self.description = description
  }

  /// `Resource temporarily unavailable`: there is no input, or no space for output.
  package static var again: Int { Int(Errno.again) }

  /// The error of a read or write that has failed permanently. Nil if it succeeded, or may succeed later.
  ///
  /// - Parameter outcome: a number of bytes, or a negative error number
  package static func lasting(_ outcome: Int) -> SystemError? {
    let code: Int32 = Int32(truncatingIfNeeded: -outcome)
    return code <= 0 || code == Errno.again || code == TERN_ENOBUFS ? nil : SystemError(code)
  }
}

/// Error numbers, which differ between systems.
package enum Errno {
  package static var access: Int32 { TERN_EACCES }
  package static var addressInUse: Int32 { TERN_EADDRINUSE }
  package static var addressNotAvailable: Int32 { TERN_EADDRNOTAVAIL }
  package static var again: Int32 { TERN_EAGAIN }
  package static var brokenPipe: Int32 { TERN_EPIPE }
  package static var busy: Int32 { TERN_EBUSY }
  package static var exists: Int32 { TERN_EEXIST }
  package static var noMemory: Int32 { TERN_ENOMEM }
  package static var noSpace: Int32 { TERN_ENOSPC }
  package static var notDirectory: Int32 { TERN_ENOTDIR }
  package static var notFound: Int32 { TERN_ENOENT }
  package static var refused: Int32 { TERN_ECONNREFUSED }
  package static var timedOut: Int32 { TERN_ETIMEDOUT }
  package static var wrongSocketType: Int32 { TERN_EPROTOTYPE }

  /// Whether a file may not be written.
  package static func forbidsWriting(_ code: Int32) -> Bool {
    code == TERN_EACCES || code == TERN_EPERM || code == TERN_EROFS
  }

  /// Whether this machine lacks an address, or its family.
  package static func isAddressMissing(_ code: Int32) -> Bool { tern_is_address_missing(code) }
}

/// Throws the negative result of a function of `CTernSystem`, and returns any other.
@discardableResult
func checked<Value: SignedInteger>(_ result: Value) throws(SystemError) -> Value {
  guard result >= 0 else { throw SystemError(Int32(truncatingIfNeeded: -result)) }
  return result
}

/// Collects the texts that a function of `CTernSystem` visits.
func texts(_ call: (tern_visitor, UnsafeMutableRawPointer) -> Int32) throws(SystemError) -> [String] {
  var found: [String] = []
  let visit: tern_visitor = { text, context in
    if let text { context?.assumingMemoryBound(to: [String].self).pointee.append(String(cString: text)) }
  }
  try checked(withUnsafeMutablePointer(to: &found) { call(visit, $0) })
  return found
}
