internal import CTern

typealias Block = UnsafeMutableRawPointer

/// The kind of a block on a dead list, which tells how to read its size from its header. Stored in the pointer's low
/// bits (blocks are aligned to 4 bytes).
enum BlockKind: Int {
  case entry = 0
  case segment = 1
  /// Header: birth (UInt32), size in units of 8 bytes (UInt32). Directories, long strings, every node of a later
  /// structure.
  case sized = 2
}

/// The memory of one keyspace: free lists in front of `Slabs` and `LargeBlocks`, birth epochs, dead lists.
///
/// Every block begins with the epoch of its birth (UInt32). Taking a snapshot is `frozen = epoch; epoch += 1`. A block
/// with `birth <= frozen` is immutable: a writer copies it, and puts the old block on the newest snapshot's dead list.
/// When a snapshot is dropped, `reclaim(steps:)` walks its dead list in small steps: a block that an older live
/// snapshot can still reach moves to that snapshot's list, any other is freed. (The scheme of ZFS's dead lists: Bonwick
/// and Moore, 2007.)
///
/// ```
/// epoch     1 2 3 | 4 5 | 6 7        snapshots at 3 and at 5
/// block      b----------- d          born at 2, dead at 7: on the list of snapshot 5; reached by 3 as well
/// ```
///
/// Not reference counts: they cost an atomic increment an entry for each copied segment (2.3 × the p99 during a walk,
/// measured).
///
/// A handle; copies share the memory. All calls are made under the node's lock; frozen blocks may be read from any
/// thread.
struct Heap {
  /// 31 fill a slab, so each is aligned to a cache line.
  static let segmentBytes = 64 + 32 * 64

  struct State {
    var epoch: UInt32 = 1
    /// The newest live snapshot's epoch, 0 without one.
    var frozen: UInt32 = 0
    /// Blocks store their birth plus this, modulo 2³²: see Heap+Renewal.
    var birthBase: UInt32 = 0
    var usedBytes = 0
    /// The part of `usedBytes` in dead blocks that only snapshots still reach.
    var retiredBytes = 0
    /// A free list for each size of small blocks, divided by 4.
    var free: UnsafeMutablePointer<Block?>
    var snapshots: [Held] = []
    var renewal: Renewal = Renewal()
    /// Dead lists of dropped snapshots, not yet walked to the end.
    var reclaiming: [(number: UInt64, dead: DeadList)] = []
    /// The total number of dismantling steps that were done at once. A caller that removes many values can measure its
    /// cost with it.
    var promptSteps = 0
    /// Large collections that were removed and are not yet dismantled.
    var deferredFrees: [DeferredFree] = []
    /// How many of them were dismantled since the statistics were last reset.
    var finishedDeferredFrees = 0
    /// A savepoint is open: see Heap+Savepoint.
    var isTracking = false
    var savepoint = Savepoint()
    var slabs: Slabs = Slabs()
    var large: LargeBlocks = LargeBlocks()
    /// By compaction, since the statistics were last reset.
    var movedBlocks: Int = 0
  }

  /// A live snapshot.
  struct Held {
    var epoch: UInt32
    /// Identifies the snapshot; never reused.
    let number: UInt64
    /// Blocks that died between this snapshot and the next.
    var dead = DeadList()
  }

  let state: UnsafeMutablePointer<State>

  init() {
    let free = Heap.newFreeLists()
    state = .allocate(capacity: 1)
    state.initialize(to: State(free: free))
  }

  /// Gives all memory back. No handle, snapshot or pointer may be used afterwards.
  func destroy() {
    state.pointee.slabs.destroy()
    state.pointee.large.destroy()
    for i in state.pointee.snapshots.indices { state.pointee.snapshots[i].dead.deallocate() }
    for i in state.pointee.reclaiming.indices { state.pointee.reclaiming[i].dead.deallocate() }
    state.pointee.free.deallocate()
    state.pointee.savepoint.destroy()
    state.deinitialize(count: 1)
    state.deallocate()
  }

  /// One for each size of the slabs, all empty.
  static func newFreeLists() -> UnsafeMutablePointer<Block?> {
    let classes = Slabs.blockBytesMax / 4 + 1
    let free = UnsafeMutablePointer<Block?>.allocate(capacity: classes)
    free.initialize(repeating: nil, count: classes)
    return free
  }

  /// A word of a dead list, taken apart.
  static func retired(_ tagged: UInt) -> (block: Block, kind: BlockKind)? {
    guard let block = Block(bitPattern: tagged & ~3), let kind = BlockKind(rawValue: Int(tagged & 3)) else {
      return nil
    }
    return (block, kind)
  }

  @inline(__always) var epoch: UInt32 { state.pointee.epoch }
  /// The first word of a block that is born now.
  @inline(__always) var birthStamp: UInt32 { state.pointee.epoch &+ state.pointee.birthBase }
  var nextSnapshotNumber: UInt64 { state.pointee.renewal.numberBase &+ UInt64(epoch) }
  @inline(__always) var usedBytes: Int { state.pointee.usedBytes }
  /// The memory of the present content, without old versions that only snapshots hold.
  @inline(__always) var liveBytes: Int { state.pointee.usedBytes &- state.pointee.retiredBytes }

  @inline(__always)
  func birth(of block: Block) -> UInt32 { block.load(as: UInt32.self) &- state.pointee.birthBase }

  @inline(__always)
  func isFrozen(_ block: Block) -> Bool { birth(of: block) <= state.pointee.frozen }

  // MARK: allocation

  /// The size of a `sized` block for this many bytes.
  @inline(__always)
  static func rounded(_ bytes: Int) -> Int { (bytes &+ 7) & ~7 }

  /// `size` is a multiple of 4, and at least 12. The block is aligned to 8 if its size is a multiple of that. It is not
  /// zeroed.
  @inline(__always)
  func allocate(_ size: Int) -> Block {
    state.pointee.usedBytes &+= size
    if size <= Slabs.blockBytesMax {
      let slot = state.pointee.free + (size &>> 2)
      if let block = slot.pointee {
        slot.pointee = block.nextFree
        block.unpoison(size)
        return block
      }
    }
    return allocateSlow(size)
  }

  @inline(__always)
  func free(_ block: Block, _ size: Int) {
    block.poison(size)
    if state.pointee.isTracking { return markDead(block, size) }
    state.pointee.usedBytes &-= size
    if size > Slabs.blockBytesMax { return state.pointee.large.free(block) }
    let slot = state.pointee.free + (size &>> 2)
    block.nextFree = slot.pointee
    slot.pointee = block
  }

  @inline(never)
  private func allocateSlow(_ size: Int) -> Block {
    if state.pointee.isTracking { return allocateTracked(size) }
    if size > Slabs.blockBytesMax { return state.pointee.large.allocate(size) }
    let block: Block = state.pointee.slabs.takeList(size: size)
    state.pointee.free[size &>> 2] = block.nextFree
    block.unpoison(size)
    return block
  }

  /// A block of the `sized` kind: birth and size are written, the rest is not.
  func allocateSized(_ bytes: Int) -> Block {
    let size: Int = max(Heap.rounded(bytes), 16)
    let block = allocate(size)
    block.storeBytes(of: birthStamp, as: UInt32.self)
    block.storeBytes(of: UInt32(truncatingIfNeeded: size >> 3), toByteOffset: 4, as: UInt32.self)
    return block
  }

  @inline(__always)
  static func sizedBytes(_ block: UnsafeRawPointer) -> Int { Int(block.load(fromByteOffset: 4, as: UInt32.self)) &<< 3 }

  // MARK: freeing

  /// Releases `block`, which the present content no longer uses: frees it if no snapshot can reach it, or puts it on
  /// the newest snapshot's dead list.
  @inline(__always)
  func discard(_ block: Block, _ kind: BlockKind) {
    if isFrozen(block) { retire(block, kind) } else { release(block, kind) }
  }

  @inline(never)
  private func retire(_ block: Block, _ kind: BlockKind) {
    state.pointee.retiredBytes &+= byteCount(block, kind)
    state.pointee.snapshots[state.pointee.snapshots.count - 1].dead.append(
      UInt(bitPattern: block) | UInt(kind.rawValue))
  }

  @inline(__always)
  func byteCount(_ block: Block, _ kind: BlockKind) -> Int {
    switch kind {
    case .entry: Entry(block).byteCount
    case .segment: Heap.segmentBytes
    case .sized: Heap.sizedBytes(block)
    }
  }

  func release(_ block: Block, _ kind: BlockKind) { free(block, byteCount(block, kind)) }

  // MARK: snapshots

  /// O(1). The caller keeps the roots; everything reachable from them stays as it is until `dropSnapshot` of the number
  /// that is returned.
  func takeSnapshot() -> UInt64 {
    let taken = state.pointee.epoch
    let number: UInt64 = nextSnapshotNumber
    state.pointee.snapshots.append(Held(epoch: taken, number: number))
    state.pointee.frozen = taken
    state.pointee.epoch = taken &+ 1
    return number
  }

  /// O(1). `reclaim` frees the memory.
  func dropSnapshot(_ number: UInt64) {
    guard let i = state.pointee.snapshots.firstIndex(where: { $0.number == number }) else { return }
    var dropped: Held =
      i == snapshotCount - 1 ? state.pointee.snapshots.removeLast() : state.pointee.snapshots.remove(at: i)
    state.pointee.frozen = state.pointee.snapshots.last?.epoch ?? 0
    // Nothing has changed during its lifetime, so there is nothing to free.
    if dropped.dead.isEmpty {
      dropped.dead.deallocate()
    } else {
      state.pointee.reclaiming.append((dropped.number, dropped.dead))
    }
  }

  var hasGarbage: Bool { !state.pointee.reclaiming.isEmpty || hasDeferredFrees }
  var snapshotCount: Int { state.pointee.snapshots.count }

  /// Whether all blocks are free that were retired before a snapshot with this number could be taken.
  func hasReclaimed(before number: UInt64) -> Bool {
    state.pointee.snapshots.first?.number ?? .max >= number
      && state.pointee.reclaiming.allSatisfy { $0.number >= number }
  }

  /// Processes up to `steps` blocks of dropped snapshots' dead lists. Returns whether there are more.
  @discardableResult
  func reclaim(steps: Int) -> Bool {
    var left = steps
    // The last one first: in which order they go does not matter, and taking the first out would move all others.
    while left > 0, let last = state.pointee.reclaiming.indices.last {
      let dropped = state.pointee.reclaiming[last].number
      // The block died when `dropped` was the newest snapshot: only older live ones can reach it, the newest of them
      // first.
      let older = state.pointee.snapshots.lastIndex { $0.number < dropped }
      let olderEpoch = older.map { state.pointee.snapshots[$0].epoch } ?? 0
      // From the lists, a pass would fill sparse slabs again. And draining them later would fetch each block into the
      // cache twice.
      let skipsLists: Bool = state.pointee.slabs.isCompacting || hasLongLists
      while left > 0, let tagged = state.pointee.reclaiming[last].dead.popLast() {
        left -= 1
        if let next = state.pointee.reclaiming[last].dead.upcoming.flatMap(Heap.retired) { tern_prefetch(next.block) }
        guard let (block, kind) = Heap.retired(tagged) else { continue }
        if let older, birth(of: block) <= olderEpoch {
          state.pointee.snapshots[older].dead.append(tagged)
        } else {
          state.pointee.retiredBytes &-= byteCount(block, kind)
          if skipsLists { returnToSlab(block, kind) } else { release(block, kind) }
        }
      }
      if state.pointee.reclaiming[last].dead.isEmpty {
        state.pointee.reclaiming[last].dead.deallocate()
        state.pointee.reclaiming.removeLast()
      }
    }
    return !state.pointee.reclaiming.isEmpty
  }
}
