package import TernEngine
internal import TernReplication

/// Writing RDB files.
extension NodeCore {
  /// Starts a save in the background, or one for which `session` waits (SAVE). It begins after any save under way.
  package func startSave(for session: Session? = nil) {
    if let session {
      engine.block(session, .host("save"))
      persistence.waiting.append(.save(session))
    }
    guard !persistence.isSaving else { return }
    beginSave(session != nil || shutdown.phase == .saving ? .foreground : .background)
  }

  private func beginSave(_ kind: SaveKind) {
    engine.effects.commit()
    let job = makeJob(isAOFBase: false)
    if kind != .background { snapshots.noteUnforked() }
    persistence.begin(kind, job, changes: engine.dirty, now: now)
    effects.append(.save(job))
  }

  package var forkCount: Int { snapshots.forkCount }

  /// `rdb_bgsave_in_progress`. As in Redis, this includes a full sync while its snapshot is being sent.
  package var writesRDB: Bool { persistence.isSavingInBackground || snapshots.hasGroups }

  /// The progress of the present save or rewrite, for INFO.
  package var saveProgress: SaveProgress? { persistence.progress ?? aof.rewriting.progress }

  /// Takes progress reports, and returns the speed limits for the rest.
  package func saveMoved(_ progress: SaveProgress, now: Int64) -> SavePacing {
    setTime(now)
    var progress = progress
    progress.buriedBytes = engine.buriedBytes
    let before = progress.kind == .rdb ? persistence.progress : aof.rewriting.progress
    progress.buriedBytesMax = max(progress.buriedBytes, before?.buriedBytesMax ?? 0)
    switch progress.kind {
    case .rdb:
      persistence.progress = progress
      persistence.last.buriedBytes = progress.buriedBytesMax
    case .aof:
      aof.rewriting.progress = progress
      aof.rewriting.buriedBytes = progress.buriedBytesMax
    }
    // Saves for which a client, a shutdown or a start waits have no speed limit.
    let isAwaited = loading != nil || shutdown.isUnderWay || progress.kind == .rdb && persistence.current?.waiters.isEmpty == false
    return isAwaited
      ? SavePacing() : SavePacing(bytesPerSecondMax: configuration.saveRateLimit, keyDelayMicroseconds: configuration.rdbKeySaveDelay)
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
    guard let save = persistence.end() else { return afterEvent() }
    if save.kind == .background { persistence.last.seconds = (now - save.startedAt) / 1000 }
    if let failure, job.isCancelled.isUp {
      log(.notice, "The RDB file that was being written is given up: \(failure)")
      // Their clients wait for the next save, which has the present data.
      persistence.waiting = save.waiters + persistence.waiting
      if save.kind == .flush { persistence.owesFlush = true }
    } else {
      if let failure {
        log(.warning, "Error saving DB on disk: \(failure)")
        if save.kind == .background { persistence.last.succeeded = false }
      } else {
        noteSaved(save, bytes: bytes)
        quorumSaved(job)
      }
      for waiter in save.waiters { answer(waiter, isSaved: failure == nil) }
    }
    updateGates()
    if shutdown.phase == .saving { shutdownSaved(succeeded: failure == nil) }
    startOwedSave()
    afterEvent()
  }

  private func noteSaved(_ save: PersistenceState.Save, bytes: Int) {
    engine.dirty = max(0, engine.dirty - save.changes)
    persistence.last.succeeded = true
    persistence.last.time = now / 1000
    if save.kind != .flush { persistence.saves += 1 }
    persistence.last.bytes = bytes
    persistence.last.megabytesPerSecond = Double(bytes) / Double(max(1, now - save.startedAt)) / 1000
    log(.notice, "DB saved on disk")
    if save.kind == .background { log(.notice, "Background saving terminated with success") }
  }

  private func answer(_ waiter: PersistenceState.Waiter, isSaved: Bool) {
    switch waiter {
    case .save(let session): engine.unblock(session) { if isSaved { $0.ok() } else { $0.error("ERR") } }
    // As in Redis, FLUSHALL succeeds even if the save fails.
    case .flush(let session): fileIsWritten(for: session)
    }
  }

  /// Starts the next save that had to wait for this one.
  private func startOwedSave() {
    guard !persistence.isSaving, !shutdown.isLastSave else { return }
    if persistence.owesFlush {
      beginSave(.flush)
    } else if !persistence.waiting.isEmpty {
      beginSave(.foreground)
    } else if persistence.isScheduled {
      saveIfDue()
    }
  }

  /// Starts a scheduled save, or one that a save point requires.
  func saveIfDue() {
    guard !persistence.isSaving, loading == nil, !shutdown.isUnderWay else { return }
    if persistence.isScheduled {
      persistence.isScheduled = false
      return startSave()
    }
    guard persistence.last.succeeded || now / 1000 - persistence.last.attemptedAt > 5 else { return }
    for point in configuration.savePoints.points
    where engine.dirty >= Int64(point.changes) && now / 1000 - persistence.last.time > Int64(point.seconds) {
      log(.notice, "\(point.changes) changes in \(point.seconds) seconds. Saving...")
      return startSave()
    }
    // Without writes, a save point may never be reached.
    guard refusesWritesUntilSaved else { return }
    log(.notice, "Writes are refused since the last save has failed. Saving...")
    startSave()
  }

  /// `stop-writes-on-bgsave-error`.
  var refusesWritesUntilSaved: Bool {
    !persistence.last.succeeded && configuration.stopWritesOnBgsaveError && !configuration.savePoints.points.isEmpty
  }

  /// CONFIG RESETSTAT.
  func resetStatistics() {
    engine.resetStatistics()
    downstream.resetStatistics()
    persistence.saves = 0
    aof.rewriting.count = 0
    aof.delayedSyncs = 0
    snapshots.resetForkCount()
    process.cpu.eventLoop.reset()
  }

  // MARK: flushed data

  /// FLUSHALL was executed, perhaps within a transaction. If there are save points, Redis replaces the file before it replies, so that the
  /// removed data cannot return after a crash. Here a thread writes the file, and the reply waits.
  func keyspaceFlushed(by session: Session) {
    // While a log is loaded, it continues. The last snapshot before a shutdown is complete, and the log continues after it.
    guard loading == nil, !shutdown.isLastSave else { return }
    let replacesFile = !configuration.savePoints.points.isEmpty
    // Without save points, clients of SAVE still get their file.
    if let save = persistence.current, save.kind != .flush, replacesFile || !save.isAwaited { save.job.isCancelled.raise() }
    guard replacesFile else { return }
    persistence.owesFlush = true
    // The driver takes the effects after this event, which starts the save.
    log(.verbose, "The keyspace was flushed: the RDB file is rewritten")
    if holdForFile(session) { persistence.waiting.append(.flush(session)) }
  }

  /// Called between two events, as a snapshot must not contain half a transaction.
  func saveFlushed() { if !persistence.isSaving { beginSave(.flush) } }

  /// All data were replaced, so a file with the old data must not be completed.
  func supersedeSave() {
    guard let save = persistence.current, !shutdown.isLastSave else { return }
    save.job.isCancelled.raise()
    if save.kind == .background { persistence.isScheduled = true }
  }
}
