/// bit: operations on 32 bits.
enum BitLibrary {
  static func open(_ lua: inout LuaInterpreter) throws(LuaError) {
    let library = try lua.makeTable()
    try lua.add("tobit", to: library) { lua, a throws(LuaError) in giveBits(&lua, a, try bits(&lua, a, 0)) }
    try lua.add("bnot", to: library) { lua, a throws(LuaError) in giveBits(&lua, a, ~(try bits(&lua, a, 0))) }
    try lua.add("bswap", to: library) { lua, a throws(LuaError) in giveBits(&lua, a, (try bits(&lua, a, 0)).byteSwapped)
    }
    try lua.add("tohex", to: library) { lua, a throws(LuaError) in try hexadecimal(&lua, a) }
    try lua.add("band", to: library) { lua, a throws(LuaError) in try fold(&lua, a) { $0 & $1 } }
    try lua.add("bor", to: library) { lua, a throws(LuaError) in try fold(&lua, a) { $0 | $1 } }
    try lua.add("bxor", to: library) { lua, a throws(LuaError) in try fold(&lua, a) { $0 ^ $1 } }
    try lua.add("lshift", to: library) { lua, a throws(LuaError) in try shift(&lua, a) { $0 &<< $1 } }
    try lua.add("rshift", to: library) { lua, a throws(LuaError) in try shift(&lua, a) { $0 &>> $1 } }
    try lua.add("arshift", to: library) { lua, a throws(LuaError) in
      try shift(&lua, a) { UInt32(bitPattern: Int32(bitPattern: $0) &>> Int32(bitPattern: $1)) }
    }
    try lua.add("rol", to: library) { lua, a throws(LuaError) in try shift(&lua, a) { $0 &<< $1 | $0 &>> (32 &- $1) } }
    try lua.add("ror", to: library) { lua, a throws(LuaError) in try shift(&lua, a) { $0 &>> $1 | $0 &<< (32 &- $1) } }
    try lua.setGlobal("bit", library)
  }

  private static func fold(
    _ lua: inout LuaInterpreter, _ a: LuaArguments, _ operation: (UInt32, UInt32) -> UInt32
  ) throws(LuaError) -> Int {
    var result = try bits(&lua, a, 0)
    for i in 1..<max(1, a.count) { result = operation(result, try bits(&lua, a, i)) }
    return giveBits(&lua, a, result)
  }

  private static func shift(
    _ lua: inout LuaInterpreter, _ a: LuaArguments, _ operation: (UInt32, UInt32) -> UInt32
  ) throws(LuaError) -> Int {
    let value = try bits(&lua, a, 0)
    return giveBits(&lua, a, operation(value, try bits(&lua, a, 1) & 31))
  }

  /// The sum puts a number's lowest 32 bits, rounded to a whole one, into the double's lowest bits.
  private static func bits(_ lua: inout LuaInterpreter, _ a: LuaArguments, _ i: Int) throws(LuaError) -> UInt32 {
    UInt32(truncatingIfNeeded: (try lua.number(a, i) + 6_755_399_441_055_744).bitPattern)
  }

  private static func giveBits(_ lua: inout LuaInterpreter, _ a: LuaArguments, _ bits: UInt32) -> Int {
    lua.give(a, .number(Int(Int32(bitPattern: bits))))
  }

  /// Below 0 digits: in capital letters.
  private static func hexadecimal(_ lua: inout LuaInterpreter, _ a: LuaArguments) throws(LuaError) -> Int {
    let value = try bits(&lua, a, 0)
    let wanted = a.count > 1 ? Int32(bitPattern: try bits(&lua, a, 1)) : 8
    let count = Int(min(8, wanted.magnitude))
    let digits = String(value, radix: 16, uppercase: wanted < 0)
    let padded = String(repeating: "0", count: 8 - digits.count) + digits
    return lua.give(a, try lua.makeString(String(padded.suffix(count))))
  }
}
