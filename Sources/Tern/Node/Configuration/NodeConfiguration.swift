internal import TernDrivers
internal import TernEngine
internal import TernNode

extension Node {
  /// The settings of a node. All other settings of redis.conf can be given in `text` or `file`.
  public struct Configuration: Sendable {
    /// How a node stores its data on disk, which decides what survives a restart.
    public enum Persistence: Hashable, Sendable {
      /// The data are kept in memory only, and are lost at a restart.
      case none
      /// The node writes a snapshot file at Redis's default save points, and when it stops cleanly.
      case snapshots
      /// Every write is appended to a log on disk.
      case appendOnly(Sync)

      /// When the log is synced to disk.
      public enum Sync: String, Hashable, Sendable {
        /// The log is synced to disk before each write is acknowledged.
        case always
        /// The log is synced to disk once a second, on a separate thread.
        case everySecond = "everysec"
        /// Tern does not sync the log itself; the operating system decides when it reaches the disk.
        case never = "no"
      }
    }

    /// The address of a node: its host and its port.
    public struct Endpoint: Hashable, Sendable {
      /// The node's host name or IP address.
      public var host: String
      /// The port on which the node serves the Redis protocol (RESP).
      public var port: Int
      /// Creates the address of the node at this host and port.
      public init(host: String, port: Int) {
        self.host = host
        self.port = port
      }
    }

    /// The settings of a cluster, a group of nodes that elect a leader. Create them with
    /// ``discovering(_:size:name:)``.
    public struct Cluster: Hashable, Sendable {
      /// The name by which clients ask sentinels for the primary.
      public var name: String
      /// How many sentinels must consider the leader down before a failover; nil: more than half.
      public var quorum: Int?
      /// The address at which the other nodes reach this node, as `host` or `host:port`. If nil, they use the address
      /// that its connections come from.
      public var own: String?
      /// The port of this node's sentinel. If nil, it is the node's port plus 20000.
      public var sentinelPort: Int?
      /// How long a node may be silent before the sentinels consider it down, in whole milliseconds. The default is 5
      /// seconds.
      public var downAfter: Duration = .seconds(5)
      /// How long the leader of a quorum may be silent before it is replaced, in whole milliseconds. Slow links
      /// lengthen this timeout.
      ///
      /// Until you set it, this property returns the minimum timeout, 600 ms, and the node derives longer timeouts from
      /// the pauses that it measures: see <doc:Durability#How-long-does-a-failover-take>.
      public var electionTimeout: Duration {
        get { givenElectionTimeout ?? .milliseconds(600) }
        set { givenElectionTimeout = newValue }
      }
      var givenElectionTimeout: Duration?
      /// The time limit for the steps of a failover, in whole milliseconds.
      public var failoverTimeout: Duration = .seconds(60)
      /// How the instances find each other.
      public var discovery: Discovery
      /// The number of voters. It must be odd, and is 3 by default. Further instances are stand-bys.
      public var size: Int {
        get { givenSize ?? 3 }
        set { givenSize = newValue }
      }
      /// Only a size that the user has given confirms that the names are a whole former fixed list.
      var givenSize: Int?
      /// Whether this instance may vote and lead. Turn it off for workers, one-off commands and canaries: they read and
      /// write like any other instance, and may come and go at any time.
      ///
      /// A non-voter needs a directory of its own. Discovery need not list it, and it does not count towards `size`.
      /// A voter that restarts as a non-voter stops voting at once. It is not ready until another instance has become a
      /// voter in its place.
      public var votes: Bool = true
      /// How long a voter may be unreachable before a stand-by that is ready replaces it. The default is 10 seconds.
      public var replaceAfter: Duration = .seconds(10)
      /// The availability zone of this instance. Voters are spread over the zones.
      public var zone: String?
      /// Whether followers pass the writes of Redis clients on to the leader, as they do by default. If not, they
      /// answer `READONLY`. All instances need the same setting.
      public var forwardsWrites: Bool = true
    }

    /// The port on which the node serves Redis clients. With 0, the system chooses a port, which ``Node/port`` returns.
    /// If nil, the node listens as ``file`` says. Without a file, it opens no port.
    public var port: Int?
    /// The addresses to listen on. If nil, the node uses the addresses in ``file``. Without those, it listens on
    /// 127.0.0.1. It listens on all addresses instead if it is a member of a cluster that spans several hosts, or if it
    /// has a file and no ``port``. As in Redis, other hosts then need a password, or `protected-mode no`.
    public var addresses: [String]?
    /// The path of a Unix socket on which the node also listens, or nil for none.
    public var unixSocket: String?
    /// The folder for all files. Required for persistence, and created if missing. Two nodes must not share a folder.
    public var directory: String?
    /// How the node stores its data on disk. With a ``directory``, the default is `.appendOnly(.always)`, so a write
    /// that has returned survives a power failure. Without one, it is `.none`.
    ///
    /// The directives `appendonly`, `appendfsync` and `save` in ``file`` override this setting. The node logs a warning
    /// if they contradict a value that you have set here.
    public var persistence: Persistence {
      get { chosenPersistence ?? (directory == nil ? .none : .appendOnly(.always)) }
      set { chosenPersistence = newValue }
    }
    /// The value that was assigned to `persistence`, or nil while the default applies.
    private(set) var chosenPersistence: Persistence?
    /// The value of `TERN_RESTORE_TO`. It is not part of `restore`, so that it also applies if the program itself says
    /// what to restore from. A `moment` in `restore` overrides it.
    var restoreTime: String?
    /// The settings of a continuous backup. If nil, the node uses the backup settings in `file`, or makes no backup.
    public var backup: Backup?
    /// The backup from which a node that starts empty takes its data. If nil, that is its own ``backup``.
    public var restore: Restore?
    /// The primary that this node follows. With nil, the node is a primary unless its configuration file says
    /// `replicaof`.
    ///
    /// The node keeps the role that a failover or `REPLICAOF` gives it in its ``directory``. At later starts, that role
    /// overrides this setting, until you change the setting.
    ///
    /// A replica may also follow another replica, or any member of a cluster. Its program's writes still reach the
    /// leader. The node finds the leader with `ROLE`, so its `masteruser` needs the right to run that command.
    public var replicaOf: Endpoint?
    /// The cluster that this node belongs to. This requires a port, and `replicaOf` must be nil.
    public var cluster: Cluster?
    /// The password that clients must send, and that this node sends to its primary.
    public var password: String? {
      get { concealedPassword.value }
      set { concealedPassword.value = newValue }
    }
    private var concealedPassword: Concealed<String?> = Concealed(nil)
    /// Another password that this node accepts while ``password`` is being changed. See
    /// <doc:Deploying#Change-the-password>.
    public var secondPassword: String? {
      get { concealedSecondPassword.value }
      set { concealedSecondPassword.value = newValue }
    }
    private var concealedSecondPassword: Concealed<String?> = Concealed(nil)
    /// The users that may connect besides the default user, whose password is `password`.
    ///
    /// Once a command has changed or removed a user, the members of a cluster ignore their configuration for that user
    /// (<doc:Access>). `ACL LOAD` counts as such a command for every user in its file. It also removes the other users
    /// that this member or the leader has. Remove any remaining users with `ACL DELUSER`. `ACL SETUSER` starts from the
    /// leader's version of the user. So if a deploy adds a user, wait until all members have that user before you
    /// change it.
    ///
    /// Users are not sent to replicas that are not members, to `redis-cli --rdb`, to a mirror or to change feeds.
    public var users: [Node.User] = []
    /// The certificates for encrypted connections. If nil, the node uses the TLS settings in `file`, or no encryption.
    public var tls: TLS?
    /// The number of event loops that serve clients, from 1 to 128 (`io-threads`). If nil, the node uses the number in
    /// `file`, or one loop. Calls from Swift do not use these loops.
    ///
    /// More loops help if many Redis clients send short requests. A change takes effect after a restart. By default,
    /// `tern-server` has one loop for every four cores, and at most four. With several loops, requests that different
    /// connections send at nearly the same time may run in any order.
    public var ioThreads: Int?
    /// The path of a redis.conf to start from. It changes only the settings that it states. Properties that are set in
    /// this configuration override the file, except ``persistence``.
    ///
    /// Without a ``directory``, the node stores its data as `tern-server` would with this file. If it has no ``port``
    /// either, it also listens as `tern-server` would: on port 6379, unless the file says otherwise.
    public var file: String?
    /// The coder that encodes and decodes the program's own types, for a typed ``Key``. The default is JSON.
    public var coder: any ValueCoder = .json
    /// The default time limit for calls of ``Node/keyspace``, including the wait for a failover.
    public var leaderTimeout: Duration = .seconds(15)
    /// The number of bytes of the log that are kept in memory for the change feed, once that
    /// method has been called. The default is 64 MiB. While less than a quarter of the memory is free, the node keeps
    /// at most 1/32 of it.
    ///
    /// A change feed that has fallen further behind reads the append-only file. If that does not have the changes
    /// either, the feed throws ``TernError/Code/tooOld``.
    public var changeLogBytes = 64 << 20
    /// Sources of function libraries (`#!lua name=…`) that the program calls. See <doc:Scripts>.
    ///
    /// The leader loads them into its data when it starts or begins to lead, so they reach the other nodes and the
    /// disk. A different library with the same name is replaced. If a library has an error, ``Node/start()`` throws.
    public var functionLibraries: [String] = []
    /// Optional commands and types, such as JSON and search. All nodes of a cluster need the same ones.
    public var modules: [NodeModule] = []
    /// How often metrics are sent to swift-metrics (<doc:Metrics>); nil: never. Requires the package trait `Metrics`.
    public var metricsInterval: Duration? = .seconds(10)
    /// The value of the dimension `node` on this node's metrics. It is required if a process has several nodes.
    public var metricsLabel: String?
    /// How long a closure may block the node before it is logged, or nil to log none. The default is 50 ms. See
    /// <doc:SlowCalls>.
    ///
    /// A call that does not block the node is logged if it has run for this long, and for at least a second. A call
    /// site is logged again when it takes twice as long as in its last log line, and at least 250 ms more.
    public var longestClosure: Duration? = .milliseconds(50)
    /// What happens if a closure, command or transaction uses keys of several hash slots, which a Valkey or Redis
    /// Cluster does not allow: <doc:OnRedisCluster>. The check is off by default. While a mirror runs, its status lists
    /// such calls regardless of this setting.
    public var slotCheck = SlotCheck.off
    /// Directives in the syntax of redis.conf, one on each line. They override all other settings.
    public var text: String {
      get { concealedText.value }
      set { concealedText.value = newValue }
    }
    private var concealedText: Concealed<String> = Concealed("")
    /// Likely mistakes in the environment that these settings come from.
    var slips: [SettingSlip] = []
    /// The variable or key that has set `directory`, and its value.
    var directorySource: (name: String, path: String)?

    /// Creates a configuration with the settings that most programs need, including the persistence. The other settings
    /// are properties with defaults.
    public init(
      port: Int? = nil, directory: String? = nil, persistence: Persistence, replicaOf: Endpoint? = nil,
      password: String? = nil,
      cluster: Cluster? = nil, text: String = ""
    ) {
      self.init(
        port: port, directory: directory, replicaOf: replicaOf, password: password, cluster: cluster, text: text)
      self.persistence = persistence
    }

    /// Creates a configuration with the settings that most programs need, and the default ``persistence``. The other
    /// settings are properties with defaults.
    public init(
      port: Int? = nil, directory: String? = nil, replicaOf: Endpoint? = nil, password: String? = nil,
      cluster: Cluster? = nil,
      text: String = ""
    ) {
      self.port = port
      self.directory = directory
      self.replicaOf = replicaOf
      self.password = password
      self.cluster = cluster
      self.text = text
    }
  }
}

extension Node.Configuration {
  func validated(with modules: NodeModules = NodeModules()) throws(TernError) -> TernNode.Configuration {
    if persistence != .none, directory == nil, file == nil {
      throw TernError(.configuration, "persistence needs a directory: set `directory`, or TERN_DIRECTORY")
    }
    if secondPassword?.isEmpty == false, password == nil {
      throw TernError(.configuration, "secondPassword needs a password")
    }
    try Self.check(password: password, of: "`password`")
    try Self.check(password: secondPassword, of: "`secondPassword`")
    for user in users { try user.checkPassword() }
    let newDirectory: String? = directory.flatMap { (try? SystemFile.status(of: $0)) == nil ? $0 : nil }
    if let directory { try DirectoryCreation.create(directory, advice: DirectoryAdvice(setting: directorySetting)) }
    var configuration: TernNode.Configuration
    let generatedLines: String = self.lines + (try tlsLines() + clusterLines()).map { $0 + "\n" }.joined()
    let lines: String = generatedLines + text + "\n"
    do throws(ConfigurationError) {
      let environment = ConfigurationFiles.environment(product: "Tern", modules: modules)
      configuration = try TernNode.Configuration.parse(Array(lines.utf8), environment: environment)
    } catch {
      throw TernError(.configuration, Self.describe(error, afterGenerated: generatedLines))
    }
    // The directory had to exist before the directives could be read.
    if let newDirectory, configuration.states("tern-file-permissions") {
      let permissions: UInt32 = SystemFile.directoryPermissions(forFiles: UInt32(configuration.filePermissions))
      try? SystemFile.setPermissions(of: newDirectory, to: permissions)
    }
    completePersistence(of: &configuration)
    configuration.isEmbedded = true
    configuration.directorySetting = directorySetting
    if spansHosts, configuration.protectedMode, configuration.requirepass == nil {
      throw TernError(
        .configuration,
        """
        without a password, connections from other hosts are refused, including those of other members: set \
        'password', the same on all, or 'protected-mode no' in 'text'
        """
      )
    }
    if let promise = configuration.unkeptPromise(with: modules) {
      throw TernError(.configuration, "\(promise.name): \(promise.reason)")
    }
    return configuration
  }

  /// The parser would find such a mistake too, but would blame a line that the user has never written.
  static func check(password: String?, of owner: String) throws(TernError) {
    guard let password, let mistake = PasswordMistake(password.utf8) else { return }
    throw TernError(.configuration, "\(owner): \(mistake)")
  }

  /// Decides what neither ``persistence`` nor the directives state.
  private func completePersistence(of settings: inout TernNode.Configuration) {
    guard !settings.backup.restoresReadOnly, chosenPersistence != .snapshots else { return }
    if file != nil, directory == nil, chosenPersistence == nil { return settings.logUnlessPersistenceIsStated() }
    let hasDirectory: Bool = settings.states("dir")
    if hasDirectory, chosenPersistence == nil, !settings.states("appendonly") {
      settings.appendonly = true
      settings.isLogByDefault = file != nil
    }
    let needsSnapshots: Bool = hasDirectory && !settings.appendonly
    if !needsSnapshots, !settings.states("save") { settings.savePoints = SavePoints([]) }
  }

  /// Counts a mistake's line from the start of `text`, because the user never sees the lines that precede it.
  private static func describe(_ error: ConfigurationError, afterGenerated generatedLines: String) -> String {
    let generatedCount: Int = generatedLines.utf8.count { $0 == UInt8(ascii: "\n") }
    guard case .fatal(let line?, let reason) = error.report, line.includedFrom == nil, line.number > generatedCount
    else { return error.description }
    let lineText: String = String(decoding: line.text, as: UTF8.self)
    return "line \(line.number - generatedCount) of `text` (or TERN_TEXT), '\(lineText)': \(reason)"
  }

  /// The name by which the directory was set, for errors.
  private var directorySetting: String {
    if let directorySource, directorySource.path == directory { return directorySource.name }
    return directory == nil && file != nil ? "`dir`" : "`directory`"
  }

  /// Whether a member of the cluster is on another host, judging by the names.
  private var spansHosts: Bool {
    func isHere(_ address: String) -> Bool {
      Loopback.contains(address) || address.lastIndex(of: ":").map { Loopback.contains(address[..<$0]) } ?? false
    }
    guard let cluster, !cluster.discovery.entries.allSatisfy(isHere) else { return false }
    return addresses.map { !$0.allSatisfy(isHere) } ?? true
  }

  private var lines: String {
    var lines: [String] = []
    func add(_ name: String, _ values: String...) {
      lines.append(name + " " + values.map { QuotedArguments.quote(Array($0.utf8)) }.joined(separator: " "))
    }
    // Defaults of redis-server that a library must not apply without being asked.
    let leavesPortToFile: Bool = file != nil && port == nil
    if !leavesPortToFile || directory != nil { add("port", "0") }
    if spansHosts || leavesPortToFile { add("bind", "*", "-::*") } else { add("bind", "127.0.0.1") }
    switch chosenPersistence {
    case .none?: add("save", "")
    case .snapshots?, nil: break
    case .appendOnly(let sync)?:
      add("appendonly", "yes")
      add("appendfsync", sync.rawValue)
    }
    if let file { add("include", file) }
    if let port { add(servesTLS ? "tls-port" : "port", "\(port)") }
    if let addresses {
      lines.append("bind " + addresses.map { QuotedArguments.quote(Array($0.utf8)) }.joined(separator: " "))
    }
    if let unixSocket { add("unixsocket", unixSocket) }
    if let ioThreads { add("io-threads", "\(ioThreads)") }
    if let directory { add("dir", directory) }
    for (name, value) in backupDirectives { add(name, value) }
    if let replicaOf { add("replicaof", replicaOf.host, "\(replicaOf.port)") }
    if let password {
      add("requirepass", password)
      add("masterauth", password)
      if let secondPassword, !secondPassword.isEmpty {
        add("user", "default", "on", ">" + password, ">" + secondPassword, "~*", "&*", "+@all")
      }
    }
    for user in users {
      lines.append("user " + user.words.map { QuotedArguments.quote(Array($0.utf8)) }.joined(separator: " "))
    }
    return lines.joined(separator: "\n") + "\n"
  }
}

enum DirectoryCreation {
  static func create(_ path: String, advice: DirectoryAdvice) throws(TernError) {
    if let reason = ConfigurationFiles.createDirectory(path) {
      throw TernError(.storage, "the directory '\(path)' can't be made: \(reason). \(advice.whenMissing)")
    }
    do throws(SystemError) {
      try SystemFile.checkExecutable(path)
    } catch {
      // The parser would report this as a line of a configuration file.
      guard error.code == Errno.access else { return }
      throw TernError(.storage, "Cannot use the data directory \(path): \(error). \(advice.whenForbidden(path))")
    }
  }
}
