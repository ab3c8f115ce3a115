internal import TernEngine

/// The rows below the header of a CSV file, or of the text format of PostgreSQL's COPY.
///
/// It leaves out rows that are no records, and refuses a file that it could read in two ways.
final class TableRows: ImportRows {
  private enum Dialect {
    case csv, copy
    /// The file has tabs, and no line shows which of the two it is. Quotes and backslashes are then refused, and an
    /// empty cell is nil.
    case either
  }

  private enum Guards {
    /// The file is not an export for spreadsheets.
    case absent
    case present
    /// It has either the quoted header of such an export or its byte order mark, but not both.
    case likely
  }

  let table: CSVTable
  private(set) var line: Int = 0
  private(set) var warnings: ImportWarnings = ImportWarnings()
  private var scanner: RowScanner
  private let lookAhead: () -> RowScanner
  private let options: TransferOptions
  private var dialect: Dialect = .csv
  private var guards: Guards = .absent
  private var notations: ColumnNotations
  private var hasSurveyed: Bool = false
  private var totals: TotalsCheck
  /// The field of each column; nil for a column that is not imported.
  private let columnFields: [DeclaredField?]
  /// Whether each name in the header is quoted.
  private var headerQuotes: [Bool] = []

  /// - Parameter lookAhead: reads from the start: the whole file if that is possible, and otherwise its head
  init(
    _ table: CSVTable, scanner: RowScanner, lookAhead: @escaping () -> RowScanner, hasByteOrderMark: Bool,
    options: TransferOptions, fields: [DeclaredField]
  ) throws {
    self.table = table
    self.scanner = scanner
    self.lookAhead = lookAhead
    self.options = options
    let columnFields: [DeclaredField?] = table.columns.map { column in
      let name: String = options.renames.first { $0.column == column }?.field ?? column
      return name.isEmpty ? nil : RowText.field(for: name, among: fields.map(\.name)).map { fields[$0] }
    }
    notations = ColumnNotations(of: table, fields: columnFields, options: options)
    totals = TotalsCheck(fields: columnFields)
    self.columnFields = columnFields

    let header: [RowScanner.Cell] = try skipHeader(in: &self.scanner)
    guard header.allSatisfy({ String(validating: $0.text, as: UTF8.self) != nil }) else {
      throw Malformed("line \(table.headerLine): the header is not UTF-8: save the file in that encoding")
    }
    headerQuotes = header.map(\.isQuoted)
    let isHeaderQuoted: Bool = header.allSatisfy(\.isQuoted)
    if !options.isPlain, hasByteOrderMark || isHeaderQuoted {
      guards = hasByteOrderMark && isHeaderQuoted ? .present : .likely
    }
    totals.mayBeExport = guards != .likely
    let mayBeCopy: Bool = table.delimiter == .tab && table.headerLine == 1 && guards == .absent
    if options.format == .copy {
      dialect = .copy
    } else if options.format == nil, mayBeCopy {
      dialect = try dialectShownByLines()
    }
  }

  var offset: Int { scanner.offset }

  var rules: [String] {
    // The server expects a decimal point between commas, and COPY writes one whatever its delimiter is.
    let delimiter: UInt8 = dialect == .copy ? .comma : table.delimiter
    return ["CSV", String(Unicode.Scalar(delimiter))] + notations.rules
  }

  func notation(ofColumn name: String) -> String? { notations.notation(ofColumn: name) }

  func next() throws -> [UInt8]? {
    while var cells: [RowScanner.Cell] = try nextCells(in: &scanner) {
      line = scanner.line
      // COPY writes no empty rows, so a row of NULLs is a record.
      let isRecordOfCopy: Bool = dialect == .copy && cells.count > 1
      if !isRecordOfCopy, cells.allSatisfy({ $0.text.isEmpty || $0.isBlank && !$0.isQuoted }) { continue }
      if mayRepeatHeader(cells), try table.isHeader(cells, line: line) {
        warnings.add("the header was repeated, and is not a record", line: line)
        continue
      }
      try decideNotations(for: cells)
      if try skipsTotals(cells) { continue }
      for position in cells.indices where table.imports(column: position) { try resolve(&cells[position], position) }
      return try table.json(of: cells, line: line)
    }
    return nil
  }

  // MARK: splitting

  private func skipHeader(in scanner: inout RowScanner) throws -> [RowScanner.Cell] {
    for _ in 1..<table.headerLine { _ = try scanner.nextLine() }
    let header: [RowScanner.Cell] = try scanner.nextRow(delimiter: table.delimiter) ?? []
    scanner.skipsSpace = header.dropFirst().allSatisfy { $0.text.first == .space }
    return header
  }

  private func nextCells(in scanner: inout RowScanner) throws -> [RowScanner.Cell]? {
    guard dialect != .csv else { return try scanner.nextRow(delimiter: table.delimiter) }
    guard let text: [UInt8] = try scanner.nextLine() else { return nil }
    if dialect == .copy {
      if options.format == nil, text != CopyText.endMark, CopyText.cannotHaveWritten(text) {
        throw ambiguity(inLine: scanner.line)
      }
      // COPY cannot write `\N` for a text, so it stays NULL beside the user's placeholders.
      let nulls: [[UInt8]] = options.nullTexts + [CopyText.null]
      return text == CopyText.endMark ? [] : CopyText.cells(of: text, delimiter: table.delimiter, nulls: nulls)
    }
    let cells: [ArraySlice<UInt8>] = text.split(separator: table.delimiter, omittingEmptySubsequences: false)
    guard !text.contains(.backslash), !cells.contains(where: { $0.first == .quote }) else {
      throw ambiguity(inLine: scanner.line)
    }
    return cells.map { RowScanner.Cell(text: Array($0)) }
  }

  private func ambiguity(inLine line: Int) -> Malformed {
    Malformed(
      "line \(line): its quotes or backslashes are ambiguous: "
        + "add --format copy if PostgreSQL's COPY wrote the file without CSV, or else --format csv")
  }

  private func dialectShownByLines() throws -> Dialect {
    var lines: RowScanner = lookAhead()
    var quotedCells = QuotedCells(fields: columnFields)
    while let text: [UInt8] = try lines.nextLine() {
      // COPY ends its lines with a line feed alone.
      if lines.hasCarriageReturns { return .csv }
      if quotedCells.examine(text) { return .csv }
      if let isCopy: Bool = CopyText.isAuthor(of: text) { return isCopy ? .copy : .csv }
    }
    return .either
  }

  // MARK: rows

  /// An exported record may have the texts of the header. It differs from the header of a plain export by its quotes,
  /// and from that of an export for spreadsheets by the lack of a byte order mark.
  private func mayRepeatHeader(_ cells: [RowScanner.Cell]) -> Bool {
    if dialect == .copy || cells.first?.text.starts(with: RowScanner.byteOrderMark) == true { return true }
    return guards != .present && cells.lazy.map(\.isQuoted).elementsEqual(headerQuotes)
  }

  private func decideNotations(for cells: [RowScanner.Cell]) throws {
    try notations.examine(cells, line: line)
    guard notations.isUndecided else { return }
    if !hasSurveyed { try surveyNotations() }
    notations.noteUndecidedRow(line: line)
  }

  /// Reads the later rows, which may explain an ambiguous cell. A damaged row is reported when the import reaches it.
  private func surveyNotations() throws {
    hasSurveyed = true
    var rows: RowScanner = lookAhead()
    _ = try skipHeader(in: &rows)
    var damagedRowsLeft: Int = 100
    while damagedRowsLeft > 0 {
      let cells: [RowScanner.Cell]?
      do { cells = try nextCells(in: &rows) } catch {
        damagedRowsLeft -= 1
        continue
      }
      guard let cells else { return }
      if rows.line > line { try notations.examine(cells, line: rows.line) }
    }
  }

  private func skipsTotals(_ cells: [RowScanner.Cell]) throws(Malformed) -> Bool {
    guard options.totals != .keep, totals.examine(cells, notations: notations) else { return false }
    guard options.totals == .skip else {
      throw Malformed("line \(line) looks like a row of totals: add --totals skip, or --totals keep if it is a record")
    }
    warnings.add("a row of totals was skipped", line: line)
    return true
  }

  // MARK: cells

  /// Applies `--null`, and removes the guards of an export.
  private func resolve(_ cell: inout RowScanner.Cell, _ position: Int) throws(Malformed) {
    if dialect != .copy, !cell.isQuoted {
      if options.format == nil { warnIfCopyDiffers(cell, position: position) }
      try resolveNull(in: &cell, column: table.columns[position])
    }
    guard !options.isPlain, guards != .absent || !cell.isQuoted, cell.text.contains(.apostrophe),
      case let unguarded = FormulaGuard.removing(from: cell.text), unguarded.count < cell.text.count
    else { return }
    let subject: String = "\(table.columns[position]): an apostrophe that looks like an export's guard against formulas"
    switch guards {
    case .absent: return warnings.add("\(subject) was kept", line: line)
    case .likely: warnings.add("\(subject) was removed; --plain keeps it", line: line)
    case .present: break
    }
    cell.text = unguarded
  }

  /// Names a cell that would have another value if COPY had written the file, which nothing has shown or ruled out.
  private func warnIfCopyDiffers(_ cell: RowScanner.Cell, position: Int) {
    guard let typeName: String = columnFields[position]?.typeName, typeName.hasPrefix("String") else { return }
    let remedy: String = "if PostgreSQL's COPY wrote the file without CSV, add --format copy"
    if dialect == .either, cell.text.isEmpty, options.nullTexts.isEmpty, typeName.hasSuffix("?") {
      warnings.add("\(table.columns[position]): an empty cell became nil; \(remedy)", line: line)
    } else if guards == .absent, CopyText.hasOnlyOwnEscapes(cell.text) {
      warnings.add("\(table.columns[position]): a backslash was read as text; \(remedy)", line: line)
    }
  }

  private func resolveNull(in cell: inout RowScanner.Cell, column: String) throws(Malformed) {
    if !options.nullTexts.isEmpty {
      // As in PostgreSQL, nothing is then an empty text.
      let isNull: Bool = options.nullTexts.contains(cell.text)
      cell = isNull ? RowScanner.Cell() : RowScanner.Cell(text: cell.text, isQuoted: cell.text.isEmpty)
    } else if cell.text == CopyText.null {
      throw Malformed("line \(line): \(column): '\\N' may mean NULL: add --null '\\N', or --null '' if it is text")
    } else if cell.text.elementsEqual("NULL".utf8) {
      warnings.add("\(column): NULL was read as text; --null NULL makes it nil", line: line)
    }
  }
}
