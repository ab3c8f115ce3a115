// Verifies the compiler's output and copies it into the heap. Nothing else ever becomes code.

extension LuaInterpreter {
  /// A closure of the text's main function. `chunkName` as `loadstring` has it: "=name", "@file", or the text itself.
  /// Code that is loaded during a run ends with the run.
  mutating func load(_ source: UnsafeRawBufferPointer, chunkName: [UInt8], outlivesRun: Bool) throws(LuaError) -> Value
  {
    // The C implementation shows more of a long name when a text is not valid.
    let shownName = LuaInterpreter.shownName(chunkName, lengthMax: 59)
    guard source.count <= settings.sourceLengthMax else {
      throw raise(shownName + Array(": the text is too long".utf8))
    }
    let function: CompiledFunction
    let texts: Texts
    do throws(SyntaxError) {
      (function, texts) = try Compiler.compile(source)
    } catch {
      throw raise(LuaInterpreter.shownName(chunkName, lengthMax: 79) + Array(":\(error.line): ".utf8) + error.message)
    }
    if let problem = function.problem() { throw raise("internal error: \(problem)") }
    if outlivesRun { beginTenured() }
    defer { if outlivesRun { endTenured() } }
    var loading = Loading(
      texts: texts, known: [Value](repeating: .none, count: texts.ends.count), isInterned: outlivesRun)
    let name = try shownName.withBytes { (bytes) throws(LuaError) in
      outlivesRun ? try intern(bytes) : try makeString(bytes)
    }
    let source = Array(chunkName.prefix(200))
    let sourceName = try source.withBytes { (bytes) throws(LuaError) in
      outlivesRun ? try intern(bytes) : try makeString(bytes)
    }
    return Value(tag: Tag.closure, try makeClosure(try load(function, (name, sourceName), &loading), 0))
  }

  /// Compiles the function that `passOn` inserts. It has no names, so that errors do not show it.
  mutating func makePassingOn() throws(LuaError) {
    let text = Array("return function(f, ...) return f(...) end".utf8)
    do throws(SyntaxError) {
      let (main, texts) = try text.withBytes { (bytes) throws(SyntaxError) in try Compiler.compile(bytes) }
      guard var function = main.children.first else { return }
      function.variables = []
      let name = try? makeString("")
      var loading = Loading(texts: texts, known: [Value](repeating: .none, count: texts.ends.count), isInterned: true)
      guard let name, let prototype = try? load(function, (name, name), &loading),
        let closure = try? makeClosure(prototype, 0)
      else {
        return
      }
      passingOn = Value(tag: Tag.closure, closure)
    } catch { return }
  }

  /// "=name" and "@name" are names; a text is shown by its first line.
  private static func shownName(_ name: [UInt8], lengthMax: Int) -> [UInt8] {
    if name.first == UInt8(ascii: "=") { return Array(name.dropFirst().prefix(lengthMax)) }
    if name.first == UInt8(ascii: "@") {
      let file = name.dropFirst()
      return file.count <= lengthMax - 7 ? Array(file) : Array("...".utf8) + file.suffix(lengthMax - 7)
    }
    let line: [UInt8] = Array(name.prefix { $0 != 10 && $0 != 13 }.prefix(lengthMax - 16))
    let end: String = line.count < name.count ? "...\"]" : "\"]"
    return Array("[string \"".utf8) + line + Array(end.utf8)
  }

  private struct Loading {
    let texts: Texts
    /// The strings that are in the heap already.
    var known: [Value]
    let isInterned: Bool
  }

  private mutating func load(
    _ function: CompiledFunction, _ chunk: (name: Value, source: Value), _ loading: inout Loading
  ) throws(LuaError)
    -> UInt32
  {
    var children: [UInt32] = []
    for child in function.children { children.append(try load(child, chunk, &loading)) }
    let code = try store(function.code)
    let lines = try store(function.lines.map { UInt32(truncatingIfNeeded: $0) })
    let upvalues = try store(function.upvalues.map { UInt32($0.index) << 1 | ($0.isRegister ? 1 : 0) })
    var names: [Constant] = [.none, .none]
    for variable in function.variables { names.append(.text(variable.name)) }
    for name in function.upvalueNames { names.append(.text(name)) }
    let constants = try load(function.constants + names, &loading)
    // The chunk's names are kept alive with them.
    cage.element(constants, UInt32(function.constants.count)).pointee = chunk.name
    cage.element(constants, UInt32(function.constants.count + 1)).pointee = chunk.source
    var variables: [UInt32] = []
    for (i, variable) in function.variables.enumerated() {
      let name = function.constants.count + 2 + i
      for number in [variable.register, variable.start, variable.end, name] {
        variables.append(UInt32(truncatingIfNeeded: number))
      }
    }
    let variableRanges = try store(variables)
    let childList = try store(children)
    let at = try allocate(UInt32(MemoryLayout<Prototype>.size), .prototype)
    let prototype = cage.at(at, as: Prototype.self)
    prototype.pointee = Prototype(
      header: prototype.pointee.header, code: code, constants: constants, registerCount: UInt32(function.registerCount),
      parameterCount: UInt32(function.parameterCount), isVararg: function.needsArgTable ? 2 : function.isVararg ? 1 : 0,
      children: childList,
      upvalues: upvalues, upvalueCount: UInt32(function.upvalues.count), lines: lines,
      codeCount: UInt32(function.code.count),
      childCount: UInt32(children.count), constantCount: UInt32(function.constants.count + names.count),
      chunkName: chunk.name.handle,
      source: chunk.source.handle,
      variables: variableRanges, variableCount: UInt32(function.variables.count))
    return at
  }

  private mutating func load(_ constants: [Constant], _ loading: inout Loading) throws(LuaError) -> UInt32 {
    let array = try allocateArray(UInt32(constants.count), MemoryLayout<Value>.stride)
    let isInterned = loading.isInterned
    for (i, constant) in constants.enumerated() {
      let value: Value
      switch constant {
      case .none: value = .none
      case .no: value = .no
      case .yes: value = .yes
      case .number(let bits): value = Value(Double(bitPattern: bits))
      case .text(let text):
        if loading.known[Int(text)].isNil {
          let string = try loading.texts.bytes[loading.texts.range(text)].withUnsafeBufferPointer {
            (text) throws(LuaError) in
            let bytes = UnsafeRawBufferPointer(text)
            if isInterned { return try intern(bytes) }
            if let known = names.find(bytes, cage) { return known }
            return try makeString(bytes)
          }
          _ = cage.tableHash(string)
          loading.known[Int(text)] = string
        }
        value = loading.known[Int(text)]
      }
      cage.element(array, UInt32(i)).pointee = value
    }
    return array
  }

  private mutating func store(_ words: [UInt32]) throws(LuaError) -> UInt32 {
    if words.isEmpty { return emptyNodes }
    let array = try allocateArray(UInt32(words.count), 4)
    for (i, word) in words.enumerated() { cage.store(word, array + UInt32(i) * 4) }
    return array
  }
}
