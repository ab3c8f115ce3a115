import TernEngine

/// The list of commands in the documentation: every command of Redis 7.2, supported or not, and newer ones that are
/// supported. `CommandDocumentTests` checks that the command table has all commands of a real server.
enum CommandDocument {
  static let heading: String = "## Commands\n"

  /// Why a command is not supported, by its name or its container's.
  static let reasons: [String: String] = [
    "module|load": noModules, "module|loadex": noModules, "module|unload": noModules, "cluster": noSlots,
    "asking": noSlots,
    "restore-asking": noSlots,
  ]
  private static let noModules: String = "Tern cannot load Redis's binary modules"
  private static let noSlots = "Tern is not a Redis Cluster"

  private static let groups: [(group: String, title: String)] = [
    ("generic", "Keys"), ("string", "Strings"), ("bitmap", "Bitmaps"), ("list", "Lists"), ("hash", "Hashes"),
    ("set", "Sets"),
    ("sorted-set", "Sorted sets"), ("geo", "Geo"), ("stream", "Streams"), ("hyperloglog", "HyperLogLog"),
    ("bf", "Bloom filters, as in Redis 8"), ("ReJSON", "JSON, as in Redis 8"), ("search", "Search, as in Redis 8"),
    ("pubsub", "Pub/sub"),
    ("transactions", "Transactions"), ("scripting", "Scripts and functions"), ("connection", "Connections"),
    ("server", "Server"),
    ("cluster", "Reads on a replica after `CLIENT CAPA redirect`, as in Valkey 8"),
  ]

  private struct Row {
    var name: String
    var group: String
    var since: String
    /// Why it is missing; nil if it is supported.
    var reason: String?

    var title: String { "`\(name.uppercased().replacing("|", with: " "))`" }

    /// With the server that introduced it, if Redis 7.2 does not have it.
    var entry: String {
      let version = since.split(separator: ".").compactMap { Int($0) }
      guard version.count > 1, (version[0], version[1]) > (7, 2) else { return title }
      // Redis has no release 8.1.
      let isValkey: Bool = version[0] >= 9 || version.starts(with: [8, 1])
      return "\(title) (\(isValkey ? "Valkey" : "Redis") \(version[0]).\(version[1]))"
    }
  }

  /// Some commands are in the table only to be refused in Redis's way.
  private static let rows: [Row] = (Inputs.commands + Inputs.json + Inputs.search).flatMap { spec in
    let name: String = spec.name.lowercased
    return ([(name, spec)] + spec.subcommands.map { ("\(name)|\($0.name.lowercased)", $0) }).map {
      Row(
        name: $0, group: spec.group.moduleName ?? spec.group.name, since: "\($1.since)",
        reason: reasons[$0] ?? reasons[name])
    }
  }

  static var problems: [String] {
    Set(rows.map(\.group)).subtracting(groups.map(\.group)).sorted().map {
      "CommandDocument has no title for the group \($0)"
    }
  }

  static var text: String {
    var out = """
      \(heading)
      Tern supports the following commands. For a command newer than Redis 7.2, parentheses give its first release.
      `COMMAND DOCS` describes the arguments and the cost of each command.

      | for | commands |
      |---|---|

      """
    for (group, title) in Self.groups {
      let members = rows.filter { $0.group == group && $0.reason == nil && !$0.name.contains("|") }
      guard !members.isEmpty else { continue }
      out += "| \(title) | \(members.sorted { $0.name < $1.name }.map(\.entry).joined(separator: ", ")) |\n"
    }
    out += "\nThese commands are not supported:\n\n| commands | reason |\n|---|---|\n"
    let missing = rows.filter { $0.reason != nil }.sorted { $0.name < $1.name }
    for reason in Set(missing.compactMap(\.reason)).sorted() {
      // A container stands for its subcommands.
      let names = missing.filter { row in
        row.reason == reason && !missing.contains { row.name.hasPrefix($0.name + "|") }
      }
      out += "| \(names.map(\.title).joined(separator: ", ")) | \(reason) |\n"
    }
    return out
  }
}
