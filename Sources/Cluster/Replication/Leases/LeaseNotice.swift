import TernQuorum

/// Whether a follower has a read lease, or why not. The raw values are sent between members.
package enum LeaseStanding: Int64, CoveredCase {
  case held = 0
  /// It has not read lately, or cannot reach its leader.
  case unasked
  /// `tern-read-leases no`, or a leader of an earlier release.
  case disabled
  /// The leader lacks its own lease, or hands over.
  case unsteadyLeader
  /// The program makes writes that return before their commit.
  case unawaitedWrites
  /// Its round trip is much longer than the quorum's.
  case distant
  /// It has delayed commits again and again.
  case slow
  /// Commits have waited until its last lease ran out.
  case silent
  /// The same happened to another stand-by.
  case silentStandBy
}

/// A leader's message to a follower that has asked for a read lease. It follows the whole log in the stream.
package struct LeaseNotice: Equatable, Sendable {
  package enum Order: Equatable, Sendable {
    case none
    /// `askedAt` is the follower's own time, from its request.
    case grant(askedAt: Int64, milliseconds: Int64)
    case recall
  }

  package let committed: Int64
  package let standing: LeaseStanding
  package let order: Order
  /// Comes with a grant, unless the leader or the follower runs 0.6.0.
  package let idClass: IDClass?

  package init(committed: Int64, standing: LeaseStanding, order: Order, idClass: IDClass? = nil) {
    self.committed = committed
    self.standing = standing
    self.order = order
    self.idClass = idClass
  }
}
