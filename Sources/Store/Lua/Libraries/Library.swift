/// A function of the standard library. Scripts hold its number, never an address.
enum Native: UInt32, CaseIterable {
  case assert, collectgarbage, error, gcinfo, getfenv, getmetatable, ipairs, ipairsStep, load, loadstring, next, pairs,
    pcall, rawequal,
    rawget,
    rawset,
    select, newproxy, setfenv, setmetatable, tonumber, tostring, type, unpack, xpcall
  case coroutineCreate, coroutineResume, coroutineRunning, coroutineStatus, coroutineWrap, coroutineYield, wrapStep
  case tableConcat, tableForeach, tableForeachi, tableGetn, tableInsert, tableMaxn, tableRemove, tableSetn, tableSort
  case stringByte, stringChar, stringDump, stringFind, stringFormat, stringGmatch, stringGsub, stringLen, stringLower,
    stringMatch,
    stringRep,
    stringReverse, stringSub, stringUpper, gmatchStep
  case mathAbs, mathAcos, mathAsin, mathAtan, mathAtan2, mathCeil, mathCos, mathCosh, mathDeg, mathExp, mathFloor,
    mathFmod, mathFrexp,
    mathLdexp, mathLog, mathLog10, mathMax, mathMin, mathModf, mathPow, mathRad, mathRandom, mathRandomseed, mathSin,
    mathSinh, mathSqrt,
    mathTan, mathTanh
  case osClock
  /// A function of what `cjson.new` returned.
  case jsonCall

  /// The host's functions are counted from here.
  static let hostStart = 1024

  static let globals: [(StaticString, Native)] = [
    ("assert", .assert), ("collectgarbage", .collectgarbage), ("error", .error), ("gcinfo", .gcinfo),
    ("getfenv", .getfenv),
    ("getmetatable", .getmetatable),
    ("ipairs", .ipairs), ("load", .load), ("loadstring", .loadstring), ("next", .next), ("pairs", .pairs),
    ("pcall", .pcall),
    ("rawequal", .rawequal), ("rawget", .rawget), ("rawset", .rawset), ("select", .select), ("newproxy", .newproxy),
    ("setfenv", .setfenv),
    ("setmetatable", .setmetatable),
    ("tonumber", .tonumber), ("tostring", .tostring), ("type", .type), ("unpack", .unpack), ("xpcall", .xpcall),
  ]
  static let coroutine: [(StaticString, Native)] = [
    ("create", .coroutineCreate), ("resume", .coroutineResume), ("running", .coroutineRunning),
    ("status", .coroutineStatus),
    ("wrap", .coroutineWrap), ("yield", .coroutineYield),
  ]
  static let table: [(StaticString, Native)] = [
    ("concat", .tableConcat), ("foreach", .tableForeach), ("foreachi", .tableForeachi), ("getn", .tableGetn),
    ("insert", .tableInsert),
    ("maxn", .tableMaxn), ("remove", .tableRemove), ("setn", .tableSetn), ("sort", .tableSort),
  ]
  static let string: [(StaticString, Native)] = [
    ("byte", .stringByte), ("char", .stringChar), ("dump", .stringDump), ("find", .stringFind),
    ("format", .stringFormat),
    ("gfind", .stringGmatch), ("gmatch", .stringGmatch), ("gsub", .stringGsub), ("len", .stringLen),
    ("lower", .stringLower),
    ("match", .stringMatch), ("rep", .stringRep), ("reverse", .stringReverse), ("sub", .stringSub),
    ("upper", .stringUpper),
  ]
  static let math: [(StaticString, Native)] = [
    ("abs", .mathAbs), ("acos", .mathAcos), ("asin", .mathAsin), ("atan", .mathAtan), ("atan2", .mathAtan2),
    ("ceil", .mathCeil),
    ("cos", .mathCos), ("cosh", .mathCosh), ("deg", .mathDeg), ("exp", .mathExp), ("floor", .mathFloor),
    ("fmod", .mathFmod),
    ("frexp", .mathFrexp), ("ldexp", .mathLdexp), ("log", .mathLog), ("log10", .mathLog10), ("max", .mathMax),
    ("min", .mathMin),
    ("mod", .mathFmod), ("modf", .mathModf), ("pow", .mathPow), ("rad", .mathRad), ("random", .mathRandom),
    ("randomseed", .mathRandomseed),
    ("sin", .mathSin), ("sinh", .mathSinh), ("sqrt", .mathSqrt), ("tan", .mathTan), ("tanh", .mathTanh),
  ]
}

extension LuaInterpreter {
  /// The globals as Redis leaves them: no files, no processes, no `print`.
  mutating func openLibraries() throws(LuaError) {
    let empty = try allocateArray(1, MemoryLayout<Node>.stride)
    cage.node(empty, 0).pointee = Node(key: .none, value: .none, next: 0)
    emptyNodes = empty
    for type in LuaType.allCases { typeNames.append(try intern(type.name)) }
    for event in Event.allCases { eventNames.append(try intern(event.name)) }
    try makePassingOn()
    globals = try makeTable()
    let table = cage.table(globals)
    try add(Native.globals, to: globals)
    try setNode(table, try intern("_G"), globals)
    try setNode(table, try intern("_VERSION"), try intern("Lua 5.1"))
    try addLibrary("coroutine", Native.coroutine)
    try addLibrary("table", Native.table)
    if settings.clock != nil { try addLibrary("os", [("clock", .osClock)]) }
    let math = cage.table(try addLibrary("math", Native.math))
    try setNode(math, try intern("pi"), Value(Double.pi))
    try setNode(math, try intern("huge"), Value(Double.infinity))
    let string = try addLibrary("string", Native.string)
    let metatable = try makeTable()
    try setNode(cage.table(metatable), eventNames[Event.index.rawValue], string)
    stringMetatable = metatable.handle
  }

  /// The libraries that Redis adds to Lua. They answer as the C libraries do, byte for byte and error for error.
  mutating func openDataLibraries() throws(LuaError) {
    try JSONLibrary.open(&self)
    try MessagePackLibrary.open(&self)
    try StructLibrary.open(&self)
    try BitLibrary.open(&self)
  }

  mutating func add(_ name: StaticString, to library: LuaValue, _ body: @escaping LuaHostFunction) throws(LuaError) {
    try setField(library, name, try makeFunction(body))
  }

  @discardableResult
  private mutating func addLibrary(_ name: StaticString, _ functions: [(StaticString, Native)]) throws(LuaError)
    -> Value
  {
    let library = try makeTable()
    try add(functions, to: library)
    try setNode(cage.table(globals), try intern(name), library)
    return library
  }

  private mutating func add(_ functions: [(StaticString, Native)], to table: Value) throws(LuaError) {
    for (name, function) in functions {
      try setNode(cage.table(table), try intern(name), Value(tag: Tag.native, function.rawValue))
    }
  }
}
