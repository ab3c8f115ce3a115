internal import TernEngine

/// The rows of a file that is one JSON array of objects, as `sqlite3 -json` and PostgreSQL's `json_agg` write it.
final class JSONArray: ImportRows {
  private enum Expectation { case openingBracket, firstObject, separator, object }

  private(set) var line: Int = 0
  private var scanner: RowScanner
  private var expectation: Expectation = .openingBracket

  /// False once it is known that PostgreSQL's COPY has not written the file, and so has not doubled its backslashes.
  private var mayBeEscapedByCopy: Bool

  init(scanner: RowScanner, format: TransferOptions.Format?) {
    self.scanner = scanner
    mayBeEscapedByCopy = format == nil
  }

  var offset: Int { scanner.offset }

  /// Another array may follow the first, as in files that were joined.
  func next() throws -> [UInt8]? {
    while let byte: UInt8 = try scanner.nextVisibleByte() {
      line = scanner.line
      switch (expectation, Unicode.Scalar(byte)) {
      case (.openingBracket, "["): expectation = .firstObject
      case (.firstObject, "]"), (.separator, "]"): expectation = .openingBracket
      case (.separator, ","): expectation = .object
      case (.firstObject, "{"), (.object, "{"):
        expectation = .separator
        let object: [UInt8] = try restOfObject()
        try checkBackslashes(in: object)
        return object
      case (.openingBracket, _): throw Malformed("line \(line): there is text after the end of the array")
      case (.separator, _): throw Malformed("line \(line): expected a comma or the end of the array")
      default: throw Malformed("line \(line): expected an object in the array, found '\(printable([byte]))'")
      }
    }
    guard expectation == .openingBracket else { throw Malformed("line \(line): the array is never closed") }
    return nil
  }

  private func checkBackslashes(in object: [UInt8]) throws(Malformed) {
    guard mayBeEscapedByCopy, object.contains(.backslash) else { return }
    // COPY writes the whole array on one line.
    mayBeEscapedByCopy = line == 1 && JSONLines.format(shownBy: object) != .jsonl
    guard mayBeEscapedByCopy else { return }
    throw Malformed(
      "line \(line): the doubled backslashes are ambiguous: if PostgreSQL's COPY wrote the array, print it by "
        + "psql -At instead, or else add --format jsonl")
  }

  /// Joins the lines of the object whose opening brace was just read. The server validates it.
  private func restOfObject() throws -> [UInt8] {
    var text: [UInt8] = [UInt8(ascii: "{")]
    var depth: Int = 1
    var isInString: Bool = false
    var isEscaped: Bool = false
    while depth > 0 {
      guard let byte: UInt8 = try scanner.nextByte() else {
        throw Malformed("line \(line): the object is never closed")
      }
      if isInString {
        isInString = isEscaped || byte != .quote
        isEscaped = !isEscaped && byte == .backslash
      } else if byte <= .space {
        // One space stays, so that `1 2` does not become a number.
        if text.last != .space { text.append(.space) }
        continue
      } else {
        isInString = byte == .quote
        if byte == UInt8(ascii: "{") { depth += 1 }
        if byte == UInt8(ascii: "}") { depth -= 1 }
      }
      text.append(byte)
    }
    return text
  }
}
