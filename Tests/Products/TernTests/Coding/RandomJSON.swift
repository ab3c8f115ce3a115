import TernEngine

/// Seeded JSON texts, with the spellings, orders and mistakes that Tern's own encoder never produces.
struct RandomJSON {
  /// Their lengths lie around 8 and 16, and many differ in one byte. The last two are equal as strings, and so are K
  /// and the Kelvin sign.
  static let names: [String] = [
    "", "a", "b", "K", "id", "super", "abcdefg", "abcdefgh", "abcdefgi", "abcdefghi", "abcdefghj", "abcdefghijklmno",
    "abcdefghijklmnp",
    "abcdefghijklmnop", "abcdefgh_jklmnop", "_bcdefghijklmnop", "tern:version", "a\0", "\u{212A}", "\u{E9}", "e\u{301}",
  ]
  private static let rareScalars: [String] = [
    "null", "null", "true", "false", "0", "-0", "-0.0", "1", "2", "3", "3.0", "3e2", "1.5E-3", "1e999",
    "9223372036854775807",
    "-9223372036854775808", "18446744073709551617", #""2024-02-29T01:02:03.5+01:30""#, #""2025-03-01T12:00:00\u005A""#,
    #""red""#,
  ]

  private var generator: SplitMix64

  init(seed: UInt64) { generator = SplitMix64(seed: seed) }

  mutating func below(_ limit: Int) -> Int { Int(generator.next() % UInt64(limit)) }
  mutating func pick<Element>(_ elements: [Element]) -> Element { elements[below(elements.count)] }
  mutating func list<Element>(max: Int, _ element: (inout RandomJSON) -> Element) -> [Element] {
    (0..<below(max + 1)).map { _ in element(&self) }
  }

  mutating func digits(max: Int) -> String {
    pick(["", "-"]) + "\(1 + below(9))" + String(generator.next()).suffix(below(max))
  }
  mutating func real() -> String { digits(max: 9) + "." + String(generator.next()).suffix(1 + below(12)) }

  mutating func string() -> String {
    let rare: [String] = ["é", "谢", "😀", "\u{FFFD}", "\u{7F}", #"\""#, #"\\"#, #"\n"#, #"\u0000"#, #"\ud83d\ude00"#]
    let parts: [String] = list(max: 2) {
      "The quick brown fox!".prefix($0.below(20)) + ($0.below(3) == 0 ? $0.pick(rare) : "")
    }
    return "\"\(parts.joined())\""
  }

  mutating func array(_ element: (inout RandomJSON) -> String) -> String { "[" + joined(list(max: 3, element)) + "]" }

  /// The members are in any order.
  mutating func object(_ members: [(name: String, value: String)]) -> String {
    let texts: [String] = members.shuffled(using: &generator).map { key($0.name) + space() + ":" + space() + $0.value }
    return "{" + joined(texts) + "}"
  }

  /// An object for a known type. Now and then a member is missing, repeated, unknown or of the wrong type.
  mutating func record(_ fields: KeyValuePairs<String, String>) -> String {
    var members: [(name: String, value: String)] = fields.map { ($0.key, $0.value) }
    switch below(25) {
    case 0, 1: members.remove(at: below(members.count))
    case 2: members.append((pick(members).name, value(depth: 1)))
    case 3: members.append((pick(Self.names), value(depth: 1)))
    default: break
    }
    return object(members)
  }

  mutating func value(depth: Int) -> String {
    switch below(depth > 0 ? 4 + 3 * depth : 4) {
    case 0: pick(Self.rareScalars)
    case 1: digits(max: 20)
    case 2: real()
    case 3: string()
    case 4, 7: array { $0.value(depth: depth - 1) }
    default:
      object(
        list(max: 5) { (Self.names[$0.below(Self.names.count - $0.pick([0, 4, 4, 5]))], $0.value(depth: depth - 1)) })
    }
  }

  /// Damages one text in four.
  mutating func bytes(of text: String) -> [UInt8] {
    var bytes: [UInt8] = Array(text.utf8)
    let syntax: [UInt8] = Array(#"{}[]",:\u019-+.eEtn "#.utf8) + [0, 0x1F, 0x80, 0xC3, 0xFF]
    let place: Int = below(bytes.count)
    switch below(20) {
    case 0: bytes[place] = pick(syntax)
    case 1: bytes.insert(pick(syntax), at: below(bytes.count + 1))
    case 2: bytes.remove(at: place)
    case 3: bytes.removeLast(place + 1)
    // The replacement character is as long as this incomplete one.
    case 4: bytes.insert(contentsOf: [0xF0, 0x9F, 0x98], at: place)
    default: break
    }
    return bytes
  }

  private mutating func key(_ name: String) -> String {
    guard name.utf8.contains(0) || below(80) == 0 else { return "\"\(name)\"" }
    return "\"" + name.utf16.map { "\\u" + String(0x10000 + Int($0), radix: 16).dropFirst() }.joined() + "\""
  }

  private mutating func space() -> String { below(12) == 0 ? pick([" ", "\n\t", "\r "]) : "" }

  private mutating func joined(_ parts: [String]) -> String {
    space() + parts.joined(separator: space() + "," + space()) + (!parts.isEmpty && below(20) == 0 ? "," : "") + space()
  }
}
