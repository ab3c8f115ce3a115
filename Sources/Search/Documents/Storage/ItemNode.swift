internal import TernEngine

/// A node of a counted B+ tree of byte strings, the items. `ItemTree` changes such trees.
///
/// ```
/// node            heap's header │ level UInt8 │ slots UInt16 │ used bytes UInt32 │ slot … │ spare room
/// slot            length UInt8, or 255 and UInt32 │ item
/// above level 0   each item is: child's address │ number of items below it
/// ```
struct ItemNode {
  struct Header {
    var level: UInt8
    var slots: UInt16
    var usedBytes: UInt32
  }

  static var slotsMax: Int { 64 }
  /// Only a node with a single slot is larger.
  static var bytesMax: Int { 3072 }
  static var entryBytes: Int { 17 }

  let block: ValueBlock

  var header: UnsafeMutablePointer<Header> { (block + 8).assumingMemoryBound(to: Header.self) }
  var isLeaf: Bool { header.pointee.level == 0 }
  var slots: Int { Int(header.pointee.slots) }
  var usedBytes: Int { Int(header.pointee.usedBytes) }
  var capacity: Int { ValueHeap.byteCount(block) &- 16 }
  var start: Bytes { Bytes((block + 16).assumingMemoryBound(to: UInt8.self)) }
  var content: UnsafeRawBufferPointer { UnsafeRawBufferPointer(start: start, count: usedBytes) }

  /// The item of the slot at `slot`. The next slot begins at its end.
  static func item(_ slot: Bytes) -> JSONView {
    slot.pointee < 255
      ? JSONView(slot + 1, Int(slot.pointee))
      : JSONView(slot + 5, Int(UnsafeRawPointer(slot + 1).loadUnaligned(as: UInt32.self)))
  }

  /// Appends the length with which a slot begins.
  static func beginSlot(_ count: Int, in slots: inout [UInt8]) {
    slots.append(UInt8(truncatingIfNeeded: min(count, 255)))
    if count >= 255 { withUnsafeBytes(of: UInt32(truncatingIfNeeded: count)) { slots += $0 } }
  }

  func slot(_ index: Int) -> Bytes {
    guard isLeaf else { return start + index &* Self.entryBytes }
    var slot: Bytes = start
    for _ in 0..<index { slot = Self.item(slot).end }
    return slot
  }

  func child(_ index: Int) -> ItemNode {
    ItemNode(block: UnsafeRawPointer(start + (index &* Self.entryBytes &+ 1)).loadUnaligned(as: ValueBlock.self))
  }

  func count(ofChild index: Int) -> Int { Int(truncatingIfNeeded: Scan.word(start + (index &* Self.entryBytes &+ 9))) }

  /// The number of items in the subtree.
  var count: Int {
    if isLeaf { return slots }
    var sum: Int = 0
    for i in 0..<slots { sum &+= count(ofChild: i) }
    return sum
  }

  /// The child that has the position, which becomes one within that child. The position after the last item is in the
  /// last child.
  func childIndex(_ position: inout Int) -> Int {
    var index: Int = 0
    while index &+ 1 < slots, position >= count(ofChild: index) {
      position &-= count(ofChild: index)
      index &+= 1
    }
    return index
  }

  /// The slot at a position in the subtree, and the end of its leaf.
  func seek(_ position: Int) -> (slot: Bytes, end: Bytes) {
    var (node, position): (ItemNode, Int) = (self, position)
    while !node.isLeaf { node = node.child(node.childIndex(&position)) }
    return (node.slot(position), node.start + node.usedBytes)
  }

  func item(at position: Int) -> JSONView { Self.item(seek(position).slot) }

  /// In a sorted tree, the position of the first item for which `isBefore` is false.
  func partitionPoint(_ isBefore: (JSONView) -> Bool) -> Int {
    var (node, position): (ItemNode, Int) = (self, 0)
    while true {
      var (low, high): (Int, Int) = (0, node.slots)
      while low < high {
        let middle: Int = (low + high) / 2
        let item: JSONView = node.isLeaf ? Self.item(node.slot(middle)) : node.child(middle).item(at: 0)
        if isBefore(item) { low = middle + 1 } else { high = middle }
      }
      if node.isLeaf || low == 0 { return position + low }
      for i in 0..<low - 1 { position += node.count(ofChild: i) }
      node = node.child(low - 1)
    }
  }
}

extension [UInt8] {
  mutating func append(word: UInt64) { Swift.withUnsafeBytes(of: word) { self += $0 } }
}
