/// table.sort. The order of equal elements depends on the algorithm, and scripts may depend on that order. So this is
/// the algorithm of the C implementation: quicksort with the median of three, the pivot next to the end, and the
/// smaller part first. Its worst case is quadratic, and counts as steps.
enum TableSort {
  static func sort(_ table: TablePointer, _ count: Int, _ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError)
  {
    if !a[1].isNil, !a[1].isFunction { throw lua.badArgument(a, 1, expected: "function") }
    guard count > 1 else { return }
    try lua.checkWritable(table, a.site)
    lua.depth += 1
    defer { lua.depth -= 1 }
    guard lua.depth <= LuaInterpreter.depthMax else { throw lua.fail("C stack overflow", at: a.site) }
    // The comparison may reach the table and change it: a copy is sorted, which a register keeps alive.
    let copy = try lua.makeTable(arraySize: UInt32(count))
    let values = lua.cage.element(lua.cage.table(copy).pointee.array, 0)
    for i in 0..<count { values[i] = lua.cage.get(table, index: UInt32(truncatingIfNeeded: i + 1)) }
    lua.cage.table(copy).pointee.arrayCount = UInt32(count)
    try lua.reach(a.above + 8)
    a.above.pointee = copy
    let sorting = Sorting(values: values, count: count, order: a[1], slot: a.above + 1)
    do throws(LuaError) {
      try sort(&lua, sorting, 0, count - 1)
    } catch {
      // pcall shows the partly sorted table.
      if error == .raised { try putBack(sorting, a, &lua) }
      throw error
    }
    try putBack(sorting, a, &lua)
  }

  private static func putBack(_ sorting: Sorting, _ a: LuaArguments, _ lua: inout LuaInterpreter) throws(LuaError) {
    let table = lua.cage.table(a[0])
    for i in 0..<sorting.count { try lua.set(table, index: UInt32(truncatingIfNeeded: i + 1), sorting.values[i]) }
  }

  private struct Sorting {
    let values: Registers
    let count: Int
    let order: Value
    /// The value to compare with. Calls use the registers above it.
    let slot: Registers

    /// A comparison that contradicts itself leads beyond the ends.
    @inline(__always) subscript(i: Int) -> Value { i >= 0 && i < count ? values[i] : .none }
    @inline(__always) func swap(_ i: Int, _ j: Int) {
      guard max(i, j) < count, min(i, j) >= 0 else { return }
      let value = values[i]
      values[i] = values[j]
      values[j] = value
    }
  }

  @inline(__always)
  private static func comesBefore(_ x: Value, _ y: Value, _ sorting: Sorting, _ lua: inout LuaInterpreter)
    throws(LuaError) -> Bool
  {
    let slot = sorting.slot + 1
    if sorting.order.isNil {
      if x.isNumber, y.isNumber { return x.number < y.number }
      // Comparisons of long texts take steps.
      try lua.spend(steps: 0)
      return try lua.isLess(x, y, Site(pc: 0, r: slot))
    }
    slot[0] = sorting.order
    slot[1] = x
    slot[2] = y
    let site = Site(pc: 0, r: slot + 3)
    if sorting.order.isClosure { try lua.run(slot, 2, site) } else { lua.top = slot + (try lua.call(slot, 2, site)) }
    return lua.top > slot && !slot[0].isFalsy
  }

  /// With the interpreter first, the optimizer assigns registers better: a comparison takes fewer instructions.
  private static func sort(_ lua: inout LuaInterpreter, _ v: Sorting, _ from: Int, _ to: Int) throws(LuaError) {
    var low = from
    var high = to
    while low < high {
      try lua.pay(high - low, v.slot + 8)
      if try comesBefore(v[high], v[low], v, &lua) { v.swap(low, high) }
      if high - low == 1 { return }
      let middle = (low + high + 2) / 2 - 1
      if try comesBefore(v[middle], v[low], v, &lua) {
        v.swap(middle, low)
      } else if try comesBefore(v[high], v[middle], v, &lua) {
        v.swap(middle, high)
      }
      if high - low == 2 { return }
      let pivot = v[middle]
      v.slot.pointee = pivot
      v.swap(middle, high - 1)
      var i = low
      var j = high - 1
      while true {
        i += 1
        while try comesBefore(v[i], pivot, v, &lua) {
          guard i <= high else { throw lua.fail("invalid order function for sorting") }
          i += 1
        }
        j -= 1
        while try comesBefore(pivot, v[j], v, &lua) {
          guard j >= low else { throw lua.fail("invalid order function for sorting") }
          j -= 1
        }
        if j < i { break }
        v.swap(i, j)
      }
      v.swap(high - 1, i)
      if i - low < high - i {
        try sort(&lua, v, low, i - 1)
        low = i + 1
      } else {
        try sort(&lua, v, i + 1, high)
        high = i - 1
      }
    }
  }
}
