/// The text format of PostgreSQL's COPY: cells have no quotes, backslashes escape, and `\N` is NULL.
enum CopyText {
  static let null: [UInt8] = Array("\\N".utf8)
  /// The line with which a dump ends its rows.
  static let endMark: [UInt8] = Array("\\.".utf8)

  private static let controls: [Unicode.Scalar: UInt8] = ["b": 8, "t": 9, "n": 10, "v": 11, "f": 12, "r": 13]

  /// The cells as CSV would have them: NULL is empty, and any text is quoted.
  static func cells(of line: [UInt8], delimiter: UInt8, nulls: [[UInt8]]) -> [RowScanner.Cell] {
    split(line, at: delimiter).map { raw in
      let isNull: Bool = nulls.contains { $0.elementsEqual(raw) }
      return isNull ? RowScanner.Cell() : RowScanner.Cell(text: unescaped(raw), isQuoted: true)
    }
  }

  /// Whether a line with tabs proves that COPY has written it (true) or has not (false); nil if it proves neither.
  static func isAuthor(of line: [UInt8]) -> Bool? {
    let cells: [ArraySlice<UInt8>] = line.split(separator: .tab, omittingEmptySubsequences: false)
    if cells.contains(where: { $0.elementsEqual(null) }) { return true }
    return cannotHaveWritten(line) ? false : nil
  }

  /// Whether a line with tabs has a backslash that COPY would have doubled, or a cell that is quoted as in CSV.
  static func cannotHaveWritten(_ line: [UInt8]) -> Bool {
    line.split(separator: .tab).contains { !$0.elementsEqual(null) && (hasForeignEscape($0) || hasDoubledQuotes($0)) }
  }

  /// Whether a cell has backslashes, and each of them begins an escape that COPY writes.
  static func hasOnlyOwnEscapes(_ cell: [UInt8]) -> Bool { cell.contains(.backslash) && !hasForeignEscape(cell[...]) }

  private static func hasForeignEscape(_ cell: ArraySlice<UInt8>) -> Bool {
    var rest: ArraySlice<UInt8> = cell
    while let start: Int = rest.firstIndex(of: .backslash) {
      guard let letter: UInt8 = rest[start...].dropFirst().first, "btnvfr\\".utf8.contains(letter) else { return true }
      rest = rest[start...].dropFirst(2)
    }
    return false
  }

  /// As CSV writes a text that contains quotes.
  private static func hasDoubledQuotes(_ cell: ArraySlice<UInt8>) -> Bool {
    guard cell.count > 2, cell.first == .quote, cell.last == .quote else { return false }
    let inner: ArraySlice<UInt8> = cell.dropFirst().dropLast()
    return zip(inner, inner.dropFirst()).contains { $0 == .quote && $1 == .quote }
  }

  private static func split(_ line: [UInt8], at delimiter: UInt8) -> [ArraySlice<UInt8>] {
    var cells: [ArraySlice<UInt8>] = []
    var start: Int = 0
    var index: Int = 0
    while index < line.count {
      if line[index] == delimiter {
        cells.append(line[start..<index])
        start = index + 1
      }
      index += line[index] == .backslash ? 2 : 1
    }
    return cells + [line[start...]]
  }

  private static func unescaped(_ cell: ArraySlice<UInt8>) -> [UInt8] {
    var text: [UInt8] = []
    var rest: ArraySlice<UInt8> = cell
    while let byte: UInt8 = rest.popFirst() {
      text.append(byte == .backslash ? takeEscapedByte(from: &rest) ?? byte : byte)
    }
    return text
  }

  /// Reads what follows a backslash: a letter, up to three octal digits, or `x` and up to two hexadecimal digits.
  private static func takeEscapedByte(from rest: inout ArraySlice<UInt8>) -> UInt8? {
    let isHexadecimal: Bool = rest.first == UInt8(ascii: "x")
    let radix: Int = isHexadecimal ? 16 : 8
    let candidates: ArraySlice<UInt8> = isHexadecimal ? rest.dropFirst().prefix(2) : rest.prefix(3)
    let digits: ArraySlice<UInt8> = candidates.prefix { Int(String(Unicode.Scalar($0)), radix: radix) != nil }
    guard let number = Int(String(decoding: digits, as: UTF8.self), radix: radix) else {
      return rest.popFirst().map { controls[Unicode.Scalar($0)] ?? $0 }
    }
    rest = rest[digits.endIndex...]
    return UInt8(truncatingIfNeeded: number)
  }
}
