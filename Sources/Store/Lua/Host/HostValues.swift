// How host functions read their arguments, and make and read tables.

/// The bytes of a string, in the host's memory or the interpreter's.
package struct LuaBytes {
  let start: UnsafeRawPointer
  let count: Int
}

extension LuaInterpreter {
  // MARK: arguments

  /// Whatever the type; a string that spells a number counts as one.
  package mutating func number(_ a: LuaArguments, _ i: Int) throws(LuaError) -> Double {
    if a[i].isNumber { return a[i].number }
    guard let number = cage.number(a[i]) else { throw badArgument(a, i, expected: "number") }
    return number
  }

  /// Whole, and within ± 9·10¹⁵, so that the sum of some does not overflow. A value beyond 64 bits is far below 0, as
  /// in C on x86-64.
  @inline(never)
  package mutating func integer(_ a: LuaArguments, _ i: Int) throws(LuaError) -> Int {
    let value = try number(a, i)
    return abs(value) < 0x1p63 ? Int(max(-9e15, min(9e15, value))) : -9_000_000_000_000_000
  }

  /// As a C function has it that takes an `int`: the lowest 32 bits count.
  @inline(never)
  mutating func int(_ a: LuaArguments, _ i: Int) throws(LuaError) -> Int {
    let value = try number(a, i)
    return abs(value) < 0x1p63 ? Int(Int32(truncatingIfNeeded: Int(value))) : 0
  }

  /// The bytes of a string, or of a number as text. Valid until Lua code runs, a NUL follows them.
  @inline(never)
  package mutating func string(_ a: LuaArguments, _ i: Int) throws(LuaError) -> UnsafeRawBufferPointer {
    if a[i].isNumber { a.replace(i, try makeString(a[i].number)) }
    guard a[i].isString else { throw badArgument(a, i, expected: "string") }
    return cage.string(a[i])
  }

  /// Stores the bytes of each argument, in order. Whole numbers are replaced by their digits. Stops and returns false
  /// at the first argument of another kind.
  ///
  /// - Parameter texts: has room for all arguments
  package mutating func texts(_ a: LuaArguments, into texts: UnsafeMutablePointer<LuaBytes>) throws(LuaError) -> Bool {
    let cage: Cage = self.cage
    var i = 0
    while i < a.count {
      if !a.slot[i &+ 1].isString, try !spellWholeNumber(a.slot + (i &+ 1)) { return false }
      let bytes: UnsafeRawBufferPointer = cage.string(a.slot[i &+ 1])
      texts[i] = LuaBytes(start: bytes.baseAddress.unsafelyUnwrapped, count: bytes.count)
      i &+= 1
    }
    return true
  }

  @inline(never)
  private mutating func spellWholeNumber(_ slot: Registers) throws(LuaError) -> Bool {
    guard let whole = slot.pointee.asNumber.flatMap(Int64.init(exactly:)) else { return false }
    let count: Int = formatInteger(whole, scratch.assumingMemoryBound(to: UInt8.self))
    slot.pointee = try makeString(UnsafeRawBufferPointer(start: scratch, count: count))
    return true
  }

  @inline(never)
  mutating func table(_ a: LuaArguments, _ i: Int) throws(LuaError) -> TablePointer {
    guard a[i].isTable else { throw badArgument(a, i, expected: "table") }
    return cage.table(a[i])
  }

  // MARK: results

  package mutating func give(_ a: LuaArguments) -> Int { 0 }
  package mutating func give(_ a: LuaArguments, _ value: LuaValue) -> Int { a.give(value) }
  package mutating func give(_ a: LuaArguments, _ values: [LuaValue]) throws(LuaError) -> Int {
    guard values.count < LuaInterpreter.resultsMax else { throw fail("too many results") }
    try reach(a.slot + values.count + 8)
    for (i, value) in values.enumerated() { a.slot[i] = value }
    return values.count
  }

  /// How many values one function may return.
  static let resultsMax = 8000

  // MARK: values

  /// The bytes of a string value; nothing for any other. Valid as long as the value is.
  package mutating func bytes(_ value: LuaValue) -> UnsafeRawBufferPointer {
    value.isString ? cage.string(value) : UnsafeRawBufferPointer(start: nil, count: 0)
  }
  package mutating func text(_ value: LuaValue) -> String { String(decoding: bytes(value), as: UTF8.self) }
  /// The number that a value is or spells.
  package mutating func number(_ value: LuaValue) -> Double? { cage.number(value) }
  package mutating func areEqual(_ a: LuaValue, _ b: LuaValue) -> Bool { cage.areEqual(a, b) }

  /// Creates a table. The sizes are hints. As in the C implementation, they can affect the order of `pairs`, so omit
  /// them where Redis gives none.
  package mutating func makeTable(listCount: Int = 0, fieldCount: Int = 0) throws(LuaError) -> LuaValue {
    guard listCount >= 0, fieldCount >= 0, listCount < 1 << 27, fieldCount < 1 << 26 else { throw .outOfMemory }
    return try makeTable(arraySize: UInt32(listCount), nodeCount: UInt32(fieldCount))
  }

  /// A list of strings.
  package mutating func makeTable(list: [[UInt8]]) throws(LuaError) -> LuaValue {
    let table = try makeTable(listCount: list.count)
    for (i, item) in list.enumerated() { try setItem(table, i + 1, try makeString(item)) }
    return table
  }

  /// A list of strings.
  @inline(never)
  package mutating func makeList(_ items: UnsafePointer<LuaBytes>, count: Int) throws(LuaError) -> LuaValue {
    guard count >= 0, count < 1 << 27 else { throw .outOfMemory }
    let size = UInt32(truncatingIfNeeded: count)
    let list: Value = try makeList(size: size)
    let table: TablePointer = cage.table(list)
    var place: UInt32 = 0
    while place < size {
      let string: Value = try makeString(items[Int(place)])
      cage.element(table.pointee.array, place).pointee = string
      place &+= 1
    }
    table.pointee.arrayCount = size
    return list
  }

  // MARK: tables, without metamethods

  /// nil if `table` is not a table or the key is missing.
  package mutating func get(_ table: LuaValue, _ key: LuaValue) -> LuaValue {
    table.isTable ? cage.get(cage.table(table), key) : .none
  }
  package mutating func getItem(_ table: LuaValue, _ index: Int) -> LuaValue { get(table, .number(index)) }
  package mutating func getField(_ table: LuaValue, _ name: StaticString) -> LuaValue {
    guard table.isTable, cage.table(table).pointee.nodes != emptyNodes, let key = fieldName(name) else { return .none }
    return cage.get(cage.table(table), string: key)
  }

  package mutating func set(_ table: LuaValue, _ key: LuaValue, _ value: LuaValue) throws(LuaError) {
    guard table.isTable else { throw fail("table expected") }
    try set(cage.table(table), key, value)
  }
  /// `index` counts from 1.
  package mutating func setItem(_ table: LuaValue, _ index: Int, _ value: LuaValue) throws(LuaError) {
    guard table.isTable else { throw fail("table expected") }
    if index > 0, index < 1 << 31 {
      try checkWritable(cage.table(table))
      try set(cage.table(table), index: UInt32(index), value)
    } else {
      try set(cage.table(table), .number(index), value)
    }
  }
  package mutating func setField(_ table: LuaValue, _ name: StaticString, _ value: LuaValue) throws(LuaError) {
    guard let key = fieldName(name) else { throw .outOfMemory }
    try set(table, key, value)
  }

  private mutating func fieldName(_ name: StaticString) -> Value? {
    let bytes = UnsafeRawBufferPointer(start: name.utf8Start, count: name.utf8CodeUnitCount)
    if let known = names.find(bytes, cage) { return known }
    return isSettingUp ? try? intern(bytes) : try? makeString(bytes)
  }

  /// `#table`, without looking at the elements.
  package mutating func length(_ table: LuaValue) -> Int { table.isTable ? Int(cage.length(cage.table(table))) : 0 }

  /// The pair after a position, in the order of `pairs`; 0 begins. Nil at the end.
  package mutating func next(_ table: LuaValue, after position: UInt32) -> (
    key: LuaValue, value: LuaValue, position: UInt32
  )? {
    table.isTable ? cage.pair(cage.table(table), after: position) : nil
  }

  /// The metatable of a table or a string; nil if it has none.
  package func metatable(of value: LuaValue) -> LuaValue {
    let table = metatable(value)
    return table == 0 ? .none : Value(tag: Tag.table, table)
  }

  /// Takes steps for work that a host function does on a script's behalf: an element or 16 bytes each. Throws if none
  /// are left. Garbage may be collected.
  package mutating func payForWork(_ steps: Int, _ a: LuaArguments) throws(LuaError) {
    try pay(min(steps, 1 << 40) << 4, a.above)
  }
}
