internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Takes samples for the `MemoryBudget`, and carries out its answers.
extension NodeCore {
  /// Paths that run for each command test this before they take a sample.
  package var isMemoryShort: Bool { MemoryBudget.isShort(process.memory) }
  var writesTooFast: Bool { isMemoryShort && leads && memoryBudget.writesTooFast }
  var holdsStreamForMemory: Bool { isMemoryShort && memoryBudget.holdsStream }

  package var memoryBudget: MemoryBudget {
    var sample = MemorySample(process.memory)
    sample.account = MemorySample.Account(
      usedBytes: engine.usedMemory, heapBytes: engine.usedBytes, retiredBytes: engine.retiredBytes,
      sparedBytes: engine.sparedBytes,
      dataBytes: engine.usedMemory - engine.uncountedMemory, maxmemory: Int(clamping: configuration.maxmemory))
    if aof.isFollowing, aof.writeFailure == nil { sample.unwrittenBytes = Int(engine.log.endOffset - aof.cursor) }
    if !isReplica { sample.unwrittenBytesMax = Int(aof.lagBytesMax) }
    sample.areWritersWaiting = engine.pause.isOn(.budget)
    guard let quorum else { return MemoryBudget(sample) }
    let savedAt: Int64 = max(persistence.progress?.movedAt ?? .min, aof.rewriting.progress?.movedAt ?? .min)
    // After the clock was set back, the last progress of a stalled save is in the future.
    let stall: Int64 = SavePressure.stallMilliseconds
    sample.isSaving = savedAt > now - stall && savedAt < now + stall
    sample.isBehind = quorum.following.pressure.isBehind
    sample.loggedBytes = Int(engine.log.endOffset - quorum.following.pressure.tickEnd)
    sample.plants = quorum.plants
    sample.role = leads ? .leader : .follower
    sample.servesFullSync = leads && downstream.replicas.contains { $0.group != nil }
    sample.hasFullFollower = leads && coordination?.coordinator.seesSavePressure == true
    return MemoryBudget(sample)
  }

  /// Lets the simulator reach `slowDisk` with little data.
  package func limitUnwrittenLog(to bytes: Int64) { aof.lagBytesMax = bytes }

  func tickMemory() {
    let budget: MemoryBudget = memoryBudget
    let othersCanCommit: Bool = budget.saveOverfills && coordination?.coordinator.othersCanCommit == true
    quorum?.following.pressure.tick(
      budget, logEnd: engine.log.endOffset, hasHeldInput: !stream.held.pieces.isEmpty, othersCanCommit: othersCanCommit,
      now: steadyTime)
    reviewWriters()
  }

  /// Makes writers wait for as long as the budget has a reason.
  func reviewWriters() {
    if memoryBudget.wait == .fullSync { cancelDispensableSyncs() }
    let budget: MemoryBudget = memoryBudget
    budget.checkInvariants()
    invariant(
      !budget.sample.areWritersWaiting || housekeeping.writerWaits.reason != nil,
      "writers wait only for a recorded reason")
    if let reason: MemoryBudget.Reason = budget.wait {
      pauseWriters(for: reason, budget)
    } else {
      engine.endPause(.budget, logBytesMax: budget.loggedBytesMax)
      // The writers that have waited may have used up this tick's share.
      let next: MemoryBudget.Reason? =
        engine.pause.isOn(.budget) ? memoryBudget.wait ?? housekeeping.writerWaits.reason ?? .writeRate : nil
      housekeeping.writerWaits.note(next, now: steadyTime)
    }
  }

  private func pauseWriters(for reason: MemoryBudget.Reason, _ budget: MemoryBudget) {
    reach(reason)
    housekeeping.writerWaits.note(reason, now: steadyTime)
    guard !budget.sample.areWritersWaiting else { return }
    if reason == .slowDisk {
      let lag: Int = budget.sample.unwrittenBytes
      log(
        .warning,
        "The disk takes less than is written: \(lag) bytes wait for the append only file, and so do writers now.")
    } else {
      housekeeping.warnOfWaitingWriters(for: reason, steadyTime: steadyTime)
    }
    engine.startPause(.budget, until: .max, allCommands: false)
  }

  /// The sync of a member must end for the cluster to be safe, so writers wait for it while it moves. Any other replica
  /// has to try again.
  private func cancelDispensableSyncs() {
    for replica in downstream.replicas where replica.group != nil {
      let hasStalled: Bool = replica.transferSilence(now: steadyTime) > SavePressure.stallMilliseconds
      guard hasStalled || quorum?.leadership.members[replica.id] == nil else { continue }
      log(.warning, "Cancelled the full sync of replica \(replica.name): not enough memory for its snapshot")
      perform(downstream.drop(replica.id, now: steadyTime))
    }
  }
}

extension Pause.Purpose {
  /// The engine has one pause for every `MemoryBudget.Reason`.
  static var budget: Pause.Purpose { .disk }
}
