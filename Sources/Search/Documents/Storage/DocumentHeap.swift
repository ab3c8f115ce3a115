internal import TernEngine

/// The heap, optionally with a `Draft` that makes changes undoable.
struct DocumentHeap {
  /// Changes of documents that may still be abandoned. Existing blocks stay as they are until `commit`.
  final class Draft {
    fileprivate var born: Set<ValueBlock> = []
    fileprivate var deadBlocks: [ValueBlock] = []
    fileprivate var deadValues: [LargeValue] = []

    func commit(in heap: ValueHeap) {
      for block in deadBlocks { heap.discard(block) }
      for value in deadValues { heap.discard(value.block, of: LargeValue.self) }
    }

    func abandon(in heap: ValueHeap) { for block in born { heap.discard(block) } }
  }

  let base: ValueHeap
  var draft: Draft?

  func allocate(_ bytes: Int) -> ValueBlock { noted(base.allocateUninitialized(bytes)) }

  private func noted(_ block: ValueBlock) -> ValueBlock {
    draft?.born.insert(block)
    return block
  }

  func editable(_ block: ValueBlock) -> ValueBlock {
    guard let draft, !draft.born.contains(block) else { return base.editable(block) }
    draft.deadBlocks.append(block)
    return noted(base.copy(block))
  }

  func discard(_ block: ValueBlock) {
    guard let draft, draft.born.remove(block) == nil else { return base.discard(block) }
    draft.deadBlocks.append(block)
  }

  /// Discards the blocks that a value refers to.
  func discard(_ value: JSONView) {
    guard let large: LargeValue = value.large else { return }
    if let draft { draft.deadValues.append(large) } else { base.discard(large.block, of: LargeValue.self) }
  }
}
