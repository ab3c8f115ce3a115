internal import CTern

/// Moves the blocks of tables and trees out of sparse slabs. There must be no snapshot.
extension KeyTable {
  /// Compacts the segment at a position of `KeyTree`, its entries, and the first block of each value. Returns the next position.
  ///
  /// - Parameters:
  ///   - willMove: gets the copy of an entry while the original is still intact
  ///   - visit: gets each entry afterwards
  func compact(at position: UInt64, willMove: (Entry) -> Void = { _ in }, visit: (Entry) -> Void = { _ in }) -> UInt64? {
    guard let (old, next) = tree.segment(at: position), let (directory, skip) = directory(for: position) else { return nil }
    install(heap.compacted(directory, .sized), position, skip: skip)
    let segment: Block = heap.compacted(old, .segment) { setSlots(of: old, position, to: $0) }
    Self.forEachEntry(in: segment) { tern_prefetch($0.block) }
    for index in 0..<Self.buckets {
      Bucket(segment, index).forEachSlot { slot in
        let entry: Entry = Entry(heap.compacted(slot.entry.block, .entry) { willMove(Entry($0)) })
        slot.entry = entry
        if entry.hasValueBlock { entry.setValueBlock(heap.compacted(entry.valueBlock, .sized)) }
        visit(entry)
      }
    }
    return next
  }
}

extension LargeSortedSet {
  /// Like `KeyTable.compact`. The same share of the ranks is compacted in the tree.
  func compact(at position: UInt64, _ heap: Heap) -> UInt64? {
    var tree: CountedTree<ScoredItem> = editableTree(heap)
    defer { treeRoot = tree.root }
    let next: UInt64? = table.compact(
      at: position,
      willMove: { entry in
        let item: ScoredItem = ScoredItem(score: Self.score(entry), entry: entry.block)
        tree.replace(at: tree.lowerBound { $0.isLess(than: item.score, item.member) }, with: item)
      })
    func rank(_ position: UInt64) -> Int { Int(position.multipliedFullWidth(by: UInt64(count)).high) }
    tree.compact(ranks: rank(position)..<(next.map(rank) ?? count))
    return next
  }
}

extension CountedTree<ScoredItem> {
  fileprivate mutating func compact(ranks: Range<Int>) {
    var rank: Int = ranks.lowerBound
    while rank < ranks.upperBound, let place: TreePosition = position(atRank: rank), let leaf: Block = place.leaf {
      rank += max(1, Node(leaf).count - place.indexInLeaf)
      compact(path: place.path)
    }
  }

  private mutating func compact(path: UInt64) {
    root = root.map { heap.compacted($0, .sized) }
    guard var node: Node = root.map(Node.init) else { return }
    while !node.isLeaf {
      let index: Int = TreePosition.index(path, node.level)
      node.slot(index).storeBytes(of: heap.compacted(node.child(index).block, .sized), as: Block.self)
      node = node.child(index)
    }
  }
}
