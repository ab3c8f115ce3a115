internal import TernLua

/// The table `redis` of scripts, which is also called `server`, as in Valkey.
/// Source: https://redis.io/docs/latest/develop/interact/programmability/lua-api/#redis_object
extension Scripts {
  private static let constants: [(name: StaticString, value: Double)] = [
    ("LOG_DEBUG", 0), ("LOG_VERBOSE", 1), ("LOG_NOTICE", 2), ("LOG_WARNING", 3), ("REPL_NONE", 0), ("REPL_AOF", 1),
    ("REPL_SLAVE", 2),
    ("REPL_REPLICA", 2), ("REPL_ALL", 3), ("REDIS_VERSION_NUM", Double(CompatibleVersion.number)),
  ]

  private static let logBytesMax: Int = 64 << 10

  func addLibrary() throws(LuaError) {
    let redis = try makeTableOfConstants()
    // Without the extra closure of `add`, since scripts call these two all the time.
    let scripts = Unmanaged.passUnretained(self)
    for (name, raises) in [("call", true), ("pcall", false)] as [(StaticString, Bool)] {
      let function = try lua.makeFunction { lua, a throws(LuaError) in
        try scripts._withUnsafeGuaranteedRef { scripts -> Result<Int, LuaError> in
          do throws(LuaError) { return .success(try scripts.call(&lua, a, raises: raises)) } catch {
            return .failure(error)
          }
        }.get()
      }
      try lua.setField(redis, name, function)
    }
    try add("error_reply", to: redis) { scripts, lua, a throws(LuaError) in try scripts.errorReply(&lua, a) }
    try add("status_reply", to: redis) { scripts, lua, a throws(LuaError) in
      guard a.count == 1, a[0].type == .string else { return try scripts.giveWrongArguments(&lua, a) }
      return lua.give(a, try lua.table("ok", a[0]))
    }
    try add("sha1hex", to: redis) { scripts, lua, a throws(LuaError) in
      guard a.count == 1 else { throw try scripts.raise(&lua, "wrong number of arguments") }
      let isText = a[0].type == .string || a[0].type == .number
      lua.chargeForText(a[0])
      return lua.give(a, try lua.makeString(Hex.text(SHA1.digest(isText ? Array(try lua.string(a, 0)) : []))))
    }
    try add("setresp", to: redis) { scripts, lua, a throws(LuaError) in
      guard a.count == 1 else { throw try scripts.raise(&lua, "redis.setresp() requires one argument.") }
      let version = lua.number(a[0])
      guard version == 2 || version == 3 else { throw try scripts.raise(&lua, "RESP version must be 2 or 3.") }
      scripts.session.reply.isRESP3 = version == 3
      return lua.give(a)
    }
    try add("set_repl", to: redis) { scripts, lua, a throws(LuaError) in
      guard a.count == 1 else { throw try scripts.raise(&lua, "redis.set_repl() requires one argument.") }
      guard let targets = Int(exactly: lua.number(a[0]) ?? 0), 0...3 ~= targets else {
        throw try scripts.raise(&lua, "Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.")
      }
      scripts.run?.isLogged = targets != 0
      return lua.give(a)
    }
    // Since Redis 7, the effects of scripts are always replicated. Debuggers are not supported.
    try add("replicate_commands", to: redis) { _, lua, a throws(LuaError) in lua.give(a, .boolean(true)) }
    try add("breakpoint", to: redis) { _, lua, a throws(LuaError) in lua.give(a, .boolean(false)) }
    try add("debug", to: redis) { _, lua, a throws(LuaError) in lua.give(a) }
    try add("acl_check_cmd", to: redis) { scripts, lua, a throws(LuaError) in
      if let refusal = try scripts.takeArguments(&lua, a) {
        throw try scripts.raise(&lua, String(refusal.line.dropFirst(4)))
      }
      guard let isAllowed = scripts.mayCall(a.count) else {
        throw try scripts.raise(&lua, "Invalid command passed to redis.acl_check_cmd()")
      }
      return lua.give(a, .boolean(isAllowed))
    }
    try lua.setGlobal("redis", redis)
    try lua.setGlobal("server", redis)
  }

  /// Whether the caller may execute the command in `views`; nil if it does not exist.
  private func mayCall(_ count: Int) -> Bool? {
    guard let arguments = views.baseAddress.map({ UnsafePointer($0) }), let record = engine.table.find(arguments, count)
    else { return nil }
    let call = Call(
      engine: engine, session: session, command: record, arguments: arguments, count: count, firstHash: 0,
      reply: session.reply)
    return call.denial == nil
  }

  private func makeTableOfConstants() throws(LuaError) -> LuaValue {
    let table = try lua.makeTable()
    for (name, value) in Self.constants { try lua.setField(table, name, .number(value)) }
    try lua.setField(table, "REDIS_VERSION", try lua.makeString(CompatibleVersion.redis))
    try add("log", to: table) { scripts, lua, a throws(LuaError) in try scripts.log(&lua, a) }
    return table
  }

  /// The value of `redis` while a function library is loaded.
  func makeLoadingLibrary() throws(LuaError) -> LuaValue {
    let table = try makeTableOfConstants()
    try add("register_function", to: table) { scripts, lua, a throws(LuaError) in try scripts.register(&lua, a) }
    return table
  }

  private typealias LibraryFunction = (Scripts, inout LuaInterpreter, LuaArguments) throws(LuaError) -> Int

  private func add(_ name: StaticString, to table: LuaValue, _ body: @escaping LibraryFunction) throws(LuaError) {
    // This object owns the interpreter, which owns the function.
    let function = try lua.makeFunction { [unowned(unsafe) self] lua, a throws(LuaError) in try body(self, &lua, a) }
    try lua.setField(table, name, function)
  }

  /// Creates an error like those of commands: a table with the text, without the position in the script.
  func raise(_ lua: inout LuaInterpreter, _ text: String) throws(LuaError) -> LuaError {
    lua.raise(try lua.table("err", try lua.makeString("ERR " + text)))
  }

  private func giveWrongArguments(_ lua: inout LuaInterpreter, _ a: LuaArguments) throws(LuaError) -> Int {
    lua.give(a, try lua.table("err", try lua.makeString("ERR wrong number or type of arguments")))
  }

  /// `redis.error_reply`: adds the code ERR if there is none, and removes a leading minus.
  private func errorReply(_ lua: inout LuaInterpreter, _ a: LuaArguments) throws(LuaError) -> Int {
    guard a.count == 1, a[0].type == .string else { return try giveWrongArguments(&lua, a) }
    var text = Array(lua.bytes(a[0]))
    if text.first == UInt8(ascii: "-") { text.removeFirst() }
    if !text.contains(UInt8(ascii: " ")) { text = Array("ERR ".utf8) + text }
    return lua.give(a, try lua.table("err", try lua.makeString(text)))
  }

  private func log(_ lua: inout LuaInterpreter, _ a: LuaArguments) throws(LuaError) -> Int {
    guard a.count >= 2 else { throw try raise(&lua, "redis.log() requires two arguments or more.") }
    guard let level = lua.number(a[0]) else { throw try raise(&lua, "First argument must be a number (log level).") }
    guard let level = Int(exactly: level.rounded(.towardZero)), 0...3 ~= level else {
      throw try raise(&lua, "Invalid log level.")
    }
    var text: [UInt8] = []
    for i in 1..<a.count where a[i].type == .string || a[i].type == .number {
      if !text.isEmpty { text.append(UInt8(ascii: " ")) }
      // The log takes one line, however much a script passes.
      text += try lua.string(a, i).prefix(max(0, Self.logBytesMax - text.count))
    }
    run?.staysHere = true
    let levels: [LogLevel] = [.debug, .verbose, .notice, .warning]
    engine.delegate?.report(.log(levels[min(max(level, 0), 3)], String(decoding: text, as: UTF8.self)))
    return lua.give(a)
  }
}
