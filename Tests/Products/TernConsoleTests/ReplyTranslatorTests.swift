import Testing

@testable import TernWeb

@Suite struct ReplyTranslatorTests {
  private func translate(
    _ replies: String, _ elements: [ReplyTranslator.Element] = [.reply], _ limits: ReplyTranslator.Limits = .init(),
    pieces: Int = .max
  ) throws -> String {
    var translator = ReplyTranslator(elements, limits: limits)
    var bytes = Array(replies.utf8)[...]
    while !bytes.isEmpty {
      let piece = Array(bytes.prefix(pieces))
      bytes = bytes.dropFirst(piece.count)
      let isOver = try piece.withUnsafeBytes { try translator.take($0) }
      #expect(isOver == bytes.isEmpty)
    }
    return String(decoding: translator.json, as: UTF8.self)
  }

  private static let replies: [(resp: String, json: String)] = [
    ("+OK\r\n", #"{"status":"OK"}"#), ("-ERR no\r\n", #"{"error":"ERR no"}"#), (":42\r\n", "42"),
    (":9007199254740993\r\n", #"{"int":"9007199254740993"}"#),
    ("(12345678901234567890\r\n", #"{"int":"12345678901234567890"}"#),
    (",1.5\r\n", #"{"double":"1.5"}"#), ("#t\r\n", "true"), ("_\r\n", "null"), ("$-1\r\n", "null"), ("*-1\r\n", "null"),
    ("$0\r\n\r\n", #""""#), ("$4\r\na\r\nb\r\n", #""a\u000d\nb""#), ("=7\r\ntxt:abc\r\n", #""abc""#),
    ("!5\r\nERR x\r\n", #"{"error":"ERR x"}"#),
    ("*0\r\n", "[]"), ("*2\r\n*1\r\n:1\r\n~1\r\n:2\r\n", "[[1],[2]]"),
    ("%2\r\n+a\r\n:1\r\n+b\r\n*0\r\n", #"{"map":[[{"status":"a"},1],[{"status":"b"},[]]]}"#),
    ("%0\r\n", #"{"map":[]}"#),
  ]

  @Test func `each type has its form, however the bytes arrive`() throws {
    for (resp, json) in Self.replies {
      for pieces in [Int.max, 1, 3] { #expect(try translate(resp, pieces: pieces) == "[\(json)]", "\(resp)") }
    }
    let all = Self.replies.map(\.resp).joined()
    #expect(
      try translate(all, Self.replies.map { _ in .reply }, pieces: 5) == "["
        + Self.replies.map(\.json).joined(separator: ",") + "]")
  }

  @Test func `bytes that are not text are Base64`() throws {
    var translator = ReplyTranslator([.reply])
    let isOver = try (Array("$3\r\n".utf8) + [0xFF, 0, 1, 13, 10]).withUnsafeBytes { try translator.take($0) }
    #expect(isOver && translator.json == Array(#"[{"b64":"/wAB"}]"#.utf8))
  }

  @Test func `long strings are cut, and long arrays end with a count`() throws {
    var limits = ReplyTranslator.Limits()
    limits.stringBytesMax = 3
    #expect(try translate("$6\r\nabcdef\r\n", limits: limits) == #"[{"cut":6,"b64":"YWJj"}]"#)
    limits.textBytesMax = 4
    #expect(
      try translate("*5\r\n:1\r\n:2\r\n*2\r\n:3\r\n:4\r\n:5\r\n:6\r\n", limits: limits) == #"[[1,2,{"omitted":3}]]"#)
    #expect(try translate("%2\r\n:1\r\n:2\r\n:3\r\n:4\r\n", limits: limits) == #"[{"map":[{"omitted":2}]}]"#)
    // Positions in a batch stay right.
    #expect(try translate(":1\r\n:22\r\n:3\r\n", [.reply, .reply, .reply], limits) == #"[1,22,{"omitted":1}]"#)
  }

  private func translate(_ replies: String, limits: ReplyTranslator.Limits) throws -> String {
    try translate(replies, [.reply], limits)
  }

  @Test func `refused commands keep their places, and preparations have none`() throws {
    let elements: [ReplyTranslator.Element] = [.preparation, .fixed("a"), .reply, .fixed("b"), .fixed("c")]
    #expect(try translate("*1\r\n+x\r\n:1\r\n", elements) == #"["a",1,"b","c"]"#)
    #expect(ReplyTranslator([.fixed(1)]).json == Array("[1]".utf8))
    #expect(throws: ReplyTranslator.Refusal.self) { try translate("-ERR DB index is out of range\r\n", elements) }
  }

  @Test(arguments: ["?\r\n", "$x\r\n", "*-2\r\n", "\r\n", String(repeating: "*1\r\n", count: 200)])
  func `what is not RESP is an error`(text: String) {
    #expect(throws: ReplyTranslator.Malformed.self) { try translate(text) }
  }
}
