package import TernWire

/// `tern-cluster`: a sentinel runs in the process of each member, and these sentinels monitor the members.
package struct ClusterSettings: Equatable, Sendable {
  /// The name of the group for sentinels and clients.
  package var name: String
  package var own: ServerAddress
  /// In order: the first one is the primary until the first failover.
  package var members: [ServerAddress]
  /// The number of sentinels that must agree that the primary is down.
  package var quorum: Int
  /// The difference between the ports of a member's sentinel and of its node.
  package var portDistance: Int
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
    guard discovers || !ternMembers.names.isEmpty else {
      return ("tern-members", "'tern-cluster' needs the list of the members (host:port each), or 'tern-join'")
    }
    guard let own = ownMember, discovers || ternMembers.names.contains(own) else {
      return (
        "tern-member",
        "'tern-members' (\(ternMembers.text)) must name this node; say which of them it is by 'tern-member host:port'"
      )
    }
    guard discovers || ternSentinelQuorum <= ternMembers.names.count else {
      return ("tern-sentinel-quorum", "there are only \(ternMembers.names.count) members")
    }
    guard let cluster else {
      return ("tern-sentinel-port", "the sentinels' ports must be from 1 to 65535, each as far above its node's")
    }
    return cluster.portDistance == 0 ? ("tern-sentinel-port", "must be another than the node's") : nil
  }

  /// nil without `tern-cluster`, or if its settings are invalid.
  package var cluster: ClusterSettings? {
    guard !ternCluster.isEmpty, let name = ownMember, let own = ServerAddress(name) else { return nil }
    let names: [String] = discovers ? [name] : ternMembers.names
    let members = names.compactMap { ServerAddress($0) }
    let distance = ternSentinelPort == 0 ? 20_000 : ternSentinelPort - own.port
    guard members.count == names.count, members.allSatisfy({ (1...65535).contains($0.port + distance) }) else {
      return nil
    }
    return ClusterSettings(
      name: ternCluster, own: own, members: members,
      quorum: ternSentinelQuorum > 0 ? ternSentinelQuorum : (discovers ? membership.size : members.count) / 2 + 1,
      portDistance: distance, downAfter: Int64(ternSentinelDownAfter),
      failoverTimeout: Int64(ternSentinelFailoverTimeout))
  }

  /// Half of the time after which the sentinel in this process considers a node down. With a longer lease, a failover
  /// may have to wait for the old leader's lease to expire. nil without leases, or if the sentinels run elsewhere.
  private var leaseLongest: Int? {
    ternDurability == .quorum && (discovers || cluster != nil) ? ternSentinelDownAfter / 2 : nil
  }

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

  /// Announces this node by its name in the list, whatever address its connections come from, and chooses defaults that
  /// suit a member. Returns a warning about settings that are ignored.
  package mutating func announceMember() -> String? {
    guard discovers || cluster != nil else {
      // An unset variable in a script has this effect. An empty value is valid, since CONFIG GET prints it.
      let isAlone: Bool = givenDirectives.contains("tern-join") && ternMembers.names.isEmpty
      return isAlone ? "tern-join is empty, so this node joins no cluster" : nil
    }
    var warning: String?
    // CONFIG REWRITE may have saved this before the node became a member.
    if let address = replicaof.address {
      replicaof = ReplicationSource()
      warning = "replicaof \(address.host) \(address.port) is ignored: the sentinels decide whom this node follows"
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
