/// Building, copying and releasing whole lists.
package struct ListBuilder {
  private var value: ListValue

  init(heap: Heap, hash: ByteHash, limits: EncodingLimits) {
    value = .create(heap, ListLimits(size: limits.listSize))
  }

  /// Appends an element.
  package mutating func append(_ element: UnsafeRawBufferPointer) {
    value.willGrow(bytes: element.count, count: 1)
    value.push(ListpackValue(element), at: .right)
  }

  /// Appends the elements of a listpack from outside. Returns false if it is not well formed.
  package mutating func append(listpack bytes: UnsafeRawBufferPointer) -> Bool {
    guard Listpack.isValid(bytes), let base: UnsafeRawPointer = bytes.baseAddress else { return false }
    let pack = Listpack(base)
    let limits: ListLimits = value.limits
    // Its first chunk is filled element by element, which decides whether the list counts as small.
    let isLarge: Bool =
      !value.isFlat
      && (!ListRoot(value.block).isSmall || ListRoot(value.block).tail.byteCount > limits.bytesMax * 3 / 4)
    guard isLarge, pack.byteCount > limits.bytesMax / 2, limits.isSmall(bytes: pack.byteCount, count: pack.count),
      pack.isShortest
    else {
      pack.forEach { element in element.withBytes { append($0) } }
      return true
    }
    let root: ListRoot = value.root()
    root.isSmall = false
    root.count += pack.count
    root.append(ListChunk.create(value.heap, copying: pack), value.heap)
    return true
  }

  /// Nil when nothing was appended. The builder is used up.
  package mutating func finish() -> CollectionValue? {
    guard value.count > 0 else {
      discard()
      return nil
    }
    return CollectionValue(.list, value.layout, value.block)
  }

  /// Releases the unfinished list.
  package func discard() { value.heap.discardCollection(.list, value.layout, value.block) }
}

extension Heap {
  /// Continues dismantling a large list, one leaf of its tree at a time.
  func dismantleList(_ value: inout DeferredFree, steps: Int) -> Int {
    let root = ListRoot(value.root)
    var taken = 0
    while taken < steps, value.next != nil, let tree = root.treeRoot {
      CountedTree<ListItem>.dismantle(tree, from: &value.next, heap: self) { item in
        discard(item.chunk, .sized)
        taken += 1
      }
    }
    if root.treeRoot == nil { value.next = nil }
    guard value.next == nil else { return taken }
    if let head = root.head { discard(head.block, .sized) }
    discard(root.tail.block, .sized)
    discard(value.root, .sized)
    return taken + 1
  }

  /// A copy of a large list. O(n).
  func copiedList(_ block: Block) -> Block {
    func copied(_ chunk: ListChunk) -> ListChunk { ListChunk.create(self, copying: chunk.listpack) }
    let source = ListRoot(block)
    let copy = ListRoot.create(self, sole: copied(source.tail), isSmall: source.isSmall)
    copy.count = source.count
    copy.head = source.head.map(copied)
    copy.withTree(self) { tree in
      source.view.forEach { tree.append(ListItem(copied(ListChunk($0.chunk)))) }
    }
    return copy.block
  }
}

extension Entry {
  /// The elements of a list, head to tail.
  package func forEachElement(_ body: (UnsafeRawBufferPointer) -> Void) {
    ListReader(self).forEach(from: 0, count: .max) { element in element.withBytes(body) }
  }

  /// The list's OBJECT ENCODING.
  package var listEncoding: StaticString { ListReader(self).isSmall ? "listpack" : "quicklist" }
}
