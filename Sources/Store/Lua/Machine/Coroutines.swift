// A coroutine runs on the same registers as everything else: above those of the function that resumed it. When it
// yields, its registers and frames are copied to blocks of their own, and back when it is resumed. So no address ever
// changes under a running function, and a switch costs as much as the coroutine is deep.

extension LuaInterpreter {
  private func object(_ value: Value) -> UnsafeMutablePointer<Coroutine> { cage.at(value.handle) }

  mutating func makeCoroutine(_ function: Value) throws(LuaError) -> Value {
    let at = try allocate(UInt32(MemoryLayout<Coroutine>.size), .coroutine)
    let new = cage.at(at, as: Coroutine.self)
    new.pointee = Coroutine(header: new.pointee.header, function: function)
    return Value(tag: Tag.coroutine, at)
  }

  func status(_ value: Value) -> StaticString {
    switch object(value).pointee.status {
    case Coroutine.isNew, Coroutine.isSuspended: "suspended"
    case Coroutine.isRunning: coroutine == value.handle ? "running" : "normal"
    default: "dead"
    }
  }

  func canResume(_ value: Value) -> Bool { object(value).pointee.status <= Coroutine.isSuspended }

  /// Makes it the running coroutine, with its first register at `base` and the `count` arguments after it. `r` and `k`
  /// belong to the function that resumes it.
  mutating func resume(
    _ value: Value, _ base: Registers, _ count: Int, _ r: Registers, _ k: Registers
  ) throws(LuaError) -> Continuation {
    // A coroutine that outlives the run may now hold values of the run.
    if value.handle < watermark { hasEscaped = true }
    let saved = object(value).pointee
    object(value).pointee.resumer = coroutine
    object(value).pointee.status = Coroutine.isRunning
    coroutine = value.handle
    if saved.status == Coroutine.isNew {
      base.pointee = saved.function
      return Continuation(pc: 0, r: r, k: k, entry: base, count: count)
    }
    return try reenter(value, base, count)
  }

  /// The running coroutine has yielded, returned or failed. Its resumer runs again.
  mutating func leaveCoroutine(_ status: UInt32) {
    guard coroutine != 0 else { return }
    let left = cage.at(coroutine, as: Coroutine.self)
    coroutine = left.pointee.resumer
    left.pointee.resumer = 0
    left.pointee.status = status
  }

  /// coroutine.yield, called in `slot`: its arguments become the results of `resume`.
  mutating func yieldValues(
    _ slot: Registers, _ count: Int, _ framesBefore: UnsafeMutablePointer<Frame>, _ pc: UInt32, _ r: Registers,
    _ k: Registers
  ) throws(LuaError) -> Continuation {
    var frame = frames
    while frame > framesBefore, frame.pointee.varargCount & Frame.nativeKinds == 0 { frame -= 1 }
    // As in the C implementation, not through pcall, and not as the iterator of a `for`.
    guard frame > framesBefore, frame.pointee.varargCount & (Frame.isResume | Frame.isWrap) != 0,
      Instruction(word: cage.load(pc &- 4)).opcode != .forEach
    else { throw raise("attempt to yield across metamethod/C-call boundary") }
    let caller = frame.pointee
    let isResume = caller.varargCount & Frame.isResume != 0
    let results = calledSlot(caller) + (isResume ? 1 : 0)
    try save(results, slot, frame, pc, r, k)
    leaveCoroutine(Coroutine.isSuspended)
    frames = frame - 1
    if isResume { (results - 1).pointee = .yes }
    results.update(from: slot + 1, count: count)
    return goOn(caller, count + (isResume ? 1 : 0))
  }

  /// Saves the running coroutine: its registers from `base` to the call of `yield`, and its frames above `frame`.
  private mutating func save(
    _ base: Registers, _ end: Registers, _ frame: UnsafeMutablePointer<Frame>, _ pc: UInt32, _ r: Registers,
    _ k: Registers
  ) throws(LuaError) {
    let registerCount = UInt32(truncatingIfNeeded: end - base)
    let frameCount = UInt32(truncatingIfNeeded: frames - frame)
    steps &-= Int(registerCount &>> 2)
    let saved = cage.at(coroutine, as: Coroutine.self)
    if registerCount > saved.pointee.registerRoom {
      saved.pointee.registers = try allocateArray(registerCount, MemoryLayout<Value>.stride)
      saved.pointee.registerRoom = registerCount
    }
    if frameCount > saved.pointee.frameRoom {
      saved.pointee.frames = try allocateArray(frameCount, MemoryLayout<Frame>.stride)
      saved.pointee.frameRoom = frameCount
    }
    let (savedRegisters, savedFrames) = (saved.pointee.registers, saved.pointee.frames)
    cage.copy(cage.offset(of: base), savedRegisters, registerCount)
    cage.at(savedFrames).update(from: frame + 1, count: Int(frameCount))
    let start = cage.offset(of: base)
    // Frames name registers by their distance from the coroutine's first.
    for i in 1..<max(1, Int(frameCount)) { cage.at(savedFrames, as: Frame.self)[i].registers &-= start }
    saved.pointee.registerCount = registerCount
    saved.pointee.frameCount = frameCount
    saved.pointee.pc = pc
    saved.pointee.currentRegister = UInt32(truncatingIfNeeded: r - base)
    saved.pointee.constants = cage.offset(of: k)
    // The coroutine's variables are the uppermost ones.
    var last: UInt32 = 0
    saved.pointee.openUpvalues = 0
    while openUpvalues != 0, case let upvalue = cage.at(openUpvalues, as: Upvalue.self),
      upvalue.pointee.location >= start
    {
      upvalue.pointee.location = upvalue.pointee.location &- start &+ savedRegisters
      upvalue.pointee.closed = Value(tag: Tag.coroutine, coroutine)
      if last == 0 {
        saved.pointee.openUpvalues = openUpvalues
      } else {
        cage.at(last, as: Upvalue.self).pointee.next = openUpvalues
      }
      last = openUpvalues
      openUpvalues = upvalue.pointee.next
      upvalue.pointee.next = 0
    }
  }

  /// Restores the registers at `base`; the `count` arguments after it become the results of `yield`. Returns where the
  /// loop continues.
  private mutating func reenter(_ value: Value, _ base: Registers, _ count: Int) throws(LuaError) -> Continuation {
    let saved = object(value).pointee
    let registerCount = Int(saved.registerCount)
    let slot = base + registerCount
    let r = base + Int(saved.currentRegister)
    steps &-= registerCount &>> 2
    try reach(slot + count + 256)
    slot.update(from: base + 1, count: count)
    cage.copy(saved.registers, cage.offset(of: base), saved.registerCount)
    let start = cage.offset(of: base)
    for i in 0..<Int(saved.frameCount) {
      frames += 1
      frames.pointee = cage.at(saved.frames, as: Frame.self)[i]
      if i > 0 { frames.pointee.registers &+= start }
    }
    // The highest comes first in both lists.
    var upvalue = saved.openUpvalues
    var last: UInt32 = 0
    while upvalue != 0 {
      let open = cage.at(upvalue, as: Upvalue.self)
      open.pointee.location = open.pointee.location &- saved.registers &+ start
      open.pointee.closed = .none
      last = upvalue
      upvalue = open.pointee.next
    }
    if last != 0 {
      cage.at(last, as: Upvalue.self).pointee.next = openUpvalues
      openUpvalues = saved.openUpvalues
    }
    object(value).pointee.registerCount = 0
    object(value).pointee.openUpvalues = 0
    let call = Instruction(word: cage.load(saved.pc &- 4))
    if call.opcode == .call { fit(slot, count, call.c) } else { top = slot + count }
    return Continuation(pc: saved.pc, r: r, k: cage.at(saved.constants))
  }
}
