/// A node or a document, and its distance from what is sought.
struct Candidate {
  var distance: Double
  var id: UInt32

  func precedes(_ other: Candidate) -> Bool { distance < other.distance || distance == other.distance && id < other.id }
}

/// A binary heap with the farthest candidate on top.
struct CandidateHeap: ~Copyable {
  private var items: UnsafeMutablePointer<Candidate> = .allocate(capacity: 64)
  private var capacity: Int = 64
  private(set) var count: Int = 0

  deinit { items.deallocate() }

  /// The heap is not empty.
  var top: Candidate { items[0] }

  mutating func removeAll() { count = 0 }

  mutating func push(_ new: Candidate) {
    if count == capacity { grow() }
    var i: Int = count
    count &+= 1
    while i > 0, items[(i &- 1) &>> 1].precedes(new) {
      items[i] = items[(i &- 1) &>> 1]
      i = (i &- 1) &>> 1
    }
    items[i] = new
  }

  /// Keeps the nearest `limit` candidates, which is at least 1.
  mutating func push(_ new: Candidate, limit: Int) {
    if count < limit { push(new) } else if new.precedes(top) { replaceTop(new) }
  }

  /// The heap is not empty.
  mutating func pop() -> Candidate {
    let first: Candidate = top
    count &-= 1
    replaceTop(items[count])
    return first
  }

  /// Removes all candidates, and returns them nearest first.
  mutating func drain() -> [Candidate] {
    var sorted: [Candidate] = Array(repeating: Candidate(distance: 0, id: 0), count: count)
    while count > 0 { sorted[count - 1] = top; _ = pop() }
    return sorted
  }

  private mutating func replaceTop(_ new: Candidate) {
    var (i, child): (Int, Int) = (0, 1)
    while child < count {
      if child &+ 1 < count, items[child].precedes(items[child &+ 1]) { child &+= 1 }
      guard new.precedes(items[child]) else { break }
      items[i] = items[child]
      (i, child) = (child, 2 &* child &+ 1)
    }
    items[i] = new
  }

  @inline(never)
  private mutating func grow() {
    let old: UnsafeMutablePointer<Candidate> = items
    capacity *= 4
    items = .allocate(capacity: capacity)
    items.initialize(from: old, count: count)
    old.deallocate()
  }
}

/// The nearest documents so far.
struct NearestDocuments: ~Copyable {
  private var heap: CandidateHeap = CandidateHeap()
  /// Those beyond the limit that are as near as the heap's top.
  private var ties: [Candidate] = []
  private let limit: Int
  private let includesTies: Bool

  /// The limit is at least 1.
  init(limit: Int, includesTies: Bool) { (self.limit, self.includesTies) = (limit, includesTies) }

  var isFull: Bool { heap.count == limit }
  /// There is at least one document.
  var greatestDistance: Double { heap.top.distance }

  mutating func push(_ new: Candidate) {
    guard includesTies, isFull else { return heap.push(new, limit: limit) }
    let last: Candidate = heap.top
    if new.distance == last.distance { ties.append(new) }
    guard new.distance < last.distance else { return }
    heap.push(new, limit: limit)
    if heap.top.distance == last.distance { ties.append(last) } else { ties.removeAll(keepingCapacity: true) }
  }

  /// Nearest first.
  mutating func drain() -> [Candidate] { heap.drain() + ties }
}

/// A set of nodes or slots. It is a bitmap if that is small, and otherwise a hash table, so its cost does not grow with
/// the index.
struct NumberSet: ~Copyable {
  /// The bits; or the numbers plus 1, by linear probing.
  private var words: UnsafeMutablePointer<UInt32>
  private var capacity: Int
  private var count: Int = 0
  private let isBitmap: Bool

  /// For numbers below `limit`, which is less than 2^32.
  init(limit: Int, expectedCount: Int) {
    let tableCapacity: Int = 4 << (Int.bitWidth - expectedCount.leadingZeroBitCount)
    isBitmap = limit / 32 < 4 * tableCapacity
    capacity = isBitmap ? limit / 32 + 1 : tableCapacity
    words = .allocate(capacity: capacity)
    words.initialize(repeating: 0, count: capacity)
  }

  deinit { words.deallocate() }

  mutating func removeAll() {
    words.update(repeating: 0, count: capacity)
    count = 0
  }

  func contains(_ number: UInt32) -> Bool {
    isBitmap ? words[Int(number &>> 5)] &>> number & 1 == 1 : slot(number).pointee != 0
  }

  /// Returns whether the number is new.
  @inline(__always)
  mutating func insert(_ number: UInt32) -> Bool {
    guard isBitmap else { return insertInTable(number) }
    let word: UInt32 = words[Int(number &>> 5)]
    words[Int(number &>> 5)] = word | 1 &<< number
    return word &>> number & 1 == 0
  }

  private func slot(_ number: UInt32) -> UnsafeMutablePointer<UInt32> {
    var i: Int = Int(
      truncatingIfNeeded: (UInt64(number) &* 0x9E37_79B9_7F4A_7C15) &>> UInt64(capacity.leadingZeroBitCount &+ 1))
    while words[i] != 0, words[i] != number &+ 1 { i = (i &+ 1) & (capacity &- 1) }
    return words + i
  }

  private mutating func insertInTable(_ number: UInt32) -> Bool {
    let word: UnsafeMutablePointer<UInt32> = slot(number)
    guard word.pointee == 0 else { return false }
    word.pointee = number &+ 1
    count &+= 1
    guard count > capacity / 2 else { return true }
    let old: UnsafeMutableBufferPointer<UInt32> = UnsafeMutableBufferPointer(start: words, count: capacity)
    capacity *= 4
    words = .allocate(capacity: capacity)
    words.initialize(repeating: 0, count: capacity)
    for word in old where word != 0 { slot(word &- 1).pointee = word }
    old.deallocate()
    return true
  }
}
