internal import TernEngine

/// Reads a query token by token. Punctuation without a meaning separates words, as spaces do.
struct QueryLexer {
  enum Token {
    case end, word, number, field, parameter, quoted, wildcard, unclosedQuote
    case open, close, openBrace, closeBrace, openBracket, closeBracket
    case colon, semicolon, bar, minus, tilde, percent, star, arrow
  }

  let text: Bytes
  let isFirstDialect: Bool
  private(set) var token: Token = .end
  /// The text of the last token that has one, without its sign or quotes, and with its escapes.
  private(set) var value: Bytes = Bytes(start: nil, count: 0)
  /// A star directly precedes or follows the word, number or parameter.
  private(set) var stars: (before: Bool, after: Bool) = (false, false)
  /// Where the last token begins.
  private var offset: Int = 0
  private var position: Int = 0
  private var isInBrackets: Bool = false

  init(_ text: Bytes, isFirstDialect: Bool) {
    (self.text, self.isFirstDialect) = (text, isFirstDialect)
    advance()
  }

  /// As in RediSearch, it names the offset of the last token, and the last text.
  var syntaxError: CommandError { CommandError("Syntax error at offset \(offset) near \(excerpt(value))") }

  var hasStar: Bool { stars.before || stars.after }
  var isPlainWord: Bool { (token == .word || token == .number) && !hasStar }

  var following: Token {
    var copy: QueryLexer = self
    copy.advance()
    return copy.token
  }

  /// `value` without its escapes.
  var unescaped: [UInt8] { Self.unescaped(value) }

  static func unescaped(_ text: Bytes) -> [UInt8] {
    guard text.contains(92) else { return Array(text) }
    var bytes: [UInt8] = []
    bytes.reserveCapacity(text.count)
    var i: Int = 0
    while i < text.count {
      if text[i] == 92, i + 1 < text.count { i += 1 }
      bytes.append(text[i])
      i += 1
    }
    return bytes
  }

  mutating func take(_ expected: Token) -> Bool {
    guard token == expected else { return false }
    advance()
    return true
  }

  mutating func expect(_ expected: Token) throws(CommandError) { if !take(expected) { throw syntaxError } }

  /// Passes the current token and a comparison, if one follows it. Anywhere else these signs are mere punctuation.
  mutating func takeComparison() -> (sign: Unicode.Scalar, orEqual: Bool)? {
    var i: Int = position
    while text.byte(at: i).isSpace { i += 1 }
    let sign: Unicode.Scalar = text.byte(at: i).character
    let orEqual: Bool = text.byte(at: i + 1).character == "="
    guard sign == "<" || sign == ">" || (orEqual && (sign == "=" || sign == "!")) else { return nil }
    position = i + (orEqual ? 2 : 1)
    isInBrackets = true
    advance()
    isInBrackets = false
    return (sign, orEqual)
  }

  mutating func advance() {
    stars = (false, false)
    while position < text.count {
      let start: Int = position
      if let found: Token = scan() {
        (token, offset) = (found, start)
        return
      }
    }
    token = .end
  }

  /// Passes at least one byte.
  private mutating func scan() -> Token? {
    let start: Int = position
    if text[start].character == "w", !isFirstDialect, text.byte(at: start + 1).character == "'",
      scanQuoted(at: start + 1)
    {
      return .wildcard
    }
    if let term: Token = scanTerm(at: start) { return term }
    position += 1
    switch text[start].character {
    case "@":
      let end: Int = endOfWord(at: position)
      guard end > position else { return nil }
      (value, position) = (text.part(position..<end), end)
      return .field
    case "*":
      guard text.byte(at: position).character != "-", let term: Token = scanTerm(at: position) else { return .star }
      stars.before = true
      return term
    case "=":
      guard text.byte(at: position).character == ">" else { return nil }
      (value, position) = (text.part(position..<min(position + 2, text.count)), position + 1)
      return .arrow
    case "[", "]":
      isInBrackets = text[start].character == "["
      return isInBrackets ? .openBracket : .closeBracket
    case "\"": return scanQuoted(at: start) ? .quoted : .unclosedQuote
    // After a letter it is an apostrophe.
    case "'":
      return !isFirstDialect && (start == 0 || !text[start - 1].isPartOfWord) && scanQuoted(at: start) ? .quoted : nil
    case "(": return .open
    case ")": return .close
    case "{": return .openBrace
    case "}": return .closeBrace
    case ":": return .colon
    case ";": return .semicolon
    case "|": return .bar
    case "-": return .minus
    case "~": return .tilde
    case "%": return .percent
    default: return nil
    }
  }

  /// A parameter, or the longer of a word and a number.
  private mutating func scanTerm(at start: Int) -> Token? {
    let isParameter: Bool = text.byte(at: start).character == "$"
    let first: Int = isParameter ? start + 1 : start
    let wordEnd: Int = endOfWord(at: first)
    let numberEnd: Int = isParameter ? first : text.endOfNumber(at: first, allowsLeadingPoint: isInBrackets)
    let end: Int = max(wordEnd, numberEnd)
    guard end > first else { return nil }
    value = text.part(first..<end)
    stars.after = text.byte(at: end).character == "*"
    position = stars.after ? end + 1 : end
    return isParameter ? .parameter : numberEnd == end ? .number : .word
  }

  private func endOfWord(at start: Int) -> Int {
    var i: Int = start
    while i < text.count {
      if text[i].isPartOfWord { i += 1 } else if text[i] == 92, i + 1 < text.count { i += 2 } else { break }
    }
    return i
  }

  private mutating func scanQuoted(at start: Int) -> Bool {
    guard let end: Int = text.closingQuote(of: start) else { return false }
    (value, position) = (text.part(start + 1..<end), end + 1)
    return true
  }
}

extension UnsafeRawBufferPointer {
  func closingQuote(of start: Int) -> Int? {
    var i: Int = start + 1
    while i < count, self[i] != self[start] { i += self[i] == 92 ? 2 : 1 }
    return i < count ? i : nil
  }

  /// `start` if no number begins there.
  func endOfNumber(at start: Int, allowsLeadingPoint: Bool) -> Int {
    let first: Int = byte(at: start).character == "-" ? start + 1 : start
    var i: Int = first
    while byte(at: i).isDigit { i += 1 }
    if i > first || allowsLeadingPoint, byte(at: i).character == ".", byte(at: i + 1).isDigit {
      repeat { i += 1 } while byte(at: i).isDigit
    }
    guard i > first else { return start }
    guard byte(at: i).asciiLowercased.character == "e" else { return i }
    var exponent: Int = byte(at: i + 1).character == "-" || byte(at: i + 1).character == "+" ? i + 2 : i + 1
    guard byte(at: exponent).isDigit else { return i }
    while byte(at: exponent).isDigit { exponent += 1 }
    return exponent
  }
}
