/// The `coroutine` library. The machine does the switching: see Coroutines.swift.
enum CoroutineLibrary {
  static func call(_ function: Native, _ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Int {
    switch function {
    case .coroutineCreate, .coroutineWrap:
      guard a[0].isClosure else { throw lua.badArgument(0, "Lua function expected") }
      let coroutine = try lua.makeCoroutine(a[0])
      return a.give(function == .coroutineCreate ? coroutine : try lua.makeBound(.wrapStep, [coroutine]))
    case .coroutineResume:
      let coroutine = try checkCoroutine(a, &lua)
      guard lua.canResume(coroutine) else {
        return a.give(.no, try lua.makeString("cannot resume \(lua.status(coroutine)) coroutine"))
      }
      throw lua.transfer(.resume, a)
    case .wrapStep:
      let coroutine = lua.boundValues(a).pointee
      guard lua.canResume(coroutine) else { throw lua.fail("cannot resume \(lua.status(coroutine)) coroutine") }
      throw lua.transfer(.wrap, a)
    case .coroutineYield: throw lua.transfer(.yield, a)
    case .coroutineStatus: return a.give(try lua.makeLiteral(lua.status(try checkCoroutine(a, &lua))))
    default: return a.give(lua.coroutine == 0 ? .none : Value(tag: Tag.coroutine, lua.coroutine))
    }
  }

  private static func checkCoroutine(_ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Value {
    guard a[0].isCoroutine else { throw lua.badArgument(0, "coroutine expected") }
    return a[0]
  }
}
