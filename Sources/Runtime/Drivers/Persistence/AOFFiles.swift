internal import TernEngine
internal import TernFormats
internal import TernNode
internal import TernReplication

/// The open files of the append-only log and their health, which appending, syncing and rewriting share. Like those
/// parts, it is guarded by the `stateLock` of `AOFWriter`.
final class AOFFiles {
  /// The configuration at the last check.
  struct Settings {
    var fsync = AppendFsync.everysec
    var timestamps = false
    var spareDiskOnRewrite = false
    var usesPreamble = true
    var keepsHistory = false
    /// Whether each write is reported to the node at once. A member needs the reports to detect a disk that hangs, even
    /// if it does not sync.
    var reportsWrites: Bool = false
  }

  /// A failure of the disk, and the next attempt.
  struct Recovery {
    /// Why writes are refused.
    var failure: String?
    var lastErrorLoggedAt: Int64 = .min / 2
    /// When to try the same bytes again.
    var retryAt: Int64?
    /// When to start new files.
    var restartAt: Int64?
    var restartFailures = 0
  }

  let core: CoreAccess
  let written: WrittenOffset
  /// The positions of the log's bytes in the files.
  let index: AOFLogIndex
  let eagerness = AOFWriter.Eagerness()
  private(set) var settings = Settings()
  /// nil while the append-only file is off.
  var store: AOFStore? {
    _read { yield openStore }
    _modify {
      defer { written.set(openStore?.link(to: index) ?? .max) }
      yield &openStore
    }
  }
  private var openStore: AOFStore?
  /// The replication id of the log when it was last copied; recorded in the increment.
  private(set) var logID: String = ""
  /// The amount of superseded increments to keep for replicas.
  private(set) var retention: (bytesMax: Int64, cursor: Int64?) = (0, nil)
  /// Whole transactions that were taken from the log, but are not in the file yet.
  var pending: [UInt8] = []
  /// The file has data that no fsync has covered.
  var isUnsynced = false
  /// The node does not know the present size of the files yet.
  var isUnreported = false
  var recovery = Recovery()
  /// The source of `logID`.
  private var namedLog: (history: ReplicationID, epoch: UInt64?)?

  init(_ core: CoreAccess, _ written: WrittenOffset, _ index: AOFLogIndex) {
    self.core = core
    self.written = written
    self.index = index
  }

  /// Reads the store without copying it; nil while there is none.
  @inline(__always)
  func inspect<Value>(_ read: (borrowing AOFStore) -> Value?) -> Value? { openStore?.inspect(read) }

  var isOpen: Bool { inspect { _ in true } ?? false }
  var isAppending: Bool { inspect { $0.isAppending } ?? false }

  func printNotices() {
    for notice in store?.takeNotices() ?? [] { core.log(notice.level == .notice ? .notice : .warning, notice.text) }
  }

  func readSettings(_ node: NodeCore) {
    settings.fsync = AppendFsync(of: node)
    settings.reportsWrites = node.quorum != nil && settings.fsync != .always
    settings.timestamps = node.configuration.aofTimestampEnabled
    settings.spareDiskOnRewrite =
      node.configuration.noAppendfsyncOnRewrite && (node.aof.isRewriting || node.persistence.isSaving)
    settings.usesPreamble = node.configuration.aofUseRdbPreamble
    settings.keepsHistory = node.configuration.aofDisableAutoGc
    eagerness.follow(settings.fsync)
  }

  func readLogID(_ node: NodeCore) {
    let name: (history: ReplicationID, epoch: UInt64?) = (
      node.history.replid, node.quorum?.historyEpoch(at: node.aof.cursor)
    )
    if namedLog.map({ $0 != name }) ?? true { (namedLog, logID) = (name, node.logID) }
  }

  func noteIndex(_ bounds: (start: Int64, listedStart: Int64, end: Int64)?, _ node: NodeCore) {
    readLogID(node)
    retention = node.noteDiskLog(bounds)
  }

  /// Reports the files' progress to the node.
  ///
  /// - Parameter syncStart: when the sync that has just ended began, by `FileClock`
  func report(syncStart: Int64? = nil) {
    guard
      let store = inspect({ (synced: $0.syncedOffset, bytes: $0.currentByteCount, baseBytes: $0.rewriteBaseByteCount) })
    else { return }
    let syncMicroseconds: Int64? = syncStart.map { (FileClock.monotonicNanoseconds() - $0) / 1000 }
    isUnreported = false
    let failure = recovery.failure
    let bounds = index.bounds
    core {
      noteIndex(bounds, $0)
      if let syncMicroseconds { $0.process.vitals.syncs.note(microseconds: syncMicroseconds) }
      $0.aofMoved(
        syncedOffset: store.synced, currentBytes: store.bytes, baseBytes: store.baseBytes,
        writeFailure: failure, now: core.now())
    }
  }

  /// The disk accepts writes again.
  func solvedIfHealthy() {
    guard recovery.failure != nil, store?.health == .healthy, store?.isAppending == true else { return }
    recovery.failure = nil
    recovery.retryAt = nil
    report()
  }

  /// Schedules new files: at once the first time, then at growing intervals.
  func restartLater() {
    guard recovery.restartAt == nil else { return }
    let delay: Int64 =
      recovery.restartFailures == 0 ? 0 : min(60_000, 1000 << Int64(min(recovery.restartFailures - 1, 6)))
    recovery.restartFailures += 1
    recovery.restartAt = core.steady() + delay
  }

  /// An append or an fsync failed.
  func failed(_ error: AOFError) {
    let now = core.steady()
    // As in Redis, since a full disk would also fill the log.
    if recovery.failure == nil || now - recovery.lastErrorLoggedAt >= 30_000 {
      recovery.lastErrorLoggedAt = now
      core.log(.warning, error.message)
    }
    recovery.failure = error.reason
    printNotices()
    report()
    let waitsTooLong = core.get(false) { $0.isAOFTooFarBehind }
    switch store?.health {
    case .writeFailed where store?.isAppending == true && !waitsTooLong: recovery.retryAt = now + 1000
    default:
      // After a failed fsync, another one could succeed although the data are lost. Only new files help.
      core { $0.aofBroke(error.message) }
      pending = []
      isUnsynced = false
      restartLater()
    }
  }
}

extension AOFStore {
  /// Swift calls a mutating method in place. For any other, it copies a store that is a property of a class.
  @inline(__always)
  fileprivate mutating func inspect<Value>(_ read: (borrowing AOFStore) -> Value) -> Value { read(self) }

  /// Gives a new store its index. Returns `writtenOffset`.
  fileprivate mutating func link(to new: AOFLogIndex) -> Int64 {
    if index == nil { index = new }
    return writtenOffset
  }
}

extension AOFError {
  /// The system's error message, which MISCONF quotes.
  fileprivate var reason: String { if case .fileSystem(let error) = code { error.reason } else { message } }
}
