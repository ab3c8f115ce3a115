/// Where a server listens: `10.0.0.1:6379`, `redis-1:6379` or `[::1]:6379`.
package struct ServerAddress: Hashable, Sendable, CustomStringConvertible {
  package var host: String
  package var port: Int

  package init(host: String, port: Int) {
    self.host = host
    self.port = port
  }

  /// Nil if the text is not such an address. Without brackets the last colon counts, as in `::1:6379`, which is how
  /// Redis writes addresses.
  package init?(_ text: some StringProtocol) {
    self.init(splitting: text)
    guard host.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) else { return nil }
  }

  /// The same, with any characters in the host.
  package init?(splitting text: some StringProtocol) {
    guard let colon = text.lastIndex(of: ":"), let port = Int(text[text.index(after: colon)...]),
      (1...65_535).contains(port)
    else {
      return nil
    }
    var host = text[..<colon]
    if host.hasPrefix("["), host.hasSuffix("]") { host = host.dropFirst().dropLast() }
    guard !host.isEmpty else { return nil }
    self.init(host: String(host), port: port)
  }

  package static func loopback(_ port: Int) -> ServerAddress { ServerAddress(host: "127.0.0.1", port: port) }

  /// As in Redis's redirections: an IPv6 address has no brackets.
  package var description: String { "\(host):\(port)" }

  /// As in URLs, `CLIENT LIST` and the names of members: `[::1]:6379`.
  package var bracketed: String { host.utf8.contains(UInt8(ascii: ":")) ? "[\(host)]:\(port)" : description }

  /// Addresses that are separated by spaces or commas.
  ///
  /// - Throws: the word that is no address.
  package static func list(_ text: String) throws(Malformed) -> [ServerAddress] {
    var addresses: [ServerAddress] = []
    for word in text.split(whereSeparator: { $0 == " " || $0 == "," }) {
      guard let address = ServerAddress(word) else { throw Malformed("'\(word)' is not host:port") }
      addresses.append(address)
    }
    return addresses
  }
}

/// An error in a text or a reply.
package struct Malformed: Error, Hashable, Sendable, CustomStringConvertible {
  package let description: String
  package init(_ description: String) { self.description = description }
}
