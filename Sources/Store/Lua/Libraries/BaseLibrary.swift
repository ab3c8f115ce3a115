/// The global functions: `type`, `tonumber`, `pcall`, `unpack` and others.
enum BaseLibrary {
  static func call(_ function: Native, _ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Int {
    switch function {
    case .type:
      guard a.count > 0 else { throw lua.badArgument(0, "value expected") }
      return a.give(lua.typeNames[Int(a[0].type.rawValue)])
    case .tostring:
      guard a.count > 0 else { throw lua.badArgument(0, "value expected") }
      return a.give(try text(a[0], a.site, &lua))
    case .tonumber: return a.give(try toNumber(a, &lua))
    case .pairs, .ipairs:
      let table = a[0]
      _ = try lua.table(a, 0)
      a.slot[0] = Value(tag: Tag.native, (function == .pairs ? Native.next : .ipairsStep).rawValue)
      a.slot[1] = table
      a.slot[2] = function == .pairs ? .none : Value(0)
      return 3
    case .next:
      let table = try lua.table(a, 0)
      lua.chargeForText(a[1])
      guard let position = lua.cage.position(table, of: a[1]) else {
        throw lua.fail("invalid key to 'next'", at: a.site)
      }
      let next = lua.cage.pair(table, after: position)
      // Keys without values are walked over.
      try lua.pay(Int((next?.position ?? table.pointee.nodeMask) &- position), a.above)
      guard let pair = next else { return a.give(.none) }
      return a.give(pair.key, pair.value)
    case .ipairsStep:
      let index = try lua.int(a, 1) + 1
      let value = lua.cage.get(try lua.table(a, 0), Value(Double(index)))
      return value.isNil ? a.give(.none) : a.give(Value(Double(index)), value)
    case .error:
      let level = a[1].isNil ? 1 : try lua.int(a, 1)
      lua.errorValue = a[0].isNumber && level > 0 ? try lua.makeString(a[0].number) : a[0]
      lua.pendingError = lua.errorValue.isString ? .position(level: level) : .complete
      throw .raised
    case .assert:
      guard a.count > 0 else { throw lua.badArgument(0, "value expected") }
      if a[0].isFalsy {
        guard !a[1].isNil else { throw lua.fail("assertion failed!") }
        let message = try lua.string(a, 1)
        lua.charge(message.count)
        lua.errorValue =
          message.contains(0) ? try lua.makeString(UnsafeRawBufferPointer(rebasing: message.prefix { $0 != 0 })) : a[1]
        lua.pendingError = .position(level: 1)
        throw .raised
      }
      a.slot.update(from: a.slot + 1, count: a.count)
      return a.count
    case .pcall:
      guard a.count > 0 else { throw lua.badArgument(0, "value expected") }
      throw lua.transfer(.protectedCall, a)
    case .xpcall:
      guard a.count > 1 else { throw lua.badArgument(1, "value expected") }
      throw lua.transfer(.protectedCallWithHandler, a)
    case .getfenv: throw lua.transfer(.getEnvironment, a)
    case .setfenv: throw lua.transfer(.setEnvironment, a)
    case .newproxy: return a.give(try makeProxy(a[0], &lua))
    case .select: return try select(a, &lua)
    case .unpack: return try unpack(a, &lua)
    case .rawget:
      let table = try lua.table(a, 0)
      guard a.count > 1 else { throw lua.badArgument(1, "value expected") }
      lua.chargeForText(a[1])
      return a.give(lua.cage.get(table, a[1]))
    case .rawset:
      let table = try lua.table(a, 0)
      guard a.count > 2 else { throw lua.badArgument(a.count, "value expected") }
      lua.chargeForText(a[1])
      try lua.set(table, a[1], a[2], a.site)
      return a.give(a[0])
    case .rawequal:
      guard a.count > 1 else { throw lua.badArgument(a.count, "value expected") }
      lua.chargeForText(a[0])
      return a.give(Value(lua.cage.areEqual(a[0], a[1])))
    case .setmetatable: return try setMetatable(a, &lua)
    case .getmetatable:
      guard a.count > 0 else { throw lua.badArgument(0, "value expected") }
      let shown = lua.metamethod(a[0], .metatable)
      return a.give(shown.isNil ? lua.metatable(of: a[0]) : shown)
    case .collectgarbage: return a.give(try collectGarbage(a, &lua))
    case .gcinfo: return a.give(Value(Double(lua.memoryInUse / 1024)))
    case .load, .loadstring: return try loadText(a, isPieces: function == .load, &lua)
    default: throw lua.fail("unknown function", at: nil)
    }
  }

  // MARK: lists of arguments

  private static func select(_ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Int {
    if a[0].isString, lua.cage.string(a[0]).first == UInt8(ascii: "#") { return a.give(Value(Double(a.count - 1))) }
    let first = try lua.int(a, 0)
    let from = first < 0 ? a.count + first : min(first, a.count)
    guard from >= 1 else { throw lua.badArgument(0, "index out of range") }
    a.slot.update(from: a.slot + 1 + from, count: a.count - from)
    return a.count - from
  }

  private static func unpack(_ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Int {
    let table = try lua.table(a, 0)
    let first = a[1].isNil ? 1 : try lua.int(a, 1)
    let last = a[2].isNil ? Int(lua.cage.length(table)) : try lua.int(a, 2)
    guard last >= first else { return 0 }
    guard last - first + 1 + a.count <= LuaInterpreter.resultsMax else { throw lua.fail("too many results to unpack") }
    try lua.reach(a.slot + (last - first) + 8)
    for i in first...last { a.slot[i - first] = lua.cage.get(table, Value(Double(i))) }
    return last - first + 1
  }

  // MARK: conversions

  /// The result of `tostring`.
  @inline(never)
  static func text(_ value: Value, _ site: Site, _ lua: inout LuaInterpreter) throws(LuaError) -> Value {
    let handler = lua.metamethod(value, .tostring)
    if !handler.isNil { return try lua.call(handler, value, .none, site) }
    if value.isString { return value }
    if value.isNumber { return try lua.makeString(value.number) }
    if value.type == .nil { return try lua.makeLiteral("nil") }
    if value.type == .boolean { return try lua.makeLiteral(value.isFalsy ? "false" : "true") }
    // 0 is cjson.null
    if let mark = value.asMark { return try lua.makeString(mark == 0 ? "userdata: (nil)" : "userdata: \(mark)") }
    // Offsets are the same in every run, and reveal nothing about the process.
    let digits = String(value.handle, radix: 16)
    return try lua.makeString(
      "\(value.type.name): 0x" + String(repeating: "0", count: max(0, 12 - digits.count)) + digits)
  }

  @inline(never)
  private static func toNumber(_ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Value {
    let base = a[1].isNil ? 10 : try lua.int(a, 1)
    lua.chargeForText(a[0])
    if base == 10 {
      guard a.count > 0 else { throw lua.badArgument(0, "value expected") }
      return lua.cage.number(a[0]).map { Value($0) } ?? .none
    }
    let bytes = UnsafeRawBufferPointer(rebasing: try lua.string(a, 0).prefix { $0 != 0 })
    guard (2...36).contains(base) else { throw lua.badArgument(1, "base out of range") }
    return parseUnsigned(bytes, base).map { Value(Double($0)) } ?? .none
  }

  /// As strtoul: blanks, a sign, 0x, digits, blanks. Too much gives the largest value.
  private static func parseUnsigned(_ bytes: UnsafeRawBufferPointer, _ base: Int) -> UInt64? {
    var rest = bytes[...].drop { isSpace($0) }
    let isNegative = rest.first == UInt8(ascii: "-")
    if isNegative || rest.first == UInt8(ascii: "+") { rest = rest.dropFirst() }
    func digit(_ byte: UInt8) -> Int? {
      let value = byte &- 48 < 10 ? Int(byte) - 48 : (byte | 32) &- 97 < 26 ? Int(byte | 32) - 87 : 99
      return value < base ? value : nil
    }
    if base == 16, rest.count > 2, rest.first == 48, rest[rest.startIndex + 1] | 32 == UInt8(ascii: "x"),
      digit(rest[rest.startIndex + 2]) != nil
    {
      rest = rest.dropFirst(2)
    }
    var value: UInt64 = 0
    var hasOverflowed = false
    let start = rest.startIndex
    while let byte = rest.first, let digit = digit(byte) {
      let (product, first) = value.multipliedReportingOverflow(by: UInt64(base))
      let (sum, second) = product.addingReportingOverflow(UInt64(digit))
      hasOverflowed = hasOverflowed || first || second
      value = sum
      rest = rest.dropFirst()
    }
    guard rest.startIndex > start, rest.allSatisfy(isSpace) else { return nil }
    return hasOverflowed ? .max : isNegative ? 0 &- value : value
  }

  // MARK: metatables

  private static func setMetatable(_ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Int {
    let table = try lua.table(a, 0)
    guard a.count > 1, a[1].isNil || a[1].isTable else { throw lua.badArgument(1, "nil or table expected") }
    guard lua.metamethod(a[0], .metatable).isNil else { throw lua.fail("cannot change a protected metatable") }
    try lua.checkWritable(table, a.site)
    table.pointee.metatable = a[1].isNil ? 0 : a[1].handle
    return a.give(a[0])
  }

  /// newproxy(): returns a unique value. With true, it has its own metatable. With another proxy, it shares the
  /// metatable of that one.
  private static func makeProxy(_ model: Value, _ lua: inout LuaInterpreter) throws(LuaError) -> Value {
    let proxy = try lua.makeTable(arraySize: 0)
    if model.asBoolean == true {
      lua.cage.table(proxy).pointee.metatable = try lua.makeTable(arraySize: 0).handle
    } else if model.isProxy, lua.metatable(model) != 0 {
      lua.cage.table(proxy).pointee.metatable = lua.metatable(model)
    } else if !model.isFalsy {
      throw lua.badArgument(0, "boolean or proxy expected")
    }
    return .proxy(proxy)
  }

  // MARK: garbage and texts

  private static func collectGarbage(_ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Value {
    lua.chargeForText(a[0])
    let option = a[0].isNil ? "collect" : String(decoding: try lua.string(a, 0), as: UTF8.self)
    switch option {
    case "count": return Value(Double(lua.memoryInUse) / 1024)
    case "collect", "step":
      lua.requestCollection()
      try lua.checkpoint(a.above)
      // This must count as steps, so that a script which does nothing else can be stopped.
      try lua.pay(lua.memoryInUse / 4, a.above)
      return option == "step" ? .yes : Value(0)
    case "stop", "restart", "setpause", "setstepmul": return Value(0)
    default: throw lua.badArgument(0, "invalid option '\(option)'")
    }
  }

  /// loadstring(text), or load(function that returns pieces of it). Bytecode begins with a byte that no text can begin
  /// with.
  private static func loadText(_ a: LuaArguments, isPieces: Bool, _ lua: inout LuaInterpreter) throws(LuaError) -> Int {
    var name = Array("=(load)".utf8)
    if isPieces {
      guard a[0].isFunction else { throw lua.badArgument(a, 0, expected: "function") }
      if !a[1].isNil { name = Array(try lua.string(a, 1)) }
    } else {
      _ = try lua.string(a, 0)
      name = Array(try lua.string(a, a[1].isNil ? 0 : 1))
    }
    lua.charge(name.count)
    // As any C string, the name ends at a NUL.
    name = Array(name.prefix { $0 != 0 })
    do throws(LuaError) {
      let source = isPieces ? try readPieces(a, &lua) : Array(try lua.string(a, 0))
      try lua.pay(source.count, a.above)
      return a.give(
        try source.withBytes { (bytes) throws(LuaError) in try lua.load(bytes, chunkName: name, outlivesRun: false) })
    } catch {
      guard error == .raised else { throw error }
      return a.give(.none, lua.takeError())
    }
  }

  private static func readPieces(_ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> [UInt8] {
    var source: [UInt8] = []
    while true {
      try lua.pay(16, a.above)
      a.above.pointee = a[0]
      let piece = try lua.call(a.above, 0, a.site) > 0 ? a.above.pointee : .none
      if piece.isNil { return source }
      guard piece.isString || piece.isNumber else { throw lua.raise("reader function must return a string") }
      let bytes = lua.cage.string(try text(piece, a.site, &lua))
      if bytes.isEmpty { return source }
      source += bytes
      guard source.count <= lua.settings.textLengthMax else { throw lua.tooLong() }
    }
  }
}
