internal import TernEngine
import TernQuorum
internal import TernReplication

/// Checks once a second whether this member could vote and lead. The findings reach every doctor with the member's
/// status.
struct Preflight {
  static let memoryDefect: String = "has too little memory to spare. Give it more, or delete keys"
  private static let periodMilliseconds: Int64 = 1000

  /// The directives that change what clients get when another member leads.
  private static let compared: [String] = [
    "maxmemory", "maxmemory-policy", "maxclients", "min-replicas-to-write", "appendonly", "appendfsync", "databases",
    "proto-max-bulk-len",
    "notify-keyspace-events", "tern-forward", "tern-quorum-timeout", "tern-election-timeout", "tern-script-time-limit",
    "tern-script-memory-limit", "tern-script-undo-on-error", "tern-backup-keep",
  ]
  /// The directives that name a backup location or a mirror's target. Only their presence is compared, since members
  /// may reach one location by different names, and a name may contain a secret.
  private static let locationSettings: [String] = ["tern-backup-dir", "mirror-to"]

  /// The configuration or the users have changed since they were last described.
  var areSettingsStale: Bool = true
  private var dueAt: Int64 = .min
  private var outlook: Outlook = Outlook()
  /// The number of key followers. A new collection is reported at once, since it may keep a version from becoming
  /// final.
  private var followerCount: Int = 0
  private var lacksMemory: Bool = false
  private var directoryProblem: String?
  private var saveProblem: String?

  mutating func advance(_ node: NodeCore) {
    MirrorObstacles(node).describe(in: &outlook)
    outlook.dataBytesMax = node.reportedDataBytesMax
    outlook.outsideDigest = node.quorum?.outsideDigest
    outlook.hasSavePressure = node.isMemoryShort && node.memoryBudget.asksWritersToWait
    directoryProblem = node.checks.directory.problem?.text(isMember: true)
    saveProblem = node.quorum?.following.pressure.defect(now: node.steadyTime)
    if node.steadyTime >= dueAt || followerCount != node.engine.derived.followers.count {
      followerCount = node.engine.derived.followers.count
      outlook.collections = CollectionStatus.text(of: node.status.collections)
      outlook.commands = ProgramGap.text(ofCommands: node.engine.table.customRecords.compactMap { $0.custom?.name })
    }
    guard node.steadyTime >= dueAt else { return }
    dueAt = node.steadyTime + Self.periodMilliseconds
    if areSettingsStale { outlook.settings = Self.settings(of: node) }
    areSettingsStale = false
    gatherCautions(of: node)
    node.watchDirectory()
  }

  func addFindings(to local: inout LocalState) {
    local.outlook = outlook
    local.state.defect = local.state.defect ?? defect
  }

  private var defect: String? {
    if let directoryProblem { return directoryProblem }
    if let saveProblem { return saveProblem }
    return lacksMemory ? Self.memoryDefect : nil
  }

  private mutating func gatherCautions(of node: NodeCore) {
    let budget: MemoryBudget = node.memoryBudget
    var safeShare: String {
      "\(MemoryBudget.safePercent) % of its \(InfoBuilder.human(budget.sample.process.systemBytes)) of memory"
    }
    outlook.exceedsLimit = budget.exceedsMaxmemory
    lacksMemory = budget.lacksReserve
    let shortage: String? =
      if budget.isMaxmemoryTooHigh {
        "has a maxmemory above \(safeShare). Lower it, or add memory"
      } else if budget.usesReserve {
        "uses more than \(safeShare). Give it more soon"
      } else {
        nil
      }
    let lease: String? = node.readLeaseStanding.flatMap(LeaseReport.finding)
    let backup: String? = BackupView(node).finding
    outlook.hasBackupFailure = BackupView(node).isFailing && !node.isReplica
    let cautions: [String] = [node.housekeeping.writerWaits.finding(now: node.steadyTime), shortage, lease, backup]
      .compactMap(\.self)
    outlook.caution = cautions.isEmpty ? nil : cautions.joined(separator: ". It ")
  }

  private static func settings(of node: NodeCore) -> String {
    func value(_ name: String) -> String { printable(node.configuration.value(of: name) ?? []) }
    // Without the passwords, which a digest would expose to guessing.
    let users: [UInt8] = node.engine.access.sortedUsers.flatMap { $0.name + [0] + $0.limits + [$0.rights.isOn ? 0 : 1] }
    var pairs: [(name: String, value: String)] =
      compared.map { ($0, value($0)) } + locationSettings.map { ($0, value($0).isEmpty ? "" : "set") }
    pairs.append(("modules", node.modules.all.map(\.name).sorted().joined(separator: ",")))
    pairs.append(("users", "#" + printable(PasswordHash.of(users), count: 12)))
    return pairs.map { "\($0.name)=\($0.value.isEmpty ? "none" : $0.value)" }.joined(separator: " ")
  }
}
