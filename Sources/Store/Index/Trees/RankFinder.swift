/// Finds ranks in a `ByteTree`. Keys usually ascend, so it first tries its last leaf and the leaves after that.
struct RankFinder {
  private let root: Page?
  private var leaf: (page: Page, first: Int)?
  /// With the position of the leaf.
  private var parent: (page: Page, child: Int)?

  init(_ tree: ByteTree) { root = tree.root }

  mutating func ranks(of range: borrowing ByteRange) -> Range<Int> {
    let first: Int = range.lower.withUnsafeBytes { rank(of: $0) }
    return first..<max(first, range.upper.withUnsafeBytes { rank(of: $0) })
  }

  mutating func rank(of key: RawBytes) -> Int {
    // A key at either end of a page may belong to another.
    if let leaf, case let rank = leaf.page.rank(of: key).rank, rank > 0, rank < leaf.page.count {
      return leaf.first &+ rank
    }
    if let leaf, let parent, case let i = parent.page.route(key), i >= max(1, parent.child), i < parent.page.count &- 1
    {
      self.parent?.child = i
      return rank(
        of: key, in: parent.page.child(i),
        first: (parent.child..<i).reduce(leaf.first) { $0 &+ parent.page.keyCount(below: $1) })
    }
    return root.map { rank(of: key, in: $0, first: 0) } ?? 0
  }

  /// - Parameter first: the rank of the page's first key
  private mutating func rank(of key: RawBytes, in page: Page, first: Int) -> Int {
    page.prefetch()
    guard !page.isLeaf else {
      leaf = (page, first)
      return first &+ page.rank(of: key).rank
    }
    let i: Int = page.route(key)
    parent = (page, i)
    return rank(of: key, in: page.child(i), first: (0..<i).reduce(first) { $0 &+ page.keyCount(below: $1) })
  }
}
