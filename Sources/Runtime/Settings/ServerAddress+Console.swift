package import TernWire

extension ServerAddress {
  static let consoleSyntax: String =
    "argument must be a port, or an address and a port such as 127.0.0.1:8080 or [::1]:8080"

  /// Where the web console listens: `8080`, `0.0.0.0:8080` or `[::1]:8080`.
  package init?(console text: String) {
    self.init(splitting: text.contains(":") ? text : "127.0.0.1:" + text)
    guard !host.contains(":") || text.hasPrefix("[" + host + "]"),
      !host.contains(where: { $0.isWhitespace || $0 == "/" })
    else {
      return nil
    }
    if host == "*" { host = "0.0.0.0" }
  }

  /// Whether only this machine can connect.
  package var isLoopback: Bool { Self.isLoopback(host) }

  package static func isLoopback(_ host: String) -> Bool {
    let host = host.lowercased()
    return host == "localhost" || host == "::1"
      || host.hasPrefix("127.") && host.allSatisfy { $0 == "." || $0.isNumber }
  }
}
