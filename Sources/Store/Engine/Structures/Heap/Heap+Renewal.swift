internal import CTern

/// Epochs have 32 bits, and each snapshot uses one. A busy member publishes thousands of snapshots a second, and would
/// use them up in days. After an overflow, blocks of a snapshot would look younger than the snapshot, and be changed
/// while it is read. So epochs restart before that, in short steps:
///
/// 1. The present epoch becomes the *floor*, and the epoch of all live snapshots.
/// 2. A walk over the heap's memory raises all lower births to the floor. Writes and snapshots go on meanwhile.
/// 3. No epoch below the floor is in use now, so all are lowered at once, by raising `birthBase`.
///
/// ```
///            births      snapshots    epoch
/// before     5 … 900     700, 800     900
/// walked     900 … 960   900, 900     960
/// after      1 … 61      1, 1         61
/// ```
///
/// A block that a snapshot only seems to reach costs a copy at its next change, and memory until that snapshot is gone.
/// The heap cannot be rewound to such a snapshot.
extension Heap {
  struct Renewal {
    /// The epoch at which it begins. Tests lower it.
    var threshold: UInt32 = Heap.epochsMax
    /// Added to an epoch to get a snapshot's number.
    var numberBase: UInt64 = 0
    /// nil unless a walk is under way.
    var floor: UInt32?
    var nextSlab: Int = 0
    /// See `canRewind`.
    var firstExactSnapshot: UInt64 = 0
  }

  /// The other half of the epochs lasts for the walk.
  static let epochsMax: UInt32 = 1 << 31

  var needsRenewal: Bool { state.pointee.epoch >= state.pointee.renewal.threshold }

  /// Visits about `steps` blocks. There must be no open savepoint.
  func renewEpochs(steps: Int) {
    let floor: UInt32 = state.pointee.renewal.floor ?? beginRenewal()
    let base: UInt32 = state.pointee.birthBase
    var left: Int = steps
    func raise(_ block: Block) {
      tern_raise_birth(block, base, floor)
      left -= 1
    }
    while left > 0, let block: Block = state.pointee.large.continueWalk() { raise(block) }
    while left > 0 {
      guard state.pointee.slabs.visitSlab(state.pointee.renewal.nextSlab, raise) else {
        return lowerEpochs(by: floor - 1)
      }
      state.pointee.renewal.nextSlab += 1
      left -= 1
    }
  }

  private func beginRenewal() -> UInt32 {
    let floor: UInt32 = epoch
    renumberSnapshots { _ in floor }
    state.pointee.epoch += 1
    state.pointee.renewal.firstExactSnapshot = nextSnapshotNumber
    state.pointee.renewal.floor = floor
    state.pointee.renewal.nextSlab = 0
    state.pointee.large.beginWalk()
    return floor
  }

  private func lowerEpochs(by amount: UInt32) {
    renumberSnapshots { $0 - amount }
    state.pointee.epoch -= amount
    state.pointee.birthBase &+= amount
    state.pointee.renewal.numberBase += UInt64(amount)
    state.pointee.renewal.floor = nil
  }

  private func renumberSnapshots(_ newEpoch: (UInt32) -> UInt32) {
    for i in state.pointee.snapshots.indices {
      state.pointee.snapshots[i].epoch = newEpoch(state.pointee.snapshots[i].epoch)
    }
    state.pointee.frozen = state.pointee.snapshots.last?.epoch ?? 0
  }
}
