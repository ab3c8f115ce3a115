package import TernBackup
internal import TernEngine
internal import TernPersistence
import TernQuorum
internal import TernReplication

/// Connects the backup to the log and the quorum.
extension NodeCore {
  static let timeChannel: String = "__tern:time"

  // MARK: times

  func markForBackup() {
    if let warning = backup.mark(engine.log.endOffset, now: now, isReplica: isReplica, hasQuorum: quorum != nil) { log(.warning, warning) }
  }

  /// The leader of a quorum logs the time after the first writes of each millisecond, with the offset at which they began. So its successor
  /// knows when they happened, even if it has received them late, or has loaded them from its files.
  func stampLog() {
    guard dataEnd > backup.stamp.offset else { return }
    if now != backup.stamp.time { appendMessage("\(backup.stamp.offset) \(now)", on: Self.timeChannel) }
    backup.stamp = LogMark(offset: engine.log.endOffset, time: now)
  }

  /// A stamp in the stream, or in a file.
  func noteStamp(_ message: UnsafeRawBufferPointer) {
    guard let space = message.firstIndex(of: 32),
      let start = Decimal.parse(UnsafeRawBufferPointer(rebasing: message[..<space])),
      let time = Decimal.parse(UnsafeRawBufferPointer(rebasing: message[(space + 1)...])), start >= 0, (0..<1 << 48).contains(time)
    else { return }
    backup.noteStamp(start: start, time: time)
  }

  // MARK: writing

  package func startBackup(now: Int64) {
    setTime(now)
    backup.isOn = true
    // A replica's log begins with its link.
    if !isReplica { startLogging() }
    markForBackup()
  }

  /// nil unless this node should write the backup.
  package func backupTurn(now: Int64) -> BackupTurn? {
    guard !isReplica, loading == nil, clusterWait == nil || leads, !engine.gates.contains(.emptyStart) else { return nil }
    setTime(now)
    startLogging()
    afterCommands()
    if !backup.hasMarks { markForBackup() }
    let origin: BackupOrigin = BackupOrigin(replid: "\(history.replid)", cluster: leads ? clusterID ?? "-" : "-")
    var turn: BackupTurn = BackupTurn(number: backup.turn, origin: origin, logEnd: engine.log.endOffset, now: now, rules: backupRules)
    turn.formerReplid = history.secondReplidOffset < 0 ? "" : "\(history.replid2)"
    turn.fullSyncs = downstream.fullSyncs
    guard leads else { return turn }
    guard let machine = quorum?.machine, let committed = machine.committed else { return nil }
    turn.epoch = Int64(clamping: leadingEpoch ?? 0)
    turn.committed = committed
    turn.hasLease = machine.holdsLease(now: steadyTime)
    return turn
  }

  private var backupRules: BackupRules {
    var rules: BackupRules = BackupRules()
    rules.keepMilliseconds = 1000 * Int64(configuration.backup.keepSeconds)
    rules.bytesMax = configuration.backup.bytesMax
    rules.verifyMilliseconds = 1000 * Int64(configuration.backup.verifySeconds)
    rules.replaces = configuration.backup.replaces
    return rules
  }

  /// How this node's data relate to a backup that ends with `tip`.
  package func relation(to tip: BackupObject, _ origin: BackupOrigin) -> BackupRelation {
    let isKept: Bool = tip.end >= logBounds?.reach ?? .max
    let isCurrent: Bool = origin.replid == "\(history.replid)"
    if leads, let lineage = quorum?.ancestry.lineage, lineage.cluster == origin.cluster {
      let position: QuorumPosition = QuorumPosition(historyEpoch: UInt64(tip.run.epoch), offset: tip.end)
      guard position.historyEpoch < leadingEpoch ?? 0 || isCurrent, tip.end <= engine.log.endOffset, !lineage.lacks(position) else {
        return .behind
      }
      return isKept && lineage.continues(position) ? .continues : .ahead
    }
    guard isCurrent || origin.replid == "\(history.replid2)" else { return .unrelated }
    guard tip.end <= (isCurrent ? engine.log.endOffset : history.secondReplidOffset - 1) else { return .behind }
    return isKept ? .continues : .ahead
  }

  package func beginBackupSnapshot(now: Int64) -> RDBJob {
    setTime(max(now, self.now))
    engine.effects.commit()
    afterCommands()
    markForBackup()
    return makeJob(isAOFBase: false, isForked: false)
  }

  /// Fields of INFO, with the prefix `tern_backup_`.
  var backupFields: [(String, String)] {
    guard backup.isOn else { return [] }
    guard !isReplica else { return [("status", "ok"), ("writing", "0")] }
    let status: BackupStatus = backup.status
    var fields: [(String, String)] = [("status", status.word), ("writing", status.isWriting ? "1" : "0")]
    if let error = status.error { fields.append(("error", oneLine(error))) }
    fields += [("lag_seconds", "\(backup.lag(now: now) / 1000)"), ("bytes", "\(status.byteCount)")]
    if let verifiedAt = status.verifiedAt { fields.append(("verified_age_seconds", "\(max(0, now - verifiedAt) / 1000)")) }
    return fields
  }

  // MARK: restoring

  /// Where the data of the files ended; nil if they do not say.
  package var loadedPosition: BackupClaims.Position? { persistence.loaded.position }

  /// Restored data belong to no history and to no cluster.
  package func forgetRestoredOrigin() {
    quorum?.loaded = QuorumNode.Loaded()
    quorum?.ancestry = Ancestry()
    backup.forgetMarks()
    if persistence.loaded.position.take() != nil { renewHistory() }
    // So that the first files say which part of the backup they have.
    if quorum == nil, !configuration.backup.directory.isEmpty { startLogging() }
  }
}
