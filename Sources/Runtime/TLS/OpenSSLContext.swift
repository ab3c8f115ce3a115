internal import CTernOpenSSL
internal import TernDrivers
internal import TernFormats
internal import TernNode

/// An `SSL_CTX`. All threads may use it once it is configured, since it does not change afterwards.
final class OpenSSLContext: @unchecked Sendable {
  /// A certificate and its key.
  struct CertificateAndKey {
    var certificate: String
    var key: String
    var password: String?
  }

  let pointer: OpaquePointer
  /// Relative file names start here.
  private let directory: String

  deinit { openSSL.SSL_CTX_free(pointer) }

  /// - Parameter credentials: nil if this side shows no certificate
  init(_ side: TLSSide, _ settings: TLSSettings, _ credentials: CertificateAndKey?, in directory: String)
    throws(TLSError)
  {
    // This may be a thread of the program, with errors from its own use of OpenSSL.
    openSSL.ERR_clear_error()
    defer { openSSL.ERR_clear_error() }
    guard let pointer: OpaquePointer = openSSL.SSL_CTX_new(openSSL.TLS_method()) else {
      throw TLSError("OpenSSL cannot be configured: \(OpenSSL.takeError())")
    }
    self.pointer = pointer
    self.directory = directory
    _ = openSSL.SSL_CTX_set_options(pointer, TERN_SSL_OP_NO_RENEGOTIATION)
    // An idle connection would keep 34 KB of buffers.
    control(TERN_SSL_CTRL_MODE, TERN_SSL_MODE_RELEASE_BUFFERS)
    try setProtocols(settings.protocols ?? "TLSv1.2 TLSv1.3")
    // Before the certificates, since `@SECLEVEL` in the list decides which keys are accepted.
    if let ciphers: String = settings.ciphers {
      try check(openSSL.SSL_CTX_set_cipher_list(pointer, ciphers), "Failed to configure ciphers: \(ciphers)")
    }
    if let suites: String = settings.ciphersuites {
      try check(openSSL.SSL_CTX_set_ciphersuites(pointer, suites), "Failed to configure ciphersuites: \(suites)")
    }
    if let credentials { try load(credentials) }
    if let file: String = settings.caCertFile { try trust(file: path(file), folder: nil) }
    if let folder: String = settings.caCertDir { try trust(file: nil, folder: path(folder)) }
    if credentials != nil { completeChain() }
    switch side {
    case .server: try configureServer(settings)
    case .client: try configureClient(settings)
    }
  }

  private func path(_ name: String) -> String { FilePaths.join(directory, name) }

  @discardableResult
  private func control(_ command: Int32, _ value: Int) -> Int { openSSL.SSL_CTX_ctrl(pointer, command, value, nil) }

  private func check(_ status: Int32, _ failure: @autoclosure () -> String) throws(TLSError) {
    guard status == 1 else { throw TLSError("\(failure()): \(OpenSSL.takeError())") }
  }

  private static let protocolNames: [String: (version: Int, option: UInt64)] = [
    "tlsv1": (TERN_TLS1_VERSION, TERN_SSL_OP_NO_TLSv1), "tlsv1.1": (TERN_TLS1_1_VERSION, TERN_SSL_OP_NO_TLSv1_1),
    "tlsv1.2": (TERN_TLS1_2_VERSION, TERN_SSL_OP_NO_TLSv1_2), "tlsv1.3": (TERN_TLS1_3_VERSION, TERN_SSL_OP_NO_TLSv1_3),
  ]

  private func setProtocols(_ text: String) throws(TLSError) {
    let names: [String] = text.lowercased().split(separator: " ").map(String.init)
    let versions: [Int] = names.compactMap { Self.protocolNames[$0]?.version }
    guard versions.count == names.count, let lowest: Int = versions.min(), let highest: Int = versions.max() else {
      throw TLSError(
        "Invalid tls-protocols specified. Use a combination of 'TLSv1', 'TLSv1.1', 'TLSv1.2' and 'TLSv1.3'.")
    }
    control(TERN_SSL_CTRL_SET_MIN_PROTO_VERSION, lowest)
    control(TERN_SSL_CTRL_SET_MAX_PROTO_VERSION, highest)
    for (name, known) in Self.protocolNames where !names.contains(name) {
      _ = openSSL.SSL_CTX_set_options(pointer, known.option)
    }
    // These versions sign with SHA-1, which every higher level forbids.
    if lowest < TERN_TLS1_2_VERSION { openSSL.SSL_CTX_set_security_level(pointer, 0) }
  }

  // MARK: files

  private func load(_ credentials: CertificateAndKey) throws(TLSError) {
    // Without a callback, OpenSSL would ask for a password at the terminal.
    openSSL.SSL_CTX_set_default_passwd_cb(pointer) { room, count, _, password in
      password.map { Unmanaged<Password>.fromOpaque($0).takeUnretainedValue().copy(to: room, count) } ?? -1
    }
    let certificate: String = path(credentials.certificate)
    try check(
      openSSL.SSL_CTX_use_certificate_chain_file(pointer, certificate), "Failed to load certificate: \(certificate)")
    let key: String = path(credentials.key)
    let password: Password = Password(credentials.password)
    openSSL.SSL_CTX_set_default_passwd_cb_userdata(pointer, Unmanaged.passUnretained(password).toOpaque())
    defer {
      openSSL.SSL_CTX_set_default_passwd_cb_userdata(pointer, nil)
      withExtendedLifetime(password) {}
    }
    try check(
      openSSL.SSL_CTX_use_PrivateKey_file(pointer, key, TERN_SSL_FILETYPE_PEM), "Failed to load private key: \(key)")
    guard openSSL.SSL_CTX_check_private_key(pointer) == 1 else {
      throw TLSError("Failed to load private key: \(key): it is not the key of \(certificate)")
    }
  }

  private final class Password {
    private let bytes: [UInt8]?
    init(_ text: String?) { bytes = text.map { Array($0.utf8) } }

    /// Returns the password's length, or −1 if there is none or it does not fit.
    func copy(to room: UnsafeMutablePointer<CChar>?, _ count: Int32) -> Int32 {
      guard let bytes, let room, bytes.count <= Int(count) else { return -1 }
      UnsafeMutableRawPointer(room).copyMemory(from: bytes, byteCount: bytes.count)
      return Int32(bytes.count)
    }
  }

  private func trust(file: String?, folder: String?) throws(TLSError) {
    let failure: String = "Failed to configure ca certificate(s) file/directory: \(file ?? folder ?? "")"
    try check(openSSL.SSL_CTX_load_verify_locations(pointer, file, folder), failure)
  }

  /// Takes the intermediate certificates from the authorities if the certificate's file has none. OpenSSL would
  /// otherwise look for them, and verify them, in every handshake.
  private func completeChain() {
    var chain: OpaquePointer?
    _ = openSSL.SSL_CTX_ctrl(pointer, TERN_SSL_CTRL_GET_CHAIN_CERTS, 0, &chain)
    if chain == nil {
      control(
        TERN_SSL_CTRL_BUILD_CERT_CHAIN, TERN_SSL_BUILD_CHAIN_FLAG_NO_ROOT | TERN_SSL_BUILD_CHAIN_FLAG_IGNORE_ERROR)
    }
    openSSL.ERR_clear_error()
  }

  private func loadGroup(_ file: String) throws(TLSError) {
    let source: OpaquePointer? = openSSL.BIO_new_file(file, "r")
    defer { _ = openSSL.BIO_free(source) }
    let group: OpaquePointer? = source.flatMap { openSSL.PEM_read_bio_Parameters($0, nil) }
    // Takes the group over if it succeeds.
    if let group, openSSL.SSL_CTX_set0_tmp_dh_pkey(pointer, group) == 1 { return }
    openSSL.EVP_PKEY_free(group)
    throw TLSError("Failed to load DH params file: \(file): \(OpenSSL.takeError())")
  }

  // MARK: the two sides

  private func configureServer(_ settings: TLSSettings) throws(TLSError) {
    switch settings.authClients {
    case .no: openSSL.SSL_CTX_set_verify(pointer, TERN_SSL_VERIFY_NONE, nil)
    case .optional: openSSL.SSL_CTX_set_verify(pointer, TERN_SSL_VERIFY_PEER, nil)
    case .yes: openSSL.SSL_CTX_set_verify(pointer, TERN_SSL_VERIFY_PEER | TERN_SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nil)
    }
    if let file: String = settings.dhParamsFile {
      try loadGroup(path(file))
    } else {
      control(TERN_SSL_CTRL_SET_DH_AUTO, 1)
    }
    if settings.preferServerCiphers { _ = openSSL.SSL_CTX_set_options(pointer, TERN_SSL_OP_CIPHER_SERVER_PREFERENCE) }
    _ = openSSL.SSL_CTX_set_num_tickets(pointer, settings.sessionCaching ? 1 : 0)
    guard settings.sessionCaching else {
      control(TERN_SSL_CTRL_SET_SESS_CACHE_MODE, TERN_SSL_SESS_CACHE_OFF)
      _ = openSSL.SSL_CTX_set_options(pointer, TERN_SSL_OP_NO_TICKET)
      return
    }
    control(TERN_SSL_CTRL_SET_SESS_CACHE_MODE, TERN_SSL_SESS_CACHE_SERVER)
    control(TERN_SSL_CTRL_SET_SESS_CACHE_SIZE, settings.sessionCacheSize)
    _ = openSSL.SSL_CTX_set_timeout(pointer, settings.sessionCacheTimeout)
    let mark: [UInt8] = Array("tern".utf8)
    _ = openSSL.SSL_CTX_set_session_id_context(pointer, mark, UInt32(mark.count))
  }

  private func configureClient(_ settings: TLSSettings) throws(TLSError) {
    openSSL.SSL_CTX_set_verify(pointer, TERN_SSL_VERIFY_PEER, nil)
    // Only for servers: anybody can get a certificate from a public authority, so it says nothing about a client.
    guard settings.trustsSystem else { return }
    try check(openSSL.SSL_CTX_set_default_verify_paths(pointer), "Failed to load the system's certificate authorities")
  }
}
