/// An expression that is not in a register yet. It stays in its original form as long as possible, so that the compiler
/// can pick the best instruction for its use.
struct Expression {
  enum Kind {
    case `nil`, yes, no, number, text
    /// a: the register of a variable; an upvalue; a global's constant.
    case local, upvalue, global
    /// a: the table's register; b: the key's constant, the key itself, or the key's register.
    case field, index, element
    /// a: the jump after a comparison, taken if it holds.
    case comparison
    /// a: the instruction that will write it, to a register that is not chosen yet.
    case pending
    /// a: the register that has it.
    case register
    /// a: the instruction; how many results it gives is still open.
    case call, vararg
  }
  var kind: Kind
  var a = 0
  var b = 0
  var number = 0.0
  /// Lists of jumps that leave the expression with a value that is true, or false. 0: none, else the last jump's
  /// instruction index + 1; each jump names the one before it.
  var ifTrue = 0
  var ifFalse = 0

  init(_ kind: Kind, _ a: Int = 0, _ b: Int = 0) { (self.kind, self.a, self.b) = (kind, a, b) }
  init(_ number: Double) {
    kind = .number
    self.number = number
  }
  var hasJumps: Bool { ifTrue != ifFalse }
  var isNumeral: Bool { kind == .number && !hasJumps }
  var isConstant: Bool { !hasJumps && [.nil, .yes, .no, .number, .text].contains(kind) }
  var hasOpenCount: Bool { kind == .call || kind == .vararg }
}
