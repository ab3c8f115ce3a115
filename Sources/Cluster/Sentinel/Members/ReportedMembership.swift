package import TernQuorum

/// The members of a group with a quorum, as last reported. They are saved. Otherwise a sentinel that
/// restarts while no member is reachable would treat the group as one without a quorum, and might promote any replica.
package struct ReportedMembership: Hashable, Sendable {
  /// Without names if no member has reported them.
  package var members: QuorumMembership
  /// The history epoch of the data that contain it.
  package var historyEpoch: UInt64

  package var names: [MemberName] { members.names }
  package var copies: Int { members.copies }
  package var version: QuorumMembership.Version { members.version }

  init(_ members: QuorumMembership, historyEpoch: UInt64) {
    self.members = members
    self.historyEpoch = historyEpoch
  }

  /// Orders memberships by the age of the data that contain them.
  var recency: (historyEpoch: UInt64, version: QuorumMembership.Version) { (historyEpoch, version) }

  /// The form in saved state and in INFO.
  var words: [String] { ["\(version)", "\(historyEpoch)", "\(copies)", names.joined(separator: ",")] }

  /// nil for anything but the output of `words`.
  init?(words: [String]) {
    guard words.count == 4, let version = QuorumMembership.Version(words[0]),
      let historyEpoch = SentinelEpoch.parse(words[1]),
      let copies = Int(words[2]), let members = QuorumMembership(version: version, copies: copies, list: words[3]),
      members.names.allSatisfy({ MemberNames.endpoint($0) != nil || MemberNames.isID($0) })
    else { return nil }
    self.init(members, historyEpoch: historyEpoch)
  }
}

/// Facts about a member of a quorum that must be remembered between two INFO replies.
struct MemberState: Sendable {
  /// When a primary began to report that it does not lead; nil while it leads.
  var idleSince: Int64?
  /// When the member began to have a higher promise than the leader's epoch, so that it cannot follow.
  var stuckSince: Int64?
  var lastFollowSent: Int64?
  var offer: QuorumOffer?
  /// Whether it has answered the latest INFO with NOAUTH.
  var refusesLogin: Bool = false
  /// The list of nodes that this sentinel has last sent, and on which connection.
  var told: (connection: SentinelConnectionID, nodes: KnownNodes)?
}
