internal import TernEngine

/// Builds and changes trees of `ItemNode`. An empty tree is nil. All levels have the same format, so one splice serves
/// them all.
struct ItemTree {
  let heap: DocumentHeap

  /// A tree with these slots.
  func build(_ slots: [UInt8]) -> ItemNode? { root(of: pack(slots, level: 0, isHalved: false)) }

  /// Replaces `count` items from `position` by `slot`, which is one slot or empty.
  func replace(_ root: inout ItemNode?, at position: Int, count: Int, with slot: [UInt8] = []) {
    var left: Int = count
    repeat {
      guard let node: ItemNode = root else {
        root = build(slot)
        return
      }
      root = self.root(of: edit(node, at: position, removing: &left, slot))
    } while left > 0
  }

  private func root(of nodes: [ItemNode]) -> ItemNode? {
    var nodes: [ItemNode] = nodes
    while nodes.count > 1 { nodes = pack(entries(nodes), level: nodes[0].header.pointee.level + 1, isHalved: false) }
    guard var root: ItemNode = nodes.first else { return nil }
    while !root.isLeaf, root.slots == 1 {
      let child: ItemNode = root.child(0)
      heap.discard(root.block)
      root = child
    }
    return root
  }

  /// Changes one leaf, and subtracts the items that it has lost from `removing`. Returns the nodes that replace `node`.
  private func edit(_ node: ItemNode, at position: Int, removing: inout Int, _ slot: [UInt8]) -> [ItemNode] {
    if node.isLeaf {
      let count: Int = min(removing, node.slots - position)
      removing -= count
      return splice(node, position..<position + count, slot, slots: slot.isEmpty ? 0 : 1)
    }
    var position: Int = position
    let index: Int = node.childIndex(&position)
    var range: Range<Int> = index..<index + 1
    var nodes: [ItemNode] = edit(node.child(index), at: position, removing: &removing, slot)
    if slot.isEmpty, nodes.count == 1, node.slots > 1 {
      let (left, right): (ItemNode, ItemNode) =
        index > 0 ? (node.child(index - 1), nodes[0]) : (nodes[0], node.child(1))
      // Well below the limits, so that the next insertion does not split them again.
      if left.slots + right.slots <= ItemNode.slotsMax * 3 / 4,
        left.usedBytes + right.usedBytes <= ItemNode.bytesMax * 3 / 4
      {
        nodes = splice(left, left.slots..<left.slots, Array(right.content), slots: right.slots)
        heap.discard(right.block)
        range = max(0, index - 1)..<max(2, index + 1)
      }
    }
    return splice(node, range, entries(nodes), slots: nodes.count)
  }

  private func entries(_ nodes: [ItemNode]) -> [UInt8] {
    var slots: [UInt8] = []
    slots.reserveCapacity(nodes.count * ItemNode.entryBytes)
    for node in nodes {
      slots.append(16)
      slots.append(word: UInt64(UInt(bitPattern: node.block)))
      slots.append(word: UInt64(node.count))
    }
    return slots
  }

  private func splice(_ node: ItemNode, _ range: Range<Int>, _ new: [UInt8], slots added: Int) -> [ItemNode] {
    let (from, to): (Int, Int) = (node.slot(range.lowerBound) - node.start, node.slot(range.upperBound) - node.start)
    let (slots, bytes): (Int, Int) = (node.slots - range.count + added, node.usedBytes - (to - from) + new.count)
    let isOverfull: Bool = slots > ItemNode.slotsMax || (bytes > ItemNode.bytesMax && slots > 1)
    guard !isOverfull, slots > 0, bytes <= node.capacity, node.capacity <= 2 * bytes + 128 else {
      var content: [UInt8] = Array(node.content)
      content.replaceSubrange(from..<to, with: new)
      defer { heap.discard(node.block) }
      // Appending leaves full nodes behind.
      return pack(
        content, level: node.header.pointee.level, isHalved: isOverfull && to < node.usedBytes,
        spareBytes: 64 + min(bytes / 8, 384))
    }
    let edited: ItemNode = ItemNode(block: heap.editable(node.block))
    let start: UnsafeMutableRawPointer = UnsafeMutableRawPointer(mutating: edited.start)
    (start + from + new.count).copyMemory(from: start + to, byteCount: edited.usedBytes - to)
    (start + from).copyMemory(from: new, byteCount: new.count)
    (edited.header.pointee.slots, edited.header.pointee.usedBytes) = (UInt16(slots), UInt32(bytes))
    return [edited]
  }

  /// Distributes slots over new nodes.
  private func pack(_ content: [UInt8], level: UInt8, isHalved: Bool, spareBytes: Int = 0) -> [ItemNode] {
    let slotsMax: Int = isHalved ? ItemNode.slotsMax / 2 + 1 : ItemNode.slotsMax
    let bytesMax: Int = isHalved ? ItemNode.bytesMax * 2 / 3 : ItemNode.bytesMax
    var nodes: [ItemNode] = []
    content.withView { all in
      var next: Bytes = all.start
      while next < all.end {
        let first: Bytes = next
        var slots: Int = 0
        repeat {
          next = ItemNode.item(next).end
          slots += 1
        } while next < all.end && slots < slotsMax && ItemNode.item(next).end - first <= bytesMax
        let node: ItemNode = ItemNode(block: heap.allocate(8 + (next - first) + (next == all.end ? spareBytes : 0)))
        node.header.initialize(to: ItemNode.Header(level: level, slots: UInt16(slots), usedBytes: UInt32(next - first)))
        UnsafeMutableRawPointer(mutating: node.start).copyMemory(from: first, byteCount: next - first)
        nodes.append(node)
      }
    }
    return nodes
  }
}
