internal import TernWire

/// State that survives a restart.
extension SentinelCore {
  /// The whole state as configuration lines, in redis-sentinel's order. It consists of the user's settings and of
  /// learned facts.
  package func directives() -> [SentinelDirectiveLine] {
    let settings = context.settings
    var saved = SentinelConfiguration()
    saved.myID = settings.myID
    saved.currentEpoch = context.currentEpoch
    saved.denyScriptsReconfig = settings.denyScriptsReconfig
    saved.resolveHostnames = settings.resolveHostnames
    saved.announceHostnames = settings.announceHostnames
    saved.announceIP = settings.announceIP
    saved.announcePort = settings.announcePort
    saved.sentinelUser = settings.sentinelUser
    saved.sentinelPass = settings.sentinelPass
    saved.logLevel = settings.logLevel
    // With `resolve-hostnames no`, a name would be useless after a restart.
    let usesNames = settings.announceHostnames && settings.resolveHostnames
    saved.masters = groups.map { $0.saved { $0.announced(asHostname: usesNames) } }
    return saved.directives
  }
}

extension MonitoredGroup {
  /// - Parameter written: returns the saved form of an address
  fileprivate func saved(_ written: (SentinelAddress) -> String) -> SentinelConfiguration.Master {
    let current = currentAddress
    var master = SentinelConfiguration.Master(
      name: name, host: written(current), port: current.port, settings: settings)
    master.configEpoch = configEpoch
    master.leaderEpoch = election.leaderEpoch
    master.membership = membership
    master.record = watch.record
    // A promoted replica is already saved as the primary. The old primary is saved instead of that replica in the list
    // of replicas.
    for replica in replicas {
      let address = replica.address.isSame(as: current) ? primary.address : replica.address
      let endpoint = ServerAddress(host: written(address), port: address.port)
      if !address.isSame(as: current), !master.knownReplicas.contains(endpoint) {
        master.knownReplicas.append(endpoint)
      }
    }
    master.knownSentinels = sentinels.compactMap { sentinel in
      sentinel.runID.map { runID in
        SentinelConfiguration.KnownSentinel(host: written(sentinel.address), port: sentinel.address.port, runID: runID)
      }
    }
    return master
  }
}
