package import TernWire

/// `tern-cluster`: a sentinel runs in the process of each member, and tells clients which member leads.
package struct ClusterSettings: Equatable, Sendable {
  /// The name of the group for sentinels and clients.
  package var name: String
  package var own: ServerAddress
  /// The number of sentinels that must agree that the primary is down.
  package var quorum: Int
  package var sentinelPort: Int
  package var downAfter: Int64
  package var failoverTimeout: Int64
}

extension Configuration {
  /// Why the sentinel cannot run in this process; nil if it can, or is not requested.
  package var clusterProblem: (name: String, reason: String)? {
    guard !ternCluster.isEmpty else { return nil }
    guard ternCluster.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7f && $0 != UInt8(ascii: ",") }) else {
      return ("tern-cluster", "the name must be printable and without spaces or commas")
    }
    guard isMember else { return ("tern-cluster", "it names a cluster, so it needs 'tern-join'") }
    guard let cluster else { return ("tern-sentinel-port", "the sentinel's port must be from 1 to 65535") }
    return cluster.sentinelPort == cluster.own.port ? ("tern-sentinel-port", "must be another than the node's") : nil
  }

  /// nil without `tern-cluster`, or if its settings are invalid.
  package var cluster: ClusterSettings? {
    guard !ternCluster.isEmpty, isMember, let name = ownMember, let own = ServerAddress(name) else { return nil }
    let sentinelPort: Int = ternSentinelPort == 0 ? own.port + 20_000 : ternSentinelPort
    guard sentinelPort <= 65535 else { return nil }
    return ClusterSettings(
      name: ternCluster, own: own, quorum: ternSentinelQuorum > 0 ? ternSentinelQuorum : membership.size / 2 + 1,
      sentinelPort: sentinelPort, downAfter: Int64(ternSentinelDownAfter),
      failoverTimeout: Int64(ternSentinelFailoverTimeout))
  }

  /// Half of the time after which the sentinel in this process considers a node down. With a longer lease, a failover
  /// may have to wait for the old leader's lease to expire. nil if the sentinels run elsewhere.
  private var leaseLongest: Int? { isMember ? ternSentinelDownAfter / 2 : nil }

  /// The default lease is short, so that a crashed leader is replaced soon. A follower that is slow for a moment must
  /// not make the program's writes fail because of that, so they go on for this much longer.
  var leaseGrace: Int {
    guard !givenDirectives.contains("tern-lease") else { return 0 }
    return max(0, min(Self.graceMillisecondsMax, leaseLongest ?? .max) - ternLease)
  }
  private static let graceMillisecondsMax: Int = 500

  /// Why the lease delays failovers; nil if it does not, as far as this node knows.
  package var leaseWarning: String? {
    guard let leaseLongest, ternLease > leaseLongest else { return nil }
    return
      "tern-lease is \(ternLease) ms, more than half of tern-sentinel-down-after (\(ternSentinelDownAfter) ms): a "
      + "failover may have to wait "
        + """
        until the lease of the old leader has run out. Lower tern-lease, or raise tern-sentinel-down-after, on all \
        members.
        """
  }

  /// Announces this node by `tern-member`, whatever address its connections come from, and chooses defaults that suit a
  /// member. Returns a warning about settings that are ignored.
  package mutating func announceMember() -> String? {
    guard isMember else {
      // An unset variable in a script has this effect. An empty value is valid, since CONFIG GET prints it.
      return states("tern-join") ? "tern-join is empty, so this node joins no cluster" : nil
    }
    var warning: String?
    // CONFIG REWRITE may have saved this before the node became a member.
    if let address = replicaof.address {
      replicaof = ReplicationSource()
      warning = "replicaof \(address.host) \(address.port) is ignored: the members elect whom this node follows"
    }
    if replicaAnnounceIP == nil { replicaAnnounceIP = announcedHost }
    if replicaAnnouncePort == 0 { replicaAnnouncePort = announcedPort }
    // All replicas connect to a new leader at the same time, so waiting for more of them would only delay the first.
    if !givenDirectives.contains("repl-diskless-sync-delay") { replDisklessSyncDelay = 0 }
    // A member answers a fence only after the lease that it granted has expired. Failovers must not wait for that.
    if !givenDirectives.contains("tern-lease"), let leaseLongest {
      ternLease = max(Int(clamping: Directive.leaseRange.lowerBound), min(ternLease, leaseLongest))
    }
    return warning
  }
}
