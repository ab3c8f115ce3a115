package import TernEngine
internal import TernNode

/// The arguments of `tern-server --import` and `--export`.
package struct TransferOptions {
  package enum Format: String {
    case csv, jsonl
    /// The text format of PostgreSQL's COPY: a table with a header, or lines of JSON.
    case copy
  }

  /// What happens to a row of totals.
  enum Totals: String { case skip, keep }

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
  /// The value of `--existing`.
  private(set) var existing: String = "refuse"
  /// `point` or `comma`.
  private(set) var decimalMark: String?
  var namesDecimalMark: Bool { decimalMark != nil }
  private(set) var namesDateForm: Bool = false
  /// The cells that mean nil.
  private(set) var nullTexts: [[UInt8]] = []
  private(set) var currencies: [(column: String, currency: String)] = []
  private var roundedColumns: [String] = []
  /// nil refuses such a row.
  private(set) var totals: Totals?
  /// CSV has no `FormulaGuard`.
  private(set) var isPlain: Bool = false
  /// The field, the operator and the value of each `--where`.
  package private(set) var conditions: [[String]] = []

  /// - Parameter arguments: those after `--import` or `--export`
  package init(_ arguments: [String], isImport: Bool) throws(Malformed) {
    let names: [String] = Array(arguments.prefix { !$0.hasPrefix("--") })
    guard names.count == 2 else { throw Malformed("name a collection and a file") }
    collection = names[0]
    path = names[1] == "-" ? nil : names[1]
    if !isImport, names[1].lowercased().hasSuffix(".csv") { format = .csv }
    var rest: ArraySlice<String> = arguments.dropFirst(2).flatMap { word -> [String] in
      word.hasPrefix("--") ? Self.nameAndValue(in: word) : [word]
    }[...]
    var isInDirective: Bool = false
    while let option: String = rest.popFirst() {
      func value(among choices: [String] = []) throws(Malformed) -> String {
        guard let word: String = rest.popFirst(), choices.isEmpty || choices.contains(word) else {
          throw Malformed(
            "\(option) needs \(choices.isEmpty ? "a value" : "one of " + choices.joined(separator: ", "))")
        }
        return word
      }
      let followsDirective: Bool = exchange(&isInDirective, with: false)
      switch (option, isImport) {
      case ("--to", true), ("--from", false): address = try value()
      case ("--format", _):
        let name: String = try value(among: isImport ? ["csv", "jsonl", "json", "copy"] : ["csv", "jsonl"])
        // An import tells an array from lines by itself.
        format = Format(rawValue: name) ?? .jsonl
      case ("--plain", _): isPlain = true
      case ("--where", false): conditions.append(try Self.condition(in: try value()))
      case ("--null", true): nullTexts.append(Array(try value().utf8))
      case ("--round", true): roundedColumns.append(try value())
      case ("--currency", true):
        let text: String = try value()
        guard let equals: String.Index = text.lastIndex(of: "="), text.last != "=" else {
          throw Malformed("--currency needs COLUMN=CURRENCY, such as price=EUR")
        }
        let column = String(text[..<equals])
        guard !currencies.contains(where: { $0.column == column }) else {
          throw Malformed("--currency names '\(column)' twice, but a column can have only one currency")
        }
        currencies.append((column, String(text[equals...].dropFirst())))
      case ("--totals", true): totals = Totals(rawValue: try value(among: ["skip", "keep"]))
      case ("--id", false): ids.insert(try value())
      case ("--ignore", true): renames.append((try value(), ""))
      case ("--rename", true):
        let parts: [Substring] = try value().split(separator: "=", omittingEmptySubsequences: false)
        guard parts.count == 2, !parts[1].isEmpty else { throw Malformed("--rename needs COLUMN=FIELD") }
        renames.append((String(parts[0]), String(parts[1])))
      case ("--existing", true):
        existing = try value(among: ["refuse", "skip", "replace", "update"])
        rules += ["EXISTING", existing]
      case ("--match", true): rules += ["MATCH", try value()]
      case ("--dates", true):
        rules += ["DATES", try value(among: ["dmy", "mdy", "unix", "unix-ms"])]
        namesDateForm = true
      case ("--years-from", true):
        guard let year = Int(try value()), (1000...9900).contains(year) else {
          throw Malformed("--years-from needs a year such as 1930")
        }
        rules += ["YEARS", String(year)]
      case ("--decimal", true):
        let mark: String = try value(among: ["point", "comma"])
        rules += ["DECIMAL", mark]
        decimalMark = mark
      case ("--zone", true): rules += ["ZONE", try value()]
      case ("--defer-references", true): rules.append("DEFER")
      case ("--restart", true): restarts = true
      default:
        if option.hasPrefix("--") {
          try Self.checkDirective(option, isImport: isImport)
        } else if !followsDirective {
          throw Malformed("'\(option)' is neither an option nor the value of one")
        }
        isInDirective = true
        directives.append(option)
      }
    }
  }

  /// The options of RECORDS IMPORT that name a column. They are not in `rules`, where a name could look like a rule.
  var columnRules: [String] {
    let renamed: [String] = renames.flatMap { ["RENAME", $0.column, $0.field] }
    let priced: [String] = currencies.flatMap { ["CURRENCY", $0.column, $0.currency] }
    let rounded: [String] = roundedColumns.flatMap { ["ROUND", $0] }
    return renamed + priced + rounded
  }

  /// Splits `--name=value`, whose value may be empty.
  private static func nameAndValue(in word: String) -> [String] {
    word.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
  }

  /// Splits `state = open`, `seats>=3` or `title PREFIX King L`. The server checks the three parts.
  private static func condition(in text: String) throws(Malformed) -> [String] {
    func isSign(_ character: Character) -> Bool { "=!<>".contains(character) }
    let field: Substring = text.drop(while: \.isWhitespace).prefix { !isSign($0) && !$0.isWhitespace }
    let rest: Substring = text[field.endIndex...].drop(while: \.isWhitespace)
    let hasSign: Bool = rest.first.map(isSign) == true
    let comparison: Substring = hasSign ? rest.prefix(while: isSign) : rest.prefix(while: \.isLetter)
    guard !field.isEmpty, !comparison.isEmpty else {
      throw Malformed("--where needs a condition such as 'state = open'")
    }
    var value: Substring = rest[comparison.endIndex...].drop(while: \.isWhitespace)
    if value.count >= 2, value.first == "'", value.last == "'" {
      value = value.dropFirst().dropLast()
    } else if value.lowercased().contains(" and "), value.contains(where: isSign) {
      throw Malformed("--where takes one condition: repeat it for several, or put the value in single quotes")
    }
    return [field, comparison, value].map(String.init)
  }

  /// The word after the last occurrence of a rule, such as `dmy` for `DATES`.
  func value(ofRule rule: String) -> String? {
    rules.lastIndex(of: rule).flatMap { rules.dropFirst($0 + 1).first }
  }

  /// The parser of directives would report an unknown name as an error in a configuration file, which the user has not
  /// written.
  private static func checkDirective(_ option: String, isImport: Bool) throws(Malformed) {
    // One argument may have both the name and the value.
    let name: String = String(option.dropFirst(2).prefix(while: { $0 != " " }))
    let directive: String = name.hasPrefix("restore") ? "tern-" + name : name
    if Directive.named(directive.utf8) != nil || directivesOutsideTable.contains(name.lowercased()) { return }
    throw Malformed("'--\(name)' is not an option of \(isImport ? "--import" : "--export")")
  }
}
