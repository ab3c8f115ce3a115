internal import CTernOpenSSL
package import TernDrivers
package import TernNode

/// TLS by the system's OpenSSL 3, which redis-server uses too: both accept the same keys, certificates and cipher
/// lists.
package struct OpenSSLLibrary: TLSLibrary {
  package init() {}

  package func identity(_ settings: TLSSettings, serves: Bool, in directory: String) throws(TLSError) -> any TLSIdentity
  {
    try OpenSSL.load()
    return try OpenSSLIdentity(settings, serves: serves, in: directory)
  }
}

/// One set of certificates and rules, for both sides of connections.
private final class OpenSSLIdentity: TLSIdentity {
  private let server: OpenSSLContext?
  private let client: OpenSSLContext
  /// The `listedHosts` of the certificate that this node shows its clients, or else its servers.
  private let ownHosts: Set<[UInt8]>

  init(_ settings: TLSSettings, serves: Bool, in directory: String) throws(TLSError) {
    // The texts are redis-server's.
    var own: OpenSSLContext.CertificateAndKey?
    if serves || settings.certFile != nil || settings.keyFile != nil {
      guard let certificate: String = settings.certFile else { throw TLSError("No tls-cert-file configured!") }
      guard let key: String = settings.keyFile else { throw TLSError("No tls-key-file configured!") }
      own = OpenSSLContext.CertificateAndKey(certificate: certificate, key: key, password: settings.keyFilePass)
    }
    let verifiesClients: Bool = serves && settings.authClients != .no
    let verifiesServers: Bool = (settings.replication || settings.cluster) && !settings.trustsSystem
    guard !verifiesClients && !verifiesServers || settings.caCertFile != nil || settings.caCertDir != nil else {
      throw TLSError(
        """
        Either tls-ca-cert-file or tls-ca-cert-dir must be specified when tls-cluster, tls-replication or \
        tls-auth-clients are enabled!
        """
      )
    }
    server = serves ? try OpenSSLContext(.server, settings, own, in: directory) : nil
    var shown: OpenSSLContext.CertificateAndKey? = own
    if let certificate: String = settings.clientCertFile, let key: String = settings.clientKeyFile {
      shown = OpenSSLContext.CertificateAndKey(certificate: certificate, key: key, password: settings.clientKeyFilePass)
    }
    client = try OpenSSLContext(.client, settings, shown, in: directory)
    let context: OpenSSLContext = if let server { server } else { client }
    let certificate: OpaquePointer? = openSSL.SSL_CTX_get0_certificate(context.pointer)
    ownHosts = certificate.map(OpenSSLCertificate.init)?.listedHosts ?? []
  }

  func accept() -> (any SecureStream)? { server.flatMap { OpenSSLStream($0, to: nil) } }
  func connect(to server: TLSServer) -> (any SecureStream)? { OpenSSLStream(client, to: server, ownHosts: ownHosts) }
}
