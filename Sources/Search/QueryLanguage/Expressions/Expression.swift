internal import CTern
package import TernEngine

/// An expression of APPLY or FILTER, compiled for a stack machine, so that a long chain of operators needs no
/// recursion.
package struct Expression: Sendable {
  package static let bytesMax: Int = 1 << 20
  package static let depthMax: Int = 64
  package static let operandsMax: Int = 4096
  /// The bytes that the functions of one evaluation may make or compare.
  package static let workMax: Int = 16 << 20

  enum Instruction {
    case constant(RowValue)
    case property(Int)
    case exists(Int)
    case not
    case binary(Operator)
    case call(Function, arguments: Int)
    /// Takes a value, and continues at the target if its truth is `when`.
    case branch(when: Bool, target: Int)
    case jump(target: Int)
  }

  enum Operator {
    case or, and, equal, unequal, less, lessOrEqual, greater, greaterOrEqual, add, subtract, multiply, divide, modulo,
      power
  }

  /// The names after `@`, each once, in the order of their first use.
  package let properties: [[UInt8]]
  private let code: [Instruction]

  package init(parsing text: UnsafeRawBufferPointer) throws(CommandError) {
    guard text.count <= Self.bytesMax else { throw ExpressionParser.tooLarge(Self.bytesMax, "bytes") }
    var parser: ExpressionParser = ExpressionParser(text)
    try parser.parse()
    (properties, code) = (parser.properties, parser.code)
  }

  /// - Parameter values: one for each property; nil if it is missing
  package func evaluate(_ values: [RowValue?]) throws(CommandError) -> RowValue {
    var evaluation: Evaluation = Evaluation()
    return try evaluate(values, &evaluation)
  }

  /// The state of `evaluate`. Using it again saves an allocation for each row.
  struct Evaluation {
    fileprivate var stack: [RowValue] = []
    /// Of the last evaluation, in bytes or nanoseconds.
    private(set) var work: Int = 0

    fileprivate mutating func reset() {
      stack.removeAll(keepingCapacity: true)
      work = 0
    }

    mutating func spend(_ bytes: Int) throws(CommandError) {
      work += bytes
      guard work <= workMax else {
        throw CommandError("An expression has processed more than \(workMax) bytes for one row")
      }
    }

    fileprivate mutating func pop() -> RowValue { stack.popLast() ?? .null }
  }

  func evaluate(_ values: [RowValue?], _ state: inout Evaluation) throws(CommandError) -> RowValue {
    state.reset()
    var next: Int = 0
    while next < code.count {
      let instruction: Instruction = code[next]
      next += 1
      let result: RowValue
      switch instruction {
      case .constant(let value): result = value
      case .property(let i):
        guard i < values.count, let value: RowValue = values[i] else {
          throw CommandError("\(excerpt(properties[i])): has no value, consider using EXISTS if applicable")
        }
        result = value
      case .exists(let i): result = RowValue(i < values.count && (values[i] ?? .null) != .null)
      case .not: result = RowValue(!state.pop().isTrue)
      case .binary(let operation):
        let right: RowValue = state.pop()
        let left: RowValue = state.pop()
        try state.spend(min(left.bytes, right.bytes) / 8)
        result = try Self.apply(operation, left, right)
      case .call(let function, let count):
        let arguments: [RowValue] = state.stack.suffix(count)
        state.stack.removeLast(arguments.count)
        result = try function.call(arguments, &state)
      case .branch(let truth, let target):
        if state.pop().isTrue == truth { next = target }
        continue
      case .jump(let target):
        next = target
        continue
      }
      try state.spend(20)
      state.stack.append(result)
    }
    return state.pop()
  }

  private static func apply(_ operation: Operator, _ left: RowValue, _ right: RowValue) throws(CommandError) -> RowValue
  {
    switch operation {
    case .equal: return RowValue(left.compare(right) == 0)
    case .unequal: return RowValue(left.compare(right) != 0)
    case .less: return RowValue(left.compare(right) < 0)
    case .lessOrEqual: return RowValue(left.compare(right) <= 0)
    case .greater: return RowValue(left.compare(right) > 0)
    case .greaterOrEqual: return RowValue(left.compare(right) >= 0)
    default: break
    }
    guard let a: Double = left.asNumber, let b: Double = right.asNumber else {
      throw CommandError("Could not convert value to a number")
    }
    switch operation {
    case .add: return .number(a + b)
    case .subtract: return .number(a - b)
    case .multiply: return .number(a * b)
    case .divide: return .number(b == 0 ? .nan : a / b)
    case .modulo: return .number(a.truncatingRemainder(dividingBy: b))
    default: return .number(tern_pow(a, b))
    }
  }
}
