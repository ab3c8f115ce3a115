/// A growing buffer of JSON text.
struct JSONBuffer: ~Copyable {
  /// So many bytes after the text can be read and written, so that a short piece is copied in one step.
  static var slack: Int { 16 }
  private static var idleBytesMax: Int { 8192 }

  private var memory: ScratchMemory<UInt8> = ScratchMemory(capacity: 1000)
  private(set) var count: Int = 0

  var start: UnsafeMutablePointer<UInt8> { memory.start }

  mutating func removeAll() {
    count = 0
    memory.shrink(to: Self.idleBytesMax)
  }

  @inline(__always)
  private mutating func reserve(_ more: Int) { memory.reserve(count &+ more &+ Self.slack, keeping: count) }

  /// Appends one byte.
  @inline(__always)
  mutating func append(_ character: Unicode.Scalar) {
    reserve(1)
    start[count] = UInt8(truncatingIfNeeded: character.value)
    count &+= 1
  }

  mutating func append(verbatim text: String) {
    reserve(text.utf8.count)
    count &+= UnsafeMutableBufferPointer(start: start + count, count: text.utf8.count).initialize(
      fromContentsOf: text.utf8)
  }

  /// With leading zeros up to `width`.
  @inline(__always)
  mutating func append(digits value: UInt64, width: Int = 1) {
    var length: Int = width
    var limit: UInt64 = 1
    for _ in 0..<width { limit &*= 10 }
    while length < 20, value >= limit {
      length &+= 1
      limit &*= 10
    }
    reserve(length)
    let output: UnsafeMutablePointer<UInt8> = start + count
    var rest: UInt64 = value
    for position in 0..<length {
      output[length &- 1 &- position] = UInt8(ascii: "0") &+ UInt8(truncatingIfNeeded: rest % 10)
      rest /= 10
    }
    count &+= length
  }

  mutating func append(integer value: Int64) {
    if value < 0 { append("-") }
    append(digits: value.magnitude)
  }

  @inline(never)
  mutating func append(quoted text: String) {
    var text: String = text
    text.withUTF8 { text in
      reserve(text.count &+ 2)
      guard Self.copyPlain(text, to: start + count + 1) else { return appendEscaping(text) }
      start[count] = UInt8(ascii: "\"")
      start[count &+ text.count &+ 1] = UInt8(ascii: "\"")
      count &+= text.count &+ 2
    }
  }

  /// Returns false if the text needs escapes.
  @inline(__always)
  private static func copyPlain(_ text: UnsafeBufferPointer<UInt8>, to output: UnsafeMutablePointer<UInt8>) -> Bool {
    guard let source = text.baseAddress else { return true }
    var special: UInt64 = 0
    @inline(__always)
    func copyWord(at offset: Int) {
      let word: UInt64 = UnsafeRawPointer(source + offset).loadUnaligned(as: UInt64.self)
      UnsafeMutableRawPointer(output + offset).storeBytes(of: word, as: UInt64.self)
      special |= JSONText.specialBytes(in: word)
    }
    if text.count >= 8 {
      for word in 0..<text.count >> 3 { copyWord(at: word &* 8) }
      copyWord(at: text.count &- 8)
      return special == 0
    }
    for offset in 0..<text.count {
      guard isPlain(source[offset]) else { return false }
      output[offset] = source[offset]
    }
    return true
  }

  private static func isPlain(_ byte: UInt8) -> Bool {
    byte >= 0x20 && byte != UInt8(ascii: "\"") && byte != UInt8(ascii: "\\")
  }

  @inline(never)
  private mutating func appendEscaping(_ text: UnsafeBufferPointer<UInt8>) {
    append("\"")
    for byte in text { if Self.isPlain(byte) { append(Unicode.Scalar(byte)) } else { append(escaping: byte) } }
    append("\"")
  }

  private mutating func append(escaping byte: UInt8) {
    append("\\")
    switch byte {
    case 0x08: append("b")
    case 0x09: append("t")
    case 0x0A: append("n")
    case 0x0C: append("f")
    case 0x0D: append("r")
    case 0x20...: append(Unicode.Scalar(byte))
    default: append(verbatim: (byte < 0x10 ? "u000" : "u00") + String(byte, radix: 16))
    }
  }
}
