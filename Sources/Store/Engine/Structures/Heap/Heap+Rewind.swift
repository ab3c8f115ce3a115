/// Returns to the content of a live snapshot. Unlike a savepoint, this costs nothing in advance, and other snapshots
/// may come and go.
///
/// The caller restores the snapshot's roots at once, and discards the abandoned content in steps. Each block that has
/// been discarded since the snapshot, before or after the rewind, is then sorted by its birth:
///
/// ```
/// born before the snapshot    belongs to the restored content, and is kept
/// born after it               is freed as soon as no later snapshot reaches it
/// ```
extension Heap {
  struct Rewind {
    /// The epoch of the restored snapshot. Epochs must not be renewed before `endRewind`.
    fileprivate let epoch: UInt32
    /// A snapshot that keeps the blocks of both contents readable, and collects the garbage.
    fileprivate let holder: UInt64
    fileprivate var unsorted: [DeadList] = []
    /// Those of the abandoned content.
    fileprivate var deferredFrees: [DeferredFree]

    mutating func destroy() { for i in unsorted.indices { unsorted[i].deallocate() } }
  }

  /// False if a renewal or another rewind has begun since the snapshot, because births then no longer tell which blocks
  /// it has.
  func canRewind(to number: UInt64) -> Bool { number >= state.pointee.renewal.firstExactSnapshot }

  /// O(snapshots). There must be no open savepoint.
  ///
  /// - Parameter deferredFrees: as of the snapshot. The rewind also restores the blocks that they have discarded since.
  func beginRewind(to number: UInt64, deferredFrees: [DeferredFree]) -> Rewind? {
    guard canRewind(to: number), let first: Int = state.pointee.snapshots.firstIndex(where: { $0.number == number })
    else { return nil }
    var rewind: Rewind = Rewind(
      epoch: state.pointee.snapshots[first].epoch, holder: takeSnapshot(), deferredFrees: deferredFrees)
    swap(&rewind.deferredFrees, &state.pointee.deferredFrees)
    for i in first..<snapshotCount {
      rewind.unsorted.append(state.pointee.snapshots[i].dead)
      state.pointee.snapshots[i].dead = DeadList()
    }
    // A list with the snapshot's own number comes from a savepoint before it.
    rewind.unsorted += state.pointee.reclaiming.filter { $0.number > number }.map(\.dead)
    state.pointee.reclaiming.removeAll { $0.number > number }
    state.pointee.renewal.firstExactSnapshot = nextSnapshotNumber
    return rewind
  }

  /// Runs `body`, which discards parts of the abandoned content, and nothing else.
  func abandoning<Value>(_ rewind: inout Rewind, _ body: () -> Value) -> Value {
    var discarded: DeadList = DeadList()
    func swapLists() {
      let newest: Int = snapshotCount - 1
      swap(&discarded, &state.pointee.snapshots[newest].dead)
      swap(&rewind.deferredFrees, &state.pointee.deferredFrees)
    }
    swapLists()
    state.pointee.savepoint.restoredEpoch = rewind.epoch
    let value: Value = body()
    state.pointee.savepoint.restoredEpoch = nil
    swapLists()
    rewind.unsorted.append(discarded)
    return value
  }

  /// Within `abandoning`: the block and all below it live on, so they need not be visited.
  @inline(__always)
  func isRestored(_ block: Block) -> Bool {
    state.pointee.savepoint.restoredEpoch.map { birth(of: block) <= $0 } ?? false
  }

  /// Sorts up to `steps` discarded blocks. Returns whether there are more.
  func sortDiscarded(_ rewind: inout Rewind, steps: Int) -> Bool {
    guard let holder: Int = state.pointee.snapshots.firstIndex(where: { $0.number == rewind.holder }) else {
      return false
    }
    for _ in 0..<steps {
      guard let last: Int = rewind.unsorted.indices.last else { break }
      guard let tagged: UInt = rewind.unsorted[last].popLast(), let (block, kind) = Heap.retired(tagged) else {
        rewind.unsorted[last].deallocate()
        rewind.unsorted.removeLast()
        continue
      }
      if birth(of: block) <= rewind.epoch {
        state.pointee.retiredBytes &-= byteCount(block, kind)
      } else {
        state.pointee.snapshots[holder].dead.append(tagged)
      }
    }
    return !rewind.unsorted.isEmpty
  }

  /// The abandoned content is discarded and sorted. `reclaim` frees it.
  func endRewind(_ rewind: Rewind) { dropSnapshot(rewind.holder) }
}
