import TestSupport
import Testing

@testable import TernDocuments
@testable import TernEngine

struct ParserTests {
  private func canonical(_ text: [UInt8]) -> String {
    text.withUnsafeBytes { bytes in
      do throws(CommandError) { return String(decoding: try JSONParser.canonical(bytes).text, as: UTF8.self) } catch {
        return error.line
      }
    }
  }

  @Test func `text becomes canonical, or the error names its place`() {
    let cases: KeyValuePairs<String, String> = [
      #" { "k" : 1, "o" : [ ], "\u006b" : {"a":1,"a":2} } "#: #"{"k":{"a":2},"o":[]}"#,
      "[-0,1.50,1E2,1e15,1e16,1e-5,0.000001,1e-400,18446744073709551615,18446744073709551616]":
        "[-0.0,1.5,100.0,1000000000000000.0,1e16,0.00001,1e-6,0.0,18446744073709551615,1.8446744073709552e19]",
      #""\/\u0041\u001F\u000a\ud83d\udc26""#: #""/A\u001f\n🐦""#, "": "EOF while parsing a value at line 1 column 0",
      "1 2": "trailing characters at line 1 column 3", "[\n1,]": "trailing comma at line 2 column 3",
      "01": "invalid number at line 1 column 2",
      "\u{FEFF}1": "expected value, found a byte order mark at line 1 column 1",
      "1e309": "number out of range at line 1 column 5",
      #""\ud83d""#: "unexpected end of hex escape at line 1 column 8",
    ]
    for (text, expected) in cases { #expect(canonical(Array(text.utf8)) == expected) }
    for bytes: [UInt8] in [[0xff], [0xc0, 0x80], [0xed, 0xa0, 0x80], [0xf4, 0x90, 0x80, 0x80], [0xe2, 0x82]] {
      #expect(canonical([.quote] + bytes + [.quote]) == "Couldn't parse as UTF-8 string")
    }
  }

  @Test(arguments: testSeeds(1...2))
  func `numbers are read exactly, and the shortcut agrees with printing`(seed: UInt64) {
    var random: SplitMix64 = SplitMix64(seed: seed)
    var shortcuts: Int = 0
    for round in 0..<3000 {
      let double: Double = Double(
        bitPattern: UInt64(990 + random.upTo(90)) << 52 | (round % 50 == 0 ? 0 : random.next() >> 12))
      var text: String = (round % 3 == 0 ? Double(Float(double)) : double).description
      // Nearly the shortest digits are the hard case.
      if round % 2 == 0, !text.contains("e") { text = text.dropLast(random.upTo(2)) + "\(random.upTo(10))" }
      Array(text.utf8).withView { view in
        let number: NumberText = NumberText(view.start, view.end)
        let printed: String = String(decoding: number.value.text, as: UTF8.self)
        #expect(
          number.double == Double(text) && Double(printed) == Double(text) && (!number.isCanonical || printed == text),
          "\(text)")
        if number.isCanonical { shortcuts += 1 }
      }
    }
    #expect(shortcuts > 1000)
  }

  /// Most are the examples of RFC 9535.
  @Test func `paths select what the standard says`() {
    let test: DocumentEngine = DocumentEngine()
    test.send([
      "JSON.SET", "d", "$", #"{"a":[3,5,1,{"b":"j"},{"b":"kilo"},{"b":{}}],"o":{"p":1,"t":{"u":6.0}},"é '":"k.*"}"#,
    ])
    let cases: KeyValuePairs<String, String> = [
      "$.a[2::-1]": "1,5,3", "$.a[0:3:2, -5]": "3,1,5", "$.a[::0]": "", "$.a[-7]": "", #"$['\u00e9 \'']"#: #""k.*""#,
      "$ .o ['p']": "1",
      "$..u": "6.0", "$.o..*": #"1,{"u":6.0},6.0"#, "$.a[?@>3.5]": "5", "$.a[?@<2 || @.b == 'j']": #"1,{"b":"j"}"#,
      "$.a[?!@.b]": "3,5,1",
      "$.a[?!(@>1) && @<=1]": "1", "$.o[?@.u==6].u": "6.0", "$.o[?@.x==@.y]": #"1,{"u":6.0}"#, "$.a[?@==$.o.p]": "1",
      "$[?@==$.o].p": "1", "$.a[?@==$.a[3]].b": #""j""#,
      "$.a[?@.b>'j'].b": #""kilo""#, "$[?length(@)==3]": #""k.*""#, "$[?count(@.*)==2].p": "1",
      "$[?value(@..u)==6].p": "1",
      "$.a[?match(@.b,'[jk]')].b": #""j""#, "$.a[?search(@.b,'[jk]')].b": #""j","kilo""#,
      #"$.a[?match(@.b,$["é '"])].b"#: #""kilo""#,
      #"$.a[?(@.b=~"(?i)^K\w+$")].b"#: #""kilo""#, "$.a[?@.b=~'(']": "", "$[?@[?@.u]].p": "1",
    ]
    for (path, matches) in cases { #expect(test.send(["JSON.GET", "d", path]) == "[\(matches)]", "\(path)") }
    for path in [
      "$.", "$[", "$[1", "$['a]", "$[?@.*==1]", "$[?length(@)]", "$[?1]", "$[9007199254740992]", "$.a b",
      "$[?count(1)==1]",
    ] {
      #expect(test.send(["JSON.GET", "d", path]).hasPrefix("Error occurred on position"), "\(path)")
    }
  }

  private func matches(_ source: String, _ text: String, isWhole: Bool, steps: Int = 1000) -> Bool? {
    var steps: Int = steps
    let pattern: TernDocuments.Pattern? = JSONString.quoted(Array(source.utf8)).withView { PatternCompiler($0).pattern }
    return Array(text.utf8).withUnsafeBytes { pattern?.matches($0, isWhole: isWhole, stepsLeft: &steps) }
  }

  @Test(arguments: testSeeds(1...1))
  func `patterns agree with the standard library's`(seed: UInt64) throws {
    var random: SplitMix64 = SplitMix64(seed: seed)
    func pattern(_ depth: Int) -> String {
      (0...random.upTo(2)).map { _ in
        let atom: String =
          depth > 0 && random.upTo(3) == 0
          ? "(\(pattern(depth - 1))|\(pattern(0)))"
          : ["a", "é", ".", "[^a]", "[1-a]", #"\d"#, #"\p{Ll}"#][random.upTo(7)]
        return atom + ["", "", "*", "+", "?", "{2}", "{1,3}", "{2,}"][random.upTo(8)]
      }.joined()
    }
    for _ in 0..<100 {
      let source: String = pattern(1)
      let regex: Regex<AnyRegexOutput> = try Regex(source)
      for _ in 0..<5 {
        let text: String = (0..<random.upTo(6)).map { _ in ["a", "é", "1"][random.upTo(3)] }.joined()
        #expect(matches(source, text, isWhole: true) == (try regex.wholeMatch(in: text) != nil), "\(source) \(text)")
        #expect(matches(source, text, isWhole: false) == (try regex.firstMatch(in: text) != nil), "\(source) \(text)")
      }
    }
  }

  @Test func `a pattern that makes backtracking explode takes linear steps`() {
    #expect(matches("(a*)*b|(a|aa)+c", repeated("a", 1000) + "c", isWhole: true, steps: 5000) == true)
  }
}
