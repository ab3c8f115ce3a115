/// The ranges of an `IndexSet` that have listeners: an interval tree for each index, so that a change costs O(log n)
/// for n ranges that it does not touch. The trees are treaps by lower bound, in which each node knows the greatest
/// upper bound below it.
final class RangeListeners {
  /// Counting references would be most of the cost of a search.
  typealias Node = UnsafeMutablePointer<Interval>

  /// A key whose first 16 bytes are also kept as numbers, which decide most comparisons without a call.
  struct Bound {
    let high: UInt64
    let low: UInt64
    let bytes: RawBytes

    @inline(__always)
    init(_ bytes: RawBytes) {
      self.bytes = bytes
      high = bytes.leadingWord
      low = bytes.count > 8 ? bytes.after(8).leadingWord : 0
    }

    @inline(__always)
    static func < (first: Bound, second: Bound) -> Bool {
      if first.high != second.high { return first.high < second.high }
      return first.low != second.low ? first.low < second.low : first.bytes.compare(second.bytes) < 0
    }
  }

  struct Interval {
    let tree: Int
    /// Both bounds are in one allocation.
    let lower: Bound
    let upper: Bound
    /// Orders equal bounds.
    let serial: UInt64
    let listener: Unmanaged<FootprintListener>
    var upperMax: Bound
    var left: Node?
    var right: Node?

    /// A hash of the serial number.
    var priority: UInt64 {
      let mixed: UInt64 = serial &* 0x9E37_79B9_7F4A_7C15
      return (mixed ^ mixed >> 32) &* 0xD6E8_FEB8_6659_FD93
    }

    func precedes(_ other: Interval) -> Bool { (lower.bytes.compare(other.lower.bytes), serial) < (0, other.serial) }
  }

  private let roots: UnsafeMutableBufferPointer<Node?>
  private var serial: UInt64 = 0

  init(trees: Int) {
    roots = .allocate(capacity: trees)
    roots.initialize(repeating: nil)
  }

  deinit {
    for tree in roots.indices { while let root: Node = roots[tree] { remove(root) } }
    roots.deallocate()
  }

  var isEmpty: Bool { roots.allSatisfy { $0 == nil } }

  /// The caller keeps the listener alive until it has removed the node.
  func insert(_ range: ByteRange, inTree tree: Int, for listener: FootprintListener) -> Node {
    precondition(roots.indices.contains(tree))
    serial += 1
    let bounds: UnsafeMutableRawBufferPointer = .allocate(
      byteCount: range.lower.count + range.upper.count, alignment: 1)
    bounds.copyBytes(from: range.lower + range.upper)
    let lower = Bound(RawBytes(start: bounds.baseAddress, count: range.lower.count))
    let upper = Bound(RawBytes(rebasing: bounds[range.lower.count...]))
    let node: Node = .allocate(capacity: 1)
    node.initialize(
      to: Interval(
        tree: tree, lower: lower, upper: upper, serial: serial, listener: .passUnretained(listener), upperMax: upper))
    let (before, after): (Node?, Node?) = Self.split(roots[tree], at: node)
    roots[tree] = Self.join(Self.join(before, node), after)
    return node
  }

  func remove(_ node: Node) {
    let (before, after): (Node?, Node?) = Self.split(roots[node.pointee.tree], at: node)
    roots[node.pointee.tree] = Self.join(before, after)
    node.pointee.lower.bytes.deallocate()
    node.deallocate()
  }

  /// A document with these postings has changed.
  func note(_ postings: RawPostings) {
    let id: RawBytes = postings.bytes.id(inTree: IndexRoot.documents)
    if let root: Node = roots[IndexRoot.documents] { Self.note(id, at: Bound(postings.bytes), below: root) }
    postings.forEach { posting in
      guard posting.tree < roots.count, let root: Node = roots[posting.tree] else { return }
      posting.withKey(id) { Self.note(id, at: Bound($0), below: root) }
    }
  }

  private static func note(_ id: RawBytes, at key: Bound, below root: Node) {
    var next: Node? = root
    while let node: Node = next {
      if key < node.pointee.lower {
        next = node.pointee.left
        continue
      }
      if let left: Node = node.pointee.left, key < left.pointee.upperMax { note(id, at: key, below: left) }
      if key < node.pointee.upper { node.pointee.listener.takeUnretainedValue().note(id) }
      next = node.pointee.right
    }
  }

  private static func updated(_ node: Node) -> Node {
    var greatest: Bound = node.pointee.upper
    if let bound: Bound = node.pointee.left?.pointee.upperMax, greatest < bound { greatest = bound }
    if let bound: Bound = node.pointee.right?.pointee.upperMax, greatest < bound { greatest = bound }
    node.pointee.upperMax = greatest
    return node
  }

  /// The nodes before `cut`, and those after it. `cut` itself is left out.
  private static func split(_ root: Node?, at cut: Node) -> (Node?, Node?) {
    guard let root else { return (nil, nil) }
    guard root != cut else { return (root.pointee.left, root.pointee.right) }
    let other: Node?
    if root.pointee.precedes(cut.pointee) {
      (root.pointee.right, other) = split(root.pointee.right, at: cut)
      return (updated(root), other)
    }
    (other, root.pointee.left) = split(root.pointee.left, at: cut)
    return (other, updated(root))
  }

  private static func join(_ before: Node?, _ after: Node?) -> Node? {
    guard let before, let after else { return before ?? after }
    if before.pointee.priority > after.pointee.priority {
      before.pointee.right = join(before.pointee.right, after)
      return updated(before)
    }
    after.pointee.left = join(before, after.pointee.left)
    return updated(after)
  }
}
