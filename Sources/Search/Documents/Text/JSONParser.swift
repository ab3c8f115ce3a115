internal import TernEngine

/// Checks JSON text (RFC 8259) and makes it canonical, in one pass. The errors have RedisJSON's words.
struct JSONParser: ~Copyable {
  /// Of arrays and objects in each other. RedisJSON loads no deeper document.
  static var depthMax: Int { 127 }

  private let start: Bytes
  private let end: Bytes
  private var next: Bytes
  /// Always has room for the rest of the input and `slack`. Only numbers can become longer.
  private var output: UnsafeMutablePointer<UInt8>
  private var capacity: Int
  private var count: Int = 0
  /// The members of the open objects: where each begins in the output, and a cheap hash of its name.
  private var members: [(offset: Int, hash: UInt64)] = []
  private var failure: StaticString = ""
  /// The deepest nesting; 0 for a scalar.
  private(set) var depth: Int = 0

  private static var slack: Int { 16 }
  private static var notUTF8: StaticString { "Couldn't parse as UTF-8 string" }

  /// `body` gets the canonical text, which is valid while it runs, and its depth.
  static func parse(_ text: UnsafeRawBufferPointer, _ body: (JSONView, _ depth: Int) throws(CommandError) -> Void)
    throws(CommandError)
  {
    var parser: JSONParser = JSONParser(text)
    guard parser.value(level: 0), parser.peek() == nil || parser.fail("trailing characters") else { throw parser.error }
    guard parser.count <= JSONDocument.textBytesMax else { throw JSONDocument.tooLarge }
    try body(JSONView(parser.output, parser.count), parser.depth)
    parser.keepOutput()
  }

  /// As `parse`, with a copy of the text.
  static func canonical(_ text: UnsafeRawBufferPointer) throws(CommandError) -> (text: [UInt8], depth: Int) {
    var result: (text: [UInt8], depth: Int) = ([], 0)
    try parse(text) { result = (Array($0.bytes), $1) }
    return result
  }

  private init(_ text: UnsafeRawBufferPointer) {
    capacity = text.count + Self.slack
    output = .allocate(capacity: capacity)
    start = text.baseAddress?.assumingMemoryBound(to: UInt8.self) ?? Bytes(output)
    (next, end) = (start, start + text.count)
  }

  deinit { output.deallocate() }

  /// Marks the last use of the output.
  private func keepOutput() {}

  @inline(never)
  private var error: CommandError {
    if "\(failure)" == "\(Self.notUTF8)" { return CommandError("\(failure)") }
    var (line, column): (Int, Int) = (1, 0)
    for byte in UnsafeBufferPointer(start: start, count: min(next + 1, end) - start) {
      (line, column) = byte == 10 ? (line + 1, 0) : (line, column + 1)
    }
    return CommandError("\(failure) at line \(line) column \(column)")
  }

  private mutating func fail(_ reason: StaticString, atEnd: StaticString = "EOF while parsing a value") -> Bool {
    failure = next < end ? reason : atEnd
    return false
  }

  /// The next byte that is not a blank.
  @inline(__always)
  private mutating func peek() -> UInt8? {
    while next < end {
      if next.pointee > 0x20 || !next.pointee.isBlank { return next.pointee }
      next += 1
    }
    return nil
  }

  /// Copies one byte.
  private mutating func take() {
    output[count] = next.pointee
    count &+= 1
    next += 1
  }

  @inline(__always)
  private mutating func value(level: Int) -> Bool {
    guard let byte: UInt8 = peek() else { return fail("") }
    if byte == .quote { return string() }
    if byte.isDigit || byte == .minus { return number() }
    return byte.isOpener ? container(level: level &+ 1) : literal()
  }

  @inline(never)
  private mutating func failWithoutValue() -> Bool {
    let isMark: Bool = end - next >= 3 && next[0] == 0xEF && next[1] == 0xBB && next[2] == 0xBF
    return fail(isMark ? "expected value, found a byte order mark" : "expected value")
  }

  private mutating func literal() -> Bool {
    let word: StaticString =
      next.pointee == UInt8(ascii: "t") ? "true" : next.pointee == UInt8(ascii: "f") ? "false" : "null"
    for i in 0..<word.utf8CodeUnitCount {
      guard next < end, next.pointee == word.utf8Start[i] else {
        return i == 0 ? failWithoutValue() : fail("expected ident")
      }
      take()
    }
    return true
  }

  private mutating func container(level: Int) -> Bool {
    guard level <= Self.depthMax else { return fail("recursion limit exceeded") }
    depth = max(depth, level)
    let isObject: Bool = next.pointee == .openBrace
    let closer: UInt8 = next.pointee.closer
    let cutOff: StaticString = isObject ? "EOF while parsing an object" : "EOF while parsing a list"
    let first: Int = members.count
    take()
    guard var byte: UInt8 = peek() else { return fail(cutOff, atEnd: cutOff) }
    while byte != closer {
      if isObject {
        guard byte == .quote else { return fail("key must be a string") }
        let offset: Int = count
        guard string() else { return false }
        let length: Int = count &- offset
        let head: UInt64 = Scan.word(output + (offset &+ 1)) &<< (length < 9 ? 72 &- 8 &* length : 0)
        if members.capacity == 0 { members.reserveCapacity(16) }
        members.append(
          (
            offset,
            head &* 0x9e37_79b9_7f4a_7c15 &+ UInt64(truncatingIfNeeded: length &<< 8) &+ UInt64(output[count &- 2])
          ))
        guard peek() == .colon else { return fail("expected `:`", atEnd: cutOff) }
        take()
      }
      guard value(level: level) else { return false }
      if peek() == closer { break }
      guard peek() == .comma else {
        return fail(isObject ? "expected `,` or `}`" : "expected `,` or `]`", atEnd: cutOff)
      }
      take()
      guard let following: UInt8 = peek(), following != closer else { return fail("trailing comma") }
      byte = following
    }
    if isObject {
      if mayRepeatNames(from: first) { removeRepeatedNames(from: first) }
      members.removeLast(members.count &- first)
    }
    take()
    return true
  }

  private func mayRepeatNames(from first: Int) -> Bool {
    guard members.count &- first <= 48 else { return true }
    var seen: UInt64 = 0
    for i in first..<members.count {
      let hash: UInt64 = members[i].hash
      let bit: UInt64 = 1 &<< ((hash &* 0x9e37_79b9_7f4a_7c15) &>> 58)
      if seen & bit != 0 { for j in first..<i where members[j].hash == hash { return true } }
      seen |= bit
    }
    return false
  }

  /// A repeated name keeps its first position and gets its last value.
  @inline(never)
  private mutating func removeRepeatedNames(from first: Int) {
    var names: [JSONView] = []
    for member in members[first...] {
      names.append(JSONView(output + member.offset, to: Scan.string(output + member.offset, output + count)))
    }
    var sources: [Int] = Array(names.indices)
    var (leader, repeats): (NameOrder.Key?, Bool) = (nil, false)
    for key in NameOrder.sorted(names) {
      if let leader, leader.hash == key.hash, names[leader.number].hasSameText(names[key.number]) {
        (sources[leader.number], sources[key.number], repeats) = (key.number, -1, true)
      } else {
        leader = key
      }
    }
    guard repeats else { return }
    var text: [UInt8] = []
    for source in sources where source >= 0 {
      if !text.isEmpty { text.append(.comma) }
      text +=
        JSONView(
          names[source].start, to: source + 1 < names.count ? names[source + 1].start - 1 : Bytes(output + count)
        ).bytes
    }
    (output + members[first].offset).update(from: text, count: text.count)
    count = members[first].offset + text.count
  }

  private mutating func string() -> Bool {
    take()
    while true {
      var (source, target): (Bytes, UnsafeMutablePointer<UInt8>) = (next, output + count)
      while source + 8 <= end {
        let word: UInt64 = Scan.word(source)
        UnsafeMutableRawPointer(target).storeBytes(of: word, as: UInt64.self)
        let controlOrHigh: UInt64 = (word | (word &- Scan.ones &* 0x20)) & Scan.highBits
        let found: UInt64 = Scan.marks(word, .quote) | Scan.marks(word, .backslash) | controlOrHigh
        if found != 0 {
          source += found.trailingZeroBitCount &>> 3
          break
        }
        (source, target) = (source + 8, target + 8)
      }
      count &+= source - next
      next = source
      guard next < end, next.pointee >= 0x20 else {
        return fail(
          "control character (\\u0000-\\u001F) found while parsing a string", atEnd: "EOF while parsing a string")
      }
      let byte: UInt8 = next.pointee
      if byte == .backslash {
        guard escape() else { return false }
      } else if byte >= 0x80 {
        guard let length: Int = JSONString.sequenceLength(next, end) else { return fail(Self.notUTF8) }
        for _ in 0..<length { take() }
      } else {
        take()
        if byte == .quote { return true }
      }
    }
  }

  @inline(never)
  private mutating func escape() -> Bool {
    next += 1
    let isHex: Bool = next < end && next.pointee == UInt8(ascii: "u")
    guard let scalar: Unicode.Scalar = JSONString.unescape(&next, end) else {
      return fail(isHex ? "unexpected end of hex escape" : "invalid escape", atEnd: "EOF while parsing a string")
    }
    var target: UnsafeMutablePointer<UInt8> = output + count
    UTF8.encode(scalar) { byte in
      JSONString.escape(byte) {
        target.pointee = $0
        target += 1
      }
    }
    count = target - output
    return true
  }

  private mutating func number() -> Bool {
    let (first, number): (Bytes, NumberText) = (next, NumberText(next, end))
    next = number.end
    guard number.isValid else { return fail("invalid number") }
    guard number.isCanonical else { return reprint(number.value) }
    (output + count).update(from: first, count: next - first)
    count &+= next - first
    return true
  }

  @inline(never)
  private mutating func reprint(_ number: JSONNumber) -> Bool {
    guard number.double.isFinite else {
      next -= 1
      return fail("number out of range")
    }
    let text: [UInt8] = number.text
    let needed: Int = count + text.count + (end - next) + Self.slack
    if needed > capacity {
      capacity = needed + needed / 2
      let larger: UnsafeMutablePointer<UInt8> = .allocate(capacity: capacity)
      larger.update(from: output, count: count)
      output.deallocate()
      output = larger
    }
    (output + count).update(from: text, count: text.count)
    count += text.count
    return true
  }
}
