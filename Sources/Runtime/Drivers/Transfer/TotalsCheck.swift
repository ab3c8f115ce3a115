/// Recognizes the rows of totals that people put below a sheet or a part of it.
///
/// Such a row has the sums of the rows above it, and lacks the id or the name that they all have.
struct TotalsCheck {
  private struct NumberColumn {
    let position: Int
    var sum: Double = 0
    /// Since the last row of totals.
    var subtotal: Double = 0
  }

  /// A column of ids or text.
  private struct NameColumn {
    let position: Int
    var isAlwaysFilled: Bool = true
    /// Tern's exports quote all text and have no totals. A spreadsheet quotes only where it must.
    var isAlwaysQuoted: Bool = true
  }

  private static let labels: Set<String> = [
    "total", "totals", "subtotal", "sum", "summe", "zwischensumme", "gesamt", "gesamtsumme", "gesamtergebnis",
    "ergebnis", "totale", "totaal", "somme", "suma", "summa", "итого", "合計", "合计", "总计", "합계", "razem", "toplam",
    "celkem", "yhteensä", "összesen", "ukupno", "totalt", "soma", "всего",
  ]

  private var numbers: [NumberColumn] = []
  private var names: [NameColumn] = []
  private var rowCount: Int = 0
  /// False once the file is known not to be one of Tern's exports. Other programs also quote all text.
  var mayBeExport: Bool = true

  /// - Parameter fields: the field of each column; nil for one that is not imported
  init(fields: [DeclaredField?]) {
    for case (let position, let field?) in fields.enumerated() {
      if field.isNumber, !field.isID {
        numbers.append(NumberColumn(position: position))
      } else {
        names.append(NameColumn(position: position))
      }
    }
  }

  /// Returns whether the row has totals. Otherwise it is added to the sums.
  mutating func examine(_ cells: [RowScanner.Cell], notations: ColumnNotations) -> Bool {
    guard !numbers.isEmpty else { return false }
    func cell(at position: Int) -> RowScanner.Cell { position < cells.count ? cells[position] : RowScanner.Cell() }
    let values: [(value: Double, unit: Double)?] = numbers.map { column in
      let mark: UInt8 = notations.hasDecimalComma(inColumn: column.position) ? .comma : .point
      return Self.number(in: cell(at: column.position).text, decimalMark: mark)
    }
    if numbers.contains(where: { cell(at: $0.position).isQuoted }) { mayBeExport = false }
    if rowCount >= 2, hasTotals(values, names: names.lazy.map { cell(at: $0.position) }) {
      for index in numbers.indices { numbers[index].subtotal = 0 }
      return true
    }
    rowCount += 1
    for index in numbers.indices {
      numbers[index].sum += values[index]?.value ?? 0
      numbers[index].subtotal += values[index]?.value ?? 0
    }
    for index in names.indices {
      let name: RowScanner.Cell = cell(at: names[index].position)
      if name.isBlank { names[index].isAlwaysFilled = false }
      if !name.isQuoted { names[index].isAlwaysQuoted = false }
    }
    return false
  }

  private func hasTotals(
    _ values: [(value: Double, unit: Double)?], names cells: some Sequence<RowScanner.Cell>
  ) -> Bool {
    var sumCount: Int = 0
    var otherCount: Int = 0
    for case (let column, let number?) in zip(numbers, values) where number.value != 0 {
      // A sheet adds up its exact values, and saves rounded ones.
      let roundingError: Double = number.unit < 1 ? number.unit * Double(rowCount).squareRoot() : 0.5
      let isSum: Bool = [column.sum, column.subtotal].contains { abs($0 - number.value) <= roundingError }
      if isSum { sumCount += 1 } else { otherCount += 1 }
    }
    guard sumCount > 0, names.contains(where: { $0.isAlwaysFilled && !(mayBeExport && $0.isAlwaysQuoted) }) else {
      return false
    }
    let filled: [RowScanner.Cell] = cells.filter { !$0.isBlank }
    // Beside a label, other columns may have counts or averages.
    return filled.isEmpty ? otherCount == 0 : filled.allSatisfy(Self.isLabel)
  }

  private static func isLabel(_ cell: RowScanner.Cell) -> Bool {
    let words: [Substring] = String(decoding: cell.text, as: UTF8.self).lowercased().split { !$0.isLetter }
    return words.contains { labels.contains(String($0)) }
  }

  /// `1.225E+01`, with either decimal mark.
  private static func scientificNumber(in text: [UInt8]) -> Double? {
    Double(String(decoding: text.map { $0 == .comma ? .point : $0 }, as: UTF8.self))
  }

  /// The value, and that of its last digit. It skips currencies and the separators of thousands.
  private static func number(in text: [UInt8], decimalMark: UInt8) -> (value: Double, unit: Double)? {
    if text.contains(where: { $0 | 32 == UInt8(ascii: "e") }), let scientific: Double = scientificNumber(in: text) {
      // Spreadsheets show two decimals in this notation by default.
      return (scientific, min(abs(scientific) / 100, 0.5))
    }
    var digits: Double?
    var unit: Double = 1
    var isFraction: Bool = false
    var sign: Double = 1
    for byte in text {
      if byte == decimalMark { isFraction = true }
      if byte == UInt8(ascii: "-") || byte == UInt8(ascii: "(") { sign = -1 }
      guard byte.isDigit else { continue }
      digits = (digits ?? 0) * 10 + Double(byte - UInt8(ascii: "0"))
      if isFraction { unit /= 10 }
    }
    return digits.map { (sign * $0 * unit, unit) }
  }
}
