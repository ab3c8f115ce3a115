internal import TernEngine

/// The header of a CSV file, and the conversions between its rows and JSON objects.
///
/// A spreadsheet runs text that begins like a formula, so an export puts an apostrophe before it. An import removes that only if the file
/// has a byte order mark, as exports do. PostgreSQL writes none, so its text stays as it is.
struct CSVTable {
  private static let titleRowsMax: Int = 50

  let delimiter: UInt8
  let headerLine: Int
  let columns: [String]
  /// The start of each column's member: `"name":`. Empty for a column without a name.
  private let keys: [[UInt8]]
  private let removesGuards: Bool

  /// Takes the row and the delimiter that give the most known names. A single one below other rows of a table is only a value.
  init?(findingHeaderIn head: [UInt8], removesGuards: Bool, isKnown: (String) -> Bool) {
    var best: (score: Int, delimiter: UInt8, line: Int, names: [[UInt8]]) = (0, 0, 0, [])
    for delimiter in ",;\t|".utf8 {
      var scanner = RowScanner(head)
      var isInTable: Bool = false
      for _ in 0...Self.titleRowsMax {
        guard let cells: [RowScanner.Cell] = try? scanner.nextRow(delimiter: delimiter) else { continue }
        let names: [[UInt8]] = cells.map { Array(RowText.trimmed($0.text[...])) }
        let score: Int = Set(names).count { (1...200).contains($0.count) && isKnown(String(decoding: $0, as: UTF8.self)) }
        if score > best.score, score > 1 || !isInTable { best = (score, delimiter, scanner.line, names) }
        if names.count(where: { !$0.isEmpty }) > 1 { isInTable = true }
      }
    }
    guard best.score > 0 else { return nil }
    delimiter = best.delimiter
    headerLine = best.line
    columns = best.names.map { String(decoding: $0, as: UTF8.self) }
    self.removesGuards = removesGuards
    keys = best.names.map { name in
      var key: [UInt8] = []
      RowText.append(quoting: name, to: &key)
      return name.isEmpty ? [] : key + ":".utf8
    }
  }

  /// An object whose values are strings or null.
  func json(of cells: [RowScanner.Cell], line: Int) throws(Malformed) -> [UInt8] {
    guard keys.dropFirst(cells.count).allSatisfy(\.isEmpty) else {
      throw Malformed("line \(line): the row has \(cells.count) columns, but the header in line \(headerLine) has \(keys.count)")
    }
    var json: [UInt8] = []
    json.reserveCapacity(cells.reduce(2) { $0 + $1.text.count + 24 })
    json.append(UInt8(ascii: "{"))
    for (index, cell) in cells.enumerated() {
      guard index < keys.count, !keys[index].isEmpty else {
        if cell.isBlank { continue }
        throw Malformed("line \(line): column \(index + 1) has a value, but no name in the header in line \(headerLine)")
      }
      if json.count > 1 { json.append(.comma) }
      json += keys[index]
      if cell.text.isEmpty, !cell.isQuoted {
        json += "null".utf8
      } else {
        let isGuarded: Bool = removesGuards && cell.text.first == .apostrophe && Self.needsGuard(cell.text)
        RowText.append(quoting: isGuarded ? Array(cell.text.dropFirst()) : cell.text, to: &json)
      }
    }
    json.append(UInt8(ascii: "}"))
    return json
  }

  // MARK: writing

  static func header(_ names: [String]) -> [UInt8] { RowScanner.byteOrderMark + row(names.map { cell(Array($0.utf8)) }) }

  static func row(of json: [UInt8], columns: [String]) -> [UInt8] {
    let values: [String: ArraySlice<UInt8>] = Dictionary(RowText.members(of: json).map { ($0.name, $0.value) }) { first, _ in first }
    return row(
      columns.map { name in
        guard let value: ArraySlice<UInt8> = values[name], !value.elementsEqual("null".utf8) else { return [] }
        if value.first == .quote { return cell(RowText.unquoted(value)) }
        let isLiteral: Bool = ["true", "false"].contains { value.elementsEqual($0.utf8) }
        return isLiteral || Double(String(decoding: value, as: UTF8.self)) != nil ? Array(value) : cell(Array(value))
      })
  }

  private static func row(_ cells: [[UInt8]]) -> [UInt8] { Array(cells.joined(separator: [UInt8.comma])) + [.lineFeed] }

  private static func cell(_ text: [UInt8]) -> [UInt8] {
    var cell: [UInt8] = needsGuard(text) ? [.quote, .apostrophe] : [.quote]
    for byte in text {
      if byte == .quote { cell.append(byte) }
      cell.append(byte)
    }
    cell.append(.quote)
    return cell
  }

  /// Also true for text that only looks guarded, so that removing one apostrophe always gives the original.
  private static func needsGuard(_ text: [UInt8]) -> Bool {
    guard let start: Int = text.firstIndex(where: { $0 != .apostrophe && $0 != .space }) else { return false }
    return text[start] < .space || formulaSigns.contains { text[start...].starts(with: $0) }
  }

  /// East Asian spreadsheets also take the wide forms.
  private static let formulaSigns: [[UInt8]] = "=+-@\u{FF1D}\u{FF0B}\u{FF0D}\u{FF20}".map { Array($0.utf8) }
}
