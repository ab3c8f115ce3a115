package import TernWire

/// Creates the configuration of an embedded sentinel from the list of members.
extension SentinelConfiguration {
  /// - Parameters:
  ///   - members: the data nodes; the first one counts as the primary until a newer configuration is known
  ///   - sentinelPort: maps a member's port to its sentinel's
  package init(
    name: String, members: [ServerAddress], own: ServerAddress, quorum: Int, downAfter: Int64, failoverTimeout: Int64,
    sentinelPort: (Int) -> Int
  ) {
    self.init()
    let hasNames = members.contains { IPLiteral.canonical($0.host) == nil }
    resolveHostnames = hasNames
    announceHostnames = hasNames
    announceIP = own.host
    port = sentinelPort(own.port)
    ownNode = own
    guard let first = members.first else { return }
    var settings = GroupSettings(quorum: quorum)
    settings.downAfter = downAfter
    settings.failoverTimeout = failoverTimeout
    // Data stay readable during a resync, so replicas need not wait for one another.
    settings.parallelSyncs = max(1, members.count - 1)
    masters = [Master(name: name, host: first.host, port: first.port, settings: settings)]
  }

  /// Enters all members, with whatever an earlier run knew about them: a sentinel that had yet to discover the others
  /// would be a majority of one. Instances that are no longer in the list are removed.
  package mutating func meet(_ members: [ServerAddress], own: ServerAddress, sentinelPort: (Int) -> Int) {
    guard !masters.isEmpty else { return }
    func isSame(_ a: ServerAddress, _ b: ServerAddress) -> Bool {
      a.port == b.port && a.host.lowercased() == b.host.lowercased()
    }
    let sentinels = members.filter { !isSame($0, own) }.map {
      ServerAddress(host: $0.host, port: sentinelPort($0.port))
    }
    masters[0].knownSentinels.removeAll { known in
      !sentinels.contains { isSame($0, .init(host: known.host, port: known.port)) }
    }
    for (n, sentinel) in sentinels.enumerated()
    where !masters[0].knownSentinels.contains(where: { isSame(.init(host: $0.host, port: $0.port), sentinel) }) {
      masters[0].knownSentinels.append(.init(host: sentinel.host, port: sentinel.port, runID: SentinelSeed.runID(n)))
    }
    let primary = ServerAddress(host: masters[0].host, port: masters[0].port)
    masters[0].knownReplicas = members.filter { !isSame($0, primary) }
  }
}

/// The temporary run id of a sentinel whose first hello has not arrived yet.
enum SentinelSeed {
  private static let prefix = "seed"
  static func runID(_ n: Int) -> String {
    let number = String(n)
    return prefix + String(repeating: "0", count: max(0, 36 - number.utf8.count)) + number
  }
  static func isSeed(_ runID: String?) -> Bool { runID?.hasPrefix(prefix) == true }
}
