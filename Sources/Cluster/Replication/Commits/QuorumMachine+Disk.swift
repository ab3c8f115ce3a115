import TernQuorum
import TernWire

/// Stores a member's promises. Nothing that depends on a promise leaves the node before it is on disk.
extension QuorumMachine {
  /// How far the promise is on its way to the disk.
  struct Disk {
    var awaiting: [Awaiting] = []
    var isPersisting = false
    var unpersisted = false
    /// The latest attempt has failed.
    var hasFailed: Bool = false
    /// The disk holds at least this epoch.
    var storedEpoch: UInt64 = 0
    /// The epoch to store. It is above the promise while a planned failover is prepared.
    var preparedEpoch: UInt64 = 0
    /// When the log is synced up to here, this member owes nothing.
    var settlesAt: Int64?
  }

  mutating func persist(_ then: Awaiting) -> [QuorumAction] {
    disk.awaiting.append(then)
    disk.unpersisted = true
    guard !disk.isPersisting else { return [] }
    disk.isPersisting = true
    disk.unpersisted = false
    if plants.has(.forgetsPromise) {
      var forgotten = QuorumPromise()
      forgotten.acknowledgesDisk = promise.acknowledgesDisk
      return [.persist(forgotten)]
    }
    return [.persist(toStore)]
  }

  /// The highest epoch on the disk.
  package var storedEpoch: UInt64 { disk.storedEpoch }

  package var hasDiskFailed: Bool { disk.hasFailed }

  private var toStore: QuorumPromise {
    var stored = promise
    stored.epoch = max(promise.epoch, disk.preparedEpoch)
    return stored
  }

  /// The promise of the latest `persist` action is on disk.
  package mutating func persisted(_ stored: QuorumPromise, now: Int64) -> [QuorumAction] {
    (disk.isPersisting, disk.hasFailed) = (false, false)
    disk.storedEpoch = stored.epoch
    var actions: [QuorumAction] = []
    var left: [Awaiting] = []
    for item in disk.awaiting {
      // The promise may have been raised again in the meantime.
      switch item {
      case .nothing: break
      case .preparation(let request, let epoch):
        if epoch > stored.epoch, !plants.has(.forgetsPromise) {
          left.append(item)
        } else {
          actions.append(.accept(request))
        }
      case .fence(let request, let epoch):
        if epoch > stored.epoch, !plants.has(.forgetsPromise) {
          left.append(item)
        } else {
          actions += answer(toFence: request, epoch, now: now)
        }
      case .follow(let request, let epoch, _, _):
        if epoch > stored.epoch, !plants.has(.forgetsPromise) {
          left.append(item)
        } else if epoch < promise.epoch {
          if let request { actions += refuse(request, "STALEEPOCH follow \(epoch): promise is \(promise.epoch)") }
        } else {
          actions += accepted(item)
        }
      case .handshake(let request, let epoch):
        if epoch > stored.epoch || stored.isLearner != promise.isLearner, !plants.has(.forgetsPromise) {
          left.append(item)
        } else if epoch < promise.epoch {
          actions += refuse(
            request, "STALEEPOCH the primary leads epoch \(epoch), the promise here is \(promise.epoch)")
        } else {
          actions += accepted(item)
        }
      }
    }
    disk.awaiting = left
    if disk.unpersisted {
      disk.unpersisted = false
      // The same promise may have been stored again.
      if toStore != stored {
        disk.isPersisting = true
        actions.append(.persist(toStore))
      }
    }
    return actions
  }

  /// The promise could not be written. It stays raised in memory, and requests that depend on it are refused.
  package mutating func persistFailed(_ reason: String) -> [QuorumAction] {
    (disk.isPersisting, disk.hasFailed) = (false, true)
    disk.unpersisted = true
    var actions: [QuorumAction] = [.log(.warning, "The promise of epoch \(promise.epoch) cannot be stored: \(reason)")]
    for item in disk.awaiting {
      switch item {
      case .preparation(let request, _), .fence(let request, _), .handshake(let request, _):
        actions += refuse(request, "ERR the promise cannot be stored: \(reason)")
      case .follow(let request?, _, _, _): actions += refuse(request, "ERR the promise cannot be stored: \(reason)")
      case .follow, .nothing: break
      }
    }
    disk.awaiting = []
    return actions
  }

  /// The node shuts down, idle and with the whole log on disk. Returns the promise to write, so that the next start is
  /// trusted.
  package mutating func endingCleanly(_ history: ReplicationHistory) -> QuorumPromise? {
    guard isTrusted, !isLeading, !disk.isPersisting, point.stored >= logEnd else { return nil }
    promise.owed = nil
    let isRenamed = !history.replid2.isNone && history.secondReplidOffset == logEnd + 1
    promise.cleanEnd = .init(replid: history.replid, formerID: isRenamed ? history.replid2 : nil, offset: logEnd)
    return promise
  }
}
