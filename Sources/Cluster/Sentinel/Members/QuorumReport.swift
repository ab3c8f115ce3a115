package import TernQuorum

/// The INFO fields of a node that has a quorum.
package struct QuorumReport: Hashable, Sendable {
  package enum State: String, Hashable, Sendable {
    /// It neither leads nor follows, and waits to be fenced into an epoch.
    case idle
    case leader
    case follower
  }

  package var state: State = .idle
  /// The epoch that it leads or follows; its promise while it is idle.
  package var epoch: UInt64 = 0
  /// It follows no leader of a lower epoch.
  package var promise: UInt64 = 0
  package var historyEpoch: UInt64 = 0
  /// Its own name among the members; empty if INFO does not say.
  package var member = ""
  /// The data nodes of the group, as `host:port`.
  package var members: [MemberName] = []
  package var membersVersion = QuorumMembership.Version.configured
  package var copies = 0
  package var isTrusted = false
  /// It follows a leader, but does not count as a member yet.
  package var isLearner = false
  package var leaseMilliseconds: Int64 = 0
  /// The node's own reason for being idle.
  package var refusal = ""
  /// Whether its members follow the primary's replicas, rather than being found by `tern-join`.
  package var isWatched: Bool = false
  /// In a watched group: `QuorumMembership.list`.
  package var memberSets: String = ""
  /// In a watched group: the highest epoch that it has heard of. A new one must be higher.
  package var highestEpoch: UInt64 = 0
  /// In a watched group: whether it acknowledges only what is on its disk.
  package var syncsEachWrite: Bool = false

  package var membership: QuorumMembership {
    guard isWatched else { return QuorumMembership(version: membersVersion, names: members, copies: copies) }
    return QuorumMembership(version: membersVersion, copies: copies, list: memberSets)
      ?? QuorumMembership(version: membersVersion, sets: [])
  }
}

/// The INFO fields of a node with `tern-durability auto`, which has a quorum if Tern's sentinels give it one.
package struct QuorumOffer: Hashable, Sendable {
  package enum Request: String, Hashable, Sendable { case founding, renewal }

  /// The epoch that a primary asks for.
  package var request: Request?
  /// With a request for the first epoch: how many sentinels are subscribed to the primary.
  package var sentinelCount: Int = 0
  /// The epoch that it had promised when it left a quorum; 0 if it has not.
  package var leftEpoch: UInt64 = 0
  /// The member to which a primary wants to hand its role.
  package var successor: MemberName?
  package var nodes: KnownNodes = KnownNodes()
}

/// Collects the `tern_…` lines of an INFO reply, until it is clear whether the node has a quorum.
struct QuorumReportLines: Hashable, Sendable {
  var isQuorum = false
  var report = QuorumReport()
  var offer: QuorumOffer?

  mutating func take(_ name: String, _ value: String) {
    switch name {
    case "tern_durability":
      isQuorum = value == "quorum"
      report.isWatched = value == "auto"
      offer = report.isWatched ? offer ?? QuorumOffer() : nil
    case "tern_state":
      report.state = QuorumReport.State(rawValue: value) ?? .idle
      if report.isWatched { isQuorum = true }
    case "tern_member_sets": report.memberSets = value
    case "tern_highest_epoch": report.highestEpoch = SentinelEpoch.parse(value) ?? 0
    case "tern_syncs_each_write": report.syncsEachWrite = value == "1"
    case "tern_request": offer?.request = QuorumOffer.Request(rawValue: value)
    case "tern_sentinels": offer?.sentinelCount = Int(value) ?? 0
    case "tern_left_epoch": offer?.leftEpoch = SentinelEpoch.parse(value) ?? 0
    case "tern_successor": offer?.successor = value
    case "tern_nodes": offer?.nodes = KnownNodes(text: value)
    case "tern_epoch": report.epoch = SentinelEpoch.parse(value) ?? 0
    case "tern_promise": report.promise = SentinelEpoch.parse(value) ?? 0
    case "tern_history_epoch": report.historyEpoch = SentinelEpoch.parse(value) ?? 0
    case "tern_member": report.member = value
    case "tern_members": report.members = MemberNames.list(value)
    case "tern_members_version": report.membersVersion = QuorumMembership.Version(value) ?? .configured
    case "tern_copies": report.copies = Int(value).flatMap { (0...MemberNames.countMax).contains($0) ? $0 : nil } ?? 0
    case "tern_trusted": report.isTrusted = value == "1" || value == "yes"
    case "tern_learner": report.isLearner = value == "1"
    case "tern_lease_ms": report.leaseMilliseconds = min(max(0, Int64(value) ?? 0), 60_000)
    case "tern_refusal": report.refusal = String(value.prefix(256))
    default: break
    }
  }
}
