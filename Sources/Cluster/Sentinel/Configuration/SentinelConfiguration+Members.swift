package import TernWire

extension SentinelConfiguration {
  /// Creates the configuration of the sentinel in a member's process. It knows only its own node, until that node
  /// reports the leader and the other instances (`SentinelCore+GroupView.swift`).
  package init(name: String, own: ServerAddress, port: Int, settings: GroupSettings) {
    self.init()
    resolveHostnames = true
    announceHostnames = true
    announceIP = own.host
    self.port = port
    ownNode = own
    masters = [Master(name: name, host: own.host, port: own.port, settings: settings)]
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
