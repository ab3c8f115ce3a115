/// Epochs have 32 bits, and each snapshot uses one. A program that takes a thousand snapshots per second would use them up in fifty days.
/// After an overflow, blocks of a snapshot would look younger than the snapshot, and be changed while it is read. So before that, epochs
/// restart: all live blocks, and dead ones that a snapshot holds, get the lowest epoch, and the live snapshots are numbered from one on.
///
/// ```
/// before   births   5 … 2 147 483 900   snapshots at 2 147 483 700 and 2 147 483 800   epoch 2 147 483 900
/// after             1 each                           1             and 2                     3
/// ```
///
/// A block that counts as older than it is costs a copy at its next change, and memory until the snapshots are gone. There are no other
/// effects.
extension Heap {
  /// With as many epochs again there is time to wait for a moment when it can be done.
  static let epochsMax: UInt32 = 1 << 31

  var needsRenewal: Bool { state.pointee.epoch >= Heap.epochsMax }

  /// Visits every block, which takes seconds for millions of keys. There must be no open savepoint and nothing to reclaim.
  ///
  /// - Parameter letGo: discards everything that is reachable but not part of a snapshot, as if it were removed. Nothing is freed by that.
  ///   Anything that it omits must never become reachable later.
  func renewEpochs(_ letGo: () -> Void) {
    guard !state.pointee.isTracking, !hasGarbage else { return }
    let promptSteps = state.pointee.promptSteps
    let finishedDeferredFrees = state.pointee.finishedDeferredFrees
    // All live blocks belong to the savepoint's snapshot, so discarding puts them on its dead list instead of freeing them.
    openSavepoint()
    letGo()
    while hasDeferredFrees { continueDeferredFrees(steps: .max) }
    let last = state.pointee.snapshots.count - 1
    state.pointee.snapshots[last].dead.forEach(Heap.makeOldest)
    rollBackSavepoint()
    state.pointee.promptSteps = promptSteps
    state.pointee.finishedDeferredFrees = finishedDeferredFrees
    state.pointee.numberBase &+= UInt64(state.pointee.epoch)
    for i in state.pointee.snapshots.indices {
      state.pointee.snapshots[i].dead.forEach(Heap.makeOldest)
      state.pointee.snapshots[i].epoch = UInt32(truncatingIfNeeded: i + 1)
    }
    state.pointee.frozen = state.pointee.snapshots.last?.epoch ?? 0
    state.pointee.epoch = state.pointee.frozen + 1
  }

  private static func makeOldest(_ tagged: UInt) {
    if let (block, _) = retired(tagged) { block.storeBytes(of: 1, as: UInt32.self) }
  }
}
