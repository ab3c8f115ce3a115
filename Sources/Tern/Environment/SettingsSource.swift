internal import TernNode

#if Configuration
  internal import Configuration
#endif

/// Looks up the settings of a node.
protocol SettingsSource {
  /// The value as it was typed. The items of a list are separated by commas or spaces.
  func value(of key: SettingKey) -> String?
  /// The key as users of this source write it.
  func name(of key: SettingKey) -> String
  /// Entries that look like settings, but are not.
  var strays: [SettingSlip] { get }
}

struct EnvironmentSettings: SettingsSource {
  let variables: [String: String]

  /// Other parts of Tern read these.
  private static let others: [String] = [
    "TERN_OPENSSL_LIBRARY", "TERN_STEMMER_LIBRARY", "TERN_POLLER", "TERN_CONSOLE_PAGE", "TERN_INVARIANT_LOG",
    "TERN_RCLONE_VARIABLES",
  ]

  func value(of key: SettingKey) -> String? { variables[key.variable] }
  func name(of key: SettingKey) -> String { key.variable }

  var strays: [SettingSlip] {
    let known: Set<String> = Set(SettingKey.allCases.map(\.variable) + Self.others)
    var slips: [SettingSlip] = []
    var unrelated: [String] = []
    for (name, value) in variables.sorted(by: { $0.key < $1.key })
    where !known.contains(name) && !ServiceLink.includes(name, value) {
      if let slip = slip(name, value) { slips.append(slip) } else if name.hasPrefix("TERN_") { unrelated.append(name) }
    }
    guard !unrelated.isEmpty else { return slips }
    return slips + [
      SettingSlip(.mention, "These variables are not settings of the node: \(unrelated.joined(separator: ", "))")
    ]
  }

  private func slip(_ name: String, _ value: String) -> SettingSlip? {
    let parsed: VariableName = VariableName(name)
    let finding: String = "\(name.debugDescription) is not a setting of Tern"
    let misspelled: SettingKey? = parsed.misspelledKey
    if let key = misspelled ?? parsed.similarKey, variables[key.variable] == nil {
      let text: String = "\(finding): use \(key.variable)" + (key.isSecret ? ", with the password itself" : "")
      guard misspelled != nil else {
        return SettingSlip(.warn, "\(finding), but \(key.variable) is", unless: .isSet(key))
      }
      let isOff: Bool = ["", "no", "false", "0"].contains(value.lowercased())
      return SettingSlip(key.isEssential && !isOff ? .refuse : .warn, text, unless: .isSet(key), then: .warn)
    }
    guard parsed.prefix == "TERN", misspelled == nil else { return nil }
    let words: [Substring] = name.lowercased().split(separator: "_")
    let spellings: [String] = [words.joined(separator: "-"), words.dropFirst().joined(separator: "-")]
    guard let directive: String = spellings.compactMap({ Directive.named($0.utf8)?.name }).first else { return nil }
    return SettingSlip(
      .warn, "\(finding): put the directive '\(directive)' into TERN_TEXT", unless: .hasDirective(directive))
  }
}

/// The variables that Kubernetes adds for each service, such as `TERN_PORT=tcp://10.0.0.1:6379` for one that is called
/// `tern`.
enum ServiceLink {
  private static let protocols: [String] = ["tcp", "udp", "sctp"]

  static func isAddress(_ value: String) -> Bool { protocols.contains { value.hasPrefix($0 + "://") } }

  static func includes(_ name: String, _ value: String) -> Bool {
    name.hasSuffix("_SERVICE_HOST") || name.contains("_SERVICE_PORT") || name.hasSuffix("_PORT") && isAddress(value)
      || name.contains("_PORT_") && protocols.contains { name.contains("_" + $0.uppercased()) }
  }
}

#if Configuration
  struct ReaderSettings: SettingsSource {
    let reader: ConfigReader

    func value(of key: SettingKey) -> String? { value(at: key.path, isSecret: key.isSecret) }
    func name(of key: SettingKey) -> String { key.rawValue }

    /// A reader cannot list its keys, and its scope may include those of the program. So only common mistakes are
    /// found, and none is fatal.
    var strays: [SettingSlip] {
      SettingKey.allCases.filter { $0.isEssential && value(of: $0) == nil }.compactMap { key in
        let paths: [[String]] = key.mistakenNames.map { $0.lowercased().split(separator: "_").map(String.init) }
        guard let path: [String] = paths.first(where: { value(at: $0, isSecret: true) != nil }) else { return nil }
        return SettingSlip(
          .warn, "\(path.joined(separator: ".")) is not a setting of Tern, but \(key.rawValue) is", unless: .isSet(key))
      }
    }

    /// The values of a file have types.
    private func value(at path: [String], isSecret: Bool) -> String? {
      let key: ConfigKey = ConfigKey(path)
      if let text = reader.string(forKey: key, isSecret: isSecret) { return text }
      if let number = reader.int(forKey: key, isSecret: isSecret) { return "\(number)" }
      if let flag = reader.bool(forKey: key, isSecret: isSecret) { return flag ? "yes" : "no" }
      return reader.stringArray(forKey: key, isSecret: isSecret)?.joined(
        separator: path == SettingKey.text.path ? "\n" : ",")
    }
  }
#endif
