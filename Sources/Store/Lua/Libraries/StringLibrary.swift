/// The `string` library. `StringFormat` and `StringMatching` have its larger functions.
enum StringLibrary {
  static func call(_ function: Native, _ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Int {
    switch function {
    case .stringLen: return a.give(Value(Double(try lua.string(a, 0).count)))
    case .stringSub:
      let bytes = try lua.string(a, 0)
      let (from, to) = range(bytes.count, first: try lua.integer(a, 1), last: a[2].isNil ? -1 : try lua.integer(a, 2))
      return a.give(
        from >= to ? try lua.makeLiteral("") : try lua.makeString(UnsafeRawBufferPointer(rebasing: bytes[from..<to])))
    case .stringByte:
      let bytes = try lua.string(a, 0)
      let first = a[1].isNil ? 1 : try lua.integer(a, 1)
      let (from, to) = range(bytes.count, first: first, last: a[2].isNil ? first : try lua.integer(a, 2))
      guard from < to else { return 0 }
      guard to - from + a.count <= LuaInterpreter.resultsMax else {
        throw lua.fail("stack overflow (string slice too long)")
      }
      try lua.reach(a.slot + (to - from) + 8)
      for i in from..<to { a.slot[i - from] = Value(Double(bytes[i])) }
      return to - from
    case .stringChar:
      let new = try lua.beginString(a.count)
      for i in 0..<a.count {
        guard let byte = UInt8(exactly: try lua.int(a, i)) else { throw lua.badArgument(i, "invalid value") }
        lua.stringBytes(new)[i] = byte
      }
      return a.give(lua.finishString(new))
    case .stringRep:
      let bytes = try lua.string(a, 0)
      let times = max(0, try lua.int(a, 1))
      guard bytes.count > 0, times > 0 else { return a.give(try lua.makeLiteral("")) }
      guard times <= lua.settings.textLengthMax / bytes.count else { throw lua.tooLong() }
      return a.give(try repeated(bytes, times, &lua))
    case .stringUpper, .stringLower, .stringReverse: return a.give(try changed(try lua.string(a, 0), function, &lua))
    case .stringFormat: return a.give(try StringFormat.formatted(a, &lua))
    case .stringFind, .stringMatch: return try StringMatching.find(a, returnsPosition: function == .stringFind, &lua)
    case .stringGmatch:
      _ = try lua.string(a, 0)
      _ = try lua.string(a, 1)
      return a.give(try lua.makeBound(.gmatchStep, [a[0], a[1], Value(0)]))
    case .gmatchStep: return try StringMatching.stepMatches(a, &lua)
    case .stringGsub: return try StringMatching.substitute(a, &lua)
    case .stringDump:
      guard a[0].isFunction else { throw lua.badArgument(a, 0, expected: "function") }
      throw lua.fail("unable to dump given function")
    default: throw lua.fail("unknown function", at: nil)
    }
  }

  /// The bytes from the `first` to the `last`, as Lua counts: from 1, or from the end if below 0.
  private static func range(_ count: Int, first: Int, last: Int) -> (Int, Int) {
    (max(first < 0 ? count + first : first - 1, 0), min(last < 0 ? count + last + 1 : last, count))
  }

  private static func repeated(_ bytes: UnsafeRawBufferPointer, _ times: Int, _ lua: inout LuaInterpreter)
    throws(LuaError) -> Value
  {
    let total = bytes.count * times
    let new = try lua.beginString(total)
    let out = UnsafeMutableRawPointer(lua.stringBytes(new))
    guard let from = bytes.baseAddress else { return lua.finishString(new) }
    out.copyMemory(from: from, byteCount: bytes.count)
    var done = bytes.count
    while done < total {
      let more = min(done, total - done)
      (out + done).copyMemory(from: out, byteCount: more)
      done += more
    }
    return lua.finishString(new)
  }

  private static func changed(_ bytes: UnsafeRawBufferPointer, _ function: Native, _ lua: inout LuaInterpreter)
    throws(LuaError) -> Value
  {
    let new = try lua.beginString(bytes.count)
    let out = lua.stringBytes(new)
    for i in 0..<bytes.count {
      let byte = bytes[i]
      switch function {
      case .stringUpper: out[i] = byte &- 97 < 26 ? byte - 32 : byte
      case .stringLower: out[i] = byte &- 65 < 26 ? byte + 32 : byte
      default: out[bytes.count - 1 - i] = byte
      }
    }
    return lua.finishString(new)
  }
}
