internal import Synchronization
internal import TernEngine
internal import TernFormats
internal import TernNode

/// The thread that makes the append-only file follow the log. In each iteration of its loop it handles its messages,
/// and lets `AOFAppender`, `AOFSyncer` and `AOFRewriter` do their work.
///
/// Everything but `post`, `adopt`, `end` and `writeBeforeReplies` runs on that thread. `stateLock` guards the state; it
/// is never taken under the node's lock.
final class AOFWriter: @unchecked Sendable {
  enum Message: Sendable {
    /// Check the log, the settings, and the work of other threads.
    case wake
    case start
    case stop
    case rewrite
    /// Write everything that was logged so far. The result is whether this succeeded.
    case flush(Outcome<Bool>)
    case adopt(AOFStore, database: Int, Outcome<AOFError?>)
    /// Work that must not overlap with a change of the files.
    case run(@Sendable () -> Void)
    case end
  }

  let core: CoreAccess
  let doorbell: Doorbell
  private let mailbox = Mailbox<Message>()
  private let isStepped: Bool
  private var thread: BackgroundThread?
  let stateLock = Mutex(())
  let files: AOFFiles
  let appender: AOFAppender
  let syncer: AOFSyncer
  let rewriter: AOFRewriter
  private(set) var isEnding = false

  init?(
    _ core: CoreAccess, _ fileSystem: any FileSystem, _ doorbell: Doorbell, _ written: WrittenOffset,
    _ locks: DataFileLocks, snapshots: LoggedSnapshotRecorder, isStepped: Bool = false
  ) {
    self.core = core
    self.doorbell = doorbell
    self.isStepped = isStepped
    guard let syncWorker = Worker(isStepped: isStepped) else { return nil }
    guard let baseWorker = Worker(isStepped: isStepped, yields: true) else {
      syncWorker.end()
      return nil
    }
    files = AOFFiles(core, written, AOFLogIndex(fileSystem))
    syncer = AOFSyncer(files, syncWorker, mailbox)
    appender = AOFAppender(files, syncer)
    rewriter = AOFRewriter(
      files, appender, syncer, baseWorker, mailbox, fileSystem, locks, snapshots: snapshots, isStepped: isStepped)
    if isStepped { return }
    thread = BackgroundThread { [unowned self] in run() }
    guard thread != nil else {
      syncWorker.end()
      baseWorker.end()
      return nil
    }
  }

  func post(_ message: Message) { mailbox.post(message) }

  /// Posts a message, and waits for its result.
  private func order(_ message: Message) {
    post(message)
    if isStepped { step() }
  }

  /// Continues the files that were loaded, or creates them with an empty base. Returns when appending can begin.
  ///
  /// - Parameter database: the one that the loaded log has selected at its end
  func adopt(_ store: AOFStore, database: Int) throws(AOFError) {
    let outcome = Outcome<AOFError?>()
    order(.adopt(store, database: database, outcome))
    if let error = outcome.wait() { throw error }
  }

  /// Returns whether everything that was logged before is in the files.
  func flush() -> Bool {
    let outcome = Outcome<Bool>()
    order(.flush(outcome))
    return outcome.wait()
  }

  /// Writes and syncs the whole log, and closes the files. Call this once.
  func end() {
    order(.end)
    thread?.join()
    syncer.worker.end()
    rewriter.worker.end()
  }

  // MARK: the thread

  private func run() {
    var timeout: Int64?
    while !isEnding {
      let messages = nextMessages(withinMilliseconds: timeout)
      timeout = stateLock.withLock { _ in
        runIteration(messages)
        return !files.isOpen && files.recovery.restartAt == nil ? nil : sleepMilliseconds()
      }
      files.eagerness.threadIsFree()
    }
  }

  private func nextMessages(withinMilliseconds limit: Int64?) -> [Message] {
    guard let time: VirtualTime = core.clock.virtual, let limit, limit > 0 else {
      return mailbox.wait(milliseconds: limit)
    }
    let alarm: VirtualTime.Alarm = time.setAlarm(atNanoseconds: time.nanoseconds + limit * 1_000_000) {
      self.post(.wake)
    }
    defer { time.cancel(alarm) }
    return mailbox.wait(milliseconds: nil)
  }

  /// Without a thread of its own, the writer does one round of its work here.
  func step() { if !isEnding { runIteration(mailbox.take()) } }

  private func runIteration(_ messages: [Message]) {
    doorbell.shut()
    for message in messages where !isEnding { handle(message) }
    if !isEnding { work() }
  }

  private func handle(_ message: Message) {
    switch message {
    case .wake: break
    case .run(let body): body()
    case .start: if !appender.truncateIfRequested() { rewriter.begin() }
    case .stop: rewriter.stop()
    case .rewrite: if files.isOpen { rewriter.request = .ordered } else { rewriter.rewriteDetached() }
    case .flush(let outcome):
      appender.drain()
      syncer.syncNow()
      outcome.set(
        files.isAppending && files.pending.isEmpty && files.recovery.failure == nil && rewriter.rewrite == nil)
    case .adopt(let store, let database, let outcome): outcome.set(rewriter.adopted(store, database: database))
    case .end:
      isEnding = true
      rewriter.completeFreshFiles()
      rewriter.close()
    }
  }

  private func work() {
    if let restartAt = files.recovery.restartAt, core.steady() >= restartAt { rewriter.begin() }
    rewriter.finishRewriteIfWritten(isEnding: false)
    guard files.isOpen else { return }
    appender.follow()
    files.store?.keepHistory(files.settings.keepsHistory)
    syncer.syncIfDue(awaitsRewrite: rewriter.request != nil)
    rewriter.rewriteIfRequested()
    files.printNotices()
  }

  /// How long the thread may sleep, in milliseconds; nil until it is woken. Opens the doorbell when the whole log has
  /// been taken.
  private func sleepMilliseconds() -> Int64? {
    var until: Int64?
    func atLatest(_ time: Int64) { until = min(until ?? time, time) }
    if let restartAt = files.recovery.restartAt { atLatest(restartAt) }
    // A written base may wait for a commit, which does not wake this thread.
    if rewriter.rewrite?.outcome.poll != nil { atLatest(core.steady() + 20) }
    if let retryAt = files.recovery.retryAt {
      atLatest(retryAt)
    } else if files.isAppending {
      doorbell.open()
      if core.get(false, { $0.hasAOFBytes }) {
        doorbell.shut()
        return 0
      }
    }
    if files.isUnsynced && files.settings.fsync == .everysec || files.isUnreported, syncer.underWay == nil {
      atLatest(syncer.lastSyncAt + 1000)
    }
    return until.map { max(0, min($0 - core.steady(), 1000)) }
  }
}
