internal import TernEngine
internal import TernFormats
internal import TernNode
internal import TernQuorum

/// Copies new bytes of the log under the node's lock, at most a megabyte at a time, and appends them to the file.
final class AOFAppender {
  private static let takeBytes = 1 << 20

  private let files: AOFFiles
  private let syncer: AOFSyncer
  var announced: (id: String, file: String)?
  /// The increment must begin by selecting this database, which was the log's current one.
  var pendingSelect: [UInt8]?
  /// The pending bytes reached the end of the log when they were taken.
  var isCaughtUp = true
  var lastTimestamp: Int64 = 0
  private var core: CoreAccess { files.core }

  init(_ files: AOFFiles, _ syncer: AOFSyncer) {
    self.files = files
    self.syncer = syncer
  }

  /// Appends the next part of the log.
  func follow() {
    if let retryAt = files.recovery.retryAt {
      guard core.steady() >= retryAt else { return }
      files.recovery.retryAt = nil
    }
    guard files.isAppending, files.recovery.restartAt == nil else { return }
    if files.pending.isEmpty { take() }
    guard !files.pending.isEmpty else {
      // The last bytes may have been taken before `always` was set.
      if files.settings.fsync == .always, files.isUnsynced { syncer.syncNow() }
      return
    }
    guard append() else { return }
    if files.settings.fsync == .always { syncer.syncNow() }
  }

  /// Appends the log up to its end, but gives up if writers add more than a gigabyte meanwhile.
  func drain() {
    for _ in 0..<1024 where files.recovery.retryAt == nil && files.recovery.restartAt == nil && files.isAppending {
      follow()
      if files.pending.isEmpty, isCaughtUp { return }
    }
  }

  func take() {
    if files.pending.capacity < Self.takeBytes { files.pending.reserveCapacity(Self.takeBytes) }
    let bounds = files.index.bounds
    var isWhole: Bool = false
    repeat {
      core {
        if files.pending.isEmpty {
          files.readSettings($0)
          files.noteIndex(bounds, $0)
        }
        isWhole = $0.takeAOFBytes(into: &files.pending, limit: Self.takeBytes)
        isCaughtUp = !$0.hasAOFBytes
      }
    } while !isWhole
    files.index.retain(bytesMax: files.retention.bytesMax, from: files.retention.cursor)
  }

  /// Appends `pending`. If this fails, returns false and keeps it.
  func append() -> Bool {
    do throws(AOFError) {
      if files.settings.timestamps {
        let second = core.now() / 1000
        if second != lastTimestamp {
          try files.store?.appendUncounted(Array("#TS:\(second)\r\n".utf8))
          lastTimestamp = second
        }
      }
      try announce()
      try files.store?.append(files.pending)
    } catch {
      files.failed(error)
      return false
    }
    files.pending.removeAll(keepingCapacity: files.pending.capacity <= 2 * Self.takeBytes)
    files.isUnsynced = true
    files.isUnreported = true
    files.solvedIfHealthy()
    if files.settings.reportsWrites, let offset = files.inspect({ $0.writtenOffset }) {
      core { $0.aofWritten(upTo: offset) }
    }
    return true
  }

  /// Continues at the fork, if the node has cut its log. Returns false if new files are needed instead.
  func truncateIfRequested() -> Bool {
    guard let cut: Truncation = core.get(nil, { $0.pendingTruncation }) else { return false }
    syncer.awaitSync()
    do throws(AOFError) {
      guard try files.store?.truncate(to: cut.end.offset, historyEpoch: cut.end.historyEpoch) == true else {
        return false
      }
    } catch {
      core.log(.warning, "\(error.message). The append-only file is rewritten instead.")
      return false
    }
    files.pending = []
    files.isUnsynced = false
    pendingSelect = AOFLogScan.select(cut.database)
    lastTimestamp = 0
    guard core.get(false, { $0.aofTruncated(cut, now: core.now()) }) else { return false }
    files.report()
    return true
  }

  /// Records in the increment which part of which log follows, at its beginning and when the log has a new name. After
  /// a restart, replicas are served from there. The log before the change is a part of the new one, so the record may
  /// come early, but not late.
  func announce() throws(AOFError) {
    guard files.isOpen else { return }
    if let select = pendingSelect {
      try files.store?.appendUncounted(select)
      pendingSelect = nil
      if syncer.underWay == nil { try files.store?.syncUncounted() }
    }
    guard let file: String = files.inspect({ $0.currentFileName }), !files.logID.isEmpty else { return }
    if let announced, announced.id == files.logID, announced.file == file { return }
    let line: [UInt8] = AOFLogScan.line(files.logID, files.inspect { $0.writtenOffset } ?? 0)
    try files.store?.appendUncounted(line)
    announced = (files.logID, file)
    files.store?.historyEpoch = AOFLogScan.epoch(in: files.logID)
  }
}
