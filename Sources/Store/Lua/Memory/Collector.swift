// Mark and sweep. Within a run, only what the run made is swept, and what lies below the watermark is not even looked
// at, unless something of the run was stored there. Between runs, `collectTenured` sweeps released scripts and what
// functions no longer use.
//
// Each collection is done in one go. At the default memory limit it takes 0.15 s at most, and a script that runs for
// long holds nobody up more by that: the host is asked after each.

extension LuaInterpreter {
  /// `live` ends the registers in use. O(reachable objects + blocks of the run).
  mutating func collect(_ live: Registers) {
    collections += 1
    if isInHole { fill(bump, bumpEnd) } else { heapTop = bump }
    if live < registersEnd { live.update(repeating: .none, count: registersEnd - live) }
    markFloor = hasEscaped ? heapStart : watermark
    if reuse.isOn, Int(watermark - libraryEnd) > settings.memoryLimit / 2 { reuse.sweepsAll = true }
    let floor: UInt32 = reuse.sweepsAll ? libraryEnd : watermark
    markRoots(live)
    if reuse.sweepsAll { names.removeUnmarked(above: libraryEnd, cage) }
    if hasEscaped { clearMarks(heapStart, floor) }
    let used = sweep(from: floor)
    // A script that keeps as much as it may is collected often: it takes steps for that, so that it can be stopped.
    charge(Int(used) >> 4)
    // Until the next collection, the heap may grow by about its present size. So it stays below three times the size in
    // use, apart from gaps that are too small.
    let room = settings.memoryLimit - Int(reuse.sweepsAll ? used : heapTop - libraryEnd)
    allowance = min(max(Int(used), settings.collectionThreshold), max(64 << 10, room / 2))
    if !takeHole(16) { startAtTop(0) }
  }

  /// Frees released scripts and unreachable objects that had outlived their run. Only between runs. O(all objects that
  /// outlive runs).
  mutating func collectTenured() {
    forgetRun()
    markFloor = heapStart
    markRoots(registers)
    names.removeUnmarked(above: libraryEnd, cage)
    clearMarks(heapStart, libraryEnd)
    tenuredInUse = Int(sweep(from: libraryEnd))
    tenuredHoles = holes
    tenuredSinceCollection = 0
    reuse.isWanted = false
    watermark = heapTop
    forgetRun()
  }

  private mutating func markRoots(_ live: Registers) {
    var slot = registers
    while slot < live {
      mark(slot.pointee)
      slot += 1
    }
    mark(globals)
    mark(errorValue)
    mark(errorOrigin.function)
    if stringMetatable != 0 { mark(Value(tag: Tag.table, stringMetatable)) }
    if hasEscaped || markFloor == heapStart { for value in kept { mark(value) } }
    for input in inputs { mark(cage.get(cage.table(globals), string: input.name)) }
    if coroutine != 0 { markObject(coroutine) }
    for (closure, original) in changedClosures {
      markObject(closure)
      markObject(original)
      markObject(cage.at(closure, as: Closure.self).pointee.prototype)
    }
    var upvalue = openUpvalues
    while upvalue != 0 {
      markObject(upvalue)
      upvalue = cage.at(upvalue, as: Upvalue.self).pointee.next
    }
    while gray != 0 {
      let object = gray
      gray = cage.load(object + 4)
      lookThrough(object)
    }
    for table in weakTables { clearUnmarked(cage.at(table)) }
    weakTables.removeAll(keepingCapacity: true)
  }

  @inline(__always)
  private mutating func mark(_ value: Value) {
    if !value.isObject { return }
    if value.isString {
      if value.handle >= markFloor { cage.at(value.handle, as: UInt32.self).pointee |= Header.mark }
      return
    }
    markObject(value.handle)
  }

  private mutating func markObject(_ object: UInt32) {
    if object < markFloor { return }
    let header = cage.at(object, as: UInt32.self)
    if header.pointee & Header.mark != 0 { return }
    header.pointee |= Header.mark
    cage.store(gray, object + 4)
    gray = object
  }

  private mutating func markRaw(_ array: UInt32) {
    if array >= markFloor { cage.at(array - 16, as: UInt32.self).pointee |= Header.mark }
  }

  private mutating func markValues(_ array: UInt32, _ count: UInt32) {
    for i in 0..<count { mark(cage.element(array, i).pointee) }
  }

  private mutating func lookThrough(_ object: UInt32) {
    switch cage.load(object, as: Header.self).kind {
    case Kind.table.rawValue: lookThroughTable(cage.at(object))
    case Kind.closure.rawValue:
      let closure = cage.at(object, as: Closure.self).pointee
      markObject(closure.prototype)
      for i in 0..<closure.upvalueCount { markObject(cage.load(object + Closure.upvaluesOffset + i * 4)) }
    case Kind.boundNative.rawValue:
      markValues(object + BoundNative.valuesOffset, cage.at(object, as: BoundNative.self).pointee.valueCount)
    case Kind.upvalue.rawValue:
      let upvalue = cage.at(object, as: Upvalue.self).pointee
      mark(cage.load(upvalue.location))
      mark(upvalue.closed)
    case Kind.prototype.rawValue: lookThroughPrototype(cage.at(object, as: Prototype.self).pointee)
    case Kind.coroutine.rawValue:
      let coroutine = cage.at(object, as: Coroutine.self).pointee
      mark(coroutine.function)
      if coroutine.resumer != 0 { markObject(coroutine.resumer) }
      markRaw(coroutine.registers)
      markRaw(coroutine.frames)
      if coroutine.registers != 0 { markValues(coroutine.registers, coroutine.registerCount) }
      var upvalue = coroutine.openUpvalues
      while upvalue != 0 {
        markObject(upvalue)
        upvalue = cage.at(upvalue, as: Upvalue.self).pointee.next
      }
    default: break
    }
  }

  private mutating func lookThroughTable(_ table: TablePointer) {
    let isWeak = weakness(table)
    if table.pointee.metatable != 0 { markObject(table.pointee.metatable) }
    if isWeak != (false, false) { weakTables.append(cage.offset(of: table)) }
    markRaw(table.pointee.array)
    if !isWeak.values { markValues(table.pointee.array, table.pointee.arrayCount) }
    guard table.pointee.nodes != emptyNodes else { return }
    markRaw(table.pointee.nodes)
    for i in 0...table.pointee.nodeMask {
      let node = cage.node(table.pointee.nodes, i)
      // A key without a value stays until the table is rebuilt, as `next` may refer to it.
      if !isWeak.keys { mark(node.pointee.key) }
      if !isWeak.values { mark(node.pointee.value) }
    }
  }

  // MARK: weak tables

  /// The value of `__mode`.
  private func weakness(_ table: TablePointer) -> (keys: Bool, values: Bool) {
    guard table.pointee.metatable != 0 else { return (false, false) }
    let mode = cage.get(cage.at(table.pointee.metatable), string: eventNames[Event.mode.rawValue])
    guard mode.isString, case let letters = cage.string(mode) else { return (false, false) }
    return (letters.contains(UInt8(ascii: "k")), letters.contains(UInt8(ascii: "v")))
  }

  /// A key that was collected. No value of a script is the same.
  private static let collectedKey = Value(tag: Tag.special, .max)

  /// Removes unmarked objects from a weak table. Strings count as values, not as objects, and stay.
  private mutating func clearUnmarked(_ table: TablePointer) {
    for i in 0..<table.pointee.arrayCount where isGone(cage.element(table.pointee.array, i).pointee) {
      cage.element(table.pointee.array, i).pointee = .none
      elementWasCleared(table, i)
    }
    guard table.pointee.nodes != emptyNodes else { return }
    for i in 0...table.pointee.nodeMask {
      let node = cage.node(table.pointee.nodes, i)
      let isKeyGone = isGone(node.pointee.key)
      if isGone(node.pointee.value) || isKeyGone { node.pointee.value = .none }
      if isKeyGone { node.pointee.key = LuaInterpreter.collectedKey }
    }
  }

  private mutating func isGone(_ value: Value) -> Bool {
    guard value.isObject, value.handle >= markFloor else { return false }
    if value.isString { mark(value) }
    return !cage.load(value.handle, as: Header.self).isMarked
  }

  // MARK: sweeping

  private mutating func lookThroughPrototype(_ prototype: Prototype) {
    for array in [
      prototype.code, prototype.constants, prototype.children, prototype.upvalues, prototype.lines, prototype.variables,
    ] {
      markRaw(array)
    }
    if prototype.environment != 0 { markObject(prototype.environment) }
    markValues(prototype.constants, prototype.constantCount)
    for i in 0..<prototype.childCount { markObject(cage.load(prototype.children + i * 4)) }
  }

  private mutating func clearMarks(_ from: UInt32, _ to: UInt32) {
    var at = from
    while at < to {
      let header = cage.at(at, as: Header.self)
      header.pointee.word &= ~Header.mark
      at += header.pointee.size
    }
  }

  /// Turns unmarked objects into holes. Returns the number of bytes in use.
  private mutating func sweep(from start: UInt32) -> UInt32 {
    var at = start
    var used: UInt32 = 0
    var hole: UInt32 = 0
    holes = Holes()
    while at < heapTop {
      let header = cage.at(at, as: Header.self).pointee
      if header.isMarked {
        cage.store(header.word & ~Header.mark, at)
        used += header.size
        if hole != 0 {
          closeHole(hole, at)
          hole = 0
        }
      } else if hole == 0 {
        hole = at
      }
      at += header.size
    }
    if hole != 0 { heapTop = hole }
    return used
  }

  /// Adds a stretch to the holes, unless it is too small.
  mutating func closeHole(_ from: UInt32, _ to: UInt32) {
    fill(from, to)
    guard to - from >= 32 else { return }
    if to - from < 4096 {
      cage.store(holes.small, from + 4)
      holes.small = from
    } else {
      cage.store(holes.large, from + 4)
      holes.large = from
    }
  }
}
