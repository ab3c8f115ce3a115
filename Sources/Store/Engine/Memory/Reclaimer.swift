/// Frees removed data in steps, so that no command takes time in proportion to their size: flushed databases, large values, and blocks that
/// only released snapshots needed.
final class Reclaimer {
  /// The content of a database that was flushed or replaced.
  private struct Flushed {
    /// Any table on the same heap.
    var table: KeyTable
    let tree: KeyTree
    var position: UInt64? = 0
  }

  private let heap: Heap
  @exclusivity(unchecked) private var flushed: [Flushed] = []
  /// Keys and values that were freed lazily, except those that the heap counts.
  @exclusivity(unchecked) private var lazyCount: Int = 0

  init(_ heap: Heap) { self.heap = heap }

  /// Some memory of the present content is about to become free.
  var hasRemovedData: Bool { !flushed.isEmpty || heap.hasDeferredFrees }
  /// Keys of flushed databases, and large values, that are not freed yet.
  var pendingCount: Int { flushed.reduce(heap.deferredFreeCount) { $0 + $1.tree.count } }
  var freedCount: Int { lazyCount + heap.state.pointee.finishedDeferredFrees }

  func noteFreed(_ count: Int) { lazyCount &+= count }

  func resetStatistics() {
    lazyCount = 0
    heap.state.pointee.finishedDeferredFrees = 0
    heap.state.pointee.movedBlocks = 0
  }

  /// Takes over the keys of a tree. `table` must outlive them: see `replaceTables`.
  func add(_ tree: KeyTree, of table: KeyTable) { flushed.append(Flushed(table: table, tree: tree)) }

  /// The number of waiting trees. A rollback returns to an earlier number.
  var mark: Int {
    get { flushed.count }
    set { flushed.removeLast(flushed.count - newValue) }
  }

  /// All other tables are about to be destroyed.
  func replaceTables(by table: KeyTable) { for i in flushed.indices { flushed[i].table = table } }

  /// Returns whether there is more to free.
  @discardableResult
  func reclaim(steps: Int) -> Bool {
    var left: Int = steps
    while left > 0, !flushed.isEmpty {
      let before: Int = heap.state.pointee.promptSteps
      flushed[0].table.dismantle(flushed[0].tree, from: &flushed[0].position)
      // The collections in a segment count by the work that they need.
      left -= KeyTable.slotsPerSegment / 2 + (heap.state.pointee.promptSteps &- before)
      if flushed[0].position == nil { noteFreed(flushed.removeFirst().tree.count) }
    }
    if left > 0 { left = heap.continueDeferredFrees(steps: left) }
    if left > 0 { heap.reclaim(steps: left) }
    return !flushed.isEmpty || heap.hasGarbage
  }
}
