/// Reads a script from front to back, once, and has a `CodeBuilder` write each function's instructions as it goes. Here
/// are the statements; Compiler+Expressions.swift has the rest.
struct Compiler {
  var lexer: Lexer
  var token = Token.eof
  private var tokenRange = 0..<0
  private var ahead: (token: Token, text: Int32, number: Double, tokenRange: Range<Int>)?
  var text: Int32 = 0
  var number = 0.0
  var builder: CodeBuilder
  var depth = 0

  /// How deep statements and expressions may nest: each level takes some of the host's stack.
  static let depthMax = 195

  static func compile(_ source: UnsafeRawBufferPointer) throws(SyntaxError) -> (CompiledFunction, Texts) {
    var compiler = Compiler(source)
    compiler.builder.function.isVararg = true
    try compiler.advance()
    try compiler.block()
    guard compiler.token == .eof else { throw compiler.unexpected("'<eof>' expected") }
    return (compiler.builder.finish(), compiler.lexer.texts)
  }

  private init(_ source: UnsafeRawBufferPointer) {
    lexer = Lexer(source)
    builder = CodeBuilder(parent: nil, lineDefined: 0)
  }

  // MARK: tokens

  mutating func advance() throws(SyntaxError) {
    builder.line = lexer.line
    if let ahead {
      (token, text, number, tokenRange) = ahead
      self.ahead = nil
      return
    }
    token = try lexer.next()
    (text, number, tokenRange) = (lexer.text, lexer.number, lexer.tokenRange)
  }

  mutating func peek() throws(SyntaxError) -> Token {
    if let ahead { return ahead.token }
    let next = try lexer.next()
    ahead = (next, lexer.text, lexer.number, lexer.tokenRange)
    return next
  }

  func unexpected(_ message: String) -> SyntaxError {
    // The C implementation cannot show a token for a zero byte.
    if token == .unknown, lexer.isNUL(at: tokenRange) { return lexer.fail(message) }
    return lexer.fail(message, near: token == .eof ? Lexer.end : lexer.text(at: tokenRange))
  }

  mutating func take(_ wanted: Token) throws(SyntaxError) -> Bool {
    guard token == wanted else { return false }
    try advance()
    return true
  }

  mutating func expect(_ wanted: Token) throws(SyntaxError) {
    guard try take(wanted) else { throw unexpected("'\(wanted.text)' expected") }
  }

  /// The end of what `opening` began in that line.
  mutating func expect(_ wanted: Token, toClose opening: Token, _ line: Int32) throws(SyntaxError) {
    guard try !take(wanted) else { return }
    if line == lexer.line { throw unexpected("'\(wanted.text)' expected") }
    throw unexpected("'\(wanted.text)' expected (to close '\(opening.text)' at line \(line))")
  }

  mutating func name() throws(SyntaxError) -> Int32 {
    guard token == .name else { throw unexpected("'<name>' expected") }
    let name = text
    try advance()
    return name
  }

  mutating func descend() throws(SyntaxError) {
    depth += 1
    guard depth <= Compiler.depthMax else { throw lexer.fail("chunk has too many syntax levels") }
  }

  // MARK: blocks

  mutating func block() throws(SyntaxError) {
    try descend()
    while ![.eof, .end, .else, .elseif, .until].contains(token) {
      try builder.checkSize()
      let isLast = token == .return || token == .break
      try statement()
      _ = try take(.semicolon)
      builder.free = builder.locals.count
      if isLast { break }
    }
    depth -= 1
  }

  private mutating func scope(isLoop: Bool = false) throws(SyntaxError) {
    builder.openBlock(isLoop: isLoop)
    try block()
    builder.closeBlock()
  }

  private mutating func statement() throws(SyntaxError) {
    let line = lexer.line
    switch token {
    case .if: try ifStatement(line)
    case .while: try whileStatement(line)
    case .do:
      try advance()
      try scope()
      try expect(.end, toClose: .do, line)
    case .for: try forStatement(line)
    case .repeat: try repeatStatement(line)
    case .function: try functionStatement(line)
    case .local:
      try advance()
      if try take(.function) { try localFunction() } else { try localStatement() }
    case .return: try returnStatement()
    case .break:
      try advance()
      guard builder.isInLoop else { throw unexpected("no loop to break") }
      builder.breakLoop()
    default: try expressionStatement()
    }
  }

  /// Returns the list of jumps taken if the condition is false.
  private mutating func condition() throws(SyntaxError) -> Int {
    var e = try expression()
    if e.kind == .nil { e.kind = .no }
    try builder.goOn(&e, if: true)
    return e.ifFalse
  }

  private mutating func ifStatement(_ line: Int32) throws(SyntaxError) {
    var leave = 0
    while true {
      try advance()
      let otherwise = try condition()
      try expect(.then)
      try scope()
      guard token == .else || token == .elseif else {
        builder.join(&leave, otherwise)
        break
      }
      builder.join(&leave, builder.jump() + 1)
      builder.land(otherwise)
      if try take(.else) {
        try scope()
        break
      }
    }
    try expect(.end, toClose: .if, line)
    builder.land(leave)
  }

  // MARK: loops

  private mutating func whileStatement(_ line: Int32) throws(SyntaxError) {
    try advance()
    let start = builder.here
    let leave = try condition()
    try expect(.do)
    builder.openBlock(isLoop: true)
    try scope()
    builder.loop(to: start)
    try expect(.end, toClose: .while, line)
    builder.closeBlock()
    builder.land(leave)
  }

  private mutating func repeatStatement(_ line: Int32) throws(SyntaxError) {
    try advance()
    let start = builder.here
    builder.openBlock(isLoop: true)
    builder.openBlock(isLoop: false)
    try block()
    try expect(.until, toClose: .repeat, line)
    // The condition sees the block's variables. If closures hold any, both ways close them.
    let again = try condition()
    let hasCaptured = builder.blocks.last?.hasCaptured ?? false
    let first = builder.blocks.last?.firstLocal ?? 0
    builder.closeBlock()
    let leave = builder.jump() + 1
    builder.land(again)
    if hasCaptured { builder.emit(.close, first) }
    builder.loop(to: start)
    builder.land(leave)
    builder.closeBlock()
  }

  private mutating func forStatement(_ line: Int32) throws(SyntaxError) {
    try advance()
    let first = try name()
    builder.openBlock(isLoop: true)
    switch token {
    case .assign: try numericFor(first, line)
    case .comma, .in: try genericFor(first, line)
    default: throw unexpected("'=' or 'in' expected")
    }
    builder.closeBlock()
  }

  private mutating func numericFor(_ variable: Int32, _ line: Int32) throws(SyntaxError) {
    try advance()
    let base = builder.free
    try expressionInNext()
    try expect(.comma)
    try expressionInNext()
    if try take(.comma) {
      try expressionInNext()
    } else {
      var one = Expression(1)
      try builder.putInNext(&one)
    }
    for i in 0..<3 { try builder.addLocal(Texts.forIndex + Int32(i)) }
    try expect(.do)
    let prepare = builder.emit(Instruction(.forPrepare, base, wide: 0))
    builder.openBlock(isLoop: false)
    try builder.addLocal(variable)
    try builder.reserve(1)
    try block()
    builder.closeBlock()
    try expect(.end, toClose: .for, line)
    let back = builder.here - prepare
    guard back < 0xFFFF else { throw lexer.fail("control structure too long") }
    builder.line = line
    builder.emit(Instruction(.forLoop, base, wide: back))
    builder.function.code[prepare] = Instruction(.forPrepare, base, wide: back).word
  }

  private mutating func genericFor(_ first: Int32, _ line: Int32) throws(SyntaxError) {
    var names = [first]
    while try take(.comma) { names.append(try name()) }
    try expect(.in)
    let callLine = lexer.line
    let base = builder.free
    try expressions(fill: 3)
    try builder.reserve(1)
    builder.emit(.loadNil, base + 3, base + 3)
    for i in 0..<3 { try builder.addLocal(Texts.forGenerator + Int32(i)) }
    try builder.addLocal(Texts.hidden)
    try expect(.do)
    let enter = builder.jump() + 1
    let start = builder.here
    builder.openBlock(isLoop: false)
    for name in names { try builder.addLocal(name) }
    // A call needs three.
    try builder.reserve(max(names.count, 3))
    builder.free = builder.locals.count
    try block()
    builder.closeBlock()
    try expect(.end, toClose: .for, line)
    builder.land(enter)
    builder.line = callLine
    builder.emit(.forEach, base, 0, names.count + 1)
    builder.emit(.forEachTest, base)
    builder.loop(to: start)
  }

  // MARK: functions and variables

  private mutating func functionStatement(_ line: Int32) throws(SyntaxError) {
    try advance()
    var target = try builder.find(try name())
    var isMethod = false
    while token == .dot || token == .colon {
      isMethod = token == .colon
      try advance()
      try builder.putAnywhere(&target)
      var key = Expression(.text, Int(try name()))
      try builder.index(&target, &key)
      if isMethod { break }
    }
    var function = try functionBody(isMethod: isMethod, line: line)
    try builder.store(&function, to: target)
  }

  private mutating func localFunction() throws(SyntaxError) {
    try builder.addLocal(try name())
    try builder.reserve(1)
    var function = try functionBody(line: lexer.line)
    try builder.put(&function, in: builder.locals.count - 1)
  }

  private mutating func localStatement() throws(SyntaxError) {
    var names: [Int32] = []
    repeat {
      names.append(try name())
      try builder.checkLocals(names.count)
    } while try take(.comma)
    if try take(.assign) {
      try expressions(fill: names.count)
    } else {
      builder.emit(.loadNil, builder.free, builder.free + names.count - 1)
      try builder.reserve(names.count)
    }
    for name in names { try builder.addLocal(name) }
  }

  private mutating func returnStatement() throws(SyntaxError) {
    try advance()
    if [.eof, .end, .else, .elseif, .until, .semicolon].contains(token) {
      builder.emit(.return0)
      return
    }
    let first = builder.free
    var (count, last) = try expressionList()
    if last.hasOpenCount {
      try builder.setResults(last, -1)
      if last.kind == .call, count == 1, !builder.function.isVararg {
        let call = Instruction(word: builder.function.code[last.a])
        builder.function.code[last.a] = Instruction(.tailCall, call.a, call.b).word
      }
      builder.emit(.return, first, 0)
    } else if count == 1 {
      builder.emit(.return1, try builder.putAnywhere(&last))
    } else {
      try builder.putInNext(&last)
      count += 1
      builder.emit(.return, first, count)
    }
  }

  // MARK: assignments and calls

  private mutating func expressionStatement() throws(SyntaxError) {
    let first = try suffixed()
    if first.kind == .call { return try builder.setResults(first, 0) }
    var targets = [first]
    while true {
      guard targets.last.map({ [.local, .upvalue, .global, .field, .index, .element].contains($0.kind) }) ?? false
      else {
        throw unexpected("syntax error")
      }
      guard try take(.comma) else { break }
      targets.append(try suffixed())
      guard targets.count + depth < Compiler.depthMax else { throw lexer.fail("too many variables in assignment") }
    }
    try keepIndexed(&targets)
    try expect(.assign)
    if targets.count == 1 {
      var value = try expression()
      return try builder.store(&value, to: targets[0])
    }
    try expressions(fill: targets.count)
    for target in targets.reversed() {
      var value = Expression(.register, builder.free - 1)
      try builder.store(&value, to: target)
    }
  }

  /// `a[i], i = …`: tables and keys are evaluated before any variable changes.
  private mutating func keepIndexed(_ targets: inout [Expression]) throws(SyntaxError) {
    guard targets.count > 1 else { return }
    for local in targets where local.kind == .local {
      var copy: Int?
      for i in targets.indices where [.field, .index, .element].contains(targets[i].kind) {
        let isKey = targets[i].kind == .element && targets[i].b == local.a
        guard targets[i].a == local.a || isKey else { continue }
        if copy == nil {
          copy = builder.free
          builder.emit(.move, builder.free, local.a)
          try builder.reserve(1)
        }
        if targets[i].a == local.a { targets[i].a = copy ?? 0 }
        if isKey { targets[i].b = copy ?? 0 }
      }
    }
  }
}
