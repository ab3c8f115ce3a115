// setfenv and getfenv. All functions share the globals, and their instructions access them directly. A function with
// its own environment gets a copy of its code in which these instructions are replaced, so other functions pay nothing.

extension LuaInterpreter {
  /// Both are called with a function, or with how many levels up a running one is: 1 is the caller. `pc` and `r` are
  /// the caller's.
  mutating func environment(
    _ slot: Registers, _ count: Int, isSet: Bool, _ pc: UInt32, _ r: Registers, _ k: Registers
  ) throws(LuaError) -> Continuation {
    let object = count > 0 ? slot[1] : Value(1)
    var place = pc
    var closure = object
    var frame: UnsafeMutablePointer<Frame>?
    if !object.isFunction {
      guard let number = cage.number(object) else { throw badArgument(0, "number expected, got \(object.type.name)") }
      let level = Int(max(-1, min(1e6, number)))
      guard level >= 0 else { throw badArgument(0, "level must be non-negative") }
      if level == 0 {
        closure = .none
      } else {
        guard let found = function(level: level, pc, r) else { throw badArgument(0, "invalid level") }
        closure = found.r.pointee
        frame = found.frame
      }
    }
    let caller = Frame(pc: pc, registers: cage.offset(of: r), constants: cage.offset(of: k), varargCount: 0)
    if !isSet {
      let environment = closure.isClosure ? prototype(of: closure).environment : 0
      slot.pointee = environment == 0 ? globals : Value(tag: Tag.table, environment)
      return goOn(caller, 1)
    }
    guard count > 1, slot[2].isTable else {
      throw badArgument(1, "table expected, got \(count > 1 ? "\(slot[2].type.name)" : "no value")")
    }
    guard closure.isClosure else { throw fail("'setfenv' cannot change environment of given object") }
    let old = prototype(of: closure).code
    try setEnvironment(of: closure, slot[2].handle)
    // A running function continues in the new code.
    let distance = prototype(of: closure).code &- old
    if let frame {
      if frame.pointee.pc != 0 { frame.pointee.pc &+= distance } else { frame.pointee.constants &+= distance }
    } else if !object.isFunction {
      place &+= distance
    }
    slot.pointee = closure
    var next = goOn(caller, 1)
    next.pc = place
    return next
  }

  private func prototype(of closure: Value) -> Prototype {
    cage.load(cage.at(closure.handle, as: Closure.self).pointee.prototype)
  }

  mutating func setEnvironment(of closure: Value, _ environment: UInt32) throws(LuaError) {
    let object = cage.at(closure.handle, as: Closure.self)
    var new = prototype(of: closure)
    let code = try allocateArray(new.codeCount, 4)
    for i in 0..<new.codeCount {
      let word: UInt32 = cage.load(new.code + i * 4)
      let instruction = Instruction(word: word)
      switch instruction.opcode {
      case .getGlobal: cage.store(Instruction(.getEnvironment, instruction.a, wide: instruction.bx).word, code + i * 4)
      case .setGlobal: cage.store(Instruction(.setEnvironment, instruction.a, wide: instruction.bx).word, code + i * 4)
      default: cage.store(word, code + i * 4)
      }
    }
    let at = try allocate(UInt32(MemoryLayout<Prototype>.size), .prototype)
    new.header = cage.load(at)
    new.code = code
    new.environment = environment
    // A script that is kept has the globals again in its next run.
    if closure.handle < watermark { changedClosures.append((closure.handle, object.pointee.prototype)) }
    cage.store(new, at)
    object.pointee.prototype = at
  }

  @inline(never)
  mutating func restoreEnvironments() {
    while let (closure, prototype) = changedClosures.popLast() {
      cage.at(closure, as: Closure.self).pointee.prototype = prototype
    }
  }
}
