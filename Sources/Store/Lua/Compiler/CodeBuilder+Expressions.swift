internal import CTern

extension CodeBuilder {
  // MARK: storing expressions in registers

  func setResults(_ e: Expression, _ count: Int) throws(SyntaxError) {
    if e.kind == .call {
      set(e.a, c: count + 1)
    } else if e.kind == .vararg {
      set(e.a, a: free, b: count + 1)
      try reserve(1)
    }
  }

  /// Turns a variable, or a call with an open number of results, into a single value.
  func resolve(_ e: inout Expression) throws(SyntaxError) {
    switch e.kind {
    case .local: e.kind = .register
    case .upvalue: become(&e, emit(.getUpvalue, 0, e.a))
    case .global: become(&e, emit(Instruction(.getGlobal, 0, wide: e.a)))
    case .field:
      release(e.a)
      become(&e, emit(.getField, 0, e.a, e.b))
    case .index:
      release(e.a)
      become(&e, emit(.getIndex, 0, e.a, e.b))
    case .element:
      release(max(e.a, e.b))
      release(min(e.a, e.b))
      become(&e, emit(.getTable, 0, e.a, e.b))
    case .call:
      e.a = instruction(e.a).a
      e.kind = .register
    case .vararg:
      set(e.a, b: 2)
      e.kind = .pending
    default: break
    }
  }

  private func become(_ e: inout Expression, _ constantIndex: Int) {
    e.kind = .pending
    e.a = constantIndex
  }

  private func write(_ e: inout Expression, _ register: Int) throws(SyntaxError) {
    try resolve(&e)
    switch e.kind {
    case .nil: emit(.loadNil, register, register)
    case .yes, .no: emit(.loadBool, register, e.kind == .yes ? 1 : 0)
    case .number:
      e.number = unified(e.number)
      if let small = Int16(exactly: e.number), !(small == 0 && e.number.sign == .minus) {
        emit(Instruction(.loadInteger, register, wide: Int(small)))
      } else {
        emit(Instruction(.loadConstant, register, wide: try constant(.number(e.number.bitPattern))))
      }
    case .text: emit(Instruction(.loadConstant, register, wide: try constant(.text(Int32(e.a)))))
    case .pending: set(e.a, a: register)
    case .register: if e.a != register { emit(.move, register, e.a) }
    default: return  // a comparison: it has only jumps
    }
    e.kind = .register
    e.a = register
  }

  func put(_ e: inout Expression, in register: Int) throws(SyntaxError) {
    try write(&e, register)
    if e.kind == .comparison { join(&e.ifTrue, e.a + 1) }
    if e.hasJumps {
      var loadFalse = 0
      var loadTrue = 0
      if needsValue(e.ifTrue) || needsValue(e.ifFalse) {
        let over = e.kind == .comparison ? 0 : jump() + 1
        loadFalse = emit(.loadBool, register, 0, 1)
        loadTrue = emit(.loadBool, register, 1)
        land(over)
      }
      land(e.ifFalse, here, register: register, loadFalse)
      land(e.ifTrue, here, register: register, loadTrue)
    }
    e = Expression(.register, register)
  }

  func putInNext(_ e: inout Expression) throws(SyntaxError) {
    try resolve(&e)
    release(e)
    try reserve(1)
    try put(&e, in: free - 1)
  }

  @discardableResult
  func putAnywhere(_ e: inout Expression) throws(SyntaxError) -> Int {
    try resolve(&e)
    if e.kind == .register {
      if !e.hasJumps { return e.a }
      if e.a >= locals.count {
        try put(&e, in: e.a)
        return e.a
      }
    }
    try putInNext(&e)
    return e.a
  }

  /// The constant's number, if it fits into an operand.
  func operand(_ e: Expression) throws(SyntaxError) -> Int? {
    guard e.isConstant else { return nil }
    let value: Constant =
      switch e.kind {
      case .nil: .none
      case .yes: .yes
      case .no: .no
      case .number: .number(unified(e.number).bitPattern)
      default: .text(Int32(e.a))
      }
    let constantIndex = try constant(value)
    return constantIndex < 256 ? constantIndex : nil
  }

  func store(_ value: inout Expression, to variable: Expression) throws(SyntaxError) {
    if variable.kind == .local {
      release(value)
      return try put(&value, in: variable.a)
    }
    let register = try putAnywhere(&value)
    switch variable.kind {
    case .upvalue: emit(.setUpvalue, register, variable.a)
    case .global: emit(Instruction(.setGlobal, register, wide: variable.a))
    case .field: emit(.setField, variable.a, variable.b, register)
    case .index: emit(.setIndex, variable.a, variable.b, register)
    default: emit(.setTable, variable.a, variable.b, register)
    }
    release(value)
  }

  /// `e[key]`
  func index(_ e: inout Expression, _ key: inout Expression) throws(SyntaxError) {
    let table = e.a
    if key.kind == .text, !key.hasJumps, let constant = try operand(key) {
      e = Expression(.field, table, constant)
    } else if key.isNumeral, let small = UInt8(exactly: key.number), small > 0 {
      e = Expression(.index, table, Int(small))
    } else {
      e = Expression(.element, table, try putAnywhere(&key))
    }
  }

  // MARK: conditions

  /// Continues if `e` is `wanted`, else jumps. The target is set later, through the jump list.
  func goOn(_ e: inout Expression, if wanted: Bool) throws(SyntaxError) {
    try resolve(&e)
    var leave = 0
    switch e.kind {
    case .comparison:
      if wanted { set(e.a - 1, c: instruction(e.a - 1).c ^ 1) }
      leave = e.a + 1
    // The value is known: no test is needed.
    case .yes, .no:
      if (e.kind == .yes) != wanted { leave = jump() + 1 }
    case .number where wanted: break
    case .text where wanted: break
    case .nil where !wanted: break
    default: leave = try testJump(&e, !wanted) + 1
    }
    if wanted {
      join(&e.ifFalse, leave)
      land(e.ifTrue)
      e.ifTrue = 0
    } else {
      join(&e.ifTrue, leave)
      land(e.ifFalse)
      e.ifFalse = 0
    }
  }

  private func testJump(_ e: inout Expression, _ condition: Bool) throws(SyntaxError) -> Int {
    if e.kind == .pending, e.a == here - 1, instruction(e.a).opcode == .not {
      let register = instruction(e.a).b
      function.code.removeLast()
      function.lines.removeLast()
      emit(.test, register, 0, condition ? 0 : 1)
      return jump()
    }
    if e.kind != .register { try putInNextWithoutJumps(&e) }
    release(e)
    emit(.testSet, 255, e.a, condition ? 1 : 0)
    return jump()
  }

  private func putInNextWithoutJumps(_ e: inout Expression) throws(SyntaxError) {
    try reserve(1)
    try write(&e, free - 1)
  }

  func not(_ e: inout Expression) throws(SyntaxError) {
    try resolve(&e)
    switch e.kind {
    case .nil, .no: e.kind = .yes
    case .yes, .number, .text: e.kind = .no
    case .comparison: set(e.a - 1, c: instruction(e.a - 1).c ^ 1)
    default:
      if e.kind != .register { try putInNextWithoutJumps(&e) }
      release(e)
      become(&e, emit(.not, 0, e.a))
    }
    swap(&e.ifTrue, &e.ifFalse)
    dropValues(e.ifTrue)
    dropValues(e.ifFalse)
  }

  private func dropValues(_ list: Int) {
    var list = list
    while list != 0 {
      _ = takeValue(list - 1, nil)
      list = instruction(list - 1).unsignedJump
    }
  }

  // MARK: operators

  func unary(_ opcode: Opcode, _ e: inout Expression) throws(SyntaxError) {
    if opcode == .negate, e.isNumeral {
      e.number = -e.number
      return
    }
    let register = try putAnywhere(&e)
    release(e)
    e = Expression(.pending, emit(opcode, 0, register))
  }

  func arithmetic(_ opcode: Opcode, _ a: inout Expression, _ b: inout Expression) throws(SyntaxError) {
    if a.isNumeral, b.isNumeral, let result = CodeBuilder.fold(opcode, a.number, b.number) {
      a.number = result
      return
    }
    if b.isNumeral, let constant = try operand(b) {
      let register = try putAnywhere(&a)
      release(a)
      let withConstant = Opcode(rawValue: opcode.rawValue + 6) ?? opcode
      a = Expression(.pending, emit(withConstant, 0, register, constant))
      return
    }
    let right = try putAnywhere(&b)
    let left = try putAnywhere(&a)
    releaseBoth(a, b)
    a = Expression(.pending, emit(opcode, 0, left, right))
  }

  private func releaseBoth(_ a: Expression, _ b: Expression) {
    release(a.a > b.a ? a : b)
    release(a.a > b.a ? b : a)
  }

  private static func fold(_ opcode: Opcode, _ a: Double, _ b: Double) -> Double? {
    let result: Double
    switch opcode {
    case .add: result = a + b
    case .subtract: result = a - b
    case .multiply: result = a * b
    case .divide where b != 0: result = a / b
    case .modulo where b != 0: result = a - (a / b).rounded(.down) * b
    case .power: result = tern_pow(a, b)
    default: return nil
    }
    return result.isNaN ? nil : result
  }

  /// `a == b`, `a < b`, `a <= b` is `wanted`.
  func compare(_ opcode: Opcode, _ a: inout Expression, _ b: inout Expression, is wanted: Bool = true)
    throws(SyntaxError)
  {
    let flag = wanted ? 1 : 0
    // `1 > (a or b)`: the jumps of the side that was evaluated last have to land before the constant is loaded.
    if a.hasJumps || a.kind == .comparison { try putAnywhere(&a) }
    if b.hasJumps || b.kind == .comparison { try putAnywhere(&b) }
    if opcode == .equal, a.isConstant, !b.isConstant { swap(&a, &b) }
    let takesConstant = opcode == .equal || b.isNumeral
    if takesConstant, let constant = try operand(b) {
      let register = try putAnywhere(&a)
      release(a)
      emit(opcode == .equal ? .equalK : opcode == .less ? .lessK : .lessEqualK, register, constant, flag)
    } else if opcode != .equal, a.isNumeral, let constant = try operand(a) {
      let register = try putAnywhere(&b)
      release(b)
      emit(opcode == .less ? .greaterK : .greaterEqualK, register, constant, flag)
    } else {
      let right = try putAnywhere(&b)
      let left = try putAnywhere(&a)
      releaseBoth(a, b)
      emit(opcode, left, right, flag)
    }
    a = Expression(.comparison, jump())
  }

  func concat(_ a: inout Expression, _ b: inout Expression) throws(SyntaxError) {
    try resolve(&b)
    // a .. (b .. c) is one instruction.
    if b.kind == .pending, !b.hasJumps, case let right = instruction(b.a), right.opcode == .concat, right.b == a.a + 1 {
      release(a)
      set(b.a, b: a.a)
      a = b
      return
    }
    try putInNext(&b)
    releaseBoth(a, b)
    a = Expression(.pending, emit(.concat, 0, a.a, b.a))
  }
}
