internal import TernEngine

/// The rows of a file with one JSON object on each line, also as PostgreSQL's COPY escapes it.
final class JSONLines: ImportRows {
  private static let objectBytesMax: Int = 16 << 20

  private(set) var line: Int = 0
  private var scanner: RowScanner
  /// nil while it is unknown whether COPY has doubled the backslashes.
  private var format: TransferOptions.Format?
  private let lookAhead: () -> RowScanner

  /// - Parameter lookAhead: reads from the start: the whole file if that is possible, and otherwise its head
  init(scanner: RowScanner, lookAhead: @escaping () -> RowScanner, format: TransferOptions.Format?) {
    self.scanner = scanner
    self.lookAhead = lookAhead
    self.format = format
  }

  var offset: Int { scanner.offset }

  func next() throws -> [UInt8]? {
    while let text: [UInt8] = try scanner.nextLine() {
      guard text.contains(where: { $0 > .space }) else { continue }
      line = scanner.line
      if format == nil, text.contains(.backslash) { format = try Self.format(shownBy: text) ?? formatOfOtherLines() }
      return format == .copy ? RowText.unescaped(text[...]) : try completed(text)
    }
    return nil
  }

  /// Adds lines until the object is closed, since `row_to_json` keeps the line breaks of a `json` column.
  private func completed(_ first: [UInt8]) throws -> [UInt8] {
    var text: [UInt8] = first
    var (depth, index): (Int, Int) = (0, 0)
    var isInString: Bool = false
    while true {
      while index < text.count {
        switch text[index] {
        case .backslash: index += 1
        case .quote: isInString.toggle()
        case UInt8(ascii: "{") where !isInString: depth += 1
        case UInt8(ascii: "}") where !isInString: depth -= 1
        default: break
        }
        index += 1
      }
      guard depth > 0, !isInString else { return text }
      guard text.count < Self.objectBytesMax, let more: [UInt8] = try scanner.nextLine() else {
        throw Malformed("line \(line): the object is never closed")
      }
      text += [.space] + more
    }
  }

  private func formatOfOtherLines() throws -> TransferOptions.Format {
    var others: RowScanner = lookAhead()
    while let text: [UInt8] = try others.nextLine() {
      if let format: TransferOptions.Format = Self.format(shownBy: text) { return format }
    }
    throw Malformed(
      "line \(line): the doubled backslashes are ambiguous: "
        + "add --format copy if PostgreSQL's COPY wrote the file, or else --format jsonl")
  }

  /// nil if the line makes sense both as it is, and with half of its backslashes.
  static func format(shownBy line: [UInt8]) -> TransferOptions.Format? {
    var rest: ArraySlice<UInt8> = line[...]
    var quotes: Int = 0
    while let start: Int = rest.firstIndex(of: .backslash) {
      quotes += rest[..<start].count { $0 == .quote }
      // JSON has no backslash outside of strings.
      if quotes.isMultiple(of: 2) { return .copy }
      rest = rest[start...].drop { $0 == .backslash }
      let count: Int = rest.startIndex - start
      guard let next: UInt8 = rest.first else { return nil }
      // COPY doubles each backslash. So it never writes `\n`, nor `\\d`, whose half `\d` would not be JSON.
      if count % 2 == 1 || count % 4 == 2 && !"\"/bfnrtu".utf8.contains(next) { return .jsonl }
      // In `"say \\"hi"`, the quote after the backslashes cannot end the string, since no comma or bracket follows.
      if next == .quote, let after: UInt8 = rest.dropFirst().first(where: { $0 > .space }),
        !",:]}".utf8.contains(after)
      {
        return .copy
      }
      // A bytea is `"\\x01ff"` in JSON, so it has four backslashes after COPY.
      let digits: ArraySlice<UInt8> = rest.dropFirst().prefix { $0 != .quote }
      let isBytea: Bool = line[..<start].last == .quote && next == UInt8(ascii: "x") && digits.count.isMultiple(of: 2)
      if count == 4, isBytea, digits.allSatisfy("0123456789abcdef".utf8.contains) { return .copy }
    }
    return nil
  }
}
