package import TernEngine

/// Rewrites a configuration file so that the next start has the present settings and users, even if it includes other
/// files. Those are never changed: they usually belong to somebody else.
package struct ConfigurationFile {
  package static let missingText: String = "ERR The server is running without a config file"

  private let environment: ConfigurationEnvironment
  private let commands: [CommandSpec]
  private let isSentinel: Bool

  package init(environment: ConfigurationEnvironment, commands: [CommandSpec], isSentinel: Bool) {
    self.environment = environment
    self.commands = commands
    self.isSentinel = isSentinel
  }

  /// CONFIG REWRITE. Reads the included files.
  package func text(of configuration: Configuration, old: [UInt8]) throws(ConfigurationReason) -> [UInt8] {
    let plain: [UInt8] = ConfigurationRewrite.text(of: configuration, old: old)
    guard ConfigurationRewrite.includesFiles(plain) else { return plain }
    var text: [UInt8] = ConfigurationRewrite.text(plain, endingWith: [.init(name: "user", lines: [])])
    text = ConfigurationRewrite.text(
      text, endingWith: ConfigurationRewrite.differences(of: try parse(text), from: configuration))
    if configuration.aclfile.isEmpty { text = try self.text(text, users: access(of: configuration).allLines) }
    if let wrong = ConfigurationRewrite.differences(of: try parse(text), from: configuration).first {
      throw ConfigurationReason("an included file sets '\(wrong.name)' to another value, and cannot be overridden")
    }
    return text
  }

  /// Replaces the `user` lines. A user that the rest of the configuration describes correctly gets none, and one that
  /// only an included file still has is switched off.
  ///
  /// - Parameter users: the words after `user`, for all users
  package func text(_ old: [UInt8], users: [[[UInt8]]]) throws(ConfigurationReason) -> [UInt8] {
    let bare: [UInt8] = ConfigurationRewrite.text(old, endingWith: [.init(name: "user", lines: [])])
    let inherited: [[[UInt8]]] = access(of: try parse(bare)).allLines
    let (known, names): (Set<[[UInt8]]>, Set<[UInt8]>) = (Set(inherited), Set(users.compactMap(\.first)))
    let removed: [[[UInt8]]] = inherited.compactMap(\.first).filter { !names.contains($0) }.map {
      [$0, Array("off".utf8)]
    }
    let lines: [String] = (users.filter { !known.contains($0) } + removed).map(ConfigurationRewrite.line(ofUser:))
    return ConfigurationRewrite.text(bare, endingWith: [.init(name: "user", lines: lines)])
  }

  /// The users with which a server starts.
  package func access(of configuration: Configuration) -> AccessControl {
    let access: AccessControl = AccessControl(commands: commands, isOpen: configuration.isEmbedded)
    access.allowsNewUsersAllChannels = configuration.aclPubsubDefault == .allchannels
    access.setDefaultPassword(configuration.requirepass)
    _ = access.adopt(lines: configuration.users, ignoresUnknown: isSentinel)
    return access
  }

  private func parse(_ text: [UInt8]) throws(ConfigurationReason) -> Configuration {
    var parser: ConfigurationParser = ConfigurationParser(environment: environment, isSentinel: isSentinel)
    do throws(ConfigurationError) {
      try parser.parse(text)
    } catch {
      // The whole description quotes the line, which may hold a password.
      let reason: Substring = error.description.split(whereSeparator: \.isNewline).last ?? ""
      throw ConfigurationReason("the next start would refuse it: \(reason)")
    }
    return parser.configuration
  }
}
