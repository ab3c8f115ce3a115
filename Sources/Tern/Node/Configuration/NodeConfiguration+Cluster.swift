internal import TernEngine

extension Node.Configuration {
  /// The cluster as directives of a redis.conf.
  func clusterLines() throws(TernError) -> [String] {
    guard let cluster else { return [] }
    guard let port, port > 0 else { throw TernError(.configuration, "a member of a cluster needs a fixed port") }
    if directory == nil, file == nil {
      throw TernError(
        .configuration, "a cluster whose writes survive failovers needs a directory: set `directory`, or TERN_DIRECTORY"
      )
    }
    func quoted(_ words: [String]) -> String {
      words.map { QuotedArguments.quote(Array($0.utf8)) }.joined(separator: " ")
    }
    var lines = [
      "tern-cluster " + quoted([cluster.name]),
      "tern-sentinel-down-after \(Self.milliseconds(cluster.downAfter))",
      "tern-sentinel-failover-timeout \(Self.milliseconds(cluster.failoverTimeout))",
    ]
    // Otherwise the configuration's file decides.
    if let timeout: Duration = cluster.givenElectionTimeout {
      lines.append("tern-election-timeout \(Self.milliseconds(timeout))")
    }
    if let own: String = cluster.own { lines.append("tern-member " + quoted([Self.withPort(own, port)])) }
    let entries: [String] = cluster.discovery.entries
    guard !entries.isEmpty else { throw TernError(.configuration, "discovery needs a name or an address") }
    lines += ["tern-join " + quoted(entries), "tern-replace-after \(Self.milliseconds(cluster.replaceAfter))"]
    if let size: Int = cluster.givenSize { lines.append("tern-size \(size)") }
    if let zone = cluster.zone { lines.append("availability-zone " + quoted([zone])) }
    if !cluster.votes { lines.append("tern-votes no") }
    if !cluster.forwardsWrites { lines.append("tern-forward no") }
    if let quorum = cluster.quorum { lines.append("tern-sentinel-quorum \(quorum)") }
    if let sentinelPort = cluster.sentinelPort { lines.append("tern-sentinel-port \(sentinelPort)") }
    return lines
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
