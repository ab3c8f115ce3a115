package import TernQuorum
package import TernWire

/// One `sentinel …` line of a configuration file, already split into words.
package struct SentinelConfigurationLine: Hashable, Sendable {
  package let number: Int
  /// The words after `sentinel`.
  package let arguments: [[UInt8]]
  package init(number: Int, arguments: [[UInt8]]) {
    self.number = number
    self.arguments = arguments
  }
}

/// An invalid line, with the reason in redis-sentinel's words.
package struct SentinelConfigurationError: Error, Hashable, CustomStringConvertible {
  /// 0 if the error does not belong to a line.
  package var lineNumber: Int
  package var reason: String
  package init(lineNumber: Int, reason: String) {
    self.lineNumber = lineNumber
    self.reason = reason
  }
  package var description: String { lineNumber > 0 ? "line \(lineNumber): \(reason)" : reason }
}

/// All `sentinel` directives: the user's settings, and the state that earlier runs saved.
package struct SentinelConfiguration: Hashable, Sendable {
  package struct Master: Hashable, Sendable {
    package var name: String
    package var host: String
    package var port: Int
    package var settings: GroupSettings
    package var configEpoch: UInt64 = 0
    package var leaderEpoch: UInt64 = 0
    package var knownReplicas: [ServerAddress] = []
    package var knownSentinels: [KnownSentinel] = []
    /// The last known members of the quorum.
    package var membership: ReportedMembership?
    /// The elections of a guarded group.
    package var record: ElectionRecord?

    package init(name: String, host: String, port: Int, settings: GroupSettings) {
      self.name = name
      self.host = host
      self.port = port
      self.settings = settings
    }
  }

  package struct KnownSentinel: Hashable, Sendable {
    package var host: String
    package var port: Int
    package var runID: String
  }

  package var masters: [Master] = []
  package var myID: String?
  package var currentEpoch: UInt64 = 0
  package var announceIP: String?
  /// 0: the port on which this sentinel listens.
  package var announcePort = 0
  package var resolveHostnames = false
  package var announceHostnames = false
  package var denyScriptsReconfig = true
  package var sentinelUser: [UInt8]?
  package var sentinelPass: [UInt8]?

  // From other directives than `sentinel`.

  /// The value of the `loglevel` directive.
  package var logLevel: String = Self.defaultLogLevel
  static let defaultLogLevel: String = "notice"
  static let logLevels: [String] = ["debug", "verbose", "notice", "warning", "nothing"]

  /// The port for other sentinels.
  package var port = 26379
  /// The `requirepass` of this sentinel's port. It is also sent to other sentinels unless there is a `sentinel-pass`.
  package var requirePass: [UInt8]?

  /// The node in this sentinel's process.
  package var ownNode: ServerAddress?

  package init() {}

  /// - Parameters:
  ///   - isSaved: written by a sentinel, not by the user. Instances may then have names even with
  ///     `resolve-hostnames no`, if they had them before that was set.
  ///   - isExecutable: whether a path names a program that may be started
  package init(
    lines: [SentinelConfigurationLine], isSaved: Bool = false, isExecutable: (String) -> Bool = { _ in true }
  ) throws(SentinelConfigurationError) {
    self.init()
    // Only sentinels write `myid`. They repeat lines of included files, and earlier versions repeated replicas.
    let isWritten =
      isSaved
      || lines.contains { $0.arguments.first.map { String(decoding: $0, as: UTF8.self).lowercased() } == "myid" }
    if !isWritten, Self.namesHosts(lines) {
      // These are only defaults. Redis 6.0 resolved names without a directive, and files from that time still exist. An
      // address that was saved or announced in place of the name would be wrong once a container is replaced.
      resolveHostnames = true
      announceHostnames = true
    }
    var resolves = resolveHostnames
    // Directives depend on one another: global ones first (whether names resolve), then the primaries, then those that
    // name a primary.
    for phase in 0..<3 {
      for line in lines where Self.phase(of: line) == phase {
        if let reason = take(line.arguments, mayRepeat: isWritten, isExecutable: isExecutable) {
          throw SentinelConfigurationError(lineNumber: line.number, reason: reason)
        }
      }
      if phase == 0 {
        resolves = resolveHostnames
        resolveHostnames = resolves || isWritten
      }
    }
    resolveHostnames = resolves
  }

  /// Whether a primary has a host name instead of an IP address.
  private static func namesHosts(_ lines: [SentinelConfigurationLine]) -> Bool {
    let lines = lines.map { $0.arguments.map { String(decoding: $0, as: UTF8.self) } }
    return lines.contains { $0.first?.lowercased() == "monitor" && $0.count == 5 && IPLiteral.canonical($0[2]) == nil }
  }

  private static let globalDirectives = [
    "announce-ip", "announce-port", "deny-scripts-reconfig", "sentinel-user", "sentinel-pass", "current-epoch", "myid",
    "resolve-hostnames",
    "announce-hostnames",
  ]

  private static func phase(of line: SentinelConfigurationLine) -> Int? {
    guard let first = line.arguments.first else { return nil }
    let name = String(decoding: first, as: UTF8.self).lowercased()
    return name == "monitor" ? 1 : globalDirectives.contains(name) ? 0 : 2
  }

  /// Returns the reason why the line is invalid, or nil.
  ///
  /// - Parameter mayRepeat: of two lines about the same thing the later one holds; otherwise the second is an error
  private mutating func take(_ arguments: [[UInt8]], mayRepeat: Bool, isExecutable: (String) -> Bool) -> String? {
    let words = arguments.map { String(decoding: $0, as: UTF8.self) }
    let name = words[0].lowercased()
    if name == "auth-pass" || name == "sentinel-pass", let mistake = arguments.last.flatMap({ PasswordMistake($0) }) {
      return mistake.description
    }
    switch (name, words.count) {
    case ("monitor", 5): return takeMonitor(words, mayRepeat: mayRepeat)
    case ("announce-ip", 2): announceIP = words[1].isEmpty ? announceIP : words[1]
    case ("announce-port", 2):
      guard let port = Int(words[1]), (0...65535).contains(port) else { return "Invalid port number." }
      announcePort = port
    case ("deny-scripts-reconfig", 2):
      guard let value = Self.yesOrNo(words[1]) else {
        return "Please specify yes or no for the deny-scripts-reconfig options."
      }
      denyScriptsReconfig = value
    case ("resolve-hostnames", 2):
      guard let value = Self.yesOrNo(words[1]) else {
        return "Please specify yes or no for the resolve-hostnames option."
      }
      resolveHostnames = value
    case ("announce-hostnames", 2):
      guard let value = Self.yesOrNo(words[1]) else {
        return "Please specify yes or no for the announce-hostnames option."
      }
      announceHostnames = value
    case ("sentinel-user", 2): sentinelUser = words[1].isEmpty ? sentinelUser : arguments[1]
    case ("sentinel-pass", 2): sentinelPass = words[1].isEmpty ? sentinelPass : arguments[1]
    case ("current-epoch", 2):
      guard let epoch = SentinelEpoch.parse(words[1]) else { return "Invalid epoch." }
      currentEpoch = max(currentEpoch, epoch)
    case ("myid", 2):
      guard words[1].utf8.count == 40 else { return "Malformed Sentinel id in myid option." }
      myID = words[1]
    default: return takeForMaster(name, arguments, words, mayRepeat: mayRepeat, isExecutable: isExecutable)
    }
    return nil
  }

  private mutating func takeMonitor(_ words: [String], mayRepeat: Bool) -> String? {
    guard let quorum = Int32(words[4]), quorum > 0 else { return "Quorum must be 1 or greater." }
    guard let port = Int(words[3]), (0...65535).contains(port) else { return "Invalid port number." }
    guard canUse(host: words[2]) else { return "Can't resolve instance hostname." }
    let master = Master(name: words[1], host: words[2], port: port, settings: GroupSettings(quorum: Int(quorum)))
    guard let at = masters.firstIndex(where: { $0.name == words[1] }) else {
      masters.append(master)
      return nil
    }
    guard mayRepeat else { return "Duplicate master name." }
    masters[at] = master
    return nil
  }

  /// Directives of the form `sentinel <name> <master-name> …`.
  private mutating func takeForMaster(
    _ name: String, _ arguments: [[UInt8]], _ words: [String], mayRepeat: Bool, isExecutable: (String) -> Bool
  ) -> String? {
    let counts: [String: ClosedRange<Int>] = [
      "down-after-milliseconds": 3...3, "failover-timeout": 3...3, "parallel-syncs": 3...3,
      "notification-script": 3...3,
      "client-reconfig-script": 3...3, "auth-pass": 3...3, "auth-user": 3...3, "config-epoch": 3...3,
      "leader-epoch": 3...3,
      "known-slave": 4...4, "known-replica": 4...4, "known-sentinel": 4...5, "rename-command": 4...4,
      "tern-members": 6...6, "tern-record": 3...3,
      "master-reboot-down-after-period": 3...3, "primary-reboot-down-after-period": 3...3,
    ]
    guard let count = counts[name], count.contains(words.count) else {
      return "Unrecognized sentinel configuration statement."
    }
    // Redis 2.8.0 wrote a form without a run id, which cannot identify a sentinel.
    if name == "known-sentinel", words.count == 4 { return nil }
    guard let at = masters.firstIndex(where: { $0.name == words[1] }) else {
      return "No such master with specified name."
    }
    switch name {
    case "down-after-milliseconds":
      guard let time = Self.milliseconds(words[2]), time > 0 else { return "negative or zero time parameter." }
      masters[at].settings.downAfter = time
    case "failover-timeout":
      guard let time = Self.milliseconds(words[2]), time > 0 else { return "negative or zero time parameter." }
      masters[at].settings.failoverTimeout = time
    case "master-reboot-down-after-period", "primary-reboot-down-after-period":
      guard let time = Self.milliseconds(words[2]), time >= 0 else { return "negative time parameter." }
      masters[at].settings.rebootDownAfter = time
    case "parallel-syncs":
      guard let count = Int32(words[2]) else { return "Invalid number of parallel syncs." }
      masters[at].settings.parallelSyncs = Int(count)
    case "notification-script":
      guard isExecutable(words[2]) else { return "Notification script seems non existing or non executable." }
      masters[at].settings.notificationScript = words[2]
    case "client-reconfig-script":
      guard isExecutable(words[2]) else { return "Client reconfiguration script seems non existing or non executable." }
      masters[at].settings.clientReconfigScript = words[2]
    case "auth-pass": masters[at].settings.authPass = arguments[2]
    case "auth-user": masters[at].settings.authUser = arguments[2]
    case "config-epoch":
      guard let epoch = SentinelEpoch.parse(words[2]) else { return "Invalid epoch." }
      masters[at].configEpoch = epoch
      currentEpoch = max(currentEpoch, epoch)
    case "leader-epoch":
      guard let epoch = SentinelEpoch.parse(words[2]) else { return "Invalid epoch." }
      masters[at].leaderEpoch = epoch
    case "tern-members":
      guard let membership = ReportedMembership(words: Array(words[2...])) else {
        return "Malformed members of a quorum."
      }
      masters[at].membership = membership
    case "tern-record":
      guard let record = ElectionRecord(words[2]) else { return "Malformed record of elections." }
      masters[at].record = record
    case "known-slave", "known-replica": return takeKnownReplica(words, of: at, mayRepeat: mayRepeat)
    case "known-sentinel": return takeKnownSentinel(words, of: at, mayRepeat: mayRepeat)
    default:
      if mayRepeat { masters[at].settings.renamedCommands.removeAll { $0.name.lowercased() == words[2].lowercased() } }
      guard !masters[at].settings.renamedCommands.contains(where: { $0.name.lowercased() == words[2].lowercased() })
      else {
        return "Same command renamed multiple times with rename-command."
      }
      masters[at].settings.renamedCommands.append(RenamedCommand(name: words[2], newName: words[3]))
    }
    return nil
  }

  private mutating func takeKnownReplica(_ words: [String], of at: Int, mayRepeat: Bool) -> String? {
    guard let port = Int(words[3]), (0...65535).contains(port) else { return "Invalid port number." }
    guard canUse(host: words[2]) else { return "Can't resolve instance hostname." }
    let endpoint = ServerAddress(host: words[2], port: port)
    guard !masters[at].knownReplicas.contains(endpoint) else {
      return mayRepeat ? nil : "Duplicate hostname and port for replica."
    }
    masters[at].knownReplicas.append(endpoint)
    return nil
  }

  private mutating func takeKnownSentinel(_ words: [String], of at: Int, mayRepeat: Bool) -> String? {
    guard let port = Int(words[3]), (0...65535).contains(port) else { return "Invalid port number." }
    guard canUse(host: words[2]) else { return "Can't resolve instance hostname." }
    if mayRepeat { masters[at].knownSentinels.removeAll { $0.runID == words[4] } }
    guard !masters[at].knownSentinels.contains(where: { $0.runID == words[4] }) else {
      return "Duplicate runid for sentinel."
    }
    masters[at].knownSentinels.append(KnownSentinel(host: words[2], port: port, runID: words[4]))
    return nil
  }

  private func canUse(host: String) -> Bool { resolveHostnames || IPLiteral.canonical(host) != nil }

  static func yesOrNo(_ word: String) -> Bool? {
    switch word.lowercased() {
    case "yes": true
    case "no": false
    default: nil
    }
  }

  static func milliseconds(_ word: String) -> Int64? {
    guard let value = Int64(word), value <= SentinelTiming.longest, value >= -SentinelTiming.longest else { return nil }
    return value
  }
}
