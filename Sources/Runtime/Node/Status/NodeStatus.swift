package import TernEngine
import TernQuorum
internal import TernReplication

/// Describes a node to people and probes. It only reads.
package struct NodeStatus {
  let node: NodeCore

  /// Whether this node leads, and no successor can have been elected before this steady time.
  package func hasLed(until time: Int64) -> Bool {
    node.leaderAddress == .here && !(node.offersQuorum && node.lacksLease(time))
  }

  /// The fields of TERN STATUS, and of INFO (with the prefix `tern_`). Empty unless `tern-durability` is `quorum`.
  var quorumFields: [(String, String)] {
    guard let quorum = node.quorum else { return [] }
    let machine = quorum.machine
    let state =
      switch machine?.role {
      case .leading?: "leader"
      case .following?: "follower"
      case .idle?, nil: "idle"
      }
    let membership = machine?.membership ?? .unknown
    var fields: [(String, String)] = [
      ("durability", node.configuration.ternDurability.rawValue), ("state", state), ("epoch", "\(machine?.epoch ?? 0)"),
      ("promise", "\(machine?.promise.epoch ?? 0)"),
      ("history_epoch", "\(quorum.historyEpoch)"), ("member", quorum.configuration.own),
      ("members", membership.names.joined(separator: ",")), ("members_version", "\(membership.version)"),
      ("copies", "\(membership.copies)"),
      ("learner", machine?.promise.isLearner == true ? "1" : "0"),
      ("trusted", machine?.isTrusted == true ? "1" : "0"), ("boots", "\(machine?.promise.boots ?? 0)"),
    ]
    if node.leads {
      let lease =
        quorum.leadership.leaseEnd == .max ? Int64(quorum.configuration.leaseMilliseconds) : quorum.leadership.leaseEnd
      let left =
        quorum.leadership.leaseEnd == .max || quorum.leadership.leaseEnd == .min
        ? max(0, lease) : max(0, lease - node.steadyTime)
      fields.append(("commit_offset", "\(machine?.committed ?? -1)"))
      fields.append(("lease_ms", "\(left)"))
      if let learners = machine?.learners, !learners.isEmpty {
        fields.append(("learners", learners.joined(separator: ",")))
      }
    }
    fields.append(("elections", node.membersElect ? "members" : "sentinels"))
    if let counts = node.relay?.follower.counts {
      fields += [("follower_reads", "\(counts.reads)"), ("forwarded_commands", "\(counts.forwards)")]
    }
    if let standing: LeaseStanding = node.readLeaseStanding {
      fields.append(("read_lease", LeaseReport.name(of: standing)))
    }
    fields.append(("held_replies", "\(node.holding.queue.count)"))
    fields.append(("unacknowledged_replies", "\(quorum.refusals.unacknowledgedReplies)"))
    fields += [("log_cuts", "\(node.syncs.rejoining.cuts)"), ("reloads", "\(node.syncs.rejoining.reloads)")]
    if let refusal = quorum.refusals.text { fields.append(("refusal", oneLine(refusal))) }
    if let cluster = quorum.ancestry.lineage?.cluster { fields.append(("cluster_id", cluster)) }
    if let owed = machine?.promise.owed { fields.append(("owed", "epoch=\(owed.historyEpoch),offset=\(owed.offset)")) }
    if let alarm = quorum.alarm ?? quorum.comparison.findings.alarm { fields.append(("alarm", alarm)) }
    return fields
  }

  var replicationInfo: ReplicationInfo {
    var info = ReplicationInfo(history: node.history, log: node.logBounds, now: node.steadyTime)
    // 0 excludes the replica from promotion.
    info.hasDiverged = node.syncs.divergence != nil
    info.replicaPriority = node.hasMadeRoom || info.hasDiverged ? 0 : node.configuration.replicaPriority
    info.isReadOnly = node.configuration.replicaReadOnly
    info.isAnnounced = node.configuration.replicaAnnounced
    info.failoverState = node.failover?.name ?? (node.watch.handover == nil ? "no-failover" : "waiting-for-sync")
    info.isIdle = node.isIdle
    info.goneReplicas = node.downstream.replicas.map(\.id).filter {
      node.engine.sessions[Int64($0)]?.gates.contains(.hungUp) == true
    }
    return info
  }

  /// For TERN DOCTOR.
  package var diagnosis: [String] {
    let alarms: [String] = node.quorum?.alarm.map { ["This member: \($0)."] } ?? []
    if let report = node.clusterReport {
      return report.diagnosis + [node.coordination?.coordinator.electionTimeoutText ?? ""] + alarms
    }
    guard node.loading == nil, node.quorum == nil || node.quorum?.machine != nil else {
      return ["DOWN: this node is loading its data."]
    }
    let backup: String? = node.offersQuorum ? BackupView(node).finding : nil
    let findings: [String?] = [node.housekeeping.writerWaits.finding(now: node.steadyTime), backup]
    let cautions: [String] = findings.compactMap { $0.map { "This node \($0)." } }
    let differences: [String] = node.quorum?.comparison.findings.notes(steadyTime: node.steadyTime) ?? []
    let refusal: String? = node.upstream.isReplica ? node.upstream.refusal : nil
    let refusals: [String] = refusal.map { ["This node is not connected to its primary. \($0)"] } ?? []
    let verdict: [String] = node.quorum?.machine.map(diagnosis(ofWatched:)) ?? diagnosisWithoutQuorum
    return verdict + alarms + refusals + differences + cautions + recordReport.notes
  }

  /// Why this node should get no clients, and a deploy should wait for it; nil if it is ready.
  ///
  /// - Parameter isStrict: a member must be part of a working cluster, even if it has started with data
  package func unreadiness(isStrict: Bool) -> String? {
    if node.loading != nil || node.quorum?.isReady == false { return "this node is loading its data" }
    if node.shutdown.isLeaving { return "this node is stopping" }
    if node.syncs.hidesData { return "this node's data differed from the leader's, so it is copying the leader's data" }
    if node.isContradicted { return "the members' data differ, and no other member confirms those of this node" }
    if let alarm: String = node.quorum?.alarm { return alarm }
    if let coordinator = node.coordination?.coordinator {
      if let reason = coordinator.unreadiness(isStrict: isStrict, at: node.steadyTime) { return reason }
    } else if node.engine.gates.contains(.emptyStart) {
      return node.engine.settings.emptyStartText
    } else if !isServing {
      return "this node is not connected to its primary"
    } else if let refusal: String = diskRefusal {
      return "this node \(refusal)"
    }
    if node.configuration.appendonly, node.quorum != nil, node.data.files != .matching {
      return "this node is writing its data to its files"
    }
    guard node.housekeeping.hasBuiltIndexes else { return "this node is building its indexes" }
    return recordUnreadiness
  }

  /// It is empty because it has not received its cluster's data yet.
  package var awaitsFirstSync: Bool { node.isReplica && !node.upstream.isConnected && !node.hasData }

  package var unreadiness: String? { unreadiness(isStrict: false) }

  /// It has loaded its data, and leads or follows.
  var isServing: Bool { node.loading == nil && (!node.isReplica || node.upstream.isConnected) }

  /// Describes what a recovery on this member would keep, and what it may lose.
  package func recoveryReport() throws(CommandError) -> [String] {
    guard let quorum = node.quorum, let machine = quorum.machine else { throw QuorumCommands.asynchronous }
    guard !node.isWatchedMember else {
      throw CommandError(
        "ERR sentinels hold the elections here: use SENTINEL FAILOVER <name> FORCE, or REPLICAOF NO ONE")
    }
    guard quorum.isReady, !node.shutdown.isUnderWay else {
      throw CommandError("LOADING this member is starting or stopping")
    }
    guard node.configuration.membership.votes else {
      throw CommandError("ERR this instance has tern-votes no: restart it without that")
    }
    guard !machine.holdsLease(now: node.steadyTime), !node.upstream.isConnected else {
      throw CommandError("ERR this member leads a quorum or follows a leader, so there is nothing to recover from here")
    }
    if let alarm: String = node.coordination?.coordinator.alarm { throw CommandError("ERR \(alarm)") }
    if let holder = node.coordination?.coordinator.holderOfMissingData {
      guard !quorum.ancestry.hasOutsideData else {
        throw CommandError("ERR \(holder) has the data of a cluster. To continue from this member's, stop that cluster")
      }
      throw CommandError(
        """
        ERR this member is empty, and \(holder) has data: recover there, or stop that instance to go on without \
        its data
        """
      )
    }
    let others: String = machine.membership.names.filter { $0 != quorum.configuration.own }.joined(separator: " ")
    var lines: [String] = [
      "This member has \(quorum.keyCount) keys, up to offset \(machine.logEnd) of epoch \(machine.historyEpoch).",
      """
      Writes that only the other members have \(others.isEmpty ? "" : "(\(others)) ")will be lost, even if they \
      were acknowledged.
      """,
    ]
    if quorum.ancestry.hasOutsideData {
      lines.append("Its keys were written outside of the cluster, and it has none of the cluster's writes.")
    } else if let owed = machine.promise.owed {
      lines.append(
        """
        This member is empty or has lost data itself: it may have had up to offset \(owed.offset) of epoch \
        \(owed.historyEpoch).
        """
      )
    } else if !machine.isTrusted {
      lines.append("This member may have lost its last writes in a crash.")
    }
    if node.clusterReport?.isUnknown == true {
      lines.append("This member may merely be cut off. If the others still run, a recovery makes two clusters.")
    }
    return lines + [
      """
      If several members are left, use the one with the highest epoch and then the highest offset, and stop the \
      others.
      """,
      "TERN RECOVER FORCE makes this member the leader and the only member.",
    ]
  }

  /// A line for the log at the start, if other machines can reach the server but it has no password or no encryption.
  package var openPortWarning: String? {
    let ports = node.process.ports
    guard node.engine.settings.serverMode != "sentinel", node.configuration.bind.reachesBeyondLoopback, ports.main != 0
    else { return nil }
    let remedy = "See 'Users and open ports' in the documentation."
    let needsCertificate = ports.plain == 0 && node.configuration.tls.authClients == .yes
    if !node.engine.access.requiresLogin, !needsCertificate {
      if node.configuration.protectedMode {
        return
          "Clients on other machines are refused, because there is no password (protected mode). To allow them, set "
          + "'requirepass', or turn off the default user and define others. "
          + remedy
      }
      return
        "Port \(ports.main) is open to other machines without a password: anyone there can read and change the data. "
        + "Set 'requirepass' or users, or bind to 127.0.0.1. \(remedy)"
    }
    guard ports.plain != 0 else { return nil }
    return
      "Port \(ports.plain) is open to other machines without TLS: passwords and data can be read on the way. Set "
      + "'tls-port' and 'port 0'. \(remedy)"
  }
}

func oneLine(_ text: String) -> String {
  text.utf8.allSatisfy { (0x20..<0x7f).contains($0) } ? text : String(text.map { $0.isNewline ? " " : $0 })
}

extension BindAddresses {
  /// Whether other machines can connect to one of the addresses.
  var reachesBeyondLoopback: Bool {
    addresses.contains { word in
      // '-' marks an address that may be missing.
      !Loopback.contains(word.hasPrefix("-") ? word.dropFirst() : word[...])
    }
  }
}
