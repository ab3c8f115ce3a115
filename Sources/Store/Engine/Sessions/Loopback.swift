/// The hosts that are this machine.
package enum Loopback {
  /// - Parameter host: an IP address or a name, without a port
  package static func contains(_ host: some StringProtocol) -> Bool {
    host.hasPrefix("127.") || host == "::1" || host == "[::1]" || host.lowercased() == "localhost"
  }
}

extension Session {
  /// The client runs on this machine.
  package var isLocal: Bool { isUnixSocket || Loopback.contains(addressWithoutPort) }
}
