internal import TernEngine

/// JSON.GET and JSON.MGET.
enum TextReads {
  /// What JSON.GET puts between the tokens.
  private struct Format {
    var indent: [UInt8] = []
    var newline: [UInt8] = []
    var space: [UInt8] = []

    var isCompact: Bool { indent.isEmpty && newline.isEmpty && space.isEmpty }

    @inline(never)
    func apply(to text: [UInt8], limit: ReadLimit) throws(CommandError) -> [UInt8] {
      var (output, limit): ([UInt8], ReadLimit) = ([], limit)
      var (offset, depth): (Int, Int) = (0, 0)
      func breakLine() throws(CommandError) {
        try limit.spend(newline.count + depth * indent.count)
        output += newline
        for _ in 0..<depth { output += indent }
      }
      while offset < text.count {
        let byte: UInt8 = text[offset]
        var end: Int = offset + 1
        if byte == .quote { end = text.withView { Scan.string($0.start + offset, $0.end) - $0.start } }
        if byte.isOpener, text[end].isCloser { end += 1 }
        if byte.isCloser {
          depth -= 1
          try breakLine()
        }
        output += text[offset..<end]
        if byte == .colon {
          try limit.spend(space.count)
          output += space
        } else if byte == .comma || (byte.isOpener && end == offset + 1) {
          depth += byte == .comma ? 0 : 1
          try breakLine()
        }
        offset = end
      }
      return output
    }
  }

  static func get(_ call: Call) throws(CommandError) {
    guard call.count == 2 || (call.count == 3 && JSONPath.isRoot(call[2].buffer)) else { return try getParts(call) }
    guard let document: JSONView = try call.document() else { return call.reply.null() }
    if call.count == 2 || call[2].buffer[0] == .dot {
      document.writeBulk(to: call.reply)
    } else {
      document.writeBulk(to: call.reply, isInArray: true)
    }
  }

  @inline(never)
  private static func getParts(_ call: Call) throws(CommandError) {
    var (format, indexes, next): (Format, [Int], Int) = (Format(), [], 2)
    while next < call.count {
      if call.is(next, "INDENT") || call.is(next, "NEWLINE") || call.is(next, "SPACE") {
        guard next + 1 < call.count else { throw call.wrongArity }
        let text: [UInt8] = call.bytes(next + 1)
        if call.is(next, "INDENT") {
          format.indent = text
        } else if call.is(next, "SPACE") {
          format.space = text
        } else {
          format.newline = text
        }
        next += 1
      } else if !call.is(next, "NOESCAPE") {
        indexes.append(next)
      }
      next += 1
    }
    guard let document: JSONView = try call.document() else { return call.reply.null() }
    var (text, limit): ([UInt8], ReadLimit) = ([], ReadLimit(document))
    if indexes.count > 1 {
      text = try object(of: indexes, call, document)
    } else {
      let path: JSONPath = try call.path(at: indexes.first ?? call.count)
      let matches: [JSONView] = try path.matches(in: document)
      if matches.count == 1, format.isCompact { return matches[0].writeBulk(to: call.reply, isInArray: !path.isLegacy) }
      guard !path.isLegacy || !matches.isEmpty else { throw call.missing(at: indexes.first ?? call.count) }
      try append(matches, isInArray: !path.isLegacy, to: &text, limit: &limit)
    }
    call.reply.bulk(format.isCompact ? text : try format.apply(to: text, limit: limit))
  }

  /// An object with a member for each of several paths. One path with `$` makes all values arrays.
  private static func object(of indexes: [Int], _ call: Call, _ document: JSONView) throws(CommandError) -> [UInt8] {
    var paths: [JSONPath] = []
    for index in indexes { paths.append(try call.path(at: index)) }
    let isLegacy: Bool = paths.allSatisfy { $0.isLegacy }
    var (text, limit, seen): ([UInt8], ReadLimit, Set<[UInt8]>) = ([], ReadLimit(document), [])
    var evaluator: PathEvaluator = PathEvaluator(document, tracksLocation: false)
    for (index, path) in zip(indexes, paths) where seen.insert(call.bytes(index)).inserted {
      var matches: [JSONView] = []
      try evaluator.run(path.segments) { value, _ in
        matches.append(value)
        return !isLegacy
      }
      guard !isLegacy || !matches.isEmpty else { throw call.missing(at: index, isVerbatim: true) }
      text.append(text.isEmpty ? .openBrace : .comma)
      text += JSONString.quoted(call.bytes(index))
      text.append(.colon)
      try append(matches, isInArray: !isLegacy, to: &text, limit: &limit)
    }
    text.append(.closeBrace)
    return text
  }

  private static func append(_ matches: [JSONView], isInArray: Bool, to text: inout [UInt8], limit: inout ReadLimit)
    throws(CommandError)
  {
    for match in matches { try limit.spend(match.textByteCount + 1) }
    if isInArray { text.append(.openBracket) }
    for (i, match) in matches.enumerated() {
      if i > 0 { text.append(.comma) }
      match.appendText(to: &text)
    }
    if isInArray { text.append(.closeBracket) }
  }

  static func getMany(_ call: Call) throws(CommandError) {
    let path: JSONPath = try call.path(at: call.count - 1)
    // An error cannot follow the start of the reply, so the limits are checked first.
    var documents: [JSONView?] = []
    for index in 1..<call.count - 1 {
      documents.append(call.database.find(call.key(index)).flatMap(JSONView.document))
      guard let document: JSONView = documents[index - 1], !path.isSingular else { continue }
      var limit: ReadLimit = ReadLimit(document)
      for match in try path.matches(in: document) { try limit.spend(match.textByteCount + 1) }
    }
    call.reply.array(documents.count)
    for document in documents where !call.reply.isMuted {
      guard let document, let matches: [JSONView] = try? path.matches(in: document), !path.isLegacy || !matches.isEmpty
      else {
        call.reply.null()
        continue
      }
      if matches.count == 1 {
        matches[0].writeBulk(to: call.reply, isInArray: !path.isLegacy)
      } else {
        var (text, limit): ([UInt8], ReadLimit) = ([], ReadLimit(document))
        try append(matches, isInArray: true, to: &text, limit: &limit)
        call.reply.bulk(text)
      }
    }
  }
}
