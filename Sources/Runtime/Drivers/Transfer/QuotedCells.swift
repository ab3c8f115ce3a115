/// Follows the lines of a file with tabs, and finds proof that its quotes enclose tabs or line breaks.
///
/// PostgreSQL's COPY gives quotes no meaning, and writes each row as one line with all columns. So a quoted text that
/// spans several cells is proof of CSV if a line that it touches cannot be such a row.
struct QuotedCells {
  /// The field of each column; nil for a column that is not imported.
  private let fields: [DeclaredField?]
  private var isInQuotes: Bool = false

  init(fields: [DeclaredField?]) { self.fields = fields }

  /// Returns whether the line proves that the file is quoted as CSV is. Call it for each line, in order.
  mutating func examine(_ line: [UInt8]) -> Bool {
    guard isInQuotes || line.contains(.quote) else { return false }
    let cells: [ArraySlice<UInt8>] = line.split(separator: .tab, omittingEmptySubsequences: false)
    var spansCells: Bool = false
    var hasMisplacedText: Bool = false
    for (position, cell) in cells.enumerated() {
      if isInQuotes, !couldFill(column: position, with: cell) { hasMisplacedText = true }
      let wasInQuotes: Bool = isInQuotes
      let hasOddQuotes: Bool = !cell.count(where: { $0 == .quote }).isMultiple(of: 2)
      if hasOddQuotes, isInQuotes || cell.first == .quote { isInQuotes.toggle() }
      if wasInQuotes || isInQuotes { spansCells = true }
    }
    let fitsHeader: Bool = cells.count == fields.count && !hasMisplacedText
    return spansCells && !fitsHeader && line != CopyText.endMark
  }

  /// Whether COPY could have written the cell in that column.
  private func couldFill(column position: Int, with cell: ArraySlice<UInt8>) -> Bool {
    guard position < fields.count, let field: DeclaredField = fields[position], field.isNumber || field.isDate else {
      return true
    }
    let isSpecial: Bool = ["\\N", "infinity", "-infinity"].contains { cell.elementsEqual($0.utf8) }
    return isSpecial || cell.contains(where: \.isDigit) && !cell.contains(.quote)
  }
}
