// pcall, xpcall and coroutines do not call the run loop again: they have it go on elsewhere. So scripts can nest them
// as deep as registers reach, a coroutine can yield from any depth, and a whole run can be suspended in the middle.
//
// The native function throws `.transferred`, which the loop catches. It puts down a frame that remembers the call, and
// enters the other function:
//
//   frames      … | the caller's | the native function's: where to go on, and what it is |
//               the other function's: isBoundary | …
//
// A return from the other function, an error or a yield takes the frames back to the native function's frame.

/// The request of a native function to the run loop.
struct Transfer {
  enum Kind { case protectedCall, protectedCallWithHandler, resume, wrap, yield, getEnvironment, setEnvironment }
  var kind = Kind.yield
  var slot: UInt32 = 0
  var count = 0
}

/// Where the run loop continues. With `entry`, it first enters the function there.
struct Continuation {
  var pc: UInt32
  var r: Registers
  var k: Registers
  var entry: Registers?
  var count = 0
}

/// An interrupted run.
struct Suspension {
  var pc: UInt32
  var r: Registers
  var k: Registers
  var base: Registers
  var framesBefore: UnsafeMutablePointer<Frame>
}

extension LuaInterpreter {
  /// To be thrown by a native function that an instruction has called directly. Swift code calls such functions through
  /// `passOn`.
  mutating func transfer(_ kind: Transfer.Kind, _ a: LuaArguments) -> LuaError {
    guard a.slot == directSlot else { return raise("attempt to yield across metamethod/C-call boundary") }
    transfer = Transfer(kind: kind, slot: cage.offset(of: a.slot), count: a.count)
    return .transferred
  }

  /// Handles an error in the run loop. Returns where the loop continues, or throws if it ends. `base` is its first
  /// register.
  @inline(never)
  mutating func recover(
    _ error: LuaError, _ base: Registers, _ framesBefore: UnsafeMutablePointer<Frame>, _ pc: UInt32, _ r: Registers,
    _ k: Registers
  ) throws(LuaError) -> Continuation {
    switch error {
    case .transferred:
      do throws(LuaError) { return try begin(framesBefore, pc, r, k) } catch {
        return try recover(error, base, framesBefore, pc, r, k)
      }
    case .raised:
      do throws(LuaError) { return try catchError(base, framesBefore, pc, r) } catch {
        closeUpvalues(base)
        frames = framesBefore
        throw error
      }
    case .suspended:
      suspension = Suspension(pc: pc, r: r, k: k, base: base, framesBefore: framesBefore)
      throw error
    default: return try end(error, base, framesBefore, pc, r)
    }
  }

  private mutating func end(
    _ error: LuaError, _ base: Registers, _ framesBefore: UnsafeMutablePointer<Frame>, _ pc: UInt32, _ r: Registers
  ) throws(LuaError) -> Continuation {
    noteOrigin(pc, r)
    closeUpvalues(base)
    frames = framesBefore
    throw error
  }

  private mutating func noteOrigin(_ pc: UInt32, _ r: Registers) {
    if errorOrigin.pc == 0, pc != 0, !isPassingOn(r) { errorOrigin = (pc, r.pointee) }
  }

  // MARK: calling other functions

  private mutating func begin(
    _ framesBefore: UnsafeMutablePointer<Frame>, _ pc: UInt32, _ r: Registers, _ k: Registers
  ) throws(LuaError) -> Continuation {
    let slot: Registers = cage.at(transfer.slot)
    let count = transfer.count
    switch transfer.kind {
    case .yield: return try yieldValues(slot, count, framesBefore, pc, r, k)
    case .getEnvironment, .setEnvironment:
      return try environment(slot, count, isSet: transfer.kind == .setEnvironment, pc, r, k)
    default: break
    }
    frames += 1
    frames.pointee = Frame(pc: pc, registers: cage.offset(of: r), constants: cage.offset(of: k), varargCount: 0)
    switch transfer.kind {
    case .protectedCall:
      frames.pointee.varargCount = Frame.isProtected
      return try enterAny(slot + 1, count - 1, r, k)
    case .protectedCallWithHandler:
      // | xpcall | function | handler | function |
      frames.pointee.varargCount = Frame.hasHandler
      slot[3] = slot[1]
      return try enterAny(slot + 3, 0, r, k)
    case .resume:
      frames.pointee.varargCount = Frame.isResume
      return try resume(slot[1], slot + 1, count - 1, r, k)
    default:
      frames.pointee.varargCount = Frame.isWrap
      return try resume(cage.element(slot.pointee.handle &+ BoundNative.valuesOffset, 0).pointee, slot, count, r, k)
    }
  }

  func enterAny(_ slot: Registers, _ count: Int, _ r: Registers, _ k: Registers) throws(LuaError) -> Continuation {
    let more = slot.pointee.isClosure ? 0 : passOn(slot, count)
    return Continuation(pc: 0, r: r, k: k, entry: slot, count: count + more)
  }

  /// Inserts a Lua function that calls the one in `slot`, because native functions can only transfer from Lua code.
  /// Returns the number of added arguments.
  func passOn(_ slot: Registers, _ count: Int) -> Int {
    var i = count + 1
    while i > 0 {
      slot[i] = slot[i - 1]
      i -= 1
    }
    slot.pointee = passingOn
    return 1
  }

  /// Whether `r` belongs to that inserted function, which errors do not show.
  func isPassingOn(_ r: Registers) -> Bool { r.pointee.isSame(as: passingOn) }

  // MARK: returning

  /// Continues after the called function has returned `count` values in `slot`. Its frame is already popped.
  mutating func comeBack(_ slot: Registers, _ count: Int) -> Continuation {
    let caller = frames.pointee
    frames -= 1
    switch caller.varargCount & Frame.nativeKinds {
    case Frame.isProtected:
      (slot - 1).pointee = .yes
      return goOn(caller, count + 1)
    case Frame.hasHandler:
      let first = slot - 3
      first[0] = .yes
      (first + 1).update(from: slot, count: count)
      return goOn(caller, count + 1)
    case Frame.isResume:
      leaveCoroutine(Coroutine.isDead)
      (slot - 1).pointee = .yes
      return goOn(caller, count + 1)
    default:
      leaveCoroutine(Coroutine.isDead)
      return goOn(caller, count)
    }
  }

  /// The slot of the call that a frame belongs to.
  func calledSlot(_ caller: Frame) -> Registers {
    let i = Instruction(word: cage.load(caller.pc &- 4))
    return cage.at(caller.registers) + i.a + (i.opcode == .forEach ? 4 : 0)
  }

  /// Completes the call instruction of a native function whose results are in its slot.
  mutating func goOn(_ caller: Frame, _ count: Int) -> Continuation {
    let i = Instruction(word: cage.load(caller.pc &- 4))
    let slot = calledSlot(caller)
    if i.opcode == .tailCall { top = slot + count } else { fit(slot, count, i.c) }
    return Continuation(pc: caller.pc, r: cage.at(caller.registers), k: cage.at(caller.constants))
  }

  /// Passes the error to the nearest pcall, xpcall or resume of this run loop. Without one, the run ends.
  private mutating func catchError(
    _ base: Registers, _ framesBefore: UnsafeMutablePointer<Frame>, _ pc: UInt32, _ r: Registers
  ) throws(LuaError) -> Continuation {
    completeError(pc, r)
    noteOrigin(pc, r)
    while frames > framesBefore {
      let caller = frames.pointee
      frames -= 1
      let kind = caller.varargCount & Frame.nativeKinds
      guard kind != 0 else { continue }
      let slot = calledSlot(caller)
      closeUpvalues(slot)
      switch kind {
      case Frame.isProtected:
        slot[1] = takeErrorForScript()
      case Frame.hasHandler:
        slot[1] = try callHandler(slot[2], slot + 3)
      case Frame.isResume:
        leaveCoroutine(Coroutine.isDead)
        slot[1] = takeError()
      default:
        leaveCoroutine(Coroutine.isDead)
        if errorValue.isString { pendingError = .position(level: 1) }
        completeError(caller.pc, cage.at(caller.registers))
        continue
      }
      slot[0] = .no
      return goOn(caller, 2)
    }
    throw .raised
  }

  private mutating func callHandler(_ handler: Value, _ slot: Registers) throws(LuaError) -> Value {
    do throws(LuaError) {
      slot[1] = takeError()
      guard handler.isFunction else { throw raise("") }
      slot[0] = handler
      return try call(slot, 1, Site(pc: 0, r: slot + 2)) > 0 ? slot[0] : .none
    } catch {
      guard error == .raised else { throw error }
      _ = raise("error in error handling")
      return takeError()
    }
  }

  /// Takes the pending error as a value.
  mutating func takeError() -> Value {
    completeError(0, registers)
    let value = errorValue
    errorValue = .none
    errorOrigin = (0, .none)
    return value
  }

  /// The error as pcall returns it: for Redis's error tables, only the text.
  private mutating func takeErrorForScript() -> Value {
    let value = takeError()
    guard let field = settings.errorTableField, value.isTable else { return value }
    let text = getField(value, field)
    return text.isString ? text : value
  }
}
