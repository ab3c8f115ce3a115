/// The part of an error's text that is still missing when it is raised. It is added where the error leaves a Lua
/// function.
enum PendingError {
  case complete
  /// The position of the function so many levels up: 1 is the caller of `error`.
  case position(level: Int)
  /// The text describes a bad argument; the name of the function is missing.
  case argument(Int)
}

/// Where an error or a metamethod's call happens: at an instruction of a Lua function, or in a native function (`pc` is
/// 0).
struct Site {
  let pc: UInt32
  /// The function's registers; for a native function, the first free register.
  let r: Registers
}

extension LuaInterpreter {
  // MARK: raising

  /// An error with a text and the position of the running Lua function: "user_script:3: …". To be thrown.
  package mutating func fail(_ message: String) -> LuaError {
    pendingError = .position(level: 1)
    return raiseText(message)
  }

  /// An error with any value. To be thrown.
  package mutating func raise(_ value: LuaValue) -> LuaError {
    errorValue = value
    pendingError = .complete
    return .raised
  }

  /// An error with a text and no position. To be thrown.
  package mutating func raise(_ message: String) -> LuaError {
    pendingError = .complete
    return raiseText(message)
  }

  mutating func raise(_ message: [UInt8]) -> LuaError {
    pendingError = .complete
    raiseBytes(message)
    return .raised
  }

  /// "bad argument #1 to 'name' (message)"; `i` counts from 0. To be thrown.
  package mutating func badArgument(_ i: Int, _ message: String) -> LuaError {
    pendingError = .argument(i + 1)
    return raiseText(message)
  }

  /// "bad argument #1 to 'name' (string expected, got nil)". To be thrown.
  package mutating func badArgument(_ a: LuaArguments, _ i: Int, expected: StaticString) -> LuaError {
    badArgument(i, "\(expected) expected, got \(i < a.count ? "\(a[i].type.name)" : "no value")")
  }

  /// An error of the interpreter itself. `%t` is replaced by the type of the next value, `%v` by the value. The text is
  /// formatted here, so that the calling functions stay small.
  @inline(never)
  mutating func fail(_ message: StaticString, _ a: Value = .none, _ b: Value = .none, at site: Site?) -> LuaError {
    var values = [a, b]
    var text: [UInt8] = []
    var rest = UnsafeBufferPointer(start: message.utf8Start, count: message.utf8CodeUnitCount)[...]
    while let percent = rest.firstIndex(of: UInt8(ascii: "%")), percent + 1 < rest.endIndex {
      text += rest[..<percent]
      let value = values.isEmpty ? .none : values.removeFirst()
      if rest[percent + 1] == UInt8(ascii: "t") { text += "\(value.type.name)".utf8 } else { text += plainText(value) }
      rest = rest[(percent + 2)...]
    }
    // Errors inside a native function have no position.
    pendingError = site.map { $0.pc == 0 } ?? false ? .complete : .position(level: 1)
    return raiseText(String(decoding: text + rest, as: UTF8.self))
  }

  @inline(never)
  private mutating func raiseText(_ message: String) -> LuaError {
    do throws(LuaError) {
      errorValue = try makeString(message)
      return .raised
    } catch { return error }
  }

  /// Texts need not be UTF-8.
  private mutating func raiseBytes(_ bytes: [UInt8]) { if let text = try? makeString(bytes) { errorValue = text } }

  /// The text of a string or a number, or the name of any other type.
  private mutating func plainText(_ value: Value) -> [UInt8] {
    if value.isString { return Array(cage.string(value).prefix(200)) }
    if value.isNumber {
      let out = scratch.assumingMemoryBound(to: UInt8.self)
      return Array(UnsafeBufferPointer(start: out, count: format(value.number, out)))
    }
    return Array("\(value.type.name)".utf8)
  }

  /// "attempt to index field 'x' (a nil value)". `register` holds the value if the instruction does not identify it.
  @inline(never)
  mutating func typeError(_ operation: StaticString, _ value: Value, _ site: Site, register: Int? = nil) -> LuaError {
    var text = "attempt to \(operation) a \(value.type.name) value"
    if let (kind, name) = variableName(of: value, site, register: register) {
      text = "attempt to \(operation) \(kind) '\(name)' (a \(value.type.name) value)"
    }
    pendingError = site.pc == 0 ? .complete : .position(level: 1)
    return raiseText(text)
  }

  // MARK: completing the text

  /// Called where an error leaves a Lua function at `pc`, or, with 0, a native function.
  mutating func completeError(_ pc: UInt32, _ r: Registers) {
    let pending = pendingError
    pendingError = .complete
    switch pending {
    case .complete: return
    case .position(let level):
      guard errorValue.isString, let position = position(level: level, pc, r) else { return }
      raiseBytes(Array(position.utf8) + cage.string(errorValue))
    case .argument(let number):
      var text = errorText()
      let called = pc == 0 ? nil : calledName(pc, r)
      if let called, called.kind.description == "method" {
        text =
          number == 1
          ? "calling '\(called.name)' on bad self (\(text))"
          : "bad argument #\(number - 1) to '\(called.name)' (\(text))"
      } else {
        text = "bad argument #\(number) to '\(called?.name ?? "?")' (\(text))"
      }
      _ = raiseText((position(level: 1, pc, r) ?? "") + text)
    }
  }

  /// "user_script:LINE: " for the function `level` levels up; nil for native functions and for those that a tail call
  /// has replaced.
  private mutating func position(level: Int, _ pc: UInt32, _ r: Registers) -> String? {
    guard let (pc, r, _) = function(level: level, pc, r), !isPassingOn(r), let prototype = runningPrototype(r),
      let line = line(pc, prototype)
    else { return nil }
    return "\(String(decoding: cage.string(Value(tag: Tag.string, prototype.chunkName)), as: UTF8.self)):\(line): "
  }

  /// The running function `level` levels up: 1 is the one at `pc`. For higher levels, `frame` is the frame that stores
  /// the function's `pc`.
  func function(level: Int, _ pc: UInt32, _ r: Registers) -> (
    pc: UInt32, r: Registers, frame: UnsafeMutablePointer<Frame>?
  )? {
    guard level > 0, pc != 0 else { return nil }
    var (pc, r) = (pc, r)
    var frame = frames
    var holder: UnsafeMutablePointer<Frame>?
    var left = min(level, LuaInterpreter.registersMax)
    while left > 1 {
      let caller = frame.pointee
      guard caller.varargCount & Frame.isTailCall == 0 else { return nil }
      left -= 1
      holder = frame
      frame -= 1
      if caller.varargCount & Frame.isBoundary != 0 {
        // pcall counts as a level, unless its wrapper function represents it. The search ends at a coroutine.
        guard frame.pointee.varargCount & (Frame.isProtected | Frame.hasHandler) != 0 else { return nil }
        if !isPassingOn(r) { left -= 1 }
        guard left > 0 else { return nil }
        (pc, r) = (frame.pointee.pc, cage.at(frame.pointee.registers))
        holder = frame
        frame -= 1
      } else {
        guard caller.registers != 0 else { return nil }
        (pc, r) = (caller.pc != 0 ? caller.pc : caller.constants, cage.at(caller.registers))
      }
    }
    return pc == 0 ? nil : (pc, r, holder)
  }

  func runningPrototype(_ r: Registers) -> Prototype? { r.pointee.isClosure ? cage.prototype(r).pointee : nil }

  // MARK: for the host

  /// The last error, as `tostring` shows it.
  package func errorBytes() -> [UInt8] {
    if errorValue.isString { return Array(cage.string(errorValue)) }
    if errorValue.isNumber {
      var buffer = [UInt8](repeating: 0, count: 32)
      let count = buffer.withUnsafeMutableBufferPointer { out in
        out.baseAddress.map { format(errorValue.number, $0) } ?? 0
      }
      return Array(buffer.prefix(count))
    }
    return Array((errorValue.asBoolean.map { "\($0)" } ?? "\(errorValue.type.name)").utf8)
  }
  package func errorText() -> String { String(decoding: errorBytes(), as: UTF8.self) }

  /// The script (by the name given to `compile`) and the line that raised the error which ended the run. For native
  /// functions, the line of their call. Valid until `finishRun`.
  package var errorLocation: (source: String, line: Int)? {
    guard errorOrigin.pc != 0, errorOrigin.function.isClosure else { return nil }
    let prototype: Prototype = cage.load(cage.at(errorOrigin.function.handle, as: Closure.self).pointee.prototype)
    guard let line = line(errorOrigin.pc, prototype) else { return nil }
    return (String(decoding: cage.string(Value(tag: Tag.string, prototype.source)), as: UTF8.self), line)
  }

  private func line(_ pc: UInt32, _ prototype: Prototype) -> Int? {
    // A script stopped at a jump is already at its target, which may be the first instruction.
    let place = max(4, pc &- prototype.code) / 4 &- 1
    return place < prototype.codeCount ? Int(cage.load(prototype.lines + place * 4, as: UInt32.self)) : nil
  }
}
