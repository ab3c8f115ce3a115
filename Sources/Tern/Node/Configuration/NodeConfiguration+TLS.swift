internal import TernEngine

extension Node.Configuration {
  /// Certificates for encrypted connections.
  ///
  /// With these settings, ``Node/Configuration/port`` accepts only TLS, and so does the port of the node's sentinel.
  /// With an ``authority``, the connections to other nodes are encrypted as well. All files are in PEM format, and
  /// renewed files are used without a restart. TLS needs OpenSSL 3 or 4 at run time. See <doc:Access>.
  ///
  /// TLS does not hide addresses, the timing and size of messages, or the host name that a node sends to a server
  /// (SNI). TLS 1.2 also shows the names in certificates.
  public struct TLS: Hashable, Sendable, CustomStringConvertible {
    /// Whether clients must show a certificate that the ``TLS/authority`` has signed.
    public enum ClientCertificates: String, Hashable, Sendable {
      /// Clients without a valid certificate are refused.
      case required = "yes"
      /// Clients may connect without a certificate, but an invalid certificate is refused.
      case optional
      /// Clients are not asked for a certificate.
      case ignored = "no"
    }

    /// Which servers must show a certificate for the host name or address by which they were reached.
    public enum NameCheck: String, Hashable, Sendable {
      /// Checks the names of all servers. The primary, other members and sentinels may instead show a certificate that
      /// lists no names, or a name in this node's own, unless ``TLS/trustsSystemAuthorities`` is set.
      case automatic = "auto"
      /// Checks the names of all servers, without exceptions.
      case always = "yes"
      /// Checks no names. As in Redis, the authority's signature is enough.
      case never = "no"
    }

    /// The path of a file with the node's certificate, followed by any intermediate certificates. It is empty if only
    /// outgoing connections are encrypted: see ``client(authority:)``.
    public var certificate: String
    /// The path of a file with the certificate's private key.
    public var key: String
    /// The password of the private key, if the file at `key` is encrypted.
    public var keyPassword: String? {
      get { concealedKeyPassword.value }
      set { concealedKeyPassword.value = newValue }
    }
    private var concealedKeyPassword: Concealed<String?> = Concealed(nil)
    /// The path of a file with the certificates of the authorities that sign the certificates of clients and other
    /// nodes.
    public var authority: String?
    /// Whether clients and other nodes must show a certificate.
    public var clientCertificates: ClientCertificates
    /// Whether a client is logged in without a password if the common name in its certificate is the name of a user.
    public var logsInByCertificate = false
    /// Whether the node also accepts servers whose certificates the system's authorities have signed. This never
    /// applies to the certificates of clients.
    public var trustsSystemAuthorities: Bool = false
    /// Which servers' certificates are checked for their host names.
    public var nameCheck: NameCheck = .automatic

    /// Creates TLS settings from the paths of PEM files. If there is an `authority`, clients must show a certificate,
    /// unless `clientCertificates` says otherwise.
    public init(
      certificate: String, key: String, authority: String? = nil, clientCertificates: ClientCertificates? = nil
    ) {
      self.certificate = certificate
      self.key = key
      self.authority = authority
      self.clientCertificates = clientCertificates ?? (authority == nil ? .ignored : .required)
    }

    /// Returns settings that encrypt only outgoing connections, to servers that ask for no client certificate, such as
    /// most managed services. A node's own port stays unencrypted.
    ///
    /// These settings have no certificate. A node needs one only to serve TLS, or if a server asks for it.
    ///
    /// - Parameter authority: a file with the authorities that sign the servers' certificates; nil: the system's
    ///   authorities.
    public static func client(authority: String? = nil) -> TLS {
      var tls: TLS = TLS(certificate: "", key: "", authority: authority, clientCertificates: .ignored)
      tls.trustsSystemAuthorities = authority == nil
      return tls
    }

    /// A summary of the TLS settings for logs. It omits the key's password.
    public var description: String {
      """
      certificate \(certificate), key \(key), authority \(authority ?? "none"), client certificates \
      \(clientCertificates)
      """
    }
  }

  /// Whether the node's port is encrypted.
  var servesTLS: Bool { tls?.certificate.isEmpty == false }

  /// Directives of a redis.conf.
  func tlsLines() throws(TernError) -> [String] {
    guard let tls else { return [] }
    let verifiesServers: Bool = tls.authority != nil || tls.trustsSystemAuthorities
    guard verifiesServers || cluster == nil && replicaOf == nil,
      tls.authority != nil || tls.clientCertificates == .ignored
    else {
      throw TernError(
        .configuration, "'tls.authority' is missing: without it the certificates of other nodes cannot be verified")
    }
    guard servesTLS || cluster == nil && verifiesServers else {
      throw TernError(
        .configuration, "'tls.certificate' is missing: without it the node cannot accept encrypted connections")
    }
    var lines: [String] = []
    func add(_ name: String, _ value: String?) {
      if let value, !value.isEmpty { lines.append(name + " " + QuotedArguments.quote(Array(value.utf8))) }
    }
    add("tls-cert-file", tls.certificate)
    add("tls-key-file", tls.key)
    add("tls-key-file-pass", tls.keyPassword)
    add("tls-ca-cert-file", tls.authority)
    add("tls-auth-clients", tls.clientCertificates.rawValue)
    add("tls-auth-clients-user", tls.logsInByCertificate ? "cn" : "off")
    add("tls-replication", verifiesServers ? "yes" : "no")
    add("tls-cluster", verifiesServers ? "yes" : "no")
    add("tern-tls-system-ca", tls.trustsSystemAuthorities ? "yes" : nil)
    add("tern-tls-check-names", tls.nameCheck == .automatic ? nil : tls.nameCheck.rawValue)
    return lines
  }
}
