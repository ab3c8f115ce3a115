package import TernBackup
internal import TernEngine
internal import TernFormats
import TernQuorum
internal import TernReplication

/// Connects the backup to the log and the quorum.
extension NodeCore {
  static let timeChannel: String = "__tern:time"

  // MARK: times

  func markForBackup() {
    let time: Int64 = backup.clock?() ?? now
    if let warning = backup.mark(engine.log.endOffset, now: time, isReplica: isReplica, hasQuorum: quorum != nil) {
      log(.warning, warning)
    }
  }

  /// The leader of a quorum logs the time after the first writes of each millisecond, with the offset at which they
  /// began. So its successor knows when they happened, even if it has received them late, or has loaded them from its
  /// files.
  func stampLog() {
    guard dataEnd > backup.stamp.offset else { return }
    if engine.log.endOffset != downstream.logEnd { markForBackup() }
    let time: Int64 = backup.lastTime ?? now
    if time != backup.stamp.time { appendMessage("\(backup.stamp.offset) \(time)", on: Self.timeChannel) }
    backup.stamp = LogMark(offset: engine.log.endOffset, time: time)
  }

  /// Parses an `<offset> <time>` message that `stampLog` wrote, and records it in the backup's journal. Malformed
  /// messages are ignored.
  func noteStamp(_ message: UnsafeRawBufferPointer) {
    guard let space = message.firstIndex(of: 32),
      let start = Decimal.parse(UnsafeRawBufferPointer(rebasing: message[..<space])),
      let time = Decimal.parse(UnsafeRawBufferPointer(rebasing: message[(space + 1)...])), start >= 0,
      (0..<1 << 48).contains(time)
    else { return }
    backup.noteStamp(start: start, time: time)
  }

  // MARK: writing

  package func startBackup(restorePoint: String?, clock: @escaping @Sendable () -> Int64) {
    setTime(clock())
    backup.restorePoint = restorePoint
    backup.clock = clock
    backup.isOn = true
    // A replica's log begins with its link.
    if !isReplica { startLogging() }
    markForBackup()
  }

  /// Called at each tick.
  func checkBackupProgress() {
    if let line: String = backup.watchdog.tick(now: steadyTime) { log(.warning, line) }
  }

  /// nil unless this node should write the backup. The backup's machine asks at each of its steps.
  package func backupLeadership(now: Int64) -> BackupLeadership? {
    backup.watchdog.noteStep()
    guard BackupView(self).mayWrite else { return nil }
    setTime(now)
    startLogging()
    afterCommands()
    if !backup.hasMarks { markForBackup() }
    return BackupView(self).leadership(now: now)
  }

  package func beginBackupSnapshot(now: Int64) -> RDBJob {
    setTime(max(now, self.now))
    engine.effects.commit()
    afterCommands()
    markForBackup()
    return makeJob(isAOFBase: false, isForked: false)
  }

  // MARK: restoring

  /// Where the data of the files ended; nil if they do not say.
  package var loadedPosition: BackupClaims.Position? { persistence.loaded.position }

  /// The restored data are those of the history `id` at `offset`. A replica that has got further has later writes.
  package func noteRestoredPosition(id: String, offset: Int64) {
    persistence.loaded.restored = ReplicationID(id).map { FormerHistory(id: $0, end: offset) }
  }

  /// Restored data belong to no history and to no cluster.
  package func forgetRestoredOrigin() {
    quorum?.loaded = QuorumNode.Loaded(isRestored: true)
    quorum?.adopt(Ancestry())
    backup.forgetMarks()
    if persistence.loaded.position.take() != nil { renewHistory() }
    noteRestore()
    // So that the first files say which part of the backup they have.
    if quorum == nil, !configuration.backup.directory.isEmpty { startLogging() }
  }
}
