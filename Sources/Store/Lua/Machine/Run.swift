extension LuaInterpreter {
  /// Runs the closure in `slot` with the `count` arguments after it until it returns. The results begin in `slot` and
  /// end at `top`. `site` identifies the call site.
  ///
  /// Lua calls of any depth take one Swift call. Only calls from Swift code nest: metamethods, sort, gsub.
  @inline(never)
  mutating func run(_ slot: Registers, _ count: Int, _ site: Site) throws(LuaError) {
    let cage = self.cage
    var framesBefore = frames
    var pc: UInt32 = 0
    var r = slot
    var k = slot

    var entry: Registers? = slot
    var entryCount = count
    var isBoundary = false
    if suspension.pc != 0 {
      framesBefore = suspension.framesBefore
      (pc, r, k, entry) = (suspension.pc, suspension.r, suspension.k, nil)
      suspension.pc = 0
    }

    while true {
      do throws(LuaError) {
        if let slot = entry {
          entry = nil
          try enter(slot, entryCount, &pc, &r, &k)
          if isBoundary {
            frames.pointee.registers = 0
            frames.pointee.varargCount |= Frame.isBoundary
          } else {
            // An error in a metamethod can have the position of the instruction that called it.
            frames.pointee.registers = site.pc != 0 ? cage.offset(of: site.r) : 0
            frames.pointee.constants = site.pc
          }
        }
        while true {
          // No operand is used after a Swift call, so all stay in the processor's registers. The slow path reads the
          // instruction again from the heap.
          let i = Instruction(word: cage.load(pc))
          pc &+= 4
          switch i.opcode {
          case .move: r[i.a] = r[i.b]
          case .loadConstant: r[i.a] = k[i.bx]
          case .loadInteger: r[i.a] = Value(Double(i.signedBx))
          case .loadNil: for n in i.a...max(i.a, i.b) { r[n] = .none }
          case .loadBool:
            r[i.a] = Value(i.b != 0)
            if i.c != 0 { pc &+= 4 }

          case .getUpvalue: r[i.a] = cage.load(cage.upvalue(r, i.b).pointee.location)
          case .setUpvalue:
            let location = cage.upvalue(r, i.b).pointee.location
            cage.store(r[i.a], location)
            if location &- heapStart < watermark &- heapStart, r[i.a].isObject { hasEscaped = true }
          case .getGlobal:
            let value = cage.find(cage.table(globals), k[i.bx])
            if value.isNil { try carryOut(pc, r, k) } else { r[i.a] = value }
          case .getTable:
            let object = r[i.b]
            let key = r[i.c]
            var value = Value.none
            if object.isTable {
              let table = cage.table(object)
              if key.isNumber {
                let index = key.index &- 1
                if index < table.pointee.arrayCount { value = cage.element(table.pointee.array, index).pointee }
              } else if key.isString {
                value = cage.find(table, key)
              }
            }
            if value.isNil { try carryOut(pc, r, k) } else { r[i.a] = value }
          case .getField:
            let object = r[i.b]
            let value = object.isTable ? cage.find(cage.table(object), k[i.c]) : .none
            if value.isNil { try carryOut(pc, r, k) } else { r[i.a] = value }
          case .getIndex:
            let object = r[i.b]
            let index = UInt32(truncatingIfNeeded: i.c) &- 1
            var value = Value.none
            if object.isTable, case let table = cage.table(object), index < table.pointee.arrayCount {
              value = cage.element(table.pointee.array, index).pointee
            }
            if value.isNil { try carryOut(pc, r, k) } else { r[i.a] = value }

          case .getMethod:
            let object = r[i.b]
            let value = object.isTable ? cage.find(cage.table(object), k[i.c]) : .none
            if value.isNil {
              try carryOut(pc, r, k)
            } else {
              r[i.a + 1] = object
              r[i.a] = value
            }

          case .setField:
            let object = r[i.a]
            if object.isTable, case let table = cage.table(object),
              table.pointee.flags & (Table.isReadOnly | Table.isTenured) == 0,
              cage.replace(table, k[i.b], by: r[i.c])
            {
              continue
            }
            try carryOut(pc, r, k)
          case .setTable:
            let object = r[i.a]
            let key = r[i.b]
            let value = r[i.c]
            if object.isTable, key.isNumber, !value.isNil {
              let table = cage.table(object)
              let index = key.index &- 1
              let count = table.pointee.arrayCount
              if table.pointee.metatable | (table.pointee.flags & (Table.isReadOnly | Table.isTenured)) == 0 {
                if index < count {
                  cage.element(table.pointee.array, index).pointee = value
                  continue
                }
                if index == count, index < table.pointee.arraySize {
                  cage.element(table.pointee.array, index).pointee = value
                  table.pointee.arrayCount = index &+ 1
                  continue
                }
              }
            }
            try carryOut(pc, r, k)

          case .add:
            let b = r[i.b]
            let c = r[i.c]
            if b.isNumber && c.isNumber { r[i.a] = Value(b.number + c.number) } else { try carryOut(pc, r, k) }
          case .subtract:
            let b = r[i.b]
            let c = r[i.c]
            if b.isNumber && c.isNumber { r[i.a] = Value(b.number - c.number) } else { try carryOut(pc, r, k) }
          case .multiply:
            let b = r[i.b]
            let c = r[i.c]
            if b.isNumber && c.isNumber { r[i.a] = Value(b.number * c.number) } else { try carryOut(pc, r, k) }
          case .divide:
            let b = r[i.b]
            let c = r[i.c]
            if b.isNumber && c.isNumber { r[i.a] = Value(b.number / c.number) } else { try carryOut(pc, r, k) }
          case .addK:
            let b = r[i.b]
            if b.isNumber { r[i.a] = Value(b.number + k[i.c].number) } else { try carryOut(pc, r, k) }
          case .subtractK:
            let b = r[i.b]
            if b.isNumber { r[i.a] = Value(b.number - k[i.c].number) } else { try carryOut(pc, r, k) }
          case .multiplyK:
            let b = r[i.b]
            if b.isNumber { r[i.a] = Value(b.number * k[i.c].number) } else { try carryOut(pc, r, k) }
          case .divideK:
            let b = r[i.b]
            if b.isNumber { r[i.a] = Value(b.number / k[i.c].number) } else { try carryOut(pc, r, k) }
          case .modulo:
            let rest = r[i.b].wholeRemainder(by: r[i.c])
            if rest < 0 { try carryOut(pc, r, k) } else { r[i.a] = Value(Double(rest)) }
          case .moduloK:
            let rest = r[i.b].wholeRemainder(by: k[i.c])
            if rest < 0 { try carryOut(pc, r, k) } else { r[i.a] = Value(Double(rest)) }
          case .negate:
            let b = r[i.b]
            if b.isNumber { r[i.a] = Value(-b.number) } else { try carryOut(pc, r, k) }
          case .not: r[i.a] = Value(r[i.b].isFalsy)
          case .length:
            let b = r[i.b]
            if b.isTable, case let table = cage.table(b),
              table.pointee.flags & (Table.hasHoles | Table.hasNumberKeys) == 0
            {
              r[i.a] = Value(Double(table.pointee.arrayCount))
            } else if b.isString {
              r[i.a] = Value(Double(cage.load(b.handle &+ 4, as: UInt32.self)))
            } else {
              try carryOut(pc, r, k)
            }

          case .jump: pc &+= UInt32(bitPattern: i.jump) &* 4
          case .loop:
            pc &+= UInt32(bitPattern: i.jump) &* 4
            steps &-= 1
            if steps < 0 { try checkpoint(live(r), canSuspend: true) }

          case .equal:
            let a = r[i.a]
            let b = r[i.b]
            if a.isNumber && b.isNumber {
              branch(a.number == b.number, i, cage, &pc)
            } else {
              pc = try compare(pc, r, k)
            }
          case .less:
            let a = r[i.a]
            let b = r[i.b]
            if a.isNumber && b.isNumber {
              branch(a.number < b.number, i, cage, &pc)
            } else {
              pc = try compare(pc, r, k)
            }
          case .lessEqual:
            let a = r[i.a]
            let b = r[i.b]
            if a.isNumber && b.isNumber {
              branch(a.number <= b.number, i, cage, &pc)
            } else {
              pc = try compare(pc, r, k)
            }
          case .equalK:
            let a = r[i.a]
            let b = k[i.b]
            if !a.isNumber && a.isSame(as: b) {
              branch(true, i, cage, &pc)
            } else if a.isNumber && b.isNumber {
              branch(a.number == b.number, i, cage, &pc)
            } else if !a.mayEqual(b) {
              branch(false, i, cage, &pc)
            } else {
              pc = try compare(pc, r, k)
            }
          case .lessK:
            let a = r[i.a]
            if a.isNumber { branch(a.number < k[i.b].number, i, cage, &pc) } else { pc = try compare(pc, r, k) }
          case .lessEqualK:
            let a = r[i.a]
            if a.isNumber { branch(a.number <= k[i.b].number, i, cage, &pc) } else { pc = try compare(pc, r, k) }
          case .greaterK:
            let a = r[i.a]
            if a.isNumber { branch(a.number > k[i.b].number, i, cage, &pc) } else { pc = try compare(pc, r, k) }
          case .greaterEqualK:
            let a = r[i.a]
            if a.isNumber { branch(a.number >= k[i.b].number, i, cage, &pc) } else { pc = try compare(pc, r, k) }
          case .test: branch(!r[i.a].isFalsy, i, cage, &pc)
          case .testSet:
            let b = r[i.b]
            if !b.isFalsy == (i.c != 0) { r[i.a] = b }
            branch(!b.isFalsy, i, cage, &pc)

          case .call:
            let slot = r + i.a
            if slot.pointee.isClosure {
              try enter(slot, i.b != 0 ? i.b &- 1 : top - slot - 1, &pc, &r, &k)
            } else if slot.pointee.isNative {
              let count = try callNative(slot, i.b != 0 ? i.b &- 1 : top - slot - 1)
              let i = Instruction(word: cage.load(pc &- 4))
              fit(r + i.a, count, i.c)
            } else {
              try carryOut(pc, r, k)
            }
          case .tailCall:
            let slot = r + i.a
            let count = i.b != 0 ? i.b &- 1 : top - slot - 1
            if slot.pointee.isClosure {
              if i.c & 1 != 0 { closeUpvalues(r) }
              r.update(from: slot, count: count &+ 1)
              // As if the caller had called.
              let frame = frames.pointee
              frames -= 1
              let target = r
              pc = frame.pc
              r = cage.at(frame.registers)
              k = cage.at(frame.constants)
              try enter(target, count, &pc, &r, &k)
              frames.pointee.varargCount |= Frame.isTailCall | (frame.varargCount & Frame.isBoundary)
            } else {
              directSlot = slot
              top = slot + (try callOther(slot, count, Site(pc: pc, r: r)))
            }

          case .return1:
            let value = r[i.a]
            let slot = r
            let frame = frames.pointee
            frames -= 1
            slot.pointee = value
            if frame.pc == 0 {
              top = slot + 1
              if frame.varargCount & Frame.isBoundary == 0 { return }
              let next = comeBack(slot, 1)
              (pc, r, k) = (next.pc, next.r, next.k)
              continue
            }
            pc = frame.pc
            r = cage.at(frame.registers)
            k = cage.at(frame.constants)
            let wanted = Instruction(word: cage.load(pc &- 4)).c
            if wanted != 2 { fit(slot, 1, wanted) }
          case .return0:
            let slot = r
            let frame = frames.pointee
            frames -= 1
            if frame.pc == 0 {
              top = slot
              if frame.varargCount & Frame.isBoundary == 0 { return }
              let next = comeBack(slot, 0)
              (pc, r, k) = (next.pc, next.r, next.k)
              continue
            }
            pc = frame.pc
            r = cage.at(frame.registers)
            k = cage.at(frame.constants)
            fit(slot, 0, Instruction(word: cage.load(pc &- 4)).c)
          case .return:
            let from = r + i.a
            let count = i.b != 0 ? i.b &- 1 : top - from
            let frame = frames.pointee
            let slot = r - (i.c & 2 != 0 ? Int(frame.varargCount & Frame.countMask) + 1 : 0)
            frames -= 1
            if i.c & 1 != 0 { closeUpvalues(r) }
            slot.update(from: from, count: count)
            if frame.pc == 0 {
              top = slot + count
              if frame.varargCount & Frame.isBoundary == 0 { return }
              let next = comeBack(slot, count)
              (pc, r, k) = (next.pc, next.r, next.k)
              continue
            }
            pc = frame.pc
            r = cage.at(frame.registers)
            k = cage.at(frame.constants)
            fit(slot, count, Instruction(word: cage.load(pc &- 4)).c)

          case .forPrepare:
            if try !prepareLoop(r + i.a, Site(pc: pc, r: r)) {
              pc &+= UInt32(truncatingIfNeeded: Instruction(word: cage.load(pc &- 4)).bx) &* 4
            }
          case .forLoop:
            let base = r + i.a
            let step = base[2].number
            let next = base[0].number + step
            if step > 0 ? next <= base[1].number : base[1].number <= next {
              base[0] = Value(next)
              base[3] = Value(next)
              pc &-= UInt32(truncatingIfNeeded: i.bx) &* 4
              steps &-= 1
              if steps < 0 { try checkpoint(live(r), canSuspend: true) }
            }
          case .forEach:
            let base = r + i.a
            let iterator = base[0]
            if iterator.isNative, i.c <= 3, base[1].isTable, try stepNatively(base, iterator, i.c) {
              if base[4].isNil {
                pc &+= 8
              } else {
                base[2] = base[4]
                pc &+= UInt32(bitPattern: Instruction(word: cage.load(pc &+ 4)).jump) &* 4 &+ 8
                steps &-= 1
                if steps < 0 { try checkpoint(live(r), canSuspend: true) }
              }
              continue
            }
            (base + 4).update(from: base, count: 3)
            if iterator.isClosure {
              try enter(base + 4, 2, &pc, &r, &k)
            } else {
              directSlot = base + 4
              fit(base + 4, try callOther(base + 4, 2, Site(pc: pc, r: r)), Instruction(word: cage.load(pc &- 4)).c)
            }
          case .forEachTest:
            let base = r + i.a
            if base[4].isNil { pc &+= 4 } else { base[2] = base[4] }

          case .setList:
            try carryOut(pc, r, k)
            if Instruction(word: cage.load(pc &- 4)).c == 0 { pc &+= 4 }
          case .vararg: try expandArguments(pc, r)
          case .setGlobal, .getEnvironment, .setEnvironment, .setIndex, .newTable, .power, .powerK, .concat, .close,
            .closure:
            try carryOut(pc, r, k)

          case .illegal2, .illegal3, .illegal4, .illegal5: throw fail("illegal instruction", at: nil)
          }
        }
      } catch {
        let next = try recover(error, slot, framesBefore, pc, r, k)
        (pc, r, k, entry, entryCount, isBoundary) = (next.pc, next.r, next.k, next.entry, next.count, true)
      }
    }
  }

  /// Takes the jump in the next word, or skips it.
  @inline(__always)
  func branch(_ holds: Bool, _ i: Instruction, _ cage: Cage, _ pc: inout UInt32) {
    pc &+= holds == (i.c != 0) ? UInt32(bitPattern: Instruction(word: cage.load(pc)).jump) &* 4 &+ 4 : 4
  }

  /// One step of `pairs` or `ipairs` without a call. False for any other iterator.
  @inline(__always)
  private mutating func stepNatively(_ base: Registers, _ iterator: Value, _ wanted: Int) throws(LuaError) -> Bool {
    let table = cage.table(base[1])
    if iterator.handle == Native.next.rawValue {
      var position: UInt32 = 0
      if !base[3].isNil {
        position = UInt32(truncatingIfNeeded: base[3].bits)
      } else if !base[2].isNil {
        return false
      }
      if let pair = cage.pair(table, after: position) {
        base[4] = pair.key
        base[5] = pair.value
        base[3] = Value(tag: Tag.native, pair.position)
        steps &-= Int((pair.position &- position) &>> 4)
      } else {
        base[4] = .none
      }
      return true
    }
    guard iterator.handle == Native.ipairsStep.rawValue, base[2].isNumber else { return false }
    let index = base[2].index &+ 1
    let value = cage.get(table, index: index)
    base[4] = value.isNil ? .none : Value(Double(index))
    base[5] = value
    return true
  }
}
