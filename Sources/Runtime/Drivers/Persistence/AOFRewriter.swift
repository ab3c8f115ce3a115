internal import TernEngine
internal import TernFormats
internal import TernNode

/// Starts, rewrites and stops the append-only file.
final class AOFRewriter {
  /// A rewrite whose base is being written.
  struct Rewrite {
    let job: RDBJob
    let base: AOFRewrite
    /// The present data are in no files until this is complete.
    let isFresh: Bool
    /// The append-only file is off, so the files are closed when they are complete.
    var isDetached = false
    let isCancelled: Flag
    let outcome: Outcome<String?>
  }

  /// When to begin a rewrite: immediately, or after a sync. Replies wait during the change of files, so the old
  /// increment should have little left to sync.
  enum Request { case ordered, synced }

  /// Writes the bases.
  let worker: Worker
  private let files: AOFFiles
  private let appender: AOFAppender
  private let syncer: AOFSyncer
  private let mailbox: Mailbox<AOFWriter.Message>
  private let fileSystem: any FileSystem
  private let locks: DataFileLocks
  private let snapshots: LoggedSnapshotRecorder
  private let isStepped: Bool
  private(set) var rewrite: Rewrite?
  var request: Request?
  private var core: CoreAccess { files.core }

  init(
    _ files: AOFFiles, _ appender: AOFAppender, _ syncer: AOFSyncer, _ worker: Worker,
    _ mailbox: Mailbox<AOFWriter.Message>,
    _ fileSystem: any FileSystem, _ locks: DataFileLocks, snapshots: LoggedSnapshotRecorder, isStepped: Bool
  ) {
    self.snapshots = snapshots
    (self.files, self.appender, self.syncer) = (files, appender, syncer)
    (self.worker, self.mailbox) = (worker, mailbox)
    (self.fileSystem, self.locks, self.isStepped) = (fileSystem, locks, isStepped)
  }

  /// Whether this node may write the files. If not, the log has the reason.
  private func locks(_ configuration: Configuration) -> Bool {
    do throws(StartError) {
      try locks.lock(.log, configuration)
      return true
    } catch {
      core.log(.warning, "\(error)")
      return false
    }
  }

  /// Called when the node starts. It is loading, so its log does not grow.
  func adopted(_ loaded: AOFStore, database: Int) -> AOFError? {
    files.store = loaded
    var offset: Int64 = 0
    core {
      files.readSettings($0)
      $0.startLogging()
      files.readLogID($0)
      offset = $0.engine.log.endOffset
    }
    files.store?.historyEpoch = AOFLogScan.epoch(in: files.logID)
    do throws(AOFError) {
      if loaded.isEmpty {
        try createFirstFiles(offset)
      } else {
        try files.store?.startAppending(logOffset: offset)
        if files.store?.isIncrementEmpty == true { appender.pendingSelect = AOFLogScan.select(database) }
      }
    } catch {
      files.printNotices()
      files.store = nil
      return error
    }
    files.printNotices()
    syncer.lastSyncAt = core.steady()
    do throws(AOFError) { try appender.announce() } catch { return error }
    let bounds = files.index.bounds
    core {
      $0.aofStarted(
        currentBytes: files.store?.currentByteCount ?? 0, baseBytes: files.store?.rewriteBaseByteCount ?? 0,
        now: core.now())
      // Must precede any replica that asks to resume from these files.
      files.noteIndex(bounds, $0)
    }
    return nil
  }

  /// Creates a base with the data in memory: none, or those of an RDB file.
  private func createFirstFiles(_ offset: Int64) throws(AOFError) {
    let format: AOFManifest.BaseFormat = files.settings.usesPreamble ? .rdb : .resp
    guard let base = try files.store?.beginRewrite(format: format, snapshotOffset: offset, onServerStart: true) else {
      return
    }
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
      files.store?.abortRewrite()
      throw AOFError(FileSystemError(.write, path: base.path, code: 0, reason: failure))
    }
    try files.store?.finishRewrite(base)
  }

  /// `appendonly` was switched on, the data were replaced, or the files are unreliable. Creates new files from the data
  /// in memory.
  func begin() {
    files.recovery.restartAt = nil
    files.recovery.retryAt = nil
    core { files.readSettings($0) }
    let configuration = core.get(Configuration()) { $0.configuration }
    // It was switched off again meanwhile.
    guard configuration.appendonly else { return }
    guard core.get(true, { !$0.lacksData }) else { return files.restartLater() }
    // Another server writes these files. The next attempt follows as with a full disk.
    guard locks(configuration) else {
      core { $0.aofStartFailed() }
      return files.restartLater()
    }
    cancelRewrite("it was restarted", isUnwanted: true)
    syncer.awaitSync()
    // The wait may have failed and scheduled a restart, which happens now.
    files.recovery.restartAt = nil
    // The old files remain a valid prefix of the old log until the new ones are complete.
    if files.isAppending { try? files.store?.close() }
    files.index.reset()
    appender.announced = nil
    appender.pendingSelect = nil
    files.pending = []
    files.isUnsynced = false
    do throws(AOFError) {
      if !files.isOpen { files.store = try AOFStore.open(fileSystem, configuration.aofStore) }
    } catch {
      files.store = nil
      core.log(.warning, "Cannot switch on the append-only file: \(error)")
      core { $0.aofStartFailed() }
      return files.restartLater()
    }
    beginRewrite(mayGoOn: false)
  }

  /// Starts a rewrite of the present files.
  func rewriteIfRequested() {
    guard let request, isStepped || syncer.underWay == nil else { return }
    if request == .ordered, files.isUnsynced, !isStepped {
      self.request = .synced
      syncer.beginSync()
      if syncer.underWay != nil { return }
    }
    self.request = nil
    guard rewrite == nil, files.recovery.restartAt == nil else { return }
    changeFiles {
      syncer.awaitSync()
      // Little should remain to be copied under the lock when the snapshot is taken.
      appender.drain()
      if files.recovery.restartAt == nil { beginRewrite(mayGoOn: true) }
    }
  }

  /// Runs file operations that delay writes. Unless `appendfsync always` holds them anyway, replies wait until their
  /// writes are in the file.
  private func changeFiles(_ body: () -> Void) {
    core { $0.aofFilesChange() }
    // Threads that have not seen this yet wait for the AOF thread, though not for long.
    appender.drain()
    body()
    var isOver = false
    for attempt in 0..<1000 where !isOver {
      appender.drain()
      // With `always`, replies already wait for the sync.
      let canWrite =
        files.settings.fsync != .always && files.isAppending && files.pending.isEmpty && files.recovery.retryAt == nil
        && files.recovery.restartAt == nil && attempt < 999
      isOver = core.get(true) { $0.aofFilesChanged(canWrite: canWrite, now: core.now()) }
    }
  }

  /// BGREWRITEAOF while the append-only file is off. Writes a base with the present data, and its manifest.
  /// `appendonly yes` replaces them, and a start with it loads them.
  func rewriteDetached() {
    guard rewrite == nil, files.recovery.restartAt == nil else { return }
    var begun: RDBJob?
    var version = ""
    var configuration = Configuration()
    core {
      files.readSettings($0)
      version = $0.process.identity.compatibleVersion
      configuration = $0.configuration
      begun = $0.beginDetachedAOFRewrite(now: core.now())
    }
    guard let job = begun else { return }
    guard locks(configuration) else {
      return rewriteOver(job, "another server uses the append-only file", isDetached: true)
    }
    do throws(AOFError) {
      var fresh = try AOFStore.open(fileSystem, configuration.aofStore)
      let format: AOFManifest.BaseFormat = files.settings.usesPreamble ? .rdb : .resp
      let base = try fresh.beginRewrite(format: format, snapshotOffset: job.snapshot.logOffset)
      files.store = fresh
      start(job, base, version, isFresh: true, isDetached: true)
    } catch {
      rewriteOver(job, error.message, isDetached: true)
    }
  }

  private func beginRewrite(mayGoOn: Bool) {
    var begun: (job: RDBJob, isFresh: Bool)?
    var version = ""
    core {
      files.readSettings($0)
      version = $0.process.identity.compatibleVersion
      begun = $0.beginAOFRewrite(rest: &files.pending, now: core.now())
      files.readLogID($0)
    }
    guard let (job, isFresh) = begun else {
      if !mayGoOn { files.restartLater() }
      return
    }
    appender.isCaughtUp = true
    do throws(AOFError) {
      if isFresh, mayGoOn {
        // The data were replaced between two checks. `begin` is already scheduled and handles that.
        throw AOFError(.misuse, file: "", "the data was replaced")
      }
      if !isFresh {
        guard files.pending.isEmpty || appender.append() else {
          throw AOFError(
            .failedBefore, file: files.store?.currentFileName ?? "", files.recovery.failure ?? "cannot write the log")
        }
      }
      let format: AOFManifest.BaseFormat = files.settings.usesPreamble ? .rdb : .resp
      guard let base = try files.store?.beginRewrite(format: format, snapshotOffset: job.snapshot.logOffset) else {
        throw AOFError(.misuse, file: "", "the append-only file is off")
      }
      appender.lastTimestamp = 0
      files.printNotices()
      start(job, base, version, isFresh: isFresh)
      // Each file is read from database 0 on, but a replica's stream may have selected another one. If the disk does
      // not accept this entry now, the rewrite is cancelled, and the increment stays, as nothing may precede the entry.
      appender.pendingSelect = AOFLogScan.select(job.streamDatabase)
      try appender.announce()
    } catch {
      files.printNotices()
      if rewrite != nil { cancelRewrite(error.message) } else { rewriteOver(job, error.message) }
    }
  }

  private func start(_ job: RDBJob, _ base: AOFRewrite, _ version: String, isFresh: Bool, isDetached: Bool = false) {
    let isCancelled = Flag()
    let outcome = Outcome<String?>()
    rewrite = Rewrite(
      job: job, base: base, isFresh: isFresh, isDetached: isDetached, isCancelled: isCancelled, outcome: outcome)
    core.log(.notice, "Background append only file rewriting started")
    let timestamp = files.settings.timestamps ? core.now() / 1000 : nil
    worker.run { [core, mailbox] in
      outcome.set(
        AOFBaseWriter.write(job, to: base, version: version, timestamp: timestamp, isCancelled: isCancelled, core))
      mailbox.post(.wake)
    }
  }

  func finishRewriteIfWritten(isEnding: Bool) {
    guard let rewrite, let outcome = rewrite.outcome.poll else { return }
    // The end of the sync is reported here. Waiting for it would delay replies, too.
    if let sync = syncer.underWay, !isStepped, !isEnding, sync.outcome.poll == nil { return }
    if let failure = outcome {
      files.store?.abortRewrite()
      self.rewrite = nil
      return rewriteOver(rewrite.job, failure, isDetached: rewrite.isDetached)
    }
    switch core.get(NodeCore.BaseVerdict.install, { $0.verdict(onBaseAt: rewrite.job.snapshot.logOffset) }) {
    case .install: changeFiles { finish(rewrite) }
    case .awaitCommit: break
    case .discard(let reason, let isUnwanted): cancelRewrite(reason, isUnwanted: isUnwanted)
    }
  }

  private func finish(_ rewrite: Rewrite) {
    syncer.awaitSync()
    guard self.rewrite != nil else { return }
    self.rewrite = nil
    do throws(AOFError) {
      try files.store?.finishRewrite(rewrite.base, isExport: rewrite.isDetached)
    } catch {
      return rewriteOver(rewrite.job, error.message, isDetached: rewrite.isDetached)
    }
    files.recovery.restartFailures = 0
    files.printNotices()
    let wasStarting: Bool = core.get(false) { $0.aof.isStarting }
    rewriteOver(rewrite.job, nil, isDetached: rewrite.isDetached)
    if wasStarting { snapshots.recordIfLogIsOn() }
    files.solvedIfHealthy()
  }

  /// Cancels the current rewrite. The snapshot is released only after its reader has stopped.
  func cancelRewrite(_ reason: String, isUnwanted: Bool = false) {
    guard let rewrite else { return }
    rewrite.isCancelled.raise()
    worker.settle()
    _ = rewrite.outcome.wait()
    self.rewrite = nil
    files.store?.abortRewrite()
    rewriteOver(rewrite.job, reason, isUnwanted: isUnwanted, isDetached: rewrite.isDetached)
  }

  private func rewriteOver(_ job: RDBJob, _ failure: String?, isUnwanted: Bool = false, isDetached: Bool = false) {
    files.printNotices()
    if isDetached {
      try? files.store?.close()
      files.printNotices()
      files.store = nil
      return core {
        $0.aofRewriteFinished(
          job, failure: failure, isUnwanted: isUnwanted, syncedOffset: 0, canGoOn: true, now: core.now())
      }
    }
    let canGoOn = files.isAppending && files.store?.health.isFailed == false
    core {
      $0.aofRewriteFinished(
        job, failure: failure, isUnwanted: isUnwanted, syncedOffset: files.store?.syncedOffset ?? 0, canGoOn: canGoOn,
        now: core.now())
    }
    // The disk has failed during the rewrite. As in `failed`, writes are refused until new files are complete.
    if let failure, files.store?.health.isFailed == true, files.recovery.failure == nil {
      files.recovery.failure = failure
    }
    files.report()
    if failure != nil, !canGoOn { files.restartLater() }
  }

  // MARK: end

  /// The node stops before its first files are complete. Redis then answers SHUTDOWN with an error, since with
  /// `appendonly yes` in the configuration, the next start would find no files and begin empty.
  func completeFreshFiles() {
    if files.recovery.restartAt != nil { begin() }
    guard let rewrite, rewrite.isFresh else { return }
    worker.settle()
    _ = rewrite.outcome.wait()
    finishRewriteIfWritten(isEnding: true)
  }

  /// `appendonly no`.
  func stop() {
    request = nil
    files.recovery.restartAt = nil
    files.recovery.restartFailures = 0
    core.log(.notice, "The append-only file was switched off")
    close { $0.aofStopped() }
    files.index.reset()
    appender.announced = nil
    appender.pendingSelect = nil
    files.recovery.failure = nil
    files.recovery.retryAt = nil
  }

  /// Writes and syncs the whole log. `last` runs at the moment when the last bytes are taken.
  func close(_ last: (NodeCore) -> Void = { _ in }) {
    cancelRewrite("the append-only file was closed", isUnwanted: true)
    guard files.isAppending, files.recovery.restartAt == nil else {
      core { last($0) }
      if let failure = files.recovery.failure { core.log(.warning, "Cannot complete the append-only file: \(failure)") }
      files.store = nil
      return
    }
    files.recovery.retryAt = nil
    appender.drain()
    core.log(.notice, "Calling fsync() on the AOF file.")
    syncer.syncNow()
    appender.drain()
    core {
      appender.isCaughtUp = $0.takeAOFBytes(into: &files.pending, limit: .max)
      last($0)
    }
    if files.recovery.restartAt == nil, files.pending.isEmpty || appender.append() {
      syncer.awaitSync()
      do throws(AOFError) { try files.store?.close() } catch { core.log(.warning, error.message) }
      files.isUnsynced = false
      files.report()
    } else {
      core.log(.warning, "Cannot complete the append-only file: \(files.recovery.failure ?? "")")
    }
    files.store = nil
    files.pending = []
    files.recovery.restartAt = nil
  }
}

extension AOFStore.Health {
  var isFailed: Bool { if case .failed = self { true } else { false } }
}
