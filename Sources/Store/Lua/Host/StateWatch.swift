/// Tells whether the variables that some kept functions share have changed. It only reads the heap, so the host may ask
/// while a run pauses.
package struct LuaStateTracker {
  /// Comparing more would hold up the host. Such a state always counts as changed.
  private static let valuesMax: Int = 100_000

  private let cage: Cage
  /// The standard libraries end here. Scripts cannot change them.
  private let floor: UInt32
  private let roots: [Value]
  private var initial: UInt64?

  fileprivate init(_ cage: Cage, floor: UInt32, roots: [Value]) {
    self.cage = cage
    self.floor = floor
    self.roots = roots
    initial = digest()
  }

  package var isUnchanged: Bool { initial != nil && initial == digest() }

  /// Objects never move, so their handles tell them apart. A new string can get the handle of a collected one, so its
  /// bytes count, too.
  private func digest() -> UInt64? {
    var hash: UInt64 = 0
    func mix(_ word: UInt64) {
      hash = (hash ^ word) &* 0x9E37_79B9_7F4A_7C15
      hash ^= hash >> 29
    }
    var waiting: [Value] = roots
    var seen: Set<UInt32> = []
    var left: Int = Self.valuesMax
    while let value: Value = waiting.popLast() {
      mix(value.bits)
      guard value.isObject, value.handle >= floor, seen.insert(value.handle).inserted else { continue }
      let before: Int = waiting.count
      if value.isString {
        left -= cage.string(value).count / 16
        if left >= 0 { for byte in cage.string(value) { mix(UInt64(byte)) } }
      } else if !appendParts(of: value, atMost: left, to: &waiting) {
        return nil
      }
      left -= waiting.count - before
      if left < 0 { return nil }
    }
    return hash
  }

  /// Returns false if there are too many, or if the value's state cannot be compared.
  private func appendParts(of value: Value, atMost limit: Int, to values: inout [Value]) -> Bool {
    if value.isTable {
      let table: TablePointer = cage.table(value)
      guard Int(table.pointee.arraySize) + Int(table.pointee.nodeMask) <= limit else { return false }
      values.append(table.pointee.metatable == 0 ? .none : Value(tag: Tag.table, table.pointee.metatable))
      var position: UInt32 = 0
      while let pair = cage.pair(table, after: position) {
        values += [pair.key, pair.value]
        position = pair.position
      }
      return true
    }
    guard value.isClosure else { return false }
    for i in 0..<cage.at(value.handle, as: Closure.self).pointee.upvalueCount {
      let upvalue: UInt32 = cage.load(value.handle + Closure.upvaluesOffset + i * 4)
      values.append(cage.load(cage.at(upvalue, as: Upvalue.self).pointee.location))
    }
    return true
  }
}

extension LuaInterpreter {
  /// Call this between runs. The result is valid as long as the references are.
  package mutating func trackState(of functions: [LuaReference]) -> LuaStateTracker {
    LuaStateTracker(cage, floor: libraryEnd, roots: functions.map { self[$0] })
  }
}
