internal import TernLua

/// Converts a command's reply in RESP2 or RESP3 to the Lua value that redis.call returns. Source:
/// https://redis.io/docs/latest/develop/interact/programmability/lua-api/#data-type-conversion
struct ScriptReplyReader {
  private let bytes: UnsafeRawBufferPointer
  private var position = 0

  /// - Parameter bytes: a complete reply that this process has written
  init(_ bytes: UnsafeRawBufferPointer) { self.bytes = bytes }

  @inline(__always)
  mutating func value(_ lua: inout LuaInterpreter) throws(LuaError) -> LuaValue {
    guard position < bytes.count else { return .nil }
    let type = bytes[position]
    if type == UInt8(ascii: "$") {
      guard let count = nextLength() else { return .boolean(false) }
      return try lua.makeString(take(count))
    }
    if type == UInt8(ascii: ":"), position &+ 1 < bytes.count, bytes[position &+ 1] != UInt8(ascii: "-") {
      return .number(nextLength() ?? 0)
    }
    return try otherValue(type, &lua)
  }

  @inline(never)
  private mutating func element(_ lua: inout LuaInterpreter) throws(LuaError) -> LuaValue { try value(&lua) }

  @inline(never)
  private mutating func otherValue(_ type: UInt8, _ lua: inout LuaInterpreter) throws(LuaError) -> LuaValue {
    let line = nextLine()
    switch type {
    case UInt8(ascii: ":"): return .number(Int(truncatingIfNeeded: Decimal.parse(line) ?? 0))
    case UInt8(ascii: "+"): return try lua.table("ok", try lua.makeString(line))
    case UInt8(ascii: "-"): return try lua.table("err", try lua.makeString(line))
    case UInt8(ascii: "*"), UInt8(ascii: ">"):
      guard let count = length(line) else { return .boolean(false) }
      let table = try lua.makeTable(listCount: min(count, bytes.count))
      for i in 0..<count { try lua.setItem(table, i + 1, try element(&lua)) }
      return table
    case UInt8(ascii: "%"):
      let map = try lua.makeTable()
      for _ in 0..<(length(line) ?? 0) {
        let key = try element(&lua)
        try lua.set(map, key, try element(&lua))
      }
      return try lua.table("map", map)
    case UInt8(ascii: "~"):
      let set = try lua.makeTable()
      for _ in 0..<(length(line) ?? 0) { try lua.set(set, try element(&lua), .boolean(true)) }
      return try lua.table("set", set)
    case UInt8(ascii: ","): return try lua.table("double", .number(Double(String(decoding: line, as: UTF8.self)) ?? 0))
    case UInt8(ascii: "#"): return .boolean(line.first == UInt8(ascii: "t"))
    case UInt8(ascii: "("): return try lua.table("big_number", try lua.makeString(line))
    case UInt8(ascii: "="):
      let text = take(length(line) ?? 0)
      let verbatim = try lua.makeTable()
      try lua.setField(verbatim, "format", try lua.makeString(UnsafeRawBufferPointer(rebasing: text.prefix(3))))
      try lua.setField(verbatim, "string", try lua.makeString(UnsafeRawBufferPointer(rebasing: text.dropFirst(4))))
      return try lua.table("verbatim_string", verbatim)
    default: return .nil
    }
  }

  /// Parses the number after the type, and moves to the next line. Returns nil for `-1`.
  @inline(__always)
  private mutating func nextLength() -> Int? {
    var count = 0
    var at: Int = position &+ 1
    while at < bytes.count, case let digit = bytes[at] &- UInt8(ascii: "0"), digit < 10 {
      count = count &* 10 &+ Int(digit)
      at &+= 1
    }
    let isNull: Bool = at < bytes.count && bytes[at] == UInt8(ascii: "-")
    position = at &+ (isNull ? 4 : 2)
    return isNull ? nil : count
  }

  /// Returns the text after the type, and moves to the next line.
  private mutating func nextLine() -> UnsafeRawBufferPointer {
    let start = position + 1
    var end = start
    while end < bytes.count, bytes[end] != 13 { end += 1 }
    position = end + 2
    return UnsafeRawBufferPointer(rebasing: bytes[min(start, end)..<end])
  }

  /// nil for `-1`.
  private func length(_ line: UnsafeRawBufferPointer) -> Int? {
    guard let count = Decimal.parse(line), count >= 0 else { return nil }
    return Int(count)
  }

  @inline(__always)
  private mutating func take(_ count: Int) -> UnsafeRawBufferPointer {
    let start = min(position, bytes.count)
    let end = min(start + count, bytes.count)
    position = end + 2
    return UnsafeRawBufferPointer(rebasing: bytes[start..<end])
  }
}

extension LuaInterpreter {
  /// A table with one field.
  mutating func table(_ name: StaticString, _ value: LuaValue) throws(LuaError) -> LuaValue {
    let table = try makeTable(fieldCount: 1)
    try setField(table, name, value)
    return table
  }
}
