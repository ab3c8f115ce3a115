/// Describes how the options and the notations of an import affect one row.
///
/// An import that continues skips the rows that an earlier run has stored. If those rows would now be read differently,
/// the collection would end up with two meanings of one column. So this description is part of each row's hash. It is
/// empty for a row that has only one meaning, so that an option can be added for a later row.
struct RowMeaning {
  private let options: TransferOptions
  private let fields: [DeclaredField]
  /// The field that each name in the file fills; nil for an ignored or unknown name.
  private var fieldsByColumn: [String: DeclaredField?] = [:]

  /// nil if no option can affect any row.
  init?(options: TransferOptions, fields: [DeclaredField]) {
    guard !options.renames.isEmpty || fields.contains(where: { $0.isNumber || $0.isDate }) else { return nil }
    self.options = options
    self.fields = fields
  }

  /// - Parameter notation: gives the notation that the cells of a column have shown
  mutating func text(for row: [UInt8], notation: (_ column: String) -> String?) -> String {
    var text: String = ""
    for (column, value) in RowText.members(of: row) where !value.elementsEqual("null".utf8) {
      if let name: String = options.renames.first(where: { $0.column == column })?.field {
        text += "\(column)=\(name);"
      }
      guard let field: DeclaredField = field(of: column), field.isNumber || field.isDate else { continue }
      let isText: Bool = value.first == .quote
      let cell: [UInt8] = isText ? RowText.unquoted(value) : Array(value)
      if field.isNumber, isText, let currency: String = currency(of: cell, inColumn: column) { text += currency + ";" }
      if field.isDate {
        text += meaning(ofDate: cell, shownOrder: notation(column))
      } else if isText, case .ambiguous = ColumnNotations.evidence(inNumber: cell) {
        text += (options.decimalMark ?? notation(column) ?? "point") + ";"
      }
    }
    return text
  }

  /// The currency that `--currency` names; nil for a cell that has only a number.
  private func currency(of cell: [UInt8], inColumn column: String) -> String? {
    guard let named: String = options.currencies.first(where: { $0.column == column })?.currency else { return nil }
    let hasCurrency: Bool = String(decoding: cell, as: UTF8.self).contains { character in
      character.isCurrencySymbol || character.isLetter && !"eE".contains(character)
    }
    return hasCurrency ? named : nil
  }

  private func meaning(ofDate cell: [UInt8], shownOrder: String?) -> String {
    if Double(String(decoding: cell, as: UTF8.self)) != nil { return "\(options.value(ofRule: "DATES") ?? "");" }
    var text: String = ""
    let beginsWithYear: Bool = cell.prefix(while: \.isDigit).count == 4
    if case .ambiguous = ColumnNotations.evidence(inDate: cell) {
      text += "\(options.value(ofRule: "DATES") ?? shownOrder ?? "");"
    } else if !beginsWithYear, cell.prefix(3).contains(.point), options.value(ofRule: "DATES") == "mdy" {
      text += "mdy;"
    }
    let hasShortYear: Bool = !cell.split { !$0.isDigit }.prefix(3).contains { $0.count == 4 }
    if hasShortYear, let year: String = options.value(ofRule: "YEARS") { text += "\(year);" }
    let time: ArraySlice<UInt8> = cell.drop { $0 != UInt8(ascii: ":") }
    let hasZone: Bool = time.contains { "Z+-".utf8.contains($0) }
    if !hasZone, let zone: String = options.value(ofRule: "ZONE") { text += "\(zone);" }
    return text
  }

  private mutating func field(of column: String) -> DeclaredField? {
    if let known: DeclaredField? = fieldsByColumn[column] { return known }
    let name: String = options.renames.first { $0.column == column }?.field ?? column
    let position: Int? = name.isEmpty ? nil : RowText.field(for: name, among: fields.map(\.name))
    let field: DeclaredField? = position.map { fields[$0] }
    if fieldsByColumn.count < 4096 { fieldsByColumn[column] = .some(field) }
    return field
  }
}
