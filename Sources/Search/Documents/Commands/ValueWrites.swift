internal import TernEngine

/// Commands that change the matches of one kind. With `$` they reply with an array, in which a match of another kind is
/// nil. With the older form they change all matches too, but reply for the last.
enum ValueWrites {
  typealias Change = (JSONView) throws(CommandError) -> (edit: EditPlan.Edit?, reply: RESPValue)

  /// Returns a reply for each match; nil for one of another kind.
  @inline(never)
  static func change(_ call: Call, _ path: JSONPath, of kind: JSONView.Kind, event: StaticString, _ body: Change)
    throws(CommandError)
    -> [RESPValue?]
  {
    var replies: [RESPValue?] = []
    let count: Int? = try EditPlan.run(call, event: event) { plan throws(CommandError) in
      var limit: ReadLimit = plan.readLimit
      for match in try plan.matches(of: path.segments) {
        guard match.value.kind == kind else {
          replies.append(nil)
          continue
        }
        let (edit, reply): (EditPlan.Edit?, RESPValue) = try body(match.value)
        if case .bulkString(let text) = reply { try limit.spend(text.count) }
        if let edit { try plan.append(edit, at: match) }
        replies.append(reply)
      }
    }
    guard count != nil else { throw .noDocument }
    return replies
  }

  @inline(never)
  static func reply(
    _ call: Call, _ replies: [RESPValue?], isLegacy: Bool, orMissing error: @autoclosure () -> CommandError
  )
    throws(CommandError)
  {
    guard isLegacy else { return call.reply.value(.array(replies.map { $0 ?? .null })) }
    guard case let last?? = replies.last(where: { $0 != nil }) else { throw error() }
    call.reply.value(last)
  }

  private static func changeArrays(_ call: Call, event: StaticString, isVerbatim: Bool = false, _ body: Change)
    throws(CommandError)
  {
    let path: JSONPath = try call.path()
    let replies: [RESPValue?] = try change(call, path, of: .array, event: event, body)
    try reply(
      call, replies, isLegacy: path.isLegacy, orMissing: call.missing(" or not an array", isVerbatim: isVerbatim))
  }

  static func toggle(_ call: Call) throws(CommandError) {
    let path: JSONPath = try call.path()
    let replies: [RESPValue?] = try change(call, path, of: .boolean, event: "json.toggle") { old in
      let text: [UInt8] = Array((old.boolean == true ? "false" : "true").utf8)
      return (.replace((text, 0)), path.isLegacy ? .bulkString(text) : .integer(old.boolean == true ? 0 : 1))
    }
    try reply(call, replies, isLegacy: path.isLegacy, orMissing: call.missing(" or not a bool"))
  }

  static func appendString(_ call: Call) throws(CommandError) {
    try call.limitArguments(to: 4)
    let pathIndex: Int = call.count == 4 ? 2 : call.count
    let (path, text): (JSONPath, [UInt8]) = (try call.path(at: pathIndex), try call.operand(at: call.count - 1))
    guard text.first == .quote else {
      throw .wrongKind("string", found: String(decoding: text.prefix(200), as: UTF8.self))
    }
    let added: Int = text.withView { $0.stringByteCount }
    let replies: [RESPValue?] = try change(call, path, of: .string, event: "json.strappend") {
      (.appendString(text), .integer(Int64($0.stringByteCount + added)))
    }
    try reply(call, replies, isLegacy: path.isLegacy, orMissing: call.missing(" or not a string", at: pathIndex))
  }

  private static func values(_ call: Call, from first: Int) throws(CommandError) -> [EditPlan.Text] {
    var values: [EditPlan.Text] = []
    for index in first..<call.count { values.append(try JSONParser.canonical(call[index].buffer)) }
    return values
  }

  static func append(_ call: Call) throws(CommandError) {
    let values: [EditPlan.Text] = try values(call, from: 3)
    try changeArrays(call, event: "json.arrappend", isVerbatim: true) { array in
      let count: Int = array.childCount
      return (.insert(values, at: count), .integer(Int64(count + values.count)))
    }
  }

  static func insert(_ call: Call) throws(CommandError) {
    let (index, values): (Int, [EditPlan.Text]) = (try call.index(at: 3), try values(call, from: 4))
    try changeArrays(call, event: "json.arrinsert") { array throws(CommandError) in
      let count: Int = array.childCount
      guard index >= -count, index <= count else { throw CommandError("ERR index out of bounds") }
      return (.insert(values, at: index < 0 ? count + index : index), .integer(Int64(count + values.count)))
    }
  }

  static func pop(_ call: Call) throws(CommandError) {
    try call.limitArguments(to: 4)
    let index: Int = call.count == 4 ? try call.index(at: 3) : -1
    try changeArrays(call, event: "json.arrpop") { array in
      let count: Int = array.childCount
      let position: Int = max(0, index < 0 ? count + index : min(index, count - 1))
      guard let element: JSONView = array.child(at: position) else { return (nil, .null) }
      return (.remove([position..<position + 1]), .bulkString(element.text))
    }
  }

  static func trim(_ call: Call) throws(CommandError) {
    let (start, stop): (Int, Int) = (try call.index(at: 3), try call.index(at: 4))
    try changeArrays(call, event: "json.arrtrim") { array in
      let count: Int = array.childCount
      let (first, last): (Int, Int) = (
        max(0, start < 0 ? count + start : start), min(count - 1, stop < 0 ? count + stop : stop)
      )
      guard first <= last else {
        return (count == 0 ? nil : .replace(([.openBracket, .closeBracket], 1)), .integer(0))
      }
      return (
        last - first + 1 == count ? nil : .remove([last + 1..<count, 0..<first]), .integer(Int64(last - first + 1))
      )
    }
  }
}
