internal import TernEngine
internal import TernNode

#if Configuration
  public import Configuration
#endif

extension Node.Configuration {
  /// Reads the settings from the environment: `TERN_PORT`, `TERN_CLUSTER_JOIN` and so on, as listed in <doc:Settings>.
  /// Missing settings keep their defaults. The node needs `TERN_DIRECTORY`, unless your program sets ``directory``
  /// itself. To keep the data in memory only, set `TERN_PERSISTENCE=none`.
  ///
  /// Quotes and spaces around a value are removed, except from a password, or from a folder that exists under that
  /// exact name. The address of a Kubernetes service, such as `TERN_PORT=tcp://10.0.0.1:6379`, is ignored.
  ///
  /// ``Node/init(configuration:logger:)`` checks the settings, and throws for these mistakes:
  ///
  /// - a misspelled or incomplete setting for storage, replication, the password or TLS, unless your program makes that
  ///   setting itself
  /// - settings that contradict each other
  /// - a missing or empty directory name, or an empty list of instances
  /// - a path that needs a shell, such as `~/data`
  ///
  /// It warns about other names that resemble a setting, such as `TERN_MAXMEMORY`. If it mistakes a variable of your
  /// own for such a name, remove the variable from the dictionary that you pass.
  ///
  /// - Parameter environment: the variables to read. For those of this process, pass
  ///   `ProcessInfo.processInfo.environment`.
  /// - Throws: ``TernError/Code/configuration`` for a value that is not valid.
  public init(environment: [String: String]) throws(TernError) {
    self.init()
    try take(EnvironmentSettings(variables: environment))
  }

  #if Configuration
    /// Reads the settings from swift-configuration, with the providers of the program's reader. The keys are listed in
    /// <doc:Settings>; with `reader.scoped(to: "tern")` they are below `tern`. Missing settings keep their defaults.
    /// Needs the package trait `Configuration`.
    ///
    /// A reader cannot list its keys, so the node warns only about the most common misspellings.
    ///
    /// - Throws: ``TernError/Code/configuration`` for a value that is not valid.
    public init(reader: ConfigReader) throws(TernError) {
      self.init()
      try take(ReaderSettings(reader: reader))
    }
  #endif

  private mutating func take(_ source: any SettingsSource) throws(TernError) {
    var values: SettingValues = SettingValues(source)
    port = try values.port(.port)
    addresses = values.list(.addresses)
    unixSocket = try values.path(.unixSocket)
    try takeStorage(&values)
    replicaOf = try values.parsed(.replicaOf, as: "host:port") { ServerAddress(splitting: $0) }.map {
      Endpoint(host: $0.host, port: $0.port)
    }
    password = values.secret(.password)
    if password == "" { values.warn(.password, "is empty, so it does not protect the node") }
    secondPassword = values.secret(.secondPassword)
    file = values.text(.file)
    tls = try TLS(&values)
    leaderTimeout = try values.duration(.leaderTimeout) ?? leaderTimeout
    metricsLabel = values.text(.metricsLabel)
    text = values.text(.text) ?? text
    cluster = try Cluster(&values)
    if cluster != nil, replicaOf != nil {
      throw values.error(.replicaOf, "cannot be set in a cluster, which elects its leader")
    }
    slips = values.slips
  }

  private mutating func takeStorage(_ values: inout SettingValues) throws(TernError) {
    directory = try values.path(.directory)
    if let directory { directorySource = (name: values.source.name(of: .directory), path: directory) }
    if directory == "" {
      throw values.error(.directory, "is empty. Name a folder for the data")
    }
    let choices: KeyValuePairs<String, Persistence> = [
      "none": .none, "snapshots": .snapshots, "always": .appendOnly(.always), "everysec": .appendOnly(.everySecond),
      "no": .appendOnly(.never),
    ]
    let fileName: String = "the configuration file (\(values.source.name(of: .file)))"
    if let chosen: Persistence = try values.choice(.persistence, choices) {
      persistence = chosen
      let finding: String =
        """
        \(values.source.name(of: .persistence)) contradicts \(fileName): remove 'appendonly', 'appendfsync' and \
        'save' there
        """
      values.slips.append(SettingSlip(.refuse, finding, unless: .fileAgrees(chosen)))
    } else if directory == nil {
      let finding: String =
        """
        \(values.source.name(of: .directory)) is not set, so the data would be lost when the program ends. Name a \
        folder there, or set \(values.source.name(of: .persistence)) to 'none' to keep the data in memory only
        """
      values.slips.append(SettingSlip(.refuse, finding, unless: .storageIsChosen))
    }
    backup = try values.path(.backup).map { Backup(to: .folder($0)) }
    if backup?.location.path == "" { values.warn(.backup, "is empty, so there is no backup") }
    restore = try values.path(.restore).map { Restore(from: .folder($0)) }
    restoreTime = values.text(.restoreTo)
  }
}

extension Node.Configuration.TLS {
  fileprivate init?(_ values: inout SettingValues) throws(TernError) {
    guard let certificate: String = values.text(.certificate) else {
      values.noteDependents(of: .certificate)
      return nil
    }
    guard let key: String = values.text(.key) else {
      throw values.error(.key, "is missing: the file of the certificate's key")
    }
    if certificate.isEmpty, !key.isEmpty { throw values.error(.certificate, "is empty, although there is a key") }
    if certificate.isEmpty { values.warn(.certificate, "is empty, so the node's port is not encrypted") }
    let clients: ClientCertificates? = try values.choice(
      .clientCertificates, ["required": .required, "optional": .optional, "ignored": .ignored])
    self.init(certificate: certificate, key: key, authority: values.text(.authority), clientCertificates: clients)
    keyPassword = values.secret(.keyPassword)
  }
}

extension Node.Configuration.Cluster {
  fileprivate init?(_ values: inout SettingValues) throws(TernError) {
    try Self.refuseFixedList(in: &values)
    guard let names: [String] = values.list(.join) else {
      values.noteDependents(of: .join)
      return nil
    }
    if names.isEmpty { throw values.error(.join, "is empty. Name the instances, or remove it to run alone") }
    self = .discovering(by: .names(names), name: values.text(.name) ?? "mymaster")
    quorum = try values.number(.quorum)
    own = values.text(.own)
    sentinelPort = try values.port(.sentinelPort)
    zone = values.text(.zone)
    givenSize = try values.number(.size)
    replaceAfter = try values.duration(.replaceAfter) ?? replaceAfter
    let answers: KeyValuePairs<String, Bool> = ["yes": true, "no": false, "true": true, "false": false]
    votes = try values.choice(.votes, answers) ?? votes
    forwardsWrites = try values.choice(.forward, answers) ?? forwardsWrites
    downAfter = try values.duration(.downAfter) ?? downAfter
    givenElectionTimeout = try values.duration(.electionTimeout) ?? givenElectionTimeout
    failoverTimeout = try values.duration(.failoverTimeout) ?? failoverTimeout
  }

  private static func refuseFixedList(in values: inout SettingValues) throws(TernError) {
    guard let members: [String] = values.list(.members) else {
      guard values.text(.durability) != nil else { return }
      throw values.error(.durability, "was removed: a cluster always has a quorum. Delete it")
    }
    guard !members.isEmpty else { throw values.error(.members, "was removed. Delete it") }
    let advice: String =
      """
      was removed. On every member, keep the directory, and set these instead:

          \(values.source.name(of: .join))=\(members.joined(separator: ","))
          \(values.source.name(of: .size))=\(RemovedDirectives.size(forListOf: members.count))

      \(RemovedDirectives.migrationHint)
      """
    throw values.error(.members, advice)
  }
}
