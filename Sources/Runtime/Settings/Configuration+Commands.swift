import TernWire

/// CONFIG GET, SET and HELP.
extension Configuration {
  package typealias Parameter = (name: [UInt8], value: [UInt8])

  /// The parameters that match any of the patterns, each once. A pattern without `*`, `?` and `[` is a name, and the
  /// result keeps its spelling. Hidden directives are found only by name. Names that Redis 7.2 lacks appear only if all
  /// patterns ask for them, as `primary*` does.
  package func parameters(matching patterns: [[UInt8]]) -> [Parameter] {
    var parameters: [Parameter] = []
    // A single pattern finds no name twice.
    var found: Set<[UInt8]>? = patterns.count > 1 ? [] : nil
    func add(_ name: [UInt8], _ index: Int) {
      guard found?.insert(Directive.lowercasedBytes(name)).inserted ?? true else { return }
      parameters.append((name, Directive.table[index].value(self)))
    }
    for pattern in patterns {
      guard pattern.contains(where: { $0 == UInt8(ascii: "*") || $0 == UInt8(ascii: "?") || $0 == UInt8(ascii: "[") })
      else {
        if let index: Int = Directive.index(named: pattern) { add(pattern, index) }
        continue
      }
      func matches(_ listed: Directive.ListedName) -> Bool { Glob.matches(pattern, listed.name, ignoringCase: true) }
      var names: [Directive.ListedName] = Directive.listedNames.filter(matches)
      if names.isEmpty { names = Directive.newerListedNames.filter(matches) }
      for (name, index) in names { add(name, index) }
    }
    return parameters
  }

  /// The value of a directive as CONFIG GET shows it; nil for an unknown name.
  package func value(of name: String) -> [UInt8]? { Directive.named(name.utf8)?.value(self) }

  package static let help = [
    "GET <pattern>", "    Return parameters matching the glob-like <pattern> and their values.",
    "SET <directive> <value>",
    "    Set the configuration <directive> to <value>.", "RESETSTAT",
    "    Reset statistics reported by the INFO command.", "REWRITE",
    "    Rewrite the configuration file.",
  ]
}

/// The result of a valid CONFIG SET. It takes effect when the caller has adopted the new configuration.
package struct ConfigurationChange: Sendable {
  package let configuration: Configuration
  /// The directives whose values differ, in the order of the table.
  package let changed: [Directive]

  package func changes(_ name: String) -> Bool { changed.contains { $0.name == name } }
}

/// The error reply of CONFIG SET.
package struct ConfigurationSetError: Error, Equatable, Sendable, CustomStringConvertible {
  /// The complete error, without `-` and the line end.
  package let description: String

  private init(_ text: String) {
    // The reply contains names that the client sent. A line end in one would start another reply.
    description = String(text.map { $0 == "\r" || $0 == "\n" || $0 == "\r\n" ? " " : $0 })
  }

  static let syntax = ConfigurationSetError("ERR syntax error")
  static let loading = ConfigurationSetError("LOADING Redis is loading the dataset in memory")

  static func unknown(_ name: [UInt8]) -> Self {
    Self("ERR Unknown option or number of arguments for CONFIG SET - '\(String(decoding: name, as: UTF8.self))'")
  }

  /// Callers use it, too, when a change cannot be applied: `.failed("port", "Unable to listen on this port. Check
  /// server logs.")`.
  package static func failed(_ name: String, _ reason: String) -> Self {
    Self("ERR CONFIG SET failed (possibly related to argument '\(name)') - \(reason)")
  }
}

extension Configuration {
  /// CONFIG SET: all the values are validated, then all are in the result, or none.
  /// - Parameters:
  ///   - arguments: names and values in turn
  ///   - isLocalClient: the client came over loopback or a Unix socket; see `enable-protected-configs`
  package func applying(
    _ arguments: [[UInt8]], isLocalClient: Bool, isLoading: Bool, environment: ConfigurationEnvironment
  ) throws(ConfigurationSetError) -> ConfigurationChange {
    guard !arguments.isEmpty, arguments.count.isMultiple(of: 2) else { throw .syntax }
    let pairs = stride(from: 0, to: arguments.count, by: 2).map { (name: arguments[$0], value: arguments[$0 + 1]) }
    let indexes = try admitted(pairs, isLocalClient: isLocalClient, isLoading: isLoading)
    var candidate = self
    let context = AssignmentContext(enterDirectory: environment.enterDirectory)
    for (index, pair) in zip(indexes, pairs) {
      let directive = Directive.table[index]
      var words = [pair.value]
      if directive.traits.contains(.multipleArguments) {
        words =
          pair.value.isEmpty
          ? [] : pair.value.split(separator: UInt8(ascii: " "), omittingEmptySubsequences: false).map(Array.init)
      }
      do throws(ConfigurationReason) {
        try directive.assign(&candidate, words, context)
      } catch {
        throw .failed(Directive.lowercased(pair.name), error.description)
      }
    }
    candidate.clampFrequency()
    if candidate.replBacklogSize != replBacklogSize {
      candidate.replBacklogSize = max(candidate.replBacklogSize, Self.replBacklogSizeMin)
    }
    let changed = (indexes.count > 1 ? Set(indexes).sorted() : indexes).map { Directive.table[$0] }.filter {
      $0.traits.contains(.namesFile) || $0.value(self) != $0.value(candidate)
    }
    return ConfigurationChange(configuration: candidate, changed: changed)
  }

  /// The least size for a running backlog. A file may set less, as with redis-server.
  package static let replBacklogSizeMin = 16 << 10

  /// Why a running node cannot change its directory: the next start would find only some of its files in each.
  private var staysInDirectory: String? {
    if ternDurability == .quorum { return "a member's promises are in the directory that it was started in" }
    return appendonly ? "the append only file is open in the present one: set 'appendonly no' first" : nil
  }

  private func admitted(_ pairs: [Parameter], isLocalClient: Bool, isLoading: Bool) throws(ConfigurationSetError)
    -> [Int]
  {
    var indexes: [Int] = []
    var seen: Set<String> = []
    for (name, value) in pairs {
      guard let index = Directive.index(named: name) else { throw .unknown(name) }
      let traits = Directive.table[index].traits
      let spelled = String(decoding: name, as: UTF8.self)
      if traits.contains(.immutable), !isUnchanged(index, value) {
        throw .failed(spelled, "can't set immutable config")
      }
      if traits.contains(.protected), !enableProtectedConfigs.permits(isLocalClient: isLocalClient) {
        throw .failed(spelled, "can't set protected config")
      }
      if traits.contains(.deniedWhileLoading), isLoading { throw .loading }
      if Directive.table[index].name == "dir", let reason = staysInDirectory { throw .failed(spelled, reason) }
      // An alias counts as a separate name: `slave-priority 1 replica-priority 2` assigns twice, and the later value
      // wins.
      guard pairs.count == 1 || seen.insert(Directive.lowercased(name)).inserted else {
        throw .failed(spelled, "duplicate parameter")
      }
      indexes.append(index)
    }
    return indexes
  }

  /// Programs that set every parameter to its present value leave out the immutable ones of Redis, but do not know
  /// Tern's.
  private func isUnchanged(_ index: Int, _ value: [UInt8]) -> Bool {
    let directive = Directive.table[index]
    return directive.name.hasPrefix("tern-") && directive.value(self) == value
  }
}
