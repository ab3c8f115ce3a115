// Checks each function once before it is loaded, as the run loop does not check registers, constants, jumps or
// upvalues. This is the only way for code to be loaded: `Loader` takes the output of `Compiler`, and external bytecode
// is refused. So memory safety depends on two files, whatever the compiler does: this one, and Cage.swift for faults in
// data.

extension CompiledFunction {
  /// Describes how the instructions break an assumption of the run loop; nil if they break none.
  func problem() -> String? {
    guard let last = code.last, Instruction(word: last).opcode == .return || Instruction(word: last).opcode == .return0
    else {
      return "no return"
    }
    guard parameterCount + (isVararg ? 1 : 0) < registerCount, registerCount < 256 else {
      return "no registers for the parameters"
    }
    if let place = openCountProblem() { return "\(place): how many values there are is not known" }
    var place = 0
    while place < code.count {
      let i = Instruction(word: code[place])
      func registers(_ numbers: Int...) -> Bool { numbers.allSatisfy { $0 < registerCount } }
      func constants(_ number: Int) -> Bool { number < self.constants.count }
      func target(_ offset: Int) -> Bool { code.indices.contains(place + 1 + offset) }
      func next(_ opcode: Opcode) -> Bool {
        place + 1 < code.count && Instruction(word: code[place + 1]).opcode == opcode
      }
      let holds: Bool
      switch i.opcode {
      case .move, .not, .negate, .length: holds = registers(i.a, i.b)
      case .loadConstant: holds = registers(i.a) && constants(i.bx)
      case .loadInteger: holds = registers(i.a)
      case .loadNil: holds = registers(i.a, i.b)
      case .loadBool: holds = registers(i.a) && target(i.c != 0 ? 1 : 0)
      case .getUpvalue, .setUpvalue: holds = registers(i.a) && i.b < upvalues.count
      case .getGlobal, .setGlobal: holds = registers(i.a) && constants(i.bx)
      case .getTable, .setTable, .add, .subtract, .multiply, .divide, .modulo, .power: holds = registers(i.a, i.b, i.c)
      case .getField, .addK, .subtractK, .multiplyK, .divideK, .moduloK, .powerK:
        holds = registers(i.a, i.b) && constants(i.c)
      case .getIndex: holds = registers(i.a, i.b)
      case .setField: holds = registers(i.a, i.c) && constants(i.b)
      case .setIndex: holds = registers(i.a, i.c)
      case .getMethod: holds = registers(i.a + 1, i.b) && constants(i.c)
      case .newTable, .close, .vararg: holds = registers(i.a + max(0, i.b - (i.opcode == .vararg ? 2 : i.b)))
      case .setList: holds = registers(i.a + i.b) && (i.c != 0 || next(.jump))
      case .concat: holds = registers(i.a, i.c) && i.b < i.c
      case .jump, .loop: holds = target(Int(i.jump)) && (i.jump < 0) == (i.opcode == .loop)
      case .equal, .less, .lessEqual: holds = registers(i.a, i.b) && next(.jump)
      case .equalK, .lessK, .lessEqualK, .greaterK, .greaterEqualK:
        holds = registers(i.a) && constants(i.b) && next(.jump)
      case .test: holds = registers(i.a) && next(.jump)
      case .testSet: holds = registers(i.a, i.b) && next(.jump)
      case .call, .tailCall: holds = registers(i.a + max(0, i.b - 1), i.a + max(0, i.opcode == .call ? i.c - 2 : 0))
      case .return: holds = registers(i.a + max(0, i.b - 2))
      case .return0: holds = true
      case .return1: holds = registers(i.a)
      case .forPrepare: holds = registers(i.a + 3) && target(i.bx)
      case .forLoop: holds = registers(i.a + 3) && target(-i.bx)
      case .forEach: holds = registers(i.a + 6, i.a + 2 + i.c) && next(.forEachTest)
      case .forEachTest: holds = registers(i.a + 4) && next(.loop)
      case .closure:
        holds =
          registers(i.a) && i.bx < children.count
          && children[i.bx].upvalues.allSatisfy { $0.isRegister ? $0.index < registerCount : $0.index < upvalues.count }
      case .getEnvironment, .setEnvironment, .illegal2, .illegal3, .illegal4, .illegal5: holds = false
      }
      guard holds else { return "\(place): \(i.opcode) a=\(i.a) b=\(i.b) c=\(i.c) jump=\(i.jump)" }
      place += i.opcode == .setList && i.c == 0 ? 2 : 1
    }
    for child in children { if let problem = child.problem() { return problem } }
    return nil
  }

  /// An instruction that uses the number of values from a call or `...` (`top`) must directly follow it. Returns the
  /// position of one that does not.
  private func openCountProblem() -> Int? {
    var readers: Set<Int> = []
    for place in code.indices {
      let i = Instruction(word: code[place])
      guard [.call, .tailCall, .return, .setList].contains(i.opcode), i.b == 0 else { continue }
      guard place > 0, case let before = Instruction(word: code[place - 1]),
        before.a >= i.a + (i.opcode == .return ? 0 : 1)
      else {
        return place
      }
      switch before.opcode {
      case .call where before.c == 0, .vararg where before.b == 0, .tailCall: readers.insert(place)
      default: return place
      }
    }
    guard !readers.isEmpty else { return nil }
    for place in code.indices {
      let i = Instruction(word: code[place])
      let target: Int
      switch i.opcode {
      case .jump, .loop: target = place + 1 + Int(i.jump)
      case .forPrepare: target = place + 1 + i.bx
      case .forLoop: target = place + 1 - i.bx
      case .loadBool where i.c != 0: target = place + 2
      default: continue
      }
      if readers.contains(target) { return target }
    }
    return nil
  }
}
