import TernQuorum
import TernWire

extension SentinelConfiguration {
  /// The lines of a configuration file, in redis-sentinel's order. As there, settings with their default value are
  /// omitted.
  package var directives: [SentinelDirectiveLine] {
    typealias Line = SentinelDirectiveLine
    var lines: [Line] = []
    if logLevel != Self.defaultLogLevel { lines.append(Line(logLevel: logLevel)) }
    if let myID { lines.append(Line("myid", [myID])) }
    if !denyScriptsReconfig { lines.append(Line("deny-scripts-reconfig", ["no"])) }
    if resolveHostnames { lines.append(Line("resolve-hostnames", ["yes"])) }
    if announceHostnames { lines.append(Line("announce-hostnames", ["yes"])) }
    for master in masters { lines += master.directives }
    lines.append(Line("current-epoch", ["\(currentEpoch)"]))
    if let announceIP { lines.append(Line("announce-ip", [Line.word(announceIP)])) }
    if announcePort > 0 { lines.append(Line("announce-port", ["\(announcePort)"])) }
    if let sentinelUser { lines.append(Line("sentinel-user", [Line.word(sentinelUser)])) }
    if let sentinelPass { lines.append(Line("sentinel-pass", [Line.word(sentinelPass)])) }
    return lines
  }
}

extension SentinelConfiguration.Master {
  fileprivate var directives: [SentinelDirectiveLine] {
    typealias Line = SentinelDirectiveLine
    let (word, defaults) = (Line.word(name), GroupSettings(quorum: settings.quorum))
    var lines = [Line("monitor", [word, Line.word(host), "\(port)", "\(settings.quorum)"])]
    func add(_ option: String, _ setting: KeyPath<GroupSettings, some Equatable>) {
      guard settings[keyPath: setting] != defaults[keyPath: setting] else { return }
      lines.append(Line(option, [word, "\(settings[keyPath: setting])"]))
    }
    add("down-after-milliseconds", \.downAfter)
    add("failover-timeout", \.failoverTimeout)
    add("parallel-syncs", \.parallelSyncs)
    if let script = settings.notificationScript {
      lines.append(Line("notification-script", [word, Line.word(script)]))
    }
    if let script = settings.clientReconfigScript {
      lines.append(Line("client-reconfig-script", [word, Line.word(script)]))
    }
    if let password = settings.authPass { lines.append(Line("auth-pass", [word, Line.word(password)])) }
    if let user = settings.authUser { lines.append(Line("auth-user", [word, Line.word(user)])) }
    add("master-reboot-down-after-period", \.rebootDownAfter)
    lines.append(Line("config-epoch", [word, "\(configEpoch)"]))
    lines.append(Line("leader-epoch", [word, "\(leaderEpoch)"]))
    for replica in knownReplicas {
      lines.append(Line("known-replica", [word, Line.word(replica.host), "\(replica.port)"]))
    }
    if let membership, !membership.names.isEmpty {
      lines.append(Line("tern-members", [word] + membership.words.map { Line.word($0) }))
    }
    if let record { lines.append(Line(record: "\(record)", of: word)) }
    for sentinel in knownSentinels {
      lines.append(
        Line("known-sentinel", [word, Line.word(sentinel.host), "\(sentinel.port)", Line.word(sentinel.runID)]))
    }
    for command in settings.renamedCommands {
      lines.append(Line("rename-command", [word, Line.word(command.name), Line.word(command.newName)]))
    }
    return lines
  }
}
