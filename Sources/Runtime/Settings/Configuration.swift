package import TernWire

/// Every setting of a server. Each stored property has the default at first, and `Directive.table` connects directives
/// with properties. Directives without a property have no effect: they are parsed, validated, shown and kept in
/// `passive`, and the table marks them as ignored.
///
/// The value has several hundred bytes but few references. Keep one copy, read its properties in place, and replace it
/// by the result of `applying`.
package struct Configuration: Sendable {
  /// The node is embedded in a program, which may define commands that users' rules already name. Not a directive.
  package var isEmbedded = false
  /// The name by which the user sets the data directory, for errors. Not a directive.
  package var directorySetting: String = "`dir` (--dir)"

  // MARK: Network
  package var port = 6379
  package var bind = BindAddresses()
  package var bindSourceAddress: String?
  package var unixsocket: String?
  /// Permission bits. With zero, the owner may connect, and so may a `unixsocketgroup`.
  package var unixsocketperm = 0
  /// The permission bits of new data files, backups and log files.
  package var filePermissions: Int = 0o600
  /// The group that owns the socket file; nil is the group of the process.
  package var unixsocketgroup: String?
  package var tcpBacklog = 511
  /// Seconds; zero switches it off. The same applies to `timeout`, after which an idle client is disconnected.
  package var tcpKeepalive = 300
  package var timeout = 0
  package var protectedMode = true
  package var maxclients = 10_000
  /// The number of event loops.
  package var ioThreads: Int = 1
  package var tlsPort = 0
  package var tls = TLSSettings()

  // MARK: Process
  package var daemonize = false
  package var pidfile: String?
  package var loglevel = LogLevel.notice
  /// Empty is standard output.
  package var logfile = ""
  package var alwaysShowLogo = false
  /// The supervisor to notify when the server is ready.
  package var supervised = Supervision.no
  /// Log lines also go to the system's log.
  package var syslogEnabled = false
  package var syslogIdent = "redis"
  package var syslogFacility = SyslogFacility.local0
  package var databases = 16
  /// An absolute path once the configuration is loaded. Relative file names start here. The working directory of the
  /// process does not change, as it belongs to the embedding program.
  package var dir = WorkingDirectory()
  /// The location of this server, for clients that prefer a near one. INFO shows it.
  package var availabilityZone = ""
  /// How often background work runs per second. Values outside of 1 to 500 are clamped.
  package var hz = 10
  package var crashLogEnabled = true
  /// DEBUG PANIC and similar commands exit with status 1 instead of raising a signal.
  package var useExitOnPanic = false
  /// Milliseconds after which other clients get BUSY while a script runs; zero means never.
  package var busyReplyThreshold = 5000
  /// Milliseconds that the event loop may be stuck before a stack trace is logged; zero switches it off.
  package var watchdogPeriod = 0
  /// Seconds that a shutdown waits for replicas to catch up.
  package var shutdownTimeout: Int = Self.defaultShutdownTimeout
  package static var defaultShutdownTimeout: Int { 10 }
  package var shutdownOnSigint: ShutdownOptions = []
  package var shutdownOnSigterm: ShutdownOptions = []

  // MARK: Security
  package var requirepass: [UInt8]?
  /// The file with the users; empty if they are in the configuration.
  package var aclfile = ""
  package var aclPubsubDefault = ChannelDefault.resetchannels
  package var acllogMaxLen = 128
  package var enableProtectedConfigs = PermittedClients.no
  package var enableDebugCommand = PermittedClients.no

  // MARK: Snapshots
  package var savePoints = SavePoints([
    .init(seconds: 3600, changes: 1), .init(seconds: 300, changes: 100), .init(seconds: 60, changes: 10_000),
  ])
  package var dbfilename = "dump.rdb"
  package var rdbcompression = RDBCompression.yes
  package var rdbchecksum = true
  package var stopWritesOnBgsaveError = true
  /// Microseconds between keys while a snapshot is written or read, for tests. With -n, one microsecond after every n
  /// keys.
  package var rdbKeySaveDelay = 0
  /// The maximum speed for writing a snapshot or sending it to a replica, in bytes per second; 0 is no limit.
  package var saveRateLimit = 0
  package var keyLoadDelay = 0

  // MARK: Append-only file
  /// A starting node turns it on unless its user has said otherwise: see `Configuration+Defaults.swift`.
  package var appendonly = false
  /// Nobody has asked for the log, so an earlier run with the same settings may have had none. Not a directive.
  package var isLogByDefault: Bool = false
  package var appendfilename = "appendonly.aof"
  package var appenddirname = "appendonlydir"
  package var appendfsync: AppendFsync = .always
  package var noAppendfsyncOnRewrite = false
  /// The growth since the last rewrite, in percent, that starts another one; zero means never.
  package var autoAofRewritePercentage = 100
  package var autoAofRewriteMinSize = 64 << 20
  package var aofLoadTruncated = true
  package var aofUseRdbPreamble = true
  package var aofTimestampEnabled = false
  package var aofDisableAutoGc = false

  // MARK: Replication
  package var replicaof = ReplicationSource()
  package var masterauth: [UInt8]?
  package var masteruser: [UInt8]?
  package var replicaServeStaleData = true
  package var replicaReadOnly = true
  package var replicaPriority = 100
  package var replicaAnnounced = true
  package var replicaAnnounceIP: String?
  package var replicaAnnouncePort = 0
  package var replicaIgnoreMaxmemory = true
  package var replDisklessSync = true
  /// Seconds.
  package var replDisklessSyncDelay = 5
  package var replDisklessSyncMaxReplicas = 0
  package var replDisklessLoad = DisklessLoad.disabled
  package var replDisableTcpNodelay = false
  /// Seconds. The same applies to `replTimeout` and `replBacklogTtl`.
  package var replPingReplicaPeriod = 10
  package var replTimeout = 60
  package var replBacklogTtl = 3600
  package var replBacklogSize = 1 << 20
  package var replCompression = LinkCompression.no
  package var propagationErrorBehavior = PropagationErrorBehavior.ignore
  package var minReplicasToWrite = 0
  /// Seconds.
  package var minReplicasMaxLag = 10

  // MARK: Clients and memory
  package var clientOutputBufferLimits = OutputBufferLimits()
  package var clientQueryBufferLimit = 1 << 30
  package var protoMaxBulkLen = 512 << 20
  /// Bytes; zero is no limit. nil if it is not stated: the node then derives a limit from the size of its memory.
  package var maxmemory: UInt64?
  /// Bytes; zero is no limit, and −n is n per cent of a stated `maxmemory`.
  package var maxmemoryClients = 0
  package var maxmemoryPolicy = MaxmemoryPolicy.noeviction
  package var maxmemorySamples = 5
  package var maxmemoryEvictionTenacity = 10
  package var lfuLogFactor = 10
  package var encodingLimits = EncodingLimits()
  /// Minutes.
  package var lfuDecayTime = 1
  package var activeExpireEffort = 1
  /// Logs evicted keys as UNLINK rather than DEL.
  package var lazyfreeLazyEviction = false
  package var lazyfreeLazyExpire = false
  package var lazyfreeLazyUserDel = false
  package var lazyfreeLazyUserFlush = false
  /// The number of keys that client-side caching tracks; zero is no limit.
  package var trackingTableMaxKeys = 1_000_000

  // MARK: Observation
  /// Microseconds; −1 means never.
  package var slowlogLogSlowerThan = 10_000
  package var slowlogMaxLen = 128
  package var commandlogRequestLargerThan: Int = 1 << 20
  package var commandlogReplyLargerThan: Int = 1 << 20
  package var commandlogLargeRequestMaxLen: Int = 128
  package var commandlogLargeReplyMaxLen: Int = 128
  package var streamIdmpDuration: Int = 100
  package var streamIdmpMaxsize: Int = 100
  /// Milliseconds; zero switches it off.
  package var latencyMonitorThreshold = 0
  package var latencyTracking = true
  package var latencyTrackingInfoPercentiles = Percentiles()
  package var notifyKeyspaceEvents: KeyspaceEventClasses = []

  // MARK: Tern's own
  /// `tern-join` implies a quorum.
  package var ternDurability: DurabilityMode {
    get { isMember ? .quorum : statedDurability }
    set { statedDurability = newValue }
  }
  var statedDurability: DurabilityMode = .auto
  package var membership: MembershipSettings = MembershipSettings()
  package var ternSentinelState = SentinelStateLocation.auto
  /// The number of replicas that receive an RDB at the same time. Others wait.
  package var ternReplFullSyncsMax = 4
  /// Bytes of superseded files of the append-only log that are kept for partial resyncs.
  package var ternReplDiskBacklogSize = 256 << 20
  /// Writers wait while the slowest replica lags by more bytes than this; zero is no limit.
  package var ternReplBackpressure = 0
  /// The longest such wait, in milliseconds.
  package var ternReplBackpressureTimeout = 1000
  /// Empty: derived from the address and port that this node announces.
  package var ternMember = ""
  /// Milliseconds. The same applies to `ternLease`.
  package var ternQuorumTimeout = 5000
  package var ternLease = 200
  package var ternSafeStart = true
  /// Milliseconds after which a script is stopped; zero is no limit.
  package var ternScriptTimeLimit = 0
  package var ternScriptMemoryLimit = 256 << 20
  package var ternScriptUndoOnError = false
  /// The name of the group that a sentinel in this process monitors; empty without one.
  package var ternCluster = ""
  /// `host:port` of the servers or the cluster that the data are copied to, separated by spaces; empty: no mirror.
  package var mirrorTo = ""
  package var mirrorUser: String?
  package var mirrorAuth: [UInt8]?
  /// Zero: the node's port plus 20000.
  package var ternSentinelPort = 0
  /// Zero: more than half of the members.
  package var ternSentinelQuorum = 0
  /// Milliseconds. The same applies to the next one.
  package var ternSentinelDownAfter = 5000
  package var ternSentinelFailoverTimeout = 60_000
  /// `port` or `host:port` of the web console; empty: there is none. See `ServerAddress(console:)`.
  package var ternConsole = ""
  package var ternConsoleWrites = false
  package var ternAofChecksums: Bool = true
  /// Bytes of replaced and damaged files that are kept.
  package var ternAsideSize: Int = 1 << 30
  /// Seconds between checks of the files and the members; zero means never.
  package var ternCheckInterval: Int = 86_400
  /// Bytes per second that such a check reads; zero is no limit.
  package var ternCheckRate: Int = 16 << 20
  package var backup: BackupSettings = BackupSettings()

  // MARK: Directives that are no settings
  /// The arguments of each `user`, in order; see `userProblem`.
  package var users: [[[UInt8]]] = []
  /// The arguments of each `loadmodule` line: a path and the module's arguments.
  package var modules: [[[UInt8]]] = []
  /// `rename-command`, in order; an empty new name removes the command.
  package var renamedCommands: [(from: [UInt8], to: [UInt8])] = []
  /// Lines such as `module.name value` and Redis 8's `search-timeout 100`, split into words. They prevent the start if
  /// no module has them.
  package var moduleSettings: [[[UInt8]]] = []

  /// DEBUG CONFIG-REWRITE-FORCE-ALL: a rewritten file contains every directive, even with its default value.
  package var isWrittenWhole = false

  /// Indices in `Directive.table` of the directives that a file or the command line contains.
  var given: Set<Int> = []
  var passive: [String: PassiveValue] = [:]

  package init() {}

  /// Explicitly given directives that have no effect, for a line in the log at the start.
  package var ignoredDirectivesSet: [String] {
    given.sorted().lazy.map { Directive.table[$0] }.filter(\.isIgnored).map(\.name)
  }

  /// The directives that a file or the command line contains.
  package var givenDirectives: [String] { given.sorted().map { Directive.table[$0].name } }

  /// Whether a file or the command line contains this directive, even with its default value.
  package func states(_ name: String) -> Bool { Directive.index(named: name.utf8).map(given.contains) ?? false }
}

/// The channels that a new user may use.
package enum ChannelDefault: String, CaseIterable, Sendable {
  case allchannels, resetchannels
}

/// The clients that may use the feature of an `enable-…` directive.
package enum PermittedClients: String, CaseIterable, Sendable {
  case no, yes
  /// Clients on the loopback interface or a Unix socket.
  case local

  package func permits(isLocalClient: Bool) -> Bool { self == .yes || (self == .local && isLocalClient) }
}

package enum Supervision: String, CaseIterable, Sendable {
  case upstart, systemd
  /// Determined from the environment.
  case auto
  case no
}

package enum SyslogFacility: String, CaseIterable, Sendable {
  case user, local0, local1, local2, local3, local4, local5, local6, local7
}

package enum AppendFsync: String, CaseIterable, Sendable { case everysec, always, no }

package enum DisklessLoad: String, CaseIterable, Sendable {
  case disabled
  case onEmptyDB = "on-empty-db"
  case swapdb
}

/// `repl-compression` as in Valkey 9.2: `yes` means `lz4`.
package enum LinkCompression: String, CaseIterable, Sendable { case no, yes, lz4 }

/// A replica's reaction to a failed command from the primary. For a command in the append-only file, only `panic`
/// prevents the start.
package enum PropagationErrorBehavior: String, CaseIterable, Sendable {
  case ignore, panic
  case panicOnReplicas = "panic-on-replicas"
}

/// `rdbcompression`. `yes` and `lzf` compress single strings, and `lz4` the whole file, as Valkey 9.2 does.
package enum RDBCompression: String, CaseIterable, Sendable {
  case no, yes, lzf, lz4

  /// Whether strings are compressed if the file as a whole is not. This applies to full syncs, and to the base of the
  /// append-only file.
  package var compressesStrings: Bool { self != .no }
}

package enum MaxmemoryPolicy: String, CaseIterable, Sendable {
  case volatileLRU = "volatile-lru"
  case volatileLFU = "volatile-lfu"
  case volatileRandom = "volatile-random"
  case volatileTTL = "volatile-ttl"
  case allkeysLRU = "allkeys-lru"
  case allkeysLFU = "allkeys-lfu"
  case allkeysRandom = "allkeys-random"
  case noeviction
}

/// The meaning of an acknowledgement. `auto` is a quorum while Tern's sentinels watch the node, and otherwise `async`.
package enum DurabilityMode: String, CaseIterable, Sendable { case auto, async, quorum }

/// Where a sentinel keeps its state: in its configuration file, or in a separate one. `auto` chooses the former if
/// there is one and it is writable.
package enum SentinelStateLocation: String, CaseIterable, Sendable { case auto, file, own }

/// `dir`.
package struct WorkingDirectory: SpecialSetting, Equatable {
  package var path = ""

  package init() {}

  mutating func assign(_ arguments: [[UInt8]], _ context: AssignmentContext) throws(ConfigurationReason) {
    guard let given = String(validating: Directive.cString(try Directive.only(arguments)), as: UTF8.self) else {
      throw ConfigurationReason("argument must be valid UTF-8")
    }
    // As the operating system does. Joining an empty path with the current directory would silently select that
    // directory.
    guard !given.isEmpty else { throw ConfigurationReason("No such file or directory") }
    path = try context.enterDirectory(given, path)
  }

  var text: String { path }

  func lines(_ name: String, default fallback: Self) -> [RewriteLine] {
    path.isEmpty ? [] : [RewriteLine("\(name) \(QuotedArguments.quote(path.utf8))", isForced: true)]
  }
}
