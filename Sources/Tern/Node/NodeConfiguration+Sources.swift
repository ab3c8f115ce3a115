internal import TernEngine

#if Configuration
  public import Configuration
#endif

/// Looks up the settings of a node by name, such as `cluster.members`.
protocol SettingsSource {
  func text(_ key: [String]) -> String?
  /// - Throws: if the value is not valid.
  func number(_ key: [String]) throws(TernError) -> Int?
  func list(_ key: [String]) -> [String]?
}

extension SettingsSource {
  func number(_ key: [String]) throws(TernError) -> Int? {
    guard let text = text(key) else { return nil }
    guard let number = Int(text.trimmed) else { throw Self.invalid(key, text, "a whole number") }
    return number
  }

  func list(_ key: [String]) -> [String]? {
    text(key)?.split { $0 == "," || $0.isWhitespace }.map(String.init)
  }

  static func invalid(_ key: [String], _ text: String, _ wanted: String) -> TernError {
    TernError(.configuration, "\(key.joined(separator: ".")): '\(text)' is not \(wanted)")
  }
}

extension Node.Configuration {
  /// Reads the settings from the environment: `TERN_PORT`, `TERN_CLUSTER_MEMBERS` and so on, as listed in <doc:Operating>. Missing settings
  /// keep their defaults.
  ///
  /// - Parameter environment: the process's own is `ProcessInfo.processInfo.environment`.
  /// - Throws: ``TernError/Code/configuration`` for a value that is not valid.
  public init(environment: [String: String]) throws(TernError) {
    self.init()
    try take(EnvironmentSettings(variables: environment))
  }

  #if Configuration
    /// Reads the settings from swift-configuration, with the providers of the program's reader. The keys are listed in <doc:Operating>;
    /// with `reader.scoped(to: "tern")` they are below `tern`. Missing settings keep their defaults. Needs the package trait
    /// `Configuration`.
    ///
    /// - Throws: ``TernError/Code/configuration`` for a value that means nothing.
    public init(reader: ConfigReader) throws(TernError) {
      self.init()
      try take(ReaderSettings(reader: reader))
    }
  #endif

  private mutating func take(_ source: some SettingsSource) throws(TernError) {
    if let value = try source.number(["port"]) { port = value }
    if let value = source.list(["addresses"]) { addresses = value }
    if let value = source.text(["unixSocket"]) { unixSocket = value }
    if let value = source.text(["directory"]) { directory = value }
    if let value = source.text(["persistence"]) {
      guard let known = Persistence(setting: value) else {
        throw EnvironmentSettings.invalid(["persistence"], value, "none, snapshots, always, everysec or no")
      }
      persistence = known
    }
    if let value = source.text(["backup"]) { backup = Backup(to: .folder(value)) }
    if let value = source.text(["restore"]) { restore = Restore(from: .folder(value)) }
    if let value = source.text(["replicaOf"]) {
      guard let endpoint = ServerAddress(splitting: value.trimmed) else {
        throw EnvironmentSettings.invalid(["replicaOf"], value, "host:port")
      }
      replicaOf = Endpoint(host: endpoint.host, port: endpoint.port)
    }
    if let value = source.text(["password"]) { password = value }
    if let value = source.text(["secondPassword"]) { secondPassword = value }
    if let value = source.text(["file"]) { file = value }
    tls = try TLS(source) ?? tls
    if let value = try source.number(["leaderTimeoutMilliseconds"]) { leaderTimeout = .milliseconds(value) }
    if let value = source.text(["metricsLabel"]) { metricsLabel = value }
    if let value = source.text(["text"]) { text = value }
    cluster = try Cluster(source) ?? cluster
  }
}

extension Node.Configuration.TLS {
  fileprivate init?(_ source: some SettingsSource) throws(TernError) {
    guard let certificate = source.text(["tls", "certificate"]) else { return nil }
    guard let key = source.text(["tls", "key"]) else {
      throw TernError(.configuration, "tls.key is missing: the file of the certificate's key")
    }
    self.init(certificate: certificate, key: key, authority: source.text(["tls", "authority"]))
    keyPassword = source.text(["tls", "keyPassword"])
    if let value = source.text(["tls", "clientCertificates"]) {
      switch value.trimmed.lowercased() {
      case "required": clientCertificates = .required
      case "optional": clientCertificates = .optional
      case "ignored": clientCertificates = .ignored
      default: throw EnvironmentSettings.invalid(["tls", "clientCertificates"], value, "required, optional or ignored")
      }
    }
  }
}

extension Node.Configuration.Cluster {
  fileprivate init?(_ source: some SettingsSource) throws(TernError) {
    let (members, join): ([String]?, [String]?) = (source.list(["cluster", "members"]), source.list(["cluster", "join"]))
    guard members != nil || join != nil else { return nil }
    self.init(
      name: source.text(["cluster", "name"]) ?? "mymaster", members: members ?? [], quorum: try source.number(["cluster", "quorum"]),
      own: source.text(["cluster", "own"]), sentinelPort: try source.number(["cluster", "sentinelPort"]))
    discovery = join.map { .names($0) }
    zone = source.text(["cluster", "zone"])
    if let value = try source.number(["cluster", "size"]) { size = value }
    if let value = try source.number(["cluster", "replaceAfterMilliseconds"]) { replaceAfter = .milliseconds(value) }
    if let value = source.text(["cluster", "forward"]) {
      guard let isOn = ["yes": true, "true": true, "no": false, "false": false][value.trimmed.lowercased()] else {
        throw EnvironmentSettings.invalid(["cluster", "forward"], value, "yes or no")
      }
      forwardsWrites = isOn
    }
    if let value = source.text(["cluster", "durability"]) {
      switch value.trimmed.lowercased() {
      case "async": durability = .async
      case "quorum": durability = .quorum
      default: throw EnvironmentSettings.invalid(["cluster", "durability"], value, "async or quorum")
      }
    }
    if let value = try source.number(["cluster", "downAfterMilliseconds"]) { downAfter = .milliseconds(value) }
    if let value = try source.number(["cluster", "electionTimeoutMilliseconds"]) { electionTimeout = .milliseconds(value) }
    if let value = try source.number(["cluster", "failoverTimeoutMilliseconds"]) { failoverTimeout = .milliseconds(value) }
  }
}

extension Node.Configuration.Persistence {
  fileprivate init?(setting: String) {
    switch setting.trimmed.lowercased() {
    case "none": self = .none
    case "snapshots": self = .snapshots
    case let name:
      guard let sync = Sync(rawValue: name) else { return nil }
      self = .appendOnly(sync)
    }
  }
}

extension String {
  fileprivate var trimmed: String {
    var text = Substring(self)
    while text.first?.isWhitespace == true { text.removeFirst() }
    while text.last?.isWhitespace == true { text.removeLast() }
    return String(text)
  }
}

/// `cluster.sentinelPort` is `TERN_CLUSTER_SENTINEL_PORT`.
struct EnvironmentSettings: SettingsSource {
  let variables: [String: String]

  func text(_ key: [String]) -> String? { variables[Self.name(key)] }

  static func name(_ key: [String]) -> String {
    (["tern"] + key).map { part in
      part.reduce(into: "") { name, character in
        if character.isUppercase { name += "_" }
        name += character.uppercased()
      }
    }.joined(separator: "_")
  }
}

#if Configuration
  private struct ReaderSettings: SettingsSource {
    let reader: ConfigReader

    func text(_ key: [String]) -> String? {
      reader.string(forKey: ConfigKey(key), isSecret: key.last?.lowercased().hasSuffix("password") == true)
    }

    // A file may hold a number or a text, the environment only texts.
    func number(_ key: [String]) throws(TernError) -> Int? {
      if let number = reader.int(forKey: ConfigKey(key)) { return number }
      guard let text = text(key) else { return nil }
      guard let number = Int(text.trimmed) else { throw Self.invalid(key, text, "a whole number") }
      return number
    }

    func list(_ key: [String]) -> [String]? {
      if let list = reader.stringArray(forKey: ConfigKey(key)) {
        return list.flatMap { $0.split { $0 == "," || $0.isWhitespace }.map(String.init) }
      }
      return text(key)?.split { $0 == "," || $0.isWhitespace }.map(String.init)
    }
  }
#endif
