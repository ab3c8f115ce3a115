/// Frees removed data in steps, so that no command takes time in proportion to their size: flushed databases, large
/// values, and blocks that only released snapshots needed.
final class Reclaimer {
  /// The content of a database that was flushed or replaced.
  fileprivate struct Flushed {
    /// Any table on the same heap.
    var table: KeyTable
    let tree: KeyTree
    var position: UInt64? = 0
  }

  /// The removed data that were still to be freed at some time.
  struct Backlog {
    fileprivate let flushed: [Flushed]
    fileprivate let deferredFrees: [Heap.DeferredFree]
  }

  /// The content before a rewind.
  private struct Abandoned {
    var rewind: Heap.Rewind
    var flushed: [Flushed]
    var isDiscarded: Bool = false
  }

  private let heap: Heap
  @exclusivity(unchecked) private var abandoned: [Abandoned] = []
  @exclusivity(unchecked) private var flushed: [Flushed] = []
  /// Keys and values that were freed lazily, except those that the heap counts.
  @exclusivity(unchecked) private var lazyCount: Int = 0

  init(_ heap: Heap) { self.heap = heap }

  deinit { for i in abandoned.indices { abandoned[i].rewind.destroy() } }

  /// Some memory of the present content is about to become free.
  var hasRemovedData: Bool { !flushed.isEmpty || heap.hasDeferredFrees || isRewinding }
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
  func replaceTables(by table: KeyTable) {
    for i in flushed.indices { flushed[i].table = table }
    for i in abandoned.indices { for j in abandoned[i].flushed.indices { abandoned[i].flushed[j].table = table } }
  }

  /// Returns whether there is more to free.
  @discardableResult
  func reclaim(steps: Int) -> Bool {
    if isRewinding { continueRewind(steps: steps) }
    let left: Int =
      flushed.isEmpty && !heap.hasDeferredFrees ? steps : dismantle(&flushed, steps: steps) { noteFreed($0.count) }
    if left > 0 { heap.reclaim(steps: left) }
    return !flushed.isEmpty || heap.hasGarbage || isRewinding
  }

  /// Discards parts of the trees, and then of the heap's deferred frees. If any steps are left, both are done.
  private func dismantle(_ trees: inout [Flushed], steps: Int, didFinish: (KeyTree) -> Void) -> Int {
    var left: Int = steps
    while left > 0, !trees.isEmpty {
      let before: Int = heap.state.pointee.promptSteps
      trees[0].table.dismantle(trees[0].tree, from: &trees[0].position)
      // The collections in a segment count by the work that they need.
      left -= KeyTable.slotsPerSegment / 2 + (heap.state.pointee.promptSteps &- before)
      if trees[0].position == nil { didFinish(trees.removeFirst().tree) }
    }
    return left > 0 ? heap.continueDeferredFrees(steps: left) : 0
  }

  // MARK: rewinds

  var isRewinding: Bool { !abandoned.isEmpty }
  var backlog: Backlog { Backlog(flushed: flushed, deferredFrees: heap.state.pointee.deferredFrees) }

  /// Takes over the content of the tables and the followers' values. The caller then gives them the snapshot's roots.
  /// Returns false if the heap cannot return to that snapshot.
  func rewind(to snapshot: Snapshot, _ backlog: Backlog, abandoning tables: [KeyTable], _ derived: DerivedData.State)
    -> Bool
  {
    guard var rewind: Heap.Rewind = heap.beginRewind(to: snapshot.number, deferredFrees: backlog.deferredFrees) else {
      return false
    }
    heap.abandoning(&rewind) {
      for case (let follower, let root?) in zip(derived.followers, derived.roots) where !heap.isRestored(root) {
        heap.discard(root, of: follower.valueType)
      }
    }
    for (table, restored) in zip(tables, snapshot.databases) where table.tree.root != restored.root {
      add(table.tree, of: table)
    }
    abandoned.append(Abandoned(rewind: rewind, flushed: exchange(&flushed, with: backlog.flushed)))
    replaceTables(by: tables[0])
    return true
  }

  private func continueRewind(steps: Int) {
    var content: Abandoned = abandoned.removeFirst()
    if !heap.sortDiscarded(&content.rewind, steps: 4 * steps) {
      guard !content.isDiscarded else { return heap.endRewind(content.rewind) }
      var trees: [Flushed] = content.flushed
      content.isDiscarded = heap.abandoning(&content.rewind) { dismantle(&trees, steps: steps) { _ in } > 0 }
      content.flushed = trees
    }
    abandoned.insert(content, at: 0)
  }
}
