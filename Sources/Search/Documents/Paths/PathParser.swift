internal import TernEngine

/// Parses JSONPath (RFC 9535, appendix A). Like RedisJSON, whose words the errors have, it also takes `=~`, a dot
/// before a bracket, and names after a dot that begin with a digit or contain punctuation.
struct PathParser {
  typealias Test = JSONPath.Test
  typealias Operand = JSONPath.Operand

  static var bytesMax: Int { 64 << 10 }
  /// Of filters, parentheses and functions in each other.
  static var depthMax: Int { 32 }

  private let text: JSONView
  private var next: Bytes
  private var depth: Int = 0
  /// The steps that compiling its patterns has taken.
  private var patternSteps: Int = 0

  private static var selectors: StaticString { "'<string>[,<string>,...]', '<number>', ['start:end:steps'], '*'" }
  private static var operands: StaticString { "decimal, from_current, from_root, boolean_true, boolean_false, null" }
  private static var operators: StaticString { "ge, gt, le, lt, eq, ne, re, and, or, root" }

  /// `path` begins with `$`.
  static func parse(_ path: [UInt8]) throws(CommandError) -> [JSONPath.Segment] {
    guard path.count <= bytesMax else { throw CommandError("ERR the path is longer than \(bytesMax) bytes") }
    return try path.withView { text in
      Result { () throws(CommandError) in
        var parser: PathParser = PathParser(text: text, next: text.start + 1)
        let segments: [JSONPath.Segment] = try parser.segments()
        guard parser.next == text.end else { throw parser.expected("EOI, '..'") }
        return segments
      }
    }.get()
  }

  @inline(never)
  private func expected(_ what: StaticString) -> CommandError {
    let before: String = String(decoding: JSONView(max(text.start, next - 200), to: next).bytes, as: UTF8.self)
    let after: String = String(decoding: JSONView(next, to: min(text.end, next + 200)).bytes, as: UTF8.self)
    let place: String = next == text.end ? "\(before) <<<<----" : "\(before) ---->>>> \(after)"
    return CommandError(
      "Error occurred on position \(next - text.start), \"\(place)\", expected one of the following: \(what).")
  }

  /// 0 at the end.
  private var byte: UInt8 { next < text.end ? next.pointee : 0 }

  private mutating func skipBlanks() { while byte.isBlank { next += 1 } }

  /// Skips blanks, and then the word if it follows.
  @inline(never)
  private mutating func take(_ word: StaticString) -> Bool {
    skipBlanks()
    let count: Int = word.utf8CodeUnitCount
    guard text.end - next >= count, JSONView(next, count).hasSameText(JSONView(word.utf8Start, count)) else {
      return false
    }
    next += count
    return true
  }

  // MARK: segments

  private mutating func segments() throws(CommandError) -> [JSONPath.Segment] {
    var segments: [JSONPath.Segment] = []
    while true {
      let isDescendant: Bool = take("..")
      guard isDescendant || take(".") || byte == .openBracket else { return segments }
      var selectors: [JSONPath.Selector] = []
      if byte == .openBracket {
        next += 1
        repeat { selectors.append(try selector()) } while take(",")
        guard take("]") else { throw expected("',', ']'") }
      } else {
        selectors.append(try shorthand())
      }
      segments.append(JSONPath.Segment(selectors: selectors, isDescendant: isDescendant))
    }
  }

  private mutating func shorthand() throws(CommandError) -> JSONPath.Selector {
    if byte == UInt8(ascii: "*"), take("*") { return .wildcard }
    var name: [UInt8] = []
    scan: while byte > 0x20 {
      switch Unicode.Scalar(byte) {
      case ".", "[", "]", "(", ")", "*", ",", "?", "=", "!", "<", ">", "&", "|", "'", "\"": break scan
      default: try character(into: &name)
      }
    }
    guard !name.isEmpty else { throw expected("<string>, '*'") }
    return .name(JSONString.quoted(name))
  }

  private mutating func character(into bytes: inout [UInt8]) throws(CommandError) {
    guard let length: Int = byte < 0x80 ? 1 : JSONString.sequenceLength(next, text.end) else { throw expected("UTF-8") }
    bytes += JSONView(next, length).bytes
    next += length
  }

  private mutating func selector() throws(CommandError) -> JSONPath.Selector {
    if take("*") { return .wildcard }
    if take("?") { return .filter(try disjunction()) }
    if let name: [UInt8] = try string() { return .name(JSONString.quoted(name)) }
    let start: Int? = try integer()
    guard take(":") else {
      guard let start else { throw expected(Self.selectors) }
      return .index(start)
    }
    let end: Int? = try integer()
    return .slice(start: start, end: end, step: take(":") ? try integer() ?? 1 : 1)
  }

  private mutating func integer() throws(CommandError) -> Int? {
    let isNegative: Bool = take("-")
    guard isNegative || byte.isDigit else { return nil }
    var value: Int = 0
    repeat {
      guard byte.isDigit, value * 10 + Int(byte & 15) < 1 << 53 else { throw expected("an integer below 2^53") }
      value = value * 10 + Int(byte & 15)
      next += 1
    } while byte.isDigit
    return isNegative ? -value : value
  }

  /// The content of a quoted string, if one follows.
  ///
  /// - Parameter isPattern: keeps unknown escapes, since users of `=~` write `"\d"`
  private mutating func string(isPattern: Bool = false) throws(CommandError) -> [UInt8]? {
    let quote: UInt8 = byte
    guard quote == .quote || quote == UInt8(ascii: "'") else { return nil }
    next += 1
    var content: [UInt8] = []
    while byte != quote {
      guard byte >= 0x20 else { throw expected("a closing quote") }
      guard byte == .backslash else {
        try character(into: &content)
        continue
      }
      next += 1
      if byte == UInt8(ascii: "'") {
        try character(into: &content)
      } else if isPattern, byte != .quote, byte != .backslash, byte != UInt8(ascii: "u") {
        content.append(.backslash)
      } else {
        guard let scalar: Unicode.Scalar = JSONString.unescape(&next, text.end) else { throw expected("an escape") }
        UTF8.encode(scalar) { content.append($0) }
      }
    }
    next += 1
    return content
  }

  // MARK: filters

  private mutating func descend() throws(CommandError) {
    depth += 1
    guard depth <= Self.depthMax else {
      throw CommandError("ERR the path has more than \(Self.depthMax) levels of nested expressions")
    }
  }

  private mutating func disjunction() throws(CommandError) -> Test {
    try descend()
    defer { depth -= 1 }
    var alternatives: [Test] = []
    repeat {
      var tests: [Test] = []
      repeat { tests.append(try test()) } while take("&&")
      alternatives.append(tests.count == 1 ? tests[0] : .all(tests))
    } while take("||")
    return alternatives.count == 1 ? alternatives[0] : .any(alternatives)
  }

  private mutating func test() throws(CommandError) -> Test {
    let isNegated: Bool = take("!")
    let test: Test
    if take("(") {
      test = try disjunction()
      guard take(")") else { throw expected(Self.operators) }
    } else if take("match(") {
      test = try patternFunction(isWhole: true)
    } else if take("search(") {
      test = try patternFunction(isWhole: false)
    } else {
      let start: Bytes = next
      if let query: JSONPath.Query = try query() {
        guard !isNegated, let comparison: Test = try comparison(.value(query)) else {
          return isNegated ? .not(.exists(query)) : .exists(query)
        }
        try requireSingular(query, at: start)
        return comparison
      }
      guard !isNegated else { throw expected("'(', from_current, from_root, match, search") }
      guard let comparison: Test = try comparison(operand()) else { throw expected(Self.operators) }
      return comparison
    }
    return isNegated ? .not(test) : test
  }

  /// nil if no operator follows.
  private mutating func comparison(_ left: Operand) throws(CommandError) -> Test? {
    if take("==") { return .equal(left, try operand()) }
    if take("!=") { return .not(.equal(left, try operand())) }
    if take("=~") { return try matches(left, operand(isPattern: true), isWhole: false) }
    let isLess: Bool = take("<")
    guard isLess || take(">") else { return nil }
    let orEqual: Bool = byte == UInt8(ascii: "=") && take("=")
    let right: Operand = try operand()
    return .less(isLess ? left : right, isLess ? right : left, orEqual: orEqual)
  }

  private mutating func patternFunction(isWhole: Bool) throws(CommandError) -> Test {
    let subject: Operand = try operand()
    guard take(",") else { throw expected("','") }
    let test: Test = try matches(subject, operand(), isWhole: isWhole)
    guard take(")") else { throw expected("')'") }
    return test
  }

  private mutating func matches(_ subject: Operand, _ pattern: Operand, isWhole: Bool) throws(CommandError) -> Test {
    guard case .literal(let literal) = pattern else {
      return .matches(subject, pattern: pattern, compiled: nil, isWhole: isWhole)
    }
    let compiler: PatternCompiler = literal.withView { PatternCompiler($0) }
    patternSteps += compiler.steps
    guard !compiler.isTooLarge, patternSteps <= PatternCompiler.stepsMax else { throw PatternCompiler.tooLarge }
    // A pattern that is not valid matches nothing (section 2.4.6).
    return compiler.pattern.map { .matches(subject, pattern: pattern, compiled: $0, isWhole: isWhole) } ?? .any([])
  }

  private mutating func query() throws(CommandError) -> JSONPath.Query? {
    let isRelative: Bool = take("@")
    return isRelative || take("$") ? JSONPath.Query(isRelative: isRelative, segments: try segments()) : nil
  }

  private mutating func requireSingular(_ query: JSONPath.Query, at start: Bytes) throws(CommandError) {
    guard query.segments.contains(where: { $0.single == nil }) else { return }
    next = start
    throw expected("a path of names and indexes, value(), count()")
  }

  private mutating func operand(isPattern: Bool = false) throws(CommandError) -> Operand {
    try descend()
    defer { depth -= 1 }
    skipBlanks()
    let start: Bytes = next
    if let query: JSONPath.Query = try query() {
      try requireSingular(query, at: start)
      return .value(query)
    }
    if let content: [UInt8] = try string(isPattern: isPattern) { return .literal(JSONString.quoted(content)) }
    if take("true") || take("false") || take("null") { return .literal(Array(JSONView(start, to: next).bytes)) }
    if byte.isDigit || byte == .minus {
      let number: NumberText = NumberText(next, text.end)
      guard number.isValid, number.double.isFinite else { throw expected("decimal") }
      next = number.end
      return .literal(number.value.text)
    }
    let function: Operand
    if take("length(") {
      function = .length(try operand())
    } else {
      let isCount: Bool = take("count(")
      guard isCount || take("value(") else { throw expected(Self.operands) }
      guard let query: JSONPath.Query = try query() else { throw expected("from_current, from_root") }
      function = isCount ? .count(query) : .value(query)
    }
    guard take(")") else { throw expected("')'") }
    return function
  }
}
