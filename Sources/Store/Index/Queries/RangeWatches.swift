/// Collects the ids of documents that change within the sources of a plan, before or after the change. Used under the node's lock.
package final class RangeWatch: @unchecked Sendable {
  /// Beyond this, running the query again is as cheap. It also bounds the memory for an owner that never looks.
  private static let idBytesMax: Int = 4096

  fileprivate var nodes: [RangeWatches.Node] = []
  /// nil: anything may have changed.
  private var ids: ByteStrings?
  /// Called once, under the lock, at the next change.
  package var wake: (@Sendable () -> Void)?

  package init() {}

  /// The ids since the last call, some of them twice; nil if anything may have changed, as at first.
  package func takeChanges() -> ByteStrings? {
    defer { ids = ByteStrings() }
    return ids
  }

  fileprivate func note(_ id: RawBytes?) {
    if let id, let size: Int = ids?.bytes.count, size < Self.idBytesMax { ids?.append(id) } else { ids = nil }
    wake.take()?()
  }
}

/// The watches of an `IndexSet`: an interval tree for each index, so that a change costs O(log n) for n watches that it does not concern.
/// The trees are treaps by lower bound, in which each node knows the greatest upper bound below it.
package final class RangeWatches {
  fileprivate final class Node {
    let tree: Int
    let range: ByteRange
    /// Orders equal bounds.
    let serial: UInt64
    let watch: Unmanaged<RangeWatch>
    @exclusivity(unchecked) var upperMax: [UInt8]
    @exclusivity(unchecked) var left: Node?
    @exclusivity(unchecked) var right: Node?

    init(_ source: Plan.Source, serial: UInt64, _ watch: RangeWatch) {
      tree = source.tree
      range = source.range
      self.serial = serial
      self.watch = .passUnretained(watch)
      upperMax = source.range.upper
    }

    /// A hash of the serial number.
    var priority: UInt64 {
      let mixed: UInt64 = serial &* 0x9E37_79B9_7F4A_7C15
      return (mixed ^ mixed >> 32) &* 0xD6E8_FEB8_6659_FD93
    }

    func precedes(_ other: Node) -> Bool {
      range.lower == other.range.lower ? serial < other.serial : range.lower.precedes(other.range.lower)
    }

    func updated() -> Node {
      upperMax = range.upper
      if let left, upperMax.precedes(left.upperMax) { upperMax = left.upperMax }
      if let right, upperMax.precedes(right.upperMax) { upperMax = right.upperMax }
      return self
    }
  }

  @exclusivity(unchecked) private var roots: [Node?]
  /// Owns the watches.
  @exclusivity(unchecked) private var watches: [ObjectIdentifier: RangeWatch] = [:]
  private var serial: UInt64 = 0

  init(trees: Int) { roots = Array(repeating: nil, count: trees) }

  package var isEmpty: Bool { watches.isEmpty }

  /// Adds the watch, or replaces its ranges.
  package func set(_ watch: RangeWatch, _ sources: [Plan.Source]) {
    remove(watch)
    watches[ObjectIdentifier(watch)] = watch
    for source in sources {
      serial += 1
      let node: Node = Node(source, serial: serial, watch)
      let (before, after): (Node?, Node?) = Self.split(roots[node.tree], at: node)
      roots[node.tree] = Self.join(Self.join(before, node), after)
      watch.nodes.append(node)
    }
  }

  package func remove(_ watch: RangeWatch) {
    for node in watch.nodes {
      let (before, after): (Node?, Node?) = Self.split(roots[node.tree], at: node)
      roots[node.tree] = Self.join(before, after)
    }
    watch.nodes = []
    watches[ObjectIdentifier(watch)] = nil
  }

  /// A document with these postings has changed.
  func note(_ id: RawBytes, _ postings: Postings) {
    guard !postings.bytes.isEmpty else { return }
    Self.note(id, at: id, below: roots[IndexRoot.documents])
    postings.forEach { posting in
      if let root: Node = roots[posting.tree] { posting.withKey(id) { Self.note(id, at: $0, below: root) } }
    }
  }

  package func noteAll() { for watch in watches.values { watch.note(nil) } }

  private static func note(_ id: RawBytes, at key: RawBytes, below root: Node?) {
    var next: Node? = root
    while let node: Node = next, key.compare(node.upperMax) < 0 {
      guard key.compare(node.range.lower) >= 0 else {
        next = node.left
        continue
      }
      note(id, at: key, below: node.left)
      if key.compare(node.range.upper) < 0 { node.watch.takeUnretainedValue().note(id) }
      next = node.right
    }
  }

  /// The nodes before `cut`, and those after it. `cut` itself is left out.
  private static func split(_ root: Node?, at cut: Node) -> (Node?, Node?) {
    guard let root else { return (nil, nil) }
    guard root !== cut else { return (root.left, root.right) }
    let other: Node?
    if root.precedes(cut) {
      (root.right, other) = split(root.right, at: cut)
      return (root.updated(), other)
    }
    (other, root.left) = split(root.left, at: cut)
    return (other, root.updated())
  }

  private static func join(_ before: Node?, _ after: Node?) -> Node? {
    guard let before, let after else { return before ?? after }
    if before.priority > after.priority {
      before.right = join(before.right, after)
      return before.updated()
    }
    after.left = join(before, after.left)
    return after.updated()
  }
}
