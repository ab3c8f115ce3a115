package import TernEngine
internal import TernIndex

/// The vectors of one field, on the engine's heap. All zero bytes are an empty index, and a copy is a snapshot that any
/// thread can search. Every call gets the same layout.
///
/// A *node* is a stored vector. An *entry* says that a document has it. In a graph, documents with equal vectors share
/// a node. The graph follows the writes in steps (`advanceGraph`), and searches are right at any time.
///
/// ```
/// slot ──▶ entry ──sibling──▶ entry            the vectors of a document
///            │ ▲
///            ▼ │
///            node   entry ◀──next──▶ entry     the documents of a node
/// ```
package struct VectorIndex: BitwiseCopyable {
  /// Entries and nodes are numbered from 1; 0 ends a chain.
  struct Entry: BitwiseCopyable {
    var slot: UInt32 = 0
    var node: UInt32 = 0
    var sibling: UInt32 = 0
    var previous: UInt32 = 0
    var next: UInt32 = 0
    /// `PagedArray` needs a power of two.
    var padding: (UInt32, UInt32, UInt32) = (0, 0, 0)
  }

  private(set) var firstEntryOfSlot: PagedArray<UInt32> = PagedArray()
  private(set) var firstEntryOfNode: PagedArray<UInt32> = PagedArray()
  private var entries: PagedArray<Entry> = PagedArray()
  private var entryNumbers: NumberPool = NumberPool()
  private var nodeNumbers: NumberPool = NumberPool()
  private(set) var vectors: RowArray = RowArray()
  /// Empty for FLAT.
  private(set) var graph: LayeredGraph = LayeredGraph()
  private(set) var backlog: GraphBacklog = GraphBacklog()
  /// Greater than every slot that has vectors.
  private(set) var slotLimit: Int = 0
  /// The number of documents that have vectors.
  package private(set) var count: Int = 0

  package init() {}

  /// The number of vectors of all documents. Equal vectors of one document count once.
  package var vectorCount: Int { entryNumbers.count }
  /// The number of calls of `advanceGraph` that are due.
  package var graphStepCount: Int { backlog.count }
  var nodeLimit: Int { Int(nodeNumbers.highest) + 1 }

  /// The size of its blocks.
  package var byteCount: Int {
    let chains: Int =
      firstEntryOfSlot.byteCount + firstEntryOfNode.byteCount + entryNumbers.chain.byteCount
      + nodeNumbers.chain.byteCount
    return chains + entries.byteCount + vectors.byteCount + graph.byteCount + backlog.byteCount
  }

  func entry(_ number: UInt32) -> Entry? { number == 0 ? nil : entries.address(Int(number))?.pointee }

  /// Replaces the vectors of a document. Those that it already has cost only a comparison.
  package mutating func set(_ new: [Vector], of slot: UInt32, _ layout: VectorLayout, _ heap: ValueHeap) {
    var wanted: [Vector] = []
    for vector in new.sorted(by: { $0.compare($1.bytes) < 0 })
    where vector != wanted.last && vector.bytes.count == layout.paddedBytes {
      wanted.append(vector)
    }
    // The document's entries are in the same order, so one pass finds those that stay.
    var kept: [UInt32] = Array(repeating: 0, count: wanted.count)
    var (number, i): (UInt32, Int) = (firstEntryOfSlot[slot], 0)
    count += (wanted.isEmpty ? 0 : 1) - (number == 0 ? 0 : 1)
    while let old: Entry = entry(number) {
      while i < wanted.count, wanted[i].compare(vectors[old.node]) < 0 { i += 1 }
      if i < wanted.count, wanted[i].compare(vectors[old.node]) == 0 {
        kept[i] = number
      } else {
        remove(old, number, layout, heap)
      }
      number = old.sibling
    }
    for i in wanted.indices.reversed() {
      let sibling: UInt32 = number
      number = kept[i] != 0 ? kept[i] : add(wanted[i], of: slot, layout, heap)
      if entry(number)?.sibling != sibling { editableEntry(number, heap).pointee.sibling = sibling }
    }
    if firstEntryOfSlot[slot] != number { firstEntryOfSlot.set(slot, to: number, heap) }
  }

  /// Links or unlinks one node. Removals come first, so that a new node is never merged with one that is about to go.
  package mutating func advanceGraph(_ layout: VectorLayout, _ heap: ValueHeap) {
    guard let parameters: VectorLayout.Graph = layout.graph else { return }
    var editor: GraphEditor = GraphEditor(self, layout, parameters, heap)
    if let node: UInt32 = backlog.takeRemoval() {
      editor.remove(node)
      free(node, heap)
    } else if let node: UInt32 = backlog.takeInsertion(), let equal: UInt32 = editor.insert(node) {
      attach(firstEntryOfNode[node], to: equal, heap)
      firstEntryOfNode.set(node, to: 0, heap)
      free(node, heap)
    }
    graph = editor.graph
  }

  /// The least distance to a vector of the document; nil if it has none.
  package func distance(from vector: Vector, to slot: UInt32, _ layout: VectorLayout) -> Double? {
    guard vector.bytes.count == layout.paddedBytes else { return nil }
    var (number, least): (UInt32, Double?) = (firstEntryOfSlot[slot], nil)
    while let entry: Entry = entry(number) {
      least = min(least ?? .infinity, layout.kernel.distance(vector.bytes, vectors[entry.node]))
      number = entry.sibling
    }
    return least
  }

  /// Discards the blocks without changing any. Returns whether all are gone.
  ///
  /// - Parameters:
  ///   - cursor: 0 at first; stays below 2^44
  ///   - steps: reduced by the number of blocks that are discarded, which can exceed it by 256
  package func discard(from cursor: inout Int, steps: inout Int, _ heap: ValueHeap) -> Bool {
    while true {
      let part: Int = cursor >> 40
      var done: Int = cursor - part << 40
      let isGone: Bool
      switch part {
      case 0..<4:
        let array: PagedArray<UInt32> = [firstEntryOfSlot, firstEntryOfNode, entryNumbers.chain, nodeNumbers.chain][
          part]
        isGone = array.discard(from: &done, steps: &steps, heap)
      case 4: isGone = entries.discard(from: &done, steps: &steps, heap)
      case 5: isGone = vectors.discard(from: &done, steps: &steps, heap)
      case 6: isGone = graph.lists.discard(from: &done, steps: &steps, heap)
      case 7: isGone = graph.upperLists.discardWithBlocks(from: &done, steps: &steps, heap)
      case 8: isGone = graph.births.discard(from: &done, steps: &steps, heap)
      case 9..<12:
        let array: PagedArray<UInt32> = [
          backlog.insertions.nodes, backlog.removals.nodes, backlog.insertionPositions,
        ][part - 9]
        isGone = array.discard(from: &done, steps: &steps, heap)
      default: return true
      }
      cursor = isGone ? (part + 1) << 40 : part << 40 + done
      guard isGone else { return false }
    }
  }

  @inline(never)
  private mutating func editableEntry(_ number: UInt32, _ heap: ValueHeap) -> UnsafeMutablePointer<Entry> {
    entries.editable(Int(number), heap)
  }

  /// Returns the new entry, which has no sibling.
  private mutating func add(_ vector: Vector, of slot: UInt32, _ layout: VectorLayout, _ heap: ValueHeap) -> UInt32 {
    let node: UInt32 = nodeNumbers.take()
    vectors.add(node, bytes: vector.bytes.count, blockBytesMax: 32 << 10, heap).copyMemory(
      from: vector.bytes, byteCount: vector.bytes.count)
    if layout.graph != nil { backlog.addInsertion(node, heap) }
    let number: UInt32 = entryNumbers.take()
    editableEntry(number, heap).pointee = Entry(slot: slot)
    attach(number, to: node, heap)
    slotLimit = max(slotLimit, Int(slot) + 1)
    return number
  }

  /// Puts an entry that shares no node with others first among the documents of a node.
  private mutating func attach(_ number: UInt32, to node: UInt32, _ heap: ValueHeap) {
    let next: UInt32 = firstEntryOfNode[node]
    let entry: UnsafeMutablePointer<Entry> = editableEntry(number, heap)
    (entry.pointee.node, entry.pointee.next) = (node, next)
    if next != 0 { editableEntry(next, heap).pointee.previous = number }
    firstEntryOfNode.set(node, to: number, heap)
  }

  private mutating func remove(_ entry: Entry, _ number: UInt32, _ layout: VectorLayout, _ heap: ValueHeap) {
    entryNumbers.giveBack(number, heap)
    if entry.next != 0 { editableEntry(entry.next, heap).pointee.previous = entry.previous }
    if entry.previous != 0 {
      editableEntry(entry.previous, heap).pointee.next = entry.next
      return
    }
    firstEntryOfNode.set(entry.node, to: entry.next, heap)
    guard entry.next == 0 else { return }
    guard graph.birth(entry.node) == 0 else { return backlog.addRemoval(entry.node, heap) }
    if layout.graph != nil { backlog.cancelInsertion(entry.node, heap) }
    free(entry.node, heap)
  }

  private mutating func free(_ node: UInt32, _ heap: ValueHeap) {
    vectors.remove(node, heap)
    nodeNumbers.giveBack(node, heap)
  }
}
