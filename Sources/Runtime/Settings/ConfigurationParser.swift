import TernWire

/// Parses a configuration as redis-server does: line by line, the last value wins, and an included file is parsed at
/// the position of its `include` line.
///
/// A line of redis.conf passes through five steps.
///
/// 1. The parser splits the file into lines, and each line into arguments (this file).
/// 2. The parser looks up the line's directive in the table of all directives (`DirectiveTable.swift`). The table's
///    entry checks the value and assigns it.
/// 3. The value is stored in a property of `Configuration` (`Configuration.swift`).
/// 4. The node applies the value when it starts, and again after `CONFIG SET` (`NodeCore+Settings.swift`).
/// 5. `CONFIG REWRITE` writes the current value back to the file (`ConfigurationRewrite.swift`).
package struct ConfigurationParser {
  /// A `sentinel …` line, which the Sentinel module interprets.
  package struct SentinelLine: Equatable, Sendable {
    package let number: Int
    /// As in the file, without surrounding white space.
    package let text: [UInt8]
    /// After the word `sentinel`.
    package let arguments: [[UInt8]]
    package let includedFrom: String?
  }

  /// Limits files that include each other. There redis-server crashes with a stack overflow.
  package static let includeDepthMax = 16
  /// Limits the total size, which a short chain of files can multiply.
  package static let includedBytesMax = 16 << 20

  package private(set) var configuration: Configuration
  package private(set) var sentinelLines: [SentinelLine] = []
  /// The lines of the main text that have replaced another value of `requirepass` or `masterauth`.
  private(set) var replacedPasswords: [(line: Int, directive: String)] = []

  private let environment: ConfigurationEnvironment
  private let isSentinel: Bool
  private var includedBytes = 0
  /// The file that has declared each user; the empty name is the main file.
  private var userFiles: [[UInt8]: String] = [:]
  private var removedCommands: Set<String> = []
  private var addedCommands: Set<String> = []
  /// The first `save` replaces the default points, and later ones add to them.
  private var hasSavePoints = false
  /// After an include, redis-server forgets that it reads a file, and each `save` replaces the earlier ones. Files that
  /// rely on this must give the same points here.
  private var hasIncluded = false

  /// - Parameter configuration: the text changes this value. If it has no `dir`, the environment's is used.
  package init(
    _ configuration: Configuration = Configuration(), environment: ConfigurationEnvironment, isSentinel: Bool = false
  ) {
    self.configuration = configuration
    if configuration.dir.path.isEmpty { self.configuration.dir.path = environment.currentDirectory }
    self.environment = environment
    self.isSentinel = isSentinel
  }

  /// Parses the text, then checks the combination of all settings.
  package mutating func parse(_ text: some Collection<UInt8>) throws(ConfigurationError) {
    try read(text, from: nil, depth: 0)
    try finish()
  }

  private mutating func read(_ text: some Collection<UInt8>, from file: String?, depth: Int) throws(ConfigurationError)
  {
    var number = 0
    for rawLine in text.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false) {
      number += 1
      let line = ConfigurationText.trimmed(rawLine)
      guard let first = line.first, first != UInt8(ascii: "#") else { continue }
      do throws(LineError) {
        try readLine(line, number: number, from: file, depth: depth)
      } catch {
        switch error {
        case .nested(let error): throw error
        case .reason(let reason):
          let errorLine = ConfigurationError.Line(number: number, text: line, includedFrom: file)
          let explained: String = reason + Self.remarkOnComment(in: line)
          throw ConfigurationError(.fatal(line: errorLine, reason: explained), product: environment.product)
        }
      }
    }
  }

  /// As in Redis, a `#` after a directive is an argument. The error about that argument would not name the cause.
  private static func remarkOnComment(in line: [UInt8]) -> String {
    let words: [ArraySlice<UInt8>] = line.split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "\t") }
    // In a user's rules, `#` begins the hash of a password.
    let isUser: Bool = words.first.map(Directive.lowercased) == "user"
    let hasComment: Bool = words.contains { $0.first == UInt8(ascii: "#") && (!isUser || $0.count == 1) }
    return hasComment ? " (a comment must have a line of its own)" : ""
  }

  /// An error in this line, or in a file that it includes.
  private enum LineError: Error {
    case reason(String)
    case nested(ConfigurationError)
  }

  private mutating func readLine(_ line: [UInt8], number: Int, from file: String?, depth: Int) throws(LineError) {
    guard let words = QuotedArguments.split(line) else {
      throw .reason(ConfigurationReason.unbalancedQuotes.description)
    }
    guard let first = words.first else { return }
    let name = Directive.lowercased(first)
    let arguments = Array(words.dropFirst())
    if let index = Directive.index(named: first) {
      let before: (own: [UInt8]?, primary: [UInt8]?) = (configuration.requirepass, configuration.masterauth)
      let wasGiven: Bool = configuration.given.contains(index)
      do throws(ConfigurationReason) {
        try assign(index, arguments)
      } catch {
        throw .reason(error.description)
      }
      if depth == 0, wasGiven, before != (configuration.requirepass, configuration.masterauth) {
        replacedPasswords.append((number, name))
      }
      return
    }
    // Non-breaking spaces, as copied from a web page, look correct but are part of the word.
    guard !first.contains([0xC2, 0xA0]) else { throw .reason("Bad directive: the space in it is a no-break space") }
    if let reason: String = RemovedDirectives.reason(forRefusing: name, arguments: arguments) { throw .reason(reason) }
    switch (name, arguments.count) {
    case (_, 1) where Directive.retired.contains(name): break
    case ("include", 1): try include(arguments[0], depth: depth)
    case ("rename-command", 2): try rename(arguments[0], to: arguments[1])
    case ("user", 1...): try addUser(arguments, in: file ?? "")
    case ("loadmodule", 1...): configuration.modules.append(arguments)
    case (_, let count) where first.contains(UInt8(ascii: ".")) || name.hasPrefix("search-"):
      guard count > 0 else { throw .reason("Module config specified without value") }
      configuration.moduleSettings.append(words)
    case ("sentinel", 0): break
    case ("sentinel", _):
      guard isSentinel else { throw .reason("sentinel directive while not in sentinel mode") }
      sentinelLines.append(SentinelLine(number: number, text: line, arguments: arguments, includedFrom: file))
    default: throw .reason("Bad directive or wrong number of arguments")
    }
  }

  private mutating func assign(_ index: Int, _ arguments: [[UInt8]]) throws(ConfigurationReason) {
    let directive = Directive.table[index]
    var arguments = arguments
    if !directive.traits.contains(.multipleArguments) {
      guard arguments.count == 1 else { throw .wrongNumberOfArguments }
    } else if arguments.count == 1, !arguments[0].isEmpty {
      // `--replicaof "host port"`. redis-server ignores words that cannot be split, so that with `save "900 '1"` it
      // never saves.
      guard let words = QuotedArguments.split(arguments[0]) else { throw .unbalancedQuotes }
      arguments = words
    }
    var context = AssignmentContext(enterDirectory: environment.enterDirectory)
    if directive.name == "save" {
      context.appendsSavePoints = hasSavePoints && !hasIncluded
      hasSavePoints = true
    }
    try directive.assign(&configuration, arguments, context)
    configuration.given.insert(index)
  }

  private mutating func include(_ pattern: [UInt8], depth: Int) throws(LineError) {
    guard depth < Self.includeDepthMax else {
      throw .reason("include: more than \(Self.includeDepthMax) files deep; do they include each other?")
    }
    guard let pattern = String(validating: Directive.cString(pattern), as: UTF8.self) else {
      throw .reason("argument must be valid UTF-8")
    }
    let sources: [ConfigurationEnvironment.Source]
    do throws(ConfigurationReason) {
      sources = try environment.load(pattern, configuration.dir.path)
    } catch {
      throw .nested(ConfigurationError(.log(error.description), product: environment.product))
    }
    for (name, text) in sources {
      includedBytes += text.count
      guard includedBytes <= Self.includedBytesMax else {
        throw .reason("include: more than \(Self.includedBytesMax) bytes in included files")
      }
      do throws(ConfigurationError) {
        try read(text, from: name, depth: depth + 1)
      } catch {
        throw .nested(error)
      }
    }
    hasIncluded = true
    do throws(ConfigurationError) {
      try finish()
    } catch {
      throw .nested(error)
    }
  }

  private mutating func rename(_ old: [UInt8], to new: [UInt8]) throws(LineError) {
    let (from, to) = (Directive.lowercased(old), Directive.lowercased(new))
    guard exists(from, old) else { throw .reason("No such command in rename-command") }
    guard !PasswordMistake.isInTypographicQuotes(String(decoding: new, as: UTF8.self)) else {
      throw .reason("the new name is enclosed in typographic quotes (“ ”). Use straight quotes")
    }
    removedCommands.insert(from)
    addedCommands.remove(from)
    if !new.isEmpty {
      guard !exists(to, new) else { throw .reason("Target command name already exists") }
      addedCommands.insert(to)
    }
    configuration.renamedCommands.append((old, new))
  }

  private func exists(_ name: String, _ bytes: [UInt8]) -> Bool {
    addedCommands.contains(name) || (!removedCommands.contains(name) && environment.hasCommand(bytes))
  }

  /// A line of the main file replaces a user of a file that it has included before: that is how CONFIG REWRITE saves a
  /// change.
  private mutating func addUser(_ arguments: [[UInt8]], in file: String) throws(LineError) {
    let earlier: String? = userFiles.updateValue(file, forKey: arguments.first ?? [])
    guard earlier == nil || file.isEmpty && earlier != file else {
      let shown = String(decoding: arguments.first ?? [], as: UTF8.self)
      throw .reason(
        "Error in user declaration '\(shown)': Duplicate user found. A user can only be defined once in config files")
    }
    if earlier != nil { configuration.users.removeAll { $0.first == arguments.first } }
    configuration.users.append(arguments)
  }

  private mutating func finish() throws(ConfigurationError) {
    if !configuration.logfile.isEmpty {
      do throws(ConfigurationReason) {
        try environment.checkLogFile(configuration)
      } catch {
        throw ConfigurationError(
          .fatal(line: nil, reason: "Can't open the log file: \(error)"), product: environment.product)
      }
    }
    if configuration.isClusterEnabled, configuration.replicaof.address != nil {
      throw ConfigurationError(
        .fatal(line: nil, reason: "replicaof directive not allowed in cluster mode"), product: environment.product)
    }
    configuration.clampFrequency()
    configuration.disarmIfReadOnly()
  }
}

extension Configuration {
  /// Parses a text alone. `LaunchArguments` handles the command line.
  package static func parse(_ text: some Collection<UInt8>, environment: ConfigurationEnvironment)
    throws(ConfigurationError) -> Self
  {
    var parser = ConfigurationParser(environment: environment)
    try parser.parse(text)
    return parser.configuration
  }

  /// Values out of range are clamped, not refused.
  mutating func clampFrequency() { hz = min(max(hz, 1), 500) }

  package var isClusterEnabled: Bool { if case .bool(true)? = passive["cluster-enabled"] { true } else { false } }
}

enum ConfigurationText {
  /// Removes spaces, tabs and carriage returns at both ends.
  static func trimmed(_ line: some Collection<UInt8>) -> [UInt8] {
    var line = Array(line)[...]
    while let byte = line.first, isBlank(byte) { line.removeFirst() }
    while let byte = line.last, isBlank(byte) { line.removeLast() }
    return Array(line)
  }

  private static func isBlank(_ byte: UInt8) -> Bool { byte == 0x20 || byte == 9 || byte == 13 || byte == 10 }
}
