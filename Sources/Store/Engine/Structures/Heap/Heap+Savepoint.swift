/// Savepoints: everything that happened to the heap since one was opened can be undone.
///
/// A savepoint is a snapshot without readers: existing blocks are immutable until it is closed, so undoing means
/// returning to the old roots. New blocks are listed. For that, the allocator's inline path is disabled (an empty table
/// of free lists), so that each allocation takes the slow path, which lists it, and other code needs no check. If a
/// listed block is discarded, it is only marked (birth 0), since the list still refers to it.
///
/// ```
///            born since            living before, discarded since     living before, untouched
/// commit     birth := now, or      freed, or to the dead list of      -
///            freed if marked       an older snapshot
/// roll back  freed                 lives again                        -
/// ```
///
/// Committing reuses the savepoint's epoch. Otherwise a program with a million transactions per second would use up the
/// 32 bits within hours.
extension Heap {
  struct Savepoint {
    /// The free lists for the other state of `isTracking`; empty while there is no savepoint.
    var otherFree: UnsafeMutablePointer<Block?>? = nil
    /// Address and size of each block born since, in this order.
    var born = DeadList()
    /// An empty list for the next savepoint.
    var spare = DeadList()
    var retiredBytes = 0
    var deferredFreeCount = 0
    /// The size of the blocks that were born and freed since. They stay allocated until it is closed.
    var freedBytes: Int = 0
    /// See `isRestored`.
    var restoredEpoch: UInt32?

    mutating func destroy() {
      otherFree?.deallocate()
      otherFree = nil
      born.deallocate()
      spare.deallocate()
    }
  }

  /// The number of blocks that a commit processes itself; `reclaim` processes the rest of a longer dead list.
  private static let promptReclaimSteps = 65_536

  /// Opens a savepoint; one at a time. No snapshot may be taken, dropped or reclaimed until it is closed. The caller
  /// keeps the roots.
  func openSavepoint() {
    assert(!state.pointee.isTracking)
    if state.pointee.savepoint.otherFree == nil { state.pointee.savepoint.otherFree = Heap.newFreeLists() }
    state.pointee.savepoint.retiredBytes = state.pointee.retiredBytes
    state.pointee.savepoint.deferredFreeCount = state.pointee.deferredFrees.count
    state.pointee.savepoint.freedBytes = 0
    _ = takeSnapshot()
    swap(&state.pointee.savepoint.spare, &state.pointee.snapshots[state.pointee.snapshots.count - 1].dead)
    exchange()
  }

  /// Closes the savepoint and keeps all changes.
  func commitSavepoint() {
    exchange()
    var dead = closeSnapshot()
    let stamp: UInt32 = birthStamp
    while let size = state.pointee.savepoint.born.popLast(), let word = state.pointee.savepoint.born.popLast() {
      guard let block = Block(bitPattern: word) else { continue }
      if birth(of: block) == 0 { free(block, Int(size)) } else { block.storeBytes(of: stamp, as: UInt32.self) }
    }
    settle(&dead)
  }

  /// Closes the savepoint and undoes all changes. The caller restores the roots.
  func rollBackSavepoint() {
    exchange()
    var dead = closeSnapshot()
    while dead.popLast() != nil {}
    keep(&dead)
    while let size = state.pointee.savepoint.born.popLast(), let word = state.pointee.savepoint.born.popLast() {
      if let block = Block(bitPattern: word) { free(block, Int(size)) }
    }
    state.pointee.retiredBytes = state.pointee.savepoint.retiredBytes
    state.pointee.deferredFrees.removeLast(
      state.pointee.deferredFrees.count - state.pointee.savepoint.deferredFreeCount)
  }

  private func exchange() {
    state.pointee.isTracking.toggle()
    guard let other = state.pointee.savepoint.otherFree else { return }
    state.pointee.savepoint.otherFree = state.pointee.free
    state.pointee.free = other
  }

  /// Removes the savepoint's snapshot and restores the epoch. Returns the blocks that died since.
  private func closeSnapshot() -> DeadList {
    let closed = state.pointee.snapshots.removeLast()
    state.pointee.frozen = state.pointee.snapshots.last?.epoch ?? 0
    state.pointee.epoch = closed.epoch
    return closed.dead
  }

  /// Frees the blocks that died since the savepoint, or adds them to the dead list of the newest snapshot that can
  /// reach them.
  private func settle(_ dead: inout DeadList) {
    let newest = state.pointee.snapshots.count - 1
    let frozen = state.pointee.frozen
    var left = Heap.promptReclaimSteps
    while left > 0, let tagged = dead.popLast() {
      left -= 1
      guard let (block, kind) = Heap.retired(tagged) else { continue }
      if newest >= 0, birth(of: block) <= frozen {
        state.pointee.snapshots[newest].dead.append(tagged)
      } else {
        state.pointee.retiredBytes &-= byteCount(block, kind)
        release(block, kind)
      }
    }
    if dead.isEmpty { keep(&dead) } else { state.pointee.reclaiming.append((nextSnapshotNumber, dead)) }
  }

  private func keep(_ empty: inout DeadList) {
    state.pointee.savepoint.spare.deallocate()
    swap(&state.pointee.savepoint.spare, &empty)
  }

  // MARK: while a savepoint is open

  /// The value of `liveBytes` if the savepoint were committed now.
  var bytesAfterCommit: Int { liveBytes &- (state.pointee.isTracking ? state.pointee.savepoint.freedBytes : 0) }

  @inline(never)
  func allocateTracked(_ size: Int) -> Block {
    exchange()
    // `allocate` counts it, as it has done before it came here.
    state.pointee.usedBytes &-= size
    let block = allocate(size)
    exchange()
    noteBorn(block, size)
    return block
  }

  private func noteBorn(_ block: Block, _ size: Int) {
    // Until the caller has written the header, the block must not look like a discarded one.
    block.storeBytes(of: birthStamp, as: UInt32.self)
    state.pointee.savepoint.born.append(UInt(bitPattern: block))
    state.pointee.savepoint.born.append(UInt(size))
  }

  @inline(never)
  func markDead(_ block: Block, _ size: Int) {
    state.pointee.savepoint.freedBytes &+= size
    // The commit reads the mark.
    block.unpoison(4)
    block.storeBytes(of: state.pointee.birthBase, as: UInt32.self)
  }
}
