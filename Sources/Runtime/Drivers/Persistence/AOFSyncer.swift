internal import TernEngine
internal import TernFormats
internal import TernNode

/// Syncs the append-only file, in the background or at once.
final class AOFSyncer {
  struct Sync {
    let sync: AOFSync
    let startedAt: Int64
    let startNanoseconds: Int64 = FileClock.monotonicNanoseconds()
    let outcome: Outcome<Result<Void, FileSystemError>>
  }

  let worker: Worker
  private let files: AOFFiles
  private let mailbox: Mailbox<AOFWriter.Message>
  private(set) var underWay: Sync? { didSet { files.eagerness.isSyncing = underWay != nil } }
  var lastSyncAt: Int64 = .min / 2
  private var delayedSyncNotedAt: Int64?
  private var core: CoreAccess { files.core }

  init(_ files: AOFFiles, _ worker: Worker, _ mailbox: Mailbox<AOFWriter.Message>) {
    self.files = files
    self.worker = worker
    self.mailbox = mailbox
  }

  /// With `everysec`, at most a second or two may be lost. Appending continues during the fsync. Like Redis, the writer
  /// counts an fsync that takes longer than two seconds, and does not wait for it.
  func syncIfDue(awaitsRewrite: Bool) {
    if let sync = underWay {
      if sync.outcome.poll != nil {
        awaitSync()
      } else if files.isUnsynced {
        noteDelay(sync)
      }
    }
    guard files.isUnsynced, files.isUnreported || files.settings.fsync == .everysec, underWay == nil, !awaitsRewrite,
      files.recovery.restartAt == nil,
      core.steady() - lastSyncAt >= 1000
    else { return }
    core { files.readSettings($0) }
    guard files.settings.fsync == .everysec, !files.settings.spareDiskOnRewrite else {
      lastSyncAt = core.steady()
      return files.report()
    }
    beginSync()
  }

  func beginSync() {
    lastSyncAt = core.steady()
    files.isUnsynced = false
    guard let sync = files.store?.beginSync() else { return files.report() }
    let outcome = Outcome<Result<Void, FileSystemError>>()
    underWay = Sync(sync: sync, startedAt: lastSyncAt, outcome: outcome)
    delayedSyncNotedAt = nil
    core { $0.aofSyncBegan() }
    worker.run { [mailbox] in
      outcome.set(sync.run())
      mailbox.post(.wake)
    }
  }

  private func noteDelay(_ sync: Sync) {
    let now = core.steady()
    guard now - (delayedSyncNotedAt ?? sync.startedAt) >= 2000 else { return }
    delayedSyncNotedAt = now
    core.log(
      .notice,
      """
      Asynchronous AOF fsync is taking too long (disk is busy?). Writing the AOF buffer without waiting for fsync \
      to complete, this may slow down the server.
      """
    )
    core { $0.aofSyncDelayed() }
  }

  /// Waits for the fsync on the other thread, and handles its result.
  func awaitSync() {
    guard let sync = underWay else { return }
    worker.settle()
    let outcome = sync.outcome.wait()
    underWay = nil
    do throws(AOFError) {
      try files.store?.finishSync(sync.sync, outcome)
    } catch {
      return files.failed(error)
    }
    files.report(syncStart: sync.startNanoseconds)
  }

  /// Afterwards, everything in the file is on disk, or writes are refused.
  func syncNow() {
    awaitSync()
    lastSyncAt = core.steady()
    let start: Int64? = files.isUnsynced ? FileClock.monotonicNanoseconds() : nil
    do throws(AOFError) {
      try files.store?.sync()
    } catch {
      return files.failed(error)
    }
    files.isUnsynced = false
    files.report(syncStart: start)
  }
}
