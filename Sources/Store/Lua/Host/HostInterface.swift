// The host's side of an interpreter. See the comment on `LuaInterpreter` for an overview.
//
// A script that takes long can be suspended, so that the host serves others in between:
//
//   lua.onPause = { hasTakenTooLong() ? .suspend : .goOn }
//                          asked every 65 536 steps; `.stop` ends the script
//   try lua.run(script)    throws .suspended: the run is interrupted between two instructions
//   …                      other clients are served; the interpreter must not be used for anything else
//   try lua.resume()       continues the run: returns the results, or throws, possibly .suspended again
//   lua.finishRun()        ends every run; if the run is still suspended, this abandons it
//
// All state is in the interpreter, so another thread may resume it. `resume` runs for 65 536 steps at least before it
// asks `onPause` again. Within a comparison of table.sort, a function for string.gsub, a metamethod or an xpcall
// handler a run cannot be interrupted: `onPause` is then asked again every 1024 steps until it can. `stopFlag` and
// `.stop` work everywhere.

/// A function of the host's: it reads its arguments, stores its results with one of the `give` methods, and returns how
/// many there are.
package typealias LuaHostFunction = (inout LuaInterpreter, LuaArguments) throws(LuaError) -> Int

final class HostFunction {
  private let body: LuaHostFunction
  init(_ body: @escaping LuaHostFunction) { self.body = body }

  @inline(__always)
  func call(_ lua: inout LuaInterpreter, _ a: LuaArguments) -> (count: Int, error: LuaError?) {
    do throws(LuaError) { return (try body(&lua, a), nil) } catch { return (0, error) }
  }
}

/// A global that each run sets anew, as KEYS.
package struct LuaInput {
  fileprivate let index: Int
}

/// The name of such a global, and where its value is once scripts cannot change globals.
struct InputGlobal {
  let name: LuaValue
  var offset: UInt32 = 0
}

/// Keeps a value beyond the run: a compiled script, or a function that a script has registered.
package struct LuaReference: Hashable, Sendable {
  let index: Int32
}

/// The results of a function. Valid until Lua code runs again.
package struct LuaResults {
  let slot: Registers
  package let count: Int
  package subscript(i: Int) -> LuaValue { i >= 0 && i < count ? slot[i] : .none }
  package var first: LuaValue { self[0] }
}

/// See `LuaInterpreter.carriedState`.
package struct LuaCarriedState: Sendable {
  var random: Random48
  var json: JSONSettings
}

extension LuaInterpreter {
  // MARK: setup

  /// Makes a function that scripts can call. Only before `finishSetup`.
  package mutating func makeFunction(_ body: @escaping LuaHostFunction) throws(LuaError) -> LuaValue {
    hostFunctions.append(HostFunction(body))
    return LuaValue(tag: Tag.native, UInt32(Native.hostStart + hostFunctions.count - 1))
  }

  /// The host may change globals at any time, protected or not. For values that belong to one run, see `setInput`.
  package mutating func setGlobal(_ name: String, _ value: LuaValue) throws(LuaError) {
    let key = try internName(name)
    hasEscaped = true
    try setNode(cage.table(globals), key, value)
    if !isSettingUp, inputs.contains(where: { $0.offset != 0 }) { locateInputs() }
  }

  /// Call this after each change of protected globals: only the host can move them.
  private mutating func locateInputs() {
    for i in inputs.indices {
      guard let node = cage.findString(cage.table(globals), inputs[i].name) else { continue }
      inputs[i].offset = cage.offset(of: node) &+ UInt32(MemoryLayout<Node>.offset(of: \Node.value) ?? 0)
    }
  }

  package func global(_ name: String) -> LuaValue {
    guard let key = (Array(name.utf8).withUnsafeBytes { names.find($0, cage) }) else { return .none }
    return cage.get(cage.table(globals), string: key)
  }

  /// The one string of a name that scripts use: they find it without comparing bytes.
  private mutating func internName(_ name: String) throws(LuaError) -> Value {
    try Array(name.utf8).withBytes { (bytes) throws(LuaError) in
      if let known = names.find(bytes, cage) { return known }
      hasEscaped = true
      return try intern(bytes)
    }
  }

  /// Ends the setup. Everything that was made so far is permanent. With `protected`, as in Redis, scripts can neither
  /// change globals and libraries nor read missing globals, so they leave nothing behind.
  package mutating func finishSetup(protected: Bool = true) throws(LuaError) {
    if protected {
      // Scripts can look at it, as in Redis, and find it protected too.
      let metatable = try makeTable()
      cage.table(globals).pointee.metatable = metatable.handle
      var seen: Set<UInt32> = []
      protect(globals, &seen)
      if stringMetatable != 0 { protect(Value(tag: Tag.table, stringMetatable), &seen) }
      cage.table(globals).pointee.flags |= Table.isStrict
      locateInputs()
    }
    tenure()
    libraryEnd = watermark
    tenuredSinceCollection = 0
    isSettingUp = false
  }

  private mutating func protect(_ value: Value, _ seen: inout Set<UInt32>) {
    guard value.isTable, seen.insert(value.handle).inserted else { return }
    let table = cage.table(value)
    table.pointee.flags |= Table.isReadOnly
    if table.pointee.metatable != 0 { protect(Value(tag: Tag.table, table.pointee.metatable), &seen) }
    var position: UInt32 = 0
    while let pair = cage.pair(table, after: position) {
      protect(pair.value, &seen)
      position = pair.position
    }
  }

  /// Makes the table read-only for scripts. If it is also `strict`, reading a missing key raises Redis's error.
  package mutating func setReadOnly(_ table: LuaValue, strict: Bool = false) {
    guard table.isTable else { return }
    cage.table(table).pointee.flags |= Table.isReadOnly | (strict ? Table.isStrict : 0)
  }

  // MARK: scripts

  /// Compiles a text, which stays until it is released. `name`: "@user_script" shows as "user_script:1: …" in errors.
  /// Only between runs. Throws `.raised` for a syntax error, with the text in `errorValue`. Bytecode is refused.
  package mutating func compile(_ source: UnsafeRawBufferPointer, name: String) throws(LuaError) -> LuaReference {
    finishRun()
    return keep(try load(source, chunkName: Array(name.utf8), outlivesRun: true))
  }

  /// Keeps a value beyond the run, until `release`.
  package mutating func keep(_ value: LuaValue) -> LuaReference {
    if value.isObject, value.handle >= watermark { hasEscaped = true }
    if let free = freeReferences.popLast() {
      kept[Int(free)] = value
      return LuaReference(index: free)
    }
    kept.append(value)
    return LuaReference(index: Int32(kept.count - 1))
  }

  /// The memory is reused after the next collection between runs. Each reference may be released once.
  package mutating func release(_ reference: LuaReference) {
    guard kept.indices.contains(Int(reference.index)) else { return }
    kept[Int(reference.index)] = .none
    freeReferences.append(reference.index)
  }

  package subscript(reference: LuaReference) -> LuaValue {
    @inline(__always) get { kept.indices.contains(Int(reference.index)) ? kept[Int(reference.index)] : .none }
  }

  /// The state that one run leaves to the next, besides kept values. Copying it makes a run in another interpreter the
  /// same.
  package var carriedState: LuaCarriedState {
    mutating get { LuaCarriedState(random: random, json: json) }
    set { (random, json) = (newValue.random, newValue.json) }
  }

  // MARK: runs

  /// Declares a global that each run sets, such as KEYS. Call this during the setup.
  package mutating func inputName(_ name: String) throws(LuaError) -> LuaInput {
    let key = try internName(name)
    // The global's table node is created now, so that setting the global later allocates no memory.
    if cage.findString(cage.table(globals), key) == nil { try setNode(cage.table(globals), key, .none) }
    inputs.append(InputGlobal(name: key))
    return LuaInput(index: inputs.count - 1)
  }

  /// Sets a global until the run ends.
  @inline(__always)
  package mutating func setInput(_ input: LuaInput, _ value: LuaValue) { set(inputs[input.index], value) }

  @inline(__always)
  private mutating func set(_ input: InputGlobal, _ value: LuaValue) {
    if input.offset != 0 { cage.store(value, input.offset) } else { setUnprotected(input.name, value) }
  }

  @inline(never)
  private mutating func setUnprotected(_ name: Value, _ value: Value) {
    cage.findString(cage.table(globals), name)?.pointee.value = value
  }

  /// Sets the limits of the next run.
  package mutating func limitRun(memory: Int, steps: Int = .max) {
    settings.memoryLimit = memory
    stepsLeft = steps
  }

  /// How many steps the run has taken since `onPause` was last called, or since it began.
  package mutating func stepsSincePause() -> Int { LuaInterpreter.stepsPerSlice &- steps }

  /// Runs a script, or any function that was kept, from the start.
  package mutating func run(_ script: LuaReference, _ arguments: [LuaValue] = []) throws(LuaError) -> LuaResults {
    beginRun()
    return try call(self[script], arguments, at: registers)
  }

  /// Sets two inputs to lists of strings, runs a compiled script, and returns its first result. This is what most runs
  /// do, and separate calls from another module would take a tenth of a short script's time.
  ///
  /// - Parameter items: those of the first list, followed by those of the second
  package mutating func run(
    _ script: LuaReference, _ first: LuaInput, _ second: LuaInput, items: UnsafePointer<LuaBytes>,
    counts: (first: Int, second: Int)
  ) throws(LuaError) -> LuaValue {
    setInput(first, try makeList(items, count: counts.first))
    setInput(second, try makeList(items + counts.first, count: counts.second))
    beginRun()
    registers.pointee = self[script]
    return try callFromHost(registers, 0).first
  }

  @inline(__always)
  private mutating func beginRun() {
    steps = min(stepsLeft, collectsEvery > 0 ? collectsEvery : LuaInterpreter.stepsPerSlice)
    stepsLeft -= steps
    stepsHeld = 0
    depth = 0
    errorOrigin = (0, .none)
  }

  /// Continues a suspended run. Throws like `run`, and may be suspended again.
  package mutating func resume() throws(LuaError) -> LuaResults {
    guard suspension.pc != 0 else { throw raise("no script is suspended") }
    depth = 1
    defer { depth = 0 }
    try run(registers, 0, Site(pc: 0, r: registers))
    return LuaResults(slot: registers, count: top - registers)
  }

  /// For host functions: calls back into Lua. `a` are the arguments of the function that runs.
  package mutating func call(_ function: LuaValue, _ arguments: [LuaValue], within a: LuaArguments) throws(LuaError)
    -> LuaResults
  {
    try call(function, arguments, at: a.above)
  }

  private mutating func call(_ function: Value, _ arguments: [Value], at slot: Registers) throws(LuaError) -> LuaResults
  {
    try reach(slot + arguments.count + 8)
    slot.pointee = function
    for (i, argument) in arguments.enumerated() { slot[i + 1] = argument }
    return try callFromHost(slot, arguments.count)
  }

  @inline(__always)
  private mutating func callFromHost(_ slot: Registers, _ count: Int) throws(LuaError) -> LuaResults {
    do throws(LuaError) {
      return LuaResults(slot: slot, count: try call(slot, count, Site(pc: 0, r: slot + count + 1)))
    } catch {
      if error == .raised { completeError(0, slot) }
      throw error
    }
  }

  /// Ends a run and frees its values, except those that references or variables of kept functions need. O(1) if the
  /// script has left nothing behind.
  package mutating func finishRun() {
    for i in inputs.indices { set(inputs[i], .none) }
    errorValue = .none
    errorOrigin = (0, .none)
    // A suspended run is given up.
    suspension.pc = 0
    frames = cage.at(LuaInterpreter.framesStart)
    if !changedClosures.isEmpty { restoreEnvironments() }
    if hasEscaped { tenure() } else { forgetRun() }
    if tenuredSinceCollection > max(1 << 20, tenuredInUse) { collectTenured() }
  }
}
