package import TernWire

/// The output of INFO replication and ROLE, with the names and in the order of Redis 7.0.
package struct ReplicationInfo {
  package var history: ReplicationHistory
  /// The available part of the log; nil while nothing is logged.
  package var log: LogBounds?
  package var now: Int64
  /// `replica-priority`.
  package var replicaPriority = 100
  /// `replica-read-only`.
  package var isReadOnly = true
  /// `replica-announced`.
  package var isAnnounced = true
  package var failoverState = "no-failover"
  /// A member of a quorum that neither leads nor follows. It appears as a replica without a primary.
  package var isIdle = false
  /// A command of the primary could not be applied. Tools only know the state of the link, so that is shown as down.
  package var hasDiverged: Bool = false
  /// The ids of replicas that have gone, although the machine does not know it yet.
  package var goneReplicas: [Int] = []

  package init(history: ReplicationHistory, log: LogBounds?, now: Int64) {
    self.history = history
    self.log = log
    self.now = now
  }

  /// Writes the fields that follow the heading `# Replication`.
  package func write(_ primary: DownstreamMachine, _ replica: UpstreamMachine, into info: inout InfoBuilder) {
    info.field("role", replica.isReplica || isIdle ? "slave" : "master")
    if let endpoint = replica.primary ?? (isIdle ? Self.nobody : nil) { writeLink(replica, endpoint, into: &info) }
    let replicas: [DownstreamMachine.Replica] = primary.replicas.filter { !goneReplicas.contains($0.id) }
    info.field("connected_slaves", replicas.count)
    if let good = primary.goodReplicas(now: now) { info.field("min_slaves_good_slaves", good) }
    for (number, other) in replicas.enumerated() {
      guard let state = other.infoState else { continue }
      // No field more: clients that look for replicas pass over a line that they cannot parse.
      info.field(
        "slave\(number)",
        """
        ip=\(other.shownAddress),port=\(other.listeningPort),state=\(state),offset=\(other.acknowledged),\
        lag=\(other.lagSeconds(now: now))
        """
      )
    }
    let bounds = primary.backlogIsActive ? log : nil
    info.field("master_failover_state", failoverState)
    info.field("master_replid", history.replid.description)
    info.field("master_replid2", history.replid2.description)
    info.field("master_repl_offset", primary.logEnd)
    info.field("second_repl_offset", history.secondReplidOffset)
    info.field("repl_backlog_active", bounds != nil)
    info.field("repl_backlog_size", primary.configuration.backlogBytes)
    info.field("repl_backlog_first_byte_offset", bounds.map { $0.start + 1 } ?? 0)
    info.field("repl_backlog_histlen", bounds.map { $0.end - $0.start } ?? 0)
    if let refusal = primary.refusal { info.field("tern_refusal", refusal) }
  }

  /// Fields that redis-server does not have, for INFO's section about Tern.
  package func ownLines(_ primary: DownstreamMachine) -> [String] {
    var lines = FullResyncReason.Kind.allCases.map {
      "sync_full_reason_\($0.rawValue):\(primary.fullSyncReasons[$0] ?? 0)"
    }
    let counts = primary.compression
    lines += [
      "sync_full_last_reason:\(primary.lastFullSyncReason ?? "")",
      "sync_full_under_way:\(primary.replicas.count { $0.group != nil })",
      "sync_full_waiting:\(primary.replicas.count { $0.phase == .waiting })",
      "sync_partial_from_disk:\(primary.partialSyncsFromDisk)",
      "repl_disk_log_first_byte_offset:\(primary.onDisk.map { $0.start + 1 } ?? 0)",
      "repl_lag_bytes_max:\(primary.lagBytesMax)",
      "repl_lag_dropped_replicas:\(primary.lagDrops)",
      "repl_compression_links:\(primary.replicas.count(where: \.isCompressed))",
      "repl_compression_raw_bytes:\(counts.rawBytes)",
      "repl_compression_wire_bytes:\(counts.wireBytes)",
      "repl_compression_ratio:\(Self.ratio(counts.rawBytes, counts.wireBytes))",
      "repl_compression_bypassed_bytes:\(counts.bypassedBytes)",
    ]
    for (number, other) in primary.replicas.enumerated() where other.isCompressed {
      lines.append("repl_compression_slave\(number):codec=lz4,raw_bytes=\(other.compression.rawBytes)")
    }
    return lines
  }

  /// How many raw bytes one byte on the wire carried, with two digits.
  static func ratio(_ raw: Int64, _ wire: Int64) -> String {
    guard wire > 0 else { return "1.00" }
    let hundredths = Int64((Double(raw) / Double(wire) * 100).rounded())
    return "\(hundredths / 100).\(hundredths % 100 < 10 ? "0" : "")\(hundredths % 100)"
  }

  package func role(_ primary: DownstreamMachine, _ replica: UpstreamMachine) -> RESPValue {
    func bulk(_ text: String) -> RESPValue { .bulkString(Array(text.utf8)) }
    guard let endpoint = replica.primary ?? (isIdle ? Self.nobody : nil) else {
      let online = primary.replicas.filter(\.isOnline).map { other in
        RESPValue.array([bulk(other.shownAddress), bulk("\(other.listeningPort)"), bulk("\(other.acknowledged)")])
      }
      return .array([bulk("master"), .integer(primary.logEnd), .array(online)])
    }
    return .array([
      bulk("slave"), bulk(endpoint.host), .integer(Int64(endpoint.port)),
      bulk(replica.isReplica ? replica.stateName : "connect"),
      .integer(replica.isConnected ? replica.appliedOffset ?? -1 : -1),
    ])
  }

  private static let nobody = ServerAddress(host: "none", port: 0)

  private func writeLink(_ replica: UpstreamMachine, _ endpoint: ServerAddress, into info: inout InfoBuilder) {
    info.field("master_host", endpoint.host)
    info.field("master_port", endpoint.port)
    info.field("master_link_status", replica.isConnected && !hasDiverged ? "up" : "down")
    info.field("master_last_io_seconds_ago", replica.lastIO.map { seconds(since: $0) } ?? -1)
    info.field("master_sync_in_progress", replica.isSyncing)
    // Redis prints 1 while there is nothing to count from.
    info.field("slave_read_repl_offset", replica.readOffset ?? 1)
    info.field("slave_repl_offset", replica.appliedOffset ?? 1)
    if let progress = replica.transferProgress {
      let total = progress.totalBytes ?? -1
      info.field("master_sync_total_bytes", total)
      info.field("master_sync_read_bytes", progress.readBytes)
      info.field("master_sync_left_bytes", total - progress.readBytes)
      info.field("master_sync_perc", Self.percentage(of: progress.readBytes, in: progress.totalBytes))
      info.field("master_sync_last_io_seconds_ago", seconds(since: progress.movedAt))
    }
    if !replica.isConnected {
      info.field("master_link_down_since_seconds", replica.downSince.map { seconds(since: $0) } ?? -1)
    }
    info.field("slave_priority", replicaPriority)
    info.field("slave_read_only", isReadOnly)
    info.field("replica_announced", isAnnounced)
  }

  /// `%.2f` of a percentage. Before the RDB's size is known Redis divides by -1, and prints a negative zero.
  static func percentage(of part: Int64, in total: Int64?) -> String {
    guard let total else { return "-0.00" }
    guard total > 0 else { return "0.00" }
    let hundredths = Int64((Double(part) / Double(total) * 10_000).rounded())
    let rest = hundredths % 100
    return "\(hundredths / 100).\(rest < 10 ? "0" : "")\(rest)"
  }

  private func seconds(since time: Int64) -> Int64 { max(0, now - time) / 1000 }
}

extension DownstreamMachine.Replica {
  /// How long ago it last acknowledged something; 0 while it is being synced.
  package func lagSeconds(now: Int64) -> Int64 { isOnline ? max(0, now - acknowledgedAt) / 1000 : 0 }

  /// As INFO names it; nil for a replica that it leaves out.
  package var infoState: String? {
    switch phase {
    case .waiting, .preparing, .transferring(_, .endMark): "wait_bgsave"
    // A file is sent when it is complete, with Redis.
    case .transferring(_, .length): isEncoded ? "send_bulk" : "wait_bgsave"
    case .online: "online"
    case .transmitted: nil
    }
  }
}
