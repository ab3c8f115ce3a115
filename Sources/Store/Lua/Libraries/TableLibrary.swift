/// The `table` library. Sorting is in `TableSort`.
enum TableLibrary {
  static func call(_ function: Native, _ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) -> Int {
    // As in the C implementation, the separator is looked at first.
    if function == .tableConcat, !a[1].isNil { _ = try lua.string(a, 1) }
    let table = try lua.table(a, 0)
    let count = Int(lua.cage.length(table))
    switch function {
    case .tableInsert:
      try lua.checkWritable(table, a.site)
      try insert(a, table, count, &lua)
      return 0
    case .tableRemove:
      let position = a[1].isNil ? count : try lua.int(a, 1)
      guard position >= 1, position <= count else { return 0 }
      try lua.checkWritable(table, a.site)
      try lua.pay(count - position, a.above)
      let removed = lua.cage.get(table, index: UInt32(position))
      for i in position..<count { try lua.set(table, index: UInt32(i), lua.cage.get(table, index: UInt32(i + 1))) }
      try lua.set(table, index: UInt32(count), .none)
      return a.give(removed)
    case .tableConcat: return a.give(try concatenate(table, count, a, &lua))
    case .tableSort:
      try TableSort.sort(table, count, a, &lua)
      return 0
    case .tableGetn: return a.give(Value(Double(count)))
    case .tableMaxn:
      var largest = 0.0
      var position: UInt32 = 0
      while let pair = lua.cage.pair(table, after: position) {
        if pair.key.isNumber, pair.key.number > largest { largest = pair.key.number }
        position = pair.position
      }
      try lua.pay(Int(position), a.above)
      return a.give(Value(largest))
    case .tableSetn: throw lua.fail("'setn' is obsolete")
    default: return try forEach(function, a, &lua)
    }
  }

  private static func insert(_ a: LuaArguments, _ table: TablePointer, _ count: Int, _ lua: inout LuaInterpreter)
    throws(LuaError)
  {
    switch a.count {
    case 2: try lua.set(table, index: UInt32(count + 1), a[1])
    case 3:
      let position = try lua.int(a, 1)
      try lua.pay(count - max(0, min(position, count)), a.above)
      // Positions far below 1 are skipped, as the position may be -2³¹ and there is nothing to move.
      let last = max(position, -1024)
      var i = max(count + 1, last)
      while i > last {
        try lua.set(table, Value(Double(i)), lua.cage.get(table, Value(Double(i - 1))), a.site)
        i -= 1
      }
      try lua.set(table, Value(Double(position)), a[2], a.site)
    default: throw lua.fail("wrong number of arguments to 'insert'")
    }
  }

  /// table.foreach and foreachi: until the function returns something.
  private static func forEach(_ function: Native, _ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError)
    -> Int
  {
    guard a[1].isFunction else { throw lua.badArgument(a, 1, expected: "function") }
    var position: UInt32 = 0
    while true {
      try lua.spend(steps: 1)
      // The table is looked up again each time, as the function may change it.
      let table = lua.cage.table(a[0])
      var pair: (key: Value, value: Value, position: UInt32)?
      if function == .tableForeach {
        pair = lua.cage.pair(table, after: position)
      } else if position < lua.cage.length(table) {
        pair = (Value(Double(position + 1)), lua.cage.get(table, index: position + 1), position + 1)
      }
      guard let pair else {
        lua.chargeForWalk(a[0])
        return 0
      }
      position = pair.position
      let slot = a.above
      slot[0] = a[1]
      slot[1] = pair.key
      slot[2] = pair.value
      if try lua.call(slot, 2, a.site) > 0, !slot[0].isNil { return a.give(slot[0]) }
    }
  }

  /// table.concat, in two passes: how long it gets, then the bytes.
  private static func concatenate(_ table: TablePointer, _ count: Int, _ a: LuaArguments, _ lua: inout LuaInterpreter)
    throws(LuaError)
    -> Value
  {
    let separator = a[1].isNil ? UnsafeRawBufferPointer(start: nil, count: 0) : try lua.string(a, 1)
    let first = a[2].isNil ? 1 : try lua.int(a, 2)
    let last = a[3].isNil ? count : try lua.int(a, 3)
    guard first <= last else { return try lua.makeLiteral("") }
    var total = 0
    // First, as a script may catch an error and try again.
    try lua.pay(min(last - first, count), a.above)
    for i in first...last {
      let value = lua.cage.get(table, Value(Double(i)))
      if value.isString {
        total += Int(lua.cage.load(value.handle &+ 4, as: UInt32.self))
      } else if value.isNumber {
        total += format(value.number, lua.scratch.assumingMemoryBound(to: UInt8.self))
      } else {
        throw lua.fail("invalid value (\(value.type.name)) at index \(i) in table for 'concat'")
      }
      if i < last { total += separator.count }
      guard total <= lua.settings.textLengthMax else { throw lua.tooLong() }
    }
    let string = try lua.beginString(total)
    var out = UnsafeMutableRawPointer(lua.stringBytes(string))
    for i in first...last {
      let value = lua.cage.get(table, Value(Double(i)))
      if value.isString {
        let bytes = lua.cage.string(value)
        out.copyMemory(from: bytes.baseAddress.unsafelyUnwrapped, byteCount: bytes.count)
        out += bytes.count
      } else {
        let count = format(value.number, lua.scratch.assumingMemoryBound(to: UInt8.self))
        out.copyMemory(from: lua.scratch, byteCount: count)
        out += count
      }
      if i < last, let from = separator.baseAddress {
        out.copyMemory(from: from, byteCount: separator.count)
        out += separator.count
      }
    }
    return lua.finishString(string)
  }
}
