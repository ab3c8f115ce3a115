internal import TernDrivers
internal import TernEngine
internal import TernNode

extension Node {
  /// The settings of a node. All other settings of redis.conf can be given in `text` or `file`.
  public struct Configuration: Sendable {
    /// The data that survive a restart.
    public enum Persistence: Hashable, Sendable {
      /// Nothing.
      case none
      /// A snapshot file, written at Redis's default save points and at a clean stop.
      case snapshots
      /// Every write is appended to a log on disk.
      case appendOnly(Sync)

      /// When the log is synced to disk.
      public enum Sync: String, Hashable, Sendable {
        /// Before a write is acknowledged.
        case always
        /// Once a second, on a separate thread.
        case everySecond = "everysec"
        /// The former name of ``never``. It stays the case, so that a `switch` over all cases still compiles.
        @available(*, deprecated, renamed: "never")
        case whenTheSystemLikes = "no"

        /// When the operating system decides.
        public static var never: Sync { Sync(rawValue: "no") ?? .everySecond }
      }
    }

    /// Another node, by host and port.
    public struct Endpoint: Hashable, Sendable {
      /// A name or an address.
      public var host: String
      /// Its RESP port.
      public var port: Int
      /// The node at this host and port.
      public init(host: String, port: Int) {
        self.host = host
        self.port = port
      }
    }

    /// Nodes that elect a leader: those that ``discovering(_:size:name:)`` finds, or a fixed list.
    public struct Cluster: Hashable, Sendable {
      /// The name by which clients ask sentinels for the primary.
      public var name: String
      /// All nodes as `host` or `host:port`, in the same order everywhere. The default port is this node's own. The
      /// first node leads until a failover.
      public var members: [String]
      /// How many sentinels must consider the leader down before a failover; nil: more than half.
      public var quorum: Int?
      /// This node's entry in `members`; nil: the one with its port, or with this host's name. With ``discovery``, the
      /// address at which the others reach it; nil: the one that its connections come from.
      public var own: String?
      /// nil: the node's port plus 20000. The ports of all members' sentinels have the same distance from their nodes'
      /// ports.
      public var sentinelPort: Int?
      /// The failures that a write survives. With nil or `configured` it survives any failover if there are at least
      /// three members, which requires a directory. `disk` is not allowed here, only in `persistence` and in single
      /// calls.
      public var durability: Node.Durability?
      /// The sentinels consider a node down that is silent for this long. In whole milliseconds.
      public var downAfter: Duration = .seconds(5)
      /// With a quorum, a leader that is silent for this long is replaced. Slow links add to it. In whole milliseconds.
      ///
      /// Until you set it, this returns the least timeout, 600 ms, and the node derives longer ones from the pauses
      /// that it measures: see <doc:Durability#How-long-does-a-failover-take>.
      public var electionTimeout: Duration {
        get { givenElectionTimeout ?? .milliseconds(600) }
        set { givenElectionTimeout = newValue }
      }
      var givenElectionTimeout: Duration?
      /// The time limit for the steps of a failover, in whole milliseconds.
      public var failoverTimeout: Duration = .seconds(60)
      /// How the instances find each other; nil with a fixed list. With both, `members` is the list that the cluster
      /// had before.
      public var discovery: Discovery?
      /// With ``discovery``: the number of voters, which is odd. Further instances are stand-bys.
      public var size: Int = 3
      /// Whether this instance may vote and lead. Turn it off for workers, one-off commands and canaries: they read and
      /// write like any other instance, and may come and go at any time. That requires ``discovery``.
      public var votes: Bool = true
      /// With ``discovery``: a voter that has been away for this long is replaced, if a stand-by is ready.
      public var replaceAfter: Duration = .seconds(10)
      /// The availability zone of this instance. Voters are spread over the zones.
      public var zone: String?
      /// Whether followers pass the writes of Redis clients on to the leader. All instances need the same setting.
      public var forwardsWrites: Bool = false

      /// A cluster of `members`; the other settings keep their defaults.
      public init(
        name: String, members: [String], quorum: Int? = nil, own: String? = nil, sentinelPort: Int? = nil,
        durability: Node.Durability? = nil
      ) {
        self.name = name
        self.members = members
        self.quorum = quorum
        self.own = own
        self.sentinelPort = sentinelPort
        self.durability = durability
      }
    }

    /// The RESP port. 0: the system chooses one, and ``Node/port`` returns it. nil: the port in `file`, or none.
    public var port: Int?
    /// The addresses to listen on. nil: those in `file`, or 127.0.0.1, or all addresses for a member of a cluster on
    /// several hosts.
    public var addresses: [String]?
    /// An additional Unix socket.
    public var unixSocket: String?
    /// The folder for all files. Required for persistence, and created if missing. Two nodes must not share a folder.
    public var directory: String?
    /// The data that survive a restart. Without a ``directory``, the default is `.none`. With one, it is
    /// `.appendOnly(.always)` in a cluster with discovery, and otherwise `.appendOnly(.everySecond)`. With a ``file``,
    /// its directives decide instead.
    public var persistence: Persistence {
      get {
        let sync: Persistence.Sync = cluster?.discovery == nil ? .everySecond : .always
        return chosenPersistence ?? (directory == nil || file != nil ? .none : .appendOnly(sync))
      }
      set { chosenPersistence = newValue }
    }
    private var chosenPersistence: Persistence?
    /// A continuous backup; nil: that in `file`, or none.
    public var backup: Backup?
    /// Data for a node that starts empty.
    public var restore: Restore?
    /// The primary that this node follows; nil: this node is a primary.
    ///
    /// The node keeps the role that a failover or `REPLICAOF` gives it in its ``directory``. At later starts, that role
    /// overrides this setting, until you change the setting.
    public var replicaOf: Endpoint?
    /// The cluster that this node belongs to. This requires a port, and `replicaOf` must be nil.
    public var cluster: Cluster?
    /// The password that clients must send, and that this node sends to its primary.
    public var password: String?
    /// Another password that this node accepts while ``password`` is being changed. See
    /// <doc:Deploying#Change-the-password>.
    public var secondPassword: String?
    /// Users besides the default user, which has `password`.
    public var users: [Node.User] = []
    /// Certificates for encrypted connections; nil: those in `file`, or no encryption.
    public var tls: TLS?
    /// The number of event loops that serve clients, from 1 to 128 (`io-threads`); nil: that in `file`, or one. Calls
    /// from Swift do not use them.
    public var ioThreads: Int?
    /// A redis.conf to start from. Properties that are set here override it, except `persistence`.
    public var file: String?
    /// Encodes and decodes the program's own types (``Key``).
    public var coder: any ValueCoder = .json
    /// The default time limit for calls of ``Node/leader``, including the wait for a failover.
    public var leaderTimeout: Duration = .seconds(15)
    /// The amount of log that is kept in memory for ``Node/changes(matching:from:values:)``, after its first call.
    /// While less than a quarter of the memory is free, the node keeps at most 1/32 of it.
    public var changeLogBytes = 64 << 20
    /// Sources of function libraries (`#!lua name=…`) that the program calls. The leader loads them into its data, so
    /// they reach the other nodes and the disk. A different library with the same name is replaced. See <doc:Scripts>.
    public var functionLibraries: [String] = []
    /// Optional commands and types, such as JSON and search. All nodes of a cluster need the same ones.
    public var modules: [NodeModule] = []
    /// How often metrics are sent to swift-metrics (<doc:Operating>); nil: never. Requires the package trait `Metrics`.
    public var metricsInterval: Duration? = .seconds(10)
    /// The dimension `node` of the metrics. Required if a process has several nodes.
    public var metricsLabel: String?
    /// Closures that block the node for longer than this are logged, and again if they get much worse; nil: never. See
    /// <doc:SlowCalls>.
    public var longestClosure: Duration? = .milliseconds(50)
    /// Whether a closure, command or transaction may use keys of several slots, which a Valkey or Redis Cluster does
    /// not allow: <doc:Growing>. While a mirror runs, its status lists such calls with any setting.
    public var slotCheck = SlotCheck.off
    /// Lines of a redis.conf that override everything else.
    public var text = ""
    /// Likely mistakes in the environment that these settings come from.
    var slips: [SettingSlip] = []
    /// The variable or key that has set `directory`, and its value.
    var directorySource: (name: String, path: String)?

    /// Takes the settings that most programs need. The others are properties with defaults.
    public init(
      port: Int? = nil, directory: String? = nil, persistence: Persistence, replicaOf: Endpoint? = nil,
      password: String? = nil,
      cluster: Cluster? = nil, text: String = ""
    ) {
      self.init(
        port: port, directory: directory, replicaOf: replicaOf, password: password, cluster: cluster, text: text)
      self.persistence = persistence
    }

    /// The same, with the default of ``persistence``.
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
    if let directory { try DirectoryCreation.create(directory, advice: DirectoryAdvice(setting: directorySetting)) }
    var configuration: TernNode.Configuration
    let lines = self.lines + (try tlsLines() + clusterLines() + [text]).joined(separator: "\n") + "\n"
    do throws(ConfigurationError) {
      let environment = ConfigurationFiles.environment(product: "Tern", modules: modules)
      configuration = try TernNode.Configuration.parse(Array(lines.utf8), environment: environment)
    } catch {
      throw TernError(.configuration, error.description)
    }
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

  /// The name by which the directory was set, for errors.
  private var directorySetting: String {
    if let directorySource, directorySource.path == directory { return directorySource.name }
    return directory == nil && file != nil ? "`dir`" : "`directory`"
  }

  /// Whether a member of the cluster is on another host, judging by the names.
  private var spansHosts: Bool {
    func isHere(_ place: String) -> Bool {
      Loopback.contains(place) || place.lastIndex(of: ":").map { Loopback.contains(place[..<$0]) } ?? false
    }
    guard let cluster, !(cluster.members + (cluster.discovery?.entries ?? [])).allSatisfy(isHere) else { return false }
    return addresses.map { !$0.allSatisfy(isHere) } ?? true
  }

  private var lines: String {
    var lines: [String] = []
    func add(_ name: String, _ values: String...) {
      lines.append(name + " " + values.map { QuotedArguments.quote(Array($0.utf8)) }.joined(separator: " "))
    }
    // Defaults of redis-server that a library must not apply without being asked.
    add("port", "0")
    if spansHosts { add("bind", "*", "-::*") } else { add("bind", "127.0.0.1") }
    if let file {
      add("include", file)
    } else {
      switch persistence {
      case .none: add("save", "")
      case .snapshots: break
      case .appendOnly(let sync):
        add("save", "")
        add("appendonly", "yes")
        if chosenPersistence != nil { add("appendfsync", sync.rawValue) }
      }
    }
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
