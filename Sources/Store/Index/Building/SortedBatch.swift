internal import TernEngine

/// Copies of some keys of a `KeyPile`, in order and without duplicates. It lives for one step of a build.
struct SortedBatch: ~Copyable {
  private struct Item {
    /// Eight bytes of the key, so that sorting seldom follows `start`.
    var word: UInt64 = 0
    let start: UInt32
    let length: UInt16
    let isUnique: Bool
    var isDuplicate: Bool = false
  }

  /// Keys that share their first `depth` bytes. Their words have the next eight.
  private struct Group {
    let range: Range<Int>
    let depth: Int
  }

  /// `leadingWord(of:)` reads before a key.
  private static let paddingBytes: Int = 8
  /// Larger groups are distributed by one byte.
  private static let insertionSortMax: Int = 24

  // Swift 6.2 does not let the initializer call a mutating method if one of these is a `let`.
  private var bytes: UnsafeMutableRawPointer
  private var items: UnsafeMutablePointer<Item>
  private(set) var count: Int = 0
  /// The number of the pile's chunks that it covers.
  private(set) var chunkCount: Int

  /// Reads chunks from the top until it has `bytesMin` bytes, and at least two chunks.
  init(_ pile: KeyPile, bytesMin: Int) {
    var chunks: [RawBytes] = []
    var size: Int = 0
    var next: KeyPile.Chunk? = pile.top
    while let chunk: KeyPile.Chunk = next, size < bytesMin || chunks.count < 2 {
      chunk.keys.prefetch()
      chunks.append(chunk.keys)
      size += chunk.keys.count
      next = chunk.below
    }
    chunkCount = chunks.count
    bytes = .allocate(byteCount: Self.paddingBytes + size, alignment: 8)
    bytes.storeBytes(of: 0, as: UInt64.self)
    items = .allocate(capacity: size / (KeyPile.lengthBytes + 1))
    var writer = ByteWriter(bytes + Self.paddingBytes)
    for chunk in chunks { writer.append(chunk) }
    listKeys(until: Self.paddingBytes + size)
    sort()
    removeDuplicates()
  }

  deinit {
    bytes.deallocate()
    items.deallocate()
  }

  subscript(i: Int) -> RawBytes { key(items[i]) }
  func isUnique(_ i: Int) -> Bool { items[i].isUnique }

  /// The number of keys that are less than `key`.
  func rank(of key: RawBytes) -> Int {
    var low: Int = 0
    var high: Int = count
    while low < high {
      let middle: Int = (low &+ high) &>> 1
      if self[middle].compare(key) < 0 { low = middle &+ 1 } else { high = middle }
    }
    return low
  }

  @inline(__always)
  private func key(_ item: Item) -> RawBytes { RawBytes(start: bytes + Int(item.start), count: Int(item.length)) }

  private mutating func listKeys(until end: Int) {
    var start: Int = Self.paddingBytes
    while start < end {
      let header: UInt16 = bytes.loadUnaligned(fromByteOffset: start, as: UInt16.self)
      start &+= KeyPile.lengthBytes
      let item = Item(
        start: UInt32(truncatingIfNeeded: start), length: header & ~KeyPile.uniqueFlag,
        isUnique: header >= KeyPile.uniqueFlag)
      (items + count).initialize(to: item)
      count &+= 1
      start &+= Int(item.length)
    }
  }

  /// An array with equal elements gives equal keys.
  private mutating func removeDuplicates() {
    var kept: Int = 0
    for i in 0..<count where !items[i].isDuplicate {
      items[kept] = items[i]
      kept &+= 1
    }
    count = kept
  }

  // MARK: sorting

  /// A radix sort from the first byte, which skips the bytes that a group shares. It has its own stack, since keys can
  /// be long.
  private func sort() {
    let spare: UnsafeMutablePointer<Item> = .allocate(capacity: count)
    defer { spare.deallocate() }
    var groups: [Group] = [Group(range: 0..<count, depth: 0)]
    guard loadWords(of: groups[0]) else { return }
    while let group: Group = groups.popLast() {
      var differences: UInt64 = 0
      for i in group.range { differences |= items[i].word ^ items[group.range.lowerBound].word }
      if differences != 0 {
        distribute(group, shift: UInt64(max(0, 56 - differences.leadingZeroBitCount)), through: spare, &groups)
        continue
      }
      let deeper = Group(range: group.range, depth: group.depth + 8)
      // Keys that have all ended are equal, which insertion finds with one comparison each.
      if loadWords(of: deeper) { groups.append(deeper) } else { sortByInsertion(group.range) }
    }
  }

  /// Returns false if no key has bytes at this depth.
  private func loadWords(of group: Group) -> Bool {
    var longest: Int = 0
    for i in group.range {
      let rest: Int = Int(items[i].length) &- group.depth
      items[i].word = UnsafeRawPointer(bytes + (Int(items[i].start) &+ group.depth)).leadingWord(of: rest)
      longest = max(longest, rest)
    }
    return longest > 0
  }

  /// Orders a group by eight bits of its words. Sorts the small groups that result, and appends the others.
  private func distribute(
    _ group: Group, shift: UInt64, through spare: UnsafeMutablePointer<Item>, _ groups: inout [Group]
  ) {
    withUnsafeTemporaryAllocation(of: UInt32.self, capacity: 256) { ends in
      ends.initialize(repeating: 0)
      var lowest: Int = 255
      var highest: Int = 0
      for i in group.range {
        let digit: Int = Int(items[i].word &>> shift & 255)
        ends[digit] &+= 1
        lowest = min(lowest, digit)
        highest = max(highest, digit)
      }
      var total: UInt32 = 0
      for digit in lowest..<highest + 1 { total &+= exchange(&ends[digit], with: total) }
      for i in group.range {
        let digit: Int = Int(items[i].word &>> shift & 255)
        (spare + Int(ends[digit])).initialize(to: items[i])
        ends[digit] &+= 1
      }
      var start: Int = group.range.lowerBound
      (items + start).update(from: spare, count: group.range.count)
      for digit in lowest..<highest + 1 {
        let end: Int = group.range.lowerBound &+ Int(ends[digit])
        if end &- start > Self.insertionSortMax {
          groups.append(Group(range: start..<end, depth: group.depth))
        } else if end &- start > 1 {
          sortByInsertion(start..<end)
        }
        start = end
      }
    }
  }

  /// Also marks all but the first of equal keys.
  private func sortByInsertion(_ range: Range<Int>) {
    for i in range.lowerBound + 1..<range.upperBound {
      var item: Item = items[i]
      var place: Int = i
      while place > range.lowerBound, item.word <= items[place &- 1].word {
        if item.word == items[place &- 1].word {
          let order: Int = key(item).compare(key(items[place &- 1]))
          item.isDuplicate = order == 0
          if order >= 0 { break }
        }
        items[place] = items[place &- 1]
        place &-= 1
      }
      items[place] = item
    }
  }
}
