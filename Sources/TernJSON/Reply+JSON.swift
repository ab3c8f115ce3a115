internal import Tern

extension Bytes {
  /// Whether this path is JSONPath, whose replies list all matches. With the older, dotted form, a reply is one match.
  var listsMatches: Bool { first == UInt8(ascii: "$") && (count == 1 || ".[ \t\r\n".utf8.contains(self[1])) }
}

/// The results have an element for each match, with both forms of paths. `call` is the typed command, for the error's
/// text.
extension Reply {
  private var matches: [Reply] { elements ?? (isNull ? [] : [self]) }

  func asJSONWasSet() throws(TernError) -> Bool { !isNull }

  func asJSONIntegers(_ call: StaticString = #function) throws(TernError) -> [Int?] {
    try Reply.array(matches).list(call) { (match) throws(TernError) in try match.asOptionalInteger(call) }
  }

  func asJSONTexts(_ call: StaticString = #function) throws(TernError) -> [Bytes?] {
    try Reply.array(matches).asOptionalBytesArray(call)
  }

  /// 0 and 1, or for a dotted path `false` and `true`.
  func asJSONBooleans() throws(TernError) -> [Bool?] {
    matches.map { $0.isNull ? nil : $0.integer == 1 || $0.bytes == "true" }
  }

  /// RESP2 has them as JSON text.
  func asJSONNumbers(_ call: StaticString = #function) throws(TernError) -> [Double?] {
    if case .bytes(let text) = self,
      let numbers: [Double?] = try? JSONValueCoder().decode([Double?].self, from: text.array)
    {
      return numbers
    }
    return try Reply.array(matches).list(call) { (match) throws(TernError) in try match.asOptionalDouble(call) }
  }

  /// RESP3 wraps them in a second array.
  func asJSONTypes() throws(TernError) -> [String] { matches.flatMap(\.matches).compactMap(\.string) }

  func asJSONNames(at path: Bytes?) throws(TernError) -> [[String]?] {
    (path?.listsMatches == true || isNull ? matches : [self]).map { $0.elements?.compactMap(\.string) }
  }
}
