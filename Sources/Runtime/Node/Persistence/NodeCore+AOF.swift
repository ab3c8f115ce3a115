internal import TernEngine
internal import TernReplication

/// The interface of the thread that writes the append-only file.
extension NodeCore {
  /// The loaded files are open. The log is appended from its present end on.
  package func aofStarted(currentBytes: Int, baseBytes: Int, now: Int64) {
    setTime(now)
    engine.effects.commit()
    aof.opened(at: engine.log.endOffset)
    aof.currentBytes = currentBytes
    aof.baseBytes = baseBytes
    data.filesCaughtUp()
    startLogging()
    updateHolding()
    syncedOffsetChanged()
    afterEvent()
  }

  /// The files could not be created. The driver tries again.
  package func aofStartFailed() { aof.rewriting.lastSucceeded = false }

  package func aofStopped() {
    aof.stopped()
    // A lost file belonged to the log that has ended, and must not make the next log refuse writes.
    if case .lostFile? = checks.directory.problem, quorum == nil { checks.directory.checked(problem: nil) }
    data.cancelTruncation()
    downstream.onDisk = nil
    stopLoggingIfUnused()
    updateGates()
    updateHolding()
    syncedOffsetChanged()
    trimLog()
  }

  /// Appends log bytes from the AOF's cursor on to `buffer`, and advances the cursor. Returns whether they end with a
  /// complete transaction. If not, the next call continues; should the files be given up meanwhile, it empties the
  /// buffer.
  package func takeAOFBytes(into buffer: inout [UInt8], limit: Int) -> Bool {
    if let isComplete = aof.take(into: &buffer, limit: limit, engine) { return isComplete }
    // The log keeps everything after the cursor. If bytes are missing nevertheless, start new files rather than leave a
    // gap.
    aofBroke("the log no longer reaches back to offset \(aof.cursor)")
    effects.append(.startAOF)
    buffer.removeAll()
    return true
  }

  /// If the disk accepts no data, the log stays in memory. A primary then refuses writes, but published messages and a
  /// replica's stream continue. Beyond a limit, the node gives up the files, and starts new ones when there is space
  /// again.
  package var isAOFTooFarBehind: Bool {
    guard isReplica else { return engine.log.endOffset - aof.cursor > 2 * aof.lagBytesMax }
    let most = downstream.configuration.lagHardBytesMax
    return most > 0 && engine.log.endOffset - aof.cursor > max(most, downstream.configuration.backlogBytes)
  }

  package var hasAOFBytes: Bool { aof.isFollowing && aof.cursor < engine.log.endOffset }

  /// The append-only file must reach this offset before present replies may be sent; `.min` without a file. Replies
  /// after `heldFrom` are held in any case.
  @inline(__always)
  package var answeredOffset: Int64 {
    aof.isOn && aof.files == .current ? min(engine.log.endOffset, aof.heldFrom ?? .max) : .min
  }

  /// The files are about to be exchanged, which may take long. Replies wait until then.
  package func aofFilesChange() {
    engine.effects.commit()
    aof.heldFrom = engine.log.endOffset
    updateHolding()
  }

  /// The new files contain everything that the old ones did. Returns false if the log has grown since, unless nothing
  /// can be written. Then replies continue to wait.
  package func aofFilesChanged(canWrite: Bool, now: Int64) -> Bool {
    setTime(now)
    engine.effects.commit()
    if canWrite, hasAOFBytes { return false }
    aof.heldFrom = nil
    updateHolding()
    afterEvent()
    return true
  }

  /// Returns the snapshot for the first base of a node that had no files.
  package func makeFirstBase(now: Int64) -> RDBJob {
    setTime(now)
    return makeJob(isAOFBase: true, isForked: false)
  }

  /// The append-only file has the log up to `offset`, though perhaps not on disk.
  package func aofWritten(upTo offset: Int64) { aof.written(upTo: offset) }

  package func aofSyncBegan() { aof.pendingSyncs = 1 }

  /// An fsync has taken more than two seconds.
  package func aofSyncDelayed() { aof.delayedSyncs += 1 }

  /// BGREWRITEAOF while the append-only file is off: returns a snapshot for files that will not be continued, or nil if
  /// the file was switched on since, or the data were freed.
  package func beginDetachedAOFRewrite(now: Int64) -> RDBJob? {
    setTime(now)
    // Switching it on writes all data as well.
    guard aof.phase == .off else { return nil }
    guard !data.lacksData else {
      aof.rewriting.postpone()
      return nil
    }
    engine.effects.commit()
    aof.rewriting.startedAt = now
    return makeJob(isAOFBase: true)
  }

  /// Returns a snapshot for a rewrite, which the later log continues. If the present files can be continued, `rest`
  /// gets the log up to the snapshot. Otherwise `isFresh` is true, and the snapshot begins new files.
  ///
  /// Returns nil if the data were freed after the rewrite was ordered, since an empty base would replace their only
  /// copy.
  package func beginAOFRewrite(rest: inout [UInt8], now: Int64) -> (job: RDBJob, isFresh: Bool)? {
    setTime(now)
    guard !data.lacksData else {
      aof.rewriting.postpone()
      return nil
    }
    engine.effects.commit()
    let isFresh = aof.needsNewFiles
    if isFresh {
      rest.removeAll(keepingCapacity: true)
      aof.beginNewFiles()
      data.cancelTruncation()
      startLogging()
    } else {
      _ = takeAOFBytes(into: &rest, limit: .max)
    }
    aof.rewriting.begin(now: now)
    let job = makeJob(isAOFBase: true)
    aof.moveCursor(to: job.snapshot.logOffset)
    return (job, isFresh)
  }

  /// The rewrite has ended. After success, the files contain everything up to `syncedOffset`.
  ///
  /// - Parameters:
  ///   - isUnwanted: the rewrite was cancelled because its files are no longer needed
  ///   - canGoOn: false if nothing can be appended to the files any more
  package func aofRewriteFinished(
    _ job: RDBJob, failure: String?, isUnwanted: Bool = false, syncedOffset: Int64, canGoOn: Bool, now: Int64
  ) {
    setTime(now)
    engine.release(job.snapshot)
    aof.rewriting.end(now: now)
    if let failure {
      if isUnwanted {
        log(.notice, "Background AOF rewrite given up: \(failure)")
      } else {
        log(.warning, "Background AOF rewrite failed: \(failure)")
        aof.rewriting.noteFailure(now: steadyTime)
      }
      if !canGoOn || aof.isStarting { giveUpAOF() }
    } else {
      log(.notice, "Background AOF rewrite terminated with success")
      log(.notice, "Background AOF rewrite finished successfully")
      aof.rewriting.noteSuccess()
      aof.rewriting.baseOffset = job.snapshot.logOffset
      aof.rewritten(upTo: syncedOffset)
      if aof.isOn, aof.files == .current { data.filesCaughtUp() }
    }
    updateGates()
    updateHolding()
    syncedOffsetChanged()
    afterEvent()
  }

  /// The files cannot be continued, so nothing is appended until a rewrite begins new ones.
  package func aofBroke(_ reason: String) {
    giveUpAOF()
    downstream.onDisk = nil
    log(.warning, "The append only file cannot be continued: \(reason). It is rewritten from the data in memory.")
  }

  /// Only a rewrite makes the files usable again.
  func giveUpAOF() {
    aof.outdate()
    data.cancelTruncation()
  }

  /// Reports progress of the AOF's thread. While there is a `writeFailure`, writes are refused.
  package func aofMoved(syncedOffset: Int64, currentBytes: Int, baseBytes: Int, writeFailure: String?, now: Int64) {
    setTime(now)
    aof.currentBytes = currentBytes
    aof.baseBytes = baseBytes
    aof.pendingSyncs = 0
    aof.synced(upTo: syncedOffset)
    if writeFailure != aof.writeFailure {
      aof.writeFailure = writeFailure
      // With a quorum, other members may have the writes.
      if let writeFailure, quorum == nil, configuration.appendfsync == .always {
        holding.failUnstoredWrites(reason: writeFailure)
      }
      updateGates()
    }
    updateHolding()
    syncedOffsetChanged()
    afterEvent()
  }

  func rewriteAOFIfDue() {
    guard !aof.isRewriting else { return }
    if aof.rewriting.isScheduled {
      if !persistence.isSavingInBackground { startAOFRewrite() }
      return
    }
    // A member without a quorum may have to cut its log, which it cannot do within a base.
    guard !lacksQuorum else { return }
    guard let growth = aof.growth(above: configuration.autoAofRewriteMinSize, now: steadyTime),
      configuration.autoAofRewritePercentage > 0,
      growth >= configuration.autoAofRewritePercentage
    else { return }
    log(.notice, "Starting automatic rewriting of AOF on \(growth)% growth")
    aof.rewriting.isAutomatic = true
    startAOFRewrite()
  }

  package func startAOFRewrite() {
    aof.rewriting.isRunning = true
    aof.rewriting.isScheduled = false
    effects.append(.rewriteAOF)
  }

  /// Called when more of the log is on disk, and when the append-only file is switched on or off. Answers waiting
  /// clients, and reports the new offset to this node's primary if it asked for that.
  func syncedOffsetChanged() {
    let synced = aof.isOn && aof.syncedOffset >= 0 ? aof.syncedOffset : nil
    if synced != upstream.fsyncedOffset { perform(upstream.fsynced(to: synced, now: steadyTime)) }
    checkWaits()
    program.positions.checkDisk(durable: aof.durableOffset)
  }
}
