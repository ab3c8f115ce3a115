import Foundation
import Tern
import Testing

func json(_ value: some Encodable) throws -> String { String(decoding: try RecordJSON.encode(value), as: UTF8.self) }

func read<Value: Decodable>(_ type: Value.Type, json text: String) throws -> Value {
  try JSONValueCoder().decode(type, from: Array(text.utf8))
}

/// The text of the error.
func problem(_ type: (some Decodable).Type, json text: String) -> String? {
  do { _ = try read(type, json: text) } catch { return RecordJSON.explain(error) }
  return nil
}

private struct Seeded: RandomNumberGenerator {
  var state: UInt64
  mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    let mixed: UInt64 = (state ^ (state >> 30)) &* 0xBF58_476D_1CE4_E5B9
    let more: UInt64 = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
    return more ^ (more >> 31)
  }

  mutating func below(_ limit: Int) -> Int { Int(next() % UInt64(limit)) }
  mutating func integer<Value: FixedWidthInteger>() -> Value {
    [.min, .max, 0, Value.random(in: .min ... .max, using: &self) >> below(Value.bitWidth)][min(below(8), 3)]
  }
  mutating func text() -> String {
    let rare: [Character] = Array("\"\\/\n\t\r\u{0}\u{8}\u{C}\u{1F}\u{7F} !#[]é€😀\u{2028}")
    return String(
      (0..<below(30)).map { _ in
        below(8) == 0 ? rare[below(rare.count)] : Character(Unicode.Scalar(UInt8(97 + below(26))))
      })
  }
  mutating func list<Element>(max: Int = 3, _ element: (inout Seeded) -> Element) -> [Element] {
    (0..<below(max + 1)).map { _ in element(&self) }
  }
}

private enum Shape: Codable, Hashable {
  case point
  case circle(radius: Double)
  case pair(Int, String?)
}

private enum Color: String, Codable, CaseIterable { case red, green }

/// Has every type for which a coder has a method or a format of its own.
private struct Sample: Codable, Equatable {
  var int: Int, int8: Int8, int16: Int16, int32: Int32, int64: Int64, int128: Int128
  var uint: UInt, uint8: UInt8, uint16: UInt16, uint32: UInt32, uint64: UInt64, uint128: UInt128?
  var double: Double, float: Float, flag: Bool, größe: String, optional: String?
  var date: Date, data: Data, url: URL?, decimal: Decimal, uuid: UUID, bytes: Bytes
  var texts: [String], numbers: [Int], holes: [Int16?], dates: [String: Date?], byNumber: [Int: [Color]],
    shapes: [Shape]
  var children: [Sample]

  init(_ random: inout Seeded, depth: Int = 0) {
    (int, int8, int16, int32) = (random.integer(), random.integer(), random.integer(), random.integer())
    (int64, int128, uint, uint8) = (random.integer(), random.integer(), random.integer(), random.integer())
    (uint16, uint32, uint64, uint128) = (
      random.integer(), random.integer(), random.integer(), random.integer() as UInt128
    )
    let any: Double = Double(bitPattern: random.next())
    double = any.isFinite && random.below(2) == 0 ? any : Double(int32) / 8
    float = Float(int32) / 7
    (flag, größe, optional) = (random.below(2) == 0, random.text(), random.below(2) == 0 ? nil : random.text())
    // From the year 1 on.
    date = Date(timeIntervalSinceReferenceDate: Double(random.below(200_000_000_000) - 63_000_000_000))
    data = Data(random.list(max: 20) { $0.integer() })
    url = URL(string: "https://example.com/a/\(random.below(100))?b=c")
    decimal = Decimal(int64) / 1000
    uuid = withUnsafeBytes(of: (random.next(), random.next())) { UUID(uuid: $0.load(as: uuid_t.self)) }
    bytes = Bytes(random.list { $0.integer() as UInt8 })
    (texts, numbers) = (random.list { $0.text() }, random.list { $0.integer() })
    holes = random.list { $0.below(2) == 0 ? nil : $0.integer() as Int16 }
    dates = Dictionary(random.list { ("é\($0.below(99))", $0.below(2) == 0 ? nil : Date.distantPast) }) { first, _ in
      first
    }
    byNumber = Dictionary(random.list(max: 40) { ($0.below(999) - 9, $0.list { Color.allCases[$0.below(2)] }) }) {
      first, _ in first
    }
    shapes = random.list { [.point, .circle(radius: 0.1), .pair($0.integer(), nil)][$0.below(3)] }
    children = depth > 0 ? [] : random.list(max: 1) { Sample(&$0, depth: 1) }
  }
}

/// Writes to its containers in turns, and to some of them twice.
private struct Manual: Codable, Equatable {
  enum Keys: CodingKey { case inner, list, twice, parent, nothing }
  var values: [Int] = [1, 2, 3, 4, 5, 6, 7]

  init() {}

  func encode(to encoder: any Encoder) throws {
    var fields = encoder.container(keyedBy: Keys.self)
    let (late, parent) = (fields.superEncoder(), fields.superEncoder(forKey: .parent))
    var inner = fields.nestedContainer(keyedBy: Keys.self, forKey: .inner)
    var list = fields.nestedUnkeyedContainer(forKey: .list)
    var element = list.nestedContainer(keyedBy: Keys.self)
    try fields.encode(0, forKey: .twice)
    try list.encode(values[0])
    try inner.encode(values[1], forKey: .list)
    try element.encode(values[2], forKey: .inner)
    var again = fields.nestedContainer(keyedBy: Keys.self, forKey: .inner)
    try again.encode(values[3], forKey: .inner)
    var same = encoder.container(keyedBy: Keys.self)
    try same.encode(values[4], forKey: .twice)
    try same.encodeNil(forKey: .nothing)
    try values[5].encode(to: late)
    try [values[6]].encode(to: parent)
  }

  init(from decoder: any Decoder) throws {
    let fields = try decoder.container(keyedBy: Keys.self)
    let inner = try fields.nestedContainer(keyedBy: Keys.self, forKey: .inner)
    var list = try fields.nestedUnkeyedContainer(forKey: .list)
    #expect((try? list.decode(String.self)) == nil && list.currentIndex == 0 && list.count == 2)
    let element = try list.nestedContainer(keyedBy: Keys.self)
    #expect(try fields.decodeNil(forKey: .nothing) && fields.allKeys.count == 5)
    values =
      try [
        list.decode(Int.self), inner.decode(Int.self, forKey: .list), element.decode(Int.self, forKey: .inner),
        inner.decode(Int.self, forKey: .inner), fields.decode(Int.self, forKey: .twice),
        Int(from: fields.superDecoder()),
      ] + [Int](from: fields.superDecoder(forKey: .parent))
  }
}

private struct Nest: Codable { var inner: [Nest] }

@Suite struct RecordJSONTests {
  /// The settings with which data of earlier releases were written.
  private func foundationJSON(_ value: some Encodable) throws -> String {
    let encoder: JSONEncoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    encoder.dateEncodingStrategy = .iso8601
    return String(decoding: try encoder.encode(value), as: UTF8.self)
  }

  private func foundationValue<Value: Decodable>(_ type: Value.Type, _ text: String) throws -> Value {
    let decoder: JSONDecoder = JSONDecoder()
    decoder.dateDecodingStrategy = .iso8601
    return try decoder.decode(type, from: Data(text.utf8))
  }

  @Test func `random values have the bytes that Foundation writes, and are read back`() throws {
    for seed in 0..<UInt64(200) {
      var random: Seeded = Seeded(state: seed)
      let sample: Sample = Sample(&random)
      let text: String = try foundationJSON(sample)
      try #require(try json(sample) == text, "seed \(seed)")
      try #require(try read(Sample.self, json: text) == sample, "seed \(seed)")
      let byText: [String: Int] = Dictionary(random.list(max: 30) { ($0.text(), 1) }) { first, _ in first }
      try #require(try foundationValue([String: Int].self, json(byText)) == byText, "seed \(seed)")
      try #require(try read([String: Int].self, json: foundationJSON(byText)) == byText, "seed \(seed)")
    }
  }

  @Test func `damaged input throws, or gives a value that Foundation reads too`() throws {
    var accepted: Int = 0
    for seed in 0..<UInt64(40) {
      var random: Seeded = Seeded(state: seed)
      let whole: [UInt8] = try RecordJSON.encode(Sample(&random, depth: 1))
      let syntax: [UInt8] = Array(#"{}[]",:\u0199-+.eEtn "#.utf8) + [0, 0xFF, 0xC3]
      for _ in 0..<100 {
        var bytes: [UInt8] = whole
        let place: Int = random.below(bytes.count)
        switch random.below(4) {
        case 0: bytes[place] = syntax[random.below(syntax.count)]
        case 1: bytes.insert(syntax[random.below(syntax.count)], at: place)
        case 2: bytes.removeSubrange(place..<min(bytes.count, place + 1 + random.below(4)))
        default: bytes.removeLast(place + 1)
        }
        guard let value = try? JSONValueCoder().decode(Sample.self, from: bytes) else { continue }
        accepted += 1
        _ = try foundationValue(JSONShape.self, String(decoding: bytes, as: UTF8.self))
        #expect(try JSONValueCoder().decode(Sample.self, from: bytes) == value)
      }
    }
    #expect((100..<2000).contains(accepted))
  }

  private struct JSONShape: Decodable {}

  @Test func `containers that are written by hand behave as in Foundation`() throws {
    #expect(try json(Manual()) == foundationJSON(Manual()))
    #expect(try read(Manual.self, json: json(Manual())) == Manual())
  }

  @Test func `sets, and dictionaries with other keys, are sorted`() throws {
    #expect(try json(Set("hgfedcba".map(String.init))) == #"["a","b","c","d","e","f","g","h"]"#)
    let byPair: [[Int]: Color] = [[3]: .red, [1, 2]: .green, [2]: .red, [4]: .red, [5]: .green]
    #expect(try json(byPair) == #"[[1,2],"green",[2],"red",[3],"red",[4],"red",[5],"green"]"#)
    #expect(try foundationValue([[Int]: Color].self, json(byPair)) == byPair)
  }

  @Test func `dates keep their fractions, and Foundation reads them`() throws {
    #expect(try json(Date(timeIntervalSince1970: 1_700_000_000)) == #""2023-11-14T22:13:20Z""#)
    #expect(try json(Date(timeIntervalSince1970: 1_700_000_000.25)) == #""2023-11-14T22:13:20.250Z""#)
    #expect(try json(Date(timeIntervalSinceReferenceDate: -1e-12)) == #""2001-01-01T00:00:00Z""#)
    var random: Seeded = Seeded(state: 1)
    for _ in 0..<2000 {
      let time: Double = Double.random(in: 1...6, using: &random) * [1e7, -1e7, 1e9, -1e10][random.below(4)]
      let date: Date = Date(timeIntervalSinceReferenceDate: time)
      try #require(try read(Date.self, json: json(date)) == date, "\(time)")
      try #require(try abs(foundationValue(Date.self, json(date)).timeIntervalSince(date)) < 1e-4, "\(time)")
    }
    for time in [
      1e12, 1e18, -1e11, -13_197_600_000, -13_197_600_001, Date.distantFuture.timeIntervalSinceReferenceDate,
    ] {
      #expect(
        try json(Date(timeIntervalSinceReferenceDate: time))
          == foundationJSON(Date(timeIntervalSinceReferenceDate: time)))
    }
    for text in [
      #""2024-02-29T01:02:03+01:30""#, #""2024-02-29T01:02:03.5-0800""#, #""2024-02-29T01:02:03\u002B01:00""#,
    ] {
      #expect(try read(Date.self, json: text) == foundationValue(Date.self, text))
    }
  }

  @Test func `the JSON of other programs is read`() throws {
    #expect(
      try read([Int].self, json: "\u{FEFF} [ 1.0 ,\n\t2e2, -0, 9007199254740993.0, ]\r\n") == [
        1, 200, 0, 9_007_199_254_740_993,
      ])
    #expect(try read([String: String].self, json: #"{"\u0061":"\ud83d\uDE00\/\u00e9"}"#) == ["a": "😀/é"])
    for text in [
      "", " ", "[", "[,]", "[1 2]", "[01]", "[1.]", "[-]", "[1]]", "[1}", "[tru]", "[1.5]", "[1e30]",
      "[9223372036854775808]",
    ] {
      #expect(problem([Int].self, json: text) != nil, "\(text)")
    }
    for text in [#""\ud83d""#, #""\ude00""#, #""\x""#, #""\u12""#, "\"\n\"", #""a\"#] {
      #expect(problem(String.self, json: text) != nil, "\(text)")
    }
    #expect(problem(JSONShape.self, json: #"{"\url":1}"#)?.contains("valid escapes") == true)
    #expect(problem(Double.self, json: "1e999") != nil && problem(Decimal.self, json: "1e99999999999999999999") != nil)
  }

  @Test func `nesting is limited in both directions`() throws {
    var nest: Nest = Nest(inner: [])
    for _ in 1..<256 { nest = Nest(inner: [nest]) }
    _ = try read(Nest.self, json: json(nest))
    #expect(throws: EncodingError.self) { try json([nest]) }
    #expect(try problem([Nest].self, json: "[\(json(nest))]")?.contains("512 levels") == true)
    #expect(problem(Nest.self, json: String(repeating: "[", count: 100_000))?.contains("512 levels") == true)
  }

  @Test func `errors name the field`() throws {
    #expect(
      problem(Nest.self, json: #"{"inner":[{"inner":[]},{"inner":7}]}"#)
        == "inner[1].inner: expected an array, found a number")
    #expect(problem([String: [Int8]].self, json: #"{"a":[1,300]}"#) == "a[1]: 300 is not a valid Int8")
    #expect(problem(Nest.self, json: #"{"inner" []}"#) == "it is not JSON: expected a colon at byte 9")
    let error: EncodingError? = #expect(throws: EncodingError.self) { try json(["a": [1, Double.nan, 2]]) }
    #expect(error.map(RecordJSON.explain) == "a[1]: JSON cannot represent nan")
  }
}
