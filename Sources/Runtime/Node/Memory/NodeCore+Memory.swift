internal import TernEngine
internal import TernQuorum
internal import TernReplication

/// Passes the `MemoryLimit` on to the engine, takes the samples for the `MemoryBudget`, and pauses or resumes writers
/// as the budget demands. Everything here runs under the node's lock.
extension NodeCore {
  /// The limit in force for the data.
  package var memoryLimit: MemoryLimit {
    configuration.maxmemory.map { MemoryLimit(bytes: Int(clamping: $0), source: .stated) } ?? housekeeping.derivedLimit
  }

  /// Whether writes that need memory are refused because the data have reached `memoryLimit`. Reads and deletions go
  /// on. It is never true on a replica that leaves the limit to its primary.
  package var isMemoryFull: Bool { GrowthGuard(engine).isFull }

  /// The bytes of data that this member can hold, as it tells the others; nil if it knows no limit. A low `maxmemory`
  /// is not passed on, since that applies only while this member leads.
  var reportedDataBytesMax: Int? {
    guard configuration.maxmemory != 0, let affordable: Int = housekeeping.affordableBytes else { return nil }
    return max(affordable, Int(clamping: configuration.maxmemory ?? 0))
  }

  /// Derives the limits of the data and of a single write from `process.memory`. Called at the start and at each tick.
  package func reviewMemoryLimits() {
    let before: MemoryLimit = memoryLimit
    housekeeping.deriveLimit(
      from: process.memory, coordinator: coordination?.coordinator, isEmbedded: configuration.isEmbedded)
    if memoryLimit != before { applyMemoryLimit() }
    housekeeping.limitWrites(to: memoryBudget)
  }

  func applyMemoryLimit() {
    let memory: MemorySettings = configuration.memorySettings(limit: memoryLimit, isReplica: isReplica)
    if engine.settings.memory != memory { engine.settings.memory = memory }
  }

  /// Whether the process used more than 75 % of its memory limit at the last tick. Code that runs for each command
  /// tests this first, because taking a whole sample is more expensive.
  package var isMemoryShort: Bool { MemoryBudget.isShort(process.memory) }
  var writesTooFast: Bool { isMemoryShort && leads && memoryBudget.writesTooFast }
  var holdsStreamForMemory: Bool { isMemoryShort && memoryBudget.holdsStream }

  /// The budget for a fresh sample of this node's memory.
  package var memoryBudget: MemoryBudget {
    var sample = MemorySample(process.memory)
    sample.account = MemorySample.Account(
      usedBytes: engine.usedMemory, heapBytes: engine.usedBytes, retiredBytes: engine.retiredBytes,
      sparedBytes: engine.sparedBytes,
      dataBytes: engine.usedMemory - engine.uncountedMemory, maxmemory: engine.settings.memory.bytesMax,
      isMaxmemoryDerived: engine.settings.memory.isDerived)
    if aof.isFollowing, aof.writeFailure == nil { sample.unwrittenBytes = Int(engine.log.endOffset - aof.cursor) }
    if !isReplica { sample.unwrittenBytesMax = Int(aof.lagBytesMax) }
    sample.areWritersWaiting = engine.pause.isOn(.budget)
    let saveMovedAt: Int64 = max(persistence.progress?.movedAt ?? .min, aof.rewriting.progress?.movedAt ?? .min)
    // The time is bounded on both sides: after the wall clock is set back, the last progress of a stalled save appears
    // to be in the future.
    let stall: Int64 = SavePressure.stallMilliseconds
    sample.isSaving = saveMovedAt > now - stall && saveMovedAt < now + stall
    sample.servesFullSync = !isReplica && downstream.replicas.contains { $0.group != nil }
    guard let quorum else {
      if !isReplica, configuration.maxmemory != 0 {
        sample.role = .primary
        // A primary does not limit its rate of writes, so the last measurement alone would come too late.
        sample.process.residentBytes += housekeeping.heapGrowthSinceTick
      }
      return MemoryBudget(sample)
    }
    sample.isBehind = quorum.following.pressure.isBehind
    sample.loggedBytes = Int(engine.log.endOffset - quorum.following.pressure.logEndAtLastTick)
    sample.plants = quorum.plants
    sample.role = leads ? .leader : .follower
    if !leads { sample.servesFullSync = false }
    sample.hasFullFollower = leads && coordination?.coordinator.seesSavePressure == true
    return MemoryBudget(sample)
  }

  /// Sets how many bytes of log may await the append-only file before writers wait. The simulator lowers this limit so
  /// that it can reach `MemoryBudget.Reason.slowDisk` with little data.
  package func limitUnwrittenLog(to bytes: Int64) { aof.lagBytesMax = bytes }

  func tickMemory() {
    let budget: MemoryBudget = memoryBudget
    let othersCanCommit: Bool = budget.saveOverfills && coordination?.coordinator.othersCanCommit == true
    quorum?.following.pressure.tick(
      budget, logEnd: engine.log.endOffset, hasHeldInput: !stream.held.pieces.isEmpty, othersCanCommit: othersCanCommit,
      now: steadyTime)
    reviewWriters()
  }

  /// Pauses writers if the `MemoryBudget` gives a reason to, and resumes them otherwise.
  func reviewWriters() {
    if memoryBudget.wait == .fullSync { cancelDispensableSyncs() }
    let budget: MemoryBudget = memoryBudget
    budget.checkInvariants()
    housekeeping.nextReviewOffset = budget.reviewStepBytes.map { engine.log.endOffset + Int64($0) } ?? .max
    invariant(
      !budget.sample.areWritersWaiting || housekeeping.writerWaits.reason != nil,
      "writers wait only for a recorded reason")
    if let reason: MemoryBudget.Reason = budget.wait {
      pauseWriters(for: reason, budget: budget)
    } else {
      engine.endPause(.budget, logBytesMax: budget.loggedBytesMax)
      // Ending the pause runs the waiting writes. If they exceed the log growth allowed for this tick, the engine has
      // paused writers again, and that new pause needs a recorded reason.
      let next: MemoryBudget.Reason? =
        engine.pause.isOn(.budget) ? memoryBudget.wait ?? housekeeping.writerWaits.reason ?? .writeRate : nil
      housekeeping.writerWaits.note(next, now: steadyTime)
    }
  }

  private func pauseWriters(for reason: MemoryBudget.Reason, budget: MemoryBudget) {
    reach(reason)
    housekeeping.writerWaits.note(reason, now: steadyTime)
    guard !budget.sample.areWritersWaiting else { return }
    housekeeping.warnOfWaitingWriters(for: reason, lag: budget.sample.unwrittenBytes, steadyTime: steadyTime)
    engine.startPause(.budget, until: .max, allCommands: false)
  }

  /// Frees memory by cancelling the full syncs that are not worth making writers wait for.
  ///
  /// The cluster is not safe until a member's full sync has finished, so that sync continues as long as it makes
  /// progress. Stalled syncs, and syncs of replicas that are not members, are cancelled. Those replicas must try again.
  /// Without a quorum, every replica counts as a member.
  private func cancelDispensableSyncs() {
    for replica in downstream.replicas where replica.group != nil {
      let hasStalled: Bool = replica.transferSilence(now: steadyTime) > SavePressure.stallMilliseconds
      let isOutsider: Bool = quorum.map { $0.leadership.members[replica.id] == nil } ?? false
      guard hasStalled || isOutsider else { continue }
      log(.warning, "Cancelled the full sync of replica \(replica.name): not enough memory for its snapshot")
      perform(downstream.drop(replica.id, now: steadyTime))
    }
  }
}

extension Pause.Purpose {
  /// The engine's pause that holds writers for the `MemoryBudget`. All cases of `MemoryBudget.Reason` share this single
  /// pause.
  static var budget: Pause.Purpose { .disk }
}
