internal import Synchronization
internal import TernDrivers
internal import TernEngine
internal import TernNode

#if Metrics
  internal import Metrics
#endif

/// The figures of INFO under dotted names, for swift-metrics. Documented in <doc:Metrics>.
enum NodeMetrics {
  /// The metric's name, and INFO's field.
  static let list: [(name: String, field: String)] = [
    ("tern.uptime.seconds", "uptime_in_seconds"),
    ("tern.clients.connected", "connected_clients"), ("tern.clients.blocked", "blocked_clients"),
    ("tern.clients.received", "total_connections_received"), ("tern.clients.rejected", "rejected_connections"),
    ("tern.memory.used.bytes", "used_memory"), ("tern.memory.resident.bytes", "used_memory_rss"),
    ("tern.memory.limit.bytes", "maxmemory"), ("tern.capacity.memory.percent", "capacity_memory_percent"),
    ("tern.capacity.load.percent", "capacity_load_percent"), ("tern.memory.charged.bytes", "tern_memory_charged_bytes"),
    ("tern.commands.processed", "total_commands_processed"), ("tern.commands.per_second", "instantaneous_ops_per_sec"),
    ("tern.commands.reads.per_second", "instantaneous_reads_per_sec"),
    ("tern.commands.writes.per_second", "instantaneous_writes_per_sec"),
    ("tern.commands.errors", "total_error_replies"),
    ("tern.program.calls", "program_calls"),
    ("tern.network.input.bytes", "total_net_input_bytes"), ("tern.network.output.bytes", "total_net_output_bytes"),
    ("tern.keys.hits", "keyspace_hits"), ("tern.keys.misses", "keyspace_misses"), ("tern.keys.expired", "expired_keys"),
    ("tern.keys.evicted", "evicted_keys"),
    ("tern.replication.offset", "master_repl_offset"), ("tern.replication.replicas", "connected_slaves"),
    ("tern.replication.full_syncs", "sync_full"), ("tern.replication.partial_syncs", "sync_partial_ok"),
    ("tern.persistence.unsaved_changes", "rdb_changes_since_last_save"),
    ("tern.persistence.log.bytes", "aof_current_size"),
    ("tern.check.problems", "tern_check_problems"), ("tern.backup.lag.seconds", "tern_backup_lag_seconds"),
    ("tern.check.differing_members", "tern_check_differing_members"),
    ("tern.backup.verified_age.seconds", "tern_backup_verified_age_seconds"),
    ("tern.backup.bytes", "tern_backup_bytes"),
    ("tern.cpu.user.seconds", "used_cpu_user"), ("tern.cpu.system.seconds", "used_cpu_sys"),
    ("tern.cluster.has_leader", "tern_has_leader"), ("tern.cluster.is_leader", "tern_is_leader"),
    ("tern.cluster.voters", "tern_voters"),
    ("tern.cluster.failure_tolerance", "tern_failure_tolerance"),
    ("tern.cluster.leader_changes", "tern_leader_changes"),
    ("tern.commits.count", "tern_commit_count"), ("tern.commits.seconds", "tern_commit_seconds"),
    ("tern.commits.slow", "tern_commit_slow"),
    ("tern.commits.uncertain", "tern_unacknowledged_replies"), ("tern.commits.lease_stalls", "tern_read_lease_stalls"),
    ("tern.syncs.count", "tern_sync_count"), ("tern.syncs.seconds", "tern_sync_seconds"),
    ("tern.syncs.slow", "tern_sync_slow"),
    ("tern.transactions.conflicts", "tern_conflicts"), ("tern.records.unreadable", "tern_unreadable_records"),
  ]

  static let sections = ["server", "clients", "memory", "persistence", "stats", "replication", "cpu", "tern"]

  private static let differsPrefix: String = "tern.check.differs."

  /// A member's name becomes a dimension, since a backend would otherwise keep one metric for each member ever seen.
  static func gauge(forFigure name: String) -> (label: String, dimensions: [(String, String)]) {
    guard name.hasPrefix(differsPrefix) else { return (name, []) }
    return (String(differsPrefix.dropLast()), [("member", String(name.dropFirst(differsPrefix.count)))])
  }

  static func figures(of core: NodeCore) -> [String: Double] {
    var figures: [String: Double] = [:]
    for record in core.engine.table.customRecords where record.calls > 0 {
      figures["tern.command.\(record.fullName).calls"] = Double(record.calls)
      figures["tern.command.\(record.fullName).failed"] = Double(record.failed)
      figures["tern.command.\(record.fullName).seconds"] = Double(record.nanoseconds) / 1e9
    }
    let info: InfoText = InfoText(core.info(InfoSections(sections)))
    for (name, field) in list { figures[name] = info.number(field) }
    for reason in MemoryBudget.Reason.allCases {
      figures["tern.writers.waited.\(reason.rawValue).seconds"] = info.number(reason.infoField)
    }
    for difference in core.quorum?.comparison.findings.unresolved?.differences ?? [] {
      figures[differsPrefix + difference.member] = 1
    }
    if core.quorum != nil {
      for name in LeaseReport.names { figures["tern.read_lease.\(name)"] = info[LeaseReport.infoField] == name ? 1 : 0 }
    }
    return figures
  }
}

extension Node {
  /// The current values of the metrics that are sent to swift-metrics, by name. Metrics that do not apply to this node
  /// are omitted, such as the log's size on a node without a log.
  ///
  /// When a metric stops applying, the node sets its gauge in swift-metrics to zero and destroys the gauge. For
  /// example, this happens to the backup's lag when a leader becomes a follower.
  ///
  /// - Throws: ``TernError/Code/reentrant``, ``TernError/Code/notRunning``.
  public var figures: [String: Double] {
    get throws(TernError) {
      try enterCoreTyped(refuses: false) { core in NodeMetrics.figures(of: core) }
    }
  }

  /// Sends the figures every `interval` while the node runs.
  func startMetrics(every interval: Duration?, label: String?) {
    #if Metrics
      guard let interval else { return }
      metricsTask.withLock { task in
        task = Task { [host] in
          let dimensions = label.map { [("node", $0)] } ?? []
          var gauges: [String: Gauge] = [:]
          while !Task.isCancelled {
            guard host.isServing else { return }
            guard host.reserveLock() else {
              try? await Task.sleep(for: .milliseconds(10))
              continue
            }
            let figures = host.withCore { NodeMetrics.figures(of: $0) }
            for (name, gauge) in gauges where figures[name] == nil {
              // Some backends keep reporting the last value of a destroyed gauge.
              gauge.record(0)
              gauge.destroy()
              gauges[name] = nil
            }
            for (name, value) in figures {
              let gauge: (label: String, dimensions: [(String, String)]) = NodeMetrics.gauge(forFigure: name)
              gauges[name] = Gauge(label: gauge.label, dimensions: dimensions + gauge.dimensions)
              gauges[name]?.record(value)
            }
            try? await Task.sleep(for: min(interval, .longest))
          }
        }
      }
    #endif
  }

  func stopMetrics() { metricsTask.withLock { $0?.cancel() } }
}
