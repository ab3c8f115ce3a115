/// Gives memory back to the system after data have shrunk, in short steps:
///
/// 1. Long free lists are drained into their slabs. Slabs that become empty can take blocks of any size.
/// 2. If many slabs remain partly used, a pass over all keys moves blocks together. It pauses while there is a snapshot.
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
    /// The keys of large collections in the last segment. They are looked up at each step, since commands run in between.
    var collections: [[UInt8]] = []
    var positionInCollection: UInt64 = 0
  }

  /// A member's snapshots free their copies about once a second, and the next writes use that memory again. It also has to give up its
  /// snapshots for a pass. So while there are any, the fragmentation must last this long.
  private static let patienceTicks: Int = 30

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
  private var fragmentedBytes: Int { heap.state.pointee.slabs.fragmentedBytes }

  /// Call this ten times a second.
  package func tick() {
    ticks += 1
    if ticks % 10 == 0 { age() }
    pinnedBytes = min(pinnedBytes, fragmentedBytes)
    fragmentedTicks = pass == nil && fragmentedBytes - pinnedBytes > 1 << 20 + heap.usedBytes / 10 ? fragmentedTicks + 1 : 0
    guard drainedSize == 0 else { return }
    if fragmentedTicks > (heap.snapshotCount == 0 ? 0 : Self.patienceTicks) { beginPass() }
    if heap.listedBytes > 256 << 10 + heap.usedBytes / 256 { drainedSize = Slabs.blockBytesMax }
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
    guard heap.snapshotCount == 0, var pass: Pass = pass.take() else { return false }
    advance(&pass, in: databases.tables[pass.database])
    if pass.database < databases.tables.count {
      self.pass = pass
    } else {
      let gain: Int = heap.state.pointee.slabs.emptiedBytes &- pass.emptiedBytes
      pinnedBytes = gain > pass.fragmentedBytes / 4 ? 0 : pass.fragmentedBytes
    }
    return true
  }

  private func advance(_ pass: inout Pass, in table: KeyTable) {
    if let name: [UInt8] = pass.collections.last {
      let reader: KeyReader = KeyReader(tree: table.tree, hash: table.state.pointee.hash, now: 0)
      let next: UInt64? = name.withUnsafeBytes(reader.entry).flatMap { compactMembers(of: $0, at: pass.positionInCollection) }
      pass.positionInCollection = next ?? 0
      if next == nil { pass.collections.removeLast() }
    } else if let position: UInt64 = pass.position {
      pass.position = table.compact(at: position, visit: { if $0.holdsFieldTable { pass.collections.append(Array($0.keyBytes)) } })
    } else {
      (pass.database, pass.position) = (pass.database + 1, 0)
    }
  }

  private func compactMembers(of entry: Entry, at position: UInt64) -> UInt64? {
    guard entry.holdsFieldTable else { return nil }
    if entry.type == .sortedSet { return LargeSortedSet(entry.valueBlock).compact(at: position, heap) }
    return FieldTable(entry.valueBlock).table.compact(at: position)
  }

  // MARK: for the driver

  package var hasIdlePages: Bool { heap.hasIdlePages }

  /// About a megabyte, or a few large blocks. Call `purge` on the result, and then `didPurge`.
  package func takeIdlePages() -> IdlePages? { hasIdlePages ? heap.takeIdlePages() : nil }

  package func didPurge(_ pages: IdlePages) { heap.didPurge(pages) }
}
