/// A position in a part of a `ByteTree`, which must not change meanwhile. The counts of the pages lead to the next
/// leaf.
struct TreeCursor {
  private let root: Page?
  /// The ranks of the remaining keys.
  var ranks: Range<Int>
  let isDescending: Bool
  private var leaf: Page?
  private var leafRanks: Range<Int> = 0..<0
  private var parent: (page: Page, ranks: Range<Int>)?

  init(_ tree: ByteTree, _ ranks: Range<Int>, isDescending: Bool = false) {
    root = tree.root
    self.ranks = ranks
    self.isDescending = isDescending
  }

  /// The first remaining key; nil if there is none.
  ///
  /// - Parameter room: has `ByteTree.keyBytesMax` bytes
  @inline(__always)
  mutating func key(in room: UnsafeMutableRawPointer) -> RawBytes? {
    guard !ranks.isEmpty else { return nil }
    let rank: Int = isDescending ? ranks.upperBound &- 1 : ranks.lowerBound
    if !leafRanks.contains(rank) { descend(to: rank) }
    guard let leaf else { return nil }
    var key = ByteWriter(room)
    key.append(leaf.prefix)
    key.append(leaf.entry(rank &- leafRanks.lowerBound))
    return key.bytes
  }

  @inline(__always)
  mutating func advance(by count: Int = 1) {
    let steps: Int = min(count, ranks.count)
    ranks = isDescending ? ranks.lowerBound..<ranks.upperBound &- steps : ranks.lowerBound &+ steps..<ranks.upperBound
  }

  private mutating func descend(to rank: Int) {
    guard var page: Page = root else { return }
    var first: Int = 0
    var count: Int = .max
    if let parent, parent.ranks.contains(rank) {
      page = parent.page
      first = parent.ranks.lowerBound
      count = parent.ranks.count
    }
    while !page.isLeaf {
      parent = (page, first..<first + count)
      var i: Int = 0
      while i < page.count &- 1, first &+ page.keyCount(below: i) <= rank {
        first &+= page.keyCount(below: i)
        i &+= 1
      }
      count = page.keyCount(below: i)
      page = page.child(i)
    }
    page.prefetch()
    leaf = page
    leafRanks = first..<first + page.count
  }
}

/// Memory for any one key of a tree.
struct KeyRoom: ~Copyable {
  let start: UnsafeMutableRawPointer = .allocate(byteCount: ByteTree.keyBytesMax, alignment: 1)

  deinit { start.deallocate() }
}
