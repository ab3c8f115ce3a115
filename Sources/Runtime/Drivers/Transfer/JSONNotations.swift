package import TernEngine

/// Refuses rows of JSON whose texts have two notations in one field, such as `"12,5"` and `"1.234"`.
///
/// JSON has a notation of its own for numbers, so texts are the exception. Unlike `ColumnNotations`, this type
/// therefore reads no rows ahead, and asks for an option instead.
package struct JSONNotations {
  private struct Field {
    let declared: DeclaredField
    var shown: (notation: ColumnNotations.Notation, line: Int)?
  }

  /// The fields of numbers and dates whose notation no option names.
  private var fields: [Field]
  private let renames: [(column: String, field: String)]
  private let allNames: [String]
  /// The position in `fields` for each name in the file; nil for a name of another field.
  private var positions: [String: Int?] = [:]
  private let decimalRemedy: String

  /// - Parameter decimalRemedy: tells the user how to name the decimal mark
  package init(
    of declared: [DeclaredField], renames: [(column: String, field: String)], namesDecimalMark: Bool,
    namesDateForm: Bool, decimalRemedy: String
  ) {
    fields = declared.filter { $0.isNumber && !namesDecimalMark || $0.isDate && !namesDateForm }.map {
      Field(declared: $0)
    }
    allNames = declared.map(\.name)
    self.renames = renames
    self.decimalRemedy = decimalRemedy
  }

  package mutating func examine(_ row: [UInt8], line: Int) throws(Malformed) {
    guard !fields.isEmpty else { return }
    for (name, value) in RowText.members(of: row) where value.first == .quote {
      guard let position: Int = position(ofColumn: name) else { continue }
      let isDate: Bool = fields[position].declared.isDate
      guard let notation: ColumnNotations.Notation = Self.notation(of: RowText.unquoted(value), isDate: isDate) else {
        continue
      }
      let shown: (notation: ColumnNotations.Notation, line: Int) = fields[position].shown ?? (notation, line)
      fields[position].shown = shown
      guard shown.notation != notation else { continue }
      let remedy: String = isDate ? "use one notation" : "use one notation, or \(decimalRemedy)"
      throw Malformed(
        "line \(line): \(name) has \(notation.description), but \(shown.notation.description) in line \(shown.line): "
          + remedy)
    }
  }

  /// The notation in which the text would be read; nil if that does not matter, or if the text would be refused.
  private static func notation(of text: [UInt8], isDate: Bool) -> ColumnNotations.Notation? {
    switch isDate ? ColumnNotations.evidence(inDate: text) : ColumnNotations.evidence(inNumber: text) {
    case .none: nil
    case .ambiguous: !isDate && text.contains(.point) ? .point : nil
    case .shows(let notation): notation
    }
  }

  private mutating func position(ofColumn column: String) -> Int? {
    if let known: Int? = positions[column] { return known }
    let name: String = renames.first { $0.column == column }?.field ?? column
    let field: String? = name.isEmpty ? nil : RowText.field(for: name, among: allNames).map { allNames[$0] }
    let position: Int? = fields.firstIndex { $0.declared.name == field }
    if positions.count < 4096 { positions[column] = .some(position) }
    return position
  }
}
