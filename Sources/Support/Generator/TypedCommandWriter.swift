import TernEngine

/// Chooses and names the commands in Sources/Tern/Commands/Typed. The names and labels are those of valkey-swift, so
/// that code can move between a client and an embedded node. `TypedCommandSource` writes the files.
enum TypedCommandWriter {
  /// Commands that always wait are `async` methods of `TernKeyspace`. Those that may wait are also synchronous
  /// methods, without the option to.
  static let waiting: Set<String> = [
    "blpop", "brpop", "blmove", "blmpop", "brpoplpush", "bzpopmin", "bzpopmax", "bzmpop",
  ]
  static let optionallyWaiting: Set<String> = ["xread", "xreadgroup"]
  /// Each subject has a file. A command belongs to the first subject of its group that has no words, or has one that is
  /// part of the command's name. The commands of other groups are about connections and Redis Cluster, or have
  /// hand-written methods.
  static let subjects: [(file: String, group: CommandGroup, words: [String])] = [
    ("KeyExpiry", .generic, ["expire", "persist", "ttl"]), ("Keys", .generic, []), ("StringSetters", .string, ["set"]),
    ("Strings", .string, []), ("Bitmaps", .bitmap, []), ("Lists", .list, []),
    ("HashExpiry", .hash, ["expire", "persist", "ttl"]),
    ("Hashes", .hash, []), ("Sets", .set, []), ("SortedSetRanges", .sortedSet, ["range"]),
    ("SortedSetAlgebra", .sortedSet, ["diff", "inter", "union"]), ("SortedSets", .sortedSet, []),
    ("GeoRadius", .geo, ["radius"]),
    ("Geo", .geo, []), ("StreamGroups", .stream, ["ack", "claim", "consumer", "group", "pending"]),
    ("Streams", .stream, []),
    ("HyperLogLogs", .hyperLogLog, []), ("BloomFilters", .module(Module("bf", version: 20_802)), []),
    ("PubSub", .pubsub, []),
    ("Scripts", .scripting, []), ("Server", .server, []),
  ]
  /// Commands of the server group that are about data. The others configure a server.
  static let ofServer: Set<String> = [
    "dbsize", "flushall", "flushdb", "swapdb", "time", "memory|usage", "lolwut", "info",
  ]

  /// Commands of the scripting group about the running script. Within a process, calls wait until it has ended.
  static let aboutRunningScripts: Set<String> = ["function|kill", "function|stats", "script|debug", "script|kill"]

  static func isExposed(_ spec: CommandSpec, fullName: String) -> Bool {
    let top = fullName.split(separator: "|").first.map(String.init) ?? fullName
    guard subjects.contains(where: { $0.group == spec.group }), !Engine.notForHosts.contains(top) else { return false }
    if !spec.flags.isDisjoint(with: [.admin, .protected, .systemCommand]) || !spec.subcommands.isEmpty
      || fullName.hasSuffix("|help")
    {
      return false
    }
    return (spec.group != .server || ofServer.contains(fullName)) && !aboutRunningScripts.contains(fullName)
  }

  /// All commands that have methods, with their full names, by file.
  static var commands: [(file: String, commands: [(fullName: String, spec: CommandSpec)])] {
    var found: [String: [(fullName: String, spec: CommandSpec)]] = [:]
    for parent in Inputs.commands {
      let name = parent.name.lowercased
      for (fullName, spec) in [(name, parent)] + parent.subcommands.map({ (name + "|" + $0.name.lowercased, $0) }) {
        let subject = subjects.first {
          $0.group == parent.group && ($0.words.isEmpty || $0.words.contains { fullName.contains($0) })
        }
        guard let subject, isExposed(spec, fullName: fullName) else { continue }
        found[subject.file, default: []].append((fullName, spec))
      }
    }
    return subjects.map { subject in (subject.file, (found[subject.file] ?? []).sorted { $0.fullName < $1.fullName }) }
  }

  static var files: [(name: String, text: String)] {
    let sources: [(file: String, source: TypedCommandSource)] = commands.map {
      ($0.file, TypedCommandSource($0.commands))
    }
    return sources.map { ("Typed+\($0.file).swift", $0.source.text) }
      + sources.map { ("TernKeyspace+\($0.file).swift", $0.source.keyspace.text) }
  }

  /// All methods with their labels, `zcount(_:min:max:)`.
  static var signatures: [String] { commands.flatMap { TypedCommandSource($0.commands).signatures } }

  /// Where the methods and their article disagree.
  static func problems(article: String) -> [String] {
    func name(_ signature: String) -> Substring { signature.prefix { $0 != "(" } }
    func problem(_ what: String, _ names: some Collection<some StringProtocol>) -> [String] {
      names.isEmpty ? [] : ["\(what): \(names.map { String($0) }.sorted().joined(separator: ", "))"]
    }
    let section = article.split(separator: "\n").drop { $0 != "## Differences from valkey-swift" }.dropFirst().prefix {
      !$0.hasPrefix("## ")
    }
    let documented: [String] = section.filter { $0.hasPrefix("| `") }.compactMap {
      $0.split(separator: "`").dropFirst().first.map(String.init)
    }
    let (ours, theirs): (Set<String>, [String]) = (Set(signatures), TypedCommandSignatures.all)
    // valkey-swift has these in other modules.
    let ofModules: [String] = TypedCommandSource(
      commands.flatMap(\.commands).filter { $0.spec.group.moduleName != nil }
    ).signatures
    let exposed: Set<String> = Set((commands.flatMap(\.commands) + ModuleCommands.commands).map(\.fullName))
    let unexplained: [String] = (Inputs.commands + Inputs.json + Inputs.search).map(\.name.lowercased).filter { name in
      !exposed.contains { $0 == name || $0.hasPrefix(name + "|") } && !ModuleCommands.handWritten.contains(name)
        && !article.contains("`\(name.uppercased())`")
    }
    return problem(
      "the article's table of differences from valkey-swift is wrong about",
      ours.subtracting(theirs).subtracting(ofModules).symmetricDifference(documented))
      + problem("methods of valkey-swift are missing", Set(theirs.map(name)).subtracting(ours.map(name)))
      + problem("TypedCommandResult is wrong about", exposed.symmetricDifference(TypedCommandResult.names))
      + problem("commands without a method, which the article does not mention", unexplained)
  }

  // MARK: arguments

  /// The arguments that only state the length of the list that follows them.
  static let counts: Set<String> = ["numkeys", "numfields", "numids", "num-vertices"]

  /// The arguments as valkey-swift groups them. Our table follows Redis's, which groups some differently.
  static func shaped(_ arguments: [CommandArgument], _ fullName: String) -> [CommandArgument] {
    if let own: [CommandArgument] = ModuleCommands.shaped(arguments, fullName) { return own }
    var shaped: [CommandArgument] = []
    for var argument in arguments {
      // It would only select a part of the result.
      if fullName == "bf.info", "\(argument.name)" == "single_value" { continue }
      // A polygon has no centre.
      if fullName.hasPrefix("geosearch"), "\(argument.name)" == "from" { argument.isOptional = true }
      // Without arguments there is nothing to query.
      if ["geohash", "geopos", "pfmerge"].contains(fullName) { argument.isOptional = false }
      if case .block(let parts) = argument.type {
        if fullName == "bitcount" {
          argument.type = .block([parts[0], CommandArgument("end-unit-block", .block(Array(parts.dropFirst())))])
        } else if parts.count == 2, ["numfields", "numids"].contains("\(parts[0].name)"), !argument.isOptional {
          // An array instead of a structure that holds nothing else.
          var count = parts[0]
          count.token = argument.token
          shaped.append(count)
          argument = parts[1]
        }
      }
      shaped.append(argument)
    }
    return shaped
  }

  /// The syntax as in Redis's documentation: `EX seconds`, `[COUNT count [ANY]]`.
  static func syntax(_ argument: CommandArgument) -> String {
    var words: [String] = []
    if let token = argument.token.map({ "\($0)" }), !token.isEmpty { words.append(token) }
    switch argument.type {
    case .pureToken: break
    case .oneOf(let options):
      let one = options.map(syntax).joined(separator: " | ")
      words.append(argument.token == nil && argument.isOptional && !argument.isMultiple ? one : "<\(one)>")
    case .block(let parts): words.append(parts.map(syntax).joined(separator: " "))
    default: words.append("\(argument.name)")
    }
    let text = words.joined(separator: " ")
    return argument.isMultiple ? "\(text) …" : argument.isOptional ? "[\(text)]" : text
  }

  /// Whether a part of a block is a property. Fixed words and counts are not.
  static func isField(_ argument: CommandArgument) -> Bool {
    if case .pureToken = argument.type { return argument.isOptional }
    return !counts.contains("\(argument.name)")
  }

  // MARK: names

  static func capitalized(_ word: String) -> String { word.prefix(1).uppercased() + word.dropFirst() }

  private static func knownLabel(_ argument: CommandArgument, _ namespace: String) -> String? {
    if let token = argument.token, let known = TypedCommandSignatures.labels["\(argument.name) \(token)"] {
      return known
    }
    if let known = TypedCommandSignatures.labels["\(namespace) \(argument.name)"] { return known }
    if let known = ModuleCommands.labels["\(namespace) \(argument.name)"] { return known }
    switch argument.type {
    case .oneOf, .block:
      return TypedCommandSignatures.labels["\(argument.name)()"] ?? TypedCommandSignatures.labels["\(argument.name)"]
    default: return TypedCommandSignatures.labels["\(argument.name)"]
    }
  }

  static func label(_ argument: CommandArgument, _ namespace: String, plural: Bool = true) -> String {
    let name: String
    if let known = knownLabel(argument, namespace) {
      name = known
    } else {
      if case .block = argument.type, argument.isMultiple { return "data" }
      let words = "\(argument.name)".lowercased().split { !$0.isLetter && !$0.isNumber }.map(String.init)
      name = (words.first ?? "value") + words.dropFirst().map(capitalized).joined()
    }
    guard plural, argument.isMultiple, !name.hasSuffix("s"), !name.hasSuffix("Data") else { return name }
    return name + "s"
  }
}

extension StaticString {
  var lowercased: String { "\(self)".lowercased() }
}
