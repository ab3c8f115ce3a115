internal import TernEngine

/// Decides the notation of each column of numbers or dates once, from the cells that allow only one.
///
/// `12,5` shows a decimal comma, so `1.234` in that column is 1234. `13/01/2026` shows that the day comes first, also
/// in `01/02/2026`. A column that shows both notations is refused.
struct ColumnNotations {
  /// The raw values are those of NOTATION in RECORDS IMPORT.
  enum Notation: String {
    case point, comma, dmy, mdy

    var description: String {
      switch self {
      case .point: "a decimal point"
      case .comma: "a decimal comma"
      case .dmy: "the day first"
      case .mdy: "the month first"
      }
    }
  }

  enum Evidence {
    case none
    /// The cell has one meaning in each notation.
    case ambiguous
    case shows(Notation)
  }

  private struct Column {
    let position: Int
    let name: String
    let isDate: Bool
    var shown: (notation: Notation, line: Int)?
    var hasAmbiguousCell: Bool = false
  }

  private var columns: [Column] = []
  private let isCommaNamed: Bool
  /// The first line with a number that was passed on before its column had shown a notation.
  private var assumedLine: Int?

  /// Leaves out the kinds of columns whose notation the options name.
  ///
  /// - Parameter fields: the field of each column of the table
  init(of table: CSVTable, fields: [DeclaredField?], options: TransferOptions) {
    isCommaNamed = options.decimalMark == Notation.comma.rawValue
    for case (let position, let field?) in fields.enumerated() {
      guard field.isNumber && !options.namesDecimalMark || field.isDate && !options.namesDateForm else { continue }
      columns.append(Column(position: position, name: table.columns[position], isDate: field.isDate))
    }
  }

  /// Whether a column has ambiguous cells, and none yet that explains them.
  var isUndecided: Bool { columns.contains { $0.hasAmbiguousCell && $0.shown == nil } }

  /// The options of RECORDS IMPORT that explain the ambiguous cells so far.
  var rules: [String] {
    // A point is no longer the likely mark if another column has a comma.
    let fallback: String? = columns.contains { $0.shown?.notation == .comma } ? "unknown" : nil
    return columns.filter(\.hasAmbiguousCell).flatMap { column -> [String] in
      let notation: String? = column.shown?.notation.rawValue ?? (column.isDate ? nil : fallback)
      return notation.map { ["NOTATION", column.name, $0] } ?? []
    }
  }

  /// The notation that a column's cells have shown so far, as a word of `rules`.
  func notation(ofColumn name: String) -> String? { columns.first { $0.name == name }?.shown?.notation.rawValue }

  func hasDecimalComma(inColumn position: Int) -> Bool {
    isCommaNamed || columns.contains { $0.position == position && $0.shown?.notation == .comma }
  }

  mutating func examine(_ cells: [RowScanner.Cell], line: Int) throws(Malformed) {
    for index in columns.indices where columns[index].position < cells.count {
      let text: [UInt8] = cells[columns[index].position].text
      switch columns[index].isDate ? Self.evidence(inDate: text) : Self.evidence(inNumber: text) {
      case .none: break
      case .ambiguous: columns[index].hasAmbiguousCell = true
      case .shows(let notation): try adopt(notation, forColumn: index, line: line)
      }
    }
  }

  /// Call this when a row is passed on although `isUndecided`. From a pipe, a later row may still contradict it.
  mutating func noteUndecidedRow(line: Int) {
    guard assumedLine == nil, !columns.contains(where: { $0.shown?.notation == .comma }) else { return }
    if columns.contains(where: { $0.hasAmbiguousCell && $0.shown == nil && !$0.isDate }) { assumedLine = line }
  }

  private mutating func adopt(_ notation: Notation, forColumn index: Int, line: Int) throws(Malformed) {
    let column: Column = columns[index]
    guard column.shown?.notation != notation else { return }
    let subject: String = "line \(line): \(column.name) has \(notation.description)"
    if let shown: (notation: Notation, line: Int) = column.shown {
      throw Malformed("\(subject), but \(shown.notation.description) in line \(shown.line): use one notation")
    }
    if notation == .comma, let assumedLine {
      let remedy: String =
        "add --decimal comma --restart --existing replace, and delete the imported rows that had no id"
      throw Malformed("\(subject), but line \(assumedLine) was read with a decimal point: \(remedy)")
    }
    columns[index].shown = (notation, line)
  }

  static func evidence(inNumber text: [UInt8]) -> Evidence {
    func isMark(_ byte: UInt8) -> Bool { byte == .point || byte == .comma }
    guard let start: Int = text.firstIndex(where: \.isDigit), let end: Int = text.lastIndex(where: \.isDigit),
      let last: Int = text[start...end].lastIndex(where: isMark)
    else { return .none }
    let isComma: Bool = text[last] == .comma
    let whole: ArraySlice<UInt8> = text[start..<last]
    // A mark that occurs twice separates thousands.
    if whole.contains(text[last]) { return .shows(isComma ? .point : .comma) }
    let mayBeFirstGroup: Bool = whole.count <= 3 && whole.allSatisfy(\.isDigit) && whole.first != UInt8(ascii: "0")
    let mayBeLastGroup: Bool = end - last == 3 && text[(last + 1)...end].allSatisfy(\.isDigit)
    return mayBeFirstGroup && mayBeLastGroup ? .ambiguous : .shows(isComma ? .comma : .point)
  }

  /// Looks only at dates such as `01/02/2026` and `1-2-2026`. With dots, the day always comes first.
  static func evidence(inDate text: [UInt8]) -> Evidence {
    var rest: ArraySlice<UInt8> = RowText.trimmed(text[...])
    func takePart() -> Int? {
      let digits: ArraySlice<UInt8> = rest.prefix(while: \.isDigit)
      rest = rest[digits.endIndex...]
      guard digits.count <= 2, let separator: UInt8 = rest.popFirst(), "/-".utf8.contains(separator) else { return nil }
      return Int(String(decoding: digits, as: UTF8.self))
    }
    guard let first: Int = takePart(), let second: Int = takePart(), first != second else { return .none }
    return max(first, second) <= 12 ? .ambiguous : .shows(first > 12 ? .dmy : .mdy)
  }
}
