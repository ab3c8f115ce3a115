/// Why a text is not JSON.
package struct JSONError: Error, Hashable, CustomStringConvertible {
  package let reason: String
  package let offset: Int
  package var description: String { "\(reason) at byte \(offset)" }
}

extension JSON {
  /// The value that `bytes` consist of.
  package init(parsing bytes: [UInt8]) throws(JSONError) {
    var reader = JSONReader(bytes)
    self = try reader.whole()
  }
}

private struct JSONReader {
  /// Deeper values would let a short text use up the stack.
  private static let depthMax = 32

  private let bytes: [UInt8]
  private var offset = 0

  init(_ bytes: [UInt8]) { self.bytes = bytes }

  mutating func whole() throws(JSONError) -> JSON {
    let value = try value(depth: 0)
    skipSpace()
    guard offset == bytes.count else { throw error("unexpected text after the value") }
    return value
  }

  private func error(_ reason: String) -> JSONError { JSONError(reason: reason, offset: offset) }
  private var next: UInt8? { offset < bytes.count ? bytes[offset] : nil }

  private mutating func skipSpace() {
    while let byte = next, byte == 0x20 || (9...13).contains(byte) { offset += 1 }
  }

  /// Whether the next character is this one, which is then read.
  private mutating func reads(_ character: Unicode.Scalar) -> Bool {
    skipSpace()
    guard next == UInt8(ascii: character) else { return false }
    offset += 1
    return true
  }

  private mutating func value(depth: Int) throws(JSONError) -> JSON {
    guard depth < Self.depthMax else { throw error("too many levels") }
    skipSpace()
    switch next {
    case UInt8(ascii: "\""): return .string(try string())
    case UInt8(ascii: "["): return .array(try array(depth: depth))
    case UInt8(ascii: "{"): return .object(try object(depth: depth))
    case UInt8(ascii: "t"): return try word("true", .bool(true))
    case UInt8(ascii: "f"): return try word("false", .bool(false))
    case UInt8(ascii: "n"): return try word("null", .null)
    case nil: throw error("the text ends too early")
    default: return try number()
    }
  }

  private mutating func word(_ word: String, _ value: JSON) throws(JSONError) -> JSON {
    guard bytes[offset...].starts(with: word.utf8) else { throw error("unknown word") }
    offset += word.utf8.count
    return value
  }

  private mutating func number() throws(JSONError) -> JSON {
    let digits = bytes[offset...].prefix { byte in
      (48...57).contains(byte) || "+-.eE".utf8.contains(byte)
    }
    let text = String(decoding: digits, as: UTF8.self)
    guard let first = digits.first, first != UInt8(ascii: "+"), first != UInt8(ascii: "."), let value = Double(text),
      value.isFinite
    else {
      throw error("not a value")
    }
    offset = digits.endIndex
    return Int64(text).map { .integer($0) } ?? .double(value)
  }

  private mutating func array(depth: Int) throws(JSONError) -> [JSON] {
    offset += 1
    var elements: [JSON] = []
    if reads("]") { return elements }
    repeat { elements.append(try value(depth: depth + 1)) } while reads(",")
    guard reads("]") else { throw error("',' or ']' expected") }
    return elements
  }

  private mutating func object(depth: Int) throws(JSONError) -> [JSON.Member] {
    offset += 1
    var members: [JSON.Member] = []
    if reads("}") { return members }
    repeat {
      skipSpace()
      guard next == UInt8(ascii: "\"") else { throw error("a name expected") }
      let name = try string()
      guard reads(":") else { throw error("':' expected") }
      members.append(.init(name: name, value: try value(depth: depth + 1)))
    } while reads(",")
    guard reads("}") else { throw error("',' or '}' expected") }
    return members
  }

  private mutating func string() throws(JSONError) -> String {
    let start = offset
    offset += 1
    var text: [UInt8] = []
    while let byte = next {
      offset += 1
      switch byte {
      case UInt8(ascii: "\""):
        guard let text = String(validating: text, as: UTF8.self) else {
          throw JSONError(reason: "a string that is not UTF-8", offset: start)
        }
        return text
      case UInt8(ascii: "\\"): try escape(&text)
      case ..<0x20: throw error("a control character in a string")
      default: text.append(byte)
      }
    }
    throw error("a string without an end")
  }

  private mutating func escape(_ text: inout [UInt8]) throws(JSONError) {
    guard let byte = next else { throw error("a string without an end") }
    offset += 1
    switch byte {
    case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "/"): text.append(byte)
    case UInt8(ascii: "b"): text.append(8)
    case UInt8(ascii: "f"): text.append(12)
    case UInt8(ascii: "n"): text.append(10)
    case UInt8(ascii: "r"): text.append(13)
    case UInt8(ascii: "t"): text.append(9)
    case UInt8(ascii: "u"):
      var code = try codeUnit()
      if (0xD800..<0xDC00).contains(code), bytes[offset...].starts(with: "\\u".utf8) {
        offset += 2
        let low = try codeUnit()
        guard (0xDC00..<0xE000).contains(low) else { throw error("half of a character") }
        code = 0x10000 + (code - 0xD800) << 10 + (low - 0xDC00)
      }
      guard let scalar = Unicode.Scalar(code) else { throw error("half of a character") }
      text += String(Character(scalar)).utf8
    default: throw error("unknown escape")
    }
  }

  private mutating func codeUnit() throws(JSONError) -> UInt32 {
    let digits = bytes[offset...].prefix(4)
    guard digits.count == 4, digits.allSatisfy({ Character(Unicode.Scalar($0)).isHexDigit }),
      let code = UInt32(String(decoding: digits, as: UTF8.self), radix: 16)
    else { throw error("four hexadecimal digits expected") }
    offset += 4
    return code
  }
}
