internal import TernEngine

/// Compiles an expression by precedence climbing. All operators group from the left, even `^`, and a minus before a
/// digit is its sign.
struct ExpressionParser {
  private enum Token: Equatable {
    case end, invalid, number, text, property, name, open, close, comma, not
    case binary(Expression.Operator, precedence: Int)
  }

  private(set) var code: [Expression.Instruction] = []
  private(set) var properties: [[UInt8]] = []
  private var propertyNumbers: [[UInt8]: Int] = [:]
  private let text: Bytes
  private var token: Token = .end
  /// The text of the last token that has one.
  private var value: Bytes = Bytes(start: nil, count: 0)
  /// Where the last token begins.
  private var offset: Int = 0
  private var position: Int = 0
  private var depth: Int = 0
  private var operands: Int = 0

  init(_ text: Bytes) { self.text = text }

  @inline(never) static func tooLarge(_ limit: Int, _ unit: StaticString) -> CommandError {
    CommandError("The expression has more than \(limit) \(unit)")
  }

  mutating func parse() throws(CommandError) {
    advance()
    try expression()
    try expect(.end)
  }

  private mutating func expression(above lowest: Int = 0) throws(CommandError) {
    try operand()
    while case .binary(let operation, let precedence) = token, precedence > lowest {
      advance()
      guard operation == .and || operation == .or else {
        try expression(above: precedence)
        code.append(.binary(operation))
        continue
      }
      // The right side runs only if it matters: `exists(@m) && @m > 9`.
      let branch: Int = reserveJump()
      try expression(above: precedence)
      code += [.not, .not, .jump(target: code.count + 4), .constant(RowValue(operation == .or))]
      code[branch] = .branch(when: operation == .or, target: code.count - 1)
    }
  }

  private mutating func reserveJump() -> Int {
    code.append(.not)
    return code.count - 1
  }

  private mutating func operand() throws(CommandError) {
    (depth, operands) = (depth + 1, operands + 1)
    defer { depth -= 1 }
    guard depth <= Expression.depthMax else { throw Self.tooLarge(Expression.depthMax, "levels of nesting") }
    guard operands <= Expression.operandsMax else { throw Self.tooLarge(Expression.operandsMax, "operands") }
    if take(.open) {
      try expression()
      try expect(.close)
    } else if take(.not) {
      try operand()
      code.append(.not)
    } else if case .binary(let sign, _) = token, sign == .subtract || sign == .add {
      advance()
      code.append(.constant(.number(0)))
      try operand()
      code.append(.binary(sign))
    } else if token == .name, !value.spells("null"), !value.spells("inf") {
      try call()
    } else {
      code.append(try leaf())
      advance()
    }
  }

  private mutating func leaf() throws(CommandError) -> Expression.Instruction {
    switch token {
    case .number, .name: return .constant(ArgumentReader.number(value).map { .number($0) } ?? .null)
    case .text: return .constant(.text(QueryLexer.unescaped(value)))
    case .property:
      let name: [UInt8] = QueryLexer.unescaped(value)
      if let number: Int = propertyNumbers[name] { return .property(number) }
      propertyNumbers[name] = properties.count
      properties.append(name)
      return .property(properties.count - 1)
    default: throw syntaxError
    }
  }

  private mutating func call() throws(CommandError) {
    let name: Bytes = value
    advance()
    guard token == .open else { throw CommandError("Unknown symbol '\(excerpt(name))'") }
    advance()
    if name.spells("case") { return try choice() }
    guard let (function, arity) = Function.named(name) else {
      throw CommandError("Unknown function name '\(excerpt(name))'")
    }
    let start: Int = code.count
    var count: Int = 0
    while token != .close {
      if count > 0 { try expect(.comma) }
      try expression()
      count += 1
    }
    advance()
    guard arity.contains(count) else {
      throw CommandError("Invalid number of arguments (\(count)) for function '\(excerpt(name))'")
    }
    if function == .exists, code.count == start + 1, case .property(let number) = code[start] {
      code[start] = .exists(number)
    } else {
      code.append(.call(function, arguments: count))
    }
  }

  /// `case(condition, then, otherwise)`
  private mutating func choice() throws(CommandError) {
    try expression()
    try expect(.comma)
    let branch: Int = reserveJump()
    try expression()
    try expect(.comma)
    let jump: Int = reserveJump()
    try expression()
    try expect(.close)
    code[branch] = .branch(when: false, target: jump + 1)
    code[jump] = .jump(target: code.count)
  }

  // MARK: Tokens

  private var syntaxError: CommandError { CommandError("Syntax error at offset \(offset) near '\(excerpt(value))'") }

  private mutating func take(_ expected: Token) -> Bool {
    guard token == expected else { return false }
    advance()
    return true
  }

  private mutating func expect(_ expected: Token) throws(CommandError) { if !take(expected) { throw syntaxError } }

  @inline(never)
  private mutating func advance() {
    while text.byte(at: position).isSpace { position += 1 }
    guard position < text.count else {
      token = .end
      return
    }
    offset = position
    let first: Unicode.Scalar = text[offset].character
    var end: Int = text.endOfNumber(at: offset, allowsLeadingPoint: true)
    if end > offset {
      (token, value, position) = (.number, text.part(offset..<end), end)
    } else if first == "'" || first == "\"", let quote: Int = text.closingQuote(of: offset) {
      (token, value, position) = (.text, text.part(offset + 1..<quote), quote + 1)
    } else if first == "@" || text[offset].isPartOfWord {
      repeat {
        end += text[end].character == "\\" && end + 1 < text.count ? 2 : 1
      } while text.byte(at: end).isPartOfWord || (first == "@" && "\\.$".utf8.contains(text.byte(at: end)))
      (value, position) = (text.part((first == "@" ? offset + 1 : offset)..<end), end)
      token = value.isEmpty ? .invalid : first == "@" ? .property : .name
    } else {
      let sign = Self.signs.first {
        text.has(Bytes(start: $0.text.utf8Start, count: $0.text.utf8CodeUnitCount), at: offset)
      }
      (token, position) = (sign?.token ?? .invalid, offset + (sign?.text.utf8CodeUnitCount ?? 1))
    }
  }

  private static let signs: [(text: StaticString, token: Token)] = [
    ("||", .binary(.or, precedence: 1)), ("&&", .binary(.and, precedence: 2)),
    ("==", .binary(.equal, precedence: 3)), ("!=", .binary(.unequal, precedence: 3)),
    ("<=", .binary(.lessOrEqual, precedence: 3)), (">=", .binary(.greaterOrEqual, precedence: 3)),
    ("<", .binary(.less, precedence: 3)), (">", .binary(.greater, precedence: 3)),
    ("+", .binary(.add, precedence: 4)), ("-", .binary(.subtract, precedence: 4)),
    ("*", .binary(.multiply, precedence: 5)), ("/", .binary(.divide, precedence: 5)),
    ("%", .binary(.modulo, precedence: 5)),
    ("^", .binary(.power, precedence: 6)), ("(", .open), (")", .close), (",", .comma), ("!", .not),
  ]
}
