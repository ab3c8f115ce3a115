internal import CTern
internal import TernEngine

/// A node of a `ByteTree`: sorted byte strings in one heap block.
///
/// ```
/// heap header │ count UInt16 │ prefix length UInt16 │ is leaf UInt8 │ prefix │
/// entries … →   ← … their ends, UInt16 each
/// ```
///
/// A leaf stores the common prefix of its keys once. An entry of an inner page is a child, the number of keys below it,
/// and a separator: no key below the child is less than that. The first separator is never compared.
struct Page {
  /// The usual size. A page is larger if it cannot be split, as it has few entries.
  static let bytes: Int = 1024
  static let childBytes: Int = 16
  private static let headerBytes: Int = 13

  let block: ValueBlock

  init(_ block: ValueBlock) { self.block = block }

  /// A new page with these entries, of which there is at least one.
  init(_ entries: ByteStrings, _ part: Range<Int>, isLeaf: Bool, in heap: ValueHeap) {
    let (shared, size): (Int, Int) = Self.measure(entries, part, isLeaf: isLeaf)
    self = entries.bytes.withUnsafeBytes { bytes in
      Page(part, shared: shared, size: size, isLeaf: isLeaf, in: heap) { RawBytes(rebasing: bytes[entries.range($0)]) }
    }
  }

  /// A new leaf with as many keys from `first` on as fit into `limit`, but at least one.
  init(_ keys: borrowing SortedBatch, from first: Int, limit: Int, in heap: ValueHeap) {
    var end: Int = first + 1
    var shared: Int = keys[first].count
    var keyBytes: Int = shared
    while end < keys.count {
      let common: Int = keys[first].first(shared).sharedCount(with: keys[end])
      guard Self.size(count: end + 1 - first, bytes: keyBytes + keys[end].count, shared: common) <= limit else { break }
      shared = common
      keyBytes += keys[end].count
      end += 1
    }
    if end == first + 1 { shared = 0 }
    self.init(
      first..<end, shared: shared, size: Self.size(count: end - first, bytes: keyBytes, shared: shared), isLeaf: true,
      in: heap
    ) {
      keys[$0]
    }
  }

  @inline(__always)
  private init(_ part: Range<Int>, shared: Int, size: Int, isLeaf: Bool, in heap: ValueHeap, _ entry: (Int) -> RawBytes)
  {
    block = heap.allocate(max(Self.bytes, size) - ValueHeap.headerBytes)
    block.storeBytes(of: UInt16(truncatingIfNeeded: shared), toByteOffset: 10, as: UInt16.self)
    block.storeBytes(of: isLeaf ? 1 : 0, toByteOffset: 12, as: UInt8.self)
    (block + Self.headerBytes).copy(entry(part.lowerBound).first(shared))
    var writer = ByteWriter(data)
    for i in part {
      writer.append(entry(i).after(shared))
      ends[part.lowerBound &- i] = UInt16(truncatingIfNeeded: writer.count)
    }
    setCount(part.count)
  }

  private static func size(count: Int, bytes: Int, shared: Int) -> Int {
    headerBytes &+ shared &+ bytes &+ count &* (2 &- shared)
  }

  /// The length of the prefix, and the size of a page with these entries.
  static func measure(_ entries: ByteStrings, _ part: Range<Int>, isLeaf: Bool) -> (shared: Int, size: Int) {
    let shared: Int = isLeaf && part.count > 1 ? entries.sharedCount(part.lowerBound, part.upperBound - 1) : 0
    return (shared, size(count: part.count, bytes: entries.byteCount(part), shared: shared))
  }

  /// The size of a leaf with the keys of this one and the next, without copying them.
  func size(joinedWith next: Page) -> Int {
    let last: RawBytes = next.entry(next.count - 1)
    let shared: Int = ByteWriter.with(capacity: next.prefix.count + last.count + 1) { key in
      key.append(next.prefix)
      key.append(last)
      let common: Int = prefix.sharedCount(with: key.bytes)
      return common < prefix.count ? common : common + entry(0).sharedCount(with: key.bytes.after(common))
    }
    return Self.size(count: count + next.count, bytes: keyBytes + next.keyBytes, shared: shared)
  }

  var count: Int { Int(block.load(fromByteOffset: 8, as: UInt16.self)) }
  var isLeaf: Bool { block.load(fromByteOffset: 12, as: UInt8.self) == 1 }
  var prefix: RawBytes {
    RawBytes(start: block + Self.headerBytes, count: Int(block.load(fromByteOffset: 10, as: UInt16.self)))
  }
  var usedBytes: Int { Self.headerBytes &+ prefix.count &+ start(count) &+ 2 &* count }

  private var keyBytes: Int { start(count) + count * prefix.count }
  private var capacity: Int { Int(block.load(fromByteOffset: 4, as: UInt32.self)) &<< 3 }
  private var data: UnsafeMutableRawPointer { block + (Self.headerBytes &+ prefix.count) }
  /// The end of entry `i` is at `-i`.
  private var ends: UnsafeMutablePointer<UInt16> { (block + (capacity &- 2)).assumingMemoryBound(to: UInt16.self) }

  private func setCount(_ count: Int) {
    block.storeBytes(of: UInt16(truncatingIfNeeded: count), toByteOffset: 8, as: UInt16.self)
  }
  private func start(_ i: Int) -> Int { i == 0 ? 0 : Int(ends[1 &- i]) }

  /// Without the prefix.
  @inline(__always)
  func entry(_ i: Int) -> RawBytes {
    let from: Int = start(i)
    return RawBytes(start: data + from, count: Int(ends[0 &- i]) &- from)
  }

  /// Appends all entries, with their prefix.
  func copyEntries(_ part: Range<Int>, to entries: inout ByteStrings) {
    entries.append(prefix, tails: part, tailBytes: start(part.upperBound) - start(part.lowerBound), entry)
  }

  /// A search and a change both touch most of the page.
  @inline(__always)
  func prefetch() { for line in 0...Self.bytes / 64 { tern_prefetch(block + line &* 64) } }

  // MARK: children

  func child(_ i: Int) -> Page { Page((data + start(i)).loadUnaligned(as: ValueBlock.self)) }
  func keyCount(below i: Int) -> Int { (data + start(i)).loadUnaligned(fromByteOffset: 8, as: Int.self) }
  func separator(_ i: Int) -> RawBytes { entry(i).after(Self.childBytes) }
  var keyCount: Int { isLeaf ? count : (0..<count).reduce(0) { $0 &+ keyCount(below: $1) } }

  func setChild(_ i: Int, _ child: Page, keyCount: Int) {
    (data + start(i)).storeBytes(of: child.block, as: ValueBlock.self)
    (data + start(i)).storeBytes(of: keyCount, toByteOffset: 8, as: Int.self)
  }

  /// The entry that refers to this page in its parent.
  func reference(_ separator: RawBytes) -> [UInt8] {
    withUnsafeBytes(of: (block, keyCount)) { Array($0) } + separator
  }

  // MARK: searching

  /// Compares entry `i`, without its first `skipped` bytes, with a key. The key's `leadingWord` usually decides.
  @inline(__always)
  private func compare(_ i: Int, skipping skipped: Int, with key: RawBytes, _ word: UInt64) -> Int {
    let from: Int = start(i) &+ skipped
    let length: Int = Int(ends[0 &- i]) &- from
    let own: UInt64 = UnsafeRawPointer(data + from).leadingWord(of: length)
    if own != word { return own < word ? -1 : 1 }
    return RawBytes(start: data + from, count: length).compare(key)
  }

  /// The child that has `key`, if any has.
  func route(_ key: RawBytes) -> Int {
    let word: UInt64 = key.leadingWord
    var (low, high): (Int, Int) = (1, count)
    while low < high {
      let middle: Int = (low &+ high) &>> 1
      if compare(middle, skipping: Self.childBytes, with: key, word) <= 0 { low = middle &+ 1 } else { high = middle }
    }
    return low &- 1
  }

  /// `route` that tries the last child first while `isAtEnd`, since new ids and times usually ascend. Clears it for any
  /// other child.
  @inline(__always)
  func route(_ key: RawBytes, isAtEnd: inout Bool) -> Int {
    isAtEnd = isAtEnd && (count == 1 || separator(count &- 1).compare(key) <= 0)
    return isAtEnd ? count &- 1 : route(key)
  }

  /// The number of keys in a leaf that are less than `key`, and whether the next one equals it.
  func rank(of key: RawBytes) -> (rank: Int, isPresent: Bool) {
    let shared: RawBytes = prefix
    let order: Int = key.first(min(key.count, shared.count)).compare(shared)
    guard order == 0 else { return (order < 0 ? 0 : count, false) }
    let rest: RawBytes = key.after(shared.count)
    let word: UInt64 = rest.leadingWord
    var (low, high): (Int, Int) = (0, count)
    while low < high {
      let middle: Int = (low &+ high) &>> 1
      let order: Int = compare(middle, skipping: 0, with: rest, word)
      if order == 0 { return (middle, true) }
      if order < 0 { low = middle &+ 1 } else { high = middle }
    }
    return (low, false)
  }

  // MARK: changing

  /// The page itself, or a copy if a snapshot can reach it.
  func editable(_ heap: ValueHeap) -> Page { Page(heap.editable(block)) }

  func hasPrefix(of entry: RawBytes) -> Bool {
    entry.count >= prefix.count && entry.first(prefix.count).compare(prefix) == 0
  }

  /// Whether `insert` can take the entry.
  func hasRoom(for entry: RawBytes) -> Bool {
    usedBytes &+ entry.count &- prefix.count &+ 2 <= capacity && hasPrefix(of: entry)
  }

  func insert(_ entry: RawBytes, at i: Int) {
    let rest: RawBytes = entry.after(prefix.count)
    let (from, count, ends): (Int, Int, UnsafeMutablePointer<UInt16>) = (start(i), count, ends)
    (data + (from &+ rest.count)).copyMemory(from: data + from, byteCount: start(count) &- from)
    (data + from).copy(rest)
    let added: UInt16 = UInt16(truncatingIfNeeded: rest.count)
    var j: Int = 0 &- count
    while j < 0 &- i {
      ends[j] = ends[j &+ 1] &+ added
      j &+= 1
    }
    ends[0 &- i] = UInt16(truncatingIfNeeded: from) &+ added
    setCount(count &+ 1)
  }

  func remove(at i: Int) {
    let (from, to, count, ends): (Int, Int, Int, UnsafeMutablePointer<UInt16>) = (start(i), start(i &+ 1), count, ends)
    (data + from).copyMemory(from: data + to, byteCount: start(count) &- to)
    let removed: UInt16 = UInt16(truncatingIfNeeded: to &- from)
    for j in i..<count &- 1 { ends[0 &- j] = ends[-1 &- j] &- removed }
    setCount(count &- 1)
  }
}
