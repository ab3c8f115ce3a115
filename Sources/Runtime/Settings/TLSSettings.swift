/// The `tls-` directives: certificates, keys and rules for encrypted connections. Files are in PEM format, and relative
/// names start in `dir`.
package struct TLSSettings: Equatable, Sendable {
  package var certFile: String?
  package var keyFile: String?
  package var keyFilePass: String?
  /// The certificate for connections to other nodes; nil: `certFile`.
  package var clientCertFile: String?
  package var clientKeyFile: String?
  package var clientKeyFilePass: String?
  package var caCertFile: String?
  /// The files have the names that `openssl rehash` gives them.
  package var caCertDir: String?
  /// Whether the system's authorities may sign the certificates of servers, too.
  package var trustsSystem: Bool = false
  package var nameCheck: TLSNameCheck = .auto
  package var authClients = TLSClientAuthentication.yes
  package var authClientsUser = TLSClientUser.off
  /// To the primary, other members and sentinels.
  package var replication = false
  /// For MIGRATE and the mirror.
  package var cluster = false
  /// Such as `TLSv1.2 TLSv1.3`, which is also the default.
  package var protocols: String?
  /// For TLS 1.2 and earlier, in OpenSSL's syntax.
  package var ciphers: String?
  /// For TLS 1.3, separated by colons.
  package var ciphersuites: String?
  /// The group for DHE ciphers; nil: OpenSSL chooses one.
  package var dhParamsFile: String?
  package var preferServerCiphers = false
  package var sessionCaching = true
  package var sessionCacheSize = 20_480
  /// In seconds.
  package var sessionCacheTimeout = 300
  /// How often the files are checked for renewed certificates, in seconds; 0: never.
  package var autoReloadInterval = 10

  package init() {}

  /// The files whose change is a renewal.
  package var files: [String] {
    [certFile, keyFile, clientCertFile, clientKeyFile, caCertFile, caCertDir, dhParamsFile].compactMap(\.self)
  }

  /// The primary and sentinels count as members.
  package func nameRule(forMember isMember: Bool) -> TLSNameRule {
    switch nameCheck {
    case .yes: .alwaysChecked
    case .no: .unchecked
    // A public authority's signature says nothing about membership.
    case .auto: !isMember || trustsSystem ? .alwaysChecked : .checkedIfListed
    }
  }
}

/// Which servers' certificates must be for the host that was dialled.
package enum TLSNameRule: Sendable {
  /// No certificate is checked for a name. The authority's signature is enough, as in Redis.
  case unchecked
  /// A certificate is checked if it lists host names or addresses. It also passes if it shares one with this node's own
  /// certificate, so that one certificate for a whole group works at any address.
  case checkedIfListed
  /// Every certificate is checked.
  case alwaysChecked
}

/// `tern-tls-check-names`
package enum TLSNameCheck: String, CaseIterable, Sendable { case auto, yes, no }

/// `tls-auth-clients`: whether clients must show a certificate that the authority has signed.
package enum TLSClientAuthentication: String, CaseIterable, Sendable { case no, yes, optional }

/// `tls-auth-clients-user`: the part of a client's certificate that names its user.
package enum TLSClientUser: String, CaseIterable, Sendable {
  /// The subject's common name.
  case commonName = "cn"
  /// An alternative name that is a URI.
  case uri
  case off
}

extension Configuration {
  /// Whether certificates are needed.
  package var usesTLS: Bool { tlsPort != 0 || tls.replication || tls.cluster }

  package var ports: ListeningPorts { ListeningPorts(plain: port, tls: tlsPort) }

  /// The port for other nodes and sentinels.
  package var linkPort: Int { ports.link(self) }
}

/// The ports with and without TLS, or 0 for none. The ports of a running node may have been chosen by the system.
package struct ListeningPorts: Equatable, Sendable {
  package var plain: Int
  package var tls: Int

  package init(plain: Int = 0, tls: Int = 0) {
    self.plain = plain
    self.tls = tls
  }

  /// The port to show where there is only one, as in Redis.
  package var main: Int { plain != 0 ? plain : tls }

  /// As `Configuration.linkPort`.
  package func link(_ configuration: Configuration) -> Int { tls != 0 && configuration.tls.replication ? tls : main }
}

/// The names in a client's certificate that the authority has signed.
package struct CertificateNames: Equatable, Sendable {
  package var commonName: [UInt8]?
  package var uris: [[UInt8]]

  package init(commonName: [UInt8]?, uris: [[UInt8]]) {
    self.commonName = commonName
    self.uris = uris
  }
}
