import TernQuorum
import TernWire

extension SentinelCore {
  /// An instance as SENTINEL MASTERS, REPLICAS and SENTINELS show it, with redis-sentinel's fields in its order.
  func report(_ group: MonitoredGroup, _ ref: InstanceRef) -> RESPValue {
    let (instance, now) = (group[ref], context.now)
    var fields: [RESPValue.KeyValue] = []
    func add(_ name: String, _ value: String) { fields.append(.init(key: Self.bulk(name), value: Self.bulk(value))) }
    func since(_ time: Int64?) -> String { "\(time.map { now - $0 } ?? 0)" }
    let link = context.links[instance.link]
    add("name", instance.name)
    add("ip", context.announced(instance.address))
    add("port", "\(instance.address.port)")
    add("runid", instance.runID ?? "")
    add("flags", flags(group, ref, link).joined(separator: ","))
    add("link-pending-commands", "\(link?.commands?.pending.count ?? 0)")
    add("link-refcount", "\(link?.users.count ?? 0)")
    if ref == .primary, group.isFailoverInProgress { add("failover-state", group.failoverState) }
    add("last-ping-sent", since(link?.activePing))
    add("last-ok-ping-reply", since(link?.lastAvailable))
    add("last-ping-reply", since(link?.lastPong))
    if instance.isSubjectivelyDown { add("s-down-time", since(instance.down.since)) }
    if ref == .primary, group.isObjectivelyDown { add("o-down-time", since(group.objectiveDown.since)) }
    add("down-after-milliseconds", "\(group.settings.downAfter)")
    if instance.role != .sentinel {
      add("info-refresh", since(instance.info.received))
      add("role-reported", instance.info.role.word)
      add("role-reported-time", since(instance.info.roleSince))
    }
    switch instance.role {
    case .primary:
      let settings = group.settings
      add("config-epoch", "\(group.configEpoch)")
      add("num-slaves", "\(group.replicas.count)")
      add("num-other-sentinels", "\(group.sentinels.count)")
      add("quorum", "\(settings.quorum)")
      add("failover-timeout", "\(settings.failoverTimeout)")
      add("parallel-syncs", "\(settings.parallelSyncs)")
      if let script = settings.notificationScript { add("notification-script", script) }
      if let script = settings.clientReconfigScript { add("client-reconfig-script", script) }
      // Redis does not have these: the reason why there is no failover, and the members of a quorum.
      if let refusal = group.refusal { add("failover-refusal", refusal) }
      if let membership = group.membership {
        add("tern-durability", "quorum")
        add("tern-members", membership.names.joined(separator: " "))
        add("tern-copies", "\(membership.copies)")
      } else if group.isGuarded {
        let members: [String] = group.primary.quorum?.members ?? []
        add("tern-durability", "auto")
        add("tern-members", members.map(group.watch.nodes.describe).joined(separator: " "))
      }
    case .replica:
      let replication = instance.replication
      add("master-link-down-time", "\(replication.linkDownTime)")
      add("master-link-status", replication.isLinkUp ? "ok" : "err")
      add("master-host", replication.primaryHost ?? "?")
      add("master-port", "\(replication.primaryPort)")
      add("slave-priority", "\(replication.priority)")
      add("slave-repl-offset", "\(replication.offset)")
      add("replica-announced", replication.isAnnounced ? "1" : "0")
    case .sentinel:
      add("last-hello-message", since(instance.opinion.lastHello))
      add("voted-leader", instance.opinion.votedLeader ?? "?")
      add("voted-leader-epoch", "\(instance.opinion.votedLeaderEpoch)")
    }
    if let quorum = instance.quorum {
      add("tern-state", quorum.state.rawValue)
      add("tern-epoch", "\(quorum.epoch)")
      add("tern-promise", "\(quorum.promise)")
      add("tern-trusted", quorum.isTrusted ? "1" : "0")
      if !quorum.refusal.isEmpty { add("tern-refusal", quorum.refusal) }
    }
    return .map(fields)
  }

  private func flags(_ group: MonitoredGroup, _ ref: InstanceRef, _ link: InstanceLink?) -> [String] {
    let instance = group[ref]
    var flags: [String] = []
    if instance.isSubjectivelyDown { flags.append("s_down") }
    if ref == .primary, group.isObjectivelyDown { flags.append("o_down") }
    flags.append(instance.role.word)
    if link?.isDisconnected(role: instance.role) ?? true { flags.append("disconnected") }
    if instance.opinion.saysPrimaryIsDown { flags.append("master_down") }
    if ref == .primary, group.isFailoverInProgress { flags.append("failover_in_progress") }
    if group.failover?.phase.promoted == instance.id { flags.append("promoted") }
    switch instance.reconfiguration {
    case .none: break
    case .sent: flags.append("reconf_sent")
    case .inProgress: flags.append("reconf_inprog")
    case .done: flags.append("reconf_done")
    }
    if ref == .primary, group.failover?.mode.isByCommand == true { flags.append("force_failover") }
    if instance.down.isScriptKillSent { flags.append("script_kill_sent") }
    if instance.down.rebootSince != nil { flags.append("master_reboot") }
    return flags
  }

  /// An entry of SENTINEL PENDING-SCRIPTS.
  func report(_ job: ScriptQueue.Job) -> RESPValue {
    var fields: [RESPValue.KeyValue] = [
      .init(key: Self.bulk("argv"), value: .array(([job.path] + job.arguments).map { Self.bulk($0) }))
    ]
    func add(_ name: String, _ value: String) { fields.append(.init(key: Self.bulk(name), value: Self.bulk(value))) }
    switch job.state {
    case .waiting(let notBefore):
      add("flags", "scheduled")
      add("pid", "0")
      add("run-delay", "\(max(0, (notBefore ?? context.now) - context.now))")
    case .running(let since, let processID, _):
      add("flags", "running")
      add("pid", "\(processID)")
      add("run-time", "\(context.now - since)")
    }
    add("retry-num", "\(job.attempts)")
    return .map(fields)
  }

  /// INFO's Sentinel section, as of the latest event.
  package func informationSection() -> String {
    let tilt = context.tiltSince.map { (context.now - $0) / 1000 } ?? -1
    var lines = [
      "# Sentinel", "sentinel_masters:\(groups.count)", "sentinel_tilt:\(context.isTilted ? 1 : 0)",
      "sentinel_tilt_since_seconds:\(tilt)",
      "sentinel_running_scripts:\(context.scripts.runningCount)",
      "sentinel_scripts_queue_length:\(context.scripts.jobs.count)",
      "sentinel_simulate_failure_flags:\(context.simulatedFailures.flags)", "\(Self.kindField):1",
      "\(Self.recordsField):1",
    ]
    for (n, group) in groups.enumerated() {
      let status = group.isObjectivelyDown ? "odown" : group.primary.isSubjectivelyDown ? "sdown" : "ok"
      lines.append(
        """
        master\(n):name=\(group.name),status=\(status),\
        address=\(context.announced(group.primary.address)):\(group.primary.address.port),
        """
          + "slaves=\(group.replicas.count),sentinels=\(group.sentinels.count + 1)")
      if let membership = group.membership, !membership.names.isEmpty {
        lines.append("\(Self.membersField)\(n):\(group.name) \(membership.words.joined(separator: " "))")
      }
      if group.isGuarded { lines.append("\(Self.guardedField)\(n):\(group.name) \(group.watch.epoch)") }
      if let refusal = group.refusal {
        lines.append("\(Self.refusalField)\(n):" + String(refusal.map { $0.isNewline ? " " : $0 }))
      }
    }
    return lines.map { $0 + "\r\n" }.joined()
  }

  /// A field in INFO's Sentinel section, followed by a number. It has the reason why a failover of that master is
  /// refused.
  private static let refusalField = "sentinel_tern_failover_refusal"
}
