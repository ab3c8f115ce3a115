/// Builds a sorted set outside the keyspace. Members arrive in any order; a duplicate replaces the earlier one or is
/// combined with it. They are kept in an array, or in a table if there are many, until the final layout is known.
package struct SortedSetBuilder {
  private let heap: Heap
  private let hash: ByteHash
  private var limits: EncodingLimits
  /// The bytes of the members so far, while they are few.
  private var bytes: [UInt8] = []
  private var small: [Small] = []
  private var large: LargeSortedSet?
  private var longest = 0

  private struct Small {
    var score: Double
    let start: Int
    let count: Int
    /// The member's hash, so that searching the array for each new member compares no bytes.
    let hash: UInt64
  }

  init(heap: Heap, hash: ByteHash, limits: EncodingLimits) {
    self.heap = heap
    self.hash = hash
    self.limits = limits
  }

  /// The input was packed, and stays so whatever the lengths of its members, as in Redis.
  package mutating func keepPacked() { limits.sortedSetValueBytes = .max }

  package var count: Int { large?.count ?? small.count }

  /// Adds a member, or sets the score of an existing one. Returns whether it is new.
  @discardableResult
  package mutating func append(_ member: UnsafeRawBufferPointer, _ score: Double) -> Bool {
    join(member, score) { _, new in new }
  }

  /// Adds a member of a stored set, and returns false for a duplicate. A large set is put in order on the way, so that
  /// `finish` takes no time. Do not combine this with `append` or `join`.
  package mutating func load(_ member: UnsafeRawBufferPointer, _ score: Double) -> Bool {
    guard let large else { return append(member, score) }
    let key: KeyView = large.key(member)
    guard large.table.locate(key.hash, key.bytes, key.count) == nil else { return false }
    longest = max(longest, member.count)
    ensureTree(large)
    large.insert(key, score, heap)
    return true
  }

  /// Adds a member. For an existing one, `join` combines the old and the new score. Returns whether it is new.
  mutating func join(_ member: UnsafeRawBufferPointer, _ score: Double, _ join: (Double, Double) -> Double) -> Bool {
    longest = max(longest, member.count)
    if large == nil {
      let hash = self.hash(member.baseAddress ?? emptyBytes, member.count)
      if let known = small.firstIndex(where: { $0.hash == hash && isEqual($0, member) }) {
        small[known].score = join(small[known].score, score)
        return false
      }
      if small.count < min(limits.sortedSetEntries, 256),
        longest <= limits.sortedSetValueBytes
          || ListpackBlock.suitsLongElements(count: small.count + 1, bytes: bytes.count + member.count)
      {
        small.append(Small(score: score, start: bytes.count, count: member.count, hash: hash))
        bytes.append(contentsOf: member)
        return true
      }
      makeLarge()
    }
    guard let large else { return false }
    let key = large.key(member)
    if let position = large.table.locate(key.hash, key.bytes, key.count) {
      LargeSortedSet.setScore(position.entry, join(LargeSortedSet.score(position.entry), score))
      return false
    }
    large.table.insert(large.newEntry(key, score), key.hash)
    return true
  }

  private func isEqual(_ item: Small, _ member: UnsafeRawBufferPointer) -> Bool {
    item.count == member.count && bytes[item.start..<item.start + item.count].elementsEqual(member)
  }

  private mutating func makeLarge() {
    let set = LargeSortedSet.create(heap, hash)
    bytes.withUnsafeBytes { all in
      for item in small {
        let key = set.key(UnsafeRawBufferPointer(rebasing: all[item.start..<item.start + item.count]))
        set.table.insert(set.newEntry(key, item.score), key.hash)
      }
    }
    large = set
    small = []
    bytes = []
  }

  /// The members so far, ascending. `body` may not change the builder.
  mutating func forEach(_ body: (UnsafeRawBufferPointer, Double) -> Void) {
    if let large {
      for item in sorted(large) { body(item.member, item.score) }
      return
    }
    bytes.withUnsafeBytes { all in
      func member(_ item: Small) -> UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(rebasing: all[item.start..<item.start + item.count])
      }
      small.sort { $0.score != $1.score ? $0.score < $1.score : compareBytes(member($0), member($1)) < 0 }
      for item in small { body(member(item), item.score) }
    }
  }

  private func sorted(_ set: LargeSortedSet) -> [ScoredItem] {
    var items: [ScoredItem] = []
    items.reserveCapacity(set.count)
    set.table.tree.forEach { items.append(ScoredItem(score: LargeSortedSet.score($0), entry: $0.block)) }
    items.sort { $0.isLess(than: $1.score, $1.member) }
    return items
  }

  /// Returns the set in the layout that Redis's limits require; nil if it is empty. The builder cannot be used
  /// afterwards.
  package mutating func finish() -> CollectionValue? {
    let count = self.count
    guard count > 0 else {
      discard()
      return nil
    }
    let layout: ValueLayout = longest <= limits.sortedSetValueBytes ? .flat : .flatLarge
    guard count <= limits.sortedSetEntries, layout == .flat || large == nil, bytes.count < ListpackBlock.bytesMax else {
      return finishLarge()
    }
    // The size comes first, so that the block need not grow with each member.
    var size: Int = 0
    forEach { member, score in
      size += ListpackValue(member).elementBytes + ScoreText.withValue(score, in: layout) { $0.elementBytes }
    }
    let empty: ListpackBlock = .create(heap, capacity: size)
    let (flat, start) = empty.splice(
      heap, at: Listpack.headerBytes, removing: 0, inserting: size, countChange: 2 * count)
    var gap: UnsafeMutableRawPointer = start
    forEach { member, score in
      gap = ScoreText.withValue(score, in: layout) { $0.write(to: ListpackValue(member).write(to: gap)) }
    }
    discard()
    return CollectionValue(.sortedSet, layout, flat.block)
  }

  private mutating func finishLarge() -> CollectionValue? {
    if large == nil { makeLarge() }
    guard let set = large else { return nil }
    large = nil
    ensureTree(set)
    return CollectionValue(.sortedSet, .tree, set.fields.root)
  }

  private func ensureTree(_ set: LargeSortedSet) {
    guard set.treeRoot == nil else { return }
    var tree = CountedTree<ScoredItem>(heap: heap)
    for item in sorted(set) { tree.append(item) }
    set.treeRoot = tree.root
  }

  /// Releases the unfinished set.
  package mutating func discard() {
    if let large { heap.discardCollection(.sortedSet, .tree, large.fields.root) }
    large = nil
    small = []
    bytes = []
  }

  /// Adds the pairs of an external listpack, which must be valid. Returns false if they do not form a sorted set: an
  /// odd number of elements, a score that is not a number, descending scores, or a duplicate member.
  package mutating func append(listpack: Listpack) -> Bool {
    var previous = -Double.infinity
    var offset = Listpack.headerBytes
    while listpack.byte(offset) != 0xff {
      let scoreOffset = listpack.behind(offset)
      guard listpack.byte(scoreOffset) != 0xff else { return false }
      let score: Double
      switch listpack.element(at: scoreOffset) {
      case .integer(let value): score = Double(value)
      case .bytes(let text):
        guard let value = ScoreText.parse(text) else { return false }
        score = value
      }
      guard score >= previous, listpack.element(at: offset).withBytes({ append($0, score) }) else { return false }
      previous = score
      offset = listpack.behind(scoreOffset)
    }
    return true
  }
}
