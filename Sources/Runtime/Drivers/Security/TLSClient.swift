/// How connections to one kind of server are encrypted.
package struct TLSClient: Sendable {
  private let identity: any TLSIdentity
  private let checksNames: Bool
  /// Names that are also accepted when an IP address is dialled: the name that a sentinel has resolved, or the hosts by
  /// which a cluster was configured. Its servers often announce addresses, and show a certificate for the cluster's
  /// name.
  var aliases: [String] = []

  package init(_ identity: any TLSIdentity, checksNames: Bool) {
    self.identity = identity
    self.checksNames = checksNames
  }

  /// Makes the state of a connection to a host name or an IP address. Returns nil if memory is exhausted.
  func stream(to host: String) -> (any SecureStream)? {
    let hosts: [String] = Self.isAddress(host) ? [host] + aliases.filter { !Self.isAddress($0) } : [host]
    // Neither SNI nor a certificate has the final dot of an absolute name.
    let names: [String] = hosts.map { $0.hasSuffix(".") ? String($0.dropLast()) : $0 }
    return identity.connect(
      to: TLSServer(name: names.first { !Self.isAddress($0) }, acceptedNames: checksNames ? names : []))
  }

  private static func isAddress(_ host: String) -> Bool { SocketAddress.numeric(host, port: 0) != nil }
}

/// A client's expectations of a server.
package struct TLSServer: Sendable {
  /// Sent as SNI, which does not allow addresses (RFC 6066, 3).
  package var name: String?
  /// The certificate must be for one of these host names or IP addresses. Empty: for any.
  package var acceptedNames: [String]
}
