/// A value or a key of a JSON text. Tokens are stored in the order of the text, so a member's value follows its key.
struct JSONToken {
  enum Kind: UInt8 { case null, `true`, `false`, integer, real, string, array, object }

  var kind: Kind
  /// For a string: it contains a backslash.
  var hasEscapes: Bool = false
  /// For a key: the decoded type has this field. See `UnknownFields`.
  var isKnown: Bool = false
  /// For an object: a ``Versioned`` type has accepted its version.
  var isVersionChecked: Bool = false
  /// The token's bytes, including quotes and brackets.
  var start: Int32
  var end: Int32
  /// The token after this value and its contents.
  var next: Int32
  /// -1 for the root.
  var parent: Int32
  /// The number of values before this one in its parent.
  var position: Int32
  /// For a container: its number of values. For a string: its length, or -1 if it is complex.
  var count: Int32 = 0
  /// For an object: the key at which the next search begins. Dictionaries ask for their keys in order, and so take
  /// linear time.
  var cursor: Int32 = 0
  /// For an integer: the lowest 64 bits of its value. For a key: the eight bytes after its opening quote.
  var word: UInt64 = 0

  /// For a string: it has escapes, or bytes that are not ASCII.
  var isComplex: Bool { count < 0 }
}

/// Checks the syntax of a JSON text and lists its tokens, in one pass and without recursion.
struct JSONScanner {
  /// Zero bytes after the text. They end every token, so loops need no bounds check and may read 16 bytes at a time.
  static let padding: Int = 16

  struct Summary {
    /// The most levels of nesting.
    var depth: Int = 0
    /// Whether any key is as long as that of a version, and begins like it.
    var mayHaveVersions: Bool = false
    /// See `JSONToken.isComplex`.
    var hasComplexKeys: Bool = false
  }

  private let bytes: UnsafePointer<UInt8>
  private var tokens: UnsafeMutablePointer<JSONToken>
  private var offset: Int = 0
  private var count: Int = 0
  /// The innermost open container, or -1.
  private var parent: Int = -1
  /// The number of values in `parent` so far.
  private var position: Int32 = 0
  private var summary: Summary = Summary()

  private init(_ bytes: UnsafePointer<UInt8>, tokens: UnsafeMutablePointer<JSONToken>) {
    self.bytes = bytes
    self.tokens = tokens
  }

  /// The last token is an additional null, which stands for missing values.
  @inline(never)
  static func scan(_ bytes: UnsafePointer<UInt8>, length: Int, into memory: inout ScratchMemory<JSONToken>) throws
    -> Summary
  {
    var scanner = JSONScanner(bytes, tokens: memory.start)
    if bytes[0] == 0xEF, bytes[1] == 0xBB, bytes[2] == 0xBF { scanner.offset = 3 }
    try scanner.root(into: &memory)
    guard scanner.offset == length else { throw scanner.failure("the end") }
    scanner.add(.null, from: length)
    return scanner.summary
  }

  @inline(__always)
  private mutating func root(into memory: inout ScratchMemory<JSONToken>) throws {
    var depth: Int = 0
    // The bracket that ends `parent`. Outside of all containers it is a space, which `skipSpace` never returns.
    var closer: UInt8 = UInt8(ascii: " ")
    while true {
      // A key, a value, and the final null.
      memory.reserve(count &+ 3, keeping: count)
      tokens = memory.start
      var byte: UInt8 = skipSpace()
      // An empty container ends here. So does one with a trailing comma, which Foundation accepts.
      if byte != closer {
        if closer == UInt8(ascii: "}") { byte = try key() }
        if byte == UInt8(ascii: "\"") {
          try string()
        } else if byte &- UInt8(ascii: "0") < 10 {
          try number(isNegative: false)
        } else if byte | 0x20 == UInt8(ascii: "{") {
          beginContainer(byte == UInt8(ascii: "{") ? .object : .array)
          closer = byte &+ 2
          depth &+= 1
          summary.depth = max(summary.depth, depth)
          guard depth <= RecordJSON.depthMax else { throw failure("at most \(RecordJSON.depthMax) levels of nesting") }
          continue
        } else {
          try otherScalar(beginningWith: byte)
        }
        position &+= 1
        if _fastPath(bytes[offset] == UInt8(ascii: ",") && parent >= 0) {
          offset &+= 1
          continue
        }
        byte = skipSpace()
      }
      while byte == closer {
        endContainer()
        closer = parent < 0 ? UInt8(ascii: " ") : bytes[Int(tokens[parent].start)] &+ 2
        depth &-= 1
        byte = skipSpace()
      }
      if parent < 0 { return }
      guard byte == UInt8(ascii: ",") else { throw failure("a comma or a closing bracket") }
      offset &+= 1
    }
  }

  @inline(__always)
  private mutating func beginContainer(_ kind: JSONToken.Kind) {
    add(kind, from: offset)
    offset &+= 1
    parent = count &- 1
    position = 0
    tokens[parent].cursor = Int32(truncatingIfNeeded: count)
  }

  @inline(__always)
  private mutating func endContainer() {
    offset &+= 1
    tokens[parent].end = Int32(truncatingIfNeeded: offset)
    tokens[parent].next = Int32(truncatingIfNeeded: count)
    tokens[parent].count = position
    position = tokens[parent].position &+ 1
    parent = Int(tokens[parent].parent)
  }

  @inline(__always)
  private mutating func skipSpace() -> UInt8 {
    if _slowPath(bytes[offset] <= 0x20) {
      while bytes[offset] == 0x20 || bytes[offset] == 0x0A || bytes[offset] == 0x0D || bytes[offset] == 0x09 {
        offset &+= 1
      }
    }
    return bytes[offset]
  }

  /// Returns the first byte of the member's value.
  @inline(__always)
  private mutating func key() throws -> UInt8 {
    let start: Int = offset
    guard bytes[start] == UInt8(ascii: "\"") else { throw failure("a key") }
    let length: Int = JSONText.plainPrefix(of: bytes + start + 1)
    offset = start &+ length &+ 2
    let head = UInt64(littleEndian: UnsafeRawPointer(bytes + start + 1).loadUnaligned(as: UInt64.self))
    add(.string, from: start, length: length, word: head)
    if _slowPath(length == VersionField.name.utf8CodeUnitCount), bytes[start &+ 5] == UInt8(ascii: ":") {
      summary.mayHaveVersions = true
    }
    let quoteAndColon: UInt16 = 0x3A22
    if _slowPath(
      UInt16(littleEndian: UnsafeRawPointer(bytes + offset - 1).loadUnaligned(as: UInt16.self)) != quoteAndColon)
    {
      if bytes[offset &- 1] != UInt8(ascii: "\"") {
        summary.hasComplexKeys = true
        offset = try Self.finishComplex(&tokens[count &- 1], in: bytes, isKey: true)
      }
      guard skipSpace() == UInt8(ascii: ":") else { throw failure("a colon") }
    }
    offset &+= 1
    return skipSpace()
  }

  @inline(__always)
  private mutating func otherScalar(beginningWith byte: UInt8) throws {
    let start: Int = offset
    switch byte {
    case UInt8(ascii: "t"): add(try literal("true", .true), from: start)
    case UInt8(ascii: "f"): add(try literal("false", .false), from: start)
    case UInt8(ascii: "n"): add(try literal("null", .null), from: start)
    default: try number(isNegative: byte == UInt8(ascii: "-"))
    }
  }

  @inline(__always)
  private mutating func literal(_ text: StaticString, _ kind: JSONToken.Kind) throws -> JSONToken.Kind {
    for index in 0..<text.utf8CodeUnitCount where bytes[offset &+ index] != text.utf8Start[index] {
      throw failure("a value")
    }
    offset &+= text.utf8CodeUnitCount
    return kind
  }

  @inline(__always)
  private mutating func number(isNegative: Bool) throws {
    let start: Int = offset
    var magnitude: UInt64 = 0
    if isNegative { offset &+= 1 }
    if bytes[offset] == UInt8(ascii: "0") { offset &+= 1 } else { magnitude = try digits(or: "a value") }
    if _fastPath(bytes[offset] != UInt8(ascii: ".") && bytes[offset] | 0x20 != UInt8(ascii: "e")) {
      return add(.integer, from: start, word: isNegative ? 0 &- magnitude : magnitude)
    }
    if bytes[offset] == UInt8(ascii: ".") {
      offset &+= 1
      try digits(or: "a digit")
    }
    if bytes[offset] | 0x20 == UInt8(ascii: "e") {
      offset &+= 1
      if bytes[offset] == UInt8(ascii: "+") || bytes[offset] == UInt8(ascii: "-") { offset &+= 1 }
      try digits(or: "a digit")
    }
    add(.real, from: start)
  }

  /// Returns the lowest 64 bits of their value.
  @inline(__always) @discardableResult
  private mutating func digits(or expected: String) throws -> UInt64 {
    var digit: UInt64 = UInt64(bytes[offset]) &- 0x30
    guard digit < 10 else { throw failure(expected) }
    var value: UInt64 = 0
    repeat {
      value = value &* 10 &+ digit
      offset &+= 1
      digit = UInt64(bytes[offset]) &- 0x30
    } while digit < 10
    return value
  }

  @inline(__always)
  private mutating func string() throws {
    let start: Int = offset
    let length: Int = JSONText.plainPrefix(of: bytes + start + 1)
    offset = start &+ length &+ 2
    add(.string, from: start, length: length)
    if _fastPath(bytes[offset &- 1] == UInt8(ascii: "\"")) { return }
    offset = try Self.finishComplex(&tokens[count &- 1], in: bytes, isKey: false)
  }

  @inline(__always)
  private mutating func add(_ kind: JSONToken.Kind, from start: Int, length: Int = 0, word: UInt64 = 0) {
    tokens[count] = JSONToken(
      kind: kind, start: Int32(truncatingIfNeeded: start), end: Int32(truncatingIfNeeded: offset),
      next: Int32(truncatingIfNeeded: count &+ 1),
      parent: Int32(truncatingIfNeeded: parent), position: position, count: Int32(truncatingIfNeeded: length),
      word: word)
    count &+= 1
  }

  // These two are static, so that the scanner's properties can stay in registers.

  /// Scans the rest of a string after its plain beginning, and returns its end. The escapes and the UTF-8 of a value
  /// are checked when it is read.
  @inline(never)
  private static func finishComplex(_ token: inout JSONToken, in bytes: UnsafePointer<UInt8>, isKey: Bool) throws -> Int
  {
    let start: Int = Int(token.start)
    var end: Int = Int(token.end) &- 1
    while true {
      let special: UInt64 = JSONText.specialBytes(
        in: UInt64(littleEndian: UnsafeRawPointer(bytes + end).loadUnaligned(as: UInt64.self)))
      end &+= special.trailingZeroBitCount >> 3
      if special == 0 { continue }
      if bytes[end] == UInt8(ascii: "\"") { break }
      guard bytes[end] == UInt8(ascii: "\\"), bytes[end &+ 1] >= 0x20 else { throw failure("a closing quote", at: end) }
      token.hasEscapes = true
      end &+= 2
    }
    if isKey, JSONText.unescaped(UnsafeBufferPointer(start: bytes + start + 1, count: end - start - 1)) == nil {
      throw failure("a key with valid escapes and UTF-8", at: start)
    }
    token.count = -1
    token.end = Int32(truncatingIfNeeded: end &+ 1)
    return end &+ 1
  }

  @inline(never)
  private static func failure(_ expected: String, at offset: Int) -> any Error {
    DecodingError.dataCorrupted(
      .init(codingPath: [], debugDescription: "it is not JSON: expected \(expected) at byte \(offset)"))
  }

  @inline(__always)
  private func failure(_ expected: String) -> any Error { Self.failure(expected, at: offset) }
}
