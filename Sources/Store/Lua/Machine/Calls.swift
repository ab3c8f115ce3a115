extension LuaInterpreter {
  /// The first free register for a call at `site`.
  @inline(__always)
  func above(_ site: Site) -> Registers { site.pc == 0 ? site.r : live(site.r) }

  /// Calls the value in `slot` with the `count` arguments after it. Returns the number of results, which begin in
  /// `slot`.
  mutating func call(_ slot: Registers, _ count: Int, _ site: Site) throws(LuaError) -> Int {
    depth &+= 1
    defer { depth &-= 1 }
    guard depth <= LuaInterpreter.depthMax else { throw fail("C stack overflow", at: site) }
    var count = count
    if !slot.pointee.isClosure {
      directSlot = cage.at(0)
      guard transfers(slot.pointee) else { return try callOther(slot, count, site) }
      count += passOn(slot, count)
    }
    try run(slot, count, site)
    return top - slot
  }

  /// Whether a native function needs the run loop: see Transfers.swift.
  @inline(never)
  private mutating func transfers(_ function: Value) -> Bool {
    switch function.tag {
    case Tag.native:
      [
        Native.pcall.rawValue, Native.getfenv.rawValue, Native.setfenv.rawValue, Native.xpcall.rawValue,
        Native.coroutineResume.rawValue,
      ]
      .contains(function.handle)
    case Tag.boundNative: cage.at(function.handle, as: BoundNative.self).pointee.native == Native.wrapStep.rawValue
    default: false
    }
  }

  /// `call` for native functions, and for values with `__call`.
  mutating func callOther(_ slot: Registers, _ count: Int, _ site: Site) throws(LuaError) -> Int {
    if slot + count + 8 > registersEnd { try reach(slot + count + 8) }
    // One call for both kinds: the optimizer would not inline a second copy of the dispatch.
    let callee: Value = slot.pointee
    if callee.isNative || callee.tag == Tag.boundNative {
      let function: UInt32 =
        callee.isNative ? callee.handle : cage.at(callee.handle, as: BoundNative.self).pointee.native
      return try callNative(function, LuaArguments(slot: slot, count: count))
    }
    let handler = metamethod(slot.pointee, .call)
    guard handler.isFunction else { throw typeError("call", slot.pointee, site) }
    var i = count + 1
    while i > 0 {
      slot[i] = slot[i - 1]
      i -= 1
    }
    slot.pointee = handler
    return try call(slot, count + 1, site)
  }

  /// One result of a metamethod's call.
  mutating func call(_ function: Value, _ a: Value, _ b: Value, _ site: Site, third c: Value? = nil) throws(LuaError)
    -> Value
  {
    let slot = above(site)
    try reach(slot + 8)
    slot[0] = function
    slot[1] = a
    slot[2] = b
    if let c { slot[3] = c }
    return try call(slot, c == nil ? 2 : 3, site) > 0 ? slot[0] : .none
  }

  /// `call` for a native function, straight from an instruction.
  mutating func callNative(_ slot: Registers, _ count: Int) throws(LuaError) -> Int {
    directSlot = slot
    if slot + count + 8 > registersEnd { try reach(slot + count + 8) }
    return try callNative(slot.pointee.handle, LuaArguments(slot: slot, count: count))
  }

  @inline(__always)
  mutating func callNative(_ function: UInt32, _ a: LuaArguments) throws(LuaError) -> Int {
    let index = Int(function) - Native.hostStart
    // Nearly every script converts some of ARGV, which holds strings.
    if function == Native.tonumber.rawValue, a.count == 1, a[0].isString,
      let whole = cage.parseDigits(cage.string(a[0]))
    {
      return a.give(Value(whole))
    }
    if index < 0, let function = Native(rawValue: function) {
      switch function.rawValue {
      case Native.assert.rawValue...Native.xpcall.rawValue: return try BaseLibrary.call(function, a, &self)
      case Native.coroutineCreate.rawValue...Native.wrapStep.rawValue:
        return try CoroutineLibrary.call(function, a, &self)
      case Native.tableConcat.rawValue...Native.tableSort.rawValue: return try TableLibrary.call(function, a, &self)
      case Native.stringByte.rawValue...Native.gmatchStep.rawValue: return try StringLibrary.call(function, a, &self)
      case Native.jsonCall.rawValue: return try JSONLibrary.callBound(&self, a)
      default: return try MathLibrary.call(function, a, &self)
      }
    }
    guard hostFunctions.indices.contains(index) else { throw fail("unknown function", at: nil) }
    // The array retains the function. Copying its closure would count references.
    let outcome = Unmanaged.passUnretained(hostFunctions[index])._withUnsafeGuaranteedRef { $0.call(&self, a) }
    if let error = outcome.error { throw error }
    return outcome.count
  }
}

/// The arguments of a native function. Its results replace the function and the arguments.
package struct LuaArguments {
  /// Holds the function; the arguments follow.
  let slot: Registers
  package let count: Int

  /// Nil for a missing argument.
  package subscript(i: Int) -> LuaValue { @inline(__always) get { i >= 0 && i < count ? slot[i &+ 1] : .none } }
  /// Replaces an argument, for example a number by its text. The value lives as long as the call.
  package func replace(_ i: Int, _ value: LuaValue) { if i >= 0, i < count { slot[i &+ 1] = value } }
  @inline(__always) func give(_ value: Value) -> Int {
    slot.pointee = value
    return 1
  }
  @inline(__always) func give(_ first: Value, _ second: Value) -> Int {
    slot[0] = first
    slot[1] = second
    return 2
  }
  /// The slot for a function called from here.
  var above: Registers { slot + count + 1 }
  var site: Site { Site(pc: 0, r: above) }
}
