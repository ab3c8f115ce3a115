import TernWire

/// The meaning of the program's arguments.
package struct LaunchArguments: Sendable {
  package enum Mode: Equatable, Sendable {
    case server
    case sentinel
    /// Followed by the arguments after the program's name.
    case checkRDB([String])
    case checkAOF([String])
    /// The option that lists the moments that a backup can restore. It is followed by the location of the backup.
    case listRestorable([String])
    /// The configuration says what to restore.
    case checkRestore
    /// `--doctor`, `--ready`, `--ready-strict` and `--alive`: the option, and the arguments.
    case examine(String, [String])
    case version
    case help
    case checkSystem
    case testMemory(megabytes: Int)
  }

  package let mode: Mode
  /// For `server`, `sentinel` and `checkRestore`. The others have the defaults.
  package let configuration: Configuration
  /// As on the command line; nil without a file, and if the configuration came from standard input.
  package let configurationFile: String?
  /// The text from standard input, since a process that replaces this one cannot read it again.
  package let standardInput: [UInt8]?
  /// Only in sentinel mode.
  package let sentinelLines: [ConfigurationParser.SentinelLine]
  /// If there are none, redis-server warns that it uses the defaults.
  package let hasArguments: Bool
  /// The options that replace another password of the file, which CONFIG REWRITE may have saved there.
  package private(set) var replacedPasswords: [String] = []

  /// - Parameter arguments: the program's name first
  package init(_ arguments: [String], environment: ConfigurationEnvironment) throws(ConfigurationError) {
    let program =
      arguments.first.map { String($0[($0.lastIndex(of: "/").map($0.index(after:)) ?? $0.startIndex)...]) } ?? ""
    let options: [String] = arguments.dropFirst().flatMap(Self.splitAtEqualsSign)
    if program.contains("redis-check-rdb") || program.contains("tern-check-rdb") {
      self.init(mode: .checkRDB(options), environment)
      return
    }
    if program.contains("redis-check-aof") || program.contains("tern-check-aof") {
      self.init(mode: .checkAOF(options), environment)
      return
    }
    switch options.first {
    case "-v", "--version":
      self.init(mode: .version, environment)
      return
    case "-h", "--help":
      self.init(mode: .help, environment)
      return
    case "--check-rdb":
      self.init(mode: .checkRDB(Array(options.dropFirst())), environment)
      return
    case "--check-aof":
      self.init(mode: .checkAOF(Array(options.dropFirst())), environment)
      return
    case "--restore-list":
      self.init(mode: .listRestorable(Array(options.dropFirst())), environment)
      return
    case "--restore-check":
      try self.init(["--restore"] + options.dropFirst(), mode: .checkRestore, environment)
      return
    case "--doctor", "--ready", "--ready-strict", "--alive":
      self.init(mode: .examine(options[0], Array(options.dropFirst())), environment)
      return
    case "--check-system":
      self.init(mode: .checkSystem, environment)
      return
    case "--test-memory":
      guard options.count == 2, let megabytes = Int(options[1]), megabytes > 0 else {
        let usage = """
          Please specify the amount of memory to test in megabytes.
          Example: ./\(program) --test-memory 4096


          """
        throw ConfigurationError(.usage(usage), product: environment.product)
      }
      self.init(mode: .testMemory(megabytes: megabytes), environment)
      return
    default: break
    }
    let isSentinel =
      program.contains("redis-sentinel") || program.contains("tern-sentinel") || options.contains("--sentinel")
    try self.init(options, mode: isSentinel ? .sentinel : .server, environment)
  }

  /// `--restore=/mnt/backup`. Redis's own options do not have that form.
  private static func splitAtEqualsSign(_ option: String) -> [String] {
    guard ["--restore", "--console", "--tern-"].contains(where: option.hasPrefix),
      let sign = option.firstIndex(where: { !$0.isLetter && $0 != "-" }), option[sign] == "="
    else { return [option] }
    return [String(option[..<sign]), String(option[sign...].dropFirst())]
  }

  private init(mode: Mode, _ environment: ConfigurationEnvironment) {
    self.mode = mode
    var configuration = Configuration()
    configuration.dir.path = environment.currentDirectory
    self.configuration = configuration
    configurationFile = nil
    standardInput = nil
    sentinelLines = []
    hasArguments = true
  }

  /// The configuration is one text: the file, then standard input, then a line for each option. Errors refer to its
  /// line numbers.
  private init(_ options: [String], mode: Mode, _ environment: ConfigurationEnvironment) throws(ConfigurationError) {
    let isSentinel: Bool = mode == .sentinel
    let defaults: Configuration = isSentinel ? .sentinelDefaults : Configuration()
    var parser = ConfigurationParser(defaults, environment: environment, isSentinel: isSentinel)
    var input: [UInt8]?
    let file = options.first.flatMap { $0.hasPrefix("-") ? nil : $0 }
    if !options.isEmpty {
      let lines = OptionLines(options, hasFile: file != nil)
      var text: [UInt8] = []
      do throws(ConfigurationReason) {
        if let file {
          for source in try environment.load(file, environment.currentDirectory) { text += source.text }
        }
        if lines.readsStandardInput {
          let read = try environment.readStandardInput(isSentinel)
          input = read
          text += read
        }
      } catch {
        throw ConfigurationError(.log(error.description), product: environment.product)
      }
      let fileLines: Int = text.count { $0 == UInt8(ascii: "\n") } + 1
      do throws(ConfigurationError) {
        try parser.parse(text + [UInt8(ascii: "\n")] + lines.text)
      } catch {
        throw error.explainingOptions(after: fileLines)
      }
      replacedPasswords = parser.replacedPasswords.filter { file != nil && $0.line > fileLines }.map(\.directive)
    }
    self.mode = mode
    var parsed: Configuration = parser.configuration
    if mode == .server { parsed.logUnlessPersistenceIsStated() }
    configuration = parsed
    configurationFile = file
    standardInput = input
    sentinelLines = parser.sentinelLines
    hasArguments = !options.isEmpty
  }
}

/// Options of the command line as lines of a configuration file.
private struct OptionLines {
  private(set) var text: [UInt8] = []
  private(set) var readsStandardInput = false

  init(_ options: [String], hasFile: Bool) {
    // A word with `--` begins a new option only if the one before it has a value, so that `--requirepass --secret` sets
    // a password.
    var mayBeginOption = true
    for (i, option) in options.enumerated().dropFirst(hasFile ? 1 : 0) {
      let isLast = i == options.count - 1
      if option == "-", i == 0 || isLast {
        readsStandardInput = true
      } else if mayBeginOption, option.hasPrefix("--") {
        if !text.isEmpty { text.append(UInt8(ascii: "\n")) }
        // `--console 8080` is short for `--tern-console 8080`, and so is `--restore`.
        if option.hasPrefix("--console") || option.hasPrefix("--restore") { text += Array("tern-".utf8) }
        text += Array(option.utf8.dropFirst(2)) + [UInt8(ascii: " ")]
        let hasValue = QuotedArguments.split(option.utf8)?.count != 1
        mayBeginOption = hasValue
        if !hasValue, isLast || options[i + 1].hasPrefix("--") {
          // `--save` may have no value, which disables saving, and `--sentinel` never has one.
          switch Directive.lowercased(option.utf8) {
          case "--save":
            text += Array("\"\"".utf8)
            mayBeginOption = true
          case "--restore-read-only":
            text += Array("yes".utf8)
            mayBeginOption = true
          case "--sentinel": mayBeginOption = true
          default: break
          }
        }
      } else {
        text += Array(QuotedArguments.quote(option.utf8).utf8) + [UInt8(ascii: " ")]
        mayBeginOption = true
      }
    }
  }
}
