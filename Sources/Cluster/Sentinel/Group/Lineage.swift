/// Distinguishes a group's own data from another group's. A replica may have been moved, or its address reused.
struct Lineage: Sendable {
  /// The primary's replication ids, newest last.
  private(set) var histories: [String] = []
  /// Further addresses of the primary according to replicas with its data, such as the inner address behind a NAT.
  private(set) var otherAddresses: [SentinelAddress] = []

  private static let entriesMax = 8

  /// A restarted primary has a new replication id, while its replicas may still have the old one.
  mutating func remember(_ ids: [String]) {
    for id in ids.reversed() where histories.last != id {
      histories.removeAll { $0 == id }
      histories.append(id)
    }
    if histories.count > Self.entriesMax { histories.removeFirst(histories.count - Self.entriesMax) }
  }

  func hasData(of replica: borrowing MonitoredInstance) -> Bool {
    replica.info.histories.contains { histories.contains($0) }
  }

  /// A replica that is in sync follows the primary, whatever address it uses.
  mutating func rememberPrimary(_ primary: SentinelAddress, of replica: MonitoredInstance) {
    guard replica.replication.isLinkUp, let host = replica.replication.primaryHost, hasData(of: replica) else { return }
    let address = SentinelAddress(
      host: host, ip: IPLiteral.canonical(host) ?? "", port: replica.replication.primaryPort)
    guard !primary.isSame(as: address), !otherAddresses.contains(where: { $0.isSame(as: address) }) else { return }
    otherAddresses.append(address)
    if otherAddresses.count > Self.entriesMax { otherAddresses.removeFirst() }
  }
}
