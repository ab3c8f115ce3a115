internal import TernEngine

/// Finds the matches of a path in one document, within a limit of steps.
///
/// A replica must accept every write that its primary has accepted, although a document has another layout after a
/// load. So steps count only values and the length of their text, never nodes or time.
struct PathEvaluator {
  /// The position of each ancestor's child that leads to a value.
  typealias Location = [Int32]
  /// Returns whether to continue.
  typealias Visitor = (JSONView, Location) -> Bool

  /// Enough to visit every value of any document several times, but not for matches that multiply.
  static func stepsMax(for document: JSONView) -> Int { min(1_000_000 + 4 * document.textByteCount, 100_000_000) }
  /// Bounds the memory of commands, which collect their matches.
  private static var matchesMax: Int { 10_000_000 }
  /// Bounds the stack, of which a level takes 2 KB unoptimized: filters can start again at the root.
  private static var depthMax: Int { 144 }

  private let root: JSONView
  private var tracksLocation: Bool
  private var location: Location = []
  /// Negative after a limit was reached.
  private var stepsLeft: Int
  private var matchCount: Int = 0
  private var depth: Int = 0
  private var failure: CommandError?

  init(_ document: JSONView, tracksLocation: Bool) {
    (root, self.tracksLocation, stepsLeft) = (document, tracksLocation, Self.stepsMax(for: document))
  }

  /// Further calls share the limit.
  mutating func run(_ segments: [JSONPath.Segment], _ body: Visitor) throws(CommandError) {
    var count: Int = matchCount
    _ = visit(root, segments, 0) {
      count += 1
      return count <= Self.matchesMax && body($0, $1)
    }
    matchCount = count
    guard count <= Self.matchesMax else { throw CommandError("ERR the path has more than \(Self.matchesMax) matches") }
    guard stepsLeft < 0 else { return }
    throw failure
      ?? CommandError(
        "ERR the path is too expensive: it needs more than \(Self.stepsMax(for: root)) steps in this document")
  }

  private mutating func spend(_ steps: Int) -> Bool {
    stepsLeft -= steps
    return stepsLeft >= 0
  }

  private mutating func fail(_ error: CommandError) -> Bool {
    (failure, stepsLeft) = (error, -1)
    return false
  }

  private mutating func descend() -> Bool {
    depth += 1
    return depth <= Self.depthMax
      ? spend(1) : fail(CommandError("ERR the path is too expensive: its filters descend too deep"))
  }

  // MARK: segments

  /// Applies the segments from `index` on. These functions return whether to continue.
  private mutating func visit(_ value: JSONView, _ segments: [JSONPath.Segment], _ index: Int, _ body: Visitor) -> Bool
  {
    defer { depth -= 1 }
    guard descend() else { return false }
    guard index < segments.count else { return spend(tracksLocation ? location.count / 8 : 0) && body(value, location) }
    let kind: JSONView.Kind = value.kind
    guard kind == .array || kind == .object else { return true }
    for selector in segments[index].selectors {
      guard spend(1), select(selector, in: value, segments, index + 1, body) else { return false }
    }
    guard segments[index].isDescendant else { return true }
    var children: Children = Children(value)
    while let child: JSONView = children.next() {
      guard enter(child, children.position, segments, index, body) else { return false }
    }
    return true
  }

  private mutating func enter(
    _ child: JSONView, _ position: Int, _ segments: [JSONPath.Segment], _ index: Int, _ body: Visitor
  ) -> Bool {
    guard tracksLocation else { return visit(child, segments, index, body) }
    location.append(Int32(position))
    defer { location.removeLast() }
    return visit(child, segments, index, body)
  }

  private mutating func select(
    _ selector: JSONPath.Selector, in value: JSONView, _ segments: [JSONPath.Segment], _ index: Int, _ body: Visitor
  ) -> Bool {
    switch selector {
    case .name(let name):
      guard spend(name.count / 64), let (position, child) = name.withView({ value.member($0) }) else {
        return stepsLeft >= 0
      }
      return enter(child, position, segments, index, body)
    case .index(let number):
      guard value.kind == .array else { return true }
      let position: Int = number < 0 ? number + value.childCount : number
      guard position >= 0, let child: JSONView = value.child(at: position) else { return true }
      return enter(child, position, segments, index, body)
    case .slice(let start, let end, let step):
      guard value.kind == .array, step != 0 else { return true }
      var children: Children = Children(value)
      for position in Self.positions(start, end, step, count: value.childCount) {
        if position != children.position + 1 { children = Children(value, from: position) }
        guard let child: JSONView = children.next(), enter(child, position, segments, index, body) else { return false }
      }
    case .wildcard, .filter:
      var children: Children = Children(value)
      while let child: JSONView = children.next(), stepsLeft >= 0 {
        if case .filter(let test) = selector, !holds(test, child) { continue }
        guard enter(child, children.position, segments, index, body) else { return false }
      }
    }
    return stepsLeft >= 0
  }

  /// RFC 9535, section 2.3.4.2.2.
  private static func positions(_ start: Int?, _ end: Int?, _ step: Int, count: Int) -> StrideTo<Int> {
    let (low, high): (Int, Int) = step > 0 ? (0, count) : (-1, count - 1)
    func bounded(_ index: Int) -> Int { min(max(index < 0 ? index + count : index, low), high) }
    return stride(
      from: start.map(bounded) ?? (step > 0 ? low : high), to: end.map(bounded) ?? (step > 0 ? high : low), by: step)
  }

  // MARK: filters

  /// The first match, and the number of matches up to `limit`.
  private mutating func matches(_ query: JSONPath.Query, _ current: JSONView, limit: Int) -> (
    first: JSONView?, count: Int
  ) {
    let tracked: Bool = tracksLocation
    tracksLocation = false
    defer { tracksLocation = tracked }
    var (first, count): (JSONView?, Int) = (nil, 0)
    _ = visit(query.isRelative ? current : root, query.segments, 0) { value, _ in
      (first, count) = (first ?? value, count + 1)
      return count < limit
    }
    return (first, count)
  }

  private mutating func holds(_ test: JSONPath.Test, _ current: JSONView) -> Bool {
    defer { depth -= 1 }
    guard descend() else { return false }
    switch test {
    case .any(let tests):
      for test in tests where holds(test, current) { return true }
      return false
    case .all(let tests):
      for test in tests where !holds(test, current) { return false }
      return true
    case .not(let test): return !holds(test, current)
    case .exists(let query): return matches(query, current, limit: 1).count > 0
    case .equal(let left, let right), .less(let left, let right, _), .matches(let left, let right, _, _):
      let (a, b): (Value, Value) = (value(left, current), value(right, current))
      return a.with { a in b.with { b in compare(a, b, by: test) } }
    }
  }

  /// The result of an operand.
  private enum Value {
    case nothing
    case borrowed(JSONView)
    case text([UInt8])

    func with(_ body: (JSONView?) -> Bool) -> Bool {
      switch self {
      case .nothing: body(nil)
      case .borrowed(let value): body(value)
      case .text(let text): text.withView(body)
      }
    }
  }

  private mutating func value(_ operand: JSONPath.Operand, _ current: JSONView) -> Value {
    var count: Int = 0
    switch operand {
    case .literal(let text): return .text(text)
    case .value(let query):
      guard case (let first?, 1) = matches(query, current, limit: 2) else { return .nothing }
      return .borrowed(first)
    case .count(let query): count = matches(query, current, limit: .max).count
    case .length(let inner):
      let hasLength: Bool = value(inner, current).with { value in
        guard let value else { return false }
        if value.kind == .string, spend(value.textByteCount / 16) {
          value.withString { for byte in $0 where byte & 0xc0 != 0x80 { count += 1 } }
          return true
        }
        count = value.childCount
        return value.kind == .array || value.kind == .object
      }
      guard hasLength else { return .nothing }
    }
    return .text(JSONNumber.integer(Int128(count)).text)
  }

  /// RFC 9535, section 2.3.5.2.2.
  private mutating func compare(_ a: JSONView?, _ b: JSONView?, by test: JSONPath.Test) -> Bool {
    if case .matches(_, _, let compiled, let isWhole) = test {
      guard let a, let b, a.kind == .string, spend(a.textByteCount / 16), let pattern: Pattern = compiled ?? compile(b)
      else {
        return false
      }
      var isMatch: Bool = false
      a.withString { isMatch = pattern.matches($0, isWhole: isWhole, stepsLeft: &stepsLeft) }
      return isMatch
    }
    if case .less(_, _, let orEqual) = test {
      if let x: JSONNumber = a?.exactNumber, let y: JSONNumber = b?.exactNumber {
        return orEqual ? !y.isLess(than: x) : x.isLess(than: y)
      }
      if let a, let b, a.kind == .string, b.kind == .string {
        guard spend((a.textByteCount + b.textByteCount) / 16) else { return false }
        var isLess: Bool = false
        a.withString { x in
          b.withString { y in isLess = orEqual ? !NameOrder.precedes(y, x) : NameOrder.precedes(x, y) }
        }
        return isLess
      }
      guard orEqual else { return false }
    }
    guard let a, let b else { return a == nil && b == nil }
    return spend(min(a.textByteCount, b.textByteCount) / (a.kind == .string ? 16 : 2)) && a.equals(b, isStrict: false)
  }

  private mutating func compile(_ source: JSONView) -> Pattern? {
    let compiler: PatternCompiler = PatternCompiler(source)
    return (compiler.isTooLarge ? fail(PatternCompiler.tooLarge) : spend(compiler.steps)) ? compiler.pattern : nil
  }
}
