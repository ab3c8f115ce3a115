internal import TernDrivers
internal import TernEngine
internal import TernFormats
internal import TernNode

extension Sentinel {
  /// The settings of a sentinel: either a sentinel.conf, or the group that it watches.
  public struct Configuration: Sendable {
    private enum Source: Sendable {
      case file(String)
      case directives(Concealed<[[String]]>, directory: String)
    }

    private let source: Source
    /// Directives in the syntax of sentinel.conf, one on each line. They are read after the file or the arguments.
    public var text: String {
      get { concealedText.value }
      set { concealedText.value = newValue }
    }
    private var concealedText: Concealed<String> = Concealed("")

    /// Creates the settings of a sentinel.conf, with Redis's defaults for all that it omits: port 26379, on all
    /// addresses.
    ///
    /// Like `redis-sentinel`, the sentinel keeps its state in that file. If it cannot rewrite the file, it uses a file
    /// of its own in the configuration's `dir`.
    public init(file: String) { source = .file(file) }

    /// Creates the settings of a sentinel that watches one group. All sentinels of a group need the same `group`,
    /// `primary` and `password`.
    ///
    /// The sentinel listens only on loopback if `primary` is such an address. Otherwise it listens on all addresses,
    /// and needs a `password`.
    ///
    /// - Parameters:
    ///   - group: the name by which clients ask for the primary
    ///   - primary: the group's first primary. After a failover, the state in `directory` overrides it.
    ///   - directory: the folder for the sentinel's state. It is created if missing, and may be that of a node.
    ///   - port: the port for clients and other sentinels
    ///   - password: the password of the nodes. The sentinel demands it from its own clients, too.
    ///   - quorum: how many sentinels must consider the primary down before a failover
    ///   - downAfter: how long a node may be silent before this sentinel considers it down
    public init(
      group: String = "mymaster", primary: Node.Configuration.Endpoint, directory: String, port: Int = 26379,
      password: String? = nil, quorum: Int = 2, downAfter: Duration = .seconds(5)
    ) {
      let milliseconds: Double = (downAfter / .milliseconds(1)).rounded(.up)
      var directives: [[String]] = [
        ["port", "\(port)"],
        ["dir", directory],
        ["protected-mode", "yes"],
        Loopback.contains(primary.host) ? ["bind", "127.0.0.1", "-::1"] : ["bind", "*", "-::*"],
        ["sentinel", "resolve-hostnames", "yes"],
        ["sentinel", "announce-hostnames", "yes"],
        ["sentinel", "monitor", group, primary.host, "\(primary.port)", "\(quorum)"],
        ["sentinel", "down-after-milliseconds", group, "\(Int32(exactly: milliseconds) ?? 0)"],
      ]
      if let password { directives += [["requirepass", password], ["sentinel", "auth-pass", group, password]] }
      source = .directives(Concealed(directives), directory: directory)
    }
  }
}

extension Sentinel.Configuration {
  struct Checked {
    let settings: TernNode.Configuration
    let plan: SentinelPlan
    /// The absolute path of the sentinel.conf, if there is one.
    let file: String?
  }

  func checked(in environment: ConfigurationEnvironment) throws(TernError) -> Checked {
    let directives: [[String]]
    var file: String?
    switch source {
    case .file(let path):
      directives = [["include", path]]
      file = FilePaths.join(environment.currentDirectory, path)
    case .directives(let given, let directory):
      try DirectoryCreation.create(directory, advice: DirectoryAdvice(setting: "`directory`"))
      directives = given.value
      try Node.Configuration.check(password: directives.first { $0.first == "requirepass" }?.last, of: "the sentinel")
    }
    let lines: [String] = directives.map { words in
      words.map { QuotedArguments.quote(Array($0.utf8)) }.joined(separator: " ")
    }
    var parser = ConfigurationParser(.sentinelDefaults, environment: environment, isSentinel: true)
    let plan: SentinelPlan
    do throws(ConfigurationError) {
      try parser.parse(Array((lines + [text, ""]).joined(separator: "\n").utf8))
      plan = try SentinelPlan(lines: parser.sentinelLines, product: environment.product)
    } catch {
      throw TernError(.configuration, Self.describe(error))
    }
    if let reason: String = Self.objection(to: parser.configuration) { throw TernError(.configuration, reason) }
    return Checked(settings: parser.configuration, plan: plan, file: file)
  }

  /// Leaves out the numbers of lines that are not in a file, because the user never sees the generated ones.
  private static func describe(_ error: ConfigurationError) -> String {
    guard case .fatal(let line?, let reason) = error.report, line.includedFrom == nil else { return error.description }
    return "'\(String(decoding: line.text, as: UTF8.self))': \(reason)"
  }

  /// The reason why a sentinel with these settings could not do its work, or nil.
  private static func objection(to settings: TernNode.Configuration) -> String? {
    if settings.ports.main == 0 { return "a sentinel needs a fixed port, by which the other sentinels know it" }
    let isLocal: Bool = settings.bind.addresses.allSatisfy { Loopback.contains($0.drop { $0 == "-" }) }
    if !isLocal, settings.protectedMode, settings.requirepass == nil, settings.users.isEmpty, settings.aclfile.isEmpty {
      return """
        without a password, connections from other hosts are refused, including those of other sentinels: set \
        'password', the same on all, or 'protected-mode no' in 'text'
        """
    }
    return settings.unkeptGuard(withCommands: SentinelHost.customCommands).map { "\($0.name): \($0.reason)" }
  }
}
