internal import CTern

/// Moves the blocks of tables and trees out of sparse slabs. Like any write, this copies the path to a block that a
/// snapshot holds.
extension KeyTable {
  /// Compacts the segment at a position of `KeyTree`, its entries, and the first block of each value. Returns the next
  /// position.
  ///
  /// - Parameters:
  ///   - willMove: gets the copy of an entry while the original is still intact
  ///   - visit: gets each entry beforehand
  func compact(at position: UInt64, willMove: (Entry) -> Void = { _ in }, visit: (Entry) -> Void = { _ in }) -> UInt64?
  {
    guard let (found, next) = tree.segment(at: position) else { return nil }
    Self.forEachEntry(in: found) { tern_prefetch($0.block) }
    var hasWork: Bool =
      heap.isInSparseSlab(found, .segment)
      || directory(for: position).map { heap.isInSparseSlab($0.directory, .sized) } == true
    Self.forEachEntry(in: found) { entry in
      visit(entry)
      hasWork = hasWork || heap.isInSparseSlab(entry.block, .entry) || hasSparseValue(entry)
    }
    guard hasWork, case let old = writableSegment(position), let (directory, skip) = directory(for: position) else {
      return next
    }
    install(heap.compacted(directory, .sized), position, skip: skip)
    let segment: Block = heap.compacted(old, .segment) { setSlots(of: old, position, to: $0) }
    for index in 0..<Self.buckets {
      Bucket(segment, index).forEachSlot { slot in
        let movesValue: Bool = hasSparseValue(slot.entry)
        let entry: Entry = Entry(heap.compacted(slot.entry.block, .entry, thaws: movesValue) { willMove(Entry($0)) })
        slot.entry = entry
        if movesValue { entry.setValueBlock(heap.compacted(entry.valueBlock, .sized)) }
      }
    }
    return next
  }

  private func hasSparseValue(_ entry: Entry) -> Bool {
    entry.hasValueBlock && heap.isInSparseSlab(entry.valueBlock, .sized)
  }

  /// The same for one segment of the members of a large collection. Returns nil if the key no longer has one.
  func compactMembers(of name: UnsafeRawBufferPointer, at position: UInt64) -> UInt64? {
    let bytes: UnsafeRawPointer = name.baseAddress ?? emptyBytes
    let key = KeyView(bytes: bytes, count: name.count, hash: hash(bytes, name.count))
    guard let place: Position = locate(key.hash, bytes, key.count), case let entry = place.entry, entry.holdsFieldTable
    else { return nil }
    let isSorted: Bool = entry.type == .sortedSet
    let members: FieldTable = FieldTable(entry.valueBlock).writable(heap)
    setCollection(key, at: place, entry.layout, members.root, access: entry.access)
    return isSorted ? LargeSortedSet(members.root).compact(at: position, heap) : members.table.compact(at: position)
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
      if hasSparseNode(on: place.path) { compact(path: place.path) }
    }
  }

  private func hasSparseNode(on path: UInt64) -> Bool {
    var next: Node? = root.map(Node.init)
    while let node: Node = next {
      if heap.isInSparseSlab(node.block, .sized) { return true }
      next = node.isLeaf ? nil : node.child(TreePosition.index(path, node.level))
    }
    return false
  }

  private mutating func compact(path: UInt64) {
    root = root.map { heap.compacted($0, .sized, thaws: true) }
    guard var node: Node = root.map(Node.init) else { return }
    while !node.isLeaf {
      let index: Int = TreePosition.index(path, node.level)
      node.slot(index).storeBytes(of: heap.compacted(node.child(index).block, .sized, thaws: true), as: Block.self)
      node = node.child(index)
    }
  }
}
