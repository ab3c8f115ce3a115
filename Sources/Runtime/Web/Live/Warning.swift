internal import TernDrivers
internal import TernEngine
internal import TernNode

/// Something about a node that should be changed, and how.
struct Warning: Sendable {
  var id: String
  var isUrgent = true
  var text: String
  var remedy: String

  var json: JSON {
    ["id": .string(id), "level": isUrgent ? "warning" : "note", "text": .string(text), "remedy": .string(remedy)]
  }

  static func all(_ host: NodeHost, _ info: InfoText, _ clusters: [Cluster]) -> [Warning] {
    var warnings = host.isSentinel ? [] : persistence(host, info) + safety(info) + memory(info)
    if let warning = port(host) { warnings.append(warning) }
    for cluster in clusters { warnings += members(cluster) }
    return warnings
  }

  private static func port(_ host: NodeHost) -> Warning? {
    let (warning, isOpen, isProtected) = host.withCore {
      ($0.status.openPortWarning, !$0.engine.access.requiresLogin, $0.configuration.protectedMode)
    }
    guard let warning else { return nil }
    if isOpen { return isProtected ? nil : Warning(id: "open-port", text: warning, remedy: "CONFIG SET requirepass …") }
    return Warning(id: "plain-port", isUrgent: false, text: warning, remedy: "Set 'tls-port', and 'port' to 0.")
  }

  private static func persistence(_ host: NodeHost, _ info: InfoText) -> [Warning] {
    var warnings: [Warning] = []
    let savesNothing = host.withCore { $0.configuration.savePoints.points.isEmpty }
    if info["aof_enabled"] == "0", savesNothing {
      warnings.append(
        Warning(
          id: "no-persistence", text: "Nothing is written to the disk: the data are lost when this process ends.",
          remedy: "CONFIG SET appendonly yes"))
    }
    if info["rdb_last_bgsave_status"] == "err" {
      warnings.append(
        Warning(id: "save-failed", text: "The last save failed. The log has the reason.", remedy: "BGSAVE"))
    }
    if info["aof_last_write_status"] == "err" {
      warnings.append(
        Warning(
          id: "log-failed", text: "The append-only file cannot be written: the disk may be full.",
          remedy: "Free space on the disk."))
    }
    return warnings
  }

  private static func safety(_ info: InfoText) -> [Warning] {
    var warnings: [Warning] = []
    let haveMembersDiffered: Bool = info.number("tern_check_differing_members") ?? 0 > 0
    if let alarm = info["tern_alarm"], haveMembersDiffered || alarm.hasPrefix("the members' data") {
      warnings.append(Warning(id: "alarm", text: "Alarm: \(alarm).", remedy: "TERN DOCTOR"))
    } else if let alarm = info["tern_alarm"] {
      warnings.append(
        Warning(
          id: "alarm", text: "This member does not follow its leader: \(alarm).", remedy: "TERN DISCARD or TERN RECOVER"
        ))
    }
    if let error = info["tern_backup_error"] {
      warnings.append(
        Warning(
          id: "backup-failed", text: "The backup fails: \(error)", remedy: "Repair its store. It then catches up."))
    }
    if info["tern_check_status"] == "err" {
      let results: String = ["files", "members"].compactMap { name in
        info["tern_check_" + name].map { "\(name): \($0)" }
      }.joined(
        separator: "; ")
      warnings.append(
        Warning(id: "check-failed", text: "The last check found a problem. \(results)", remedy: "TERN CHECK"))
    }
    return warnings
  }

  private static func memory(_ info: InfoText) -> [Warning] {
    func bytes(_ field: String) -> Int { info[field].map { Int(clamping: UInt64($0) ?? 0) } ?? 0 }
    var process = ProcessMemory()
    process.systemBytes = bytes("total_system_memory")
    var sample = MemorySample(process)
    sample.account.usedBytes = bytes("used_memory")
    sample.account.maxmemory = bytes("maxmemory")
    let budget = MemoryBudget(sample)
    if budget.nearsMaxmemory, info["maxmemory_policy"] == "noeviction" {
      return [
        Warning(
          id: "memory-limit", text: "Nine tenths of 'maxmemory' are in use. Beyond it, writes are refused.",
          remedy: "CONFIG SET maxmemory …, or a maxmemory-policy that evicts keys")
      ]
    }
    if budget.needsMaxmemory {
      return [
        Warning(
          id: "system-memory", text: "The data use most of the machine's memory, and there is no limit.",
          remedy: "CONFIG SET maxmemory …")
      ]
    }
    return []
  }

  /// Two of anything cannot outvote a third.
  private static func members(_ cluster: Cluster) -> [Warning] {
    var warnings: [Warning] = []
    let prefix = cluster.name.map { "\($0): " } ?? ""
    if cluster.durability == "quorum", cluster.nodes.count == 2 {
      warnings.append(
        Warning(
          id: "two-members", text: "\(prefix)With two members, no write is acknowledged while one is down.",
          remedy: "Start a third instance."))
    }
    if (1...2).contains(cluster.sentinels.count) {
      let count = cluster.sentinels.count == 1 ? "is only one sentinel" : "are only two sentinels"
      warnings.append(
        Warning(
          id: "few-sentinels", text: "\(prefix)There \(count). When one is down, there is no failover.",
          remedy: "Run three sentinels, on different machines."))
    }
    let missing = cluster.nodes.filter { $0.condition == .down }.map(\.address)
    if !missing.isEmpty {
      warnings.append(
        Warning(
          id: "node-down", text: "\(prefix)\(missing.joined(separator: ", ")) cannot be reached.",
          remedy: "Start it again."))
    }
    return warnings
  }
}
