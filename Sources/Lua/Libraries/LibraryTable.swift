extension LuaInterpreter {
  mutating func callTable(_ function: Native, _ a: LuaArguments) throws(LuaError) -> Int {
    // As in the C implementation, the separator is looked at first.
    if function == .tableConcat, !a[1].isNil { _ = try string(a, 1) }
    let table = try self.table(a, 0)
    let count = Int(cage.length(table))
    switch function {
    case .tableInsert:
      try checkWritable(table, a.site)
      try insert(a, table, count)
      return 0
    case .tableRemove:
      let position = a[1].isNil ? count : try int(a, 1)
      guard position >= 1, position <= count else { return 0 }
      try checkWritable(table, a.site)
      try pay(count - position, a.above)
      let removed = cage.get(table, index: UInt32(position))
      for i in position..<count { try set(table, index: UInt32(i), cage.get(table, index: UInt32(i + 1))) }
      try set(table, index: UInt32(count), .none)
      return a.give(removed)
    case .tableConcat: return a.give(try concatenate(table, count, a))
    case .tableSort:
      try sort(table, count, a)
      return 0
    case .tableGetn: return a.give(Value(Double(count)))
    case .tableMaxn:
      var largest = 0.0
      var position: UInt32 = 0
      while let pair = cage.pair(table, after: position) {
        if pair.key.isNumber, pair.key.number > largest { largest = pair.key.number }
        position = pair.position
      }
      try pay(Int(position), a.above)
      return a.give(Value(largest))
    case .tableSetn: throw fail("'setn' is obsolete")
    default: return try forEach(function, a)
    }
  }

  private mutating func insert(_ a: LuaArguments, _ table: TablePointer, _ count: Int) throws(LuaError) {
    switch a.count {
    case 2: try set(table, index: UInt32(count + 1), a[1])
    case 3:
      let position = try int(a, 1)
      try pay(count - max(0, min(position, count)), a.above)
      // Positions far below 1 are skipped, as the position may be -2³¹ and there is nothing to move.
      let last = max(position, -1024)
      var i = max(count + 1, last)
      while i > last {
        try set(table, Value(Double(i)), cage.get(table, Value(Double(i - 1))), a.site)
        i -= 1
      }
      try set(table, Value(Double(position)), a[2], a.site)
    default: throw fail("wrong number of arguments to 'insert'")
    }
  }

  /// table.foreach and foreachi: until the function returns something.
  private mutating func forEach(_ function: Native, _ a: LuaArguments) throws(LuaError) -> Int {
    guard a[1].isFunction else { throw badArgument(a, 1, expected: "function") }
    var position: UInt32 = 0
    while true {
      try spend(steps: 1)
      // The table is looked up again each time, as the function may change it.
      let table = cage.table(a[0])
      var pair: (key: Value, value: Value, position: UInt32)?
      if function == .tableForeach {
        pair = cage.pair(table, after: position)
      } else if position < cage.length(table) {
        pair = (Value(Double(position + 1)), cage.get(table, index: position + 1), position + 1)
      }
      guard let pair else {
        chargeForWalk(a[0])
        return 0
      }
      position = pair.position
      let slot = a.above
      slot[0] = a[1]
      slot[1] = pair.key
      slot[2] = pair.value
      if try call(slot, 2, a.site) > 0, !slot[0].isNil { return a.give(slot[0]) }
    }
  }

  /// table.concat, in two passes: how long it gets, then the bytes.
  private mutating func concatenate(_ table: TablePointer, _ count: Int, _ a: LuaArguments) throws(LuaError) -> Value {
    let separator = a[1].isNil ? UnsafeRawBufferPointer(start: nil, count: 0) : try string(a, 1)
    let first = a[2].isNil ? 1 : try int(a, 2)
    let last = a[3].isNil ? count : try int(a, 3)
    guard first <= last else { return try makeLiteral("") }
    var total = 0
    // First, as a script may catch an error and try again.
    try pay(min(last - first, count), a.above)
    for i in first...last {
      let value = cage.get(table, Value(Double(i)))
      if value.isString {
        total += Int(cage.load(value.handle &+ 4, as: UInt32.self))
      } else if value.isNumber {
        total += format(value.number, scratch.assumingMemoryBound(to: UInt8.self))
      } else {
        throw fail("invalid value (\(value.type.name)) at index \(i) in table for 'concat'")
      }
      if i < last { total += separator.count }
      guard total <= settings.textLengthMax else { throw tooLong() }
    }
    let string = try beginString(total)
    var out = UnsafeMutableRawPointer(stringBytes(string))
    for i in first...last {
      let value = cage.get(table, Value(Double(i)))
      if value.isString {
        let bytes = cage.string(value)
        out.copyMemory(from: bytes.baseAddress.unsafelyUnwrapped, byteCount: bytes.count)
        out += bytes.count
      } else {
        let count = format(value.number, scratch.assumingMemoryBound(to: UInt8.self))
        out.copyMemory(from: scratch, byteCount: count)
        out += count
      }
      if i < last, let from = separator.baseAddress {
        out.copyMemory(from: from, byteCount: separator.count)
        out += separator.count
      }
    }
    return finishString(string)
  }
}
