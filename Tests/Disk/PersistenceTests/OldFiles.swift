import TernEngine

/// RDB files in the encodings of Redis 2 to 6, which no installed server writes any more. Tests have redis-server
/// confirm their contents.
enum OldFiles {
  /// Each has one key in one encoding.
  static let byEncoding: [String: [UInt8]] = [
    "zipmap": file(
      3, key(9, "hash") + string(zipmap([("name", "Ada"), ("n", "36"), ("long", String(repeating: "x", count: 70))]))),
    "hash as a ziplist": file(4, key(13, "hash") + string(ziplist("name", "Ada", "n", 36, 7, ""))),
    "list as a ziplist": file(4, key(10, "list") + string(mixedList)),
    "quicklist": file(8, key(14, "list"), [2], string(mixedList), string(ziplist("last"))),
    "sorted set as a ziplist": file(
      4, key(12, "zset") + string(ziplist("one", 1, "half", "2.5", 300, -4, "most", "inf"))),
    // 254 and 255 are the infinities.
    "scores as text": file(4, key(3, "zset"), [3], string("a"), string("1.25"), string("b"), [254], string("c"), [255]),
    "linked list": file(4, key(1, "list"), [3], string("a"), [0xC0, 0xFB], [0xC1, 0xE8, 0x03]),
    "intset": file(
      4, key(11, "set") + string(little(4, 4) + little(3, 4) + little(-9, 4) + little(0, 4) + little(70_000, 4))),
    "expiry in seconds": file(2, [0xFD], little(2_140_000_000, 4), key(0, "string"), string("value")),
  ]

  static let script: String = "return redis.call('get', KEYS[1])"
  /// Redis 4 to 6 stored cached scripts as auxiliary fields.
  static let withScript: [UInt8] = file(8, [0xFA] + string("lua") + string(script))

  /// Its first element claims to be longer than the ziplist.
  static let damagedZiplist: [UInt8] = {
    var list: [UInt8] = ziplist("name", "Ada")
    list[11] = 0x3F
    return file(9, key(13, "hash") + string(list))
  }()

  /// Nine collections without elements, one for each form.
  static let emptyKeys: [UInt8] = {
    let counted: [[UInt8]] = [1, 2, 3, 4, 5].map { key($0, "empty \($0)") + [0] }
    let packed: [[UInt8]] = [10, 12, 13].map { key($0, "empty \($0)") + string(ziplist()) }
    return file(9, Array((counted + packed).joined()) + key(14, "empty 14") + [1] + string(ziplist()))
  }()

  /// An append-only file of Redis 4 to 6: a snapshot with `old`, then a command that sets `new`.
  static let logWithPreamble: [UInt8] =
    file(9, [0xFA] + string("aof-preamble") + [0xC0, 1] + key(0, "old") + string("1"))
    + RESPCommand.encode("SELECT", "0")
    + RESPCommand.encode("set", "new", "2")

  /// Every size of integer, and a string that is long enough for the wide forms of both length fields.
  private static let mixedList: [UInt8] = ziplist(
    0, 12, -100, 30_000, -8_000_000, 2_000_000_000, 9_000_000_000_000, "", .text(String(repeating: "y", count: 300)),
    "after")

  // MARK: the formats

  /// Checksums came with version 5.
  private static func file(_ version: Int, _ parts: [UInt8]...) -> [UInt8] {
    let records: [UInt8] = parts.flatMap { $0 }
    guard version < 5 else { return RDBReaderTests.file([0xFE, 0] + records, version: "REDIS000\(version)") }
    return Array("REDIS000\(version)".utf8) + [0xFE, 0] + records + [0xFF]
  }

  private static func key(_ type: UInt8, _ name: String) -> [UInt8] { [type] + string(name) }
  private static func string(_ text: String) -> [UInt8] { string(Array(text.utf8)) }

  /// Up to 16 383 bytes. The elements of a ziplist have the same form.
  private static func string(_ bytes: [UInt8]) -> [UInt8] {
    (bytes.count < 64 ? [UInt8(bytes.count)] : [0x40 | UInt8(bytes.count >> 8), UInt8(bytes.count & 0xFF)]) + bytes
  }

  private static func little(_ value: Int, _ bytes: Int) -> [UInt8] {
    (0..<bytes).map { UInt8(truncatingIfNeeded: value >> (8 * $0)) }
  }

  private static func zipmap(_ pairs: [(String, String)]) -> [UInt8] {
    var bytes: [UInt8] = [UInt8(pairs.count)]
    // Each value is followed by one unused byte.
    for (field, value) in pairs {
      bytes += [UInt8(field.utf8.count)] + field.utf8
      bytes += [UInt8(value.utf8.count), 1] + value.utf8 + [0]
    }
    return bytes + [0xFF]
  }

  private enum Element: ExpressibleByIntegerLiteral, ExpressibleByStringLiteral {
    case integer(Int)
    case text(String)
    init(integerLiteral value: Int) { self = .integer(value) }
    init(stringLiteral value: String) { self = .text(value) }

    var bytes: [UInt8] {
      switch self {
      case .text(let text): return string(text)
      case .integer(let value) where (0...12).contains(value): return [0xF1 + UInt8(value)]
      case .integer(let value):
        let forms: [(tag: UInt8, bytes: Int)] = [(0xFE, 1), (0xC0, 2), (0xF0, 3), (0xD0, 4)]
        let form: (tag: UInt8, bytes: Int) = forms.first { abs(value) < 1 << (8 * $0.bytes - 1) } ?? (0xE0, 8)
        return [form.tag] + little(value, form.bytes)
      }
    }
  }

  private static func ziplist(_ elements: Element...) -> [UInt8] {
    var body: [UInt8] = []
    var last: Int = 0
    for element in elements {
      let previous: Int = body.count - last
      last = body.count
      body += (previous < 254 ? [UInt8(previous)] : [0xFE] + little(previous, 4)) + element.bytes
    }
    return little(body.count + 11, 4) + little(last + 10, 4) + little(elements.count, 2) + body + [0xFF]
  }
}
