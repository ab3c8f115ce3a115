// Frames and registers of calls. A callee's registers begin at its slot among the caller's, so arguments are not moved.

extension LuaInterpreter {
  /// Pushes a frame, and switches to the registers, constants and code of the function in `slot`.
  @inline(__always)
  mutating func enter(
    _ slot: Registers, _ count: Int, _ pc: inout UInt32, _ r: inout Registers, _ k: inout Registers
  ) throws(LuaError) {
    let prototype = cage.at(cage.at(slot.pointee.handle, as: Closure.self).pointee.prototype, as: Prototype.self)
    let registerCount = Int(prototype.pointee.registerCount)
    let isVararg = prototype.pointee.isVararg != 0
    // | function | arguments … | function | parameters, registers …
    let base = isVararg ? slot + count + 1 : slot
    if base + registerCount > registersEnd { try reach(base + registerCount) }
    frames += 1
    frames.pointee = Frame(
      pc: pc, registers: cage.offset(of: r), constants: cage.offset(of: k),
      varargCount: UInt32(truncatingIfNeeded: count))
    let parameters = Int(prototype.pointee.parameterCount)
    pc = prototype.pointee.code
    k = cage.at(prototype.pointee.constants)
    r = base
    if isVararg {
      r.pointee = slot.pointee
      for i in 0..<parameters { r[i + 1] = i < count ? slot[i + 1] : .none }
      // The local `arg`.
      r[parameters + 1] =
        prototype.pointee.isVararg > 1 ? try makeArgTable(slot + parameters + 1, max(0, count - parameters)) : .none
    } else {
      var i = count
      while i < parameters {
        i &+= 1
        r[i] = .none
      }
    }
    steps &-= 1
    if steps < 0 { try checkpoint(r + registerCount, canSuspend: true) }
  }

  /// Extends the registers up to `end`.
  @inline(never)
  mutating func reach(_ end: Registers) throws(LuaError) {
    if end <= registersEnd { return }
    guard end <= registers + LuaInterpreter.registersMax else { throw fail("stack overflow", at: nil) }
    let grown = min(max(end, registersEnd + (registersEnd - registers)), registers + LuaInterpreter.registersMax)
    registersEnd.update(repeating: .none, count: grown - registersEnd)
    registersEnd = grown
  }

  /// The end of the running function's registers.
  @inline(__always)
  func live(_ r: Registers) -> Registers { r + Int(cage.prototype(r).pointee.registerCount) }

  /// Adjusts the `count` results in `slot` to the number that the call wants.
  @inline(__always)
  mutating func fit(_ slot: Registers, _ count: Int, _ wanted: Int) {
    if wanted == 0 {
      top = slot + count
      return
    }
    var i = count
    while i < wanted &- 1 {
      slot[i] = .none
      i &+= 1
    }
  }
}
