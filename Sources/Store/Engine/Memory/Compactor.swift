/// Gives memory back to the system after data have shrunk, in short steps:
///
/// 1. Long free lists are drained into their slabs. Slabs that become empty can take blocks of any size.
/// 2. If many slabs remain partly used, a pass over all keys moves blocks together. Snapshots keep the originals, so
///    after `retiredBytesMax` the pass waits until those snapshots are gone.
/// 3. The driver purges memory that has been free for a second (`takeIdlePages`).
///
/// The inner blocks of large lists, streams, module values and indexes do not move.
package final class Compactor {
  private struct Pass {
    /// As of the start.
    let fragmentedBytes: Int
    let emptiedBytes: Int
    var database: Int = 0
    var position: UInt64? = 0
    /// The keys of large collections in the last segment. They are looked up at each step, since commands run in
    /// between.
    var collections: [[UInt8]] = []
    var positionInCollection: UInt64 = 0
    /// The originals that it has left to snapshots since its last wait.
    var retiredBytes: Int = 0
    /// It waits for the end of all snapshots with lower numbers.
    var awaitedSnapshot: UInt64?
  }

  /// A member's snapshots free their copies about once a second, and the next writes use that memory again. So while
  /// there are any, the fragmentation must last this long.
  private static let patienceTicks: Int = 30
  private static let retiredBytesMax: Int = 4 << 20

  private let heap: Heap
  private let databases: Databases
  /// The size whose free list is being drained; 0 for none.
  private var drainedSize: Int = 0
  private var pass: Pass?
  /// The fragmentation that the last pass could not remove. It does not cause another one.
  private var pinnedBytes: Int = 0
  private var ticks: Int = 0
  /// For how long the fragmentation has been worth a pass.
  private var fragmentedTicks: Int = 0

  init(_ heap: Heap, _ databases: Databases) { (self.heap, self.databases) = (heap, databases) }

  var isMoving: Bool { pass != nil }
  func isWaiting(for snapshot: UInt64) -> Bool { snapshot < pass?.awaitedSnapshot ?? 0 }
  private var fragmentedBytes: Int { heap.state.pointee.slabs.fragmentedBytes }

  /// Call this ten times a second.
  package func tick(isMemoryShort: Bool = false) {
    ticks += 1
    if ticks % 10 == 0 { age() }
    pinnedBytes = min(pinnedBytes, fragmentedBytes)
    let tolerated: Int = 1 << 20 + heap.usedBytes / (isMemoryShort ? 25 : 10)
    fragmentedTicks = pass == nil && fragmentedBytes - pinnedBytes > tolerated ? fragmentedTicks + 1 : 0
    guard drainedSize == 0 else { return }
    if fragmentedTicks > (heap.snapshotCount == 0 ? 0 : Self.patienceTicks) { beginPass() }
    if heap.hasLongLists { drainedSize = Slabs.blockBytesMax }
  }

  /// For MEMORY PURGE: begins all steps, however little there is to gain.
  package func start() {
    if pass == nil { beginPass() }
  }

  private func age() {
    heap.state.pointee.slabs.age()
    heap.state.pointee.large.age()
  }

  private func beginPass() {
    // Otherwise blocks would move into sparse slabs.
    drainedSize = Slabs.blockBytesMax
    heap.state.pointee.slabs.isCompacting = true
    pass = Pass(fragmentedBytes: fragmentedBytes, emptiedBytes: heap.state.pointee.slabs.emptiedBytes)
  }

  /// Handles a few hundred blocks. Call it between commands. Returns false if there was nothing to do.
  package func step() -> Bool {
    guard !databases.hot.pointee.engine.isExecutingTransaction else { return false }
    if drainedSize > 0 {
      var steps: Int = 256
      while steps > 0, drainedSize > 0 {
        heap.drainList(size: drainedSize, steps: &steps)
        if steps > 0 { drainedSize -= 4 }
      }
      return true
    }
    guard pass?.awaitedSnapshot.map(heap.hasReclaimed) != false, var pass: Pass = pass.take() else { return false }
    if pass.awaitedSnapshot.take() != nil { pass.retiredBytes = 0 }
    guard pass.database < databases.tables.count else {
      finish(pass)
      return true
    }
    let retiredBefore: Int = heap.state.pointee.retiredBytes
    advance(&pass, in: databases.tables[pass.database])
    pass.retiredBytes += heap.state.pointee.retiredBytes - retiredBefore
    // The gain is only known when the last originals are free.
    if pass.retiredBytes > (pass.database < databases.tables.count ? Self.retiredBytesMax : 0) {
      pass.awaitedSnapshot = heap.nextSnapshotNumber
    }
    self.pass = pass
    return true
  }

  private func finish(_ pass: Pass) {
    heap.state.pointee.slabs.isCompacting = false
    let gain: Int = heap.state.pointee.slabs.emptiedBytes &- pass.emptiedBytes
    pinnedBytes = gain > pass.fragmentedBytes / 4 ? 0 : pass.fragmentedBytes
  }

  private func advance(_ pass: inout Pass, in table: KeyTable) {
    if let name: [UInt8] = pass.collections.last {
      let next: UInt64? = name.withUnsafeBytes { table.compactMembers(of: $0, at: pass.positionInCollection) }
      pass.positionInCollection = next ?? 0
      if next == nil { pass.collections.removeLast() }
    } else if let position: UInt64 = pass.position {
      pass.position = table.compact(
        at: position, visit: { if $0.holdsFieldTable { pass.collections.append(Array($0.keyBytes)) } })
    } else {
      (pass.database, pass.position) = (pass.database + 1, 0)
    }
  }

  // MARK: for the driver

  /// All free memory counts as idle at once.
  package func skipAging() {
    age()
    age()
  }

  package var hasIdlePages: Bool { heap.hasIdlePages }

  /// About a megabyte, or a few large blocks. Call `purge` on the result, and then `didPurge`.
  package func takeIdlePages() -> IdlePages? { hasIdlePages ? heap.takeIdlePages() : nil }

  package func didPurge(_ pages: IdlePages) { heap.didPurge(pages) }
}
