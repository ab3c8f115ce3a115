/// Lets a transaction run while memory is full, and refuses it afterwards if the data have grown. So a program can
/// still read and delete.
package struct GrowthGuard {
  private let heap: Heap
  private let bytesMax: Int

  /// nil unless memory exceeds its limit, and the last attempt to evict has failed.
  package init?(_ engine: Engine) {
    guard engine.heap.liveBytes > engine.hot.pointee.heapBytesMax, engine.eviction.hasFailed else { return nil }
    heap = engine.heap
    bytesMax = heap.bytesAfterCommit
  }

  /// Call this before the commit, and undo the transaction if it throws.
  package func check() throws(CommandError) { if heap.bytesAfterCommit > bytesMax { throw .outOfMemory } }
}
