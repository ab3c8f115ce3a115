internal import TernBackup
internal import TernEngine
internal import TernReplication

/// The doctor's verdict on a node without a quorum. It judges the disk, the memory and the backup. Each finding is a
/// predicate that follows "This node".
extension NodeStatus {
  /// The verdict, and then one line for each finding.
  var diagnosisWithoutQuorum: [String] {
    let findings: [String?] = [replicaRisk, failoverRisk, syncRisk, directoryRisk, memoryRisk, backupRisk]
    let risks: [String] = findings.compactMap(\.self)
    if let refusal: String = writeRefusal {
      return ["DOWN: this node takes no writes, because it \(refusal)."] + risks.map { "This node \($0)." }
    }
    guard let gravest: String = risks.first else {
      return ["SAFE: this node syncs each write to its disk, and its backup works. No other node can take over."]
    }
    return ["AT RISK: this node \(gravest)."] + risks.dropFirst().map { "This node \($0)." }
  }

  /// Why a primary refuses every write, even a deletion, because of its disk.
  var diskRefusal: String? {
    guard !node.isReplica, node.engine.gates.contains(.diskError) else { return nil }
    if let lostLog: String = node.lostLogText { return lostLog }
    guard let failure: String = node.aof.writeFailure else { return "cannot save to its disk. Its log says why" }
    return "cannot write to its disk (\(oneLine(failure))). Free some space, or repair the disk"
  }

  private var writeRefusal: String? {
    guard !node.isReplica else { return nil }
    if let diskRefusal { return diskRefusal }
    if node.isMemoryFull { return "is out of memory. \(node.memoryLimit.remedy)" }
    return node.engine.gates.contains(.tooFewReplicas) ? "has fewer replicas than min-replicas-to-write" : nil
  }

  private var failoverRisk: String? {
    guard node.isReplica || !node.downstream.replicas.isEmpty else { return nil }
    return "has no quorum, so a failover can lose acknowledged writes. It \(reasonForNoQuorum). For automatic failover "
      + "without loss, run three instances with tern-join, or three of Tern's sentinels"
  }

  private var syncRisk: String? {
    let configuration: Configuration = node.configuration
    if !configuration.keepsData {
      return "keeps its data only in memory. Give it a directory, and set 'appendonly yes'"
    }
    if !configuration.appendonly {
      return "keeps only snapshots, so a crash loses the writes since the last one. Set 'appendonly yes'"
    }
    if !node.aof.isOn { return "has not finished the first files of its log, so a crash can lose writes" }
    guard configuration.appendfsync != .always else { return nil }
    return "acknowledges writes before they are on its disk. Set 'appendfsync always'"
  }

  private var directoryRisk: String? {
    node.aof.isOn && node.lostLogText == nil ? node.checks.directory.problem?.text(isMember: false) : nil
  }

  private var replicaRisk: String? {
    node.safeStart.waitingReason.map { "lacks writes that a replica has: \($0)" }
  }

  private var memoryRisk: String? {
    let budget: MemoryBudget = node.memoryBudget
    let nearsLimit: Bool = budget.nearsMaxmemory && node.configuration.maxmemoryPolicy == .noeviction
    return (nearsLimit || budget.lacksReserve) && !node.isMemoryFull ? Preflight.memoryDefect : nil
  }

  private var backupRisk: String? {
    let backup: BackupView = BackupView(node)
    if let finding: String = backup.finding { return finding }
    guard failoverRisk == nil, node.configuration.keepsData else { return nil }
    guard node.backup.isOn else {
      return "has no backup, so its disk has the only copy of the data. Set tern-backup-dir (TERN_BACKUP)"
    }
    return backup.isCurrent ? nil : "has not finished the first snapshot of its backup"
  }
}
