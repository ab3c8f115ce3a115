// table.sort. The order of equal elements depends on the algorithm, and scripts may depend on that order. So this is the algorithm of the C
// implementation: quicksort with the median of three, the pivot next to the end, and the smaller part first. Its worst case is quadratic,
// and counts as steps.

extension LuaInterpreter {
  mutating func sort(_ table: TablePointer, _ count: Int, _ a: LuaArguments) throws(LuaError) {
    if !a[1].isNil, !a[1].isFunction { throw badArgument(a, 1, expected: "function") }
    guard count > 1 else { return }
    try checkWritable(table, a.site)
    depth += 1
    defer { depth -= 1 }
    guard depth <= LuaInterpreter.depthMax else { throw fail("C stack overflow", at: a.site) }
    // The comparison may reach the table and change it: a copy is sorted, which a register keeps alive.
    let copy = try makeTable(arraySize: UInt32(count))
    let values = cage.element(cage.table(copy).pointee.array, 0)
    for i in 0..<count { values[i] = cage.get(table, index: UInt32(i + 1)) }
    cage.table(copy).pointee.arrayCount = UInt32(count)
    try reach(a.above + 8)
    a.above.pointee = copy
    let sorting = Sorting(values: values, count: count, order: a[1], slot: a.above + 1)
    do throws(LuaError) {
      try sort(sorting, 0, count - 1)
    } catch {
      // pcall shows the partly sorted table.
      if error == .raised { try putBack(sorting, a) }
      throw error
    }
    try putBack(sorting, a)
  }

  private mutating func putBack(_ sorting: Sorting, _ a: LuaArguments) throws(LuaError) {
    let table = cage.table(a[0])
    for i in 0..<sorting.count { try set(table, index: UInt32(i + 1), sorting.values[i]) }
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
  private mutating func comesBefore(_ x: Value, _ y: Value, _ sorting: Sorting) throws(LuaError) -> Bool {
    let slot = sorting.slot + 1
    if sorting.order.isNil {
      if x.isNumber, y.isNumber { return x.number < y.number }
      // Comparisons of long texts take steps.
      try spend(steps: 0)
      return try isLess(x, y, Site(pc: 0, r: slot))
    }
    slot[0] = sorting.order
    slot[1] = x
    slot[2] = y
    let site = Site(pc: 0, r: slot + 3)
    if sorting.order.isClosure { try run(slot, 2, site) } else { top = slot + (try call(slot, 2, site)) }
    return top > slot && !slot[0].isFalsy
  }

  private mutating func sort(_ v: Sorting, _ from: Int, _ to: Int) throws(LuaError) {
    var low = from
    var high = to
    while low < high {
      try pay(high - low, v.slot + 8)
      if try comesBefore(v[high], v[low], v) { v.swap(low, high) }
      if high - low == 1 { return }
      let middle = (low + high + 2) / 2 - 1
      if try comesBefore(v[middle], v[low], v) {
        v.swap(middle, low)
      } else if try comesBefore(v[high], v[middle], v) {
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
        while try comesBefore(v[i], pivot, v) {
          guard i <= high else { throw fail("invalid order function for sorting") }
          i += 1
        }
        j -= 1
        while try comesBefore(pivot, v[j], v) {
          guard j >= low else { throw fail("invalid order function for sorting") }
          j -= 1
        }
        if j < i { break }
        v.swap(i, j)
      }
      v.swap(high - 1, i)
      if i - low < high - i {
        try sort(v, low, i - 1)
        low = i + 1
      } else {
        try sort(v, i + 1, high)
        high = i - 1
      }
    }
  }
}
