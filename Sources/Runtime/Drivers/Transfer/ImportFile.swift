internal import TernEngine

/// The rows of a file of any format, as JSON objects.
struct ImportFile {
  private static let headBytes: Int = 1 << 18
  private static let objectBytesMax: Int = 16 << 20

  private var scanner: RowScanner
  /// nil for lines of JSON.
  let table: CSVTable?
  /// nil while it is unknown whether COPY has doubled the backslashes.
  private var format: TransferOptions.Format?
  /// Reads from the start: the whole file if that is possible, and otherwise its head.
  private let lookAhead: () -> RowScanner
  /// Where the latest row begins.
  private(set) var line: Int = 0

  /// - Parameter again: another reader of the same file; nil for a pipe
  init(_ source: @escaping ChunkSource, again: ChunkSource?, _ options: TransferOptions, fields: [String]) throws {
    var head: [UInt8] = []
    while head.count < Self.headBytes, case let chunk = try source(), !chunk.isEmpty { head += chunk }
    let isWhole: Bool = head.count < Self.headBytes
    if head.starts(with: [0x50, 0x4B, 3, 4]) || head.starts(with: [0x1F, 0x8B]) {
      throw Malformed("the file is a workbook or an archive: unpack it, or save it as CSV in UTF-8")
    }
    if head.starts(with: [0xFF, 0xFE]) || head.starts(with: [0xFE, 0xFF]) || head.prefix(2).contains(0) {
      throw Malformed("the file is in UTF-16: save it in UTF-8")
    }
    let hasMark: Bool = head.starts(with: RowScanner.byteOrderMark)
    if hasMark { head.removeFirst(RowScanner.byteOrderMark.count) }
    scanner = RowScanner(head, then: isWhole ? nil : source)
    lookAhead = { [head] in RowScanner(again == nil ? head : [], then: again) }
    format = options.format
    let start: [UInt8] = Array(head.lazy.filter { $0 > .space }.prefix(2))
    let isJSON: Bool = start.first == UInt8(ascii: "{") || start.elementsEqual("[{".utf8)
    guard !start.isEmpty, options.format == .csv || options.format == nil && !isJSON else {
      table = nil
      return
    }
    let known: [String] = fields + options.renames.map(\.column)
    guard let found = CSVTable(findingHeaderIn: head, removesGuards: hasMark, isKnown: { RowText.field(for: $0, among: known) != nil })
    else {
      let hint: String = Self.isUTF8(head, isWhole: isWhole) ? "" : ". Its text is not UTF-8: save the file in that encoding"
      throw Malformed("the file has no header that names any of the fields \(fields.joined(separator: ", "))\(hint)")
    }
    table = found
    for _ in 1..<found.headerLine { _ = try scanner.nextLine() }
    let header: [RowScanner.Cell] = try scanner.nextRow(delimiter: found.delimiter) ?? []
    guard header.allSatisfy({ Self.isUTF8($0.text, isWhole: true) }) else {
      throw Malformed("line \(found.headerLine): the header is not UTF-8: save the file in that encoding")
    }
    scanner.skipsSpace = header.dropFirst().allSatisfy { $0.text.first == .space }
  }

  /// - Parameter isWhole: false if the text may end within a character
  private static func isUTF8(_ text: [UInt8], isWhole: Bool) -> Bool {
    let end: Int = isWhole ? text.count : (text.lastIndex(where: { $0 < 0x80 }) ?? 0)
    return String(validating: text[..<end], as: UTF8.self) != nil
  }

  var offset: Int { scanner.offset }

  /// Skips empty rows. nil at the end.
  mutating func next() throws -> [UInt8]? {
    if let table {
      while let cells: [RowScanner.Cell] = try scanner.nextRow(delimiter: table.delimiter) {
        line = scanner.line
        if !cells.allSatisfy(\.isBlank) { return try table.json(of: cells, line: line) }
      }
      return nil
    }
    while let text: [UInt8] = try scanner.nextLine() {
      guard text.contains(where: { $0 > .space }) else { continue }
      line = scanner.line
      if format == nil, text.contains(.backslash) { format = try Self.format(shownBy: text) ?? formatOfOtherLines() }
      return format == .copy ? RowText.unescaped(text[...]) : try completed(text)
    }
    return nil
  }

  /// Adds lines until the object is closed, since `row_to_json` keeps the line breaks of a `json` column.
  private mutating func completed(_ first: [UInt8]) throws -> [UInt8] {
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
      "line \(line): the doubled backslashes are ambiguous: add --format copy if PostgreSQL's COPY wrote the file, or else --format jsonl")
  }

  /// nil if the line makes sense both as it is, and with half of its backslashes.
  private static func format(shownBy line: [UInt8]) -> TransferOptions.Format? {
    var rest: ArraySlice<UInt8> = line[...]
    var quotes: Int = 0
    while let start: Int = rest.firstIndex(of: .backslash) {
      quotes += rest[..<start].count { $0 == .quote }
      // JSON has no backslash outside of strings.
      if quotes.isMultiple(of: 2) { return .copy }
      rest = rest[start...].drop { $0 == .backslash }
      let count: Int = rest.startIndex - start
      guard let next: UInt8 = rest.first else { return nil }
      if count % 2 == 1 || count % 4 == 2 && !"\"/bfnrtu".utf8.contains(next) { return .jsonl }
      if next == .quote, let after: UInt8 = rest.dropFirst().first(where: { $0 > .space }), !",:]}".utf8.contains(after) { return .copy }
      let digits: ArraySlice<UInt8> = rest.dropFirst().prefix { $0 != .quote }
      let isBytea: Bool = line[..<start].last == .quote && next == UInt8(ascii: "x") && digits.count.isMultiple(of: 2)
      if count == 4, isBytea, digits.allSatisfy("0123456789abcdef".utf8.contains) { return .copy }
    }
    return nil
  }
}
