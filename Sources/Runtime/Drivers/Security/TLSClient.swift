internal import TernEngine
package import TernNode

/// How connections to one kind of server are encrypted.
package struct TLSClient: Sendable {
  private let identity: any TLSIdentity
  private let nameRule: TLSNameRule
  /// Names that are also accepted when an IP address is dialled: the name that a sentinel has resolved, or the hosts by
  /// which a cluster was configured. Its servers often announce addresses, and show a certificate for the cluster's
  /// name.
  var aliases: [String] = []
  /// The connection is that of a command-line tool, and not of a node.
  var isTool: Bool = false

  package init(_ identity: any TLSIdentity, nameRule: TLSNameRule) {
    self.identity = identity
    self.nameRule = nameRule
  }

  /// Makes the state of a connection to a host name or an IP address. Returns nil if memory is exhausted.
  func stream(to host: String) -> (any SecureStream)? {
    let hosts: [String] = Self.isAddress(host) ? [host] + aliases.filter { !Self.isAddress($0) } : [host]
    // Neither SNI nor a certificate has the final dot of an absolute name.
    let names: [String] = hosts.map { $0.hasSuffix(".") ? String($0.dropLast()) : $0 }
    // A program on the same machine, such as a probe, dials an address that no certificate needs to list.
    let isExempt: Bool = nameRule == .checkedIfListed && isTool && Loopback.contains(host)
    return identity.connect(
      to: TLSServer(
        name: names.first { !Self.isAddress($0) }, acceptedNames: names, rule: isExempt ? .unchecked : nameRule))
  }

  private static func isAddress(_ host: String) -> Bool { SocketAddress.numeric(host, port: 0) != nil }
}

/// A client's expectations of a server.
package struct TLSServer: Sendable {
  /// Sent as SNI, which does not allow addresses (RFC 6066, 3).
  package var name: String?
  /// The host names and IP addresses, one of which the certificate must be for, as far as `rule` demands that.
  package var acceptedNames: [String]
  package var rule: TLSNameRule
}
