/// The number of nodes that Redis's radix tree over the master ids would have. The keys are 16 bytes, big-endian. There
/// is a node for each key, for each branch point (where keys diverge), and for each run of bytes before a branch point.
/// XINFO STREAM reports the number. It is updated as nodes come and go, since counting them all would stall on a long
/// stream.
extension StreamView {
  package var radixTreeNodeCount: Int { newest == nil ? 1 : radixNodes }

  /// How many of these nodes `key` is the reason of. The stream's nodes are those without it. O(log n).
  func radixNodes(of key: StreamID) -> Int {
    let before = lastMaster { $0 < key }
    let after = firstMaster { $0 < key }
    let left = before?.sharedBytes(with: key) ?? -1
    let right = after?.sharedBytes(with: key) ?? -1
    let depth = max(left, right)
    let own = Self.nodes(at: 16, below: depth)
    // A branch point with three or more branches exists without this key, too.
    guard depth >= 0, left != right else { return own }
    /// The first and last key of the other branch at this key's branch point. `above` is the depth of the next branch
    /// point towards the root.
    let other: (first: StreamID, last: StreamID)
    let above: Int
    if left > right, let before {
      let low = key.prefix(of: depth, filling: 0)
      guard let first = firstMaster(behind: { $0 < low }), first.byte(depth) == before.byte(depth) else { return own }
      other = (first, before)
      above = max(lastMaster(where: { $0 < first })?.sharedBytes(with: first) ?? -1, right)
    } else if let after {
      let high = key.prefix(of: depth, filling: .max)
      guard let last = lastMaster(where: { $0 <= high }), last.byte(depth) == after.byte(depth) else { return own }
      other = (after, last)
      above = max(firstMaster(behind: { $0 <= last })?.sharedBytes(with: last) ?? -1, left)
    } else {
      return own
    }
    let below = other.first == other.last ? 16 : other.first.sharedBytes(with: other.last)
    // The new branch point splits the path to the other branch in two.
    return own + Self.nodes(at: depth, below: above) + Self.nodes(at: below, below: depth)
      - Self.nodes(at: below, below: above)
  }

  /// Counts one node for the branch point or key at `depth`, and another if a run of bytes lies between it and the
  /// branch point at the depth `above`.
  private static func nodes(at depth: Int, below above: Int) -> Int { depth > above + 1 ? 2 : 1 }

  private func firstMaster(behind isBefore: (StreamID) -> Bool) -> StreamID? {
    let tree = older
    if let position = tree.settled(tree.lowerBound { isBefore($0.master) }), let item = tree.item(at: position) {
      return item.master
    }
    guard let newest, !isBefore(newest.master) else { return nil }
    return newest.master
  }

  private func lastMaster(where isBefore: (StreamID) -> Bool) -> StreamID? {
    if let newest, isBefore(newest.master) { return newest.master }
    let tree = older
    return tree.previous(tree.lowerBound { isBefore($0.master) }).flatMap { tree.item(at: $0)?.master }
  }

  /// Computes `radixTreeNodeCount` by walking the whole stream. For tests.
  func walkedRadixTreeNodeCount() -> Int {
    guard let newest else { return 1 }
    // The depths of the branch points on the path to the last key so far.
    var open: [Int] = []
    var nodes = 0
    var last: StreamID?
    /// Counts the node at `depth`, and the run of bytes between it and the branch point above, if there is such a run.
    func close(_ depth: Int, above: Int) { nodes += depth > above + 1 ? 2 : 1 }
    func add(_ id: StreamID) {
      guard let before = last else {
        last = id
        return
      }
      let shared = before.sharedBytes(with: id)
      close(16, above: max(shared, open.last ?? -1))
      while let depth = open.last, depth > shared {
        open.removeLast()
        close(depth, above: max(shared, open.last ?? -1))
      }
      if open.last != shared { open.append(shared) }
      last = id
    }
    older.forEach { add($0.master) }
    add(newest.master)
    close(16, above: open.last ?? -1)
    while let depth = open.popLast() { close(depth, above: open.last ?? -1) }
    return nodes
  }
}

extension StreamID {
  /// Leading bytes in which two ids agree.
  fileprivate func sharedBytes(with other: StreamID) -> Int {
    let high = milliseconds ^ other.milliseconds
    return high != 0 ? high.leadingZeroBitCount / 8 : 8 + (sequence ^ other.sequence).leadingZeroBitCount / 8
  }

  /// One of the 16 bytes, the most significant first.
  fileprivate func byte(_ index: Int) -> UInt8 {
    UInt8(truncatingIfNeeded: index < 8 ? milliseconds >> UInt64(56 - 8 * index) : sequence >> UInt64(120 - 8 * index))
  }

  /// The first `count` bytes, with the rest taken from `filler`.
  fileprivate func prefix(of count: Int, filling filler: UInt64) -> StreamID {
    let high = UInt64.max << (64 - 8 * Swift.min(8, count))
    let low = UInt64.max << (64 - 8 * Swift.max(0, count - 8))
    return StreamID(milliseconds & high | filler & ~high, sequence & low | filler & ~low)
  }
}
