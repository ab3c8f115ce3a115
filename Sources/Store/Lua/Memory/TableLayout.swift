// Changes tables, and rebuilds them when there is no space for a key. (Tables.swift explains why the layout matters.)

extension LuaInterpreter {
  /// With the same sizes as lua_createtable: the nodes are rounded up to a power of two.
  mutating func makeTable(arraySize: UInt32, nodeCount: UInt32 = 0) throws(LuaError) -> Value {
    let table: Value = try makeList(size: arraySize)
    if nodeCount > 0 { install(try makeNodes(nodeCount), in: cage.table(table)) }
    return table
  }

  /// An empty table with room for a list, and no nodes.
  @inline(__always)
  mutating func makeList(size arraySize: UInt32) throws(LuaError) -> Value {
    let at = try allocate(UInt32(MemoryLayout<Table>.size), .table)
    let table = cage.at(at, as: Table.self)
    table.pointee = Table(header: table.pointee.header, nodes: emptyNodes)
    if arraySize > 0 {
      table.pointee.array = try allocateArray(arraySize, MemoryLayout<Value>.stride)
      table.pointee.arraySize = arraySize
    }
    return Value(tag: Tag.table, at)
  }

  /// t[key] = value, without metamethods. `site` is where the error would be.
  mutating func set(_ table: TablePointer, _ key: Value, _ value: Value, _ site: Site? = nil) throws(LuaError) {
    try checkWritable(table, site)
    if key.isNumber {
      let index = key.index
      if index != 0 { return try set(table, index: index, value) }
      if key.number.isNaN { throw fail("table index is NaN", at: site) }
    } else if key.isNil {
      throw fail("table index is nil", at: site)
    }
    try setNode(table, key, value)
  }

  /// Throws for a read-only table. Notes writes to tables that outlive the run: the new value may have to outlive it
  /// too.
  @inline(__always)
  mutating func checkWritable(_ table: TablePointer, _ site: Site? = nil) throws(LuaError) {
    if table.pointee.flags & (Table.isReadOnly | Table.isTenured) == 0 { return }
    if table.pointee.flags & Table.isReadOnly != 0 { throw fail("Attempt to modify a readonly table", at: site) }
    hasEscaped = true
  }

  /// For tables that may be written.
  @inline(__always)
  mutating func set(_ table: TablePointer, index: UInt32, _ value: Value) throws(LuaError) {
    let place = index &- 1
    let count = table.pointee.arrayCount
    if place < table.pointee.arraySize {
      if place < count {
        cage.element(table.pointee.array, place).pointee = value
        if value.isNil { elementWasCleared(table, place) }
      } else if !value.isNil {
        if place == count { table.pointee.arrayCount = index } else { openHoles(table) }
        cage.element(table.pointee.array, place).pointee = value
      }
    } else if place == count, table.pointee.nodes == emptyNodes, table.pointee.flags & Table.hasHoles == 0, !value.isNil
    {
      // A list that grows at its end. The general algorithm would result in the same size.
      try growArray(table, to: UInt32(1) << UInt32(truncatingIfNeeded: 32 - place.leadingZeroBitCount))
      cage.element(table.pointee.array, place).pointee = value
      table.pointee.arrayCount = index
    } else {
      try setNode(table, Value(Double(index)), value)
    }
  }

  @inline(never)
  mutating func elementWasCleared(_ table: TablePointer, _ place: UInt32) {
    if table.pointee.flags & Table.hasHoles != 0 { return }
    if place == table.pointee.arrayCount &- 1 { table.pointee.arrayCount = place } else { openHoles(table) }
  }

  /// From now on all elements of the array count, nil or not.
  private mutating func openHoles(_ table: TablePointer) {
    let (count, size) = (table.pointee.arrayCount, table.pointee.arraySize)
    if count < size { cage.clear(cage.offset(of: cage.element(table.pointee.array, count)), size - count) }
    table.pointee.arrayCount = size
    table.pointee.flags |= Table.hasHoles
  }

  /// Adds space for more elements. Existing ones stay.
  private mutating func growArray(_ table: TablePointer, to size: UInt32) throws(LuaError) {
    guard size <= 1 << 27 else { throw .outOfMemory }
    let stride = MemoryLayout<Value>.stride
    let old = table.pointee.array
    if old == 0 || !extend(old, to: size &* UInt32(stride)) {
      let array = try allocateArray(size, stride)
      if old != 0 { cage.copy(old, array, table.pointee.arrayCount) }
      table.pointee.array = array
    }
    table.pointee.arraySize = size
  }

  // MARK: nodes

  @inline(never)
  mutating func setNode(_ table: TablePointer, _ key: Value, _ value: Value) throws(LuaError) {
    if let node = cage.findNode(table, key) {
      node.pointee.value = value
      return
    }
    let key = key.isNumber ? Value(key.number + 0) : key
    guard let node = claimNode(table, key) else {
      try layOutAnew(table, for: key)
      if key.isNumber, case let index = key.index, index != 0 { return try set(table, index: index, value) }
      return try setNode(table, key, value)
    }
    node.pointee.key = key
    node.pointee.value = value
    if key.isNumber, key.index != 0 { table.pointee.flags |= Table.hasNumberKeys }
  }

  /// The node for a new key; nil if there is none left.
  ///
  /// Each chain begins at its keys' main node. A key that is there only because its own main node was occupied is
  /// moved.
  private mutating func claimNode(_ table: TablePointer, _ key: Value) -> UnsafeMutablePointer<Node>? {
    let nodes = table.pointee.nodes
    let place = cage.mainNode(table, key)
    let main = cage.node(nodes, place)
    if main.pointee.value.isNil, nodes != emptyNodes { return main }
    guard let free = takeFreeNode(table) else { return nil }
    let freeNode = cage.node(nodes, free)
    let owner = cage.mainNode(table, main.pointee.key)
    guard owner != place else {
      freeNode.pointee.next = main.pointee.next
      main.pointee.next = free + 1
      return freeNode
    }
    var before = cage.node(nodes, owner)
    while before.pointee.next != place + 1, before.pointee.next != 0 {
      before = cage.node(nodes, before.pointee.next - 1)
    }
    before.pointee.next = free + 1
    freeNode.pointee = main.pointee
    main.pointee.next = 0
    return main
  }

  private mutating func takeFreeNode(_ table: TablePointer) -> UInt32? {
    while table.pointee.lastFree > 0 {
      table.pointee.lastFree -= 1
      if cage.node(table.pointee.nodes, table.pointee.lastFree).pointee.key.isNil { return table.pointee.lastFree }
    }
    return nil
  }

  private mutating func makeNodes(_ count: UInt32) throws(LuaError) -> (nodes: UInt32, count: UInt32) {
    guard count > 0 else { return (emptyNodes, 0) }
    guard count <= 1 << 26 else { throw .outOfMemory }
    let size = UInt32(1) << UInt32(truncatingIfNeeded: 32 - (count - 1).leadingZeroBitCount)
    let nodes = try allocateArray(size, MemoryLayout<Node>.stride)
    cage.node(nodes, 0).update(repeating: Node(key: .none, value: .none, next: 0), count: Int(size))
    return (nodes, size)
  }

  private mutating func install(_ new: (nodes: UInt32, count: UInt32), in table: TablePointer) {
    table.pointee.nodes = new.nodes
    table.pointee.nodeMask = max(1, new.count) - 1
    table.pointee.lastFree = new.count
    table.pointee.flags &= ~Table.hasNumberKeys
  }

  // MARK: layout

  /// The array gets the largest power of two of which more than half would be in use; every other key goes to the
  /// nodes.
  private mutating func layOutAnew(_ table: TablePointer, for newKey: Value) throws(LuaError) {
    // Most tables that grow are records, which have no array before or after.
    if !newKey.isNumber, table.pointee.arraySize == 0, table.pointee.flags & Table.hasNumberKeys == 0 {
      var total: UInt32 = 1
      for i in 0...table.pointee.nodeMask where !cage.node(table.pointee.nodes, i).pointee.value.isNil { total += 1 }
      return try resize(table, arraySize: 0, nodeCount: total)
    }
    // counts[i]: keys from 2ⁱ⁻¹ + 1 to 2ⁱ.
    let counts = scratch.assumingMemoryBound(to: UInt32.self)
    counts.update(repeating: 0, count: 32)
    var total: UInt32 = 1
    var candidates: UInt32 = 0
    func count(_ key: Value) {
      guard key.isNumber, case let index = key.index, index != 0, index <= 1 << 26 else { return }
      counts[32 - (index - 1).leadingZeroBitCount] += 1
      candidates += 1
    }
    for i in 0..<table.pointee.arrayCount where !cage.element(table.pointee.array, i).pointee.isNil {
      count(Value(Double(i + 1)))
      total += 1
    }
    for i in 0...table.pointee.nodeMask where !cage.node(table.pointee.nodes, i).pointee.value.isNil {
      count(cage.node(table.pointee.nodes, i).pointee.key)
      total += 1
    }
    count(newKey)
    var size: UInt32 = 0
    var inArray: UInt32 = 0
    var below: UInt32 = 0
    var power: UInt32 = 1
    for i in 0..<27 where power / 2 < candidates {
      below += counts[i]
      if counts[i] > 0, below > power / 2 { (size, inArray) = (power, below) }
      power *= 2
    }
    try resize(table, arraySize: size, nodeCount: total - inArray)
  }

  /// Allocates both parts before moving anything, so that an error leaves the table intact.
  mutating func resize(_ table: TablePointer, arraySize: UInt32, nodeCount: UInt32) throws(LuaError) {
    let new = try makeNodes(nodeCount)
    let old = table.pointee
    if arraySize > old.arraySize {
      let wasCounted = old.arrayCount
      try growArray(table, to: arraySize)
      if old.flags & Table.hasHoles != 0 {
        cage.clear(cage.offset(of: cage.element(table.pointee.array, wasCounted)), arraySize - wasCounted)
        table.pointee.arrayCount = arraySize
      }
    }
    install(new, in: table)
    if arraySize < old.arraySize {
      table.pointee.arraySize = arraySize
      table.pointee.arrayCount = min(old.arrayCount, arraySize)
      for i in arraySize..<max(arraySize, old.arrayCount) {
        let value = cage.element(old.array, i).pointee
        if !value.isNil { try setNode(table, Value(Double(i + 1)), value) }
      }
    }
    if old.nodes != emptyNodes {
      for i in (0...old.nodeMask).reversed() {
        let node = cage.node(old.nodes, i).pointee
        guard !node.value.isNil else { continue }
        let index = node.key.isNumber ? node.key.index : 0
        if index != 0 { try set(table, index: index, node.value) } else { try setNode(table, node.key, node.value) }
      }
    }
    if table.pointee.flags & Table.hasHoles != 0 { closeHoles(table) }
  }

  /// The array may have become dense.
  private mutating func closeHoles(_ table: TablePointer) {
    let size = table.pointee.arraySize
    var count: UInt32 = 0
    while count < size, !cage.element(table.pointee.array, count).pointee.isNil { count += 1 }
    for i in count..<size where !cage.element(table.pointee.array, i).pointee.isNil { return }
    table.pointee.arrayCount = count
    table.pointee.flags &= ~Table.hasHoles
  }

  /// The positional fields of a constructor, from `start` on.
  mutating func setList(_ table: TablePointer, _ values: Registers, _ count: Int, from start: Int) throws(LuaError) {
    guard count > 0 else { return }
    let end = UInt32(truncatingIfNeeded: start + count)
    if table.pointee.arraySize < end {
      if table.pointee.nodes == emptyNodes, table.pointee.flags & Table.hasHoles == 0 {
        try growArray(table, to: end)
      } else {
        try resize(table, arraySize: end, nodeCount: table.pointee.nodes == emptyNodes ? 0 : table.pointee.nodeMask + 1)
      }
    }
    for i in 0..<count { try set(table, index: UInt32(truncatingIfNeeded: start + i + 1), values[i]) }
  }
}
