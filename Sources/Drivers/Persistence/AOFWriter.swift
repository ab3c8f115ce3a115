internal import Synchronization
internal import TernEngine
internal import TernNode
internal import TernPersistence

/// The thread that makes the append-only file follow the log. It copies new log bytes under the node's lock, at most a megabyte at a time,
/// appends them, syncs as `appendfsync` says, and reports its progress to the node. It also starts and finishes rewrites, whose bases
/// another thread writes.
///
/// Everything but `post`, `adopt`, `end` and `writeBeforeReplies` runs on that thread. `turnLock` guards the state; it is never taken under
/// the node's lock.
final class AOFWriter: @unchecked Sendable {
  enum Message: Sendable {
    /// Check the log, the settings, and the work of other threads.
    case wake
    case start
    case stop
    case rewrite
    /// Write everything that was logged so far. The result is whether this succeeded.
    case flush(Outcome<Bool>)
    case adopt(AOFStore, isEmpty: Bool, Outcome<AOFError?>)
    /// Work that must not overlap with a change of the files.
    case run(@Sendable () -> Void)
    case end
  }

  /// The configuration at the last check.
  struct Settings {
    var fsync = AppendFsync.everysec
    var timestamps = false
    var spareDiskOnRewrite = false
    var usesPreamble = true
    var keepsHistory = false
  }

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

  struct Sync {
    let sync: AOFSync
    let startedAt: Int64
    let outcome: Outcome<Result<Void, FileSystemError>>
  }

  static let takeBytes = 1 << 20

  let core: CoreAccess
  let fileSystem: any FileSystem
  let doorbell: Doorbell
  let mailbox = Mailbox<Message>()
  private let locks: DataFileLocks
  let isStepped: Bool
  private var thread: BackgroundThread?
  let syncer: Worker
  let rewriter: Worker
  let turnLock = Mutex(())
  let eagerness = Eagerness()

  var settings = Settings()
  /// nil while the append-only file is off.
  var store: AOFStore? {
    didSet {
      if store?.index == nil, store != nil { store?.index = index }
      written.set(store?.writtenOffset ?? .max)
    }
  }
  let written: WrittenOffset
  /// The positions of the log's bytes in the files.
  let index: AOFLogIndex
  /// The replication id of the log when it was last copied; recorded in the increment.
  var logID = ""
  var announced: (id: String, file: String)?
  /// The increment must begin by selecting this database, which was the log's current one.
  var owedSelect: [UInt8]?
  /// The amount of superseded increments to keep for replicas.
  var retention: (bytesMax: Int64, cursor: Int64?) = (0, nil)
  var rewrite: Rewrite?
  var syncUnderWay: Sync? { didSet { eagerness.isSyncing = syncUnderWay != nil } }
  /// When to begin a rewrite: immediately, or after a sync. Replies wait during the change of files, so the old increment should have
  /// little left to sync.
  enum OwedRewrite { case ordered, synced }
  var owedRewrite: OwedRewrite?

  /// Whole transactions that were taken from the log, but are not in the file yet.
  var pending: [UInt8] = []
  /// `pending` reached the end of the log when it was taken.
  var isCaughtUp = true
  var lastTimestamp: Int64 = 0

  /// The file has data that no fsync has covered.
  var isUnsynced = false
  /// The node does not know the present size of the files yet.
  var isUnreported = false
  var lastSyncAt: Int64 = .min / 2
  var delayedSyncNotedAt: Int64?
  /// Why writes are refused.
  var failure: String?
  var lastErrorLoggedAt: Int64 = .min / 2
  /// When to try the same bytes again.
  var retryAt: Int64?
  /// When to start new files.
  var restartAt: Int64?
  var restartFailures = 0
  var isEnding = false

  init?(
    _ core: CoreAccess, _ fileSystem: any FileSystem, _ doorbell: Doorbell, _ written: WrittenOffset, _ locks: DataFileLocks,
    isStepped: Bool = false
  ) {
    self.core = core
    self.fileSystem = fileSystem
    self.doorbell = doorbell
    self.written = written
    self.locks = locks
    self.isStepped = isStepped
    index = AOFLogIndex(fileSystem)
    guard let syncer = Worker(isStepped: isStepped) else { return nil }
    guard let rewriter = Worker(isStepped: isStepped, yields: true) else {
      syncer.end()
      return nil
    }
    self.syncer = syncer
    self.rewriter = rewriter
    if isStepped { return }
    thread = BackgroundThread { [unowned self] in run() }
    guard thread != nil else {
      syncer.end()
      rewriter.end()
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
  func adopt(_ store: AOFStore, isEmpty: Bool) throws(AOFError) {
    let outcome = Outcome<AOFError?>()
    order(.adopt(store, isEmpty: isEmpty, outcome))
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
    syncer.end()
    rewriter.end()
  }

  // MARK: the thread

  private func run() {
    var patience: Int64?
    while !isEnding {
      let messages = nextMessages(withinMilliseconds: patience)
      patience = turnLock.withLock { _ in
        turn(messages)
        return store == nil && restartAt == nil ? nil : self.patience()
      }
      eagerness.threadIsFree()
    }
  }

  private func nextMessages(withinMilliseconds limit: Int64?) -> [Message] {
    guard let time: VirtualTime = core.clock.virtual, let limit, limit > 0 else { return mailbox.wait(milliseconds: limit) }
    let alarm: VirtualTime.Alarm = time.setAlarm(atNanoseconds: time.nanoseconds + limit * 1_000_000) { self.post(.wake) }
    defer { time.cancel(alarm) }
    return mailbox.wait(milliseconds: nil)
  }

  /// Without a thread of its own, the writer does one round of its work here.
  func step() { if !isEnding { turn(mailbox.take()) } }

  private func turn(_ messages: [Message]) {
    doorbell.shut()
    for message in messages where !isEnding { obey(message) }
    if !isEnding { work() }
  }

  /// Whether this node may write the files. If not, the log has the reason.
  func locks(_ configuration: Configuration) -> Bool {
    do throws(StartError) {
      try locks.lock(.log, configuration)
      return true
    } catch {
      core.log(.warning, "\(error)")
      return false
    }
  }

  private func obey(_ message: Message) {
    switch message {
    case .wake: break
    case .run(let body): body()
    case .start: begin()
    case .stop: stop()
    case .rewrite: if store != nil { owedRewrite = .ordered } else { rewriteDetached() }
    case .flush(let outcome):
      drain()
      syncNow()
      outcome.set(store?.isAppending == true && pending.isEmpty && failure == nil && rewrite == nil)
    case .adopt(let store, let isEmpty, let outcome): outcome.set(adopted(store, isEmpty: isEmpty))
    case .end:
      isEnding = true
      completeFreshFiles()
      close()
    }
  }

  private func work() {
    if let restartAt, core.steady() >= restartAt { begin() }
    finishRewriteIfWritten()
    guard store != nil else { return }
    follow()
    if let store, store.configuration.keepsHistory != settings.keepsHistory { self.store?.keepHistory(settings.keepsHistory) }
    syncIfDue()
    rewriteIfOwed()
    printNotices()
  }

  /// How long the thread may sleep, in milliseconds; nil until it is woken. Opens the doorbell when the whole log has been taken.
  private func patience() -> Int64? {
    var until: Int64?
    func atLatest(_ time: Int64) { until = min(until ?? time, time) }
    if let restartAt { atLatest(restartAt) }
    if let retryAt {
      atLatest(retryAt)
    } else if store?.isAppending == true {
      doorbell.open()
      if core.get(false, { $0.hasAOFBytes }) {
        doorbell.shut()
        return 0
      }
    }
    if isUnsynced && settings.fsync == .everysec || isUnreported, syncUnderWay == nil { atLatest(lastSyncAt + 1000) }
    return until.map { max(0, min($0 - core.steady(), 1000)) }
  }

  func printNotices() {
    for notice in store?.takeNotices() ?? [] { core.log(notice.level == .notice ? .notice : .warning, notice.text) }
  }

  func readSettings(_ node: NodeCore) {
    settings.fsync = node.configuration.appendfsync
    eagerness.follow(settings.fsync)
    settings.timestamps = node.configuration.aofTimestampEnabled
    settings.spareDiskOnRewrite = node.configuration.noAppendfsyncOnRewrite && (node.aof.isRewriting || node.persistence.isSaving)
    settings.usesPreamble = node.configuration.aofUseRdbPreamble
    settings.keepsHistory = node.configuration.aofDisableAutoGc
  }

  func noteIndex(_ bounds: (start: Int64, listedStart: Int64, end: Int64)?, _ node: NodeCore) {
    logID = node.logID
    retention = node.noteDiskLog(bounds)
  }

  /// Reports the files' progress to the node.
  func report() {
    guard let store else { return }
    isUnreported = false
    let failure = failure
    let bounds = index.bounds
    core {
      noteIndex(bounds, $0)
      $0.aofMoved(
        syncedOffset: store.syncedOffset, currentBytes: store.currentByteCount, baseBytes: store.rewriteBaseByteCount,
        writeFailure: failure, now: core.now())
    }
  }
}
