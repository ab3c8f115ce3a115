internal import TernEngine

/// An array, object or string whose text is longer than `inlineBytesMax`, as a tree of short items.
///
/// ```
/// reference        1 │ address of the LargeValue │ 1       in place of its text; canonical text never has the byte 1
/// array's item     text or reference
/// object's item    number │ name's length UInt32 │ "name": │ text or reference
/// index's item     hash of the name │ number               in `NameOrder`
/// string's item    a part of the text between the quotes
/// ```
///
/// The numbers of members ascend, and stay when other members are removed. Text never contains a reference, so the
/// ancestors of a large value are large.
struct LargeValue: @unchecked Sendable {
  struct Fields {
    /// Where an `ItemNode` has its level.
    let tag: UInt8 = .max
    let opener: UInt8
    /// Of items.
    var count: Int = 0
    /// The length of the text of all items, without commas.
    var contentBytes: Int = 0
    var nextNumber: Int = 0
    /// The length of a string without escapes.
    var stringBytes: Int = 0
    var items: ItemNode?
    /// nil for an object that has always had few members.
    var index: ItemNode?
  }

  static var inlineBytesMax: Int { 2048 }
  static var unindexedMembersMax: Int { 32 }
  static var mark: UInt8 { 1 }
  static var referenceBytes: Int { 10 }
  static var nameOffset: Int { 12 }

  let block: ValueBlock

  var fields: Fields {
    unsafeAddress { UnsafePointer((block + 8).assumingMemoryBound(to: Fields.self)) }
    nonmutating unsafeMutableAddress { (block + 8).assumingMemoryBound(to: Fields.self) }
  }

  var isObject: Bool { fields.opener == .openBrace }
  var textByteCount: Int { 2 + fields.contentBytes + (fields.opener == .quote ? 0 : max(0, fields.count - 1)) }

  var reference: [UInt8] {
    var bytes: [UInt8] = [Self.mark]
    bytes.reserveCapacity(Self.referenceBytes)
    bytes.append(word: UInt64(UInt(bitPattern: block)))
    bytes.append(Self.mark)
    return bytes
  }

  // MARK: members

  static func name(of item: JSONView) -> JSONView {
    JSONView(item.start + nameOffset, Int(UnsafeRawPointer(item.start + 8).loadUnaligned(as: UInt32.self)))
  }

  func value(of item: JSONView) -> JSONView { isObject ? JSONView(Self.name(of: item).end + 1, to: item.end) : item }

  func member(_ name: JSONView) -> (position: Int, value: JSONView)? {
    guard let index: ItemNode = fields.index else {
      var children: Children = Children(self)
      while let value: JSONView = children.next() {
        if children.name.hasSameText(name) { return (children.position, value) }
      }
      return nil
    }
    let place: Int = indexPosition(of: name)
    guard place < fields.count, let (position, item) = member(indexedBy: index.item(at: place)),
      Self.name(of: item).hasSameText(name)
    else { return nil }
    return (position, value(of: item))
  }

  /// Where the index has the name, or would have it.
  func indexPosition(of name: JSONView) -> Int {
    let hash: UInt64 = NameOrder.hash(name)
    return fields.index?.partitionPoint { entry in
      guard Scan.word(entry.start) == hash, let (_, item) = member(indexedBy: entry) else {
        return Scan.word(entry.start) < hash
      }
      return NameOrder.precedes(Self.name(of: item).bytes, name.bytes)
    } ?? 0
  }

  private func member(indexedBy entry: JSONView) -> (position: Int, item: JSONView)? {
    guard let items: ItemNode = fields.items else { return nil }
    let number: UInt64 = Scan.word(entry.start + 8)
    let position: Int = items.partitionPoint { Scan.word($0.start) < number }
    return (position, items.item(at: position))
  }
}

/// Freeing and copying treat a `LargeValue` and its nodes alike.
extension LargeValue: HeapValue {
  /// Calls `body` with a pointer to each field of `block` that holds the address of another block. The fields are not
  /// aligned.
  private static func forEachLink(in block: ValueBlock, _ body: (UnsafeMutableRawPointer) -> Void) {
    let node: ItemNode = ItemNode(block: block)
    guard node.header.pointee.level != .max else {
      let fields: Fields = LargeValue(block: block).fields
      if fields.items != nil, let offset: Int = MemoryLayout<Fields>.offset(of: \.items) { body(block + 8 + offset) }
      if fields.index != nil, let offset: Int = MemoryLayout<Fields>.offset(of: \.index) { body(block + 8 + offset) }
      return
    }
    var slot: Bytes = node.start
    for _ in 0..<node.slots {
      let item: JSONView = ItemNode.item(slot)
      slot = item.end
      // An index's item ends with the high byte of a number, which is 0.
      if !node.isLeaf || slot[-1] == mark {
        body(UnsafeMutableRawPointer(mutating: node.isLeaf ? slot - 9 : item.start))
      }
    }
  }

  /// A position among nested trees does not fit into the cursor. So it is the address of a block that lists the
  /// remaining subtrees. That block is on the heap, where a rollback frees it.
  static func free(_ root: ValueBlock, in heap: ValueHeap, from cursor: inout UInt64?, steps: Int) -> Int {
    var pending: [ValueBlock] = [root]
    if let list = ValueBlock(bitPattern: UInt(cursor ?? 0)) {
      pending = Array(
        UnsafeBufferPointer(
          start: (list + 8).assumingMemoryBound(to: ValueBlock.self), count: ValueHeap.byteCount(list) / 8 - 1))
      heap.discard(list)
    }
    var taken: Int = 0
    while taken < steps, let block: ValueBlock = pending.popLast() {
      forEachLink(in: block) { pending.append($0.loadUnaligned(as: ValueBlock.self)) }
      heap.discard(block)
      taken += 1
    }
    cursor = nil
    guard !pending.isEmpty else { return taken }
    let list: ValueBlock = heap.allocateUninitialized(8 * pending.count)
    (list + 8).copyMemory(from: pending, byteCount: 8 * pending.count)
    cursor = UInt64(UInt(bitPattern: list))
    return taken
  }

  /// Replaces the address at `link` by that of a deep copy.
  static func copy(at link: UnsafeMutableRawPointer, in heap: ValueHeap) {
    var pending: [UnsafeMutableRawPointer] = [link]
    while let link: UnsafeMutableRawPointer = pending.popLast() {
      let copy: ValueBlock = heap.copy(link.loadUnaligned(as: ValueBlock.self))
      link.storeBytes(of: copy, as: ValueBlock.self)
      forEachLink(in: copy) { pending.append($0) }
    }
  }
}
