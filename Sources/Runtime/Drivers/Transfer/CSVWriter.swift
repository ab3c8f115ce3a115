internal import TernEngine

/// Writes records as the rows of a CSV file. Text is always quoted, and nothing stands for nil.
struct CSVWriter {
  let columns: [String]
  /// The file is for programs: it has no byte order mark and no `FormulaGuard`.
  var isPlain: Bool = false

  /// An import recognizes the export for spreadsheets by its byte order mark, or else by the quotes around all names.
  var header: [UInt8] {
    guard isPlain else { return RowScanner.byteOrderMark + Self.line(of: columns.map { cell(Array($0.utf8)) }) }
    let names: [[UInt8]] = columns.map { name in
      let needsQuotes: Bool = name.utf8.contains { $0 <= .space || ",;|\"".utf8.contains($0) }
      return needsQuotes ? cell(Array(name.utf8)) : Array(name.utf8)
    }
    return Self.line(of: names)
  }

  func row(of json: [UInt8]) -> [UInt8] {
    let members: [(String, ArraySlice<UInt8>)] = RowText.members(of: json).map { ($0.name, $0.value) }
    let values: [String: ArraySlice<UInt8>] = Dictionary(members) { first, _ in first }
    return Self.line(of: columns.map { values[$0].map(cell(ofJSON:)) ?? [] })
  }

  private func cell(ofJSON value: ArraySlice<UInt8>) -> [UInt8] {
    if value.elementsEqual("null".utf8) { return [] }
    if value.first == .quote { return cell(RowText.unquoted(value)) }
    let isBoolean: Bool = ["true", "false"].contains { value.elementsEqual($0.utf8) }
    return isBoolean || Double(String(decoding: value, as: UTF8.self)) != nil ? Array(value) : cell(Array(value))
  }

  private func cell(_ text: [UInt8]) -> [UInt8] {
    var cell: [UInt8] = [.quote]
    for byte in isPlain ? text : FormulaGuard.adding(to: text) {
      if byte == .quote { cell.append(byte) }
      cell.append(byte)
    }
    cell.append(.quote)
    return cell
  }

  private static func line(of cells: [[UInt8]]) -> [UInt8] {
    Array(cells.joined(separator: [UInt8.comma])) + [.lineFeed]
  }
}
