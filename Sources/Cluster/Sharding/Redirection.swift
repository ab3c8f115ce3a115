package import TernEngine

/// An error reply after which nothing was applied, and another attempt can succeed.
package enum Redirection: Hashable, Sendable {
  /// The slot belongs to another server from now on.
  case moved(slot: Int, to: ServerAddress)
  /// The slot is being moved, and this key is there already, or is new. Only this command goes there, after `ASKING`.
  case ask(slot: Int, to: ServerAddress)
  /// The same server may take it in a moment: slots are being moved, a failover is under way, or it is loading its
  /// data.
  case later(String)
  /// This server is no longer the shard's primary, or is cut off from the cluster.
  case elsewhere(String)

  /// Nil for errors of the command itself.
  ///
  /// - Parameter server: who has replied. A node that does not know the other's host leaves it out, or writes `?`.
  package init?(error line: String, from server: ServerAddress) {
    let words = line.split(separator: " ", maxSplits: 3)
    switch words.first {
    case "MOVED", "ASK":
      guard words.count >= 3, let slot = Int(words[1]), (0..<16_384).contains(slot) else { return nil }
      // `::1:6381` has a host, and `:6381` has none.
      let endpoint: Substring = words[2].hasPrefix("?:") ? words[2].dropFirst() : words[2]
      let lacksHost = endpoint.hasPrefix(":") && !endpoint.dropFirst().contains(":")
      guard let address = ServerAddress(lacksHost ? "\(server.host)\(endpoint)" : String(endpoint)) else { return nil }
      self = words[0] == "MOVED" ? .moved(slot: slot, to: address) : .ask(slot: slot, to: address)
    case "TRYAGAIN", "LOADING", "BUSY": self = .later(line)
    case "READONLY", "CLUSTERDOWN", "MASTERDOWN": self = .elsewhere(line)
    default: return nil
    }
  }
}
