internal import TernEngine
internal import TernIndex

/// The changes that a graph has yet to make. Linking or unlinking a node takes a hundred times as long as storing it,
/// so a write only notes it here. All zero bytes are an empty backlog.
struct GraphBacklog: BitwiseCopyable {
  struct Stack: BitwiseCopyable {
    fileprivate(set) var nodes: PagedArray<UInt32> = PagedArray()
    fileprivate(set) var count: UInt32 = 0

    fileprivate mutating func push(_ node: UInt32, _ heap: ValueHeap) {
      nodes.set(count, to: node, heap)
      count += 1
    }

    fileprivate mutating func pop() -> UInt32? {
      guard count > 0 else { return nil }
      count -= 1
      return nodes[count]
    }
  }

  /// Nodes that are not in the graph. Searches compare each of them.
  private(set) var insertions: Stack = Stack()
  /// Nodes of the graph that no document has. Searches pass through them.
  private(set) var removals: Stack = Stack()
  /// The position of each node of `insertions`.
  private(set) var insertionPositions: PagedArray<UInt32> = PagedArray()

  var count: Int { Int(insertions.count) + Int(removals.count) }
  var byteCount: Int { insertions.nodes.byteCount + removals.nodes.byteCount + insertionPositions.byteCount }

  mutating func addInsertion(_ node: UInt32, _ heap: ValueHeap) {
    insertionPositions.set(node, to: insertions.count, heap)
    insertions.push(node, heap)
  }

  mutating func cancelInsertion(_ node: UInt32, _ heap: ValueHeap) {
    guard let last: UInt32 = insertions.pop(), last != node else { return }
    insertions.nodes.set(insertionPositions[node], to: last, heap)
    insertionPositions.set(last, to: insertionPositions[node], heap)
  }

  mutating func addRemoval(_ node: UInt32, _ heap: ValueHeap) { removals.push(node, heap) }
  mutating func takeInsertion() -> UInt32? { insertions.pop() }
  mutating func takeRemoval() -> UInt32? { removals.pop() }
}
