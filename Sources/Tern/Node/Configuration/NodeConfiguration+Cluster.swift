internal import TernDrivers
internal import TernEngine

extension Node.Configuration {
  /// The cluster as directives of a redis.conf.
  func clusterLines() throws(TernError) -> [String] {
    guard let cluster else { return [] }
    guard let port, port > 0 else { throw TernError(.configuration, "a member of a cluster needs a fixed port") }
    let members = cluster.members.map { Self.withPort($0, port) }
    let durability = cluster.durability ?? .configured
    guard durability != .disk else {
      throw TernError(
        .configuration,
        """
        a cluster's durability is async, quorum or configured; for the disk, set the persistence or a call's \
        durability
        """
      )
    }
    let isQuorum =
      durability == .quorum || durability == .configured && (members.count >= 3 || cluster.discovery != nil)
    guard isQuorum || cluster.discovery == nil else {
      throw TernError(.configuration, "a cluster with discovery always has a quorum")
    }
    if isQuorum, directory == nil, file == nil {
      throw TernError(
        .configuration, "a cluster whose writes survive failovers needs a directory: set `directory`, or TERN_DIRECTORY"
      )
    }
    func quoted(_ words: [String]) -> String {
      words.map { QuotedArguments.quote(Array($0.utf8)) }.joined(separator: " ")
    }
    var lines = [
      "tern-durability \(isQuorum ? "quorum" : "async")", "tern-cluster " + quoted([cluster.name]),
      "tern-sentinel-down-after \(Self.milliseconds(cluster.downAfter))",
      "tern-sentinel-failover-timeout \(Self.milliseconds(cluster.failoverTimeout))",
    ]
    // Otherwise the configuration's file decides.
    if let timeout: Duration = cluster.givenElectionTimeout {
      lines.append("tern-election-timeout \(Self.milliseconds(timeout))")
    }
    if !members.isEmpty { lines.append("tern-members " + quoted(members)) }
    if cluster.discovery == nil || cluster.own != nil {
      lines.append("tern-member " + quoted([try ownMember(cluster, members, port)]))
    }
    if let entries = cluster.discovery?.entries {
      guard !entries.isEmpty else { throw TernError(.configuration, "discovery needs a name or an address") }
      lines += [
        "tern-join " + quoted(entries), "tern-size \(cluster.size)",
        "tern-replace-after \(Self.milliseconds(cluster.replaceAfter))",
      ]
    }
    if let zone = cluster.zone { lines.append("availability-zone " + quoted([zone])) }
    if !cluster.votes { lines.append("tern-votes no") }
    if !cluster.forwardsWrites { lines.append("tern-forward no") }
    if let quorum = cluster.quorum { lines.append("tern-sentinel-quorum \(quorum)") }
    if let sentinelPort = cluster.sentinelPort { lines.append("tern-sentinel-port \(sentinelPort)") }
    return lines
  }

  private func ownMember(_ cluster: Cluster, _ members: [String], _ port: Int) throws(TernError) -> String {
    if let own = cluster.own { return Self.withPort(own, port) }
    let samePort = members.filter { $0.hasSuffix(":\(port)") }
    if samePort.count == 1 { return samePort[0] }
    let name = Machine.hostName.lowercased()
    let short = String(name.prefix { $0 != "." })
    let named = samePort.filter { member in
      let host = member.dropLast(":\(port)".count).lowercased()
      return host == name || String(host.prefix { $0 != "." }) == short
    }
    guard named.count == 1 else {
      throw TernError(
        .configuration,
        """
        which member of \(members.joined(separator: ", ")) is this node? Neither port \(port) nor host name \
        '\(name)' identifies it
        """
      )
    }
    return named[0]
  }

  private static func withPort(_ member: String, _ port: Int) -> String {
    if member.hasPrefix("["), member.hasSuffix("]") { return "\(member):\(port)" }
    let colons = member.utf8.count { $0 == UInt8(ascii: ":") }
    if colons == 0 { return "\(member):\(port)" }
    return colons > 1 && !member.hasPrefix("[") ? "[\(member)]:\(port)" : member
  }

  private static func milliseconds(_ duration: Duration) -> Int64 {
    max(1, min(duration, .longest).wholeMilliseconds)
  }
}
