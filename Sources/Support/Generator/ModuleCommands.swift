import TernEngine

/// The typed commands of the products TernJSON and TernSearch, with the names of valkey-swift's modules ValkeyJSON and
/// ValkeySearch.
enum ModuleCommands {
  private typealias Command = (fullName: String, spec: CommandSpec)

  /// The table does not describe their options, so TernSearch has hand-written methods.
  static let handWritten: Set<String> = ["ft.aggregate", "ft.alter", "ft.create", "ft.search"]
  private static let withoutMethod: Set<String> = ["ft.config", "ft.drop", "ft.explaincli"]

  /// By the command and the argument's name in the table.
  static let labels: [String: String] = [
    "JSON.SET value": "json", "JSON.MSET value": "json", "JSON.MERGE value": "json", "JSON.ARRAPPEND value": "json",
    "JSON.ARRINSERT value": "json", "JSON.ARRINDEX value": "jsonScalar", "JSON.ARRINDEX stop": "end",
    "JSON.ARRTRIM stop": "end",
    "JSON.STRAPPEND value": "jsonString", "FT.DROPINDEX index": "indexName", "FT.INFO index": "indexName",
  ]

  static var commands: [(fullName: String, spec: CommandSpec)] { exposed(Inputs.json + Inputs.search) }

  /// The paths begin at Sources/Tern.
  static var files: [(path: String, text: String)] {
    let json: [Command] = exposed(Inputs.json)
    return [
      ("../TernJSON/Typed+Reads.swift", json.filter { !$0.spec.flags.isHostWrite }),
      ("../TernJSON/Typed+Writes.swift", json.filter(\.spec.flags.isHostWrite)),
      ("../TernSearch/Commands/Typed+Indexes.swift", exposed(Inputs.search)),
    ].map { ($0, TypedCommandSource($1, isOutside: true).text) }
  }

  private static func exposed(_ specs: [CommandSpec]) -> [Command] {
    specs.flatMap { spec -> [Command] in
      let name: String = spec.name.lowercased
      guard !handWritten.contains(name), !withoutMethod.contains(name) else { return [] }
      return spec.subcommands.isEmpty ? [(name, spec)] : spec.subcommands.map { (name + "|" + $0.name.lowercased, $0) }
    }.sorted { $0.fullName < $1.fullName }
  }

  /// nil if it is not a JSON command.
  static func shaped(_ arguments: [CommandArgument], _ fullName: String) -> [CommandArgument]? {
    guard fullName.hasPrefix("json.") else { return nil }
    if fullName == "json.debug" { return [CommandArgument("subcommand-argument", .string, multiple: true)] }
    return arguments.flatMap { argument -> [CommandArgument] in
      // Any text, as a `Double` would turn the integers of a document into floating-point numbers.
      if case .double = argument.type { return [CommandArgument("number", .string)] }
      guard case .block(let parts) = argument.type, argument.isOptional else { return [argument] }
      return parts.map { CommandArgument($0.name, $0.type, optional: true) }
    }
  }

  /// The default of an optional argument that is always sent, so that the next argument is not mistaken for it.
  static func defaultValue(of argument: CommandArgument, _ namespace: String) -> String? {
    // The result of OBJKEYS depends on its path, which therefore must be `Sendable`.
    guard namespace.hasPrefix("JSON."), namespace != "JSON.OBJKEYS", argument.isOptional, !argument.isMultiple else {
      return nil
    }
    return ["path": "\".\"", "start": "0"]["\(argument.name)"]
  }
}
