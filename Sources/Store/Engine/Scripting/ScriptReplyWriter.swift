internal import TernLua

/// Converts the value that a script returns to the client's reply. Types of RESP3 without a counterpart in Lua are
/// tables with one field, such as `{double = 1.5}` and `{map = {…}}`. Source:
/// https://redis.io/docs/latest/develop/interact/programmability/lua-api/#data-type-conversion
struct ScriptReplyWriter {
  /// The version that the script has chosen with redis.setresp. `true` is a boolean only in RESP3.
  let isRESP3: Bool
  /// Called for errors within lists, unless they come from a command. They count as error replies.
  let onError: (CommandError) -> Void
  /// Clients cannot parse anything nearly as deep.
  static let depthMax = 1000

  /// A table that is being written. Nested ones are in an array instead of on the stack, as scripts can return any
  /// depth.
  private struct Container {
    enum Kind { case list, map, set }
    let table: LuaValue
    let kind: Kind
    /// The length of a list.
    var count = 0
    var position: UInt32 = 0
    /// In a map, the value for the last written key.
    var value: LuaValue?

    mutating func next(_ lua: inout LuaInterpreter) -> LuaValue? {
      if kind == .list {
        guard position < count else { return nil }
        position += 1
        return lua.getItem(table, Int(position))
      }
      if let value {
        self.value = nil
        return value
      }
      guard let pair = lua.next(table, after: position) else { return nil }
      position = pair.position
      if kind == .map { value = pair.value }
      return pair.key
    }
  }

  func write(_ value: LuaValue, _ lua: inout LuaInterpreter, to reply: ReplyBuffer) throws(LuaError) {
    var outer: [Container] = []
    var paid: Int = reply.count
    var current = begin(value, &lua, to: reply, depth: 0)
    // A muted buffer takes nothing more.
    while var container = current, !reply.isMuted {
      // A table can contain another one many times, so the script's limits apply here, too.
      if reply.count &- paid >= 1024 {
        try lua.spend(steps: (reply.count &- paid) / 8)
        paid = reply.count
      }
      guard let element = container.next(&lua) else {
        current = outer.popLast()
        continue
      }
      current = container
      if let inner = begin(element, &lua, to: reply, depth: outer.count + 1) {
        outer.append(container)
        current = inner
      }
    }
  }

  /// Writes a scalar value, or the header of a container whose elements follow.
  private func begin(_ value: LuaValue, _ lua: inout LuaInterpreter, to reply: ReplyBuffer, depth: Int) -> Container? {
    switch value.type {
    case .string: reply.bulk(lua.bytes(value))
    case .number: reply.integer(Self.integer(value.asNumber ?? 0))
    case .boolean:
      let isTrue = value.isTrue
      if isRESP3 { reply.boolean(isTrue) } else if isTrue { reply.integer(1) } else { reply.null() }
    case .table: return beginTable(value, &lua, to: reply, depth: depth)
    case .nil, .function, .thread, .userdata: reply.null()
    }
    return nil
  }

  /// Truncates the fraction. Numbers that exceed 64 bits become the lowest integer, as on the processors that Redis
  /// runs on.
  static func integer(_ number: Double) -> Int64 { abs(number) < 0x1p63 ? Int64(number) : .min }

  private func beginTable(_ table: LuaValue, _ lua: inout LuaInterpreter, to reply: ReplyBuffer, depth: Int)
    -> Container?
  {
    guard depth < Self.depthMax else {
      reply.error("ERR reached lua stack limit")
      return nil
    }
    if writeScalar(table, &lua, to: reply) { return nil }
    let map = lua.getField(table, "map")
    if map.type == .table {
      reply.map(count(map, &lua))
      return Container(table: map, kind: .map)
    }
    let set = lua.getField(table, "set")
    if set.type == .table {
      reply.set(count(set, &lua))
      return Container(table: set, kind: .set)
    }
    // A list ends before its first nil.
    var count = 0
    while !lua.getItem(table, count + 1).isNil { count += 1 }
    reply.array(count)
    return Container(table: table, kind: .list, count: count)
  }

  /// Writes a table that represents a scalar, such as an error or a double. Returns false for other tables.
  private func writeScalar(_ table: LuaValue, _ lua: inout LuaInterpreter, to reply: ReplyBuffer) -> Bool {
    let error = lua.getField(table, "err")
    if error.type == .string {
      let line = CommandError(
        bytes: Array(lua.bytes(error)), isCounted: lua.getField(table, "ignore_error_stats_update").isTrue)
      if !line.isCounted { onError(line) }
      reply.error(line)
      return true
    }
    let status = lua.getField(table, "ok")
    if status.type == .string {
      reply.line("+", lua.bytes(status))
      return true
    }
    if let double = lua.getField(table, "double").asNumber {
      reply.double(double)
      return true
    }
    let number = lua.getField(table, "big_number")
    if number.type == .string {
      if reply.isRESP3 {
        reply.line("(", lua.bytes(number))
      } else {
        reply.bulk(lua.bytes(number).map { $0 == 13 || $0 == 10 ? 32 : $0 })
      }
      return true
    }
    let verbatim = lua.getField(table, "verbatim_string")
    guard verbatim.type == .table else { return false }
    let format = lua.getField(verbatim, "format")
    let text = lua.getField(verbatim, "string")
    guard format.type == .string, text.type == .string else { return false }
    reply.verbatim(lua.bytes(text), format: lua.bytes(format))
    return true
  }

  private func count(_ table: LuaValue, _ lua: inout LuaInterpreter) -> Int {
    lua.chargeForWalk(table)
    var count = 0
    var position: UInt32 = 0
    while let pair = lua.next(table, after: position) {
      count += 1
      position = pair.position
    }
    return count
  }
}

extension ReplyBuffer {
  /// Writes a line. Line breaks within it become spaces, as they would break the protocol.
  fileprivate func line(_ type: StaticString, _ bytes: UnsafeRawBufferPointer) {
    raw(type)
    raw(bytes.map { $0 == 13 || $0 == 10 ? 32 : $0 })
    raw("\r\n")
  }

  /// - Parameter format: three letters
  fileprivate func verbatim(_ text: UnsafeRawBufferPointer, format: UnsafeRawBufferPointer) {
    guard isRESP3 else { return bulk(text) }
    raw("=")
    raw(Array(String(text.count + 4).utf8))
    raw("\r\n")
    raw((Array(format) + [32, 32, 32]).prefix(3))
    raw(":")
    raw(text)
    raw("\r\n")
  }
}
