internal import CTernOpenSSL
internal import TernNode

/// An `X509` that belongs to a connection or a context.
struct OpenSSLCertificate {
  let pointer: OpaquePointer

  var names: CertificateNames { CertificateNames(commonName: commonName, uris: uris) }

  var hasExpired: Bool { openSSL.X509_cmp_current_time(openSSL.X509_get0_notAfter(pointer)) <= 0 }

  /// Whether the certificate was issued for this host name or IP address.
  func isFor(_ host: String) -> Bool {
    defer { openSSL.ERR_clear_error() }
    // −2: it is not an address.
    let address: Int32 = openSSL.X509_check_ip_asc(pointer, host, 0)
    guard address == -2 else { return address == 1 }
    // OpenSSL takes a leading dot for "any subdomain".
    guard !host.isEmpty, !host.hasPrefix(".") else { return false }
    return openSSL.X509_check_host(pointer, host, host.utf8.count, TERN_X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS, nil) == 1
  }

  private var commonName: [UInt8]? {
    guard let subject: OpaquePointer = openSSL.X509_get_subject_name(pointer) else { return nil }
    let index: Int32 = openSSL.X509_NAME_get_index_by_NID(subject, TERN_NID_commonName, -1)
    guard index >= 0, let entry: OpaquePointer = openSSL.X509_NAME_get_entry(subject, index) else { return nil }
    return openSSL.X509_NAME_ENTRY_get_data(entry).flatMap(Self.text)
  }

  /// The host names and the binary addresses that the certificate lists.
  var listedHosts: Set<[UInt8]> {
    Set(alternativeNames(ofKinds: [TERN_GEN_DNS, TERN_GEN_IPADD], read: Self.bytes))
  }

  private var uris: [[UInt8]] { alternativeNames(ofKinds: [TERN_GEN_URI], read: Self.text) }

  private func alternativeNames(ofKinds kinds: [Int32], read: (OpaquePointer) -> [UInt8]?) -> [[UInt8]] {
    guard
      let names: OpaquePointer = OpaquePointer(openSSL.X509_get_ext_d2i(pointer, TERN_NID_subject_alt_name, nil, nil))
    else {
      openSSL.ERR_clear_error()
      return []
    }
    defer { openSSL.GENERAL_NAMES_free(names) }
    return (0..<max(0, openSSL.OPENSSL_sk_num(names))).compactMap { index in
      guard let name: OpaquePointer = OpaquePointer(openSSL.OPENSSL_sk_value(names, index)) else { return nil }
      var kind: Int32 = 0
      let value: OpaquePointer? = OpaquePointer(openSSL.GENERAL_NAME_get0_value(name, &kind))
      return kinds.contains(kind) ? value.flatMap(read) : nil
    }
  }

  private static func bytes(_ string: OpaquePointer) -> [UInt8]? {
    let count: Int = Int(max(0, openSSL.ASN1_STRING_length(string)))
    return openSSL.ASN1_STRING_get0_data(string).map { Array(UnsafeBufferPointer(start: $0, count: count)) }
  }

  private static func text(_ string: OpaquePointer) -> [UInt8]? {
    var converted: UnsafeMutablePointer<UInt8>?
    let count: Int32 = openSSL.ASN1_STRING_to_UTF8(&converted, string)
    defer { openSSL.CRYPTO_free(converted, nil, 0) }
    guard count > 0 else {
      openSSL.ERR_clear_error()
      return nil
    }
    return Array(UnsafeBufferPointer(start: converted, count: Int(count)))
  }
}
