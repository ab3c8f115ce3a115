// The slow path of the run loop: conversions, metamethods and native functions. `r` points to the registers of the
// running function; callees use those above them.

extension LuaInterpreter {
  /// Executes the instruction before `pc` if the loop has no fast path for it or for its operands.
  @inline(never)
  mutating func carryOut(_ pc: UInt32, _ r: Registers, _ k: Registers) throws(LuaError) {
    let i = Instruction(word: cage.load(pc &- 4))
    let site = Site(pc: pc, r: r)
    switch i.opcode {
    case .getGlobal: r[i.a] = try getIndexed(globals, k[i.bx], site)
    case .setGlobal: try setIndexed(globals, k[i.bx], r[i.a], site)
    case .getEnvironment:
      r[i.a] = try getIndexed(Value(tag: Tag.table, cage.prototype(r).pointee.environment), k[i.bx], site)
    case .setEnvironment:
      try setIndexed(Value(tag: Tag.table, cage.prototype(r).pointee.environment), k[i.bx], r[i.a], site)
    case .getTable: r[i.a] = try getIndexed(r[i.b], r[i.c], site)
    case .getField: r[i.a] = try getIndexed(r[i.b], k[i.c], site)
    case .getIndex: r[i.a] = try getIndexed(r[i.b], Value(Double(i.c)), site)
    case .getMethod:
      let object = r[i.b]
      let method = try getIndexed(object, k[i.c], site)
      r[i.a + 1] = object
      r[i.a] = method
    case .setTable: try setIndexed(r[i.a], r[i.b], r[i.c], site)
    case .setField: try setIndexed(r[i.a], k[i.b], r[i.c], site)
    case .setIndex: try setIndexed(r[i.a], Value(Double(i.b)), r[i.c], site)
    case .newTable: r[i.a] = try makeTable(arraySize: RoundedSize.decode(i.b), nodeCount: RoundedSize.decode(i.c))
    case .setList:
      let batch = i.c != 0 ? i.c : Instruction(word: cage.load(pc)).unsignedJump
      try setList(cage.table(r[i.a]), r + i.a + 1, i.b != 0 ? i.b : top - (r + i.a) - 1, from: (batch - 1) * 50)

    case .add: r[i.a] = try arithmetic(.add, r[i.b], r[i.c], site)
    case .subtract: r[i.a] = try arithmetic(.subtract, r[i.b], r[i.c], site)
    case .multiply: r[i.a] = try arithmetic(.multiply, r[i.b], r[i.c], site)
    case .divide: r[i.a] = try arithmetic(.divide, r[i.b], r[i.c], site)
    case .modulo: r[i.a] = try arithmetic(.modulo, r[i.b], r[i.c], site)
    case .power: r[i.a] = try arithmetic(.power, r[i.b], r[i.c], site)
    case .addK: r[i.a] = try arithmetic(.add, r[i.b], k[i.c], site)
    case .subtractK: r[i.a] = try arithmetic(.subtract, r[i.b], k[i.c], site)
    case .multiplyK: r[i.a] = try arithmetic(.multiply, r[i.b], k[i.c], site)
    case .divideK: r[i.a] = try arithmetic(.divide, r[i.b], k[i.c], site)
    case .moduloK: r[i.a] = try arithmetic(.modulo, r[i.b], k[i.c], site)
    case .powerK: r[i.a] = try arithmetic(.power, r[i.b], k[i.c], site)
    case .negate: r[i.a] = try arithmetic(.negate, r[i.b], r[i.b], site)
    case .length: r[i.a] = try length(r[i.b], site)
    case .concat: r[i.a] = try concatenate(r + i.b, r + i.c, site)

    case .call:
      let slot = r + i.a
      directSlot = slot
      fit(slot, try callOther(slot, i.b != 0 ? i.b - 1 : top - slot - 1, site), i.c)
    case .close: closeUpvalues(r + i.a)
    case .closure: r[i.a] = try makeClosure(cage.prototype(r), i.bx, r)
    default: throw fail("illegal instruction", at: site)
    }
  }

  /// `...`: as many values of it as the instruction before `pc` wants, or all.
  @inline(never)
  mutating func expandArguments(_ pc: UInt32, _ r: Registers) throws(LuaError) {
    let i = Instruction(word: cage.load(pc &- 4))
    let count = Int(frames.pointee.varargCount & Frame.countMask)
    let available = max(0, count - Int(cage.prototype(r).pointee.parameterCount))
    let from = r - available
    let to = r + i.a
    if i.b == 0 {
      try reach(to + available)
      top = to + available
    }
    for n in 0..<(i.b != 0 ? i.b - 1 : available) { to[n] = n < available ? from[n] : .none }
  }

  /// The table `arg` of a vararg function that does not use `...`.
  @inline(never)
  mutating func makeArgTable(_ values: Registers, _ count: Int) throws(LuaError) -> Value {
    let new = try makeTable(arraySize: UInt32(truncatingIfNeeded: count), nodeCount: 1)
    let table = cage.table(new)
    for i in 0..<count { try set(table, index: UInt32(truncatingIfNeeded: i + 1), values[i]) }
    try setNode(table, try makeLiteral("n"), Value(Double(count)))
    return new
  }

  /// Executes any comparison, and returns the next `pc`. (An `inout` would keep `pc` in memory for the whole loop.)
  @inline(never)
  mutating func compare(_ pc: UInt32, _ r: Registers, _ k: Registers) throws(LuaError) -> UInt32 {
    let i = Instruction(word: cage.load(pc &- 4))
    let site = Site(pc: pc, r: r)
    let holds =
      switch i.opcode {
      case .equal: try areEqual(r[i.a], r[i.b], site)
      case .less: try isLess(r[i.a], r[i.b], site)
      case .lessEqual: try isLessOrEqual(r[i.a], r[i.b], site)
      case .equalK: try areEqual(r[i.a], k[i.b], site)
      case .lessK: try isLess(r[i.a], k[i.b], site)
      case .lessEqualK: try isLessOrEqual(r[i.a], k[i.b], site)
      case .greaterK: try isLess(k[i.b], r[i.a], site)
      default: try isLessOrEqual(k[i.b], r[i.a], site)
      }
    var pc = pc
    branch(holds, i, cage, &pc)
    return pc
  }

  /// Prepares a numeric `for`. Returns false if its body never runs.
  mutating func prepareLoop(_ base: Registers, _ site: Site) throws(LuaError) -> Bool {
    guard let start = cage.number(base[0]) else { throw fail("'for' initial value must be a number", at: site) }
    guard let limit = cage.number(base[1]) else { throw fail("'for' limit must be a number", at: site) }
    guard let step = cage.number(base[2]) else { throw fail("'for' step must be a number", at: site) }
    base[0] = Value(start)
    base[1] = Value(limit)
    base[2] = Value(step)
    base[3] = Value(start)
    return step > 0 ? start <= limit : limit <= start
  }

  // MARK: stopping

  /// Called when `steps` is used up. Calls and backward jumps take steps, so every loop gets here. `live` is the end of
  /// the registers in use; `canSuspend` says that the run loop can resume from here later.
  @inline(never)
  mutating func checkpoint(_ live: Registers, canSuspend: Bool = false) throws(LuaError) {
    if wantsCollection || collectsEvery > 0 {
      wantsCollection = false
      collect(live)
    }
    try renewSteps(canSuspend: canSuspend)
  }

  private mutating func renewSteps(canSuspend: Bool) throws(LuaError) {
    steps += stepsHeld
    stepsHeld = 0
    if steps >= 0 { return }
    // Native functions may have taken more than the slice.
    stepsLeft -= min(stepsLeft, -steps)
    guard stepsLeft > 0, !stopFlag.isSet else { throw .stopped }
    let answer = onPause?() ?? .goOn
    if answer == .stop { throw .stopped }
    let isSuspended = answer == .suspend && canSuspend && depth == 1
    // If the run cannot be suspended here, ask again soon.
    let slice =
      collectsEvery > 0 ? collectsEvery : answer == .suspend && !isSuspended ? 1024 : LuaInterpreter.stepsPerSlice
    // Taken before the interruption: the next slice after `resume`.
    steps = min(stepsLeft, slice)
    stepsLeft -= steps
    if isSuspended { throw .suspended }
  }

  /// Takes steps for the `amount` of elements or bytes that a native function has processed, and calls `checkpoint` if
  /// none are left.
  @inline(__always)
  mutating func pay(_ amount: Int, _ live: Registers) throws(LuaError) {
    steps &-= amount &>> 4
    if steps < 0 { try checkpoint(live) }
  }

  /// For work that has no bound, such as writing out a table that contains another one many times. The host can stop
  /// it, but no garbage is collected, so the caller may hold values and bytes.
  @inline(__always)
  package mutating func spend(steps count: Int) throws(LuaError) {
    steps &-= count
    if steps < 0 { try askHost() }
  }

  @inline(never)
  private mutating func askHost() throws(LuaError) {
    try renewSteps(canSuspend: false)
    if wantsCollection { requestCollection() }
  }

  /// Takes steps without a checkpoint, for a single instruction that handles a long text. The next call or jump checks.
  @inline(__always)
  mutating func charge(_ amount: Int) { steps &-= amount &>> 4 }

  /// Takes steps for a comparison of texts, which reads all bytes if they are equal.
  @inline(__always)
  package mutating func chargeForText(_ value: LuaValue) {
    if value.isString { charge(Int(cage.load(value.handle &+ 4, as: UInt32.self))) }
  }

  /// Takes steps for walking a table, which may have far more slots than elements.
  package mutating func chargeForWalk(_ table: LuaValue) {
    if table.isTable { charge(Int(cage.table(table).pointee.arraySize) + Int(cage.table(table).pointee.nodeMask)) }
  }

  /// Runs the collector at the next checkpoint.
  mutating func requestCollection() {
    wantsCollection = true
    stepsHeld += steps
    steps = 0
  }
}
