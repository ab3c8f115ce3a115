extension Compiler {
  // MARK: lists

  /// Compiles a list of expressions. All but the last one are placed in registers, from the first free one on. `count`
  /// includes the last one.
  mutating func expressionList() throws(SyntaxError) -> (count: Int, last: Expression) {
    var count = 1
    var last = try expression()
    while try take(.comma) {
      try builder.putInNext(&last)
      last = try expression()
      count += 1
    }
    return (count, last)
  }

  /// A list as exactly `wanted` values in the next registers.
  mutating func expressions(fill wanted: Int) throws(SyntaxError) {
    let base = builder.free
    var (count, last) = try expressionList()
    if last.hasOpenCount {
      let missing = max(0, wanted - count + 1)
      try builder.setResults(last, missing)
      builder.free = base + count - 1
      try builder.reserve(missing)
    } else {
      try builder.putInNext(&last)
      if wanted > count {
        builder.emit(.loadNil, builder.free, builder.free + wanted - count - 1)
        try builder.reserve(wanted - count)
      }
    }
    builder.free = base + wanted
  }

  mutating func expressionInNext() throws(SyntaxError) {
    var e = try expression()
    try builder.putInNext(&e)
  }

  // MARK: operators

  private static func priority(_ token: Token) -> (left: Int, right: Int)? {
    switch token {
    case .or: (1, 1)
    case .and: (2, 2)
    case .less, .greater, .lessEqual, .greaterEqual, .notEqual, .equal: (3, 3)
    case .concat: (5, 4)
    case .plus, .minus: (6, 6)
    case .star, .slash, .percent: (7, 7)
    case .caret: (10, 9)
    default: nil
    }
  }
  private static let unaryPriority = 8

  mutating func expression(above limit: Int = 0) throws(SyntaxError) -> Expression {
    try descend()
    var e: Expression
    switch token {
    case .not, .minus, .hash:
      let sign = token
      try advance()
      e = try expression(above: Compiler.unaryPriority)
      if sign == .not { try builder.not(&e) } else { try builder.unary(sign == .minus ? .negate : .length, &e) }
    default: e = try simple()
    }
    while let priority = Compiler.priority(token), priority.left > limit {
      let sign = token
      try advance()
      try prepare(&e, for: sign)
      var right = try expression(above: priority.right)
      try combine(&e, sign, &right)
    }
    depth -= 1
    return e
  }

  /// Between the operator and its right side.
  private func prepare(_ e: inout Expression, for sign: Token) throws(SyntaxError) {
    switch sign {
    case .and: try builder.goOn(&e, if: true)
    case .or: try builder.goOn(&e, if: false)
    case .concat: try builder.putInNext(&e)
    case .plus, .minus, .star, .slash, .percent, .caret: if !e.isNumeral { try builder.putAnywhere(&e) }
    default: if !e.isConstant { try builder.putAnywhere(&e) }
    }
  }

  private func combine(_ a: inout Expression, _ sign: Token, _ b: inout Expression) throws(SyntaxError) {
    switch sign {
    case .and:
      try builder.resolve(&b)
      builder.join(&b.ifFalse, a.ifFalse)
      a = b
    case .or:
      try builder.resolve(&b)
      builder.join(&b.ifTrue, a.ifTrue)
      a = b
    case .concat: try builder.concat(&a, &b)
    case .plus: try builder.arithmetic(.add, &a, &b)
    case .minus: try builder.arithmetic(.subtract, &a, &b)
    case .star: try builder.arithmetic(.multiply, &a, &b)
    case .slash: try builder.arithmetic(.divide, &a, &b)
    case .percent: try builder.arithmetic(.modulo, &a, &b)
    case .caret: try builder.arithmetic(.power, &a, &b)
    case .equal: try builder.compare(.equal, &a, &b)
    case .notEqual: try builder.compare(.equal, &a, &b, is: false)
    case .less: try builder.compare(.less, &a, &b)
    case .lessEqual: try builder.compare(.lessEqual, &a, &b)
    case .greater:
      try builder.compare(.less, &b, &a)
      a = b
    default:
      try builder.compare(.lessEqual, &b, &a)
      a = b
    }
  }

  // MARK: operands

  private mutating func simple() throws(SyntaxError) -> Expression {
    let e: Expression
    switch token {
    case .number: e = Expression(number)
    case .string: e = Expression(.text, Int(text))
    case .nil: e = Expression(.nil)
    case .true: e = Expression(.yes)
    case .false: e = Expression(.no)
    case .dots:
      guard builder.function.isVararg else { throw unexpected("cannot use '...' outside a vararg function") }
      builder.function.needsArgTable = false
      e = Expression(.vararg, builder.emit(.vararg))
    case .openBrace: return try tableConstructor()
    case .function:
      let line = lexer.line
      try advance()
      return try functionBody(line: line)
    default: return try suffixed()
    }
    try advance()
    return e
  }

  mutating func suffixed() throws(SyntaxError) -> Expression {
    var e: Expression
    switch token {
    case .openParen:
      let line = lexer.line
      try advance()
      e = try expression()
      try expect(.closeParen, toClose: .openParen, line)
      // One value at most, and no variable to assign to.
      try builder.resolve(&e)
    case .name: e = try builder.find(try name())
    default: throw unexpected("unexpected symbol")
    }
    while true {
      switch token {
      case .dot:
        try advance()
        try builder.putAnywhere(&e)
        var key = Expression(.text, Int(try name()))
        try builder.index(&e, &key)
      case .openBracket:
        try advance()
        try builder.putAnywhere(&e)
        var key = try expression()
        try builder.resolve(&key)
        try expect(.closeBracket)
        try builder.index(&e, &key)
      case .colon:
        try advance()
        try method(&e, try name())
        try call(&e)
      case .openParen, .string, .openBrace:
        try builder.putInNext(&e)
        try call(&e)
      default: return e
      }
    }
  }

  /// e:name …
  private mutating func method(_ e: inout Expression, _ name: Int32) throws(SyntaxError) {
    let object = try builder.putAnywhere(&e)
    builder.release(e)
    let base = builder.free
    try builder.reserve(2)
    let constant = try builder.constant(.text(name))
    if constant < 256 {
      builder.emit(.getMethod, base, object, constant)
    } else {
      builder.emit(.move, base + 1, object)
      builder.emit(Instruction(.loadConstant, base, wide: constant))
      builder.emit(.getTable, base, base + 1, base)
    }
    e = Expression(.register, base)
  }

  /// The function is in e's register; if there is a `self`, it comes next.
  private mutating func call(_ e: inout Expression) throws(SyntaxError) {
    let base = e.a
    let line = lexer.line
    var isOpen = false
    switch token {
    case .string:
      var argument = Expression(.text, Int(text))
      try advance()
      try builder.putInNext(&argument)
    case .openBrace:
      var argument = try tableConstructor()
      try builder.putInNext(&argument)
    case .openParen:
      guard line == builder.line else { throw unexpected("ambiguous syntax (function call x new statement)") }
      try advance()
      if token != .closeParen {
        var (_, last) = try expressionList()
        isOpen = last.hasOpenCount
        if isOpen { try builder.setResults(last, -1) } else { try builder.putInNext(&last) }
      }
      try expect(.closeParen, toClose: .openParen, line)
    default: throw unexpected("function arguments expected")
    }
    let count = builder.free - base - 1
    let after = builder.line
    builder.line = line
    e = Expression(.call, builder.emit(.call, base, isOpen ? 0 : count + 1, 2))
    builder.line = after
    builder.free = base + 1
  }

  // MARK: tables

  private mutating func tableConstructor() throws(SyntaxError) -> Expression {
    let line = lexer.line
    let place = builder.emit(.newTable)
    var table = Expression(.pending, place)
    try builder.putInNext(&table)
    try expect(.openBrace)
    var elements = 0
    var keys = 0
    var waiting = 0
    while token != .closeBrace {
      if token == .openBracket {
        try advance()
        var key = try expression()
        try builder.resolve(&key)
        try expect(.closeBracket)
        try field(table, &key)
        keys += 1
      } else if token == .name, try peek() == .assign {
        var key = Expression(.text, Int(try name()))
        try field(table, &key)
        keys += 1
      } else {
        var value = try expression()
        elements += 1
        waiting += 1
        if value.hasOpenCount, token == .comma || token == .semicolon, try peek() == .closeBrace { try advance() }
        if value.hasOpenCount, token == .closeBrace {
          try builder.setResults(value, -1)
          setList(table.a, 0, elements - waiting)
          waiting = 0
          // Their number is unknown, so no space is reserved.
          elements -= 1
          break
        }
        try builder.putInNext(&value)
        if waiting == 50 {
          setList(table.a, waiting, elements - waiting)
          waiting = 0
          builder.free = table.a + 1
        }
      }
      if try !take(.comma), try !take(.semicolon) { break }
    }
    try expect(.closeBrace, toClose: .openBrace, line)
    if waiting > 0 { setList(table.a, waiting, elements - waiting) }
    builder.free = table.a + 1
    builder.set(place, b: RoundedSize.encode(elements), c: RoundedSize.encode(keys))
    return table
  }

  private func setList(_ table: Int, _ count: Int, _ before: Int) {
    let batch = before / 50 + 1
    builder.emit(.setList, table, count, batch < 256 ? batch : 0)
    if batch >= 256 { builder.emit(Instruction(.jump, jump: batch)) }
  }

  private mutating func field(_ table: Expression, _ key: inout Expression) throws(SyntaxError) {
    let free = builder.free
    var target = table
    try builder.index(&target, &key)
    try expect(.assign)
    var value = try expression()
    try builder.store(&value, to: target)
    builder.free = free
  }

  // MARK: functions

  mutating func functionBody(isMethod: Bool = false, line: Int32) throws(SyntaxError) -> Expression {
    let outer = builder
    let inner = CodeBuilder(parent: outer, lineDefined: line)
    inner.line = outer.line
    builder = inner
    if isMethod { try inner.addLocal(Texts.selfName) }
    try expect(.openParen)
    if token != .closeParen {
      repeat {
        if token == .dots {
          try advance()
          inner.function.isVararg = true
          break
        }
        guard token == .name else { throw unexpected("<name> or '...' expected") }
        try inner.addLocal(try name())
      } while try take(.comma)
    }
    inner.function.parameterCount = inner.locals.count - 1
    if inner.function.isVararg {
      inner.function.needsArgTable = true
      try inner.addLocal(Texts.argName)
    }
    try expect(.closeParen)
    try inner.reserve(inner.locals.count - 1)
    try block()
    try expect(.end, toClose: .function, line)
    let function = inner.finish()
    outer.line = inner.line
    builder = outer
    outer.function.children.append(function)
    guard outer.function.children.count < 0xFFFF else { throw lexer.fail("too many functions") }
    return Expression(.pending, outer.emit(Instruction(.closure, 0, wide: outer.function.children.count - 1)))
  }
}
