internal import TernEngine

/// The errors are RedisJSON's, also those without a code: libraries go by their words.
extension CommandError {
  static var notADocument: CommandError { CommandError("Existing key has wrong Redis type") }
  static var noDocument: CommandError {
    CommandError("ERR could not perform this operation on a key that doesn't exist")
  }

  @inline(never)
  static func wrongKind(_ expected: StaticString, found: some StringProtocol) -> CommandError {
    CommandError("WRONGTYPE wrong type of path value - expected \(expected) but found \(found)")
  }
}

/// The key is argument 1, and the path argument 2, unless an index says otherwise.
extension Call {
  /// nil if the key does not exist.
  func document(at index: Int = 1) throws(CommandError) -> JSONView? {
    guard let entry: Entry = database.find(key(index)) else { return nil }
    guard let document: JSONView = JSONView.document(entry) else { throw .notADocument }
    return document
  }

  /// As `changeValue`.
  func changeDocument(
    at index: Int = 1, event: StaticString, isLogged: Bool = true,
    _ body: (ValueBlock?, ValueHeap) throws(CommandError) -> ValueBlock?
  ) throws(CommandError) {
    do {
      try changeValue(of: JSONDocument.self, at: index, event: event, isLogged: isLogged, body)
    } catch {
      throw error == .wrongType ? .notADocument : error
    }
  }

  /// The root if there is no such argument.
  func path(at index: Int = 2) throws(CommandError) -> JSONPath {
    index < count ? try JSONPath(self[index].buffer) : .root
  }

  func limitArguments(to countMax: Int) throws(CommandError) { if count > countMax { throw wrongArity } }
  var wrongArity: CommandError { .wrongArity(command.pointee.fullName) }

  func index(at index: Int) throws(CommandError) -> Int {
    Int(try integer(index, or: CommandError("Couldn't parse as integer")))
  }

  /// A JSON argument of the commands whose syntax errors have a code.
  func operand(at index: Int) throws(CommandError) -> [UInt8] {
    do { return try JSONParser.canonical(self[index].buffer).text } catch { throw CommandError("ERR \(error.line)") }
  }

  /// - Parameter isVerbatim: quotes the path as it was sent, not with `$`
  @inline(never)
  func missing(_ detail: StaticString = "", at index: Int = 2, isVerbatim: Bool = false) -> CommandError {
    let path: [UInt8] =
      index >= count
      ? [isVerbatim ? .dot : UInt8(ascii: "$")] : isVerbatim ? bytes(index) : JSONPath.standardized(self[index].buffer)
    return CommandError("ERR Path '\(String(decoding: path.prefix(1024), as: UTF8.self))' does not exist\(detail)")
  }
}

/// Bounds what one command reads from one document. Matches that contain each other could otherwise make a huge reply
/// of a small one.
struct ReadLimit {
  private let bytesMax: Int
  private var bytes: Int = 0

  init(_ document: JSONView) { bytesMax = min((64 << 20) + 16 * document.textByteCount, 1 << 30) }

  mutating func spend(_ count: Int) throws(CommandError) {
    bytes += count
    guard bytes <= bytesMax else {
      throw CommandError("ERR the result is too large: more than \(bytesMax) bytes for this document")
    }
  }
}

extension JSONPath {
  /// All matches; for the older form, only the first.
  @inline(never)
  func matches(in document: JSONView) throws(CommandError) -> [JSONView] {
    var matches: [JSONView] = []
    try forEachMatch(in: document) {
      matches.append($0)
      return !isLegacy
    }
    return matches
  }
}
