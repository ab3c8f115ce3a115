enum Constant: Hashable {
  case none, no, yes
  case number(UInt64)
  /// A number of `Texts`.
  case text(Int32)
}

/// A compiled function before it is loaded into the heap.
struct CompiledFunction {
  var code: [UInt32] = []
  var lines: [Int32] = []
  var constants: [Constant] = []
  var children: [CompiledFunction] = []
  /// Where a closure finds its upvalues: in a register of the function around it, or among that one's upvalues.
  var upvalues: [(isRegister: Bool, index: Int)] = []
  var registerCount = 2
  var parameterCount = 0
  var isVararg = false
  /// A vararg function that does not use `...` gets its arguments in a table, the local `arg`.
  var needsArgTable = false

  // For error messages.
  var upvalueNames: [Int32] = []
  var variables: [Variable] = []

  /// A register holds a variable from one instruction up to another.
  struct Variable {
    var name: Int32
    var register: Int
    var start: Int
    var end: Int
  }
}

extension CompiledFunction {
  /// The instructions as text, one a line: for those who work on the compiler.
  func listing(_ indent: String = "") -> String {
    var text = "\(indent)function: \(parameterCount) parameters, \(registerCount) registers\n"
    for (place, word) in code.enumerated() {
      let i = Instruction(word: word)
      text +=
        "\(indent)\(place)\t[\(lines[place])]\t\(i.opcode)\ta=\(i.a) b=\(i.b) c=\(i.c) bx=\(i.bx) jump=\(i.jump)\n"
    }
    return children.reduce(text) { $0 + $1.listing(indent + "  ") }
  }
}
