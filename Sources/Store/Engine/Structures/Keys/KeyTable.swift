internal import CTern

/// One database's keys: extendible hashing over segments (Fagin et al., 1979), copy-on-write by birth epochs.
///
/// ```
/// root directory (≤ 1024 slots, top bits of the hash)
///   slot ──────────────► segment: header line + 32 buckets of one cache line each
///   slot ─► directory ─► segments that share the slot's top 10 bits    (only in large tables)
/// ```
///
/// A key's home bucket is its hash's low 5 bits, its tag the next 8. The key is in the first bucket from there on that
/// had room. Each full bucket on the way counts it (as in F14), so a miss usually reads one cache line. A segment
/// without room splits in two by the next hash bit, and two thin ones merge; the whole table is never rehashed. A
/// lookup costs one cache miss for the bucket and one for the entry.
///
/// An empty table owns no memory. A handle; calls are made under the node's lock.
struct KeyTable {
  static let buckets = 32
  static let slotsPerSegment: Int = 32 * 9
  static let rootDepthMax = 10
  /// The longest prefix of a segment; the bits below it are for bucket, tag and a margin.
  static let depthMax = 48
  /// How far an entry may be from its home bucket before the segment splits instead. It is then about nine tenths full.
  private static let probesBeforeSplit = 11

  struct State {
    let heap: Heap
    let hash: ByteHash
    var root: Block? = nil
    var count = 0
    var expiryCount = 0
    /// Hashes in a layout for fields that expire.
    var timedHashCount: Int32 = 0
    /// Keys that are receipts (`OwnKey`). Like the previous count, it is narrow because each large collection has a
    /// state.
    var receiptCount: Int32 = 0
    var segmentCount = 0
    /// A lower bound of the expiry times of hash fields, and the lowest time that the current search has passed
    /// (`.min`: there is no search, so its end sets no bound).
    var earliestFieldExpiry = Int64.max
    var walkedFieldExpiry = Int64.min
  }

  let state: UnsafeMutablePointer<State>
  var heap: Heap { @inline(__always) get { state.pointee.heap } }

  init(heap: Heap, hash: ByteHash) {
    state = .allocate(capacity: 1)
    state.initialize(to: State(heap: heap, hash: hash))
  }

  /// A table whose state is stored elsewhere, in a collection's block.
  @inline(__always) init(state: UnsafeMutablePointer<State>) { self.state = state }

  /// Frees the handle, not the blocks: those go with the heap, or by `removeAll`.
  func destroy() {
    state.deinitialize(count: 1)
    state.deallocate()
  }

  /// There is no block, and therefore no content.
  @inline(__always) var isUnused: Bool { state.pointee.root == nil }

  /// Forgets its content, which its new owner frees.
  func becomeUnused() { state.pointee = State(heap: state.pointee.heap, hash: state.pointee.hash) }

  @inline(__always) var count: Int { state.pointee.count }
  @inline(__always) var expiryCount: Int { state.pointee.expiryCount }
  @inline(__always) var timedHashCount: Int { Int(UInt32(bitPattern: state.pointee.timedHashCount)) }
  @inline(__always) var receiptCount: Int { Int(state.pointee.receiptCount) }

  @inline(__always)
  func hash(_ key: UnsafeRawPointer, _ count: Int) -> UInt64 { state.pointee.hash(key, count) }

  // MARK: directories
  // 0 birth, 4 size (the heap's sized header), 8 depth UInt32, 12 unused, 16 slots. A root slot with bit 0 set leads to
  // a directory.

  @inline(__always) static func directoryDepth(_ directory: Block) -> Int {
    Int(directory.load(fromByteOffset: 8, as: UInt32.self))
  }
  @inline(__always) static func slot(_ directory: Block, _ index: Int) -> Block { directory + (16 &+ index &* 8) }

  /// The `depth` top bits of `hash` after the first `skip` ones.
  @inline(__always)
  static func index(_ hash: UInt64, skip: Int, depth: Int) -> Int {
    Int(truncatingIfNeeded: ((hash &<< UInt64(skip)) &>> 1) &>> UInt64(63 &- depth))
  }

  @inline(__always)
  static func segment(in root: Block, for hash: UInt64) -> Block {
    let word = slot(root, index(hash, skip: 0, depth: directoryDepth(root))).load(as: UInt.self)
    if word & 1 == 0 { return Block(bitPattern: word).unsafelyUnwrapped }
    let directory = Block(bitPattern: word & ~1).unsafelyUnwrapped
    return slot(directory, index(hash, skip: rootDepthMax, depth: directoryDepth(directory))).load(as: Block.self)
  }

  // MARK: segments
  // 0 birth UInt32, 4 depth UInt8, 6 entries UInt16, 8 entries with an expiry UInt16, 16 a lower bound of their expiry
  // times Int64, 24 a lower bound of the expiry times of fields of its hashes Int64.

  @inline(__always) static func depth(_ segment: Block) -> Int { Int(segment.load(fromByteOffset: 4, as: UInt8.self)) }
  @inline(__always) static func entryCount(_ segment: Block) -> Int {
    Int(segment.load(fromByteOffset: 6, as: UInt16.self))
  }
  @inline(__always) static func expiryCount(_ segment: Block) -> Int {
    Int(segment.load(fromByteOffset: 8, as: UInt16.self))
  }
  @inline(__always) static func earliestExpiry(_ segment: Block) -> Int64 {
    segment.load(fromByteOffset: 16, as: Int64.self)
  }
  @inline(__always) static func setEarliestExpiry(_ segment: Block, _ time: Int64) {
    segment.storeBytes(of: time, toByteOffset: 16, as: Int64.self)
  }
  @inline(__always) static func home(_ hash: UInt64) -> Int { Int(truncatingIfNeeded: hash) & (buckets - 1) }

  @inline(__always)
  static func tag(_ hash: UInt64) -> UInt8 { max(1, UInt8(truncatingIfNeeded: hash &>> 5)) }

  func newSegment(depth: Int) -> Block {
    let segment = heap.allocate(Heap.segmentBytes)
    segment.initializeMemory(as: UInt8.self, repeating: 0, count: Heap.segmentBytes)
    segment.storeBytes(of: heap.birthStamp, as: UInt32.self)
    segment.storeBytes(of: UInt8(truncatingIfNeeded: depth), toByteOffset: 4, as: UInt8.self)
    Self.setEarliestExpiry(segment, .max)
    Self.setEarliestFieldExpiry(segment, .max)
    state.pointee.segmentCount &+= 1
    return segment
  }

  @inline(__always)
  private static func addCounts(_ segment: Block, entries: Int, expiries: Int) {
    segment.storeBytes(of: UInt16(truncatingIfNeeded: entryCount(segment) &+ entries), toByteOffset: 6, as: UInt16.self)
    segment.storeBytes(
      of: UInt16(truncatingIfNeeded: expiryCount(segment) &+ expiries), toByteOffset: 8, as: UInt16.self)
  }

  // MARK: lookup

  /// The segment and slot that hold an entry's pointer. Valid until the table changes.
  struct Position {
    let segment: Block
    let slot: Bucket.Slot
    @inline(__always) var entry: Entry { slot.entry }
  }

  @inline(__always)
  func locate(_ hash: UInt64, _ key: UnsafeRawPointer, _ count: Int) -> Position? {
    guard let root = state.pointee.root else { return nil }
    return Self.locate(in: root, hash, key, count)
  }

  @inline(__always)
  static func locate(in root: Block, _ hash: UInt64, _ key: UnsafeRawPointer, _ count: Int) -> Position? {
    let segment = Self.segment(in: root, for: hash)
    let tag = Self.tag(hash)
    var index = Self.home(hash)
    var left = Self.buckets
    while true {
      let bucket: Bucket = Bucket(segment, index)
      var matches: UInt32 = bucket.matches(tag)
      while matches != 0 {
        let slot: Bucket.Slot = bucket[matches.trailingZeroBitCount]
        let entry = slot.entry
        if entry.keyCount == count && bytesEqual(entry.key, key, count) {
          return Position(segment: segment, slot: slot)
        }
        matches &= matches &- 1
      }
      if bucket.overflowCount == 0 { return nil }
      left &-= 1
      if left == 0 { return nil }
      index = (index &+ 1) & (Self.buckets - 1)
    }
  }

  /// The first step of a lookup ahead of time, in tables so large that directories do not stay in the cache.
  @inline(__always)
  func prefetchDirectory(_ hash: UInt64) {
    guard let root = state.pointee.root else { return }
    let word = Self.slot(root, Self.index(hash, skip: 0, depth: Self.directoryDepth(root))).load(as: UInt.self)
    guard word & 1 != 0, let directory = Block(bitPattern: word & ~1) else { return }
    tern_prefetch(directory)
    tern_prefetch(directory + 64)
  }

  /// The second step. Returns the bucket, which is the key's until the table is next changed; nil if the table is
  /// empty.
  @inline(__always)
  @discardableResult
  func prefetchBucket(_ hash: UInt64) -> Block? {
    guard let root = state.pointee.root else { return nil }
    let bucket = Bucket(Self.segment(in: root, for: hash), Self.home(hash)).line
    tern_prefetch(bucket)
    return bucket
  }

  /// Only the third step.
  @inline(__always)
  func prefetchEntry(_ hash: UInt64) {
    guard let root = state.pointee.root else { return }
    Self.prefetchEntry(hash, in: Bucket(Self.segment(in: root, for: hash), Self.home(hash)).line)
  }

  /// The third step.
  @inline(__always)
  static func prefetchEntry(_ hash: UInt64, in bucket: Block) {
    let matches: UInt32 = Bucket(line: bucket).matches(tag(hash))
    if matches == 0 { return tern_prefetch(bucket + 64) }
    let entry: Block = Bucket(line: bucket)[matches.trailingZeroBitCount].entry.block
    // Entries are not aligned to cache lines: one of 64 bytes spans two.
    tern_prefetch(entry)
    tern_prefetch(entry + 56)
  }

  // MARK: change

  /// The position, in a segment that may be written (copied, with the path to it, if a snapshot holds it).
  @inline(__always)
  func writable(_ position: Position, _ hash: UInt64) -> Position {
    if !heap.isFrozen(position.segment) { return position }
    let segment = writableSegment(hash)
    return Position(segment: segment, slot: position.slot.moved(from: position.segment, to: segment))
  }

  /// Replaces the entry at `position` by `new`. Discards the old entry's block, but not a value block that it pointed
  /// to.
  @inline(__always)
  func replace(_ position: Position, _ hash: UInt64, with new: Entry) {
    let position = writable(position, hash)
    let old = position.entry
    position.slot.entry = new
    if old.hasExpiry || new.hasExpiry { noteExpiry(position.segment, old: old.hasExpiry, new: new) }
    if old.holdsTimedFields { state.pointee.timedHashCount &-= 1 }
    if new.holdsTimedFields { addTimedHash(position.segment, new) }
    heap.discard(old.block, .entry)
  }

  @inline(never)
  private func noteExpiry(_ segment: Block, old: Bool, new: Entry) {
    let change = (new.hasExpiry ? 1 : 0) - (old ? 1 : 0)
    Self.addCounts(segment, entries: 0, expiries: change)
    state.pointee.expiryCount &+= change
    if let time = new.expiry { Self.setEarliestExpiry(segment, min(time, Self.earliestExpiry(segment))) }
  }

  /// Changes the time of an entry that has one already and may be written.
  func rewriteExpiry(_ position: Position, _ time: Int64) {
    position.entry.setExpiry(time)
    Self.setEarliestExpiry(position.segment, min(time, Self.earliestExpiry(position.segment)))
  }

  /// Adds an entry whose key is not in the table.
  @inline(__always)
  func insert(_ entry: Entry, _ hash: UInt64) {
    if let root = state.pointee.root {
      let segment = Self.segment(in: root, for: hash)
      if !heap.isFrozen(segment), Self.put(segment, hash, entry, probes: Self.probesBeforeSplit) {
        return added(segment, entry)
      }
    }
    insertSlow(entry, hash)
  }

  @inline(__always)
  private func added(_ segment: Block, _ entry: Entry) {
    Self.addCounts(segment, entries: 1, expiries: 0)
    state.pointee.count &+= 1
    if OwnKey.isReceipt(entry.keyBytes) { state.pointee.receiptCount &+= 1 }
    if entry.hasExpiry { noteExpiry(segment, old: false, new: entry) }
    if entry.holdsTimedFields { addTimedHash(segment, entry) }
  }

  @inline(never)
  private func insertSlow(_ entry: Entry, _ hash: UInt64) {
    if state.pointee.root == nil {
      state.pointee.root = newDirectory(depth: 0, slots: UInt(bitPattern: newSegment(depth: 0)))
    }
    while true {
      let segment = writableSegment(hash)
      let probes = Self.depth(segment) < Self.depthMax ? Self.probesBeforeSplit : Self.buckets
      if Self.put(segment, hash, entry, probes: probes) { return added(segment, entry) }
      // 288 keys with the same 48 bits of a hash with secret random seeds cannot happen.
      precondition(Self.depth(segment) < Self.depthMax, "a segment of equal hashes")
      split(hash)
    }
  }

  @inline(__always)
  static func put(_ segment: Block, _ hash: UInt64, _ entry: Entry, probes: Int) -> Bool {
    Bucket(segment, home(hash)).add(entry, tag: tag(hash)) || putBeyondHome(segment, hash, entry, probes: probes)
  }

  @inline(never)
  private static func putBeyondHome(_ segment: Block, _ hash: UInt64, _ entry: Entry, probes: Int) -> Bool {
    for distance in 1..<probes {
      let index: Int = (home(hash) &+ distance) & (buckets - 1)
      guard Bucket(segment, index).add(entry, tag: tag(hash)) else { continue }
      forEachBucket(in: segment, from: home(hash), before: index) { $0.overflowCount &+= 1 }
      return true
    }
    return false
  }

  @inline(__always)
  private static func forEachBucket(in segment: Block, from start: Int, before end: Int, _ body: (Bucket) -> Void) {
    var index: Int = start
    while index != end {
      body(Bucket(segment, index))
      index = (index &+ 1) & (buckets - 1)
    }
  }

  /// Takes the entry out. Its block is discarded, a value block that it points to is not.
  @inline(__always)
  func remove(_ position: Position, _ hash: UInt64) {
    let position = writable(position, hash)
    let entry = position.entry
    position.slot.clear()
    let index: Int = position.slot.bucketIndex(in: position.segment)
    Self.forEachBucket(in: position.segment, from: Self.home(hash), before: index) { $0.overflowCount &-= 1 }
    let hadExpiry = entry.hasExpiry
    Self.addCounts(position.segment, entries: -1, expiries: hadExpiry ? -1 : 0)
    state.pointee.count &-= 1
    if state.pointee.receiptCount != 0, OwnKey.isReceipt(entry.keyBytes) { state.pointee.receiptCount &-= 1 }
    if hadExpiry { state.pointee.expiryCount &-= 1 }
    if entry.holdsTimedFields { state.pointee.timedHashCount &-= 1 }
    heap.discard(entry.block, .entry)
    if Self.entryCount(position.segment) <= Self.thinSegmentEntries { mergeIfThin(hash) }
  }

  @inline(__always)
  static func forEachEntry(in segment: Block, _ body: (Entry) -> Void) {
    var i = 0
    while i < buckets {
      Bucket(segment, i).forEachSlot { body($0.entry) }
      i &+= 1
    }
  }
}
