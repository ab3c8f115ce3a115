package import TernEngine

/// The role that a failover or REPLICAOF has given a node, where it differs from the configured one.
///
/// redis-server restarts in its new role only after a CONFIG REWRITE. This is saved at every change. Otherwise a former
/// primary would take writes again after a restart, and a promoted replica would give up its own.
///
/// The file exists only while the role differs from the configured role, and the log says so at each start.
package struct SavedRole: Hashable, Sendable {
  /// The `replicaof` that this overrides; nil for a primary.
  package let configured: ServerAddress?
  /// The primary that the node follows instead; nil if it is the primary.
  package let primary: ServerAddress?

  /// Returns nil if the configuration gives this role anyway.
  package init?(configured: ServerAddress?, primary: ServerAddress?) {
    guard configured != primary else { return nil }
    self.configured = configured
    self.primary = primary
  }

  /// The primary to follow at a start. A `replicaof` that has changed since is a deliberate decision, and wins.
  package func primary(whenConfigured present: ServerAddress?) -> ServerAddress? {
    present == configured ? primary : present
  }

  // MARK: the file

  package init(text: [UInt8]) throws(ConfigurationReason) {
    let lines: [ArraySlice<UInt8>] = text.split(separator: UInt8(ascii: "\n")).filter { $0.first != UInt8(ascii: "#") }
    guard lines.count == 2 else { throw ConfigurationReason("expected the two lines 'configured' and 'replicaof'") }
    configured = try Self.address(in: lines[0], named: "configured")
    primary = try Self.address(in: lines[1], named: "replicaof")
  }

  package var text: [UInt8] {
    let lines: String = """
      # Tern wrote this after a change of role. It applies while the configured replicaof stays the same.
      configured \(Self.words(for: configured))
      replicaof \(Self.words(for: primary))

      """
    return Array(lines.utf8)
  }

  private static func words(for address: ServerAddress?) -> String {
    address.map { "\(QuotedArguments.quote($0.host.utf8)) \($0.port)" } ?? "no one"
  }

  private static func address(in line: ArraySlice<UInt8>, named name: String) throws(ConfigurationReason)
    -> ServerAddress?
  {
    let words: [String] = (QuotedArguments.split(line) ?? []).map { String(decoding: $0, as: UTF8.self) }
    if words == [name, "no", "one"] { return nil }
    guard words.count == 3, words[0] == name, let port: UInt16 = UInt16(words[2]) else {
      throw ConfigurationReason("expected '\(name) HOST PORT' or '\(name) no one'")
    }
    return ServerAddress(host: words[1], port: Int(port))
  }
}
