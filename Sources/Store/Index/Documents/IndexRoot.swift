internal import TernEngine

/// All state of an `IndexSet` that rollbacks and snapshots must include: its trees, and the progress of its build.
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

  private struct Header {
    let treeCount: Int
    var position: UInt64? = 0
  }

  let block: ValueBlock

  init(_ block: ValueBlock) { self.block = block }

  init(indexes: Int, in heap: ValueHeap) {
    let count: Int = Self.firstIndex + indexes
    block = heap.allocate(MemoryLayout<Header>.stride + count * MemoryLayout<ByteTree>.stride)
    header.initialize(to: Header(treeCount: count))
    trees.initialize(repeating: ByteTree(), count: count)
  }

  private var header: UnsafeMutablePointer<Header> { (block + ValueHeap.headerBytes).assumingMemoryBound(to: Header.self) }
  var trees: UnsafeMutablePointer<ByteTree> { UnsafeMutableRawPointer(header + 1).assumingMemoryBound(to: ByteTree.self) }
  var treeCount: Int { header.pointee.treeCount }
  var hasRejections: Bool { trees[Self.foreign].count > 0 || trees[Self.unreadable].count > 0 }

  /// The position in the keyspace where the build continues; nil when it is complete.
  var position: UInt64? {
    get { header.pointee.position }
    nonmutating set { header.pointee.position = newValue }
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

  /// The cursor is the number of the tree in 16 bits, and that of its discarded keys in 48.
  static func free(_ block: ValueBlock, in heap: ValueHeap, from cursor: inout UInt64?, steps: Int) -> Int {
    let root: IndexRoot = IndexRoot(block)
    var (tree, done, left): (Int, Int, Int) = (Int((cursor ?? 0) >> 48), Int((cursor ?? 0) & (1 << 48 - 1)), steps)
    while tree < root.treeCount, left > 0 {
      root.trees[tree].discard(from: &done, steps: &left, heap)
      if done == root.trees[tree].count { (tree, done) = (tree + 1, 0) }
    }
    cursor = tree < root.treeCount ? UInt64(tree << 48 | done) : nil
    if cursor == nil { heap.discard(block) }
    return steps - left
  }
}
