import Foundation
import Testing

@testable import TernWeb

@Suite struct JSONTests {
  @Test func `a value survives writing and reading`() throws {
    let value: JSON = [
      "text": "\u{0} \u{1F} \" \\ / \n é 🐦 \u{2028}", "whole": .integer(.min), "part": .double(-1.5),
      "list": [nil, true, false, [], [:]],
    ]
    #expect(try JSON(parsing: value.bytes) == value)
    // Foundation reads the same.
    let object = try #require(try JSONSerialization.jsonObject(with: Data(value.bytes)) as? [String: Any])
    #expect(object["text"] as? String == value["text"]?.string)
  }

  @Test func `escapes of other writers are read`() throws {
    #expect(try JSON(parsing: Array(#" "\u00e9\ud83d\udc26\/\b\f\t" "#.utf8)) == .string("é🐦/\u{8}\u{C}\t"))
    #expect(try JSON(parsing: Array(" [1e2, -0.5] ".utf8)) == [.double(100), .double(-0.5)])
  }

  @Test(
    arguments: [
      "", " ", "{", "[1,", "[1 2]", "{\"a\"}", "{\"a\":1,}", "{a:1}", "tru", "nullx", "01x", "+1", ".5", "1e999", "\"a",
      "\"\\x\"",
      "\"\\ud800\"",
      "\"\\u12g4\"", "\"\n\"", "[1]]", "\u{FEFF}1",
    ])
  func `malformed text is refused`(text: String) {
    #expect(throws: JSONError.self) { try JSON(parsing: Array(text.utf8)) }
  }

  @Test func `deep nesting and invalid UTF-8 are refused`() {
    #expect(throws: JSONError.self) { try JSON(parsing: [UInt8](repeating: UInt8(ascii: "["), count: 100_000)) }
    #expect(throws: JSONError.self) { try JSON(parsing: [0x22, 0xFF, 0x22]) }
  }

  @Test func `Base64 is Foundation's`() {
    for count in 0..<70 {
      let bytes = (0..<count).map { UInt8(truncatingIfNeeded: $0 * 151 + count * 17) }
      var text: [UInt8] = []
      Base64.write(bytes, to: &text)
      #expect(String(decoding: text, as: UTF8.self) == Data(bytes).base64EncodedString())
      #expect(Base64.decode(text) == bytes)
    }
    for text in ["A", "AA=A", "====", "A===", "AB", "A B=", "é"] { #expect(Base64.decode(text.utf8) == nil, "\(text)") }
  }
}
