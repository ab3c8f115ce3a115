internal import CTern

typealias TablePointer = UnsafeMutablePointer<Table>

// Reading tables.
//
// Scripts can see how a table is laid out: `pairs` and cjson.encode go over the array and then the nodes, and `#` of a
// list with holes depends on the array's size. So the layout follows the C implementation's rules: the same hashes,
// chains through the nodes, and sizes.

extension Cage {
  @inline(__always)
  func element(_ array: UInt32, _ i: UInt32) -> Registers { at(array &+ i &* UInt32(MemoryLayout<Value>.stride)) }
  @inline(__always)
  func node(_ nodes: UInt32, _ i: UInt32) -> UnsafeMutablePointer<Node> {
    at(nodes &+ i &* UInt32(MemoryLayout<Node>.stride))
  }

  // MARK: hashing

  @inline(__always)
  func tableHash(_ string: Value) -> UInt32 {
    let known: UInt32 = load(string.handle &+ 8)
    return known != 0 ? known : computeTableHash(string)
  }

  /// The C implementation's hash of a string, over 32 of its bytes at most.
  @inline(never)
  private func computeTableHash(_ string: Value) -> UInt32 {
    let bytes = self.string(string)
    var hash = UInt32(truncatingIfNeeded: bytes.count)
    let step = bytes.count >> 5 + 1
    var i = bytes.count
    while i >= step {
      hash ^= (hash &<< 5) &+ (hash &>> 2) &+ UInt32(bytes[i - 1])
      i -= step
    }
    hash |= StringObject.hasTableHash
    at(string.handle &+ 8).pointee = hash
    return hash
  }

  /// The first node where a key can be.
  func mainNode(_ table: TablePointer, _ key: Value) -> UInt32 {
    let mask = table.pointee.nodeMask
    if key.isString { return tableHash(key) & mask }
    if key.isNumber {
      if key.number == 0 { return 0 }
      return (UInt32(truncatingIfNeeded: key.bits) &+ UInt32(truncatingIfNeeded: key.bits &>> 32)) % (mask | 1)
    }
    if key.isSame(as: .yes) || key.isSame(as: .no) { return (key.handle &- 1) & mask }
    return key.handle % (mask | 1)
  }

  // MARK: values

  /// The value of a string key, if the key itself is there; nil if it is not, or if bytes would have to be compared.
  @inline(__always)
  func find(_ table: TablePointer, _ key: Value) -> Value {
    let nodes = table.pointee.nodes
    var node = self.node(nodes, tableHash(key) & table.pointee.nodeMask)
    while true {
      if node.pointee.key.isSame(as: key) { return node.pointee.value }
      let next = node.pointee.next
      if next == 0 || node.pointee.key.mayEqual(key) { return .none }
      node = self.node(nodes, next &- 1)
    }
  }

  /// Replaces the value of a string key if the key itself is found at once and has a value. Returns false otherwise,
  /// although the key may exist.
  @inline(__always)
  func replace(_ table: TablePointer, _ key: Value, by value: Value) -> Bool {
    let nodes = table.pointee.nodes
    var node = self.node(nodes, tableHash(key) & table.pointee.nodeMask)
    while !node.pointee.key.isSame(as: key) {
      let next = node.pointee.next
      if next == 0 { return false }
      node = self.node(nodes, next &- 1)
    }
    if node.pointee.value.isNil { return false }
    node.pointee.value = value
    return true
  }

  @inline(__always)
  func get(_ table: TablePointer, string key: Value) -> Value {
    guard let node = findString(table, key) else { return .none }
    return node.pointee.value
  }

  @inline(__always)
  func get(_ table: TablePointer, index: UInt32) -> Value {
    if index &- 1 < table.pointee.arrayCount { return element(table.pointee.array, index &- 1).pointee }
    if table.pointee.flags & Table.hasNumberKeys == 0 { return .none }
    return getOther(table, Value(Double(index)))
  }

  @inline(__always)
  func get(_ table: TablePointer, _ key: Value) -> Value {
    if key.isString { return get(table, string: key) }
    if key.isNumber, case let index = key.index, index != 0 { return get(table, index: index) }
    return key.isNil ? .none : getOther(table, key)
  }

  /// The value of a key that is not a string, from the nodes.
  @inline(never)
  private func getOther(_ table: TablePointer, _ key: Value) -> Value {
    guard let node = findOther(table, key) else { return .none }
    return node.pointee.value
  }

  // MARK: nodes

  func findNode(_ table: TablePointer, _ key: Value) -> UnsafeMutablePointer<Node>? {
    key.isString ? findString(table, key) : findOther(table, key)
  }

  func findString(_ table: TablePointer, _ key: Value) -> UnsafeMutablePointer<Node>? {
    let nodes = table.pointee.nodes
    var node = self.node(nodes, tableHash(key) & table.pointee.nodeMask)
    while true {
      let found = node.pointee.key
      if found.isSame(as: key) || (found.mayEqual(key) && haveSameBytes(found, key)) { return node }
      let next = node.pointee.next
      if next == 0 { return nil }
      node = self.node(nodes, next &- 1)
    }
  }

  private func findOther(_ table: TablePointer, _ key: Value) -> UnsafeMutablePointer<Node>? {
    // -0 and 0 are one key.
    let key = key.isNumber ? Value(key.number + 0) : key
    var node = self.node(table.pointee.nodes, mainNode(table, key))
    while true {
      if node.pointee.key.isSame(as: key) { return node }
      let next = node.pointee.next
      if next == 0 { return nil }
      node = self.node(table.pointee.nodes, next &- 1)
    }
  }

  // MARK: walking

  /// The first pair after `position` (0 at first): its key, its value and its position; nil at the end. Positions are
  /// those of the array, then those of the nodes.
  @inline(__always)
  func pair(_ table: TablePointer, after position: UInt32) -> (key: Value, value: Value, position: UInt32)? {
    var position = position
    let arraySize = table.pointee.arraySize
    while position < table.pointee.arrayCount {
      let value = element(table.pointee.array, position).pointee
      position &+= 1
      if !value.isNil { return (Value(Double(position)), value, position) }
    }
    var i = position < arraySize ? 0 : position &- arraySize
    while i <= table.pointee.nodeMask {
      let node = node(table.pointee.nodes, i)
      i &+= 1
      if !node.pointee.value.isNil { return (node.pointee.key, node.pointee.value, i &+ arraySize) }
    }
    return nil
  }

  /// The position of a key, as `pair` counts; nil if the table has never had it.
  func position(_ table: TablePointer, of key: Value) -> UInt32? {
    if key.isNil { return 0 }
    let index = key.isNumber ? key.index : 0
    if index &- 1 < table.pointee.arraySize { return index }
    guard let node = findNode(table, key) else { return nil }
    let bytes = UnsafeRawPointer(node) - UnsafeRawPointer(self.node(table.pointee.nodes, 0))
    return UInt32(bytes / MemoryLayout<Node>.stride) + 1 + table.pointee.arraySize
  }

  // MARK: length

  /// `#table`: a position where a value is followed by nil. If there are several, the one that the C implementation
  /// finds.
  @inline(__always)
  func length(_ table: TablePointer) -> UInt32 {
    if table.pointee.flags & (Table.hasHoles | Table.hasNumberKeys) == 0 { return table.pointee.arrayCount }
    return searchLength(table)
  }

  @inline(never)
  private func searchLength(_ table: TablePointer) -> UInt32 {
    let size = table.pointee.arraySize
    if size > 0, get(table, index: size).isNil { return searchLength(table, from: 0, to: size) }
    if table.pointee.flags & Table.hasNumberKeys == 0 { return size }
    var low = size
    var high = size + 1
    while !get(table, index: high).isNil {
      low = high
      guard high < 1 << 30 else { return high }
      high *= 2
    }
    return searchLength(table, from: low, to: high)
  }

  /// `low` has a value or is 0, and `high` has none.
  private func searchLength(_ table: TablePointer, from low: UInt32, to high: UInt32) -> UInt32 {
    var (low, high) = (low, high)
    while high - low > 1 {
      let middle = (low + high) / 2
      if get(table, index: middle).isNil { high = middle } else { low = middle }
    }
    return low
  }
}
