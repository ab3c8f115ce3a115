internal import CTernOpenSSL
internal import Synchronization
internal import TernDrivers

/// OpenSSL's functions. Use them only after `OpenSSL.load()` has succeeded.
var openSSL: tern_openssl_functions { unsafeAddress { tern_openssl } }

/// The system's OpenSSL 3 or 4, which is loaded when a program first uses TLS.
enum OpenSSL {
  /// Names the library's file, for systems that keep it where the dynamic linker does not look.
  private static let variable: String = "TERN_OPENSSL_LIBRARY"
  private static var files: [String] {
    var files: [String] = []
    while let file: UnsafePointer<CChar> = tern_openssl_file(Int32(files.count)) { files.append(String(cString: file)) }
    return files
  }

  /// A failure is not remembered, so CONFIG SET succeeds once the library is installed.
  private static let isLoaded: Mutex<Bool> = Mutex(false)

  static func load() throws(TLSError) {
    try isLoaded.withLock { (isLoaded: inout Bool) throws(TLSError) in
      guard !isLoaded else { return }
      try open(CurrentProcess.variable(variable).flatMap { $0.isEmpty ? nil : [$0] } ?? files)
      // OpenSSL's exit handler would free its state while the node's threads still use it.
      let options: UInt64 =
        TERN_OPENSSL_INIT_NO_ATEXIT | TERN_OPENSSL_INIT_LOAD_SSL_STRINGS | TERN_OPENSSL_INIT_LOAD_CRYPTO_STRINGS
      guard openSSL.OPENSSL_init_ssl(options, nil) == 1 else { throw TLSError("OpenSSL cannot start: \(takeError())") }
      isLoaded = true
    }
  }

  private static func open(_ files: [String]) throws(TLSError) {
    var reasons: [String] = []
    for file in files {
      guard let reason: UnsafePointer<CChar> = tern_openssl_load(file) else { return }
      reasons.append(String(cString: reason))
      // musl's words. Installing OpenSSL would not help.
      if reasons.last == "Dynamic loading not supported" {
        throw TLSError(
          "TLS is not available in a statically linked program, which cannot load OpenSSL. Link the program dynamically"
        )
      }
    }
    throw TLSError(
      "TLS needs OpenSSL 3 or 4, which cannot be loaded (\(reasons.joined(separator: "; "))). Install it with "
        + "'apt-get install libssl3', 'dnf install openssl-libs' or 'brew install openssl@3', or set \(variable) to "
        + "the path of its libssl")
  }

  /// The first error of the thread's last call, such as `no start line`. Discards the others, which only say where it
  /// was noticed. Every failed call must be followed by this: OpenSSL would take a leftover error for one of the
  /// thread's next connection.
  static func takeError() -> String {
    let code: UInt = openSSL.ERR_get_error()
    openSSL.ERR_clear_error()
    if code & TERN_ERR_SYSTEM_FLAG != 0 {
      return SystemError(Int32(truncatingIfNeeded: code & ~TERN_ERR_SYSTEM_FLAG)).description
    }
    guard code != 0, let text: UnsafePointer<CChar> = openSSL.ERR_reason_error_string(code) else {
      return "unknown error"
    }
    return String(cString: text)
  }
}
