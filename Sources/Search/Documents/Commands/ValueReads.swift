internal import TernEngine

/// Commands that describe each match. With `$` they reply with an array, in which a match of the wrong kind is nil.
/// With the older form they describe the first match, and each has its own reply if there is none.
enum ValueReads {
  /// nil if the key does not exist.
  private static func matches(_ call: Call, _ path: JSONPath, key: Int = 1, readsAll: Bool = false) throws(CommandError)
    -> [JSONView]?
  {
    guard let document: JSONView = try call.document(at: key) else { return nil }
    let matches: [JSONView] = try path.matches(in: document)
    var limit: ReadLimit = ReadLimit(document)
    for match in matches where readsAll { try limit.spend(match.textByteCount) }
    return matches
  }

  @inline(never)
  private static func reply(
    _ call: Call, _ path: JSONPath, _ matches: [JSONView], of kind: JSONView.Kind? = nil, _ body: (JSONView) -> Void
  ) {
    if !path.isLegacy { call.reply.array(matches.count) } else if matches.isEmpty { call.reply.null() }
    for match in matches { if kind == nil || match.kind == kind { body(match) } else { call.reply.null() } }
  }

  private static func typeName(_ value: JSONView) -> String {
    switch value.kind {
    case .null: "null"
    case .boolean: "boolean"
    case .number: if case .integer = value.exactNumber { "integer" } else { "number" }
    case .string: "string"
    case .array: "array"
    case .object: "object"
    }
  }

  static func type(_ call: Call) throws(CommandError) {
    try call.limitArguments(to: 3)
    let path: JSONPath = try call.path()
    let found: [JSONView]? = try matches(call, path)
    if call.reply.isRESP3 { call.reply.array(1) }
    guard let found else { return call.reply.null() }
    reply(call, path, found) { call.reply.bulk(typeName($0)) }
  }

  static func stringLength(_ call: Call) throws(CommandError) { try length(call, of: .string) }
  static func arrayLength(_ call: Call) throws(CommandError) { try length(call, of: .array) }
  static func objectLength(_ call: Call) throws(CommandError) { try length(call, of: .object) }

  @inline(never)
  private static func length(_ call: Call, of kind: JSONView.Kind) throws(CommandError) {
    try call.limitArguments(to: 3)
    let path: JSONPath = try call.path()
    guard let found: [JSONView] = try matches(call, path) else {
      guard path.isLegacy else { throw kind == .object ? call.missing(" or not an object") : .noDocument }
      return call.reply.null()
    }
    if path.isLegacy, found.isEmpty, kind != .object { throw call.missing(isVerbatim: kind == .array) }
    if path.isLegacy, let first: JSONView = found.first, first.kind != kind {
      if kind == .array { throw call.missing(" or not an array", isVerbatim: true) }
      throw .wrongKind(kind == .string ? "string" : "object", found: typeName(first))
    }
    reply(call, path, found, of: kind) { call.reply.integer(kind == .string ? $0.stringByteCount : $0.childCount) }
  }

  static func names(_ call: Call) throws(CommandError) {
    try call.limitArguments(to: 3)
    let path: JSONPath = try call.path()
    guard let found: [JSONView] = try matches(call, path, readsAll: true) else {
      guard path.isLegacy else { throw .noDocument }
      return call.reply.null()
    }
    if path.isLegacy, let first: JSONView = found.first, first.kind != .object {
      throw call.missing(" or not an object")
    }
    reply(call, path, found, of: .object) { object in
      call.reply.array(object.childCount)
      var members: Children = Children(object)
      while members.next() != nil { members.name.withString { call.reply.bulk($0) } }
    }
  }

  static func index(_ call: Call) throws(CommandError) {
    try call.limitArguments(to: 6)
    let (path, wanted): (JSONPath, [UInt8]) = (try call.path(), try call.operand(at: 3))
    let (start, stop): (Int, Int) = (
      call.count > 4 ? try call.index(at: 4) : 0, call.count > 5 ? try call.index(at: 5) : 0
    )
    guard let found: [JSONView] = try matches(call, path, readsAll: true), !path.isLegacy || !found.isEmpty else {
      throw call.missing()
    }
    if path.isLegacy, found[0].kind != .array { throw .wrongKind("array", found: typeName(found[0])) }
    reply(call, path, found, of: .array) { array in
      let count: Int = array.childCount
      let end: Int = stop > 0 ? stop : count + stop
      var elements: Children = Children(array, from: max(0, start < 0 ? count + start : min(start, count - 1)))
      while let element: JSONView = elements.next(), elements.position < end {
        // Equal values have texts of one length, whatever the order of their members.
        guard element.textByteCount == wanted.count, wanted.withView({ element.equals($0, isStrict: true) }) else {
          continue
        }
        return call.reply.integer(elements.position)
      }
      call.reply.integer(-1)
    }
  }

  static func resp(_ call: Call) throws(CommandError) {
    try call.limitArguments(to: 3)
    let path: JSONPath = try call.path()
    guard let found: [JSONView] = try matches(call, path, readsAll: true) else { return call.reply.null() }
    if path.isLegacy, found.isEmpty { throw call.missing() }
    reply(call, path, found) { write($0, to: call.reply) }
  }

  static func write(_ value: JSONView, to reply: ReplyBuffer) {
    switch value.kind {
    case .null: reply.null()
    case .boolean: reply.simple(value.boolean == true ? "true" as StaticString : "false")
    case .number:
      if let integer: Int64 = Decimal.parse(value.bytes) {
        reply.integer(integer)
      } else {
        reply.double(value.number ?? 0)
      }
    case .string: value.withString { reply.bulk($0) }
    case .array, .object:
      let isObject: Bool = value.kind == .object
      reply.array(1 + value.childCount * (isObject ? 2 : 1))
      reply.simple(isObject ? "{" as StaticString : "[")
      var children: Children = Children(value)
      while let child: JSONView = children.next() {
        if isObject { write(children.name, to: reply) }
        write(child, to: reply)
      }
    }
  }

  static func debug(_ call: Call) throws(CommandError) {
    if call.is(1, "HELP") {
      call.reply.array(2)
      call.reply.bulk("MEMORY <key> [path] - reports memory usage")
      return call.reply.bulk("HELP                - this message")
    }
    guard call.is(1, "MEMORY") else { throw CommandError("ERR unknown subcommand - try `JSON.DEBUG HELP`") }
    guard call.count == 3 || call.count == 4 else { throw call.wrongArity }
    let path: JSONPath = try call.path(at: 3)
    guard let found: [JSONView] = try matches(call, path, key: 2) else {
      return path.isLegacy ? call.reply.integer(0) : call.reply.array(0)
    }
    if path.isLegacy, found.isEmpty { throw call.missing(at: 3) }
    reply(call, path, found) { call.reply.integer(JSONDocument.byteCount(of: $0)) }
  }
}
