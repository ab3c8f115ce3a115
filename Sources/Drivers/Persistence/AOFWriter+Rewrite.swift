internal import TernEngine
internal import TernNode
internal import TernPersistence

/// Starts, rewrites and stops the append-only file.
extension AOFWriter {
  /// Called when the node starts. It is loading, so its log does not grow.
  func adopted(_ loaded: AOFStore, isEmpty: Bool) -> AOFError? {
    store = loaded
    var offset: Int64 = 0
    core {
      readSettings($0)
      $0.startLogging()
      logID = $0.logID
      offset = $0.engine.log.endOffset
    }
    store?.historyEpoch = AOFLogScan.epoch(in: logID)
    do throws(AOFError) {
      if isEmpty {
        try createFirstFiles(offset)
      } else {
        try store?.startAppending(logOffset: offset)
      }
    } catch {
      printNotices()
      store = nil
      return error
    }
    printNotices()
    lastSyncAt = core.steady()
    do throws(AOFError) { try announce() } catch { return error }
    let bounds = index.bounds
    core {
      $0.aofStarted(
        currentBytes: store?.currentByteCount ?? 0, baseBytes: store?.rewriteBaseByteCount ?? 0, now: core.now())
      // Must precede any replica that asks to resume from these files.
      noteIndex(bounds, $0)
    }
    return nil
  }

  /// Creates a base with the data in memory: none, or those of an RDB file.
  private func createFirstFiles(_ offset: Int64) throws(AOFError) {
    let format: AOFManifest.BaseFormat = settings.usesPreamble ? .rdb : .resp
    guard let base = try store?.beginRewrite(format: format, snapshotOffset: offset, onServerStart: true) else { return }
    var job: RDBJob?
    var version = ""
    core {
      job = $0.makeFirstBase(now: core.now())
      version = $0.process.identity.compatibleVersion
    }
    guard let job else { return }
    let failure = AOFBaseWriter.write(job, to: base, version: version, timestamp: nil, isCancelled: Flag(), core)
    core { $0.engine.release(job.snapshot) }
    if let failure {
      store?.abortRewrite()
      throw AOFError(FileSystemError(.write, path: base.path, code: 0, reason: failure))
    }
    try store?.finishRewrite(base)
  }

  /// `appendonly` was switched on, the data were replaced, or the files are unreliable. Creates new files from the data in memory.
  func begin() {
    restartAt = nil
    retryAt = nil
    core { readSettings($0) }
    let configuration = core.get(Configuration()) { $0.configuration }
    // It was switched off again meanwhile.
    guard configuration.appendonly else { return }
    // Another server writes these files. The next attempt follows as with a full disk.
    guard locks(configuration) else {
      core { $0.aofStartFailed() }
      return restartLater()
    }
    cancelRewrite("it was restarted", isUnwanted: true)
    awaitSync()
    // The wait may have failed and scheduled a restart, which happens now.
    restartAt = nil
    // The old files remain a valid prefix of the old log until the new ones are complete.
    if store?.isAppending == true { try? store?.close() }
    index.reset()
    announced = nil
    owedSelect = nil
    pending = []
    isUnsynced = false
    do throws(AOFError) {
      if store == nil { store = try AOFStore.open(fileSystem, configuration.aofStore) }
    } catch {
      store = nil
      core.log(.warning, "Cannot switch on the append-only file: \(error)")
      core { $0.aofStartFailed() }
      return restartLater()
    }
    beginRewrite(mayGoOn: false)
  }

  /// Starts a rewrite of the present files.
  func rewriteIfOwed() {
    guard let owed = owedRewrite, isStepped || syncUnderWay == nil else { return }
    if owed == .ordered, isUnsynced, !isStepped {
      owedRewrite = .synced
      beginSync()
      if syncUnderWay != nil { return }
    }
    owedRewrite = nil
    guard rewrite == nil, restartAt == nil else { return }
    changeFiles {
      awaitSync()
      // Little should remain to be copied under the lock when the snapshot is taken.
      drain()
      if restartAt == nil { beginRewrite(mayGoOn: true) }
    }
  }

  /// Runs file operations that delay writes. Unless `appendfsync always` holds them anyway, replies wait until their writes are in the
  /// file.
  private func changeFiles(_ body: () -> Void) {
    core { $0.aofFilesChange() }
    // Threads that have not seen this yet wait for the AOF thread, though not for long.
    drain()
    body()
    var isOver = false
    for turn in 0..<1000 where !isOver {
      drain()
      // With `always`, replies already wait for the sync.
      let canWrite =
        settings.fsync != .always && store?.isAppending == true && pending.isEmpty && retryAt == nil && restartAt == nil && turn < 999
      isOver = core.get(true) { $0.aofFilesChanged(canWrite: canWrite, now: core.now()) }
    }
  }

  /// BGREWRITEAOF while the append-only file is off. Writes a base and a manifest with the present data, and an empty increment.
  /// `appendonly yes` replaces them, and a start with it loads them.
  func rewriteDetached() {
    guard rewrite == nil, restartAt == nil else { return }
    var begun: RDBJob?
    var version = ""
    var configuration = Configuration()
    core {
      readSettings($0)
      version = $0.process.identity.compatibleVersion
      configuration = $0.configuration
      begun = $0.beginDetachedAOFRewrite(now: core.now())
    }
    guard let job = begun else { return }
    guard locks(configuration) else { return rewriteOver(job, "another server uses the append-only file", isDetached: true) }
    do throws(AOFError) {
      var fresh = try AOFStore.open(fileSystem, configuration.aofStore)
      let format: AOFManifest.BaseFormat = settings.usesPreamble ? .rdb : .resp
      let base = try fresh.beginRewrite(format: format, snapshotOffset: job.snapshot.logOffset)
      store = fresh
      start(job, base, version, isFresh: true, isDetached: true)
    } catch {
      rewriteOver(job, error.message, isDetached: true)
    }
  }

  private func beginRewrite(mayGoOn: Bool) {
    var begun: (job: RDBJob, isFresh: Bool)?
    var version = ""
    core {
      readSettings($0)
      version = $0.process.identity.compatibleVersion
      begun = $0.beginAOFRewrite(rest: &pending, now: core.now())
      logID = $0.logID
    }
    guard let (job, isFresh) = begun else { return }
    isCaughtUp = true
    do throws(AOFError) {
      if isFresh, mayGoOn {
        // The data were replaced between two checks. `begin` is already scheduled and handles that.
        throw AOFError(.misuse, file: "", "the data was replaced")
      }
      if !isFresh {
        guard pending.isEmpty || append() else {
          throw AOFError(.failedBefore, file: store?.currentFileName ?? "", failure ?? "cannot write the log")
        }
      }
      let format: AOFManifest.BaseFormat = settings.usesPreamble ? .rdb : .resp
      guard let base = try store?.beginRewrite(format: format, snapshotOffset: job.snapshot.logOffset) else {
        throw AOFError(.misuse, file: "", "the append-only file is off")
      }
      lastTimestamp = 0
      printNotices()
      start(job, base, version, isFresh: isFresh)
      // Each file is read from database 0 on, but a replica's stream may have selected another one. If the disk does not accept this entry
      // now, the rewrite is cancelled, and the increment stays, as nothing may precede the entry.
      owedSelect = job.streamDatabase == 0 ? nil : RESPCommand.encode("SELECT", String(job.streamDatabase))
      try announce()
    } catch {
      printNotices()
      if rewrite != nil { cancelRewrite(error.message) } else { rewriteOver(job, error.message) }
    }
  }

  private func start(_ job: RDBJob, _ base: AOFRewrite, _ version: String, isFresh: Bool, isDetached: Bool = false) {
    let isCancelled = Flag()
    let outcome = Outcome<String?>()
    rewrite = Rewrite(job: job, base: base, isFresh: isFresh, isDetached: isDetached, isCancelled: isCancelled, outcome: outcome)
    core.log(.notice, "Background append only file rewriting started")
    let mailbox = mailbox
    let timestamp = settings.timestamps ? core.now() / 1000 : nil
    rewriter.run { [core] in
      outcome.set(AOFBaseWriter.write(job, to: base, version: version, timestamp: timestamp, isCancelled: isCancelled, core))
      mailbox.post(.wake)
    }
  }

  func finishRewriteIfWritten() {
    guard let rewrite, let outcome = rewrite.outcome.poll else { return }
    // The end of the sync is reported here. Waiting for it would delay replies, too.
    if let syncUnderWay, !isStepped, !isEnding, syncUnderWay.outcome.poll == nil { return }
    if let failure = outcome {
      store?.abortRewrite()
      self.rewrite = nil
      return rewriteOver(rewrite.job, failure, isDetached: rewrite.isDetached)
    }
    changeFiles { finish(rewrite) }
  }

  private func finish(_ rewrite: Rewrite) {
    awaitSync()
    guard self.rewrite != nil else { return }
    self.rewrite = nil
    do throws(AOFError) {
      try store?.finishRewrite(rewrite.base)
      if rewrite.isDetached { try store?.endWithBase() }
    } catch {
      return rewriteOver(rewrite.job, error.message, isDetached: rewrite.isDetached)
    }
    restartFailures = 0
    printNotices()
    rewriteOver(rewrite.job, nil, isDetached: rewrite.isDetached)
    solvedIfHealthy()
  }

  /// Cancels the current rewrite. The snapshot is released only after its reader has stopped.
  func cancelRewrite(_ reason: String, isUnwanted: Bool = false) {
    guard let rewrite else { return }
    rewrite.isCancelled.raise()
    rewriter.settle()
    _ = rewrite.outcome.wait()
    self.rewrite = nil
    store?.abortRewrite()
    rewriteOver(rewrite.job, reason, isUnwanted: isUnwanted, isDetached: rewrite.isDetached)
  }

  private func rewriteOver(_ job: RDBJob, _ failure: String?, isUnwanted: Bool = false, isDetached: Bool = false) {
    printNotices()
    if isDetached {
      try? store?.close()
      printNotices()
      store = nil
      return core {
        $0.aofRewriteFinished(job, failure: failure, isUnwanted: isUnwanted, syncedOffset: 0, canGoOn: true, now: core.now())
      }
    }
    let canGoOn = store?.isAppending == true && store?.health.isFailed == false
    core {
      $0.aofRewriteFinished(
        job, failure: failure, isUnwanted: isUnwanted, syncedOffset: store?.syncedOffset ?? 0, canGoOn: canGoOn, now: core.now())
    }
    // The disk has failed during the rewrite. As in `failed`, writes are refused until new files are complete.
    if let failure, store?.health.isFailed == true, self.failure == nil { self.failure = failure }
    report()
    if failure != nil, !canGoOn { restartLater() }
  }

  /// Schedules new files: at once the first time, then at growing intervals.
  func restartLater() {
    guard restartAt == nil else { return }
    let delay: Int64 = restartFailures == 0 ? 0 : min(60_000, 1000 << Int64(min(restartFailures - 1, 6)))
    restartFailures += 1
    restartAt = core.steady() + delay
  }

  // MARK: end

  /// The node stops before its first files are complete. Redis then answers SHUTDOWN with an error, since with `appendonly yes` in the
  /// configuration, the next start would find no files and begin empty.
  func completeFreshFiles() {
    if restartAt != nil { begin() }
    guard let rewrite, rewrite.isFresh else { return }
    rewriter.settle()
    _ = rewrite.outcome.wait()
    finishRewriteIfWritten()
  }

  /// `appendonly no`.
  func stop() {
    owedRewrite = nil
    restartAt = nil
    restartFailures = 0
    core.log(.notice, "The append-only file was switched off")
    close { $0.aofStopped() }
    index.reset()
    announced = nil
    owedSelect = nil
    failure = nil
    retryAt = nil
  }

  /// Writes and syncs the whole log. `last` runs at the moment when the last bytes are taken.
  func close(_ last: (NodeCore) -> Void = { _ in }) {
    cancelRewrite("the append-only file was closed", isUnwanted: true)
    guard store?.isAppending == true, restartAt == nil else {
      core { last($0) }
      if let failure { core.log(.warning, "Cannot complete the append-only file: \(failure)") }
      store = nil
      return
    }
    retryAt = nil
    drain()
    core.log(.notice, "Calling fsync() on the AOF file.")
    syncNow()
    drain()
    core {
      isCaughtUp = $0.takeAOFBytes(into: &pending, limit: .max)
      last($0)
    }
    if restartAt == nil, pending.isEmpty || append() {
      awaitSync()
      do throws(AOFError) { try store?.close() } catch { core.log(.warning, error.message) }
      isUnsynced = false
      report()
    } else {
      core.log(.warning, "Cannot complete the append-only file: \(failure ?? "")")
    }
    store = nil
    pending = []
    restartAt = nil
  }
}

extension AOFStore.Health {
  var isFailed: Bool { if case .failed = self { true } else { false } }
}
