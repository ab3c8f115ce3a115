// Stores a member's *promise*, which is the highest epoch that the member has agreed to, together with the rest of
// `QuorumPromise`. No message that depends on a promise leaves the node before the promise is on disk. At most one
// write is in progress at a time, and changes made during that write are stored by the next write.
//
// All state is part of the `QuorumMachine`, which the node's lock guards.

package import TernQuorum
import TernWire

extension QuorumMachine {
  /// The progress of writing the promise to disk.
  struct Disk {
    /// The requests that are waiting for the promise to reach the disk.
    var awaiting: [Awaiting] = []
    /// Whether a write of the promise is in progress.
    var isPersisting: Bool = false
    /// Whether the promise may have changes that no completed or ongoing write includes.
    var needsWrite: Bool = false
    /// Whether the latest attempt to write the promise has failed.
    var hasFailed: Bool = false
    /// The epoch of the promise that this process has most recently written. The disk holds at least this epoch.
    var storedEpoch: UInt64 = 0
    /// The highest epoch that `prepare` has asked to store. While a planned failover is being prepared, it is higher
    /// than the promised epoch, and is written to disk instead.
    var preparedEpoch: UInt64 = 0
    /// The log offset that must be synced to disk before `promise.owed` is cleared. It is set when the member becomes
    /// trusted.
    var clearsOwedAt: Int64?
    /// The node no longer syncs each write. It acknowledges unsynced writes as soon as its promise says so.
    var stopsAcknowledging: Bool = false
  }

  /// Begins to write the promise, unless a write is already in progress. `pending` is completed once the promise is on
  /// disk.
  mutating func persist(then pending: Awaiting) -> [QuorumAction] {
    disk.awaiting.append(pending)
    disk.needsWrite = true
    guard !disk.isPersisting else { return [] }
    disk.isPersisting = true
    disk.needsWrite = false
    if plants.has(.forgetsPromise) {
      var forgotten = QuorumPromise()
      forgotten.acknowledgesDisk = promise.acknowledgesDisk
      return [.persist(forgotten)]
    }
    return [.persist(promiseToStore)]
  }

  /// Writes the standing of this member's data to disk, if it has changed.
  package mutating func store(_ standing: DataStanding) -> [QuorumAction] {
    guard standing != promise.standing else { return [] }
    promise.standing = standing
    return persist(then: .nothing)
  }

  /// The highest epoch that this process has written to disk.
  package var storedEpoch: UInt64 { disk.storedEpoch }

  package var hasDiskFailed: Bool { disk.hasFailed }

  private var promiseToStore: QuorumPromise {
    var stored: QuorumPromise = promise
    stored.epoch = max(promise.epoch, disk.preparedEpoch)
    return stored
  }

  /// Call this when the promise of the latest `persist` action is on disk. It answers the requests that were waiting
  /// for that promise, and begins another write if the promise has changed in the meantime.
  package mutating func persisted(_ stored: QuorumPromise, now: Int64) -> [QuorumAction] {
    disk.isPersisting = false
    disk.hasFailed = false
    disk.storedEpoch = stored.epoch
    // Nothing may follow a departure on the disk.
    if stored.watch?.hasLeft == true { return [.leave] }
    if !stored.acknowledgesDisk, disk.stopsAcknowledging { configuration.acknowledgesDisk = false }
    var actions: [QuorumAction] = []
    var stillAwaiting: [Awaiting] = []
    for item in disk.awaiting {
      // The promise may have been raised again during the write. A request for an epoch that is not on disk yet keeps
      // waiting, and a request to follow a superseded epoch is refused.
      switch item {
      case .nothing: break
      case .watched(let step):
        if step.isCovered(by: stored) { actions += complete(step) } else { stillAwaiting.append(item) }
      case .preparation(let request, let epoch):
        if epoch > stored.epoch, !plants.has(.forgetsPromise) {
          stillAwaiting.append(item)
        } else {
          actions.append(.accept(request))
        }
      case .fence(let request, let epoch):
        if epoch > stored.epoch, !plants.has(.forgetsPromise) {
          stillAwaiting.append(item)
        } else {
          actions += answer(toFence: request, epoch: epoch, now: now)
        }
      case .follow(let request, let epoch, _, _):
        if epoch > stored.epoch, !plants.has(.forgetsPromise) {
          stillAwaiting.append(item)
        } else if epoch < promise.epoch {
          if let request { actions += refuse(request, with: "STALEEPOCH follow \(epoch): promise is \(promise.epoch)") }
        } else {
          actions += accepted(item)
        }
      case .handshake(let request, let epoch):
        let isStoredPromiseOutdated: Bool = epoch > stored.epoch || stored.isLearner != promise.isLearner
        if isStoredPromiseOutdated, !plants.has(.forgetsPromise) {
          stillAwaiting.append(item)
        } else if epoch < promise.epoch {
          actions += refuse(
            request, with: "STALEEPOCH the primary leads epoch \(epoch), the promise here is \(promise.epoch)")
        } else {
          actions += accepted(item)
        }
      }
    }
    disk.awaiting = stillAwaiting
    if disk.needsWrite {
      disk.needsWrite = false
      // Skip the write if the promise that has just been stored is already up to date.
      if promiseToStore != stored {
        disk.isPersisting = true
        actions.append(.persist(promiseToStore))
      }
    }
    return actions
  }

  /// Call this when the promise could not be written. The raised promise stays in effect in memory, and the requests
  /// that were waiting for the write are refused.
  package mutating func persistFailed(_ reason: String) -> [QuorumAction] {
    disk.isPersisting = false
    disk.hasFailed = true
    disk.needsWrite = true
    var actions: [QuorumAction] = [.log(.warning, "The promise of epoch \(promise.epoch) cannot be stored: \(reason)")]
    let failed: [Awaiting] = disk.awaiting
    disk.awaiting = []
    for item in failed {
      switch item {
      case .preparation(let request, _), .fence(let request, _), .handshake(let request, _):
        actions += refuse(request, with: "ERR the promise cannot be stored: \(reason)")
      case .follow(let request?, _, _, _):
        actions += refuse(request, with: "ERR the promise cannot be stored: \(reason)")
      case .watched(let step): actions += fail(step, reason: reason)
      case .follow, .nothing: break
      }
    }
    return actions
  }

  /// Call this at shutdown. Returns a promise that records the end of the log; if the caller writes it to disk, the
  /// member is trusted at its next start. Returns nil if the member is untrusted, still leads, is writing a promise, or
  /// has not synced its whole log.
  package mutating func endingCleanly(_ history: ReplicationHistory) -> QuorumPromise? {
    let isEverythingOnDisk: Bool = !disk.isPersisting && point.stored >= logEnd
    guard isTrusted, !isLeading else { return nil }
    guard isEverythingOnDisk else { return nil }
    promise.owed = nil
    let hasNewID: Bool = !history.replid2.isNone && history.secondReplidOffset == logEnd + 1
    promise.cleanEnd = .init(replid: history.replid, formerID: hasNewID ? history.replid2 : nil, offset: logEnd)
    var final: QuorumPromise = promise
    // The sentinels may have recorded a prepared epoch, so the next run must not resume in an earlier one.
    final.epoch = max(promise.epoch, disk.preparedEpoch)
    return final
  }
}
