package import TernBackup
internal import TernEngine
internal import TernFormats
internal import TernQuorum
internal import TernReplication

/// A node's role, history and settings, in the terms of its backup. Use it under the node's lock.
package struct BackupView {
  private let node: NodeCore

  package init(_ node: NodeCore) { self.node = node }

  var mayWrite: Bool {
    !node.isReplica && node.loading == nil && (node.clusterWait == nil || node.leads)
      && !node.engine.gates.contains(.emptyStart)
  }

  /// nil for a leader that has committed nothing yet.
  func leadership(now: Int64) -> BackupLeadership? {
    let origin: BackupOrigin = BackupOrigin(
      replid: "\(node.history.replid)", cluster: node.leads ? node.clusterID ?? "-" : "-")
    var leadership: BackupLeadership = BackupLeadership(
      number: node.backup.leadershipNumber, origin: origin, logEnd: node.engine.log.endOffset, now: now, rules: rules)
    leadership.formerReplid = node.history.secondReplidOffset < 0 ? "" : "\(node.history.replid2)"
    leadership.fullSyncs = node.downstream.fullSyncs
    let budget: MemoryBudget = node.memoryBudget
    leadership.freeBytes = budget.freeBytes
    leadership.affordsSnapshot = budget.affordsSnapshots
    guard node.leads else { return leadership }
    guard let machine = node.quorum?.machine, let committed = machine.committed else { return nil }
    leadership.epoch = Int64(clamping: node.leadingEpoch ?? 0)
    leadership.committed = committed
    leadership.hasLease = machine.holdsLease(now: node.steadyTime)
    return leadership
  }

  private var rules: BackupRules {
    var rules: BackupRules = BackupRules()
    rules.keepMilliseconds = 1000 * Int64(node.configuration.backup.keepSeconds)
    rules.bytesMax = node.configuration.backup.bytesMax
    rules.verifyMilliseconds = 1000 * Int64(node.configuration.backup.verifySeconds)
    rules.replaces = node.configuration.backup.replaces
    return rules
  }

  /// How this node's data relate to a backup that ends with `tip`.
  package func relation(to tip: BackupObject, _ origin: BackupOrigin) -> BackupRelation {
    let isKept: Bool = tip.end >= node.logBounds?.reach ?? .max
    let isCurrent: Bool = origin.replid == "\(node.history.replid)"
    if node.leads, let lineage = node.quorum?.ancestry.lineage, lineage.cluster == origin.cluster {
      let position: QuorumPosition = QuorumPosition(historyEpoch: UInt64(tip.run.epoch), offset: tip.end)
      guard position.historyEpoch < node.leadingEpoch ?? 0 || isCurrent, tip.end <= node.engine.log.endOffset,
        !lineage.lacks(position)
      else {
        return .behind
      }
      return isKept && lineage.continues(position) ? .continues : .ahead
    }
    guard isCurrent || origin.replid == "\(node.history.replid2)" else { return .unrelated }
    guard tip.end <= (isCurrent ? node.engine.log.endOffset : node.history.secondReplidOffset - 1) else {
      return .behind
    }
    return isKept ? .continues : .ahead
  }

  var isFailing: Bool { error != nil }
  /// The backup has this node's data, and follows its writes.
  var isCurrent: Bool { !isFailing && node.backup.status.word == "ok" }

  /// Completes the doctor's sentence "This node …". Nil unless the backup fails, or waits for the previous writer.
  var finding: String? {
    guard isFailing else {
      guard node.backup.status.isObservingWriter else { return nil }
      return "has not begun its backup, because it must first see that the previous writer has stopped. "
        + "Keep this node running until tern_backup_status is ok"
    }
    let problem: String = node.isReplica ? "could not continue the backup as the leader" : "cannot write its backup"
    return problem + ". See tern_backup_error in its INFO"
  }

  private var error: String? {
    node.backup.watchdog.error ?? (node.isReplica ? node.backup.status.probeError : node.backup.status.error)
  }

  /// Fields of INFO, with the prefix `tern_backup_`.
  var fields: [(String, String)] {
    guard node.backup.isOn else { return [] }
    return statusFields + (node.backup.restorePoint.map { [("restore_point", $0)] } ?? [])
  }

  private var statusFields: [(String, String)] {
    let failure: [(String, String)] = error.map { [("error", oneLine($0))] } ?? []
    guard !node.isReplica else { return [("status", failure.isEmpty ? "ok" : "err"), ("writing", "0")] + failure }
    let status: BackupStatus = node.backup.status
    let word: String = failure.isEmpty ? status.word : "err"
    var fields: [(String, String)] = [("status", word), ("writing", status.isWriting ? "1" : "0")] + failure
    fields += [("lag_seconds", "\(node.backup.lag(now: node.now) / 1000)"), ("bytes", "\(status.byteCount)")]
    if let verifiedAt = status.verifiedAt {
      fields.append(("verified_age_seconds", "\(max(0, node.now - verifiedAt) / 1000)"))
    }
    return fields
  }
}
