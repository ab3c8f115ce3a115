/// Releasing and copying whole collections of any type.
extension Heap {
  /// The tree of a large collection that was removed, to be dismantled in steps. `next` records the type's progress.
  struct DeferredFree {
    let type: ValueType
    let root: Block
    var next: UInt64? = 0
    /// A sorted set's tree is gone; its table is next.
    var isInTable = false
    /// For a value that belongs to no key. The root of any other module's value names its type.
    var owner: (any HeapValue.Type)?
  }

  /// The number of steps (elements or nodes) that are done at once when a value is removed. Small values are gone when
  /// the command ends.
  static let promptSteps = 256

  /// Releases a collection's block. For a large tree, the first steps of dismantling are done at once, the rest by
  /// `continueDeferredFrees`.
  func discardCollection(_ type: ValueType, _ layout: ValueLayout, _ block: Block) {
    guard layout == .tree || (type == .hash && layout == HashView.timedTree) else { return discard(block, .sized) }
    discard(DeferredFree(type: type, root: block))
  }

  /// The same for a value that belongs to no key.
  func discard(_ root: Block, of owner: any HeapValue.Type) {
    discard(DeferredFree(type: .module, root: root, owner: owner))
  }

  private func discard(_ value: DeferredFree) {
    var value: DeferredFree = value
    state.pointee.promptSteps &+= dismantle(&value, steps: Heap.promptSteps)
    if value.next != nil { state.pointee.deferredFrees.append(value) }
  }

  var hasDeferredFrees: Bool { !state.pointee.deferredFrees.isEmpty }
  var deferredFreeCount: Int { state.pointee.deferredFrees.count }

  /// Takes up to `steps` steps of dismantling; returns how many are left.
  @discardableResult
  func continueDeferredFrees(steps: Int) -> Int {
    var left = steps
    while left > 0, var value = state.pointee.deferredFrees.last {
      left -= max(1, dismantle(&value, steps: left))
      if value.next == nil {
        state.pointee.deferredFrees.removeLast()
        state.pointee.finishedDeferredFrees &+= 1
      } else {
        state.pointee.deferredFrees[state.pointee.deferredFrees.count - 1] = value
      }
    }
    return max(0, left)
  }

  /// Continues dismantling. Returns the number of steps; `next` is nil at the end.
  private func dismantle(_ value: inout DeferredFree, steps: Int) -> Int {
    switch value.type {
    case .hash, .set: dismantleFieldTable(&value, steps: steps)
    case .list: dismantleList(&value, steps: steps)
    case .stream: dismantleStream(value.root, &value.next, steps: steps)
    case .sortedSet: dismantleSortedSet(&value, steps: steps)
    case .module:
      (value.owner ?? ValueHeap.type(of: value.root)).free(
        value.root, in: ValueHeap(self), from: &value.next, steps: steps)
    case .string: finish(&value)
    }
  }

  private func finish(_ value: inout DeferredFree) -> Int {
    value.next = nil
    return 0
  }

  /// Frees a hash or a set, which consists only of its table.
  func dismantleFieldTable(_ value: inout DeferredFree, steps: Int) -> Int {
    let table = FieldTable(value.root).table
    let tree = table.tree
    var taken = 0
    while taken < steps, value.next != nil, tree.root != nil {
      table.dismantle(tree, from: &value.next)
      taken += KeyTable.slotsPerSegment / 2
    }
    if tree.root == nil { value.next = nil }
    if value.next == nil { discard(value.root, .sized) }
    return taken
  }
}

extension KeyTable {
  /// A copy of a collection for another key. O(n).
  func copiedCollection(_ entry: Entry) -> CollectionValue {
    let block: Block
    switch entry.layout {
    case .tree: block = copiedTree(entry)
    case .block where entry.type == .hash: block = copiedTree(entry)
    default:
      let bytes = Heap.sizedBytes(entry.valueBlock)
      block = heap.allocateSized(bytes)
      (block + 8).copyMemory(from: entry.valueBlock + 8, byteCount: bytes - 8)
    }
    return CollectionValue(entry.type, entry.layout, block)
  }

  private func copiedTree(_ entry: Entry) -> Block {
    switch entry.type {
    case .hash: HashView.copiedTable(FieldTable(entry.valueBlock), heap)
    case .set: FieldTable(entry.valueBlock).deepCopy(heap).root
    case .list: heap.copiedList(entry.valueBlock)
    case .stream: heap.copyStream(entry.valueBlock)
    case .sortedSet: LargeSortedSet(entry.valueBlock).deepCopy(heap).fields.root
    case .module: ValueHeap.type(of: entry.valueBlock).copy(entry.valueBlock, in: ValueHeap(heap))
    case .string: entry.valueBlock
    }
  }
}
