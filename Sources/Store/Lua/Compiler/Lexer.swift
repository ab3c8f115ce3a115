internal import CTern

/// A syntax error and its line.
struct SyntaxError: Error {
  /// Quotes the script, which need not be UTF-8.
  var message: [UInt8]
  var line: Int32
}

enum Token: UInt8 {
  case and, `break`, `do`, `else`, elseif, end, `false`, `for`, function, `if`, `in`, local, `nil`, not, or, `repeat`,
    `return`, then,
    `true`,
    until, `while`
  case plus, minus, star, slash, percent, caret, hash, equal, notEqual, lessEqual, greaterEqual, less, greater, assign
  case openParen, closeParen, openBrace, closeBrace, openBracket, closeBracket, semicolon, colon, comma, dot, concat,
    dots
  case name, string, number, eof
  /// A byte that begins no token.
  case unknown

  static let reserved = [
    "and", "break", "do", "else", "elseif", "end", "false", "for", "function", "if", "in", "local", "nil", "not", "or",
    "repeat", "return",
    "then", "true", "until", "while",
  ]
  private static let signs = [
    "+", "-", "*", "/", "%", "^", "#", "==", "~=", "<=", ">=", "<", ">", "=", "(", ")", "{", "}", "[", "]", ";", ":",
    ",", ".", "..", "...",
    "<name>", "<string>", "<number>", "<eof>", "?",
  ]
  var text: String { (Token.reserved + Token.signs)[Int(rawValue)] }
}

/// Takes a script apart into tokens. `text` and `number` say more about the last one.
struct Lexer {
  private let source: [UInt8]
  private var at = 0
  private var tokenStart = 0
  private(set) var line: Int32 = 1
  private(set) var text: Int32 = 0
  private(set) var number = 0.0
  var texts = Texts.initial

  init(_ source: UnsafeRawBufferPointer) {
    // Two zeros at the end spare a check for each byte that is looked at ahead.
    self.source = Array(source) + [0, 0]
  }

  private var isAtEnd: Bool { at >= source.count - 2 }
  private mutating func skipLine() { while !isAtEnd, source[at] != 10, source[at] != 13 { at += 1 } }

  // MARK: errors

  func fail(_ message: String) -> SyntaxError { SyntaxError(message: Array(message.utf8), line: line) }
  func fail(_ message: String, near text: [UInt8]) -> SyntaxError {
    SyntaxError(message: Array("\(message) near '".utf8) + text + [UInt8(ascii: "'")], line: line)
  }

  /// Where the last token lies.
  var tokenRange: Range<Int> { tokenStart..<max(tokenStart, min(at, source.count - 2)) }
  private var tokenText: [UInt8] { text(at: tokenRange) }

  /// A token as the script has it.
  func text(at tokenRange: Range<Int>) -> [UInt8] {
    if tokenRange.count == 1, source[tokenRange.lowerBound] < 32 || source[tokenRange.lowerBound] == 127 {
      return Array("char(\(source[tokenRange.lowerBound]))".utf8)
    }
    return Array(source[tokenRange])
  }

  func isNUL(at tokenRange: Range<Int>) -> Bool { tokenRange.count == 1 && source[tokenRange.lowerBound] == 0 }

  static let end = Array("<eof>".utf8)

  // MARK: tokens

  private mutating func take(_ byte: UInt8) -> Bool {
    guard source[at] == byte, !isAtEnd else { return false }
    at += 1
    return true
  }

  /// After the first byte of a line's end: "\r\n" and "\n\r" are one.
  private mutating func endLine(_ first: UInt8) {
    _ = take(first == 10 ? 13 : 10)
    line += 1
  }

  mutating func next() throws(SyntaxError) -> Token {
    while !isAtEnd {
      tokenStart = at
      let byte = source[at]
      at += 1
      switch byte {
      case 10, 13: endLine(byte)
      case 32, 9, 11, 12: continue
      case UInt8(ascii: "-"):
        if !take(byte) { return .minus }
        try skipComment()
      case UInt8(ascii: "["):
        if let level = longBracket() { return try longString(level, "string") }
        if source[at] == UInt8(ascii: "=") {
          while take(UInt8(ascii: "=")) {}
          throw fail("invalid long string delimiter", near: tokenText)
        }
        return .openBracket
      case UInt8(ascii: "="): return take(UInt8(ascii: "=")) ? .equal : .assign
      case UInt8(ascii: "<"): return take(UInt8(ascii: "=")) ? .lessEqual : .less
      case UInt8(ascii: ">"): return take(UInt8(ascii: "=")) ? .greaterEqual : .greater
      case UInt8(ascii: "~"): return take(UInt8(ascii: "=")) ? .notEqual : .unknown
      case UInt8(ascii: "\""), UInt8(ascii: "'"): return try shortString(byte)
      case UInt8(ascii: "."):
        if take(byte) { return take(byte) ? .dots : .concat }
        if Lexer.isDigit(source[at]) { return try numeral() }
        return .dot
      case UInt8(ascii: "+"): return .plus
      case UInt8(ascii: "*"): return .star
      case UInt8(ascii: "/"): return .slash
      case UInt8(ascii: "%"): return .percent
      case UInt8(ascii: "^"): return .caret
      case UInt8(ascii: "#"): return .hash
      case UInt8(ascii: "("): return .openParen
      case UInt8(ascii: ")"): return .closeParen
      case UInt8(ascii: "{"): return .openBrace
      case UInt8(ascii: "}"): return .closeBrace
      case UInt8(ascii: "]"): return .closeBracket
      case UInt8(ascii: ";"): return .semicolon
      case UInt8(ascii: ":"): return .colon
      case UInt8(ascii: ","): return .comma
      default:
        if Lexer.isDigit(byte) { return try numeral() }
        guard Lexer.isLetter(byte) else { return .unknown }
        while Lexer.isLetter(source[at]) || Lexer.isDigit(source[at]) { at += 1 }
        text = texts.enter(source[tokenStart..<at])
        return Int(text) < Token.reserved.count ? Token(rawValue: UInt8(text)) ?? .name : .name
      }
    }
    tokenStart = at
    return .eof
  }

  static func isDigit(_ byte: UInt8) -> Bool { byte &- 48 < 10 }
  static func isLetter(_ byte: UInt8) -> Bool { (byte | 32) &- 97 < 26 || byte == UInt8(ascii: "_") }

  // MARK: comments and strings

  private mutating func skipComment() throws(SyntaxError) {
    if take(UInt8(ascii: "[")), let level = longBracket() {
      _ = try longString(level, "comment")
    } else {
      skipLine()
    }
  }

  /// After a `[`: how many `=` follow before the next `[`, if there is one.
  private mutating func longBracket() -> Int? {
    var end = at
    while source[end] == UInt8(ascii: "=") { end += 1 }
    guard source[end] == UInt8(ascii: "[") else { return nil }
    let level = end - at
    at = end + 1
    return level
  }

  private mutating func longString(_ level: Int, _ what: String) throws(SyntaxError) -> Token {
    if take(13) { endLine(13) } else if take(10) { endLine(10) }
    var bytes: [UInt8] = []
    while !isAtEnd {
      let byte = source[at]
      at += 1
      if byte == 10 || byte == 13 {
        endLine(byte)
        bytes.append(10)
        continue
      }
      if byte == UInt8(ascii: "]") {
        var end = at
        while source[end] == UInt8(ascii: "="), end - at < level { end += 1 }
        if end - at == level, source[end] == byte {
          at = end + 1
          if what != "comment" { text = texts.enter(bytes[...]) }
          return .string
        }
      }
      bytes.append(byte)
    }
    throw fail("unfinished long \(what)", near: Lexer.end)
  }

  private mutating func shortString(_ quote: UInt8) throws(SyntaxError) -> Token {
    let start = at
    while source[at] != quote, source[at] != UInt8(ascii: "\\"), source[at] != 10, source[at] != 13, !isAtEnd {
      at += 1
    }
    if take(quote) {
      text = texts.enter(source[start..<(at - 1)])
      return .string
    }
    var bytes = Array(source[start..<at])
    while !take(quote) {
      if isAtEnd { throw fail("unfinished string", near: Lexer.end) }
      if source[at] == 10 || source[at] == 13 { throw fail("unfinished string", near: tokenText) }
      let byte = source[at]
      at += 1
      if byte != UInt8(ascii: "\\") { bytes.append(byte) } else { bytes.append(try escape()) }
    }
    text = texts.enter(bytes[...])
    return .string
  }

  private mutating func escape() throws(SyntaxError) -> UInt8 {
    if isAtEnd { throw fail("unfinished string", near: Lexer.end) }
    let byte = source[at]
    at += 1
    switch byte {
    case UInt8(ascii: "n"): return 10
    case UInt8(ascii: "t"): return 9
    case UInt8(ascii: "r"): return 13
    case UInt8(ascii: "a"): return 7
    case UInt8(ascii: "b"): return 8
    case UInt8(ascii: "f"): return 12
    case UInt8(ascii: "v"): return 11
    case 10, 13:
      endLine(byte)
      return 10
    default:
      guard Lexer.isDigit(byte) else { return byte }
      var code = Int(byte) - 48
      for _ in 0..<2 where Lexer.isDigit(source[at]) {
        code = code * 10 + Int(source[at]) - 48
        at += 1
      }
      guard code < 256 else {
        // The digits are not shown: they are not part of the string yet.
        let shown = tokenText
        throw fail(
          "escape sequence too large",
          near: Array(shown[..<(shown.lastIndex(of: UInt8(ascii: "\\")) ?? shown.endIndex)]))
      }
      return UInt8(code)
    }
  }

  // MARK: numbers

  private mutating func numeral() throws(SyntaxError) -> Token {
    while Lexer.isDigit(source[at]) || source[at] == UInt8(ascii: ".") { at += 1 }
    if source[at] | 32 == UInt8(ascii: "e") {
      at += 1
      if source[at] == UInt8(ascii: "+") || source[at] == UInt8(ascii: "-") { at += 1 }
    }
    while Lexer.isLetter(source[at]) || Lexer.isDigit(source[at]) { at += 1 }
    let digits = Array(source[tokenStart..<at]) + [0]
    let used = digits.withUnsafeBytes { bytes in
      bytes.baseAddress.map { tern_parse_number($0.assumingMemoryBound(to: CChar.self), &number) } ?? 0
    }
    guard used == digits.count - 1 else { throw fail("malformed number", near: tokenText) }
    return .number
  }
}
