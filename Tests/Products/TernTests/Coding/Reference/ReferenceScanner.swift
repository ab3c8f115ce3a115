@testable import Tern

/// A value or a key of a JSON text. Tokens are stored in the order of the text, so a member's value follows its key.
struct ReferenceToken {
  enum Kind: UInt8 { case null, `true`, `false`, integer, real, string, array, object }

  var kind: Kind
  /// For a string: it has escapes, or bytes that are not ASCII.
  var isComplex: Bool = false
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
  /// For a container: its number of values.
  var count: Int32 = 0
  /// For an object: the key at which the next search begins. Dictionaries ask for their keys in order, and so take
  /// linear time.
  var cursor: Int32 = 0
}

/// Checks the syntax of a JSON text and lists its tokens, in one pass and without recursion.
struct ReferenceScanner {
  /// Zero bytes after the text. They end every token, so loops need no bounds check and may read a word at a time.
  static let padding: Int = 16

  private let bytes: UnsafePointer<UInt8>
  private let length: Int
  private var offset: Int = 0
  private(set) var tokens: UnsafeMutablePointer<ReferenceToken>
  private(set) var count: Int = 0
  private var capacity: Int
  /// Whether `tokens` has outgrown the initial memory, and must be deallocated.
  private(set) var hasGrown: Bool = false
  /// Whether any key is as long as that of a version, and begins like it.
  private(set) var mayHaveVersions: Bool = false

  init(_ bytes: UnsafePointer<UInt8>, length: Int, tokens: UnsafeMutablePointer<ReferenceToken>, capacity: Int) {
    self.bytes = bytes
    self.length = length
    self.tokens = tokens
    self.capacity = capacity
  }

  /// The last token is an additional null, which stands for missing values.
  mutating func scan() throws {
    if bytes[0] == 0xEF, bytes[1] == 0xBB, bytes[2] == 0xBF { offset = 3 }
    var parent: Int = -1
    var depth: Int = 0
    while true {
      var byte: UInt8 = skipSpace()
      // An empty container ends here. So does one with a trailing comma, which Foundation accepts.
      if parent < 0 || byte != closer(of: parent) {
        if parent >= 0, tokens[parent].kind == .object { byte = try key(in: parent) }
        let index: Int = try value(beginningWith: byte, in: parent)
        if byte | 0x20 == UInt8(ascii: "{") {
          depth &+= 1
          guard depth <= RecordJSON.depthMax else { throw failure("at most \(RecordJSON.depthMax) levels of nesting") }
          parent = index
          continue
        }
        byte = skipSpace()
      }
      while parent >= 0, byte == closer(of: parent) {
        offset &+= 1
        tokens[parent].end = Int32(truncatingIfNeeded: offset)
        tokens[parent].next = Int32(truncatingIfNeeded: count)
        parent = Int(tokens[parent].parent)
        depth &-= 1
        byte = skipSpace()
      }
      if parent < 0 { break }
      guard byte == UInt8(ascii: ",") else { throw failure("a comma or a closing bracket") }
      offset &+= 1
    }
    guard offset == length else { throw failure("the end") }
    add(.null, from: offset, in: -1)
  }

  private func closer(of container: Int) -> UInt8 {
    tokens[container].kind == .object ? UInt8(ascii: "}") : UInt8(ascii: "]")
  }

  private mutating func skipSpace() -> UInt8 {
    while true {
      let byte: UInt8 = bytes[offset]
      guard byte <= 0x20, byte == 0x20 || byte == 0x0A || byte == 0x0D || byte == 0x09 else { return byte }
      offset &+= 1
    }
  }

  /// Returns the first byte of the member's value.
  private mutating func key(in parent: Int) throws -> UInt8 {
    let start: Int = offset
    guard bytes[start] == UInt8(ascii: "\"") else { throw failure("a key") }
    try string(in: parent)
    if tokens[count &- 1].isComplex,
      JSONText.unescaped(UnsafeBufferPointer(start: bytes + start + 1, count: offset - start - 2)) == nil
    {
      throw Self.failure("a key with valid escapes and UTF-8", at: start)
    }
    if offset &- start == VersionField.name.utf8CodeUnitCount &+ 2, bytes[start &+ 5] == UInt8(ascii: ":") {
      mayHaveVersions = true
    }
    guard skipSpace() == UInt8(ascii: ":") else { throw failure("a colon") }
    offset &+= 1
    return skipSpace()
  }

  private mutating func value(beginningWith byte: UInt8, in parent: Int) throws -> Int {
    let start: Int = offset
    switch byte {
    case UInt8(ascii: "\""): try string(in: parent)
    case UInt8(ascii: "{"), UInt8(ascii: "["):
      offset &+= 1
      add(byte == UInt8(ascii: "{") ? .object : .array, from: start, in: parent)
    case UInt8(ascii: "t"): add(try literal("true", .true), from: start, in: parent)
    case UInt8(ascii: "f"): add(try literal("false", .false), from: start, in: parent)
    case UInt8(ascii: "n"): add(try literal("null", .null), from: start, in: parent)
    default: add(try number(), from: start, in: parent)
    }
    if parent >= 0 { tokens[parent].count &+= 1 }
    return count &- 1
  }

  private mutating func literal(_ text: StaticString, _ kind: ReferenceToken.Kind) throws -> ReferenceToken.Kind {
    for index in 0..<text.utf8CodeUnitCount where bytes[offset &+ index] != text.utf8Start[index] {
      throw failure("a value")
    }
    offset &+= text.utf8CodeUnitCount
    return kind
  }

  private mutating func number() throws -> ReferenceToken.Kind {
    var kind: ReferenceToken.Kind = .integer
    if bytes[offset] == UInt8(ascii: "-") { offset &+= 1 }
    if bytes[offset] == UInt8(ascii: "0") { offset &+= 1 } else { try digits(or: "a value") }
    if bytes[offset] == UInt8(ascii: ".") {
      kind = .real
      offset = offset &+ 1
      try digits(or: "a digit")
    }
    if bytes[offset] | 0x20 == UInt8(ascii: "e") {
      kind = .real
      offset = offset &+ 1
      if bytes[offset] == UInt8(ascii: "+") || bytes[offset] == UInt8(ascii: "-") { offset &+= 1 }
      try digits(or: "a digit")
    }
    return kind
  }

  private mutating func digits(or expected: String) throws {
    let start: Int = offset
    while bytes[offset] &- UInt8(ascii: "0") < 10 { offset &+= 1 }
    guard offset > start else { throw failure(expected) }
  }

  /// The escapes and the UTF-8 of a value are checked when it is read.
  private mutating func string(in parent: Int) throws {
    let start: Int = offset
    var end: Int = start &+ 1
    var seen: UInt64 = 0
    while true {
      let word: UInt64 = UInt64(littleEndian: UnsafeRawPointer(bytes + end).loadUnaligned(as: UInt64.self))
      let special: UInt64 = JSONText.specialBytes(in: word)
      if special == 0 {
        seen |= word
        end &+= 8
        continue
      }
      seen |= word & (special ^ (special &- 1))
      end &+= special.trailingZeroBitCount >> 3
      if bytes[end] == UInt8(ascii: "\"") { break }
      guard bytes[end] == UInt8(ascii: "\\"), bytes[end &+ 1] >= 0x20 else {
        offset = end
        throw failure("a closing quote")
      }
      seen = .max
      end &+= 2
    }
    offset = end &+ 1
    add(.string, from: start, in: parent)
    tokens[count &- 1].isComplex = seen & JSONText.highBits != 0
  }

  private mutating func add(_ kind: ReferenceToken.Kind, from start: Int, in parent: Int) {
    if count == capacity {
      tokens = Self.doubled(tokens, count: count, isOwn: hasGrown)
      capacity = count * 2
      hasGrown = true
    }
    let next: Int32 = Int32(truncatingIfNeeded: count &+ 1)
    tokens[count] = ReferenceToken(
      kind: kind, start: Int32(truncatingIfNeeded: start), end: Int32(truncatingIfNeeded: offset), next: next,
      parent: Int32(truncatingIfNeeded: parent), position: parent < 0 ? 0 : tokens[parent].count, cursor: next)
    count &+= 1
  }

  private static func doubled(_ tokens: UnsafeMutablePointer<ReferenceToken>, count: Int, isOwn: Bool)
    -> UnsafeMutablePointer<
      ReferenceToken
    >
  {
    let larger: UnsafeMutablePointer<ReferenceToken> = .allocate(capacity: count * 2)
    larger.initialize(from: tokens, count: count)
    if isOwn { tokens.deallocate() }
    return larger
  }

  private static func failure(_ expected: String, at offset: Int) -> any Error {
    DecodingError.dataCorrupted(
      .init(codingPath: [], debugDescription: "it is not JSON: expected \(expected) at byte \(offset)"))
  }

  private func failure(_ expected: String) -> any Error { Self.failure(expected, at: offset) }
}
