import TernQuorum
import TernWire

/// The contents of a sentinel's own state file: the state, in redis-sentinel's words, and after `configured` the lines
/// of the configuration at that time. Comparing the two separates what a client changed at run time from what the user
/// has changed in the configuration since.
///
/// A sentinel starts with both the configuration and this file. `SentinelConfiguration.restore` merges them:
///
/// - Epochs, votes, records and lists of members: the later one, so that no vote is given twice, even if one of the two
///   is an old copy.
/// - The primary's address, and the other known instances: those with the higher config-epoch; if equal, the saved
///   ones. The configuration alone would name the first primary for ever.
/// - Settings that SENTINEL SET and SENTINEL CONFIG SET change: the saved ones, until the user changes the same setting
///   in the configuration.
/// - Masters: one added by SENTINEL MONITOR stays. One removed by SENTINEL REMOVE stays out until the user changes its
///   lines. One that the user has removed from the configuration is gone.
/// - `myid`: from the configuration, if it has one. `deny-scripts-reconfig`, which no client can change: from the
///   configuration.
///
/// A file of an earlier version has no `configured` lines. Then settings come from the configuration; and as the file
/// may be older than that, instances that either of them knows are kept.
package struct SentinelSavedState: Hashable, Sendable {
  package var state: SentinelConfiguration
  package var configured: SentinelConfiguration?

  private static let mark = Array("configured".utf8)

  package static func text(state: [SentinelDirectiveLine], configured: [SentinelDirectiveLine]) -> [UInt8] {
    let head = "# The state of a sentinel, and its configuration at the time of writing.\n"
    let lines = state.map { "\($0.line)\n" } + configured.map { "configured \($0.line)\n" }
    return Array(head.utf8) + lines.flatMap { Array($0.utf8) }
  }

  /// - Parameter text: unrelated lines are ignored
  package init(text: [UInt8]) throws(SentinelConfigurationError) {
    var saved: [SentinelConfigurationLine] = []
    var configured: [SentinelConfigurationLine] = []
    var logLevels: [Bool: String] = [:]
    for (index, line) in text.split(separator: 10, omittingEmptySubsequences: false).enumerated() {
      guard var words = QuotedArguments.split(line) else { continue }
      let isConfigured = words.first == Self.mark
      if isConfigured { words.removeFirst() }
      if words.count == 2, words[0] == Array("loglevel".utf8) {
        logLevels[isConfigured] = String(decoding: words[1], as: UTF8.self)
      }
      guard words.count > 1, words[0] == Array("sentinel".utf8) else { continue }
      let directive = SentinelConfigurationLine(number: index + 1, arguments: Array(words.dropFirst()))
      if isConfigured { configured.append(directive) } else { saved.append(directive) }
    }
    state = try SentinelConfiguration(lines: saved, isSaved: true)
    self.configured = try configured.isEmpty ? nil : SentinelConfiguration(lines: configured, isSaved: true)
    state.takeRecords(from: text)
    state.logLevel = logLevels[false] ?? state.logLevel
    self.configured?.logLevel = logLevels[true] ?? SentinelConfiguration.defaultLogLevel
  }
}

extension SentinelConfiguration {
  /// Merges the state of an earlier run into the user's configuration, by the rules of `SentinelSavedState`.
  ///
  /// - Parameter isCurrent: the state is kept in the file of `saved`, so that cannot be a leftover
  package mutating func restore(_ saved: SentinelSavedState, isCurrent: Bool) {
    let state = saved.state
    let isCertain = isCurrent || saved.configured != nil
    myID = myID ?? state.myID
    currentEpoch = max(currentEpoch, state.currentEpoch)
    if let before = saved.configured {
      keep(\.resolveHostnames, of: &self, changed: state, from: before)
      keep(\.announceHostnames, of: &self, changed: state, from: before)
      keep(\.announceIP, of: &self, changed: state, from: before)
      keep(\.announcePort, of: &self, changed: state, from: before)
      keep(\.sentinelUser, of: &self, changed: state, from: before)
      keep(\.sentinelPass, of: &self, changed: state, from: before)
      keep(\.logLevel, of: &self, changed: state, from: before)
      masters.removeAll { master in
        before.masters.contains(master) && !state.masters.contains { $0.name == master.name }
      }
    }
    for master in state.masters {
      let before = saved.configured?.masters.first { $0.name == master.name }
      if let at = masters.firstIndex(where: { $0.name == master.name }) {
        masters[at].restore(master, from: before, isCertain: isCertain)
        if let before { masters[at].keepSettings(of: master, from: before) }
      } else if before == nil {
        masters.append(master)
      }
    }
  }
}

extension SentinelConfiguration.Master {
  fileprivate mutating func restore(_ saved: Self, from before: Self?, isCertain: Bool) {
    restoreGroup(saved, from: before, isCertain: isCertain)
    leaderEpoch = max(leaderEpoch, saved.leaderEpoch)
    if let theirs: ElectionRecord = saved.record { record = record?.merged(with: theirs) ?? theirs }
    guard let theirs = saved.membership else { return }
    if let own = membership, (theirs.version, theirs.historyEpoch) < (own.version, own.historyEpoch) { return }
    membership = theirs
  }

  fileprivate mutating func keepSettings(of saved: Self, from before: Self) {
    keep(\.settings.quorum, of: &self, changed: saved, from: before)
    keep(\.settings.downAfter, of: &self, changed: saved, from: before)
    keep(\.settings.failoverTimeout, of: &self, changed: saved, from: before)
    keep(\.settings.parallelSyncs, of: &self, changed: saved, from: before)
    keep(\.settings.notificationScript, of: &self, changed: saved, from: before)
    keep(\.settings.clientReconfigScript, of: &self, changed: saved, from: before)
    keep(\.settings.authPass, of: &self, changed: saved, from: before)
    keep(\.settings.authUser, of: &self, changed: saved, from: before)
    keep(\.settings.rebootDownAfter, of: &self, changed: saved, from: before)
    keep(\.settings.renamedCommands, of: &self, changed: saved, from: before)
  }

  /// Restores the primary and the other instances from the newer of the two.
  private mutating func restoreGroup(_ saved: Self, from before: Self?, isCertain: Bool) {
    // SENTINEL REMOVE and MONITOR begin again with epoch 0, while the configuration still has the previous one.
    let isMonitoredAnew = before?.configEpoch == configEpoch
    let isLater = saved.configEpoch > configEpoch || (saved.configEpoch == configEpoch && isCertain) || isMonitoredAnew
    let earlier = isLater ? self : saved
    if isLater {
      host = saved.host
      port = saved.port
      configEpoch = max(configEpoch, saved.configEpoch)
      knownReplicas = saved.knownReplicas
      knownSentinels = saved.knownSentinels
    }
    // If a sentinel were forgotten, a smaller number would be a majority. It is only omitted if the saved state is
    // certainly newer, as after SENTINEL RESET.
    if isLater, isCertain { return }
    let primary = ServerAddress(host: host, port: port)
    for replica in earlier.knownReplicas where replica != primary && !knownReplicas.contains(replica) {
      knownReplicas.append(replica)
    }
    for sentinel in earlier.knownSentinels
    where !knownSentinels.contains(where: {
      $0.runID == sentinel.runID || ($0.host == sentinel.host && $0.port == sentinel.port)
    }) {
      knownSentinels.append(sentinel)
    }
  }
}

/// A change at run time stays until the user changes the same setting in the configuration.
private func keep<Root, Value: Equatable>(
  _ setting: WritableKeyPath<Root, Value>, of configuration: inout Root, changed saved: Root, from before: Root
) {
  if configuration[keyPath: setting] == before[keyPath: setting] {
    configuration[keyPath: setting] = saved[keyPath: setting]
  }
}
