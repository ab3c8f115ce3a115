/// Writes the instructions of one function: registers, jumps, variables and blocks. CodeBuilder+Expressions.swift turns
/// expressions into instructions.
final class CodeBuilder {
  struct Block {
    var firstLocal: Int
    var isLoop: Bool
    /// The jumps that leave the loop.
    var breaks = 0
    var hasCaptured = false
  }

  let parent: CodeBuilder?
  var function = CompiledFunction()
  /// The visible variables. Each one is in the register with its index. The first register holds the function itself.
  private(set) var locals: [Int32] = [Texts.hidden]
  /// From which instruction on each is there, for error messages.
  private var localStarts: [Int] = [0]
  private let lineDefined: Int32
  var blocks: [Block] = []
  /// The first register that holds nothing.
  var free = 1
  var line: Int32 = 0
  private var hasCaptured = false
  private var zero: Double?
  private var constants: [Constant: Int] = [:]

  init(parent: CodeBuilder?, lineDefined: Int32) { (self.parent, self.lineDefined) = (parent, lineDefined) }

  var here: Int { function.code.count }
  func fail(_ message: String) -> SyntaxError { SyntaxError(message: Array(message.utf8), line: line) }

  private func tooMany(_ what: String) -> SyntaxError {
    fail("\(lineDefined == 0 ? "main function" : "function at line \(lineDefined)") has more than \(what)")
  }

  // MARK: instructions

  @discardableResult
  func emit(_ instruction: Instruction) -> Int {
    function.code.append(instruction.word)
    function.lines.append(line)
    return here - 1
  }
  @discardableResult
  func emit(_ opcode: Opcode, _ a: Int = 0, _ b: Int = 0, _ c: Int = 0) -> Int { emit(Instruction(opcode, a, b, c)) }

  func instruction(_ address: Int) -> Instruction { Instruction(word: function.code[address]) }

  func set(_ address: Int, a: Int? = nil, b: Int? = nil, c: Int? = nil) {
    let old = instruction(address)
    function.code[address] = Instruction(old.opcode, a ?? old.a, b ?? old.b, c ?? old.c).word
  }

  /// -0 and 0 are one constant in a function: the first that it uses.
  func unified(_ number: Double) -> Double {
    guard number == 0 else { return number }
    let first = zero ?? number
    zero = first
    return first
  }

  func constant(_ constant: Constant) throws(SyntaxError) -> Int {
    if let known = constants[constant] { return known }
    guard function.constants.count < 0xFFFF else { throw fail("constant table overflow") }
    constants[constant] = function.constants.count
    function.constants.append(constant)
    return function.constants.count - 1
  }

  // MARK: registers

  func reserve(_ count: Int) throws(SyntaxError) {
    try checkSize()
    free += count
    guard free < 250 else { throw fail("function or expression too complex") }
    function.registerCount = max(function.registerCount, free + 1)
  }

  /// Jumps have 24 bits for how far they go, or for where another one is.
  func checkSize() throws(SyntaxError) { guard here < 1 << 23 else { throw fail("function too long") } }

  func release(_ register: Int) { if register >= locals.count { free = min(free, register) } }

  func release(_ e: Expression) { if e.kind == .register { release(e.a) } }

  // MARK: jumps

  func jump() -> Int { emit(Instruction(.jump, jump: 0)) }

  /// Puts the jumps of `other` in front of `list`.
  func join(_ list: inout Int, _ other: Int) {
    if other == 0 { return }
    if list != 0 {
      var first = other
      while case let before = instruction(first - 1).unsignedJump, before != 0 { first = before }
      function.code[first - 1] = Instruction(.jump, jump: list).word
    }
    list = other
  }

  private func setJump(_ address: Int, to target: Int) {
    function.code[address] = Instruction(.jump, jump: target - address - 1).word
  }

  func land(_ list: Int) { land(list, here, register: nil, here) }

  /// Sends the jumps that bring a value (of testSet) to `target`, with the value in `register`; all others to `other`.
  func land(_ list: Int, _ target: Int, register: Int?, _ other: Int) {
    var list = list
    while list != 0 {
      let address = list - 1
      list = instruction(address).unsignedJump
      setJump(address, to: takeValue(address, register) ? target : other)
    }
  }

  /// Sets the register for the value of the test before a jump. False if there is no such test.
  func takeValue(_ jump: Int, _ register: Int?) -> Bool {
    guard jump > 0, case let test = instruction(jump - 1), test.opcode == .testSet else { return false }
    if let register, register != test.b {
      set(jump - 1, a: register)
    } else {
      function.code[jump - 1] = Instruction(.test, test.b, 0, test.c).word
    }
    return true
  }

  func needsValue(_ list: Int) -> Bool {
    var list = list
    while list != 0 {
      if list < 2 || instruction(list - 2).opcode != .testSet { return true }
      list = instruction(list - 1).unsignedJump
    }
    return false
  }

  /// Back to `target`.
  func loop(to target: Int) { emit(Instruction(.loop, jump: target - here - 1)) }

  // MARK: variables and blocks

  /// Whether so many more variables may be declared.
  func checkLocals(_ more: Int) throws(SyntaxError) {
    guard locals.count - 1 + more <= 200 else { throw tooMany("200 local variables") }
  }

  func addLocal(_ name: Int32) throws(SyntaxError) {
    try checkLocals(1)
    locals.append(name)
    localStarts.append(here)
  }

  private func removeLocals(from first: Int) {
    for register in first..<locals.count where locals[register] != Texts.hidden {
      function.variables.append(
        .init(name: locals[register], register: register, start: localStarts[register], end: here))
    }
    locals.removeLast(locals.count - first)
    localStarts.removeLast(localStarts.count - first)
  }

  /// The variable, wherever it is; `global` if no function knows it.
  func find(_ name: Int32) throws(SyntaxError) -> Expression {
    if let register = locals.lastIndex(of: name) { return Expression(.local, register) }
    if let upvalue = try findUpvalue(name) { return Expression(.upvalue, upvalue) }
    return Expression(.global, try constant(.text(name)))
  }

  private func findUpvalue(_ name: Int32) throws(SyntaxError) -> Int? {
    if let known = function.upvalueNames.firstIndex(of: name) { return known }
    guard let parent else { return nil }
    if let register = parent.locals.lastIndex(of: name) {
      parent.hasCaptured = true
      if let block = parent.blocks.lastIndex(where: { $0.firstLocal <= register }) {
        parent.blocks[block].hasCaptured = true
      }
      function.upvalues.append((true, register))
    } else if let upvalue = try parent.findUpvalue(name) {
      function.upvalues.append((false, upvalue))
    } else {
      return nil
    }
    guard function.upvalueNames.count < 60 else { throw tooMany("60 upvalues") }
    function.upvalueNames.append(name)
    return function.upvalueNames.count - 1
  }

  func openBlock(isLoop: Bool) { blocks.append(Block(firstLocal: locals.count, isLoop: isLoop)) }

  func closeBlock() {
    let block = blocks.removeLast()
    removeLocals(from: block.firstLocal)
    if block.hasCaptured { emit(.close, block.firstLocal) }
    free = locals.count
    land(block.breaks)
  }

  var isInLoop: Bool { blocks.contains { $0.isLoop } }

  func breakLoop() {
    guard let loop = blocks.lastIndex(where: { $0.isLoop }) else { return }
    if blocks[loop...].contains(where: { $0.hasCaptured }) { emit(.close, blocks[loop].firstLocal) }
    let leave = jump() + 1
    join(&blocks[loop].breaks, leave)
  }

  /// The complete function.
  func finish() -> CompiledFunction {
    emit(.return0)
    removeLocals(from: 1)
    let flags = (hasCaptured ? 1 : 0) | (function.isVararg ? 2 : 0)
    if flags != 0 {
      for address in function.code.indices {
        let old = instruction(address)
        switch old.opcode {
        case .return0: function.code[address] = Instruction(.return, 0, 1, flags).word
        case .return1: function.code[address] = Instruction(.return, old.a, 2, flags).word
        case .return, .tailCall: set(address, c: flags)
        default: break
        }
      }
    }
    return function
  }
}
