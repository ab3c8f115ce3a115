internal import TernEngine

/// The two ends of a connection, as CLIENT LIST prints them.
struct ConnectionAddress {
  var remote = "?:0"
  var local = "?:0"
  var isUnixSocket = false
  var isLoopback = false
  /// Set if it was opened inside the process.
  var user: InProcessUser?
  /// See `NodeHost.connectInProcess`.
  var waitsForQuorum: Bool = true

  /// - Parameter path: the path of the unix socket
  init(path: String) {
    remote = "\(path):0"
    local = remote
    isUnixSocket = true
    isLoopback = true
  }

  init(inProcess remote: String, _ user: InProcessUser) {
    self.remote = remote
    local = "in-process:0"
    isLoopback = true
    self.user = user
  }

  init(remote: SocketAddress, local: SocketAddress?) {
    self.remote = Self.text(remote)
    if let local { self.local = Self.text(local) }
    isLoopback = Loopback.contains(Self.ip(remote))
  }

  /// `ip:port`.
  private static func text(_ address: SocketAddress) -> String {
    let ip = ip(address)
    return ServerAddress(host: ip, port: address.port ?? 0).bracketed
  }

  /// IPv4 addresses on an IPv6 socket are shown as IPv4, as Redis shows them.
  private static func ip(_ address: SocketAddress) -> String {
    guard let ip = address.ip else { return "?" }
    return ip.hasPrefix("::ffff:") && ip.contains(".") ? String(ip.dropFirst(7)) : ip
  }
}
