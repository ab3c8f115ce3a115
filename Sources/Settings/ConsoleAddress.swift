/// Where the web console listens: `8080`, `0.0.0.0:8080` or `[::1]:8080`.
package struct ConsoleAddress: Hashable, Sendable {
  static let syntax = "argument must be a port, or an address and a port such as 127.0.0.1:8080 or [::1]:8080"

  package var host = "127.0.0.1"
  package var port: Int

  package init(host: String = "127.0.0.1", port: Int) {
    self.host = host
    self.port = port
  }

  package init?(_ text: String) {
    let colon = text.lastIndex(of: ":")
    guard let port = Int(colon.map { text[text.index(after: $0)...] } ?? text[...]), (1...65535).contains(port) else { return nil }
    self.port = port
    guard let colon else { return }
    var host = text[..<colon]
    if host.hasPrefix("["), host.hasSuffix("]") {
      host = host.dropFirst().dropLast()
    } else if host.contains(":") {
      return nil
    }
    guard !host.isEmpty, !host.contains(where: { $0.isWhitespace || $0 == "/" }) else { return nil }
    self.host = host == "*" ? "0.0.0.0" : String(host)
  }

  /// Whether only this machine can connect.
  package var isLoopback: Bool { Self.isLoopback(host) }

  package static func isLoopback(_ host: String) -> Bool {
    let host = host.lowercased()
    return host == "localhost" || host == "::1" || host.hasPrefix("127.") && host.allSatisfy { $0 == "." || $0.isNumber }
  }
}
