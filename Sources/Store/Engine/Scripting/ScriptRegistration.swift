internal import TernLua

/// redis.register_function: `(name, callback)`, or a table with `function_name`, `callback`, `flags` and `description`.
/// Source: https://redis.io/docs/latest/develop/interact/programmability/lua-api/#redisregister_function
extension Scripts {
  func register(_ lua: inout LuaInterpreter, _ a: LuaArguments) throws(LuaError) -> Int {
    guard loading != nil else {
      throw try raise(&lua, "redis.register_function can only be called on FUNCTION LOAD command")
    }
    guard 1...2 ~= a.count else { throw try raise(&lua, "wrong number of arguments to redis.register_function") }
    var flags: ScriptFlags = []
    var description: [UInt8]?
    let name: LuaValue
    let callback: LuaValue
    if a.count == 1 {
      let table = a[0]
      guard table.type == .table else {
        throw try raise(
          &lua,
          """
          calling redis.register_function with a single argument is only applicable to Lua table (representing \
          named arguments).
          """
        )
      }
      try checkNames(&lua, table)
      name = lua.getField(table, "function_name")
      callback = lua.getField(table, "callback")
      let given = lua.getField(table, "flags")
      if !given.isNil { flags = try readFlags(&lua, given) }
      let text = lua.getField(table, "description")
      if !text.isNil { description = try self.text(&lua, text, of: "description") }
      guard !name.isNil else { throw try raise(&lua, "redis.register_function must get a function name argument") }
      guard !callback.isNil else { throw try raise(&lua, "redis.register_function must get a callback argument") }
      guard callback.type == .function else {
        throw try raise(&lua, "callback argument given to redis.register_function must be a function")
      }
    } else {
      name = a[0]
      callback = a[1]
      guard callback.type == .function else {
        throw try raise(&lua, "second argument to redis.register_function must be a function")
      }
    }
    let functionName = try text(&lua, name, of: "function_name")
    do throws(CommandError) { try LibraryHeader.check(functionName) } catch {
      throw try raise(&lua, String(error.line.dropFirst(4)))
    }
    if loading?.functions.contains(where: { $0.name.map(uppercased) == functionName.map(uppercased) }) ?? false {
      throw try raise(&lua, "Function already exists in the library")
    }
    loading?.functions.append(
      .init(name: functionName, reference: lua.keep(callback), flags: flags, description: description))
    return lua.give(a)
  }

  private func text(_ lua: inout LuaInterpreter, _ value: LuaValue, of argument: String) throws(LuaError) -> [UInt8] {
    switch value.type {
    case .string: return Array(lua.bytes(value))
    case .number: return ScriptNumber.text(value.asNumber ?? 0)
    default: throw try raise(&lua, "\(argument) argument given to redis.register_function must be a string")
    }
  }

  private func checkNames(_ lua: inout LuaInterpreter, _ table: LuaValue) throws(LuaError) {
    var position: UInt32 = 0
    while let pair = lua.next(table, after: position) {
      guard pair.key.type == .string else {
        throw try raise(&lua, "named argument key given to redis.register_function is not a string")
      }
      guard ["function_name", "callback", "flags", "description"].contains(lua.text(pair.key)) else {
        throw try raise(&lua, "unknown argument given to redis.register_function")
      }
      position = pair.position
    }
  }

  private func readFlags(_ lua: inout LuaInterpreter, _ table: LuaValue) throws(LuaError) -> ScriptFlags {
    guard table.type == .table else {
      throw try raise(&lua, "flags argument to redis.register_function must be a table representing function flags")
    }
    var flags: ScriptFlags = []
    var i = 1
    while case let item = lua.getItem(table, i), !item.isNil {
      guard item.type == .string, let flag = ScriptFlags(name: lua.bytes(item)) else {
        throw try raise(&lua, "unknown flag given")
      }
      flags.insert(flag)
      i += 1
    }
    return flags
  }
}
