extension Directive {
  static let tls: [Directive] = [
    .integer("tls-port", \.tlsPort, portRange),
    .integer("tls-session-cache-size", \.tls.sessionCacheSize, natural32),
    .integer("tls-session-cache-timeout", \.tls.sessionCacheTimeout, natural32),
    .bool("tls-cluster", \.tls.cluster),
    .bool("tls-replication", \.tls.replication),
    .choice("tls-auth-clients", \.tls.authClients),
    .bool("tls-prefer-server-ciphers", \.tls.preferServerCiphers),
    .bool("tls-session-caching", \.tls.sessionCaching),
    .string("tls-cert-file", \.tls.certFile, .namesFile),
    .string("tls-key-file", \.tls.keyFile, .namesFile),
    .string("tls-key-file-pass", \.tls.keyFilePass, .password),
    .string("tls-client-cert-file", \.tls.clientCertFile, .namesFile),
    .string("tls-client-key-file", \.tls.clientKeyFile, .namesFile),
    .string("tls-client-key-file-pass", \.tls.clientKeyFilePass, .password),
    .string("tls-dh-params-file", \.tls.dhParamsFile, .namesFile),
    .string("tls-ca-cert-file", \.tls.caCertFile, .namesFile),
    .string("tls-ca-cert-dir", \.tls.caCertDir, .namesFile),
    .string("tls-protocols", \.tls.protocols),
    .string("tls-ciphers", \.tls.ciphers),
    .string("tls-ciphersuites", \.tls.ciphersuites),
  ]

  /// Directives that Redis 7.2 lacks.
  static let newerTLS: [Directive] = [
    .ignoredInteger("max-new-tls-connections-per-cycle", default: 1, 1...1000),
    .choice("tls-auth-clients-user", \.tls.authClientsUser),
    .integer("tls-auto-reload-interval", \.tls.autoReloadInterval, natural32),
  ]

  /// Whether a change opens or closes ports, or loads certificates. This can fail, so CONFIG SET waits for the result.
  package static func concernsListeners(_ name: String) -> Bool {
    name == "port" || name == "bind" || concernsTLS(name)
  }

  package static func concernsTLS(_ name: String) -> Bool { name.hasPrefix("tls-") || name.hasPrefix("tern-tls-") }
}
