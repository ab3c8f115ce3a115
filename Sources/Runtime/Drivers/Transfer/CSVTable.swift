internal import TernEngine

/// The header of a table, and the conversion of its rows to JSON objects.
struct CSVTable {
  private static let titleRowsMax: Int = 50

  let delimiter: UInt8
  let headerLine: Int
  let columns: [String]
  /// The start of each column's member: `"name":`. Empty for an unnamed column, unless it is a renamed first one.
  private let keys: [[UInt8]]
  /// The columns that `--ignore` names.
  private let ignored: Set<String>

  /// Takes the row and the delimiter that give the most known names. A single one below other rows of a table is only a
  /// value.
  init?(findingHeaderIn head: [UInt8], fields: [String], options: TransferOptions) {
    let known: [String] = fields + options.renames.map(\.column)
    func isKnown(_ name: String) -> Bool { RowText.field(for: name, among: known) != nil }
    var best: (score: Int, delimiter: UInt8, line: Int, names: [[UInt8]]) = (0, 0, 0, [])
    for delimiter in ",;\t|".utf8 {
      var scanner = RowScanner(head)
      var isInTable: Bool = false
      for _ in 0...Self.titleRowsMax {
        guard let cells: [RowScanner.Cell] = try? scanner.nextRow(delimiter: delimiter) else { continue }
        let names: [[UInt8]] = cells.map { Array(RowText.trimmed($0.text[...])) }
        let score: Int = Set(names).count {
          (1...200).contains($0.count) && isKnown(String(decoding: $0, as: UTF8.self))
        }
        if score > best.score, score > 1 || !isInTable { best = (score, delimiter, scanner.line, names) }
        // A later header with more names belongs to a file that was appended.
        if score > 1 { break }
        if names.count(where: { !$0.isEmpty }) > 1 { isInTable = true }
      }
    }
    guard best.score > 0 else { return nil }
    delimiter = best.delimiter
    headerLine = best.line
    columns = best.names.map { String(decoding: $0, as: UTF8.self) }
    ignored = Set(options.renames.filter(\.field.isEmpty).map(\.column))
    let renamesUnnamed: Bool = options.renames.contains { $0.column.isEmpty && !$0.field.isEmpty }
    keys = best.names.enumerated().map { position, name in
      var key: [UInt8] = []
      RowText.append(quoting: name, to: &key)
      return name.isEmpty && !(renamesUnnamed && position == 0) ? [] : key + ":".utf8
    }
  }

  func imports(column position: Int) -> Bool {
    position < keys.count && !keys[position].isEmpty && (ignored.isEmpty || !ignored.contains(columns[position]))
  }

  /// Whether the row repeats the header, as in files that were joined. Throws if its columns have another order.
  func isHeader(_ cells: [RowScanner.Cell], line: Int) throws(Malformed) -> Bool {
    func name(in cell: RowScanner.Cell) -> ArraySlice<UInt8> {
      let text: ArraySlice<UInt8> = RowText.trimmed(cell.text[...])
      guard text.starts(with: RowScanner.byteOrderMark) else { return text }
      // The mark has hidden the opening quote from the scanner.
      let rest: ArraySlice<UInt8> = text.dropFirst(RowScanner.byteOrderMark.count)
      return rest.first == .quote ? rest.dropFirst().dropLast() : rest
    }
    guard cells.count == columns.count,
      cells.allSatisfy({ cell in columns.contains { $0.utf8.elementsEqual(name(in: cell)) } })
    else { return false }
    let names: [String] = cells.map { String(decoding: name(in: $0), as: UTF8.self) }
    guard names != columns, names.sorted() == columns.sorted() else { return names == columns }
    throw Malformed("line \(line) is a header with another order than line \(headerLine): import each part by itself")
  }

  /// An object whose values are strings or null.
  func json(of cells: [RowScanner.Cell], line: Int) throws(Malformed) -> [UInt8] {
    guard keys.dropFirst(cells.count).allSatisfy(\.isEmpty) else {
      throw Malformed(
        "line \(line): the row has \(cells.count) columns, but the header in line \(headerLine) has \(keys.count)")
    }
    var json: [UInt8] = []
    json.reserveCapacity(cells.reduce(2) { $0 + $1.text.count + 24 })
    json.append(UInt8(ascii: "{"))
    for (index, cell) in cells.enumerated() {
      guard index < keys.count, !keys[index].isEmpty else {
        if cell.isBlank || index < keys.count && ignored.contains("") { continue }
        let problem: String = "column \(index + 1) has a value, but no name in the header in line \(headerLine)"
        let remedy: String = index == 0 ? ": add --ignore '' or --rename '=FIELD'" : ""
        throw Malformed("line \(line): \(problem)\(remedy)")
      }
      if json.count > 1 { json.append(.comma) }
      json += keys[index]
      if cell.text.isEmpty, !cell.isQuoted {
        json += "null".utf8
      } else {
        RowText.append(quoting: cell.text, to: &json)
      }
    }
    json.append(UInt8(ascii: "}"))
    return json
  }
}
