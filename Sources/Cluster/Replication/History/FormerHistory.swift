/// A history that a log has continued under another id, after a restart or a failover.
package struct FormerHistory: Hashable, Sendable {
  /// The auxiliary field of an RDB that lists them.
  package static let fieldName: String = "tern-former-histories"
  /// How many of them a node remembers.
  static let countMax: Int = 32

  package let id: ReplicationID
  /// The position up to which the log has the bytes of that history.
  package let end: Int64

  package init(id: ReplicationID, end: Int64) {
    self.id = id
    self.end = end
  }

  /// Returns `id:end,id:end`, for files and handshakes.
  package static func text(of histories: [FormerHistory]) -> String {
    histories.map { "\($0.id):\($0.end)" }.joined(separator: ",")
  }

  /// Reads the result of `text(of:)`, and skips malformed entries.
  package static func list(from text: some StringProtocol) -> [FormerHistory] {
    text.split(separator: ",").suffix(countMax).compactMap { entry in
      let parts: [String] = entry.split(separator: ":").map { String($0) }
      guard parts.count == 2, let id = ReplicationID(parts[0]), let end = Int64(parts[1]), end >= 0 else { return nil }
      return FormerHistory(id: id, end: end)
    }
  }
}

/// What a Tern replica tells its primary about its data, beyond the id and the offset in PSYNC.
package struct ReplicaPast: Hashable, Sendable {
  static let capabilityPrefix: String = "tern-past-"

  /// The log after this position has not changed the data: it has only keepalives and messages.
  package let dataEnd: Int64
  /// Oldest first.
  package let ancestors: [FormerHistory]

  package init(dataEnd: Int64, ancestors: [FormerHistory]) {
    self.dataEnd = dataEnd
    self.ancestors = ancestors
  }

  init?(capability: String) {
    let parts: [Substring] = capability.dropFirst(Self.capabilityPrefix.count).split(separator: "/")
    guard let dataEnd: Int64 = parts.first.flatMap({ Int64($0) }) else { return nil }
    self.init(dataEnd: dataEnd, ancestors: parts.dropFirst().first.map { FormerHistory.list(from: $0) } ?? [])
  }

  var capability: String { "\(Self.capabilityPrefix)\(dataEnd)/\(FormerHistory.text(of: ancestors))" }
}
