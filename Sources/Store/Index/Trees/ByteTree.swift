package import TernEngine

/// An ordered set of byte strings: a B+ tree on the engine's heap, which counts the keys below each child. A change
/// copies the pages that a snapshot can reach, so a copy of this value is a snapshot of the set.
///
/// Keys have at most `keyBytesMax` bytes, and two keys differ within the first 2048. Offsets in a page then fit into 16
/// bits.
package struct ByteTree {
  static let keyBytesMax: Int = 20_000

  var root: Page?
  package private(set) var count: Int = 0

  private enum Growth {
    case unchanged
    case grown(Page)
    case split(Page, Page, separator: [UInt8])
  }

  // MARK: inserting

  /// Does nothing if the key is there already.
  package mutating func insert(_ key: RawBytes, _ heap: ValueHeap) {
    guard let root else {
      var entries = ByteStrings()
      entries.append(key)
      return adopt(.grown(Page(entries, 0..<1, isLeaf: true, in: heap)), added: 1, heap)
    }
    adopt(Self.insert(key, below: root, isAtEnd: true, heap), added: 1, heap)
  }

  /// Applies a change of the root.
  @inline(__always)
  private mutating func adopt(_ growth: Growth, added: Int, _ heap: ValueHeap) {
    switch growth {
    case .unchanged: return
    case .grown(let page): root = page
    case .split(let left, let right, let separator):
      var entries = ByteStrings()
      entries.append { $0 += left.reference(RawBytes(start: nil, count: 0)) }
      entries.append { $0 += separator.withUnsafeBytes(right.reference) }
      root = Page(entries, 0..<2, isLeaf: false, in: heap)
    }
    count += added
  }

  private static func insert(_ key: RawBytes, below page: Page, isAtEnd: Bool, _ heap: ValueHeap) -> Growth {
    page.prefetch()
    guard !page.isLeaf else {
      let (rank, isPresent): (Int, Bool) = page.rank(of: key)
      return isPresent ? .unchanged : add(key, at: rank, to: page, heap)
    }
    var isAtEnd: Bool = isAtEnd
    let i: Int = page.route(key, isAtEnd: &isAtEnd)
    switch insert(key, below: page.child(i), isAtEnd: isAtEnd, heap) {
    case .unchanged: return .unchanged
    case .grown(let child):
      let page: Page = page.editable(heap)
      page.setChild(i, child, keyCount: page.keyCount(below: i) &+ 1)
      return .grown(page)
    case .split(let left, let right, let separator):
      let page: Page = page.editable(heap)
      page.setChild(i, left, keyCount: left.keyCount)
      let growth: Growth = separator.withUnsafeBytes(right.reference).withUnsafeBytes {
        add($0, at: i + 1, to: page, heap)
      }
      // Keys that ascend in the middle of the tree would leave half-empty pages behind.
      if case .grown(let page) = growth {
        if i + 2 < page.count { _ = merge(i + 1, of: page, limit: Page.bytes, heap) }
        if i > 0 { _ = merge(i - 1, of: page, limit: Page.bytes, heap) }
      }
      return growth
    }
  }

  private static func add(_ entry: RawBytes, at i: Int, to page: Page, _ heap: ValueHeap) -> Growth {
    guard page.hasRoom(for: entry) else { return rebuild(page, adding: entry, at: i, heap) }
    let page: Page = page.editable(heap)
    page.insert(entry, at: i)
    return .grown(page)
  }

  /// Replaces the page by one with another prefix, or by two.
  @inline(never)
  private static func rebuild(_ page: Page, adding entry: RawBytes, at i: Int, _ heap: ValueHeap) -> Growth {
    var entries: ByteStrings = ByteStrings(
      capacity: page.count + 1, bytes: page.usedBytes + page.count * page.prefix.count + entry.count)
    page.copyEntries(0..<i, to: &entries)
    entries.append(entry)
    page.copyEntries(i..<page.count, to: &entries)
    let (count, isLeaf, hasPrefix): (Int, Bool, Bool) = (entries.count, page.isLeaf, page.hasPrefix(of: entry))
    heap.discard(page.block)
    if count < (isLeaf ? 2 : 4) || Page.measure(entries, 0..<count, isLeaf: isLeaf).size <= Page.bytes {
      return .grown(Page(entries, 0..<count, isLeaf: isLeaf, in: heap))
    }
    var cut: Int
    if i == count - 1 {
      // Ascending keys, such as new ids, leave nearly full pages behind. A key without the prefix would make all others
      // longer.
      cut = hasPrefix ? i - i / 16 : i
    } else if i == 0 {
      cut = hasPrefix ? 1 + count / 16 : 1
    } else {
      cut = 1
      while cut < count - 1, entries.byteCount(0..<cut) * 2 < entries.bytes.count { cut += 1 }
      // Each half has at most one of the longest keys more than the other.
      if cut > 1, entries.byteCount(0..<cut) > entries.byteCount(cut - 1..<count) { cut -= 1 }
    }
    let separator: [UInt8] = entries.with(cut) {
      Array(isLeaf ? $0.first(entries.sharedCount(cut - 1, cut) + 1) : $0.after(Page.childBytes))
    }
    return .split(
      Page(entries, 0..<cut, isLeaf: isLeaf, in: heap), Page(entries, cut..<count, isLeaf: isLeaf, in: heap),
      separator: separator)
  }

  // MARK: appending

  /// Adds keys that are greater than all present ones, a leaf at a time. The leaves keep some room, so that the first
  /// writes split few.
  mutating func append(_ keys: borrowing SortedBatch, _ heap: ValueHeap) {
    var first: Int = 0
    while first < keys.count {
      let leaf = Page(keys, from: first, limit: Page.bytes * 15 / 16, in: heap)
      let key: RawBytes = keys[first]
      let shared: Int = first > 0 ? key.sharedCount(with: keys[first - 1]) : last?.withUnsafeBytes(key.sharedCount) ?? 0
      adopt(
        root.map { Self.append(leaf, separator: key.first(shared + 1), below: $0, heap) } ?? .grown(leaf),
        added: leaf.count, heap)
      first += leaf.count
    }
  }

  private static func append(_ leaf: Page, separator: RawBytes, below page: Page, _ heap: ValueHeap) -> Growth {
    guard !page.isLeaf else { return .split(page, leaf, separator: Array(separator)) }
    let page: Page = page.editable(heap)
    let i: Int = page.count - 1
    switch append(leaf, separator: separator, below: page.child(i), heap) {
    case .unchanged: return .grown(page)
    case .grown(let child):
      page.setChild(i, child, keyCount: page.keyCount(below: i) + leaf.count)
      return .grown(page)
    case .split(let left, let right, let separator):
      page.setChild(i, left, keyCount: left.keyCount)
      return separator.withUnsafeBytes(right.reference).withUnsafeBytes { add($0, at: i + 1, to: page, heap) }
    }
  }

  /// The greatest key.
  private var last: [UInt8]? {
    guard var page: Page = root else { return nil }
    while !page.isLeaf { page = page.child(page.count - 1) }
    return Array(page.prefix) + page.entry(page.count - 1)
  }

  // MARK: removing

  private enum Loss {
    case unchanged
    case shrunk(Page)
    case emptied
  }

  /// Does nothing if the key is not there.
  package mutating func remove(_ key: RawBytes, _ heap: ValueHeap) {
    switch root.map({ Self.remove(key, below: $0, heap) }) {
    case .unchanged, nil: return
    case .emptied: root = nil
    case .shrunk(var page):
      while !page.isLeaf, page.count == 1 {
        let child: Page = page.child(0)
        heap.discard(page.block)
        page = child
      }
      root = page
    }
    count -= 1
  }

  /// Removes the greatest key.
  mutating func popLast(_ heap: ValueHeap) -> [UInt8]? {
    let key: [UInt8]? = last
    key?.withUnsafeBytes { remove($0, heap) }
    return key
  }

  private static func remove(_ key: RawBytes, below page: Page, _ heap: ValueHeap) -> Loss {
    page.prefetch()
    guard !page.isLeaf else {
      let (rank, isPresent): (Int, Bool) = page.rank(of: key)
      return isPresent ? drop(rank, from: page, heap) : .unchanged
    }
    let i: Int = page.route(key)
    switch remove(key, below: page.child(i), heap) {
    case .unchanged: return .unchanged
    case .emptied: return drop(i, from: page, heap)
    case .shrunk(let child):
      let page: Page = page.editable(heap)
      page.setChild(i, child, keyCount: page.keyCount(below: i) &- 1)
      if child.usedBytes < Page.bytes / 3, !(i > 0 && merge(i - 1, of: page, heap)), i + 1 < page.count {
        _ = merge(i, of: page, heap)
      }
      return .shrunk(page)
    }
  }

  private static func drop(_ i: Int, from page: Page, _ heap: ValueHeap) -> Loss {
    guard page.count > 1 else {
      heap.discard(page.block)
      return .emptied
    }
    let page: Page = page.editable(heap)
    page.remove(at: i)
    return .shrunk(page)
  }

  /// Joins children `i` and `i + 1` of an editable page, if the result fits into `limit`.
  private static func merge(_ i: Int, of parent: Page, limit: Int = Page.bytes * 7 / 8, _ heap: ValueHeap) -> Bool {
    let (left, right): (Page, Page) = (parent.child(i), parent.child(i + 1))
    // They share a header, and perhaps a part of their prefixes.
    guard left.usedBytes + right.usedBytes <= limit + 32, !left.isLeaf || left.size(joinedWith: right) <= limit else {
      return false
    }
    var entries: ByteStrings = ByteStrings()
    left.copyEntries(0..<left.count, to: &entries)
    // The first separator of a page need not be right.
    if !left.isLeaf { entries.append(right.entry(0).first(Page.childBytes), parent.separator(i + 1)) }
    right.copyEntries((left.isLeaf ? 0 : 1)..<right.count, to: &entries)
    guard Page.measure(entries, 0..<entries.count, isLeaf: left.isLeaf).size <= limit else { return false }
    let joined: Page = Page(entries, 0..<entries.count, isLeaf: left.isLeaf, in: heap)
    parent.setChild(i, joined, keyCount: parent.keyCount(below: i) + parent.keyCount(below: i + 1))
    parent.remove(at: i + 1)
    heap.discard(left.block)
    heap.discard(right.block)
    return true
  }

  // MARK: freeing

  /// Discards pages from left to right, each after its children, without changing any.
  ///
  /// - Parameters:
  ///   - done: the number of keys whose leaves are discarded. The tree is gone when it is `count`
  ///   - steps: the number of leaves that may be discarded
  package func discard(from done: inout Int, steps: inout Int, _ heap: ValueHeap) {
    if let root, done < count { Self.discard(root, first: 0, done: &done, steps: &steps, heap) }
  }

  private static func discard(_ page: Page, first: Int, done: inout Int, steps: inout Int, _ heap: ValueHeap) {
    var end: Int = first
    if page.isLeaf {
      done += page.count
      steps -= 1
    }
    for i in 0..<(page.isLeaf ? 0 : page.count) {
      let start: Int = end
      end += page.keyCount(below: i)
      if done < end, steps > 0 { discard(page.child(i), first: start, done: &done, steps: &steps, heap) }
      if done < end { return }
    }
    heap.discard(page.block)
  }
}
