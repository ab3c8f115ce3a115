// The names of values, for messages such as "attempt to index field 'x' (a nil value)". Nothing is recorded while a
// program runs. The names follow from the instruction that has put the value into its register.

extension LuaInterpreter {
  typealias VariableName = (kind: StaticString, name: String)

  /// The name of an operand of the instruction at `site`. `register` selects the operand if the value alone is
  /// ambiguous.
  func variableName(of value: Value, _ site: Site, register: Int?) -> VariableName? {
    guard site.pc != 0, let prototype = runningPrototype(site.r),
      let instructionIndex = instructionIndex(site.pc, prototype)
    else {
      return nil
    }
    if let register { return variableName(register, instructionIndex, prototype) }
    let i = instruction(instructionIndex, prototype)
    let operands: [Int]
    switch i.opcode {
    case .getTable, .getField, .getIndex, .getMethod, .length, .negate, .addK, .subtractK, .multiplyK, .divideK,
      .moduloK, .powerK:
      operands = [i.b]
    case .setTable, .setField, .setIndex, .call, .tailCall: operands = [i.a]
    case .add, .subtract, .multiply, .divide, .modulo, .power: operands = [i.b, i.c]
    default: operands = []
    }
    for register in operands where site.r[register].isSame(as: value) {
      return variableName(register, instructionIndex, prototype)
    }
    return nil
  }

  /// The name of the function that the instruction before `pc` has called.
  func calledName(_ pc: UInt32, _ r: Registers) -> VariableName? {
    guard let prototype = runningPrototype(r), let instructionIndex = instructionIndex(pc, prototype) else {
      return nil
    }
    let i = instruction(instructionIndex, prototype)
    guard i.opcode == .call || i.opcode == .tailCall || i.opcode == .forEach else { return nil }
    return variableName(i.a, instructionIndex, prototype)
  }

  private func instructionIndex(_ pc: UInt32, _ prototype: Prototype) -> Int? {
    let instructionIndex = (pc &- prototype.code) / 4 &- 1
    return instructionIndex < prototype.codeCount ? Int(instructionIndex) : nil
  }

  private func instruction(_ instructionIndex: Int, _ prototype: Prototype) -> Instruction {
    Instruction(word: cage.load(prototype.code + UInt32(truncatingIfNeeded: instructionIndex) * 4))
  }

  private func constantText(_ i: Int, _ prototype: Prototype) -> String {
    guard i < prototype.constantCount else { return "?" }
    let constant = cage.element(prototype.constants, UInt32(truncatingIfNeeded: i)).pointee
    return constant.isString ? String(decoding: cage.string(constant), as: UTF8.self) : "?"
  }

  private func variableName(_ register: Int, _ instructionIndex: Int, _ prototype: Prototype) -> VariableName? {
    for i in 0..<prototype.variableCount {
      let variable: VariableRange = cage.load(prototype.variables + i * UInt32(MemoryLayout<VariableRange>.stride))
      if variable.register == register, variable.start <= instructionIndex, instructionIndex < variable.end {
        return ("local", constantText(Int(variable.name), prototype))
      }
    }
    guard let source = lastWrite(to: register, before: instructionIndex, prototype) else { return nil }
    let i = instruction(source, prototype)
    switch i.opcode {
    case .getGlobal, .getEnvironment: return ("global", constantText(i.bx, prototype))
    case .move: return i.b < i.a ? variableName(i.b, source, prototype) : nil
    case .getField: return ("field", constantText(i.c, prototype))
    case .getTable, .getIndex: return ("field", "?")
    case .getMethod: return i.a == register ? ("method", constantText(i.c, prototype)) : nil
    case .getUpvalue:
      return ("upvalue", constantText(Int(prototype.constantCount) - Int(prototype.upvalueCount) + i.b, prototype))
    default: return nil
    }
  }

  /// The last instruction that wrote a register before `instructionIndex`, as if all forward jumps were taken that do
  /// not pass it.
  private func lastWrite(to register: Int, before instructionIndex: Int, _ prototype: Prototype) -> Int? {
    var last: Int?
    var at = 0
    while at < instructionIndex {
      let i = instruction(at, prototype)
      if i.opcode == .jump, i.jump > 0, at + 1 + Int(i.jump) <= instructionIndex {
        at += 1 + Int(i.jump)
        continue
      }
      if i.writes(register) { last = at }
      at += i.opcode == .setList && i.c == 0 ? 2 : 1
    }
    return last
  }
}

extension Instruction {
  /// As in the C implementation, a test counts as a write, so the results of `and` and `or` have no name.
  fileprivate func writes(_ register: Int) -> Bool {
    switch opcode {
    case .loadNil: a <= register && register <= b
    case .getMethod: register == a || register == a + 1
    case .call, .tailCall, .vararg: register >= a
    case .forEach: register >= a + 4
    case .forPrepare, .forLoop: a <= register && register <= a + 3
    case .setUpvalue, .setGlobal, .setTable, .setField, .setIndex, .setList, .jump, .loop, .equal, .less, .lessEqual,
      .equalK, .lessK,
      .lessEqualK, .greaterK, .greaterEqualK, .return, .return0, .return1, .close, .forEachTest, .setEnvironment,
      .illegal2,
      .illegal3, .illegal4, .illegal5:
      false
    default: register == a
    }
  }
}
