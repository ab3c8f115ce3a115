package import TernEngine
package import TernPersistence
import TernQuorum
internal import TernReplication

/// Connects the backup and the checks to the log and the quorum.
extension NodeCore {
  static let checkChannel: String = "__tern:check"
  static let timeChannel: String = "__tern:time"

  func markForBackup() {
    if let warning = backup.mark(engine.log.endOffset, now: now, isReplica: isReplica, hasQuorum: quorum != nil) { log(.warning, warning) }
  }

  package func startBackup(now: Int64) {
    setTime(now)
    backup.isOn = true
    // A replica's log begins with its link.
    if !isReplica { startLogging() }
    markForBackup()
  }

  /// The leader of a quorum logs the time after the first writes of each millisecond, with the offset at which they began. So its successor
  /// knows when they happened, even if it has received them late, or has loaded them from its files.
  func stampLog() {
    guard dataEnd > backup.stamp.offset else { return }
    if now != backup.stamp.time { appendMessage("\(backup.stamp.offset) \(now)", on: Self.timeChannel) }
    backup.stamp = LogMark(offset: engine.log.endOffset, time: now)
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

  package func beginBackupSnapshot(now: Int64) -> RDBJob {
    setTime(max(now, self.now))
    engine.effects.commit()
    afterCommands()
    markForBackup()
    return makeJob(isAOFBase: false, isForked: false)
  }

  /// Restored data belong to no history and to no cluster.
  package func forgetRestoredOrigin() {
    quorum?.loaded = QuorumNode.Loaded()
    quorum?.ancestry = Ancestry()
    backup.forgetMarks()
  }

  // MARK: checks

  /// Called at each tick.
  func advanceChecks() {
    if let reason = checks.takeOutvoting() { stepQuorum { $0.leaveHistory(reason) } }
    concludeComparisonIfDue()
    if checks.isDue(every: configuration.ternCheckInterval) { beginCheck(bytesPerSecond: configuration.ternCheckRate) }
  }

  func beginCheck(bytesPerSecond: Int) {
    guard checks.begin(bytesPerSecond: bytesPerSecond), leads else { return }
    engine.effects.commit()
    checks.beginComparison(id: engine.log.endOffset)
    appendMessage("digest \(engine.log.endOffset)", on: Self.checkChannel)
  }

  /// The data in memory were intact when they were loaded, so new files repair the damage.
  ///
  /// - Parameters:
  ///   - log: the damage in the append-only file
  ///   - snapshot: that in the RDB file
  ///   - failure: why the check could not be completed
  package func filesChecked(log damagedLog: String?, snapshot: String?, failure: String?, now: Int64) {
    setTime(now)
    checks.filesRead(problems: [damagedLog, snapshot, failure].compactMap(\.self), areRewritten: failure == nil)
    if damagedLog != nil, aof.isOn { aof.rewriting.isScheduled = true }
    if snapshot != nil { persistence.isScheduled = true }
    checks.endIfComplete(now: now)
    afterEvent()
  }

  /// - Parameter digest: nil if it was not completed
  package func dataDigested(id: Int64, _ snapshot: Snapshot, digest: UInt64?, now: Int64) {
    setTime(now)
    engine.release(snapshot)
    if let own = quorum?.configuration.own, checks.noteOwn(digest, id: id, as: own) {
      concludeComparisonIfDue()
    } else if let digest, upstream.isConnected {
      effects.append(.sendPrimary(link: upstream.link, RESPCommand.encode("REPLCONF", "tern-digest", "\(id)", "\(digest)")))
    }
    afterEvent()
  }

  private func concludeComparisonIfDue() {
    guard let quorum, let different = checks.conclude(in: quorum, leads: leads) else { return }
    for name in different {
      engine.effects.commit()
      appendMessage("differs \(name)", on: Self.checkChannel)
    }
    checks.endIfComplete(now: now)
  }
}
