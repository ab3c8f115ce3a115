internal import TernEngine

/// All state of an `IndexSet` that rollbacks and snapshots must include: its trees, and the state of its build.
struct IndexRoot: HeapValue, @unchecked Sendable {
  // The numbers of the trees. See `Postings` for their keys.
  static let documents: Int = 0
  /// The documents that expire, by their time.
  static let expiries: Int = 1
  /// The keys whose values are not documents. They are in no other tree.
  static let foreign: Int = 2
  /// The documents that this schema cannot read. They are in no other tree.
  static let unreadable: Int = 3
  static let firstIndex: Int = 4
  /// `changed` and `suspects` follow the indexes.
  private static let buildTrees: Int = 2
  /// More than are ever logged.
  private static let suspectsMax: Int = 1000

  private struct Header {
    let treeCount: Int
    var phase: IndexBuild.Phase = .scanning(position: 0)
    var sorter: ValueBlock?
  }

  let block: ValueBlock

  init(_ block: ValueBlock) { self.block = block }

  init(indexes: Int, in heap: ValueHeap) {
    let count: Int = Self.firstIndex + indexes + Self.buildTrees
    block = heap.allocate(MemoryLayout<Header>.stride + count * MemoryLayout<ByteTree>.stride)
    header.initialize(
      to: Header(treeCount: count, sorter: KeySorter(trees: Self.firstIndex + indexes).stored(in: heap)))
    trees.initialize(repeating: ByteTree(), count: count)
  }

  private var header: UnsafeMutablePointer<Header> {
    (block + ValueHeap.headerBytes).assumingMemoryBound(to: Header.self)
  }
  var trees: UnsafeMutablePointer<ByteTree> {
    UnsafeMutableRawPointer(header + 1).assumingMemoryBound(to: ByteTree.self)
  }
  private var treeCount: Int { header.pointee.treeCount }
  var hasRejections: Bool { trees[Self.foreign].count > 0 || trees[Self.unreadable].count > 0 }

  var phase: IndexBuild.Phase {
    get { header.pointee.phase }
    nonmutating set { header.pointee.phase = newValue }
  }

  /// Includes documents that the build has read, but not sorted yet.
  var hasDocuments: Bool {
    trees[Self.documents].count > 0 || sorter.map(KeySorter.piles)?.contains { !$0.isEmpty } == true
  }

  /// The stored `KeySorter`, until the build has sorted all keys.
  var sorter: ValueBlock? {
    get { header.pointee.sorter }
    nonmutating set { header.pointee.sorter = newValue }
  }

  /// The ids of the documents that have changed since the build's scan passed them.
  var changed: ByteTree {
    get { trees[treeCount - 2] }
    nonmutating set { trees[treeCount - 2] = newValue }
  }

  /// The ids of documents that seem to violate a unique index. The other entry may be out of date until the build has
  /// caught up.
  var suspects: ByteTree {
    get { trees[treeCount - 1] }
    nonmutating set { trees[treeCount - 1] = newValue }
  }

  func noteSuspect(_ id: RawBytes, _ heap: ValueHeap) {
    if suspects.count < Self.suspectsMax { suspects.insert(id, heap) }
  }

  /// The entries that the indexes have for a document.
  func postings(of id: RawBytes) -> Postings {
    var postings: Postings = Postings()
    guard let (head, tail) = trees[Self.documents].key(named: id) else { return postings }
    postings.bytes.reserveCapacity(head.count + tail.count)
    postings.bytes += head
    postings.bytes += tail
    return postings
  }

  /// The cursor has the number of a tree in 16 bits, and that of its discarded keys in 48. The sorter's piles are
  /// numbered after the trees, and use the 48 bits for the address of their next chunk.
  static func free(_ block: ValueBlock, in heap: ValueHeap, from cursor: inout UInt64?, steps: Int) -> Int {
    let root = IndexRoot(block)
    let piles: UnsafeBufferPointer<KeyPile> =
      root.sorter.map(KeySorter.piles) ?? UnsafeBufferPointer(start: nil, count: 0)
    var part: Int = Int((cursor ?? 0) >> 48)
    var done: Int = Int((cursor ?? 0) & (1 << 48 - 1))
    var left: Int = steps
    while part < root.treeCount + piles.count {
      guard left > 0 else {
        cursor = UInt64(part) << 48 | UInt64(done)
        return steps - left
      }
      if part < root.treeCount {
        root.trees[part].discard(from: &done, steps: &left, heap)
        if done < root.trees[part].count { continue }
        done = 0
      } else if let chunk: KeyPile.Chunk = ValueBlock(bitPattern: done).map(KeyPile.Chunk.init)
        ?? piles[part - root.treeCount].top
      {
        done = Int(bitPattern: chunk.below?.block)
        heap.discard(chunk.block)
        left -= 1
      }
      if done == 0 { part += 1 }
    }
    if let sorter: ValueBlock = root.sorter { heap.discard(sorter) }
    heap.discard(block)
    cursor = nil
    return steps - left
  }
}
