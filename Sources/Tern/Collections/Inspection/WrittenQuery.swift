internal import TernEngine

/// The words of RECORDS FIND, SCAN or COUNT after the collection's name:
/// `owner = ada state!=closed SORTBY opened DESC LIMIT 5`.
struct WrittenQuery {
  static let wordsMax: Int = 256
  private static let limitMax: Int = 1000

  private(set) var conditions: [ConditionNode] = []
  /// The conditions of a scan that no index can check.
  private(set) var filters: [ColumnFilter] = []
  /// `RecordCondition.compared`
  private(set) var compared: [AnyKeyPath] = []
  private(set) var order: [QueryShape.Step] = []
  private(set) var limit: Int = 20
  private(set) var cursor: RecordCursor?
  private(set) var skipsUnreadable: Bool = false
  private(set) var wantsReferences: Bool = false

  private let fields: [InspectedField]
  private let columns: [RecordColumn]
  private var rest: ArraySlice<[UInt8]>

  /// - Parameter columns: the further fields that conditions may name
  init(_ words: [[UInt8]], fields: [InspectedField], columns: [RecordColumn] = [], hasPages: Bool) throws(CommandError)
  {
    self.columns = columns
    self.fields = fields
    rest = words[...]
    while !rest.isEmpty {
      let option: String? = nextOption
      let word: [UInt8] = rest.removeFirst()
      if !hasPages, let option, ["SORTBY", "LIMIT", "AFTER", "WITHREFERENCES"].contains(option) {
        throw CommandError("ERR \(option) is an option of RECORDS FIND only")
      }
      switch option {
      case "WHERE", "AND": continue
      case "OR": throw CommandError("ERR all conditions must hold: send one command for each side of OR")
      case "SKIPUNREADABLE": skipsUnreadable = true
      case "WITHREFERENCES": wantsReferences = true
      case "SORTBY": try readOrder()
      case "LIMIT":
        limit = Int(printable(rest.popFirst() ?? [])) ?? 0
        guard (1...Self.limitMax).contains(limit) else {
          throw CommandError("ERR LIMIT needs a number from 1 to \(Self.limitMax)")
        }
      case "AFTER":
        cursor = RecordCursor(String(decoding: rest.popFirst() ?? [], as: UTF8.self))
        guard cursor != nil else {
          throw CommandError("ERR AFTER needs the cursor that the previous page has returned as 'next'")
        }
      default: try readCondition(word)
      }
    }
  }

  /// The next word in upper case; nil if it begins a condition, since a field may be called `limit`.
  private var nextOption: String? {
    guard let word: [UInt8] = rest.first else { return nil }
    let isField: Bool =
      rest.dropFirst().first.flatMap { Comparison(word: $0) } != nil
      && (column(word) != nil || (try? field(word)) != nil)
    return isField ? nil : printable(word).uppercased()
  }

  private func column(_ name: [UInt8]) -> RecordColumn? {
    columns.first { $0.type != Any.self && ($0.property.utf8.elementsEqual(name) || $0.name.utf8.elementsEqual(name)) }
  }

  private func field(_ name: [UInt8]) throws(CommandError) -> InspectedField {
    for suffix in ["", InspectedField.foldedSuffix] {
      if let field: InspectedField = fields.first(where: { $0.name.utf8.elementsEqual(name + suffix.utf8) }) {
        return field
      }
    }
    let names: String = fields.map(\.name).joined(separator: ", ")
    let hint: String =
      columns.isEmpty ? "RECORDS SCAN can filter by other fields" : "Conditions can also name those of RECORDS COLUMNS"
    throw CommandError(
      "ERR '\(readable(name))' is neither an indexed field (\(names)) nor an option (see RECORDS HELP). \(hint)")
  }

  private mutating func readOrder() throws(CommandError) {
    guard let name: [UInt8] = rest.popFirst() else { throw CommandError("ERR SORTBY needs a field") }
    let sorted: InspectedField = try field(name)
    guard !sorted.field.isArray else {
      throw CommandError("ERR cannot sort by '\(sorted.name)', which has several values")
    }
    let direction: String? = nextOption
    if direction == "ASC" || direction == "DESC" { rest.removeFirst() }
    order.append((sorted.field, direction == "DESC"))
  }

  /// Three words, or one such as `owner=ada`.
  private mutating func readCondition(_ word: [UInt8]) throws(CommandError) {
    let end: Int = word.firstIndex(where: "=!<>".utf8.contains) ?? word.count
    let name: [UInt8] = end == 0 ? word : Array(word[..<end])
    let column: RecordColumn? = column(name)
    let subject: InspectedField? = if column == nil { try field(name) } else { try? field(name) }
    var (sign, value): ([UInt8]?, [UInt8]?) = (nil, nil)
    if end == word.count {
      sign = rest.popFirst()
      value = rest.popFirst()
    } else {
      sign = Array(word[end...].prefix(while: "=!<>".utf8.contains))
      value = Array(word[end...].drop(while: "=!<>".utf8.contains))
    }
    guard let comparison: Comparison = sign.flatMap({ Comparison(word: $0) }), let value else {
      throw CommandError(
        "ERR '\(readable(name))' must be followed by an operator and a value. The operators are \(Comparison.summary)")
    }
    if let column, subject == nil || comparison == .contains {
      filters.append(try ColumnFilter(column, comparison, value))
    } else if let subject {
      conditions.append(try subject.condition(comparison, value))
      if comparison.needsOrder { compared.append(subject.field.path) }
    }
  }
}

/// The operator of a condition. Each also has a name, which needs no quotes in a shell.
enum Comparison {
  case equal, unequal, less, atMost, greater, atLeast, prefix, contains

  static let summary: String = "= != < <= > >= (or EQ NE LT LE GT GE) and PREFIX"

  init?(word: [UInt8]) {
    switch printable(word).uppercased() {
    case "=", "==", "EQ": self = .equal
    case "!=", "NE": self = .unequal
    case "<", "LT": self = .less
    case "<=", "LE": self = .atMost
    case ">", "GT": self = .greater
    case ">=", "GE": self = .atLeast
    case "PREFIX": self = .prefix
    case "CONTAINS": self = .contains
    default: return nil
    }
  }

  var needsOrder: Bool { self != .equal && self != .unequal && self != .prefix && self != .contains }
}
