package import TernEngine
internal import TernNode

/// The arguments of `tern-server --import` and `--export`.
package struct TransferOptions {
  package enum Format: String {
    case csv, jsonl
    /// Lines of JSON in the text format of PostgreSQL's COPY.
    case copy
  }

  private static let directivesOutsideTable: Set<String> = ["include", "user", "loadmodule", "rename-command"]

  package let collection: String
  /// nil for the standard input or output.
  package let path: String?
  package private(set) var address: String?
  /// All other options, as they were written.
  package private(set) var directives: [String] = []
  private(set) var format: Format?
  private(set) var ids: Set<String> = []
  /// An empty field drops the column.
  private(set) var renames: [(column: String, field: String)] = []
  /// Options of RECORDS IMPORT.
  private(set) var rules: [String] = []
  private(set) var restarts: Bool = false

  /// - Parameter arguments: those after `--import` or `--export`
  package init(_ arguments: [String], isImport: Bool) throws(Malformed) {
    let names: [String] = Array(arguments.prefix { !$0.hasPrefix("--") })
    guard names.count == 2 else { throw Malformed("name a collection and a file") }
    collection = names[0]
    path = names[1] == "-" ? nil : names[1]
    if !isImport, names[1].lowercased().hasSuffix(".csv") { format = .csv }
    var rest: ArraySlice<String> = arguments.dropFirst(2).flatMap { word -> [String] in
      word.hasPrefix("--") ? word.split(separator: "=", maxSplits: 1).map(String.init) : [word]
    }[...]
    while let option: String = rest.popFirst() {
      func value(among choices: [String] = []) throws(Malformed) -> String {
        guard let word: String = rest.popFirst(), choices.isEmpty || choices.contains(word) else {
          throw Malformed("\(option) needs \(choices.isEmpty ? "a value" : "one of " + choices.joined(separator: ", "))")
        }
        return word
      }
      switch (option, isImport) {
      case ("--to", true), ("--from", false): address = try value()
      case ("--format", _): format = Format(rawValue: try value(among: isImport ? ["csv", "jsonl", "copy"] : ["csv", "jsonl"]))
      case ("--id", false): ids.insert(try value())
      case ("--ignore", true): renames.append((try value(), ""))
      case ("--rename", true):
        let parts: [Substring] = try value().split(separator: "=")
        guard parts.count == 2 else { throw Malformed("--rename needs COLUMN=FIELD") }
        renames.append((String(parts[0]), String(parts[1])))
      case ("--existing", true): rules += ["EXISTING", try value(among: ["refuse", "skip", "replace"])]
      case ("--dates", true): rules += ["DATES", try value(among: ["dmy", "mdy", "unix", "unix-ms"])]
      case ("--decimal", true): rules += ["DECIMAL", try value(among: ["point", "comma"])]
      case ("--zone", true): rules += ["ZONE", try value()]
      case ("--defer-references", true): rules.append("DEFER")
      case ("--restart", true): restarts = true
      default:
        if option.hasPrefix("--") { try Self.checkDirective(option, isImport: isImport) }
        directives.append(option)
      }
    }
  }

  /// The parser of directives would report an unknown name as an error in a configuration file, which the user has not written.
  private static func checkDirective(_ option: String, isImport: Bool) throws(Malformed) {
    // One argument may have both the name and the value.
    let name: String = String(option.dropFirst(2).prefix(while: { $0 != " " }))
    let directive: String = name.hasPrefix("restore") ? "tern-" + name : name
    if Directive.named(directive.utf8) != nil || directivesOutsideTable.contains(name.lowercased()) { return }
    throw Malformed("'--\(name)' is not an option of \(isImport ? "--import" : "--export")")
  }
}
