internal import CTern

/// Reads JSON, and what cjson accepts besides: numbers as C writes them, Infinity and NaN. Open lists and objects are
/// kept in a list, not on the host's stack.
struct JSONReader {
  /// Followed by a NUL, as all strings of the interpreter.
  private let text: UnsafeRawBufferPointer
  private let settings: JSONSettings
  private var at = 0

  private enum Token {
    case objectBegin, objectEnd, arrayBegin, arrayEnd, string, number, boolean, null, colon, comma, end
    case invalid(StaticString)

    var name: StaticString {
      switch self {
      case .objectBegin: "T_OBJ_BEGIN"
      case .objectEnd: "T_OBJ_END"
      case .arrayBegin: "T_ARR_BEGIN"
      case .arrayEnd: "T_ARR_END"
      case .string: "T_STRING"
      case .number: "T_NUMBER"
      case .boolean: "T_BOOLEAN"
      case .null: "T_NULL"
      case .colon: "T_COLON"
      case .comma: "T_COMMA"
      case .end: "T_END"
      case .invalid(let what): what
      }
    }
  }

  struct Container {
    let table: LuaValue
    let isObject: Bool
    var count = 0
    var key = LuaValue.nil
  }
  private var open: [Container] = []

  // The last token.
  private var token = Token.end
  private var start = 0
  private var value = LuaValue.nil

  /// Borrows an array from the interpreter until `finish`.
  init(_ text: UnsafeRawBufferPointer, _ lua: inout LuaInterpreter) {
    (self.text, settings) = (text, lua.json)
    swap(&open, &lua.spareJSON.reading)
  }

  mutating func finish(_ lua: inout LuaInterpreter) {
    if open.isEmpty, open.capacity <= JSONSettings.spareDepthMax { swap(&open, &lua.spareJSON.reading) }
  }

  // MARK: structure

  mutating func document(_ lua: inout LuaInterpreter) throws(LuaError) -> LuaValue {
    if text.count >= 2, text[0] == 0 || text[1] == 0 { throw lua.fail("JSON parser does not support UTF-16 or UTF-32") }
    try advance(&lua)
    while true {
      // At the beginning of a value.
      var finished = value
      switch token {
      case .string, .number, .boolean, .null: break
      case .objectBegin, .arrayBegin:
        if try beginContainer(&lua) { continue }
        finished = open.removeLast().table
      default: throw expected("value", &lua)
      }
      // It may be the last one of several containers.
      while true {
        guard var container = open.popLast() else {
          try advance(&lua)
          guard case .end = token else { throw expected("the end", &lua) }
          return finished
        }
        container.count += 1
        try lua.set(container.table, container.isObject ? container.key : .number(container.count), finished)
        try advance(&lua)
        switch token {
        case .objectEnd where container.isObject, .arrayEnd where !container.isObject:
          finished = container.table
          continue
        case .comma: break
        default: throw expected(container.isObject ? "comma or object end" : "comma or array end", &lua)
        }
        try advance(&lua)
        if container.isObject { container.key = try readKey(&lua) }
        open.append(container)
        break
      }
    }
  }

  /// False if the container is empty.
  private mutating func beginContainer(_ lua: inout LuaInterpreter) throws(LuaError) -> Bool {
    guard open.count < settings.readDepthMax else {
      throw lua.fail("Found too many nested data structures (\(open.count + 1)) at character \(at)")
    }
    var isObject = false
    if case .objectBegin = token { isObject = true }
    open.append(Container(table: try lua.makeTable(), isObject: isObject))
    try advance(&lua)
    switch token {
    case .objectEnd where isObject, .arrayEnd where !isObject: return false
    default: break
    }
    if isObject { open[open.count - 1].key = try readKey(&lua) }
    return true
  }

  /// A key and its colon; the value's first token is the next one.
  private mutating func readKey(_ lua: inout LuaInterpreter) throws(LuaError) -> LuaValue {
    guard case .string = token else { throw expected("object key string", &lua) }
    let key = value
    try advance(&lua)
    guard case .colon = token else { throw expected("colon", &lua) }
    try advance(&lua)
    return key
  }

  @inline(never)
  private func expected(_ what: String, _ lua: inout LuaInterpreter) -> LuaError {
    lua.fail("Expected \(what) but found \(token.name) at character \(start + 1)")
  }

  // MARK: tokens

  @inline(__always)
  private func byte(_ i: Int) -> UInt8 { i < text.count ? text[i] : 0 }

  /// The position of the first byte from `at` on that `isSkipped` refuses. It must refuse 0.
  @inline(__always)
  private func skipping(_ isSkipped: (UInt8) -> Bool) -> Int {
    var i: Int = at
    while isSkipped(byte(i)) { i &+= 1 }
    return i
  }

  private mutating func advance(_ lua: inout LuaInterpreter) throws(LuaError) {
    at = skipping { $0 <= 32 && ($0 == 32 || $0 == 9 || $0 == 10 || $0 == 13) }
    start = at
    switch byte(at) {
    case 0: token = .end
    case UInt8(ascii: "{"): take(.objectBegin)
    case UInt8(ascii: "}"): take(.objectEnd)
    case UInt8(ascii: "["): take(.arrayBegin)
    case UInt8(ascii: "]"): take(.arrayEnd)
    case UInt8(ascii: ":"): take(.colon)
    case UInt8(ascii: ","): take(.comma)
    case UInt8(ascii: "\""): try readString(&lua)
    case UInt8(ascii: "-"), 48...57:
      if !settings.readsInvalidNumbers, isInvalidNumber { token = .invalid("invalid number") } else { readNumber() }
    default:
      if takeWord("true") {
        (token, value) = (.boolean, .boolean(true))
      } else if takeWord("false") {
        (token, value) = (.boolean, .boolean(false))
      } else if takeWord("null") {
        (token, value) = (.null, JSONLibrary.null)
      } else if settings.readsInvalidNumbers, isInvalidNumber {
        readNumber()
      } else {
        token = .invalid("invalid token")
      }
    }
  }

  private mutating func take(_ token: Token) {
    self.token = token
    at += 1
  }

  private mutating func takeWord(_ word: StaticString) -> Bool {
    for i in 0..<word.utf8CodeUnitCount where byte(at + i) != word.utf8Start[i] { return false }
    at += word.utf8CodeUnitCount
    return true
  }

  // MARK: numbers

  /// Whether this is a number in C but not in JSON: a plus, leading zeros, hexadecimal digits, infinity, NaN.
  private var isInvalidNumber: Bool {
    if byte(at) == UInt8(ascii: "+") { return true }
    let first = byte(at) == UInt8(ascii: "-") ? at + 1 : at
    if byte(first) == 48 { return byte(first + 1) | 32 == UInt8(ascii: "x") || byte(first + 1) &- 48 < 10 }
    if byte(first) <= 57 { return false }
    let word = (0..<3).map { byte(first + $0) | 32 }
    return word == Array("inf".utf8) || word == Array("nan".utf8)
  }

  private mutating func readNumber() {
    var number = 0.0
    var used = 0
    // Whole numbers, which most are, without strtod.
    var whole = 0
    while byte(at + used) &- 48 < 10, used < 15 {
      whole = whole * 10 + Int(byte(at + used) - 48)
      used += 1
    }
    let next: UInt8 = byte(at + used)
    if used > 0, next == UInt8(ascii: ",") || next == UInt8(ascii: "}") || next == UInt8(ascii: "]") || next == 0 {
      number = Double(whole)
    } else if let start = text.baseAddress {
      used = tern_parse_number((start + at).assumingMemoryBound(to: CChar.self), &number)
    }
    guard used > 0 else {
      token = .invalid("invalid number")
      return
    }
    at += used
    (token, value) = (.number, .number(number))
  }

  // MARK: strings

  private mutating func readString(_ lua: inout LuaInterpreter) throws(LuaError) {
    at += 1
    let first = at
    at = skipping { $0 != UInt8(ascii: "\"") && $0 != UInt8(ascii: "\\") && $0 != 0 }
    token = .string
    if byte(at) == UInt8(ascii: "\"") {
      value = try lua.makeString(UnsafeRawBufferPointer(rebasing: text[first..<at]))
      at += 1
      return
    }
    try readEscapedString(from: first, &lua)
  }

  @inline(never)
  private mutating func readEscapedString(from first: Int, _ lua: inout LuaInterpreter) throws(LuaError) {
    var bytes = Array(text[first..<at])
    while byte(at) != UInt8(ascii: "\"") {
      if let problem = readCharacter(&bytes) {
        token = .invalid(problem)
        start = at
        return
      }
    }
    at += 1
    value = try lua.makeString(bytes)
  }

  /// Returns an error, or nil.
  private mutating func readCharacter(_ bytes: inout [UInt8]) -> StaticString? {
    let next = byte(at)
    if next == 0 { return "unexpected end of string" }
    guard next == UInt8(ascii: "\\") else {
      bytes.append(next)
      at += 1
      return nil
    }
    switch byte(at + 1) {
    case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "/"): bytes.append(byte(at + 1))
    case UInt8(ascii: "b"): bytes.append(8)
    case UInt8(ascii: "t"): bytes.append(9)
    case UInt8(ascii: "n"): bytes.append(10)
    case UInt8(ascii: "f"): bytes.append(12)
    case UInt8(ascii: "r"): bytes.append(13)
    case UInt8(ascii: "u"):
      guard let (scalar, length) = unicodeEscape() else { return "invalid unicode escape code" }
      bytes += Array(String(scalar).utf8)
      at += length
      return nil
    default: return "invalid escape code"
    }
    at += 2
    return nil
  }

  /// `\u00e9`, or a pair of these for characters beyond 16 bits.
  private func unicodeEscape() -> (Unicode.Scalar, length: Int)? {
    guard let unit = hexadecimal(at + 2) else { return nil }
    if let scalar = Unicode.Scalar(unit) { return (scalar, 6) }
    guard unit < 0xDC00, byte(at + 6) == UInt8(ascii: "\\"), byte(at + 7) == UInt8(ascii: "u"),
      let low = hexadecimal(at + 8),
      low & 0xFC00 == 0xDC00
    else { return nil }
    return Unicode.Scalar(0x1_0000 + (unit & 0x3FF) << 10 + low & 0x3FF).map { ($0, 12) }
  }

  private func hexadecimal(_ first: Int) -> UInt32? {
    var value: UInt32 = 0
    for i in first..<(first + 4) {
      let digit = byte(i)
      if digit &- 48 < 10 {
        value = value << 4 | UInt32(digit - 48)
      } else if (digit | 32) &- 97 < 6 {
        value = value << 4 | UInt32((digit | 32) - 87)
      } else {
        return nil
      }
    }
    return value
  }
}
