internal import TernEngine
package import TernPersistence
import TernQuorum
internal import TernReplication

/// The node's part in the continuous backup: it notes when each transaction ended, and keeps the recent log. Every member does, so that a
/// new leader can add what the old one has not written. Threads of the driver do the rest, and nothing here waits for them.
package struct BackupState {
  /// What the driver reports.
  package struct Status: Sendable {
    package var isWriting: Bool = false
    package var shippingError: String?
    package var upkeepError: String?
    /// Milliseconds since 1970.
    package var verifiedAt: Int64?
    package var byteCount: Int = 0
    /// The log up to here changes no data, and is written later.
    package var idleEnd: Int64 = -1
  }

  /// Everything that the driver needs to know about this node's turn to write the backup.
  package struct Turn: Sendable {
    /// Changes with the role, the data and the clock. The driver's run ends then.
    package let number: Int
    package let epoch: Int64
    package let origin: BackupOrigin
    /// The log no longer describes the data, or its times, so that a new timeline must begin.
    package let needsTimeline: Bool
    /// The log is committed up to here.
    package let end: Int64
    /// A replica's log begins with its full sync, so it can only continue a backup that has got that far.
    package let fullSyncs: Int
  }

  package internal(set) var isOn: Bool = false
  package var status: Status = Status()
  /// At most one for each millisecond, oldest first.
  var marks: [LogMark] = []
  /// The backup has the log up to here; nil while this node does not write it.
  var cursor: Int64?
  var turn: Int = 0
  var needsTimeline: Bool = false
  /// The time of the leader's last stamp, and how far the log has that time.
  var stamp: LogMark = LogMark(offset: 0, time: 0)

  /// A backup that lags further continues from the append-only file, or begins a new timeline.
  static let retainedBytes: Int64 = 64 << 20
  /// A leader writes at least every 20 seconds.
  static let retainedMilliseconds: Int64 = 60_000
  static let marksMax: Int = 200_000
}

extension NodeCore {
  static let timeChannel: String = "__tern:time"

  package func startBackup(now: Int64) {
    setTime(now)
    backup.isOn = true
    // A replica's log begins with its link.
    if !isReplica { startLogging() }
    markForBackup()
  }

  /// The log has grown.
  func markForBackup() {
    // A follower's times are those of its leader's stamps.
    let time: Int64 = quorum != nil && isReplica ? backup.marks.last?.time ?? now : now
    let mark: LogMark = LogMark(offset: engine.log.endOffset, time: time)
    guard let last = backup.marks.last, mark.time <= last.time else { return backup.marks.append(mark) }
    guard last.time - mark.time <= BackupCatalog.clockTolerance else {
      log(.warning, "The clock was set back by \((last.time - mark.time) / 1000) seconds. The backup begins a new timeline.")
      interruptBackup()
      return backup.marks.append(mark)
    }
    // A segment can only end at a mark.
    if backup.marks.count > 1, mark.offset - backup.marks[backup.marks.count - 2].offset < 1 << 20 { backup.marks.removeLast() }
    backup.marks.append(LogMark(offset: mark.offset, time: last.time))
  }

  /// The leader of a quorum logs the time after the first writes of each millisecond, with the offset at which they began. So its successor
  /// knows when they happened, even if it has received them late, or has loaded them from its files.
  func stampLog(dataEnd: Int64) {
    guard dataEnd > backup.stamp.offset else { return }
    if now != backup.stamp.time {
      engine.log.append(RESPCommand.encode("PUBLISH", Self.timeChannel, "\(backup.stamp.offset) \(now)"))
      logGrew()
    }
    backup.stamp = LogMark(offset: engine.log.endOffset, time: now)
  }

  /// A stamp in the stream, or in a file.
  func noteStamp(_ message: UnsafeRawBufferPointer) {
    guard !configuration.backup.directory.isEmpty, let space = message.firstIndex(of: 32),
      let start = Decimal.parse(UnsafeRawBufferPointer(rebasing: message[..<space])),
      let time = Decimal.parse(UnsafeRawBufferPointer(rebasing: message[(space + 1)...])), start >= 0, (0..<1 << 48).contains(time)
    else { return }
    let before: Int64 = min(time, backup.marks.last?.time ?? time)
    while backup.marks.last?.offset ?? -1 >= start { backup.marks.removeLast() }
    // No tick trims them while files are loaded.
    if backup.marks.count > 2 * BackupState.marksMax { backup.marks.removeFirst(BackupState.marksMax) }
    // The second one moves on as the log grows.
    backup.marks += [LogMark(offset: start, time: before), LogMark(offset: start, time: time)]
  }

  /// The data or the times have changed in a way that the log does not show.
  func interruptBackup() {
    backup.turn += 1
    backup.marks = []
    backup.cursor = nil
    backup.needsTimeline = !isReplica
  }

  /// Forgets old marks, and returns the offset from which the log is needed.
  func trimForBackup() -> Int64 {
    let oldest: Int64 = (backup.marks.last?.time ?? now) - BackupState.retainedMilliseconds
    let needed: Int? = backup.marks.firstIndex { mark in
      backup.cursor.map { mark.offset >= $0 } ?? (mark.time > oldest)
    }
    let old: Int = max(0, (needed ?? backup.marks.count) - 1)
    if old > backup.marks.count / 8 { backup.marks.removeFirst(old) }
    if backup.marks.count > BackupState.marksMax {
      backup.marks = stride(from: backup.marks.count - 1, through: 0, by: -2).reversed().map { backup.marks[$0] }
    }
    let end: Int64 = engine.log.endOffset
    return max(backup.cursor ?? backup.marks.first?.offset ?? end, end - BackupState.retainedBytes)
  }

  /// nil unless this node should write the backup. A lease proves that no later leader exists yet.
  package func backupTurn(needsLease: Bool = false) -> BackupState.Turn? {
    guard !isReplica, loading == nil, clusterWait == nil || leads, !engine.gates.contains(.emptyStart) else { return nil }
    startLogging()
    afterCommands()
    var end: Int64 = engine.log.endOffset
    if leads {
      guard let machine = quorum?.machine, let committed = machine.committed, !needsLease || machine.holdsLease(now: steadyTime) else {
        return nil
      }
      end = committed
    }
    let origin: BackupOrigin = BackupOrigin(replid: "\(history.replid)", cluster: leads ? quorum?.ancestry.lineage?.cluster ?? "-" : "-")
    return BackupState.Turn(
      number: backup.turn, epoch: Int64(clamping: leadingEpoch ?? 0), origin: origin, needsTimeline: backup.needsTimeline, end: end,
      fullSyncs: downstream.fullSyncs)
  }

  /// Whether the backup whose newest object is `tip` is of these data, and whether this node's log continues it.
  package func relation(to tip: BackupObject, _ origin: BackupOrigin) -> (isRelated: Bool, continues: Bool) {
    if leads, let lineage = quorum?.ancestry.lineage, lineage.cluster == origin.cluster {
      let isKept: Bool = (min(engine.log.startOffset, downstream.onDisk?.start ?? .max)...engine.log.endOffset).contains(tip.end)
      return (true, isKept && lineage.continues(QuorumPosition(historyEpoch: UInt64(tip.run.epoch), offset: tip.end)))
    }
    if case .continue? = decision(on: LogPosition(replid: origin.replid, offset: tip.end, database: 0)) { return (true, true) }
    return (["\(history.replid)", "\(history.replid2)"].contains(origin.replid), false)
  }

  /// The backup has the log up to `offset`; nil: this node has stopped writing it.
  package func backupReached(_ offset: Int64?, turn: Int) {
    guard turn == backup.turn else { return }
    (backup.cursor, backup.status.idleEnd) = (offset, -1)
    if offset != nil { backup.needsTimeline = false }
  }

  /// The marks of the next segment, which ends with the last of them. It has at most `limit` bytes, unless its first mark is further away.
  package func backupMarks(after offset: Int64, upTo end: Int64, limit: Int64) -> [LogMark] {
    let committed: ArraySlice<LogMark> = backup.marks.drop { $0.offset <= offset }.prefix { $0.offset <= end }
    return Array(committed.prefix(max(1, committed.prefix { $0.offset - offset <= limit }.count)))
  }

  package func beginBackupSnapshot(now: Int64) -> RDBJob {
    setTime(max(now, self.now))
    engine.effects.commit()
    afterCommands()
    markForBackup()
    snapshots.noteUnforked()
    return makeJob(isAOFBase: false)
  }

  /// Restored data belong to no history and to no cluster.
  package func forgetRestoredOrigin() {
    quorum?.loaded = QuorumNode.Loaded()
    quorum?.ancestry = Ancestry()
    backup.marks = []
  }

  /// Fields of INFO, with the prefix `tern_backup_`.
  var backupFields: [(String, String)] {
    guard backup.isOn else { return [] }
    let error: String? = isReplica ? nil : backup.status.shippingError ?? backup.status.upkeepError
    var fields: [(String, String)] = [
      ("status", error == nil ? "ok" : "err"), ("writing", backup.status.isWriting && !isReplica ? "1" : "0"),
    ]
    if let error { fields.append(("error", Self.oneLine(error))) }
    guard !isReplica else { return fields }
    let oldest: Int64? = backup.marks.first { $0.offset > max(backup.cursor ?? -1, backup.status.idleEnd) }?.time
    fields += [("lag_seconds", "\(max(0, now - (oldest ?? now)) / 1000)"), ("bytes", "\(backup.status.byteCount)")]
    if let verifiedAt = backup.status.verifiedAt { fields.append(("verified_age_seconds", "\(max(0, now - verifiedAt) / 1000)")) }
    return fields
  }
}
