extension LuaInterpreter {
  mutating func makeClosure(_ outer: UnsafeMutablePointer<Prototype>, _ child: Int, _ r: Registers) throws(LuaError)
    -> Value
  {
    let prototype: UInt32 = cage.load(outer.pointee.children &+ UInt32(child) &* 4)
    let count = cage.at(prototype, as: Prototype.self).pointee.upvalueCount
    let closure = try makeClosure(prototype, count)
    for i in 0..<count {
      let source: UInt32 = cage.load(cage.at(prototype, as: Prototype.self).pointee.upvalues &+ i &* 4)
      let index = source >> 1
      let upvalue =
        source & 1 != 0
        ? try findUpvalue(r + Int(index)) : cage.load(r.pointee.handle &+ Closure.upvaluesOffset &+ index &* 4)
      cage.store(upvalue, closure &+ Closure.upvaluesOffset &+ i &* 4)
    }
    let new = Value(tag: Tag.closure, closure)
    if outer.pointee.environment != 0 { try setEnvironment(of: new, outer.pointee.environment) }
    return new
  }

  mutating func makeClosure(_ prototype: UInt32, _ upvalueCount: UInt32) throws(LuaError) -> UInt32 {
    let at = try allocate(Closure.upvaluesOffset &+ upvalueCount &* 4, .closure)
    let closure = cage.at(at, as: Closure.self)
    closure.pointee = Closure(header: closure.pointee.header, gray: 0, prototype: prototype, upvalueCount: upvalueCount)
    return at
  }

  mutating func makeBound(_ native: Native, _ values: [Value]) throws(LuaError) -> Value {
    let at = try allocate(BoundNative.valuesOffset &+ UInt32(values.count) &* 8, .boundNative)
    let bound = cage.at(at, as: BoundNative.self)
    bound.pointee = BoundNative(
      header: bound.pointee.header, gray: 0, native: native.rawValue, valueCount: UInt32(values.count))
    for (i, value) in values.enumerated() { cage.element(at &+ BoundNative.valuesOffset, UInt32(i)).pointee = value }
    return Value(tag: Tag.boundNative, at)
  }

  /// The values of the bound function that runs.
  func boundValues(_ a: LuaArguments) -> Registers { cage.at(a.slot.pointee.handle &+ BoundNative.valuesOffset) }

  // MARK: upvalues

  /// The upvalue of a register. All closures that capture the same variable share it.
  private mutating func findUpvalue(_ register: Registers) throws(LuaError) -> UInt32 {
    let location = cage.offset(of: register)
    var before: UInt32 = 0
    var at = openUpvalues
    while at != 0, case let upvalue = cage.at(at, as: Upvalue.self).pointee, upvalue.location >= location {
      if upvalue.location == location { return at }
      before = at
      at = upvalue.next
    }
    let new = try allocate(UInt32(MemoryLayout<Upvalue>.size), .upvalue)
    let upvalue = cage.at(new, as: Upvalue.self)
    upvalue.pointee = Upvalue(header: upvalue.pointee.header, gray: 0, location: location, next: at, closed: .none)
    if before == 0 { openUpvalues = new } else { cage.at(before, as: Upvalue.self).pointee.next = new }
    return new
  }

  /// Ends the variables from `register` on. Closures keep their values.
  @inline(__always)
  mutating func closeUpvalues(_ register: Registers) {
    if openUpvalues != 0 { closeOpenUpvalues(cage.offset(of: register)) }
  }

  @inline(never)
  private mutating func closeOpenUpvalues(_ location: UInt32) {
    while openUpvalues != 0, case let upvalue = cage.at(openUpvalues, as: Upvalue.self),
      upvalue.pointee.location >= location
    {
      upvalue.pointee.closed = cage.load(upvalue.pointee.location)
      upvalue.pointee.location = openUpvalues &+ Upvalue.closedOffset
      openUpvalues = upvalue.pointee.next
    }
  }
}
