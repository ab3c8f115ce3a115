package import TernEngine
internal import TernReplication

/// Writing RDB files.
extension NodeCore {
  /// Starts a save in the background, or one for which `session` waits (SAVE). It begins after any save under way.
  package func startSave(for session: Session? = nil) {
    if let session { persistence.wait(session) }
    guard !persistence.isSaving else { return }
    beginSave(session != nil || shutdown.phase == .saving ? .foreground : .background)
  }

  /// Called between two events, as a snapshot must not contain half a transaction.
  func beginSave(_ kind: SaveKind) {
    engine.effects.commit()
    persistence.begin(kind, makeJob(isAOFBase: false, isForked: kind == .background), now: now)
  }

  /// The progress of the present save or rewrite, for INFO.
  package var saveProgress: SaveProgress? { persistence.progress ?? aof.rewriting.progress }

  /// Takes progress reports, and returns the speed limits for the rest.
  package func saveMoved(_ progress: SaveProgress, now: Int64) -> SavePacing {
    setTime(now)
    var progress = progress
    progress.retiredBytes = engine.retiredBytes
    let before = progress.kind == .rdb ? persistence.progress : aof.rewriting.progress
    progress.retiredBytesMax = max(progress.retiredBytes, before?.retiredBytesMax ?? 0)
    switch progress.kind {
    case .rdb: persistence.progress = progress
    case .aof:
      aof.rewriting.progress = progress
      aof.rewriting.retiredBytes = progress.retiredBytesMax
    }
    // Saves for which a client, a shutdown or a start waits have no speed limit.
    let isAwaited =
      loading != nil || shutdown.isUnderWay || progress.kind == .rdb && persistence.current?.waiters.isEmpty == false
    return isAwaited || memoryBudget.saveOverfills
      ? SavePacing()
      : SavePacing(bytesPerSecondMax: configuration.saveRateLimit, keyDelayMicroseconds: configuration.rdbKeySaveDelay)
  }

  /// The save or rewrite has ended.
  package func saveOver(_ kind: SaveProgress.Kind) {
    switch kind {
    case .rdb: persistence.progress = nil
    case .aof: aof.rewriting.progress = nil
    }
  }

  package func saveFinished(_ job: RDBJob, keys: Int, bytes: Int = 0, failure: String?, now: Int64) {
    setTime(now)
    engine.release(job.snapshot)
    guard let waiters = persistence.finish(job, bytes: bytes, failure: failure, now: now) else { return afterEvent() }
    if failure == nil { quorumSaved(job) }
    for waiter in waiters {
      switch waiter {
      case .save(let session): engine.unblock(session) { if failure == nil { $0.ok() } else { $0.error("ERR") } }
      // As in Redis, FLUSHALL succeeds even if the save fails.
      case .flush(let session): fileIsWritten(for: session)
      }
    }
    updateGates()
    if shutdown.phase == .saving { shutdownSaved(succeeded: failure == nil) }
    startPendingSave()
    afterEvent()
  }

  /// Starts the next save that had to wait for this one.
  private func startPendingSave() {
    guard !persistence.isSaving, !shutdown.isLastSave else { return }
    if persistence.needsFlush {
      beginSave(.flush)
    } else if persistence.isAwaited {
      beginSave(.foreground)
    } else if persistence.isScheduled {
      saveIfDue()
    }
  }

  /// Starts a scheduled save, or one that a save point requires.
  func saveIfDue() {
    if !persistence.isSaving, loading == nil, !shutdown.isUnderWay, persistence.takeDueSave() { startSave() }
  }

  /// CONFIG RESETSTAT.
  func resetStatistics() {
    engine.resetStatistics()
    downstream.resetStatistics()
    persistence.resetStatistics()
    aof.rewriting.count = 0
    aof.delayedSyncs = 0
    process.cpu.eventLoop.reset()
  }

  /// FLUSHALL was executed, perhaps within a transaction. If there are save points, Redis replaces the file before it
  /// replies, so that the removed data cannot return after a crash. Here a thread writes the file, and the reply waits.
  func keyspaceFlushed(by session: Session) {
    // While a log is loaded, it continues. The last snapshot before a shutdown is complete, and the log continues after
    // it.
    guard loading == nil, !shutdown.isLastSave, persistence.noteFlush() else { return }
    if holding.holdForFile(session) { persistence.waitForFlush(session) }
  }
}
