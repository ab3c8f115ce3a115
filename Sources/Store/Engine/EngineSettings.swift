/// Settings for commands. The node copies them from its configuration.
package struct EngineSettings: Sendable {
  package var encodingLimits = EncodingLimits()
  /// Directives whose values MONITOR and SLOWLOG hide, in lower case.
  package var secretDirectives: Set<String> = []
  package var bulkBytesMax = 512 << 20
  package var slowlogMicroseconds: Int64 = 10_000
  package var slowlogLengthMax = 128
  package var largeRequests: CommandLogs.Limits = CommandLogs.Limits()
  package var largeReplies: CommandLogs.Limits = CommandLogs.Limits()
  /// For streams without settings of their own.
  package var idempotence: StreamIdempotence = StreamIdempotence()
  package var activeExpireEnabled = true
  package var lazyExpireEnabled = true
  package var diskErrorText = ""
  /// The address of this node's primary; nil if it is a primary.
  package var primary: ServerAddress?
  /// The error for commands while `gates` contains `emptyStart`.
  package var emptyStartText = ""
  package var emptyStartPings = AnsweredPings.none
  /// The error for reads while `gates` contains `notLeader`.
  package var notLeaderText = "NOLEADER this node does not lead"
  /// Why this member has no leader, and the remedy; nil if it has one, or an election is under way.
  package var leaderAbsence: String?
  package var notifications: KeyspaceNotifications?
  package var memory = MemorySettings()
  /// lazyfree-lazy-user-flush, -user-del and -expire. Large values are always freed in steps. These settings only
  /// change the counters of INFO, and log expired keys as UNLINK.
  package var flushesLazily = false
  package var deletesLazily = false
  package var expiresLazily = false
  /// tracking-table-max-keys; 0 is no limit.
  package var trackingKeysMax = 1_000_000
  package var latencyPercentiles = [50, 99, 99.9]
  /// The Redis version that HELLO and INFO report.
  package var serverVersion = CompatibleVersion.redis
  /// `standalone` or `sentinel`, for HELLO.
  package var serverMode = "standalone"
  /// `master` or `slave`, for HELLO. The node updates it.
  package var role = "master"
  /// enable-debug-command.
  package var debugCommand = ProtectedAction.no
  /// The implementation of DEBUG SLEEP. It either returns after the given time, or blocks the session for that time
  /// (`Engine.block`), or makes the server unresponsive after the command (`Engine.standStill`).
  package var debugSleep: (@Sendable (Engine, Session, _ microseconds: Int64) -> Void)?
  /// DEBUG SLEEP does the last of these, so it also works within MULTI, where no session can wait.
  package var sleepStandsStill = false
  /// DEBUG PAUSE-CRON: periodic work is suspended.
  package var isCronPaused = false
  /// DEBUG SET-SKIP-CHECKSUM-VALIDATION: ignores the checksums of RDB files.
  package var skipsChecksums = false
  /// Whether the node can commit writes by a quorum: in a `tern-join` cluster, or in a group that sentinels watch.
  package var offersQuorum = false
  package init() {}
}

/// The clients that may use commands which can harm the server.
package enum ProtectedAction: String, Sendable, CaseIterable {
  case no, local, yes
  func isAllowed(to session: Session) -> Bool {
    switch self {
    case .no: false
    case .yes: true
    case .local: session.isLocal
    }
  }
}
