internal import TernEngine

/// The rows of a file in one format, as JSON objects.
protocol ImportRows: AnyObject {
  /// Where the latest row begins.
  var line: Int { get }
  /// The number of bytes that were read.
  var offset: Int { get }
  /// The options of RECORDS IMPORT that the rows so far need.
  var rules: [String] { get }
  var warnings: ImportWarnings { get }

  /// Skips empty rows. nil at the end.
  func next() throws -> [UInt8]?
}

extension ImportRows {
  var rules: [String] { [] }
  var warnings: ImportWarnings { ImportWarnings() }
}

/// Finds the format of a file from its first bytes.
enum ImportFile {
  private static let headBytes: Int = 1 << 18

  /// - Parameter reopen: gives another reader of the same file; nil for a pipe
  static func rows(
    of source: @escaping ChunkSource, reopen: (() -> ChunkSource)?, options: TransferOptions, fields: [DeclaredField]
  ) throws -> any ImportRows {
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
    let scanner = RowScanner(head, then: isWhole ? nil : source)
    // A part of a line could be misleading.
    let wholeLines: [UInt8] = isWhole ? head : Array(head.prefix(head.lastIndex(of: .lineFeed) ?? 0))
    func lookAhead() -> RowScanner { RowScanner(reopen == nil ? wholeLines : [], then: reopen?()) }

    let start: [UInt8] = Array(head.lazy.filter { $0 > .space }.prefix(2))
    let isArray: Bool = start.elementsEqual("[{".utf8) || start.elementsEqual("[]".utf8)
    // A type without fields may be stored as an array.
    if isArray, !fields.isEmpty, options.format != .csv {
      guard options.format != .copy else { throw Malformed("--format copy cannot read an array: print it by psql -At") }
      return JSONArray(scanner: scanner, format: options.format)
    }
    let isJSON: Bool = start.first == UInt8(ascii: "{") || isArray
    let hasObjects: Bool =
      switch options.format {
      case .csv: false
      case .jsonl: true
      case .copy: isJSON || fields.isEmpty
      case nil: isJSON
      }
    if start.isEmpty || hasObjects {
      return JSONLines(scanner: scanner, lookAhead: lookAhead, format: options.format)
    }
    guard let table = CSVTable(findingHeaderIn: head, fields: fields.map(\.name), options: options) else {
      let names: String = fields.map(\.name).joined(separator: ", ")
      let isUTF8: Bool = String(validating: wholeLines, as: UTF8.self) != nil
      let hint: String = isUTF8 ? "" : ". Its text is not UTF-8: save the file in that encoding"
      throw Malformed("the file has no header that names any of the fields \(names)\(hint)")
    }
    return try TableRows(
      table, scanner: scanner, lookAhead: lookAhead, hasByteOrderMark: hasMark, options: options, fields: fields)
  }
}
