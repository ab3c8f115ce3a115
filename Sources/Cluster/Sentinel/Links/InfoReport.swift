package import TernWire

/// The parts of an INFO reply that a sentinel needs. Malformed and unknown lines are skipped: INFO differs between
/// versions.
package struct InfoReport: Hashable, Sendable {
  package var runID: String?
  /// `primary`, `replica`, or nil if the reply does not contain it.
  package var role: InstanceRole?
  /// The replicas that a primary lists, at most `replicasMax`.
  package var replicas: [ServerAddress] = []
  package var primaryLink = PrimaryLink()
  /// `master_replid` and `master_replid2`: the histories of its data.
  package var histories: [String] = []
  package var priority: Int?
  package var offset: UInt64?
  package var isAnnounced: Bool?
  package var isLoading = false
  /// nil if the reply does not contain it.
  package var hasKeys: Bool?
  /// `no-failover`, or the progress of FAILOVER.
  package var handover: String?
  /// Whether it is a Tern node.
  package var isTern = false
  /// nil for a node without a quorum.
  package var quorum: QuorumReport?
  /// nil unless the node has `tern-durability auto`.
  package var offer: QuorumOffer?

  /// A replica's link to its primary. Missing values are nil.
  package struct PrimaryLink: Hashable, Sendable {
    package var host: String?
    package var port: Int?
    package var isUp: Bool?
    /// How long the link has been down, in milliseconds; 0 while it is up.
    package var downTime: Int64 = 0
  }

  /// Limits the memory that a wrong INFO can use.
  package static let replicasMax = 1024

  package init(_ bytes: [UInt8]) {
    var quorumLines = QuorumReportLines()
    let info: InfoText = InfoText(bytes, where: Self.mayMatter)
    if info.sections.contains(where: { $0.name == "keyspace" }) { hasKeys = false }
    isTern = info["tern_version"] != nil
    for field in info.fields {
      if field.name.hasPrefix("tern_") {
        quorumLines.take(field.name, field.value)
      } else {
        take(field.name, field.value)
      }
    }
    if quorumLines.isQuorum { quorum = quorumLines.report }
    offer = quorumLines.offer
  }

  /// Whether a line may be relevant, by its first two letters. This saves creating strings for nine of ten lines. All
  /// names in `take` must begin with one of these pairs.
  private static func mayMatter(_ line: ArraySlice<UInt8>) -> Bool {
    guard line.count > 2 else { return false }
    return switch (line[line.startIndex], line[line.startIndex + 1]) {
    case (UInt8(ascii: "#"), _), (UInt8(ascii: "r"), UInt8(ascii: "u")), (UInt8(ascii: "r"), UInt8(ascii: "o")),
      (UInt8(ascii: "r"), UInt8(ascii: "e")), (UInt8(ascii: "m"), UInt8(ascii: "a")),
      (UInt8(ascii: "s"), UInt8(ascii: "l")),
      (UInt8(ascii: "l"), UInt8(ascii: "o")), (UInt8(ascii: "d"), UInt8(ascii: "b")),
      (UInt8(ascii: "t"), UInt8(ascii: "e")):
      true
    default: false
    }
  }

  private mutating func take(_ name: String, _ value: String) {
    switch name {
    case "run_id":
      if value.utf8.count >= 40 { runID = String(value.prefix(40)) }
    case "role":
      if value == "master" { role = .primary } else if value == "slave" { role = .replica }
    case "master_link_down_since_seconds":
      let seconds = min(max(Int64(value) ?? 0, -1), SentinelTiming.longest / 1000)
      primaryLink.downTime = seconds * 1000
    case "master_host" where role == .replica: primaryLink.host = value
    case "master_port" where role == .replica: primaryLink.port = Int(value)
    case "master_replid", "master_replid2":
      if value.utf8.count == 40, value.utf8.contains(where: { $0 != UInt8(ascii: "0") }) { histories.append(value) }
    case "master_link_status" where role == .replica: primaryLink.isUp = value.lowercased() == "up"
    case "slave_priority" where role == .replica: priority = Int(value)
    case "slave_repl_offset" where role == .replica: offset = UInt64(value)
    case "loading": isLoading = value == "1"
    case "master_failover_state": handover = value
    case "replica_announced" where role == .replica: isAnnounced = value != "0"
    case _ where name.hasPrefix("db") && value.hasPrefix("keys="): hasKeys = true
    default:
      let digits = name.utf8.dropFirst(5)
      guard name.hasPrefix("slave"), !digits.isEmpty, digits.allSatisfy({ (48...57).contains($0) }),
        replicas.count < Self.replicasMax,
        let endpoint = Self.endpoint(value)
      else { return }
      replicas.append(endpoint)
    }
  }

  /// `ip=127.0.0.1,port=6380,…`, or `127.0.0.1,6380,online` as before Redis 2.8.
  private static func endpoint(_ value: String) -> ServerAddress? {
    let fields = value.split(separator: ",", omittingEmptySubsequences: false)
    var host: Substring?
    var port: Int?
    if value.contains("ip=") {
      for field in fields {
        if field.hasPrefix("ip=") {
          host = field.dropFirst(3)
        } else if field.hasPrefix("port=") {
          port = Int(field.dropFirst(5))
        }
      }
    } else if fields.count >= 2 {
      host = fields[0]
      port = Int(fields[1])
    }
    guard let host, !host.isEmpty, host.utf8.count <= 255, host.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7f }), let port,
      (1...65535).contains(port)
    else { return nil }
    return ServerAddress(host: String(host), port: port)
  }
}
